"""Query the nodes about their peers, and check a host that is to be added.

Nothing here takes glusterd's lock. Call from worker threads.
"""

from collections.abc import Iterable, Mapping

from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST, parse_peers
from nasclustergui.subsystems.gluster.model import GlusterState, Peer
from nasclustergui.subsystems.gluster.names import check_host
from nasclustergui.subsystems.gluster.peers import commands
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PeerPreflight, PoolSurvey
from nasclustergui.subsystems.gluster.peers.preflight import HostObservations, evaluate_host
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel


def survey_pool(pool: Pool, job: Job) -> PoolSurvey:
    """Read the stored configuration and the peer list of every node in the profile."""
    configs, config_errors = query_in_parallel(pool.nodes, lambda node: read_node_config(pool, node, job))
    running = [node for node, node_config in configs.items() if node_config.glusterd_active_state in ("active", "")]
    peer_lists, errors = query_in_parallel(
        running, lambda node: pool.client.query_node(node, gluster.pool_list(), parse_peers, job)
    )
    return PoolSurvey(configs, peer_lists, config_errors | errors)


def read_node_config(pool: Pool, node: str, job: Job) -> NodeConfig:
    """Read the node's stored configuration. Raises NasError."""
    return commands.parse_node_config(node, pool.run_on_node(node, commands.node_config_command(), job))


def reporting_node_uuid(peer_list: tuple[Peer, ...]) -> str:
    """Return the UUID of the node that reported this peer list, or "" if it isn't listed."""
    return next((peer.uuid for peer in peer_list if LOCALHOST in peer.hostnames), "")


def run_preflight(pool: Pool, host: str, state: GlusterState, job: Job) -> PeerPreflight:
    """Check a host from the pool's members and, if it is in the profile, on the host itself.

    If the pool can't resolve a node's profile name, its host name and then its address are tried instead. Raises
    InvalidInput for an invalid host name.
    """
    check_host(host)
    members = {peer.node: peer for peer in state.peers if peer.node and peer.connected}
    reachability = _check_reachability(pool, host, members, job)
    needs_other_name = host in set(pool.nodes) and not _resolves_everywhere(reachability)
    alternatives = _alternative_names(pool, host, job) if needs_other_name else ()
    for other in alternatives:
        other_reachability = _check_reachability(pool, other, members, job)
        if _resolves_everywhere(other_reachability):
            host = other
            reachability = other_reachability
            break
    addresses = {address for resolved, _port in reachability.values() for address in resolved}
    by_name = next((name for name in pool.nodes if host in (name, pool.nodes[name].host)), "")
    node = by_name or next((name for name in pool.nodes if pool.nodes[name].host in addresses), "")
    configs, errors = query_in_parallel(
        {node, state.queried_node} - {""}, lambda node_name: read_node_config(pool, node_name, job)
    )
    host_config = configs.get(node) or errors.get(node)
    pool_config = configs.get(state.queried_node)
    names: dict[str, str] = {}
    if node not in members and isinstance(host_config, NodeConfig):
        # the bricks of a pool that began as one node may use another host name than its peer entry
        bricks = {brick.host for volume in state.volumes for brick in volume.bricks}
        command = shell(
            commands.RESOLVE_NAMES_SCRIPT, *sorted({peer.hostnames[0] for peer in state.peers} | bricks), timeout=20.0
        )
        resolved_names, _errors = query_in_parallel(
            [node], lambda node_name: commands.parse_resolved_names(pool.run_on_node(node_name, command, job))
        )
        names = resolved_names.get(node, {})
    return evaluate_host(
        HostObservations(
            host=host,
            node=node,
            reachability=reachability,
            config=host_config,
            member_addresses=names,
            op_version=pool_config.op_version if pool_config else "",
        ),
        state,
    )


# By member: the addresses to which it resolves the host, and whether glusterd's port is open (None if unknown).
Reachability = Mapping[str, tuple[tuple[str, ...], bool | None]]


def _check_reachability(pool: Pool, host: str, members: Iterable[str], job: Job) -> Reachability:
    """Resolve the host and test its port from each member. See `parse_reachability`."""
    command = shell(commands.REACHABILITY_SCRIPT, host, commands.GLUSTERD_PORT, timeout=12.0)
    reachability, _errors = query_in_parallel(
        members, lambda node: commands.parse_reachability(pool.run_on_node(node, command, job))
    )
    return reachability


def _resolves_everywhere(reachability: Reachability) -> bool:
    return all(addresses for addresses, _port in reachability.values())


def _alternative_names(pool: Pool, node: str, job: Job) -> tuple[str, ...]:
    """Return the node's own host name and its address in the profile."""
    configs, _errors = query_in_parallel([node], lambda node_name: read_node_config(pool, node_name, job))
    names = [*(node_config.hostname for node_config in configs.values()), pool.nodes[node].host]
    return tuple(name for name in names if name and name != node)
