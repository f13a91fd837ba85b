"""The dialog that creates a resource."""

from itertools import count, zip_longest

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.dialogs import DrbdDialogContext
from nasclustergui.subsystems.drbd.resources.configuration import default_address
from nasclustergui.subsystems.drbd.resources.disk_pair_tree import DiskPairTree
from nasclustergui.subsystems.drbd.resources.model import ReplicaSpec, ReplicationProtocol, ResourceSpec
from nasclustergui.subsystems.drbd.resources.plans import plan_create
from nasclustergui.subsystems.drbd.resources.read import CandidateNode, read_candidate
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, as_widget, col, combo, row, side_by_side, stretched


class CreateResourceDialog(FormDialog):
    def __init__(self, context: DrbdDialogContext) -> None:
        super().__init__(
            title=_("Create a DRBD resource"),
            description=_("Drag a disk onto a disk of another node, or press Enter on each of the two."),
            profile=context.profile,
            size=QSize(920, 600),
            parent=context.parent,
        )
        self._context = context
        self._candidates: dict[str, CandidateNode] = {}
        taken = {resource.drbd_name for resource in context.state.resources}
        self.name = QLineEdit(next(f"r{number}" for number in count() if f"r{number}" not in taken))
        self.disks = DiskPairTree(context.state)
        self.disks.pair_changed.connect(self._show_pair)
        self.address_boxes = (QComboBox(), QComboBox())
        self.protocol_box = combo(
            [
                (_("C: synchronous"), ReplicationProtocol.SYNCHRONOUS),
                (_("B: memory-synchronous"), ReplicationProtocol.MEMORY_SYNCHRONOUS),
                (_("A: asynchronous"), ReplicationProtocol.ASYNCHRONOUS),
            ]
        )
        self.port = QLineEdit(placeholderText=_("Automatic"), maxLength=5)
        self.minor = QLineEdit(placeholderText=_("Automatic"), maxLength=7)
        self.overwrite_box = QCheckBox(_("Overwrite existing data"))
        self.revalidate_on_change(self.overwrite_box)
        form = col(
            self.add_field("name", _("Name"), self.name),
            self.add_field("primary", _("Address of the primary"), self.address_boxes[0]),
            self.add_field("secondary", _("Address of the secondary"), self.address_boxes[1]),
            self.add_field("protocol", _("Protocol"), self.protocol_box),
            side_by_side(
                self.add_field("port", _("Port"), self.port), self.add_field("minor", _("Minor number"), self.minor)
            ),
            self.overwrite_box,
            FLEXIBLE_SPACE,
            gap=12,
        )
        self.build_layout(
            stretched(as_widget(row(stretched(self.disks, factor=3), stretched(as_widget(form), factor=2), gap=24)))
        )
        self._show_pair()
        for node in context.state.nodes:
            self._read_node(node.name)

    def _read_node(self, node: str) -> None:
        reading = self._context.reader.read(
            self,
            lambda manager, job: read_candidate(manager.nodes[node], job),
            on_done=self.add_candidate,
            on_failed=lambda error: self.disks.show_note(node, str(error)),
        )
        self.finished.connect(lambda _result: reading.cancel())

    def add_candidate(self, candidate: CandidateNode) -> None:
        self._candidates[candidate.survey.node] = candidate
        self.disks.show_survey(candidate.survey)

    def _show_pair(self) -> None:
        for address_box, disk in zip_longest(self.address_boxes, self.disks.pair):
            previous = address_box.currentData()
            address_box.clear()
            address_box.setEnabled(disk is not None)
            if disk is not None:
                node = self._context.state.node(disk.node)
                for address in node.addresses:
                    address_box.addItem(f"{node.name} · {address}", address)
                chosen = previous if previous in node.addresses else default_address(node, self._context.profile)
                address_box.setCurrentIndex(address_box.findData(chosen))
        self.refresh()

    def make_plan(self) -> Plan:
        replicas = (
            ReplicaSpec(disk.node, disk.device.path, address=address_box.currentData() or "")
            for disk, address_box in zip(self.disks.pair, self.address_boxes, strict=False)
        )
        spec = ResourceSpec(
            name=self.name.text().strip(),
            replicas=tuple(replicas),
            protocol=ReplicationProtocol(self.protocol_box.currentData()),
            port=_optional_number(self.port, field="port"),
            minor=_optional_number(self.minor, field="minor"),
            overwrite=self.overwrite_box.isChecked(),
        )
        return plan_create(self._context.state, self._candidates, spec, self._context.profile)


def _optional_number(editor: QLineEdit, field: str) -> int | None:
    text = editor.text().strip()
    if text and not text.isdecimal():
        raise InvalidInput(_("Expected a number."), field=field)
    return int(text) if text else None
