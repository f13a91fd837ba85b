"""Steps that form the GlusterFS pool and create the first volume.

Peers and bricks are named by IP address, so that clients need no name resolution.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.description_validation import REPLICA_COUNT
from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.cluster.setup.steps.client_access import restrict_first_volume_steps
from nasclustergui.cluster.setup.steps.disks import brick_filesystems
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.checks import VolumeNotStarted
from nasclustergui.subsystems.gluster.guard.plans import install_guard_steps
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, PeerState, VolumeType
from nasclustergui.subsystems.gluster.placement import arrange_disks, brick_on_disk
from nasclustergui.subsystems.gluster.plans.steps import start_step
from nasclustergui.subsystems.gluster.postconditions import bricks_respond, volume_started
from nasclustergui.subsystems.gluster.rebuild.peer_steps import start_glusterd_step
from nasclustergui.subsystems.gluster.round_trips import directory_step
from nasclustergui.subsystems.gluster.tls.volume_steps import volume_tls_step
from nasclustergui.subsystems.gluster.volumes.plans.create import plan_create_volume

_WAIT_FOR_PEERS = load_script("setup", "wait_for_peers.sh")
_PROBE = 'gluster --mode=script --timeout=60 peer probe "$2" || exit 1\n' + _WAIT_FOR_PEERS
_TIMEOUT = 180.0


def glusterd_steps(machine: SetupMachineFacts) -> Iterator[Step]:
    if not machine.is_storage:
        return
    yield from boot_guard_steps(machine.name)
    if not machine.system.is_active_and_enabled("glusterd"):
        yield start_glusterd_step(machine.name)
    if machine.is_storage:
        yield from install_guard_steps(machine.name)


def pool_steps(facts: SetupFacts) -> Iterator[Step]:
    """Yield a probe for each new machine, then wait for the connections.

    The GlusterFS driver may run a command on any node. That is wrong while each is still a pool of its own, so these
    steps are plain commands.
    """
    if not facts.description.uses_gluster:
        return
    member = facts.pool_member
    peers = member.system.peer_uuids
    joining = [
        machine
        for machine in facts.machines_needing(SetupPart.BASE)
        if machine.is_storage and machine is not member and machine.system.gluster_uuid not in peers
    ]
    for peer_count, machine in enumerate(joining, len(peers) + 1):
        title = _("Add {host} to the pool").format(host=machine.name)
        probe = shell(_PROBE, str(peer_count), machine.storage_address, timeout=_TIMEOUT)
        yield Step(title, member.name, probe, driver="nodes").with_postconditions(
            _is_connected(machine.name, peer_count)
        )
    if any(machine.is_storage for machine in facts.machines_needing(SetupPart.BASE)):
        yield from _wait_steps(facts, peer_count=len(peers) + len(joining))


def _wait_steps(facts: SetupFacts, peer_count: int) -> tuple[Step, ...]:
    """Wait on every machine. Each direction connects by itself, and creating a volume needs all of them."""
    title = _("Wait until all peers are connected")
    wait = shell(_WAIT_FOR_PEERS, str(peer_count), timeout=_TIMEOUT)
    return in_parallel(title, [Step(title, machine.name, wait, driver="nodes") for machine in facts.storage_machines])


def _is_connected(node: str, peer_count: int) -> Postcondition:
    description = _("{node} is connected to all peers").format(node=node)
    return command_succeeds(description, shell(_WAIT_FOR_PEERS, str(peer_count), timeout=_TIMEOUT), node=node)


def volume_steps(facts: SetupFacts) -> LifecycleSteps:
    """Create and start the first volume on as many of the disks as form complete replica sets."""
    if not facts.needs_first_volume:
        return LifecycleSteps()
    name = facts.description.services.volume
    member = facts.pool_member
    restrict = tuple(restrict_first_volume_steps(facts))
    encrypt = [volume_tls_step(name, member.name, enable=True)] if facts.uses_gluster_tls else []
    if name in member.system.never_started_volumes:
        return LifecycleSteps(
            (*restrict, *encrypt, start_step(name, member.name, preconditions=[VolumeNotStarted(name)]))
        )
    if name in member.system.volumes:
        return LifecycleSteps(restrict if SetupPart.BASE in member.pending_parts else ())
    pool = _expected_pool(facts)
    disks = tuple(brick_filesystems(facts))
    bricks = tuple(brick_on_disk(disk, name, pool) for group in arrange_disks(disks, REPLICA_COUNT) for disk in group)
    if not bricks:
        text = _("Volume {volume} needs a disk on each of three machines.").format(volume=name)
        raise InvalidInput(text, field="volume", hint=_("Add disks, or leave out the first volume."))
    spec = VolumeSpec(name, VolumeType.REPLICATE, bricks, set_size=REPLICA_COUNT)
    plan = plan_create_volume(spec, pool, facts.description.name)
    # Cancelling keeps the volume, because its brick directories could not be used again.
    create, start = (replace(step, undo_command=None, undo_text="", undo_postconditions=()) for step in plan.steps)
    # A postcondition waits for the bricks instead of `background_task`, so that the exported script does not stop to
    # ask.
    is_up = (volume_started(name), bricks_respond(name, [brick.name for brick in bricks]))
    steps = [create, *restrict, *encrypt, replace(start, background_task="", postconditions=is_up)]
    if facts.uses_round_trips:
        first = Brick(host=bricks[0].host, path=bricks[0].path, node=bricks[0].node)
        steps.append(directory_step(name, first, create=True))
    return LifecycleSteps(tuple(steps), plan.consequences)


def _expected_pool(facts: SetupFacts) -> GlusterState:
    """Return the state that the pool will have after the probes."""
    peers = tuple(
        Peer(machine.name, (machine.storage_address,), machine.name, connected=True, state=PeerState.CONNECTED)
        for machine in facts.storage_machines
    )
    return GlusterState(peers=peers, queried_node=facts.pool_member.name)
