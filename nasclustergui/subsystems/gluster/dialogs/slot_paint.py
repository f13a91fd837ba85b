"""Painting of the set editor's boxes, slots and dragged disks."""

from PySide6.QtCore import QMimeData, QRectF, Qt
from PySide6.QtGui import QPainter, QPen
from PySide6.QtWidgets import QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size, format_size_pair
from nasclustergui.subsystems.gluster.dialogs.assessment import LayoutNote
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_focus_ring, draw_line_icon
from nasclustergui.ui.widgets import drag_and_drop
from nasclustergui.ui.widgets.parts import badge_width, draw_badge

_ALIGN_LEFT = Qt.AlignmentFlag.AlignVCenter
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight
Elide = Qt.TextElideMode
_ELIDE_RIGHT = Elide.ElideRight
_ELIDE_MIDDLE = Elide.ElideMiddle
DISK_MIME_TYPE = "application/x-nasclustergui-disk"
_ICON_ROLES = {"text": "text_secondary", "text_secondary": "text_muted"}  # the icon colour for each text colour


def format_disk_space(disk: Disk) -> str:
    """Format a disk's space as "8.0 TiB", or as "3.5 of 8.0 TiB free" if it is partly used."""
    if disk.free >= 0.9 * disk.size:
        return format_size(disk.free)
    free, total = format_size_pair(disk.free, disk.size)
    return _("{free} of {total} free").format(free=free, total=total)


def draw_box(painter: QPainter, rect: QRectF, title: str, note: LayoutNote, capacity_text: str) -> None:
    theme.draw_round_rect(painter, rect, radius=8, fill=theme.role_color("inset"), border=theme.role_color("line"))
    line = QRectF(rect.x() + 12, rect.y() + theme.px(8), rect.width() - 24, theme.px(22))
    _draw_text(painter, rect=line, text=title, style="strong", role="text")
    x = line.x() + theme.text_width(title, "strong") + 8
    draw_badge(
        painter,
        x,
        center_y=line.center().y() + 0.5,
        state=note.state,
        label=note.text,
        tinted_background=note.state not in ("ok", "info"),
    )
    _draw_text(
        painter,
        rect=line.adjusted(x + badge_width(note.text) + 12 - line.x(), 0, 0, 0),
        text=capacity_text,
        style="caption",
        role="text_muted",
        align=_ALIGN_RIGHT,
    )


def draw_disk(painter: QPainter, rect: QRectF, disk: Disk, arbiter: bool, hovered_remove_rect: QRectF | None) -> None:
    theme.draw_round_rect(painter, rect, radius=6, fill=theme.role_color("surface"), border=theme.role_color("control"))
    _draw_title(
        painter,
        rect=rect.adjusted(0, 0, -28, 0),
        icon="hard-drive",
        text=f"{disk.node}  {disk.label}",
        role="text",
        style="strong",
        elide=_ELIDE_MIDDLE,
    )
    side = theme.px(24)
    cross = QRectF(rect.right() - side - 5, rect.y() + 5, side, side)
    if hovered_remove_rect is not None:
        theme.draw_round_rect(painter, cross, 6, theme.role_color("hover"))
    center = cross.center()
    glyph = theme.px(14)
    theme.draw_icon(
        painter,
        name="x",
        color=theme.role_color("text_muted"),
        x=center.x() - glyph / 2,
        y=center.y() - glyph / 2,
        size=glyph,
    )
    parts = [disk.rack, _("arbiter") if arbiter else format_disk_space(disk)]
    _draw_caption(painter, rect, " · ".join(part for part in parts if part))


def draw_existing_brick(painter: QPainter, rect: QRectF, disk: Disk) -> None:
    theme.draw_round_rect(painter, rect, radius=6, fill=theme.role_color("inset"), border=theme.role_color("line"))
    _draw_title(painter, rect, "hard-drive", f"{disk.node}  {disk.label}")
    _draw_caption(painter, rect, _("existing brick"))


def draw_empty_slot(painter: QPainter, rect: QRectF, text: str, caption: str) -> None:
    _draw_dashed_frame(painter, rect, 6)
    _draw_title(painter, rect, "plus", text)
    _draw_caption(painter, rect, caption)


def draw_new_set_area(painter: QPainter, rect: QRectF, text: str) -> None:
    _draw_dashed_frame(painter, rect, 8)
    icon = theme.px(16)
    draw_line_icon(painter, "plus", "text_muted", x=rect.x() + 14, line=rect, size=icon)
    _draw_text(painter, rect=rect.adjusted(22 + icon, 0, -12, 0), text=text, style="medium", role="text_secondary")


def draw_focus_frame(painter: QPainter, rect: QRectF) -> None:
    draw_focus_ring(painter, rect.adjusted(-3, -3, 3, 3), radius=8)


def _draw_dashed_frame(painter: QPainter, rect: QRectF, radius: float) -> None:
    painter.setRenderHint(QPainter.RenderHint.Antialiasing)
    painter.setPen(QPen(theme.role_color("control"), 1, Qt.PenStyle.DashLine))
    painter.setBrush(Qt.BrushStyle.NoBrush)
    painter.drawRoundedRect(rect.adjusted(0.5, 0.5, -0.5, -0.5), radius, radius)


def _draw_title(
    painter: QPainter,
    rect: QRectF,
    icon: str,
    text: str,
    role: str = "text_secondary",
    style: str = "medium",
    elide: Elide = _ELIDE_RIGHT,
) -> None:
    side = theme.px(16)
    line = QRectF(rect.x() + 10, rect.y() + theme.px(7), rect.width() - 18, theme.px(22))
    draw_line_icon(painter, icon, _ICON_ROLES[role], x=line.x(), line=line, size=side)
    _draw_text(painter, rect=line.adjusted(side + 6, 0, 0, 0), text=text, style=style, role=role, elide=elide)


def _draw_caption(painter: QPainter, rect: QRectF, text: str) -> None:
    line = QRectF(rect.x() + 12, rect.bottom() - theme.px(28), rect.width() - 20, theme.px(20))
    _draw_text(painter, rect=line, text=text, style="caption", role="text_muted")


def _draw_text(
    painter: QPainter,
    rect: QRectF,
    text: str,
    style: str,
    role: str,
    align: Qt.AlignmentFlag = _ALIGN_LEFT,
    elide: Elide = _ELIDE_RIGHT,
) -> None:
    painter.setFont(theme.font(style))
    painter.setPen(theme.role_color(role))
    painter.drawText(rect, align, painter.fontMetrics().elidedText(text, elide, int(rect.width())))


def disk_mime_data(disk: Disk) -> QMimeData:
    """Return the drag data for a disk."""
    return drag_and_drop.drag_data(DISK_MIME_TYPE, disk.key)


def dragged_disk_key(data: QMimeData) -> str:
    """Return the key of the dragged disk, or "" if something else is being dragged."""
    return drag_and_drop.dragged_key(DISK_MIME_TYPE, data)


def start_drag(source: QWidget, disk: Disk) -> None:
    drag_and_drop.start_drag(source, disk_mime_data(disk), f"{disk.node}  {disk.label}", format_size(disk.free))
