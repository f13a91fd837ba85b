"""The tables of the Access page. Their rows are built in a worker thread, and only while they are visible."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from PySide6.QtCore import Signal

from nasclustergui.cluster.file_server.access.columns import grant_columns, port_columns
from nasclustergui.cluster.file_server.access.ports import listening_ports
from nasclustergui.cluster.file_server.access.report import (
    ACCESS_SUBSYSTEMS,
    access_settings,
    cluster_grants,
    grant_gaps,
    grant_scope_text,
    sorted_by_person,
)
from nasclustergui.cluster.file_server.access.sockets import read_sockets
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column, build_rows

_INTERVAL_MS = 30_000  # As often as the shares' configuration is read


class AccessListing(NamedTuple):
    rows: list[Row]
    gaps: str = ""


class AccessTable(ActionTable):
    """`gaps` says what the rows may lack."""

    gaps_changed = Signal()

    def __init__(
        self, reader: BackgroundReader[Session], state: ClusterState, title: str, columns: Sequence[Column[Any]]
    ) -> None:
        super().__init__(
            reader,
            state.profile,
            loading_text=_("Reading cluster status…"),
            tree=build_table(title, columns, flat=True, sort_by_severity=False),
            rows_factory=lambda listing, _stale: listing.rows,
        )
        self.gaps = ""
        self._columns = columns
        self._cluster_state = state
        self._query = self.add_polled_query(self.read_listing, self._show_listing, self.stack, interval_ms=_INTERVAL_MS)

    def read_listing(self, session: Session, job: Job) -> AccessListing:
        raise NotImplementedError

    def show_cluster(self, state: ClusterState) -> None:
        has_changed = access_settings(state) != access_settings(self._cluster_state)
        self._cluster_state = state
        if has_changed:
            self._query.refresh()

    def _show_listing(self) -> None:
        if listing := self._query.value:
            self.show_state(listing)
            self.gaps = listing.gaps
            self.gaps_changed.emit()


class GrantsTable(AccessTable):
    def __init__(self, reader: BackgroundReader[Session], state: ClusterState, title: str, *, by_person: bool) -> None:
        super().__init__(reader, state, title, grant_columns(by_person=by_person))
        self._by_person = by_person

    def read_listing(self, session: Session, job: Job) -> AccessListing:
        state = self._cluster_state
        grants = cluster_grants(state)
        stale = any(subsystem.id in state.read_errors for subsystem in ACCESS_SUBSYSTEMS)
        rows = build_rows(self._columns, sorted_by_person(grants) if self._by_person else grants, key=repr, stale=stale)
        return AccessListing(rows, grant_gaps(state))

    def status_text(self) -> str:
        return grant_scope_text()


class PortsTable(AccessTable):
    def __init__(self, reader: BackgroundReader[Session], state: ClusterState, title: str) -> None:
        super().__init__(reader, state, title, port_columns())

    def read_listing(self, session: Session, job: Job) -> AccessListing:
        sockets, gaps = read_sockets(session, job)
        return AccessListing(build_rows(self._columns, listening_ports(sockets, self._cluster_state), key=repr), gaps)

    def status_text(self) -> str:
        return _("Firewalls are not taken into account.")
