"""The tables of people and of groups."""

from collections.abc import Callable, Sequence
from functools import cached_property, partial
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, pgettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.domain.status_dialog import DomainStatusDialog
from nasclustergui.subsystems.share.guards import accounts_read_error, require_admin_node, sessions_read_error
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.objects import account_category, account_path
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.subsystems.share.users.actions import domain_managed_text
from nasclustergui.subsystems.share.users.columns import group_columns, person_columns
from nasclustergui.subsystems.share.users.detail_tabs import (
    AccountSharesTab,
    MembersTab,
    PersonFilesTab,
    PersonSessionsTab,
)
from nasclustergui.subsystems.share.users.details import AccountDetails
from nasclustergui.subsystems.share.users.listing import ListedAccount, list_groups, list_people
from nasclustergui.subsystems.share.users.plans import plan_set_user_state
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.tables.row_cache import RowCache
from nasclustergui.ui.widgets.parts import Button

Placeholder = tuple[str, str, str, Sequence[Button]]


class AccountsTable(ShareStateTable[ListedAccount]):
    """`details` belong to the account whose page is open."""

    read_error = staticmethod(accounts_read_error)

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(reader, profile)
        self.details: AccountDetails | None = None
        self._row_cache = RowCache(self.columns(ShareState()), self.item_key)

    def item_key(self, item: ListedAccount) -> str:
        return item.key

    def row_arguments(self, key: str) -> Sequence[str]:
        return (key.removeprefix("@"),)

    def require_dialogs_available(self) -> None:
        require_admin_node(self.state)

    def show_state(self, state: ShareState | None, error: NasError | None = None) -> None:
        if state is not None:
            self._update_details(state, error)
        super().show_state(state, error)

    def _build_rows(self, state: ShareState, stale: bool) -> list[Row]:
        return self._row_cache.build(self.items(state), stale=stale)

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, ListedAccount)
        account = row.data.account
        facts = list(self.details.facts()) if self.details else []
        if row.data.domain:
            facts.append((_("Managed in"), _("the domain {domain}").format(domain=row.data.domain)))
        return RowDescription(account_category(account), "" if row.data.domain else account_path(row.key), facts)

    def create_row_tabs(self, row: Row) -> Sequence[Tab]:
        assert isinstance(row.data, ListedAccount)
        self._close_details()
        self.details = AccountDetails(self.reader, self.state, row.data, parent=self)
        self.details.state_error = self.poll_error
        self.details.changed.connect(self.row_details.refresh)
        return self._detail_tabs(self.details)

    def _detail_tabs(self, details: AccountDetails) -> Sequence[Tab]:
        raise NotImplementedError

    def _create_tab(self, tab_class: Callable[..., Any], *arguments: object) -> Any:
        tab = tab_class(self.reader, *arguments)
        tab.plan_proposed.connect(self.plan_proposed)
        tab.command_requested.connect(self.command_requested)
        tab.toast_requested.connect(self.toast_requested)
        tab.stack.retry_requested.connect(self.stack.retry_requested)
        tab.show_row(self.row_details.pages[-1].row, is_stale=self.stack.error is not None)
        return tab

    def _update_details(self, state: ShareState, error: NasError | None) -> None:
        if self.details is not None and self.row_details.pages:
            last = self.details.listed
            listed = next((listed for listed in self.items(state) if listed.key == last.key), last)
            self.details.set_state(state, error, listed)
        else:
            self._close_details()

    def _close_details(self) -> None:
        if self.details is not None:
            self.details.close()
            self.details = None

    def empty_state(self) -> Placeholder | None:
        if not self.state.clustered_nodes:
            text = _("People log in to SMB shares. Set up clustered SMB to add them.")
            return "users", _("Clustered SMB is not set up"), text, [self._setup_button]
        return self._placeholder()

    def _placeholder(self) -> Placeholder:
        raise NotImplementedError

    @cached_property
    def _setup_button(self) -> Button:
        set_up = partial(self.command_requested.emit, "share.setup")
        return Button(_("Set up clustered SMB…"), "primary", "wrench", on_click=set_up)

    @cached_property
    def _add_button(self) -> Button:
        return self.action_set.create_button("create")


class PeopleTable(AccountsTable):
    tab = "users"
    title = N_("People")
    items = staticmethod(list_people)

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(reader, profile)
        self.action_set.handlers["domain-status"] = self._show_domain_status

    def columns(self, state: ShareState) -> list[Column[ListedAccount]]:
        return person_columns()

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Do not try the plan that enables or disables a user after every poll, since it examines all shares."""
        if plan_or_dialog_factory is plan_set_user_state:
            return self.blocked_reason() or self.planning_error(self.require_dialogs_available)
        return super().disabled_reason(plan_or_dialog_factory, *args)

    def _detail_tabs(self, details: AccountDetails) -> Sequence[Tab]:
        create = self._create_tab
        return [
            Tab("shares", _("Shares"), partial(create, AccountSharesTab, details)),
            Tab("sessions", pgettext("SMB", "Sessions"), partial(create, PersonSessionsTab, self._profile, details)),
            Tab("files", _("Open files"), partial(create, PersonFilesTab, self._profile, details)),
        ]

    def _placeholder(self) -> Placeholder:
        if domain := self.state.domain:
            title = str(sessions_read_error(self.state) or _("Nobody is connected, and no share names a person"))
            return "users", title, domain_managed_text(domain), self._domain_buttons
        text = _("A user has the same ID and password on all nodes.")
        return "users", _("No SMB users"), text, [self._add_button, *self._other_first_buttons]

    @cached_property
    def _other_first_buttons(self) -> list[Button]:
        return [self.action_set.create_button(action_id) for action_id in ("import", "join-domain")]

    @cached_property
    def _domain_buttons(self) -> list[Button]:
        return [
            self.action_set.create_button(action_id) for action_id in ("domain-status", "update-dns", "leave-domain")
        ]

    def _show_domain_status(self) -> None:
        self.show_dialog(self.build_action_dialog(DomainStatusDialog))


class GroupsTable(AccountsTable):
    tab = "groups"
    title = N_("Groups")
    items = staticmethod(list_groups)

    def columns(self, state: ShareState) -> list[Column[ListedAccount]]:
        return group_columns()

    def _detail_tabs(self, details: AccountDetails) -> Sequence[Tab]:
        return [
            Tab("members", _("Members"), partial(self._create_tab, MembersTab, details)),
            Tab("shares", _("Shares"), partial(self._create_tab, AccountSharesTab, details)),
        ]

    def _placeholder(self) -> Placeholder:
        return "users", _("No groups"), _("Shares and folders can be opened to a whole group."), [self._add_button]
