"""Plan how and where to move the bricks of a node that is being removed. No I/O.

Bricks are replaced one at a time, or emptied if they have no replica. Two bricks of a set never end up on the same
node. The node can leave the pool and etcd only after all of its bricks have moved.

A `RemovalPlanPart` holds steps with their consequences, or the findings that block them.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby

from nasclustergui.cluster.membership.leave.model import (
    BrickDestination,
    BrickDestinations,
    HostedBrick,
    NodeRemovalFacts,
    RemovalPlanPart,
)
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.units import format_count, format_size
from nasclustergui.machines.block_devices.model import BRICKS_FOLDER
from nasclustergui.subsystems.etcd.node_roles.model import PreflightFinding
from nasclustergui.subsystems.gluster.bricks import plans as brick_plans
from nasclustergui.subsystems.gluster.bricks.removal import assess_space, find_remove_brick_task
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.plans import create_directory_step, plan_replace
from nasclustergui.subsystems.gluster.disk_replacement.validation import require_usable_storage, required_bytes
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import started_session_error
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    PeerState,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.placement import brick_on_disk
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.snapshots.plans.lifecycle import plan_delete_all
from nasclustergui.subsystems.gluster.volumes import plans

# a directory named after the volume may already exist, left over or used by another set
DIRECTORY_SUFFIXES = ("", "-2", "-3")


def critical_finding(text: str, hint: str = "", field: str = "") -> PreflightFinding:
    return PreflightFinding(Severity.CRITICAL, text, hint, field)


def finding_from_error(error: InvalidInput, field: str = "") -> PreflightFinding:
    """Convert a planning error into a critical finding."""
    return critical_finding(str(error), error.hint, field)


def heal_plan_parts(facts: NodeRemovalFacts, cluster: str) -> Iterator[RemovalPlanPart]:
    """Yield a heal for each volume with pending entries, which may be left from an interrupted removal."""
    for volume in facts.gluster.volumes:
        can_heal = volume.type is not VolumeType.DISTRIBUTE and volume.status is VolumeStatus.STARTED
        has_pending = bool(volume.heal_pending) and not any(brick.split_brain_count for brick in volume.bricks)
        if not can_heal or not has_pending or not all(brick.online for brick in volume.bricks):
            continue
        if any(hosted.only_good_copy is not None and hosted.volume.name == volume.name for hosted in facts.bricks):
            continue  # the removal is refused because of this brick
        n = volume.heal_pending or 0
        text = ngettext("{n} entry is pending heal.", "{n} entries are pending heal.", n).format(n=format_count(n))
        consequence = Consequence(Severity.BUSY, _("{volume} is healed first").format(volume=volume.name), text)
        yield RemovalPlanPart(plans.plan_heal(volume, facts.gluster, cluster).steps, (consequence,))


def brick_plan_parts(facts: NodeRemovalFacts, selected: BrickDestinations, cluster: str) -> Iterator[RemovalPlanPart]:
    """Yield one part per brick, or one for all bricks of a distributed volume."""
    if facts.deletes_snapshots:
        volumes = {hosted.volume.name: hosted.volume for hosted in facts.bricks if hosted.volume.snapshot_count}
        yield from (_snapshot_deletion_part(facts, volume, cluster) for volume in volumes.values())
        facts = _without_snapshots(facts)
    for _name, group in groupby(facts.bricks, key=lambda hosted: hosted.volume.name):
        bricks = tuple(group)
        volume = bricks[0].volume
        if (problem := _volume_problem(facts, volume)) is not None:
            yield RemovalPlanPart(findings=(problem,))
        elif bricks[0].diagnosis.is_geo_replicating:
            yield RemovalPlanPart(findings=(finding_from_error(started_session_error(bricks[0].brick.name)),))
        elif volume.type is VolumeType.DISTRIBUTE:
            yield _migration_part(facts, volume, bricks, selected, cluster=cluster)
        else:
            yield from (_replacement_part(facts, hosted, selected.get(hosted.brick.name), cluster) for hosted in bricks)


def _snapshot_deletion_part(facts: NodeRemovalFacts, volume: Volume, cluster: str) -> RemovalPlanPart:
    assert facts.snapshots is not None
    try:
        plan = plan_delete_all(volume.name, facts.snapshots, facts.gluster, cluster)
    except InvalidInput as error:
        return RemovalPlanPart(findings=(finding_from_error(error),))
    return RemovalPlanPart(plan.steps, tuple(line for line in plan.consequences if line.severity is not Severity.OK))


def _without_snapshots(facts: NodeRemovalFacts) -> NodeRemovalFacts:
    bricks = tuple(replace(hosted, volume=replace(hosted.volume, snapshot_count=0)) for hosted in facts.bricks)
    cleared = {hosted.volume.name: hosted.volume for hosted in bricks}
    volumes = tuple(cleared.get(volume.name, volume) for volume in facts.gluster.volumes)
    return replace(facts, bricks=bricks, gluster=replace(facts.gluster, volumes=volumes))


def shared_disk_warnings(facts: NodeRemovalFacts, selected: BrickDestinations) -> Iterator[Consequence]:
    """Warn about disks that receive several bricks, because free space was checked for each brick separately."""
    disks: dict[str, list[str]] = {}
    for hosted in facts.bricks:
        destination = selected.get(hosted.brick.name)
        if destination is not None:
            disks.setdefault(f"{destination.spec.node_or_host}:{destination.spec.mount_point}", []).append(
                hosted.volume.name
            )
    for disk, volumes in disks.items():
        if len(volumes) > 1:
            title = _("{disk} receives {n} bricks: {volumes}")
            title = title.format(disk=disk, n=format_count(len(volumes)), volumes=", ".join(volumes))
            yield Consequence(
                Severity.WARN,
                title,
                _("Free space was checked for each brick separately and may not be enough for all of them."),
            )


def _volume_problem(facts: NodeRemovalFacts, volume: Volume) -> PreflightFinding | None:
    if volume.status is not VolumeStatus.STARTED:
        text = _("Volume {volume} is not started, so its brick cannot be moved.").format(volume=volume.name)
        return critical_finding(text, _("Start the volume first."))
    if volume.snapshot_count:
        text = _("Volume {volume} has snapshots that are partly stored on {node}.")
        hint = _(
            "GlusterFS does not detach a node that holds part of a snapshot. "
            "Select “Delete the snapshots”, or add --delete-snapshots."
        )
        return critical_finding(text.format(volume=volume.name, node=facts.node), hint)
    return None


def _replacement_part(
    facts: NodeRemovalFacts, hosted: HostedBrick, destination: BrickDestination | None, cluster: str
) -> RemovalPlanPart:
    name = hosted.brick.name
    if (problem := _replica_problem(facts, hosted)) is not None:
        return RemovalPlanPart(findings=(problem,))
    if destination is None:
        return RemovalPlanPart(findings=(critical_finding(*no_destination_message(hosted, facts), field=name),))
    try:
        plan = plan_replace(hosted.diagnosis, destination.spec, destination.storage, facts.gluster, cluster)
    except InvalidInput as error:
        return RemovalPlanPart(findings=(finding_from_error(error, name),))
    return RemovalPlanPart(plan.steps, plan.consequences)


def _replica_problem(facts: NodeRemovalFacts, hosted: HostedBrick) -> PreflightFinding | None:
    name = hosted.brick.name
    volume = hosted.volume
    brick_set = volume.brick_set_of(hosted.brick.name)
    split = max((brick.split_brain_count or 0 for brick in brick_set), default=0)
    if split:
        text = ngettext("{n} file of {volume} is in split-brain.", "{n} files of {volume} are in split-brain.", split)
        text = text.format(n=format_count(split), volume=volume.name)
        return critical_finding(text, _("Resolve the split-brain first, on the volume's Split-brain tab."), name)
    if hosted.only_good_copy is not None:
        return critical_finding(hosted.only_good_copy.reason, _only_copy_hint(facts, hosted), name)
    others = [brick for brick in brick_set if brick is not hosted.brick]
    down = [brick.name for brick in others if brick.online is False]
    online_after = [brick.online is True and brick is not hosted.brick for brick in brick_set]
    if hosted.brick.online and down and brick_set_access(volume, online_after) is not Access.FULL:
        text = _("Offline: {bricks}. Without {brick}, clients could not use {volume}.")
        message = text.format(bricks=", ".join(down), brick=name, volume=volume.name)
        return critical_finding(message, _("Bring the offline bricks back and wait for the heal first."), name)
    return None


def _only_copy_hint(facts: NodeRemovalFacts, hosted: HostedBrick) -> str:
    brick_set = hosted.volume.brick_set_of(hosted.brick.name)
    if len(brick_set) > 1 and all(brick.online for brick in brick_set):
        text = _("Heal {volume} first (under GlusterFS), then check again.")
    elif hosted.brick.online:
        text = _("Bring the other bricks of the set back online, wait for the heal, then remove {node}.")
    else:
        text = _(
            "Bring {node} back online and wait for the heal first. "
            "If its data is permanently lost, confirm that with “Replace failed disk…” on {volume}."
        )
    return text.format(node=facts.node, volume=hosted.volume.name)


def _migration_part(
    facts: NodeRemovalFacts, volume: Volume, bricks: Sequence[HostedBrick], selected: BrickDestinations, cluster: str
) -> RemovalPlanPart:
    """Add the selected new bricks, migrate the files, and remove the old bricks."""
    names = [hosted.brick.name for hosted in bricks]
    offline = [hosted.brick.name for hosted in bricks if not hosted.brick.online]
    if offline:
        return RemovalPlanPart(findings=(_offline_bricks_finding(facts, volume, offline),))
    try:
        if find_remove_brick_task(volume.tasks) is not None:
            return _resume_removal_part(facts, volume, names, cluster)
        destinations = [destination for name in names if (destination := selected.get(name)) is not None]
        if not destinations and needs_destination(bricks[0], facts):
            return RemovalPlanPart(
                findings=(critical_finding(*no_destination_message(bricks[0], facts), field=names[0]),)
            )
        added, extended, state = _add_bricks(facts.gluster, volume, destinations, cluster)
        removal = brick_plans.plan_remove_sets(extended, names, state, cluster)
    except InvalidInput as error:
        return RemovalPlanPart(findings=(finding_from_error(error, names[0]),))
    return RemovalPlanPart((*added, *_with_volume_prefix(volume, removal.steps)), removal.consequences)


def _offline_bricks_finding(facts: NodeRemovalFacts, volume: Volume, offline: Sequence[str]) -> PreflightFinding:
    text = _("Offline: {bricks}. {volume} has no replica of these files.")
    if facts.is_dead:
        hint = _(
            "Bring {node} back online. If it has failed permanently, its files are lost. "
            "In that case, remove the brick from {volume} without migrating its data, using “Remove bricks…” "
            "under GlusterFS (add another brick first if it is the only one), and restore the "
            "files from a backup."
        )
    else:
        hint = _("Start the offline bricks of {volume} first.")
    placeholders = {"bricks": ", ".join(offline), "volume": volume.name, "node": facts.node}
    return critical_finding(text.format(**placeholders), hint.format(**placeholders), offline[0])


def _resume_removal_part(
    facts: NodeRemovalFacts, volume: Volume, names: Sequence[str], cluster: str
) -> RemovalPlanPart:
    """Resume an interrupted brick removal, if it covers exactly this node's bricks."""
    task = find_remove_brick_task(volume.tasks)
    assert task is not None
    if sorted(task.bricks) != sorted(names):
        text = _("Other bricks of {volume} are being removed: {bricks}.")
        message = text.format(volume=volume.name, bricks=", ".join(task.bricks))
        return RemovalPlanPart(findings=(critical_finding(message, _("Commit or stop that removal first."), names[0]),))
    if task.state in (TaskState.FAILED, TaskState.STOPPED):
        plan = brick_plans.plan_retry_removal(volume, facts.gluster, cluster)
    else:
        plan = brick_plans.plan_finish_removal(volume, facts.gluster, cluster)
    return RemovalPlanPart(_with_volume_prefix(volume, plan.steps), plan.consequences)


