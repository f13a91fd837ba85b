"""The Nodes page: a table of all machines and the details of the selected one."""

from __future__ import annotations

from functools import partial

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QGuiApplication, QKeySequence, QResizeEvent, QShortcut, QShowEvent
from PySide6.QtWidgets import QBoxLayout, QHBoxLayout, QMenu, QVBoxLayout, QWidget

from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.cluster.nodes.detail import NodeDetail
from nasclustergui.cluster.nodes.rows import node_rows
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines.model import Link, NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import Panel, SearchField, Separator, Tree, button, col, label, row

SIDE_BY_SIDE_WIDTH = 1700  # from this page width, the details are beside the table instead of below it


class NodesPage(Page):
    """The Nodes page. Update it with `set_state`. `chart_activated` carries the node and the chart to enlarge."""

    reconnect_requested = Signal(str)
    add_requested = Signal()
    chart_activated = Signal(str, str)
    page_id = "nodes"

    def __init__(self, series_store: SeriesStore, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._state: ClusterState | None = None
        self.filter = SearchField(_("Filter nodes"))
        self._count = label("", "caption", "text3")
        identity_columns = [(_("Node"), -1), (_("Address"), 120), (_("Role"), 90), (_("Status"), 204)]
        metric_columns = [(_("CPU"), 122), (_("Memory"), 122), (_("Disk"), 146), (_("Network"), 96)]
        self.tree = Tree(
            [*identity_columns, *metric_columns], right_aligned=(7,), hide_below={1: 900, 2: 820}, name=_("Nodes")
        )
        self.detail = NodeDetail(series_store)
        self.add_button = button(_("Add node…"), "primary", "plus", tip=_("Ctrl+N"), on_click=self.add_requested.emit)
        self._build_layout()
        self.filter.textChanged.connect(self.tree.set_filter)
        self.tree.row_changed.connect(lambda _key: self._show_detail())
        self.tree.set_menu(self._menu)
        for action in node_actions():
            if action.shortcut:
                QShortcut(QKeySequence(action.shortcut), self).activated.connect(partial(self._on_shortcut, action.id))
        self.detail.reconnect_requested.connect(self.reconnect_requested)
        self.detail.command.connect(self.command)
        self.detail.chart_activated.connect(self.chart_activated)

    def _on_shortcut(self, action: str) -> None:
        if node := self.selected_node():
            self.command.emit(f"{action}:{node}")

    def _build_layout(self) -> None:
        tools = row(self.filter, None, self._count, gap=8, margins=(12, 10, 14, 10))
        table = Panel(col(tools, Separator(), (self.tree, 1), gap=0, margins=(1, 1, 1, 8)))
        table.setMinimumHeight(theme.px(180))
        self._split: QBoxLayout = QVBoxLayout(self)
        self._split.setContentsMargins(24, 4, 24, 16)
        self._split.setSpacing(14)
        self._split.addWidget(table, 11)
        self._split.addWidget(self.detail, 10)

    def resizeEvent(self, event: QResizeEvent) -> None:
        wide = self.width() >= SIDE_BY_SIDE_WIDTH
        direction = QHBoxLayout.Direction.LeftToRight if wide else QVBoxLayout.Direction.TopToBottom
        if self._split.direction() != direction:
            self._split.setDirection(direction)
        super().resizeEvent(event)

    def set_state(self, state: ClusterState) -> None:
        """Store the state, which arrives every second, and display it only while the page is visible."""
        self._state = state
        if self.isVisible():
            self._show(state)

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._state is not None:
            self._show(self._state)

    def _show(self, state: ClusterState) -> None:
        nodes = state.nodes.nodes
        self.tree.update_rows(node_rows(state))
        text = ngettext("{n} node, {online} online", "{n} nodes, {online} online", len(nodes))
        self._count.set_text(text.format(n=len(nodes), online=sum(node.online for node in nodes)))
        self.set_subtitle(_("Roles, bricks and resource usage of each node"))
        if nodes and not self.tree.current_key():
            self.tree.select_key(nodes[0].name)
        self._show_detail()

    def refresh_charts(self) -> None:
        if self.isVisible():
            self.detail.refresh_charts()

    def select_node(self, name: str) -> None:
        if self._state is not None and not self.isVisible():
            self._show(self._state)
        self.tree.select_key(name)

    def header_actions(self) -> list[QWidget]:
        return [self.add_button]

    def create_new(self) -> None:
        if self.add_button.isEnabled():
            self.add_requested.emit()

    def focus_filter(self) -> None:
        self.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def _current_node(self) -> NodeState | None:
        key = self.tree.current_key()
        if self._state is None or not key:
            return None
        node = self._state.nodes.node
        rows = self.tree.rows
        return node(key) or node(rows.key(self.tree.currentIndex().parent()))  # for a brick or member row, use its node

    def selected_node(self) -> str:
        """Return the name of the selected node, or ""."""
        node = self._current_node()
        return node.name if node is not None else ""

    def _show_detail(self) -> None:
        node = self._current_node()
        if self._state is not None and node is not None:
            self.detail.show_node(self._state, node)

    def _menu(self, entry: Row) -> QMenu:
        menu = QMenu(self)
        menu.setToolTipsVisible(True)
        menu.addAction(_("Copy row"), lambda: QGuiApplication.clipboard().setText(self.tree.copy_text()))
        node = self._state.nodes.node(entry.key) if self._state is not None else None
        if node is None:
            return menu
        for action in sorted(node_actions(), key=lambda action: action.destructive):
            command = partial(self.command.emit, f"{action.id}:{node.name}")
            item = menu.addAction(theme.icon(action.icon), action.title, command)
            reason = action.unavailable_reason(self._state, node)
            item.setEnabled(not reason)
            item.setToolTip(reason)
        if node.link is not Link.ONLINE:
            menu.addAction(theme.icon("rotate-cw"), _("Connect now"), partial(self.reconnect_requested.emit, node.name))
        return menu

    def run_action(self, action: str) -> bool:
        """Handle "nodes.add", "nodes.retry:NAME", "nodes.connect:NAME", "nodes.show:NAME" or a tab such as
        "nodes.disks:NAME".
        """
        if action == "nodes.add":
            self.create_new()
            return True
        verb, _colon, name = action.partition(":")
        kind, _dot, target = verb.partition(".")
        if kind != "nodes" or target not in ("retry", "connect", "show", *self.detail.tabs.views):
            return False
        self.select_node(name)
        if target in ("retry", "connect"):
            self.reconnect_requested.emit(name)
        elif target != "show":
            self.detail.tabs.open(target)
        return True
