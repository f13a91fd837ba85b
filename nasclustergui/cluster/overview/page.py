"""The Overview page: overall status, tiles, topology, recent events, and first steps for a new cluster."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QHBoxLayout, QMenu, QWidget

from nasclustergui.cluster.alerts.log_links import subject_logs_command
from nasclustergui.cluster.impact.simulation import disk_contents
from nasclustergui.cluster.overview.simulation import FailureSimulationCard, FaultToleranceLine
from nasclustergui.cluster.topology import build_topology
from nasclustergui.cluster.verdict import Verdict
from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import duration, exact_time, percent, short_time
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import OverviewTile
from nasclustergui.ui.accessibility import announce
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.topology.decorations import TopologyLegend
from nasclustergui.ui.topology.table import TopologyList
from nasclustergui.ui.topology.view import TopologyView
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.event_list import SEVERITY_STATES, EventList
from nasclustergui.ui.widgets.parts import (
    Badge,
    ElidedLabel,
    Icon,
    Meter,
    Panel,
    Separator,
    box,
    button,
    col,
    label,
    row,
)

FirstStep = tuple[str, str, Action]  # title, explanation and button
MAX_ADVICE_LINES = 4  # lines under "What to do"
MAX_OTHER_PROBLEMS = 2  # the remaining problems are on the Alerts page
SEVERITY_STATES = SEVERITY_STATES | {Severity.INFO: "ok", Severity.UNKNOWN: "unknown"}


class OverviewPage(Page):
    """The Overview page. Update it with `set_state` and `set_events`.

    `node_opened` is emitted when a node is double-clicked.
    """

    node_opened = Signal(str)
    page_id = "overview"

    def __init__(self, jobs: Jobs | None = None) -> None:
        """Create the page. Without `jobs`, the fault tolerance is not shown."""
        super().__init__()
        self._state: ClusterState | None = None
        self.verdict = VerdictCard()
        self.first_step_banner = FirstStepBanner()
        self.tiles = TileRow()
        self.topology_view = TopologyView()
        self.topology_list = TopologyList()
        self.legend = TopologyLegend()
        self.list_toggle = button("", "quiet", small=True, on_click=self._on_as_list)
        self.events = EventList()
        self.tolerance_line = FaultToleranceLine(jobs)
        self.simulation_card = FailureSimulationCard()
        self.simulate_button = button(_("Simulate failure"), "quiet", "unplug", small=True)
        self.simulate_button.setCheckable(True)
        self._escape = QShortcut(QKeySequence(Qt.Key.Key_Escape), self, lambda: self.simulate_button.setChecked(False))
        self.setLayout(
            col(
                self.verdict,
                self.first_step_banner,
                self.tiles,
                (self._lower_row(), 1),
                gap=12,
                margins=(24, 4, 24, 16),
            )
        )
        self.verdict.action_requested.connect(self.command)
        self.first_step_banner.action_requested.connect(self.command)
        self.verdict.all_alerts_requested.connect(lambda: self.command.emit("page:alerts"))
        self.topology_view.opened.connect(self.node_opened)
        self.topology_list.row_activated.connect(self._on_row)
        self.topology_view.picked.connect(self.simulation_card.toggle)
        self.topology_view.menu_requested.connect(lambda node, at: self.node_menu(node).popup(at))
        self.simulate_button.toggled.connect(self._set_simulating)
        self.simulation_card.closed.connect(lambda: self.simulate_button.setChecked(False))
        self.simulation_card.changed.connect(self._show_topology)
        self.tolerance_line.changed.connect(
            lambda: self.simulation_card.show_examples(self.tolerance_line.tolerance.critical_sets)
        )
        self._set_simulating(False)
        self.events.opened.connect(lambda event: self.command.emit(subject_logs_command(event.at, event.subject)))

    def _lower_row(self) -> QHBoxLayout:
        name = label(_("Topology"), "heading")
        head = row(
            name,
            (self.tolerance_line, 100),
            None,
            self.simulate_button,
            self.list_toggle,
            gap=12,
            margins=(16, 8, 8, 0),
        )
        legend = row(self.legend, margins=(16, 0, 16, 8))
        topology_panel = Panel(
            col(head, (self.topology_view, 1), (self.topology_list, 1), legend, gap=4, margins=(1, 0, 1, 1))
        )
        self._show_as_list(False)
        timeline = button(_("Timeline"), "link", small=True, on_click=lambda: self.command.emit("page:timeline"))
        title = row(label(_("Events"), "heading"), None, timeline, margins=(16, 10, 10, 0))
        self._no_events = label(_no_events_text(), "body", "text3", wrap=True)
        empty_note = row(self._no_events, margins=(16, 4, 16, 0))
        self._events_card = Panel(col(title, empty_note, (self.events, 1), gap=6, margins=(1, 0, 1, 8)))
        for card in (self._events_card, self.simulation_card):
            card.setMinimumWidth(theme.px(250))
        return row((topology_panel, 7), (self._events_card, 3), (self.simulation_card, 3), gap=12)

    def set_state(self, state: ClusterState, verdict: Verdict) -> None:
        self.verdict.show_verdict(verdict)
        self.first_step_banner.show_step(first_step(state), verdict.problem is None)
        self.tiles.show_tiles(overview_tiles(state))
        self.tolerance_line.set_state(state)
        self.set_samples(state)
        versions = (item.version(subsystem_state) for item, subsystem_state in state.subsystem_states)
        self.set_subtitle(" · ".join(filter(None, (state.profile.name, *versions))))

    def set_samples(self, state: ClusterState) -> None:
        """Take new node metrics, which only the topology displays."""
        self._state = state
        if self.isVisible():
            self._show_topology()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._show_topology()

    def _show_topology(self) -> None:
        """Show the current topology, or the simulated one during a failure simulation."""
        if self._state is None:
            return
        if is_simulating := self.simulate_button.isChecked():
            self.simulation_card.set_state(self._state)
        topology = build_topology(self._state, self.simulation_card.simulation if is_simulating else None)
        for part in (self.topology_view, self.legend, self.topology_list):
            part.show_topology(topology)

    def _set_simulating(self, on: bool) -> None:
        """Start or end the failure simulation, in which clicking a node marks it as failed."""
        self.topology_view.set_picking(on)
        self._escape.setEnabled(on)
        self.simulation_card.setVisible(on)
        self._events_card.setVisible(not on)
        self.simulation_card.select()

    def _on_row(self, node: str) -> None:
        if self.simulate_button.isChecked():
            self.simulation_card.toggle([node])
        else:
            self.node_opened.emit(node)

    def run_action(self, action: str) -> bool:
        """Handle "overview.simulate_failure:NAME", which simulates the failure of that node."""
        verb, _colon, node = action.partition(":")
        if verb != "overview.simulate_failure":
            return False
        self.simulate_button.setChecked(True)
        self.simulation_card.select([node])
        return True

    def node_menu(self, node: str) -> QMenu:
        """Return a node's context menu, which can simulate the failure of the node, its rack or a data disk."""
        menu = QMenu(self)
        text = _("Simulate failure of {name}")

        def offer(name: str, icon: str, choose: Callable[[], object]) -> None:
            entry = menu.addAction(
                theme.icon(icon), text.format(name=name), partial(self.simulate_button.setChecked, True)
            )
            entry.triggered.connect(lambda: choose())

        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        menu.addAction(theme.icon("server"), _("Show {name}").format(name=node), partial(self.node_opened.emit, node))
        offer(node, "unplug", partial(self.simulation_card.toggle, [node]))
        state = self._state
        node_state = state.nodes.node(node) if state is not None else None
        if state is not None and node_state is not None:
            if node_state.rack:
                rack = [item.name for item in state.nodes.nodes if item.rack == node_state.rack]
                offer(node_state.rack, "layers", partial(self.simulation_card.toggle, rack))
            for device, users in disk_contents(state, node).items():
                offer(
                    f"{device} ({summarize_names(users)})",
                    "hard-drive",
                    partial(self.simulation_card.toggle_disk, node, device),
                )
        return menu

    def _on_as_list(self) -> None:
        self._show_as_list(self.topology_list.isHidden())

    def _show_as_list(self, as_list: bool) -> None:
        """Switch between the diagram and the list."""
        self.topology_list.setVisible(as_list)
        for part in (self.topology_view, self.legend):
            part.setVisible(not as_list)
        self.list_toggle.set_icon("network" if as_list else "list-tree")
        self.list_toggle.set_text(_("Show diagram") if as_list else _("Show list"))

    def set_events(self, events: Sequence[Event]) -> None:
        self.events.show_events(events)
        self._no_events.setVisible(not events)


