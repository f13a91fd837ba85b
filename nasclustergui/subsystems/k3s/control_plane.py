"""The servers of a K3s cluster, and how many of them may fail."""

from collections.abc import Collection
from typing import NamedTuple

from nasclustergui.subsystems.k3s.model import K3sState


class ControlPlane(NamedTuple):
    """Sets of nodes, by their display names. There are no `etcd_members` with SQLite or an external datastore."""

    api_servers: frozenset[str]
    etcd_members: frozenset[str]
    online_servers: frozenset[str]

    @property
    def members(self) -> frozenset[str]:
        return self.api_servers | self.etcd_members

    def tolerated_etcd_failures(self, offline: Collection[str] = ()) -> int:
        return len(self.etcd_members & self.online_servers.difference(offline)) - (len(self.etcd_members) // 2 + 1)

    def tolerated_server_failures(self, offline: Collection[str] = ()) -> int:
        """Return how many more servers may fail. It is negative if the API is unavailable."""
        spare = len(self.api_servers & self.online_servers.difference(offline)) - 1
        return min(spare, self.tolerated_etcd_failures(offline)) if self.etcd_members else spare


def control_plane(state: K3sState) -> ControlPlane:
    """Find the servers. One without a node object (`--disable-agent`) is taken to use the datastore of the others."""
    ready = {server.profile_node for server in state.api_servers if not server.error}
    failed = {server.profile_node for server in state.api_servers if server.error}
    agentless = {name for name in ready | failed if state.node_by_profile_name(name) is None}
    labelled = {node.display_name for node in state.nodes if node.is_server}
    etcd_members = {node.display_name for node in state.nodes if node.is_etcd_member}
    if etcd_members or not labelled:
        etcd_members |= agentless
    online = ready | ({node.display_name for node in state.nodes if node.is_ready} - failed)
    # With `--disable-apiserver`, an etcd member still responds, by forwarding to another server.
    api_servers = labelled | (ready - etcd_members) | agentless
    return ControlPlane(
        api_servers=frozenset(api_servers),
        etcd_members=frozenset(etcd_members),
        online_servers=frozenset(online & (api_servers | etcd_members)),
    )
