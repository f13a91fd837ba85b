"""Building blocks of the plans for alert rules, silences and notifications.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from collections.abc import Iterable, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.session.shared_settings import put_step
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_alerting_nodes,
    find_central_node,
)
from nasclustergui.subsystems.monitoring.model import (
    KEY_PREFIX,
    MonitoringNode,
    MonitoringState,
)

ICON = "bell"
LOCKED_RESOURCES = ("monitoring",)  # The resource path that these plans lock, so that they run one after another


def missed_change_warnings(state: MonitoringState, updated: Sequence[MonitoringNode]) -> Iterable[Consequence]:
    """Warn about the central or standby node if it is not among the nodes that a plan updates."""
    for node_state in find_alerting_nodes(state):
        if node_state not in updated:
            title = _("{node} does not receive this change yet").format(node=node_state.node)
            yield Consequence(Severity.WARN, title, _("Set up Prometheus again once it is back online."))


def nodes_running(state: MonitoringState, component: str) -> list[MonitoringNode]:
    """Return the reachable nodes on which the component is running, the central node first."""
    central = find_central_node(state)
    running = (
        node_state
        for node_state in state.nodes
        if node_state.component(component).running and not node_state.unreachable
    )
    return sorted(running, key=lambda node_state: node_state != central)


def nodes_running_managed(state: MonitoringState, component: str) -> list[MonitoringNode]:
    return [
        node_state
        for node_state in nodes_running(state, component)
        if node_state.component(component).is_managed_by_app
    ]


def store_setting_step(
    state: MonitoringState, title: str, key: str, value: object, cluster: str, before: object
) -> Step:
    """Build the step that changes a setting from `before` to `value` (None deletes it), shared or else locally.

    The keys are rules/NAME, silences/ID, seen/KEY (acknowledgements) and receivers/alertmanager.
    """
    return put_step(
        title,
        key=KEY_PREFIX + key,
        value=value,
        before=before,
        store=state.store if state.uses_shared_store else None,
        cluster=cluster,
    )


def build_alert_plan(
    title: str,
    cluster: str,
    steps: tuple[Step, ...],
    consequence: Consequence,
    state: MonitoringState,
    *,
    warnings: Iterable[Consequence] = (),
) -> Plan:
    consequences = [*warnings, consequence]
    if not state.uses_shared_store:
        text = _("The cluster has neither etcd nor Consul, so the change is stored on this workstation.")
        consequences.append(Consequence(Severity.INFO, _("Other administrators do not see this change"), text))
    undo = _("The previous value is restored.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=tuple(consequences),
        undo_text=undo,
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=1.0,
        icon=ICON,
        rollback_on_failure=True,
    )
