"""The Access page. Every window has it, so its tables are imported and built only when they are shown."""

from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner

if TYPE_CHECKING:
    from nasclustergui.cluster.file_server.access.view import AccessTable


class AccessPage(ServicePage):
    page_id = "access"

    def __init__(self, session: Session, jobs: JobRunner) -> None:
        super().__init__()
        self.tables: dict[str, AccessTable] = {}
        self._state = ClusterState(session.profile)
        self._reader = BackgroundReader(jobs, lambda: session)
        titles = {"shares": _("By share"), "people": _("By person")}
        if not session.profile.is_recording:
            titles["ports"] = _("Listening ports")
        tabs = [Tab(tab_id, title, partial(self._create_table, tab_id, title)) for tab_id, title in titles.items()]
        self.gaps_banner = Banner(DisplayState.UNKNOWN, _("This page may be incomplete"))
        self.set_page_layout(PageLayout(_("Access"), tabs, banners=[self.gaps_banner]))
        self.page_layout.tabs.tab_changed.connect(self._show_gaps)
        self.gaps_banner.hide()
        self.set_subtitle(_("Who reaches which data by which route"))

    def set_cluster_state(self, state: ClusterState) -> None:
        self._state = state
        self.update_when_shown(self._show_state)

    def reload_data(self) -> None:
        self._reader.invalidated.emit()

    def refresh_now(self) -> None:
        self.reload_data()

    def _create_table(self, tab_id: str, title: str) -> AccessTable:
        from nasclustergui.cluster.file_server.access.view import GrantsTable, PortsTable

        table: AccessTable
        if tab_id == "ports":
            table = PortsTable(self._reader, self._state, title)
        else:
            table = GrantsTable(self._reader, self._state, title, by_person=tab_id == "people")
        table.gaps_changed.connect(self._show_gaps)
        self.connect_sections(table)
        self.tables[tab_id] = table
        return table

    def _show_state(self) -> None:
        for table in self.tables.values():
            table.show_cluster(self._state)

    def _show_gaps(self) -> None:
        table = self.tables.get(self.page_layout.tabs.current_id)
        gaps = table.gaps if table else ""
        self.gaps_banner.set_message(DisplayState.UNKNOWN, _("This page may be incomplete"), gaps)
        self.gaps_banner.setVisible(bool(gaps))
