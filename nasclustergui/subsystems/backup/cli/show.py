"""The `backup` commands that change nothing in the cluster."""

from argparse import Namespace
from functools import partial
from pathlib import Path

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import print_message, print_result, print_table
from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup import columns
from nasclustergui.subsystems.backup.cli.common import (
    print_missing_sheets,
    read_state,
    refresh_repositories,
    retention_from_options,
)
from nasclustergui.subsystems.backup.objects import job_path
from nasclustergui.subsystems.backup.read import preview_retention, read_target_disks
from nasclustergui.subsystems.backup.recovery_sheet import save_recovery_sheet, saved_sheet_text
from nasclustergui.subsystems.backup.status_text import job_data
from nasclustergui.subsystems.backup.texts import no_disk_advice, preview_text, unread_nodes_text
from nasclustergui.ui.tables.columns import build_text_rows


def list_jobs(session: Session, options: Namespace) -> Exit:
    refresh_repositories(session)
    state = read_state(session)
    if warning := unread_nodes_text(state):
        print_stderr(warning)
    print_missing_sheets(options, state)
    health = assess_health(options, "backup", state)
    paths = [job_path(status.name) for status in state.jobs]
    data = health.add_to_json([job_data(state, status) for status in state.jobs], paths)
    table = health.add_to_table(build_text_rows(columns.job_columns(state), state.jobs), paths)
    return print_result(options, data, table, _("No entries."))


def show_job(session: Session, options: Namespace) -> Exit:
    refresh_repositories(session, options.job)
    state = read_state(session)
    if warning := unread_nodes_text(state):
        print_stderr(warning)
    status = state.require_job(options.job)
    print_missing_sheets(options, state)
    if not options.json:
        print_table([(_("Status"), columns.job_badge(state, status)[1]), *columns.job_facts(state, status)])
        print_line()
    data = job_data(state, status) | {"runs": to_json_data(status.results)}
    (data,) = assess_health(options, "backup", state).add_to_json([data], [job_path(status.name)])
    table = build_text_rows(columns.run_columns(), columns.run_rows((status,)))
    return print_result(options, data, table, _("No runs yet"))


def show_retention(session: Session, options: Namespace) -> Exit:
    status = read_state(session).require_job(options.job)
    retention = retention_from_options(status.job.retention, options)
    preview = run_query(session, _("Preview retention"), partial(preview_retention, session.nodes, status, retention))
    if not options.json:
        print_line(preview_text(preview))
    table = build_text_rows(columns.preview_columns(), columns.preview_rows(preview))
    return print_result(options, to_json_data(preview), table, _("No entries."))


def list_disks(session: Session, options: Namespace) -> Exit:
    disks = run_query(session, _("Disks"), partial(read_target_disks, session.nodes, read_state(session)))
    header = (_("Node"), _("Device"), "UUID", _("Name"), _("Size"), _("Mount point"))
    rows = ((disk.node, disk.device, disk.uuid, disk.label, format_size(disk.size), disk.mount_point) for disk in disks)
    return print_result(options, to_json_data(disks), [header, *rows], no_disk_advice())


def save_sheet(session: Session, options: Namespace) -> Exit:
    file = Path(options.file)
    if file.exists():  # It may have the only copy of another password.
        raise InvalidInput(_("{file} already exists.").format(file=file), field="file")
    status = read_state(session).require_job(options.job)
    save = partial(save_recovery_sheet, session.nodes, session.profile, status, file)
    run_query(session, _("Save recovery sheet"), save)
    return print_message(options, {"file": str(file)}, saved_sheet_text(file))
