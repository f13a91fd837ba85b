"""Plans that shrink a volume by removing whole sets. Files are migrated first unless the removal is forced."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from enum import StrEnum

from nasclustergui.core.check_args import to_args
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING
from nasclustergui.core.units import format_count, format_percent, format_size
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.attributes.plans import (
    copy_attributes_step,
    unverified_attributes_consequence,
)
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.bricks import removal
from nasclustergui.subsystems.gluster.bricks.checks import BricksEmptied, NoUncommittedRemoval, SameRemoval, same_bricks
from nasclustergui.subsystems.gluster.bricks.ctdb_lock import move_lock_consequences, move_lock_steps
from nasclustergui.subsystems.gluster.checks import NoTaskRunning, Preconditions, VolumeExists, VolumeStarted
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import removal_warnings
from nasclustergui.subsystems.gluster.guard.trust import require_trusted_bricks
from nasclustergui.subsystems.gluster.model import GlusterState, Task, TaskState, Volume
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_no_task,
    require_started,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import lacks_bricks, no_removal
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.rebalance.lookup_optimize import safeguard_consequences, safeguard_steps
from nasclustergui.subsystems.gluster.replicas.checks import CopiesCompared

MAX_PASSES = 3  # GlusterFS refuses the commit if a client has renamed or deleted a directory during the migration.


class RemovalAction(StrEnum):
    """The last argument of `gluster volume remove-brick`."""

    START = "start"
    STATUS = "status"
    STOP = "stop"
    COMMIT = "commit"
    FORCE = "force"


# The gluster CLI's confirmation prompts, which --mode=script answers with yes
CLI_PROMPTS = {
    RemovalAction.START: (
        "It is recommended that remove-brick be run with cluster.force-migration option disabled to prevent possible "
        "data corruption. Doing so will ensure that files that receive writes during migration will not be migrated "
        "and will need to be manually copied after the remove-brick commit operation. Please check the value of the "
        "option and update accordingly. Do you want to continue with your current cluster.force-migration settings?"
    ),
    RemovalAction.FORCE: (
        "Remove-brick force will not migrate files from the removed bricks, so they will no longer be available on the "
        "volume. Do you want to continue?"
    ),
}


@rebuildable_from_fresh_state
def plan_remove_sets(volume: Volume, bricks: Sequence[str], state: GlusterState, cluster: str) -> Plan:
    """Plan migrating the files of whole sets to the other sets, then removing those sets. Raises InvalidInput."""
    set_indices = _validate_removal(volume, bricks, state)
    bricks = _in_volume_order(volume, bricks)
    node = pick_command_node(state)
    consequences = _removal_consequences(volume, set_indices, bricks, state)
    steps = _migrate_and_commit_steps(volume, bricks, node, state)
    return _removal_plan(
        volume, cluster, title=_("Remove bricks from {volume}"), steps=steps, consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_removal_start(volume: Volume, bricks: Sequence[str], state: GlusterState, cluster: str) -> Plan:
    """Plan only the migration, following it until the bricks are empty, without committing the removal."""
    full_plan = plan_remove_sets(volume, bricks, state, cluster)
    return replace(
        full_plan,
        title=_("Migrate files from bricks of {volume}").format(volume=volume.name),
        steps=full_plan.steps[:-2],
    )


@rebuildable_from_fresh_state
def plan_finish_removal(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan following and committing a removal that is in progress, no matter who started it or when."""
    task = _require_removal(volume)
    node = pick_command_node(state)
    if task.state is TaskState.FAILED or (task.state is TaskState.COMPLETED and task.files_not_migrated):
        text = _("The removal cannot be committed: it ended with files remaining on the bricks.")
        hint = _("Fix the cause and retry the removal, or stop it and keep the bricks.")
        raise InvalidInput(text, hint=hint)
    bricks = _in_volume_order(volume, task.bricks)
    steps = [removal_step(volume, bricks, node, RemovalAction.STATUS), *_commit_steps(volume, bricks, node)]
    consequences = (_status_consequence(task), *_final_consequences(volume))
    return _removal_plan(
        volume, cluster, title=_("Finish removing bricks from {volume}"), steps=steps, consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_removal_commit(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan only the commit of a completed removal."""
    full_plan = plan_finish_removal(volume, state, cluster)
    title = _("Commit the removal of bricks from {volume}").format(volume=volume.name)
    return replace(full_plan, title=title, steps=full_plan.steps[1:])


@rebuildable_from_fresh_state
def plan_retry_removal(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan stopping a removal that left files behind, starting it again and committing it."""
    task = _require_removal(volume)
    node = pick_command_node(state)
    if task.state is TaskState.RUNNING:
        raise InvalidInput(
            _("The removal is still in progress, so it cannot be retried."),
            hint=_("Monitor the removal's progress instead."),
        )
    bricks = _in_volume_order(volume, task.bricks)
    set_indices = _validate_removal(volume, bricks, state, is_retry=True)
    consequences = (_status_consequence(task), *_removal_consequences(volume, set_indices, bricks, state))
    steps = [
        removal_step(volume, bricks, node, RemovalAction.STOP),
        *_migrate_and_commit_steps(volume, bricks, node, state),
    ]
    return _removal_plan(
        volume, cluster, title=_("Retry removing bricks from {volume}"), steps=steps, consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_stop_removal(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan stopping the removal. The bricks remain in the volume."""
    name = volume.name
    bricks = _in_volume_order(volume, _require_removal(volume).bricks)
    step = removal_step(volume, bricks, pick_command_node(state), RemovalAction.STOP)
    title = _("Stop removing bricks from {volume}").format(volume=name)
    kept_text = _("The bricks remain in the volume and no files are lost: {bricks}").format(bricks=", ".join(bricks))
    text = _("Run a rebalance afterwards. Until then, no new files are placed on these bricks.")
    moved = Consequence(Severity.INFO, _("Files that were already migrated are not moved back"), text)
    undo = _("Start the removal again. It starts from the beginning and skips files that were already migrated.")
    cancel = _("Even if you cancel, the removal may already have been stopped.")
    consequences = (Consequence(Severity.OK, kept_text), moved)
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=3.0,
        cancel_effect_text=cancel,
        icon="circle-stop",
    )


@rebuildable_from_fresh_state
def plan_force_removal(volume: Volume, bricks: Sequence[str], state: GlusterState, cluster: str) -> Plan:
    """Plan removing whole sets without migration, so that clients lose their files. Ends a removal of these bricks."""
    removal.validated_set_indices(volume, bricks)
    current_task = removal.find_remove_brick_task(volume.tasks)
    if current_task is None or sorted(current_task.bricks) != sorted(bricks):
        require_no_task(volume)
    name = volume.name
    bricks = _in_volume_order(volume, bricks)
    step = removal_step(volume, bricks, pick_command_node(state), RemovalAction.FORCE)
    title = _("Remove bricks from {volume} without migrating files").format(volume=name)
    undo = _(
        "This cannot be undone. The files remain in the brick directories on the nodes. "
        "To restore them, mount the volume and copy them in through the mount."
    )
    cancel = _("Even if you cancel, the bricks may already have been removed from the volume.")
    touches = volume_resources(name, "settings", "bricks")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=_force_consequences(volume, bricks),
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=3.0,
        cancel_effect_text=cancel,
        icon="trash-2",
    )


def removal_step(
    volume: Volume,
    bricks: Sequence[str],
    node: str,
    action: RemovalAction,
    extra_preconditions: Preconditions = (),
    replica: int = 0,
) -> Step:
    """Return the step for `gluster volume remove-brick … ACTION`.

    `replica` is the new replica count, or 0 when removing whole sets.
    """
    title, undo_text, risk = {
        RemovalAction.START: (_("Migrate the files"), _("Can be stopped at any time"), Risk.CAUTION),
        RemovalAction.STATUS: (_("Wait until all files are migrated"), _("Can be stopped at any time"), Risk.SAFE),
        RemovalAction.STOP: (_("Stop the removal"), _("The removal can be started again"), Risk.SAFE),
        RemovalAction.COMMIT: (_("Remove the bricks"), _("Undo: add the bricks again"), Risk.CAUTION),
        RemovalAction.FORCE: (_("Remove the bricks"), _("Cannot be undone"), Risk.DESTRUCTIVE),
    }[action]
    command = commands.volume_remove_brick(volume.name, bricks, action, replica=replica)
    follows_migration = action in (RemovalAction.START, RemovalAction.STATUS)
    undo = commands.volume_remove_brick(volume.name, bricks, RemovalAction.STOP) if follows_migration else None
    name = volume.name
    same_removal = SameRemoval(name, tuple(bricks))
    by_action: dict[RemovalAction, Preconditions] = {
        RemovalAction.START: [
            VolumeStarted(name),
            same_bricks(volume),
            NoTaskRunning(name),
            NoUncommittedRemoval(name),
            CopiesCompared(name),
        ],
        RemovalAction.STATUS: [VolumeStarted(name), same_removal],
        RemovalAction.STOP: [same_removal],
        RemovalAction.COMMIT: [same_removal, BricksEmptied(name, tuple(bricks))],
        RemovalAction.FORCE: [VolumeExists(name), same_bricks(volume)],
    }
    background_task = WaitFor.BRICKS_DRAINED if follows_migration else ""
    prompt = CLI_PROMPTS.get(action, "")
    # "undo" says that the undo command only stops a migration in progress.
    args = {**to_args(same_bricks(volume)), **to_args(same_removal), "undo": UNDO_ONLY_WHILE_RUNNING}
    if action is RemovalAction.START:
        args["passes"] = str(MAX_PASSES)
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[*by_action[action], *extra_preconditions],
        driver_args=args,
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        background_task=background_task,
        auto_confirmed_prompt=prompt,
    )
    if follows_migration:
        return step
    if action == RemovalAction.STOP:
        return step.with_postconditions(no_removal(volume.name))
    return step.with_postconditions(lacks_bricks(volume.name, bricks, set_size=replica))


def _migrate_and_commit_steps(volume: Volume, bricks: Sequence[str], node: str, state: GlusterState) -> list[Step]:
    return [
        *(safeguard_steps(volume, node) if _leaves_several_sets(volume, bricks) else ()),
        *move_lock_steps(volume, bricks, node, state),
        removal_step(volume, bricks, node, RemovalAction.START),
        *_commit_steps(volume, bricks, node),
    ]


def _commit_steps(volume: Volume, bricks: Sequence[str], node: str) -> tuple[Step, Step]:
    """The migration moves only files, but the leaving sets may have the only copy of a directory's attributes."""
    return copy_attributes_step(volume, node), removal_step(volume, bricks, node, RemovalAction.COMMIT)


def _leaves_several_sets(volume: Volume, bricks: Sequence[str]) -> bool:
    """With one set left, the nodes cannot disagree about where a file belongs."""
    return len(volume.bricks) - len(bricks) > volume.set_size


def _removal_plan(
    volume: Volume, cluster: str, title: str, steps: Sequence[Step], consequences: tuple[Consequence, ...]
) -> Plan:
    title = title.format(volume=volume.name)
    touches = volume_resources(volume.name, "rebalance")
    undo = _("Stop the removal before the last step to keep the bricks. After that, add them again as new bricks.")
    cancel = _(
        "If you cancel, the removal is stopped. The bricks remain in the volume, and migrated files are not moved back."
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=volume.name,
        locked_resources=touches,
        cancel_effect_text=cancel,
        icon="circle-minus",
    )


# ---- Validation


def _require_enough_space(volume: Volume, space: removal.SpaceCheck) -> None:
    """Raise InvalidInput if the files can't fit. If other volumes share the disks, the space needed is unknown."""
    if space.fits is False and not space.disks_shared:
        text = _("The other sets of {volume} do not have enough free space: {needed} needed, {free} available.")
        hint = _(
            "GlusterFS does not fill a brick beyond cluster.min-free-disk (10 % free by default). "
            "Add bricks or delete files first."
        )
        text = text.format(
            volume=volume.name, needed=format_size(space.needed_bytes), free=format_size(space.free_bytes)
        )
        raise InvalidInput(text, field="bricks", hint=hint)


def _validate_removal(
    volume: Volume, bricks: Sequence[str], state: GlusterState, is_retry: bool = False
) -> tuple[int, ...]:
    """Validate a removal and return its set indices. `is_retry` allows for a removal that will be stopped first."""
    require_started(volume)
    set_indices = removal.validated_set_indices(volume, bricks)
    if not is_retry:
        require_no_task(volume)
    _require_bricks_online(volume, set_indices, state)
    require_trusted_bricks(volume)
    return set_indices


def _require_bricks_online(volume: Volume, set_indices: Collection[int], state: GlusterState) -> None:
    """Raise InvalidInput if a leaving brick is offline or a remaining set is inaccessible. GlusterFS fails on both."""
    for index, brick_set in enumerate(volume.brick_sets):
        down = [brick for brick in brick_set if brick.online is False]
        reachable = brick_set_access(volume, [brick.online is not False for brick in brick_set]) is Access.FULL
        if not down or (index not in set_indices and reachable):
            continue
        text = _("Offline: {bricks}. Files cannot be migrated to that set now.")
        if index in set_indices:
            text = _("Offline: {bricks}. Files cannot be migrated from that set now.")
        node_is_offline = any(brick.host_uuid in state.disconnected_uuids for brick in down)
        hint = _("Bring the node back online first.") if node_is_offline else _("Start the offline bricks first.")
        raise InvalidInput(text.format(bricks=", ".join(brick.name for brick in down)), field="bricks", hint=hint)


def _require_removal(volume: Volume) -> Task:
    task = removal.find_remove_brick_task(volume.tasks)
    if task is None:
        raise InvalidInput(_("No bricks are being removed from {volume}.").format(volume=volume.name))
    return task


def _in_volume_order(volume: Volume, bricks: Sequence[str]) -> tuple[str, ...]:
    """Sort the bricks into the volume's order, with unknown names at the end."""
    known = tuple(brick.name for brick in volume.bricks if brick.name in bricks)
    return (*known, *(brick for brick in bricks if brick not in known))


# ---- Consequences


def _status_consequence(task: Task) -> Consequence:
    done = removal.migration_summary(*task.node_progress)
    match task.state:
        case TaskState.COMPLETED if not task.files_not_migrated:
            text = _("Before the bricks are removed, they are checked for files that GlusterFS left behind.")
            return Consequence(Severity.OK, _("The migration has finished: {done}").format(done=done), text)
        case TaskState.COMPLETED | TaskState.FAILED:
            text = _("Files remain on the bricks: {done}").format(done=done)
            return Consequence(Severity.WARN, text, _("They remain in place and accessible to clients."))
        case TaskState.NOT_STARTED:
            text = _("GlusterFS resumes the removal automatically when the nodes are back online.")
            return Consequence(Severity.WARN, _("The removal is paused because the bricks' nodes are offline"), text)
    return Consequence(Severity.BUSY, _("Files are being migrated: {done}").format(done=done))


def _removal_consequences(
    volume: Volume, set_indices: Collection[int], bricks: Sequence[str], state: GlusterState
) -> tuple[Consequence, ...]:
    """Return the consequences of a removal with migration. Raises InvalidInput if the files don't fit."""
    space = removal.assess_space(volume, set_indices, state)
    files = removal.estimate_files_on(volume, bricks)
    _require_enough_space(volume, space)
    consequences = [
        *_unknown_status_consequences(volume),
        *_space_consequences(space),
        *_pending_heal_consequences(volume, set_indices),
        *move_lock_consequences(volume, state),
        *(safeguard_consequences(volume) if _leaves_several_sets(volume, bricks) else ()),
    ]
    text = _("The files remain readable and writable. Brick and network load is higher until the migration ends.")
    if files is not None and space.needed_bytes is not None:
        text = _("Up to about {n} files, {size}. They remain readable and writable; brick and network load is higher.")
        text = text.format(n=format_count(max(round(files), 0)), size=format_size(space.needed_bytes))
    summary = _("All files are migrated from {bricks} to the other sets").format(bricks=", ".join(bricks))
    repetition = _(
        "If clients rename or delete entries meanwhile, the removal is stopped and started again, "
        "for up to {passes} passes."
    )
    text = join_sentences(text, repetition.format(passes=MAX_PASSES))
    return (
        *sort_by_severity((*consequences, Consequence(Severity.BUSY, summary, text))),
        *_final_consequences(volume, space),
    )


def _unknown_status_consequences(volume: Volume) -> list[Consequence]:
    """Warn about bricks with unknown status. Bricks known to be offline have already been refused."""
    unknown = [brick.name for brick in volume.bricks if brick.online is None]
    text = _(
        "GlusterFS migrates nothing while a brick or its node is offline. "
        "The status is checked again before the first step."
    )
    title = _("Status unknown: {bricks}").format(bricks=", ".join(unknown))
    return [Consequence(Severity.WARN, title, text)] if unknown else []


def _space_consequences(space: removal.SpaceCheck) -> list[Consequence]:
    if space.fits is None:
        return [Consequence(Severity.WARN, _("It is unknown whether the files fit on the other sets"))]
    text = _(
        "The disks of the bricks to remove hold {needed}, including other volumes; the other sets have {free} "
        "available."
    )
    text = text.format(needed=format_size(space.needed_bytes), free=format_size(space.free_bytes))
    return [] if space.fits else [Consequence(Severity.WARN, _("The files may not fit on the other sets"), text)]


def _pending_heal_consequences(volume: Volume, set_indices: Collection[int]) -> list[Consequence]:
    n = sum(max((brick.heal_pending or 0 for brick in volume.brick_sets[index]), default=0) for index in set_indices)
    title = ngettext("{n} entry is pending heal on these bricks", "{n} entries are pending heal on these bricks", n)
    text = _("Files in split-brain cannot be migrated and would prevent the commit. Healing first is recommended.")
    return [Consequence(Severity.WARN, title.format(n=format_count(n)), text)] if n else []


def _final_consequences(volume: Volume, space: removal.SpaceCheck | None = None) -> Iterator[Consequence]:
    yield from removal_warnings(volume)
    if (
        space is not None
        and space.usable_bytes_afterwards is not None
        and volume.usable_bytes is not None
        and volume.available_bytes is not None
    ):
        used = max(0, volume.usable_bytes - volume.available_bytes)
        used_percent = format_percent(
            100 * used / space.usable_bytes_afterwards if space.usable_bytes_afterwards else 100
        )
        text = _("{percent} of that capacity would be used").format(percent=used_percent)
        yield Consequence(
            Severity.INFO,
            _("Usable capacity afterwards: {size}").format(size=format_size(space.usable_bytes_afterwards)),
            text,
        )
    text = _("If files remain, the removal is not committed. {volume} cannot be rebalanced until the removal ends.")
    title = _("The bricks are removed only after all of their files have been migrated")
    yield Consequence(Severity.INFO, title, text.format(volume=volume.name))
    text = _("The directories still contain GlusterFS metadata. Clean them before reusing them as bricks.")
    yield Consequence(Severity.INFO, _("The empty directories remain on the nodes"), text)


def _force_consequences(volume: Volume, bricks: Sequence[str]) -> tuple[Consequence, ...]:
    files = removal.estimate_files_on(volume, bricks)
    loss_text = _("All files on {bricks} disappear from the volume").format(bricks=", ".join(bricks))
    text = _("The number of files is unknown. Clients can no longer access them.")
    if files is not None:
        text = _("Up to about {n} files. Clients can no longer access them.").format(
            n=format_count(max(round(files), 0))
        )
    kept_text = _("The files remain in the brick directories on the nodes")
    restore_text = _("They can only be restored by copying them in through a mount of the volume.")
    return (
        Consequence(Severity.CRITICAL, loss_text, text),
        unverified_attributes_consequence(),
        Consequence(Severity.INFO, kept_text, restore_text),
    )
