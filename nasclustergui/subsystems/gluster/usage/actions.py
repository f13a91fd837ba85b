"""The actions of the Usage tab."""

from nasclustergui.core.actions import RowAction, unavailable_in_recordings
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import ActionState, tab_action


def usage_actions() -> list[RowAction]:
    return [
        tab_action(
            "scan",
            _("Scan usage"),
            "scan-search",
            has_button=True,
            unavailable_reason=_why_no_scan,
            keywords="what fills disk space full largest biggest folders files owners du",
        )
    ]


def _why_no_scan(state: ActionState[bool], item: object) -> str:
    return _("A scan is running.") if state.reading else unavailable_in_recordings(state, item)
