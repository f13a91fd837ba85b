"""The tree of load balancers and servers, with its actions."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import QModelIndex, Signal

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import N_, _, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.dialogs.balancer import BalancerDialog
from nasclustergui.subsystems.balancer.dialogs.forms import WeightDialog
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BackendServer, BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.page.rows import BalancerRowBuilder, balancer_tree, status_badge
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.menus import MenuGroups, build_row_menu
from nasclustergui.ui.pages.section import Section, tool_button
from nasclustergui.ui.tables.drop_tree import DropTree
from nasclustergui.ui.widgets.drag_strip import DragStrip, DragStripMenu
from nasclustergui.ui.widgets.parts import (
    Button,
    ContentStack,
    Label,
    Separator,
    as_widget,
    button,
    col,
    combo,
    row,
    stretched,
)

NODE_MIME_TYPE = "application/x-nasclustergui-node"  # the MIME type of a dragged node
SPARKLINE_READINGS = 40  # the number of points in a sparkline


class BalancersSection(Section):
    """The tree, updated through `set_state`.

    Signals:
        open_requested: Carries the name of the load balancer whose detail page is to be shown.
    """

    open_requested = Signal(str)

    filter_placeholder = N_("Filter load balancers")
    tree: DropTree

    def __init__(self, profile: Profile, reader: BackgroundReader[BalancerManager], history: MetricHistory) -> None:
        """`history` supplies the sparklines."""
        super().__init__(reader)
        self._history = history
        self._filter_text = ""
        self._only_balancer = ""
        self._profile = profile
        self._row_builder = BalancerRowBuilder()
        self.state = BalancerState()
        self.disabled_reason = _("Loading load balancers…")  # why changes are disabled; normally ""
        self._read_at: float | None = None
        self._create_first_button = button(_("Create load balancer…"), "primary", "plus", on_click=self.create_new)
        names = (node.name for node in profile.nodes)
        description = _("Nodes that can be dragged onto a load balancer")
        self.tree = balancer_tree()
        self.nodes = DragStrip(NODE_MIME_TYPE, names, description)
        states = (ServerStatus.UP, ServerStatus.DOWN, ServerStatus.DRAIN, ServerStatus.MAINT)
        choices = [(_("State: {state}").format(state=badge.label), badge.state) for badge in map(status_badge, states)]
        self.status_filter = combo([(_("State: all"), ""), *choices], _("Show servers in this state"))
        self._make_buttons()
        self.filter_controls = [self.status_filter]
        self.action_bar = ActionBar([self.drain_button, self.ready_button, self.edit_button], menu=self.menu_groups)
        hint = Label(_("Drag a node onto a load balancer:"), "caption", "text_secondary")
        nodes = row(hint, stretched(self.nodes), self.add_button, gap=8, margins=(12, 4, 12, 0))
        self.stack = ContentStack(
            as_widget(col(stretched(self.tree), Separator(), nodes, gap=0)), _("Loading load balancers…")
        )
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.tree)
        self._connect_signals()
        self._update_buttons()

    def _make_buttons(self) -> None:
        def server_tool(text: str, icon: str, target_state: str) -> Button:
            return tool_button(
                text, icon, lambda: self.propose_plan(plans.plan_server_state, *self._selected_names(), target_state)
            )

        self.drain_button = server_tool(pgettext("server", "Drain…"), "log-out", "drain")
        self.maint_button = server_tool(_("Maintenance…"), "wrench", "maint")
        self.ready_button = server_tool(_("Enable…"), "play", "ready")
        self.weight_button = tool_button(
            _("Weight…"), "sliders-horizontal", lambda: self.open_dialog(WeightDialog, *self._selected_names())
        )
        self.edit_button = tool_button(
            _("Edit…"), "pencil", lambda: self.open_dialog(BalancerDialog, self._selected_names()[0], self.reader)
        )
        self.delete_button = tool_button(_("Delete…"), "trash-2", self._remove, "danger-quiet")
        self.add_button = button(_("Add server"), icon="plus", small=True, has_menu=True)
        self.add_button.setMenu(
            DragStripMenu(self.nodes, "server", lambda node: self._drop_feedback(self.tree.current_key(), node))
        )
        self.add_button.menu().triggered.connect(
            lambda item: self.propose_plan(self._plan_add_node, self.tree.current_key(), item.text())
        )
        self._server_buttons = (self.drain_button, self.maint_button, self.ready_button, self.weight_button)
        self.open_button = tool_button(_("Open"), "arrow-right", self._open)
        for menu_only in (self.open_button, self.maint_button, self.weight_button, self.delete_button):
            menu_only.setParent(self)
            menu_only.hide()

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        return [
            [] if self._only_balancer else [self.open_button],
            self._server_buttons if self.selected_item(BackendServer) else [self.add_button],
            [self.edit_button, self.delete_button],
        ]

    def _connect_signals(self) -> None:
        self.status_filter.currentIndexChanged.connect(lambda _index: self.update_rows())
        self.tree.expanded.connect(self._on_expanded)
        self.tree.current_row_changed.connect(lambda _key: self._update_buttons())
        self.tree.row_activated.connect(lambda _key: self._open())
        self.tree.properties_requested.connect(lambda _key: self.edit_button.click())
        self.tree.delete_requested.connect(lambda _key: self.delete_button.click())
        self.tree.set_context_menu_factory(lambda _row: build_row_menu(self.tree, self.menu_groups()))
        self.tree.accept_drops_of(NODE_MIME_TYPE, self._drop_feedback)
        self.tree.dropped.connect(partial(self.propose_plan, self._plan_add_node))

    # ---- Display

    def set_state(self, state: BalancerState, error: NasError | None) -> None:
        """Show a new state, or the error that kept it from being read."""
        if error is None:
            self._read_at = wall_time()
        self.state = state
        self.disabled_reason = _("The load balancers are currently unavailable.") if error else ""
        self.update_rows()
        if state.balancers:
            self.stack.show_content()
        elif error is None:
            text = _("A load balancer distributes clients across several nodes and skips those that fail.")
            self.stack.show_empty("scale", _("No load balancers yet"), text, [self._create_first_button])
        if error is not None:
            self.stack.show_failed(error, self._read_at)

    def set_filter(self, text: str) -> None:
        self._filter_text = text
        self.update_rows()  # the filter must see up-to-date rows
        super().set_filter(text)

    def restrict_to(self, balancer: str) -> None:
        """Show only this load balancer from the next state on."""
        self._only_balancer = balancer
        self.status_filter.setCurrentIndex(0)

    def update_rows(self) -> None:
        rows = self._row_builder.rows(
            [balancer for balancer in self.state.balancers if self._only_balancer in ("", balancer.name)],
            stale=bool(self.disabled_reason),
            recent_rates=self._history.recent_values_getter("rate", SPARKLINE_READINGS),
            only_state=self.status_filter.currentData(),
            collapsed=self._collapsed(),
        )
        self.tree.update_rows(rows)
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._update_buttons()

    def _collapsed(self) -> set[str]:
        """Return the collapsed load balancers, except the selected one. None count as collapsed while filtering."""
        if self._filter_text or self._only_balancer or self.status_filter.currentData():
            return set()
        names = {balancer.name for balancer in self.state.balancers} - {self._selected_names()[0]}
        return {name for name in names if not self.tree.isExpanded(self.tree.tree_model.find(name))}

    def _on_expanded(self, index: QModelIndex) -> None:
        if self.tree.tree_model.key(index) in self._row_builder.outdated_balancers:
            self.update_rows()

    def _update_buttons(self) -> None:
        """Enable the buttons for the selected row. A disabled button gives the reason in its tooltip."""
        server = self.selected_item(BackendServer)
        selected = self.tree.current_key()
        self.open_button.set_enabled(bool(selected), _("Select a load balancer."))
        self.delete_button.set_text(_("Remove…") if server else _("Delete…"))
        disabled_reason = self.disabled_reason or ("" if selected else _("Select a load balancer."))
        for item in (self.add_button, self.edit_button, self.delete_button):
            item.set_enabled(not disabled_reason, disabled_reason)
        self.nodes.setEnabled(not self.disabled_reason)
        if server is None:
            for item in self._server_buttons:
                item.set_enabled(False, self.disabled_reason or _("Select a server."))
        else:
            self._update_server_buttons(server, disabled_reason)

    def _update_server_buttons(self, server: BackendServer, disabled_reason: str) -> None:
        if server.status is ServerStatus.NOT_LOADED:
            disabled_reason = disabled_reason or _("The running HAProxy has not loaded this server.")
        redundant_actions = {
            ServerStatus.DRAIN: (self.drain_button, _("The server is already draining.")),
            ServerStatus.MAINT: (self.maint_button, _("The server is already in maintenance.")),
        }
        redundant_button, reason = redundant_actions.get(
            server.status, (self.ready_button, _("The server is neither draining nor in maintenance."))
        )
        for item in self._server_buttons:
            tooltip = disabled_reason or (reason if item is redundant_button and not server.differing_statuses else "")
            item.set_enabled(not tooltip, tooltip)

    # ---- Actions

    def _selected_names(self) -> list[str]:
        """Return the name of the selected load balancer, followed by that of the server if one is selected."""
        return self.tree.current_key().split("/")

    def _open(self) -> None:
        if self._only_balancer:
            self.edit_button.click()
        else:
            self.open_requested.emit(self._selected_names()[0])

    def propose_plan(self, planner: Callable[..., Plan], *args: object) -> None:
        """Show for review the plan that `planner` builds from the latest state, `args` and the cluster name."""
        self.propose(lambda: planner(self.state, *args, self._profile.name))

    def open_dialog(self, dialog_class: Callable[..., ValidatingDialog], *args: object) -> None:
        """Open a dialog for the latest state, or show why it cannot be opened."""
        self.propose(lambda: self.open_plan_dialog(dialog_class(self.state, self._profile, self.window(), *args)))

    def _plan_add_node(self, state: BalancerState, key: str, node: str, _cluster: str) -> Plan:
        """Plan adding a node to the load balancer of the row with this key."""
        return plans.plan_add_node(state, key.partition("/")[0], node, self._profile)

    def _drop_feedback(self, key: str, node: str) -> tuple[str, str]:
        """Return the color role and text for a drop target: the plan's title, or why there is no plan."""
        try:
            return "info", self._plan_add_node(self.state, key, node, "").title
        except NasError as error:
            return "critical", str(error)

    def _remove(self) -> None:
        """Remove the selected server, or delete the selected load balancer."""
        self.propose_plan(
            plans.plan_remove_server if self.selected_item(BackendServer) else plans.plan_delete,
            *self._selected_names(),
        )

    def create_new(self) -> None:
        self.open_dialog(BalancerDialog, "", self.reader)
