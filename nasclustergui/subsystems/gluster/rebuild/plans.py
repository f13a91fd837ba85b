"""The steps that return a peer and its bricks to the pool. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.block_devices.remount import LVM_PACKAGES, activate_lvm_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import GLUSTERFS, ServiceNodes
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, rebuild_obstacle
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.checks import VolumeStarted
from nasclustergui.subsystems.gluster.client_access import admit_node_steps, peer_hosts, revoke_node_steps
from nasclustergui.subsystems.gluster.disk_replacement.plans import healing_steps
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import started_session_error
from nasclustergui.subsystems.gluster.guard.trust import suspect_source_consequences
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, PeerState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, require_no_task, require_started
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import has_bricks
from nasclustergui.subsystems.gluster.quota.safeguards import (
    quota_daemon_consequences,
    restart_quota_daemon_steps,
    unblock_heals_steps,
)
from nasclustergui.subsystems.gluster.rebuild.checks import BrickIsCurrent
from nasclustergui.subsystems.gluster.rebuild.disks import BrickPlacement, disk_steps, place_bricks
from nasclustergui.subsystems.gluster.rebuild.heal_sources import can_heal, require_heal_sources
from nasclustergui.subsystems.gluster.rebuild.model import BrickSlot, PeerRebuildFacts
from nasclustergui.subsystems.gluster.rebuild.peer_steps import (
    detach_steps,
    joining_steps,
    new_peer_host,
    restart_steps,
)
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_advice, heal_daemon_option, is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import schedule_update_steps
from nasclustergui.subsystems.gluster.tls.model import SECURE_ACCESS_FILE, is_encrypted

_ADOPTION_LOCK = "/run/nascluster-bricks.lock"


def peer_rebuild_steps(facts: PeerRebuildFacts) -> RebuildSteps:
    """Return what is missing. Raises InvalidInput if that could not be finished, or would endanger data."""
    _require_suitable_machine(facts)
    _require_matching_configuration(facts)
    placements = place_bricks(facts)
    if facts.search.inactive_lvm and not all(placement.was_found for placement in placements):
        activate = activate_lvm_step(facts.node, facts.search.inactive_lvm)
        return RebuildSteps(packages=LVM_PACKAGES, steps=(activate,), is_preliminary=True)
    changed = [item for item in placements if item.starts_empty or _new_name(facts, item.slot) != item.slot.brick.name]
    for placement in changed:
        _require_replaceable(facts, placement)
    disks = disk_steps(facts, placements)
    joining = tuple(joining_steps(facts))
    guard = boot_guard_steps(facts.node) if joining else ()
    # The disks come first, so that glusterd never starts a brick that is outdated.
    steps = [*disks.steps, *_comparison_steps(facts, placements), *guard, *joining]
    if not facts.target.is_replacement and (changed or (joining and _can_restart_bricks(facts))):
        steps += restart_steps(facts)
    commits = [_commit_step(facts, item) for item in changed]
    steps += _with_allow_list_steps(facts, commits) if facts.target.is_replacement else commits
    consequences = [*disks.consequences, *_consequences(facts, placements)]
    if changed:  # The last commit decides whether the quota daemon runs.
        steps += restart_quota_daemon_steps(changed[-1].slot.volume, facts.state, facts.command_node)
        consequences += quota_daemon_consequences(changed[-1].slot.volume, facts.state)
    steps += detach_steps(facts)
    if not steps and not _has_offline_brick(facts):
        return RebuildSteps()
    return replace(
        disks,
        stage=RebuildStage.STORAGE,
        packages=(*GLUSTERFS.packages, "xfsprogs", *disks.packages),
        services=(ServiceNodes(GLUSTERFS, (facts.node, *facts.members)),),
        steps=(*steps, *_schedule_steps(facts), *_heal_steps(facts, placements)),
        consequences=tuple(consequences),
        left_out=tuple(_left_out(facts)),
    )


def _has_offline_brick(facts: PeerRebuildFacts) -> bool:
    return any(slot.volume.status is VolumeStatus.STARTED and slot.brick.online is False for slot in facts.slots)


def _require_suitable_machine(facts: PeerRebuildFacts) -> None:
    machine = facts.machine
    state = facts.state
    has_other_peers = machine.peers and machine.peers.keys().isdisjoint(peer.uuid for peer in state.peers)
    is_peer = any(peer.uuid == machine.uuid for peer in state.peers)
    if not is_peer and (has_other_peers or machine.volume_ids - {volume.uuid for volume in state.volumes}):
        text = _("glusterd on {node} has the peers or volumes of another cluster.").format(node=facts.node)
        raise InvalidInput(text, hint=_("Check the address. If the machine has left that cluster, reinstall it."))
    if facts.target.is_replacement and facts.former:
        if facts.former.state is PeerState.CONNECTED or facts.former.uuid == machine.uuid:
            hint = _("Switch it off if it is to be replaced. If it was reinstalled, rebuild it instead.")
            raise InvalidInput(_("{node} still responds.").format(node=facts.target.former.name), hint=hint)
        known = (facts.former.uuid, machine.uuid)
        if absent := [peer.name for peer in state.peers if peer.uuid not in known and not peer.connected]:
            text = _("All other nodes must learn of the new machine, but these do not respond: {nodes}.")
            raise InvalidInput(text.format(nodes=", ".join(absent)), hint=_("Start or rebuild them first."))
    tls_files = facts.members[facts.command_node].tls_files
    # With that file, the machine gets a certificate from `new_node_steps`.
    has_manual_tls = SECURE_ACCESS_FILE not in tls_files and any(is_encrypted(each.options) for each in state.volumes)
    if has_manual_tls and (missing := sorted(tls_files - machine.tls_files)):
        text = _("GlusterFS uses TLS, but {node} lacks {files}.").format(node=facts.node, files=", ".join(missing))
        raise InvalidInput(text, hint=_("Set up its certificate as on the other nodes, then try again."))
    for slot in facts.slots:
        if "/run/gluster/snaps/" in slot.brick.path and not facts.is_filled(slot):
            text = _("{brick} was restored from a snapshot, so it cannot be mounted again automatically.")
            raise InvalidInput(
                text.format(brick=slot.brick.name), hint=_("Replace it with a brick on another node first.")
            )


def _require_matching_configuration(facts: PeerRebuildFacts) -> None:
    """Refuse a peer that is rejected although it knows all others. The rebuild would keep its differing volumes."""
    machine = facts.machine
    peers = facts.state.peers
    is_rejected = any(peer.uuid == machine.uuid and peer.state is PeerState.REJECTED for peer in peers)
    knows_all_peers = all(peer.uuid in (machine.uuid, *machine.peers) for peer in peers)
    if is_rejected and knows_all_peers and machine.uuid == facts.uuid and machine.is_running and machine.volume_ids:
        text = _("The pool rejects {node}, because its configuration differs from that of the other peers.")
        hint = _("Repair the peer first: nasclustergui gluster peer repair {node}")
        raise InvalidInput(text.format(node=facts.node), hint=hint.format(node=facts.node))


def _require_replaceable(facts: PeerRebuildFacts, placement: BrickPlacement) -> None:
    """Raise InvalidInput unless GlusterFS can reset or replace the brick, and heal it from the rest of its set."""
    slot = placement.slot
    volume = slot.volume
    names = {"brick": slot.brick.name, "volume": volume.name, "node": facts.node}
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("Volume {volume} has no redundancy, so GlusterFS cannot replace its bricks.")
        hint = _(
            "To keep the files of {brick}, put its disk into a machine with the node's name and address, and rebuild "
            "that. If the disk is lost, remove the brick from the volume by force."
        )
        raise InvalidInput(text.format(**names), hint=hint.format(**names))
    require_started(volume)
    require_no_task(volume)
    require_heal_sources(facts, slot)
    if any(brick.host_uuid == facts.machine.uuid for brick in slot.partners) and not facts.target.is_resumed:
        text = _("{node} already has a brick in the set of {brick}.")
        raise InvalidInput(text.format(**names), hint=_("Use a new machine."))
    if volume.snapshot_count:
        text = _("The snapshots of {volume} depend on the former {brick}.")
        raise InvalidInput(text.format(**names), hint=_("Copy what you need from them, and delete them."))
    if volume.is_geo_replicated and facts.members[facts.command_node].is_geo_replicating:
        raise started_session_error(names["brick"])


def _can_restart_bricks(facts: PeerRebuildFacts) -> bool:
    """Return whether the machine has bricks, and no set depends on one that an earlier run has started."""
    return bool(facts.slots) and all(can_heal(facts, slot) or not slot.brick.online for slot in facts.slots)


def _new_name(facts: PeerRebuildFacts, slot: BrickSlot) -> str:
    if facts.target.is_replacement and slot.brick.host_uuid != facts.machine.uuid:
        return f"{new_peer_host(facts)}:{slot.brick.path}"
    return slot.brick.name


def _comparison_steps(facts: PeerRebuildFacts, placements: Sequence[BrickPlacement]) -> Iterator[Step]:
    """Compare the bricks that this plan mounts. Their last changes are visible only then."""
    for slot in (item.slot for item in placements if not item.starts_empty):
        if slot.brick.path not in facts.in_place and (is_current := BrickIsCurrent.for_slot(facts, slot)):
            yield gluster_step(
                _("Compare {brick} with its replicas").format(brick=_new_name(facts, slot)),
                facts.command_node,
                commands.volume_info(slot.volume.name),
                preconditions=[is_current],
                undo_text=_("Read-only"),
                export_success_marker="",
            )


def _with_allow_list_steps(facts: PeerRebuildFacts, commits: Sequence[Step]) -> Iterator[Step]:
    """Put the machine in the former node's place in auth.allow. replace-brick needs all peers to be listed."""
    target = facts.target
    machine_hosts = (*target.machine.addresses, new_peer_host(facts))
    former_hosts = {*target.former.addresses, *(facts.former.hostnames if facts.former else ())}
    admitted = (*machine_hosts, *peer_hosts(facts.state))
    yield from admit_node_steps(facts.state, admitted)
    yield from commits
    yield from revoke_node_steps(facts.state, former_hosts.difference(machine_hosts), admitted)


