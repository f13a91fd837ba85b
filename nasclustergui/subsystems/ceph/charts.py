"""Ceph's charts on the Metrics page and the Health tab."""

from math import nan

from nasclustergui.core.i18n import _
from nasclustergui.subsystem import Chart
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind
from nasclustergui.subsystems.ceph.pools.groups import grouped_pools
from nasclustergui.subsystems.ceph.s3.model import Usage
from nasclustergui.subsystems.ceph.summary import raw_usage

CLUSTER_SERIES = "Ceph"  # The name of a series that covers the whole cluster
S3_SERIES = "S3"
_MEBIBYTE = 2**20


def cluster_charts() -> tuple[Chart, Chart, Chart]:
    """Return the charts of capacity, throughput and recovery."""
    return (
        Chart("ceph.raw", _("Raw capacity used"), unit="%", values_of=_raw_usage),
        Chart("ceph.throughput", _("Client throughput"), unit="B/s", values_of=_client_throughput),
        Chart("ceph.recovery", _("Objects to recover"), unit="", values_of=_pending_objects),
    )


def charts() -> dict[str, tuple[Chart, ...]]:
    return {
        "Ceph": (
            Chart("ceph.used", _("Pool usage"), unit="%", values_of=_pool_usage),
            Chart("ceph.operations", _("Client operations"), unit="/s", values_of=_client_operations),
            Chart("ceph.latency", _("Highest OSD latency"), unit="ms", values_of=_latency_by_host),
            *cluster_charts(),
        ),
        _("Object store"): (
            Chart("ceph.s3.stored", _("Data in buckets"), unit="MiB", values_of=_bucket_mebibytes),
            Chart("ceph.s3.objects", _("Objects in buckets"), unit="", values_of=_bucket_objects),
            Chart("ceph.s3.gateways", _("Running gateways"), unit="", values_of=_running_gateways),
        ),
        "CephFS": (
            Chart("ceph.fs.stored", _("Data in file systems"), unit="MiB", values_of=_file_system_mebibytes),
            Chart("ceph.fs.clients", _("Connected clients"), unit="", values_of=_file_system_clients),
            Chart("ceph.fs.standbys", _("Standby metadata servers"), unit="", values_of=_standby_servers),
        ),
    }


def _pool_usage(state: CephState) -> dict[str, float]:
    pools = grouped_pools(state)
    return {pool.name: nan if pool.used_fraction is None else 100 * pool.used_fraction for pool in pools}


def _raw_usage(state: CephState) -> dict[str, float]:
    usage = raw_usage(state)
    return {CLUSTER_SERIES: nan if usage is None else 100 * usage.used / usage.total}


def _client_throughput(state: CephState) -> dict[str, float]:
    rates = {_("read"): state.client_io.read_bytes_per_second, _("write"): state.client_io.write_bytes_per_second}
    return {name: nan if state.statistics_error else rate for name, rate in rates.items()}


def _client_operations(state: CephState) -> dict[str, float]:
    operations = state.client_io.read_iops + state.client_io.write_iops
    return {CLUSTER_SERIES: nan if state.statistics_error else operations}


def _latency_by_host(state: CephState) -> dict[str, float]:
    latencies: dict[str, list[float]] = {}
    for osd in state.osds:
        of_host = latencies.setdefault(osd.node or osd.host or osd.name, [])
        if osd.latency_ms is not None:
            of_host.append(osd.latency_ms)
    return {host: max(values, default=nan) for host, values in latencies.items()}


def _pending_objects(state: CephState) -> dict[str, float]:
    return {CLUSTER_SERIES: nan if state.statistics_error else state.recovery.pending_objects}


def _bucket_usage(state: CephState) -> dict[str, Usage | None]:
    """Return the total of all buckets, which is None if any is unknown. One series each would be too many."""
    store = state.object_store
    if store.zone is None:
        return {}
    usages = [bucket.usage for bucket in store.buckets if bucket.usage is not None]
    is_current = not (store.error or store.usage_error) and len(usages) == len(store.buckets)
    return {S3_SERIES: sum(usages, Usage()) if is_current else None}


def _bucket_mebibytes(state: CephState) -> dict[str, float]:
    return {name: usage.stored_bytes / _MEBIBYTE if usage else nan for name, usage in _bucket_usage(state).items()}


def _bucket_objects(state: CephState) -> dict[str, float]:
    return {name: usage.objects if usage else nan for name, usage in _bucket_usage(state).items()}


def _running_gateways(state: CephState) -> dict[str, float]:
    """A restarted gateway is listed twice for a while. The manager keeps the list."""
    gateways = {(gateway.name, gateway.node) for gateway in state.daemons_of(DaemonKind.GATEWAY)}
    if not gateways and state.object_store.zone is None:
        return {}
    return {S3_SERIES: nan if state.statistics_error else len(gateways)}


def _file_system_mebibytes(state: CephState) -> dict[str, float]:
    return {
        file_system.name: sum(nan if pool.stored is None else pool.stored for pool in state.pools_of(file_system))
        / _MEBIBYTE
        for file_system in state.file_systems
    }


def _file_system_clients(state: CephState) -> dict[str, float]:
    listings = {each.name: state.cephfs.contents_of(each.name) for each in state.file_systems}
    return {name: len(each.sessions) if each and not each.sessions_error else nan for name, each in listings.items()}


def _standby_servers(state: CephState) -> dict[str, float]:
    shared = state.metadata_servers_of("")
    return {
        file_system.name: sum(server.is_standby for server in (*shared, *state.metadata_servers_of(file_system.name)))
        for file_system in state.file_systems
    }
