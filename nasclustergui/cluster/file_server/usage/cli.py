"""The `usage` command."""

from argparse import Namespace
from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job, run_query
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.share_volume import GlusterShareVolume, ShareVolume
from nasclustergui.core.text import printable
from nasclustergui.core.usage import UsageReport, UsageTarget, normalize_directory
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import require_volume
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage.snapshots import estimate_snapshot_space
from nasclustergui.subsystems.gluster.usage.target import gluster_usage_target
from nasclustergui.subsystems.share.cli.state import read_configured_state
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.usage.read import failover_usage_target
from nasclustergui.ui.tables.columns import build_text_rows
from nasclustergui.ui.usage import text


@dataclass(frozen=True)
class _Location:
    """A directory of a volume, with the handle that scans it and what `--json` says about the snapshots."""

    target: UsageTarget[Any]
    handle: object
    directory: str
    snapshots: Mapping[str, object]


def show_usage(session: Session, options: Namespace) -> Exit:
    """Exit with FAILED if something could not be read."""
    location = _find_location(session, options.name)
    directory = normalize_directory(location.directory + normalize_directory(options.folder))
    if options.last:
        report = location.target.find_last(location.handle, directory)
    else:
        report = run_job(Job(_("Usage")), partial(location.target.scan, location.handle, directory), read_only=True)
    if report is None:
        raise NotFound(_("This workstation has no earlier scan of that folder."))
    _print_report(report, location, options)
    return Exit.FAILED if report.unreadable_count else Exit.OK


def _find_location(session: Session, name: str) -> _Location:
    """Return the directory that the name of a volume or a share stands for."""
    has_shares = not SHARE.not_configured_error(session.profile)
    pool = GlusterState()
    if not (has_shares and GLUSTER.not_configured_error(session.profile)):
        pool = run_query(session, _("Usage"), session.require_manager(GLUSTER).read_once)
    if pool.volume(name) or not has_shares:
        return _on_gluster(session, pool, name, "")
    state = read_configured_state(session)
    if name in state.failover_volumes:
        return _locate(session, pool, state.share_volume(name), "")
    shares = [share for share in state.shares if share.volume]
    for share in shares:
        if share.name.lower() == name.removeprefix("share/").lower():
            return _locate(session, pool, share.share_volume, share.directory)
    names = [*(volume.name for volume in pool.volumes), *state.failover_volumes, *(share.name for share in shares)]
    hint = _("Available: {names}.").format(names=", ".join(names))
    raise NotFound(_("“{name}” is neither a volume nor a share on one.").format(name=printable(name)), hint=hint)


def _on_gluster(session: Session, state: GlusterState, name: str, directory: str) -> _Location:
    volume = require_volume(state, name)
    snapshots = {"count": volume.snapshot_count, "estimated_bytes": estimate_snapshot_space(volume, state)}
    return _Location(gluster_usage_target(volume, state), session.require_manager(GLUSTER).pool, directory, snapshots)


def _locate(session: Session, pool: GlusterState, volume: ShareVolume, directory: str) -> _Location:
    if isinstance(volume, GlusterShareVolume):
        return _on_gluster(session, pool, volume.name, directory)
    target = failover_usage_target(volume.name, session.profile.name)
    return _Location(target, session.require_manager(SHARE), directory, {"count": None, "estimated_bytes": {}})


def _print_report(report: UsageReport, location: _Location, options: Namespace) -> None:
    lists = text.entry_lists(report, report.total, options.top)
    if options.json:
        shown = dict(zip(("folders", "owners", "files", "recycle_bins"), map(to_json_data, lists), strict=True))
        print_json({**to_json_data(report), **shown, "snapshots": location.snapshots})
        return
    for sentence in text.summary_sentences(report, location.target.snapshot_note):
        print_line(sentence)
    for title, entries in zip(text.list_titles(), lists, strict=True):
        if entries:
            print_line()
            print_table(build_text_rows(text.usage_columns(title, report.total), entries))
