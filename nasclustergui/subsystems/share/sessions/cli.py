"""The commands for sessions and open files."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import print_problems, read_state
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.columns import file_columns, session_columns
from nasclustergui.subsystems.share.sessions.model import FileHandle, file_handles
from nasclustergui.subsystems.share.sessions.plans import plan_close_file, plan_close_session
from nasclustergui.ui.tables.columns import Column, build_text_rows


def list_sessions(session: Session, options: Namespace) -> Exit:
    state = _read_sessions(session)
    data = list(map(session_json, state.sessions))
    table = build_text_rows([id_column(), *session_columns()], state.sessions)
    print_result(options, data, table, empty_text=_("No SMB sessions"))
    return print_problems(state, options)


def list_files(session: Session, options: Namespace) -> Exit:
    state = _read_sessions(session)
    handles = file_handles(state)
    data = list(map(file_json, handles))
    print_result(options, data, build_text_rows([id_column(), *file_columns()], handles), empty_text=_("No open files"))
    return print_problems(state, options)


def close_session(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_close_session(read_state(session), options.id, session.profile.name), options)


def close_file(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_close_file(read_state(session), options.id, session.profile.name), options)


def _read_sessions(session: Session) -> ShareState:
    state = read_state(session)
    if error := sessions_read_error(state):
        raise error
    return state


def id_column() -> Column[Any]:
    return Column(_("ID"), lambda item: item.id)


def session_json(session: SmbSession) -> dict[str, Any]:
    return {**to_json_data(session), "files": len(session.files)}


def file_json(handle: FileHandle) -> dict[str, Any]:
    client = pick_by_json_names(handle.session, "node user client")
    return {**to_json_data(handle.file), **client, "id": handle.id, "shares": handle.shares}
