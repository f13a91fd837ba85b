"""The layout of pages, wrapped text and their scroll bar reaches a stable state."""

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col
from nasclustergui.ui.widgets.scrolling import PageScrollArea, PageStack

WIDTH = 600
HEIGHT = 300


class FitsOnlyWithScrollBar(QWidget):
    """A widget that is too tall for the area unless a scroll bar makes it narrower."""

    asked = 0

    def minimumSizeHint(self) -> QSize:
        self.asked += 1
        return QSize(100, HEIGHT + 1 if self.width() >= WIDTH else HEIGHT - 20)


def shown(*pages: QWidget) -> PageScrollArea:
    stack = PageStack()
    for page in pages:
        stack.addWidget(page)
    area = PageScrollArea(stack)
    area.show()
    return area


def resize(area: PageScrollArea, width: int, height: int) -> None:
    area.resize(width, height)
    for _turn in range(10):
        QApplication.processEvents()


@pytest.mark.parametrize("align", [Qt.AlignmentFlag.AlignLeft, Qt.AlignmentFlag.AlignHCenter])
def test_label_margins_do_not_increase_its_height(align: Qt.AlignmentFlag) -> None:
    text = Label("Every change is copied to another pool in the background, by SSH. " * 2, wrap=True, align=align)
    area = shown(as_widget(col(text, FLEXIBLE_SPACE)))
    resize(area, 400, HEIGHT)
    narrow = text.sizeHint()
    for width in range(500, 1600, 100):
        resize(area, width, HEIGHT)
        assert text.sizeHint() == narrow
        assert not area.verticalScrollBar().isVisible()


def test_scroll_bar_stays_if_page_only_fits_with_it() -> None:
    page = FitsOnlyWithScrollBar()
    area = shown(page, QWidget())
    resize(area, WIDTH, HEIGHT)
    assert area.verticalScrollBar().isVisible()
    page.asked = 0
    resize(area, WIDTH, HEIGHT)
    assert page.asked == 0
    resize(area, WIDTH, HEIGHT + 50)
    assert not area.verticalScrollBar().isVisible()
    resize(area, WIDTH, HEIGHT)
    area.widget().setCurrentIndex(1)
    assert area.verticalScrollBarPolicy() == Qt.ScrollBarPolicy.ScrollBarAsNeeded
