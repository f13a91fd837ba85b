"""Scroll areas that never squeeze their content, even if it has wrapped text."""

from PySide6.QtCore import QEvent, QObject, QPoint, QSize, Qt
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QApplication, QScrollArea, QStackedWidget, QWidget

from nasclustergui.ui.screen_size import max_layout_width

MAX_NESTED_RESIZES = 6  # More nested resizes than this mean that a scroll bar is toggling endlessly


class PlainScrollArea(QScrollArea):
    """A frameless, transparent area that scrolls `content` vertically."""

    def __init__(self, content: QWidget) -> None:
        self._content = content  # Set first, because Qt asks for sizes immediately
        super().__init__()
        self.setWidget(content)
        self.setWidgetResizable(True)
        self.setFrameShape(QScrollArea.Shape.NoFrame)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.viewport().setAutoFillBackground(False)
        content.setAutoFillBackground(False)


class FormScrollArea(PlainScrollArea):
    """A scroll area for small windows and large fonts. It follows the keyboard focus.

    It scrolls sideways only if its content is wider than the screen.
    """

    def __init__(self, content: QWidget) -> None:
        super().__init__(content)
        content.installEventFilter(self)

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Measure again, because the text wraps differently now."""
        self._measure()
        super().resizeEvent(event)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        """Measure again when the content requests a new layout."""
        if watched is self._content and event.type() == QEvent.Type.LayoutRequest:
            self._measure()
        return super().eventFilter(watched, event)

    def focusNextPrevChild(self, forward: bool) -> bool:
        """Scroll the widget that Tab reaches into view, along with the text around it."""
        moved = super().focusNextPrevChild(forward)
        focus = QApplication.focusWidget()
        if focus is not None and self._content.isAncestorOf(focus):
            corner = focus.mapTo(self._content, QPoint(0, focus.height()))
            self.ensureVisible(corner.x(), corner.y(), 0, 24)
        return moved

    def _measure(self) -> None:
        """Set the content's minimum height for the current width; QScrollArea ignores wrapped text."""
        layout = self._content.layout()
        if layout is not None:
            width = self.viewport().width()
            height = layout.totalMinimumHeightForWidth(width) if layout.hasHeightForWidth() else 0
            self._content.setMinimumHeight(max(0, height))
        needed_width = self._minimum_width()
        screen_width = max_layout_width(self)
        self.setMinimumWidth(min(needed_width, screen_width))
        policy = Qt.ScrollBarPolicy
        self.setHorizontalScrollBarPolicy(
            policy.ScrollBarAsNeeded if needed_width > screen_width else policy.ScrollBarAlwaysOff
        )

    def _minimum_width(self) -> int:
        return self._content.minimumSizeHint().width()


class PageStack(QStackedWidget):
    """A stack that is sized for the visible page only. Qt's own would use the largest of all pages."""

    def __init__(self) -> None:
        super().__init__()
        self.currentChanged.connect(lambda _index: self.updateGeometry())

    def minimumSizeHint(self) -> QSize:
        """Return the minimum size of the visible page at the current width."""
        page = self.currentWidget()
        if page is None:
            return super().minimumSizeHint()
        hint = QSize(page.minimumSizeHint().width(), self.heightForWidth(self.width()))
        return hint.expandedTo(page.minimumSize())

    def hasHeightForWidth(self) -> bool:
        """Return False, or an outer layout would ask Qt's stacked layout, which considers all pages."""
        return False

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Update the geometry, because wrapped text needs a different height at a new width."""
        super().resizeEvent(event)
        if event.size().width() != event.oldSize().width():
            self.updateGeometry()

    def heightForWidth(self, width: int) -> int:
        """Return the visible page's minimum height, including wrapped text."""
        page = self.currentWidget()
        layout = page.layout() if page is not None else None
        if layout is None or not layout.hasHeightForWidth():
            return 0 if page is None else page.minimumSizeHint().height()
        return layout.totalMinimumHeightForWidth(width)


class PageScrollArea(PlainScrollArea):
    """The scroll area around the pages, for when the jobs dock or large fonts leave too little space."""

    def __init__(self, content: PageStack) -> None:
        self._resize_depth = 0
        self._pinned_size = QSize()
        super().__init__(content)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAsNeeded)
        content.currentChanged.connect(self._unpin_scroll_bar)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        """Keep the scroll bar on if a page only fits with it. Qt would toggle it until the stack overflows."""
        if event.type() != QEvent.Type.Resize:
            return super().eventFilter(watched, event)
        self._resize_depth += 1
        if self._resize_depth > MAX_NESTED_RESIZES:
            self._pinned_size = self.size()
            self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOn)
        handled = super().eventFilter(watched, event)
        self._resize_depth -= 1
        return handled

    def resizeEvent(self, event: QResizeEvent) -> None:
        if self.size() != self._pinned_size:
            self._unpin_scroll_bar()
        super().resizeEvent(event)

    def _unpin_scroll_bar(self) -> None:
        if self._pinned_size.isValid():
            self._pinned_size = QSize()
            self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAsNeeded)

    def minimumSizeHint(self) -> QSize:
        """Return the page's minimum width, with no minimum height."""
        return QSize(self._content.minimumSizeHint().width(), 0)
