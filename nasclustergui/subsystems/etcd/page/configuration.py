"""The etcd page: one tab per section and a shared filter field."""

from __future__ import annotations

from importlib import import_module

from PySide6.QtCore import Qt
from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QVBoxLayout, QWidget

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.etcd.model import EtcdState, hidden_info_text
from nasclustergui.subsystems.etcd.page.section import EtcdReader, EtcdSection, EtcdView
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import tab_bar
from nasclustergui.ui.widgets.fields import SearchField
from nasclustergui.ui.widgets.parts import Panel, Separator, col, row
from nasclustergui.ui.widgets.scrolling import PageStack

ACTION_PREFIX = "config."  # for action IDs such as "config.keys:/cluster/config/smb/workgroup"
FEATURES_PACKAGE = "nasclustergui.subsystems.etcd"


def section_specs() -> dict[str, tuple[str, str]]:
    """Return {section ID: (translated title, "module:Class")} in tab order. Modules are imported on first use."""
    return {
        "keys": (_("Keys"), "keys.view.section:KeysSection"),
        "changes": (_("Changes"), "changes.view.section:ChangesSection"),
        "coordination": (_("Coordination"), "coordination.view.section:CoordinationSection"),
        "members": (_("Members"), "members.view.section:MembersSection"),
        "access": (_("Access"), "access.view.section:AccessSection"),
    }


class ConfigurationPage(ServicePage):
    """The page. It is updated through `set_state`, and creates each section when it is first opened."""

    page_id = "config"

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.reader = reader
        self.sections: dict[str, EtcdSection] = {}
        self._specs = section_specs()
        self._names = tuple(self._specs)
        self._view = EtcdView()
        self.tabs = tab_bar(_("Configuration sections"), (title for title, _where in self._specs.values()))
        self.filter = SearchField(_("Filter"), 240)
        self._pages = PageStack()
        tools = row(self.tabs, None, self.filter, gap=8, margins=(8, 8, 12, 6))
        layout = QVBoxLayout(self)
        layout.setContentsMargins(24, 4, 24, 12)
        layout.addWidget(Panel(col(tools, Separator(), (self._pages, 1), gap=0, margins=(1, 1, 1, 8))))
        self.tabs.currentChanged.connect(lambda _index: self._show_current())
        self.filter.textChanged.connect(lambda _text: self._show_current())
        self.filter.down_pressed.connect(self._focus_section)
        self.set_subtitle(_("Cluster-wide configuration, stored in etcd"))
        self._shown = False

    def showEvent(self, event: QShowEvent) -> None:
        """Create the first section when the page is first shown."""
        super().showEvent(event)
        if not self._shown:
            self._shown = True
            self._show_current()

    def section(self, name: str) -> EtcdSection:
        """Return the section with this ID, creating it if necessary. Raises KeyError."""
        module, _colon, class_name = self._specs[name][1].partition(":")
        if name not in self.sections:
            section = getattr(import_module(f"{FEATURES_PACKAGE}.{module}"), class_name)(self.reader)
            section.plan_proposed.connect(self.plan_proposed)
            section.notice.connect(self.notice)
            section.command.connect(self.command)
            section.set_view(self._view)
            self.sections[name] = section
            self._pages.addWidget(section)
        return self.sections[name]

    def current(self) -> EtcdSection | None:
        return self.sections.get(self._names[self.tabs.currentIndex()])

    def _show_current(self) -> None:
        section = self.section(self._names[self.tabs.currentIndex()])
        self._pages.setCurrentWidget(section)
        self.filter.setVisible(bool(section.filter_hint))
        self.filter.setPlaceholderText(_(section.filter_hint))
        section.set_filter(self.filter.text())

    def set_state(self, state: EtcdState | None, error: NasError | None = None) -> None:
        """Show the last state that was read. `error` is why it could not be refreshed since."""
        self._view = EtcdView(state, error)
        for section in self.sections.values():
            section.set_view(self._view)
        if state is not None and error is not None:
            text = ngettext("{n} member, as of {time}", "{n} members, as of {time}", len(state.members))
            self.set_subtitle(text.format(n=len(state.members), time=short_time(state.read_at)))
        elif state is not None and state.members_hidden:
            self.set_subtitle(hidden_info_text(state))
        elif state is not None:
            count = len(state.members)
            healthy = state.quorum.online_voters
            text = ngettext("{n} member, {healthy} online", "{n} members, {healthy} online", count)
            self.set_subtitle(text.format(n=count, healthy=healthy))

    def set_lock(self, view: LockStatus) -> None:
        self.reader.set_lock(view)

    def reload_data(self) -> None:
        self.reader.changed.emit()

    def shut_down(self) -> None:
        for section in self.sections.values():
            section.shut_down()

    def run_action(self, action: str) -> bool:
        """Handle "config.SECTION:ITEM" by opening the section and selecting the item."""
        verb, _colon, item = action.partition(":")
        name = verb.removeprefix(ACTION_PREFIX)
        if not verb.startswith(ACTION_PREFIX) or name not in self._names:
            return False
        self.tabs.setCurrentIndex(self._names.index(name))
        self._show_current()
        if item:
            self.section(name).select(item)
        return True

    def _focus_section(self) -> None:
        if (section := self.current()) is not None:
            section.setFocus()

    def focus_filter(self) -> None:
        if self.filter.isVisible():
            self.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def create_new(self) -> None:
        if (section := self.current()) is not None:
            section.create_new()
