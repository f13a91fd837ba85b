"""The tabs of the Consul page that list services, nodes, servers and sessions."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from PySide6.QtWidgets import QBoxLayout, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.objects import (
    node_paths,
    registered_service_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.core.services import FOLLOW_SERVICE_ACTION
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.subsystems.consul import tables, wording
from nasclustergui.subsystems.consul.actions import row_actions
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import (
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulService,
    ConsulSession,
    ConsulState,
)
from nasclustergui.subsystems.consul.page.check_details import CheckDetails
from nasclustergui.subsystems.consul.tables import REQUIRED_RIGHTS, ConsulTab
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Button

MAX_INSTANCES_OPENED = 30  # With more, only the failing services start expanded.
LOCKS_INTERVAL_MS = 60_000  # Finding the locks transfers all keys.


class ConsulTable(ActionTable):
    """The base class of the tabs. A row's key is its item's name, or the ID of a session."""

    tab: ConsulTab
    checks_menu_actions_lazily = True

    def __init__(
        self, reader: BackgroundReader[ConsulManager], profile: Profile, columns: Sequence[Column[Any]]
    ) -> None:
        self.columns = columns
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading Consul data…"),
            tree=build_table(tables.tab_titles()[self.tab], columns, flat=self.tab is not ConsulTab.SERVICES),
            rows_factory=self._current_rows,
            actions=row_actions()[self.tab],
        )

    def build_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        raise NotImplementedError

    def describe_row(self, row: Row) -> RowDescription:
        """Nothing in another datacenter is linked, since its names may equal those of the cluster's own."""
        description = _describe(self.state, row)
        return description._replace(path="", depends_on=()) if self.state.is_remote_datacenter else description

    def add_header(self, widget: QWidget) -> None:
        """Show a widget above the table, also while that is empty."""
        layout = self.layout()
        assert isinstance(layout, QBoxLayout)
        layout.insertWidget(0, widget)
        layout.setStretch(1, 1)

    def _current_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        rows = self.build_rows(state, stale)
        return list(map(_without_green, rows)) if stale else rows

    def clear(self) -> None:
        """Forget the rows, which belong to another datacenter."""
        self.tree.update_rows([])
        self.stack.reset_to_loading()

    def disabled_reason(self, plan_or_dialog_factory: Any, *args: object) -> str:
        if self.state is not None and self.state.is_remote_datacenter:
            return remote_datacenter_text()
        return super().disabled_reason(plan_or_dialog_factory, *args)

    def status_text(self) -> str:
        return self._missing_rights_text() or super().status_text()

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        if reason := self._missing_rights_text():
            return "lock", _("Not permitted to see the entries"), reason, ()
        return "waypoints", _("No entries"), "" if self.state.has_leader else _("Consul has no leader."), ()

    def _missing_rights_text(self) -> str:
        return wording.missing_rights_text(self.state.token_access, REQUIRED_RIGHTS[self.tab]) if self.state else ""


class TableWithChecks(ConsulTable):
    """A tab that shows the checks of its selected row."""

    def add_check_details(self) -> None:
        self.details_pane = self.checks = CheckDetails(self.reader)
        self.checks.hide()
        self._is_stale = False
        self.tree.current_row_changed.connect(self._show_checks)

    def show_state(self, state: ConsulState | None, error: NasError | None = None) -> None:
        self._is_stale = error is not None
        super().show_state(state, error)
        self._show_checks()

    def _show_checks(self) -> None:
        row = self.tree.current_row()
        self.checks.setVisible(row is not None and not self._is_stale)
        if row is not None:
            self.checks.show_checks(self.state, _checks_of(self.state, row.data))

    def create_row_tabs(self, row: Row) -> Sequence[Tab]:
        return [Tab("checks", _("Health checks"), _ChecksTab(self))]


class _ChecksTab(CheckDetails):
    """The checks on the detail page of a row."""

    def __init__(self, table: ConsulTable) -> None:
        super().__init__(table.reader)
        self._table = table

    def show_row(self, row: Row, is_stale: bool) -> None:
        self.output.setEnabled(not is_stale)
        if not is_stale:
            self.show_checks(self._table.state, _checks_of(self._table.state, row.data))


