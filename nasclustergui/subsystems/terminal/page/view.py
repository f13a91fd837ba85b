"""The interactive terminal widget: it sends keyboard and mouse input to the shell and selects text."""

import time
from collections.abc import Callable

from PySide6.QtCore import QEvent, QPoint, QPointF, Qt, Signal
from PySide6.QtGui import (
    QClipboard,
    QFocusEvent,
    QGuiApplication,
    QInputMethodEvent,
    QKeyEvent,
    QMouseEvent,
    QWheelEvent,
)
from PySide6.QtWidgets import QApplication

from nasclustergui.subsystems.terminal import keys
from nasclustergui.subsystems.terminal.emulator.screen import ALTERNATE_SCROLL, FOCUS_REPORTS
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator
from nasclustergui.subsystems.terminal.find import CellPosition
from nasclustergui.subsystems.terminal.page.keyboard import encode_key_event, terminal_modifiers, window_command
from nasclustergui.subsystems.terminal.page.painting import MARGIN
from nasclustergui.subsystems.terminal.page.surface import TerminalSurface
from nasclustergui.ui.timers import repeating_timer

WHEEL_NOTCH = 120  # Qt's angle delta for one notch of the wheel
LINES_PER_NOTCH = 3
_BUTTONS = {
    Qt.MouseButton.LeftButton: keys.LEFT,
    Qt.MouseButton.MiddleButton: keys.MIDDLE,
    Qt.MouseButton.RightButton: keys.RIGHT,
}


