"""Type labels and status badges for volumes, sets and bricks."""

from collections.abc import Sequence
from dataclasses import dataclass

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.brick_badge import suspicion_badge
from nasclustergui.subsystems.gluster.brick_health import online_and_total_replicas
from nasclustergui.subsystems.gluster.full_bricks import full_bricks, sets_without_space
from nasclustergui.subsystems.gluster.model import (
    Brick,
    Peer,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
    has_redundancy,
)
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access, volume_access
from nasclustergui.subsystems.gluster.safety import tolerated_failures
from nasclustergui.subsystems.gluster.space import fullest_set_usage
from nasclustergui.ui.theme.status_badge import StatusBadge


@dataclass(frozen=True)
class BrickSetHealth:
    """The status of a set's bricks, and its effect on clients.

    Attributes:
        number: The set's index, from 0.
        up: The number of online bricks, out of `total`.
        unknown_count: The number of bricks with unknown status.
        accessible: Whether clients can read and write.
        tolerated_failures: How many more node failures the set is guaranteed to tolerate.
        heal_pending: The number of entries pending heal, or None if unknown.
        offline_nodes: The nodes of the offline bricks.
    """

    number: int
    up: int
    total: int
    unknown_count: int
    accessible: bool
    tolerated_failures: int
    heal_pending: int | None
    offline_nodes: tuple[str, ...]

    @property
    def severity(self) -> str:
        """The severity of having bricks offline: critical unless another failure is tolerated, as in the alerts."""
        return "warn" if self.tolerated_failures else "critical"


def brick_set_health(volume: Volume, set_index: int, peers: Sequence[Peer]) -> BrickSetHealth:
    """Return the health of the set with this index. A brick with unknown status is not counted as failed.

    `peers` matters for volumes with server quorum.
    """
    bricks = volume.brick_sets[set_index]
    pending = [brick.heal_pending for brick in bricks if brick.heal_pending is not None]
    return BrickSetHealth(
        set_index,
        up=sum(brick.online is True for brick in bricks),
        total=len(bricks),
        unknown_count=sum(brick.online is None for brick in bricks),
        accessible=brick_set_access(volume, [brick.online is not False for brick in bricks]) is Access.FULL,
        tolerated_failures=tolerated_failures(volume, set_index, peers),
        heal_pending=max(pending, default=None),
        offline_nodes=tuple(dict.fromkeys(brick.node_or_host for brick in bricks if brick.online is False)),
    )


def volume_type_label(volume: Volume) -> str:
    """Return the volume's type label, such as "Replicated 3", "Distributed-replicated 2 × 3" or "Dispersed 4 + 2"."""
    single_set = _("Replicated {copies}")
    several_sets = _("Distributed-replicated {n} × {copies}")
    if volume.type is VolumeType.DISTRIBUTE:
        single_set = several_sets = _("Distributed {n}")
    elif volume.type is VolumeType.DISPERSE:
        single_set = _("Dispersed {data} + {parity}")
        several_sets = _("Distributed-dispersed {n} × ({data} + {parity})")
    elif volume.type is VolumeType.ARBITER:
        single_set = _("Replicated {copies} + arbiter")
        several_sets = _("Distributed-replicated {n} × ({copies} + arbiter)")
    elif volume.thin_arbiter:
        single_set = _("Replicated {copies} + thin arbiter")
        several_sets = _("Distributed-replicated {n} × {copies} + thin arbiter")
    sets = len(volume.brick_sets)
    copies = volume.replica - volume.arbiter
    text = single_set if sets == 1 else several_sets
    return text.format(n=sets, copies=copies, data=volume.data_bricks_per_set, parity=volume.redundancy)


def brick_set_type_label(volume: Volume) -> str:
    """Return the type label of one set, such as "3 replicas", "2 replicas + arbiter" or "4 + 2 fragments"."""
    if volume.type is VolumeType.DISPERSE:
        return _("{data} + {parity} fragments").format(data=volume.data_bricks_per_set, parity=volume.redundancy)
    if volume.type is VolumeType.ARBITER:
        return _("{n} replicas + arbiter").format(n=volume.replica - volume.arbiter)
    return ngettext("{n} replica", "{n} replicas", volume.replica).format(n=volume.replica)


