"""Paint the box-drawing and block characters U+2500 to U+259F up to the cell edges, so that they join at any size."""

from PySide6.QtCore import QRectF
from PySide6.QtGui import QColor, QPainter

# line weights towards the left, top, right and bottom: 1 light, 2 heavy, 3 double
_ARMS = {
    "─": "1010", "│": "0101", "┌": "0011", "┐": "1001", "└": "0110", "┘": "1100", "├": "0111", "┤": "1101",
    "┬": "1011", "┴": "1110", "┼": "1111", "╭": "0011", "╮": "1001", "╰": "0110", "╯": "1100",
    "╴": "1000", "╵": "0100", "╶": "0010", "╷": "0001",
    "━": "2020", "┃": "0202", "┏": "0022", "┓": "2002", "┗": "0220", "┛": "2200", "┣": "0222", "┫": "2202",
    "┳": "2022", "┻": "2220", "╋": "2222", "╸": "2000", "╹": "0200", "╺": "0020", "╻": "0002",
    "═": "3030", "║": "0303", "╔": "0033", "╗": "3003", "╚": "0330", "╝": "3300", "╠": "0333", "╣": "3303",
    "╦": "3033", "╩": "3330", "╬": "3333",
}  # fmt: skip
_LEFT, _TOP, _RIGHT = range(3)  # positions in those strings
# the strokes of an arm, as (shift from the centre, thickness) in widths of a light line
_STROKES_BY_WEIGHT = {"0": (), "1": ((0, 1),), "2": ((-0.5, 2),), "3": ((-1, 1), (1, 1))}
# the filled quadrants: 0 and 1 at the top, 2 and 3 at the bottom
_QUARTERS = {
    "▖": "2", "▗": "3", "▘": "0", "▙": "023", "▚": "03", "▛": "012", "▜": "013", "▝": "1", "▞": "12", "▟": "123",
}  # fmt: skip
# the filled rectangles, as (x, y, width, height) in fractions of the cell
_FILLED: dict[str, list[tuple[float, float, float, float]]] = {
    "▀": [(0, 0, 1, 0.5)],
    "▐": [(0.5, 0, 0.5, 1)],
    "▔": [(0, 0, 1, 1 / 8)],
    "▕": [(7 / 8, 0, 1 / 8, 1)],
    **{chr(0x2580 + n): [(0, 1 - n / 8, 1, n / 8)] for n in range(1, 9)},  # lower eighths
    **{chr(0x2590 - n): [(0, 0, n / 8, 1)] for n in range(1, 8)},  # left eighths
    **{sign: [(int(n) % 2 / 2, int(n) // 2 / 2, 0.5, 0.5) for n in parts] for sign, parts in _QUARTERS.items()},
}
_SHADES = {"░": 0.25, "▒": 0.5, "▓": 0.75}
BOX_CHARACTERS = frozenset((*_ARMS, *_FILLED, *_SHADES))


def draw(painter: QPainter, character: str, cell: QRectF, color: QColor, device_pixel: float) -> None:
    """Paint one of the `BOX_CHARACTERS`. `device_pixel` is the size of a device pixel in the painter's units."""
    if character in _ARMS:
        _draw_arms(painter, arms=_ARMS[character], cell=cell, color=color, pixel=device_pixel)
    elif character in _SHADES:
        shade = QColor(color)
        shade.setAlphaF(_SHADES[character])
        painter.fillRect(cell, shade)
    else:
        cell_width = cell.width()
        cell_height = cell.height()
        for x, y, width, height in _FILLED[character]:
            painter.fillRect(
                QRectF(cell.x() + x * cell_width, cell.y() + y * cell_height, width * cell_width, height * cell_height),
                color,
            )


def _draw_arms(painter: QPainter, arms: str, cell: QRectF, color: QColor, pixel: float) -> None:
    light = max(pixel, round(cell.width() / 9 / pixel) * pixel)
    x = cell.x() + round((cell.width() - light) / 2 / pixel) * pixel
    y = cell.y() + round((cell.height() - light) / 2 / pixel) * pixel
    for direction, weight in enumerate(arms):
        for shift, thickness in _STROKES_BY_WEIGHT[weight]:
            painter.fillRect(
                _arm_rect(direction, cell, x, y, light=light, shift=shift * light, thickness=thickness * light), color
            )


def _arm_rect(direction: int, cell: QRectF, x: float, y: float, light: float, shift: float, thickness: float) -> QRectF:
    """Return the rectangle from the centre to one edge, extended slightly past the centre so that corners close."""
    overlap = abs(shift) + thickness - light if shift else 0.0
    if direction == _LEFT:
        return QRectF(cell.x(), y + shift, x - cell.x() + light + overlap, thickness)
    if direction == _TOP:
        return QRectF(x + shift, cell.y(), thickness, y - cell.y() + light + overlap)
    if direction == _RIGHT:
        return QRectF(x - overlap, y + shift, cell.right() - x + overlap, thickness)
    return QRectF(x + shift, y - overlap, thickness, cell.bottom() - y + overlap)
