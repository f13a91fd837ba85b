"""The status line of the cluster lock, shown at the top of the Coordination tab."""

from collections.abc import Callable

from PySide6.QtWidgets import QWidget

from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.i18n import _
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    Label,
    button,
    col,
    row,
    state_icon,
    stretched,
)


class ClusterLockPanel(QWidget):
    """Shows the status of the cluster lock, with a button to break it while another instance holds it."""

    def __init__(self, on_break: Callable[[], object]) -> None:
        super().__init__()
        self._icon = state_icon(DisplayState.UNKNOWN)
        self.text = Label("", "strong", wrap=True)
        self.details = Label("", "caption", "text_secondary", wrap=True)
        self.break_button = button(_("Break lock…"), "danger-quiet", small=True, on_click=on_break)
        texts = col(self.text, self.details, gap=1)
        self.setLayout(row(self._icon, stretched(texts), self.break_button, gap=10, margins=(16, 10, 12, 8)))
        self.show_status(LockStatus())

    def show_status(self, status: LockStatus) -> None:
        state, text, details = _lock_status_texts(status)
        self._icon.set_state(state)
        self.text.set_text(text)
        self.details.set_text(details)
        self.break_button.setVisible(status.state is LockState.HELD_BY_OTHER)


def _lock_status_texts(status: LockStatus) -> tuple[str, str, str]:
    holder = status.holder
    explanation = _("Only one change runs at a time: the application takes the cluster lock for every change.")
    match status.state:
        case LockState.HELD_BY_OTHER if holder is not None:
            return (
                "wait",
                holder.description,
                _("Only one change runs at a time. Yours waits until this one has finished."),
            )
        case LockState.HELD_BY_US if holder is not None:
            return (
                DisplayState.BUSY,
                _("This window is running “{title}”.").format(title=holder.plan_title),
                explanation,
            )
        case LockState.UNAVAILABLE:
            return DisplayState.UNKNOWN, _("Cluster lock unavailable"), status.unavailable_reason
        case LockState.FREE:
            return DisplayState.OK, _("No change is running on the cluster"), explanation
    return DisplayState.UNKNOWN, _("The cluster lock has not been read yet"), explanation
