"""Plan a move as a chain: prepare, copy, switch, let the export follow, and let the backup follow.

Each plan is built from the state that the one before has left, and the same command continues an interrupted chain.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, without_repeats
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.config.parameters import share_spec, size_limit, user_limit
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.guards import require_admin_node, require_holder, require_registry_share
from nasclustergui.subsystems.share.home_folders.plans import UserLimitChange, user_limit_change
from nasclustergui.subsystems.share.home_folders.steps import apply_step
from nasclustergui.subsystems.share.model.move import (
    FORMER_PARAMETER,
    MoveRecord,
    MoveStage,
    ShareMove,
    location_of,
    move_record,
    with_record,
)
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import SizeLimitChange
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.move import steps
from nasclustergui.subsystems.share.move.consequences import copy_consequences, switch_consequences
from nasclustergui.subsystems.share.move.exports import create_export_steps, delete_export_steps, moved_export
from nasclustergui.subsystems.share.move.holders import (
    departure_steps,
    visit_consequences,
    visit_steps,
    visiting_volume,
)
from nasclustergui.subsystems.share.move.read import MoveFacts
from nasclustergui.subsystems.share.move.steps import MountedLocation
from nasclustergui.subsystems.share.move.validation import (
    mount_path,
    no_target_error,
    refuse_unfinished_import,
    resolve_move,
)
from nasclustergui.subsystems.share.round_trips import VolumeRoot, new_share_steps
from nasclustergui.subsystems.share.smb.plans import require_features, require_modules
from nasclustergui.subsystems.share.smb.prerequisites import require_prerequisites
from nasclustergui.subsystems.share.storage.conversion import convert_share
from nasclustergui.subsystems.share.storage.lookup import storage_named, storage_of
from nasclustergui.subsystems.share.subvolumes.consequences import leftover_limit


class _Mounts(NamedTuple):
    """`node` makes the passes, and reaches the old copy at any time. `target_node` reaches the new one now."""

    node: str
    target_node: str
    source: MountedLocation
    target: MountedLocation


@rebuildable_from_fresh_state
def plan_move_share(
    state: ShareState,
    facts: MoveFacts,
    name: str,
    volume: str,
    cluster: str,
    *,
    directory: str | None = None,
    copy_only: bool = False,
) -> Plan:
    """Plan a move, its continuation or its undoing. With `copy_only`, the share stays where it is for now."""
    share = require_registry_share(state, name)
    record = move_record(share)
    if record and record.stage is MoveStage.SWITCHED and volume == share.volume:
        return _plan_follow(
            state, facts, ShareMove(share.name, record.copy, location_of(share), record.export), cluster
        )
    move = resolve_move(state, share, volume, directory)
    refuse_unfinished_import(facts.imports, share.name)
    admin_node = require_admin_node(state)
    storage = storage_named(state, volume)
    require_features(storage, share_spec(share))
    mount = storage.prepare_share(move.target.directory, admin_node)
    mounts = _find_mounts(state, move, target_path=mount.path)
    moved = _converted(state, share, mounts.target)
    require_modules(state, moved.vfs_modules)
    require_prerequisites(state, moved)
    limit = _size_limit(state, facts, moved)
    homes = user_limit_change(state, share, moved, facts.quotas) if user_limit(moved) else UserLimitChange()
    has_snapshots = share_spec(moved).previous_versions or share_schedules(moved)
    copying = with_record(share.parameters, MoveRecord(MoveStage.COPYING, move.target))
    title = _("Record the move in Samba's registry")
    previous_versions = storage.previous_versions_steps(moved, admin_node) if has_snapshots else ()
    preparation = (
        *(create_export_steps(state, share.name, record.export) if record else ()),
        *map(steps.install_step, dict.fromkeys((mounts.node, mounts.target_node))),
        *mount.steps,
        *(() if record else (_require_empty_step(mounts, share.name),)),
        steps.store_step(admin_node.name, title, share.name, old=share.parameters, new=copying),
        _directory_step(mounts, share.name),
        *without_repeats((*limit.steps, *homes.preparation, *previous_versions)),
        *visit_steps(state, move),
    )
    consequences = [*copy_consequences(share, move), *limit.consequences, *homes.consequences]
    consequences += visit_consequences(state, move)
    if not storage.share_volume.has_holder:  # Those of a failover volume are about a new share's address.
        consequences += mount.consequences
    if copy_only:
        text = _("To switch, move it again without this option. That copies only what has changed.")
        consequences.append(Consequence(Severity.INFO, _("The share stays on its volume for now"), text))
    else:
        consequences += switch_consequences(state, share, move, storage)
        _steps, backup_consequences = _backup_change(facts, move, cluster)
        consequences += backup_consequences
    copy = _plan_copy(state, facts, move, mount.path, cluster, copy_only=copy_only)
    plan = _part(move, cluster, preparation, then=copy)
    return replace(plan, consequences=sort_by_severity(dict.fromkeys(consequences)))


@rebuildable_from_fresh_state
def _plan_copy(
    state: ShareState, facts: MoveFacts, move: ShareMove, target_path: str, cluster: str, *, copy_only: bool
) -> Plan:
    """It can take days, so it holds no cluster lock and is not blamed for what else happens meanwhile."""
    mounts = _find_mounts(state, move, target_path)
    copy = steps.run_step(mounts.node, _("Copy the files"), "copy", move.share, mounts.target, mounts.source)
    copy = replace(copy, undo_command=steps.stop_step(mounts.node, move.share).command, undo_title=_("Stop copying"))
    then = _departure(state, move, cluster) if copy_only else _plan_switch(state, facts, move, target_path, cluster)
    return replace(_part(move, cluster, [copy], then=then), takes_cluster_lock=False, checks_side_effects=False)


@rebuildable_from_fresh_state
def _plan_switch(state: ShareState, facts: MoveFacts, move: ShareMove, target_path: str, cluster: str) -> Plan:
    """If the last pass fails, the share opens again. An export's rollback could not tell whether it has switched."""
    share = require_registry_share(state, move.share)
    current = resolve_move(state, share, move.target.volume, move.target.directory)
    refuse_unfinished_import(facts.imports, share.name)
    mounts = _find_mounts(state, current, target_path)
    node = _registry_node(state, avoided=mounts.node).name
    copying = with_record(share.parameters, MoveRecord(MoveStage.COPYING, current.target))
    closed = with_record(copying, MoveRecord(MoveStage.CLOSED, current.target, current.export))
    moved = _converted(state, share, mounts.target)
    with_former = {**moved.parameters, FORMER_PARAMETER: str(current.source)}
    switched = with_record(with_former, MoveRecord(MoveStage.SWITCHED, current.source, current.export))
    close = steps.store_step(node, _("Close the share"), share.name, old=copying, new=closed, can_undo=True)
    title = _("Disconnect the clients, and copy the last changes")
    switch = (
        replace(close, risk=Risk.CAUTION, undo_title=_("Open the share again")),
        *delete_export_steps(state, share.name, current.export),
        steps.run_step(mounts.node, title, "last-pass", share.name, mounts.target, mounts.source),
        steps.store_step(
            node,
            _("Open the share on volume {volume}").format(volume=moved.volume),
            share.name,
            old=closed,
            new=switched,
        ),
    )
    plan = _part(move, cluster, switch, then=_plan_follow(state, facts, current, cluster, target_path))
    return replace(plan, rollback_on_failure=current.export is None, checks_side_effects=False)


