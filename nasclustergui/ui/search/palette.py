"""The search palette: a field and its results, on top of the window."""

from collections.abc import Sequence

from PySide6.QtCore import QEvent, QModelIndex, QObject, Qt, Signal
from PySide6.QtGui import QColor, QKeyEvent, QMouseEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QLineEdit, QWidget
from shiboken6 import isValid

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.search.result_list import ROW_HEIGHT, ResultList
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import px
from nasclustergui.ui.widgets.parts import Label, Panel, Separator, col, stretched

WIDTH = 680
VISIBLE_ROWS = 9
_BACKDROP = QColor(0, 0, 0, 80)
_Key = Qt.Key
_ROWS_BY_KEY: dict[int, int] = {
    _Key.Key_Down: 1,
    _Key.Key_Tab: 1,
    _Key.Key_Up: -1,
    _Key.Key_Backtab: -1,
    _Key.Key_PageDown: VISIBLE_ROWS,
    _Key.Key_PageUp: -VISIBLE_ROWS,
}


class SearchPalette(QWidget):
    """Covers the window while it is open. It is not a top-level window, so it receives the very next key press.

    Connect `field.textChanged`, and answer with `show_results`.

    Signals:
        chosen: Carries the SearchItem that the user chose, after the palette has closed.
        closed: The palette was closed.
    """

    chosen = Signal(object)
    closed = Signal()

    def __init__(self, window: QWidget) -> None:
        super().__init__(window)
        self.hide()
        self._window = window
        self._previous_focus: QWidget | None = None
        self._shown_text: str | None = None  # The text that the results belong to
        self._is_selection_moved = False
        self._is_enter_pending = False
        self.field = QLineEdit()
        self.field.setPlaceholderText(_("Search for a node, volume, service, key, option, page or action"))
        self.field.setAccessibleName(_("Search or run…"))
        self.field.addAction(theme.icon("search", "text_muted"), QLineEdit.ActionPosition.LeadingPosition)
        self.results = ResultList()
        self.status = Label("", "caption", "text_secondary", wrap=True)
        status_area = col(self.status, margins=(10, 0, 10, 2))
        layout = col(self.field, stretched(self.results), Separator(), status_area, margins=(10, 10, 10, 8))
        self._card = Panel(layout, border="control")
        self._card.setParent(self)
        self.field.installEventFilter(self)
        self.field.textChanged.connect(self._on_text_changed)
        self.results.clicked.connect(self._on_clicked)

    def open(self) -> None:
        self._previous_focus = self._window.focusWidget()
        self._shown_text = None
        self.field.clear()
        self.results.show_items(())
        self._on_text_changed()
        self._window.installEventFilter(self)
        self._cover_window()
        self.show()
        self.raise_()
        self.field.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def dismiss(self) -> None:
        """Close the palette and return the focus to where it was."""
        if self.isHidden():
            return
        self._window.removeEventFilter(self)
        had_focus = self._window.focusWidget() is self.field
        self.hide()
        if had_focus and self._previous_focus is not None and isValid(self._previous_focus):
            self._previous_focus.setFocus()
        self.closed.emit()

    def _cover_window(self) -> None:
        self.setGeometry(self._window.rect())
        width = min(px(WIDTH), self.width() - 32)
        height = min(px(VISIBLE_ROWS * ROW_HEIGHT + 96), self.height() - 32)
        self._card.setGeometry((self.width() - width) // 2, (self.height() - height) // 4, width, height)

    def show_results(self, text: str, items: Sequence[SearchItem], is_tentative: bool) -> None:
        """Show the results for a text. `is_tentative` says that the wanted item may not have been loaded yet."""
        self._shown_text = text
        self.results.show_items(items, self.results.current_item() if self._is_selection_moved else None)
        if self._is_enter_pending and not is_tentative:
            self._is_enter_pending = False
            self._choose()

    def set_status(self, text: str) -> None:
        """Show a note below the results, or a hint on how to use them if `text` is empty."""
        self.status.set_text(text or _("Enter opens the result. An action shows its plan before anything changes."))

    def _on_text_changed(self) -> None:
        self._is_selection_moved = False
        self._is_enter_pending = False

    def _on_enter(self) -> None:
        """Choose the selected result. If the user typed faster than the search, choose the first one that arrives."""
        if self._shown_text == self.field.text() and self.results.items:
            self._choose()
        else:
            self._is_enter_pending = True

    def _on_clicked(self, index: QModelIndex) -> None:
        self._is_selection_moved = True
        self.results.setCurrentIndex(index)
        self._choose()

    def _choose(self) -> None:
        item = self.results.current_item()
        if item is None:
            return
        if item.unavailable_reason:
            self.set_status(item.unavailable_reason)
            announce_to_screen_reader(self.status)
            return
        self.dismiss()
        self.chosen.emit(item)

    def _handle_key(self, event: QKeyEvent) -> bool:
        key = event.key()
        if key == _Key.Key_Escape:
            self.dismiss()
        elif key in (_Key.Key_Return, _Key.Key_Enter):
            self._on_enter()
        elif key in _ROWS_BY_KEY:
            self._is_selection_moved = True
            self.results.move_selection(_ROWS_BY_KEY[key])
        else:
            return False
        return True

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if watched is not self.field:
            if event.type() == QEvent.Type.Resize:
                self._cover_window()
        elif event.type() == QEvent.Type.KeyPress and isinstance(event, QKeyEvent):
            return self._handle_key(event)
        elif event.type() == QEvent.Type.ShortcutOverride and isinstance(event, QKeyEvent):
            if event.key() == _Key.Key_Escape:  # The page below may have its own use for it.
                event.accept()
        elif event.type() == QEvent.Type.FocusOut and self._window.focusWidget() is not self.field:
            self.dismiss()
        return False

    def mousePressEvent(self, event: QMouseEvent) -> None:
        if not self._card.geometry().contains(event.position().toPoint()):
            self.dismiss()

    def paintEvent(self, _event: QPaintEvent) -> None:
        QPainter(self).fillRect(self.rect(), _BACKDROP)
