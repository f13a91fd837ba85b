"""The actions on a volume, their labels, and the reasons why they may be unavailable."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.bricks.removal import find_remove_brick_task
from nasclustergui.subsystems.gluster.bricks.replica_count import why_not_increase_replicas, why_not_reduce_replicas
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)


class VolumeAction(StrEnum):
    """An action on a volume. The value is used in action IDs such as "gluster.heal:data"."""

    START = "start"
    STOP = "stop"
    DELETE = "delete"
    REBALANCE = "rebalance"
    FIX_LAYOUT = "fix-layout"
    REBALANCE_STOP = "rebalance-stop"
    HEAL = "heal"
    HEAL_FULL = "heal-full"
    ADD_BRICKS = "add-brick"
    RESTART_BRICKS = "start-force"
    REPLACE_FAILED_DISK = "failed-disk"
    REPLACE_BRICK = "replace-brick"
    RESET_BRICK = "reset-brick"
    INCREASE_REPLICAS = "more-copies"
    REMOVE_BRICKS = "remove-brick"
    REMOVAL_FINISH = "remove-brick-finish"
    REMOVAL_RETRY = "remove-brick-retry"
    REMOVAL_STOP = "remove-brick-stop"


MOUNT_ACTION = "mount"  # as in the action ID "gluster.mount:data"
REMOVAL_ACTIONS = (VolumeAction.REMOVAL_FINISH, VolumeAction.REMOVAL_RETRY, VolumeAction.REMOVAL_STOP)


class ActionLabel(NamedTuple):
    text: str
    icon: str


def action_labels() -> Mapping[VolumeAction, ActionLabel]:
    """Return the text and icon of every action, as used on buttons, in menus and in the search."""
    return {
        VolumeAction.START: ActionLabel(_("Start…"), "play"),
        VolumeAction.STOP: ActionLabel(_("Stop…"), "circle-stop"),
        VolumeAction.DELETE: ActionLabel(_("Delete…"), "trash-2"),
        VolumeAction.REBALANCE: ActionLabel(_("Rebalance…"), "arrow-left-right"),
        VolumeAction.FIX_LAYOUT: ActionLabel(_("Fix layout only…"), "git-compare"),
        VolumeAction.REBALANCE_STOP: ActionLabel(_("Stop rebalance…"), "circle-stop"),
        VolumeAction.HEAL: ActionLabel(_("Index heal…"), "heart-pulse"),
        VolumeAction.HEAL_FULL: ActionLabel(_("Full heal…"), "search"),
        VolumeAction.ADD_BRICKS: ActionLabel(_("Add bricks…"), "plus"),
        VolumeAction.RESTART_BRICKS: ActionLabel(_("Start offline bricks…"), "rotate-cw"),
        VolumeAction.REPLACE_FAILED_DISK: ActionLabel(_("Replace failed disk…"), "disc"),
        VolumeAction.REPLACE_BRICK: ActionLabel(_("Replace brick…"), "hard-drive"),
        VolumeAction.RESET_BRICK: ActionLabel(_("Reset brick…"), "undo-2"),
        VolumeAction.INCREASE_REPLICAS: ActionLabel(_("Increase replica count…"), "copy"),
        VolumeAction.REMOVE_BRICKS: ActionLabel(_("Remove bricks…"), "minus"),
        VolumeAction.REMOVAL_FINISH: ActionLabel(_("Monitor and commit removal…"), "circle-check"),
        VolumeAction.REMOVAL_RETRY: ActionLabel(_("Retry removal…"), "rotate-cw"),
        VolumeAction.REMOVAL_STOP: ActionLabel(_("Stop removal…"), "circle-stop"),
    }


def disabled_reasons(volume: Volume, state: GlusterState, unreadable: str = "") -> Mapping[VolumeAction, str]:
    """Return why each action is unavailable, or "" if it is available.

    `unreadable` is why the pool cannot be read now. If it is not empty, it disables all actions.
    """
    if unreadable:
        return dict.fromkeys(VolumeAction, unreadable)
    started = volume.status is VolumeStatus.STARTED
    task = volume.active_task
    unreplicated = volume.type is VolumeType.DISTRIBUTE
    stopped_reason = "" if started else _("The volume is stopped.")
    task_reason = ""
    if task is not None:
        removal = task.kind is TaskKind.REMOVE_BRICK
        task_reason = (
            _("Bricks are being removed from the volume.") if removal else _("A rebalance is running on the volume.")
        )
    rebalance_reason = stopped_reason or (
        _("The volume has only one set of bricks, so there is nothing to rebalance.")
        if len(volume.brick_sets) < 2
        else task_reason
    )
    rebalancing = task is not None and task.kind is not TaskKind.REMOVE_BRICK
    heal_reason = stopped_reason or (_("A distributed volume has no replicas to heal from.") if unreplicated else "")
    replace_reason = _("The volume has no redundancy. Add a brick, then remove the old one.") if unreplicated else ""
    none_offline = all(brick.online is not False for brick in volume.bricks)
    finish_reason, retry_reason, stop_reason = removal_action_blockers(volume)
    # Pending heals count, because a disk replacement may be in its heal stage.
    healthy = not volume.heal_pending and all(brick.online for brick in volume.bricks)
    return {
        VolumeAction.START: _("The volume is already started.") if started else "",
        VolumeAction.STOP: stopped_reason,
        VolumeAction.DELETE: _delete_blocker(state),
        VolumeAction.REBALANCE: rebalance_reason,
        VolumeAction.FIX_LAYOUT: rebalance_reason,
        VolumeAction.REBALANCE_STOP: stopped_reason
        or ("" if rebalancing else _("No rebalance is running on the volume.")),
        VolumeAction.HEAL: heal_reason or _heal_blocker(volume, state),
        VolumeAction.HEAL_FULL: heal_reason,
        VolumeAction.ADD_BRICKS: task_reason,
        VolumeAction.RESTART_BRICKS: stopped_reason or (_("All bricks are online.") if none_offline else ""),
        VolumeAction.REPLACE_FAILED_DISK: stopped_reason
        or task_reason
        or (_("All bricks are online and no heals are pending.") if healthy else ""),
        VolumeAction.REPLACE_BRICK: stopped_reason or task_reason or replace_reason,
        VolumeAction.RESET_BRICK: stopped_reason or task_reason,
        VolumeAction.INCREASE_REPLICAS: task_reason or why_not_increase_replicas(volume),
        VolumeAction.REMOVE_BRICKS: removal_blocker(volume, task_reason),
        VolumeAction.REMOVAL_FINISH: stopped_reason or finish_reason,
        VolumeAction.REMOVAL_RETRY: stopped_reason or retry_reason,
        VolumeAction.REMOVAL_STOP: stop_reason,
    }


def _delete_blocker(state: GlusterState) -> str:
    disconnected = state.disconnected_peer_names
    text = _("GlusterFS can only delete a volume while all peers are connected. Disconnected: {node}.")
    return text.format(node=", ".join(disconnected)) if disconnected else ""


def _heal_blocker(volume: Volume, state: GlusterState) -> str:
    disconnected = [
        brick.node_or_host
        for brick in volume.bricks
        if brick.online is False and brick.host_uuid in state.disconnected_uuids
    ]
    if disconnected:
        text = _("Disconnected: {node}. The bricks there are healed automatically after reconnecting.")
        return text.format(node=", ".join(dict.fromkeys(disconnected)))
    return _("No heals are pending.") if volume.is_healed else ""


def has_failed_disk(volume: Volume, state: GlusterState) -> bool:
    """Return whether a brick is offline although its peer is connected, which suggests a failed disk."""
    started = volume.status is VolumeStatus.STARTED
    return started and any(
        brick.online is False and brick.host_uuid not in state.disconnected_uuids for brick in volume.bricks
    )


def removal_blocker(volume: Volume, busy: str) -> str:
    """Return why neither sets nor replicas can be removed, or "". `busy` describes a running task, if any."""
    if find_remove_brick_task(volume.tasks) is not None:
        return _("Bricks are being removed from the volume.")
    if busy or not why_not_reduce_replicas(volume):
        return busy
    if len(volume.brick_sets) < 2:
        return _("The only set cannot be removed, because its files would have nowhere to go.")
    stopped = volume.status is not VolumeStatus.STARTED
    return _("The volume is stopped, so its files cannot be migrated.") if stopped else ""


def removal_action_blockers(volume: Volume) -> tuple[str, str, str]:
    """Return why a brick removal cannot be committed, retried and stopped; "" for each that is possible."""
    task = find_remove_brick_task(volume.tasks)
    if task is None:
        no_removal = _("No bricks are being removed from the volume.")
        return no_removal, no_removal, no_removal
    left_files_behind = task.state in (TaskState.COMPLETED, TaskState.STOPPED) and task.files_not_migrated
    stuck = left_files_behind or task.state in (TaskState.FAILED, TaskState.STALE)
    in_progress = task.state in (TaskState.RUNNING, TaskState.NOT_STARTED)
    finish = _("Some files remain on the bricks. Retry the removal or stop it.") if stuck else ""
    return finish, _("The removal is in progress.") if in_progress else "", ""
