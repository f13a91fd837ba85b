"""A cluster with Prometheus on node1 and Loki on node2, before and after the setup of Grafana."""

from dataclasses import replace

from nasclustergui.cluster.grafana.read import GrafanaFacts
from nasclustergui.subsystems.monitoring.grafana.config_files import config_version
from nasclustergui.subsystems.monitoring.grafana.model import GrafanaNodeFacts, GrafanaSpec, GrafanaState
from tests.support.balancer_scenes import PROFILE, busy

SPEC = GrafanaSpec(
    "node1", add_repository=True, prometheus_url="http://127.0.0.1:9090", loki_url="http://[fd00::2]:3100"
)
FIRST = GrafanaNodeFacts("node1", ("10.20.0.11",), listeners=(("127.0.0.1", 9090),))
SECOND = GrafanaNodeFacts("node2", ("fd00::2",), listeners=(("*", 3100),))


def grafana_facts(first: GrafanaNodeFacts = FIRST) -> GrafanaFacts:
    return GrafanaFacts(PROFILE, GrafanaState((first, SECOND), prometheus_node="node1"), busy())


def grafana_server(spec: GrafanaSpec = SPEC) -> GrafanaNodeFacts:
    return replace(
        FIRST,
        stored_spec=spec,
        applied_config_version=config_version(spec),
        is_installed=True,
        is_running=True,
        is_config_unmodified=True,
        repository_added_by_app=True,
    )
