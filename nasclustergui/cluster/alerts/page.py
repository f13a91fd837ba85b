"""The Alerts page (current problems, most severe first) and the Timeline page (past events)."""

from __future__ import annotations

from collections.abc import Sequence

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.alerts.log_links import subject_logs_command
from nasclustergui.cluster.incident.flow import export_incident_command
from nasclustergui.cluster.verdict import problem_label
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Problem, Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import exact_time
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.page import Page, badge_for
from nasclustergui.ui.pages.section import Section, build_tabs
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.content_stack import ContentStack
from nasclustergui.ui.widgets.event_list import SEVERITY_STATES, EventList
from nasclustergui.ui.widgets.parts import Panel, box, button, col, label, row


class AlertsPage(Page):
    """Lists the current problems. `drift_section`, if given, is shown as a second tab."""

    page_id = "alerts"

    def __init__(self, drift_section: Section | None = None) -> None:
        super().__init__()
        columns = [(_("Alert"), -1), (_("Status"), 170), (_("Subject"), 160), (_("Since"), 150)]
        self.tree = Tree(columns, flat=True, hide_below={2: 620}, name=_("Alerts"))
        self._title = label("", "heading", wrap=True)
        self._text = label("", "body", "text2", wrap=True, select=True)
        self._todo = label("", "body", wrap=True, select=True)
        self.action_button = button("", "primary", small=True, on_click=self._on_action)
        self.logs_button = button(_("Show logs"), icon="scroll-text", small=True, on_click=self._on_logs)
        self.export_button = button(_("Export incident bundle…"), icon="save", small=True, on_click=self._on_export)
        self.acknowledge_button = button(
            _("Acknowledge…"), icon="user", small=True, on_click=lambda: self._on_monitoring_action("acknowledge")
        )
        self.silence_button = button(
            _("Silence…"), icon="bell-off", small=True, on_click=lambda: self._on_monitoring_action("silence")
        )
        self.unsilence_button = button(
            _("Unsilence…"), icon="bell", small=True, on_click=lambda: self._on_monitoring_action("unsilence")
        )
        buttons = row(
            self.action_button,
            self.acknowledge_button,
            self.silence_button,
            self.unsilence_button,
            self.logs_button,
            self.export_button,
            None,
            margins=(0, 4, 0, 0),
        )
        self._detail = Panel(col(self._title, self._text, self._todo, buttons, None, margins=(18, 14, 18, 14)))
        self._detail.setMinimumHeight(theme.px(170))
        table = Panel(col((self.tree, 1), margins=(1, 1, 1, 8)))
        self._stack = ContentStack(box(col((table, 3), (self._detail, 2), gap=12)), _("Reading cluster status…"))
        if drift_section is None:
            self.setLayout(col(self._stack, margins=(24, 4, 24, 16)))
        else:
            views = {_("Alerts"): self._stack, _("Drift"): Panel(col(drift_section, margins=(1, 1, 1, 8)))}
            self.tabs, pages = build_tabs(_("Alerts and drift"), views)
            self.setLayout(col(self.tabs, (pages, 1), margins=(24, 4, 24, 16)))
            drift_section.plan_proposed.connect(self.plan_proposed)
            drift_section.notice.connect(self.notice)
            drift_section.command.connect(self.command)
        self.tree.row_changed.connect(lambda _key: self._show_detail())
        self.tree.row_activated.connect(lambda _key: self._on_action())

    def set_problems(self, problems: Sequence[Problem]) -> None:
        self.tree.update_rows(
            [_problem_row(problem) for problem in sorted(problems, key=lambda problem: bool(problem.quiet))]
        )
        if not problems:
            self._stack.show_empty("shield-check", _("No alerts"), _("Nothing needs your attention."))
            self.set_subtitle(_("No alerts"))
            self.badge_changed.emit(0, "ok")
            return
        self._stack.show_content()
        if not self.tree.current_key():
            self.tree.select_key(problems[0].key)
        self._show_detail()
        self.badge_changed.emit(*badge_for(problem.severity for problem in problems))
        self.set_subtitle(ngettext("{n} alert", "{n} alerts", len(problems)).format(n=len(problems)))

    def run_action(self, action: str) -> bool:
        """Handle "alerts.drift", which opens the Drift tab."""
        if action == "alerts.drift":
            self.tabs.setCurrentIndex(1)
        return action == "alerts.drift"

    def _selected_problem(self) -> Problem | None:
        row = self.tree.current_row()
        return row.data if row is not None and isinstance(row.data, Problem) else None

    def _show_detail(self) -> None:
        problem = self._selected_problem()
        self._detail.setVisible(problem is not None)
        if problem is None:
            return
        self._title.set_text(problem.title)
        todo = "\n".join(f"{n}  {line}" for n, line in enumerate(problem.todo, 1))
        action_label = problem.action.label if problem.action is not None else ""
        for widget, text in ((self._text, problem.text), (self._todo, todo), (self.action_button, action_label)):
            widget.set_text(text)
            widget.setVisible(bool(text))
        for action_button in (self.acknowledge_button, self.silence_button):
            action_button.setVisible(problem.severity > Severity.INFO)
        self.unsilence_button.setVisible(bool(problem.quiet))

    def _on_monitoring_action(self, action_id: str) -> None:
        """Pass an acknowledge, silence or unsilence request on to the monitoring subsystem."""
        if (problem := self._selected_problem()) is not None:
            self.command.emit(f"monitoring.{action_id}:{problem.key}\n{problem.subject}\n{problem.title}")

    def _on_logs(self) -> None:
        if (problem := self._selected_problem()) is not None:
            self.command.emit(subject_logs_command(problem.since or wall_time(), problem.subject))

    def _on_export(self) -> None:
        if (problem := self._selected_problem()) is not None:
            self.command.emit(export_incident_command(problem.since or 0.0))

    def _on_action(self) -> None:
        problem = self._selected_problem()
        if problem is not None and problem.action is not None:
            self.command.emit(problem.action.command)


