"""Find hung bricks and clients that have lost their connection to a brick. Call these functions from worker
threads.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.clients.model import VolumeClient
from nasclustergui.subsystems.gluster.clients.read import read_clients_of_volumes
from nasclustergui.subsystems.gluster.liveness.probe import (
    PING_TIMEOUT,
    DiskWait,
    PingResult,
    ProbeResult,
    parse_probe,
    probe_command,
)
from nasclustergui.subsystems.gluster.model import Brick, PartlyConnectedClient, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

RECONNECT_SECONDS = 4.0  # seconds; clients try to reconnect every 3 s
HEALTH_CHECK_INTERVAL = 30  # seconds, the default of storage.health-check-interval
LOOPBACK = ("127.", "::1")


@dataclass(frozen=True)
class BrickSurvey:
    """The results of one round of probes.

    Attributes:
        ping_results: The outcome of the ping, by brick name. Bricks that could not be pinged are omitted.
        connections: For each brick, the number of connections by node name or, for other machines, by address.
        errors: Why the probe could not run, by node.
        disk_waits: By brick name, only for bricks with a waiting thread.
    """

    ping_results: Mapping[str, PingResult] = field(default_factory=dict)
    connections: Mapping[str, Counter[str]] = field(default_factory=dict)
    errors: Mapping[str, str] = field(default_factory=dict)
    disk_waits: Mapping[str, DiskWait] = field(default_factory=dict)

    def hung_bricks(self, volume: Volume) -> list[Brick]:
        """Return the bricks that timed out, or that are waiting for their disk and have missed three health checks."""
        configured = volume.options.get("storage.health-check-interval", "")
        interval = int(configured) if configured.isdigit() else HEALTH_CHECK_INTERVAL

        def is_hung(brick: Brick) -> bool:
            wait = self.disk_waits.get(brick.name)
            overdue = wait is not None and interval > 0 and wait.health_check_age > max(3 * interval, PING_TIMEOUT)
            return overdue or self.ping_results.get(brick.name) is PingResult.TIMED_OUT

        return [brick for brick in volume.bricks if is_hung(brick)]

    def all_responded(self, volume: Volume) -> bool:
        """Return whether gluster can query the volume's bricks without blocking."""
        running = (brick for brick in volume.bricks if brick.online or brick.hung)
        return all(self.ping_results.get(brick.name) is PingResult.ANSWERED for brick in running)

    def connection_counts(self, volume: Volume) -> dict[str, dict[str, int]]:
        """Return the number of connections by client machine and responding brick."""
        bricks = [brick.name for brick in volume.bricks if brick.name in self.connections]
        machines = sorted({machine for brick in bricks for machine in self.connections[brick]})
        return {machine: {brick: self.connections[brick][machine] for brick in bricks} for machine in machines}


def listening_bricks(volumes: Iterable[Volume]) -> list[Brick]:
    return [brick for volume in volumes for brick in volume.bricks if (brick.online or brick.hung) and brick.port]


def ping_from(pool: Pool, node: str, bricks: Sequence[Brick], job: Job, *, local: bool = False) -> ProbeResult:
    """Ping the bricks from a node. Raises a NasError if the probe cannot run there."""
    return pool.query_node(node, probe_command(bricks, local=local), partial(parse_probe, bricks=bricks), job)


def survey_bricks(pool: Pool, volumes: Sequence[Volume], job: Job, *, fallback_node: str = "") -> BrickSurvey:
    """Probe each running brick from its own node, or from `fallback_node` if that is not possible."""
    bricks = listening_bricks(volumes)
    reachable = set(pool.nodes.online_names())
    by_node = group_by_key((brick.node, brick) for brick in bricks if brick.node in reachable)
    probes, errors = query_in_parallel(by_node, lambda node: ping_from(pool, node, by_node[node], job, local=True))
    replies = {name: reply for probe in probes.values() for name, reply in probe.ping_results.items()}
    owners = {address: node for node, probe in probes.items() for address in probe.addresses}
    connections = {
        brick.name: _count_connections(brick, probe, owners)
        for node, probe in probes.items()
        for brick in by_node[node]
        if replies[brick.name] is PingResult.ANSWERED
    }
    remaining = [brick for brick in bricks if brick.name not in replies]
    if remaining and fallback_node:
        remote, remote_errors = query_in_parallel([fallback_node], lambda node: ping_from(pool, node, remaining, job))
        errors |= remote_errors
        for probe in remote.values():
            replies |= probe.ping_results
    disk_waits = {name: wait for probe in probes.values() for name, wait in probe.disk_waits.items()}
    return BrickSurvey(replies, connections, errors, disk_waits)