def _commit_step(facts: PeerRebuildFacts, placement: BrickPlacement) -> Step:
    """Return the step with which GlusterFS marks the directory as the target of the heal, and then starts it."""
    slot = placement.slot
    volume = slot.volume.name
    old = slot.brick.name
    new = _new_name(facts, slot)
    verb = "reset-brick" if new == old else "replace-brick"
    title = _("Commit the reset of {brick}") if new == old else _("Replace {brick} with {new}")
    step = gluster_step(
        title.format(brick=old, new=new),
        facts.command_node,
        gluster_change_command("volume", verb, volume, old, new, "commit", "force"),
        preconditions=[VolumeStarted(volume)],
        undo_text=_("Cannot be undone"),
        risk=Risk.CAUTION,
    )
    if not placement.starts_empty and slot.volume.type in REPLICATED_TYPES:
        option = slot.volume.options.get(heal_daemon_option(slot.volume), "")
        adopt = shell(load_compact_script("gluster", "adopt_moved_brick.sh"), volume, old, new, slot.brick.path, option)
        # Detached, so that the self-heal daemon is switched on again even if the connection is lost.
        command = shell(load_compact_script("packages", "detach.sh"), _ADOPTION_LOCK, *adopt.argv, timeout=900.0)
        step = replace(step, node=facts.node, command=command, export_success_marker="")
    return step.with_postconditions(has_bricks(volume, [new]))


