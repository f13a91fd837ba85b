"""Find the node that evaluates rules and sends notifications, and the settings that it is missing.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

import json
from hashlib import sha256

from nasclustergui.core.codec import to_json_data
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import digests_of_rules
from nasclustergui.subsystems.monitoring.alerts.matchers import matcher_sets
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PROMETHEUS_SERVER,
    MonitoringNode,
    MonitoringState,
    Receivers,
    Silence,
)

_LATER_SETTINGS = ("weekly_report", "heartbeat_url", "cluster_name")  # While unused, they leave the revision as it was.


def central_and_standby(state: MonitoringState) -> tuple[str, ...]:
    """Return the central node and the standby node, or () if there is no standby.

    Both nodes record the pair. A record does not count if the other node is known to disagree.
    """
    records = {
        node_state.node: node_state.component(PROMETHEUS_SERVER).central_and_standby for node_state in state.nodes
    }
    unreachable = {node_state.node for node_state in state.nodes if node_state.unreachable}
    for pair in (records[node] for node in sorted(records, key=lambda node: node in unreachable)):
        if pair and all(node in unreachable or set(records.get(node, ())) == set(pair) for node in pair):
            return pair
    return ()


def find_alerting_nodes(state: MonitoringState) -> list[MonitoringNode]:
    """Return the managed central node and then the standby node, if any. They may be unreachable."""
    if pair := central_and_standby(state):
        return [node_state for node in pair for node_state in state.nodes if node_state.node == node]
    central = find_central_node(state)
    return [] if central is None else [central]


def running_alerting_nodes(state: MonitoringState) -> list[MonitoringNode]:
    """Return those of the central and standby nodes that are reachable and run Alertmanager."""
    return [
        node_state
        for node_state in find_alerting_nodes(state)
        if node_state.component(ALERTMANAGER).running and not node_state.unreachable
    ]


def find_central_node(state: MonitoringState) -> MonitoringNode | None:
    """Return the managed central node, or the standby node while that stands in for it. It may be unreachable."""
    with_alertmanager = [
        node_state for node_state in state.nodes if node_state.component(ALERTMANAGER).is_managed_by_app
    ]
    managed = [node_state for node_state in state.nodes if node_state.component(PROMETHEUS_SERVER).is_managed_by_app]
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
    if not any(node_state.component(PROMETHEUS_SERVER).is_managed_by_app for node_state in state.nodes):
        return []
    return [node_state.node for node_state in state.nodes if node_state.unreachable]


def out_of_sync_rules(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the names of the rules that are missing, different or unexpected in the node's Prometheus."""
    if node_state.rule_digests is None or node_state.error or state.store_error:
        return []
    desired = digests_of_rules(state.rules)
    present = {} if node_state.reload_pending else dict(node_state.rule_digests)
    return [name for name in desired | present if desired.get(name) != present.get(name)]


def missing_silences(state: MonitoringState, node_state: MonitoringNode, at: float) -> list[Silence]:
    """Return the silences that the node's Alertmanager should have at that Unix time but does not."""
    if node_state.silence_ids is None or node_state.error or state.store_error:
        return []
    current = (silence for silence in state.silences if silence.ends_at > at and not silence.only_in_alertmanager)
    return [silence for silence in current if silence.id not in node_state.silence_ids and matcher_sets(silence)]


def leftover_silence_ids(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the IDs of ended silences that Alertmanager still has.

    Without a store there are none, because they may belong to another workstation.
    """
    if node_state.silence_ids is None or node_state.error or state.store_error or not state.uses_shared_store:
        return []
    return sorted(set(node_state.silence_ids) - {silence.id for silence in state.silences})


def receivers_missing_secrets(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return the names of the receivers whose secret URL or token is neither on this node nor in the store."""
    stored = node_state.webhook_files if node_state.component(ALERTMANAGER).is_managed_by_app else ()
    if stored is None:
        return []
    return [
        receiver.name
        for receiver in state.receivers.destinations
        if any(
            not isinstance(reference, webhooks.SecretRefWithValue)
            and webhooks.secret_file_name(reference) not in stored
            for reference in webhooks.secret_references([receiver])
        )
    ]


def receivers_revision(receivers: Receivers) -> str:
    """Return a digest of the receivers' settings. It does not depend on any secret."""
    settings = to_json_data(webhooks.with_secret_references(receivers))
    in_use = {name: value for name, value in settings.items() if value or name not in _LATER_SETTINGS}
    return sha256(json.dumps(in_use).encode()).hexdigest()[:12]


def has_outdated_receivers(state: MonitoringState, node_state: MonitoringNode) -> bool:
    """Return whether the node's Alertmanager has missed a change of the receivers."""
    if node_state.receivers_revision is None or node_state.error or state.store_error:
        return False
    expected = state.receivers.without(receivers_missing_secrets(state, node_state))
    return node_state.receivers_revision != receivers_revision(expected)


def needs_message_update(state: MonitoringState, node_state: MonitoringNode) -> bool:
    """Return whether the node's Alertmanager notifies with the templates of an earlier release."""
    is_known = not (node_state.error or state.store_error)
    return is_known and node_state.has_outdated_messages and bool(state.receivers.entries)


def find_secret_source(state: MonitoringState, node_state: MonitoringNode) -> MonitoringNode | None:
    """Return another node that has secrets which this one needs, if any."""
    is_new = not node_state.component(ALERTMANAGER).is_managed_by_app
    needs_password = state.receivers.smtp_user and (is_new or has_outdated_receivers(state, node_state))
    missing = set(receivers_missing_secrets(state, node_state))
    for other in find_alerting_nodes(state):
        is_usable = other.component(ALERTMANAGER).is_managed_by_app and not (
            other.error or has_outdated_receivers(state, other)
        )
        if (
            other != node_state
            and is_usable
            and (needs_password or missing - set(receivers_missing_secrets(state, other)))
        ):
            return other
    return None


def needs_receiver_sync(state: MonitoringState, node_state: MonitoringNode) -> bool:
    """Return whether a setup would bring the node's receivers up to date."""
    if state.store_error or node_state.unreachable or not node_state.component(ALERTMANAGER).is_managed_by_app:
        return False
    return has_outdated_receivers(state, node_state) or find_secret_source(state, node_state) is not None


def receivers_with_lost_secrets(state: MonitoringState, node_state: MonitoringNode) -> list[str]:
    """Return those of the node's `receivers_missing_secrets` that cannot be copied from another node."""
    source = find_secret_source(state, node_state) or node_state
    return [
        name
        for name in receivers_missing_secrets(state, node_state)
        if name in receivers_missing_secrets(state, source)
    ]
