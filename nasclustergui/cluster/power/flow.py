"""Handle the actions that stop and start the cluster or its storage, and those of the UPS (Qt)."""

from collections.abc import Callable
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.membership.leave.dialogs import ErrorCallback, PlanCheckDialog, ResultCallback
from nasclustergui.cluster.power.dialogs import ShutdownClusterDialog, StartClusterDialog
from nasclustergui.cluster.power.read import read_node_shutdown_facts, read_shutdown_facts, read_start_facts
from nasclustergui.cluster.power.shutdown_plans import plan_node_shutdown
from nasclustergui.cluster.power.ups.dialogs import UpsSetupDialog, UpsStatusDialog
from nasclustergui.cluster.power.ups.plans import plan_ups_removal
from nasclustergui.cluster.power.ups.read import read_ups_facts
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState

_DIALOGS: dict[str, tuple[Callable[..., PlanCheckDialog], Callable[[Session, Job], object]]] = {
    "power.shutdown": (ShutdownClusterDialog, read_shutdown_facts),
    "power.start": (StartClusterDialog, read_start_facts),
    "power.ups_setup": (UpsSetupDialog, read_ups_facts),
}


class PowerFlow(Flow):
    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._reader = BackgroundReader(jobs, lambda: session)
        self._window = window
        self._state = ClusterState(session.profile)

    def run_action(self, action: str) -> bool:
        verb, _colon, node = action.partition(":")
        if verb in _DIALOGS:
            dialog_class, read = _DIALOGS[verb]
            self._open_plan_dialog(
                dialog_class(partial(self._read_for_dialog, read), self._session.profile, self._window)
            )
        elif verb == "cluster.gluster_tls":
            self._open_gluster_tls()
        elif verb == "power.ups":
            self._show_ups()
        elif verb == "power.ups_remove":
            self._propose(lambda session, job: plan_ups_removal(read_ups_facts(session, job)))
        elif verb == "node.shutdown":
            self._propose(lambda session, job: plan_node_shutdown(*read_node_shutdown_facts(session, node, job)))
        else:
            return False
        return True

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        if isinstance(self.dialog, UpsStatusDialog):
            self.dialog.set_state(state)

    def _open_gluster_tls(self) -> None:
        from nasclustergui.cluster.gluster_tls.dialogs import GlusterTlsDialog
        from nasclustergui.cluster.gluster_tls.read import read_gluster_tls_facts

        read = partial(self._read_for_dialog, read_gluster_tls_facts)
        self._open_plan_dialog(GlusterTlsDialog(read, self._session.profile, self._window))

    def _show_ups(self) -> None:
        self.dialog = UpsStatusDialog(self._session.profile, self._window)
        self.dialog.set_state(self._state)
        self.dialog.action_requested.connect(self.run_action)
        self.dialog.finished.connect(partial(self._on_finished, self.dialog))
        self.dialog.open()

    def _propose(self, build: Callable[[Session, Job], Plan]) -> None:
        self.toast_requested.emit(DisplayState.BUSY, _("Checking the nodes…"))
        self._reader.read(self, build, self.plan_ready.emit, partial(show_error, self._window))

    def _read_for_dialog(
        self, read: Callable[[Session, Job], object], done: ResultCallback, failed: ErrorCallback
    ) -> None:
        if self.dialog is not None:
            job = self._reader.read(self.dialog, read, done, failed)
            self.dialog.finished.connect(lambda _result: job.cancel())
