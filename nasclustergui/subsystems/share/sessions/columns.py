"""The columns of the tables of sessions and open files."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.sessions.model import FileHandle
from nasclustergui.subsystems.share.texts import client_text
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


def session_columns() -> list[Column[SmbSession]]:
    return [
        Column(_("User"), lambda session: session.user, ColumnKind.NAME, width=160, icon="user"),
        Column(_("Client"), lambda session: session.client, width=140),
        Column(_("Node"), lambda session: session.node, width=110),
        Column(_("Shares"), lambda session: ", ".join(session.shares) or None, width=STRETCH),
        Column(_("Open files"), lambda session: len(session.files), ColumnKind.COUNT, width=120),
        Column(_("Protocol"), _protocol, width=170, hide_below_width=900),
        Column(_("Since"), lambda session: session.connected_at, ColumnKind.TIME, width=120),
    ]


def file_columns() -> list[Column[FileHandle]]:
    return [
        Column(_("File"), lambda handle: handle.file.name, ColumnKind.ELIDED, width=STRETCH),
        Column(_("SMB share"), lambda handle: ", ".join(handle.shares), width=120),
        Column(_("Client"), lambda handle: client_text(handle.session), width=170),
        Column(_("Node"), lambda handle: handle.session.node),
        Column(
            _("Access"), lambda handle: _("read and write") if handle.file.is_writing else _("read-only"), width=140
        ),
        Column(_("Locks"), _locks, width=190),
        Column(_("Since"), lambda handle: handle.file.opened_at, ColumnKind.TIME, width=110, hide_below_width=1000),
    ]


def _protocol(session: SmbSession) -> tuple[str, str]:
    return session.protocol, _("encrypted") if session.is_encrypted else ""


def _locks(handle: FileHandle) -> str | None:
    file = handle.file
    locks = []
    if file.is_exclusive:
        locks.append(_("exclusive"))
    elif file.denies_writing:
        locks.append(_("denies writing"))
    if file.lock_count:
        locks.append(ngettext("{n} byte range", "{n} byte ranges", file.lock_count).format(n=file.lock_count))
    if file.oplock:
        locks.append(_("oplock {kind}").format(kind=file.oplock))
    return ", ".join(locks) or None
