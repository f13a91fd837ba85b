"""The Timeline page: past events, grouped into incidents, with filters."""

import math
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from PySide6.QtCore import QDateTime
from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QDateTimeEdit, QWidget

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.alerts.incidents import MAX_RECOVERY_DELAY_SECONDS, Incident, group_events
from nasclustergui.cluster.alerts.log_links import subject_logs_command
from nasclustergui.cluster.alerts.timeline import UnwatchedPeriod
from nasclustergui.cluster.incident.flow import export_incident_command
from nasclustergui.cluster.probes.availability_view import AvailabilityTab
from nasclustergui.cluster.verdict import severity_label
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import N_, _, ngettext, pgettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import exact_time, format_date, format_duration
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import MenuEntry, MenuGroups, build_row_menu
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Cell,
    CellKind,
    ContentStack,
    Label,
    Row,
    Tree,
    as_widget,
    button,
    col,
    combo,
    row,
    stretched,
)

_HOUR = 3600
_DAY = 24 * _HOUR
_ALL_TIME = 0
_CUSTOM_RANGE = -1
_DEFAULT_RANGE = 7 * _DAY
_TIME_FORMAT = "yyyy-MM-dd HH:mm"
_PAGE_SIZE = 500  # events listed at first, and added on request; thousands of rows would block the window


class EventFilter(NamedTuple):
    """What the controls above the table select. The times are Unix times, and an empty `node` means all."""

    min_severity: Severity = Severity.OK
    node: str = ""
    since: float = -math.inf
    until: float = math.inf

    def matches(self, event: Event, nodes: EventNodeMatcher) -> bool:
        return (
            event.severity >= self.min_severity
            and self.since <= event.at <= self.until
            and (not self.node or self.node in nodes.mentioned_nodes(event))
        )