def first_step(state: ClusterState) -> FirstStep | None:
    """Return the suggested first step, or None if the cluster is already set up or that is unknown."""
    online = [node.name for node in state.nodes.nodes if node.online]
    for subsystem, subsystem_state in state.available_fresh:
        incomplete = subsystem.incomplete_nodes(subsystem_state, state.profile)
        if step := subsystem.setup_suggestion(subsystem_state, [name for name in online if name in incomplete]):
            return step
    return None


class FirstStepBanner(Banner):
    """Suggests the first step in a new cluster. Its signal carries the command of its button."""

    action_requested = Signal(str)

    def __init__(self) -> None:
        self.action_button = button("", "primary", on_click=lambda: self.action_requested.emit(self._command))
        super().__init__("info", title="", text="", buttons=[self.action_button])
        self._command = ""
        self.hide()

    def show_step(self, step: FirstStep | None, is_primary: bool) -> None:
        """Show the step. `is_primary` says that no problem on the page is more urgent."""
        self.setVisible(step is not None)
        if step is not None:
            title, text, action = step
            self._command = action.command
            self.set_message(DisplayState.INFO, title, text)
            self.action_button.set_text(action.label)
            self.action_button.set_kind("primary" if is_primary else "normal")


class _OtherProblemLabel(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._icon = Icon("info", "unknown", 14)
        self._text = ElidedLabel("", "body", "text2")
        self.setLayout(row(self._icon, self._text, gap=6))

    def show_problem(self, problem: Problem | None) -> None:
        self.setVisible(problem is not None)
        if problem is not None:
            name, role = theme.STATES[SEVERITY_STATES[problem.severity]]
            self._icon.set_icon(name, role)
            self._text.set_text(problem.title)


class VerdictCard(Panel):
    """Displays a `Verdict`. Clicking the problem's button emits its command, such as "SERVICE.heal:data"."""

    action_requested = Signal(str)
    all_alerts_requested = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._verdict: Verdict | None = None
        self._badge = Badge(DisplayState.UNKNOWN, _("Unknown"))
        self._since = label("", "caption", "text3")
        self._title = label("", "title", wrap=True)
        self._text = label("", "body", "text2", wrap=True)
        self._others = [_OtherProblemLabel() for _n in range(MAX_OTHER_PROBLEMS)]
        self._all_alerts_link = button("", "link", small=True, on_click=self.all_alerts_requested.emit)
        self._todos = [
            (label(str(n), "strong", "text3"), label("", "body", wrap=True)) for n in range(1, MAX_ADVICE_LINES + 1)
        ]
        self._action_button = button("", "primary", on_click=self._on_action)
        self._right = self._right_side()
        self._divider = Separator(vertical=True)
        self.setLayout(row((self._left_side(), 11), self._divider, (self._right, 8), gap=20, margins=(22, 16, 20, 16)))
        self.setAccessibleName(_("Overall status"))
        self.show_verdict(Verdict(Severity.UNKNOWN, _("Unknown"), _("Reading cluster status…")))

    def _left_side(self) -> QWidget:
        others = row(*self._others, None, self._all_alerts_link, gap=16)
        head = row(self._badge, self._since, None)
        return box(col(head, self._title, self._text, None, others, gap=6))

    def _right_side(self) -> QWidget:
        for number, _text in self._todos:
            number.setFixedWidth(theme.px(12))
            number.setAlignment(Qt.AlignmentFlag.AlignTop)
        self._todo_rows = [box(row(number, (text, 1))) for number, text in self._todos]
        title = label(_("What to do"), "label", "text3")
        button_row = row(self._action_button, None, margins=(0, 6, 0, 0))
        return box(col(title, *self._todo_rows, None, button_row, gap=6))

    def show_verdict(self, verdict: Verdict) -> None:
        state = SEVERITY_STATES[verdict.severity]
        old = self._verdict
        self._verdict = verdict
        self._badge.set_state(state, verdict.label)
        self._since.set_text(_since_text(verdict.problem))
        self._title.set_text(verdict.title)
        self._text.set_text(verdict.text)
        self._text.setVisible(bool(verdict.text))
        self.set_colors(side=theme.STATES[state][1])
        self._show_others(verdict)
        self._show_todo(verdict.problem)
        if old is None or (verdict.title, verdict.severity) != (old.title, old.severity):
            self.setAccessibleDescription(f"{verdict.label}. {verdict.title}. {verdict.text}")
            announce(self, f"{verdict.label}. {verdict.title}")

    def _show_others(self, verdict: Verdict) -> None:
        for widget, problem in zip(self._others, (*verdict.other_problems, *[None] * MAX_OTHER_PROBLEMS), strict=False):
            widget.show_problem(problem)
        total = len(verdict.other_problems) + (verdict.problem is not None)
        self._all_alerts_link.set_text(_("All {n} alerts").format(n=total))
        self._all_alerts_link.setVisible(total > 1)

    def _show_todo(self, problem: Problem | None) -> None:
        todo = problem.todo[:MAX_ADVICE_LINES] if problem is not None else ()
        for number, (line, (_number, text)) in enumerate(zip(self._todo_rows, self._todos, strict=True)):
            line.setVisible(number < len(todo))
            text.set_text(todo[number] if number < len(todo) else "")
        action_label = problem.action.label if problem is not None and problem.action is not None else ""
        self._action_button.setVisible(bool(action_label))
        self._action_button.set_text(action_label)
        self._right.setVisible(bool(todo or action_label))
        self._divider.setVisible(bool(todo or action_label))

    def _on_action(self) -> None:
        problem = self._verdict.problem if self._verdict is not None else None
        if problem is not None and problem.action is not None:
            self.action_requested.emit(problem.action.command)


def _since_text(problem: Problem | None) -> str:
    if problem is None or problem.since is None:
        return ""
    age = wall_time() - problem.since
    if age < 60:
        return _("since {time}").format(time=exact_time(problem.since))
    return _("since {time}, {age} ago").format(time=exact_time(problem.since), age=duration(age // 60 * 60))


class TileWidget(Panel):
    def __init__(self, icon: str, title: str) -> None:
        super().__init__()
        self._title = title
        self._value = label("", "display")
        self._unit = ElidedLabel("", "body", "text2")
        self._meter = Meter()
        self._percent = label("", "caption", "text2")
        self._icon = Icon("circle-check", "ok", 14)
        self._footer = ElidedLabel("", "caption", "text2")
        head = row(Icon(icon, "text3"), label(title, "label", "text2"), None)
        meter = row((self._meter, 1), self._percent)
        foot = row(self._icon, self._footer, None, gap=6)
        number = row(self._value, self._unit, None, gap=6)
        self.setLayout(col(head, number, meter, foot, None, gap=4, margins=(16, 12, 16, 12)))
        self.setMinimumHeight(theme.px(94))

    def show_tile(self, tile_data: OverviewTile) -> None:
        self._value.set_text(tile_data.value)
        self._value.set_role("text3" if tile_data.stale else "text")
        self._unit.set_text(tile_data.unit)
        self._footer.set_text(tile_data.footer)
        self._footer.setVisible(bool(tile_data.footer))
        self._icon.setVisible(bool(tile_data.state and tile_data.footer))
        if tile_data.state:
            self._icon.set_icon(*theme.STATES[tile_data.state])
        has_level = tile_data.level is not None
        self._meter.setVisible(has_level)
        self._percent.setVisible(has_level)
        if tile_data.level is not None:
            role = "warn" if tile_data.level >= 0.85 else "accent"
            self._meter.set_value(tile_data.level, "unknown" if tile_data.stale else role, tile_data.stale)
            self._percent.set_text(percent(100 * tile_data.level))
        self.setAccessibleName(f"{self._title}: {tile_data.value} {tile_data.unit}. {tile_data.footer}")


def nodes_tile(state: ClusterState) -> OverviewTile:
    nodes = state.nodes.nodes
    tile = OverviewTile("server", _("Nodes"), str(sum(node.online for node in nodes)))
    tile = tile._replace(unit=_("of {total} online").format(total=len(nodes)))
    offline = [node for node in nodes if not node.online]
    if not offline:
        return tile._replace(footer=_("all online"), state="ok") if nodes else tile
    names = ", ".join(node.name for node in offline)
    if len(offline) > 1:
        foot = _("unreachable: {nodes}").format(nodes=names)
    elif offline[0].seen_at:
        foot = _("{node} last seen {time}").format(node=names, time=short_time(offline[0].seen_at))
    else:
        foot = _("{node} not reached yet").format(node=names)
    return tile._replace(footer=foot, state="stale")


def overview_tiles(state: ClusterState) -> tuple[OverviewTile, ...]:
    """Return the tile for the nodes, followed by those of the subsystems."""
    readable = (item for item in configured_subsystems(state.profile) if item.has_state)
    return (
        nodes_tile(state),
        *(f for item in readable for f in item.overview_tiles(state.of(item), state.errors.get(item.id))),
    )


class TileRow(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.tiles: dict[str, TileWidget] = {}
        self._row = row(gap=12)
        self.setLayout(self._row)

    def show_tiles(self, tiles: Sequence[OverviewTile]) -> None:
        for tile_data in tiles:
            if tile_data.title not in self.tiles:
                self.tiles[tile_data.title] = TileWidget(tile_data.icon, tile_data.title)
                self._row.addWidget(self.tiles[tile_data.title], 1)
            self.tiles[tile_data.title].show_tile(tile_data)


def _no_events_text() -> str:
    return _("No events up to this point.") if is_playback() else _("No events since this window was opened.")
