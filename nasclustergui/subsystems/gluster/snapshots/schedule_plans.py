"""Plans that install a snapshot schedule on the nodes and remove it."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_script
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule, describe_schedule
from nasclustergui.machines.programs.catalog import SNAPSHOT_SCRIPT
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.checks import VolumeExists
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState, Volume
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, volume_resources
from nasclustergui.subsystems.gluster.postconditions import path_is_free
from nasclustergui.subsystems.gluster.snapshots import schedule_script
from nasclustergui.subsystems.gluster.snapshots.model import SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.schedule import NodeSchedule, ScheduleStatus, name_prefix, unit_name

_RUN_AS_ONLY_PEER = 'exec "$@" "$(sed -n s/^UUID=//p /var/lib/glusterd/glusterd.info)"'
_HAS_SNAPSHOT = 'gluster --mode=script snapshot list "$1" | grep -F -- "$2"'


def peers_in_failover_order(state: GlusterState) -> tuple[Peer, ...]:
    """Return the connected peers that are in the profile, in the order in which they take over from each other."""
    connected = [peer for peer in state.peers if peer.node and peer.state is PeerState.CONNECTED]
    return tuple(sorted(connected, key=lambda peer: peer.uuid))


@rebuildable_from_fresh_state
def plan_schedule(
    schedule: SnapshotSchedule,
    volume: Volume,
    status: ScheduleStatus | None,
    inventory: SnapshotInventory,
    state: GlusterState,
    cluster: str,
) -> Plan:
    """Plan installing or changing a schedule by writing the same files to all nodes. `status` is its current
    status.
    """
    schedule.validate()
    peers = peers_in_failover_order(state)
    if not peers:
        raise InvalidInput(_("None of the profile's nodes is a connected peer of the pool."))
    limit = inventory.config.effective_limit(volume.name)
    if schedule.keep + 1 > limit:
        text = _("{volume} is limited to {limit} snapshots, and a schedule that keeps {keep} briefly needs one more.")
        text = text.format(volume=volume.name, limit=limit, keep=schedule.keep)
        raise InvalidInput(text, field="keep", hint=_("Keep fewer snapshots, or raise the limit."))
    peer_uuids = tuple(peer.uuid for peer in peers)
    keeps_fewer = status is not None and status.schedule is not None and schedule.keep < status.schedule.keep
    steps = tuple(
        install_schedule_step(schedule, peer.node, peer_uuids, is_new=status is None, keeps_fewer=keeps_fewer)
        for peer in peers
    )
    title = _("Schedule snapshots of {volume}: {schedule}").format(
        volume=volume.name, schedule=describe_schedule(schedule)
    )
    consequences = _consequences(schedule, peers, inventory, state, keeps_fewer=keeps_fewer)
    undo_description = _("Remove the schedule, or restore the previous one.")
    cancel_effect = _("If you cancel, nodes on which the schedule is already installed keep running it.")
    name = volume.name
    seconds = 1.5 * len(steps)
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=seconds,
        cancel_effect_text=cancel_effect,
        icon="history",
    )


def install_schedule_step(
    schedule: SnapshotSchedule, node: str, peer_uuids: tuple[str, ...], is_new: bool, keeps_fewer: bool
) -> Step:
    service = schedule_script.SERVICE_TEMPLATE.format(schedule=schedule, peers=" ".join(peer_uuids))
    timer = schedule_script.TIMER_TEMPLATE.format(schedule=schedule)
    title = _("Install the schedule on {node}").format(node=node)
    files = (schedule_script.SCRIPT, service, timer)
    command = shell(schedule_script.INSTALL_SCRIPT, unit_name(schedule), *files, str(SNAPSHOT_SCRIPT.version))
    undo_text = _("Undo: remove it from the node") if is_new else _("The previous schedule can be set again")
    undo = shell(schedule_script.REMOVE_SCRIPT, unit_name(schedule)) if is_new else None
    risk = Risk.CAUTION if keeps_fewer else Risk.SAFE
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeExists(schedule.volume)],
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        export_success_marker="",
    )
    unit = f"{unit_name(schedule)}.timer"
    return step.with_postconditions(unit_is_active(unit), unit_is_enabled(unit))


def schedule_update_steps(
    status: ScheduleStatus, peer_uuids: Iterable[str], new_nodes: Sequence[str]
) -> Iterator[Step]:
    """Install the schedule on the new nodes, and name these peers in the other copies.

    The new nodes get the active schedule that keeps the most snapshots, also if they have a copy. The other copies keep
    their own times and retention, and are left alone if they were edited by hand or turned off.
    """
    uuids = tuple(sorted(peer_uuids))
    active = {copy: copy.schedule for copy in status.node_schedules if copy.schedule and copy.timer_active}
    if not active:
        return
    longest = max(active.values(), key=lambda schedule: schedule.keep)
    outdated = {copy.node: schedule for copy, schedule in active.items() if set(copy.peer_uuids) != set(uuids)}
    for node, schedule in (dict.fromkeys(new_nodes, longest) | outdated).items():
        yield install_schedule_step(schedule, node, uuids, is_new=False, keeps_fewer=False)


def remove_schedule_step(copy: NodeSchedule) -> Step:
    unit = unit_name(SnapshotSchedule(copy.volume, copy.period, keep=1))  # the name does not depend on `keep`
    return gluster_step(
        title=_("Remove the schedule from {node}").format(node=copy.node),
        node=copy.node,
        command=shell(schedule_script.REMOVE_SCRIPT, unit),
        driver_args={"volume": copy.volume},
        undo_text=_("Can be installed again"),
        export_success_marker="",
    ).with_postconditions(path_is_free(f"/etc/systemd/system/{unit}.timer"))


def install_for_all_peers_step(schedule: SnapshotSchedule, node: str) -> Step:
    """Return the step for a pool that the same plan creates. The node fills in the UUIDs, which do not exist yet."""
    step = install_schedule_step(schedule, node, peer_uuids=("@PEERS@",), is_new=True, keeps_fewer=False)
    _shell, _option, script, _name, *arguments = step.command.argv
    return replace(step, command=shell(load_script("gluster", "schedule_peers.sh") + script, *arguments, timeout=120.0))


def first_snapshot_step(schedule: SnapshotSchedule, node: str) -> Step:
    """Return the step that runs an installed schedule now. It takes no snapshot if there is a recent one."""
    arguments = (schedule_script.SCRIPT_PATH, schedule.volume, schedule.period.value, str(schedule.keep))
    title = _("Take the first snapshot of {volume}").format(volume=schedule.volume)
    step = gluster_step(title, node, shell(_RUN_AS_ONLY_PEER, *arguments, timeout=600.0), export_success_marker="")
    is_listed = shell(_HAS_SNAPSHOT, schedule.volume, name_prefix(schedule))
    return step.with_postconditions(
        command_succeeds(_("{volume} has a scheduled snapshot").format(volume=schedule.volume), is_listed)
    )


@rebuildable_from_fresh_state
def plan_unschedule(status: ScheduleStatus, cluster: str) -> Plan:
    if not status.node_schedules:
        raise AlreadyInEffect(_("This schedule is not installed on any node."))
    name = status.volume
    steps = tuple(map(remove_schedule_step, status.node_schedules))
    kept_title = _("The schedule's existing snapshots are kept and are no longer deleted automatically")
    consequences: tuple[Consequence, ...] = (
        Consequence(Severity.WARN, _("This schedule takes no further snapshots")),
        Consequence(Severity.INFO, kept_title, _("These snapshots count towards the volume's snapshot limit.")),
    )
    if status.node_errors:
        nodes = ", ".join(node for node, _why in status.node_errors)
        consequences = (
            _unreachable_warning(
                nodes,
                _("If the schedule is installed there, these nodes resume taking snapshots when they are back online."),
            ),
            *consequences,
        )
    period_name = {
        SchedulePeriod.HOURLY: _("hourly"),
        SchedulePeriod.DAILY: _("daily"),
        SchedulePeriod.WEEKLY: _("weekly"),
    }[status.period]
    title = _("Remove the {period} snapshot schedule of {volume}").format(period=period_name, volume=name)
    undo_description = _("Install the schedule again.")
    cancel_effect = _("If you cancel, nodes that still have the schedule keep running it.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=1.0 * len(steps),
        cancel_effect_text=cancel_effect,
        icon="trash-2",
    )


def _consequences(
    schedule: SnapshotSchedule,
    peers: tuple[Peer, ...],
    inventory: SnapshotInventory,
    state: GlusterState,
    keeps_fewer: bool,
) -> tuple[Consequence, ...]:
    consequences: list[Consequence] = []
    if keeps_fewer:
        title = ngettext(
            "After the next run, only {n} snapshot of this schedule remains",
            "After the next run, only {n} snapshots of this schedule remain",
            schedule.keep,
        )
        consequences.append(
            Consequence(Severity.WARN, title.format(n=schedule.keep), _("Older snapshots are permanently deleted."))
        )
    peer_ids = {peer.uuid for peer in peers}
    if absent := [peer.name for peer in state.peers if peer.uuid not in peer_ids]:
        text = _("Save the schedule again when these nodes are online, so that they can take over if others fail.")
        consequences.append(_unreachable_warning(", ".join(absent), text))
    title = _("The first connected node takes each snapshot; if it fails to, the next one takes over after a minute")
    text = _("A systemd timer and a small shell script are installed on {nodes}. They work without the application.")
    consequences.append(Consequence(Severity.OK, title, text.format(nodes=", ".join(peer.node for peer in peers))))
    text = _(
        "Their names start with {prefix}…; other snapshots are never deleted, and nothing is deleted if a "
        "new snapshot fails."
    )
    title = _("Only this schedule's snapshots are deleted, oldest first")
    consequences.append(Consequence(Severity.INFO, title, text.format(prefix=name_prefix(schedule))))
    if inventory.config.auto_delete:
        text = _("Gluster then also deletes the oldest snapshot automatically, regardless of who created it.")
        consequences.insert(0, Consequence(Severity.WARN, _("Auto-delete is enabled for the pool"), text))
    return tuple(consequences)


def _unreachable_warning(nodes: str, text: str) -> Consequence:
    return Consequence(Severity.WARN, _("Currently unreachable: {nodes}").format(nodes=nodes), text)