def _with_volume_prefix(volume: Volume, steps: Sequence[Step]) -> tuple[Step, ...]:
    """Prefix each step's title with the volume, because the plan can cover several volumes."""
    text = _("{volume}: {title}")
    return tuple(replace(step, title=text.format(volume=volume.name, title=step.title)) for step in steps)


def _add_bricks(
    state: GlusterState, volume: Volume, destinations: Sequence[BrickDestination], cluster: str
) -> tuple[tuple[Step, ...], Volume, GlusterState]:
    """Return the steps that add the new bricks, and the volume and pool as they will be afterwards."""
    if not destinations:
        return (), volume, state
    specs = [destination.spec for destination in destinations]
    plan = plans.plan_add_brick(volume, specs, state, cluster, rebalance=False)
    steps = (
        *(
            create_directory_step(destination.spec.node, destination.storage, backup_path="")
            for destination in destinations
        ),
        *plan.steps,
    )
    new = tuple(
        Brick(spec.host, spec.path, node=spec.node, online=True, size=spec.size, free=spec.free) for spec in specs
    )
    extended = replace(volume, bricks=(*volume.bricks, *new))
    volumes = tuple(extended if item.name == volume.name else item for item in state.volumes)
    return steps, extended, replace(state, volumes=volumes)


def eligible_disks(disks: Iterable[Disk], node: str, state: GlusterState, drains: Iterable[str]) -> tuple[Disk, ...]:
    """Return the usable disks on other nodes that are connected to the pool and not draining."""
    excluded = {node, *drains}
    connected = {peer.node for peer in state.peers if peer.node and peer.state is PeerState.CONNECTED}
    usable = (disk for disk in disks if disk.usable and disk.mount not in ("", "/"))
    return tuple(disk for disk in usable if disk.node in connected - excluded)


