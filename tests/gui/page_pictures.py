"""Screenshots of a page as the window would show it."""

from pathlib import Path

from PySide6.QtCore import QSize
from PySide6.QtGui import QPixmap
from PySide6.QtWidgets import QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import Tab, TabView
from nasclustergui.ui.widgets.parts import BackgroundWidget, Label, col, row, stretched


def show_with_header(page: Page, title: str, qtbot: QtBot, size: QSize) -> QWidget:
    """Show the page below its header."""
    titles = col(Label(title, "title"), Label(page.subtitle, "caption", "text_muted"), gap=1)
    head = row(stretched(titles), *page.header_actions(), gap=8, margins=(24, 12, 24, 10))
    frame = BackgroundWidget("canvas", col(head, stretched(page), gap=0))
    qtbot.addWidget(frame)
    frame.resize(size)
    frame.show()
    QApplication.processEvents()
    return frame


def save_screenshot(widget: QWidget, path: Path, dpr: float = 1.0) -> None:
    """Save a screenshot of the widget at this device pixel ratio."""
    QApplication.processEvents()
    picture = QPixmap(widget.size() * dpr)
    picture.setDevicePixelRatio(dpr)
    widget.render(picture)
    assert picture.save(str(path))


def save_tab_screenshot(content: QWidget, path: Path) -> None:
    """Save a screenshot of a tab's content with its details, which only a `TabView` places. This ends its use."""
    view = TabView("", [Tab("only", "", content)])
    view.resize(1160, 560)
    view.show()
    QApplication.processEvents()
    save_screenshot(view, path)
    content.setParent(None)  # The test owns it.
