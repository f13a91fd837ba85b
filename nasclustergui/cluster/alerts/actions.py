"""The actions of the Alerts page."""

from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _

SHOW_ALERTS_ACTION = "alerts.show"


def alert_actions() -> tuple[RowAction, ...]:
    hint = _("Select an alert that is not silenced.")
    on_active = partial(RowAction, applies_to=_is_active, selection_hint=hint)
    on_any = partial(RowAction, selection_hint=_("Select an alert."))
    return (
        on_active("acknowledge", _("Acknowledge…"), "user"),
        on_active("silence", _("Silence…"), "bell-off", keywords="mute"),
        RowAction(
            "unsilence", _("Unsilence…"), "bell", applies_to=_is_silenced, selection_hint=_("Select a silenced alert.")
        ),
        on_any("logs", _("Show logs"), "scroll-text"),
        on_any("export", _("Export incident bundle…"), "save"),
    )


def _is_active(problem: Problem) -> bool:
    return problem.severity > Severity.INFO and not problem.due_to_maintenance


def _is_silenced(problem: Problem) -> bool:
    return bool(problem.silence_reason) and not problem.due_to_maintenance
