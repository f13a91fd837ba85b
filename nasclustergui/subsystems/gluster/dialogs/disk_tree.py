"""A tree of all nodes' disks, from which disks are assigned to slots by dragging or with the keyboard."""

from collections.abc import Iterable

from PySide6.QtCore import QPointF, Qt, Signal
from PySide6.QtGui import QMouseEvent
from PySide6.QtWidgets import QApplication

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.ui.tables.cell import Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree

_LEFT = Qt.MouseButton.LeftButton
NODE_KEY_PREFIX = "node/"  # key prefix of node rows; a disk's row uses the disk's key


class DiskTree(Tree):
    """The disks of the cluster, grouped by node.

    Signals:
        disk_activated: A free `Disk` was activated with Enter or a double click.
        unassign_requested: Delete was pressed on an assigned `Disk`.
    """

    disk_activated = Signal(object)
    unassign_requested = Signal(object)

    def __init__(self) -> None:
        headers = [(_("Disk"), STRETCH), (_("Size"), 92)]
        super().__init__(headers, right_aligned=(1,), accessible_name=_("Disks by node"), sort_by_severity=False)
        self._disks: dict[str, Disk] = {}
        self._assigned: frozenset[str] = frozenset()
        self._pressed: tuple[QPointF, Disk] | None = None
        self.row_activated.connect(self._on_activated)
        self.delete_requested.connect(self._on_delete)

    def show_disks(self, disks: Iterable[Disk], assigned: Iterable[str]) -> None:
        """Show the disks. `assigned` contains the keys of those that are already in a slot."""
        self._disks = {disk.key: disk for disk in disks}
        self._assigned = frozenset(assigned)
        nodes = group_by_key((disk.node, disk) for disk in self._disks.values())
        self.update_rows([self._node_row(name, nodes[name]) for name in sorted(nodes, key=natural_sort_key)])

    def is_free(self, disk: Disk) -> bool:
        return disk.usable and disk.key not in self._assigned

    def free_count(self) -> int:
        return self._count_unused(self._disks.values())

    def _count_unused(self, disks: Iterable[Disk]) -> int:
        return sum(self.is_free(disk) and not disk.used_by_volumes for disk in disks)

    def current_disk(self) -> Disk | None:
        """Return the current disk, or None if the current row is a node."""
        return self._disks.get(self.current_key())

    def _node_row(self, name: str, disks: list[Disk]) -> Row:
        free = self._count_unused(disks)
        text = ngettext("{n} free", "{n} free", free).format(n=free) if free else _("none free")
        cells = (
            Cell(name, CellKind.NAME, "server", secondary_text=disks[0].rack, bold=True),
            Cell(text, CellKind.NUMBER, color_role="text_muted"),
        )
        ordered = sorted(disks, key=lambda disk: (not disk.usable, natural_sort_key(disk.label)))
        return Row(NODE_KEY_PREFIX + name, cells, tuple(map(self._disk_row, ordered)), initially_expanded=True)

    def _disk_row(self, disk: Disk) -> Row:
        role = "" if self.is_free(disk) else "text_muted"
        icon = "grip-vertical"
        secondary_text = _disk_summary(disk)
        tip = _disk_tooltip(disk)
        if disk.key in self._assigned:
            icon = "check"
            secondary_text = _("assigned")
        elif disk.unusable_reason:
            icon = "lock"
            secondary_text = disk.unusable_reason
            tip = "\n".join((tip, disk.unusable_reason))
        elif disk.warning:
            icon = "triangle-alert"
        name = Cell(disk.label, CellKind.NAME, icon, secondary_text=secondary_text, color_role=role, tip=tip)
        return Row(
            disk.key,
            (name, Cell(format_size(disk.size), CellKind.NUMBER, color_role=role)),
            sort_values=(disk.label, float(disk.size)),
        )

    def _on_activated(self, key: str) -> None:
        if (disk := self._disks.get(key)) is not None and self.is_free(disk):
            self.disk_activated.emit(disk)

    def _on_delete(self, key: str) -> None:
        if (disk := self._disks.get(key)) is not None and key in self._assigned:
            self.unassign_requested.emit(disk)

    def mousePressEvent(self, event: QMouseEvent) -> None:
        super().mousePressEvent(event)
        disk = self._disks.get(self.tree_model.key(self.indexAt(event.position().toPoint())))
        grab = event.button() == _LEFT and disk is not None and disk.usable
        self._pressed = (event.position(), disk) if grab and disk is not None else None

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        """Start dragging the pressed disk, or else handle hovering as usual."""
        if self._pressed is None or not event.buttons() & _LEFT:
            super().mouseMoveEvent(event)
            return
        start, disk = self._pressed
        if (event.position() - start).manhattanLength() >= QApplication.startDragDistance():
            self._pressed = None
            slot_paint.start_drag(self, disk)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        self._pressed = None
        super().mouseReleaseEvent(event)


def _disk_tooltip(disk: Disk) -> str:
    """Return the disk's details for its tooltip, one per line."""
    lines = [", ".join(part for part in (disk.device, disk.filesystem, disk.kind) if part)]
    if disk.mount:
        lines.append(_("mounted at {path}").format(path=disk.mount))
        lines.append(_("{free} of {size} free").format(free=format_size(disk.free), size=format_size(disk.size)))
    if disk.is_blank:
        lines.append(_("will be formatted and mounted at {path}").format(path=disk.planned_mount))
    if disk.used_by_volumes:
        lines.append(_("used by {volumes}").format(volumes=", ".join(disk.used_by_volumes)))
    return "\n".join(filter(None, (*lines, disk.warning)))


def _disk_summary(disk: Disk) -> str:
    """Summarise the disk's type and use, e.g. "HDD, blank" or "SSD, 3.5 TiB free"."""
    parts = [disk.kind] if disk.kind else []
    if disk.used_by_volumes:
        parts.append(_("used by {volumes}").format(volumes=", ".join(disk.used_by_volumes)))
    if disk.warning:
        parts.append(disk.warning)
    elif disk.is_blank:
        parts.append(_("blank"))
    elif disk.free < 0.9 * disk.size or not disk.used_by_volumes:
        parts.append(_("{size} free").format(size=format_size(disk.free)))
    return ", ".join(parts)
