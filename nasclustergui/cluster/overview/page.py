"""The Overview: is it well, what ties the cluster together, what happened, what to begin with in a new cluster."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QHBoxLayout, QMenu, QWidget

from nasclustergui.cluster.alerts.where import logs_about
from nasclustergui.cluster.impact.radius import disks_of
from nasclustergui.cluster.overview.what_if import SurvivalLine, WhatIfCard
from nasclustergui.cluster.topology import topology
from nasclustergui.cluster.verdict import Verdict
from nasclustergui.core.clock import is_played, wall_time
from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, few
from nasclustergui.core.units import clock, duration, moment, percent
from nasclustergui.registry import present
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Figure
from nasclustergui.ui import theme
from nasclustergui.ui.accessible import announce
from nasclustergui.ui.banner import Banner
from nasclustergui.ui.event_list import STATES as EVENT_STATES
from nasclustergui.ui.event_list import EventList
from nasclustergui.ui.graph import TopologyView
from nasclustergui.ui.graph_frame import TopologyLegend
from nasclustergui.ui.graph_list import TopologyList
from nasclustergui.ui.jobs import Jobs
from nasclustergui.ui.page import Page
from nasclustergui.ui.parts import Badge, ElidedLabel, Icon, Line, Meter, Panel, box, button, col, label, row

FirstStep = tuple[str, str, Action]  # a sentence, why, and the button
TODOS = 4  # lines of "What to do"
OTHERS = 2  # further problems named in the card; the rest is in Alerts
STATES = EVENT_STATES | {Severity.INFO: "ok", Severity.UNKNOWN: "unknown"}


class OverviewPage(Page):
    """Feed it with `set_state` and `set_events`. Signal `node_opened`: a card of the topology was double-clicked."""

    node_opened = Signal(str)
    page_id = "overview"

    def __init__(self, jobs: Jobs | None = None) -> None:
        """Without `jobs` nothing is said of the losses that the cluster survives."""
        super().__init__()
        self._state: ClusterState | None = None
        self.verdict = VerdictCard()
        self.first = FirstStepBanner()
        self.tiles = Tiles()
        self.graph = TopologyView()
        self.list = TopologyList()
        self.legend = TopologyLegend()
        self.as_list = button("", "quiet", small=True, on_click=self._on_as_list)
        self.events = EventList()
        self.survives, self.what_if = SurvivalLine(jobs), WhatIfCard()
        self.think = button(_("What if…?"), "quiet", "unplug", small=True)
        self.think.setCheckable(True)
        self._escape = QShortcut(QKeySequence(Qt.Key.Key_Escape), self, lambda: self.think.setChecked(False))
        self.setLayout(col(self.verdict, self.first, self.tiles, (self._lower(), 1), gap=12, margins=(24, 4, 24, 16)))
        self.verdict.action.connect(self.command)
        self.first.action.connect(self.command)
        self.verdict.all_alerts.connect(lambda: self.command.emit("page:alerts"))
        self.graph.opened.connect(self.node_opened)
        self.list.row_activated.connect(self._on_row)
        self.graph.picked.connect(self.what_if.toggle)
        self.graph.menu_wanted.connect(lambda node, at: self.menu(node).popup(at))
        self.think.toggled.connect(self._think)
        self.what_if.closed.connect(lambda: self.think.setChecked(False))
        self.what_if.changed.connect(self._show_picture)
        self.survives.changed.connect(lambda: self.what_if.offer(self.survives.found.broken))
        self._think(False)
        self.events.opened.connect(lambda event: self.command.emit(logs_about(event.at, event.subject)))

    def _lower(self) -> QHBoxLayout:
        name = label(_("Topology"), "heading")
        head = row(name, (self.survives, 100), None, self.think, self.as_list, gap=12, margins=(16, 8, 8, 0))
        legend = row(self.legend, margins=(16, 0, 16, 8))
        picture = Panel(col(head, (self.graph, 1), (self.list, 1), legend, gap=4, margins=(1, 0, 1, 1)))
        self._show_as_list(False)
        timeline = button(_("Timeline"), "link", small=True, on_click=lambda: self.command.emit("page:timeline"))
        title = row(label(_("Events"), "heading"), None, timeline, margins=(16, 10, 10, 0))
        self._no_events = label(_nothing(), "body", "text3", wrap=True)
        quiet = row(self._no_events, margins=(16, 4, 16, 0))
        self._happened = Panel(col(title, quiet, (self.events, 1), gap=6, margins=(1, 0, 1, 8)))
        for card in (self._happened, self.what_if):
            card.setMinimumWidth(theme.px(250))
        return row((picture, 7), (self._happened, 3), (self.what_if, 3), gap=12)

    def set_state(self, state: ClusterState, verdict: Verdict) -> None:
        self.verdict.show_verdict(verdict)
        self.first.show_step(first_step(state), verdict.problem is None)
        self.tiles.show_figures(figures(state))
        self.survives.set_state(state)
        self.set_samples(state)
        versions = (each.version(now) for each, now in state.read)
        self.set_facts(" · ".join(filter(None, (state.profile.name, *versions))))

    def set_samples(self, state: ClusterState) -> None:
        """Of the nodes' figures only the picture shows something."""
        self._state = state
        if self.isVisible():
            self._show_picture()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._show_picture()

    def _show_picture(self) -> None:
        """As it is, or as it would be."""
        if self._state is None:
            return
        if thinks := self.think.isChecked():
            self.what_if.set_state(self._state)
        picture = topology(self._state, self.what_if.found if thinks else None)
        for part in (self.graph, self.legend, self.list):
            part.show_topology(picture)

    def _think(self, on: bool) -> None:
        """Cards are chosen to be thought away, until the button or Escape ends it."""
        self.graph.set_picking(on)
        self._escape.setEnabled(on)
        self.what_if.setVisible(on)
        self._happened.setVisible(not on)
        self.what_if.choose()

    def _on_row(self, node: str) -> None:
        if self.think.isChecked():
            self.what_if.toggle([node])
        else:
            self.node_opened.emit(node)

    def run_action(self, action: str) -> bool:
        """ "overview.without:NAME": think that node away."""
        verb, _colon, node = action.partition(":")
        if verb != "overview.without":
            return False
        self.think.setChecked(True)
        self.what_if.choose([node])
        return True

    def menu(self, node: str) -> QMenu:
        """What can be thought away there: the node, its rack, each disk with data."""
        menu, text = QMenu(self), _("What if {name} is gone?")

        def offer(name: str, icon: str, choose: Callable[[], object]) -> None:
            entry = menu.addAction(theme.icon(icon), text.format(name=name), partial(self.think.setChecked, True))
            entry.triggered.connect(lambda: choose())

        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        menu.addAction(theme.icon("server"), _("Show {name}").format(name=node), partial(self.node_opened.emit, node))
        offer(node, "unplug", partial(self.what_if.toggle, [node]))
        state = self._state
        there = state.nodes.node(node) if state is not None else None
        if state is not None and there is not None:
            if there.rack:
                rack = [each.name for each in state.nodes.nodes if each.rack == there.rack]
                offer(there.rack, "layers", partial(self.what_if.toggle, rack))
            for device, users in disks_of(state, node).items():
                offer(f"{device} ({few(users)})", "hard-drive", partial(self.what_if.toggle_disk, node, device))
        return menu

    def _on_as_list(self) -> None:
        self._show_as_list(self.list.isHidden())

    def _show_as_list(self, wanted: bool) -> None:
        """The picture, or the same in words."""
        self.list.setVisible(wanted)
        for part in (self.graph, self.legend):
            part.setVisible(not wanted)
        self.as_list.set_icon("network" if wanted else "list-tree")
        self.as_list.set_text(_("Show as a picture") if wanted else _("Show as a list"))

    def set_events(self, events: Sequence[Event]) -> None:
        self.events.show_events(events)
        self._no_events.setVisible(not events)