class ServicesTable(TableWithChecks):
    tab = ConsulTab.SERVICES

    def __init__(self, reader: BackgroundReader[ConsulManager], profile: Profile) -> None:
        super().__init__(reader, profile, tables.service_columns())
        self._last_rows = LastResultCache[list[Row]]()
        self.action_set.handlers["follow"] = lambda item: self.command_requested.emit(
            f"{FOLLOW_SERVICE_ACTION}:{StoreKind.CONSUL}/{item.name}"
        )
        self.add_check_details()

    def build_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        return self._last_rows.get_or_compute((state.instances, stale), lambda: self._service_rows(state, stale))

    def _service_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        services: list[ConsulService | ConsulInstance] = list(state.services.values())
        rows = build_rows(
            self.columns,
            services,
            key=lambda item: item.name if isinstance(item, ConsulService) else f"{item.name}/{item.node}/{item.id}",
            stale=stale,
            children=lambda item: item.instances if isinstance(item, ConsulService) else (),
        )
        if len(state.instances) <= MAX_INSTANCES_OPENED:
            return rows
        return [row._replace(initially_expanded=state.services[row.key].status.is_failing) for row in rows]

    def row_arguments(self, key: str) -> Sequence[str]:
        instance = self.selected_item(ConsulInstance)
        return (key,) if instance is None else (instance.node, instance.id)


class NodesTable(TableWithChecks):
    tab = ConsulTab.NODES

    def __init__(self, reader: BackgroundReader[ConsulManager], profile: Profile) -> None:
        super().__init__(reader, profile, tables.node_columns())
        self.add_check_details()

    def build_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        return build_rows(self.columns, state.nodes, key=lambda node: node.name, stale=stale)


class ServersTable(ConsulTable):
    tab = ConsulTab.SERVERS

    def __init__(self, reader: BackgroundReader[ConsulManager], profile: Profile) -> None:
        super().__init__(reader, profile, tables.server_columns())

    def build_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        return build_rows(self.columns, state.servers, key=lambda server: server.name, stale=stale)


class SessionsTable(ConsulTable):
    tab = ConsulTab.SESSIONS

    def __init__(self, reader: BackgroundReader[ConsulManager], profile: Profile) -> None:
        super().__init__(reader, profile, tables.session_columns())
        self._reading: tuple[ConsulState | None, NasError | None] = (None, None)
        self._locks = self.add_polled_query(self._read_locks, self._show_locks, interval_ms=LOCKS_INTERVAL_MS)

    def show_state(self, state: ConsulState | None, error: NasError | None = None) -> None:
        previous_sessions = self.state.sessions if self.state is not None else ()
        self._reading = (state, error)
        super().show_state(state, error)
        if state is not None and state.sessions != previous_sessions:
            self._locks.refresh()

    def build_rows(self, state: ConsulState, stale: bool) -> list[Row]:
        locks = {} if self._locks.error else {session.id: session.locks for session in self._locks.value or ()}
        sessions = [replace(session, locks=locks.get(session.id)) for session in state.sessions]
        return build_rows(self.columns, sessions, key=lambda session: session.id, stale=stale or not state.has_leader)

    def _read_locks(self, manager: ConsulManager, job: Job) -> Sequence[ConsulSession]:
        return manager.read_sessions_with_locks(self.state, job) if self.state is not None else ()

    def _show_locks(self) -> None:
        self.show_state(*self._reading)


def _checks_of(state: ConsulState, item: object) -> Sequence[ConsulCheck]:
    match item:
        case ConsulService():
            return state.checks_affecting(item.instances)
        case ConsulInstance():
            return state.checks_affecting([item])
        case ConsulNode():
            return [check for check in state.checks if check.node == item.name]
    return ()


def _describe(state: ConsulState, row: Row) -> RowDescription:
    match row.data:
        case ConsulService() as service:
            path = registered_service_path(StoreKind.CONSUL, service.name)
            return RowDescription(_("Consul service"), path, children_title=_("Instances"))
        case ConsulInstance() as instance:
            return RowDescription(_("Instance"), depends_on=node_paths([state.display_name(instance.node)]))
        case ConsulSession() as session:
            node = node_paths([state.display_name(session.node)])
            return RowDescription(_("Consul session"), name=session.name or session.id, depends_on=node)
        case ConsulNode() | ConsulServer() as agent:
            return RowDescription(_("Consul agent"), depends_on=node_paths([agent.profile_node]))
    return RowDescription()


def _without_green(row: Row) -> Row:
    """Show an old good status as stale. A fault stays visible."""
    cells = (cell._replace(state=DisplayState.STALE) if cell.state == DisplayState.OK else cell for cell in row.cells)
    return row._replace(cells=tuple(cells), children=tuple(map(_without_green, row.children)))


def remote_datacenter_text() -> str:
    return _("This can only be changed in the cluster's own datacenter.")
