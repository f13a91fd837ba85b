"""The editable assignment of disks to sets before a volume is created or expanded."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.safety import tolerated_failures

SIZE_TOLERANCE = 0.05  # relative difference below which disks count as equal; file systems on one model vary slightly


@dataclass(frozen=True)
class BrickSetShape:
    """The structure of one set.

    Attributes:
        type: The volume type.
        bricks_per_set: Bricks per set including the arbiter; 1 for a distributed volume.
        redundancy: How many fragments of a disperse set may be lost.
        thin_arbiter: "host:/path" of the thin arbiter of a replica 2 volume, or "".
    """

    type: VolumeType
    bricks_per_set: int
    redundancy: int = 0
    thin_arbiter: str = ""

    @property
    def risks_split_brain(self) -> bool:
        """Whether the set has two replicas and no arbiter, so that both could be written during a partition."""
        return self.type is VolumeType.REPLICATE and self.bricks_per_set == 2 and not self.thin_arbiter

    @property
    def data_brick_count(self) -> int:
        """The capacity of a set, in multiples of one brick."""
        return self.bricks_per_set - self.redundancy if self.type is VolumeType.DISPERSE else 1

    def tolerated_failures(self, nodes: Sequence[str] = ()) -> int:
        """Return how many node failures the set tolerates while staying writable.

        `nodes` gives the node of each brick. By default they are all different.
        """
        names = nodes or [str(slot) for slot in range(self.bricks_per_set)]
        return tolerated_failures(self.as_volume(tuple(Brick(node, path="") for node in names)), set_index=0)

    def as_volume(self, bricks: tuple[Brick, ...] = ()) -> Volume:
        """Return an unnamed volume with this set structure and these bricks."""
        replicated = self.type in REPLICATED_TYPES
        return Volume(
            name="",
            uuid="",
            type=self.type,
            status=VolumeStatus.STARTED,
            bricks=bricks,
            replica=self.bricks_per_set if replicated else 1,
            arbiter=int(self.type is VolumeType.ARBITER),
            disperse=self.bricks_per_set if self.type is VolumeType.DISPERSE else 0,
            redundancy=self.redundancy,
        )

    def is_arbiter(self, slot: int) -> bool:
        """Return whether the slot is the arbiter, which is the last brick of its set and stores only metadata."""
        return self.type is VolumeType.ARBITER and slot == self.bricks_per_set - 1


@dataclass(frozen=True)
class SlotPosition:
    """The position of a slot, counted from 0. A `set_index` equal to the number of sets starts a new set."""

    set_index: int
    slot: int


class LayoutDraft:
    """Disks assigned to the slots of sets.

    Invalid assignments are rejected (see `rejection_reason`); inadvisable ones are reported by `assessment`.

    Attributes:
        first_set_number: The number shown for the first set; above 1 if the volume already has sets.
        sets: The disk in each slot of each set, or None for an empty slot. There is always at least one set.
        can_add_sets: Whether more sets can be added.
    """

    can_add_sets = True

    def __init__(self, shape: BrickSetShape, first_set_number: int = 1) -> None:
        self.shape = shape
        self.first_set_number = first_set_number
        self.sets: list[list[Disk | None]] = [self._empty_set()]

    def _empty_set(self) -> list[Disk | None]:
        return [None] * self.shape.bricks_per_set

    def disk_at(self, position: SlotPosition) -> Disk | None:
        """Return the disk in the slot, or None if it is empty or beyond the last set."""
        return self.sets[position.set_index][position.slot] if position.set_index < len(self.sets) else None

    def holds_existing_brick(self, position: SlotPosition) -> bool:
        """Return whether the slot holds an existing brick, which cannot be removed."""
        return False

    def position_of(self, disk: Disk) -> SlotPosition | None:
        """Return the disk's slot, or None if it is unassigned."""
        return next((position for position, assigned_disk in self.assignments() if assigned_disk.key == disk.key), None)

    def assignments(self) -> Iterator[tuple[SlotPosition, Disk]]:
        """Yield every assigned disk with its position, in brick order."""
        for set_index, brick_set in enumerate(self.sets):
            for i, disk in enumerate(brick_set):
                if disk is not None:
                    yield SlotPosition(set_index, i), disk

    def added_disks(self) -> list[Disk]:
        """Return the newly assigned disks, in brick order."""
        return [disk for position, disk in self.assignments() if not self.holds_existing_brick(position)]

    def disks_in_set(self, set_index: int) -> list[Disk]:
        return [disk for disk in self.sets[set_index] if disk is not None]

    def complete_set_indices(self) -> list[int]:
        """Return the indices of the sets that have no empty slot."""
        return [n for n in range(len(self.sets)) if len(self.disks_in_set(n)) == self.shape.bricks_per_set]

    def partial_set_indices(self) -> list[int]:
        """Return the indices of the partly filled sets."""
        return [n for n in range(len(self.sets)) if 0 < len(self.disks_in_set(n)) < self.shape.bricks_per_set]

    def rejection_reason(self, disk: Disk, position: SlotPosition) -> str:
        """Return why the disk cannot be put in the slot, as a clause, or ""."""
        return disk.unusable_reason

    def assign(self, disk: Disk, position: SlotPosition) -> bool:
        """Move the disk to the slot. Return False and change nothing if that is not allowed.

        A disk that is in the slot takes the place that this one leaves, or becomes unassigned.
        """
        if self.rejection_reason(disk, position):
            return False
        old = self.position_of(disk)
        if old is not None:
            self.sets[old.set_index][old.slot] = self.disk_at(position)
        if position.set_index >= len(self.sets):
            self.sets.append(self._empty_set())
            position = SlotPosition(len(self.sets) - 1, position.slot)
        self.sets[position.set_index][position.slot] = disk
        self._drop_empty_sets(keep=position.set_index)
        return True

    def clear_slot(self, position: SlotPosition) -> None:
        """Empty the slot, and remove its set if that is now empty."""
        if position.set_index < len(self.sets) and not self.holds_existing_brick(position):
            self.sets[position.set_index][position.slot] = None
            self._drop_empty_sets()

    def _drop_empty_sets(self, keep: int = -1) -> None:
        if self.can_add_sets:
            self.sets = [brick_set for n, brick_set in enumerate(self.sets) if n == keep or any(brick_set)] or [
                self._empty_set()
            ]

    def update_disks(self, disks: Iterable[Disk]) -> None:
        """Update the assigned disks with current data.

        Fixed disks and those that have disappeared keep their old data.
        """
        current = {disk.key: disk for disk in disks}
        for position, disk in list(self.assignments()):
            if not self.holds_existing_brick(position):
                self.sets[position.set_index][position.slot] = current.get(disk.key, disk)

    def clear(self) -> None:
        self.sets = [self._empty_set()]

    def reshape(self, shape: BrickSetShape) -> None:
        """Change the set structure, refilling the new sets with the assigned disks in order."""
        disks = [disk for _position, disk in self.assignments()]
        same_size = shape.bricks_per_set == self.shape.bricks_per_set
        self.shape = shape
        if same_size:
            return
        self.sets = [self._empty_set()]
        for n, disk in enumerate(disks):
            if n and n % shape.bricks_per_set == 0:
                self.sets.append(self._empty_set())
            self.sets[-1][n % shape.bricks_per_set] = disk

    def next_position(self, disk: Disk) -> SlotPosition | None:
        """Return the first empty slot of a set without this disk's node, or a new set if all are complete.

        Return None if there is no such slot. A second brick on the same node is never assigned automatically.
        """
        if disk.unusable_reason or self.position_of(disk) is not None:
            return None
        for set_index, brick_set in enumerate(self.sets):
            if disk.node not in {member.node for member in self.disks_in_set(set_index)} and None in brick_set:
                return SlotPosition(set_index, brick_set.index(None))
        grows = self.can_add_sets and self.complete_set_indices() and not self.partial_set_indices()
        return SlotPosition(len(self.sets), 0) if grows else None

    def auto_assign(self, disks: tuple[Disk, ...]) -> int:
        """Fill sets automatically, spreading each over nodes and racks and matching disk sizes.

        Existing assignments are kept. Disks that are blank, host other volumes, or of which less than half would be
        usable, are used only if the others cannot form any set. Return the number of disks assigned.
        """
        eligible = [disk for disk in disks if disk.usable and not disk.warning and self.position_of(disk) is None]
        empty = [disk for disk in eligible if not disk.used_by_volumes]
        formatted = [disk for disk in empty if not disk.is_blank]
        for free, max_ratio in ((formatted, 2.0), (empty, 2.0), (empty, math.inf), (eligible, math.inf)):
            placed = self._arrange(list(free), max_ratio)
            if placed or self.complete_set_indices():
                return placed
        return 0

    def _arrange(self, free: list[Disk], max_ratio: float) -> int:
        placed = sum(self._fill_set(set_index, free, max_ratio) for set_index in range(len(self.sets)))
        while self.can_add_sets and self.complete_set_indices() and not self.partial_set_indices():
            self.sets.append(self._empty_set())
            added = self._fill_set(len(self.sets) - 1, free, max_ratio)
            self._drop_empty_sets()
            if not added:
                break
            placed += added
        return placed

    def _fill_set(self, set_index: int, free: list[Disk], max_ratio: float) -> int:
        """Fill all empty slots of a set from `free`, removing the disks used, or fill none.

        `max_ratio` limits how many times larger than the smallest disk another one may be.
        """
        slots = list(self.sets[set_index])
        chosen = []
        for slot, occupant in enumerate(slots):
            if occupant is None:
                remaining = [disk for disk in free if disk not in chosen]
                best = self._best_disk(slots, remaining, math.inf if self.shape.is_arbiter(slot) else max_ratio)
                if best is None:
                    break
                slots[slot] = best
                chosen.append(best)
        if None in slots:
            return 0
        self.sets[set_index] = slots
        free[:] = [disk for disk in free if disk not in chosen]
        return len(chosen)

    def _best_disk(self, slots: list[Disk | None], free: list[Disk], max_ratio: float) -> Disk | None:
        """Return the best disk for the set's next empty slot.

        It must be on a new node. Prefer a new rack, then the closest size (the smallest for an arbiter), then the node
        with the most free disks, so that as many sets as possible can be formed.
        """
        arbiter = self.shape.is_arbiter(slots.index(None))
        members = [disk for disk in slots if disk is not None]
        nodes = {member.node for member in members}
        racks = {member.rack for member in members if member.rack}
        free_per_node = Counter(disk.node for disk in free)
        target_size = min((member.free for member in members), default=max((disk.free for disk in free), default=0))

        def rank(disk: Disk) -> tuple[int, int, int]:
            difference = disk.free if arbiter else abs(disk.free - target_size)
            steps = round(difference / max(target_size, 1) / SIZE_TOLERANCE)
            return (disk.rack in racks, steps, -free_per_node[disk.node])

        candidates = (disk for disk in free if disk.node not in nodes and disk.free * max_ratio >= target_size)
        return min(candidates, key=rank, default=None)

    def usable_bytes(self, set_indices: list[int] | None = None) -> int:
        """Return the usable bytes of these sets; by default of all complete ones. A set's smallest disk limits it."""
        return sum(
            self.usable_bytes_of_set(set_index)
            for set_index in (self.complete_set_indices() if set_indices is None else set_indices)
        )

    def usable_bytes_of_set(self, set_index: int) -> int:
        """Return the bytes that the set will provide once it is complete."""
        free = (None if disk is None else disk.free for disk in self.sets[set_index])
        bricks = (Brick("", path="", arbiter=self.shape.is_arbiter(n), free=space) for n, space in enumerate(free))
        return self.shape.as_volume(tuple(bricks)).available_bytes or 0

    def raw_bytes(self) -> int:
        """Return the raw disk space that the complete sets occupy."""
        return sum(disk.free for set_index in self.complete_set_indices() for disk in self.disks_in_set(set_index))


