"""The rows and columns of the table of NFS exports."""

from collections.abc import Sequence
from typing import NamedTuple
from zlib import crc32

from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import nfs_export_path
from nasclustergui.machines.service_catalog import NFS_PORT
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash, UnmanagedExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.servers import clustered_servers
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_text_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


class ExportRow(NamedTuple):
    """`export` is None for an export that the application does not manage."""

    path: str
    status: StatusBadge
    location: str
    clients: str
    export: NfsExport | None = None


def export_rows(state: ShareState) -> list[ExportRow]:
    managed = [
        ExportRow(
            path=export.path,
            status=_status(state, export),
            location=f"{export.volume}:/{export.directory}",
            clients=", ".join((*export.read_write, *(f"{client} (ro)" for client in export.read_only))),
            export=export,
        )
        for export in state.nfs.exports
    ]
    foreign = [
        ExportRow(
            path=f"{server.node}:{export.path}",
            status=_unmanaged_status(export),
            location=_("Kernel NFS server") if export.in_kernel else "NFS-Ganesha",
            clients=", ".join(export.clients),
        )
        for server in state.nfs.servers
        for export in server.unmanaged_exports
    ]
    return managed + foreign


def _unmanaged_status(export: UnmanagedExport) -> StatusBadge:
    if export.is_unloaded:
        return StatusBadge(DisplayState.CRITICAL, _("Unavailable"))
    return StatusBadge(DisplayState.INFO, _("Not managed"))


def _status(state: ShareState, export: NfsExport) -> StatusBadge:
    if export.share_volume.has_holder:
        return _failover_status(state, export)
    servers = clustered_servers(state)
    serving = len(state.nfs.serving_nodes(export))
    label = _("{n} of {total} nodes").format(n=serving, total=len(servers))
    if serving < len(servers):
        return StatusBadge(DisplayState.WARNING if serving else DisplayState.CRITICAL, label)
    if any(server.in_grace for server in servers):
        return StatusBadge(DisplayState.WAITING, _("Grace period"))
    return StatusBadge(DisplayState.OK, label)


def _failover_status(state: ShareState, export: NfsExport) -> StatusBadge:
    volume = state.held_volume(export.share_volume)
    holder = state.nfs.server(volume.holder if volume else "")
    if holder.error:
        return StatusBadge(DisplayState.UNKNOWN, _("Unknown"))
    if not holder.serves(export):
        return StatusBadge(DisplayState.CRITICAL, _("Unavailable"))
    if holder.volume_server(export.volume).in_grace:
        return StatusBadge(DisplayState.WAITING, _("Grace period"))
    return StatusBadge(DisplayState.OK, _("Available"))


def squash_labels() -> dict[Squash, str]:
    return {Squash.ROOT: _("Only root"), Squash.ALL: _("All users"), Squash.NONE: _("No users")}


def export_columns() -> list[Column[ExportRow]]:
    return [
        Column(_("Path"), lambda row: row.path, kind=ColumnKind.NAME, width=190, icon="folder"),
        Column(_("Status"), lambda row: row.status, kind=ColumnKind.STATE, width=160),
        Column(_("Source"), lambda row: row.location, kind=ColumnKind.ELIDED, width=190),
        Column(_("Clients"), lambda row: row.clients or None, kind=ColumnKind.ELIDED, width=STRETCH),
        Column(
            _("Squash"), lambda row: row.export and squash_labels()[row.export.squash], width=120, hide_below_width=900
        ),
        Column(
            _("Versions"), lambda row: row.export and ", ".join(map(str, row.export.versions)), hide_below_width=800
        ),
    ]


def mount_command(state: ShareState, export: NfsExport) -> str:
    """Return the command for a Linux client, or "" if no floating address is known.

    All exports of a volume get the same address, because only clients of the same node see each other's locks.
    With cached lookups, a save overwrites the file that another client has just renamed.
    Without `noacl`, an NFS 3 client of Ganesha 15 cannot create files.
    """
    if export.share_volume.has_holder:
        volume = state.held_volume(export.share_volume)
        port = "" if export.port == NFS_PORT else f",port={export.port}"
        options = f"hard,vers=4{port},lookupcache=none"
        return f"mount -t nfs -o {options} {volume.address}:{export.path} /mnt" if volume else ""
    if not state.public_addresses:
        return ""
    address = state.general_addresses[crc32(export.volume.encode()) % len(state.general_addresses)]
    host = f"[{address}]" if ":" in address else address
    options = "vers=4" if 4 in export.versions else "vers=3,tcp,nolock,noacl"
    return f"mount -t nfs -o hard,{options},lookupcache=none {host}:{export.path} /mnt"


def export_table(rows: Sequence[ExportRow], health: ObjectHealth, *extra: Column[ExportRow]) -> list[tuple[str, ...]]:
    paths = [nfs_export_path(row.path) for row in rows]
    return health.add_to_table(build_text_rows([*export_columns(), *extra], rows), paths)
