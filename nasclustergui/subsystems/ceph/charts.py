"""Ceph's charts on the Metrics page."""

from __future__ import annotations

from math import nan

from nasclustergui.core.i18n import _
from nasclustergui.subsystem import Chart
from nasclustergui.subsystems.ceph.model import CephState


def charts() -> dict[str, tuple[Chart, ...]]:
    return {
        "Ceph": (
            Chart("ceph.used", _("Pool usage"), unit="%", values_of=_pool_usage),
            Chart("ceph.operations", _("Client operations"), unit="/s", values_of=_client_operations),
            Chart("ceph.latency", _("Highest OSD latency"), unit="ms", values_of=_latency_by_host),
            Chart("ceph.recovery", _("Objects to recover"), unit="", values_of=_pending_objects),
        )
    }


def _pool_usage(state: CephState) -> dict[str, float]:
    pools = (pool for pool in state.pools if not pool.is_internal)
    return {pool.name: nan if pool.used_fraction is None else 100 * pool.used_fraction for pool in pools}


def _client_operations(state: CephState) -> dict[str, float]:
    operations = state.client_io.read_iops + state.client_io.write_iops
    return {"Ceph": nan if state.statistics_error else operations}


def _latency_by_host(state: CephState) -> dict[str, float]:
    latencies: dict[str, list[float]] = {}
    for osd in state.osds:
        of_host = latencies.setdefault(osd.node or osd.host or osd.name, [])
        if osd.latency_ms is not None:
            of_host.append(osd.latency_ms)
    return {host: max(values, default=nan) for host, values in latencies.items()}


def _pending_objects(state: CephState) -> dict[str, float]:
    return {"Ceph": nan if state.statistics_error else state.recovery.pending_objects}