def _count_connections(brick: Brick, probe: ProbeResult, owners: Mapping[str, str]) -> Counter[str]:
    def machine(address: str) -> str:
        if address in probe.addresses or address.startswith(LOOPBACK):
            return brick.node
        return owners.get(address, address)

    return Counter(machine(address) for port, address in probe.connections if port == brick.port)


def partial_clients(clients: Iterable[VolumeClient], bricks: Collection[str]) -> tuple[PartlyConnectedClient, ...]:
    """Return the clients that are not connected to all of the given bricks."""
    found = []
    for client in clients:
        missing = tuple(brick for brick in bricks if brick not in client.bricks)
        if missing:
            found.append(PartlyConnectedClient(client.host, client.mount_point or client.name, missing))
    return tuple(dict.fromkeys(found))


def partial_clients_from_tcp(volume: Volume, survey: BrickSurvey) -> tuple[PartlyConnectedClient, ...]:
    """Like `partial_clients`, but based on TCP connections only. Used while gluster cannot be queried."""
    found = []
    for machine, counts in survey.connection_counts(volume).items():
        if missing := tuple(brick for brick, count in counts.items() if not count):
            found.append(PartlyConnectedClient(machine, process="", disconnected_bricks=missing))
    return tuple(found)


def find_partial_clients(
    pool: Pool, volumes: Sequence[Volume], survey: BrickSurvey, job: Job, *, test_new_connections: bool = False
) -> dict[str, tuple[PartlyConnectedClient, ...]]:
    """Return the clients that are missing a brick, by volume name. Takes the volume locks. Raises a NasError.

    A connection that was cut silently appears established for up to a minute. With `test_new_connections`, clients on
    the profile's nodes must therefore also get a ping reply from each brick.
    """
    by_volume = {
        volume.name: partial_clients_from_tcp(volume, survey) for volume in volumes if not survey.all_responded(volume)
    }
    responsive = [volume for volume in volumes if survey.all_responded(volume)]
    for volume, listing in zip(responsive, read_clients_of_volumes(pool, responsive, job), strict=True):
        clients = listing.without_daemons
        if test_new_connections:
            clients = _without_unreachable_bricks(pool, volume, clients, job)
        by_volume[volume.name] = partial_clients(clients, listing.reporting_bricks)
    return by_volume


def _without_unreachable_bricks(
    pool: Pool, volume: Volume, clients: Sequence[VolumeClient], job: Job
) -> tuple[VolumeClient, ...]:
    bricks = listening_bricks([volume])
    nodes = {client.host for client in clients if client.pid is not None}  # PIDs are known only on profile nodes
    probes, _errors = query_in_parallel(nodes, lambda node: ping_from(pool, node, bricks, job))

    def reachable(client: VolumeClient) -> tuple[str, ...]:
        replies = probes[client.host].ping_results if client.host in probes else {}
        return tuple(brick for brick in client.bricks if replies.get(brick, PingResult.ANSWERED) is PingResult.ANSWERED)

    return tuple(replace(client, bricks=reachable(client)) for client in clients)


def with_liveness(volume: Volume, hung: Collection[str], clients: Iterable[PartlyConnectedClient]) -> Volume:
    """Return the volume with the named bricks marked as hung and with the clients that are missing an online brick."""
    bricks = tuple(
        replace(brick, online=False, hung=True) if brick.online and brick.name in hung else brick
        for brick in volume.bricks
    )
    online = {brick.name for brick in bricks if brick.online}
    current = (
        replace(client, disconnected_bricks=tuple(brick for brick in client.disconnected_bricks if brick in online))
        for client in clients
    )
    changed = replace(
        volume,
        bricks=bricks,
        partly_connected_clients=tuple(client for client in current if client.disconnected_bricks),
    )
    return volume if changed == volume else changed
