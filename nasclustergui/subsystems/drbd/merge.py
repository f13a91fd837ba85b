"""Merge the snapshots of all nodes into one state, matching the hosts in the files to the nodes of the profile."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from ipaddress import ip_address
from itertools import combinations

from nasclustergui.core.clock import wall_time
from nasclustergui.subsystems.drbd.config.model import SECRET_OPTION, HostConfig, ResourceConfig
from nasclustergui.subsystems.drbd.model import (
    ClusterManager,
    DrbdNode,
    DrbdState,
    Peer,
    Presence,
    Replica,
    Resource,
    StartObstacle,
    Volume,
)
from nasclustergui.subsystems.drbd.parse import NodeSnapshot
from nasclustergui.subsystems.drbd.version_9 import with_version_9_options

UNKNOWN_PEER = "peer"  # What DRBD 8.4 calls a peer; used if no file says which node that is

HostsByNode = dict[str, HostConfig | None]


def build_state(snapshots: Sequence[NodeSnapshot]) -> DrbdState:
    by_node = {snapshot.node.name: snapshot for snapshot in snapshots}
    names = {name for snapshot in snapshots for name in snapshot.replicas}
    names |= {config.name for snapshot in snapshots for config in snapshot.node.configs}
    resources = []
    for name in sorted(names):
        groups = _find_node_groups(name, by_node)
        for hosts in groups:
            resource = _build_resource(name, hosts, by_node)
            resources.append(resource if len(groups) == 1 else replace(resource, name=f"{name}@{min(hosts)}"))
    return DrbdState(tuple(snapshot.node for snapshot in snapshots), tuple(resources), read_at=wall_time())


def _find_node_groups(name: str, snapshots: Mapping[str, NodeSnapshot]) -> list[HostsByNode]:
    """Return the groups of nodes that share a resource. Independent pairs often use the same name, such as r0."""
    groups: list[HostsByNode] = []
    for node, snapshot in snapshots.items():
        config = snapshot.node.config(name)
        hosts: HostsByNode = {_find_node(host, config, snapshots): host for host in config.hosts} if config else {}
        if node not in hosts:  # The file only concerns other hosts.
            continue
        own_section = hosts[node]
        for group in [group for group in groups if group.keys() & hosts.keys()]:
            groups.remove(group)
            hosts = hosts | group
        groups.append(hosts | {node: own_section})
    running = (node for node, snapshot in snapshots.items() if name in snapshot.replicas)
    if without_file := [node for node in running if not any(node in group for group in groups)]:
        groups.append(dict.fromkeys(without_file))
    return groups


def _find_node(host: HostConfig, config: ResourceConfig, snapshots: Mapping[str, NodeSnapshot]) -> str:
    """Return the node that a host section describes, or the section's label if there is none."""
    names = {name.lower() for name in host.names}
    short_names = {name.partition(".")[0] for name in names}
    nodes = [snapshot.node for snapshot in snapshots.values()]
    candidates = (
        [node for node in nodes if node.hostname.lower() in names]
        or [node for node in nodes if host.address in node.addresses]
        or [node for node in nodes if not node.hostname and node.name.lower() in names | short_names]
    )
    # A stacked resource runs on only one of the hosts that its section names.
    running = [node for node in candidates if config.name in snapshots[node.name].replicas]
    return (running or candidates)[0].name if candidates else host.label


def _build_resource(name: str, hosts: HostsByNode, snapshots: Mapping[str, NodeSnapshot]) -> Resource:
    listed = [snapshot for node, snapshot in snapshots.items() if node in hosts]
    replicas = [_build_replica(name, snapshot, hosts) for snapshot in listed]
    peers = (peer.node for replica in replicas for peer in replica.peers)
    unlisted = sorted({*hosts, *peers} - {replica.node for replica in replicas})
    replicas += [Replica(node, Presence.NOT_IN_PROFILE, host_config=hosts.get(node)) for node in unlisted]
    managers = {manager for replica in replicas for manager in replica.running_managers}
    if any(replica.config and replica.config.written_by_linstor for replica in replicas):
        managers.add(ClusterManager.LINSTOR)
    is_equal = _compare_secrets(name, hosts, listed)
    return Resource(
        name,
        tuple(replicas),
        external_managers=tuple(sorted(managers)),
        secrets_differ=not all(is_equal.values()),
        pairs_with_equal_secrets=tuple(pair for pair in is_equal if is_equal[pair]),
    )


def _compare_secrets(name: str, hosts: HostsByNode, snapshots: Sequence[NodeSnapshot]) -> dict[tuple[str, str], bool]:
    """Return for each pair of nodes whether their files have the same secret for the connection between them."""
    configs = {snapshot.node.name: config for snapshot in snapshots if (config := snapshot.unmasked_configs.get(name))}

    def secret(node: str, peer: str) -> str:
        return configs[node].connection_options(hosts[node], hosts[peer]).get(SECRET_OPTION, "")

    return {(node, peer): secret(node, peer) == secret(peer, node) for node, peer in combinations(configs, 2)}


def _build_replica(name: str, snapshot: NodeSnapshot, hosts: HostsByNode) -> Replica:
    node = snapshot.node
    host = hosts[node.name]
    others = {other: section for other, section in hosts.items() if other != node.name}
    replica = snapshot.replicas.get(name) or Replica(node.name, Presence.UNREADABLE if node.error else Presence.DOWN)
    replica = replace(
        replica,
        config=node.config(name),
        host_config=host,
        volumes=tuple(_with_backing_disk(volume, host) for volume in replica.volumes),
        peers=tuple(replace(peer, node=_find_peer_node(peer, replica, others)) for peer in replica.peers),
        starts_at_boot=snapshot.starts_at_boot(name),
        running_managers=snapshot.running_managers(name),
        boot_managers=snapshot.boot_managers(name),
        start_obstacle=_start_obstacle(node, host) if replica.presence is Presence.DOWN else None,
    )
    if node.is_version_9:
        return with_version_9_options(replica, snapshot.running_configs.get(name), node.module_version)
    return replica


def _start_obstacle(node: DrbdNode, host: HostConfig | None) -> StartObstacle | None:
    if node.lacks_module:
        return StartObstacle.NO_MODULE
    if host is None or host.stacked_on:
        return None
    with suppress(ValueError):
        address = ip_address(host.address)
        if not (address.is_loopback or address.is_link_local or str(address) in node.addresses):
            return StartObstacle.NO_ADDRESS
    return None


def _with_backing_disk(volume: Volume, host: HostConfig | None) -> Volume:
    configured = host.volume(volume.number) if host else None
    return replace(volume, backing_disk=configured.disk) if configured and not volume.backing_disk else volume


def _find_peer_node(peer: Peer, replica: Replica, others: HostsByNode) -> str:
    for node, host in others.items():
        if host and peer.connection_name in host.names:
            return node
    for node, host in others.items():  # A connection of DRBD 9 can have a name of its own.
        if host and host.node_id == peer.node_id:
            return node
    if len(others) == len(replica.peers) == 1:
        return next(iter(others))
    return peer.connection_name or UNKNOWN_PEER