class ReplicaDraft(LayoutDraft):
    """The sets of an existing volume, with empty slots for additional replicas.

    The first slots of each set hold its existing bricks and are fixed, as is the number of sets.
    """

    can_add_sets = False

    def __init__(self, volume: Volume, replica_spec: ReplicaSpec) -> None:
        self._volume = volume
        self._existing_slots = volume.set_size
        super().__init__(_shape_with(replica_spec))
        self.clear()

    def holds_existing_brick(self, position: SlotPosition) -> bool:
        return position.slot < self._existing_slots

    def rejection_reason(self, disk: Disk, position: SlotPosition) -> str:
        """Also reject new sets and the slots of existing bricks."""
        if position.set_index >= len(self.sets):
            return _("the number of sets cannot change")
        return (
            _("occupied by an existing brick")
            if self.holds_existing_brick(position)
            else super().rejection_reason(disk, position)
        )

    def clear(self) -> None:
        empty: list[Disk | None] = [None] * (self.shape.bricks_per_set - self._existing_slots)
        self.sets = [[*map(_as_disk, brick_set), *empty] for brick_set in self._volume.brick_sets]

    def set_replica_count(self, replica_spec: ReplicaSpec) -> None:
        """Change the replica count, keeping the assigned disks as far as they fit."""
        disks = self.added_disks()
        self.shape = _shape_with(replica_spec)
        self.clear()
        new_slots = (
            (brick_set, slot)
            for brick_set in self.sets
            for slot in range(self._existing_slots, self.shape.bricks_per_set)
        )
        for (brick_set, slot), disk in zip(new_slots, disks, strict=False):
            brick_set[slot] = disk


