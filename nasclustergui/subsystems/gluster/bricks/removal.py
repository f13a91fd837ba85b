"""Calculations for a brick removal: the affected sets, the space needed and the progress. No I/O."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate, RateEstimator
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, NodeProgress, Task, TaskKind, TaskState, Volume
from nasclustergui.subsystems.gluster.rebalance.meter import MAX_ESTIMATED_PROGRESS, estimate_file_count, node_key

DEFAULT_MIN_FREE_FRACTION = 0.10  # default of cluster.min-free-disk; a removal migrates no files to a fuller brick


@dataclass(frozen=True)
class SpaceCheck:
    """Whether the files of the leaving sets fit on the remaining ones. Sizes are in bytes, or None if unknown.

    Attributes:
        needed_bytes: Space used on the leaving sets.
        free_bytes: Space on the remaining sets before they reach cluster.min-free-disk.
        usable_bytes_afterwards: The volume's usable capacity afterwards.
        disks_shared: The leaving disks also hold bricks of other volumes, so `needed_bytes` is an overestimate.
    """

    needed_bytes: int | None
    free_bytes: int | None
    usable_bytes_afterwards: int | None
    disks_shared: bool = False

    @property
    def fits(self) -> bool | None:
        """Whether the files fit; None if unknown."""
        return None if self.needed_bytes is None or self.free_bytes is None else self.needed_bytes <= self.free_bytes


def find_remove_brick_task(tasks: Sequence[Task]) -> Task | None:
    """Return the uncommitted removal, in any state. GlusterFS drops the task once it is stopped or committed."""
    return next((task for task in tasks if task.kind is TaskKind.REMOVE_BRICK), None)


def validated_set_indices(volume: Volume, bricks: Sequence[str]) -> tuple[int, ...]:
    """Return the indices of the sets that consist of these bricks.

    Raises InvalidInput unless the bricks form whole sets and at least one set remains.
    """
    names = [brick.name for brick in volume.bricks]
    if unknown := next((brick for brick in bricks if brick not in names), None):
        text = _("{brick} is not a brick of volume {volume}.").format(brick=unknown, volume=volume.name)
        raise InvalidInput(text, field="bricks", hint=_("Its bricks are: {bricks}").format(bricks=", ".join(names)))
    if not bricks or len(set(bricks)) < len(bricks):
        raise InvalidInput(_("Specify each brick to remove exactly once."), field="bricks")
    set_indices = tuple(
        n for n, brick_set in enumerate(volume.brick_sets) if any(brick.name in bricks for brick in brick_set)
    )
    for number in set_indices:
        if omitted := [brick.name for brick in volume.brick_sets[number] if brick.name not in bricks]:
            text = ngettext(
                "Set {set} can only be removed as a whole, including {bricks}.",
                "Set {set} can only be removed as a whole, including all of {bricks}.",
                len(omitted),
            )
            hint = _("Specify all bricks of the set, or reduce the replica count instead.")
            raise InvalidInput(text.format(set=number + 1, bricks=", ".join(omitted)), field="bricks", hint=hint)
    if len(set_indices) == len(volume.brick_sets):
        text = _("The last set of {volume} cannot be removed: there is no other set to migrate its files to.")
        hint = _("Keep one set, add other sets first, or delete the volume.")
        raise InvalidInput(text.format(volume=volume.name), field="bricks", hint=hint)
    return set_indices


def without_sets(volume: Volume, set_indices: Collection[int]) -> Volume:
    remaining = tuple(
        brick for n, brick_set in enumerate(volume.brick_sets) if n not in set_indices for brick in brick_set
    )
    return replace(volume, bricks=remaining, tasks=())


def assess_space(volume: Volume, set_indices: Collection[int], state: GlusterState | None = None) -> SpaceCheck:
    """Compare the space used by these sets with the free space on the others. `state` reveals shared disks."""
    min_free = _min_free(volume)
    leaving: list[Brick] = []
    needed: list[int | None] = []
    free: list[int | None] = []
    for number, brick_set in enumerate(volume.brick_sets):
        known = [
            (brick.size, brick.free)
            for brick in brick_set
            if brick.size is not None and brick.free is not None and not brick.arbiter
        ]
        if number in set_indices:  # use the fullest brick, since one that was offline may lack files
            leaving += brick_set
            needed.append(max((size - brick_free for size, brick_free in known), default=None))
        else:
            available = (
                max(0, brick_free - int(min_free * size if min_free < 1 else min_free)) for size, brick_free in known
            )
            free.append(min(available, default=None))
    others = {
        brick.file_system_id
        for other in (state.volumes if state else ())
        if other.name != volume.name
        for brick in other.bricks
    }
    shared = any(brick.file_system_id is not None and brick.file_system_id in others for brick in leaving)
    return SpaceCheck(
        needed_bytes=_volume_total(volume, needed),
        free_bytes=_volume_total(volume, free),
        usable_bytes_afterwards=without_sets(volume, set_indices).usable_bytes,
        disks_shared=shared,
    )


def _volume_total(volume: Volume, bytes_per_set: Sequence[int | None]) -> int | None:
    """Add up the bytes of one brick of each set, scaled to the whole sets. Return None if any are unknown."""
    if None in bytes_per_set:
        return None
    return sum(amount or 0 for amount in bytes_per_set) * volume.data_bricks_per_set


def _min_free(volume: Volume) -> float:
    """Return cluster.min-free-disk: a fraction of the brick's size if below 1, otherwise bytes.

    GlusterFS takes any number below 100 as a percentage, even without a percent sign.
    """
    setting = volume.options.get("cluster.min-free-disk", "").strip()
    try:
        number = parse_size(setting) if setting[-1:].isalpha() else float(setting.removesuffix("%"))
    except ValueError:
        return DEFAULT_MIN_FREE_FRACTION
    return min(number / 100, 0.99) if number < 100 or setting.endswith("%") else number


def estimate_files_on(volume: Volume, bricks: Collection[str]) -> float | None:
    """Estimate the number of distinct files still on these bricks. Return None if a set's usage is unknown."""
    total = 0.0
    for brick_set in volume.brick_sets:
        leaving = [brick for brick in brick_set if brick.name in bricks]
        used = [brick.inodes_used for brick in leaving if brick.inodes_used is not None]
        if leaving and not used:
            return None
        total += estimate_file_count(max(used)) if used else 0.0
    return total