def brick_set_tolerance_text(health: BrickSetHealth) -> str:
    """Describe a set's remaining fault tolerance, for display beside its name."""
    if health.tolerated_failures > 0 and health.heal_pending:
        text = ngettext(
            "tolerates {n} failure once healed", "tolerates {n} failures once healed", health.tolerated_failures
        )
        return text.format(n=health.tolerated_failures)
    if health.tolerated_failures > 0:
        return ngettext("tolerates {n} failure", "tolerates {n} failures", health.tolerated_failures).format(
            n=health.tolerated_failures
        )
    return _("no redundancy left") if health.accessible else _("files are inaccessible")


def brick_set_outlook_text(health: BrickSetHealth) -> str:
    """Describe a set's remaining fault tolerance for the diagram, which has room for the consequence."""
    return (
        _("next failure may stop access")
        if health.accessible and health.tolerated_failures <= 0
        else brick_set_tolerance_text(health)
    )


def brick_set_badge(volume: Volume, health: BrickSetHealth) -> StatusBadge:
    if health.unknown_count:
        return StatusBadge("unknown", _("Unknown"))
    if health.offline_nodes:
        up, total = online_and_total_replicas(volume, volume.brick_sets[health.number])
        label = _("{up} of {n} fragments") if volume.disperse else _("{up} of {n} replicas")
        label = label.format(up=up, n=total) if up < total else _("Arbiter offline")
        return StatusBadge(health.severity, label)
    if suspect := suspicion_badge(volume.brick_sets[health.number]):
        return suspect
    if health.heal_pending:
        return StatusBadge("busy", _("Healing"))
    return _unknown_backlog_badge(volume, [volume.brick_sets[health.number]]) or StatusBadge("ok", _("Healthy"))


def removal_badge(volume: Volume, brick: Brick) -> StatusBadge | None:
    """Return the badge of a brick that is being removed, which only the volume's tasks reveal, or else None."""
    for task in volume.tasks:
        if task.kind is TaskKind.REMOVE_BRICK and brick.name in task.bricks:
            done = task.state is TaskState.COMPLETED and not task.files_not_migrated
            return StatusBadge("drain", _("Emptied") if done else _("Removing"))
    return None


def volume_badge(volume: Volume, peers: Sequence[Peer]) -> StatusBadge:
    """Return a volume's badge, which reflects its most severe condition."""
    if volume.status is not VolumeStatus.STARTED:
        label = _("Stopped") if volume.status is VolumeStatus.STOPPED else _("Never started")
        return StatusBadge("stopped", label)
    return (
        _failure_badge(volume, peers)
        or _data_badge(volume)
        or suspicion_badge(volume.suspect_bricks)
        or _unknown_badge(volume)
        or _activity_badge(volume)
        or _unknown_backlog_badge(volume, volume.brick_sets)
        or StatusBadge("ok", _("Healthy"))
    )


def _failure_badge(volume: Volume, peers: Sequence[Peer]) -> StatusBadge | None:
    if all(brick.online is None for brick in volume.bricks):
        return StatusBadge("unknown", _("Unknown"))
    down = [n for n, brick_set in enumerate(volume.brick_sets) if any(brick.online is False for brick in brick_set)]
    degraded = [brick_set_health(volume, number, peers) for number in down]
    if degraded:
        worst = min(degraded, key=lambda health: (health.accessible, health.tolerated_failures))
        return StatusBadge(worst.severity, _access_label(volume), _failure_detail(volume, worst))
    split = volume.split_brain_count
    if split:
        return StatusBadge(
            "critical", _("Split-brain"), ngettext("{n} file", "{n} files", split).format(n=format_count(split))
        )
    if volume.thin_arbiter_online is False:
        return StatusBadge("warn", _("Degraded"), _("Thin arbiter"))
    return None


