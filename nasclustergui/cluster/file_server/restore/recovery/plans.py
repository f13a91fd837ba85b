"""The plan that restores everything from one backup. No I/O."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.file_server.protection.sources import fixed_directory, share_sources
from nasclustergui.cluster.file_server.restore.failover import plan_subvolume_limits
from nasclustergui.cluster.file_server.restore.limits import LimitRestoration, plan_saved_limit
from nasclustergui.cluster.file_server.restore.model import SavedLimit
from nasclustergui.cluster.file_server.restore.plans import DRIVER, plan_restore_files
from nasclustergui.cluster.file_server.restore.recovery.model import RecoveryFacts, VolumeRecovery
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step, without_repeats
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.backup.commands import RUNNER
from nasclustergui.subsystems.gluster.model import is_quota_enabled
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget, plan_enable
from nasclustergui.subsystems.gluster.snapshots.saved_schedules import volume_schedule_steps
from nasclustergui.subsystems.share.config.change_log import has_change_log
from nasclustergui.subsystems.share.config.parameters import size_limit, user_limit
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.recovery import accounts, shares
from nasclustergui.subsystems.share.recovery.domain import domain_steps
from nasclustergui.subsystems.share.recovery.owners import nameless_owner_steps
from nasclustergui.subsystems.share.recovery.saved import SavedServer
from nasclustergui.subsystems.share.recovery.schedules import with_volume_schedules
from nasclustergui.subsystems.share.recovery.server_settings import server_setting_steps
from nasclustergui.subsystems.share.recovery.volume_kinds import conversion_consequences, on_present_volumes
from nasclustergui.subsystems.share.samba.change_log_steps import collector_command


def plan_recovery(facts: RecoveryFacts, join: DomainJoinSpec | None, cluster: str) -> Plan:
    """Plan the recovery. Files never lack their owners, limits cannot stop them, and clients see them only whole."""
    state = facts.state
    restored = _with_restored_shares_only(facts)
    saved = on_present_volumes(state, restored)
    saved = replace(saved, shares=with_volume_schedules(saved.shares, facts.schedules or ()))
    of_shares = [schedule for share in restored.shares for schedule in share_schedules(share).values()]
    schedules = [
        volume_schedule_steps(part.point.volume, part.schedule_target, (*(facts.schedules or ()), *of_shares))
        for part in facts.volumes
        if part.schedule_target
    ]
    domain = domain_steps(state, saved, facts.domain, join)
    server = server_setting_steps(state, saved, facts.announcer)
    file_plans = [
        plan_restore_files(part.spec, part.preview, cluster, safeguards=part.safeguards)
        for part in facts.volumes
        if part.preview
    ]
    previews = [part.preview for part in facts.volumes if part.preview]
    nameless = nameless_owner_steps(
        state.clustered_nodes,
        saved,
        uids={uid for preview in previews for uid in preview.uids},
        gids={gid for preview in previews for gid in preview.gids},
    )
    limits = [_limit_restoration(part, _limits(facts, restored), state, saved) for part in facts.volumes]
    limit_steps = (step for restoration in limits for step in restoration.steps)
    steps = (
        *accounts.account_steps(state, saved),
        *nameless.steps,
        *domain.steps,
        *server.steps,
        *shares.volume_steps(state, saved),
        *(
            replace(step, title=plan.title) if step.driver == DRIVER else step
            for plan in file_plans
            for step in plan.steps
        ),
        *without_repeats((*shares.missing_directory_steps(state, saved), *limit_steps)),
        *shares.serving_steps(state, saved, facts.nfs),
        *(step for part in schedules for step in part.steps),
        *_change_log_steps(facts, saved),
    )
    consequences = (
        *_file_consequences(file_plans),
        *accounts.account_consequences(state, saved),
        *shares.share_consequences(state, saved, facts.nfs),
        *nameless.consequences,
        *domain.consequences,
        *server.consequences,
        *(entry for restoration in limits for entry in restoration.consequences if entry.severity is not Severity.INFO),
        *(entry for part in schedules for entry in part.consequences),
        *conversion_consequences(state, restored, saved),
        *_remaining_work(facts, restored),
    )
    return Plan(
        title=_("Restore everything from {name}").format(name=facts.volumes[0].point.job),
        cluster=cluster,
        steps=steps,
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        effect=_("The files, users and shares come back as the backup has them."),
        undo_text=_("Replaced files are kept, but not the replaced settings. The repository is not changed."),
        locked_resources=(
            "share",
            *(f"gluster/{part.point.volume}" for part in facts.volumes),
            *(f"node/{node.name}/system" for node in state.clustered_nodes),
        ),
        cancel_effect_text=_("Completed steps are kept. Start it again, without the files if they are in place."),
        icon="life-buoy",
    )


def _change_log_steps(facts: RecoveryFacts, saved: SavedServer) -> Iterator[Step]:
    """The other nodes get the entries from this one."""
    point = facts.volumes[0].point
    if any(map(has_change_log, saved.shares)) and any(node.name == point.node for node in facts.state.clustered_nodes):
        script = load_compact_script("restore", "merge_change_log.sh")
        command = shell(script, RUNNER, point.job, point.id, *collector_command("merge").argv, timeout=None)
        reason = _("The command fails if it cannot store the entries.")
        yield Step(_("Restore the change log"), point.node, command, driver="nodes", unverified_reason=reason)


def _with_restored_shares_only(facts: RecoveryFacts) -> SavedServer:
    """An empty share would look to its users, and to their sync programs, as if all files had been deleted."""
    saved = facts.saved
    exports = tuple(export for export in saved.exports if facts.covers(export.volume, export.directory))
    return replace(
        saved,
        shares=tuple(share for share in saved.shares if facts.covers(share.volume, fixed_directory(share.directory))),
        nfs=replace(saved.nfs, exports=exports) if saved.nfs else None,
    )


def _limits(facts: RecoveryFacts, saved: SavedServer) -> list[SavedLimit]:
    limited = filter(size_limit, saved.shares)
    of_shares = (SavedLimit(share.volume, f"/{share.directory}", size_limit(share)) for share in limited)
    of_volumes = (
        limit
        for limit in facts.limits or ()
        for part in facts.volumes
        if part.point.volume == limit.volume and part.point.parts_of(limit.path.strip("/"))
    )
    unique = {(limit.volume, limit.path, limit.is_object_limit): limit for limit in (*of_shares, *of_volumes)}
    return list(unique.values())


def _limit_restoration(
    part: VolumeRecovery, limits: list[SavedLimit], state: ShareState, saved: SavedServer
) -> LimitRestoration:
    """Home folders get the limit per user from the nodes' timer, once their share exists."""
    homes = {f"/{share.directory}" for share in saved.shares if share.volume == part.point.volume and user_limit(share)}
    own = [
        limit
        for limit in limits
        if limit.volume == part.point.volume and (limit.is_object_limit or posixpath.dirname(limit.path) not in homes)
    ]
    if part.quotas is None:
        return plan_subvolume_limits(own, part.spec, state, keeps_present=False)
    plans = [*_limit_plans(part.quotas, own), *(part.quotas.user_limit_plans() if homes else ())]
    return LimitRestoration(
        steps=tuple(step for plan in plans for step in plan.steps),
        consequences=tuple(consequence for plan in plans for consequence in plan.consequences),
    )


