"""The effects on files when nodes or disks fail, for `Subsystem.impact`. The rules are in `safety`."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.client_health import client_effects
from nasclustergui.subsystems.gluster.full_bricks import full_brick_effects, sets_without_space
from nasclustergui.subsystems.gluster.guard.health import unknown_marks_title
from nasclustergui.subsystems.gluster.health import task_problem
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, TaskState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.options.health import is_read_only
from nasclustergui.subsystems.gluster.quorum_rules import Access, has_server_quorum_enabled, peers_needed_for_quorum
from nasclustergui.subsystems.gluster.rebalance.meter import create_rebalance_meter
from nasclustergui.subsystems.gluster.replicas.after_heal import comparison_effect
from nasclustergui.subsystems.gluster.replicas.good_copies import last_good_holders
from nasclustergui.subsystems.gluster.safety import (
    Availability,
    BrickSetImpact,
    VolumeImpact,
    node_loss_impact,
    tolerated_failures,
    up_to_date_bricks,
)
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_advice


def failure_effects(state: GlusterState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield the effects on the volumes that the scenario touches. Other volumes are ignored."""
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    loses_peer = any(peer.connected and peer.name in scenario.failed_nodes for peer in state.peers)
    affected = [
        volume
        for volume in started
        if _is_affected(volume, volume.bricks, scenario) or (loses_peer and has_server_quorum_enabled(volume))
    ]
    if not affected:
        return
    yield from _unread_status_effects(state)
    yield from _lone_peer_effects(state, scenario)
    remaining_state = replace(state, volumes=tuple(_without_disks(volume, scenario) for volume in affected))
    available: list[str] = []
    without_redundancy: dict[str, frozenset[str]] = {}
    for volume, volume_impact in zip(
        affected, node_loss_impact(remaining_state, scenario.offline_nodes).volumes, strict=True
    ):
        effects = [
            *_unknown_state_effects(volume, state, scenario),
            *_access_effects(volume, volume_impact, state, scenario),
            *_task_effects(volume, scenario),
        ]
        effects += client_effects(_without_disks(volume, scenario), state, scenario)
        effects += full_brick_effects(volume, scenario)
        effects += _corruption_effects(volume, scenario)
        effects += _difference_effects(volume, scenario)
        leaving = [brick for brick in volume.bricks if _goes_offline(brick, scenario)]
        effects += filter(None, [comparison_effect(volume, leaving)])
        yield from effects
        if not any(effect.harm >= Harm.UNKNOWN for effect in effects):
            available.append(volume.name)
            if needed := _indispensable_nodes(volume, state, scenario):
                without_redundancy[volume.name] = needed
    if available:
        title = ngettext(
            "{volumes} would remain readable and writable",
            "{volumes} would remain readable and writable",
            len(available),
        )
        if any(_refuses_writes(volume) for volume in affected if volume.name in available):
            title = ngettext("{volumes} would keep its quorum", "{volumes} would keep their quorum", len(available))
        text = (
            _("During the outage, {volumes} could not tolerate another node failure.").format(
                volumes=summarize_names(without_redundancy)
            )
            if without_redundancy
            else ""
        )
        harm = Harm.REDUCED_REDUNDANCY if without_redundancy else Harm.NONE
        needed = frozenset[str]().union(*without_redundancy.values())
        yield FailureEffect(harm, title.format(volumes=summarize_names(available)), text, surviving_nodes=needed)


def _refuses_writes(volume: Volume) -> bool:
    quota = volume.quota
    return bool(
        sets_without_space(volume) or quota.reached_limits or quota.nodes_without_daemon or is_read_only(volume)
    )


