"""The tab bar of the terminal window. Each tab has a status icon, a name and a close button."""

from PySide6.QtCore import QRect, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QMouseEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QTabBar, QToolButton

from nasclustergui.core.i18n import _
from nasclustergui.ui.qt_translations import with_shortcut
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, role_color
from nasclustergui.ui.theme.shapes import draw_focus_ring
from nasclustergui.ui.widgets.parts import Button

TAB_HEIGHT = 36
MAX_TAB_WIDTH = 260


class TerminalTabBar(QTabBar):
    """A tab bar whose tab data is (icon, colour role).

    Signals:
        close_requested: The index of the tab to close.
    """

    close_requested = Signal(int)

    def __init__(self) -> None:
        elide = Qt.TextElideMode.ElideRight
        super().__init__(drawBase=False, expanding=False, movable=True, usesScrollButtons=True, elideMode=elide)
        self.setFocusPolicy(Qt.FocusPolicy.TabFocus)
        self.setAccessibleName(_("Terminals"))
        self.restyle()

    def add(self, text: str, icon: str, role: str) -> int:
        """Append a tab and return its index."""
        index = self.addTab(text)
        close = Button("", "quiet", "x", small=True, tip=with_shortcut(_("Close this terminal"), "Ctrl+Shift+W"))
        close.setFixedSize(theme.size("hit"), theme.size("hit"))
        close.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        close.clicked.connect(lambda: self._on_close(close))
        self.setTabButton(index, QTabBar.ButtonPosition.RightSide, close)
        self.show_state(index, icon, role)
        return index

    def _on_close(self, close: Button) -> None:
        for index in range(self.count()):
            if self.tabButton(index, QTabBar.ButtonPosition.RightSide) is close:
                self.close_requested.emit(index)
                return

    def show_state(self, index: int, icon: str, role: str) -> None:
        if self.tabData(index) != (icon, role):
            self.setTabData(index, (icon, role))
            self.update()

    def tabSizeHint(self, index: int) -> QSize:
        """Size the tab for bold text, so that its width does not change when it is selected."""
        width = theme.text_width(self.tabText(index), "strong") + theme.size("icon") + theme.size("hit") + 34
        return QSize(min(width, theme.px(MAX_TAB_WIDTH)), theme.px(TAB_HEIGHT))

    def tabLayoutChange(self) -> None:
        """Keep the scroll arrows above the close buttons of partly hidden tabs."""
        super().tabLayoutChange()
        for arrow in self.findChildren(QToolButton):
            arrow.raise_()

    def minimumTabSizeHint(self, _index: int) -> QSize:
        return QSize(theme.px(140), theme.px(TAB_HEIGHT))

    def restyle(self) -> None:
        """Recompute the tab sizes. Clearing and restoring a tab's text invalidates QTabBar's cached size."""
        for arrow in self.findChildren(QToolButton):  # the arrows overlap tabs that do not fit
            arrow.setAutoFillBackground(True)
            theme.set_colors(arrow, Window="sidebar", Button="sidebar")
        for index in range(self.count()):
            text = self.tabText(index)
            self.setTabText(index, "")
            self.setTabText(index, text)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        if event.button() == Qt.MouseButton.MiddleButton:
            index = self.tabAt(event.position().toPoint())
            if index >= 0:
                self.close_requested.emit(index)
        else:
            super().mouseReleaseEvent(event)

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        for index in range(self.count()):
            self._paint(painter, index, self.tabRect(index))

    def _paint(self, painter: QPainter, index: int, rect: QRect) -> None:
        current = index == self.currentIndex()
        if current:
            painter.fillRect(rect, role_color("surface"))
            painter.fillRect(QRect(rect.left(), rect.bottom() - 1, rect.width(), 2), role_color("accent"))
            if self.hasFocus():
                draw_focus_ring(painter, QRectF(rect).adjusted(2, 2, -2, -4), RADIUS["control"])
        painter.fillRect(QRect(rect.right(), rect.top() + 8, 1, rect.height() - 16), role_color("line"))
        icon_size = theme.size("icon")
        icon, role = self.tabData(index) or ("terminal", "text_secondary")
        theme.draw_icon(
            painter,
            name=icon,
            color=role_color(role),
            x=rect.left() + 12,
            y=rect.center().y() - icon_size / 2 + 1,
            size=icon_size,
        )
        text = QRect(
            rect.left() + 12 + icon_size + 8,
            rect.top(),
            rect.width() - icon_size - theme.size("hit") - 28,
            rect.height(),
        )
        style, color = ("strong", "text") if current else ("medium", "text_secondary")
        theme.draw_text(painter, rect=text, text=self.tabText(index), style=style, color_role=color, elide=True)
