"""The actions of the Replaced copies tab."""

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action, why_stopped
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy
from nasclustergui.subsystems.gluster.replicas.replaced.text import why_not_restorable

ReplacedState = ActionState[tuple[ReplacedCopy, ...]]


def replaced_actions() -> list[RowAction]:
    return [
        RowAction(
            "restore",
            _("Restore…"),
            "undo-2",
            has_button=True,
            keywords="put back",
            applies_to=_is_copy,
            unavailable_reason=_why_no_restore,
        ),
        RowAction("acknowledge", _("Acknowledge…"), "check", applies_to=_is_copy, unavailable_reason=_why_seen),
        tab_action(
            "acknowledge-all", _("Acknowledge all…"), "circle-check", has_button=True, unavailable_reason=_why_all_seen
        ),
    ]


def _is_copy(item: object) -> bool:
    return isinstance(item, ReplacedCopy)


def _why_no_restore(state: ReplacedState, item: object) -> str:
    if not isinstance(item, ReplacedCopy):
        return why_stopped(state)
    has_entries_left = any(item.contains(copy) and not why_not_restorable(copy) for copy in state.reading)
    return why_stopped(state) or ("" if has_entries_left else why_not_restorable(item))


def _why_seen(_state: ReplacedState, item: object) -> str:
    return _("There is nothing to acknowledge.") if isinstance(item, ReplacedCopy) and item.is_acknowledged else ""


def _why_all_seen(state: ReplacedState, _item: object) -> str:
    return _("There is nothing to acknowledge.") if all(copy.is_acknowledged for copy in state.reading) else ""
