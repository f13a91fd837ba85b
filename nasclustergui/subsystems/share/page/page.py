"""The Shares page."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import exact_time
from nasclustergui.subsystems.share.config.accounts import smb_users
from nasclustergui.subsystems.share.ctdb.view import ShareNodesTable
from nasclustergui.subsystems.share.failover.view import FailoverVolumesTable
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.view import ExportsTable
from nasclustergui.subsystems.share.overview import availability_text, version
from nasclustergui.subsystems.share.page.shares_table import SharesTable
from nasclustergui.subsystems.share.search import tab_titles
from nasclustergui.subsystems.share.sessions.view import OpenFilesTable, SessionsTable
from nasclustergui.subsystems.share.smb.plans import require_registry_node
from nasclustergui.subsystems.share.subvolumes.view import SnapshotsTable
from nasclustergui.subsystems.share.texts import session_count_text
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.status_feed import StatusFeed, connect_to_feed
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import ProblemBanner, button


class SharesPage(ServicePage):
    """Receives states and emits plans. `tables` has the tabs by ID; only the current one is kept up to date."""

    page_id = "share"

    def __init__(self, profile: Profile, reader: BackgroundReader[ShareManager] | None = None) -> None:
        super().__init__()
        self._reader = reader or BackgroundReader()
        self._state: ShareState | None = None
        self._error: NasError | None = None
        self._status_feed: StatusFeed | None = None
        self.shares = SharesTable(self._reader, profile)
        table_classes = (
            *(ExportsTable, FailoverVolumesTable, SnapshotsTable),
            *(SessionsTable, OpenFilesTable, ShareNodesTable),
        )
        self.tables: dict[str, ActionTable] = {self.shares.tab: self.shares}
        self.tables |= {table.tab: table(self._reader, profile) for table in table_classes}
        self.connect_sections(*self.tables.values())
        tabs = [Tab(tab, title, self.tables[tab]) for tab, title in tab_titles().items()]
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        self.tables["smb"].action_set.update()  # Setting up needs no state
        self.setup_button = self.tables["smb"].action_set.create_button("setup")
        self.create_button = button(
            _("Create share…"), "primary", "plus", on_click=lambda: self.run_action("share.smb.create")
        )
        self.set_page_layout(PageLayout(_("Shares"), tabs, banners=[self.banner]))
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(self._update_view)
        self._update_view()

    def header_actions(self) -> list[QWidget]:
        return [self.setup_button, self.create_button]

    def create_new(self) -> None:
        if not self.tables[self.tabs.current_id].trigger_action("create"):
            self.create_button.click()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        super().set_problems(problems)
        self.banner.show_problem(
            next((problem for problem in problems if not problem.key.startswith("share/read")), None)
        )

    def set_state(self, state: ShareState | None, error: NasError | None = None) -> None:
        is_unchanged = state is self._state and error is self._error  # Another subsystem has been read.
        if is_unchanged and self.tabs.current_id != self.shares.tab:
            return
        self._state = state
        self._error = error
        self.update_when_shown(self._update_view)

    def reload_data(self) -> None:
        self._reader.invalidated.emit()

    def refresh_now(self) -> None:
        self.reload_data()

    def run_action(self, action: str) -> bool:
        """Run "share.TAB[.ACTION][:KEY]": show the tab, select the row with the key, and press the action's button."""
        path, _colon, key = action.removeprefix("share.").partition(":")
        tab_id, _dot, action_id = path.partition(".")
        if not action.startswith("share.") or tab_id not in self.tables:
            return False
        self.tabs.show_tab(tab_id)
        self.tabs.filter_field.clear()
        self._update_view()
        table = self.tables[tab_id]
        if key and not table.tree.select_key(key):
            self.toast_requested.emit(DisplayState.INFO, _("{name} no longer exists.").format(name=key))
        elif action_id:
            table.trigger_action(action_id)
        return True

    def _update_view(self) -> None:
        state = self._state
        self.tables[self.tabs.current_id].show_state(state, self._error)
        if self.tabs.current_id in (SessionsTable.tab, OpenFilesTable.tab) or self.shares.row_details.pages:
            self._reader.read(self, ShareManager.keep_sessions_current, lambda _none: None, lambda _error: None)
        if state is None or self._error:
            reason = self._error.message_with_hint if self._error else _("Loading shares…")
        else:
            reason = Section.planning_error(partial(require_registry_node, state))
        self._update_subtitle()
        self.create_button.set_enabled(not reason, reason)
        is_clustered = state is not None and bool(state.clustered_nodes)
        self.setup_button.set_text(_("Add SMB nodes…") if is_clustered else _("Set up clustered SMB…"))

    def _update_subtitle(self) -> None:
        self._status_feed = self._status_feed or connect_to_feed(self, self._on_statuses_changed)
        statuses = self._status_feed.statuses if self._status_feed else NO_FAULTS
        self.set_subtitle("" if self._state is None or self._error else _subtitle(self._state, statuses))

    def _on_statuses_changed(self) -> None:
        if self.isVisible():  # Otherwise the update that showing it brings does this.
            self._update_subtitle()


def _subtitle(state: ShareState, statuses: ObjectStatuses) -> str:
    sessions = "" if sessions_read_error(state) else session_count_text(len(state.sessions))
    if sessions and state.sessions_kept_from:
        sessions = _("{sessions} at {time}").format(sessions=sessions, time=exact_time(state.sessions_kept_from))
    domain = _("member of the domain {domain}").format(domain=state.domain) if state.domain else ""
    has_read_users = any(node.has_current_accounts for node in state.clustered_nodes)
    users = _("no SMB user yet") if has_read_users and not state.domain and not smb_users(state) else ""
    return " · ".join(filter(None, (availability_text(state, statuses), users, sessions, domain, version(state))))
