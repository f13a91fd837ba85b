"""Manage a cluster's terminal window: open it, pass it the brick paths, and confirm before running programs
are ended.
"""

import shlex
import time
from collections.abc import Callable
from typing import TYPE_CHECKING

from PySide6.QtCore import QEvent, QObject
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError, ReadOnly
from nasclustergui.core.i18n import _
from nasclustergui.local.audit import AuditEntry
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.terminal.model import TerminalProgram
from nasclustergui.subsystems.terminal.subsystem import protected_paths, terminal_blocker
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

if TYPE_CHECKING:
    from nasclustergui.subsystems.terminal.page.window import TerminalWindow

CLOSE_TIMEOUT = 0.5  # total seconds to wait on close for the shells' audit log entries


class TerminalController(Flow):
    """Controls the terminals of one open cluster.

    Attributes:
        window: None until the first terminal is opened.
    """

    def __init__(self, session: Session, _jobs: JobRunner, main: QWidget) -> None:
        super().__init__(main)
        self._session = session
        self._main_window = main
        self._state = ClusterState(session.profile)
        self.window: TerminalWindow | None = None
        main.installEventFilter(self)

    def run_action(self, action: str) -> bool:
        """Run "terminal.open:NODE" or "terminal.run:NODE TITLE ARG…", with shell quoting."""
        verb, _colon, subject = action.partition(":")
        if verb == "terminal.open":
            self.open(subject)
        elif verb == "terminal.run":
            node, title, *argv = shlex.split(subject)
            self.open(node, TerminalProgram(title, tuple(argv)))
        return verb in ("terminal.open", "terminal.run")

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        if self.window is not None:
            self.window.set_protected_paths(protected_paths(state))

    def open(self, node: str, program: TerminalProgram | None = None) -> None:
        node_state = self._state.nodes.node(node)
        blocker = terminal_blocker(self._state, node_state) if node_state is not None else ""
        if node_state is None or blocker:
            error = ReadOnly if self._session.profile.read_only else NasError
            show_error(self._main_window, error(blocker or _("There is no node {node}.").format(node=node)))
            return
        self._ensure_window().open(node, program)

    def _ensure_window(self) -> TerminalWindow:
        if self.window is None:
            # imported late, because the emulator is slow to load and many users never open a terminal
            from nasclustergui.remote.ssh.login_shell import ShellOpener
            from nasclustergui.subsystems.terminal.page.window import TerminalWindow

            profile = self._session.profile
            names = [node.name for node in profile.nodes]
            self.window = TerminalWindow(profile, ShellOpener(self._session.nodes), self._record, names)
            self.window.set_protected_paths(protected_paths(self._state))
        return self.window

    def _record(self, event_name: str, node: str, user: str, status: int | None) -> None:
        """Write to the audit log that a terminal was opened or closed, never its input.

        Runs in the terminal's thread.
        """
        title = {"opened": _("Terminal opened"), "closed": _("Terminal closed")}[event_name]
        cluster = self._session.profile.name
        entry = AuditEntry(
            "terminal", cluster, title=title, node=node, login=user, outcome=event_name, exit_code=status
        )
        self._session.audit.write(entry)

    def request_close(self, on_confirmed: Callable[[], object]) -> bool:
        """Return whether the terminals can close now.

        If programs are running, ask the user and call `on_confirmed` on consent.
        """
        running = self.window.busy_terminals() if self.window is not None else []
        if not running or self.window is None:
            return True

        def close() -> None:
            self.close()
            on_confirmed()

        self.window.ask_to_close(running, close)
        return False

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        """Intercept closing the main window, which also closes all terminals."""
        if (
            event.type() == QEvent.Type.Close
            and watched is self._main_window
            and not self.request_close(self._main_window.close)
        ):
            event.ignore()
            return True
        return super().eventFilter(watched, event)

    def close(self) -> None:
        """Close all terminals without asking, and wait briefly for their audit log entries."""
        self._main_window.removeEventFilter(self)
        window = self.window
        self.window = None
        if window is None:
            return
        sessions = [tab.session for tab in window.tabs]
        window.close_all()
        window.deleteLater()
        deadline = time.monotonic() + CLOSE_TIMEOUT
        for session in sessions:
            session.join(max(0.0, deadline - time.monotonic()))
