"""Plans that change snapshots. They raise InvalidInput for anything that gluster would reject or mishandle.

The check `snapshot_running` requires all bricks of the snapshot to be running, and `snapshot_room` requires the volume
to be below its snapshot limit.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.commands import volume_delete
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.names import check_volume_name
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    lost_access_consequence,
    pick_command_node,
    require_no_task,
    start_step,
    stop_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import lacks_bricks, volume_deleted, volume_exists
from nasclustergui.subsystems.gluster.snapshots.model import MAX_SNAPSHOTS, Snapshot, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.postconditions import (
    snapshot_exists,
    snapshot_is_active,
    snapshot_is_gone,
    snapshot_setting_is,
    snapshots_are_gone,
)
from nasclustergui.subsystems.gluster.snapshots.read import SNAPSHOT_TIMEOUT, create_command, snapshot_command
from nasclustergui.subsystems.gluster.snapshots.validation import (
    check_can_snapshot,
    check_description,
    check_name,
    check_name_unused,
    snapshot_args,
)
from nasclustergui.subsystems.gluster.step_conditions import Require, all_of

# The CLI's confirmation prompts, which --mode=script answers with yes.
DELETE_PROMPT = "Deleting snap will erase all the information about the snap. Do you still want to continue?"
DELETE_ALL_PROMPT = "Volume ({volume}) contains {n} snapshot(s). Do you still want to continue and delete them?"
DEACTIVATE_PROMPT = "Deactivating snap will make its data inaccessible. Do you want to continue?"
RESTORE_PROMPT = (
    "Restore operation will replace the original volume with the snapshotted volume. Do you still want to continue?"
)
HARD_LIMIT_PROMPT = (
    "Changing snapshot-max-hard-limit will limit the creation of new snapshots if they exceed the new limit. "
    "Do you want to continue?"
)
SOFT_LIMIT_PROMPT = (
    "If Auto-delete is enabled, snap-max-soft-limit will trigger deletion of oldest snapshot, on the creation of new "
    "snapshot, when the snap-max-soft-limit is reached. Do you want to change the snap-max-soft-limit?"
)


@rebuildable_from_fresh_state
def plan_create(
    volumes: Sequence[Volume],
    name: str,
    inventory: SnapshotInventory,
    state: GlusterState,
    cluster: str,
    description: str = "",
) -> Plan:
    """Plan a snapshot of each volume. With several volumes, the volume name is appended to the snapshot name."""
    if not volumes:
        raise InvalidInput(_("Select a volume."), field="volume")
    names = {volume.name: name if len(volumes) == 1 else f"{name}-{volume.name}" for volume in volumes}
    existing = {volume: snapshot.volume for volume, name in names.items() if (snapshot := inventory.by_name(name))}
    all_exist = all(existing.get(volume) == volume for volume in names)
    for volume in volumes:
        check_name(names[volume.name])
        check_name_unused(names[volume.name], inventory, volume.name if all_exist else "")
        check_can_snapshot(volume, inventory, state)
    check_description(description)
    node = pick_command_node(state)
    volume_names = ", ".join(volume.name for volume in volumes)
    title = _("Create snapshot {snapshot} of {volume}").format(snapshot=name, volume=volume_names)
    undo_description = _("Delete the snapshot.")
    steps = tuple(
        create_step(volume=volume, name=names[volume.name], node=node, inventory=inventory, description=description)
        for volume in volumes
    )
    touches = tuple(resource for volume in volumes for resource in volume_resources(volume.name))
    consequences = _create_consequences(volumes, inventory)
    cancel_effect = _("If you cancel, snapshots that were already created are kept.")
    seconds = 3.0 * len(steps)
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volumes[0].name,
        locked_resources=touches,
        estimated_seconds=seconds,
        cancel_effect_text=cancel_effect,
        icon="camera",
    )


def create_step(
    volume: Volume, name: str, node: str, inventory: SnapshotInventory, description: str = "", undo: bool = True
) -> Step:
    """Build the step that creates one snapshot. Without `undo`, the snapshot is kept on cancel or rollback."""
    title = _("Take snapshot {snapshot} of {volume}").format(snapshot=name, volume=volume.name)
    command = create_command(name, volume.name, description)
    undo_text = _("Undo: delete the snapshot") if undo else _("The snapshot is kept")
    precondition = all_of(
        Require.VOLUME_STARTED,
        Require.VOLUME_UUID_UNCHANGED,
        Require.PEERS_CONNECTED,
        Require.SNAPSHOT_ABSENT,
        Require.BELOW_SNAPSHOT_LIMIT,
    )
    args = {"volume": volume.name, "id": volume.uuid, "snapshot": name}
    risk = Risk.SAFE
    if (oldest := _next_auto_deleted(volume.name, inventory)) is not None:
        risk = Risk.DESTRUCTIVE
        undo_text = _("Auto-delete permanently removes snapshot {snapshot}").format(snapshot=oldest.name)
    step = gluster_step(
        title,
        node,
        command,
        precondition,
        driver_args=args,
        undo_text=undo_text,
        undo=snapshot_command("delete", name) if undo else None,
        risk=risk,
    )
    return step.with_postconditions(snapshot_exists(name), after_undo=[snapshot_is_gone(name)] if undo else [])


def _next_auto_deleted(volume: str, inventory: SnapshotInventory) -> Snapshot | None:
    """Return the snapshot that auto-delete would remove when another one is created, if any."""
    config = inventory.config
    existing = inventory.of_volume(volume)
    above_soft_limit = len(existing) + 1 > config.effective_limit(volume) * config.soft_percent / 100
    return existing[-1] if existing and config.auto_delete and above_soft_limit else None


def _create_consequences(volumes: Sequence[Volume], inventory: SnapshotInventory) -> tuple[Consequence, ...]:
    text = _("All bricks are frozen at the same time, and a copy-on-write image of each is created.")
    consequences = [Consequence(Severity.INFO, _("Writes to the volume pause briefly; clients stay connected"), text)]
    if len(volumes) > 1:
        title = _("The snapshots are taken one after another, not at the same instant")
        consequences.append(
            Consequence(Severity.INFO, title, _("Gluster cannot take a single snapshot of several volumes."))
        )
    config = inventory.config
    for volume in volumes:
        snapshot_count = len(inventory.of_volume(volume.name)) + 1
        limit = config.effective_limit(volume.name)
        if snapshot_count > limit * config.soft_percent / 100 and config.auto_delete:
            title = _("Gluster deletes the oldest snapshot of {volume} to make room").format(volume=volume.name)
            text = _("Auto-delete is enabled, and more than {percent} % of the {limit} allowed snapshots exist.")
            consequences.insert(
                0, Consequence(Severity.WARN, title, text.format(percent=config.soft_percent, limit=limit))
            )
    consequences.append(
        Consequence(
            Severity.INFO, _("A snapshot is stored in the same thin pools as the bricks, so it is not a backup")
        )
    )
    return tuple(consequences)


@rebuildable_from_fresh_state
def plan_activate(snapshot: Snapshot, state: GlusterState, cluster: str) -> Plan:
    if snapshot.active:
        raise AlreadyInEffect(_("Snapshot {snapshot} is already active.").format(snapshot=snapshot.name))
    mount = f"mount -t glusterfs NODE:/snaps/{snapshot.name}/{snapshot.volume} /mnt"
    consequences = (
        Consequence(
            Severity.OK, _("Clients can read the snapshot"), _("Mount it with: {command}").format(command=mount)
        ),
        Consequence(Severity.INFO, _("One process per brick runs until the snapshot is deactivated")),
    )
    step = activate_step(snapshot, pick_command_node(state))
    return _single_step_plan(
        snapshot, step, cluster, consequences, undo_description=_("Deactivate the snapshot again."), icon="play"
    )


def activate_step(snapshot: Snapshot, node: str) -> Step:
    """Build the step that activates an inactive snapshot."""
    name = snapshot.name
    precondition = all_of(Require.SNAPSHOT_NOT_REPLACED, Require.SNAPSHOT_INACTIVE, Require.PEERS_CONNECTED)
    title = _("Activate snapshot {snapshot}").format(snapshot=name)
    undo_text = _("Undo: deactivate it")
    command = snapshot_command("activate", name)
    undo = snapshot_command("deactivate", name)
    step = gluster_step(
        title, node, command, precondition, driver_args=snapshot_args(snapshot), undo_text=undo_text, undo=undo
    )
    return step.with_postconditions(
        snapshot_is_active(name, active=True), after_undo=[snapshot_is_active(name, active=False)]
    )


@rebuildable_from_fresh_state
def plan_deactivate(snapshot: Snapshot, state: GlusterState, cluster: str) -> Plan:
    name = snapshot.name
    node = pick_command_node(state)
    if not snapshot.active:
        raise AlreadyInEffect(_("Snapshot {snapshot} is not active.").format(snapshot=name))
    title = _("Deactivate snapshot {snapshot}").format(snapshot=name)
    command = snapshot_command("deactivate", name)
    precondition = all_of(Require.SNAPSHOT_NOT_REPLACED, Require.SNAPSHOT_ACTIVE)
    args = snapshot_args(snapshot)
    risk = Risk.CAUTION
    undo_text = _("Undo: activate it")
    undo = snapshot_command("activate", name)
    prompt = DEACTIVATE_PROMPT
    step = gluster_step(
        title,
        node,
        command,
        precondition,
        driver_args=args,
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    step = step.with_postconditions(
        snapshot_is_active(name, active=False), after_undo=[snapshot_is_active(name, active=True)]
    )
    consequences = (
        Consequence(Severity.WARN, _("Clients that have mounted the snapshot lose access to it")),
        Consequence(Severity.OK, _("The snapshot and the volume are not modified")),
    )
    return _single_step_plan(
        snapshot, step, cluster, consequences, undo_description=_("Activate the snapshot again."), icon="circle-stop"
    )


@rebuildable_from_fresh_state
def plan_clone(
    snapshot: Snapshot, volume: str, inventory: SnapshotInventory, state: GlusterState, cluster: str
) -> Plan:
    """Plan a new, writable volume from a snapshot, activating the snapshot first if necessary."""
    check_volume_name(volume)
    if state.volume(volume) is not None:
        raise NameTaken(_("A volume named {volume} already exists.").format(volume=volume), field="volume")
    name = snapshot.name
    origin = snapshot.volume
    node = pick_command_node(state)
    title = _("Create volume {volume} from snapshot {snapshot}").format(volume=volume, snapshot=name)
    precondition = all_of(
        Require.VOLUME_ABSENT, Require.SNAPSHOT_NOT_REPLACED, Require.SNAPSHOT_BRICKS_RUNNING, Require.PEERS_CONNECTED
    )
    args = snapshot_args(snapshot)
    undo_text = _("Undo: delete the volume")
    command = snapshot_command("clone", volume, name, timeout=SNAPSHOT_TIMEOUT)
    clone = gluster_step(
        title,
        node,
        command,
        precondition,
        driver_args=args | {"volume": volume},
        undo_text=undo_text,
        undo=volume_delete(volume),
    )
    clone = clone.with_postconditions(volume_exists(volume), after_undo=[volume_deleted(volume)])
    steps = (clone,) if snapshot.active else (activate_step(snapshot, node), clone)
    title = _("Volume {volume} contains the files as they were when the snapshot was taken").format(volume=volume)
    text = _("The new volume is not started yet. Writing to it affects neither the snapshot nor volume {origin}.")
    consequences = (
        Consequence(Severity.OK, title, text.format(origin=origin)),
        Consequence(
            Severity.INFO, _("The new volume is stored in the same thin pools as {origin}").format(origin=origin)
        ),
    )
    title = _("Clone {snapshot} to volume {volume}").format(snapshot=name, volume=volume)
    undo_description = _("Delete volume {volume}.").format(volume=volume)
    cancel_effect = _("If you cancel, the volume is deleted again.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volume,
        locked_resources=volume_resources(origin),
        estimated_seconds=5.0,
        cancel_effect_text=cancel_effect,
        icon="copy",
        rollback_on_failure=True,
    )


@rebuildable_from_fresh_state
def plan_delete(snapshot: Snapshot, state: GlusterState, cluster: str) -> Plan:
    name = snapshot.name
    volume = snapshot.volume
    node = pick_command_node(state)
    title = _("Delete snapshot {snapshot}").format(snapshot=name)
    command = snapshot_command("delete", name)
    args = snapshot_args(snapshot)
    risk = Risk.DESTRUCTIVE
    prompt = DELETE_PROMPT
    step = gluster_step(
        title,
        node,
        command,
        precondition=Require.SNAPSHOT_NOT_REPLACED,
        driver_args=args,
        undo_text=_("Cannot be undone"),
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    step = step.with_postconditions(snapshot_is_gone(name))
    text = _("Files changed or deleted in {volume} since the snapshot was taken can no longer be recovered from it.")
    deleted = Consequence(Severity.CRITICAL, _("The snapshot is permanently deleted"), text.format(volume=volume))
    undo_description = _("A deleted snapshot cannot be recovered.")
    return _single_step_plan(
        snapshot,
        step,
        cluster,
        consequences=(deleted, _volume_unaffected(volume)),
        undo_description=undo_description,
        icon="trash-2",
    )


@rebuildable_from_fresh_state
def plan_delete_all(volume: str, inventory: SnapshotInventory, state: GlusterState, cluster: str) -> Plan:
    snapshots = inventory.of_volume(volume)
    if not snapshots:
        raise AlreadyInEffect(_("{volume} has no snapshots.").format(volume=volume))
    n = len(snapshots)
    node = pick_command_node(state)
    title = ngettext("Delete {n} snapshot of {volume}", "Delete {n} snapshots of {volume}", n)
    title = title.format(n=n, volume=volume)
    prompt = DELETE_ALL_PROMPT.format(volume=volume, n=n)
    args = {"volume": volume, "snapshots": "\n".join(sorted(snapshot.uuid for snapshot in snapshots))}
    risk = Risk.DESTRUCTIVE
    command = snapshot_command("delete", "volume", volume, timeout=SNAPSHOT_TIMEOUT)
    step = gluster_step(
        title,
        node,
        command,
        precondition=Require.SNAPSHOT_LIST_UNCHANGED,
        driver_args=args,
        undo_text=_("Cannot be undone"),
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    step = step.with_postconditions(snapshots_are_gone(volume, [snapshot.name for snapshot in snapshots]))
    names = ", ".join(snapshot.name for snapshot in snapshots[:8]) + (", …" if n > 8 else "")
    deleted = Consequence(
        Severity.CRITICAL, _("All snapshots of {volume} are permanently deleted").format(volume=volume), names
    )
    consequences = (deleted, _volume_unaffected(volume))
    undo_description = _("Deleted snapshots cannot be recovered.")
    cancel_effect = _(
        "Even if you cancel, Gluster deletes the snapshots one by one; those already deleted cannot be recovered."
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volume,
        locked_resources=volume_resources(volume),
        estimated_seconds=1.0 * n,
        cancel_effect_text=cancel_effect,
        icon="trash-2",
    )


def _volume_unaffected(volume: str) -> Consequence:
    return Consequence(Severity.OK, _("Volume {volume} itself is not affected").format(volume=volume))


def _single_step_plan(
    snapshot: Snapshot,
    step: Step,
    cluster: str,
    consequences: tuple[Consequence, ...],
    undo_description: str,
    icon: str,
) -> Plan:
    touches = volume_resources(snapshot.volume)
    cancel_effect = _("Even if you cancel, Gluster completes an operation that has already started.")
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=snapshot.name,
        locked_resources=touches,
        estimated_seconds=3.0,
        cancel_effect_text=cancel_effect,
        icon=icon,
    )


@rebuildable_from_fresh_state
def plan_restore(
    snapshot: Snapshot, inventory: SnapshotInventory, state: GlusterState, cluster: str, backup_snapshot_name: str = ""
) -> Plan:
    """Plan a restore: activate the snapshot, then stop, restore and start the volume.

    With `backup_snapshot_name`, the current state is first saved as a snapshot of that name.

    The snapshot must be active. With an inactive one, gluster 10.3 failed midway, listed the volume twice from then on
    and could no longer start it, and `snapshot info` failed for the entire pool.
    """
    volume = state.volume(snapshot.volume)
    if volume is None:
        text = _("Volume {volume} no longer exists.").format(volume=snapshot.volume)
        raise InvalidInput(text, hint=_("Clone the snapshot to a new volume instead."))
    require_no_task(volume)
    if disconnected := state.disconnected_peer_names:
        hint = _("The bricks of an offline node would not be restored. Bring the node back online first.")
        raise InvalidInput(_("Some peers are disconnected: {nodes}.").format(nodes=", ".join(disconnected)), hint=hint)
    node = pick_command_node(state)
    started = volume.status is VolumeStatus.STARTED
    steps: list[Step] = []
    if backup_snapshot_name:
        check_name(backup_snapshot_name)
        check_name_unused(backup_snapshot_name, inventory)
        check_can_snapshot(volume, inventory, state)
        if _next_auto_deleted(volume.name, inventory) == snapshot:
            text = _("Taking another snapshot would make auto-delete remove {snapshot} before it is restored.")
            hint = _("Disable auto-delete, or delete another snapshot first.")
            raise InvalidInput(text.format(snapshot=snapshot.name), hint=hint)
        text = _("State before {snapshot} was restored").format(snapshot=snapshot.name)
        steps.append(
            create_step(volume, name=backup_snapshot_name, node=node, inventory=inventory, description=text, undo=False)
        )
    if not snapshot.active:
        steps.append(activate_step(snapshot, node))
    if started:
        stop = stop_step(
            volume,
            node,
            all_of(Require.PEERS_CONNECTED, Require.SNAPSHOT_NOT_REPLACED, Require.SNAPSHOT_BRICKS_RUNNING),
        )
        steps.append(replace(stop, driver_args=dict(stop.driver_args) | snapshot_args(snapshot)))
    steps.append(_restore_step(snapshot, volume, node))
    if started:
        steps.append(start_step(volume.name, node, precondition=Require.VOLUME_NOT_STARTED))
    title = _("Restore {volume} from snapshot {snapshot}").format(volume=volume.name, snapshot=snapshot.name)
    undo_description = _("The current contents of the volume cannot be recovered.")
    if backup_snapshot_name:
        undo_description = _("Restore snapshot {snapshot_name}, which is created first.").format(
            snapshot_name=backup_snapshot_name
        )
    cancel_effect = _(
        "If cancelled before the restore step, the volume is started again. After that step, it stays stopped."
    )
    consequences = _restore_consequences(snapshot, volume, backup_snapshot_name)
    touches = volume_resources(volume.name, "settings", "bricks", "rebalance")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volume.name,
        locked_resources=touches,
        estimated_seconds=15.0,
        cancel_effect_text=cancel_effect,
        icon="undo-2",
        rollback_on_failure=True,
    )


def _restore_step(snapshot: Snapshot, volume: Volume, node: str) -> Step:
    title = _("Replace {volume} with snapshot {snapshot}").format(snapshot=snapshot.name, volume=volume.name)
    command = snapshot_command("restore", snapshot.name, timeout=SNAPSHOT_TIMEOUT)
    args = snapshot_args(snapshot) | {"id": volume.uuid}
    precondition = all_of(
        Require.VOLUME_NOT_STARTED,
        Require.VOLUME_UUID_UNCHANGED,
        Require.PEERS_CONNECTED,
        Require.SNAPSHOT_NOT_REPLACED,
        Require.SNAPSHOT_BRICKS_RUNNING,
    )
    risk = Risk.DESTRUCTIVE
    step = gluster_step(
        title,
        node,
        command,
        precondition,
        driver_args=args,
        undo_text=_("Cannot be undone"),
        risk=risk,
        auto_confirmed_prompt=RESTORE_PROMPT,
    )
    old_bricks = [brick.name for brick in volume.bricks]
    return step.with_postconditions(snapshot_is_gone(snapshot.name), lacks_bricks(volume.name, old_bricks))


def _restore_consequences(snapshot: Snapshot, volume: Volume, backup_snapshot_name: str) -> tuple[Consequence, ...]:
    loss_text = _("Everything written to {volume} since the snapshot is lost")
    if snapshot.created_at is not None:
        loss_text = _("Everything written to {volume} since {time} is lost")
    loss_text = loss_text.format(volume=volume.name, time=short_time(snapshot.created_at))
    safety_note = _("Data written before this plan runs remains readable in snapshot {snapshot_name}.").format(
        snapshot_name=backup_snapshot_name
    )
    consequences = [
        Consequence(
            Severity.CRITICAL,
            loss_text,
            safety_note if backup_snapshot_name else _("No snapshot of the current state is taken first."),
        )
    ]
    if volume.status is VolumeStatus.STARTED:
        consequences.append(lost_access_consequence(volume))
    title = _("Snapshot {snapshot} becomes the volume and is removed from the list").format(snapshot=snapshot.name)
    consequences.append(Consequence(Severity.WARN, title, _("Other snapshots of the volume are kept.")))
    text = _("The old brick directories keep their files and use disk space until you remove them.")
    consequences.append(
        Consequence(Severity.INFO, _("From then on, the bricks are located under /run/gluster/snaps"), text)
    )
    return tuple(consequences)


@dataclass(frozen=True)
class SnapshotConfigSpec:
    """New snapshot settings. None leaves a value unchanged. For a single volume, only `hard_limit` may be given."""

    hard_limit: int | None = None
    soft_percent: int | None = None
    auto_delete: bool | None = None
    activate_on_create: bool | None = None


@rebuildable_from_fresh_state
def plan_config(
    volume: str, spec: SnapshotConfigSpec, inventory: SnapshotInventory, state: GlusterState, cluster: str
) -> Plan:
    """Plan a change of the limits of a volume, or of the pool if `volume` is "". Only changed values are set."""
    _check_limits(volume, spec)
    config = inventory.config
    current_hard_limit = (
        config.limits_by_volume[volume].hard if volume in config.limits_by_volume else config.hard_limit
    )
    settings = (
        ("snap-max-hard-limit", spec.hard_limit, current_hard_limit, HARD_LIMIT_PROMPT),
        ("snap-max-soft-limit", spec.soft_percent, config.soft_percent, SOFT_LIMIT_PROMPT),
        ("auto-delete", spec.auto_delete, config.auto_delete, ""),
        ("activate-on-create", spec.activate_on_create, config.activate_on_create, ""),
    )
    node = pick_command_node(state)
    steps = [
        _config_step(volume, node, option=name, new=new, current=old, prompt=prompt)
        for name, new, old, prompt in settings
        if new not in (None, old)
    ]
    if not steps:
        raise AlreadyInEffect(_("Nothing would change."))
    title = (
        _("Change snapshot limits of {volume}").format(volume=volume)
        if volume
        else _("Change snapshot limits of the pool")
    )
    consequences = _limits_consequences(volume, spec, inventory) or (
        Consequence(Severity.OK, _("Existing snapshots are not affected")),
    )
    undo_description = _("Restore the previous values.")
    cancel_effect = _("If you cancel, changes that were already applied are not rolled back.")
    touches = volume_resources(volume or "all")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volume or cluster,
        locked_resources=touches,
        estimated_seconds=1.0,
        cancel_effect_text=cancel_effect,
        icon="sliders-horizontal",
    )


def _check_limits(volume: str, spec: SnapshotConfigSpec) -> None:
    if volume and (spec.soft_percent, spec.auto_delete, spec.activate_on_create) != (None, None, None):
        raise InvalidInput(_("Only the hard limit can be set per volume; the other settings apply to the entire pool."))
    if spec.hard_limit is not None and not 1 <= spec.hard_limit <= MAX_SNAPSHOTS:
        raise InvalidInput(
            _("The hard limit must be between 1 and {maximum}.").format(maximum=MAX_SNAPSHOTS), field="hard_limit"
        )
    if spec.soft_percent is not None and not 1 <= spec.soft_percent <= 100:
        raise InvalidInput(_("The soft limit must be between 1 and 100 %."), field="soft_percent")


def _config_value(value: int | None) -> str:
    if isinstance(value, bool):
        return "enable" if value else "disable"
    return str(value)


def _config_step(volume: str, node: str, option: str, new: int | None, current: int, prompt: str) -> Step:
    """Build the step that sets one option."""
    value = _config_value(new)
    old = _config_value(current)
    title = _("Set {option} to {value}")
    undo_text = _("Undo: restore {value}").format(value=old)
    title = title.format(option=option, value=value)
    precondition = Require.VOLUME_EXISTS if volume else ""
    scope = [volume] if volume else []  # no argument for the pool
    command = snapshot_command("config", *scope, option, value)
    undo = snapshot_command("config", *scope, option, old)
    risk = Risk.CAUTION if (option, value) == ("auto-delete", "enable") else Risk.SAFE
    step = gluster_step(
        title,
        node,
        command,
        precondition,
        driver_args={"volume": volume},
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    return step.with_postconditions(
        snapshot_setting_is(volume, option, value), after_undo=[snapshot_setting_is(volume, option, old)]
    )


def _limits_consequences(
    volume: str, spec: SnapshotConfigSpec, inventory: SnapshotInventory
) -> tuple[Consequence, ...]:
    consequences: list[Consequence] = []
    if spec.auto_delete and not inventory.config.auto_delete:
        text = _(
            "This happens whenever a new snapshot exceeds the soft limit, and includes manually created snapshots."
        )
        consequences.append(
            Consequence(Severity.WARN, _("From now on, gluster automatically deletes the oldest snapshot"), text)
        )
    if spec.hard_limit is not None:
        names = [volume] if volume else sorted({snapshot.volume for snapshot in inventory.snapshots})
        if full := [name for name in names if len(inventory.of_volume(name)) >= spec.hard_limit]:
            text = _("These volumes have already reached the limit: {volumes}. No snapshots are deleted.").format(
                volumes=", ".join(full)
            )
            consequences.append(Consequence(Severity.WARN, _("No further snapshots can be taken"), text))
    if spec.activate_on_create and not inventory.config.activate_on_create:
        title = _("New snapshots are available to clients immediately")
        consequences.append(Consequence(Severity.INFO, title, _("Each snapshot runs one process per brick.")))
    return tuple(consequences)
