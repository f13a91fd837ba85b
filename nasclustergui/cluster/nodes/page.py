"""The Nodes page: a table of all machines, the details of the selected one, and a page for each."""

from functools import cached_property, partial

from PySide6.QtCore import Signal
from PySide6.QtGui import QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.activity.model import SHOW_ACTIVITY_ACTION
from nasclustergui.cluster.activity.view import ActivityTab
from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.cluster.nodes.charts import NodeCharts
from nasclustergui.cluster.nodes.detail import NodePage, NodePane
from nasclustergui.cluster.nodes.machine.monitor import MachineMonitor
from nasclustergui.cluster.nodes.machine.tabs import MACHINE_TABS
from nasclustergui.cluster.nodes.menu import node_menu_groups
from nasclustergui.cluster.nodes.rows import node_rows, row_object_path
from nasclustergui.cluster.power.ups.view import show_ups
from nasclustergui.cluster.reboot.reader import LiveCheckReader
from nasclustergui.cluster.reboot.view import RebootCheckBar
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines.manager import NodesManager
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.node import Nodes
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeAction, NodeComponent
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import MenuEntry, MenuGroups, build_row_menu
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.parts import Button, Tree


class NodesPage(Page):
    """The Nodes page. Update it with `set_state`.

    Attributes:
        detail: The pane with the selected node.
        buttons: The buttons of node actions above the table, by action ID.

    Signals:
        reconnect_requested: Carries the node to connect to now.
        add_requested: The user wants to add a node.
        chart_activated: Carries the node and the key of the chart to enlarge.
    """

    reconnect_requested = Signal(str)
    add_requested = Signal()
    chart_activated = Signal(str, str)
    page_id = "nodes"

    def __init__(self, series_store: SeriesStore, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._series_store = series_store
        self._state: ClusterState | None = None
        self._monitor: MachineMonitor | None = None
        self._live_checks: LiveCheckReader | None = None
        self._disk_reader: BackgroundReader[NodesManager] | None = None
        self._activity_reader: BackgroundReader[Nodes] = BackgroundReader()
        self._opened_node = ""  # The node whose page is open
        self._action_buttons: list[tuple[Button, NodeAction]] = []
        self.tree = _node_tree()
        self.detail = NodePane(series_store)
        self.detail.hide()
        shortcut = native_shortcut_text("Ctrl+N")
        self.add_button = Button(_("Add node…"), "primary", "plus", tip=shortcut, on_click=self.add_requested.emit)
        self.open_button = Button(_("Open"), icon="arrow-right", small=True, on_click=self._open_selected)
        self.buttons = self._create_action_buttons()
        self.action_bar = ActionBar([self.open_button, *self.buttons.values()], menu=self.menu_groups)
        table = TableTab(self.tree, N_("Filter nodes"), action_bar=self.action_bar, details=self.detail)
        self.ups_banner = Banner(DisplayState.INFO, _("UPS"))
        self.ups_banner.hide()
        tabs = [
            Tab("nodes", _("Nodes"), table),
            Tab("activity", _("Why is it slow?"), lambda: self.activity_tab),
        ]
        self.set_page_layout(PageLayout(_("Nodes"), tabs, banners=[self.ups_banner]))
        self.filter = self.page_layout.tabs.filter_field
        self.set_subtitle(_("Roles, bricks and resource usage of each node"))
        self._connect()

    def _create_action_buttons(self) -> dict[str, Button]:
        buttons = {}
        for action in node_actions():
            if action.has_button:
                run = partial(self._run_node_action, action.id)
                buttons[action.id] = Button(action.title, icon=action.icon, small=True, on_click=run)
                self._action_buttons.append((buttons[action.id], action))
        return buttons

    def _connect(self) -> None:
        self.tree.current_row_changed.connect(self._show_node)
        self.filter.textChanged.connect(self._ensure_selection)
        self.tree.object_path_of = row_object_path
        self.row_details = RowDetails(self.tree, _describe_component, open_own_page=self._open_own_page)
        self.tree.properties_requested.connect(self._open_selected)
        self.tree.set_context_menu_factory(lambda _row: build_row_menu(self.tree, self.menu_groups()))
        self.page_layout.tabs.tab_changed.connect(self._on_tab_changed)
        self.page_layout.detail_closed.connect(self._on_detail_closed)
        self.detail.connect_button.clicked.connect(lambda: self.reconnect_requested.emit(self.detail.node))
        self._connect_view(self.detail.reboot_check_bar, self.detail.charts)
        for action in node_actions():
            if action.shortcut:
                shortcut = QShortcut(QKeySequence(action.shortcut), self)
                shortcut.activated.connect(partial(self._run_node_action, action.id))

    def _connect_view(self, reboot_check_bar: RebootCheckBar, charts: NodeCharts) -> None:
        reboot_check_bar.reboot_requested.connect(partial(self._run_node_action, "node.reboot"))
        reboot_check_bar.prepare_requested.connect(partial(self._run_node_action, "node.prepare_reboot"))
        charts.activated.connect(self.chart_activated)

    @cached_property
    def node_page(self) -> NodePage:
        """The page of one node, created when it is first needed."""
        buttons = list(self._create_action_buttons().values())
        disk_actions = None
        if self._disk_reader is not None and self._state is not None:
            from nasclustergui.cluster.disks.view import DiskActionBar

            disk_actions = DiskActionBar(self._disk_reader, self._state.profile)
            disk_actions.plan_ready.connect(self.plan_proposed)
        page = NodePage(
            self._series_store, self._monitor, buttons=buttons, menu=self.menu_groups, disk_actions=disk_actions
        )
        page.tabs.tab_changed.connect(self._show_node)
        self._connect_view(page.summary.reboot_check_bar, page.summary.charts)
        if self._live_checks is not None:
            page.summary.reboot_check_bar.use_checks(self._live_checks, self.detail.reboot_check_bar.get_lock_status)
        return page

    @cached_property
    def activity_tab(self) -> ActivityTab:
        return ActivityTab(self._activity_reader)

    def _on_tab_changed(self) -> None:
        if self._state is not None:
            self._show(self._state)

    # ---- Called by the window

    def use_session(self, session: Session, jobs: JobRunner, monitor: MachineMonitor) -> None:
        """Read machine details, and extend the reboot check by the cluster lock and by checks that query the nodes."""
        self._monitor = monitor
        if session.playback is None:
            self._disk_reader = BackgroundReader(jobs, lambda: session.nodes_manager)
        self._activity_reader = BackgroundReader(jobs, lambda: session.nodes)
        self._live_checks = LiveCheckReader(session, jobs, self)
        self.detail.reboot_check_bar.use_checks(self._live_checks, lambda: session.cluster_lock.lock_status)

    def check_again(self) -> None:
        """Discard the cached live checks, because the cluster may have changed."""
        if self._live_checks is not None:
            self._live_checks.reset()
        if self._disk_reader is not None:
            self._disk_reader.invalidated.emit()

    def set_state(self, state: ClusterState) -> None:
        """Store the state, which arrives every second, and display it only while the page is visible."""
        self._state = state
        if self.isVisible():
            self._show(state)

    def visible_charts(self) -> NodeCharts:
        return self.node_page.summary.charts if self._opened_node else self.detail.charts

    def refresh_charts(self) -> None:
        if self.isVisible():
            self.visible_charts().refresh()

    def header_actions(self) -> list[QWidget]:
        return [self.add_button]

    def create_new(self) -> None:
        if self.add_button.isEnabled():
            self.add_requested.emit()

    def run_action(self, action: str) -> bool:
        """Handle "nodes.add", "node.open:NAME", "nodes.show:NAME", "nodes.retry:NAME", "nodes.connect:NAME", or a tab
        such as "nodes.disks:NAME".
        """
        action_id, _colon, name = action.partition(":")
        tabs = {"node.open": SUMMARY_TAB} | {f"nodes.{tab_id}": tab_id for tab_id in MACHINE_TABS}
        if action == "nodes.add":
            self.create_new()
        elif action_id == SHOW_ACTIVITY_ACTION:
            self.page_layout.close_detail()
            self.page_layout.tabs.show_tab("activity")
        elif action_id in tabs:
            return self.open_node(name, tabs[action_id])
        elif action_id == "nodes.show":
            self.select_node(name)
        elif action_id in ("nodes.retry", "nodes.connect"):
            self.select_node(name)
            self.reconnect_requested.emit(name)
        else:
            return False
        return True

    # ---- Selection

    def select_node(self, name: str) -> None:
        """Show the table with this node selected, clearing a filter that hides it."""
        self.page_layout.close_detail()
        self.page_layout.tabs.show_tab("nodes")
        if self._state is not None and not self.isVisible():
            self._show(self._state)
        if not self.tree.select_key(name):
            self.filter.clear()
            self.tree.select_key(name)

    def open_node(self, name: str, tab_id: str = SUMMARY_TAB) -> bool:
        """Open a node's page. Return False if there is no such node."""
        if self._state is None or self._state.nodes.node(name) is None:
            return False
        if name != self.selected_node() or self.page_layout.tabs.current_id != "nodes":
            self.select_node(name)
        self._opened_node = name
        self._show_node()
        self.node_page.tabs.show_tab(tab_id)
        self.page_layout.open_detail(self.node_page)
        return True

    def selected_node(self) -> str:
        """Return the name of the node whose page is open, or else of the selected one, or ""."""
        node = self._current_node()
        return node.name if node is not None else ""

    def _current_node(self) -> NodeState | None:
        if self._state is None:
            return None
        find = self._state.nodes.node
        if self._opened_node:
            return find(self._opened_node)
        parent_key = self.tree.tree_model.key(
            self.tree.currentIndex().parent()
        )  # A brick or member stands for its node
        return find(self.tree.current_key()) or find(parent_key)

    def _open_selected(self) -> None:
        self.row_details.open(self.tree.current_key())

    def _open_own_page(self, row: Row) -> bool:
        """Open the node's page, unless the row is a component with links of its own, such as a brick."""
        has_links = isinstance(row.data, NodeComponent) and bool(row.data.object_path)
        return not has_links and self.open_node(self.selected_node())

    def _on_detail_closed(self) -> None:
        self._opened_node = ""
        self._show_node()

    # ---- Display

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._state is not None:
            self._show(self._state)

    def _show(self, state: ClusterState) -> None:
        show_ups(self.ups_banner, state)
        if self.page_layout.tabs.current_id == "activity":
            self.activity_tab.show_state(state)
            return
        nodes = state.nodes.nodes
        self.tree.update_rows(node_rows(state))
        text = ngettext("{n} node, {online} online", "{n} nodes, {online} online", len(nodes))
        self.action_bar.set_status(text.format(n=len(nodes), online=sum(node.online for node in nodes)))
        if self._opened_node and self._current_node() is None:
            self.node_page.show_node_gone()
        self._ensure_selection()
        self._show_node()

    def _ensure_selection(self) -> None:
        """Select the first node of the profile that the filter lets through, if no row is selected."""
        if self._state is not None and not self.tree.current_key():
            for node in self._state.nodes.nodes:
                if self.tree.select_key(node.name):
                    break

    def _show_node(self) -> None:
        state = self._state
        node = self._current_node()
        no_selection = _("Select a row first.")
        self.detail.setVisible(node is not None)
        self.open_button.set_enabled(node is not None, no_selection)
        for button, action in self._action_buttons:
            reason = no_selection if node is None else action.unavailable_reason(state, node)
            button.set_enabled(not reason, reason)
        if state is not None and node is not None:
            view = self.node_page if self._opened_node else self.detail
            view.show_node(state, node)

    # ---- Actions

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        node = self._current_node()
        if self._state is None or node is None:
            return [[self.open_button]]
        first: list[MenuEntry | Button] = [] if self._opened_node else [self.open_button]
        if node.connection_state is not LinkState.ONLINE:
            first.append(MenuEntry("rotate-cw", _("Connect now"), partial(self.reconnect_requested.emit, node.name)))
        general, *others = node_menu_groups(self._state, node, self.command_requested.emit)
        return [[*first, *general], *others]

    def _run_node_action(self, action_id: str) -> None:
        if self.page_layout.tabs.current_id == "nodes" and (node := self.selected_node()):
            self.command_requested.emit(f"{action_id}:{node}")


def _describe_component(row: Row) -> RowDescription:
    component = row.data
    if not isinstance(component, NodeComponent):
        return RowDescription()
    return RowDescription(path=component.object_path, name=component.tooltip)


def _node_tree() -> Tree:
    headers = [
        (_("Node"), STRETCH),
        (_("Address"), 120),
        (_("Role"), 90),
        (_("Status"), 240),
        (_("CPU"), 116),
        (_("Memory"), 116),
        (_("Disk"), 122),
        (_("Network"), 96),
        (_("Uptime"), 96),
        (_("Updates"), 96),
    ]
    return Tree(
        headers,
        right_aligned=(7, 8, 9),
        hide_below_width={1: 1100, 7: 1000, 8: 900, 2: 820, 9: 760},
        accessible_name=_("Nodes"),
    )
