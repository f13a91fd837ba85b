"""The scrape target and the Grafana dashboards for the manager's Prometheus module."""

from collections.abc import Iterator

from nasclustergui.core.dashboards import RATE_INTERVAL, GrafanaDashboard, GrafanaPanel, MetricsEndpoint
from nasclustergui.core.i18n import _

METRICS_PORT = 9283


def metrics_endpoints() -> Iterator[MetricsEndpoint]:
    yield MetricsEndpoint("ceph", process="ceph-mgr", port=METRICS_PORT, metric_prefixes=("ceph_",))


def dashboards() -> Iterator[GrafanaDashboard]:
    panels = (
        _daemon_panel(_("Monitors in quorum"), "ceph_mon_quorum_status"),
        _daemon_panel(_("OSDs up"), "ceph_osd_up"),
        _daemon_panel(_("OSD latency"), "ceph_osd_commit_latency_ms", unit="ms"),
        _pool_panel(_("Placement groups that are not clean"), "ceph_pg_total - ceph_pg_clean"),
        _pool_panel(_("Pool usage"), "ceph_pool_stored", unit="bytes"),
        _pool_panel(_("Available"), "ceph_pool_max_avail", unit="bytes"),
        _pool_panel(_("Client reads"), f"rate(ceph_pool_rd_bytes[{RATE_INTERVAL}])", unit="Bps"),
        _pool_panel(_("Client writes"), f"rate(ceph_pool_wr_bytes[{RATE_INTERVAL}])", unit="Bps"),
    )
    requirement = _("Needs the manager's Prometheus module: “nasclustergui ceph enable-metrics”.")
    yield GrafanaDashboard("ceph", "Ceph", panels, requirement_text=requirement)
    counters = _("Since Ceph 18, it also needs “ceph config set mgr mgr/prometheus/exclude_perf_counters false”.")
    yield GrafanaDashboard(
        "ceph-services", _("Ceph: S3 and CephFS"), _service_panels(), requirement_text=f"{requirement} {counters}"
    )


def _service_panels() -> tuple[GrafanaPanel, ...]:
    return (
        GrafanaPanel(_("Running gateways"), "count(count by (ceph_daemon) (ceph_rgw_metadata))", legend_labels=""),
        _gateway_panel(_("S3 requests"), "ceph_rgw_req", unit="reqps"),
        _gateway_panel(_("Aborted S3 requests"), "ceph_rgw_failed_req", unit="reqps"),
        _daemon_panel(_("CephFS requests"), f"rate(ceph_mds_server_handle_client_request[{RATE_INTERVAL}])", "reqps"),
        _daemon_panel(_("CephFS sessions"), "ceph_mds_sessions_session_count"),
    )


def _gateway_panel(title: str, counter: str, unit: str) -> GrafanaPanel:
    """A gateway's counters are labelled with an ID that changes at each start, so only their total is shown."""
    return GrafanaPanel(title, f"sum(rate({counter}[{RATE_INTERVAL}]))", unit, legend_labels="")


def _daemon_panel(title: str, metric: str, unit: str = "short") -> GrafanaPanel:
    """`max` joins the series from before and after a fail-over of the manager."""
    return GrafanaPanel(title, f"max by (ceph_daemon) ({metric})", unit, legend_labels="ceph_daemon")


def _pool_panel(title: str, expression: str, unit: str = "short") -> GrafanaPanel:
    names = "on (pool_id) group_left (name) max by (pool_id, name) (ceph_pool_metadata)"
    return GrafanaPanel(title, f"max by (pool_id) ({expression}) * {names}", unit, legend_labels="name")
