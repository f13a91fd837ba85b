"""The CephFS tabs of the Ceph page."""

from collections.abc import Sequence
from pathlib import PurePosixPath

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.ceph.cephfs import columns
from nasclustergui.subsystems.ceph.cephfs.model import (
    CLIENTS_TAB,
    DIRECTORIES_TAB,
    FILE_SYSTEMS_TAB,
    ROOT,
    CephFsDirectory,
    CephFsKey,
    FileSystemContents,
)
from nasclustergui.subsystems.ceph.cephfs.mount_dialog import MountDialog
from nasclustergui.subsystems.ceph.cephfs.mounting import mount_instructions
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState, ServiceDaemon
from nasclustergui.subsystems.ceph.table import CephTable
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button

_SNAPSHOT_SEPARATOR = "/.snap/"  # In the key of a snapshot's row. No listed path contains it.


def create_table(tab: str, reader: BackgroundReader[CephManager], profile: Profile) -> CephTable:
    tables = {FILE_SYSTEMS_TAB: FileSystemTable, DIRECTORIES_TAB: DirectoryTable, CLIENTS_TAB: ClientTable}
    return tables[tab](reader, profile)


class FileSystemTable(CephTable):
    """The file systems with their metadata servers, followed by the standbys."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader,
            profile,
            tab=FILE_SYSTEMS_TAB,
            table_columns=columns.file_system_columns(CephState()),
            build_rows=_file_system_rows,
            is_tree=True,
        )
        self._create_button = self.action_set.create_button("create", "primary")

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("CephFS is a file system that many clients can mount at the same time.")
        return "folder-tree", _("No file systems"), text, [self._create_button]


def _file_system_rows(state: CephState, stale: bool) -> list[Row]:
    rows = build_rows(columns.file_system_columns(state), state.file_systems, lambda entry: entry.name, stale)
    rows = [row._replace(children=_server_rows(state.metadata_servers_of(row.key), stale)) for row in rows]
    return [*rows, *_server_rows(state.metadata_servers_of(""), stale)]


def _server_rows(servers: Sequence[ServiceDaemon], stale: bool) -> tuple[Row, ...]:
    name, status, rank, node = columns.server_columns()
    name = name._replace(value=lambda server: (server.full_name, node.value(server)))
    return tuple(build_rows([name, status, rank], servers, lambda server: f"mds/{server.name}", stale))


class DirectoryTable(CephTable):
    """The listed directories as a tree, with their snapshots."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader,
            profile,
            tab=DIRECTORIES_TAB,
            table_columns=columns.directory_columns(),
            build_rows=self._build_rows,
            is_tree=True,
        )
        self._last_rows = LastResultCache[list[Row]]()

    def _build_rows(self, state: CephState, stale: bool) -> list[Row]:
        listings = state.cephfs.contents
        return self._last_rows.get_or_compute(
            (listings, stale), lambda: [row for contents in listings for row in _directory_rows(contents, stale)]
        )

    def row_arguments(self, key: str) -> Sequence[object]:
        return key.split(_SNAPSHOT_SEPARATOR)

    def placeholder_text(self, state: CephState) -> str:
        return _directories_remark(state) or _("Loading…")

    def status_text(self) -> str:
        return _directories_remark(self.state) if self.state else ""


def _directories_remark(state: CephState) -> str:
    for contents in state.cephfs.contents:
        if contents.directories_error:
            return f"{contents.name}: {contents.directories_error}"
        if not contents.is_complete:
            return columns.incomplete_listing_text(contents.name)
    return ""


def _directory_rows(contents: FileSystemContents, stale: bool) -> list[Row]:
    """Nest each directory under its closest listed ancestor."""
    stale = stale or bool(contents.directories_error)
    children: dict[str, list[CephFsDirectory]] = {directory.path: [] for directory in contents.directories}
    names = {ROOT: f"{contents.name}:{ROOT}"}
    for directory in contents.directories:
        path = PurePosixPath(directory.path)
        if parent := next((parent for parent in path.parents if str(parent) in children), None):
            children[str(parent)].append(directory)
            names[directory.path] = str(path.relative_to(parent))
    table_columns = columns.directory_columns(lambda directory: names[directory.path])

    def build_row(directory: CephFsDirectory) -> Row:
        [row] = build_rows(table_columns, [directory], lambda each: each.location, stale)
        subdirectories = tuple(map(build_row, children[directory.path]))
        is_expanded = directory.path == ROOT or any(each.is_nearly_full for each in children[directory.path])
        return row._replace(children=(*subdirectories, *_snapshot_rows(directory)), initially_expanded=is_expanded)

    return [build_row(directory) for directory in contents.directories if directory.path == ROOT]


def _snapshot_rows(directory: CephFsDirectory) -> list[Row]:
    rows = []
    for snapshot in directory.snapshots:
        created = short_time(snapshot.created_at) if snapshot.created_at else ""
        name = Cell(printable(snapshot.name), CellKind.NAME, icon="camera", secondary_text=created)
        rows.append(Row(directory.location + _SNAPSHOT_SEPARATOR + snapshot.name, (name,), data=snapshot))
    return rows


class ClientTable(CephTable):
    """The keys with the sessions that use them, then the sessions of deleted keys, and the blocklist."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader,
            profile,
            tab=CLIENTS_TAB,
            table_columns=columns.session_columns(),
            build_rows=_client_rows,
            is_tree=True,
        )
        self.action_set.handlers["mount"] = self._show_mount_instructions

    def placeholder_text(self, state: CephState) -> str:
        return _clients_error(state) or (_("No entries.") if state.cephfs.contents else _("Loading…"))

    def status_text(self) -> str:
        return _clients_error(self.state) if self.state else ""

    def _show_mount_instructions(self, key: CephFsKey) -> None:
        if mount_instructions(self.state, key):
            MountDialog(DialogContext(self.state, self._profile, self.window(), self.reader), key).open()
        else:
            self.report_error(NotFound(_("There is no file system that this key can mount.")))


def _clients_error(state: CephState) -> str:
    errors = (f"{each.name}: {each.sessions_error}" for each in state.cephfs.contents if each.sessions_error)
    return next(errors, state.cephfs.keys_error)


def _client_rows(state: CephState, stale: bool) -> list[Row]:
    inventory = state.cephfs
    sessions: dict[str, list[Row]] = {}
    for contents in inventory.contents:
        is_stale = stale or bool(contents.sessions_error)
        rows = build_rows(columns.session_columns(), contents.sessions, lambda each: str(each.id), is_stale)
        for session, row in zip(contents.sessions, rows, strict=True):
            sessions.setdefault(session.entity, []).append(row)
    keys = build_rows(
        columns.key_columns(state), inventory.keys, lambda key: key.entity, stale or bool(inventory.keys_error)
    )
    rows = [row._replace(children=tuple(sessions.pop(row.key, ()))) for row in keys]
    rows += (row for without_key in sessions.values() for row in without_key)
    if entries := build_rows(columns.blocklist_columns(), state.blocklisted_clients, lambda each: each.address, stale):
        tip = _("Evicted clients, and also those of RBD and of former managers")
        title = Cell(_("Blocklist"), CellKind.NAME, icon="ban", secondary_text=str(len(entries)), tip=tip)
        rows.append(Row("blocklist", (title,), children=tuple(entries), initially_expanded=False))
    return rows