def _problem_row(problem: Problem) -> Row:
    state = SEVERITY_STATES[problem.severity]
    is_informational = problem.severity in (Severity.OK, Severity.INFO) and not problem.quiet
    status_label = _("Information") if is_informational else problem_label(problem)
    cells = (
        Cell(problem.title, CellKind.NAME, theme.STATES[state][0], state=state),
        Cell(status_label, CellKind.STATE, state=state),
        Cell(problem.subject),
        Cell(exact_time(problem.since), role="text3"),
    )
    sort = (problem.title, float(-problem.severity), problem.subject, problem.since)
    return Row(problem.key, cells, sort=sort, data=problem)


class TimelinePage(Page):
    page_id = "timeline"

    def __init__(self) -> None:
        super().__init__()
        self.events = EventList()
        card = Panel(col((self.events, 1), margins=(1, 12, 1, 8)))
        self._stack = ContentStack(card, _("Reading cluster status…"))
        self.setLayout(col(self._stack, margins=(24, 4, 24, 16)))
        self.events.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.events.opened.connect(lambda event: self.command.emit(subject_logs_command(event.at, event.subject)))
        save = lambda: self.command.emit(export_incident_command(0))  # noqa: E731
        self.export_button = button(_("Export incident bundle…"), icon="save", on_click=save)

    def header_actions(self) -> list[QWidget]:
        return [self.export_button]

    def set_events(self, events: Sequence[Event], coverage: str) -> None:
        """Show the events, newest first. `coverage` describes how far back they go."""
        self.events.show_events(events)
        if events:
            self._stack.show_content()
        else:
            text = _("Cluster events appear here as they happen.")
            self._stack.show_empty("history", _("No events yet"), text)
        self.set_subtitle(coverage)


def nodes_badge(state: ClusterState, problems: Sequence[Problem]) -> tuple[int, str]:
    """Count the nodes that have a problem of their own or have not joined. An offline brick counts for its volume."""
    online = (node.name for node in state.nodes.nodes if node.online)
    worst = {
        name: Severity.WARN for name in online if any(component.can_join for component in state.components_on(name))
    }
    for problem in problems:
        if problem.subject and problem.key.startswith("nodes/") and problem.severity >= Severity.WARN:
            worst[problem.subject] = max(problem.severity, worst.get(problem.subject, Severity.OK))
    return badge_for(worst.values())
