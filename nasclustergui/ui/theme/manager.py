"""The active theme: colours, fonts and sizes. All painting code looks them up here at paint time.

Switching the theme repaints every widget. A widget that stores something derived from the theme, such as a palette,
font or fixed height, has a `restyle()` method, which is called at every switch.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache
from typing import cast

from PySide6.QtCore import QPointF, QRect, QRectF, Qt
from PySide6.QtGui import QColor, QFont, QFontDatabase, QFontMetricsF, QIcon, QPainter, QPainterPath, QPalette, QPen
from PySide6.QtWidgets import QApplication, QToolTip, QWidget

from nasclustergui.core.resources import bundled_path
from nasclustergui.ui.theme import tokens
from nasclustergui.ui.theme.icons import draw_icon as draw_icon
from nasclustergui.ui.theme.icons import themed_icon
from nasclustergui.ui.theme.states import STATE_ICON_AND_COLOR as STATE_ICON_AND_COLOR
from nasclustergui.ui.theme.states import STATE_SORT_RANK as STATE_SORT_RANK
from nasclustergui.ui.theme.tokens import RADIUS as RADIUS

SYSTEM = "system"
TEXT_SCALES = (0.9, 1.0, 1.1, 1.25, 1.5, 1.75, 2.0)
_TABULAR = QFont.Tag("tnum")
_LIGATURES = QFont.Tag("calt")
_PaletteRole = QPalette.ColorRole
_FUSION_PALETTE_ROLES = {
    "surface": (_PaletteRole.Window, _PaletteRole.Base, _PaletteRole.Button),
    "inset": (_PaletteRole.AlternateBase,),
    "raised": (_PaletteRole.Light, _PaletteRole.ToolTipBase),
    "selected": (_PaletteRole.Highlight,),
    "line": (_PaletteRole.Midlight, _PaletteRole.Mid),
    "control": (_PaletteRole.Dark, _PaletteRole.Shadow),
    "text": (
        _PaletteRole.WindowText,
        _PaletteRole.Text,
        _PaletteRole.ButtonText,
        _PaletteRole.HighlightedText,
        _PaletteRole.ToolTipText,
    ),
    "text_muted": (_PaletteRole.PlaceholderText,),
    "accent": (_PaletteRole.Accent,),
    "accent_text": (_PaletteRole.Link, _PaletteRole.LinkVisited),
    "critical": (_PaletteRole.BrightText,),
}


@dataclass
class _ActiveTheme:
    name: str = "light"
    requested: str = "light"
    scale: float = 1.0
    reduce_motion: bool = False


_active = _ActiveTheme()
_colors: dict[str, QColor] = {}


def theme_name() -> str:
    """Return "light", "dark", "contrast-light" or "contrast-dark"."""
    return _active.name


def is_dark() -> bool:
    return _active.name.endswith("dark")


def is_high_contrast() -> bool:
    """Return whether a high-contrast theme is active, which uses outlines instead of tints."""
    return _active.name.startswith("contrast")


def text_scale_factor() -> float:
    """Return the user's text size factor, within the range of `TEXT_SCALES`."""
    return _active.scale


def role_color(role: str) -> QColor:
    """Return the colour of a role. The QColor is shared, so copy it before changing it."""
    result = _colors.get(role)
    if result is None:
        result = _colors[role] = QColor(tokens.THEMES[_active.name][role])
    return result


def state_color(state: str) -> QColor:
    """Return the colour of a state's icon and text."""
    return role_color(STATE_ICON_AND_COLOR[state][1])


def state_tint(state: str) -> QColor:
    """Return the background tint of a state's badge."""
    return role_color(tint_role(state))


def tint_role(state: str) -> str:
    """Return the colour role of a state's background tint."""
    role = STATE_ICON_AND_COLOR[state][1]
    return "selected" if role == "accent_text" else role + "_bg"


def series_color(index: int) -> QColor:
    """Return the colour of a chart series, cycling through the palette."""
    colors = tokens.SERIES_COLORS["dark" if is_dark() else "light"]
    return QColor(colors[index % len(colors)])


@lru_cache(maxsize=2)
def load_font(family: str) -> None:
    """Register a bundled font with Qt. Requires a QApplication."""
    for path in sorted(bundled_path("fonts").glob(f"{family}_*.ttf")):
        if QFontDatabase.addApplicationFont(str(path)) < 0:
            raise FileNotFoundError(path)


@lru_cache(maxsize=64)
def font(style: str = "body", tabular_digits: bool = False) -> QFont:
    """Return a font from `tokens.FONT_STYLES` in the user's text size. It is shared, so copy it before changing it.

    Use `tabular_digits` only for numbers in columns, because they also widen hyphens.
    """
    pixels, weight = tokens.FONT_STYLES[style]
    mono = style == "mono"
    if mono:  # Loaded on demand, because the first window has no monospaced text
        load_font("JetBrainsMono")
    result = QFont(tokens.MONO if mono else tokens.SANS)
    result.setPixelSize(px(pixels))
    result.setWeight(QFont.Weight(weight))
    if mono:
        result.setFeature(_LIGATURES, 0)  # Show commands exactly as they are typed
    elif tabular_digits:
        result.setFeature(_TABULAR, 1)
    result.setHintingPreference(QFont.HintingPreference.PreferNoHinting)
    return result


@lru_cache(maxsize=64)
def font_metrics(style: str = "body", tabular_digits: bool = False) -> QFontMetricsF:
    """Return the font metrics of a style, in logical pixels."""
    return QFontMetricsF(font(style, tabular_digits))


@lru_cache(maxsize=4096)
def text_width(text: str, style: str = "body", tabular_digits: bool = False) -> int:
    """Return the width of one line of text, rounded up."""
    return int(font_metrics(style, tabular_digits).horizontalAdvance(text)) + 1


