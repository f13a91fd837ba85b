"""The dialog that starts a benchmark."""

from PySide6.QtWidgets import QCheckBox, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.benchmark.checks import participating_nodes, possible_clients
from nasclustergui.subsystems.gluster.benchmark.model import (
    FILE_SIZE_MIB_RANGE,
    PORT_RANGE,
    WORKLOAD_SECONDS_RANGE,
    BenchmarkSettings,
    FioStatus,
)
from nasclustergui.subsystems.gluster.benchmark.plans import plan_benchmark
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.ui.widgets.check_box_grid import check_box_grid
from nasclustergui.ui.widgets.parts import Field, combo


class BenchmarkDialog(CompactPlanDialog):
    def __init__(
        self, volume: Volume, state: GlusterState, settings: BenchmarkSettings, profile: Profile, parent: QWidget
    ) -> None:
        description = _("Runs fio on the volume and on its disks, and measures the network between the nodes.")
        super().__init__(_("Benchmark volume {volume}").format(volume=volume.name), description, profile, parent)
        self.nodes = {node: QCheckBox(node.replace("&", "&&")) for node in possible_clients(state)}
        for node, check_box in self.nodes.items():
            check_box.setChecked(node in settings.nodes if settings.nodes else node == volume.bricks[0].node)
        node_grid = check_box_grid(self.nodes.values())
        self.brick = combo((bricks[0].name, bricks[0].name) for bricks in volume.brick_sets)
        self.brick.setCurrentIndex(max(0, self.brick.findData(settings.brick)))
        self.mebibytes = _spin_box(FILE_SIZE_MIB_RANGE, settings.file_size_mib, suffix=" MiB")
        self.seconds = _spin_box(WORKLOAD_SECONDS_RANGE, settings.workload_seconds, suffix=_(" seconds"))
        self.port = _spin_box(PORT_RANGE, settings.port)
        self.fields = {
            "nodes": Field(_("Client nodes"), node_grid, _("The client nodes are tested one after the other.")),
            "brick": Field(
                _("Brick"), self.brick, _("The disks of this brick's replica or disperse set are measured.")
            ),
            "size": Field(_("Size of the test file"), self.mebibytes),
            "seconds": Field(_("Duration of each workload"), self.seconds),
            "port": Field(_("Port for the network test"), self.port),
        }
        self.set_form(list(self.fields.values()), lambda: self._plan(volume, state, profile))

    def _plan(self, volume: Volume, state: GlusterState, profile: Profile) -> Plan:
        settings = BenchmarkSettings(
            nodes=tuple(node for node, check_box in self.nodes.items() if check_box.isChecked()),
            brick=self.brick.currentData(),
            file_size_mib=self.mebibytes.value(),
            workload_seconds=self.seconds.value(),
            port=self.port.value(),
        )
        if not settings.nodes:
            raise InvalidInput(_("Select at least one node."), field="nodes")
        # Which nodes lack fio is read when the plan is rebuilt from fresh state, before it is shown.
        fio = FioStatus(participating_nodes(volume, settings, state))
        return plan_benchmark(volume, settings, fio, state, profile)


def _spin_box(allowed: range, value: int, suffix: str = "") -> QSpinBox:
    return QSpinBox(minimum=allowed[0], maximum=allowed[-1], suffix=suffix, value=value)