def _limit_plans(target: QuotaTarget, limits: list[SavedLimit]) -> Iterator[Plan]:
    for limit in limits:
        if not is_quota_enabled(target.volume.options):
            yield plan_enable(target)
            options = {**target.volume.options, "features.quota": "on"}
            target = replace(target, volume=replace(target.volume, options=options))
        yield plan_saved_limit(target, limit)


def _file_consequences(plans: list[Plan]) -> Iterator[Consequence]:
    """Name the volume, since what holds for one need not hold for another."""
    for plan in plans:
        for consequence in plan.consequences:
            yield replace(consequence, title=f"{plan.confirmation_name}: {consequence.title}")


def _remaining_work(facts: RecoveryFacts, restored: SavedServer) -> Iterator[Consequence]:
    names = {name.lower() for name in restored.share_names}
    present = {source.share.lower(): source for source in share_sources(facts.state)}
    if left_out := [name for name in facts.saved.share_names if name.lower() not in (*names, *present)]:
        title = _("These shares and exports are not restored: {names}").format(names=", ".join(left_out))
        text = _("Their files are not part of this restore. If another job saved them, restore from that one too.")
        yield Consequence(Severity.WARN, title, text)
    exposing = [
        source.share
        for name, source in present.items()
        for part in facts.volumes
        if name not in names and source.volume == part.point.volume and part.point.parts_of(source.path)
    ]
    if exposing:
        title = _("Other shares and exports may give access to restored files: {names}")
        yield Consequence(Severity.WARN, title.format(names=", ".join(exposing)))
    if facts.limits is None:
        yield Consequence(Severity.WARN, _("This backup has the size limits of the shares, but no other quotas"))
    if limited := [share.name for share in restored.shares if user_limit(share)]:
        title = _("The home folders in these shares get their limits within minutes: {names}")
        yield Consequence(Severity.INFO, title.format(names=", ".join(limited)))
    if facts.schedules is None and not all(
        share.share_volume.supports(VolumeFeature.SUBVOLUMES) for share in restored.shares
    ):
        title = _("This backup lacks the snapshot schedules of GlusterFS volumes")
        yield Consequence(Severity.WARN, title, _("Schedule the snapshots again."))
    title = _("Volume options and backup jobs are not restored")
    yield Consequence(Severity.INFO, title, _("To continue the backups, edit the job afterwards."))
