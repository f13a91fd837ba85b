"""One tab of the terminal window: status banners, the terminal with its scroll bar, and the search bar."""

import time
from collections.abc import Callable, Sequence
from functools import lru_cache, partial
from itertools import count

from PySide6.QtCore import QObject, QPoint, QSignalBlocker, Qt, Signal, Slot
from PySide6.QtGui import QClipboard, QGuiApplication
from PySide6.QtWidgets import QMenu, QScrollBar, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.remote.ssh.login_shell import ShellOpener
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.terminal import keys
from nasclustergui.subsystems.terminal.emulator.screen import BRACKETED_PASTE
from nasclustergui.subsystems.terminal.manager import AuditCallback, TerminalSession
from nasclustergui.subsystems.terminal.model import TerminalPhase, find_protected_directory
from nasclustergui.subsystems.terminal.page.bars import BrickWarningBar, ConnectionBar
from nasclustergui.subsystems.terminal.page.confirmations import confirm_paste
from nasclustergui.subsystems.terminal.page.find_bar import FindBar
from nasclustergui.subsystems.terminal.page.view import TerminalView
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import as_widget, col, row, stretched

NEW_SHELL_NOTICE_SECONDS = 20.0  # how long a reconnected terminal shows that it has a new shell
IDLE_SECONDS = 60.0  # if its processes are unknown, a terminal that has been idle this long closes without confirmation


class ChangeRelay(QObject):
    """Delivers change notifications from the session threads to their tabs.

    A single instance lives as long as the application, because a widget's signal must not be emitted from a thread
    while the widget is being deleted, and no lock can stop Qt from deleting it.

    Call `subscribe` and `unsubscribe` in the GUI thread, and `notify` in any thread.
    """

    _notified = Signal(int)

    def __init__(self) -> None:
        super().__init__()
        self._listeners: dict[int, Callable[[], None]] = {}
        self._ids = count(1)
        self._pending: set[int] = set()
        self._notified.connect(self._on_notified, Qt.ConnectionType.QueuedConnection)

    def subscribe(self, listener: Callable[[], None]) -> int:
        """Register a listener and return its ID. It is called in the GUI thread after `notify` with that ID."""
        listener_id = next(self._ids)
        self._listeners[listener_id] = listener
        return listener_id

    def unsubscribe(self, listener_id: int) -> None:
        self._listeners.pop(listener_id, None)

    def notify(self, listener_id: int) -> None:
        """Notify a listener. Calls are coalesced while a notification is pending."""
        if listener_id not in self._pending:
            self._pending.add(listener_id)
            self._notified.emit(listener_id)

    @Slot(int)
    def _on_notified(self, listener_id: int) -> None:
        self._pending.discard(listener_id)
        listener = self._listeners.get(listener_id)
        if listener is not None:
            listener()


@lru_cache(maxsize=1)
def change_relay() -> ChangeRelay:
    """Return the single instance. The first call must be in the GUI thread."""
    return ChangeRelay()


