"""The command `share summary`."""

from argparse import Namespace
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from nasclustergui.cluster.file_server.protection.model import Protection
from nasclustergui.cluster.file_server.protection.read import read_protection_facts
from nasclustergui.cluster.file_server.shares import texts
from nasclustergui.cluster.file_server.shares.columns import share_figures
from nasclustergui.cluster.file_server.shares.model import CrowdedFolder, ShareSpace
from nasclustergui.cluster.file_server.shares.people import share_people
from nasclustergui.cluster.file_server.shares.protection import are_snapshots_known, share_protections
from nasclustergui.cluster.file_server.shares.read import read_deletions, read_folder_sizes, read_trends
from nasclustergui.cluster.file_server.shares.space import share_space, slow_folder
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.objects import smb_share_path
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.backup.texts import unread_nodes_text
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.changes.texts import incomplete_text
from nasclustergui.subsystems.share.guards import config_read_error, sessions_read_error
from nasclustergui.subsystems.share.home_folders.usage import homes_in
from nasclustergui.subsystems.share.model.changes import ChangeList
from nasclustergui.subsystems.share.model.imports import ImportStatus
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.model import file_handles_in
from nasclustergui.subsystems.share.smb.columns import columns_with_figures
from nasclustergui.subsystems.share.smb.connect import connection_lines, connection_texts, name_json, server_names
from nasclustergui.subsystems.share.smb.server_name import look_up_server_name, name_route
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.tables.columns import build_text_rows


@dataclass(frozen=True)
class _Summary:
    """The answers that are given for every share."""

    name: str
    space: ShareSpace
    protection: Protection | None
    are_snapshots_known: bool
    slow_folder: CrowdedFolder | None
    import_status: ImportStatus | None


def show_summary(session: Session, options: Namespace) -> Exit:
    """Exit with UNREACHABLE if an answer may be incomplete."""
    session.require_manager(SHARE)
    state = run_query(session, _("Read the shares"), session.read_all_with_details)
    shares = state.fresh_state_of(SHARE)
    if shares is None:
        raise state.read_errors[SHARE.id]
    if error := config_read_error(shares):
        raise error
    selected = [shares.require_share(options.name)] if options.name else shares.shares
    summaries, error_text = run_query(session, _("Read the shares"), partial(_read, session, state, shares, selected))
    gaps = [error_text, *_state_gaps(state)]
    if options.name:
        gaps += _print_share(session, shares, summaries[0], options)
    else:
        _print_list(shares, summaries, options)
    if text := join_sentences(*gaps):
        print_stderr(text)
    return Exit.UNREACHABLE if text else Exit.OK


def _read(
    session: Session, state: ClusterState, shares: ShareState, selected: Sequence[SmbShare], job: Job
) -> tuple[list[_Summary], str]:
    """Return the summaries, and why the snapshots are unknown."""
    sizes = read_folder_sizes(session, state, selected, job)
    trends = read_trends(session, state, selected, job)
    facts = read_protection_facts(session, state, job)
    protections = share_protections(state, facts)
    summaries = [
        _Summary(
            share.name,
            share_space(state, shares, share, sizes, trends),
            protections.get(share.name),
            are_snapshots_known(state, share, facts),
            slow_folder(share, sizes),
            shares.import_status(share.name),
        )
        for share in selected
    ]
    return summaries, facts.error


def _state_gaps(state: ClusterState) -> list[str]:
    unread = (subsystem.name for subsystem in (GLUSTER, BACKUP) if subsystem.id in state.read_errors)
    gaps = [_("{service} status is unavailable").format(service=name) for name in unread]
    backups = state.state_of(BACKUP)
    return [*gaps, unread_nodes_text(backups)] if backups else gaps


def _print_list(state: ShareState, summaries: Sequence[_Summary], options: Namespace) -> None:
    figures = {each.name: share_figures(each.space.size, each.protection) for each in summaries}
    table = build_text_rows(columns_with_figures(state, lambda share: figures[share.name]), state.shares)
    paths = [smb_share_path(share.name) for share in state.shares]
    health = assess_health(options, SHARE.id, state)
    data = health.add_to_json([to_json_data(summary) for summary in summaries], paths)
    print_result(options, data, health.add_to_table(table, paths), empty_text=_("No SMB shares"))


def _print_share(session: Session, state: ShareState, summary: _Summary, options: Namespace) -> list[str]:
    """Print all answers about one share, and return what they may lack."""
    share = state.require_share(summary.name)
    people = share_people(state, share)
    servers = server_names(state, share, session.profile)
    connect = connection_texts(share, servers[0]) if servers else {}
    by_name = name_route(state, share, look_up_server_name(state))
    sessions_error = sessions_read_error(state)
    deletions = run_query(session, _("Recent deletions"), partial(read_deletions, session, state, share))
    if options.json:
        details = {
            "people": to_json_data(people),
            "home_folders": to_json_data(homes_in(state, share)),
            "open_files": None if sessions_error else _open_files_json(state, share),
            "has_change_log": deletions is not None,
            "recent_deletions": to_json_data(deletions) if isinstance(deletions, ChangeList) else None,
            "connect": {system.lower(): text for system, text in connect.items()},
        }
        print_json(to_json_data(summary) | details | name_json(share, by_name))
    else:
        if summary.import_status:
            _print_section(_("Import"), texts.import_lines(summary.import_status), texts.import_remark())
        _print_section(_("Space"), [*texts.space_lines(summary.space), *texts.home_folder_lines(state, share)])
        protection = texts.protection_lines(summary.protection, are_snapshots_known=summary.are_snapshots_known)
        _print_section(_("Protection"), protection, texts.protection_details(summary.protection))
        _print_section(_("Who has access"), texts.people_lines(share, people))
        _print_section(_("Open files"), texts.open_file_lines(state, share))
        _print_section(_("Recent deletions"), texts.deletion_lines(deletions), texts.deletions_remark(share, deletions))
        ways = connection_lines(share, by_name, servers[0]) if servers else []
        _print_section(_("How to connect"), [(label, text, "") for label, text in ways], by_name.remark)
        if summary.slow_folder:
            _print_section(_("Large folders"), texts.slow_folder_lines(summary.slow_folder), texts.slow_folder_reason())
    log_gap = incomplete_text(deletions) if isinstance(deletions, ChangeList) else str(deletions or "")
    return [str(sessions_error or ""), log_gap]


def _open_files_json(state: ShareState, share: SmbShare) -> list[dict[str, Any]]:
    return [
        {
            "id": handle.id,
            "name": handle.file.name,
            "user": handle.session.user,
            "client": handle.session.client,
            "is_writing": handle.file.is_writing,
        }
        for handle in file_handles_in(state, share)
    ]


def _print_section(title: str, lines: Sequence[texts.Line], remark: str = "") -> None:
    print_line(title)
    for name, value, _state in lines:
        print_line(f"  {name}: {value}")
    if remark:
        print_line(f"  {remark}")
