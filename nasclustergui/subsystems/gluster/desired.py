"""What every peer must have besides its bricks: the guards, the verification and the snapshot schedules."""

from collections.abc import Callable, Iterable, Iterator, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.programs.catalog import BOOT_GUARD, BRICK_GUARD, REPLICA_VERIFICATION, SNAPSHOT_SCRIPT
from nasclustergui.machines.programs.model import NodeProgram, ProgramInventory
from nasclustergui.machines.programs.read import read_inventory
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.guard.plans import install_guard_steps
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.replicas.program import install_steps as verification_steps
from nasclustergui.subsystems.gluster.snapshots.schedule import (
    ScheduleStatus,
    read_node_schedules,
    read_schedules_and_errors,
)
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import (
    peers_in_failover_order,
    remove_schedule_step,
    schedule_update_steps,
)

_INSTALLATIONS: tuple[tuple[NodeProgram, Callable[[str], Iterable[Step]]], ...] = (
    (BRICK_GUARD, install_guard_steps),
    (REPLICA_VERIFICATION, verification_steps),
    (BOOT_GUARD, boot_guard_steps),
)


def read_node_needs(state: GlusterState, manager: GlusterManager, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    nodes = [peer.node for peer in peers_in_failover_order(state)]
    programs = [SNAPSHOT_SCRIPT, *(program for program, _steps in _INSTALLATIONS)]
    inventory = read_inventory(cluster.nodes, nodes, job, programs)
    yield from program_needs(inventory, nodes)
    schedules, errors = read_schedules_and_errors(manager.pool, nodes, job)
    with_script = inventory.nodes_with(SNAPSHOT_SCRIPT).union(inventory.errors)
    yield from schedule_needs(state, schedules, without_script=[node for node in nodes if node not in with_script])
    if errors := {**inventory.errors, **errors}:
        raise NasError(join_sentences(*errors.values()))


def program_needs(inventory: ProgramInventory, peers: Sequence[str]) -> Iterator[NodeNeed]:
    """A peer needs a program that most of the others have."""
    nodes = [node for node in peers if node not in inventory.errors]
    for node in nodes:
        for program, steps_for in _INSTALLATIONS:
            owners = inventory.nodes_with(program)
            if node not in owners and 2 * len(owners) >= len(nodes):
                key = f"gluster/program/{node}/{program.name}"
                yield NodeNeed(key, program.label, node, NeedCause.NEW_NODE, tuple(steps_for(node)))


def schedule_needs(
    state: GlusterState, schedules: Sequence[ScheduleStatus], without_script: Sequence[str] = ()
) -> Iterator[NodeNeed]:
    managed = {peer.uuid for peer in state.peers if peer.node}
    for status in schedules:
        if state.volume(status.volume) is None:
            continue
        named = {peer.uuid for peer in state.peers if peer.uuid in status.node_schedules[0].peer_uuids}
        idle = (copy.node for copy in status.node_schedules if not copy.timer_active or copy.node in without_script)
        lacking = (*status.missing_on, *idle)
        for step in schedule_update_steps(status, managed | named, new_nodes=lacking):
            yield NodeNeed(
                key=f"gluster/schedule/{status.volume}/{status.period}/{step.node}",
                title=_("Snapshot schedule of {volume}").format(volume=status.volume),
                node=step.node,
                cause=NeedCause.NEW_NODE if step.node in lacking else NeedCause.MEMBERS,
                steps=(step,),
            )


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    """Remove the schedules from a node that leaves, where they would fail from then on."""
    if event is not LifecycleEvent.LEAVE:
        return LifecycleSteps()
    try:
        schedules = read_node_schedules(cluster.nodes[node], job)
    except NasError:  # A dead node can be removed too.
        return LifecycleSteps()
    return LifecycleSteps(tuple(map(remove_schedule_step, schedules)))
