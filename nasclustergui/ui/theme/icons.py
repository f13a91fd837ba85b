"""Lucide icons: SVG files that are coloured on loading and rendered at the exact size and zoom they are shown at."""

from collections.abc import Callable
from functools import cache, lru_cache

from PySide6.QtCore import QByteArray, QRect, QRectF, QSize, Qt
from PySide6.QtGui import QColor, QIcon, QIconEngine, QPainter, QPixmap
from PySide6.QtSvg import QSvgRenderer

from nasclustergui.core.resources import bundled_path

ICON_DIR = bundled_path("icons")


@lru_cache(maxsize=256)
def svg_source(name: str) -> str:
    """Return the icon's SVG source. Raises FileNotFoundError if it is not bundled."""
    return (ICON_DIR / f"{name}.svg").read_text(encoding="utf-8")


@lru_cache(maxsize=4096)
def pixmap(name: str, color: str, size: int, dpr: float = 1.0) -> QPixmap:
    """Render the icon at `size` logical pixels. `color` is #RRGGBB."""
    stroke = "1.75" if size <= 20 else "1.6"
    text = svg_source(name).replace("currentColor", color).replace('stroke-width="2"', f'stroke-width="{stroke}"')
    result = QPixmap(QSize(round(size * dpr), round(size * dpr)))
    result.setDevicePixelRatio(dpr)
    result.fill(Qt.GlobalColor.transparent)
    painter = QPainter(result)
    QSvgRenderer(QByteArray(text.encode())).render(painter, QRectF(0, 0, size, size))
    painter.end()
    return result


def draw_icon(painter: QPainter, name: str, color: QColor, x: float, y: float, size: int = 16) -> None:
    """Draw an icon with its top left corner at (x, y). When zoomed, it is rendered again instead of scaled."""
    zoom = max(0.5, round(painter.worldTransform().m11() * 4) / 4)
    dpr = painter.device().devicePixelRatioF()
    image = pixmap(name, color.name(), size, dpr * zoom)
    if zoom == 1.0:  # Align to device pixels, or the lines blur
        painter.drawPixmap(QRectF(round(x * dpr) / dpr, round(y * dpr) / dpr, size, size), image, QRectF(image.rect()))
        return
    painter.setRenderHint(QPainter.RenderHint.SmoothPixmapTransform)
    painter.drawPixmap(QRectF(x, y, size, size), image, QRectF(image.rect()))


ColorLookup = Callable[[str], QColor]


class _ThemedEngine(QIconEngine):
    def __init__(self, name: str, role: str, color: ColorLookup) -> None:
        super().__init__()
        self._name = name
        self._role = role
        self._color = color

    def paint(self, painter: QPainter, rect: QRect, mode: QIcon.Mode, state: QIcon.State) -> None:
        dpr = painter.device().devicePixelRatioF()
        side = min(rect.width(), rect.height())
        top_left = rect.topLeft() + (rect.bottomRight() - rect.topLeft() - QRect(0, 0, side, side).bottomRight()) / 2
        painter.drawPixmap(top_left, self._pixmap(side, mode, dpr))

    def pixmap(self, size: QSize, mode: QIcon.Mode, state: QIcon.State) -> QPixmap:
        return self._pixmap(min(size.width(), size.height()), mode, 1.0)

    def scaledPixmap(self, size: QSize, mode: QIcon.Mode, state: QIcon.State, scale: float) -> QPixmap:
        return self._pixmap(round(min(size.width(), size.height()) / scale), mode, scale)

    def _pixmap(self, side: int, mode: QIcon.Mode, dpr: float) -> QPixmap:
        role = "disabled" if mode == QIcon.Mode.Disabled else self._role
        return pixmap(self._name, self._color(role).name(), side, dpr)

    def clone(self) -> QIconEngine:
        return _create_engine(self._name, self._role, self._color)


# Qt owns each engine but not its Python wrapper, which would be garbage collected without a reference here. There is
# only one per icon and colour, so they are kept forever.
_engines: list[_ThemedEngine] = []


def _create_engine(name: str, role: str, color: ColorLookup) -> _ThemedEngine:
    engine = _ThemedEngine(name, role, color)
    _engines.append(engine)
    return engine


@cache
def themed_icon(name: str, role: str, color: ColorLookup) -> QIcon:
    """Return an icon that follows theme changes, by calling `color` for the role's colour at every paint."""
    return QIcon(_create_engine(name, role, color))
