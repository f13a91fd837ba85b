"""Sample monitoring states: a healthy one, and one for each kind of problem."""

import time
from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PORTS,
    PROMETHEUS_SERVER,
    Alert,
    MonitoredProbes,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
    Receivers,
    ScrapeTarget,
    ScrapingFacts,
    Silence,
)
from nasclustergui.subsystems.monitoring.parse import FEDERATION_PATH

VERSIONS = {NODE_EXPORTER: "1.5.0", PROMETHEUS_SERVER: "2.42.0", ALERTMANAGER: "0.25.0"}


def managed_node(n: int) -> MonitoringNode:
    """Return node{n} with a complete managed setup. node1 is the central node."""
    names = VERSIONS if n == 1 else (NODE_EXPORTER, PROMETHEUS_SERVER)
    programs = tuple(
        MonitoringComponent(name, VERSIONS[name], running=True, is_managed_by_app=True, setup_marker="absent 0")
        for name in names
    )
    return MonitoringNode(f"node{n}", programs, is_central=n == 1, host=f"10.20.0.{10 + n}")


def scrape_target(by: int, about: int) -> ScrapeTarget:
    """Return the target with which node{by} scrapes its own exporter or another node's Prometheus."""
    address = (
        f"127.0.0.1:{PORTS[NODE_EXPORTER]}/metrics" if by == about else f"10.20.0.{10 + about}:9090{FEDERATION_PATH}"
    )
    job = "node" if by == about else "federate"
    return ScrapeTarget(f"node{by}", job, address, f"node{about}", up=True, scraped_at=time.time() - 7)


def healthy_monitoring(count: int = 4) -> MonitoringState:
    """Return a healthy state with Prometheus on `count` nodes."""
    nodes = range(1, count + 1)
    targets = (*(scrape_target(1, n) for n in nodes[1:]), *(scrape_target(n, n) for n in nodes))
    rules = tuple(default_rules().values())
    silence = Silence(
        id="1",
        problem_key_prefixes=("monitoring/cpu/",),
        nodes=("node3",),
        starts_at=time.time() - 60,
        ends_at=time.time() + 86400,
        reason="A new disk",
        created_by="mara",
    )
    stations = tuple(map(managed_node, nodes))
    return MonitoringState(stations, targets, rules, silences=(silence,), retention_days=15, read_at=time.time())


def no_monitoring(count: int = 4) -> MonitoringState:
    """Return a state in which no node has any monitoring component."""
    return replace(
        healthy_monitoring(0), nodes=tuple(MonitoringNode(f"node{n + 1}") for n in range(count)), retention_days=0
    )


def with_standby(**fields: Any) -> MonitoringState:
    """Return a state in which node2 is the standby of node1. Both get the given fields."""
    state = healthy_monitoring()
    components = tuple(
        component._replace(central_and_standby=("node1", "node2")) if component.name == PROMETHEUS_SERVER else component
        for component in managed_node(1).components
    )
    pair = (replace(node_state, components=components, **fields) for node_state in state.nodes[:2])
    return replace(state, nodes=(*pair, *state.nodes[2:]))


def _with_failing_target() -> MonitoringState:
    state = healthy_monitoring()
    dead = state.targets[0]._replace(up=False, error="connection refused")
    return replace(state, targets=(dead, *state.targets[1:]))


def _central_node_with(**fields: Any) -> MonitoringState:
    state = healthy_monitoring()
    return replace(state, nodes=(replace(state.nodes[0], **fields), *state.nodes[1:]))


PROBLEM_STATES = {
    "the query of a rule keeps failing": replace(
        healthy_monitoring(), rule_errors=((healthy_monitoring().rules[0].name, "The query timed out."),)
    ),
    "settings are left on the workstation": replace(healthy_monitoring(), has_local_only_settings=True),
    "the existing Prometheus cannot be read": replace(
        healthy_monitoring(), external_server="metrics:443", external_error="The password was rejected."
    ),
    "Prometheus cannot scrape a node": _with_failing_target(),
    **{
        f"an alert: {name}": replace(healthy_monitoring(), alerts=(Alert(name, "node2", 97.0, time.time() - 900),))
        for name in default_rules()
    },
    "an older Prometheus knows no bricks": replace(
        _central_node_with(scraping_facts=ScrapingFacts(programs=())),
        receivers=Receivers(webhooks=("https://example.org/",)),
    ),
    "smartd is that of release 1.1.0": _central_node_with(scraping_facts=ScrapingFacts(has_smartd_warning_script=True)),
    "Alertmanager has its own templates": replace(
        _central_node_with(has_outdated_messages=True), receivers=Receivers(webhooks=("https://example.org/",))
    ),
    "a node reports a failed self-test": replace(
        healthy_monitoring(),
        alerts=(Alert("disk-self-test", "node2", 1, 0, labels=(("cause", "SelfTest"), ("device", "/dev/sda"))),),
    ),
    "Prometheus runs outdated probes": replace(
        _central_node_with(scraping_facts=ScrapingFacts(probes_checksum="old")),
        receivers=Receivers(webhooks=("https://example.org/",)),
        pending_probes=MonitoredProbes("new", ("probe_runner",), "[]", is_overdue=True),
    ),
    "two nodes gather": replace(
        healthy_monitoring(), nodes=(managed_node(1), replace(managed_node(1), node="node2", is_central=False))
    ),
    "the gatherer lacks rules and a silence": _central_node_with(rule_digests=(), silence_ids=()),
    "the gatherer lacks a webhook": replace(
        _central_node_with(webhook_files=()), receivers=Receivers(webhooks=("https://example.org/***#0123abcd",))
    ),
    "Alertmanager is stopped": _central_node_with(
        components=(
            managed_node(1).component(PROMETHEUS_SERVER),
            MonitoringComponent(ALERTMANAGER, is_managed_by_app=True),
        )
    ),
    "alerts reach no Alertmanager": _central_node_with(
        unreached_alertmanagers=("http://localhost:9093/api/v2/alerts",)
    ),
    "the Alertmanagers are not connected": with_standby(is_peer_missing=True),
    "a firewall keeps the Alertmanagers apart": with_standby(is_peer_missing=True, closed_ports=("9094/udp",)),
    "Alertmanager has outdated receivers": with_standby(receivers_revision="earlier"),
    "somebody else configured Alertmanager": _central_node_with(has_foreign_receivers=True),
    "no mail goes out": _central_node_with(failing_integrations=("email",)),
    "the test notification has failed": replace(
        _central_node_with(has_failed_test=True), receivers=Receivers(webhooks=("https://example.org/",))
    ),
    "Prometheus refused its files": _central_node_with(reload_failed=True),
    "an alert about no node": replace(
        healthy_monitoring(), alerts=(Alert("etcd slow", "10.9.9.9:2379", 2.0, time.time() - 900),)
    ),
}
