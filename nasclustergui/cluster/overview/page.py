"""The Overview page: overall status, totals, topology, endpoints, capacity, throughput and recent events."""

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import QEvent, QObject, Qt
from PySide6.QtGui import QHideEvent, QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QMenu, QSizePolicy, QWidget

from nasclustergui.cluster.alerts.log_links import subject_logs_command
from nasclustergui.cluster.backup.reminder import BACKUP_ACTION
from nasclustergui.cluster.file_server.answers.summary import find_answers
from nasclustergui.cluster.file_server.checklist.card import ChecklistCard
from nasclustergui.cluster.file_server.checklist.controller import ChecklistController
from nasclustergui.cluster.file_server.checklist.model import ChecklistItem
from nasclustergui.cluster.impact.simulation import disk_contents
from nasclustergui.cluster.overview.capacity import CapacityCard
from nasclustergui.cluster.overview.endpoints import EndpointsCard
from nasclustergui.cluster.overview.first_step import FirstStepBanner, suggest_first_step
from nasclustergui.cluster.overview.forecasts import history_loader
from nasclustergui.cluster.overview.office import client_endpoints
from nasclustergui.cluster.overview.simulation import FailureSimulationCard, FaultToleranceLine
from nasclustergui.cluster.overview.throughput import ThroughputCard
from nasclustergui.cluster.overview.totals import TotalsRow
from nasclustergui.cluster.overview.verdict_card import VerdictCard
from nasclustergui.cluster.topology import build_topology, with_object_statuses
from nasclustergui.cluster.verdict import HealthVerdict
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.object_status import NO_FAULTS
from nasclustergui.core.series import SeriesStore
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.topology.view import TopologyView
from nasclustergui.ui.widgets.event_list import EventList
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, as_widget, button, col, row, stretched
from nasclustergui.ui.widgets.scrolling import PlainScrollArea

# With more nodes, the topology and the capacities follow a new state in a later turn of the event loop, so that their
# time does not add to that of the other pages.
MAX_NODES_UPDATED_AT_ONCE = 20
DEFERRED_UPDATE_MS = 30
MAX_RECENT_EVENTS = 8


