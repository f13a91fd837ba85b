"""The complete window, opened as a user would, including prompts, host keys and profile handling."""

import time
from collections.abc import Callable
from pathlib import Path

from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QDialog, QLineEdit, QWidget

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.controller import ClusterController
from nasclustergui.window.main_window import MainWindow
from tests.lab.app import WAIT_TIMEOUT, save_when_settled, wait_for
from tests.lab.monitored_app import visible_texts
from tests.support.clicks import click_widget


class FullWindow:
    """The main window and its opener. Use it from the thread that entered the lab's network namespace."""

    def __init__(self, profile: Path | None = None) -> None:
        self.qt = QApplication.instance() or QApplication([])
        assert isinstance(self.qt, QApplication)
        style.install_style(self.qt)
        theme.apply_theme("light")
        self.clicks = 0
        self.frame = MainWindow()
        self.frame.resize(1440, 900)
        self.frame.show()
        self.opener = ClusterOpener(self.frame, LaunchOptions(str(profile or "")), Settings())
        self.opener.start()

    def close(self) -> float:
        """Close the window and return how many seconds that took."""
        started_at = time.monotonic()
        self.frame.close()
        elapsed = time.monotonic() - started_at
        self.frame.deleteLater()
        self.qt.processEvents()
        return elapsed

    @property
    def controller(self) -> ClusterController:
        """The controller of the open cluster."""
        assert self.opener.workspace is not None
        return self.opener.workspace.controller

    def wait(self, until: Callable[[], object], what: str, seconds: float = WAIT_TIMEOUT) -> None:
        """Run the event loop until the condition holds, or fail the test."""
        if not wait_for(until, seconds):
            raise AssertionError(
                f"timed out after {seconds:.0f} s waiting for {what}; the window says:\n{self.describe()}"
            )

    def describe(self) -> str:
        """Return the texts of the open dialogs, the overall status and the nodes' connection states."""
        parts = [visible_texts(dialog) for dialog in self.open_dialogs()]
        if self.opener.workspace is not None:
            parts.append(visible_texts(self.opener.workspace.overview.verdict))
            links = self.controller.state.nodes.nodes
            parts.append("\n".join(f"{node.name} {node.connection_state} {node.error}" for node in links))
        return "\n---\n".join(parts)

    def open_dialogs(self) -> list[QDialog]:
        return [dialog for dialog in self.frame.findChildren(QDialog) if dialog.isVisible()]

    def dialog[D: QDialog](self, kind: type[D], seconds: float = WAIT_TIMEOUT) -> D:
        """Wait for a dialog of this type to be open, and return it."""

        def found() -> list[D]:
            return [dialog for dialog in self.open_dialogs() if isinstance(dialog, kind)]

        self.wait(found, f"a {kind.__name__}", seconds)
        return found()[0]

    def wait_online(self, seconds: float = 120) -> None:
        """Wait until all nodes are online and the volumes have been read."""

        def online() -> bool:
            state = self.controller.state
            has_volumes = not state.profile.gluster or state.state_of(GLUSTER) is not None
            return has_volumes and all(node.online for node in state.nodes.nodes)

        self.wait(online, "all nodes online", seconds)

    def wait_alert(self, title: str, seconds: float = WAIT_TIMEOUT) -> str:
        """Wait for an alert with this title, select it, and return the text of the Alerts page."""
        self.wait(lambda: any(title in p.title for p in self.controller.problems), f"the alert “{title}”", seconds)
        assert self.opener.workspace is not None
        key = next(p.key for p in self.controller.problems if title in p.title)
        self.opener.workspace.run_action("alerts.show")
        self.opener.workspace.alerts.tree.select_key(key)
        self.qt.processEvents()
        return visible_texts(self.opener.workspace.alerts)

    def click(self, widget: QWidget) -> None:
        self.clicks += click_widget(widget)
        self.qt.processEvents()

    def type(self, field: QLineEdit, text: str) -> None:
        """Replace the field's text by typing."""
        field.setFocus()
        field.selectAll()
        QTest.keyClicks(field, text)
        self.qt.processEvents()

    def shot(self, folder: Path, name: str, widget: QWidget | None = None) -> None:
        """Save a screenshot of the window, or of `widget`."""
        save_when_settled(widget or self.frame, folder / f"{name}.png")