def _shape_with(replica_spec: ReplicaSpec) -> BrickSetShape:
    return BrickSetShape(VolumeType.ARBITER if replica_spec.arbiter else VolumeType.REPLICATE, replica_spec.replica)


def _as_disk(brick: Brick) -> Disk:
    """Represent an existing brick as a disk, for display and for the node and size rules."""
    mount = brick.path.rsplit("/", 1)[0]
    size = brick.size or 0
    return Disk(
        node=brick.node_or_host,
        device=brick.device,
        mount=mount,
        filesystem=brick.filesystem,
        size=size,
        free=size,
    )


def describe_missing_disks(draft: LayoutDraft) -> str:
    """Return what the sets still need, as a sentence without a full stop, or "" if all are complete."""
    unfinished = draft.partial_set_indices() or ([] if draft.complete_set_indices() else [0])
    if not unfinished:
        return ""
    if draft.shape.bricks_per_set == 1:
        return _("At least 1 disk is required")
    members = draft.disks_in_set(unfinished[0])
    missing = draft.shape.bricks_per_set - len(members)
    *names, last = dict.fromkeys(disk.node for disk in members) or [""]
    text = ngettext("Set {set} needs {n} disk", "Set {set} needs {n} disks, each on a different node", missing)
    if members:
        text = ngettext(
            "Set {set} needs {n} more disk, on a node other than {nodes}",
            "Set {set} needs {n} more disks, on nodes other than {nodes}",
            missing,
        )
    nodes = _("{names} and {last}").format(names=", ".join(names), last=last) if names else last
    return text.format(set=draft.first_set_number + unfinished[0], n=missing, nodes=nodes)
