"""The plans that verify and repair the copies, and pause, resume or limit a resync. They raise InvalidInput."""

from contextlib import suppress
from dataclasses import replace
from itertools import product

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size, parse_size
from nasclustergui.subsystems.drbd import commands, guards
from nasclustergui.subsystems.drbd.checks.postconditions import IsConnected, ReceivesData, VerificationStopped
from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Replication, Resource
from nasclustergui.subsystems.drbd.option_steps import DrbdOption, set_option_steps
from nasclustergui.subsystems.drbd.quorum.forecast import resync_change
from nasclustergui.subsystems.drbd.quorum.guards import check_quorum
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, resource_plan, with_resync_wait, with_undo

DEFAULT_VERIFY_ALGORITHM = "crc32c"
_VERIFY_ALGORITHM = DrbdOption("net", "verify-alg")
_MIN_RATE_KIB = 250
_MAX_RATE_KIB = 4 << 20


@rebuildable_from_fresh_state
def plan_verify(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to start an online verification from `node`, or from the first node if it is empty."""
    resource = state.resource(name)
    if resource.is_verifying:
        raise AlreadyInEffect(_("{resource} is being verified.").format(resource=name))
    replicas = guards.require_synced_replicas(resource)
    source = _require_copy(resource, node or replicas[0].node)
    algorithms = [_VERIFY_ALGORITHM.value_on(replica) for replica in replicas]
    steps: list[Step] = []
    if not all(algorithms):
        algorithm = next(filter(None, algorithms), DEFAULT_VERIFY_ALGORITHM)
        steps += set_option_steps(state, resource, _VERIFY_ALGORITHM, algorithm)
    title = _("Start verifying {resource}").format(resource=name)
    on_source = ReplicaSteps(resource, source.node)
    peers = [source.peer(other.node) for other in replicas if other is not source]
    is_version_9 = state.node(source.node).is_version_9
    for volume, peer in product(source.volumes, peers):
        # Without --start, DRBD resumes where an interrupted verification stopped.
        command = commands.verify(resource, volume, "--start=0", peer=peer, is_version_9=is_version_9)
        detail = f"{volume.device}, {peer.node}" if len(peers) > 1 else volume.device
        step_title = f"{title} ({detail})" if len(source.volumes) > 1 or len(peers) > 1 else title
        step = on_source.build_step(step_title, command, on_source.expect(IsConnected, peer_count=1))
        steps.append(
            replace(step, unverified_reason=_("The verification runs in the background, and its result comes later."))
        )
    notice = Consequence(
        Severity.INFO,
        _("Each node reads {size}, which slows down other I/O").format(size=format_size(resource.size)),
        _("Blocks that differ are reported as out of sync, and are not changed."),
    )
    undo = _("Stop the verification.")
    return resource_plan(
        resource, cluster, title=title, steps=steps, consequences=[notice], undo_text=undo, icon="scan-search"
    )


@rebuildable_from_fresh_state
def plan_stop_verify(state: DrbdState, name: str, cluster: str) -> Plan:
    """Plan to end a verification by moving its stop sector. Unlike a reconnection, that starts no resync."""
    resource = state.resource(name)
    if not resource.is_verifying:
        raise AlreadyInEffect(_("{resource} is not being verified.").format(resource=name))
    title = _("Stop verifying {resource}").format(resource=name)
    steps = []
    for replica in resource.up_replicas:
        on_node = ReplicaSteps(resource, replica.node)
        is_version_9 = state.node(replica.node).is_version_9
        stops = [
            on_node.build_step(
                title, commands.verify(resource, volume, "--stop=0", peer=peer, is_version_9=is_version_9)
            )
            for volume, peer in product(replica.volumes, replica.peers)
            if peer.volume(volume.number).replication is Replication.VERIFY_SOURCE
        ]
        if stops:
            steps += [*stops[:-1], stops[-1].with_postconditions(on_node.expect(VerificationStopped))]
    if not steps:
        raise InvalidInput(_("The node that started the verification cannot be read."))
    notice = Consequence(
        Severity.INFO, _("The remaining blocks are not compared"), _("Differences that were found stay marked.")
    )
    undo = _("Verify the resource again.")
    return resource_plan(
        resource, cluster, title=title, steps=steps, consequences=[notice], undo_text=undo, icon="circle-stop"
    )


def _require_copy(resource: Resource, node: str) -> Replica:
    replica = resource.replica(node)
    if replica.is_diskless_client:
        raise InvalidInput(_("{node} is a diskless client.").format(node=node), field="node")
    return replica


@rebuildable_from_fresh_state
def plan_repair(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to overwrite the blocks that differ with those of `node`, or of the primary if it is empty."""
    resource = state.resource(name)
    replicas = guards.require_synced_replicas(resource)
    if not resource.out_of_sync_bytes:
        raise AlreadyInEffect(_("No blocks of {resource} are known to differ.").format(resource=name))
    guards.refuse_dual_primary(resource)
    primary = next((replica.node for replica in replicas if replica.is_primary), "")
    if not node and not primary:
        raise InvalidInput(_("No node is primary, so choose the node whose data is correct."), field="node")
    source = _require_copy(resource, node or primary)
    if primary and not source.is_primary:
        text = _("The data of the primary {node} cannot be overwritten.").format(node=primary)
        raise InvalidInput(text, hint=_("Demote the primary first."), field="node")
    targets = [
        other
        for other in replicas
        if source.peer(other.node).out_of_sync_bytes or other.peer(source.node).out_of_sync_bytes
    ]
    if not targets:
        raise InvalidInput(_("Verify the resource from {node} first.").format(node=source.node), field="node")
    quorum_warnings = check_quorum(resource, *(resync_change([target]) for target in targets))
    if state.node(source.node).is_version_9:
        steps = [_invalidate_step(resource, source, target) for target in targets]
    else:
        steps = _reconnect_steps(resource, source)
    names = {"size": format_size(resource.out_of_sync_bytes), "targets": ", ".join(target.node for target in targets)}
    warning = Consequence(
        Severity.CRITICAL,
        _("{size} on {targets} are overwritten with the data of {node}").format(node=source.node, **names),
        _("DRBD cannot tell which copy is correct. Check the disks and kernel logs of the nodes first."),
    )
    return resource_plan(
        resource,
        cluster,
        title=_("Repair {resource} from {node}").format(resource=name, node=source.node),
        steps=steps,
        consequences=[warning, *quorum_warnings],
        undo_text=_("The overwritten blocks cannot be restored."),
        icon="wrench",
    )


def _reconnect_steps(resource: Resource, source: Replica) -> list[Step]:
    """Make DRBD 8.4 copy the marked blocks. It does so on connecting, if one node has a newer data generation."""
    on_source = ReplicaSteps(resource, source.node)
    steps = [with_undo(on_source.disconnect(), on_source.connect())]
    if not source.is_primary:  # A primary starts a new generation by itself.
        title = _("Mark the data on {node} as newer").format(node=source.node)
        for volume in source.volumes:
            command = commands.drbdadm(resource, "new-current-uuid", volume=volume.number)
            steps.append(on_source.build_step(title, command, risk=Risk.DESTRUCTIVE))
    return [*steps, replace(with_resync_wait(on_source.connect()), risk=Risk.DESTRUCTIVE)]


def _invalidate_step(resource: Resource, source: Replica, target: Replica) -> Step:
    title = _("Copy the differing blocks from {node}").format(node=source.node)
    peer = target.peer(source.node)
    command = commands.drbdadm(resource, "invalidate", "--reset-bitmap=no", peer=peer)
    step = ReplicaSteps(resource, target.node).build_step(title, command, risk=Risk.DESTRUCTIVE)
    return with_resync_wait(step, source=peer)


@rebuildable_from_fresh_state
def plan_first_sync(state: DrbdState, name: str, cluster: str) -> Plan:
    """Plan to copy the volumes that have never been synchronised from the primary to its peers."""
    resource = state.resource(name)
    guards.require_known_state(resource.replicas)
    if not resource.never_synced_volumes:
        raise AlreadyInEffect(_("No volume of {resource} is waiting for its first sync.").format(resource=name))
    guards.refuse_dual_primary(resource)
    if not resource.primaries:
        text = _("{resource} has no primary.").format(resource=name)
        raise InvalidInput(text, hint=_("Force the promotion of the node whose data you want to keep."))
    source = _require_copy(resource, resource.primaries[0].node)
    for other in resource.replicas_except(source.node):
        guards.require_connected(source, other)
    on_source = ReplicaSteps(resource, source.node)
    steps = [
        on_source.build_step(
            _("Start the first sync of {resource}").format(resource=f"{name}/{number}"),
            commands.first_sync(resource, number, is_version_9=state.node(source.node).is_version_9),
            on_source.expect(ReceivesData, number),
            risk=Risk.DESTRUCTIVE,
        )
        for number in resource.never_synced_volumes
    ]
    warning = Consequence(
        Severity.CRITICAL,
        _("The peers' disks of {volumes} are overwritten with those of {node}").format(
            volumes=", ".join(f"{name}/{number}" for number in resource.never_synced_volumes), node=source.node
        ),
    )
    return resource_plan(
        resource,
        cluster,
        title=_("Start the first sync of {resource}").format(resource=name),
        steps=steps,
        consequences=[warning],
        undo_text=_("The overwritten blocks cannot be restored."),
        icon="play",
    )


def pausing_nodes(resource: Resource) -> list[str]:
    return [
        replica.node
        for replica in resource.replicas
        if any(volume.is_paused_by_user for volume in replica.peer_volumes)
    ]


@rebuildable_from_fresh_state
def plan_pause_sync(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to pause the resync on `node`, or on the first node that takes part in it."""
    resource = state.resource(name)
    if pausing_nodes(resource):
        raise AlreadyInEffect(_("The resync of {resource} is already paused.").format(resource=name))
    replicas = [guards.require_up(resource, node)] if node else resource.up_replicas
    syncing = [
        replica for replica in replicas if any(volume.replication.is_resyncing for volume in replica.peer_volumes)
    ]
    if not syncing:
        raise InvalidInput(_("The resync of {resource} is not running.").format(resource=name))
    step = ReplicaSteps(resource, syncing[0].node).pause_sync()
    return resource_plan(
        resource,
        cluster,
        title=step.title,
        steps=[step],
        consequences=[Consequence(Severity.WARN, _("The sync target stays inconsistent and cannot take over"))],
        undo_text=_("Resume the resync."),
        icon="pause",
    )


@rebuildable_from_fresh_state
def plan_resume_sync(state: DrbdState, name: str, cluster: str) -> Plan:
    """Plan to resume the resync on every node that has paused it."""
    resource = state.resource(name)
    steps = [step for node in pausing_nodes(resource) for step in ReplicaSteps(resource, node).resume_sync()]
    if not steps:
        guards.require_known_state(resource.replicas)
        raise AlreadyInEffect(_("No node has paused the resync of {resource}.").format(resource=name))
    title = _("Resume the resync of {resource}").format(resource=name)
    return resource_plan(resource, cluster, title=title, steps=steps, undo_text=_("Pause the resync."), icon="play")


def rate_option(resource: Resource) -> DrbdOption:
    """Return the option that limits a resync, which depends on whether the dynamic rate controller is on."""
    is_fixed = resource.config is not None and resource.config.option_values("disk.c-plan-ahead") == {"0"}
    return DrbdOption("disk", "resync-rate" if is_fixed else "c-max-rate")


def _parse_rate_kib(text: str) -> int:
    """Parse a rate such as "50M" or "50 MiB/s", or return 0. A plain number is in KiB/s, as in DRBD's files."""
    text = text.strip().lower().removesuffix("/s")
    with suppress(ValueError):
        return parse_size(f"{text}k" if text.isdecimal() else text) // 1024
    return 0


@rebuildable_from_fresh_state
def plan_limit_sync(state: DrbdState, name: str, rate: str, cluster: str) -> Plan:
    resource = state.resource(name)
    kib = _parse_rate_kib(rate)
    if not _MIN_RATE_KIB <= kib <= _MAX_RATE_KIB:
        raise InvalidInput(_("Enter a rate between 250K and 4G per second, such as 50M."), field="rate")
    guards.require_known_state(resource.replicas)
    option = rate_option(resource)
    names = {"resource": name, "size": format_size(kib * 1024)}
    if all(_parse_rate_kib(option.value_on(replica)) == kib for replica in resource.replicas):
        raise AlreadyInEffect(_("The resync of {resource} is already limited to {size}/s.").format(**names))
    return resource_plan(
        resource,
        cluster,
        title=_("Limit the resync of {resource} to {size}/s").format(**names),
        steps=set_option_steps(state, resource, option, f"{kib}k"),
        consequences=[Consequence(Severity.INFO, _("The limit also applies to verification, but not to new writes"))],
        undo_text=_("Set the previous limit."),
        icon="gauge",
    )
