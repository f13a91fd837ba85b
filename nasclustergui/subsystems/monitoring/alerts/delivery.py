"""Find the node that evaluates rules and sends notifications, and the settings that it is missing.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from __future__ import annotations

from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import digests_of_rules
from nasclustergui.subsystems.monitoring.alerts.matchers import matcher_sets
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PROMETHEUS_SERVER,
    MonitoringNode,
    MonitoringState,
    Silence,
)


def find_central_node(state: MonitoringState) -> MonitoringNode | None:
    """Return the managed central node, as far as it is known. It may be unreachable."""
    with_alertmanager = [node_state for node_state in state.nodes if node_state.component(ALERTMANAGER).managed]
    managed = [node_state for node_state in state.nodes if node_state.component(PROMETHEUS_SERVER).managed]
    candidates = with_alertmanager or [node_state for node_state in managed if node_state.is_central]
    if candidates:
        return min(candidates, key=lambda node_state: (node_state.unreachable, not node_state.is_central))
    is_alone = len(managed) == 1 and not any(node_state.unreachable for node_state in state.nodes)
    return managed[0] if is_alone and managed[0].component(ALERTMANAGER).running else None


def unreachable_central_nodes(state: MonitoringState) -> list[str]:
    """Return the central node if it is unreachable. If no reachable node is central, return all nodes that
    could be.
    """
    if node_state := find_central_node(state):
        return [node_state.node] if node_state.unreachable else []
    if not any(node_state.component(PROMETHEUS_SERVER).managed for node_state in state.nodes):
        return []
    return [node_state.node for node_state in state.nodes if node_state.unreachable]


def unloaded_rules(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the names of the rules that are missing, different or unexpected in the node's Prometheus."""
    if node_state.rule_digests is None or node_state.error or state.etcd_error:
        return []
    desired = digests_of_rules(state.rules)
    present = {} if node_state.reload_pending else dict(node_state.rule_digests)
    return [name for name in desired | present if desired.get(name) != present.get(name)]


def missing_silences(state: MonitoringState, node_state: MonitoringNode, at: float) -> list[Silence]:
    """Return the silences that the node's Alertmanager should have at that Unix time but does not."""
    if node_state.silence_ids is None or node_state.error or state.etcd_error:
        return []
    current = (silence for silence in state.silences if silence.ends_at > at and not silence.external)
    return [silence for silence in current if silence.id not in node_state.silence_ids and matcher_sets(silence)]


def leftover_silences(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the IDs of ended silences that Alertmanager still has.

    Without etcd there are none, because they may belong to another workstation.
    """
    if node_state.silence_ids is None or node_state.error or state.etcd_error or not state.stored_in_etcd:
        return []
    return sorted(set(node_state.silence_ids) - {silence.id for silence in state.silences})


def missing_webhooks(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the webhooks whose secret URL is stored neither on this node nor in etcd.

    They are given as references: masked URLs that end with the name of the file that should hold the real one.
    """
    stored = node_state.webhook_files if node_state.component(ALERTMANAGER).managed else ()
    if stored is None:
        return []
    references = (hook for hook in state.receivers.webhooks if not isinstance(hook, webhooks.PendingWebhook))
    return [hook for hook in references if (name := webhooks.file_name(hook)) and name not in stored]
