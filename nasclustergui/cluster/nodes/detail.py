"""The details of a node: the pane next to the table, and the node's own page."""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from PySide6.QtWidgets import QStackedWidget

from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.nodes.charts import NodeCharts
from nasclustergui.cluster.nodes.machine.monitor import MachineMonitor
from nasclustergui.cluster.nodes.machine.tabs import MACHINE_TABS, DisksTab, MachineTab
from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.cluster.nodes.summary import NodeSummary
from nasclustergui.cluster.reboot.view import RebootCheckBar
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import node_path
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB, DetailPage, DetailsPane, ObjectTitle
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.widgets.parts import Button, col, stretched

if TYPE_CHECKING:
    from nasclustergui.cluster.disks.view import DiskActionBar


class NodePane(DetailsPane):
    """The selected node's reboot check and charts. `connect_button` is shown while the node is offline."""

    def __init__(self, series_store: SeriesStore) -> None:
        self.node = ""
        self.reboot_check_bar = RebootCheckBar()
        self.charts = NodeCharts(series_store)
        self.connect_button = Button(_("Connect now"), icon="rotate-cw", small=True)
        charts_or_reasons = QStackedWidget()
        charts_or_reasons.addWidget(self.charts)
        charts_or_reasons.addWidget(self.reboot_check_bar.reasons_panel)
        super().__init__(col(self.reboot_check_bar, stretched(charts_or_reasons)), buttons=[self.connect_button])
        self.reboot_check_bar.expanded.connect(lambda is_open: charts_or_reasons.setCurrentIndex(int(is_open)))

    def show_node(self, state: ClusterState, node: NodeState) -> None:
        self.node = node.name
        _show_title(self.title, state, node)
        self.connect_button.setVisible(node.connection_state is not LinkState.ONLINE)
        self.reboot_check_bar.show_node(state, node)
        self.charts.show_node(node)


class NodePage(DetailPage):
    """The page of one node: a summary, and tabs for its hardware, disks, network and software."""

    def __init__(
        self,
        series_store: SeriesStore,
        monitor: MachineMonitor | None,
        buttons: Sequence[Button],
        menu: Callable[[], MenuGroups],
        disk_actions: DiskActionBar | None = None,
    ) -> None:
        """Without a `monitor`, the tabs show only what the cluster state already has."""
        self.node = ""
        self.summary = NodeSummary(series_store)
        self.machine_tabs = {
            tab_id: DisksTab(monitor, disk_actions)
            if tab_id == "disks" and disk_actions
            else MachineTab(tab_id, monitor)
            for tab_id in MACHINE_TABS
        }
        tabs = [Tab(tab_id, tab.title, tab) for tab_id, tab in self.machine_tabs.items()]
        super().__init__(_("Nodes"), self.summary, tabs, buttons=buttons, menu=menu)

    def show_node(self, state: ClusterState, node: NodeState) -> None:
        self.node = node.name
        _show_title(self.title, state, node)
        self.show_freshness(exists=True)
        self.tabs.setEnabled(True)
        if self.tabs.current_id == SUMMARY_TAB:
            self.summary.show_node(state, node)
        for tab in self.machine_tabs.values():
            tab.show_node(state, node)

    def show_node_gone(self) -> None:
        self.show_freshness(exists=False)
        self.tabs.setEnabled(False)


def _show_title(title: ObjectTitle, state: ClusterState, node: NodeState) -> None:
    status = node_status_label(state, node)
    parts = (status.detail, role_title(state.role(node.name)), node.host, node.rack)
    title.set_title(
        node.name,
        state=status.display_state,
        status=status.label,
        subtitle=" · ".join(filter(None, parts)),
        path=node_path(node.name),
    )
    title.subtitle.setToolTip("\n".join(filter(None, (title.subtitle.text(), node.error, node.hint))))
