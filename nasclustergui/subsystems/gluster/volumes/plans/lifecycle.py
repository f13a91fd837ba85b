"""Plans that start, stop, delete, rebalance and heal volumes."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.checks import (
    PeersConnected,
    VolumeExists,
    VolumeNotStarted,
    VolumeStarted,
    same_volume,
)
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients, client_consequences
from nasclustergui.subsystems.gluster.guard.trust import require_trusted_bricks
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import (
    DELETE_PROMPT,
    gluster_step,
    heal_step,
    kill_brick_step,
    lost_access_consequence,
    pick_command_node,
    rebalance_consequence,
    rebalance_step,
    require_no_removal,
    require_no_task,
    require_started,
    running_rebalance,
    start_step,
    stop_rebalance_steps,
    stop_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import volume_deleted
from nasclustergui.subsystems.gluster.quota.safeguards import (
    unblock_heals_steps,
    with_quota_daemon_check,
)
from nasclustergui.subsystems.gluster.rebalance.lookup_optimize import safeguard_consequences, safeguard_steps


@rebuildable_from_fresh_state
def plan_start(volume: Volume, state: GlusterState, cluster: str, force: bool = False) -> Plan:
    """Plan to start a volume or, with `force`, the offline bricks and daemons of a started one."""
    name = volume.name
    if volume.status is VolumeStatus.STARTED and not force:
        raise AlreadyInEffect(_("Volume {volume} is already started.").format(volume=name))
    if force:
        step = start_step(name, pick_command_node(state), preconditions=[VolumeExists(name)], force=True)
        if volume.quota.nodes_without_daemon:
            step = with_quota_daemon_check(step, volume)
        text = _(
            "GlusterFS reports success even if a brick directory is missing, so the bricks are checked afterwards."
        )
        consequences = [
            Consequence(
                Severity.OK, _("Offline bricks and self-heal daemons are started; running ones are unaffected")
            ),
            Consequence(Severity.INFO, _("Self-heal starts automatically"), text),
        ]
        undo = ""
        cancel_effect = _("If you cancel, bricks that have already been started keep running.")
    else:
        step = start_step(
            name, pick_command_node(state), preconditions=[VolumeNotStarted(name)], undo=commands.volume_stop(name)
        )
        consequences = [Consequence(Severity.OK, _("Clients can use volume {volume} again").format(volume=name))]
        undo = _("Stop the volume again.")
        cancel_effect = _("If you cancel, the volume is stopped again.")
    hung = [brick for brick in volume.bricks if brick.hung and brick.node and brick.pid]
    if hung:
        title = _("Hung processes are killed first: {bricks}").format(bricks=", ".join(brick.name for brick in hung))
        text = _(
            "A process that is blocked on a failed disk cannot be killed. "
            "In that case, replace the disk or reboot the node."
        )
        consequences.insert(0, Consequence(Severity.WARN, title, text))
    steps = (*(kill_brick_step(name, brick) for brick in hung), step)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=steps,
        consequences=tuple(consequences),
        undo_text=undo,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=4.0,
        cancel_effect_text=cancel_effect,
        icon="play",
    )


@rebuildable_from_fresh_state
def plan_stop(volume: Volume, state: GlusterState, cluster: str, clients: ConnectedClients | None = None) -> Plan:
    """Plan to stop a volume. A running rebalance is stopped first, as GlusterFS requires.

    `clients` lists the connected clients, or is None if they were not checked.
    """
    if volume.status is not VolumeStatus.STARTED:
        raise AlreadyInEffect(_("Volume {volume} is not started.").format(volume=volume.name))
    require_no_removal(volume)
    node = pick_command_node(state)
    stop = stop_step(volume, node)
    files_kept = Consequence(Severity.OK, _("All files remain on the bricks"))
    consequences = sort_by_severity(
        (lost_access_consequence(volume), *client_consequences(volume.name, clients), files_kept)
    )
    steps = (*stop_rebalance_steps(volume, node), stop)
    touches = volume_resources(volume.name, "settings", "bricks")
    undo = _("Start the volume again.")
    cancel_effect = _("If you cancel, the volume is started again.")
    return Plan(
        title=stop.title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo,
        confirmation_name=volume.name,
        locked_resources=touches,
        estimated_seconds=5.0,
        cancel_effect_text=cancel_effect,
        icon="circle-stop",
    )


@rebuildable_from_fresh_state
def plan_delete(volume: Volume, state: GlusterState, cluster: str, clients: ConnectedClients | None = None) -> Plan:
    """Plan to delete a volume, stopping it first if necessary.

    GlusterFS rejects this while peers are disconnected, so nothing is started in that case. `clients` lists the
    connected clients, or is None if they were not checked.
    """
    name = volume.name
    if n := volume.snapshot_count:
        text = ngettext("Volume {volume} has {n} snapshot.", "Volume {volume} has {n} snapshots.", n)
        raise InvalidInput(text.format(volume=name, n=n), hint=_("Delete its snapshots first."))
    disconnected = state.disconnected_peer_names
    if disconnected:
        text = _("Volume {volume} cannot be deleted while peers are disconnected: {nodes}.")
        hint = _("GlusterFS requires all peers for this. Bring them back online first.")
        raise InvalidInput(text.format(volume=name, nodes=", ".join(disconnected)), hint=hint)
    node = pick_command_node(state)
    started = volume.status is VolumeStatus.STARTED
    if started:
        require_no_removal(volume)
    stop_steps = (*stop_rebalance_steps(volume, node), stop_step(volume, node, [PeersConnected()])) if started else ()
    title = _("Delete volume {volume}").format(volume=name)
    command = commands.volume_delete(name)
    risk = Risk.DESTRUCTIVE
    undo_text = _("Cannot be undone")
    delete = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeNotStarted(name), PeersConnected(), same_volume(volume)],
        undo_text=undo_text,
        risk=risk,
        auto_confirmed_prompt=DELETE_PROMPT,
    )
    delete = delete.with_postconditions(volume_deleted(name))
    undo = _(
        "A deleted volume cannot be restored as it was. You can create a new one from the same bricks with “force”."
    )
    cancel_effect = _("Before the last step, the volume is only stopped, not deleted. Cancelling starts it again.")
    consequences = _delete_consequences(volume, clients)
    steps = (*stop_steps, delete)
    touches = volume_resources(name, "settings", "bricks")
    seconds = 6.0 if started else 2.0
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=seconds,
        cancel_effect_text=cancel_effect,
        icon="trash-2",
        rollback_on_failure=True,
    )


def _delete_consequences(volume: Volume, clients: ConnectedClients | None) -> tuple[Consequence, ...]:
    started = volume.status is VolumeStatus.STARTED
    deleted = _("Volume {volume} is permanently deleted, including its options and quotas").format(volume=volume.name)
    unreachable = Consequence(Severity.CRITICAL, _("Clients can no longer access its files"))
    access = lost_access_consequence(volume) if started else unreachable
    if volume.usable_bytes is not None and volume.available_bytes is not None:
        used = max(0, volume.usable_bytes - volume.available_bytes)
        text = _("Up to {size} of files, including those of other volumes on the same disks.").format(
            size=format_size(used)
        )
        access = replace(access, text=text)
    client_notes = client_consequences(volume.name, clients) if started else ()
    consequences = sort_by_severity((Consequence(Severity.CRITICAL, deleted), access, *client_notes))
    bricks = ", ".join(brick.name for brick in volume.bricks[:6]) + (", …" if len(volume.bricks) > 6 else "")
    text = _("The brick directories use disk space until you remove them on the nodes: {bricks}").format(bricks=bricks)
    return (*consequences, Consequence(Severity.INFO, _("The brick directories and their files are kept"), text))


@rebuildable_from_fresh_state
def plan_rebalance(volume: Volume, state: GlusterState, cluster: str, fix_layout: bool = False) -> Plan:
    """Plan to spread the files evenly over all sets or, with `fix_layout`, only to let new files use the new sets."""
    require_started(volume)
    if len(volume.brick_sets) < 2:
        text = _("Volume {volume} has only one set of bricks, so there is nothing to rebalance.")
        raise InvalidInput(text.format(volume=volume.name), hint=_("Add a set of bricks first."))
    require_no_task(volume)
    if not fix_layout:
        require_trusted_bricks(volume)
    step = rebalance_step(volume.name, pick_command_node(state), fix_layout)
    safeguards = [] if fix_layout else safeguard_steps(volume, step.node)
    consequences = [rebalance_consequence(), *safeguard_consequences(volume)]
    if fix_layout:
        consequences = [
            Consequence(Severity.INFO, _("New files are distributed over all bricks; existing files are not moved"))
        ]
    if offline_bricks := [brick.name for brick in volume.bricks if brick.online is False]:
        text = _("Files on inaccessible sets are not moved, and the rebalance may fail: {bricks}")
        consequences.append(
            Consequence(Severity.WARN, _("Some bricks are offline"), text.format(bricks=", ".join(offline_bricks)))
        )
    undo = _("Stopping the rebalance leaves every file where it currently is. No files are lost.")
    cancel_effect = _("If you cancel, the rebalance is stopped. Files that have been moved stay in their new location.")
    touches = volume_resources(volume.name, "rebalance")
    icon = "arrow-left-right"
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(*safeguards, step),
        consequences=tuple(consequences),
        undo_text=undo,
        confirmation_name=volume.name,
        locked_resources=touches,
        cancel_effect_text=cancel_effect,
        icon=icon,
    )


@rebuildable_from_fresh_state
def plan_rebalance_stop(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    if running_rebalance(volume) is None:
        raise AlreadyInEffect(_("No rebalance is running on volume {volume}.").format(volume=volume.name))
    steps = stop_rebalance_steps(volume, pick_command_node(state))
    touches = volume_resources(volume.name)
    consequences = (
        Consequence(Severity.INFO, _("Files that have been moved stay in their new location; none are lost")),
    )
    undo = _("Start the rebalance again. It starts from the beginning and skips files that are already in place.")
    cancel_effect = _("Even if you cancel, the rebalance may already have been stopped.")
    return Plan(
        title=steps[0].title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo,
        confirmation_name=volume.name,
        locked_resources=touches,
        estimated_seconds=2.0,
        cancel_effect_text=cancel_effect,
        icon="circle-stop",
    )


@rebuildable_from_fresh_state
def plan_heal(volume: Volume, state: GlusterState, cluster: str, full: bool = False) -> Plan:
    """Plan an index heal or a full heal. Offline bricks on connected peers are started first."""
    name = volume.name
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("Volume {volume} has no redundancy, so there is nothing to heal from.")
        raise InvalidInput(text.format(volume=name))
    require_started(volume)
    if full and not volume.disperse:  # Fragments have versions, from which GlusterFS can tell the source.
        require_trusted_bricks(volume)
    node = pick_command_node(state)
    offline_bricks = [brick for brick in volume.bricks if brick.online is False]
    title = (_("Run a full heal of {volume}") if full else _("Heal {volume}")).format(volume=name)
    steps = [*unblock_heals_steps(volume, state), heal_step(name, node, title, full)]
    if any(brick.host_uuid not in state.disconnected_uuids for brick in offline_bricks):
        steps.insert(0, start_step(name, node, preconditions=[VolumeStarted(name)], force=True))
    consequences = tuple(_heal_consequences(volume, full, [brick.name for brick in offline_bricks]))
    undo = _("Healing only synchronizes the replicas, so there is nothing to undo.")
    cancel_effect = _("If you cancel, the heal continues in the cluster. Only the progress monitoring stops.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=volume_resources(name, "heal"),
        cancel_effect_text=cancel_effect,
        icon="heart-pulse",
    )


def _heal_consequences(volume: Volume, full: bool, offline_bricks: list[str]) -> Iterator[Consequence]:
    if offline_bricks:
        text = _("These bricks cannot be healed until they are back online: {bricks}").format(
            bricks=", ".join(offline_bricks)
        )
        yield Consequence(Severity.WARN, _("Some bricks are offline"), text)
    if full:
        text = _("This reads the whole volume, which takes a long time and increases the load on the bricks.")
        yield Consequence(Severity.BUSY, _("All files are compared, and missing ones are copied"), text)
        text = _("To find files that are damaged on one brick, verify the replicas.")
        yield Consequence(Severity.INFO, _("The content of files is not compared"), text)
    elif pending := volume.heal_pending:
        title = ngettext("{n} entry pending heal", "{n} entries pending heal", pending)
        yield Consequence(Severity.BUSY, title.format(n=format_count(pending)), _("Clients are unaffected."))
    else:
        yield Consequence(Severity.INFO, _("No pending heals are known"))
