"""Whether anybody would be notified, and the plan that enables the rules."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.errors import AlreadyInEffect, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.monitoring.alerts.readiness import notification_problem
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_enable_rules
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PROMETHEUS_SERVER,
    MonitoringComponent,
    MonitoringState,
    Receivers,
)
from tests.support.monitoring_states import healthy_monitoring, no_monitoring

READY = replace(healthy_monitoring(), receivers=Receivers(email_addresses=("anna@example.org",)))
NO_RULES = replace(READY, rules=tuple(replace(rule, enabled=False) for rule in READY.rules))
PROMETHEUS = READY.nodes[0].component(PROMETHEUS_SERVER)


def with_central_node(state: MonitoringState, **fields: Any) -> MonitoringState:
    return replace(state, nodes=(replace(state.nodes[0], **fields), *state.nodes[1:]))


@pytest.mark.parametrize(
    ("state", "severity", "text"),
    [
        (no_monitoring(), Severity.WARN, "are not set up"),
        (healthy_monitoring(), Severity.WARN, "no email recipient"),
        (NO_RULES, Severity.WARN, "No alert rule is enabled"),
        (with_central_node(READY, rule_digests=()), Severity.WARN, "has not loaded these rules"),
        (with_central_node(READY, failing_integrations=("email",)), Severity.WARN, "failed for: email"),
        (with_central_node(READY, components=(PROMETHEUS,)), Severity.WARN, "no node runs Alertmanager"),
        (
            with_central_node(
                READY, components=(PROMETHEUS, MonitoringComponent(ALERTMANAGER, is_managed_by_app=True))
            ),
            Severity.WARN,
            "Not running on node1: Alertmanager",
        ),
        (with_central_node(READY, unreachable=True), Severity.UNKNOWN, "is unreachable: node1"),
        (replace(healthy_monitoring(), store_error="etcd is down."), Severity.UNKNOWN, "etcd is down"),
        (
            with_central_node(no_monitoring(), components=(MonitoringComponent(ALERTMANAGER, running=True),)),
            Severity.UNKNOWN,
            "not managed",
        ),
    ],
)
def test_gap_is_named(state: MonitoringState, severity: Severity, text: str) -> None:
    gap = notification_problem(state, None)
    assert gap is not None
    assert gap.severity is severity
    assert text in gap.text


def test_complete_setup_has_no_gap_unless_it_cannot_be_read() -> None:
    assert notification_problem(READY, None) is None
    gap = notification_problem(READY, ServiceDown("No answer."))
    assert gap is not None
    assert gap.severity is Severity.UNKNOWN


def test_rules_are_enabled_only_if_none_is_and_loaded_if_missing() -> None:
    saved = [f"Save rule {rule.name}" for rule in READY.rules]
    loaded = ["Write nascluster.yml", "Reload prometheus"]
    assert [step.title for step in plan_enable_rules(NO_RULES, "lab").steps] == saved + loaded
    assert [step.title for step in plan_enable_rules(with_central_node(READY, rule_digests=()), "lab").steps] == loaded
    with pytest.raises(AlreadyInEffect):
        plan_enable_rules(READY, "lab")
