"""Drag and drop helpers: the MIME data, the chip under the pointer, and the highlight of a drop target."""

from PySide6.QtCore import QMimeData, QPoint, QRectF, Qt
from PySide6.QtGui import QColor, QDrag, QPainter, QPixmap
from PySide6.QtWidgets import QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_box, draw_line_icon

SHADOW = 4
_HINT_TOP = 7
_HINT_HEIGHT = 22
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight


def drag_data(mime_type: str, key: str) -> QMimeData:
    """Build the MIME data for dragging the item with this key."""
    data = QMimeData()
    data.setData(mime_type, key.encode())
    return data


def dragged_key(mime_type: str, data: QMimeData) -> str:
    """Return the key of the dragged item, or "" if the data is of another type."""
    return bytes(data.data(mime_type).data()).decode(errors="replace") if data.hasFormat(mime_type) else ""


def start_drag(source: QWidget, data: QMimeData, name: str, amount: str = "") -> Qt.DropAction:
    """Run the drag until the item is dropped. Like every Qt drag, it blocks in a nested event loop."""
    drag = QDrag(source)
    drag.setMimeData(data)
    drag.setPixmap(drag_pixmap(name, amount, source.devicePixelRatioF()))
    drag.setHotSpot(-drag_pixmap_offset())
    return drag.exec(Qt.DropAction.MoveAction)


def drag_pixmap_offset() -> QPoint:
    """Return the chip's position relative to the pointer: so far below it that it never covers the target's hint."""
    return QPoint(0, theme.px(_HINT_TOP) + theme.px(_HINT_HEIGHT))


def drop_hint_rect(target: QRectF) -> QRectF:
    """Return the line of a drop target that says what a drop would do."""
    height = theme.px(_HINT_HEIGHT)
    top = min(theme.px(_HINT_TOP), (target.height() - height) / 2)
    return QRectF(target.x() + 10, target.y() + top, target.width() - 18, height)


def drag_pixmap(name: str, amount: str, dpr: float) -> QPixmap:
    """Render the chip that follows the pointer. It is the only element in the application with a shadow."""
    width = theme.px(28) + theme.text_width(name, "strong") + 12
    width += 16 + theme.text_width(amount, "caption") if amount else 0
    height = theme.px(36)
    pixmap = QPixmap(round((width + 2 * SHADOW) * dpr), round((height + 2 * SHADOW) * dpr))
    pixmap.setDevicePixelRatio(dpr)
    pixmap.fill(Qt.GlobalColor.transparent)
    painter = QPainter(pixmap)
    painter.setRenderHint(QPainter.RenderHint.Antialiasing)
    body = QRectF(SHADOW, SHADOW - 2, width, height)
    shadow = QColor(theme.role_color("text"))
    shadow.setAlpha(46)
    theme.draw_round_rect(painter, body.translated(0, 3).adjusted(-1, -1, 1, 1), 8, shadow)
    draw_box(painter, body, radius=6, fill="raised", border="accent", border_width=1.5)
    draw_line_icon(painter, "grip-vertical", "text_muted", x=body.x() + 8, line=body, size=16)
    theme.draw_text(painter, body.adjusted(theme.px(28), 0, 0, 0), name, "strong")
    theme.draw_text(
        painter,
        rect=body.adjusted(0, 0, -12, 0),
        text=amount,
        style="caption",
        color_role="text_muted",
        align=_ALIGN_RIGHT,
    )
    painter.end()
    return pixmap


def draw_drop_target(painter: QPainter, rect: QRectF, state: str, text: str) -> None:
    """Highlight a drop target as accepting ("info"), accepting with a warning ("warn") or refusing ("critical")."""
    icon, fill, line, role = {
        "info": ("plus", "selected", "accent", "accent_text"),
        "warn": ("triangle-alert", "warn_bg", "warn", "warn"),
        "critical": ("octagon-x", "critical_bg", "critical", "critical"),
    }[state]
    draw_box(painter, rect, radius=6, fill=fill, border=line, border_width=2)
    icon_size = theme.px(16)
    line_rect = drop_hint_rect(rect)
    draw_line_icon(painter, icon, role, x=line_rect.x(), line=line_rect, size=icon_size)
    theme.draw_text(
        painter, rect=line_rect.adjusted(icon_size + 6, 0, 0, 0), text=text, style="medium", color_role=role, elide=True
    )
