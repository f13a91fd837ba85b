"""The commands that list and show people and groups."""

from argparse import Namespace
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.objects import select_objects
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.guards import accounts_read_error, sessions_read_error
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.cli import file_json, id_column, session_json
from nasclustergui.subsystems.share.sessions.columns import file_columns, session_columns
from nasclustergui.subsystems.share.sessions.model import file_handles
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.users import listing
from nasclustergui.subsystems.share.users.columns import access_columns, group_columns, person_columns
from nasclustergui.subsystems.share.users.facts import home_folder_facts, no_shares_text, owned_files_facts
from nasclustergui.subsystems.share.users.listing import ListedAccount
from nasclustergui.subsystems.share.users.shares import ShareAccess, find_share_access
from nasclustergui.subsystems.share.users.space import list_home_folders, read_owned_files
from nasclustergui.ui.tables.columns import Column, build_text_rows


def list_users(session: Session, options: Namespace) -> Exit:
    return _print_list(options, listing.list_people(_read_accounts(session)), person_columns())


def list_groups(session: Session, options: Namespace) -> Exit:
    return _print_list(options, listing.list_groups(_read_accounts(session)), group_columns())


def show_user(session: Session, options: Namespace) -> Exit:
    state = _read_accounts(session)
    error = sessions_read_error(state)
    person = _select(options, listing.list_people(state), is_complete=not (error and state.domain))
    shares = run_query(session, _("Read the shares"), partial(find_share_access, state, person))
    homes = list_home_folders(state, person.account.name, shares)
    read_scans = partial(read_owned_files, session.require_manager(SHARE), state, person.account.name)
    owned_files = run_query(session, _("Usage"), read_scans)
    sessions = tuple(filter(person.owns, state.sessions))
    handles = file_handles(replace(state, sessions=sessions))
    if options.json:
        details = {
            "shares": list(map(_access_json, shares)),
            "home_folders": to_json_data(homes),
            "owned_files": to_json_data(owned_files),
            "sessions": None if error else list(map(session_json, sessions)),
            "open_files": None if error else list(map(file_json, handles)),
        }
        print_json(_account_json(person) | details)
        return Exit.OK
    values = zip(*build_text_rows(person_columns(), [person]), strict=True)
    print_table([*values, *home_folder_facts(homes), *owned_files_facts(owned_files)])
    _print_shares(person, shares)
    _print_section([id_column(), *session_columns()], sessions)
    _print_section([id_column(), *file_columns()], handles)
    if error:
        print_stderr(error.message_with_hint)
    return Exit.OK


def show_group(session: Session, options: Namespace) -> Exit:
    state = _read_accounts(session)
    group = _select(options, listing.list_groups(state))
    shares = run_query(session, _("Read the shares"), partial(find_share_access, state, group))
    if options.json:
        print_json(_account_json(group) | {"shares": list(map(_access_json, shares))})
        return Exit.OK
    print_table(list(zip(*build_text_rows(group_columns(), [group]), strict=True)))
    _print_shares(group, shares)
    return Exit.OK


def _read_accounts(session: Session) -> ShareState:
    state = read_state(session)
    if error := accounts_read_error(state):
        raise error
    return state


def _select(options: Namespace, accounts: Sequence[ListedAccount], *, is_complete: bool = True) -> ListedAccount:
    """The name of a domain account may be in any case."""
    for listed in accounts:
        if listed.domain and listed.account.name.lower() == options.shown_name.lower():
            return listed
    return select_objects(options, accounts, lambda listed: listed.account.name, is_complete=is_complete)[0]


def _print_list(options: Namespace, accounts: Sequence[ListedAccount], columns: list[Column[ListedAccount]]) -> Exit:
    shown = [listed for listed in accounts if options.with_domain or not listed.domain]
    return print_result(options, list(map(_account_json, shown)), build_text_rows(columns, shown))


def _print_shares(listed: ListedAccount, shares: Sequence[ShareAccess]) -> None:
    _print_section(access_columns(), shares)
    if not shares:
        print_line()
        print_line(no_shares_text(listed))


def _print_section(columns: Sequence[Column[Any]], items: Sequence[object]) -> None:
    if items:
        print_line()
        print_table(build_text_rows(columns, items))


def _account_json(listed: ListedAccount) -> dict[str, Any]:
    data: dict[str, Any] = to_json_data(listed.account)
    data |= {"domain": listed.domain, "named_in_shares": listed.named_in_shares}
    return data if listed.account.is_group else data | {"session_count": listed.session_count}


def _access_json(access: ShareAccess) -> dict[str, Any]:
    """The names from the grant are those of `access --json`."""
    data: dict[str, Any] = to_json_data(access)
    grant = data.pop("grant")
    names = ("rights", "folder", "folder_rights", "clients", "acts_as", "note")
    return {"share": access.share} | {name: grant[name] for name in names} | data
