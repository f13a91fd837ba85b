"""Validate a change of the replica count and compute the resulting volume layout. No I/O."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume, VolumeType


@dataclass(frozen=True)
class ReplicaSpec:
    """The target layout of a set. `replica` includes the arbiter, so it is 3 when `arbiter` is 1."""

    replica: int
    arbiter: int = 0

    def bricks_added_per_set(self, volume: Volume) -> int:
        return self.replica - volume.set_size


def replication_text(volume: Volume) -> str:
    """Describe the volume's replication: "3 replicas", "2 replicas and an arbiter" or "1 replica"."""
    copies = volume.replica - volume.arbiter
    if volume.arbiter:
        return _("{n} replicas and an arbiter").format(n=copies)
    return ngettext("{n} replica", "{n} replicas", copies).format(n=copies)


def why_not_reduce_replicas(volume: Volume) -> str:
    """Return why the replica count can't be reduced, or "" if it can."""
    if volume.type in REPLICATED_TYPES:
        return ""
    if volume.type is VolumeType.DISPERSE:
        return _("The number of fragments of a dispersed volume cannot be changed.")
    return _("The volume is not replicated.")


def why_not_increase_replicas(volume: Volume) -> str:
    """Return why the replica count can't be increased, or "" if it can."""
    if volume.type is VolumeType.DISPERSE:
        return _("The number of fragments of a dispersed volume cannot be changed.")
    if volume.type is VolumeType.ARBITER:
        return _("GlusterFS cannot add replicas to a volume with an arbiter. Remove the arbiter first.")
    return ""


def with_reduced_replicas(volume: Volume, bricks: Sequence[str]) -> Volume:
    """Return the volume without these bricks. Raises InvalidInput unless every set loses the same number."""
    if reason := why_not_reduce_replicas(volume):
        raise InvalidInput(reason, field="bricks", hint=_("Only whole sets of bricks can be removed from this volume."))
    names = {brick.name for brick in volume.bricks}
    if unknown := next((brick for brick in bricks if brick not in names), None):
        text = _("{brick} is not a brick of volume {volume}.").format(brick=unknown, volume=volume.name)
        raise InvalidInput(text, field="bricks")
    leaving = [[brick for brick in brick_set if brick.name in bricks] for brick_set in volume.brick_sets]
    fewest_per_set = min(map(len, leaving))
    most_per_set = max(map(len, leaving))
    if fewest_per_set != most_per_set or not most_per_set or len(set(bricks)) < len(bricks):
        text = _(
            "The same number of bricks must be removed from every set; "
            "the selection has {minimum} to {maximum} per set."
        )
        hint = _("Specify the same number of bricks for each set. To remove whole sets, omit the replica count.")
        raise InvalidInput(text.format(minimum=fewest_per_set, maximum=most_per_set), field="bricks", hint=hint)
    if most_per_set >= volume.set_size:
        hint = _("To remove whole sets, select that option instead.")
        raise InvalidInput(_("At least one replica must remain."), field="bricks", hint=hint)
    if volume.arbiter and (most_per_set != 1 or not all(brick_set[0].arbiter for brick_set in leaving)):
        text = _("While {volume} has arbiters, only the arbiters can be removed.").format(volume=volume.name)
        hint = _("Remove the arbiter of every set first. It is the last brick of its set.")
        raise InvalidInput(text, field="bricks", hint=hint)
    remaining = tuple(brick for brick in volume.bricks if brick.name not in bricks)
    replica = volume.replica - most_per_set
    kind = VolumeType.REPLICATE if replica > 1 else VolumeType.DISTRIBUTE
    return replace(volume, type=kind, bricks=remaining, replica=replica, arbiter=0, tasks=())


def suggest_bricks_to_remove(volume: Volume) -> tuple[str, ...]:
    """Suggest one brick to remove per set: the arbiter, else an offline brick, else an outdated one, else the last."""
    if volume.type not in REPLICATED_TYPES:
        return ()

    def rank(brick: Brick) -> tuple[bool, bool, int]:
        """Return the sort key. A brick that lists no pending heals while others do is the outdated one."""
        return not brick.arbiter, brick.online is True, brick.heal_pending or 0

    return tuple(min(reversed(brick_set), key=rank).name for brick_set in volume.brick_sets)


