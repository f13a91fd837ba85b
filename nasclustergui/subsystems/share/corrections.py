"""What `cluster upgrade` corrects in the shares and exports of earlier releases."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.probes import FailureKind
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.share.cache_health import caching_mounts, volume_repair_actions
from nasclustergui.subsystems.share.config.closing import is_open_to_others
from nasclustergui.subsystems.share.config.workloads import STRICT_RENAME
from nasclustergui.subsystems.share.file_import.health import unrepaired_imports
from nasclustergui.subsystems.share.file_import.repair import plan_repair_import
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.holders.pool_settings import plan_pool_settings
from nasclustergui.subsystems.share.holders.read import read_pool_facts
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.directory import EVERYONE, plan_set_export_owner
from nasclustergui.subsystems.share.nfs.endpoints import ordinary_user_probes
from nasclustergui.subsystems.share.nfs.risks import lost_updates_notes
from nasclustergui.subsystems.share.remount.plans import plan_remount_volumes
from nasclustergui.subsystems.share.samba.steps import share_parameter_step
from nasclustergui.subsystems.share.smb.program_plans import plan_allow_programs
from nasclustergui.subsystems.share.smb.protection import shares_without_schedules
from nasclustergui.subsystems.share.smb.update_plans import plan_remove_stock_homes, plan_update_share
from nasclustergui.subsystems.share.storage.snapshot_plans import plan_close_snapshots
from nasclustergui.subsystems.share.volume_options import cache_corrections, cache_corrections_step

_PROBE_TIMEOUT = 20.0  # seconds


def read_corrections(
    state: ShareState, _manager: object, cluster: Cluster, job: Job
) -> Iterator[CorrectionPlanner | Consequence]:
    for share in state.shares:
        if share.lacks_strict_rename and not share.is_read_only_for_all:
            yield partial(_plan_strict_rename, state, share)
        if share.refuses_programs:
            yield partial(plan_allow_programs, state, share.name)
        if share.name in state.outdated_shares:
            yield partial(plan_update_share, state, share.name)
        if unrepaired_imports(state, share):
            yield partial(plan_repair_import, state, share.name)
        if is_open_to_others(state, share):  # Closing it rewrites all permissions for good, so it needs a decision.
            title = _("The file modes of share {name} let everyone read").format(name=share.name)
            advice = _("Close it to others on the Shares page, or with “share close-to-others”.")
            yield Consequence(Severity.WARN, title, advice)
    if names := [share.name for share in shares_without_schedules(state)]:  # Snapshots take space, so ask first.
        title = _("These shares have no scheduled snapshots: {shares}").format(shares=summarize_names(names))
        yield Consequence(Severity.INFO, title, _("Use “Protect all shares…” on the Shares page, or “share protect”."))
    for volume in state.exposed_snapshot_volumes:
        yield partial(plan_close_snapshots, state, volume)
    if state.stock_homes_nodes:
        yield partial(plan_remove_stock_homes, state)
    yield from _read_export_corrections(state, cluster, job)
    if state.failover_volumes:
        node = require_admin_node(state).name
        yield partial(plan_pool_settings, read_pool_facts(cluster.nodes[node], job), node)
    remounted = {mount.volume for node in state.clustered_nodes for mount in caching_mounts(state, node)}
    for volume in volume_repair_actions(state):
        if volume not in remounted and cache_corrections(state, volume):
            yield partial(_plan_cache_options, state, volume)
    if remounted:
        yield partial(plan_remount_volumes, state)


def _read_export_corrections(
    state: ShareState, cluster: Cluster, job: Job
) -> Iterator[CorrectionPlanner | Consequence]:
    for export in state.nfs.exports:
        for probe in ordinary_user_probes(state, state.nfs.serving_nodes(export), export):
            (result,) = probe_from_node(cluster.nodes[probe.runs_on[0]], [probe], _PROBE_TIMEOUT, job)
            if result.failure is FailureKind.PERMISSION:
                yield partial(plan_set_export_owner, state, export.name, EVERYONE)
    if state.nfs.exports:
        text = _("Mount the exports with the command that “share nfs show” prints, unless you have already done so.")
        yield Consequence(Severity.INFO, _("The mounts of NFS clients are not checked or changed"), text)
    yield from lost_updates_notes(state, state.nfs.exports)


def _plan_strict_rename(state: ShareState, share: SmbShare, cluster: str) -> Plan:
    """Unlike tuning, this keeps the settings of the share's workload."""
    return Plan(
        title=_("Keep folders with open files from being renamed in share {name}").format(name=share.name),
        cluster=cluster,
        steps=(share_parameter_step(require_admin_node(state).name, share, STRICT_RENAME, "yes"),),
        consequences=(Consequence(Severity.INFO, _("SMB clients get the new settings when they reconnect")),),
        locked_resources=("share/smb",),
    )


def _plan_cache_options(state: ShareState, volume: str, cluster: str) -> Plan:
    step = cache_corrections_step(volume, require_admin_node(state).name, cache_corrections(state, volume))
    title = _("The options of volume {volume} change for all of its clients").format(volume=volume)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(Consequence(Severity.INFO, title),),
        locked_resources=(f"gluster/{volume}/settings",),
    )