class TerminalTab(QWidget):
    """Connects a `TerminalSession` to a `TerminalView`.

    Attributes:
        session: The shell.
        view: The terminal widget.
        protected_paths: The node's directories in which users should not work.
        has_unseen_bell: Whether the bell rang while the terminal did not have the focus.

    Signals:
        command_requested: A command for the window: "new", "close", "focus-tab-bar", "previous-tab" or "next-tab".
        changed: The name, status or title changed.
    """

    command_requested = Signal(str)
    changed = Signal()

    def __init__(
        self, profile: Profile, node: str, shell_opener: ShellOpener, record_audit: AuditCallback, number: int = 1
    ) -> None:
        super().__init__()
        self._profile = profile
        self.number = number
        self.protected_paths: Sequence[NodeComponent] = ()
        self.has_unseen_bell = False
        relay = change_relay()
        listener_id = relay.subscribe(self._on_session_changed)
        self._listener_id = listener_id
        self.session = TerminalSession(node, shell_opener, lambda: relay.notify(listener_id), record_audit)
        self.view = TerminalView(self.session.terminal, self._send, _("Terminal on {node}").format(node=node))
        self.scroll_bar = QScrollBar(Qt.Orientation.Vertical)
        self.scroll_bar.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.find_bar = FindBar(self.view)
        self.find_bar.hide()
        self.status_bar = ConnectionBar(node)
        self.brick_warning = BrickWarningBar()
        self.brick_warning.hide()
        self._bars = as_widget(col(self.status_bar, self.brick_warning, gap=8, margins=(8, 8, 8, 8)))
        self._bars.hide()
        body = row(stretched(self.view), self.scroll_bar, gap=0)
        self.setLayout(col(self._bars, stretched(body), self.find_bar, gap=0))
        self._shown: tuple[object, ...] = ()
        self._connect_signals()
        # updates the times in the banners and hides the new shell notice
        self._clock = repeating_timer(self, 1000, self._show_status)
        self._clock.start()
        self._show_status()

    def _connect_signals(self) -> None:
        self.view.resized.connect(self.session.resize)
        self.view.command_requested.connect(self.run_command)
        self.view.frame_changed.connect(self._update_scroll_bar)
        self.view.bell_rang.connect(self._on_bell)
        self.view.menu_requested.connect(self._open_menu)
        self.scroll_bar.valueChanged.connect(lambda value: self.view.scroll_to(self.view.frame.oldest_line + value))
        self.find_bar.closed.connect(self._end_search)
        self.status_bar.reconnect_button.clicked.connect(self.session.reconnect)
        self.status_bar.close_button.clicked.connect(lambda: self.command_requested.emit("close"))

    def start(self) -> None:
        """Connect the session. Call this once the size is known."""
        self.session.resize(*self.view.fitting_size())
        self.session.start()

    # ---- From the session to the screen

    def _on_session_changed(self) -> None:
        bell_rang = self.session.terminal.bell_count != self.view.frame.bell_count
        if self.isVisible() or bell_rang:
            self.view.schedule_refresh()
        self._show_status()

    def _send(self, data: bytes) -> None:
        if self.session.alive:
            self.session.send(data)

    def _show_status(self) -> None:
        status = self.session.status
        session = self.session
        is_new_shell = status.shell_count > 1 and time.time() - status.opened_at < NEW_SHELL_NOTICE_SECONDS
        shown = (
            status,
            is_new_shell,
            session.user,
            self.view.frame.title,
            session.processes and session.processes.program_names,
        )
        self.status_bar.show_status(status, is_new_shell, session.is_node_online())
        self._show_brick_warning()
        self.view.set_accepts_input(session.alive)
        self._bars.setVisible(not (self.status_bar.isHidden() and self.brick_warning.isHidden()))
        if shown != self._shown:
            self._shown = shown
            self.changed.emit()

    def _show_brick_warning(self) -> None:
        processes = self.session.processes if self.session.alive else None
        match = find_protected_directory(processes.directories, self.protected_paths) if processes else None
        if match is not None:
            self.brick_warning.show_brick(*match, self.session.node)
        self.brick_warning.setVisible(match is not None)

    def _update_scroll_bar(self) -> None:
        frame = self.view.frame
        with QSignalBlocker(self.scroll_bar):
            self.scroll_bar.setRange(0, frame.live_screen_top_line - frame.oldest_line)
            self.scroll_bar.setPageStep(len(frame.lines))
            self.scroll_bar.setValue(frame.first_visible_line - frame.oldest_line)

    def _on_bell(self) -> None:
        if not self.view.hasFocus():
            self.has_unseen_bell = True
            self.changed.emit()

    def set_current(self, is_current: bool) -> None:
        """Set whether this is the current tab of a visible window."""
        self.session.visible = is_current
        if is_current:
            self.view.refresh()
            if self.has_unseen_bell:
                self.has_unseen_bell = False
                self.changed.emit()

    # ---- Name and processes

    def name(self) -> str:
        """Return a name such as "node1 · root", with a number if the node has several terminals."""
        program = self.session.program
        text = " · ".join(filter(None, (self.session.node, program.title if program else self.session.user)))
        return text if self.number < 2 else _("{name} ({n})").format(name=text, n=self.number)

    def title(self) -> str:
        """Return the title that a program has set, or ""."""
        return self.view.frame.title

    def icon_and_color_role(self) -> tuple[str, str]:
        """Return the tab's icon and colour role."""
        icon, role, _label = _phase_appearance(self.session.status.phase)
        return ("bell", "warn") if self.has_unseen_bell else (icon, role)

    def running_programs(self) -> tuple[str, ...] | None:
        """Return the programs that closing would end, or None if it is unknown whether any are running."""
        session = self.session
        if not session.alive:
            return ()
        processes = session.processes
        now = time.monotonic()
        if processes is None:
            return () if now - max(session.line_entered_at, session.last_output_at) > IDLE_SECONDS else None
        if session.line_entered_at > processes.read_at:  # a line entered after the last poll may have started a program
            return processes.program_names or None
        return processes.program_names

    def close_session(self) -> None:
        self._clock.stop()
        change_relay().unsubscribe(self._listener_id)
        self.session.close()

    # ---- Commands

    def run_command(self, command: str) -> None:
        handlers: dict[str, Callable[[], object]] = {
            "copy": self.copy,
            "paste": lambda: self.paste(QGuiApplication.clipboard().text()),
            "paste-selection": self._paste_selection,
            "find": lambda: self.find_bar.open(self.view.selection.text()),
            "select-all": self._select_all,
            "clear": self._clear,
            "zoom-in": lambda: self.view.zoom(1),
            "zoom-out": lambda: self.view.zoom(-1),
            "zoom-reset": lambda: self.view.zoom(0),
        }
        if command in handlers:
            handlers[command]()
        else:
            self.command_requested.emit(command)

    def copy(self) -> None:
        text = self.view.selection.text()
        if text:
            QGuiApplication.clipboard().setText(text)

    def _paste_selection(self) -> None:
        clipboard = QGuiApplication.clipboard()
        selection = clipboard.supportsSelection()
        self.paste(clipboard.text(QClipboard.Mode.Selection if selection else QClipboard.Mode.Clipboard))

    def paste(self, text: str) -> None:
        """Paste text, asking for confirmation if several lines would be executed."""
        if not text or not self.session.alive:
            return
        lines = keys.count_line_breaks(text.rstrip("\r\n")) + 1
        if lines > 1 and BRACKETED_PASTE not in self.view.frame.modes:
            confirm_paste(
                text, lines, paste=lambda: self._paste(text), profile=self._profile, parent=self.window()
            ).open()
        else:
            self._paste(text)

    def _paste(self, text: str) -> None:
        self.view.send_input(keys.encode_paste(text, self.view.frame.modes))

    def _select_all(self) -> None:
        self.view.selection.select_all()
        self.view.update()

    def _clear(self) -> None:
        self.session.terminal.clear_history()
        self.view.scroll_to(None)

    def _end_search(self) -> None:
        self.find_bar.dismiss()
        self.view.setFocus(Qt.FocusReason.OtherFocusReason)

    def _open_menu(self, position: QPoint) -> None:
        menu = self.menu()
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        menu.popup(position)

    def menu(self) -> QMenu:
        menu = QMenu(self)
        entries = (
            (_("Copy"), "copy", "Ctrl+Shift+C", self.view.selection.span is not None),
            (_("Paste"), "paste", "Ctrl+Shift+V", self.session.alive),
            (_("Select all"), "select-all", "Ctrl+Shift+A", True),
            (_("Find…"), "find", "Ctrl+Shift+F", True),
            (_("Clear scrollback"), "clear", "", self.view.frame.live_screen_top_line > self.view.frame.oldest_line),
        )
        for text, command, shortcut, enabled in entries:
            action = menu.addAction(
                f"{text}\t{native_shortcut_text(shortcut)}" if shortcut else text, partial(self.run_command, command)
            )
            action.setEnabled(enabled)
        return menu

    def describe(self) -> str:
        status = self.session.status
        text = _("{name}, {phase} since {time}")
        _icon, _role, phase = _phase_appearance(status.phase)
        return text.format(name=self.name(), phase=phase, time=short_time(status.since))


def _phase_appearance(phase: TerminalPhase) -> tuple[str, str, str]:
    """Return the icon, colour role and short label of a phase."""
    return {
        TerminalPhase.CONNECTING: ("hourglass", "text_muted", _("connecting")),
        TerminalPhase.OPEN: ("terminal", "text_secondary", _("open")),
        TerminalPhase.UNRESPONSIVE: ("clock-alert", "unknown", _("not responding")),
        TerminalPhase.LOST: ("unplug", "warn", _("connection lost")),
        TerminalPhase.ENDED: ("circle-stop", "unknown", _("exited")),
        TerminalPhase.FAILED: ("octagon-x", "critical", _("not connected")),
        TerminalPhase.CLOSED: ("circle-stop", "unknown", _("closed")),
    }[phase]
