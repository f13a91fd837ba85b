"""The columns of the CephFS tables, for both the window and the command line."""

from collections.abc import Callable
from functools import partial
from operator import attrgetter

from nasclustergui.core.access.model import Rights
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.ceph import badges
from nasclustergui.subsystems.ceph.cephfs.data_access import (
    can_mount,
    content_rights,
    keys_without_data_access,
    required_networks,
)
from nasclustergui.subsystems.ceph.cephfs.health import is_read_only, quota_text
from nasclustergui.subsystems.ceph.cephfs.model import (
    ROOT,
    BlocklistEntry,
    CephFsDirectory,
    CephFsKey,
    CephFsSession,
    PathAccess,
)
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, ServiceDaemon
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


def file_system_badge(state: CephState, file_system: CephFileSystem) -> StatusBadge:
    if file_system.damaged_ranks:
        return StatusBadge(DisplayState.CRITICAL, _("Damaged"))
    if file_system.is_available and file_system.name in state.unresponsive_file_systems:
        return StatusBadge(DisplayState.CRITICAL, _("Not responding"))
    if is_read_only(state, file_system):
        return StatusBadge(DisplayState.CRITICAL, _("Read-only"))
    badge = badges.file_system_badge(state, file_system)
    if badge.state is not DisplayState.OK:
        return badge
    contents = state.cephfs.contents_of(file_system.name)
    if contents and contents.directories_error and not contents.is_unsupported:
        return StatusBadge(DisplayState.UNKNOWN, _("Unknown"))
    if contents and (root := contents.directory(ROOT)) and root.is_full:
        return StatusBadge(DisplayState.CRITICAL, _("Full"))
    servers = (*state.metadata_servers_of(file_system.name), *state.metadata_servers_of(""))
    if keys_without_data_access(state, file_system):
        return StatusBadge(DisplayState.WARNING, _("Keys refused"))
    if not file_system.is_joinable:
        return StatusBadge(DisplayState.WARNING, _("No failover"))
    if not any(server.is_standby for server in servers):
        return StatusBadge(DisplayState.WARNING, _("No standby"))
    return badge


def file_system_columns(state: CephState) -> list[Column[CephFileSystem]]:
    def available_bytes(file_system: CephFileSystem) -> int | None:
        return next((pool.available_bytes for pool in state.pools_of(file_system)[1:]), None)

    def stored_bytes(file_system: CephFileSystem) -> int | None:
        sizes = [pool.stored for pool in state.pools_of(file_system)[1:] if pool.stored is not None]
        return sum(sizes) if sizes else None

    def client_count(file_system: CephFileSystem) -> int | None:
        contents = state.cephfs.contents_of(file_system.name)
        return len(contents.sessions) if contents and not contents.sessions_error else None

    def pools_text(file_system: CephFileSystem) -> str:
        return ", ".join(pool.name for pool in state.pools_of(file_system))

    return [
        Column(_("Name"), lambda file_system: file_system.name, ColumnKind.NAME, width=220, icon="folder-tree"),
        Column(_("Status"), partial(file_system_badge, state), ColumnKind.STATE, width=150),
        Column(_("Active ranks"), lambda each: f"{each.active_rank_count}/{each.rank_count}", width=110),
        Column(pgettext("pool", "Stored"), stored_bytes, ColumnKind.SIZE),
        Column(_("Available"), available_bytes, ColumnKind.SIZE),
        Column(_("Clients"), client_count, ColumnKind.COUNT, width=72),
        Column(_("Pools"), pools_text, width=STRETCH),
    ]


def server_columns() -> list[Column[ServiceDaemon]]:
    return [
        Column(_("Name"), lambda server: server.full_name, ColumnKind.NAME, icon="server"),
        Column(_("Status"), badges.daemon_badge, ColumnKind.STATE),
        Column(_("Rank"), rank_text),
        Column(_("Node"), lambda server: server.node or _("Not in profile")),
    ]


def rank_text(server: ServiceDaemon) -> str | None:
    return None if server.rank is None else f"{server.file_system_or_zone}:{server.rank}"


