"""Check each link of the chain that turns an alert into an email or a webhook call.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from enum import Enum, auto
from typing import NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_central_node,
    has_outdated_receivers,
    out_of_sync_rules,
    receivers_missing_secrets,
    running_alerting_nodes,
    unreachable_central_nodes,
)
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PROMETHEUS_SERVER,
    MonitoringNode,
    MonitoringState,
    Receivers,
    SeverityFilter,
)

SETUP_ACTION = "notifications.setup"
NOTIFY_ME_ACTION = "notifications.all"
TEST_ACTION = "notifications.test"


class Requirement(Enum):
    """What notifications need, in the order in which it is set up."""

    SERVERS = auto()
    RULES = auto()
    RECEIVERS = auto()
    DELIVERY = auto()


class Readiness(Enum):
    READY = auto()
    MISSING = auto()  # Nobody is notified because of it
    INCOMPLETE = auto()  # Some notifications are not sent
    UNKNOWN = auto()


class Finding(NamedTuple):
    """The state of one requirement, with a sentence that describes it."""

    readiness: Readiness
    text: str


def check_requirements(state: MonitoringState) -> dict[Requirement, Finding]:
    """Return a finding for each requirement. Delivery is included only if it fails or is in doubt."""
    working = (item for item in running_alerting_nodes(state) if item.component(PROMETHEUS_SERVER).running)
    central = next(working, None) or find_central_node(state)
    findings = {
        Requirement.SERVERS: _check_servers(state, central),
        Requirement.RULES: _check_rules(state, central),
        Requirement.RECEIVERS: _check_receivers(state, central),
    }
    if central is not None and central.failing_integrations:
        text = _("The latest attempts failed for: {kinds}.").format(kinds=summarize_names(central.failing_integrations))
        findings[Requirement.DELIVERY] = Finding(Readiness.INCOMPLETE, text)
    elif failed := [item.node for item in running_alerting_nodes(state) if item.has_failed_test]:
        text = _("The test notification from {node} has failed").format(node=failed[0])
        findings[Requirement.DELIVERY] = Finding(Readiness.INCOMPLETE, f"{text}.")
    elif outdated := [item.node for item in running_alerting_nodes(state) if has_outdated_receivers(state, item)]:
        text = _("Alertmanager on {node} has outdated receivers").format(node=outdated[0])
        findings[Requirement.DELIVERY] = Finding(Readiness.INCOMPLETE, f"{text}.")
    elif central is not None and (outside_change := describe_outside_change(central)):
        findings[Requirement.DELIVERY] = Finding(Readiness.UNKNOWN, outside_change)
    return findings


def describe_outside_change(node_state: MonitoringNode) -> str:
    """Describe a change by somebody else that may keep the node's Alertmanager from notifying, or return ""."""
    if node_state.has_foreign_receivers:
        text = _(
            "Alertmanager on {node} runs a configuration that the application did not write. "
            "The next change of a receiver replaces it."
        )
        return text.format(node=node_state.node)
    if node_state.unsupported_silence_comments:
        text = _("Alertmanager on {node} has silences that only “amtool silence” can show: {reasons}.")
        return text.format(node=node_state.node, reasons=summarize_names(node_state.unsupported_silence_comments))
    return ""


def notification_problem(state: MonitoringState | None, error: NasError | None) -> Problem | None:
    """Describe why an alert would not be sent, or why that is unknown. Return None if it would, or while loading."""
    if error is not None:
        return _gap_problem(Finding(Readiness.UNKNOWN, str(error)))
    if state is None or not state.nodes:
        return None
    findings = check_requirements(state)
    alerts_elsewhere = _unmanaged_alertmanager_nodes(state) or state.external_server
    if alerts_elsewhere and findings[Requirement.SERVERS].readiness is not Readiness.READY:
        return _gap_problem(findings[Requirement.SERVERS])  # the stored rules and receivers say nothing about it
    for readiness in (Readiness.MISSING, Readiness.UNKNOWN, Readiness.INCOMPLETE):
        if finding := next((item for item in findings.values() if item.readiness is readiness), None):
            return _gap_problem(finding)
    return None


def _gap_problem(finding: Finding) -> Problem:
    """Return the problem that reports an unmet or unknown requirement."""
    severity, title = {
        Readiness.MISSING: (Severity.WARN, _("Nobody is notified by email or webhook")),
        Readiness.INCOMPLETE: (Severity.WARN, _("Some notifications are not sent")),
        Readiness.UNKNOWN: (Severity.UNKNOWN, _("It is unknown whether anybody is notified")),
    }[finding.readiness]
    return Problem(key="monitoring/notifications", severity=severity, title=title, text=finding.text)