def candidate_paths(disk: Disk, volume: str) -> tuple[str, ...]:
    """Return the candidate brick directories on a disk, in order of preference."""
    return tuple(f"{disk.mount.rstrip('/')}/{volume}{suffix}" for suffix in DIRECTORY_SUFFIXES)


def destinations_for(
    volume: Volume,
    brick: Brick,
    disks: Sequence[Disk],
    state: GlusterState,
    inspected_storage: Mapping[tuple[str, str], BrickStorageState],
) -> tuple[BrickDestination, ...]:
    """Return the possible destinations of a brick, best first.

    A destination needs enough space and a node without another brick of the set. Other racks, unused disks and
    disks that were prepared for bricks are preferred.
    """
    brick_set = volume.brick_set_of(brick.name)
    others = {sibling.node or sibling.host for sibling in brick_set if sibling is not brick}
    racks = {disk.rack for disk in disks if disk.node in others and disk.rack}
    by_rank = {}
    for disk in disks:
        destination = _destination_on(volume, disk, state, inspected_storage) if disk.node not in others else None
        if destination is not None and not _is_unsuitable(volume, brick, destination.storage):
            is_other = not disk.mount.startswith(f"{BRICKS_FOLDER}/")
            rank = (disk.rack in racks, bool(disk.used_by_volumes), bool(disk.warning), is_other, -disk.free, disk.key)
            by_rank[rank] = destination
    return tuple(by_rank[rank] for rank in sorted(by_rank))


