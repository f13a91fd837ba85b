"""The drop target for the replacement disk, which can also be selected with the keyboard."""

from collections.abc import Iterable

from PySide6.QtCore import QRectF, Qt, Signal
from PySide6.QtGui import (
    QDragEnterEvent,
    QDragLeaveEvent,
    QDragMoveEvent,
    QDropEvent,
    QKeyEvent,
    QMouseEvent,
    QPainter,
    QPaintEvent,
)
from PySide6.QtWidgets import QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.drag_and_drop import draw_drop_target

HEIGHT = 66


class DiskSlot(QWidget):
    """A slot that holds one disk.

    Signals:
        changed: The disk was replaced or removed.
        disk_rejected: A disk can't be used; carries the reason.
    """

    changed = Signal()
    disk_rejected = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self.disk: Disk | None = None
        self._disks_by_key: dict[str, Disk] = {}
        self._dragged_key = ""
        self.setAcceptDrops(True)
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.restyle()
        self._update_description()

    def restyle(self) -> None:
        self.setFixedHeight(theme.px(HEIGHT))

    def set_disks(self, disks: Iterable[Disk]) -> None:
        """Update the known disks, including the sizes of the selected one."""
        self._disks_by_key = {disk.key: disk for disk in disks}
        if self.disk is not None:
            self.disk = self._disks_by_key.get(self.disk.key, self.disk)
        self.update()

    def set_disk(self, disk: Disk) -> bool:
        """Select the disk. If it can't hold a brick, emit `disk_rejected` and return False."""
        if disk.unusable_reason:
            self.disk_rejected.emit(
                _("{node} {disk}: {reason}").format(node=disk.node, disk=disk.label, reason=disk.unusable_reason)
            )
            return False
        self.disk = disk
        self._notify_changed()
        return True

    def clear(self) -> None:
        if self.disk is not None:
            self.disk = None
            self._notify_changed()

    def _notify_changed(self) -> None:
        self._update_description()
        self.update()
        self.changed.emit()

    def _update_description(self) -> None:
        self.setAccessibleName(_("New location of the brick"))
        text = _("{disk} in {node}, {space}")
        disk = self.disk
        description = (
            text.format(disk=disk.label, node=disk.node, space=slot_paint.format_disk_space(disk)) if disk else ""
        )
        self.setAccessibleDescription(description or _("empty"))
        self.setToolTip(description)

    # ---- Drag and drop

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        self._dragged_key = slot_paint.dragged_disk_key(event.mimeData())
        if self._dragged_key in self._disks_by_key:
            event.acceptProposedAction()
        self.update()

    def dragMoveEvent(self, event: QDragMoveEvent) -> None:
        if self._dragged_key in self._disks_by_key:
            event.acceptProposedAction()

    def dragLeaveEvent(self, _event: QDragLeaveEvent) -> None:
        self._dragged_key = ""
        self.update()

    def dropEvent(self, event: QDropEvent) -> None:
        disk = self._disks_by_key.get(slot_paint.dragged_disk_key(event.mimeData()))
        self._dragged_key = ""
        if disk is not None and self.set_disk(disk):
            event.acceptProposedAction()
        self.update()

    # ---- Mouse and keyboard

    def mousePressEvent(self, event: QMouseEvent) -> None:
        self.setFocus(Qt.FocusReason.MouseFocusReason)
        side = theme.px(34)
        if self.disk is not None and event.position().x() > self.width() - side and event.position().y() < side:
            self.clear()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() in (Qt.Key.Key_Delete, Qt.Key.Key_Backspace) and self.disk is not None:
            self.clear()
        else:
            super().keyPressEvent(event)

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        painter.setRenderHint(QPainter.RenderHint.Antialiasing)
        rect = QRectF(self.rect()).adjusted(1, 1, -1, -1)
        dragged = self._disks_by_key.get(self._dragged_key)
        if dragged is not None:
            text = (
                _("Not here: {reason}").format(reason=dragged.unusable_reason)
                if dragged.unusable_reason
                else _("Drop here")
            )
            draw_drop_target(painter, rect, "critical" if dragged.unusable_reason else "info", text)
        elif self.disk is not None:
            slot_paint.draw_disk(painter, rect, self.disk, arbiter=False, hovered_remove_rect=None)
        else:
            slot_paint.draw_empty_slot(painter, rect, _("Drop a disk here"), _("or select one below and press Enter"))
        if self.hasFocus():
            slot_paint.draw_focus_frame(painter, rect.adjusted(3, 3, -3, -3))
