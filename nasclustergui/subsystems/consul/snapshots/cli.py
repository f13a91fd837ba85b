"""Handlers of `consul snapshot`."""

import os
from argparse import Namespace
from dataclasses import asdict
from functools import partial
from pathlib import Path

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_day_and_time, format_size
from nasclustergui.local.new_files import check_new_path, timestamped_path
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.cli.queries import read_state
from nasclustergui.subsystems.consul.snapshots.archive import SnapshotFile, inspect_snapshot
from nasclustergui.subsystems.consul.snapshots.plans import plan_restore_snapshot, plan_save_snapshot


def save(session: Session, options: Namespace) -> Exit:
    path = _new_path(options.file)
    state = read_state(session, options.datacenter)
    if not (state.has_leader or options.stale):
        raise InvalidInput(_("Consul has no leader."), hint=_("Use --stale to save a server's last known state."))
    return run_plan_command(session, plan_save_snapshot(state, path, session.profile.name), options)


def inspect(_session: Session, options: Namespace) -> Exit:
    snapshot = _inspect(options.file)
    headings = (_("Created"), _("Raft index"), _("Size"), "SHA-256")
    values = (format_day_and_time(snapshot.taken_at), str(snapshot.index), format_size(snapshot.size), snapshot.sha256)
    return print_result(options, asdict(snapshot), [headings, values])


def restore(session: Session, options: Namespace) -> Exit:
    snapshot = _inspect(options.file)
    if options.sha256 and options.sha256.lower() != snapshot.sha256:
        raise InvalidInput(_("The file's SHA-256 checksum is {checksum}.").format(checksum=snapshot.sha256))
    state = read_state(session, options.datacenter)
    default_backup = timestamped_path(f"consul-{session.profile.name}-{state.datacenter}", ".snap")
    backup_path = None if options.no_backup else _new_path(options.backup or default_backup)
    return run_plan_command(session, plan_restore_snapshot(state, snapshot, backup_path, session.profile.name), options)


def _inspect(file: str) -> SnapshotFile:
    return run_without_progress(_("Verify the snapshot"), partial(inspect_snapshot, _absolute(file)))


def _new_path(file: str) -> str:
    path = _absolute(file)
    check_new_path(path)
    return str(path)


def _absolute(file: str) -> Path:
    return Path(os.path.expanduser(file)).absolute()
