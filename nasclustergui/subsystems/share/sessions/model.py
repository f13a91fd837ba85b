"""Open files together with their sessions."""

from dataclasses import replace
from typing import NamedTuple

from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


class FileHandle(NamedTuple):
    """`shares` are those of the session that the file may be in, since smbstatus reports only the share's path."""

    session: SmbSession
    file: OpenFile
    shares: tuple[str, ...]

    @property
    def id(self) -> str:
        return f"{self.session.id}-{self.file.id}"


def file_handles(state: ShareState) -> list[FileHandle]:
    handles = []
    for session in state.sessions:
        shares = list(filter(None, map(state.find_share, session.shares)))
        for file in session.files:
            matching = tuple(share.name for share in shares if file.is_in(share))
            handles.append(FileHandle(session, file, matching or session.shares))
    return handles


def file_handles_in(state: ShareState, share: SmbShare) -> list[FileHandle]:
    """Like `file_handles`, but only those that may be in this share."""
    sessions = tuple(session for session in state.sessions_of(share) if session.files)
    return [handle for handle in file_handles(replace(state, sessions=sessions)) if share.name in handle.shares]
