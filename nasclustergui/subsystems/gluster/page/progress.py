"""Progress bars for rebalances, brick removals and heals."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import estimate_text, format_count, format_duration, format_percent
from nasclustergui.subsystems.gluster.bricks.removal import find_remove_brick_task
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.heal.history import HealHistory
from nasclustergui.subsystems.gluster.model import Brick, NodeProgress, Task, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.volume_rows import ProgressValue
from nasclustergui.subsystems.gluster.rebalance.history import TaskHistory
from nasclustergui.subsystems.gluster.rebalance.meter import node_key


class VolumeProgress:
    """Creates progress bars from the task and heal histories, which are updated with each reading."""

    def __init__(self, tasks: TaskHistory, heals: HealHistory) -> None:
        self._tasks = tasks
        self._heals = heals

    def progress_value(self, volume: Volume, brick: Brick | None = None) -> ProgressValue | None:
        """Return the progress of the volume's current task, or of one brick's node. Return None if it is idle."""
        if volume.status is not VolumeStatus.STARTED:
            return None
        task = volume.active_task
        if task is not None and task.state is TaskState.RUNNING:
            return self._task_bar(volume, task, brick)
        if brick is not None:
            return None
        if (removal := find_remove_brick_task(volume.tasks)) is not None:
            return pending_removal_bar(removal)
        # an offline brick cannot be healed
        healing = volume.heal_pending and all(brick.online for brick in volume.bricks)
        return _estimate_bar(self._heals.for_volume(volume).estimate) if healing else None

    def _task_bar(self, volume: Volume, task: Task, brick: Brick | None) -> ProgressValue | None:
        tracked = self._tasks.running_task(volume)
        if brick is None:
            return _estimate_bar(tracked.estimate if tracked is not None else ProgressEstimate())
        node = next((node for node in task.node_progress if _is_on_node(node, brick)), None)
        if node is None:
            return None
        return node_progress_value(
            node,
            tracked.node_estimates.get(node_key(node), ProgressEstimate())
            if tracked is not None
            else ProgressEstimate(),
        )


def pending_removal_bar(removal: Task) -> ProgressValue:
    """Return the bar for a brick removal that is neither migrating files nor committed."""
    remaining = removal.files_not_migrated
    if removal.state is TaskState.NOT_STARTED:
        return ProgressValue(
            0.0, _("paused: node offline"), _("GlusterFS resumes the removal once the nodes are back online.")
        )
    if removal.state is TaskState.COMPLETED and not remaining:
        return ProgressValue(1.0, _("not committed"), _("Commit or stop the removal. No rebalance can run until then."))
    ended = removal.state is TaskState.COMPLETED  # if it was interrupted, the number of remaining files is unknown
    text = (
        ngettext("{n} file remaining", "{n} files remaining", remaining).format(n=format_count(remaining))
        if remaining and ended
        else _("failed")
    )
    return ProgressValue(0.0, text, _("Fix the cause and retry the removal, or stop it and keep the bricks."))


def node_progress_value(node: NodeProgress, estimate: ProgressEstimate) -> ProgressValue:
    """Return the bar for one node's part of a task."""
    match node.state:
        case TaskState.COMPLETED:
            return ProgressValue(1.0, _("done"), describe_node_progress(node))
        case TaskState.FAILED:
            return ProgressValue(0.0, _("failed"), describe_node_progress(node))
        case TaskState.STOPPED:
            return ProgressValue(0.0, _("stopped"), describe_node_progress(node))
        case TaskState.RUNNING:
            return _estimate_bar(estimate, describe_node_progress(node))
        case _:
            return ProgressValue(0.0, _("waiting"), tip="")


def describe_node_progress(node: NodeProgress) -> str:
    """Summarize a node's counters for the tooltip."""
    text = _("{files} files moved, {scanned} scanned, {failed} failed, {skipped} skipped in {time}")
    return text.format(
        files=format_count(node.files),
        scanned=format_count(node.lookups),
        failed=format_count(node.failures),
        skipped=format_count(node.skipped),
        time=format_duration(node.run_time_seconds),
    )


def _is_on_node(node: NodeProgress, brick: Brick) -> bool:
    if node.host_uuid and brick.host_uuid:
        return node.host_uuid == brick.host_uuid
    return node.node in (brick.host, brick.node)


def _estimate_bar(estimate: ProgressEstimate, details: str = "") -> ProgressValue:
    if estimate.progress is None:
        return ProgressValue(0.0, _("no estimate yet"), details)
    percentage = format_percent(int(estimate.progress * 100))
    if estimate.seconds_left_range is None:
        return ProgressValue(estimate.progress, _("{percent}, no estimate yet").format(percent=percentage), details)
    _low, likely, _high = estimate.seconds_left_range
    text = _("{percent}, {time} left").format(percent=percentage, time=format_duration(likely))
    lines = [estimate_text(*estimate.seconds_left_range)]
    if estimate.rate:
        lines.append(_("{n} files per minute").format(n=format_count(estimate.rate * 60)))
    if details:
        lines.append(details)
    return ProgressValue(estimate.progress, text, "\n".join(lines))
