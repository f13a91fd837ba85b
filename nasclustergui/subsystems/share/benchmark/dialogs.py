"""The dialog that starts the benchmark of a share."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.benchmark.plans import plan_benchmark_share
from nasclustergui.subsystems.share.benchmark.target import measuring_nodes, share_volume
from nasclustergui.subsystems.share.model.benchmark import (
    ENTRIES_RANGE,
    FILE_SIZE_MIB_RANGE,
    SMALL_FILES_RANGE,
    ShareBenchmarkSettings,
)
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import combo, row


class BenchmarkShareDialog(PlanForm):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        nodes = measuring_nodes(context.state, share_volume(context.state, name))
        title = _("Benchmark share {name}").format(name=name)
        description = _("Measures large files, small files and a folder listing as an SMB and NFS client.")
        super().__init__(title, description, context.profile, QSize(720, 0), context.parent)
        self._context = context
        self._name = name
        defaults = ShareBenchmarkSettings()
        self.node = combo((node.name, node.name) for node in nodes)
        self.file_size = _spin_box(FILE_SIZE_MIB_RANGE, defaults.file_size_mib, suffix=" MiB")
        self.small_files = _spin_box(SMALL_FILES_RANGE, defaults.small_files)
        self.entries = _spin_box(ENTRIES_RANGE, defaults.entries)
        self.build_form(
            row(
                self.add_field("node", _("Node"), self.node),
                self.add_field("size", _("Size of the test file"), self.file_size),
                gap=12,
            ),
            row(
                self.add_field("files", _("Small files"), self.small_files),
                self.add_field("entries", _("Files in the listed folder"), self.entries),
                gap=12,
            ),
        )

    def make_plan(self) -> Plan:
        settings = ShareBenchmarkSettings(
            node=self.node.currentData() or "",
            file_size_mib=self.file_size.value(),
            small_files=self.small_files.value(),
            entries=self.entries.value(),
        )
        return plan_benchmark_share(self._context.state, self._name, settings, self._context.profile)


def _spin_box(allowed: range, value: int, suffix: str = "") -> QSpinBox:
    return QSpinBox(minimum=allowed[0], maximum=allowed[-1], suffix=suffix, value=value)