def validate_increase(volume: Volume, target: ReplicaSpec, brick_count: int) -> None:
    """Raise InvalidInput if GlusterFS doesn't support the change or the number of bricks doesn't match."""
    if reason := why_not_increase_replicas(volume):
        raise InvalidInput(reason, field="type")
    if target.arbiter and (target != ReplicaSpec(replica=3, arbiter=1) or volume.replica != 2):
        text = _("An arbiter can only be added to a volume with 2 replicas.")
        hint = _("Specify “replica 3 arbiter 1” and one brick for every set.")
        raise InvalidInput(text, field="type", hint=hint)
    per_set = target.bricks_added_per_set(volume)
    if per_set < 1:
        text = _("{volume} already has {kind}.").format(volume=volume.name, kind=replication_text(volume))
        raise InvalidInput(text, field="type")
    needed = per_set * len(volume.brick_sets)
    if brick_count != needed:
        text = ngettext(
            "{n} brick is required ({per_set} per set); specified: {given}.",
            "{n} bricks are required ({per_set} per set); specified: {given}.",
            needed,
        )
        hint = _("List the new bricks of the first set, then those of the second, and so on.")
        raise InvalidInput(text.format(n=needed, per_set=per_set, given=brick_count), field="bricks", hint=hint)


def requires_force(volume: Volume, bricks: Sequence[BrickSpec]) -> bool:
    """Return whether a new brick is on a node that has any brick of the volume. GlusterFS 10 ignores the sets here."""
    nodes = {brick.node_or_host for brick in volume.bricks}
    return any(brick.node_or_host in nodes for brick in bricks)


def validate_placement(volume: Volume, target: ReplicaSpec, bricks: Sequence[BrickSpec], force: bool) -> None:
    """Raise InvalidInput for a disk that is too small.

    Unless `force` is set, also refuse the system disk and a second brick of a set on the same node.
    """
    per_set = target.bricks_added_per_set(volume)
    on_system_disk = next((brick for brick in bricks if brick.mount_point == "/"), None)
    if on_system_disk is not None and not force:
        text = _("{brick} is on the system disk. If that fills up, the node stops working.").format(
            brick=on_system_disk.name
        )
        hint = _("Select a directory on a dedicated disk, or override this with “force”.")
        raise InvalidInput(text, field="bricks", hint=hint)
    for number, brick_set in enumerate(volume.brick_sets):
        new = bricks[number * per_set : (number + 1) * per_set]
        nodes = [brick.node_or_host for brick in brick_set] + [brick.node_or_host for brick in new]
        colocated = next((brick for brick in new if nodes.count(brick.node_or_host) > 1), None)
        if colocated is not None and not force:
            text = _("Set {set} would have two bricks on {node}, and would lose both if that node fails.")
            hint = _("Select a disk on another node, or override this with “force”.")
            raise InvalidInput(text.format(set=number + 1, node=colocated.node_or_host), field="bricks", hint=hint)
        used = min((brick.used for brick in brick_set if not brick.arbiter and brick.used is not None), default=0)
        too_small = next((brick for brick in new if brick.free is not None and brick.free < used), None)
        if too_small is not None and not target.arbiter:
            text = _("{brick} has {free} free, but the files of set {set} need {used}.")
            text = text.format(
                brick=too_small.name, free=format_size(too_small.free), set=number + 1, used=format_size(used)
            )
            raise InvalidInput(text, field="bricks", hint=_("Select a larger disk."))


def with_increased_replicas(volume: Volume, target: ReplicaSpec, bricks: Sequence[BrickSpec]) -> Volume:
    """Return the volume with the new bricks appended to each set."""
    per_set = target.bricks_added_per_set(volume)
    all_bricks = []
    for number, brick_set in enumerate(volume.brick_sets):
        new = bricks[number * per_set : (number + 1) * per_set]
        all_bricks += [*brick_set, *(_brick_from_spec(brick, bool(target.arbiter)) for brick in new)]
    kind = VolumeType.ARBITER if target.arbiter else VolumeType.REPLICATE
    return replace(
        volume,
        type=kind,
        bricks=tuple(all_bricks),
        replica=target.replica,
        arbiter=target.arbiter,
        disperse=0,
        redundancy=0,
    )


def _brick_from_spec(spec: BrickSpec, arbiter: bool) -> Brick:
    return Brick(spec.host, spec.path, node=spec.node, arbiter=arbiter, size=spec.size, free=spec.free)