@rebuildable_from_fresh_state
def _plan_follow(state: ShareState, facts: MoveFacts, move: ShareMove, cluster: str, target_path: str = "") -> Plan:
    share = require_registry_share(state, move.share)
    mounts = _find_mounts(state, move, target_path)
    close = Step(
        _("Close the old copy in {location}").format(location=move.source),
        mounts.node,
        steps.move_command("close", move.share, mounts.source),
        DRIVER,
        unverified_reason=_("The program checks this itself."),
    )
    moved = _converted(state, share, mounts.target)
    target_root = VolumeRoot(mounts.target_node, mounts.target.mount_path)
    follow = (
        *create_export_steps(state, share.name, move.export and moved_export(move, move.export)),
        steps.install_step(mounts.node),
        close,
        *_size_limit(state, facts, moved).steps,
        *([apply_step(storage_of(state, moved).maintaining_node(), moved)] if user_limit(moved) else ()),
        *new_share_steps(state, share.name, move.target.volume, target_root),
    )
    plan = _part(move, cluster, follow, then=_plan_finish(state, facts, move, cluster))
    return replace(plan, checks_side_effects=False)


@rebuildable_from_fresh_state
def _plan_finish(state: ShareState, facts: MoveFacts, move: ShareMove, cluster: str) -> Plan:
    share = require_registry_share(state, move.share)
    finish = steps.store_step(
        require_admin_node(state).name,
        _("Record the end of the move"),
        share.name,
        old=with_record(share.parameters, MoveRecord(MoveStage.SWITCHED, move.source, move.export)),
        new=with_record(share.parameters, MoveRecord(MoveStage.DONE, move.source)),
    )
    backup_steps, _consequences = _backup_change(facts, move, cluster)
    plan = _part(move, cluster, [*backup_steps, finish], then=_departure(state, move, cluster))
    return replace(plan, rollback_on_failure=bool(backup_steps))