def first_step(state: ClusterState) -> FirstStep | None:
    """None where there is something already, or nobody knows whether there is."""
    online = [node.name for node in state.nodes.nodes if node.online]
    for subsystem, now in state.read_fresh:
        lacks = subsystem.lacks(now, state.profile)
        if found := subsystem.first_step(now, [name for name in online if name in lacks]):
            return found
    return None


class FirstStepBanner(Banner):
    """Shown while there is a first step to take. Signal `action`: the command of its button."""

    action = Signal(str)

    def __init__(self) -> None:
        self.go = button("", "primary", on_click=lambda: self.action.emit(self._command))
        super().__init__("info", "", "", [self.go])
        self._command = ""
        self.hide()

    def show_step(self, step: FirstStep | None, alone: bool) -> None:
        """`alone`: nothing else on the page asks to be done first."""
        self.setVisible(step is not None)
        if step is not None:
            title, text, action = step
            self._command = action.command
            self.set_message("info", title, text)
            self.go.set_text(action.word)
            self.go.set_kind("primary" if alone else "normal")


class _Other(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._icon = Icon("info", "unknown", 14)
        self._text = ElidedLabel("", "body", "text2")
        self.setLayout(row(self._icon, self._text, gap=6))

    def show_problem(self, problem: Problem | None) -> None:
        self.setVisible(problem is not None)
        if problem is not None:
            name, role = theme.STATES[STATES[problem.severity]]
            self._icon.set_icon(name, role)
            self._text.set_text(problem.title)


class VerdictCard(Panel):
    """Shows a `Verdict`. Signal `action`: the command of the problem's button ("SERVICE.heal:data")."""

    action = Signal(str)
    all_alerts = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._verdict: Verdict | None = None
        self._badge = Badge("unknown", _("Not known"))
        self._since = label("", "caption", "text3")
        self._title = label("", "title", wrap=True)
        self._text = label("", "body", "text2", wrap=True)
        self._others = [_Other() for _n in range(OTHERS)]
        self._all = button("", "link", small=True, on_click=self.all_alerts.emit)
        self._todos = [(label(str(n), "strong", "text3"), label("", "body", wrap=True)) for n in range(1, TODOS + 1)]
        self._go = button("", "primary", on_click=self._on_go)
        self._right = self._right_side()
        self._divider = Line(vertical=True)
        self.setLayout(row((self._left_side(), 11), self._divider, (self._right, 8), gap=20, margins=(22, 16, 20, 16)))
        self.setAccessibleName(_("Verdict"))
        self.show_verdict(Verdict(Severity.UNKNOWN, _("Not known"), _("Reading the cluster…")))

    def _left_side(self) -> QWidget:
        others = row(*self._others, None, self._all, gap=16)
        head = row(self._badge, self._since, None)
        return box(col(head, self._title, self._text, None, others, gap=6))

    def _right_side(self) -> QWidget:
        for number, _text in self._todos:
            number.setFixedWidth(theme.px(12))
            number.setAlignment(Qt.AlignmentFlag.AlignTop)
        self._todo_rows = [box(row(number, (text, 1))) for number, text in self._todos]
        title = label(_("What to do"), "label", "text3")
        go = row(self._go, None, margins=(0, 6, 0, 0))
        return box(col(title, *self._todo_rows, None, go, gap=6))

    def show_verdict(self, verdict: Verdict) -> None:
        state = STATES[verdict.severity]
        old, self._verdict = self._verdict, verdict
        self._badge.set_state(state, verdict.word)
        self._since.set_text(_since(verdict.problem))
        self._title.set_text(verdict.title)
        self._text.set_text(verdict.text)
        self._text.setVisible(bool(verdict.text))
        self.set_colors(side=theme.STATES[state][1])
        self._show_others(verdict)
        self._show_todo(verdict.problem)
        if old is None or (verdict.title, verdict.severity) != (old.title, old.severity):
            self.setAccessibleDescription(f"{verdict.word}. {verdict.title}. {verdict.text}")
            announce(self, f"{verdict.word}. {verdict.title}")

    def _show_others(self, verdict: Verdict) -> None:
        for widget, problem in zip(self._others, (*verdict.others, *[None] * OTHERS), strict=False):
            widget.show_problem(problem)
        total = len(verdict.others) + (verdict.problem is not None)
        self._all.set_text(_("All {n} alerts").format(n=total))
        self._all.setVisible(total > 1)

    def _show_todo(self, problem: Problem | None) -> None:
        todo = problem.todo[:TODOS] if problem is not None else ()
        for number, (line, (_number, text)) in enumerate(zip(self._todo_rows, self._todos, strict=True)):
            line.setVisible(number < len(todo))
            text.set_text(todo[number] if number < len(todo) else "")
        word = problem.action.word if problem is not None and problem.action is not None else ""
        self._go.setVisible(bool(word))
        self._go.set_text(word)
        self._right.setVisible(bool(todo or word))
        self._divider.setVisible(bool(todo or word))

    def _on_go(self) -> None:
        problem = self._verdict.problem if self._verdict is not None else None
        if problem is not None and problem.action is not None:
            self.action.emit(problem.action.command)


def _since(problem: Problem | None) -> str:
    if problem is None or problem.since is None:
        return ""
    age = wall_time() - problem.since
    if age < 60:
        return _("since {time}").format(time=moment(problem.since))
    return _("since {time}, {age} ago").format(time=moment(problem.since), age=duration(age // 60 * 60))


class Tile(Panel):
    def __init__(self, icon: str, title: str) -> None:
        super().__init__()
        self._title = title
        self._value = label("", "display")
        self._unit = ElidedLabel("", "body", "text2")
        self._meter = Meter()
        self._percent = label("", "caption", "text2")
        self._icon = Icon("circle-check", "ok", 14)
        self._foot = ElidedLabel("", "caption", "text2")
        head = row(Icon(icon, "text3"), label(title, "label", "text2"), None)
        meter = row((self._meter, 1), self._percent)
        foot = row(self._icon, self._foot, None, gap=6)
        number = row(self._value, self._unit, None, gap=6)
        self.setLayout(col(head, number, meter, foot, None, gap=4, margins=(16, 12, 16, 12)))
        self.setMinimumHeight(theme.px(94))

    def show_figure(self, figure: Figure) -> None:
        self._value.set_text(figure.value)
        self._value.set_role("text3" if figure.stale else "text")
        self._unit.set_text(figure.unit)
        self._foot.set_text(figure.foot)
        self._foot.setVisible(bool(figure.foot))
        self._icon.setVisible(bool(figure.state and figure.foot))
        if figure.state:
            self._icon.set_icon(*theme.STATES[figure.state])
        has_level = figure.level is not None
        self._meter.setVisible(has_level)
        self._percent.setVisible(has_level)
        if figure.level is not None:
            role = "warn" if figure.level >= 0.85 else "accent"
            self._meter.set_value(figure.level, "unknown" if figure.stale else role, figure.stale)
            self._percent.set_text(percent(100 * figure.level))
        self.setAccessibleName(f"{self._title}: {figure.value} {figure.unit}. {figure.foot}")


def nodes_figure(state: ClusterState) -> Figure:
    nodes = state.nodes.nodes
    tile = Figure("server", _("Nodes"), str(sum(node.online for node in nodes)))
    tile = tile._replace(unit=_("of {total} answer").format(total=len(nodes)))
    silent = [node for node in nodes if not node.online]
    if not silent:
        return tile._replace(foot=_("all answer"), state="ok") if nodes else tile
    names = ", ".join(node.name for node in silent)
    if len(silent) > 1:
        foot = _("not reached: {nodes}").format(nodes=names)
    elif silent[0].seen_at:
        foot = _("{node} last seen {time}").format(node=names, time=clock(silent[0].seen_at))
    else:
        foot = _("{node} not reached so far").format(node=names)
    return tile._replace(foot=foot, state="stale")


def figures(state: ClusterState) -> tuple[Figure, ...]:
    """The nodes, then what the subsystems say of themselves."""
    known = (each for each in present(state.profile) if each.reads)
    return (
        nodes_figure(state),
        *(f for each in known for f in each.figures(state.of(each), state.errors.get(each.id))),
    )


class Tiles(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.tiles: dict[str, Tile] = {}
        self._row = row(gap=12)
        self.setLayout(self._row)

    def show_figures(self, figures: Sequence[Figure]) -> None:
        for figure in figures:
            if figure.title not in self.tiles:
                self.tiles[figure.title] = Tile(figure.icon, figure.title)
                self._row.addWidget(self.tiles[figure.title], 1)
            self.tiles[figure.title].show_figure(figure)


def _nothing() -> str:
    return _("Nothing had happened yet.") if is_played() else _("Nothing happened since this window was opened.")
