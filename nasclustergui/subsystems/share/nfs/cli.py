"""The `share nfs` commands."""

from argparse import Namespace
from functools import partial
from operator import itemgetter
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import ObjectHealth, assess_health
from nasclustergui.console.objects import is_show_command, print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs import plans
from nasclustergui.subsystems.share.nfs.columns import (
    ExportRow,
    export_rows,
    export_table,
    mount_command,
)
from nasclustergui.subsystems.share.nfs.directory import plan_set_export_owner
from nasclustergui.subsystems.share.nfs.facts import read_setup_facts
from nasclustergui.subsystems.share.nfs.risks import accepted_risks, lost_updates_notes
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.nfs.status_text import nfs_json
from nasclustergui.subsystems.share.nfs.validation import split_clients
from nasclustergui.ui.tables.columns import Column


def list_exports(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    for server in state.nfs.servers:
        if server.error:
            print_stderr(server.error)
    shown = [
        export for export in state.nfs.exports if not is_show_command(options) or export.name == options.shown_name
    ]
    for note in () if options.json else lost_updates_notes(state, shown):
        print_stderr(join_sentences(note.title, note.text))
    health = assess_health(options, "share", state)
    if is_show_command(options):
        return _show_export(state, options, health)
    rows = export_table(export_rows(state), health)
    print_result(options, nfs_json(state, health), rows, empty_text=_("No NFS exports"))
    return Exit.OK


def _show_export(state: ShareState, options: Namespace, health: ObjectHealth) -> Exit:
    is_complete = not any(server.error for server in state.nfs.servers)
    data = select_objects(options, nfs_json(state, health)["exports"], itemgetter("name"), is_complete=is_complete)
    rows = [row for row in export_rows(state) if row.export and row.export.name == options.shown_name]
    command_column: Column[ExportRow] = Column(
        _("Mount command"), lambda row: row.export and mount_command(state, row.export)
    )
    return print_objects(options, data, export_table(rows, health, command_column))


def set_up(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    facts = run_query(session, _("Set up NFS"), partial(read_setup_facts, session, state))
    return run_plan_command(session, plan_setup_nfs(state, facts, session.profile.name), options)


def create(session: Session, options: Namespace) -> Exit:
    export = NfsExport(options.name, options.volume, directory=options.directory, **_given_settings(options))
    plan = plans.plan_create_export(
        read_state(session), export, session.profile.name, options.owner, accepted=accepted_risks(options)
    )
    return run_plan_command(session, plan, options)


def edit(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_change_export(
        read_state(session),
        options.name,
        _given_settings(options),
        session.profile.name,
        accepted=accepted_risks(options),
    )
    return run_plan_command(session, plan, options)


def set_owner(session: Session, options: Namespace) -> Exit:
    plan = plan_set_export_owner(read_state(session), options.name, options.owner, session.profile.name)
    return run_plan_command(session, plan, options)


def delete(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_delete_export(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def _given_settings(options: Namespace) -> dict[str, Any]:
    settings = {
        "read_write": options.rw and split_clients(" ".join(options.rw)),
        "read_only": options.ro and split_clients(" ".join(options.ro)),
        "squash": options.squash and Squash(options.squash),
        "anonymous_uid": options.anonymous_uid,
        "anonymous_gid": options.anonymous_gid,
        "versions": options.versions and tuple(map(int, options.versions.split(","))),
    }
    return {field: value for field, value in settings.items() if value is not None}