def _departure(state: ShareState, move: ShareMove, cluster: str) -> Plan | None:
    return _plan_departure(state, move, cluster) if visiting_volume(state, move) else None


@rebuildable_from_fresh_state
def _plan_departure(state: ShareState, move: ShareMove, cluster: str) -> Plan:
    return _part(move, cluster, departure_steps(state, move), then=None)


def _part(move: ShareMove, cluster: str, own_steps: Sequence[Step], *, then: Plan | None) -> Plan:
    undo = _("Move the share back to volume {volume}. Newer files are kept.")
    return Plan(
        title=_("Move share {name} to {volume}").format(name=move.share, volume=move.target.volume),
        cluster=cluster,
        steps=tuple(own_steps),
        undo_text=undo.format(volume=move.source.volume),
        confirmation_name=move.share,
        locked_resources=(steps.move_resource(move.share),),
        cancel_effect_text=_("What has been copied is kept. The status shows how to continue or cancel the move."),
        icon="arrow-left-right",
        follow_up_recipe=then.rebuild_recipe if then else None,
    )


def _find_mounts(state: ShareState, move: ShareMove, target_path: str) -> _Mounts:
    """`target_path` is where a plan that comes before mounts the new volume, or ""."""
    volumes = (move.source.volume, move.target.volume)
    holders = [require_holder(state, volume) for volume in volumes if volume in state.failover_volumes]
    if not holders:
        raise no_target_error()
    source_node = holders[0]
    target_node = holders[-1]
    source = MountedLocation(move.source, mount_path(source_node, move.source.volume))
    target = MountedLocation(move.target, target_path or mount_path(target_node, move.target.volume))
    for node, place in ((source_node, source), (target_node, target)):
        if not place.mount_path:
            raise InvalidInput(_("{node} cannot reach {location} now.").format(node=node.name, location=place.location))
    return _Mounts(source_node.name, target_node.name, source, target)


def _registry_node(state: ShareState, *, avoided: str) -> ShareNode:
    """Prefer another node than the holder, so that the share can be opened again if that one fails."""
    usable = (node for node in state.clustered_nodes if node.ctdb_leader and node.has_current_accounts)
    return next((node for node in usable if node.name != avoided), None) or require_admin_node(state)


def _converted(state: ShareState, share: SmbShare, target: MountedLocation) -> SmbShare:
    volume = target.location.volume
    return convert_share(share, state.share_volume(volume), target.mount_path, directory=target.location.directory)


def _size_limit(state: ShareState, facts: MoveFacts, moved: SmbShare) -> SizeLimitChange:
    """An earlier copy may still have a limit that the share has lost since."""
    size = size_limit(moved)
    if size or leftover_limit(state, moved) or (facts.quotas and moved.directory):
        return storage_named(state, moved.volume).size_limit_change(moved.directory, size, facts.quotas)
    return SizeLimitChange()


def _require_empty_step(mounts: _Mounts, share: str) -> Step:
    title = _("Check that {location} is empty").format(location=mounts.target.location)
    command = steps.move_command("require-empty", share, mounts.target)
    return Step(title, mounts.target_node, command, DRIVER, unverified_reason=_("The program checks this itself."))


def _directory_step(mounts: _Mounts, share: str) -> Step:
    title = _("Prepare the directory {path}").format(path=mounts.target.location)
    command = steps.move_command("create", share, mounts.target)
    return Step(title, mounts.target_node, command, DRIVER, unverified_reason=_("The program checks this itself."))


def _backup_change(facts: MoveFacts, move: ShareMove, cluster: str) -> tuple[list[Step], list[Consequence]]:
    plans = facts.backups.move_plans(str(move.source), str(move.target), move.share, cluster) if facts.backups else []
    return [step for plan in plans for step in plan.steps], [item for plan in plans for item in plan.consequences]
