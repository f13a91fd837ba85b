"""The monitoring subsystem's interface to the rest of the application."""

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import ServerKind
from nasclustergui.subsystem import Cluster, NodeAction, NodeActionGroup, Subsystem, lazy_hook
from nasclustergui.subsystem.desired import NeedCause
from nasclustergui.subsystems.monitoring import health
from nasclustergui.subsystems.monitoring.alerts.suppression import suppression_reason
from nasclustergui.subsystems.monitoring.model import MonitoringState

if TYPE_CHECKING:
    from nasclustergui.subsystems.monitoring.manager import MonitoringManager


class Monitoring(Subsystem[MonitoringState, "MonitoringManager"]):
    id = "monitoring"
    name = "Monitoring"
    power_tasks = lazy_hook("power")
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    search_items = lazy_hook("search")
    server_kind = ServerKind.PROMETHEUS
    check_server = lazy_hook("external")
    read_node_needs = lazy_hook("desired")
    drifts = lazy_hook("drift")
    read_rebuild_steps = lazy_hook("rebuild")
    lifecycle_steps = lazy_hook("plans")
    read_lifecycle_steps = lazy_hook("grafana.lifecycle")
    check_reboot = lazy_hook("reboot")

    def create_manager(self, cluster: Cluster) -> MonitoringManager:
        """Create the manager for this cluster."""
        from nasclustergui.subsystems.monitoring.manager import MonitoringManager

        return MonitoringManager(cluster)

    def problems(self, state: MonitoringState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        return tuple(health.problems(state, unreachable))

    def events(self, before: MonitoringState, state: MonitoringState) -> tuple[Event, ...]:
        return tuple(health.changes(before, state))

    def silence_reason(self, state: MonitoringState, problem: Problem) -> str:
        return suppression_reason(state, problem, wall_time())

    def watches_endpoints(self, state: MonitoringState) -> bool:
        return state.has_managed_exporter

    def need_causes(self, plan: Plan) -> Iterator[NeedCause]:
        from nasclustergui.subsystems.monitoring.checks import ReceiversLoaded
        from nasclustergui.subsystems.monitoring.commands import is_configure_command

        verifiers = (condition.verifier for step in plan.steps for condition in step.postconditions)
        if any(is_configure_command(step.command) for step in plan.steps):
            yield from (NeedCause.ENDPOINTS, NeedCause.RECEIVERS)
        elif ReceiversLoaded.postcondition_name in verifiers:
            yield NeedCause.RECEIVERS

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        from nasclustergui.subsystems.monitoring.grafana.model import SETUP_RESOURCE

        if SETUP_RESOURCE not in plan.locked_resources:
            return None
        return _("Log in to Grafana as admin."), Action("grafana.open", subject="", label=_("Open in Grafana"))

    def node_actions(self) -> tuple[NodeAction, ...]:
        return (
            NodeAction(
                "monitoring.node",
                "bell-off",
                _("Silence…"),
                unavailable_reason=lambda _state, _node: "",
                group=NodeActionGroup.MAINTENANCE,
            ),
        )

    def status_json(self, state: MonitoringState | None) -> dict[str, Any]:
        """Return the JSON status, or null in it if there is no state. "top" is the node with the central Prometheus."""
        from nasclustergui.console.table import pick_by_json_names

        if state is None:
            return {"monitoring": None}
        alerts = [
            pick_by_json_names(alert, "rule subject value since firing") | {"labels": dict(alert.labels)}
            for alert in state.alerts
        ]
        return {"monitoring": {"top": state.central_node, "alerts": alerts}}


SUBSYSTEM = MONITORING = Monitoring()
