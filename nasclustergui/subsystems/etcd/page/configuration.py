"""The etcd page, with one tab for each section."""

from functools import cached_property, partial
from importlib import import_module
from typing import TYPE_CHECKING, cast

from PySide6.QtWidgets import QWidget

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import short_time
from nasclustergui.keyvalue.section import KeyValueSection
from nasclustergui.subsystems.etcd.model import EtcdState, root_only_info_text
from nasclustergui.subsystems.etcd.page.section import EtcdPollResult, EtcdReader, EtcdSection
from nasclustergui.subsystems.etcd.sections import tab_titles
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab

if TYPE_CHECKING:
    from nasclustergui.subsystems.etcd.changes.view.navigation import ChangeViews

# The sections are imported on first use. Those not listed here are the keys, or belong to `ChangeViews`.
_SECTION_CLASSES = {
    "members": "MembersSection",
    "coordination": "CoordinationSection",
    "access": "AccessSection",
}
_ACTION_ALIASES = {"etcd.open": "config.keys", "etcd.open-members": "config.members"}


class ConfigurationPage(ServicePage):
    """The page. It is updated through `set_state`, and creates each section when it is first opened."""

    page_id = "config"

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.reader = reader
        self._view = EtcdPollResult()
        tabs = [Tab(tab_id, title, partial(self._create_section, tab_id)) for tab_id, title in tab_titles().items()]
        self.set_page_layout(PageLayout(_("etcd views"), tabs))
        self.tabs = self.page_layout.tabs
        self.set_subtitle(_("Cluster-wide configuration, stored in etcd"))

    @cached_property
    def change_views(self) -> ChangeViews:
        from nasclustergui.subsystems.etcd.changes.view.navigation import ChangeViews

        return ChangeViews(self.reader, self.tabs.show_tab, self)

    def _create_section(self, tab_id: str) -> KeyValueSection:
        section: KeyValueSection
        if tab_id == "keys":
            from nasclustergui.keyvalue.keys.view.section import KeysSection

            section = KeysSection(self.reader)
        elif tab_id in _SECTION_CLASSES:
            module = import_module(f"nasclustergui.subsystems.etcd.{tab_id}.view.section")
            section = getattr(module, _SECTION_CLASSES[tab_id])(self.reader)
        else:
            section = self.change_views.by_tab[tab_id]
        self.forward_requests(section)
        if isinstance(section, EtcdSection):
            section.set_poll_result(self._view)
        return section

    def section(self, tab_id: str) -> KeyValueSection:
        """Return the section of this tab, creating it if necessary. Raises KeyError."""
        return cast(KeyValueSection, self.tabs.content(tab_id))

    def current(self) -> KeyValueSection:
        return self.section(self.tabs.current_id)

    def _created_sections(self) -> list[KeyValueSection]:
        return [self.section(tab_id) for tab_id in self.tabs.created_widgets]

    def set_state(self, state: EtcdState | None, error: NasError | None = None) -> None:
        """Show the last state that was read. `error` is why it could not be refreshed since."""
        self._view = EtcdPollResult(state, error)
        for section in self._created_sections():
            if isinstance(section, EtcdSection):
                section.set_poll_result(self._view)
        if state is not None and error is not None:
            text = ngettext("{n} member, as of {time}", "{n} members, as of {time}", len(state.members))
            self.set_subtitle(text.format(n=len(state.members), time=short_time(state.read_at)))
        elif state is not None and state.members_require_root:
            self.set_subtitle(root_only_info_text(state))
        elif state is not None:
            count = len(state.members)
            healthy = sum(member.healthy for member in state.members)
            text = ngettext("{n} member, {healthy} online", "{n} members, {healthy} online", count)
            self.set_subtitle(text.format(n=count, healthy=healthy))

    def set_lock_status(self, view: LockStatus) -> None:
        self.reader.set_lock_status(view)

    def reload_data(self) -> None:
        self.reader.invalidated.emit()

    def shut_down(self) -> None:
        for section in self._created_sections():
            section.shut_down()

    def run_action(self, action: str) -> bool:
        """Handle "config.TAB:ITEM" by opening the tab and selecting the item.

        "etcd.open:KEY" shows a key, and "config.TAB-new" starts the tab's primary action.
        """
        action_id, _colon, item = action.partition(":")
        page_id, _dot, verb = _ACTION_ALIASES.get(action_id, action_id).partition(".")
        tab_id = verb.removesuffix("-new")
        if page_id != self.page_id or tab_id not in self.tabs.ids:
            return False
        if tab_id == "changes" and item:
            self.change_views.select(item)
            return True
        self.tabs.show_tab(tab_id)
        if item:
            self.tabs.filter_field.clear()
            self.current().select(item)
        if verb != tab_id:
            self.create_new()
        return True

    def create_new(self) -> None:
        self.current().create_new()