def _corruption_effects(volume: Volume, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield an effect if a set would have to rely on bricks that hold corrupted copies."""
    if volume.scrub.corrupted_count == volume.scrub.unreadable_count:
        return
    needed: list[str] = []
    for brick_set in volume.brick_sets:
        data_bricks = [brick for brick in brick_set if brick.online is not False and not brick.arbiter]
        remaining = [brick.name for brick in data_bricks if not _is_lost(brick, scenario)]
        corrupted = [name for name in remaining if name in volume.scrub.bricks]
        if len(remaining) < len(data_bricks) and len(remaining) - len(corrupted) < volume.data_bricks_per_set:
            needed += corrupted
    if needed:
        yield FailureEffect(
            Harm.OUTAGE,
            _("Corrupted files of {volume} may have no good copy left").format(volume=volume.name),
            _("The scrubber has found corrupted copies on {bricks}.").format(bricks=summarize_names(needed)),
            _("Heal the files from their good copies."),
        )


def _difference_effects(volume: Volume, scenario: FailureScenario) -> Iterator[FailureEffect]:
    if not volume.verification.difference_count:
        return
    if needed := last_good_holders(volume, [brick.name for brick in volume.bricks if _is_lost(brick, scenario)]):
        yield FailureEffect(
            Harm.OUTAGE,
            _("Corrupted files of {volume} may have no good copy left").format(volume=volume.name),
            _("The bricks differ, and the right copies may be only on {brick}.").format(
                brick=summarize_names(sorted(needed))
            ),
            _("Repair the differences first."),
        )


def _is_lost(brick: Brick, scenario: FailureScenario) -> bool:
    return brick.node_or_host in scenario.failed_nodes or _is_on_lost_disk(brick, scenario)


def _goes_offline(brick: Brick, scenario: FailureScenario) -> bool:
    """Return whether the scenario takes the brick offline. Rebooting a node does not affect already offline bricks."""
    return _is_on_lost_disk(brick, scenario) or (
        brick.online is not False and brick.node_or_host in scenario.failed_nodes
    )


def _is_affected(volume: Volume, bricks: Iterable[Brick], scenario: FailureScenario) -> bool:
    """Return whether the scenario takes one of these bricks, or the volume's thin arbiter, offline."""
    return _loses_thin_arbiter(volume, scenario) or any(_goes_offline(brick, scenario) for brick in bricks)


def _loses_thin_arbiter(volume: Volume, scenario: FailureScenario) -> bool:
    return volume.thin_arbiter_node in scenario.failed_nodes and volume.thin_arbiter_online is not False


def _is_on_lost_disk(brick: Brick, scenario: FailureScenario) -> bool:
    return bool(scenario.failed_disks) and (brick.node_or_host, brick.device) in scenario.failed_disks


def _without_disks(volume: Volume, scenario: FailureScenario) -> Volume:
    if not scenario.failed_disks:
        return volume
    return replace(
        volume,
        bricks=tuple(
            replace(brick, online=brick.online and not _is_on_lost_disk(brick, scenario)) for brick in volume.bricks
        ),
    )


# ---- Unknown state


def _unread_status_effects(state: GlusterState) -> Iterator[FailureEffect]:
    if state.status_error or not state.status_read_at:
        title = _("The brick status is unknown")
        yield FailureEffect(
            Harm.UNKNOWN, title, state.status_error, state.status_hint, temporary=not state.blocking_nodes
        )


def _unknown_state_effects(volume: Volume, state: GlusterState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield an effect for each status or heal backlog that is unknown in the affected sets.

    Bricks that fail in the scenario count too. Otherwise, adding a failure could hide an unknown and so improve the
    result.
    """
    touched = [
        brick for brick_set in volume.brick_sets if _is_affected(volume, brick_set, scenario) for brick in brick_set
    ]
    if unknown := [brick for brick in touched if brick.online is None]:
        title = ngettext(
            "The status of brick {bricks} is unknown", "The status of bricks {bricks} is unknown", len(unknown)
        )
        status_pending = all(brick.status_pending for brick in unknown)
        yield FailureEffect(
            Harm.UNKNOWN, title.format(bricks=summarize_names([b.name for b in unknown])), temporary=status_pending
        )
    for node, guard in state.guards.items():
        if guard.read_error and any(brick.node == node and brick.online for brick in touched):
            yield FailureEffect(Harm.UNKNOWN, unknown_marks_title(node), guard.read_error, temporary=True)
    uncounted = [brick for brick in touched if brick.online and brick.heal_pending is None]
    if volume.type is not VolumeType.DISTRIBUTE and uncounted:
        title = _("The heal backlog of {volume} is unknown")
        reason = state.heal_errors.get(volume.name, "")
        yield FailureEffect(Harm.UNKNOWN, title.format(volume=volume.name), reason, temporary=not reason)
    if volume.thin_arbiter and volume.thin_arbiter_online is None and touched:
        title = _("The status of the thin arbiter of {volume} is unknown").format(volume=volume.name)
        advice = _("Check whether glusterfsd is running on {nodes}.").format(
            nodes=volume.thin_arbiter.partition(":")[0]
        )
        yield FailureEffect(Harm.UNKNOWN, title, _("Without the thin arbiter, both replicas must be online."), advice)


# ---- Known effects


def _lone_peer_effects(state: GlusterState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Warn if no other peer is connected, because a node that boots alone does not start its bricks."""
    others = [peer for peer in state.peers if peer.name not in scenario.failed_nodes]
    if others and not any(peer.connected and peer.node not in scenario.already_unreachable_nodes for peer in others):
        title = _("No other peer is connected")
        advice = _("Bring another node back online first.")
        text = _("A node that boots while all other peers are offline does not start its bricks.")
        yield FailureEffect(Harm.OUTAGE, title, text, advice)


def _access_effects(
    volume: Volume, volume_impact: VolumeImpact, state: GlusterState, scenario: FailureScenario
) -> Iterator[FailureEffect]:
    """Yield the effect for files that become inaccessible or lose their only up-to-date replicas."""
    sets = [
        (set_impact, brick_set)
        for set_impact, brick_set in zip(volume_impact.sets, volume.brick_sets, strict=True)
        if volume_impact.server_quorum_lost or _is_affected(volume, brick_set, scenario)
    ]
    unavailable = [(set_impact, brick_set) for set_impact, brick_set in sets if set_impact.access is not Access.FULL]
    last_good_bricks = tuple(
        brick.name for _set_impact, brick_set in sets for brick in _last_good_bricks(volume, brick_set, scenario)
    )
    harm = Harm.DATA_LOSS if last_good_bricks and scenario.failed_disks else Harm.OUTAGE
    if unavailable:
        titles = {
            Availability.READ: _("The files of {volume} would be read-only"),
            Availability.PARTIAL: _("Some files of {volume} would be inaccessible"),
            Availability.NONE: _("All files of {volume} would be inaccessible"),
        }
        text, advice = (
            _explain_server_quorum_loss(volume, state, scenario)
            if volume_impact.server_quorum_lost
            else _explain_set_loss(volume, *unavailable[0], scenario)
        )
        related_nodes = _other_nodes((brick_set for _set_impact, brick_set in unavailable), scenario)
        yield FailureEffect(
            harm,
            titles[volume_impact.availability].format(volume=volume.name),
            text,
            advice,
            last_good_bricks=last_good_bricks,
            surviving_nodes=related_nodes,
        )
        return
    unhealed = [
        (set_impact, brick_set) for set_impact, brick_set in sets if set_impact.unhealed_file_access < set_impact.access
    ]
    if unhealed:
        related_nodes = _other_nodes((brick_set for _set_impact, brick_set in unhealed), scenario)
        yield replace(
            _suspicion_effect(volume, unhealed, scenario) or _pending_heal_effect(volume, unhealed),
            harm=harm,
            last_good_bricks=last_good_bricks,
            surviving_nodes=related_nodes,
        )


def _suspicion_effect(
    volume: Volume, sets: Collection[tuple[BrickSetImpact, tuple[Brick, ...]]], scenario: FailureScenario
) -> FailureEffect | None:
    bricks = (brick for _set_impact, brick_set in sets for brick in brick_set)
    suspects = [brick.name for brick in bricks if brick.suspicion and not _is_lost(brick, scenario)]
    if not suspects:
        return None
    return FailureEffect(
        Harm.OUTAGE,
        _("{volume} would depend on suspect bricks").format(volume=volume.name),
        _("Writes may have been lost on {bricks}.").format(bricks=summarize_names(suspects)),
        _("Verify and repair the volume first."),
    )


def _pending_heal_effect(volume: Volume, sets: Collection[tuple[BrickSetImpact, tuple[Brick, ...]]]) -> FailureEffect:
    """Describe files pending heal that would be left with no good replica, or too few for quorum."""
    bricks = [brick for _set_impact, brick_set in sets for brick in brick_set]
    pending = sum(set_impact.heal_pending or 0 for set_impact, _group in sets)
    if down := [brick.name for brick in bricks if brick.online is False]:
        advice = _("Bring {nodes} back online first.").format(nodes=summarize_names(down))
    elif any(brick.split_brain_count for brick in bricks):
        advice = _("Resolve the split-brain of {volume} first.").format(volume=volume.name)
    else:
        advice = heal_daemon_advice(volume, bricks)
    title = ngettext("{n} file of {volume} is pending heal", "{n} files of {volume} are pending heal", pending)
    text = _("Without the replicas that would go offline, clients would get errors for some of these files.")
    seconds_left = None if advice else volume.heal_seconds_left
    return FailureEffect(
        harm=Harm.OUTAGE,
        title=title.format(n=format_count(pending), volume=volume.name),
        text=text,
        advice=advice,
        temporary=not advice,
        seconds_left_range=seconds_left,
    )


def _last_good_bricks(volume: Volume, brick_set: tuple[Brick, ...], scenario: FailureScenario) -> list[Brick]:
    """Return the good bricks that fail in the scenario, if too few good ones would remain in their set."""
    up_to_date = up_to_date_bricks(volume, brick_set)
    has_good_data = [
        good and not (brick.arbiter or brick.suspicion) for good, brick in zip(up_to_date, brick_set, strict=True)
    ]
    remaining = sum(
        good and not _is_lost(brick, scenario) for good, brick in zip(has_good_data, brick_set, strict=True)
    )
    if remaining >= volume.data_bricks_per_set:
        return []
    return [brick for good, brick in zip(has_good_data, brick_set, strict=True) if good and _is_lost(brick, scenario)]


def _explain_server_quorum_loss(volume: Volume, state: GlusterState, scenario: FailureScenario) -> tuple[str, str]:
    names = [peer.name for peer in state.peers]
    offline = [
        name
        for name, peer in zip(names, state.peers, strict=True)
        if not peer.connected or name in scenario.already_unreachable_nodes
    ]
    connected = len({*names} - {*offline} - scenario.failed_nodes)
    needed = peers_needed_for_quorum(len(names), volume.options)
    text = _("Server quorum: {connected} of {total} peers would be connected, but {needed} are required.")
    advice = _("Bring {nodes} back online first.").format(
        nodes=summarize_names([n for n in offline if n not in scenario.failed_nodes])
    )
    are_others_offline = bool(set(offline) - scenario.failed_nodes)
    return text.format(connected=connected, total=len(names), needed=needed), advice if are_others_offline else ""


def _explain_set_loss(
    volume: Volume, set_impact: BrickSetImpact, brick_set: tuple[Brick, ...], scenario: FailureScenario
) -> tuple[str, str]:
    """Return why a set would become unavailable, and what would prevent it."""
    if volume.type is VolumeType.DISTRIBUTE:
        text = _(
            "No other brick has these files. They would disappear from directory listings without an error, so "
            "stop backups and mirroring jobs first."
        )
        return text, _("Move the affected bricks to another node first.")
    text = _("Only {up} of {total} bricks in set {number} would be online, which is not enough.")
    text = text.format(number=set_impact.number, up=set_impact.up_count, total=set_impact.brick_count)
    if volume.thin_arbiter_online is False:
        host = volume.thin_arbiter.partition(":")[0]
        reason = _("The thin arbiter is not responding.")
        advice = _("Check whether glusterfsd is running on {nodes}.")
        return join_sentences(text, reason), advice.format(nodes=host)
    if faults := [brick.disk_fault for brick in brick_set if brick.disk_fault and not _is_lost(brick, scenario)]:
        return join_sentences(text, faults[0].description), _("First repair or replace that disk.")
    if hung := [brick.name for brick in brick_set if brick.hung and not _is_lost(brick, scenario)]:
        reason = ngettext("{bricks} is not responding.", "{bricks} are not responding.", len(hung)).format(
            bricks=summarize_names(hung)
        )
        return join_sentences(text, reason), _("First restart the hung bricks by starting the volume's offline bricks.")
    if down := [
        brick.name
        for brick in brick_set
        if not _is_lost(brick, scenario)
        and (brick.online is False or brick.node_or_host in scenario.already_unreachable_nodes)
    ]:
        return text, _("Bring {nodes} back online first.").format(nodes=summarize_names(down))
    return text, _("Place each brick of a set on a different node, or increase the replica count.")


def _task_effects(volume: Volume, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield an effect for each running data migration that the scenario would interrupt."""
    if not any(_is_lost(brick, scenario) for brick in volume.bricks):
        return
    for task in volume.tasks:
        if task.state is TaskState.RUNNING and (problem := task_problem(volume, task)) is not None:
            text = _("The operation would be interrupted.")
            seconds_left = create_rebalance_meter(volume, task).add(timestamp=0.0, task=task).seconds_left_range
            yield FailureEffect(Harm.DEGRADED, problem.title, text, temporary=True, seconds_left_range=seconds_left)


def _other_nodes(groups: Iterable[Collection[Brick]], scenario: FailureScenario) -> frozenset[str]:
    """Return the other nodes that have online bricks in these sets."""
    online = (
        brick
        for brick_set in groups
        for brick in brick_set
        if brick.online is not False and not _is_lost(brick, scenario)
    )
    return frozenset(brick.node_or_host for brick in online) - scenario.already_unreachable_nodes


def _indispensable_nodes(volume: Volume, state: GlusterState, scenario: FailureScenario) -> frozenset[str]:
    """Return the nodes that must not fail in addition to those in the scenario."""
    bricks = tuple(replace(brick, online=brick.online and not _is_lost(brick, scenario)) for brick in volume.bricks)
    peers = [
        replace(peer, connected=peer.connected and peer.node not in scenario.offline_nodes) for peer in state.peers
    ]
    degraded = replace(volume, bricks=bricks)
    if _loses_thin_arbiter(volume, scenario):
        degraded = replace(degraded, thin_arbiter_online=False)
    sets = [index for index, brick_set in enumerate(volume.brick_sets) if _is_affected(volume, brick_set, scenario)]
    return _other_nodes(
        (volume.brick_sets[index] for index in sets if not tolerated_failures(degraded, index, peers)), scenario
    )
