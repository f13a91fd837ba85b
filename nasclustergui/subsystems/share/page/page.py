"""The Shares page."""

from __future__ import annotations

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.page.tabs import share_tabs
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState


class SharesPage(ServicePage):
    """Receives states and emits plans. `tables` has the tabs by ID; only the current one is kept up to date."""

    page_id = "share"

    def __init__(self, profile: Profile, reader: BackgroundReader[ShareManager] | None = None) -> None:
        super().__init__()
        self._reader = reader or BackgroundReader()
        self._state: ShareState | None = None
        self._error: NasError | None = None
        self.tables = {tab.id: tab.create_table(self._reader, profile) for tab in share_tabs()}
        self.connect_sections(*self.tables.values())
        tabs = [Tab(tab.id, tab.title, self.tables[tab.id]) for tab in share_tabs()]
        self.set_page_layout(PageLayout(_("Shares"), tabs))
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(self._update_view)

    def set_state(self, state: ShareState | None, error: NasError | None = None) -> None:
        self._state = state
        self._error = error
        self.update_when_shown(self._update_view)

    def reload_data(self) -> None:
        self._reader.changed.emit()

    def run_action(self, action: str) -> bool:
        """Run "share.TAB[.ACTION][:KEY]": show the tab, select the row with the key, and press the action's button."""
        path, _colon, key = action.removeprefix("share.").partition(":")
        tab_id, _dot, action_id = path.partition(".")
        if not action.startswith("share.") or tab_id not in self.tables:
            return False
        self.tabs.show_tab(tab_id)
        self.tabs.filter.clear()
        self._update_view()
        table = self.tables[tab_id]
        if key and not table.tree.select_key(key):
            self.notice.emit(DisplayState.INFO, _("{name} no longer exists.").format(name=key))
        elif action_id:
            table.press(action_id)
        return True

    def _update_view(self) -> None:
        self.tables[self.tabs.current_id].show_state(self._state, self._error)
