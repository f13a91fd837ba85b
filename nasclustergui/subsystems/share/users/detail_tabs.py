"""The tabs on the page of a person or group. Each is a `RowTab`, and shows the latest `AccountDetails`."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import open_row_action_id
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.model import FileHandle, file_handles
from nasclustergui.subsystems.share.sessions.view import OpenFilesTable, SessionsTable
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.subsystems.share.users.actions import domain_managed_text
from nasclustergui.subsystems.share.users.columns import access_columns, person_columns
from nasclustergui.subsystems.share.users.details import AccountDetails
from nasclustergui.subsystems.share.users.facts import no_shares_text
from nasclustergui.subsystems.share.users.listing import ListedAccount, list_people
from nasclustergui.subsystems.share.users.shares import ShareAccess
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import Section, build_table
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.tables.row_cache import RowCache
from nasclustergui.ui.widgets.parts import ContentStack, col


class _LinkTable[T](Section):
    """A table whose rows open their own pages, which `place` shows."""

    filter_placeholder = N_("Filter")
    place: str

    def __init__(
        self, reader: BackgroundReader[ShareManager], details: AccountDetails, title: str, columns: list[Column[T]]
    ) -> None:
        super().__init__(reader)
        self._details = details
        self._rows = RowCache(columns, self.item_key)
        self.tree = build_table(title, columns, sort_by_severity=False)
        self.tree.row_activated.connect(lambda key: self.command_requested.emit(open_row_action_id(self.place, key)))
        self.stack = ContentStack(self.tree, _("Loading…"))
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(self.tree)

    def item_key(self, item: T) -> str:
        raise NotImplementedError

    def _show_items(self, items: Sequence[T], *, is_stale: bool) -> None:
        self.tree.update_rows(self._rows.build(items, stale=is_stale))
        self.stack.show_content()


class AccountSharesTab(_LinkTable[ShareAccess]):
    place = "share.smb"

    def __init__(self, reader: BackgroundReader[ShareManager], details: AccountDetails) -> None:
        super().__init__(reader, details, _("Shares of the account"), access_columns())

    def item_key(self, item: ShareAccess) -> str:
        return item.share

    def show_row(self, row: Row, is_stale: bool) -> None:
        shares = self._details.shares
        if isinstance(shares, NasError):
            self.stack.show_failed(shares)
        elif shares:
            self._show_items(shares, is_stale=is_stale)
        elif shares is not None:
            self.stack.show_empty("folder", _("No shares"), no_shares_text(self._details.listed))


class MembersTab(_LinkTable[ListedAccount]):
    place = "share.users"

    def __init__(self, reader: BackgroundReader[ShareManager], details: AccountDetails) -> None:
        super().__init__(reader, details, _("Members of the group"), person_columns())

    def item_key(self, item: ListedAccount) -> str:
        return item.key

    def show_row(self, row: Row, is_stale: bool) -> None:
        group = self._details.listed
        names = set(group.account.memberships)
        if members := [listed for listed in list_people(self._details.state) if listed.key in names]:
            self._show_items(members, is_stale=is_stale)
        elif group.domain:
            self.stack.show_empty("users", _("The members are not read"), domain_managed_text(group.domain))
        else:
            self.stack.show_empty("users", _("No members"), _("The group has no members yet."))


class _PersonActivityTab[T](ShareStateTable[T]):
    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile, details: AccountDetails) -> None:
        super().__init__(reader, profile)
        self._details = details

    def show_row(self, row: Row, is_stale: bool) -> None:
        self.show_state(self._details.state, self._details.state_error)
        if self.is_active:
            self.on_shown()

    def on_shown(self) -> None:
        self.reader.read(self, ShareManager.keep_sessions_current, lambda _none: None, lambda _error: None)

    def _own_sessions(self, state: ShareState) -> tuple[SmbSession, ...]:
        return tuple(filter(self._details.listed.owns, state.sessions))


class PersonSessionsTab(_PersonActivityTab[SmbSession], SessionsTable):
    def items(self, state: ShareState) -> Sequence[SmbSession]:
        return self._own_sessions(state)


class PersonFilesTab(_PersonActivityTab[FileHandle], OpenFilesTable):
    def items(self, state: ShareState) -> Sequence[FileHandle]:  # type: ignore[override]
        return file_handles(replace(state, sessions=self._own_sessions(state)))