def _destination_on(
    volume: Volume, disk: Disk, state: GlusterState, inspected: Mapping[tuple[str, str], BrickStorageState]
) -> BrickDestination | None:
    """Return the first unused directory on the disk as a destination."""
    for path in candidate_paths(disk, volume.name):
        storage = inspected.get((disk.node, path))
        if storage is not None and not storage.inspection_error and not storage.has_old_content:
            return BrickDestination(replace(brick_on_disk(disk, volume.name, state), path=path), storage, disk.warning)
    return None


def _is_unsuitable(volume: Volume, brick: Brick, storage: BrickStorageState) -> bool:
    try:
        require_usable_storage(storage)
    except InvalidInput:
        return True
    required = required_space(volume, brick)
    return required is not None and storage.free is not None and storage.free < required


def required_space(volume: Volume, brick: Brick) -> int | None:
    """Return the bytes that the new brick needs, or None if unknown."""
    if volume.type is not VolumeType.DISTRIBUTE:
        return required_bytes(volume, brick)
    return brick.size - brick.free if brick.size is not None and brick.free is not None else None


def suggest_destinations(facts: NodeRemovalFacts) -> dict[str, BrickDestination | None]:
    """Suggest a destination for each brick that needs one, using each disk only once if there are enough."""
    selected: dict[str, BrickDestination | None] = {}
    for hosted in facts.bricks:
        if hosted.volume.type is VolumeType.DISTRIBUTE and not needs_destination(hosted, facts):
            selected[hosted.brick.name] = None
            continue
        already_selected = [destination for destination in selected.values() if destination is not None]
        disks = [(other.spec.node_or_host, other.spec.mount_point) for other in already_selected]
        ranked = sorted(
            hosted.destinations,
            key=lambda destination: disks.count((destination.spec.node_or_host, destination.spec.mount_point)),
        )
        unused = [
            candidate for candidate in ranked if not any(candidate.key == other.key for other in already_selected)
        ]
        on_separate_nodes = [
            candidate for candidate in unused if not _shares_node_with_sibling(hosted, candidate, facts, selected)
        ]
        if on_separate_nodes:
            selected[hosted.brick.name] = on_separate_nodes[0]
    return selected


