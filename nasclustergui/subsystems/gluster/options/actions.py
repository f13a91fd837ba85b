"""The actions of a volume's Options tab. Single options are changed in the tab's editor."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action


def option_actions() -> list[RowAction]:
    return [tab_action("reset-all", _("Reset all…"), "undo-2", unavailable_reason=_why_not_loaded)]


def _why_not_loaded(state: ActionState[object], _item: None) -> str:
    return _("The options were not loaded.") if state.reading is None else ""