class TerminalView(TerminalSurface):
    """An interactive terminal. Tab and almost all other keys go to the shell; Ctrl+Shift+Tab moves the focus out.

    Signals:
        command_requested: A window command was pressed, such as "copy", "find" or "zoom-in".
        menu_requested: The context menu was requested at this position.
    """

    command_requested = Signal(str)
    menu_requested = Signal(QPoint)

    def __init__(self, terminal: TerminalEmulator, send: Callable[[bytes], object], name: str = "") -> None:
        super().__init__(terminal, name)
        self._send = send
        self._wheel_delta = 0
        self._double_clicked_at = 0.0
        self._held_button = keys.NO_BUTTON
        self._last_reported_cell = (-1, -1)
        self._by_characters = True
        self._drag_timer = repeating_timer(self, 50, self._auto_scroll)
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.setAttribute(Qt.WidgetAttribute.WA_InputMethodEnabled)

    # ---- Keyboard

    def event(self, event: QEvent) -> bool:
        """Override the window's shortcuts, so that almost every key reaches the shell."""
        if event.type() == QEvent.Type.ShortcutOverride:
            event.accept()
            return True
        return super().event(event)

    def focusNextPrevChild(self, _next: bool) -> bool:
        """Keep the focus, so that Tab goes to the shell."""
        return False

    def keyPressEvent(self, event: QKeyEvent) -> None:
        command = window_command(event)
        if command:
            self._run_command(command)
            return
        data = encode_key_event(event, self.frame.modes)
        if data:
            self.send_input(data)

    def _run_command(self, command: str) -> None:
        page = max(len(self.frame.lines) - 1, 1)
        if command in ("page-up", "page-down"):
            self.scroll_by(-page if command == "page-up" else page)
        elif command in ("to-top", "to-bottom"):
            self.scroll_to(self.frame.oldest_line if command == "to-top" else None)
        else:
            self.command_requested.emit(command)

    def send_input(self, data: bytes) -> None:
        self.selection.clear()
        self._send(data)
        if self.scroll_top is not None:
            self.scroll_to(None)
        self.update()

    def inputMethodEvent(self, event: QInputMethodEvent) -> None:
        """Handle dead keys and input methods."""
        self.preedit = event.preeditString()
        if event.commitString():
            self.send_input(keys.encode_text(event.commitString(), modifiers=0))
        self.update()
        event.accept()

    def inputMethodQuery(self, query: Qt.InputMethodQuery) -> object:
        if query == Qt.InputMethodQuery.ImCursorRectangle:
            return self.cursor_rect().toRect()
        if query == Qt.InputMethodQuery.ImEnabled:
            return True
        return super().inputMethodQuery(query)

    def focusInEvent(self, event: QFocusEvent) -> None:
        super().focusInEvent(event)
        self._report_focus(b"\x1b[I")

    def focusOutEvent(self, event: QFocusEvent) -> None:
        super().focusOutEvent(event)
        self._report_focus(b"\x1b[O")

    def _report_focus(self, report: bytes) -> None:
        if FOCUS_REPORTS in self.frame.modes:
            self._send(report)
        self.update(self.cursor_rect().toAlignedRect().adjusted(-2, -2, 2, 2))

    # ---- Mouse

    def _cell_at(self, point: QPointF, nearest_boundary: bool = True) -> CellPosition:
        """Return the cell under the pointer or, with `nearest_boundary`, the nearest boundary between two cells."""
        grid = self.line_painter().cell_metrics
        column = int((point.x() - MARGIN) / grid.width + (0.5 if nearest_boundary else 0.0))
        line = int((point.y() - MARGIN) // grid.height)
        last = max(len(self.frame.lines) - 1, 0)
        if line > last:
            column = self.frame.columns
        return CellPosition(
            self.frame.first_visible_line + min(max(line, 0), last), min(max(column, 0), self.frame.columns)
        )

    def _report_mouse(self, kind: str, button: int, event: QMouseEvent | QWheelEvent) -> bool:
        """Send a mouse event to the program.

        Return False if the program has not requested mouse events, if Shift is held for selecting, or if the view is
        scrolled back.
        """
        if not keys.wants_mouse(self.frame.modes) or event.modifiers() & Qt.KeyboardModifier.ShiftModifier:
            return False
        if self.scroll_top is not None:
            return False
        position = self._cell_at(event.position(), nearest_boundary=False)
        column = min(position.column, self.frame.columns - 1)
        cell = (column, position.line - self.frame.first_visible_line)
        if kind != "move" or cell != self._last_reported_cell:
            modifiers = terminal_modifiers(event.modifiers())
            data = keys.encode_mouse(kind, button, *cell, modifiers, self.frame.modes)
            if data:
                self._send(data)
        self._last_reported_cell = cell
        return True

    def mousePressEvent(self, event: QMouseEvent) -> None:
        button = _BUTTONS.get(event.button(), keys.NO_BUTTON)
        if button != keys.NO_BUTTON and self._report_mouse("press", button, event):
            self._held_button = button
            return
        if event.button() == Qt.MouseButton.LeftButton:
            is_triple_click = time.monotonic() - self._double_clicked_at < QApplication.doubleClickInterval() / 1000
            self._select(event, clicks=3 if is_triple_click else 1)
        elif event.button() == Qt.MouseButton.MiddleButton:
            self.command_requested.emit("paste-selection")
        elif event.button() == Qt.MouseButton.RightButton:
            self.menu_requested.emit(event.globalPosition().toPoint())

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Select a word. A third click shortly afterwards selects the line."""
        if event.button() != Qt.MouseButton.LeftButton:
            return
        if self._report_mouse("press", keys.LEFT, event):
            self._held_button = keys.LEFT
        else:
            self._double_clicked_at = time.monotonic()
            self._select(event, clicks=2)

    def _select(self, event: QMouseEvent, clicks: int) -> None:
        self._by_characters = clicks == 1
        position = self._cell_at(event.position(), nearest_boundary=self._by_characters)
        if clicks == 1 and event.modifiers() & Qt.KeyboardModifier.ShiftModifier and self.selection.span is not None:
            self.selection.dragging = True
            self.selection.extend(position)
        else:
            self.selection.begin(position, clicks)
        self.update()

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        if self.selection.dragging:
            self.selection.extend(self._cell_at(event.position(), nearest_boundary=self._by_characters))
            outside = not 0 <= event.position().y() <= self.height()
            if outside and not self._drag_timer.isActive():
                self._drag_timer.start()
            elif not outside:
                self._drag_timer.stop()
            self.update()
        else:
            self._report_mouse("move", self._held_button, event)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        """Finish the selection and copy it to the primary selection, if the desktop has one."""
        self._drag_timer.stop()
        if self.selection.dragging:
            self.selection.finish()
            clipboard = QGuiApplication.clipboard()
            if clipboard.supportsSelection() and self.selection.span is not None:
                clipboard.setText(self.selection.text(), QClipboard.Mode.Selection)
            self.frame_changed.emit()
            return
        button = _BUTTONS.get(event.button(), keys.NO_BUTTON)
        if self._held_button == button != keys.NO_BUTTON:
            self._held_button = keys.NO_BUTTON
            self._report_mouse("release", button, event)

    def _auto_scroll(self) -> None:
        """Scroll while the pointer is dragged above or below the widget."""
        point = self.mapFromGlobal(self.cursor().pos())
        self.scroll_by(-2 if point.y() < 0 else 2)
        self.selection.extend(self._cell_at(QPointF(point)))
        self.update()

    def wheelEvent(self, event: QWheelEvent) -> None:
        """Scroll, or send arrow keys to a full-screen program unless it handles the mouse itself."""
        if event.modifiers() & Qt.KeyboardModifier.ControlModifier:
            if vertical_delta := event.angleDelta().y():
                self.zoom(1 if vertical_delta > 0 else -1)
            return
        self._wheel_delta += event.angleDelta().y()
        line_steps = int(self._wheel_delta / (WHEEL_NOTCH / LINES_PER_NOTCH))
        self._wheel_delta -= round(line_steps * WHEEL_NOTCH / LINES_PER_NOTCH)
        if not line_steps:
            return
        up = line_steps > 0
        modes = self.frame.modes
        if keys.wants_mouse(modes) and self.scroll_top is None:
            if not event.modifiers() & Qt.KeyboardModifier.ShiftModifier:
                for _n in range(max(1, abs(line_steps) // LINES_PER_NOTCH)):
                    self._report_mouse("press", keys.WHEEL_UP if up else keys.WHEEL_DOWN, event)
                return
        elif self.frame.alternate_screen and ALTERNATE_SCROLL in modes:
            self._send(keys.encode_named_key("up" if up else "down", modifiers=0, modes=modes) * abs(line_steps))
            return
        self.scroll_by(-line_steps)
