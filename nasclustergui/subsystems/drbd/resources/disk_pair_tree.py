"""The disks of all nodes, two of which are paired by dragging one onto the other, or with the keyboard."""

from PySide6.QtCore import QPointF, Qt, Signal
from PySide6.QtGui import QMouseEvent
from PySide6.QtWidgets import QApplication

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.text import describe_contents, describe_device, state_label
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk, candidate_disks
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.drop_tree import DropTree
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.drag_and_drop import drag_data, start_drag

DISK_MIME_TYPE = "application/x-nasclustergui-drbd-disk"


class DiskPairTree(DropTree):
    """`pair` has the chosen disks: at most two, on different nodes, with that of the future primary first."""

    pair_changed = Signal()

    def __init__(self, state: DrbdState) -> None:
        headers = [(_("Disk"), STRETCH), (_("Size"), 92)]
        super().__init__(headers, right_aligned=(1,), accessible_name=_("Disks by node"), sort_by_severity=False)
        self.pair: list[NewDisk] = []
        self._state = state
        self._disks: dict[str, NewDisk] = {}
        self._notes = {node.name: _("Examining the disks…") for node in state.nodes}
        self._pressed_at: QPointF | None = None
        self.accept_drops_of(DISK_MIME_TYPE, self._drop_feedback)
        self.dropped.connect(lambda target, dragged: self._set_pair([self._disks[dragged], self._disks[target]]))
        self.row_activated.connect(self._toggle)
        self._show_rows()

    def show_survey(self, survey: DiskSurvey) -> None:
        self._disks |= {disk.label: disk for disk in candidate_disks(survey)}
        self.show_note(survey.node, text="")
        self.expand_key(survey.node)

    def show_note(self, node: str, text: str) -> None:
        self._notes[node] = text
        self._show_rows()

    def _refusal(self, disk: NewDisk) -> str:
        try:
            disk.check_available(self._state)
        except InvalidInput as error:
            return str(error)
        return ""

    def _available_disk(self, key: str) -> NewDisk | None:
        disk = self._disks.get(key)
        return None if disk is None or self._refusal(disk) else disk

    def _drop_feedback(self, target_key: str, dragged_key: str) -> tuple[str, str]:
        target = self._disks.get(target_key)
        dragged = self._available_disk(dragged_key)
        if target is None or dragged is None or target is dragged:
            return "", ""
        if target.node == dragged.node:
            return DisplayState.CRITICAL, _("Choose one disk on each of two nodes.")
        if refusal := self._refusal(target):
            return DisplayState.CRITICAL, refusal
        text = _("Mirror {first} with {second}").format(first=dragged.label, second=target.label)
        return DisplayState.INFO if target.is_blank and dragged.is_blank else DisplayState.WARNING, text

    def _toggle(self, key: str) -> None:
        if disk := self._available_disk(key):
            others = [other for other in self.pair if other.node != disk.node]
            self._set_pair(others if disk in self.pair else [*others[:1], disk])

    def _set_pair(self, disks: list[NewDisk]) -> None:
        self.pair = disks
        self._show_rows()
        self.pair_changed.emit()

    def _show_rows(self) -> None:
        rows = []
        for node, note in self._notes.items():
            disks = tuple(self._disk_row(disk) for disk in self._disks.values() if disk.node == node)
            name = Cell(node, CellKind.NAME, "server", secondary_text=note, bold=True)
            rows.append(Row(node, (name, Cell()), children=disks, initially_expanded=True))
        self.update_rows(rows)

    def _disk_row(self, disk: NewDisk) -> Row:
        device = disk.device
        refusal = self._refusal(disk)
        is_chosen = disk in self.pair
        icon = "lock" if refusal else "grip-vertical"
        role = "text_muted" if refusal else ""
        name = Cell(
            device.path,
            CellKind.NAME,
            icon="check" if is_chosen else icon,
            secondary_text=(refusal or state_label(device.state)) if disk.is_blank else describe_contents(device),
            color_role=role,
            bold=is_chosen,
            tip=refusal or describe_device(device),
        )
        cells = (name, Cell(format_size(device.size), CellKind.NUMBER, color_role=role))
        return Row(disk.label, cells, sort_values=(device.path, device.size))

    def mousePressEvent(self, event: QMouseEvent) -> None:
        super().mousePressEvent(event)
        self._pressed_at = event.position()

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        start = self._pressed_at
        if start is None or not event.buttons() & Qt.MouseButton.LeftButton:
            super().mouseMoveEvent(event)
        elif (event.position() - start).manhattanLength() >= QApplication.startDragDistance():
            self._pressed_at = None
            if disk := self._available_disk(self.tree_model.key(self.indexAt(start.toPoint()))):
                start_drag(self, drag_data(DISK_MIME_TYPE, disk.label), disk.label, format_size(disk.device.size))
