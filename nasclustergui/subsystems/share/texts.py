"""Phrases that several parts of the subsystem use."""

from collections.abc import Iterable, Sequence

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession


def share_count_text(count: int) -> str:
    return ngettext("{n} SMB share", "{n} SMB shares", count).format(n=count)


def session_count_text(count: int) -> str:
    return ngettext("{n} SMB session", "{n} SMB sessions", count).format(n=count)


def client_text(session: SmbSession) -> str:
    return printable(f"{session.user} ({session.client})")


def connected_clients_text(sessions: Sequence[SmbSession]) -> str:
    return _("Connected: {clients}.").format(clients=summarize_names(map(client_text, sessions)))


def unsaved_files_text(files: Iterable[OpenFile]) -> str:
    """Name the files that are open for writing, or return "" if there are none."""
    names = [printable(file.name) for file in files if file.is_writing]
    return (
        _("Unsaved changes to these files may be lost: {files}.").format(files=summarize_names(names)) if names else ""
    )
