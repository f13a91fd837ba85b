"""The Summary tab of a node's page."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.nodes.charts import NodeCharts
from nasclustergui.cluster.nodes.machine.status_text import updates_text_and_state
from nasclustergui.cluster.nodes.rows import USAGE_WARNING_PERCENT
from nasclustergui.cluster.reboot.view import RebootCheckBar
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.metrics import FileSystem
from nasclustergui.core.objects import node_path
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import (
    format_decimal,
    format_duration,
    format_percent,
    format_size,
    format_size_pair,
    short_time,
)
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import STATE_SORT_RANK
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Label, Meter, col, row, stretched

MAX_LISTED_COMPONENTS = 8
MAX_NAME_LENGTH = 24  # Characters; longer brick paths lose their beginning


class NodeSummary(SummaryCardGrid):
    """The reboot check, the main facts of a node, what it runs, its file systems and its charts."""

    def __init__(self, series_store: SeriesStore) -> None:
        self.reboot_check_bar = RebootCheckBar()
        self.system_card = SummaryCard(_("System"))
        self.component_card = SummaryCard(_("Bricks and services"))
        self._filesystem_lines: list[FileSystemLine] = []
        self._filesystem_list = col(gap=8)
        self._no_filesystems = Label(_("Not read yet"), "body", "text_muted")
        filesystem_card = SummaryCard(_("File systems"), self._no_filesystems, self._filesystem_list)
        self.charts = NodeCharts(series_store)
        self.related = RelatedObjects()
        reasons = self.reboot_check_bar.reasons_panel
        reasons.setMinimumHeight(theme.px(180))
        reasons.hide()
        super().__init__(
            cards=[self.system_card, self.component_card, filesystem_card],
            above=[self.reboot_check_bar, reasons],
            below=[self.charts, self.related],
        )
        self.reboot_check_bar.expanded.connect(reasons.setVisible)

    def show_node(self, state: ClusterState, node: NodeState) -> None:
        self.reboot_check_bar.show_node(state, node)
        self.system_card.show_facts(system_facts(state, node), stale=not node.online)
        self.component_card.show_facts(component_facts(state, node), stale=not node.online)
        self._show_filesystems(node)
        self.charts.show_node(node)
        self.related.show_object(node_path(node.name))

    def _show_filesystems(self, node: NodeState) -> None:
        self._no_filesystems.setVisible(not node.filesystems)
        while len(self._filesystem_lines) < len(node.filesystems):
            self._filesystem_lines.append(FileSystemLine())
            self._filesystem_list.addWidget(self._filesystem_lines[-1])
        for index, line in enumerate(self._filesystem_lines):
            line.setVisible(index < len(node.filesystems))
            if index < len(node.filesystems):
                line.show_filesystem(node.filesystems[index], stale=not node.online)


class FileSystemLine(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._mount = ElidedLabel("", "mono", "text_secondary", elide_middle=True)
        self._size = Label("", "caption", "text_muted")
        self._meter = Meter()
        self.setLayout(col(row(stretched(self._mount), FLEXIBLE_SPACE, self._size, gap=8), self._meter, gap=2))

    def show_filesystem(self, filesystem: FileSystem, stale: bool) -> None:
        used, total = format_size_pair(filesystem.size - filesystem.free, filesystem.size)
        self._mount.set_text(filesystem.mount)
        text = _("{used} of {size}").format(used=used, size=total)
        self._size.set_text(f"{text} · {format_percent(filesystem.used_percent)}")
        role = "warn" if filesystem.used_percent >= USAGE_WARNING_PERCENT else "accent"
        self._meter.set_value(filesystem.used_percent / 100.0, "unknown" if stale else role, stale)
        self.setAccessibleName(f"{filesystem.mount}: {text}, {format_percent(filesystem.used_percent)}")


def system_facts(state: ClusterState, node: NodeState) -> list[Fact]:
    sample = node.last_sample
    load = ""
    memory = ""
    if sample and node.cores:
        cores = ngettext("{n} core", "{n} cores", node.cores).format(n=node.cores)
        load = _("{load} on {cores}").format(load=format_decimal(sample.load, 2), cores=cores)
    if sample and sample.memory_total:
        memory = _("{free} of {size} free").format(
            free=format_size(sample.memory_available), size=format_size(sample.memory_total)
        )
    details = state.machine_details.get(node.name)
    updates = updates_text_and_state(details.updates) if details and details.updates else (_("Not checked yet"), "")
    return [
        Fact(_("System"), node.os_name),
        Fact(_("Kernel"), node.kernel),
        Fact(_("Uptime"), format_duration(round(sample.uptime)) if sample else ""),
        Fact(_("Load"), load),
        Fact(_("Memory"), memory),
        Fact(_("Updates"), *updates, tip=_("The Software tab checks for updates.")),
        Fact(_("Last updated"), short_time(node.last_seen_at)),
    ]


def component_facts(state: ClusterState, node: NodeState) -> list[Fact]:
    """Return the node's bricks and services, worst first."""
    facts = []
    components = [component for component in state.components_on(node.name) if component.name]
    # a component's `row` is (severity, status, remark)
    components.sort(key=lambda component: STATE_SORT_RANK.get(component.row_severity, len(STATE_SORT_RANK)))
    # the line that counts the rest must save more than the one line that it takes
    listed = components[:MAX_LISTED_COMPONENTS] if len(components) > MAX_LISTED_COMPONENTS + 1 else components
    for component in listed:
        severity, status, remark = component.row_status
        text = " · ".join(filter(None, (status, remark, component.belongs_to)))
        if component.stale:
            text = _("{value}, stale").format(value=text)
        name = component.name if len(component.name) <= MAX_NAME_LENGTH else f"…{component.name[-MAX_NAME_LENGTH:]}"
        facts.append(Fact(name, text, severity, tip=component.tooltip or component.name))
    if (hidden := len(components) - len(listed)) > 0:
        facts.append(
            Fact(
                "",
                ngettext("{n} more in the table of nodes", "{n} more in the table of nodes", hidden).format(n=hidden),
            )
        )
    return facts or [Fact("", _("None found"))]
