"""The API server's Prometheus endpoint, and its Grafana dashboard."""

from collections.abc import Iterator

from nasclustergui.core.dashboards import RATE_INTERVAL, GrafanaDashboard, GrafanaPanel, MetricsEndpoint
from nasclustergui.core.i18n import _

_TLS = "/var/lib/rancher/k3s/server/tls"
# Without histogram buckets, which are tens of thousands of series.
METRICS = (
    "apiserver_request_total",
    "apiserver_request_duration_seconds_sum",
    "apiserver_request_duration_seconds_count",
    "apiserver_current_inflight_requests",
    "apiserver_storage_size_bytes",
    "etcd_request_duration_seconds_sum",
    "etcd_request_duration_seconds_count",
)


def metrics_endpoints() -> Iterator[MetricsEndpoint]:
    yield MetricsEndpoint(
        name="k3s",
        process="k3s",
        port=6443,
        metric_prefixes=METRICS,
        ca_file=f"{_TLS}/server-ca.crt",
        certificate_file=f"{_TLS}/client-admin.crt",
        key_file=f"{_TLS}/client-admin.key",
    )


def dashboards() -> Iterator[GrafanaDashboard]:
    requests = "apiserver_request_total"
    api_latency = _average("apiserver_request_duration_seconds", '{verb!~"WATCH|CONNECT"}')
    panels = (
        GrafanaPanel(_("API requests"), _rate(requests), unit="reqps"),
        GrafanaPanel(_("API responses by status"), _rate(requests, by="code"), unit="reqps", legend_labels="code"),
        GrafanaPanel(_("API latency"), api_latency, unit="s"),
        GrafanaPanel(_("API requests in flight"), "sum by (node) (apiserver_current_inflight_requests)"),
        GrafanaPanel(_("Datastore latency"), _average("etcd_request_duration_seconds"), unit="s"),
        GrafanaPanel(_("Datastore size"), "max by (node) (apiserver_storage_size_bytes)", unit="bytes"),
    )
    yield GrafanaDashboard("k3s", "K3s", panels, requirement_text=_("Needs the metrics of the K3s servers."))


def _rate(series: str, by: str = "node") -> str:
    return f"sum by ({by}) (rate({series}[{RATE_INTERVAL}]))"


def _average(histogram: str, selector: str = "") -> str:
    return f"{_rate(f'{histogram}_sum{selector}')} / {_rate(f'{histogram}_count{selector}')}"
