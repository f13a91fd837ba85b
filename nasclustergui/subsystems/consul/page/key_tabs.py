"""The tabs Keys, Changes and Import/export of the Consul page."""

from functools import cache, partial
from typing import cast

from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.changes.view.live import LiveFeedView
from nasclustergui.keyvalue.keys.drafts import ValueDraft
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.view import PrefixView
from nasclustergui.keyvalue.section import KeyReader, KeyValueSection
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.keys.search import key_tab_titles
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab

_SECTION_CLASSES: dict[str, type[KeyValueSection]] = {
    "keys": KeysSection,
    "changes": LiveFeedView,
    "prefixes": PrefixView,
}


class KeyTabs:
    """Adds the tabs to the page. Their views belong to one datacenter, and are created again for another."""

    def __init__(self, page: ServicePage, profile: Profile, reader: BackgroundReader[ConsulManager]) -> None:
        self._page = page
        self._profile = profile
        self._tabs = page.page_layout.tabs
        self._manager_reader = reader
        self._datacenter = ""
        self._sections: list[KeyValueSection] = []
        self._drafts: dict[str, dict[bytes, ValueDraft]] = {}  # unsaved edits, by datacenter
        for tab_id, title in key_tab_titles().items():
            self._tabs.add_tab(Tab(tab_id, title, partial(self._create_section, tab_id)))

    def reopen(self, datacenter: str) -> None:
        """Show another datacenter, or the same one with a new token."""
        self.shut_down()
        self._datacenter = datacenter
        self._tabs.discard_contents()

    def shut_down(self) -> None:
        while self._sections:
            self._sections.pop().shut_down()

    def open_keys(self) -> KeysSection:
        self._tabs.show_tab("keys")
        self._tabs.filter_field.clear()
        return cast(KeysSection, self._tabs.current_content())

    def start_prefix_action(self, action: str) -> None:
        """Handle "watch:PREFIX", "export:PREFIX", "import:PREFIX" or "delete:PREFIX"."""
        verb, _colon, prefix = action.partition(":")
        if verb == "watch":
            self._tabs.show_tab("changes")
            cast(LiveFeedView, self._tabs.current_content()).watch_prefix(prefix)
        else:
            self._tabs.show_tab("prefixes")
            cast(PrefixView, self._tabs.current_content()).start_on_prefix(prefix, verb)

    def _create_section(self, tab_id: str) -> KeyValueSection:
        section = _SECTION_CLASSES[tab_id](self._create_reader())
        section.reader.setParent(section)
        self._page.forward_requests(section)
        if isinstance(section, KeysSection):
            section.key_editor.drafts.update(self._drafts.get(self._datacenter, {}))
            self._drafts[self._datacenter] = section.key_editor.drafts
        elif isinstance(section, PrefixView):
            section.reader.invalidated.connect(section.read)
        self._sections.append(section)
        return section

    def _create_reader(self) -> KeyReader[ConsulKeySpace]:
        location = StoreIdentity(StoreKind.CONSUL, self._datacenter)
        jobs, manager = self._manager_reader.jobs_and_handle_getter
        keyspace = cache(lambda: ConsulKeySpace(manager(), location.datacenter)) if manager else None
        reader = KeyReader(self._profile, jobs, keyspace, location=location, page_id=self._page.page_id)
        self._manager_reader.invalidated.connect(reader.invalidated)
        return reader
