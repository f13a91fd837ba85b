"""The plan that restores a volume from a snapshot."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.checks import PeersConnected, VolumeNotStarted, same_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    lost_access_consequence,
    pick_command_node,
    require_no_task,
    start_step,
    stop_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import lacks_bricks
from nasclustergui.subsystems.gluster.snapshots.checks import SnapshotBricksRunning, SnapshotReadable, same_snapshot
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.plans.create import create_step, next_auto_deleted
from nasclustergui.subsystems.gluster.snapshots.plans.lifecycle import activate_step, earlier_access_consequence
from nasclustergui.subsystems.gluster.snapshots.postconditions import (
    snapshot_is_gone,
)
from nasclustergui.subsystems.gluster.snapshots.read import SNAPSHOT_TIMEOUT, snapshot_command
from nasclustergui.subsystems.gluster.snapshots.validation import (
    check_can_snapshot,
    check_complete,
    check_name,
    check_name_unused,
)

# The CLI's confirmation prompt, which --mode=script answers with yes.
RESTORE_PROMPT = (
    "Restore operation will replace the original volume with the snapshotted volume. Do you still want to continue?"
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
    check_complete(snapshot.name, state)
    node = pick_command_node(state)
    started = volume.status is VolumeStatus.STARTED
    steps: list[Step] = []
    if backup_snapshot_name:
        check_name(backup_snapshot_name)
        check_name_unused(backup_snapshot_name, inventory)
        check_can_snapshot(volume, inventory, state)
        if next_auto_deleted(volume.name, inventory) == snapshot:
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
        restorable = [
            PeersConnected(),
            same_snapshot(snapshot),
            SnapshotReadable(snapshot.name),
            SnapshotBricksRunning(snapshot.name),
        ]
        steps.append(stop_step(volume, node, restorable))
    steps.append(_restore_step(snapshot, volume, node))
    if started:
        steps.append(start_step(volume.name, node, preconditions=[VolumeNotStarted(volume.name)]))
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
    preconditions = [
        VolumeNotStarted(volume.name),
        same_volume(volume),
        PeersConnected(),
        same_snapshot(snapshot),
        SnapshotReadable(snapshot.name),
        SnapshotBricksRunning(snapshot.name),
    ]
    risk = Risk.DESTRUCTIVE
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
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
    text = join_sentences(
        _("The old brick directories keep their files and use disk space until you remove them."),
        _("On thin LVM, their logical volumes stay too, and release the space only after “fstrim -a”."),
    )
    consequences.append(
        Consequence(Severity.INFO, _("From then on, the bricks are located under /run/gluster/snaps"), text)
    )
    return (*consequences, earlier_access_consequence())