class RemovalMeter:
    """The progress of a removal as the fraction of files migrated. It never decreases.

    Unlike in a rebalance, every file has to be migrated, so the number of scanned files is irrelevant.

    Attributes:
        by_node: The same estimate for every node, since the nodes of a set divide its files among themselves.
    """

    def __init__(self, files_left: float | None) -> None:
        self._files_left = files_left
        self._total = 0.0
        self._progress = 0.0
        self._rates = RateEstimator()
        self.by_node: dict[str, ProgressEstimate] = {}

    def add(self, timestamp: float, task: Task) -> ProgressEstimate:
        """Add the task's current counters and return the new estimate. `timestamp` is in seconds, on any clock."""
        estimate = self._estimate(timestamp, task)
        self.by_node = {node_key(node): estimate for node in task.node_progress}
        return estimate

    def _estimate(self, timestamp: float, task: Task) -> ProgressEstimate:
        if task.state is TaskState.COMPLETED:
            return ProgressEstimate(progress=1.0, seconds_left_range=(0.0, 0.0, 0.0))
        done = float(sum(node.files for node in task.node_progress))
        self._rates.add(timestamp, done)
        if not self._files_left:
            return ProgressEstimate(rate=self._rates.rate)
        self._total = max(self._total, done) if self._total else self._files_left + done
        self._progress = max(self._progress, min(MAX_ESTIMATED_PROGRESS, done / self._total)) if self._total else 0.0
        return ProgressEstimate(
            self._progress, self._rates.estimate_seconds_range(max(0.0, self._total - done)), self._rates.rate
        )


def migration_summary(*nodes: NodeProgress, count_formatter: Callable[[int], str] = str) -> str:
    """Return a summary such as "242 files migrated, 3 failed, 1 skipped". Zero failures and skips are omitted."""
    files = sum(node.files for node in nodes)
    failed = sum(node.failures for node in nodes)
    skipped = sum(node.skipped for node in nodes)
    parts = [ngettext("{n} file migrated", "{n} files migrated", files).format(n=count_formatter(files))]
    if failed:
        parts.append(_("{n} failed").format(n=count_formatter(failed)))
    if skipped:
        parts.append(_("{n} skipped").format(n=count_formatter(skipped)))
    return ", ".join(parts)
