"""Base class for actions that are not tied to a page: dialogs that can be opened from anywhere and produce a plan."""

from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QDialog

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.ui.dialogs.submission import is_submitted


class Flow(QObject):
    """Handles the page-independent actions of a subsystem or cluster feature. One per open cluster, in the GUI thread.

    Signals:
        plan_ready: Carries a Plan to show.
        toast_requested: Carries the state and text of a toast.
        follow_up_suggested: Carries the text, button label and action ID of a suggested follow-up.
        leftovers_changed: Carries a subsystem's ID and the nodes that have left it but still hold its files or
            configuration.
    """

    plan_ready = Signal(object)
    toast_requested = Signal(str, str)
    follow_up_suggested = Signal(str, str, str)
    leftovers_changed = Signal(str, object)

    dialog: Any = None  # The dialog that is currently open

    @property
    def has_open_dialog(self) -> bool:
        """Whether `dialog` is in use, and not merely kept in case its plan fails."""
        return self.dialog is not None and not is_submitted(self.dialog)

    def run_action(self, action: str) -> bool:
        """Run an action such as "node.join:node5". Return False if this flow does not handle it."""
        return False

    def set_state(self, state: Any) -> None:
        """Receive the latest `session.state.ClusterState`."""

    def plan_runner(self, plan: Plan) -> Callable[..., object] | None:
        """Return what to call instead of the session's `Executor.run`, for a plan that needs connections of its own."""
        return None

    def on_plan_discarded(self, plan: Plan) -> None:
        """React to a plan that was shown but not confirmed."""

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        """React to a finished plan, after which cached data may be out of date."""

    def request_close(self, on_confirmed: Callable[[], object]) -> bool:
        """Return whether the cluster can be closed without losing anything.

        If not, ask the user, and call `on_confirmed` if they confirm.
        """
        return True

    def close(self) -> None:
        """Close any open dialog, because the cluster is being closed."""
        if self.dialog is not None:
            self.dialog.reject()

    def _open_plan_dialog(self, dialog: Any) -> None:
        """Open a dialog and forward the plan it produces."""
        self.dialog = dialog
        dialog.plan_ready.connect(self.plan_ready)
        dialog.finished.connect(partial(self._on_finished, dialog))
        dialog.open()

    def _on_finished(self, dialog: QDialog, _result: int) -> None:
        if self.dialog is dialog:
            self.dialog = None
        dialog.deleteLater()
