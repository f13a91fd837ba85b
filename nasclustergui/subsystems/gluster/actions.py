"""The actions on a volume, why they may be unavailable, and what the actions of the tabs share."""

from collections.abc import Mapping
from enum import StrEnum
from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.attributes.plans import (
    plan_repair_attributes,
    why_no_attribute_repair,
)
from nasclustergui.subsystems.gluster.bricks.plans import plan_finish_removal, plan_retry_removal, plan_stop_removal
from nasclustergui.subsystems.gluster.bricks.removal import find_remove_brick_task
from nasclustergui.subsystems.gluster.bricks.replica_count import why_not_increase_replicas, why_not_reduce_replicas
from nasclustergui.subsystems.gluster.connected_clients import clients_placeholder
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.quota.blocked_heals import (
    can_quota_block_heals,
)
from nasclustergui.subsystems.gluster.quota.safeguards import (
    plan_unblock_heals,
)
from nasclustergui.subsystems.gluster.volumes import plans

tab_action = partial(RowAction, needs_no_selection=True)  # Acts on the tab's volume or the pool, not on a row


class ActionState[R](NamedTuple):
    """What decides whether an action in a volume's tab is available. `reading` is the tab's own data."""

    volume: Volume
    pool: GlusterState
    reading: R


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
    UNBLOCK_HEALS = "unblock-heals"
    REPAIR_ATTRIBUTES = "repair-attributes"
    START_QUOTA_DAEMON = "start-quota-daemon"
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
# Listed only while they are available
OCCASIONAL_ACTIONS = (*REMOVAL_ACTIONS, VolumeAction.UNBLOCK_HEALS, VolumeAction.START_QUOTA_DAEMON)


def volume_actions() -> Mapping[VolumeAction, RowAction]:
    """Return the actions in menu order. For those without a plan function, `VolumeProposals` opens a dialog."""
    rebalance = partial(tab_action, menu_group="rebalance")
    heal = partial(tab_action, menu_group="heal")
    bricks = partial(tab_action, menu_group="bricks")
    fix_layout = partial(plans.plan_rebalance, fix_layout=True)
    force_start = partial(plans.plan_start, force=True)
    actions = (
        tab_action(VolumeAction.START, _("Start…"), "play", plans.plan_start),
        tab_action(VolumeAction.STOP, _("Stop…"), "circle-stop", _plan_stop),
        tab_action(VolumeAction.DELETE, _("Delete…"), "trash-2", _plan_delete, button_kind="danger", keywords="remove"),
        rebalance(VolumeAction.REBALANCE, _("Rebalance…"), "arrow-left-right", plans.plan_rebalance),
        rebalance(VolumeAction.FIX_LAYOUT, _("Fix layout only…"), "git-compare", fix_layout, keywords="rebalance"),
        rebalance(VolumeAction.REBALANCE_STOP, _("Stop rebalance…"), "circle-stop", plans.plan_rebalance_stop),
        heal(VolumeAction.HEAL, _("Index heal…"), "heart-pulse", plans.plan_heal),
        heal(VolumeAction.HEAL_FULL, _("Full heal…"), "search", partial(plans.plan_heal, full=True)),
        heal(VolumeAction.UNBLOCK_HEALS, _("Unblock heals…"), "gauge", plan_unblock_heals, keywords="quota"),
        heal(VolumeAction.REPAIR_ATTRIBUTES, _("Repair directory attributes…"), "folder", plan_repair_attributes),
        bricks(VolumeAction.START_QUOTA_DAEMON, _("Start quota daemon…"), "play", force_start),
        bricks(VolumeAction.REMOVAL_FINISH, _("Monitor and commit removal…"), "circle-check", plan_finish_removal),
        bricks(VolumeAction.REMOVAL_RETRY, _("Retry removal…"), "rotate-cw", plan_retry_removal),
        bricks(VolumeAction.REMOVAL_STOP, _("Stop removal…"), "circle-stop", plan_stop_removal),
        bricks(VolumeAction.ADD_BRICKS, _("Add bricks…"), "plus", keywords="expand grow"),
        bricks(VolumeAction.INCREASE_REPLICAS, _("Increase replica count…"), "copy"),
        bricks(VolumeAction.RESTART_BRICKS, _("Start offline bricks…"), "rotate-cw", force_start, keywords="force"),
        bricks(VolumeAction.REPLACE_FAILED_DISK, _("Replace failed disk…"), "disc"),
        bricks(VolumeAction.REPLACE_BRICK, _("Replace brick…"), "hard-drive"),
        bricks(VolumeAction.RESET_BRICK, _("Reset brick…"), "undo-2"),
        bricks(VolumeAction.REMOVE_BRICKS, _("Remove bricks…"), "minus", button_kind="danger", keywords="shrink"),
    )
    return {
        VolumeAction(action.id): action._replace(unavailable_reason=partial(_why_unavailable, VolumeAction(action.id)))
        for action in actions
    }


def share_actions() -> tuple[RowAction, ...]:
    """Return the actions that lead from a volume to a new share on it."""
    return (
        tab_action("share", _("Share…"), "share-2", button_kind="primary", keywords="smb samba windows create"),
        tab_action("export", _("Export over NFS…"), "folder", keywords="share ganesha create"),
    )


def _plan_stop(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    return plans.plan_stop(volume, state, cluster, clients_placeholder(volume.name))


def _plan_delete(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    return plans.plan_delete(volume, state, cluster, clients_placeholder(volume.name))


def _why_unavailable(action: VolumeAction, state: ActionState[object], _item: None) -> str:
    return disabled_reasons(state.volume, state.pool)[action]


def why_stopped[R](state: ActionState[R], _item: object = None) -> str:
    return "" if state.volume.status is VolumeStatus.STARTED else _("The volume is stopped.")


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
    unblock_reason = "" if can_quota_block_heals(volume, state) else _("Quotas do not block the heals of this volume.")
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
        VolumeAction.UNBLOCK_HEALS: unblock_reason,
        VolumeAction.REPAIR_ATTRIBUTES: stopped_reason or why_no_attribute_repair(volume),
        VolumeAction.START_QUOTA_DAEMON: "" if volume.quota.nodes_without_daemon else _("No quota daemon is missing."),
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
