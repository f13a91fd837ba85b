"""The actions of the History and Compare tabs. They act on all selected rows, so the views check the selection."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _


def history_actions() -> list[RowAction]:
    return [RowAction("restore", _("Restore this value…"), "undo-2", needs_no_selection=True)]


def comparison_actions() -> list[RowAction]:
    return [
        RowAction(
            "history",
            _("History…"),
            "history",
            needs_no_selection=True,
            works_when_blocked=True,
            unavailable_reason=lambda selected, _row: "" if len(selected) == 1 else _("Select one key."),
        ),
        RowAction("restore", _("Restore selected keys…"), "undo-2", needs_no_selection=True),
    ]
