"""Handle the action of `MissingPackages`, on any page."""

from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.missing_packages import INSTALL_PACKAGES_ACTION, MissingPackages
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class InstallPackagesFlow(Flow):
    """Reads the nodes and proposes the plan, without a form."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._window = window
        self._query = LatestQuery(BackgroundReader(jobs, lambda: session), self)

    def run_action(self, action: str) -> bool:
        verb, _colon, subject = action.partition(":")
        if verb != INSTALL_PACKAGES_ACTION:
            return False
        self.toast_requested.emit(DisplayState.INFO, _("Checking the nodes…"))
        work = partial(_read_and_plan, MissingPackages.from_subject(subject))
        self._query.start(work, self.plan_ready.emit, partial(show_error, self._window))
        return True

    def close(self) -> None:
        self._query.cancel()


def _read_and_plan(request: MissingPackages, session: Session, job: Job) -> Plan:
    from nasclustergui.cluster.packages.plans import plan_install_packages
    from nasclustergui.cluster.packages.read import read_installation_facts

    return plan_install_packages(read_installation_facts(session, request, job))
