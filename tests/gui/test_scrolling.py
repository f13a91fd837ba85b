"""Pages, their wrapped texts and the scroll bar around them come to rest."""

from __future__ import annotations

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.ui.labels import Label
from nasclustergui.ui.layout import box, col
from nasclustergui.ui.scrolling import PageArea, PageStack

WIDE, HIGH = 600, 300


class Odd(QWidget):
    """Too high for the area, unless a scroll bar makes it narrower."""

    asked = 0

    def minimumSizeHint(self) -> QSize:
        self.asked += 1
        return QSize(100, HIGH + 1 if self.width() >= WIDE else HIGH - 20)


def shown(*pages: QWidget) -> PageArea:
    stack = PageStack()
    for page in pages:
        stack.addWidget(page)
    area = PageArea(stack)
    area.show()
    return area


def resize(area: PageArea, width: int, height: int) -> None:
    area.resize(width, height)
    for _turn in range(10):
        QApplication.processEvents()


@pytest.mark.parametrize("align", [Qt.AlignmentFlag.AlignLeft, Qt.AlignmentFlag.AlignHCenter])
def test_what_a_wide_text_leaves_empty_makes_it_no_higher(align: Qt.AlignmentFlag) -> None:
    text = Label("Every change is copied to another pool in the background, by SSH. " * 2, wrap=True, align=align)
    area = shown(box(col(text, None)))
    resize(area, 400, HIGH)
    narrow = text.sizeHint()
    for width in range(500, 1600, 100):
        resize(area, width, HIGH)
        assert text.sizeHint() == narrow
        assert not area.verticalScrollBar().isVisible()


def test_a_page_that_fits_only_beside_a_scroll_bar_keeps_it() -> None:
    page = Odd()
    area = shown(page, QWidget())
    resize(area, WIDE, HIGH)
    assert area.verticalScrollBar().isVisible()
    page.asked = 0
    resize(area, WIDE, HIGH)
    assert page.asked == 0
    resize(area, WIDE, HIGH + 50)
    assert not area.verticalScrollBar().isVisible()
    resize(area, WIDE, HIGH)
    area.widget().setCurrentIndex(1)
    assert area.verticalScrollBarPolicy() == Qt.ScrollBarPolicy.ScrollBarAsNeeded
