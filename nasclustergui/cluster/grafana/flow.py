"""Handle the actions "grafana.setup", "grafana.open", "grafana.push" and "grafana.remove", on any page."""

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any

from PySide6.QtCore import QUrl
from PySide6.QtGui import QDesktopServices
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState

if TYPE_CHECKING:
    from nasclustergui.cluster.grafana.read import GrafanaFacts, RunningGrafana
    from nasclustergui.remote.port_forward import PortForward


class GrafanaFlow(Flow):
    """Imports the feature on first use. Forwarded ports stay open until the cluster is closed."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session)
        self._forwards: dict[str, PortForward] = {}
        self._reading: Job | None = None

    def run_action(self, action: str) -> bool:
        name = action.partition(":")[0]
        if name not in ("grafana.setup", "grafana.open", "grafana.push", "grafana.remove"):
            return False
        from nasclustergui.cluster.grafana import dialogs, plans, read

        if notice := self._session.profile.playback_mode_message:
            self.toast_requested.emit(DisplayState.INFO, notice)
        elif name == "grafana.setup":
            self._read(read.read_facts, self._show_setup)
        elif name == "grafana.open":
            self._read(read.find_running_grafana, self._show_in_browser)
        elif name == "grafana.remove":
            self._read(lambda session, job: plans.plan_removal(read.read_facts(session, job)), self.plan_ready.emit)
        else:
            self._open_plan_dialog(dialogs.PushDashboardsDialog(self._session.profile, self._window))
        return True

    def close(self) -> None:
        super().close()
        if self._reading is not None:
            self._reading.cancel()
            self._reading = None
        for forward in self._forwards.values():
            forward.close()

    def _read[T](self, work: Callable[[Session, Job], T], done: Callable[[T], object]) -> None:
        def deliver(handler: Callable[[Any], object], result: object) -> None:
            if self._reading is not None:  # Otherwise the cluster has been closed
                self._reading = None
                handler(result)

        if self._reading is None:
            self.toast_requested.emit(DisplayState.INFO, _("Checking the nodes…"))
            self._reading = self._reader.read(self, work, partial(deliver, done), partial(deliver, self._show_error))

    def _show_error(self, error: NasError) -> None:
        if isinstance(error, NotFound):
            self._suggest_setup(str(error))
        else:
            show_error(self._window, error)

    def _show_setup(self, facts: GrafanaFacts) -> None:
        from nasclustergui.cluster.grafana import dialogs, plans

        try:
            self._open_plan_dialog(dialogs.GrafanaSetupDialog(facts, plans.current_frontend(facts), self._window))
        except NasError as error:
            show_error(self._window, error)

    def _show_in_browser(self, grafana: RunningGrafana) -> None:
        from nasclustergui.cluster.grafana.read import DASHBOARDS_PATH
        from nasclustergui.remote.port_forward import PortForward

        node = grafana.service.name
        if node not in self._forwards:
            self._forwards[node] = PortForward(grafana.service)
        url = self._forwards[node].url + DASHBOARDS_PATH
        QDesktopServices.openUrl(QUrl(url))
        self.toast_requested.emit(
            DisplayState.INFO, _("Grafana is at {url} while this cluster is open.").format(url=url)
        )
        if not grafana.is_up_to_date:
            self._suggest_setup(_("Set up Grafana again to update its dashboards."))

    def _suggest_setup(self, text: str) -> None:
        self.follow_up_suggested.emit(text, _("Set up Grafana…"), "grafana.setup")
