"""Find the profile's node for each of Consul's nodes and servers."""

from collections.abc import Collection, Mapping
from dataclasses import replace

from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.consul.model import ConsulState, MemberStatus


def with_profile_nodes(state: ConsulState, profile: Profile, addresses: Mapping[str, Collection[str]]) -> ConsulState:
    """Set each `profile_node`. `addresses` are those that the profile's nodes have reported themselves."""
    matches = _match(state, profile, addresses)
    servers = [replace(server, profile_node=matches.get(server.name, "")) for server in state.servers]
    if len(state.voters) >= state.bootstrap_expect > 0:  # A server that also left the profile has been replaced.
        servers = [
            server
            for server in servers
            if server.profile_node or server.status is not MemberStatus.LEFT or server.in_raft
        ]
    absent = tuple(name for name in profile.consul.nodes if name not in matches.values())
    return replace(
        state,
        nodes=tuple(replace(node, profile_node=matches.get(node.name, "")) for node in state.nodes),
        servers=tuple(servers),
        absent_agents=absent if state.can_read_all_nodes else (),
    )


def _match(state: ConsulState, profile: Profile, addresses: Mapping[str, Collection[str]]) -> dict[str, str]:
    """Match by address, and then by name. A renamed agent leaves its old entry behind, so a living one has priority."""
    hosts = {node.name: node.address for node in sorted(state.nodes, key=lambda node: not node.is_alive)}
    hosts |= {server.name: host_of(server.address) for server in state.servers}
    by_address = {
        name: [node.name for node in profile.nodes if host in (node.host, *addresses.get(node.name, ()))]
        for name, host in hosts.items()
    }
    by_name = {
        name: [node.name for node in profile.nodes if name.lower() in (node.name.lower(), node.host.lower())]
        for name in hosts
    }
    matches: dict[str, str] = {}
    for name, owners in (*by_address.items(), *by_name.items()):
        if len(owners) == 1 and owners[0] not in matches.values():
            matches.setdefault(name, owners[0])
    return matches
