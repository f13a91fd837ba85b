"""Match peers to the nodes of the profile and determine their host names in the pool.

The queried node calls itself "localhost", so its real name has to come from the other peers. Its name in the profile is
only a label, which other machines may not be able to resolve.
"""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.core.threads import AdaptiveSemaphore
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.gluster import assemble, commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST, parse_peers
from nasclustergui.subsystems.gluster.model import Peer, PeerState
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from nasclustergui.subsystems.gluster.peers.commands import RESOLVE_NAMES_SCRIPT, parse_resolved_names

IDENTIFY_INTERVAL = 60.0  # seconds between attempts to identify a peer or its host names
LOOKUP_TIMEOUT = 4.0  # seconds
MAX_NAME_SOURCES = 3  # how many peers are queried for another peer's names

OWN_NAMES_SCRIPT = load_script("gluster", "own_names.sh").with_constants(NODE_ADDRESSES_SCRIPT=NODE_ADDRESSES_SCRIPT)


@dataclass
class _CachedNames:
    """The cached host names of a queried node, with the time and the pool members at which they were determined."""

    names: tuple[str, ...] = ()
    resolved_at: float = -IDENTIFY_INTERVAL
    member_uuids: frozenset[str] = field(default_factory=frozenset)


class PeerResolver:
    """Fills in the node names and host names of peers. Thread-safe; there is one per cluster."""

    def __init__(self, client: GlusterClient, nodes: Nodes, node_names: Mapping[str, str]) -> None:
        """`node_names` maps host names and addresses to node names in the profile."""
        self._client = client
        self._nodes = nodes
        self._node_by_host = node_names
        self._nodes_by_uuid: dict[str, str] = {}  # by peer UUID
        self._cached_names: dict[str, _CachedNames] = {}  # by peer UUID
        self._identified_at = -IDENTIFY_INTERVAL
        self._tried_while_connected: set[str] = set()  # peer UUIDs, as of the last attempt
        self._identify_lock = AdaptiveSemaphore(1)

    def resolve(self, peers: tuple[Peer, ...], queried_node: str, job: Job) -> tuple[Peer, ...]:
        """Return the peers with node names and host names, querying the nodes for any that are not known yet."""
        self._nodes_by_uuid.update({peer.uuid: queried_node for peer in peers if LOCALHOST in peer.hostnames})
        resolved = self._with_nodes(peers, queried_node)
        if any(not peer.node for peer in resolved):
            with self._identify_lock.hold_slot(job):  # a concurrent reading must not see a partial result
                # A node can tell its UUID only while glusterd runs, so a peer that has just connected does not wait.
                connected = {peer.uuid for peer in resolved if peer.connected and not peer.node}
                is_due = time.monotonic() - self._identified_at >= IDENTIFY_INTERVAL
                if is_due or connected - self._tried_while_connected:
                    self._identify_by_uuid(set(self._nodes) - {peer.node for peer in resolved}, job)
                    self._identify_by_address(self._with_nodes(peers, queried_node), queried_node, job)
                    self._identified_at = time.monotonic()
                    self._tried_while_connected = connected
            resolved = self._with_nodes(peers, queried_node)
        local_peer = next((peer for peer in resolved if LOCALHOST in peer.hostnames), None)
        if local_peer is not None:
            resolved = assemble.replace_localhost(resolved, self._names_of(local_peer, resolved, job))
        self._update_non_pool_nodes(resolved)
        return resolved

    def expire(self) -> None:
        """Expire the cached host names, because a peer may have been given a new one."""
        for cached in tuple(self._cached_names.values()):
            cached.resolved_at = -IDENTIFY_INTERVAL

    def _with_nodes(self, peers: Sequence[Peer], queried_node: str) -> tuple[Peer, ...]:
        return assemble.resolve_peers(peers, queried_node, self._node_by_host, self._nodes_by_uuid)

    def _identify_by_uuid(self, nodes: set[str], job: Job) -> None:
        for node, peer_list in self._query_peer_lists(nodes, job).items():
            self._nodes_by_uuid.update({peer.uuid: node for peer in peer_list if LOCALHOST in peer.hostnames})

    def _identify_by_address(self, peers: Sequence[Peer], queried_node: str, job: Job) -> None:
        """Identify nodes that cannot be queried by comparing addresses, as resolved on the queried node."""
        assigned = {*self._nodes_by_uuid.values(), *(peer.node for peer in peers)}
        hosts = {node: self._nodes[node].host for node in self._nodes if node not in assigned}
        unidentified = [peer for peer in peers if not peer.node]
        if not (hosts and unidentified):
            return
        names = (*hosts.values(), *(name for peer in unidentified for name in peer.hostnames))
        try:
            resolved = parse_resolved_names(
                self._nodes[queried_node].run(shell(RESOLVE_NAMES_SCRIPT, *names, timeout=LOOKUP_TIMEOUT), job)
            )
        except NasError:
            return
        for peer in unidentified:
            addresses = {resolved.get(name) for name in peer.hostnames}
            matches = [node for node, host in hosts.items() if (resolved.get(host) or host) in addresses]
            if len(matches) == 1:  # nodes that share an address differ only by port
                self._nodes_by_uuid[peer.uuid] = matches[0]

    def _query_peer_lists(self, nodes: set[str], job: Job) -> dict[str, tuple[Peer, ...]]:
        command = commands.pool_list()
        answers = gather_results_or_errors(
            {node: partial(self._client.query_node, node, command, parse_peers, job) for node in nodes}
        )
        return {node: answer for node, answer in answers.items() if not isinstance(answer, NasError)}

    def _names_of(self, local_peer: Peer, peers: Sequence[Peer], job: Job) -> tuple[str, ...]:
        """Return the host names by which the pool knows the queried node."""
        cached = self._cached_names.setdefault(local_peer.uuid, _CachedNames())
        members = frozenset(peer.uuid for peer in peers)
        if cached.member_uuids == members and time.monotonic() - cached.resolved_at < IDENTIFY_INTERVAL:
            return cached.names
        names = self._names_from_peers(local_peer, peers, job)
        if not names and (not cached.names or cached.member_uuids != members):
            names = self._own_names(local_peer.node, job)
        self._cached_names[local_peer.uuid] = _CachedNames(names or cached.names, time.monotonic(), members)
        return names or cached.names

    def _names_from_peers(self, local_peer: Peer, peers: Sequence[Peer], job: Job) -> tuple[str, ...]:
        """Return the names that other peers use for this one, or () if none of them can be queried."""
        faults = self._client.faults_by_node
        available = [
            peer.node
            for peer in peers
            if peer is not local_peer and peer.node and peer.state is not PeerState.DISCONNECTED
        ]
        without_faults = [node for node in available if node not in faults]
        sources = set(without_faults[:MAX_NAME_SOURCES]) - {local_peer.node}
        peer_lists = self._query_peer_lists(sources, job).values()
        names = (
            name
            for peer_list in peer_lists
            for peer in peer_list
            if peer.uuid == local_peer.uuid
            for name in peer.hostnames
        )
        return tuple(dict.fromkeys(name for name in names if name != LOCALHOST))

    def _own_names(self, node: str, job: Job) -> tuple[str, ...]:
        host = self._nodes[node].host
        try:
            output = self._nodes[node].run(own_names_command(host, node), job).stdout
        except NasError:
            output = ""
        names = [line.removeprefix("@name ") for line in output.splitlines() if line.startswith("@name ")]
        return tuple(dict.fromkeys(names)) or (host,)

    def _update_non_pool_nodes(self, peers: tuple[Peer, ...]) -> None:
        """Tell the client which nodes are outside the pool.

        A node whose UUID is unknown may still be an unidentified peer, so it only counts if all peers are identified.
        """
        inside = {peer.node for peer in peers}
        identified = set(self._nodes_by_uuid.values())
        all_peers_identified = all(peer.node for peer in peers)
        outside = [name for name in self._nodes if name not in inside and (all_peers_identified or name in identified)]
        self._client.non_pool_nodes = frozenset(outside if len(peers) > 1 else ())


def own_names_command(host: str, label: str) -> Command:
    """Return the command that lists the candidate names of a node without peers. `host` is its host in the profile."""
    return Command(("sh", "-c", OWN_NAMES_SCRIPT, "sh", host, label), timeout=10.0)