class TimelinePage(Page):
    """Lists the events. While the page is hidden, it stores new events without building rows."""

    page_id = "timeline"

    def __init__(self) -> None:
        super().__init__()
        self._events: Sequence[Event] = ()
        self._unwatched: Sequence[UnwatchedPeriod] = ()
        self._profile: Profile | None = None
        self._shown_basis: tuple[object, ...] = ()  # what the rows were built from
        self._limit = _PAGE_SIZE
        self._rows: dict[Incident, Row] = {}
        self._rows_day = ""  # the times in rows depend on the current date
        columns = [
            (_("Event"), STRETCH),
            (_("Time"), 150),
            (_("Severity"), 130),
            (pgettext("alert", "Subject"), 130),
            (_("Details"), 280),
        ]
        self.tree = Tree(
            columns, hide_below_width={3: 700, 4: 900}, accessible_name=_("Events"), sort_by_severity=False
        )
        self._stack = ContentStack(self.tree, _("Reading cluster status…"))
        self._detail_text = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self._incident_text = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self._details = DetailsPane(col(self._detail_text, self._incident_text, FLEXIBLE_SPACE, gap=8))
        self._details.hide()
        self.logs_button = button(_("Show logs"), icon="scroll-text", small=True, on_click=self._show_logs)
        self.export_button = button(
            _("Export incident bundle…"),
            icon="save",
            on_click=lambda: self.command_requested.emit(export_incident_command(0)),
        )
        table = TableTab(
            self.tree,
            filter_placeholder=N_("Search events"),
            action_bar=ActionBar([self.logs_button], menu=self._menu_groups),
            details=self._details,
            body=as_widget(col(self._create_custom_range(), stretched(self._stack), self._create_footer(), gap=0)),
            filter_controls=self._create_filter_controls(),
        )
        self.availability = AvailabilityTab()
        tabs = [Tab("events", _("Events"), table), Tab("availability", _("Availability"), self.availability)]
        self.set_page_layout(PageLayout(_("Timeline"), tabs))
        self.page_layout.tabs.filter_field.textChanged.connect(lambda _text: self._update_rows())
        self.tree.set_context_menu_factory(lambda _row: build_row_menu(self.tree, self._menu_groups()))
        self.tree.current_row_changed.connect(lambda _key: self._show_details())
        self.tree.row_activated.connect(lambda _key: self._show_logs())
        self._show_details()

    def _create_filter_controls(self) -> list[QWidget]:
        severities = [
            (_("All severities"), Severity.OK),
            (_("Warning or worse"), Severity.WARN),
            (_("Critical"), Severity.CRITICAL),
        ]
        ranges = [
            (_("All time"), _ALL_TIME),
            *((ngettext("Last {n} hour", "Last {n} hours", n).format(n=n), n * _HOUR) for n in (1, 12, 24)),
            *((ngettext("Last {n} day", "Last {n} days", n).format(n=n), n * _DAY) for n in (3, 7)),
            (_("Custom range"), _CUSTOM_RANGE),
        ]
        self.severity_filter = combo(severities, _("Severity"))
        self.node_filter = combo([(_("All nodes"), "")], _("Node"))
        self.range_filter = combo(ranges, _("Time range"))
        self.range_filter.setCurrentIndex(self.range_filter.findData(_DEFAULT_RANGE))
        self.node_filter.setSizeAdjustPolicy(self.node_filter.SizeAdjustPolicy.AdjustToContents)
        self.range_filter.currentIndexChanged.connect(lambda _index: self._on_range_changed())
        for choice in (self.severity_filter, self.node_filter):
            choice.currentIndexChanged.connect(lambda _index: self._update_rows())
        return [self.severity_filter, self.node_filter, self.range_filter]

    def _create_custom_range(self) -> QWidget:
        self.since_edit = QDateTimeEdit(displayFormat=_TIME_FORMAT, calendarPopup=True)
        self.until_edit = QDateTimeEdit(displayFormat=_TIME_FORMAT, calendarPopup=True)
        fields: list[QWidget] = []
        for name, edit in ((_("From"), self.since_edit), (_("To"), self.until_edit)):
            edit.setAccessibleName(name)
            edit.dateTimeChanged.connect(lambda _time: self._update_rows())
            fields += [Label(name, "label", "text_secondary"), edit]
        self._custom_range = as_widget(row(FLEXIBLE_SPACE, *fields, gap=8, margins=(12, 8, 12, 8)))
        self._custom_range.hide()
        return self._custom_range

    def _create_footer(self) -> QWidget:
        self.older_button = button(
            _("Show older events"), "quiet", "chevron-down", small=True, on_click=self._show_older
        )
        note = Label(_("Only the newest matching events are listed."), "caption", "text_secondary")
        self._footer = as_widget(
            row(FLEXIBLE_SPACE, note, self.older_button, FLEXIBLE_SPACE, gap=8, margins=(12, 6, 12, 0))
        )
        self._footer.hide()
        return self._footer

    def _show_older(self) -> None:
        self._limit += _PAGE_SIZE
        self._update_rows()

    def header_actions(self) -> list[QWidget]:
        return [self.export_button]

    def set_events(self, events: Sequence[Event], unwatched: Sequence[UnwatchedPeriod], profile: Profile) -> None:
        """Show the events, which are ordered newest first, and the periods in which nobody was watching."""
        self._events = events
        self._unwatched = unwatched
        if profile is not self._profile:
            self._profile = profile
            for node in profile.nodes:
                if self.node_filter.findData(node.name) < 0:
                    self.node_filter.addItem(node.name, node.name)
        self._update_rows()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._update_rows()

    def _on_range_changed(self) -> None:
        is_custom = self.range_filter.currentData() == _CUSTOM_RANGE
        if is_custom:
            this_minute = int(wall_time() // 60 * 60)
            self.since_edit.setDateTime(QDateTime.fromSecsSinceEpoch(this_minute - _DAY))
            self.until_edit.setDateTime(QDateTime.fromSecsSinceEpoch(this_minute))
        self._custom_range.setVisible(is_custom)
        self._update_rows()

    def _filter(self) -> EventFilter:
        selection = EventFilter(Severity(self.severity_filter.currentData()), self.node_filter.currentData())
        seconds = self.range_filter.currentData()
        if seconds == _CUSTOM_RANGE:
            since, until = (edit.dateTime().toSecsSinceEpoch() for edit in (self.since_edit, self.until_edit))
            return selection._replace(since=since, until=until + 60)  # includes the last minute
        return selection._replace(since=(wall_time() - seconds) // 60 * 60) if seconds else selection

    def _update_rows(self) -> None:
        if self._profile is None or not self.isVisible():
            return
        selection = self._filter()
        today = format_date(wall_time())
        # The table searches its own rows, which is enough if it can hold all events.
        search = self.page_layout.tabs.filter_field.text().strip().casefold() if len(self._events) > self._limit else ""
        basis = (self._events, self._unwatched, selection, search, self._limit, today)
        if basis == self._shown_basis:
            return
        self._shown_basis = basis
        nodes = EventNodeMatcher(self._profile)
        events = self._events
        oldest = self._oldest_listed(selection, search, nodes)
        self._footer.setVisible(oldest is not None)
        if oldest is not None:
            selection = selection._replace(since=events[oldest].at)
            events = events[: oldest + _PAGE_SIZE]  # the unlisted ones may have begun a listed incident
        known_rows = self._rows if today == self._rows_day else {}
        self._rows_day = today
        self._rows = {
            incident: known_rows.get(incident) or _incident_row(incident)
            for incident in _matching_incidents(events, selection, nodes)
            if any(_contains_text(event, search) for event in incident.events)
        }
        gaps = [
            _unwatched_row(period)
            for period in self._unwatched
            if period.until >= selection.since and (period.since or 0.0) <= selection.until
        ]
        rows = sorted((*self._rows.values(), *gaps), key=_row_time, reverse=True)
        self.tree.update_rows(rows)
        if rows:
            self._stack.show_content()
        elif self._events:
            self._stack.show_empty(
                "history", _("No matching events"), _("Select a longer time range or fewer filters.")
            )
        else:
            self._stack.show_empty("history", _("No events yet"), _("Cluster events appear here as they happen."))
        self._show_details()

    def _oldest_listed(self, selection: EventFilter, search: str, nodes: EventNodeMatcher) -> int | None:
        """Return the position of the last matching event within the limit, or None if all of them fit."""
        matching = (
            position
            for position, event in enumerate(self._events)
            if selection.matches(event, nodes) and _contains_text(event, search)
        )
        positions = list(islice(matching, self._limit + 1))
        return positions[self._limit - 1] if len(positions) > self._limit else None

    def _show_details(self) -> None:
        event = self.tree.current_item(Event)
        self.logs_button.set_enabled(event is not None, _("Select an event."))
        self._details.setVisible(event is not None)
        if event is not None:
            state = DISPLAY_STATE_BY_SEVERITY[event.severity]
            self._details.set_title(event.title, state, _event_label(event), subtitle=exact_time(event.at))
            for widget, text in ((self._detail_text, event.text), (self._incident_text, self._incident_description())):
                widget.set_text(text)
                widget.setVisible(bool(text))

    def _incident_description(self) -> str:
        """Describe the size and duration of the selected incident, or return "" if it has no duration."""
        selected = self.tree.current_row()
        if selected is None or not selected.children:
            return ""
        first = _row_time(selected.children[0])
        last = _row_time(selected.children[-1])
        if last - first < 1:
            return ""
        text = _("{n} events in {duration}, from {first} to {last}.")
        return text.format(
            n=len(selected.children),
            duration=format_duration(round(last - first)),
            first=exact_time(first),
            last=exact_time(last),
        )

    def _show_logs(self) -> None:
        if (event := self.tree.current_item(Event)) is not None:
            self.command_requested.emit(subject_logs_command(event.at, event.subject))

    def _menu_groups(self) -> MenuGroups:
        event = self.tree.current_item(Event)
        view = [
            MenuEntry("chevron-down", _("Expand all"), self.tree.expandAll),
            MenuEntry("chevron-right", _("Collapse all"), self.tree.collapseAll),
        ]
        if event is None or self._profile is None:
            return [view]
        export = export_incident_command(event.at)
        about_event = [
            MenuEntry("scroll-text", _("Show logs"), self._show_logs),
            MenuEntry("save", _("Export incident bundle…"), lambda: self.command_requested.emit(export)),
        ]
        nodes = EventNodeMatcher(self._profile).affected_nodes(event)
        return [about_event, self._node_entries(min(nodes)) if len(nodes) == 1 else [], view]

    def _node_entries(self, node: str) -> list[MenuEntry]:
        def show_only_node() -> None:
            self.node_filter.setCurrentIndex(self.node_filter.findData(node))

        return [
            MenuEntry(
                "server", _("Show {name}").format(name=node), lambda: self.command_requested.emit(f"node.open:{node}")
            ),
            MenuEntry("list-filter", _("Show only events of {node}").format(node=node), show_only_node),
        ]


def _matching_incidents(events: Sequence[Event], selection: EventFilter, nodes: EventNodeMatcher) -> Iterator[Incident]:
    # earlier events are needed too, since they may have begun an incident that reaches into the range
    earliest = selection.since - MAX_RECOVERY_DELAY_SECONDS
    for incident in group_events([event for event in events if event.at >= earliest], nodes):
        if matching := tuple(event for event in incident.events if selection.matches(event, nodes)):
            yield incident if len(matching) == len(incident.events) else Incident(matching)


def _contains_text(event: Event, search: str) -> bool:
    """Return whether a column of the event's row would contain the case-folded text."""
    if not search:
        return True
    columns = (event.title, exact_time(event.at), _event_label(event), event.subject, event.text)
    return search in "\n".join(columns).casefold()


def _event_label(event: Event) -> str:
    return _("OK") if event.severity is Severity.OK else severity_label(event.severity)


def _event_row(key: str, event: Event, summary: str = "") -> Row:
    state = DISPLAY_STATE_BY_SEVERITY[event.severity]
    cells = (
        Cell(event.title, CellKind.NAME, icon=theme.STATE_ICON_AND_COLOR[state][0], state=state),
        Cell(exact_time(event.at), color_role="text_secondary"),
        Cell(_event_label(event), CellKind.STATE, state=state),
        Cell(event.subject),
        Cell(summary or event.text, secondary_text=event.text if summary else "", color_role="text_secondary"),
    )
    return Row(key, cells, sort_values=(event.title, event.at, float(-event.severity)), data=event)


def _incident_row(incident: Incident) -> Row:
    """Return the incident's row. Its key comes from the first event, so that it stays while the incident grows."""
    first = incident.events[0]
    key = f"{first.at!r}/{first.subject}/{first.title}"
    headline_row = _event_row(key, incident.headline, incident.summary)
    if len(incident.events) == 1:
        return headline_row
    children = (_event_row(f"{key}/{position}", event) for position, event in enumerate(incident.events))
    return headline_row._replace(children=tuple(children))


def _unwatched_row(period: UnwatchedPeriod) -> Row:
    if period.since is None:
        title = _("Not monitored before {time}").format(time=exact_time(period.until))
    else:
        title = _("Not monitored for {duration}, from {time}").format(
            duration=format_duration(round(period.until - period.since)), time=exact_time(period.since)
        )
    text = _("No window was open on this workstation. Only what the nodes and the audit log recorded is shown.")
    event = Event(at=period.until, severity=Severity.UNKNOWN, title=title, text=text)
    plain_row = _event_row(f"unwatched/{period.until!r}", event)
    name = Cell(title, CellKind.NAME, icon="circle-dashed", state=DisplayState.UNKNOWN, color_role="text_muted")
    return plain_row._replace(cells=(name, *plain_row.cells[1:]))


def _row_time(event_row: Row) -> float:
    return event_row.data.at if isinstance(event_row.data, Event) else 0.0