def _unmanaged_alertmanager_nodes(state: MonitoringState) -> list[str]:
    alertmanagers = ((node_state.node, node_state.component(ALERTMANAGER)) for node_state in state.nodes)
    return [node for node, alertmanager in alertmanagers if alertmanager.running and not alertmanager.is_managed_by_app]


def _check_servers(state: MonitoringState, central: MonitoringNode | None) -> Finding:
    if unreachable := unreachable_central_nodes(state):
        text = _("The node that runs Alertmanager is unreachable: {nodes}.")
        return Finding(Readiness.UNKNOWN, text.format(nodes=", ".join(unreachable)))
    if central is None or not central.component(ALERTMANAGER).is_managed_by_app:
        return _check_unmanaged_servers(state)
    stopped = [name.capitalize() for name in (PROMETHEUS_SERVER, ALERTMANAGER) if not central.component(name).running]
    if stopped:
        text = _("Not running on {node}: {programs}").format(node=central.node, programs=", ".join(stopped))
        return Finding(Readiness.MISSING, f"{text}.")
    if central.unreached_alertmanagers:
        text = _("Prometheus on {node} cannot reach any Alertmanager").format(node=central.node)
        return Finding(Readiness.MISSING, f"{text}.")
    if central.error:
        return Finding(Readiness.UNKNOWN, central.error)
    return Finding(Readiness.READY, _("Prometheus and Alertmanager are running on {node}.").format(node=central.node))


def _check_unmanaged_servers(state: MonitoringState) -> Finding:
    """Check a cluster in which the application has not set up an Alertmanager."""
    if nodes := _unmanaged_alertmanager_nodes(state):
        text = _("The Alertmanager on {nodes} is not managed by the application, so its receivers are unknown.")
        return Finding(Readiness.UNKNOWN, text.format(nodes=summarize_names(nodes)))
    if all(node_state.unreachable for node_state in state.nodes):
        return Finding(Readiness.UNKNOWN, _("The monitoring status cannot be read from any node."))
    servers = [node_state.component(PROMETHEUS_SERVER) for node_state in state.nodes]
    is_unmanaged = any(server.running and server.config_modified and not server.is_managed_by_app for server in servers)
    if is_unmanaged or state.external_server:
        text = _("No node runs Alertmanager, but an unmanaged Prometheus may send its alerts elsewhere.")
        return Finding(Readiness.UNKNOWN, text)
    if any(server.running for server in servers):
        return Finding(Readiness.MISSING, _("Prometheus is running, but no node runs Alertmanager."))
    return Finding(Readiness.MISSING, _("Prometheus and Alertmanager are not set up."))


def _check_rules(state: MonitoringState, central: MonitoringNode | None) -> Finding:
    if state.store_error:
        return Finding(Readiness.UNKNOWN, state.store_error)
    enabled = sum(rule.enabled for rule in state.rules)
    if not enabled:
        return Finding(Readiness.MISSING, _("No alert rule is enabled."))
    if central is not None and (unloaded := out_of_sync_rules(state, central)):
        text = _("Prometheus on {node} has not loaded these rules: {rules}")
        return Finding(Readiness.INCOMPLETE, text.format(node=central.node, rules=summarize_names(unloaded)) + ".")
    text = ngettext("{n} alert rule is enabled.", "{n} alert rules are enabled.", enabled)
    return Finding(Readiness.READY, text.format(n=enabled))


def _check_receivers(state: MonitoringState, central: MonitoringNode | None) -> Finding:
    if state.store_error:
        return Finding(Readiness.UNKNOWN, state.store_error)
    receivers = state.receivers.names
    if not receivers:
        return Finding(Readiness.MISSING, _("There is no email recipient and no webhook."))
    if central is not None and (missing := receivers_missing_secrets(state, central)):
        text = _("{node} is missing the URLs of these webhooks: {webhooks}")
        readiness = Readiness.MISSING if set(receivers) <= set(missing) else Readiness.INCOMPLETE
        return Finding(readiness, text.format(node=central.node, webhooks=", ".join(missing)))
    if gap := unrouted_critical_text(state.receivers):
        return Finding(Readiness.INCOMPLETE, gap)
    return Finding(Readiness.READY, summarize_names(receivers))


def unrouted_critical_text(receivers: Receivers) -> str:
    """Return a sentence if there are receivers, but none for critical alerts."""
    only_warnings = {receiver.severity for receiver in receivers.entries} == {SeverityFilter.WARNING}
    return _("No receiver gets critical alerts.") if only_warnings else ""
