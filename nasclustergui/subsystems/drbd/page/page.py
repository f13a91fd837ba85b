"""The DRBD page: the most important problem, the resources, and the details of the selected row."""

from dataclasses import replace

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.drbd.health import problems
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.overview import health_summary, version
from nasclustergui.subsystems.drbd.page.table import ResourcesTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import ProblemBanner


class DrbdPage(ServicePage):
    """The page does no I/O: it receives states and emits plans."""

    page_id = "drbd"

    def __init__(self, profile: Profile, reader: BackgroundReader[DrbdManager] | None = None) -> None:
        super().__init__()
        self._state: DrbdState | None = None
        self._error: NasError | None = None
        self.table = ResourcesTable(reader or BackgroundReader(), profile)
        self.connect_sections(self.table)
        self.details = self.table.row_details.create_pane()
        self.table.details_pane = self.details
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        self.create_button = self.table.action_set.create_button("create", "primary")
        self.set_page_layout(PageLayout("DRBD", [Tab("resources", _("Resources"), self.table)], banners=[self.banner]))
        self.table.tree.current_row_changed.connect(lambda _key: self._show_selection())

    def header_actions(self) -> list[QWidget]:
        return [self.create_button]

    def create_new(self) -> None:
        self.table.trigger_action("create")

    def set_state(self, state: DrbdState | None, error: NasError | None = None) -> None:
        if state is self._state and error is self._error:
            return  # This is called whenever any subsystem has been read.
        self._state = state
        self._error = error
        self.table.show_state(state, error)
        if state is not None:
            summary = "" if error else health_summary(state)
            self.set_subtitle(" · ".join(filter(None, (summary, version(state)))))
        self._show_selection()

    def run_action(self, action: str) -> bool:
        """Run an action such as "drbd.create", "drbd.open:r0" or "drbd.promote:r0/node2"."""
        action_id, _colon, key = action.removeprefix("drbd.").partition(":")
        known = {"open", *(row_action.id for row_action in self.table.actions_by_button.values())}
        if not action.startswith("drbd.") or action_id not in known or self._state is None:
            return False
        self.page_layout.close_detail()
        self.page_layout.tabs.filter_field.clear()
        if key and not self.table.tree.select_key(key):
            return False
        if action_id != "open" and not self.table.trigger_action(action_id):
            self.toast_requested.emit(DisplayState.INFO, _("Not available for the selected row."))
        return True

    def _show_selection(self) -> None:
        if self._state is None:
            return
        row = self.table.selected()
        self._show_problem(self._state, row.resource.name if row else "")

    def _show_problem(self, state: DrbdState, selected: str) -> None:
        """Show the worst problem of the selected resource, or else the worst of all."""
        urgent = [] if self._error else [problem for problem in problems(state) if problem.severity >= Severity.WARN]
        problem = min(urgent, key=lambda problem: problem.subject != selected, default=None)
        if problem and problem.action and problem.action.command == f"drbd.open:{selected}":
            problem = replace(problem, action=None)
        self.banner.show_problem(problem)