def _schedule_steps(facts: PeerRebuildFacts) -> Iterator[Step]:
    """Install the snapshot schedules. Each names the peers that take turns, so a replacement changes all copies."""
    replaced = facts.former.uuid if facts.former else ""
    for status in facts.schedules:
        if status.schedule is None or facts.state.volume(status.volume) is None:
            continue
        peers = {peer.uuid for peer in facts.state.peers if peer.uuid != replaced}
        uuids = {facts.uuid, *peers.intersection(status.node_schedules[0].peer_uuids)}
        yield from schedule_update_steps(status, uuids, new_nodes=[facts.node])


def _heal_steps(facts: PeerRebuildFacts, placements: Sequence[BrickPlacement]) -> Iterator[Step]:
    """Start all bricks, then heal and verify each. The backlog is enough only for a replica that was found intact."""
    intact = {item.slot.brick.name for item in placements if not item.starts_empty}
    heals: list[Step] = []
    for slot in facts.slots:
        volume = slot.volume
        if volume.status is not VolumeStatus.STARTED:
            continue
        if slot.partners and is_heal_daemon_disabled(volume):
            text = _("The heal of {brick} cannot be verified.").format(brick=slot.brick.name)
            raise InvalidInput(text, hint=heal_daemon_advice(volume, bricks=()))
        is_full = slot.brick.name not in intact or volume.type is VolumeType.DISPERSE
        start, *heal = healing_steps(volume, facts.command_node, _new_name(facts, slot), full=is_full)
        yield start
        if slot.partners and can_heal(facts, slot):
            heals += heal
    for volume in {slot.volume.name: slot.volume for slot in facts.slots}.values():
        yield from unblock_heals_steps(volume, facts.state, facts.command_node)
    yield from heals


def _consequences(facts: PeerRebuildFacts, placements: Sequence[BrickPlacement]) -> Iterator[Consequence]:
    for placement in placements:
        name = _new_name(facts, placement.slot)
        if placement.is_outdated:
            title = _("The copy of {brick} on the disk is outdated").format(brick=name)
            text = _("It is renamed, and the brick is filled from the rest of its set. The disk needs space for both.")
            yield Consequence(Severity.WARN, title, text)
        elif placement.starts_empty:
            title = _("{brick} starts empty, and is filled from the rest of its set").format(brick=name)
            yield Consequence(Severity.BUSY, title, _("Clients keep working; brick and network load is higher."))
        else:
            disk = placement.filesystem.device if placement.filesystem else placement.mount_point
            title = _("{brick} was found on {disk}").format(brick=name, disk=disk)
            text = _("The brick starts with its existing data, and the changes it missed are healed")
            yield Consequence(Severity.OK, title, f"{text}.")
    yield from suspect_source_consequences(brick for item in placements for brick in item.slot.partners)


def _left_out(facts: PeerRebuildFacts) -> Iterator[Problem]:
    for slot in facts.slots:
        if slot.volume.status is VolumeStatus.STARTED and not can_heal(facts, slot):
            title = _("The heal of {brick} cannot be verified.").format(brick=_new_name(facts, slot))
            yield rebuild_obstacle(
                "gluster", title, _("Bring the other bricks of its set online, and heal the volume.")
            )
    for name in dict.fromkeys(slot.volume.name for slot in facts.slots if slot.volume.is_geo_replicated):
        title = _("The node lacks the keys and sessions for the geo-replication of {volume}.").format(volume=name)
        yield rebuild_obstacle("gluster", title, _("Create the sessions again, by force."))