def px(value: float) -> int:
    """Scale a length in pixels by the user's text size."""
    return round(value * _active.scale)


def size(token: str) -> int:
    """Return a length from `tokens.SIZES`, scaled by the text size (except "band", the environment stripe)."""
    value = tokens.SIZES[token]
    return value if token == "band" else px(value)


_ANTIALIASING = QPainter.RenderHint.Antialiasing
_NO_BRUSH = Qt.BrushStyle.NoBrush
_NO_PEN = Qt.PenStyle.NoPen


def draw_round_rect(
    painter: QPainter,
    rect: QRectF,
    radius: float,
    fill: QColor | None,
    border: QColor | None = None,
    border_width: float = 1.0,
) -> None:
    """Draw a rounded rectangle. The outline lies inside `rect`, so that 1 px lines stay crisp."""
    painter.setRenderHint(_ANTIALIASING)
    painter.setBrush(fill if fill is not None else _NO_BRUSH)
    if border is None:
        painter.setPen(_NO_PEN)
    else:
        painter.setPen(QPen(border, border_width))
        rect = rect.adjusted(border_width / 2, border_width / 2, -border_width / 2, -border_width / 2)
    painter.drawRoundedRect(rect, radius, radius)


def draw_hatch(painter: QPainter, rect: QRectF, color: QColor, step: int = 6) -> None:
    """Draw diagonal hatching, which marks stale values and missing data."""
    painter.save()
    painter.setRenderHint(_ANTIALIASING)
    path = QPainterPath()
    path.addRoundedRect(rect, 3, 3)
    painter.setClipPath(path, Qt.ClipOperation.IntersectClip)
    painter.setPen(QPen(color, 1))
    x = rect.left() - rect.height()
    while x < rect.right():
        painter.drawLine(QPointF(x, rect.bottom()), QPointF(x + rect.height(), rect.top()))
        x += step
    painter.restore()


def draw_text(
    painter: QPainter,
    rect: QRectF | QRect,
    text: str,
    style: str = "body",
    color_role: str = "text",
    align: int = Qt.AlignmentFlag.AlignVCenter,
    elide: bool = False,
) -> None:
    """Draw text in a font style and colour role. With `elide`, it is shortened with "…" to fit on one line."""
    painter.setFont(font(style))
    painter.setPen(role_color(color_role))
    if elide:
        text = painter.fontMetrics().elidedText(text, Qt.TextElideMode.ElideRight, int(rect.width()))
    painter.drawText(QRectF(rect), align, text)


def animations_enabled() -> bool:
    """Return False if the user has turned on "reduce motion"."""
    return not _active.reduce_motion


def icon(icon_name: str, role: str = "text_secondary") -> QIcon:
    """Return a QIcon for actions, menus and combo boxes that follows theme changes by itself."""
    return themed_icon(icon_name, role, role_color)


def apply_theme(theme: str, text_scale: float = 1.0, reduce_motion: bool = False) -> None:
    """Switch to a theme from `tokens.THEMES`, or to "system" to follow the desktop, and repaint everything.

    `text_scale` is clamped to the range of `TEXT_SCALES`.
    """
    resolved = system_theme() if theme == SYSTEM else theme
    _active.name = resolved
    _active.requested = theme
    _active.scale = min(max(text_scale, TEXT_SCALES[0]), TEXT_SCALES[-1])
    _active.reduce_motion = reduce_motion
    _colors.clear()
    for cached_function in (font, font_metrics, text_width):
        cached_function.cache_clear()
    app = QApplication.instance()
    if isinstance(app, QApplication):
        app.setPalette(_palette())
        app.setFont(font())
        QToolTip.setPalette(_palette())
        QToolTip.setFont(font("caption"))
        _restyle_widgets()


def system_theme() -> str:
    """Return the theme that the desktop prefers, or "light" if Qt does not report one."""
    hints = QApplication.styleHints()
    dark = hints.colorScheme() == Qt.ColorScheme.Dark
    contrast = hints.accessibility().contrastPreference() == Qt.ContrastPreference.HighContrast
    return ("contrast-" if contrast else "") + ("dark" if dark else "light")


def reapply_theme() -> None:
    """Apply the current settings again, after the desktop's theme has changed or the application was created."""
    apply_theme(_active.requested, _active.scale, _active.reduce_motion)


def step_text_scale(direction: int) -> float:
    """Apply and return the next larger (1) or smaller (-1) of `TEXT_SCALES`, or the normal scale (0)."""
    further = [scale for scale in TEXT_SCALES if (scale - _active.scale) * direction > 0]
    scale = min(further, key=lambda scale: abs(scale - _active.scale), default=_active.scale) if direction else 1.0
    apply_theme(_active.requested, scale, _active.reduce_motion)
    return scale


def _restyle_widgets() -> None:
    for widget in QApplication.allWidgets():
        restyle = getattr(widget, "restyle", None)
        if restyle is not None:
            cast(Callable[[], None], restyle)()
        widget.updateGeometry()
        widget.update()


def set_colors(widget: QWidget, **roles: str) -> None:
    """Set a widget's palette colours from theme roles: `set_colors(label, WindowText="text_secondary")`."""
    palette = widget.palette()
    for role, token in roles.items():
        palette.setColor(QPalette.ColorRole[role], role_color(token))
    widget.setPalette(palette)


def _palette() -> QPalette:
    palette = QPalette()
    for token, roles in _FUSION_PALETTE_ROLES.items():
        for role in roles:
            palette.setColor(role, role_color(token))
    for role in (_PaletteRole.Text, _PaletteRole.WindowText, _PaletteRole.ButtonText):
        palette.setColor(QPalette.ColorGroup.Disabled, role, role_color("disabled"))
    return palette
