"""The problem of a volume that is running out of space or inodes, or has run out."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.full_bricks import full_bricks, has_no_space, reserved_bytes, sets_without_space
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.space import fullest_set_usage


def space_problem(volume: Volume) -> Problem | None:
    """Return the volume's worst shortage. It stands for the nodes' own warnings about these disks."""
    problem = _refused_writes_problem(volume) or _full_brick_problem(volume) or _nearly_full_problem(volume)
    if problem is None:
        return None
    return replace(problem, covered_paths=tuple((brick.node, brick.path) for brick in volume.bricks))


def _refused_writes_problem(volume: Volume) -> Problem | None:
    blocked_sets = sets_without_space(volume)
    if not blocked_sets:
        return None
    bricks = [brick for brick in full_bricks(volume) if any(brick in brick_set for brick_set in blocked_sets)]
    lacks_space = any(has_no_space(volume, brick) for brick in bricks)
    advice = [_remedy(volume, bricks)]
    action = _add_space_action(volume)
    if len(blocked_sets) < len(volume.brick_sets):
        title = (
            _("A set of volume {volume} is full: some writes fail")
            if lacks_space
            else _("A set of volume {volume} has no inodes left: some new files cannot be created")
        )
        if volume.active_task is None:
            advice.append(_("A rebalance can move files to the other sets."))
    elif lacks_space:
        title = _("Volume {volume} is full: clients cannot write")
    else:
        title = _("Volume {volume} has no inodes left: clients cannot create files")
    if offline := [brick.name for brick_set in blocked_sets for brick in brick_set if brick.online is False]:
        advice.append(_("Bring {nodes} back online.").format(nodes=summarize_names(offline)))
    return volume_problem(
        volume,
        key="writes/space",
        severity=Severity.CRITICAL,
        title=title,
        text=_describe_shortage(volume, bricks),
        advice=tuple(advice),
        action=action,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _full_brick_problem(volume: Volume) -> Problem | None:
    """Report full bricks whose sets have write quorum without them."""
    bricks = full_bricks(volume)
    if not bricks:
        return None
    return volume_problem(
        volume,
        key="full",
        severity=Severity.WARN,
        title=_("Volume {volume}: the disk on {nodes} is full"),
        text=join_sentences(_describe_shortage(volume, bricks), _("New data is stored with less redundancy.")),
        advice=(_("Free up space on that disk, or replace the brick with a larger one."),),
        action=Action("nodes.disks", bricks[0].node, _("Show disks")) if bricks[0].node else _add_space_action(volume),
        nodes=summarize_names(dict.fromkeys(brick.node_or_host for brick in bricks)),
    )


def _describe_shortage(volume: Volume, bricks: Sequence[Brick]) -> str:
    sentences = []
    if without_space := [brick for brick in bricks if has_no_space(volume, brick)]:
        names = summarize_names(brick.name for brick in without_space)
        sentences.append(_("No space is left on {bricks}.").format(bricks=names))
        if reserve := reserved_bytes(volume, without_space[0]):
            text = _("GlusterFS keeps the last {size} of a disk in reserve (storage.reserve).")
            sentences.append(text.format(size=format_size(reserve)))
    if without_inodes := [brick.name for brick in bricks if brick not in without_space]:
        sentences.append(_("No inodes are left on {bricks}.").format(bricks=summarize_names(without_inodes)))
    return join_sentences(*sentences)


def _remedy(volume: Volume, bricks: Sequence[Brick]) -> str:
    if not any(has_no_space(volume, brick) for brick in bricks) and all(b.filesystem == "xfs" for b in bricks):
        return _("Delete files, add bricks and rebalance, or allow more inodes with “xfs_growfs -m PERCENT”.")
    return _("Add space, or delete files and empty any recycle bins.")


def _nearly_full_problem(volume: Volume) -> Problem | None:
    usage = fullest_set_usage(volume)
    if usage is None or not usage.nearly_full:
        return None
    text = _("{brick} is the fullest brick, with {percent} used. Writes will fail once it is full.").format(
        brick=usage.brick.name, percent=format_percent(100 * usage.used_fraction)
    )
    title = _("Volume {volume} is nearly full")
    if len(volume.brick_sets) > 1:
        title = _("A set of volume {volume} is nearly full")
        if volume.available_bytes is not None:
            text += " " + _("The volume has {free} free in total.").format(free=format_size(volume.available_bytes))
    return volume_problem(
        volume,
        key="full",
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=(_("Add space, or delete files and empty any recycle bins."),),
        action=_add_space_action(volume),
    )


def _add_space_action(volume: Volume) -> Action:
    if volume.active_task is not None:  # bricks cannot be added until the task has ended
        return Action("gluster.show", volume.name, _("Show volume"))
    return Action("storage.add-space", volume.name, _("Add space…"))