def _data_badge(volume: Volume) -> StatusBadge | None:
    """Return the badge of a volume that refuses writes or has corrupted files although its bricks are online."""
    if sets_without_space(volume):
        return StatusBadge("critical", _("Full"))
    if nodes := volume.quota.nodes_without_daemon:
        return StatusBadge("critical", _("No quota daemon"), ", ".join(nodes))
    paths = [printable(reached.path) for reached in volume.quota.reached_limits]
    if "/" in paths:
        return StatusBadge("critical", _("Quota reached"))
    if volume.verification.difference_count:
        return StatusBadge("critical", _("Bricks differ"))
    if n := volume.scrub.corrupted_count:
        files = ngettext("{n} file", "{n} files", n).format(n=format_count(n))
        return StatusBadge("critical" if volume.scrub.unreadable_count else "warn", _("Corrupted"), files)
    if full := full_bricks(volume):
        return StatusBadge("warn", _("Brick full"), full[0].name)
    return StatusBadge("warn", _("Quota reached"), summarize_names(paths)) if paths else None


def _access_label(volume: Volume) -> str:
    """Return the label for the client access to a volume with offline bricks."""
    access = set(volume_access(volume))
    if access == {Access.FULL}:
        return _("Degraded")
    if access == {Access.NONE}:
        return _("Offline")
    return _("Partly offline") if len(volume.brick_sets) > 1 else _("Read-only")


def _unknown_badge(volume: Volume) -> StatusBadge | None:
    """Return an "Unknown" badge if any brick status is unknown, as that never counts as healthy."""
    n = sum(brick.online is None for brick in volume.bricks)
    return StatusBadge("unknown", _("Unknown"), ngettext("{n} brick", "{n} bricks", n).format(n=n)) if n else None


def _unknown_backlog_badge(volume: Volume, sets: Sequence[Sequence[Brick]]) -> StatusBadge | None:
    if not has_redundancy(volume) or all(volume.is_set_backlog_known(brick_set) for brick_set in sets):
        return None
    return StatusBadge("unknown", _("Unknown"), _("Pending heal"))


def _failure_detail(volume: Volume, health: BrickSetHealth) -> str:
    if volume.set_size == 1:
        return ", ".join(health.offline_nodes)
    text = _("{up} of {n} up") if len(volume.brick_sets) == 1 else _("set {set}: {up} of {n}")
    return text.format(set=health.number + 1, up=health.up, n=health.total)


def _activity_badge(volume: Volume) -> StatusBadge | None:
    names = {
        TaskKind.REBALANCE: _("rebalance"),
        TaskKind.FIX_LAYOUT: _("fix-layout"),
        TaskKind.REMOVE_BRICK: _("brick removal"),
    }
    for task in volume.tasks:
        if task.state in (TaskState.FAILED, TaskState.STALE):
            label = _("Task failed") if task.state is TaskState.FAILED else _("Task stalled")
            return StatusBadge("warn", label, names[task.kind])
    for task in volume.tasks:
        if task.state is TaskState.RUNNING:
            labels = {TaskKind.REMOVE_BRICK: _("Migrating data"), TaskKind.FIX_LAYOUT: _("Fixing layout")}
            return StatusBadge("busy", labels.get(task.kind, _("Rebalancing")))
    if any(task.kind is TaskKind.REMOVE_BRICK for task in volume.tasks):
        return StatusBadge("wait", _("Removal pending"))  # the activity column gives the reason
    if pending := volume.heal_pending:
        return StatusBadge(
            "busy", _("Healing"), ngettext("{n} file", "{n} files", pending).format(n=format_count(pending))
        )
    usage = fullest_set_usage(volume)
    return StatusBadge("warn", _("Nearly full"), usage.brick.name) if usage is not None and usage.nearly_full else None


def used_fraction(size: int | None, free: int | None) -> float | None:
    """Return the used fraction from 0 to 1, or None if unknown."""
    return None if not size or free is None else 1 - free / size
