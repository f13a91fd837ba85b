"""A diagram of a volume's sets, with one box per set and one slot per brick."""

import math

from PySide6.QtCore import QPointF, QRectF, Qt, Signal
from PySide6.QtGui import QHelpEvent, QMouseEvent, QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QToolTip, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.labels import (
    brick_set_badge,
    brick_set_health,
    brick_set_outlook_text,
    removal_badge,
)
from nasclustergui.subsystems.gluster.model import Brick, Peer, Volume, VolumeStatus
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import badge_width, draw_badge

_ALIGN_LEFT = Qt.AlignmentFlag.AlignVCenter
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight
_ELIDE_RIGHT = Qt.TextElideMode.ElideRight
GAP = 8
INSET = 12
BOX_SPACING = 12
MIN_SLOT_WIDTH = 118
SLOT_HEIGHT = 66
HEADER_HEIGHT = 34


class SetsDiagram(QWidget):
    """Paints the sets of a volume, wrapping them into more rows if they do not fit the width.

    Signals:
        brick_activated: Carries the `Brick` that was double-clicked.
    """

    brick_activated = Signal(object)

    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._volume: Volume | None = None
        self._stale = ""
        self._peers: tuple[Peer, ...] = ()
        self._slots: list[tuple[QRectF, Brick]] = []
        self._boxes: list[tuple[QRectF, int]] = []
        self.setAccessibleName(_("Volume sets"))

    def show_volume(self, volume: Volume, stale_label: str, peers: tuple[Peer, ...]) -> None:
        """Show the volume. `stale_label` is a text such as "Last seen 03:02:17" if the brick status is stale."""
        if (volume, stale_label, peers) != (self._volume, self._stale, self._peers):
            self._volume = volume
            self._stale = stale_label
            self._peers = peers
            self.setAccessibleDescription(self.describe())
            self._lay_out()

    def restyle(self) -> None:
        self._lay_out()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._lay_out()

    def describe(self) -> str:
        """Describe the whole diagram for screen readers."""
        if self._volume is None:
            return ""
        parts = []
        for number, brick_set in enumerate(self._volume.brick_sets):
            bricks = ", ".join(f"{brick.node_or_host} {self._brick_badge(brick, number).label}" for brick in brick_set)
            parts.append(_("Set {n}: {bricks}.").format(n=number + 1, bricks=bricks))
        return " ".join(parts)

    def _lay_out(self) -> None:
        self._boxes = []
        self._slots = []
        volume = self._volume
        width = self.width()
        height = theme.px(HEADER_HEIGHT + SLOT_HEIGHT) + INSET
        if volume is not None:
            if volume.set_size == 1:
                height = self._place_box(0, volume.bricks, QRectF(0, 0, width, 0))
            else:
                height = self._place_sets(volume, width)
        self.setMinimumHeight(height)
        self.update()

    def _place_sets(self, volume: Volume, width: int) -> int:
        preferred_width = volume.set_size * (theme.px(MIN_SLOT_WIDTH) + GAP) - GAP + 2 * INSET
        columns = max(1, min(len(volume.brick_sets), (width + BOX_SPACING) // (preferred_width + BOX_SPACING)))
        box_width = (width - (columns - 1) * BOX_SPACING) / columns
        bottom = y = 0
        for number, brick_set in enumerate(volume.brick_sets):
            column = number % columns
            if number and column == 0:
                y = bottom + BOX_SPACING
            bottom = self._place_box(number, brick_set, QRectF(column * (box_width + BOX_SPACING), y, box_width, 0))
        return bottom

    def _place_box(self, number: int, bricks: tuple[Brick, ...], area: QRectF) -> int:
        """Lay out one box and its slots, and return its bottom edge."""
        head = theme.px(HEADER_HEIGHT)
        slot_height = theme.px(SLOT_HEIGHT)
        fit = max(1, min(len(bricks), int((area.width() - 2 * INSET + GAP) // (theme.px(MIN_SLOT_WIDTH) + GAP))))
        row_count = math.ceil(len(bricks) / fit)
        columns = math.ceil(len(bricks) / row_count)  # fills the rows evenly
        slot_width = (area.width() - 2 * INSET - (columns - 1) * GAP) / columns
        bottom = area.y() + head
        for index, brick in enumerate(bricks):
            x = area.x() + INSET + (index % columns) * (slot_width + GAP)
            y = area.y() + head + (index // columns) * (slot_height + GAP)
            self._slots.append((QRectF(x, y, slot_width, slot_height), brick))
            bottom = y + slot_height
        self._boxes.append((QRectF(area.x(), area.y(), area.width(), bottom + INSET - area.y()), number))
        return round(bottom + INSET)

    def paintEvent(self, _event: QPaintEvent) -> None:
        if self._volume is None:
            return
        painter = QPainter(self)
        for rect, number in self._boxes:
            self._paint_box(painter, rect, number)
        size = self._volume.set_size
        for index, (rect, brick) in enumerate(self._slots):
            self._paint_slot(painter, rect, brick, self._brick_badge(brick, index // size))

    def _box_labels(self, number: int) -> tuple[str, str, str]:
        """Return a box's title, the text on its right, and its state."""
        volume = self._volume
        assert volume is not None
        if volume.set_size == 1:
            n = len(volume.bricks)
            return ngettext("{n} brick", "{n} bricks", n).format(n=n), _("any disk failure loses data"), "ok"
        title = _("Set {n}").format(n=number + 1)
        if volume.status is not VolumeStatus.STARTED:
            return title, "", "ok"
        health = brick_set_health(volume, number, self._peers)
        state = "ok" if self._stale else brick_set_badge(volume, health).state
        return title, self._stale or (brick_set_outlook_text(health) if not health.unknown_count else ""), state

    def _paint_box(self, painter: QPainter, rect: QRectF, number: int) -> None:
        title, caption, state = self._box_labels(number)
        degraded = state in ("critical", "warn")
        line = theme.state_color(state) if degraded else theme.role_color("line")
        theme.draw_round_rect(
            painter, rect, radius=8, fill=theme.role_color("inset"), border=line, border_width=1.5 if degraded else 1
        )
        top = QRectF(rect.x() + INSET, rect.y() + theme.px(6), rect.width() - 2 * INSET, theme.px(22))
        painter.setFont(theme.font("strong"))
        painter.setPen(theme.role_color("text"))
        painter.drawText(top, _ALIGN_LEFT, title)
        painter.setFont(theme.font("caption"))
        painter.setPen(theme.state_color(state) if degraded else theme.role_color("text_secondary"))
        available_width = int(top.width() - theme.text_width(title, "strong") - 12)
        painter.drawText(top, _ALIGN_RIGHT, painter.fontMetrics().elidedText(caption, _ELIDE_RIGHT, available_width))

    def _brick_badge(self, brick: Brick, number: int) -> StatusBadge:
        """Return a slot's badge: the brick's status, or its role in a heal."""
        volume = self._volume
        assert volume is not None
        running = volume.status is VolumeStatus.STARTED
        badge = brick_badge(brick, running)
        if self._stale and running:
            return StatusBadge("stale", self._stale)
        if badge.state == "ok" and (removal := removal_badge(volume, brick)) is not None:
            return removal
        is_heal_source = bool(brick.heal_pending) and bool(brick_set_health(volume, number, self._peers).offline_nodes)
        return StatusBadge("ok", _("Source")) if badge.state == "ok" and is_heal_source else badge

    def _paint_slot(self, painter: QPainter, rect: QRectF, brick: Brick, badge: StatusBadge) -> None:
        is_critical = badge.state == "critical"
        fill, line = (
            (theme.state_tint("critical"), theme.state_color("critical"))
            if is_critical
            else (theme.role_color("surface"), theme.role_color("line"))
        )
        theme.draw_round_rect(painter, rect, radius=6, fill=fill, border=line)
        if badge.state == "stale":
            theme.draw_hatch(
                painter, QRectF(rect.x() + 1, rect.bottom() - 5, rect.width() - 2, 4), theme.role_color("unknown"), 4
            )
        top = QRectF(rect.x() + 10, rect.y() + theme.px(6), rect.width() - 20, theme.px(20))
        disk_name = _("arbiter") if brick.arbiter else disk_short_name(brick)
        painter.setFont(theme.font("mono"))
        painter.setPen(theme.role_color("text_muted"))
        disk_name_width = theme.text_width(disk_name, "mono")
        painter.drawText(top, _ALIGN_RIGHT, disk_name)
        painter.setFont(theme.font("strong"))
        painter.setPen(theme.role_color("text_muted" if badge.state == "stale" else "text"))
        available_width = int(top.width() - disk_name_width - 6)
        painter.drawText(
            top, _ALIGN_LEFT, painter.fontMetrics().elidedText(brick.node_or_host, _ELIDE_RIGHT, available_width)
        )
        draw_badge(
            painter,
            x=rect.x() + 4,
            center_y=rect.y() + theme.px(46),
            state=badge.state,
            label=badge.label,
            tinted_background=False,
        )
        self._paint_backlog(painter, rect, brick, badge)

    def _paint_backlog(self, painter: QPainter, rect: QRectF, brick: Brick, badge: StatusBadge) -> None:
        if not brick.heal_pending:
            return
        text = ngettext("{n} file", "{n} files", brick.heal_pending).format(n=format_count(brick.heal_pending))
        line = QRectF(rect.x() + 10, rect.y() + theme.px(36), rect.width() - 20, theme.px(20))
        available_width = line.width() - badge_width(badge.label)
        if theme.text_width(text, "caption", tabular_digits=True) <= available_width:
            painter.setFont(theme.font("caption", tabular_digits=True))
            painter.setPen(theme.role_color("text_secondary"))
            painter.drawText(line, _ALIGN_RIGHT, text)

    def _brick_at(self, point: QPointF) -> Brick | None:
        return next((brick for rect, brick in self._slots if rect.contains(point)), None)

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        if event.button() == Qt.MouseButton.LeftButton and (brick := self._brick_at(event.position())) is not None:
            self.brick_activated.emit(brick)

    def event(self, event: object) -> bool:
        if isinstance(event, QHelpEvent):
            brick = self._brick_at(QPointF(event.pos()))
            if brick is None:
                QToolTip.hideText()
            else:
                QToolTip.showText(event.globalPos(), self._tooltip(brick), self)
            return True
        return super().event(event)  # type: ignore[arg-type]

    @staticmethod
    def _tooltip(brick: Brick) -> str:
        if not brick.heal_pending:
            return brick.name
        n = brick.heal_pending
        text = ngettext("{brick}: {n} file pending heal", "{brick}: {n} files pending heal", n)
        return text.format(brick=brick.name, n=format_count(n))


def disk_short_name(brick: Brick) -> str:
    """Return a short name for the brick's disk: its parent directory, or else its device."""
    parts = [part for part in brick.path.split("/") if part]
    return parts[-2] if len(parts) > 1 else brick.device.rsplit("/", 1)[-1] or "/".join(parts)
