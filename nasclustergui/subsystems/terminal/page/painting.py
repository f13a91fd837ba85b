"""Paint terminal lines, with one text call per style run, on cells that are aligned to device pixels."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from PySide6.QtCore import QPointF, QRectF
from PySide6.QtGui import QColor, QFont, QFontMetricsF, QPainter

from nasclustergui.subsystems.terminal.emulator.cells import (
    BOLD,
    DEFAULT_STYLE,
    ITALIC,
    STRIKE,
    UNDERLINE,
    CellStyle,
    TerminalLine,
    char_width,
)
from nasclustergui.subsystems.terminal.page import box_drawing, palette
from nasclustergui.ui.theme import manager as theme

MARGIN = 8  # around the text
Highlights = Sequence[tuple[int, int, str]]  # first column, end column (exclusive), background colour


@dataclass(frozen=True)
class CellMetrics:
    """The cell size, the baseline and the size of a device pixel, in device-independent pixels."""

    width: float
    height: float
    ascent: float
    device_pixel: float


class LinePainter:
    """Paints lines with one font and theme. Create a new one when either changes."""

    def __init__(self, size: int, ratio: float) -> None:
        """`size` is the font size in pixels, and `ratio` the device pixel ratio."""
        font = QFont(theme.font("mono"))
        font.setPixelSize(size)
        metrics = QFontMetricsF(font)
        advance = metrics.horizontalAdvance("M")
        cell_width = max(1.0, round(advance * ratio)) / ratio
        height = math.ceil((metrics.ascent() + metrics.descent()) * 1.08 * ratio) / ratio
        ascent = round((metrics.ascent() + (height - metrics.ascent() - metrics.descent()) / 2) * ratio) / ratio
        self.cell_metrics = CellMetrics(cell_width, height, ascent, 1 / ratio)
        font.setLetterSpacing(QFont.SpacingType.AbsoluteSpacing, cell_width - advance)
        self._base_font = font
        self._metrics = metrics
        self._advance = advance
        self._fonts: dict[int, QFont] = {}
        self._colors: dict[str, QColor] = {}
        self._fits_grid_cache: dict[str, bool] = {}

    def color(self, name: str) -> QColor:
        cached = self._colors.get(name)
        if cached is None:
            cached = self._colors[name] = QColor(name)
        return cached

    def font(self, flags: int = 0) -> QFont:
        flags &= BOLD | ITALIC
        if flags not in self._fonts:
            font = QFont(self._base_font)
            font.setBold(bool(flags & BOLD))
            font.setItalic(bool(flags & ITALIC))
            self._fonts[flags] = font
        return self._fonts[flags]

    def draw(
        self,
        painter: QPainter,
        line: TerminalLine,
        x: float,
        y: float,
        columns: int,
        reverse: bool,
        highlights: Highlights = (),
    ) -> None:
        """Paint one line at (x, y): backgrounds first, then text. `highlights` override the background."""
        for first, end, style in _segments(line, columns):
            self._paint_segment(painter, line, origin=QPointF(x, y), first=first, end=end, style=style, reverse=reverse)
        for first, end, highlight in highlights:
            for start, stop, style in _segments(line, columns):
                low = max(first, start)
                high = min(end, stop)
                if low < high:
                    self._paint_segment(
                        painter,
                        line,
                        origin=QPointF(x, y),
                        first=low,
                        end=high,
                        style=style,
                        reverse=reverse,
                        highlight=highlight,
                    )

    def _paint_segment(
        self,
        painter: QPainter,
        line: TerminalLine,
        origin: QPointF,
        first: int,
        end: int,
        style: CellStyle,
        reverse: bool,
        highlight: str = "",
    ) -> None:
        grid = self.cell_metrics
        theme_name = theme.theme_name()
        foreground, background = palette.style_colors(theme_name, style, reverse)
        rect = QRectF(origin.x() + first * grid.width, origin.y(), (end - first) * grid.width, grid.height)
        if highlight:
            foreground = palette.ensure_contrast(foreground, highlight, palette.PALETTES[theme_name].min_contrast)
            painter.fillRect(rect, self.color(highlight))
        elif background != palette.PALETTES[theme_name].background:
            painter.fillRect(rect, self.color(background))
        self._paint_text(painter, line, first, end, origin=origin, style=style, color=self.color(foreground))
        if style.flags & (UNDERLINE | STRIKE):
            self._paint_decorations(painter, rect, style.flags, self.color(foreground))

    def _paint_decorations(self, painter: QPainter, rect: QRectF, flags: int, color: QColor) -> None:
        thickness = max(
            self.cell_metrics.device_pixel,
            round(self.cell_metrics.height / 16 / self.cell_metrics.device_pixel) * self.cell_metrics.device_pixel,
        )
        if flags & UNDERLINE:
            painter.fillRect(
                QRectF(rect.x(), rect.y() + self.cell_metrics.ascent + 2 * thickness, rect.width(), thickness), color
            )
        if flags & STRIKE:
            painter.fillRect(
                QRectF(rect.x(), rect.y() + self.cell_metrics.ascent * 0.68, rect.width(), thickness), color
            )

    def _paint_text(
        self,
        painter: QPainter,
        line: TerminalLine,
        first: int,
        end: int,
        origin: QPointF,
        style: CellStyle,
        color: QColor,
    ) -> None:
        painter.setFont(self.font(style.flags))
        painter.setPen(color)
        for start, text in self._text_runs(line, first, min(end, len(line))):
            x = origin.x() + start * self.cell_metrics.width
            if text in box_drawing.BOX_CHARACTERS:
                cell = QRectF(x, origin.y(), self.cell_metrics.width, self.cell_metrics.height)
                box_drawing.draw(
                    painter, character=text, cell=cell, color=color, device_pixel=self.cell_metrics.device_pixel
                )
            elif (len(text) > 1 and char_width(text[-1]) == 0) or not self._fits_grid(text[0]):
                self._paint_irregular(painter, text, QPointF(x, origin.y()))
            else:
                painter.drawText(QPointF(x, origin.y() + self.cell_metrics.ascent), text)

    def _text_runs(self, line: TerminalLine, first: int, end: int) -> Iterator[tuple[int, str]]:
        """Yield (column, text): runs of characters that fit the grid, and all others cell by cell.

        Blank runs are skipped.
        """
        cells = line.cells
        if isinstance(cells, str) and cells.isascii():
            text = cells[first:end]
            if not text.isspace() and text:
                yield first, text
            return
        start = first
        run = ""
        for column in range(first, end):
            cell = cells[column]
            if len(cell) == 1 and cell not in box_drawing.BOX_CHARACTERS and self._fits_grid(cell):
                start = start if run else column
                run += cell
                continue
            if run:
                yield start, run
                run = ""
            if cell:
                yield column, cell
        if run and not run.isspace():
            yield start, run

    def _fits_grid(self, character: str) -> bool:
        """Return whether the font has this character at the standard cell width."""
        if " " <= character <= "~":
            return True
        cached = self._fits_grid_cache.get(character)
        if cached is None:
            in_font = self._metrics.inFont(character) and char_width(character) == 1
            cached = in_font and abs(self._metrics.horizontalAdvance(character) - self._advance) < 0.1
            self._fits_grid_cache[character] = cached
        return cached

    def _paint_irregular(self, painter: QPainter, text: str, origin: QPointF) -> None:
        """Paint a wide, combined or fallback-font character, centred and clipped to its cells."""
        columns = max(1, char_width(text[0]))
        cell = QRectF(origin.x(), origin.y(), columns * self.cell_metrics.width, self.cell_metrics.height)
        needed = QFontMetricsF(painter.font()).horizontalAdvance(text)
        painter.save()
        painter.setClipRect(cell)
        painter.drawText(
            QPointF(cell.x() + max(0.0, (cell.width() - needed) / 2), origin.y() + self.cell_metrics.ascent), text
        )
        painter.restore()


def _segments(line: TerminalLine, columns: int) -> Iterator[tuple[int, int, CellStyle]]:
    """Split the line, up to the last column, into segments of one style each."""
    column = 0
    for first, end, style in line.style_runs:
        if first > column:
            yield column, first, DEFAULT_STYLE
        yield first, end, style
        column = end
    if column < columns:
        yield column, columns, DEFAULT_STYLE
