"""Scroll areas whose content is never squeezed, wrapped texts included."""

from __future__ import annotations

from PySide6.QtCore import QEvent, QObject, QPoint, QSize, Qt
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QApplication, QScrollArea, QStackedWidget, QWidget

FLIPS = 6  # resizings within each other, after which a scroll bar is taken to come and go for ever


class PlainArea(QScrollArea):
    """Scrolls `content` vertically, without a frame; what is below it shows through."""

    def __init__(self, content: QWidget) -> None:
        self._content = content  # first: Qt asks for sizes at once
        super().__init__()
        self.setWidget(content)
        self.setWidgetResizable(True)
        self.setFrameShape(QScrollArea.Shape.NoFrame)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.viewport().setAutoFillBackground(False)
        content.setAutoFillBackground(False)


class Scrolling(PlainArea):
    """For small windows and large texts; follows the keyboard's focus."""

    def __init__(self, content: QWidget) -> None:
        super().__init__(content)
        content.installEventFilter(self)

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Texts wrap differently now."""
        self._measure()
        super().resizeEvent(event)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        """Something in the content asked for another size."""
        if watched is self._content and event.type() == QEvent.Type.LayoutRequest:
            self._measure()
        return super().eventFilter(watched, event)

    def focusNextPrevChild(self, forward: bool) -> bool:
        """Tab brings what it reaches into view, with what is written around it."""
        moved = super().focusNextPrevChild(forward)
        focus = QApplication.focusWidget()
        if focus is not None and self._content.isAncestorOf(focus):
            corner = focus.mapTo(self._content, QPoint(0, focus.height()))
            self.ensureVisible(corner.x(), corner.y(), 0, 24)
        return moved

    def _measure(self) -> None:
        """A scroll area only asks for the smallest size, which for wrapped texts depends on the width."""
        layout = self._content.layout()
        if layout is not None:
            width = self.viewport().width()
            high = layout.totalMinimumHeightForWidth(width) if layout.hasHeightForWidth() else 0
            self._content.setMinimumHeight(max(0, high))
        self.setMinimumWidth(self._content.minimumSizeHint().width())


class PageStack(QStackedWidget):
    """Needs what the page in sight needs; Qt would take the largest need of all pages."""

    def __init__(self) -> None:
        super().__init__()
        self.currentChanged.connect(lambda _index: self.updateGeometry())

    def minimumSizeHint(self) -> QSize:
        """That of the page in sight, as wide as it is now."""
        page = self.currentWidget()
        if page is None:
            return super().minimumSizeHint()
        hint = QSize(page.minimumSizeHint().width(), self.heightForWidth(self.width()))
        return hint.expandedTo(page.minimumSize())

    def hasHeightForWidth(self) -> bool:
        """No: else a layout around it would ask Qt's own layout, for which all pages count."""
        return False

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Wrapped texts need another height now."""
        super().resizeEvent(event)
        if event.size().width() != event.oldSize().width():
            self.updateGeometry()

    def heightForWidth(self, width: int) -> int:
        """The least, wrapped texts included: a scroll area makes its content at least that high."""
        page = self.currentWidget()
        layout = page.layout() if page is not None else None
        if layout is None or not layout.hasHeightForWidth():
            return 0 if page is None else page.minimumSizeHint().height()
        return layout.totalMinimumHeightForWidth(width)


class PageArea(PlainArea):
    """Around the pages: the jobs dock takes room from them on small screens, large texts want more than there is."""

    def __init__(self, content: PageStack) -> None:
        self._resizings, self._held_at = 0, QSize()
        super().__init__(content)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAsNeeded)
        content.currentChanged.connect(self._let_go)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        """A page may fit beside a scroll bar and not without it. Qt would try both until its stack overflows."""
        if event.type() != QEvent.Type.Resize:
            return super().eventFilter(watched, event)
        self._resizings += 1
        if self._resizings > FLIPS:
            self._held_at = self.size()
            self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOn)
        handled = super().eventFilter(watched, event)
        self._resizings -= 1
        return handled

    def resizeEvent(self, event: QResizeEvent) -> None:
        if self.size() != self._held_at:
            self._let_go()
        super().resizeEvent(event)

    def _let_go(self) -> None:
        if self._held_at.isValid():
            self._held_at = QSize()
            self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAsNeeded)

    def minimumSizeHint(self) -> QSize:
        """As wide as the page needs; lower it may be."""
        return QSize(self._content.minimumSizeHint().width(), 0)