def needs_destination(hosted: HostedBrick, facts: NodeRemovalFacts) -> bool:
    """Return whether a distributed brick needs a replacement, because no other brick remains or has enough space."""
    own_bricks = {item.brick.name for item in facts.bricks}
    volume = hosted.volume
    set_indexes = [
        n for n, brick_set in enumerate(volume.brick_sets) if any(brick.name in own_bricks for brick in brick_set)
    ]
    if len(set_indexes) == len(volume.brick_sets):
        return True
    space_finding = assess_space(volume, set_indexes, facts.gluster)
    return space_finding.fits is False and not space_finding.disks_shared


def _shares_node_with_sibling(
    hosted: HostedBrick, destination: BrickDestination, facts: NodeRemovalFacts, selected: BrickDestinations
) -> bool:
    """Return whether another brick of the same set is already moving to the destination's node."""
    brick_set = hosted.volume.brick_set_of(hosted.brick.name)
    names = {brick.name for brick in brick_set}
    others = (other for name, other in selected.items() if name in names and other is not None)
    return any(other.spec.node_or_host == destination.spec.node_or_host for other in others)


def no_destination_message(hosted: HostedBrick, facts: NodeRemovalFacts) -> tuple[str, str]:
    """Return the message and the hint for a brick without a destination."""
    required = required_space(hosted.volume, hosted.brick)
    text = _("No disk on another node is suitable for {brick} of {volume}.")
    hint = _(
        "The destination must be a connected node that has no other brick of the set and is not being "
        "drained. Add a disk or a node."
    )
    if required is not None:
        hint = _(
            "The destination must be a connected node with {size} free that has no other brick of the set "
            "and is not being drained. Add a disk or a node."
        ).format(size=format_size(required))
    return text.format(brick=hosted.brick.name, volume=hosted.volume.name), hint


def assign_destinations(
    facts: NodeRemovalFacts, destinations: Sequence[BrickDestination]
) -> dict[str, BrickDestination | None]:
    """Assign the given destinations to the bricks in order, and suggest the rest.

    Raises InvalidInput if there are more destinations than bricks.
    """
    if len(destinations) > len(facts.bricks):
        text = ngettext("{node} has {n} brick.", "{node} has {n} bricks.", len(facts.bricks))
        text = text.format(node=facts.node, n=len(facts.bricks))
        raise InvalidInput(text, field="to", hint=_("Specify at most one destination per brick."))
    specified = {
        hosted.brick.name: destination for hosted, destination in zip(facts.bricks, destinations, strict=False)
    }
    return suggest_destinations(facts) | specified
