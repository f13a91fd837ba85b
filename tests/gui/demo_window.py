"""The real window on the demo recording, operated with the mouse and the keyboard."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QKeySequence
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QAbstractButton, QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording import DEMO_RECORDING_NAME
from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.search.palette import SearchPalette
from nasclustergui.ui.widgets.placeholders import LoadingPlaceholder
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.walk import visible_widgets

TIMEOUT_MS = 120_000


class DrivenWindow:
    """A main window that a test operates like a user. `clicks` counts the mouse clicks."""

    def __init__(self, opener: ClusterOpener, qtbot: QtBot) -> None:
        self.opener = opener
        self.window = opener.main_window
        self.clicks = 0
        self._qtbot = qtbot

    @property
    def workspace(self) -> Workspace:
        assert self.opener.workspace is not None
        return self.opener.workspace

    @property
    def palette(self) -> SearchPalette:
        return self.opener.search.palette

    def wait(self, condition: Callable[[], object]) -> None:
        self._qtbot.waitUntil(lambda: bool(condition()), timeout=TIMEOUT_MS)

    def wait_until_loaded(self) -> None:
        QApplication.processEvents()
        self.wait(lambda: not any(visible_widgets(self.window, LoadingPlaceholder)))

    def shown_detail(self) -> DetailPage | None:
        return next(iter(visible_widgets(self.window, DetailPage)), None)

    def activate(self) -> None:
        self.window.activateWindow()
        self.wait(self.window.isActiveWindow)

    def press(self, keys: str) -> None:
        QTest.keySequence(self.window.focusWidget() or self.window, QKeySequence(keys))

    def type(self, text: str) -> None:
        QTest.keyClicks(self.window.focusWidget(), text)

    def search(self, text: str) -> None:
        """Open the search, type the text, and wait for the final results."""
        self.press("Ctrl+K")
        self.type(text)
        self.wait(lambda: self.opener.search.is_idle)

    def search_and_enter(self, text: str) -> None:
        self.search(text)
        self.press("Return")
        assert not self.palette.isVisible(), self.palette.status.text()

    def click(self, widget: QWidget, position: QPoint | None = None) -> None:
        """Click a widget, which must be on the screen and enabled."""
        position = position or widget.rect().center()
        assert widget.visibleRegion().contains(position), widget.accessibleName()
        assert widget.isEnabled(), widget.toolTip()
        QTest.mouseClick(widget, Qt.MouseButton.LeftButton, pos=position)
        self.clicks += 1
        QApplication.processEvents()

    def click_page(self, title: str) -> None:
        view = self.window.sidebar.view
        indexes = (view.model().index(row, 0) for row in range(view.model().rowCount()))
        self.click(view.viewport(), view.visualRect(next(each for each in indexes if each.data() == title)).center())

    def click_button(self, text: str, window: QWidget | None = None) -> None:
        def matching() -> list[QAbstractButton]:
            buttons = visible_widgets(window or self.window, QAbstractButton)
            return [button for button in buttons if button.text() == text and button.isEnabled()]

        self.wait(matching)
        self.click(matching()[0])

    def shown[W: QWidget](self, kind: type[W]) -> W:
        """Wait until a widget or dialog of this type is visible, and return it."""

        def candidates() -> list[W]:
            windows = (window for window in QApplication.topLevelWidgets() if window.isVisible())
            return [widget for window in windows for widget in visible_widgets(window, kind)]

        self.wait(candidates)
        return candidates()[0]


@contextmanager
def demo_window(qtbot: QtBot, recording: str = DEMO_RECORDING_NAME, *, at: str = "") -> Iterator[DrivenWindow]:
    """Open the demo on a small screen and wait until it has been read. Without a recording, show the start page."""
    window = MainWindow()
    window.resize(1366, 700)
    window.show()
    opener = ClusterOpener(window, LaunchOptions(recording=recording, at=at, smoke=True), Settings())
    driven = DrivenWindow(opener, qtbot)
    try:
        opener.start()
        if recording:
            driven.wait(
                lambda: opener.workspace is not None and not opener.workspace.controller.state.never_read_subsystems
            )
            driven.wait(lambda: not driven.workspace.controller.is_reading)
        driven.activate()
        yield driven
    finally:
        window.close()
