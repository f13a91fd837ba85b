"""Add space to a GlusterFS volume: prepared disks, new sets of bricks, and a rebalance. No I/O."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from nasclustergui.cluster.storage.add_space.model import NewDisk, SpaceEstimate, add_space_title, no_disks_error
from nasclustergui.core.disks import Disk, find_mount_point
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.candidates import unused_disks
from nasclustergui.machines.block_devices.model import (
    BRICKS_FOLDER,
    THIN_USABLE_PERCENT,
    BrickDiskSpec,
    DeviceState,
    DiskSurvey,
)
from nasclustergui.machines.block_devices.plans import with_disk_preparation
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, TaskKind, TaskState, Volume
from nasclustergui.subsystems.gluster.placement import arrange_disks, brick_on_disk
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance.plans import plan_monitor_rebalance
from nasclustergui.subsystems.gluster.safety import tolerated_failures
from nasclustergui.subsystems.gluster.volumes.plans.create import plan_add_brick
from nasclustergui.subsystems.gluster.volumes.plans.lifecycle import plan_rebalance

_XFS_LOG_BYTES = 64 << 20
_XFS_FREE_FRACTION = 0.98  # A new XFS reserves the rest for its trees.
_WRITABLE_FRACTION = 0.99  # GlusterFS's storage.reserve
_UNEVEN_FRACTION = 0.1

type DiskSets = tuple[tuple[Disk, ...], ...]


@dataclass(frozen=True)
class GrowingGlusterVolume:
    """`file_systems` are the nodes' mounted disks, with the volumes that use them. `node_faults` are clauses."""

    volume: Volume
    state: GlusterState
    surveys: Mapping[str, DiskSurvey]
    file_systems: tuple[Disk, ...]
    racks: Mapping[str, str]
    node_faults: Mapping[str, str]
    cluster: str

    @property
    def name(self) -> str:
        return self.volume.name

    @property
    def can_choose_size(self) -> bool:
        return False

    @property
    def size(self) -> int:
        return self.volume.usable_bytes or 0

    @property
    def present_disks(self) -> list[NewDisk]:
        return [(brick.node, brick.size) for brick in self.volume.bricks if brick.size and not brick.arbiter]

    def candidates(self) -> tuple[Disk, ...]:
        """Include the disks that an interrupted plan has prepared, fully or partly."""
        unfinished = {(disk.node, disk.device): disk for disk in self._unfinished_disks()}
        mounts = {disk.key for disk in unfinished.values()}
        disks = [
            *(disk for disk in self.file_systems if _is_spare(disk) and disk.key not in mounts),
            *unfinished.values(),
            *(
                replace(disk, free=self._formatted_bytes(disk.size))
                for node, survey in self.surveys.items()
                for disk in unused_disks(survey, self.racks.get(node, ""))
                if (node, disk.device) not in unfinished
            ),
        ]
        return tuple(
            replace(disk, unusable_reason=self._node_fault(disk.node) or disk.unusable_reason) for disk in disks
        )

    def _unfinished_disks(self) -> Iterator[Disk]:
        for node, survey in self.surveys.items():
            for device in survey.devices:
                mount = survey.default_mount_point(device)
                if device.state is DeviceState.UNFINISHED and not _has_bricks(self.state.volumes, node, mount):
                    yield Disk(
                        node=node,
                        device=device.path,
                        mount="",
                        filesystem="",
                        size=device.size,
                        free=self._formatted_bytes(device.size),
                        rack=self.racks.get(node, ""),
                        planned_mount=mount,
                    )

    def _node_fault(self, node: str) -> str:
        is_member = any(peer.node == node for peer in self.state.peers)
        return self.node_faults.get(node, "") if is_member else _("its node does not run GlusterFS")

    def _formatted_bytes(self, size: int) -> int:
        usable = size * THIN_USABLE_PERCENT // 100 if _uses_thin_lvm(self.volume) else size
        return max(0, int((usable - _XFS_LOG_BYTES) * _XFS_FREE_FRACTION))

    def has_disk(self, node: str, name: str) -> bool:
        preparation = self.surveys[node].require_device(name).preparation
        return preparation is not None and _has_bricks([self.volume], node, preparation.mount_point)

    def estimate(self, disks: Sequence[Disk], size: int = 0) -> SpaceEstimate:
        sets = _arrange(self.volume, disks)
        added = _preview(self.volume, sets)
        growth = (added.available_bytes or 0) if sets else 0
        gain = int(growth * _WRITABLE_FRACTION)
        free = self.volume.available_bytes
        reserve = int(self.size * (1 - _WRITABLE_FRACTION))
        whole = replace(self.volume, bricks=(*self.volume.bricks, *added.bricks))
        notes = [_leftover_text(self.volume, disks, sets), _waste_text(self.volume, sets)]
        if not disks and _may_need_rebalance(self.volume):
            notes.append(_("Without new disks, the plan spreads the files over the present ones."))
        return SpaceEstimate(
            size_before=self.size,
            size=self.size + growth,
            gain=gain,
            free=None if free is None else max(0, free - reserve) + gain,
            tolerance=_tolerance_text(min(tolerated_failures(whole, index) for index in range(len(whole.brick_sets)))),
            notes=tuple(filter(None, notes)),
        )

    def plan(self, disks: Sequence[Disk], size: int = 0) -> Plan:
        if size:
            raise InvalidInput(_("The size of a GlusterFS volume follows from its disks."), field="size")
        surveys = tuple(survey for survey in self.surveys.values() if any(_is_new_on(survey, disk) for disk in disks))
        return plan_add_gluster_space(self.volume, self.state, surveys, list(disks), self.cluster)

    def node_choices(self) -> list[tuple[str, ...]]:
        """The nodes with the fewest bricks."""
        counts = Counter(brick.node for volume in self.state.volumes for brick in volume.bricks)
        nodes = sorted((peer.node for peer in self.state.peers if peer.node), key=lambda node: (counts[node], node))
        return [tuple(sorted(nodes[: self.volume.set_size]))] if len(nodes) >= self.volume.set_size else []

    def gain_from(self, disks: Sequence[NewDisk]) -> int:
        blank = [
            Disk(node, f"/dev/{number}", "", "", size=size, free=self._formatted_bytes(size))
            for number, (node, size) in enumerate(disks)
        ]
        return self.estimate(blank).gain

    def purchase_note(self, disks: Sequence[NewDisk]) -> str:
        return _("Every third disk is an arbiter, and may be much smaller.") if self.volume.arbiter else ""


