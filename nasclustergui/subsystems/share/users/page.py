"""The People page."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import exact_time
from nasclustergui.subsystems.share.guards import accounts_read_error, sessions_read_error
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users.actions import domain_managed_text
from nasclustergui.subsystems.share.users.listing import list_people
from nasclustergui.subsystems.share.users.view import AccountsTable, GroupsTable, PeopleTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, ProblemBanner

_PROBLEM_KEYS = ("share/users/", "share/access/sessions")
_MOVED_ACTIONS = {"share.users.create-group": "share.groups.create"}


class PeoplePage(ServicePage):
    """Receives the shares' states and emits plans. `tables` has the tabs by ID."""

    page_id = "people"

    def __init__(self, profile: Profile, reader: BackgroundReader[ShareManager] | None = None) -> None:
        super().__init__()
        self._reader = reader or BackgroundReader()
        self._state: ShareState | None = None
        self._error: NasError | None = None
        people = PeopleTable(self._reader, profile)
        groups = GroupsTable(self._reader, profile)
        self.tables: dict[str, AccountsTable] = {people.tab: people, groups.tab: groups}
        self.connect_sections(people, groups)
        self.import_button = people.action_set.create_button("import")
        self.create_button = people.action_set.create_button("create", "primary")
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        self.domain_banner = Banner(DisplayState.INFO, title="")
        self.domain_banner.hide()
        tabs = [Tab(table.tab, _(table.title), table) for table in (people, groups)]
        self.set_page_layout(PageLayout(_("People"), tabs, banners=[self.banner, self.domain_banner]))
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(self._update_view)

    def header_actions(self) -> list[QWidget]:
        return [self.import_button, self.create_button]

    def create_new(self) -> None:
        self.tables[self.tabs.current_id].trigger_action("create")

    def set_problems(self, problems: Sequence[Problem]) -> None:
        own = [problem for problem in problems if problem.key.startswith(_PROBLEM_KEYS)]
        super().set_problems(own)
        self.banner.show_problem(next(iter(own), None))

    def set_state(self, state: ShareState | None, error: NasError | None = None) -> None:
        if state is self._state and error is self._error:
            return  # This is called whenever any subsystem has been read.
        self._state = state
        self._error = error
        self.update_when_shown(self._update_view)

    def reload_data(self) -> None:
        self._reader.invalidated.emit()

    def refresh_now(self) -> None:
        self.reload_data()

    def show_table_of(self, row_key: str) -> None:
        self.tabs.show_tab(GroupsTable.tab if row_key.startswith("@") else PeopleTable.tab)

    def run_action(self, action: str) -> bool:
        """Run "share.TAB[.ACTION][:KEY]". The tab "users" also stands for the groups, whose keys begin with "@"."""
        path, _colon, key = _MOVED_ACTIONS.get(action, action).removeprefix("share.").partition(":")
        tab_id, _dot, action_id = path.partition(".")
        if not action.startswith("share.") or tab_id not in self.tables:
            return False
        self.tabs.show_tab(GroupsTable.tab if key.startswith("@") else tab_id)
        self.tabs.filter_field.clear()
        self._update_view()
        table = self.tables[self.tabs.current_id]
        if key and not table.tree.select_key(key):
            self.toast_requested.emit(DisplayState.INFO, _("{name} no longer exists.").format(name=key))
        elif action_id:
            table.trigger_action(action_id)
        return True

    def _update_view(self) -> None:
        state = self._state
        for tab_id in {PeopleTable.tab, self.tabs.current_id}:  # The header's buttons are those of the people.
            self.tables[tab_id].show_state(state, self._error)
        is_current = state is not None and not (self._error or accounts_read_error(state))
        self.set_subtitle(_subtitle(state) if state and is_current else "")
        if state is not None and state.domain:
            text = _("Of these, only those who are connected or named by a share are listed.")
            self.domain_banner.set_message(DisplayState.INFO, domain_managed_text(state.domain), text)
        self.domain_banner.setVisible(state is not None and bool(state.domain))


def _subtitle(state: ShareState) -> str:
    people = list_people(state)
    total = ngettext("{n} person", "{n} people", len(people)).format(n=len(people))
    if not people or sessions_read_error(state):
        return total if people else ""
    count = sum(bool(listed.session_count) for listed in people)
    connected = ngettext("{n} connected", "{n} connected", count).format(n=count)
    if state.sessions_kept_from:
        connected = _("{sessions} at {time}").format(sessions=connected, time=exact_time(state.sessions_kept_from))
    return f"{total} · {connected}"
