"""The widget that displays a terminal: it fetches frames, repaints changed lines, and handles scrolling, zoom and the
bell.
"""

from collections.abc import Sequence

from PySide6.QtCore import QPointF, QRect, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.terminal.emulator.screen import MOUSE_MOVES
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator, TerminalFrame
from nasclustergui.subsystems.terminal.find import CellSpan
from nasclustergui.subsystems.terminal.page import palette
from nasclustergui.subsystems.terminal.page.painting import MARGIN, LinePainter
from nasclustergui.subsystems.terminal.page.selection import TerminalSelection
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer

FRAME_MS = 16  # at most 60 frames per second
RESIZE_MS = 80
ACCESSIBILITY_UPDATE_MS = 500  # minimum interval between screen reader updates
BELL_MS = 160
FONT_SIZE = 13  # pixels at 100 % text size and zoom
ZOOM_FACTORS = (0.6, 0.7, 0.8, 0.9, 1.0, 1.1, 1.25, 1.5, 1.75, 2.0, 2.5, 3.0)


class TerminalSurface(QWidget):
    """Displays one `TerminalEmulator`.

    Attributes:
        frame: The frame being shown.
        selection: The text selection.
        scroll_top: The number of the first visible line; None while the view follows the output.
        zoom_factor: One of `ZOOM_FACTORS`.

    Signals:
        resized: The (columns, lines) that now fit.
        frame_changed: The frame or the scroll position changed.
        bell_rang: The bell rang.
    """

    resized = Signal(int, int)
    frame_changed = Signal()
    bell_rang = Signal()

    def __init__(self, terminal: TerminalEmulator, name: str = "") -> None:
        super().__init__()
        self.terminal = terminal
        self.frame: TerminalFrame = terminal.frame()
        self.selection = TerminalSelection(terminal)
        self.scroll_top: int | None = None
        self.zoom_factor = 1.0
        self._matches: Sequence[CellSpan] = ()
        self._current_match: CellSpan | None = None
        self.preedit = ""
        self._bell_count = self.frame.bell_count
        self._live = True  # whether a shell accepts input
        self._line_painter: LinePainter | None = None
        self.setAttribute(Qt.WidgetAttribute.WA_OpaquePaintEvent)
        self.setCursor(Qt.CursorShape.IBeamCursor)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Expanding)
        self.setAccessibleName(name or _("Terminal"))
        self._frame_timer = single_shot_timer(self, FRAME_MS, self.refresh)
        self._resize_timer = single_shot_timer(self, RESIZE_MS, self._report_size)
        self._accessibility_timer = single_shot_timer(self, ACCESSIBILITY_UPDATE_MS, self._update_accessibility)
        # the visual bell is shown while this timer runs
        self._bell_timer = single_shot_timer(self, BELL_MS, self.update)
        self._report_colors()

    # ---- Appearance

    def restyle(self) -> None:
        self._line_painter = None
        self._report_colors()
        self._resize_timer.start()
        self.update()

    def _report_colors(self) -> None:
        colors = palette.PALETTES[theme.theme_name()]
        self.terminal.set_colors(palette.color_to_int(colors.text), palette.color_to_int(colors.background))

    def line_painter(self) -> LinePainter:
        ratio = self.devicePixelRatioF()
        if self._line_painter is None or self._line_painter.cell_metrics.device_pixel != 1 / ratio:
            self._line_painter = LinePainter(
                max(6, round(FONT_SIZE * theme.text_scale_factor() * self.zoom_factor)), ratio
            )
        return self._line_painter

    def zoom(self, step: int) -> None:
        """Zoom in (1), zoom out (-1) or reset the zoom (0)."""
        index = ZOOM_FACTORS.index(self.zoom_factor)
        self.zoom_factor = 1.0 if step == 0 else ZOOM_FACTORS[min(max(index + step, 0), len(ZOOM_FACTORS) - 1)]
        self.restyle()

    def fitting_size(self) -> tuple[int, int]:
        """Return the (columns, lines) that fit into the widget."""
        grid = self.line_painter().cell_metrics
        columns = int((self.width() - 2 * MARGIN) / grid.width)
        return max(columns, 20), max(int((self.height() - 2 * MARGIN) / grid.height), 3)

    def size_for_cells(self, columns: int, lines: int) -> QSize:
        grid = self.line_painter().cell_metrics
        return QSize(round(columns * grid.width) + 2 * MARGIN + 1, round(lines * grid.height) + 2 * MARGIN + 1)

    def sizeHint(self) -> QSize:
        return self.size_for_cells(80, 24)

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Report the new size once resizing pauses."""
        super().resizeEvent(event)
        self._resize_timer.start()

    def _report_size(self) -> None:
        self.resized.emit(*self.fitting_size())
        self.refresh()

    # ---- Contents

    def schedule_refresh(self) -> None:
        """Schedule a refresh. Repeated calls are coalesced."""
        if not self._frame_timer.isActive():
            self._frame_timer.start()

    def refresh(self) -> None:
        old = self.frame
        new = self.terminal.frame(self.scroll_top)
        self.frame = new
        if self.scroll_top is not None:
            self.scroll_top = None if new.first_visible_line >= new.live_screen_top_line else new.first_visible_line
        self.selection.clear_if_overwritten(new)
        if (old.columns, len(old.lines), old.reverse_video) != (new.columns, len(new.lines), new.reverse_video):
            self.update()
        else:
            self._update_changed(old, new)
        if new.bell_count != self._bell_count:
            self._bell_count = new.bell_count
            self._ring()
        self.setMouseTracking(MOUSE_MOVES in new.modes)
        if new.cursor != old.cursor and self.hasFocus():
            self.updateMicroFocus()
        if not self._accessibility_timer.isActive():
            self._accessibility_timer.start()
        self.frame_changed.emit()

    def _update_changed(self, old: TerminalFrame, new: TerminalFrame) -> None:
        changed = {
            index for index, (before, after) in enumerate(zip(old.lines, new.lines, strict=True)) if before is not after
        }
        if old.first_visible_line != new.first_visible_line and (self.selection.span or self._matches):
            changed = set(range(len(new.lines)))
        if (old.cursor, old.cursor_shape) != (new.cursor, new.cursor_shape):
            changed |= {cursor[1] for cursor in (old.cursor, new.cursor) if cursor is not None}
        for index in changed:
            self.update(self._line_rect(index))

    def _line_rect(self, index: int) -> QRect:
        grid = self.line_painter().cell_metrics
        top = MARGIN + index * grid.height
        return QRectF(0, top, self.width(), grid.height).toAlignedRect()

    def scroll_to(self, top: int | None) -> None:
        """Scroll so that `top` is the first visible line. None follows the output."""
        self.scroll_top = (
            None if top is None or top >= self.frame.live_screen_top_line else max(top, self.frame.oldest_line)
        )
        self.refresh()

    def scroll_by(self, lines: int) -> None:
        """Scroll down, or up for a negative number of lines."""
        self.scroll_to((self.frame.first_visible_line if self.scroll_top is None else self.scroll_top) + lines)

    def set_accepts_input(self, live: bool) -> None:
        """Set whether a shell accepts input. Without one, the cursor is hollow."""
        if live != self._live:
            self._live = live
            self.update()

    def show_matches(self, matches: Sequence[CellSpan], current: CellSpan | None, *, scroll: bool = True) -> None:
        """Highlight the search matches. With `scroll`, bring the current one into view."""
        self._matches = matches
        self._current_match = current
        height = len(self.frame.lines)
        if (
            scroll
            and current is not None
            and not self.frame.first_visible_line <= current.start.line < self.frame.first_visible_line + height
        ):
            self.scroll_to(current.start.line - height // 2)
        self.update()

    def _ring(self) -> None:
        self.bell_rang.emit()
        if theme.animations_enabled() and not self._bell_timer.isActive():
            self._bell_timer.start()
            self.update()

    def _update_accessibility(self) -> None:
        """Expose the cursor's line to screen readers."""
        cursor = self.frame.cursor
        lines = self.frame.lines
        text = lines[cursor[1]].text.rstrip() if cursor and cursor[1] < len(lines) else ""
        if text != self.accessibleDescription():
            self.setAccessibleDescription(text)

    # ---- Painting

    def paintEvent(self, event: QPaintEvent) -> None:
        painter = QPainter(self)
        line_painter = self.line_painter()
        grid = line_painter.cell_metrics
        colors = palette.PALETTES[theme.theme_name()]
        frame = self.frame
        background = line_painter.color(colors.text if frame.reverse_video else colors.background)
        region = event.region()
        painter.fillRect(event.rect(), background)
        for index, line in enumerate(frame.lines):
            y = MARGIN + index * grid.height
            if region.intersects(self._line_rect(index)):
                line_painter.draw(
                    painter=painter,
                    line=line,
                    x=MARGIN,
                    y=y,
                    columns=frame.columns,
                    reverse=frame.reverse_video,
                    highlights=self._highlights(frame.first_visible_line + index),
                )
        self._paint_cursor(painter, line_painter)
        if self._bell_timer.isActive():
            painter.setPen(theme.role_color("warn"))
            painter.drawRect(self.rect().adjusted(0, 0, -1, -1))
            painter.drawRect(self.rect().adjusted(1, 1, -2, -2))

    def _highlights(self, line_number: int) -> list[tuple[int, int, str]]:
        colors = palette.PALETTES[theme.theme_name()]
        spans = [(span, colors.match) for span in self._matches if span.start.line <= line_number <= span.end.line]
        if self.selection.span is not None:
            spans.append((self.selection.span, colors.selected))
        if self._current_match is not None:
            spans.append((self._current_match, colors.current_match))
        highlights = []
        for span, background in spans:
            if span.start.line <= line_number <= span.end.line:
                first = span.start.column if line_number == span.start.line else 0
                end = span.end.column if line_number == span.end.line else self.frame.columns
                if first < end:
                    highlights.append((first, min(end, self.frame.columns), background))
        return highlights

    def cursor_rect(self) -> QRectF:
        grid = self.line_painter().cell_metrics
        column, line = self.frame.cursor or (0, 0)
        return QRectF(MARGIN + column * grid.width, MARGIN + line * grid.height, grid.width, grid.height)

    def _paint_cursor(self, painter: QPainter, line_painter: LinePainter) -> None:
        frame = self.frame
        if frame.cursor is None or frame.cursor[1] >= len(frame.lines):
            return
        colors = palette.PALETTES[theme.theme_name()]
        rect = self.cursor_rect()
        foreground, background = (
            (colors.background, colors.text) if frame.reverse_video else (colors.text, colors.background)
        )
        if self.preedit:
            self._paint_preedit(painter, line_painter, rect, foreground, background=background)
            return
        pixel = line_painter.cell_metrics.device_pixel
        if not (self.hasFocus() and self._live):
            painter.setPen(line_painter.color(foreground))
            painter.drawRect(rect.adjusted(pixel / 2, pixel / 2, -pixel / 2, -pixel / 2))
        elif frame.cursor_shape == "block":
            line = frame.lines[frame.cursor[1]]
            painter.save()
            painter.setClipRect(rect)
            line_painter.draw(
                painter=painter,
                line=line,
                x=MARGIN,
                y=rect.y(),
                columns=frame.columns,
                reverse=frame.reverse_video,
                highlights=[(frame.cursor[0], frame.cursor[0] + 1, foreground)],
            )
            painter.restore()
        elif frame.cursor_shape == "bar":
            painter.fillRect(QRectF(rect.x(), rect.y(), 2, rect.height()), line_painter.color(foreground))
        else:
            painter.fillRect(QRectF(rect.x(), rect.bottom() - 2, rect.width(), 2), line_painter.color(foreground))

    def _paint_preedit(
        self, painter: QPainter, line_painter: LinePainter, rect: QRectF, foreground: str, background: str
    ) -> None:
        """Paint the input method's uncommitted text, underlined."""
        painter.setFont(line_painter.font())
        text_width = painter.fontMetrics().horizontalAdvance(self.preedit)
        painter.fillRect(QRectF(rect.x(), rect.y(), text_width, rect.height()), line_painter.color(background))
        painter.setPen(line_painter.color(foreground))
        painter.drawText(QPointF(rect.x(), rect.y() + line_painter.cell_metrics.ascent), self.preedit)
        painter.fillRect(QRectF(rect.x(), rect.bottom() - 2, text_width, 1), line_painter.color(foreground))