class OverviewPage(Page):
    """The Overview page. Update it with `set_state`, `set_events` and `refresh_charts`."""

    page_id = "overview"

    def __init__(
        self, jobs: JobRunner | None = None, series_store: SeriesStore | None = None, session: Session | None = None
    ) -> None:
        """Create the page. The fault tolerance needs `jobs`, and forecasts and checklist also need the `session`."""
        super().__init__()
        self._state: ClusterState | None = None
        self._statuses = NO_FAULTS
        self.totals = TotalsRow()
        self.verdict = VerdictCard()
        self.first_step_banner = FirstStepBanner()
        self.backup_button = button(
            _("Back up cluster…"), "link", small=True, on_click=lambda: self.command_requested.emit(BACKUP_ACTION)
        )
        self._backup_reason = Label("", "body", "text_secondary", wrap=True)
        self.backup_card = Panel(
            col(self._backup_reason, row(self.backup_button, FLEXIBLE_SPACE), gap=2, margins=(15, 10, 15, 6))
        )
        self.backup_card.hide()
        self.checklist = ChecklistCard()
        self._checklist_controller = ChecklistController(session, jobs, self) if session and jobs else None
        self.tolerance_line = FaultToleranceLine(jobs)
        self.simulate_button = button(_("Simulate failure"), "quiet", "unplug", small=True)
        self.simulate_button.setCheckable(True)
        self.topology_view = TopologyView()
        self.endpoints = EndpointsCard()
        self.capacity = CapacityCard(BackgroundReader(jobs, partial(history_loader, session)) if session else None)
        self.throughput = ThroughputCard(SeriesStore() if series_store is None else series_store)
        self.events = EventList()
        self.simulation_card = FailureSimulationCard()
        self._no_events = Label(_("No recent events."), "body", "text_muted")
        cards = (self.endpoints, self.capacity, stretched(self.throughput), stretched(self._events_card(), factor=2))
        self._side_column = col(self.checklist, self.backup_card, *cards, gap=12)
        self._side_cards = PlainScrollArea(as_widget(self._side_column))
        self._escape = QShortcut(QKeySequence(Qt.Key.Key_Escape), self, lambda: self.simulate_button.setChecked(False))
        self._update_timer = single_shot_timer(self, DEFERRED_UPDATE_MS, self._show_state)
        self._lay_out()
        self._connect()
        self._set_simulating(False)

    def _events_card(self) -> Panel:
        timeline = button(
            _("Timeline"), "link", small=True, on_click=lambda: self.command_requested.emit("page:timeline")
        )
        head = row(Label(_("Recent events"), "heading"), FLEXIBLE_SPACE, timeline, margins=(15, 8, 10, 0))
        empty_note = row(self._no_events, margins=(15, 0, 15, 0))
        self.events.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)  # The whole column scrolls.
        self.events.viewport().installEventFilter(self)
        self.events.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Ignored)
        return Panel(col(head, empty_note, stretched(self.events), gap=2, margins=(1, 0, 1, 8)))

    def _lay_out(self) -> None:
        title = Label(_("Topology"), "heading")
        head = row(
            title,
            stretched(self.tolerance_line, factor=100),
            FLEXIBLE_SPACE,
            self.simulate_button,
            gap=12,
            margins=(8, 8, 0, 0),
        )
        topology_card = Panel(col(head, stretched(self.topology_view), gap=4, margins=(8, 0, 8, 4)))
        for side in (self._side_cards, self.simulation_card):
            side.setMinimumWidth(theme.px(250))
            side.setMaximumWidth(theme.px(460))
        lower = row(
            stretched(topology_card, factor=71),
            stretched(self._side_cards, factor=29),
            stretched(self.simulation_card, factor=29),
            gap=12,
        )
        self.setLayout(col(self.verdict, self.first_step_banner, stretched(lower), gap=12, margins=(24, 4, 24, 16)))

    def _connect(self) -> None:
        view = self.topology_view
        for requested in (
            self.totals.opened,
            self.verdict.action_requested,
            self.first_step_banner.action_requested,
            self.checklist.action_requested,
            self.endpoints.opened,
            self.capacity.list.opened,
            view.row_opened,
        ):
            requested.connect(self.command_requested)
        if controller := self._checklist_controller:
            controller.items_changed.connect(self._show_checklist)
            controller.toast_requested.connect(self.toast_requested)
            self.checklist.dismiss_button.clicked.connect(controller.dismiss)
        view.node_opened.connect(self._open_node)
        view.nodes_picked.connect(self.simulation_card.toggle)
        view.menu_requested.connect(lambda node, position: self.node_menu(node).popup(position))
        self.simulate_button.toggled.connect(self._set_simulating)
        self.simulation_card.closed.connect(lambda: self.simulate_button.setChecked(False))
        self.simulation_card.changed.connect(self._show_topology)
        self.tolerance_line.changed.connect(
            lambda: self.simulation_card.show_examples(self.tolerance_line.tolerance.critical_node_sets)
        )
        self.events.opened.connect(
            lambda event: self.command_requested.emit(subject_logs_command(event.at, event.subject))
        )

    def header_actions(self) -> list[QWidget]:
        return [self.totals]

    def show_backup_reminder(self, reason: str) -> None:
        self._backup_reason.set_text(reason)
        self._show_checklist(self.checklist.items)
        self.refresh_checklist()

    def refresh_checklist(self) -> None:
        if self._checklist_controller is not None:
            self._checklist_controller.refresh()

    def _show_checklist(self, items: Sequence[ChecklistItem]) -> None:
        """The checklist includes the reminder of the cluster backup."""
        self.checklist.show_items(items)
        self.backup_card.setVisible(bool(self._backup_reason.text()) and not items)

    def _place_checklist(self, verdict: HealthVerdict) -> None:
        """During a critical problem, what the clients experience comes first."""
        position = 2 if verdict.severity is Severity.CRITICAL else 0
        if self._side_column.indexOf(self.checklist) != position:
            self._side_column.removeWidget(self.checklist)
            self._side_column.insertWidget(position, self.checklist)

    def set_state(self, state: ClusterState, verdict: HealthVerdict) -> None:
        self._state = state
        self._statuses = verdict.object_statuses
        self.verdict.show_verdict(verdict, find_answers(state, verdict))
        self._place_checklist(verdict)
        if self._checklist_controller is not None:
            self._checklist_controller.set_state(state)
        self.first_step_banner.show_step(suggest_first_step(state), verdict.most_urgent_problem is None)
        self.totals.set_state(state, self._statuses)
        self.tolerance_line.set_state(state)
        if len(state.nodes.nodes) <= MAX_NODES_UPDATED_AT_ONCE:
            self._show_state()
        elif not self._update_timer.isActive():
            self._update_timer.start()

    def set_events(self, events: Sequence[Event]) -> None:
        self.events.show_events(events[:MAX_RECENT_EVENTS])
        self._no_events.setVisible(not events)
        self._fit_events()

    def _fit_events(self) -> None:
        self.events.setMinimumHeight(max(theme.px(24), self.events.rows_height()))

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() == QEvent.Type.Resize:  # The titles wrap with the width.
            self._fit_events()
        return super().eventFilter(watched, event)

    def refresh_charts(self) -> None:
        """Show the samples that were added to the series store."""
        if self._state is not None and self.throughput.isVisible():
            self.throughput.refresh([node.name for node in self._state.nodes.nodes])

    def refresh_now(self) -> None:
        self.capacity.discard_forecasts()
        self.refresh_checklist()

    def shut_down(self) -> None:
        self._set_page_shown(False)
        self._update_timer.stop()
        self.capacity.discard_forecasts()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._show_state()
        self._set_page_shown(True)

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self._set_page_shown(False)

    def _set_page_shown(self, shown: bool) -> None:
        if self._checklist_controller is not None:
            self._checklist_controller.set_page_shown(shown)

    def _show_state(self) -> None:
        if self._state is not None and self.isVisible():
            self._show_topology()
            self.endpoints.show_endpoints(client_endpoints(self._state), self._statuses)
            self.capacity.set_state(self._state)
            self.refresh_charts()

    def _show_topology(self) -> None:
        """Show the current topology, or the simulated one during a failure simulation."""
        if self._state is None:
            return
        simulation = None
        if self.simulate_button.isChecked():
            self.simulation_card.set_state(self._state)
            simulation = self.simulation_card.simulation
        topology = build_topology(self._state, simulation)
        self.topology_view.show_topology(
            with_object_statuses(topology, self._statuses) if simulation is None else topology
        )

    def _set_simulating(self, on: bool) -> None:
        """Start or end the failure simulation, in which clicking a node marks it as failed."""
        self.topology_view.set_picking(on)
        self._escape.setEnabled(on)
        self.simulation_card.setVisible(on)
        self._side_cards.setVisible(not on)
        self.simulation_card.select()

    def _open_node(self, node: str) -> None:
        self.command_requested.emit(f"node.open:{node}")

    def run_action(self, action: str) -> bool:
        """Handle "overview.checklist" and "overview.simulate_failure:NODE". The node is optional."""
        action_id, _colon, node = action.partition(":")
        if action_id == "overview.checklist" and self._checklist_controller is not None:
            self.simulate_button.setChecked(False)
            self._checklist_controller.bring_back()
            return True
        if action_id != "overview.simulate_failure":
            return False
        self.simulate_button.setChecked(True)
        self.simulation_card.select([node] if node else [])
        return True

    def node_menu(self, node: str) -> QMenu:
        """Return a node's context menu, which can simulate the failure of the node, its rack or a data disk."""
        menu = QMenu(self)
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)

        def add_failure(name: str, icon: str, toggle: Callable[[], object]) -> None:
            text = _("Simulate failure of {name}").format(name=name)
            entry = menu.addAction(theme.icon(icon), text, partial(self.simulate_button.setChecked, True))
            entry.triggered.connect(lambda: toggle())

        menu.addAction(theme.icon("server"), _("Show {name}").format(name=node), partial(self._open_node, node))
        add_failure(node, "unplug", partial(self.simulation_card.toggle, [node]))
        state = self._state
        node_state = state.nodes.node(node) if state is not None else None
        if state is not None and node_state is not None:
            if node_state.rack:
                rack = [item.name for item in state.nodes.nodes if item.rack == node_state.rack]
                add_failure(node_state.rack, "layers", partial(self.simulation_card.toggle, rack))
            for device, users in disk_contents(state, node).items():
                toggle_disk = partial(self.simulation_card.toggle_disk, node, device)
                add_failure(f"{device} ({summarize_names(users)})", "hard-drive", toggle_disk)
        return menu
