"""Grafana dashboards (version 8 or later) built from the same metrics as the application's charts.

See https://grafana.com/docs/grafana/latest/dashboards/build-dashboards/view-dashboard-json-model/
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from nasclustergui.core.dashboards import RATE_INTERVAL, GrafanaDashboard, GrafanaPanel
from nasclustergui.core.i18n import _
from nasclustergui.local.files import save_text
from nasclustergui.registry import subsystems
from nasclustergui.subsystems.monitoring.metrics import FILESYSTEM_FILTER, NODE_LABEL, PERCENT, node_metrics

_DATASOURCE = {"type": "prometheus", "uid": "${source}"}  # A dashboard variable, so that the file works in any Grafana
_SELECTED_NODES = f'{NODE_LABEL}=~"$node"'
_PANEL_WIDTH = 12
_PANEL_HEIGHT = 8
_COLUMNS = 2


def all_dashboards() -> tuple[GrafanaDashboard, ...]:
    """Return all dashboards, with titles in the active language."""
    requirement = _("The Prometheus that the application sets up collects these metrics wherever the service runs.")
    return (
        GrafanaDashboard("cluster", _("Cluster"), _metric_panels()),
        GrafanaDashboard(
            "node",
            _("Node"),
            (*_metric_panels(f" and on ({NODE_LABEL}) up{{{_SELECTED_NODES}}}"), *_node_panels()),
            has_node_selector=True,
        ),
        GrafanaDashboard("glusterfs", "GlusterFS", _gluster_panels(), requirement),
        GrafanaDashboard("etcd", "etcd", _etcd_panels(), requirement),
        GrafanaDashboard("haproxy", "HAProxy", _haproxy_panels(), requirement),
        GrafanaDashboard("swarm", "Docker Swarm", _swarm_panels(), requirement),
        *(dashboard for subsystem in subsystems() for dashboard in subsystem.dashboards()),
    )


def _metric_panels(query_suffix: str = "") -> Iterator[GrafanaPanel]:
    for metric in node_metrics().values():
        query = metric.query_with_interval(RATE_INTERVAL)
        yield GrafanaPanel(
            metric.title,
            f"({query}){query_suffix}" if query_suffix else query,
            "percent" if metric.unit == PERCENT else "Bps",
        )


def _node_panels() -> Iterator[GrafanaPanel]:
    free, size = (
        f"node_filesystem_{kind}_bytes{{{FILESYSTEM_FILTER},{_SELECTED_NODES}}}" for kind in ("avail", "size")
    )
    yield GrafanaPanel(_("File system usage"), f"100 * (1 - {free} / {size})", "percent", "mountpoint")
    yield GrafanaPanel(
        _("Disk utilisation"),
        f"rate(node_disk_io_time_seconds_total{{{_SELECTED_NODES}}}[{RATE_INTERVAL}])",
        "percentunit",
        "device",
    )
    yield GrafanaPanel(_("Load average"), f"node_load1{{{_SELECTED_NODES}}}")
    yield GrafanaPanel(_("Temperature"), f"node_hwmon_temp_celsius{{{_SELECTED_NODES}}}", "celsius", "chip sensor")


def _gluster_panels() -> Iterator[GrafanaPanel]:
    used = "gluster_brick_capacity_used_bytes / gluster_brick_capacity_bytes_total"
    yield GrafanaPanel(_("Fullest brick"), f"max by (volume) ({used})", "percentunit", "volume")
    yield GrafanaPanel(_("Files pending heal"), "sum by (volume) (gluster_volume_heal_count)", legend_labels="volume")
    yield GrafanaPanel(_("Offline bricks"), "sum by (volume) (1 - gluster_brick_up)", legend_labels="volume")
    transferred, operations, seconds = (
        f"sum by (volume, direction) (rate(gluster_brick_disk_{name}_total[{RATE_INTERVAL}]))"
        for name in ("bytes", "operations", "seconds")
    )
    yield GrafanaPanel(_("Throughput of the bricks' disks"), transferred, "Bps", "volume direction")
    yield GrafanaPanel(_("Operations of the bricks' disks"), operations, "iops", "volume direction")
    yield GrafanaPanel(_("Response time of the bricks' disks"), f"{seconds} / {operations}", "s", "volume direction")


def _etcd_panels() -> Iterator[GrafanaPanel]:
    yield GrafanaPanel(_("Members with a leader"), "sum(etcd_server_has_leader)", legend_labels="")
    yield GrafanaPanel(
        _("Leader changes per hour"), "max(increase(etcd_server_leader_changes_seen_total[1h]))", legend_labels=""
    )
    yield GrafanaPanel(_("Database"), "etcd_mvcc_db_total_size_in_bytes", "bytes", "node instance")
    for title, name in (
        (_("WAL fsync duration (99th percentile)"), "disk_wal_fsync_duration"),
        (_("Commit duration (99th percentile)"), "disk_backend_commit_duration"),
        (_("Peer round-trip time (99th percentile)"), "network_peer_round_trip_time"),
    ):
        sums = f"sum by ({NODE_LABEL}, instance, le) (rate(etcd_{name}_seconds_bucket[{RATE_INTERVAL}]))"
        yield GrafanaPanel(title, f"histogram_quantile(0.99, {sums})", "s", "node instance")


def _haproxy_panels() -> Iterator[GrafanaPanel]:
    sums = f"sum by (proxy, code) (rate(haproxy_backend_http_responses_total[{RATE_INTERVAL}]))"
    yield GrafanaPanel(_("Active servers"), "min by (proxy) (haproxy_backend_active_servers)", legend_labels="proxy")
    yield GrafanaPanel(_("Sessions"), "sum by (proxy) (haproxy_frontend_current_sessions)", legend_labels="proxy")
    yield GrafanaPanel(_("Responses by status code"), sums, "reqps", "proxy code")
    yield GrafanaPanel(
        _("Response time"), "max by (proxy) (haproxy_backend_response_time_average_seconds)", "s", "proxy"
    )
    yield GrafanaPanel(_("Queued requests"), "sum by (proxy) (haproxy_backend_current_queue)", legend_labels="proxy")
    sent = f"sum by (proxy) (rate(haproxy_frontend_bytes_out_total[{RATE_INTERVAL}]))"
    yield GrafanaPanel(_("Sent to clients"), sent, "Bps", "proxy")


def _swarm_panels() -> Iterator[GrafanaPanel]:
    yield GrafanaPanel(_("Nodes by state"), "max by (state) (swarm_manager_nodes)", legend_labels="state")
    yield GrafanaPanel(_("Tasks by state"), "max by (state) (swarm_manager_tasks_total)", legend_labels="state")
    yield GrafanaPanel(_("Services"), "max(swarm_manager_services_total)", legend_labels="")
    running = 'engine_daemon_container_states_containers{state="running"}'
    yield GrafanaPanel(_("Running containers"), running, legend_labels="node instance")
    stopped = 'engine_daemon_container_states_containers{state="stopped"}'
    yield GrafanaPanel(_("Stopped containers"), stopped, legend_labels="node instance")


def dashboard_json(dashboard: GrafanaDashboard) -> dict[str, Any]:
    """Build the dashboard's JSON model."""
    variables: list[dict[str, Any]] = [
        {"name": "source", "type": "datasource", "query": "prometheus", "label": "Prometheus"}
    ]
    if dashboard.has_node_selector:
        names = f"label_values(up, {NODE_LABEL})"
        # Refresh the list when the time range changes (2), and sort it alphabetically (1).
        multi_select = {"multi": True, "includeAll": True, "refresh": 2, "sort": 1}
        variables.append(
            {
                "name": "node",
                "type": "query",
                "datasource": _DATASOURCE,
                "query": names,
                "label": _("Node"),
                **multi_select,
            }
        )
    return {
        "id": None,
        "uid": f"nascluster-{dashboard.name}",
        "title": dashboard.title,
        "description": dashboard.requirement_text,
        "tags": ["nascluster"],
        "editable": True,
        "graphTooltip": 1,  # Share the crosshair between all panels
        "time": {"from": "now-6h", "to": "now"},
        "refresh": "30s",
        "schemaVersion": 36,
        "templating": {"list": variables},
        "panels": [_panel_json(number, panel) for number, panel in enumerate(dashboard.panels)],
    }


def _panel_json(number: int, panel: GrafanaPanel) -> dict[str, Any]:
    row, column = divmod(number, _COLUMNS)
    legend = " ".join(f"{{{{{label}}}}}" for label in panel.legend_labels.split()) or panel.title
    return {
        "id": number + 1,
        "type": "timeseries",
        "title": panel.title,
        "datasource": _DATASOURCE,
        "gridPos": {"x": column * _PANEL_WIDTH, "y": row * _PANEL_HEIGHT, "w": _PANEL_WIDTH, "h": _PANEL_HEIGHT},
        "fieldConfig": {"defaults": {"unit": panel.unit, "min": 0}, "overrides": []},
        "targets": [{"refId": "A", "datasource": _DATASOURCE, "expr": panel.query, "legendFormat": legend}],
    }


def export_dashboards(folder: Path) -> list[Path]:
    """Write one file per dashboard into the folder. Raises NasError."""
    written = []
    for dashboard in all_dashboards():
        path = folder / f"{dashboard.name}.json"
        save_text(path, json.dumps(dashboard_json(dashboard), indent=1, ensure_ascii=False) + "\n")
        written.append(path)
    return written