@rebuildable_from_fresh_state
def plan_add_gluster_space(
    volume: Volume, state: GlusterState, surveys: tuple[DiskSurvey, ...], disks: list[Disk], cluster: str
) -> Plan:
    """Plan whole sets on the disks. `surveys` are those of the nodes whose disks must be prepared first."""
    if not disks:
        return _plan_unfinished_rebalance(volume, state, cluster)
    sets = _arrange(volume, disks)
    if leftover := _leftover_text(volume, disks, sets):
        raise InvalidInput(leftover)
    bricks = [brick_on_disk(disk, volume.name, state) for brick_set in sets for disk in brick_set]
    plan = plan_add_brick(volume, bricks, state, cluster)
    if surveys:
        specs = {survey.node: list(_disk_specs(volume, survey, disks)) for survey in surveys}
        plan = with_disk_preparation(plan, surveys, specs)
    effect = _("Volume {volume} gets further disks, and its files are spread over all of them.")
    return replace(
        plan,
        title=add_space_title(volume.name),
        effect=effect.format(volume=volume.name),
        cancel_effect_text=join_sentences(plan.cancel_effect_text, _("Make the same change again to continue.")),
    )


def _plan_unfinished_rebalance(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    if running_rebalance(volume):
        return plan_monitor_rebalance(volume, state, cluster)
    if _may_need_rebalance(volume):
        return plan_rebalance(volume, state, cluster)
    raise AlreadyInEffect(_("The volume already has all the room on its disks."), hint=str(no_disks_error()))


def _may_need_rebalance(volume: Volume) -> bool:
    """GlusterFS lists only its last rebalance, which may be older than the newest set."""
    states = [task.state for task in volume.tasks if task.kind is TaskKind.REBALANCE]
    free = [(brick.free or 0) / brick.size for brick in volume.bricks if brick.size and not brick.arbiter]
    is_uneven = max(free, default=0) - min(free, default=0) > _UNEVEN_FRACTION
    return len(volume.brick_sets) > 1 and (is_uneven or TaskState.COMPLETED not in states)


def _uses_thin_lvm(volume: Volume) -> bool:
    """New bricks follow the others, because a single plain one ends the volume's snapshots."""
    return bool(volume.thin_storage.pools)


def _is_spare(disk: Disk) -> bool:
    return disk.mount.startswith(f"{BRICKS_FOLDER}/") and not disk.used_by_volumes


def _is_new_on(survey: DiskSurvey, disk: Disk) -> bool:
    return disk.node == survey.node and disk.is_blank


def _has_bricks(volumes: Sequence[Volume], node: str, mount: str) -> bool:
    bricks = (brick for volume in volumes for brick in volume.bricks if brick.node == node)
    return any(find_mount_point(brick.path, [mount]) for brick in bricks)


def _disk_specs(volume: Volume, survey: DiskSurvey, disks: Sequence[Disk]) -> Iterator[BrickDiskSpec]:
    for disk in disks:
        if _is_new_on(survey, disk):
            preparation = survey.require_device(disk.device).preparation
            thin = preparation.thin if preparation else _uses_thin_lvm(volume)
            yield BrickDiskSpec(disk.device, disk.planned_mount, thin=thin)


def _arrange(volume: Volume, disks: Sequence[Disk]) -> DiskSets:
    """Return the complete sets, each with its smallest disk last, where an arbiter belongs."""
    as_mounted = {replace(disk, mount=disk.mount or disk.planned_mount or disk.device): disk for disk in disks}
    sets = arrange_disks(list(as_mounted), volume.set_size)
    return tuple(tuple(sorted((as_mounted[disk] for disk in each), key=lambda disk: -disk.free)) for each in sets)


def _preview(volume: Volume, sets: DiskSets) -> Volume:
    bricks = (
        Brick(disk.node, path=disk.key, arbiter=bool(volume.arbiter) and disk is brick_set[-1], free=disk.free)
        for brick_set in sets
        for disk in brick_set
    )
    return replace(volume, bricks=tuple(bricks))


def _leftover_text(volume: Volume, disks: Sequence[Disk], sets: DiskSets) -> str:
    arranged = {disk.key for brick_set in sets for disk in brick_set}
    leftover = [f"{disk.node}:{disk.label}" for disk in disks if disk.key not in arranged]
    text = _("This volume grows by {count} disks at a time, each in another node. Left over: {disks}.")
    return text.format(count=volume.set_size, disks=summarize_names(leftover)) if leftover else ""


def _waste_text(volume: Volume, sets: DiskSets) -> str:
    data_sets = [brick_set[: len(brick_set) - volume.arbiter] for brick_set in sets]
    wasted = sum(disk.free - brick_set[-1].free for brick_set in data_sets for disk in brick_set)
    if wasted <= _UNEVEN_FRACTION * sum(brick_set[-1].free for brick_set in data_sets):
        return ""
    return _("The smallest disk of a set limits it, so {size} stays unused.").format(size=format_size(wasted))


def _tolerance_text(failures: int) -> str:
    if not failures:
        return _("The failure of one disk or node can make files unavailable.")
    if failures == 1:
        return _("Any one disk or node may fail.")
    return ngettext("{n} disk or node may fail.", "{n} disks or nodes may fail.", failures).format(n=failures)
