"""The terminal window of a cluster, with one tab per terminal below the cluster's coloured banner."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

from PySide6.QtCore import QEvent, QSize, Qt
from PySide6.QtGui import QCloseEvent
from PySide6.QtWidgets import QMenu, QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.remote.ssh.login_shell import ShellOpener
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.terminal.manager import AuditCallback
from nasclustergui.subsystems.terminal.model import TerminalProgram
from nasclustergui.subsystems.terminal.page.confirmations import confirm_close
from nasclustergui.subsystems.terminal.page.tab import TerminalTab
from nasclustergui.subsystems.terminal.page.tab_bar import TerminalTabBar
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.focus import FocusRegions
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.environment import EnvironmentStripe, environment_tag
from nasclustergui.ui.widgets.parts import BackgroundWidget, ElidedLabel, Separator, button, col, row, stretched

INITIAL_COLUMNS = 110
INITIAL_LINES = 34


class TerminalWindow(QWidget):
    """A top-level window that hides when its last tab is closed.

    Attributes:
        tabs: The terminals, in tab bar order.
        confirmation: The open confirmation dialog, if any.
    """

    def __init__(
        self, profile: Profile, shell_opener: ShellOpener, record_audit: AuditCallback, nodes: Sequence[str]
    ) -> None:
        super().__init__(None, Qt.WindowType.Window)
        self.profile = profile
        self._shells = shell_opener
        self._record = record_audit
        self._protected: Mapping[str, Sequence[NodeComponent]] = {}
        self.confirmation: ConfirmationDialog | None = None
        self.tab_bar = TerminalTabBar()
        self.stack = QStackedWidget()
        self.new_button = button(_("New terminal"), "quiet", "plus", small=True, has_menu=True)
        self.new_menu = QMenu(self)
        self.new_button.setMenu(self.new_menu)
        for node in nodes:
            self.new_menu.addAction(node, partial(self.open, node))
        tag = environment_tag(profile.environment, profile.colour)
        name = ElidedLabel(profile.name, "medium", "text_secondary")
        head = row(stretched(self.tab_bar), self.new_button, tag, name, gap=10, margins=(0, 0, 14, 0))
        self.environment_stripe = EnvironmentStripe(profile.environment, profile.colour)
        self.setLayout(
            col(self.environment_stripe, BackgroundWidget("sidebar", head), Separator(), stretched(self.stack), gap=0)
        )
        self.setMinimumSize(theme.px(480), theme.px(280))
        self._has_initial_size = False
        self.tab_bar.currentChanged.connect(self._on_current_changed)
        self.tab_bar.tabMoved.connect(lambda source, destination: self.tabs.insert(destination, self.tabs.pop(source)))
        self.tab_bar.close_requested.connect(lambda index: self.close_tab(self.tabs[index]))
        self.tabs: list[TerminalTab] = []
        self._regions = FocusRegions(self, [self.tab_bar, self.new_button, self.stack])
        self._update_title()

    # ---- Tabs

    def open(self, node: str, program: TerminalProgram | None = None) -> TerminalTab:
        numbers = {tab.number for tab in self.tabs if tab.session.node == node}
        number = next(n for n in range(1, len(numbers) + 2) if n not in numbers)
        tab = TerminalTab(
            profile=self.profile, node=node, shell_opener=self._shells, record_audit=self._record, number=number
        )
        tab.session.program = program
        tab.protected_paths = self._protected.get(node, ())
        tab.command_requested.connect(lambda command: self._run_command(tab, command))
        tab.changed.connect(lambda: self._update_tab(tab))
        tab.view.zoom_factor = self.current.view.zoom_factor if self.current else 1.0
        self.tabs.append(tab)
        self.stack.addWidget(tab)
        if not self._has_initial_size:
            self._has_initial_size = True
            size = tab.view.size_for_cells(INITIAL_COLUMNS, INITIAL_LINES)
            self.resize((size + QSize(16, theme.px(48))).boundedTo(max_window_size(self)))
        self.tab_bar.setCurrentIndex(self.tab_bar.add(tab.name(), *tab.icon_and_color_role()))
        self.show()
        self.raise_()
        self.activateWindow()
        tab.start()
        tab.view.setFocus(Qt.FocusReason.OtherFocusReason)
        return tab

    @property
    def current(self) -> TerminalTab | None:
        index = self.tab_bar.currentIndex()
        return self.tabs[index] if 0 <= index < len(self.tabs) else None

    def _on_current_changed(self, index: int) -> None:
        if 0 <= index < len(self.tabs):
            self.stack.setCurrentWidget(self.tabs[index])
            if not self.tab_bar.hasFocus():
                self.tabs[index].view.setFocus(Qt.FocusReason.OtherFocusReason)
        self._update_visibility()
        self._update_title()

    def _update_tab(self, tab: TerminalTab) -> None:
        if tab not in self.tabs:
            return
        index = self.tabs.index(tab)
        if self.tab_bar.tabText(index) != tab.name():
            self.tab_bar.setTabText(index, tab.name())
        self.tab_bar.show_state(index, *tab.icon_and_color_role())
        self.tab_bar.setTabToolTip(index, "\n".join(part for part in (tab.describe(), tab.title()) if part))
        if tab is self.current:
            self._update_title()

    def _update_title(self) -> None:
        tab = self.current
        cluster = _("Terminals on {cluster}").format(cluster=self.profile.name)
        parts = [tab.name(), tab.title()] if tab else []
        self.setWindowTitle(" — ".join(part for part in (*parts, cluster) if part))

    def set_protected_paths(self, protected: Mapping[str, Sequence[NodeComponent]]) -> None:
        if protected != self._protected:
            self._protected = protected
            for tab in self.tabs:
                tab.protected_paths = protected.get(tab.session.node, ())

    # ---- Commands

    def _run_command(self, tab: TerminalTab, command: str) -> None:
        step = {"previous-tab": -1, "next-tab": 1}.get(command)
        if command == "new":
            self.open(tab.session.node, tab.session.program)
        elif command == "close":
            self.close_tab(tab)
        elif command == "focus-tab-bar":
            self.setAttribute(Qt.WidgetAttribute.WA_KeyboardFocusChange)
            self.tab_bar.setFocus(Qt.FocusReason.BacktabFocusReason)
        elif step is not None and self.tabs:
            self.tab_bar.setCurrentIndex((self.tab_bar.currentIndex() + step) % len(self.tabs))

    def close_tab(self, tab: TerminalTab) -> None:
        running = tab.running_programs()
        if running == ():
            self._remove(tab)
        else:
            self.ask_to_close([(tab.name(), running)], lambda: self._remove(tab))

    def ask_to_close(self, running: Sequence[tuple[str, Sequence[str] | None]], close: Callable[[], object]) -> None:
        if self.confirmation is not None:
            return
        self.show()
        self.raise_()
        self.confirmation = confirm_close(running, close, self.profile, self)
        self.confirmation.finished.connect(lambda: setattr(self, "confirmation", None))
        self.confirmation.open()

    def _remove(self, tab: TerminalTab) -> None:
        if tab not in self.tabs:
            return
        index = self.tabs.index(tab)
        del self.tabs[index]
        tab.close_session()
        self.tab_bar.removeTab(index)
        self.stack.removeWidget(tab)
        tab.deleteLater()
        if not self.tabs:
            self.hide()

    def busy_terminals(self) -> list[tuple[str, Sequence[str] | None]]:
        """Return the name and running programs of each terminal in which closing could end something."""
        return [(tab.name(), running) for tab in self.tabs if (running := tab.running_programs()) != ()]

    def closeEvent(self, event: QCloseEvent) -> None:
        running = self.busy_terminals()
        if running:
            event.ignore()
            self.ask_to_close(running, self.close_all)
        else:
            event.accept()
            self.close_all()

    def close_all(self) -> None:
        for tab in list(self.tabs):
            self._remove(tab)
        self.hide()

    def changeEvent(self, event: QEvent) -> None:
        """Track whether the window is minimized, since hidden terminals are polled less often."""
        super().changeEvent(event)
        if event.type() in (QEvent.Type.WindowStateChange, QEvent.Type.ActivationChange):
            self._update_visibility()

    def _update_visibility(self) -> None:
        for tab in self.tabs:
            tab.set_current(tab is self.current and not self.isMinimized())