def directory_columns(name: Callable[[CephFsDirectory], str] = attrgetter("location")) -> list[Column[CephFsDirectory]]:
    return [
        Column(_("Directory"), name, ColumnKind.NAME, width=STRETCH, icon="folder"),
        Column(_("Size"), lambda directory: directory.used_bytes, ColumnKind.SIZE),
        Column(_("Files"), lambda directory: directory.used_files, ColumnKind.COUNT),
        Column(_("Quota"), lambda directory: quota_text(directory) or None, width=280),
        Column(_("Used"), _quota_level, ColumnKind.METER, width=140),
        Column(_("Snapshots"), lambda directory: len(directory.snapshots) or None, ColumnKind.COUNT),
    ]


def incomplete_listing_text(file_system: str) -> str:
    return _("{name} has too many directories to list. Only the listed quotas are monitored.").format(name=file_system)


def _quota_level(directory: CephFsDirectory) -> tuple[float, str] | None:
    if directory.quota_fraction is None:
        return None
    if directory.is_full:
        return directory.quota_fraction, DisplayState.CRITICAL
    return directory.quota_fraction, DisplayState.WARNING if directory.is_nearly_full else "accent"


def key_columns(state: CephState) -> list[Column[CephFsKey]]:
    return [
        Column(_("Name"), lambda key: key.entity, ColumnKind.NAME, icon="key-round"),
        Column(_("Access"), lambda key: ", ".join(_permission_text(state, key, access) for access in key.access)),
        Column(_("Directory"), _paths_text),
    ]


def _permission_text(state: CephState, key: CephFsKey, access: PathAccess) -> str:
    labels = {
        Rights.READ_WRITE: _("Read and write"),
        Rights.READ: _("Read and delete") if access.is_writable else _("Read-only"),
        Rights.WRITE_ONLY: _("Write only"),
        Rights.NOT_CHECKED: _("Not checked"),
        Rights.NONE: _("No file contents"),
    }
    file_systems = [
        each for each in state.file_systems if access.file_system in ("", each.name) and can_mount(key, each)
    ]
    found = {content_rights(state, key, access, file_system) for file_system in file_systems}
    networks = [network for each in file_systems for network in required_networks(state, key, each)]
    if networks and Rights.READ_WRITE in found:
        return _("Writable only from {networks}").format(networks=", ".join(dict.fromkeys(networks)))
    return next((label for rights, label in labels.items() if rights in found), _("No access"))


def _paths_text(key: CephFsKey) -> str:
    return ", ".join(f"{access.file_system or '*'}:{access.path}" for access in key.access)


def session_columns() -> list[Column[CephFsSession]]:
    """The columns of keys and of blocklist entries line up with the first of these."""
    return [
        Column(_("Name"), lambda session: session.label, ColumnKind.NAME, width=260, icon="plug"),
        Column(_("Status"), _session_badge, ColumnKind.STATE, width=150),
        Column(_("Directory"), lambda session: f"{session.file_system}:{session.root}", width=STRETCH),
        Column(_("Mount point"), lambda session: session.mount_point or None, width=140, hide_below_width=900),
        Column(_("Address"), lambda session: session.address.rpartition(":")[0], width=130),
        Column(_("Version"), lambda session: session.version or None, width=140, hide_below_width=1000),
    ]


def _session_badge(session: CephFsSession) -> StatusBadge:
    if session.status == "open":
        return StatusBadge(DisplayState.OK, _("Connected"))
    if session.status == "stale":
        return StatusBadge(DisplayState.WARNING, _("Not responding"))
    return StatusBadge(DisplayState.BUSY, session.status)


def blocklist_columns() -> list[Column[BlocklistEntry]]:
    return [
        Column(_("Address"), lambda entry: entry.address, ColumnKind.NAME, icon="ban"),
        Column(_("Status"), lambda _entry: StatusBadge(DisplayState.STOPPED, _("Blocklisted")), ColumnKind.STATE),
        Column(_("Expires"), lambda entry: _("until {time}").format(time=short_time(entry.expires_at))),
    ]
