"""Estimates each workload's bottleneck, and compares two runs."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun, LinkMeasurement, Measurement, Workload

LIMITING_SHARE = 0.5  # A resource is the bottleneck if the volume reaches this share of what the resource allows.
CACHED_FACTOR = 1.5  # A volume that is this much faster than its disks did not wait for them.
# Approximate network round trips per operation. Replication and dispersal add those for locks and change logs.
ROUND_TRIPS_WITH_ONE_BRICK = {Workload.RANDOM_READ: 1, Workload.RANDOM_WRITE: 2, Workload.SMALL_FILES: 5}
ROUND_TRIPS_WITH_REDUNDANCY = {Workload.RANDOM_READ: 1, Workload.RANDOM_WRITE: 4, Workload.SMALL_FILES: 12}
BYTES_PER_OPERATION = {Workload.RANDOM_READ: 4096, Workload.RANDOM_WRITE: 4096, Workload.SMALL_FILES: 16384}


class Bottleneck(StrEnum):
    DISK = "disk"
    NETWORK_THROUGHPUT = "network-throughput"
    NETWORK_LATENCY = "network-latency"
    GLUSTER = "glusterfs"
    CACHED = "cached"
    UNKNOWN = "unknown"


@stored_as(bottleneck_location="location")
@dataclass(frozen=True)
class WorkloadResult:
    """One workload from one client node. The limits are in the unit of `rate`.

    Attributes:
        network_limit: None if the workload needs no network, or the network could not be measured.
        bottleneck_location: The node with the limiting disk or interface, or a link such as "node1 → node2".
        earlier_rate: The rate in the run with which this one is compared.
    """

    node: str
    workload: Workload
    rate: float
    disk_limit: float
    network_limit: float | None
    bottleneck: Bottleneck
    bottleneck_location: str
    earlier_rate: float | None


@dataclass(frozen=True, order=True)
class _Limit:
    rate: float
    cause: Bottleneck
    location: str


def workload_results(run: BenchmarkRun, earlier: BenchmarkRun | None = None) -> list[WorkloadResult]:
    earlier_rates = {client.node: client.rates for client in earlier.client_measurements} if earlier else {}
    return [
        _finding(run, client, workload, earlier_rate=earlier_rates.get(client.node, {}).get(workload))
        for client in run.client_measurements
        for workload in Workload
    ]


def _finding(run: BenchmarkRun, client: Measurement, workload: Workload, earlier_rate: float | None) -> WorkloadResult:
    disks = run.disk_measurements
    links = [link for link in run.link_measurements if link.node == client.node]
    local_disks = tuple(disk for disk in disks if disk.node == client.node)
    if workload.is_read and local_disks and _prefers_local_replica(run):
        disks = local_disks
        links = []
    slowest_disk = min(disks, key=lambda disk: disk.rates[workload])
    disk_limit = slowest_disk.rates[workload] * (run.data_fragment_count if workload.is_sequential else 1)
    network_failed = any(link.error for link in links)
    network = None if network_failed else min(_network_limits(run, links, workload), default=None)

    rate = client.rates[workload]
    location = ""
    if network is not None and network.rate < disk_limit and rate >= LIMITING_SHARE * network.rate:
        bottleneck = network.cause
        location = network.location
    elif rate > CACHED_FACTOR * disk_limit:
        bottleneck = Bottleneck.CACHED
    elif rate >= LIMITING_SHARE * disk_limit:
        bottleneck = Bottleneck.DISK
        location = slowest_disk.node
    else:
        bottleneck = Bottleneck.UNKNOWN if network_failed else Bottleneck.GLUSTER
    return WorkloadResult(
        node=client.node,
        workload=workload,
        rate=rate,
        disk_limit=disk_limit,
        network_limit=network.rate if network else None,
        bottleneck=bottleneck,
        bottleneck_location=location,
        earlier_rate=earlier_rate,
    )


def _prefers_local_replica(run: BenchmarkRun) -> bool:
    return run.data_fragment_count == 1 and run.set_count == 1 and is_on(run.options.get("cluster.choose-local", "on"))


def _network_limits(run: BenchmarkRun, links: Sequence[LinkMeasurement], workload: Workload) -> Iterator[_Limit]:
    """Yield the rates that the client's own interface and each of its links allow."""
    bytes_per_brick = BYTES_PER_OPERATION.get(workload, 1) / run.data_fragment_count
    round_trips = ROUND_TRIPS_WITH_REDUNDANCY if len(run.disk_measurements) > 1 else ROUND_TRIPS_WITH_ONE_BRICK
    for link in links:
        route = f"{link.node} → {link.host}"
        yield _Limit(link.bytes_per_second / bytes_per_brick, Bottleneck.NETWORK_THROUGHPUT, route)
        if not workload.is_sequential:
            yield _Limit(1 / (link.round_trip_seconds * round_trips[workload]), Bottleneck.NETWORK_LATENCY, route)
    # The client sends every replica or fragment itself. Its fastest link shows what its own interface can carry.
    streams = min(len(links), run.data_fragment_count) if workload.is_read else len(links)
    if streams > 1:
        fastest = max(link.bytes_per_second for link in links)
        yield _Limit(fastest / (streams * bytes_per_brick), Bottleneck.NETWORK_THROUGHPUT, links[0].node)


def is_comparable(run: BenchmarkRun, other: BenchmarkRun) -> bool:
    """Return whether both runs have the same file size and duration, and a client node in common."""
    return (
        run.settings.file_size_mib == other.settings.file_size_mib
        and run.settings.workload_seconds == other.settings.workload_seconds
        and not {client.node for client in run.client_measurements}.isdisjoint(
            client.node for client in other.client_measurements
        )
    )


def previous_run(run: BenchmarkRun, runs: Sequence[BenchmarkRun]) -> BenchmarkRun | None:
    """Return the latest comparable run before this one."""
    earlier = [other for other in runs if other.finished_at < run.finished_at and is_comparable(run, other)]
    return max(earlier, key=lambda other: other.finished_at, default=None)


def changed_options(earlier: BenchmarkRun, run: BenchmarkRun) -> dict[str, tuple[str | None, str | None]]:
    """Return the old and new value of each option that differs. None stands for the default."""
    names = sorted({*earlier.options, *run.options})
    values = {name: (earlier.options.get(name), run.options.get(name)) for name in names}
    return {name: (old, new) for name, (old, new) in values.items() if old != new}
