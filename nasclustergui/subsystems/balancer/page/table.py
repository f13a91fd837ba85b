"""The tree of load balancers and servers, with its actions."""

from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtCore import QModelIndex, Signal

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.actions import page_actions, tree_actions
from nasclustergui.subsystems.balancer.badges import status_badge
from nasclustergui.subsystems.balancer.dialogs.balancer import BalancerDialog
from nasclustergui.subsystems.balancer.dialogs.configuration import HaproxyConfigDialog
from nasclustergui.subsystems.balancer.dialogs.statistics import HaproxyStatisticsDialog, StatisticsTab
from nasclustergui.subsystems.balancer.dialogs.versions import ConfigHistoryDialog
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.objects import balancer_path
from nasclustergui.subsystems.balancer.page.rows import BalancerRowBuilder, balancer_tree
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_set import ActionSection, ActionSet
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.drop_tree import DropTree
from nasclustergui.ui.widgets.drag_strip import DragStrip, DragStripMenu
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    Label,
    Separator,
    as_widget,
    col,
    combo,
    row,
    stretched,
)

NODE_MIME_TYPE = "application/x-nasclustergui-node"  # the MIME type of a dragged node
SPARKLINE_READINGS = 40  # the number of points in a sparkline


class BalancersSection(ActionSection):
    """The tree, updated through `set_state`.

    Signals:
        open_requested: Carries the name of the load balancer whose detail page is to be shown.
    """

    open_requested = Signal(str)

    filter_placeholder = N_("Filter load balancers")
    checks_plans = False  # planning parses the configuration, which is too slow for every poll
    tree: DropTree

    def __init__(
        self,
        profile: Profile,
        reader: BackgroundReader[BalancerManager],
        history: MetricHistory,
        is_detail: bool = False,
    ) -> None:
        """`history` supplies the sparklines. `is_detail` is for the Servers tab of a detail page."""
        super().__init__(reader)
        self._history = history
        self._filter_text = ""
        self._only_balancer = ""
        self._profile = profile
        self._row_builder = BalancerRowBuilder()
        self.state = BalancerState()
        self._blocked_reason = _("Loading load balancers…")
        self._read_at: float | None = None
        names = (node.name for node in profile.nodes)
        description = _("Nodes that can be dragged onto a load balancer")
        self.tree = balancer_tree()
        self.nodes = DragStrip(NODE_MIME_TYPE, names, description)
        states = (ServerStatus.UP, ServerStatus.DOWN, ServerStatus.DRAIN, ServerStatus.MAINT)
        choices = [(_("State: {state}").format(state=badge.label), badge.state) for badge in map(status_badge, states)]
        self.status_filter = combo([(_("State: all"), ""), *choices], _("Show servers in this state"))
        self._create_actions(is_detail)
        self.filter_controls = [self.status_filter]
        self.action_bar = self.action_set.create_bar()
        hint = Label(_("Drag a node onto a load balancer:"), "caption", "text_secondary")
        nodes = row(hint, stretched(self.nodes), self.add_button, gap=8, margins=(12, 4, 12, 0))
        self.stack = ContentStack(
            as_widget(col(stretched(self.tree), Separator(), nodes, gap=0)), _("Loading load balancers…")
        )
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.tree)
        self._connect_signals()
        self._update_buttons()

    def _create_actions(self, is_detail: bool) -> None:
        handlers: dict[str, Callable[..., object]] = {
            "create": partial(self.edit_balancer, ""),
            "edit-config": partial(self.start_action, HaproxyConfigDialog, self.reader),
            "versions": partial(self.start_action, ConfigHistoryDialog, self.reader),
            "statistics": self.show_statistics,
            "open": lambda _server: self.row_details.open(self.tree.current_key()),
            "edit": lambda _server: self.edit_balancer(self._selected_names()[0]),
            "add-server": lambda _server: self.add_button.showMenu(),
        }
        self.page_actions = ActionSet(self, page_actions(), handlers=handlers)
        self._create_first_button = self.page_actions.create_button("create")
        actions = [action for action in tree_actions() if action.id != "open" or not is_detail]
        self.action_set = ActionSet(self, actions, self.tree, handlers=handlers)
        self.tree.object_path_of = lambda row: balancer_path(row.key)
        self.row_details = RowDetails(self.tree, _describe_server, self.action_set, open_own_page=self._open_balancer)
        menu = DragStripMenu(self.nodes, "server", lambda node: self._drop_feedback(self.tree.current_key(), node))
        menu.triggered.connect(
            lambda item: self.start_action(self._plan_add_node, self.tree.current_key(), item.text())
        )
        self.add_button = self.action_set.create_button("add-server", small=True)
        for add_button in (self.add_button, self.action_set.button("add-server")):
            add_button.setProperty("menu", True)
            add_button.setMenu(menu)

    def _connect_signals(self) -> None:
        self.status_filter.currentIndexChanged.connect(lambda _index: self.update_rows())
        self.tree.expanded.connect(self._on_expanded)
        self.tree.accept_drops_of(NODE_MIME_TYPE, self._drop_feedback)
        self.tree.dropped.connect(partial(self.start_action, self._plan_add_node))

    # ---- Display

    def set_state(self, state: BalancerState, error: NasError | None) -> None:
        """Show a new state, or the error that kept it from being read."""
        if error is None:
            self._read_at = wall_time()
        self.state = state
        self._blocked_reason = _("The load balancers are currently unavailable.") if error else ""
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
            stale=bool(self.blocked_reason()),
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
        self.page_actions.update()
        self.action_set.update()
        self.nodes.setEnabled(not self._blocked_reason)

    # ---- Actions

    def _selected_names(self) -> list[str]:
        """Return the name of the selected load balancer, followed by that of the server if one is selected."""
        return self.tree.current_key().split("/")

    def _open_balancer(self, selected: Row) -> bool:
        """Request the page of a load balancer. Return False for a server, whose row has data."""
        if selected.data is None:
            self.open_requested.emit(selected.key)
        return selected.data is None

    def action_state(self) -> BalancerState:
        return self.state

    def blocked_reason(self) -> str:
        return self._blocked_reason

    def row_arguments(self, key: str) -> list[str]:
        """The key may also be the name of a virtual IP, or of the load balancer of a detail page."""
        return self._selected_names() if key == self.tree.current_key() else [key]

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        return plan_function(self.state, *arguments, self._profile.name)

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        return dialog_class(self.state, self._profile, self.window(), *arguments)

    def edit_balancer(self, name: str) -> None:
        """Open the dialog for a load balancer, or with "" for a new one."""
        self.start_action(BalancerDialog, name, self.reader)

    def show_statistics(self, tab: StatisticsTab = StatisticsTab.FRONTENDS) -> None:
        dialog = HaproxyStatisticsDialog(self._profile, self.window(), tab)
        dialog.show_state(self.state, self._blocked_reason)
        self.show_dialog(dialog)

    def _plan_add_node(self, state: BalancerState, key: str, node: str, _cluster: str) -> Plan:
        """Plan adding a node to the load balancer of the row with this key."""
        return plans.plan_add_node(state, key.partition("/")[0], node, self._profile)

    def _drop_feedback(self, key: str, node: str) -> tuple[str, str]:
        """Return the color role and text for a drop target: the plan's title, or why there is no plan."""
        try:
            return "info", self._plan_add_node(self.state, key, node, "").title
        except NasError as error:
            return "critical", str(error)


def _describe_server(server_row: Row) -> RowDescription:
    return RowDescription(_("Backend server"), balancer_path(server_row.key), name=server_row.key)
