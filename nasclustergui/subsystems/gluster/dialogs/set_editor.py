"""The editor in which disks are assigned to the slots of sets, by drag and drop or by keyboard."""

from collections.abc import Iterable

from PySide6.QtCore import QEvent, QPointF, QRectF, Qt, Signal
from PySide6.QtGui import (
    QDragEnterEvent,
    QDragLeaveEvent,
    QDragMoveEvent,
    QDropEvent,
    QHelpEvent,
    QKeyEvent,
    QMouseEvent,
    QPainter,
    QPaintEvent,
    QResizeEvent,
)
from PySide6.QtWidgets import QApplication, QToolTip, QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.subsystems.gluster.dialogs.assessment import brick_set_badge, drop_hint
from nasclustergui.subsystems.gluster.dialogs.draft import LayoutDraft, SlotPosition
from nasclustergui.subsystems.gluster.dialogs.slot_geometry import SetBox, SlotGeometry, lay_out
from nasclustergui.ui.widgets.drag_and_drop import draw_drop_target

_LEFT_BUTTON = Qt.MouseButton.LeftButton


class BrickSetEditor(QWidget):
    """Displays and edits a `LayoutDraft`.

    Signals:
        changed: The draft was edited here.
        disk_requested: Enter was pressed on the empty slot at this `SlotPosition`, asking for the disk selected in the
            list.
        disk_rejected: The reason why a dropped disk was rejected.
        current_slot_changed: The QRectF to scroll into view.
    """

    changed = Signal()
    disk_requested = Signal(object)
    disk_rejected = Signal(str)
    current_slot_changed = Signal(object)

    def __init__(self, draft: LayoutDraft) -> None:
        super().__init__()
        self.draft = draft
        self.current_slot = SlotPosition(0, 0)
        self._disks: dict[str, Disk] = {}
        self._dragged: Disk | None = None
        self._drop_target: SlotPosition | None = None
        self._hover: SlotPosition | None = None
        self._pressed: tuple[QPointF, SlotPosition] | None = None
        self.slot_geometry = lay_out(draft, width=600)
        self.setAcceptDrops(True)
        self.setMouseTracking(True)
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.setAccessibleName(_("Volume sets"))

    def set_disks(self, disks: Iterable[Disk]) -> None:
        self._disks = {disk.key: disk for disk in disks}

    def refresh(self) -> None:
        self.slot_geometry = lay_out(self.draft, max(200, self.width()))
        self.setMinimumHeight(self.slot_geometry.height)
        if self.current_slot not in self._positions():
            self.current_slot = self._positions()[-1]
        self._update_accessible_description()
        self.update()

    def restyle(self) -> None:
        self.refresh()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self.refresh()

    def slot_rect(self, position: SlotPosition) -> QRectF:
        """Return the slot's rectangle in widget coordinates, or an empty one if there is no such slot."""
        return self.slot_geometry.rect_of(position) or QRectF()

    def _positions(self) -> list[SlotPosition]:
        start = [SlotPosition(len(self.draft.sets), 0)] if self.slot_geometry.new_set_area is not None else []
        return [slot.position for slot in self.slot_geometry.slots] + start

    def _removable_disk_at(self, position: SlotPosition) -> Disk | None:
        """Return the disk in the slot, unless it is fixed."""
        return None if self.draft.holds_existing_brick(position) else self.draft.disk_at(position)

    def _position_at(self, point: QPointF) -> SlotPosition | None:
        return self.slot_geometry.position_at(point, self.draft)

    # ---- Drag and drop

    def _dragged_disk(self, event: QDropEvent) -> Disk | None:
        return self._disks.get(slot_paint.dragged_disk_key(event.mimeData()))

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        self._dragged = self._dragged_disk(event)
        if self._dragged is not None:
            event.acceptProposedAction()

    def dragMoveEvent(self, event: QDragMoveEvent) -> None:
        position = self._position_at(event.position())
        if position != self._drop_target:
            self._drop_target = position
            self.update()
        if self._dragged is None or position is None or self.draft.rejection_reason(self._dragged, position):
            event.ignore()
        else:
            event.acceptProposedAction()

    def dragLeaveEvent(self, _event: QDragLeaveEvent) -> None:
        self._end_drag()

    def dropEvent(self, event: QDropEvent) -> None:
        disk = self._dragged_disk(event)
        position = self._position_at(event.position())
        self._end_drag()
        if disk is not None and position is not None and self.assign(disk, position):
            event.acceptProposedAction()
        else:
            event.ignore()

    def _end_drag(self) -> None:
        self._dragged = self._drop_target = None
        self.update()

    def assign(self, disk: Disk, position: SlotPosition) -> bool:
        """Assign the disk and emit `changed`. Return False if it was rejected."""
        reason = self.draft.rejection_reason(disk, position)
        if reason:
            self.disk_rejected.emit(_("{node} {disk}: {reason}").format(node=disk.node, disk=disk.label, reason=reason))
            return False
        self.draft.assign(disk, position)
        self.current_slot = self.draft.position_of(disk) or position
        self._emit_changed()
        return True

    def remove(self, position: SlotPosition) -> None:
        if self._removable_disk_at(position) is not None:
            self.draft.clear_slot(position)
            self._emit_changed()

    def _emit_changed(self) -> None:
        self.refresh()
        self.changed.emit()

    # ---- Mouse

    def mousePressEvent(self, event: QMouseEvent) -> None:
        position = self._position_at(event.position())
        if event.button() != _LEFT_BUTTON or position is None:
            return
        self.current_slot = position
        if self._remove_button_at(event.position()) == position:
            self.remove(position)
        elif self._removable_disk_at(position) is not None:
            self._pressed = (event.position(), position)
        self._update_accessible_description()
        self.update()

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        if self._pressed is not None and event.buttons() & _LEFT_BUTTON:
            start, position = self._pressed
            if (event.position() - start).manhattanLength() >= QApplication.startDragDistance():
                self._pressed = None
                disk = self.draft.disk_at(position)
                if disk is not None:
                    slot_paint.start_drag(self, disk)
            return
        hover = self._remove_button_at(event.position())
        if hover != self._hover:
            self._hover = hover
            self.update()

    def mouseReleaseEvent(self, _event: QMouseEvent) -> None:
        self._pressed = None

    def _remove_button_at(self, point: QPointF) -> SlotPosition | None:
        removable = (slot for slot in self.slot_geometry.slots if self._removable_disk_at(slot.position) is not None)
        return next((slot.position for slot in removable if slot.remove_rect.contains(point)), None)

    def event(self, event: QEvent) -> bool:
        if not isinstance(event, QHelpEvent):
            return super().event(event)
        point = QPointF(event.pos())
        position = self._position_at(point)
        if position is None:
            QToolTip.hideText()
        else:
            text = _("Remove this disk") if self._remove_button_at(point) == position else self.describe_slot(position)
            QToolTip.showText(event.globalPos(), text, self)
        return True

    # ---- Keyboard

    def keyPressEvent(self, event: QKeyEvent) -> None:
        positions = self._positions()
        key = event.key()
        if key in (Qt.Key.Key_Right, Qt.Key.Key_Left):
            step = 1 if key == Qt.Key.Key_Right else -1
            self._move_to(positions[min(max(positions.index(self.current_slot) + step, 0), len(positions) - 1)])
        elif key in (Qt.Key.Key_Down, Qt.Key.Key_Up):
            self._move_to(self._neighbour(down=key == Qt.Key.Key_Down))
        elif key in (Qt.Key.Key_Delete, Qt.Key.Key_Backspace):
            self.remove(self.current_slot)
        elif key in (Qt.Key.Key_Return, Qt.Key.Key_Enter, Qt.Key.Key_Space) and not self.draft.disk_at(
            self.current_slot
        ):
            self.disk_requested.emit(self.current_slot)
        else:
            super().keyPressEvent(event)

    def _neighbour(self, down: bool) -> SlotPosition:
        current_rect = self.slot_rect(self.current_slot)
        rects = {position: self.slot_rect(position) for position in self._positions()}
        beyond = {
            candidate: r
            for candidate, r in rects.items()
            if (r.y() > current_rect.bottom() - 1 if down else r.bottom() < current_rect.y() + 1)
        }

        def distance(position: SlotPosition) -> tuple[float, float]:
            rect = beyond[position]
            return abs(rect.y() - current_rect.y()), abs(rect.center().x() - current_rect.center().x())

        return min(beyond, key=distance, default=self.current_slot)

    def _move_to(self, position: SlotPosition) -> None:
        self.current_slot = position
        self._update_accessible_description()
        self.current_slot_changed.emit(self.slot_rect(position))
        self.update()

    # ---- Descriptions

    def _update_accessible_description(self) -> None:
        self.setAccessibleDescription(self.describe_slot(self.current_slot))

    def describe_slot(self, position: SlotPosition) -> str:
        """Describe a slot for tooltips and screen readers."""
        disk = self.draft.disk_at(position)
        slot = position.slot + 1
        number = self.draft.first_set_number + position.set_index
        if position.set_index >= len(self.draft.sets):
            return self._new_set_text()
        if disk is None:
            return _("Set {set}, slot {slot}: empty").format(set=number, slot=slot)
        text = _("Set {set}, slot {slot}: {disk} in {node}, {space}")
        name = disk.device or disk.label
        space = slot_paint.format_disk_space(disk)
        return text.format(set=number, slot=slot, disk=name, node=disk.node, space=space)

    def _new_set_text(self) -> str:
        number = self.draft.first_set_number + len(self.draft.sets)
        return _("Drop a disk here to start set {set}: more space, same redundancy").format(set=number)

    def _capacity_text(self, number: int) -> str:
        if self.draft.shape.bricks_per_set == 1:
            return _("{size} usable").format(size=format_size(self.draft.usable_bytes()))
        if not self.draft.disks_in_set(number):
            return ""
        text = _("{size} usable") if number in self.draft.complete_set_indices() else _("{size} when complete")
        return text.format(size=format_size(self.draft.usable_bytes_of_set(number)))

    # ---- Painting

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        painter.setRenderHint(QPainter.RenderHint.Antialiasing)
        for box in self.slot_geometry.boxes:
            self._paint_box(painter, box)
        new_set_area = self.slot_geometry.new_set_area
        if new_set_area is not None:
            self._paint_new_set_area(painter, new_set_area)
        if self.hasFocus() and self._dragged is None:
            rect = self.slot_geometry.rect_of(self.current_slot)
            if rect is not None:
                slot_paint.draw_focus_frame(painter, rect.adjusted(3, 3, -3, -3) if rect == new_set_area else rect)

    def _paint_box(self, painter: QPainter, box: SetBox) -> None:
        title = _("Set {n}").format(n=self.draft.first_set_number + box.set_index)
        note = brick_set_badge(self.draft, box.set_index)
        if self.draft.shape.bricks_per_set == 1:
            n = len(list(self.draft.assignments()))
            title = ngettext("{n} brick", "{n} bricks", n).format(n=n)
        slot_paint.draw_box(painter, box.rect, title, note, capacity_text=self._capacity_text(box.set_index))
        for slot in box.slots:
            self._paint_slot(painter, slot)

    def _paint_slot(self, painter: QPainter, slot: SlotGeometry) -> None:
        position = slot.position
        disk = self.draft.disk_at(slot.position)
        arbiter = self.draft.shape.is_arbiter(position.slot)
        if self._dragged is not None and position == self._drop_target:
            note = drop_hint(self.draft, self._dragged, position)
            draw_drop_target(painter, slot.rect, note.state, note.text)
        elif disk is not None and self.draft.holds_existing_brick(position):
            slot_paint.draw_existing_brick(painter, slot.rect, disk)
        elif disk is not None:
            slot_paint.draw_disk(
                painter,
                slot.rect,
                disk,
                arbiter,
                hovered_remove_rect=slot.remove_rect if position == self._hover else None,
            )
        else:
            foot = _("metadata only; a small disk is enough") if arbiter else ""
            slot_paint.draw_empty_slot(painter, slot.rect, _("Arbiter") if arbiter else _("Drop a disk here"), foot)

    def _paint_new_set_area(self, painter: QPainter, rect: QRectF) -> None:
        position = SlotPosition(len(self.draft.sets), 0)
        if self._dragged is None or position != self._drop_target:
            slot_paint.draw_new_set_area(painter, rect, self._new_set_text())
            return
        note = drop_hint(self.draft, self._dragged, position)
        start = _("Drop here to start set {set}").format(set=self.draft.first_set_number + position.set_index)
        draw_drop_target(painter, rect, note.state, note.text if note.state == "critical" else start)
