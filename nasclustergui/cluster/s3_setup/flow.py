"""Handle the actions "s3.setup" and "s3.remove-gateway:NAME", on any page."""

from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.gateways.model import REMOVE_GATEWAY_ACTION, SETUP_ACTION
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class S3SetupFlow(Flow):
    """Imports the feature on first use."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session)
        self._reading: Job | None = None

    def run_action(self, action: str) -> bool:
        verb, _colon, gateway = action.partition(":")
        if verb == SETUP_ACTION:
            from nasclustergui.cluster.s3_setup.dialog import S3SetupDialog

            self._open_plan_dialog(S3SetupDialog(self._session.profile, self._reader, self._window))
        elif verb == REMOVE_GATEWAY_ACTION:
            self._cancel_reading()
            self.toast_requested.emit(DisplayState.INFO, _("Checking the nodes…"))
            on_failed = partial(show_error, self._window)
            self._reading = self._reader.read(self, partial(_plan_removal, gateway), self.plan_ready.emit, on_failed)
        return verb in (SETUP_ACTION, REMOVE_GATEWAY_ACTION)

    def close(self) -> None:
        super().close()
        self._cancel_reading()

    def _cancel_reading(self) -> None:
        if self._reading is not None:
            self._reading.cancel()


def _plan_removal(gateway: str, session: Session, job: Job) -> Plan:
    from nasclustergui.cluster.s3_setup.plans import plan_remove_gateway
    from nasclustergui.cluster.s3_setup.read import read_s3_facts

    return plan_remove_gateway(read_s3_facts(session, job), gateway)
