"""A picture of sizes as areas. It accompanies a table, which offers the same to the keyboard and to screen readers."""

from collections.abc import Iterator, Sequence
from html import escape
from itertools import accumulate
from typing import NamedTuple

from PySide6.QtCore import QPointF, QRectF, Qt, Signal
from PySide6.QtGui import QMouseEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.ui.theme import manager as theme


class TreemapTile(NamedTuple):
    key: str
    label: str
    value: float
    value_text: str
    can_open: bool = False


def divide_area(area: QRectF, values: Sequence[float]) -> Iterator[QRectF]:
    """Yield a rectangle for each positive value, by splitting the longer side where it best halves their sum."""
    if len(values) < 2:
        yield from (area for _value in values)
        return
    *sums, total = accumulate(values)
    count, head = min(enumerate(sums, start=1), key=lambda item: abs(item[1] - total / 2))
    first = QRectF(area)
    second = QRectF(area)
    if area.width() > area.height():
        first.setWidth(area.width() * head / total)
        second.setLeft(first.right())
    else:
        first.setHeight(area.height() * head / total)
        second.setTop(first.bottom())
    yield from divide_area(first, values[:count])
    yield from divide_area(second, values[count:])


class Treemap(QWidget):
    """Tiles that can be opened are blue. `tile_clicked` carries the key of a tile."""

    tile_clicked = Signal(str)

    def __init__(self, name: str) -> None:
        super().__init__()
        self._tiles: list[TreemapTile] = []
        self._current = ""
        self.setAccessibleName(name)
        self.setMouseTracking(True)
        self.setMinimumWidth(120)

    def set_tiles(self, tiles: Sequence[TreemapTile]) -> None:
        self._tiles = [tile for tile in tiles if tile.value > 0]
        self.update()

    def set_current(self, key: str) -> None:
        self._current = key
        self.update()

    def placed_tiles(self) -> Iterator[tuple[TreemapTile, QRectF]]:
        areas = divide_area(QRectF(self.rect()).adjusted(4, 0, -8, 0), [tile.value for tile in self._tiles])
        return zip(self._tiles, areas, strict=True)

    def paintEvent(self, event: QPaintEvent) -> None:
        with QPainter(self) as painter:
            for tile, area in self.placed_tiles():
                self._paint_tile(painter, tile, area.adjusted(1, 1, -1, -1))

    def _paint_tile(self, painter: QPainter, tile: TreemapTile, area: QRectF) -> None:
        if area.isEmpty():
            return
        fill = theme.role_color("selected" if tile.can_open else "inset")
        theme.draw_round_rect(
            painter, area, 3, fill, theme.role_color("accent" if tile.key == self._current else "line")
        )
        line = QRectF(area.left() + 6, area.top() + 3, area.width() - 12, theme.px(18))
        for text, style, role in ((tile.label, "strong", "text"), (tile.value_text, "caption", "text_secondary")):
            if line.width() > theme.px(30) and line.bottom() < area.bottom():
                theme.draw_text(painter, line, text, style, role, elide=True)
            line.translate(0, line.height())

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        tile = self._tile_at(event.position())
        self.setToolTip(f"<b>{escape(tile.label)}</b><br>{tile.value_text}" if tile else "")
        self.setCursor(Qt.CursorShape.PointingHandCursor if tile and tile.can_open else Qt.CursorShape.ArrowCursor)

    def mousePressEvent(self, event: QMouseEvent) -> None:
        if event.button() is Qt.MouseButton.LeftButton and (tile := self._tile_at(event.position())):
            self.tile_clicked.emit(tile.key)

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Ignore the second click, which would hit a tile that the first has only just revealed."""

    def _tile_at(self, position: QPointF) -> TreemapTile | None:
        return next((tile for tile, area in self.placed_tiles() if area.contains(position)), None)
