"""The tables of sessions and open files."""

from collections.abc import Sequence

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import (
    node_paths,
    smb_share_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.columns import file_columns, session_columns
from nasclustergui.subsystems.share.sessions.model import FileHandle, file_handles, file_handles_in
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.widgets.parts import Button


class SessionsTable(ShareStateTable[SmbSession]):
    tab = "sessions"
    title = N_("Sessions")
    read_error = staticmethod(sessions_read_error)

    def columns(self, state: ShareState) -> list[Column[SmbSession]]:
        return session_columns()

    def items(self, state: ShareState) -> Sequence[SmbSession]:
        return state.sessions

    def item_key(self, item: SmbSession) -> str:
        return item.id

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, SmbSession)
        return RowDescription(_("SMB session"), depends_on=_used_paths(row.data, row.data.shares))

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        return "users", _("No SMB sessions"), _("NFS clients are not listed here."), []


class OpenFilesTable(ShareStateTable[FileHandle]):
    tab = "files"
    title = N_("Open files")
    read_error = staticmethod(sessions_read_error)
    items = staticmethod(file_handles)

    def columns(self, state: ShareState) -> list[Column[FileHandle]]:
        return file_columns()

    def item_key(self, item: FileHandle) -> str:
        return item.id

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, FileHandle)
        return RowDescription(_("Open file"), depends_on=_used_paths(row.data.session, row.data.shares))

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        return "file-text", _("No open files"), _("NFS clients are not listed here."), []


class ShareFilesTable(OpenFilesTable):
    """The open files of one share, as a tab of its page. It follows the table of shares."""

    def __init__(self, shares: ShareStateTable[SmbShare], profile: Profile, name: str) -> None:
        super().__init__(shares.reader, profile)
        self._shares = shares
        self._name = name
        self.plan_proposed.connect(shares.plan_proposed)
        self.toast_requested.connect(shares.toast_requested)
        self.stack.retry_requested.connect(shares.stack.retry_requested)
        self.show_state(shares.state, shares.poll_error)

    def items(self, state: ShareState) -> list[FileHandle]:
        share = state.find_share(self._name)
        return file_handles_in(state, share) if share else []

    def show_row(self, _row: Row, _is_stale: bool) -> None:
        self.show_state(self._shares.state, self._shares.poll_error)


def _used_paths(session: SmbSession, shares: Sequence[str]) -> list[str]:
    return [*(smb_share_path(name) for name in shares if name != "IPC$"), *node_paths([session.node])]
