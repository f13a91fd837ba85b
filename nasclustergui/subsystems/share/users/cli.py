"""The commands that change SMB users and groups."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import ask_new_password, print_stderr, read_password_file
from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local.files import read_file, read_standard_input
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.config.accounts import AccountState
from nasclustergui.subsystems.share.users import plans
from nasclustergui.subsystems.share.users.import_plans import plan_import_users
from nasclustergui.subsystems.share.users.user_list import MAX_FILE_BYTES, parse_user_list


def _set_user_state(wanted: AccountState, session: Session, options: Namespace) -> Exit:
    keep_sessions = wanted is AccountState.DISABLED and options.keep_sessions
    plan = plans.plan_set_user_state(
        read_state(session), options.name, wanted, session.profile.name, keep_sessions=keep_sessions
    )
    return run_plan_command(session, plan, options)


enable_user = partial(_set_user_state, AccountState.ENABLED)
disable_user = partial(_set_user_state, AccountState.DISABLED)


def add_user(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_add_user(
        read_state(session),
        options.name,
        _read_password(options),
        session.profile.name,
        groups=tuple(options.group),
        uid=options.id,
        full_name=options.full_name or "",
        is_same_person=options.same_person,
    )
    return run_plan_command(session, plan, options)


def edit_user(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_edit_user(
        read_state(session),
        options.name,
        session.profile.name,
        join=tuple(options.add_group),
        leave=tuple(options.remove_group),
        is_enabled=options.is_enabled,
        full_name=options.full_name,
        keep_sessions=options.keep_sessions,
    )
    return run_plan_command(session, plan, options)


def import_users(session: Session, options: Namespace) -> Exit:
    content = read_standard_input(MAX_FILE_BYTES) if options.file == "-" else read_file(options.file, MAX_FILE_BYTES)
    user_list = parse_user_list(content)
    plan = plan_import_users(read_state(session), user_list, session.profile.name, are_same_people=options.same_person)
    return run_plan_command(session, plan, options)


def change_password(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_change_password(read_state(session), options.name, _read_password(options), session.profile.name)
    return run_plan_command(session, plan, options)


def delete_user(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_delete_user(
        read_state(session), options.name, session.profile.name, new_owner=options.give_files_to
    )
    return run_plan_command(session, plan, options)


def sync_accounts(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plans.plan_sync_accounts(read_state(session), session.profile.name), options)


def add_group(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_add_group(
        read_state(session), options.name, tuple(options.member), session.profile.name, gid=options.id
    )
    return run_plan_command(session, plan, options)


def edit_group(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_edit_group(
        read_state(session),
        options.name,
        session.profile.name,
        add=tuple(options.add),
        remove=tuple(options.remove),
        keep_sessions=options.keep_sessions,
    )
    return run_plan_command(session, plan, options)


def delete_group(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_delete_group(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def _read_password(options: Namespace) -> Secret:
    if options.password_file:
        password = read_password_file(options.password_file)
        if password != password.strip():
            print_stderr(_("The password begins or ends with a space, which must be typed too."))
        return password
    prompt = LoginPrompt(PromptKind.PASSWORD, _("New password"), options.name)
    return ask_new_password(prompt, empty_error_text=_("No password was entered for {name}.").format(name=options.name))
