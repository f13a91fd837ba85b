"""What a subsystem contributes to Prometheus and Grafana: scrape targets and dashboards."""

from collections.abc import Iterable
from typing import NamedTuple

RATE_INTERVAL = "$__rate_interval"  # Grafana substitutes an interval that is long enough at any zoom level


class MetricsEndpoint(NamedTuple):
    """A service's own Prometheus endpoint. A node scrapes it while `process` listens on `port` there.

    Attributes:
        name: Unique, in lower case. It becomes the label `instance`; the label `node` names the node.
        process: The beginning of the process name, as `ss -p` shows it.
        metric_prefixes: Only metrics whose names begin with one of these are stored.
        ca_file: The node's file with the authority of the server's certificate. Without it, plain HTTP is used.
        certificate_file: The node's file with a client certificate, whose key is in `key_file`.
    """

    name: str
    process: str
    port: int
    metric_prefixes: tuple[str, ...]
    path: str = "/metrics"
    ca_file: str = ""
    certificate_file: str = ""
    key_file: str = ""


class GrafanaPanel(NamedTuple):
    """A dashboard panel. `unit` is a Grafana unit ID; `legend_labels` lists the labels that distinguish the series."""

    title: str
    query: str
    unit: str = "short"
    legend_labels: str = "node"


class GrafanaDashboard(NamedTuple):
    """A dashboard.

    `requirement_text` names any metrics source other than the node exporter; `has_node_selector` adds a list of nodes
    to choose from.
    """

    name: str
    title: str
    panels: Iterable[GrafanaPanel]
    requirement_text: str = ""
    has_node_selector: bool = False
