"""The logs subsystem's interface to the rest of the application. It provides a page and is not polled."""

from typing import Any

from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import ServerKind
from nasclustergui.subsystem import NodeAction, Subsystem, lazy_hook


class LogsSubsystem(Subsystem[Any, Any]):
    """The logs subsystem; see `Subsystem` for the hooks."""

    id = name = "logs"
    power_tasks = lazy_hook("power")
    server_kind = ServerKind.LOKI
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    check_server = lazy_hook("external")
    read_rebuild_steps = lazy_hook("rebuild")
    read_lifecycle_steps = lazy_hook("desired")
    read_node_needs = lazy_hook("desired")
    stateless_search_items = lazy_hook("actions")
    drifts = lazy_hook("drift")  # `drift.drifts`, imported on first use

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        from nasclustergui.subsystems.logs.model import LOKI_SETUP_RESOURCE

        if LOKI_SETUP_RESOURCE not in plan.locked_resources:
            return None
        return _("You can now search the logs in Loki."), Action("logs.loki", subject="", label=_("Show logs"))

    def node_actions(self) -> tuple[NodeAction, ...]:
        # The function would return the reason why the action is unavailable; it never is.
        return (NodeAction("logs.show", "scroll-text", _("Logs"), lambda _state, _node: "", has_button=True),)


SUBSYSTEM = LOGS = LogsSubsystem()
