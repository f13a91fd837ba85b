"""The plan that creates snapshots."""

from collections.abc import Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.checks import PeersConnected, same_started_volume
from nasclustergui.subsystems.gluster.guard.trust import suspect_source_consequences
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    volume_resources,
)
from nasclustergui.subsystems.gluster.snapshots.checks import BelowSnapshotLimit, SnapshotAbsent
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.postconditions import (
    snapshot_exists,
    snapshot_is_gone,
)
from nasclustergui.subsystems.gluster.snapshots.read import create_command, snapshot_command
from nasclustergui.subsystems.gluster.snapshots.validation import (
    check_can_snapshot,
    check_description,
    check_name,
    check_name_unused,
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
    bricks = (brick for volume in volumes for brick in volume.bricks)
    consequences = (*suspect_source_consequences(bricks), *_create_consequences(volumes, inventory))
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
    preconditions = [
        *same_started_volume(volume),
        PeersConnected(),
        SnapshotAbsent(name),
        BelowSnapshotLimit(volume.name),
    ]
    risk = Risk.SAFE
    if (oldest := next_auto_deleted(volume.name, inventory)) is not None:
        risk = Risk.DESTRUCTIVE
        undo_text = _("Auto-delete permanently removes snapshot {snapshot}").format(snapshot=oldest.name)
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        undo_text=undo_text,
        undo=snapshot_command("delete", name) if undo else None,
        risk=risk,
    )
    return step.with_postconditions(snapshot_exists(name), after_undo=[snapshot_is_gone(name)] if undo else [])


def next_auto_deleted(volume: str, inventory: SnapshotInventory) -> Snapshot | None:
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
