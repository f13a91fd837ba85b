"""The `usage` command."""

from __future__ import annotations

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job, run_query
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import require_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage import text
from nasclustergui.subsystems.gluster.usage.history import find_last_report, scan_and_keep
from nasclustergui.subsystems.gluster.usage.model import UsageReport, normalize_directory
from nasclustergui.subsystems.gluster.usage.snapshots import estimate_snapshot_space
from nasclustergui.subsystems.share.cli.state import read_configured_state
from nasclustergui.subsystems.share.storage.interface import StorageFeature
from nasclustergui.subsystems.share.storage.lookup import require_feature, storage_named, storage_of
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.tables.columns import build_text_rows


def show_usage(session: Session, options: Namespace) -> Exit:
    """Exit with FAILED if something could not be read."""
    manager = session.require_manager(GLUSTER)
    state = run_query(session, _("Usage"), manager.read_once)
    volume, top = _find_target(session, state, options.name)
    directory = normalize_directory(top + normalize_directory(options.folder))
    if options.last:
        report = find_last_report(manager.pool, volume, directory)
    else:
        report = run_job(Job(_("Usage")), partial(scan_and_keep, manager.pool, volume, directory), read_only=True)
    if report is None:
        raise NotFound(_("This workstation has no earlier scan of that folder."))
    _print_report(report, volume, state, options)
    return Exit.FAILED if report.unreadable_count else Exit.OK


def _find_target(session: Session, state: GlusterState, name: str) -> tuple[Volume, str]:
    """Return the volume and the directory that the name of a volume or a share stands for."""
    if state.volume(name) or SHARE.not_configured_error(session.profile):
        return require_volume(state, name), ""
    share_state = read_configured_state(session)
    require_feature(storage_named(share_state, name), StorageFeature.USAGE)
    shares = [share for share in share_state.shares if share.volume]
    for share in shares:
        if share.name.lower() == name.removeprefix("share/").lower():
            require_feature(storage_of(share_state, share), StorageFeature.USAGE)
            return require_volume(state, share.volume), share.directory
    names = [*(volume.name for volume in state.volumes), *(share.name for share in shares)]
    hint = _("Available: {names}.").format(names=", ".join(names))
    raise NotFound(_("“{name}” is neither a volume nor a share on one.").format(name=printable(name)), hint=hint)


def _print_report(report: UsageReport, volume: Volume, state: GlusterState, options: Namespace) -> None:
    lists = text.entry_lists(report, report.total, options.top)
    if options.json:
        shown = dict(zip(("folders", "owners", "files", "recycle_bins"), map(to_json_data, lists), strict=True))
        snapshots = {"count": volume.snapshot_count, "estimated_bytes": estimate_snapshot_space(volume, state)}
        print_json({**to_json_data(report), **shown, "snapshots": snapshots})
        return
    for sentence in text.summary_sentences(report, volume, state):
        print_line(sentence)
    for title, entries in zip(text.list_titles(), lists, strict=True):
        if entries:
            print_line()
            print_table(build_text_rows(text.usage_columns(title, report.total), entries))
