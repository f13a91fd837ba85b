"""The named preconditions of plan steps, evaluated against a state."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.volumes import split_brick
from nasclustergui.subsystems.gluster.model import GlusterState, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.step_conditions import Require

# These need `volume status`, and so glusterd's lock.
PRECONDITIONS_NEEDING_STATUS = frozenset({Require.NO_REBALANCE_OR_REMOVAL_RUNNING, Require.REBALANCE_RUNNING})
CheckArgs = Mapping[str, str]


def first_violation(precondition: str, args: CheckArgs, state: GlusterState) -> str:
    """Return why the first failing precondition fails, as one sentence, or "" if all hold.

    Args:
        precondition: The names of the preconditions, separated by spaces.
        args: "volume", "id" (the volume's UUID) and "bricks" (one per line).
    """
    for name in precondition.split():
        reason = PRECONDITIONS[name](args, state)
        if reason:
            return reason.format(volume=args.get("volume", ""))
    return ""


def _check_absent(args: CheckArgs, state: GlusterState) -> str:
    return _("A volume named {volume} has been created in the meantime.") if _find_volume(args, state) else ""


def _check_exists(args: CheckArgs, state: GlusterState) -> str:
    return "" if _find_volume(args, state) else _("Volume {volume} no longer exists.")


def _check_same_volume(args: CheckArgs, state: GlusterState) -> str:
    volume = _find_volume(args, state)
    unchanged = volume is not None and volume.uuid == args["id"]
    return "" if unchanged else _("{volume} is no longer the same volume as when the plan was made.")


def _check_started(args: CheckArgs, state: GlusterState) -> str:
    return _check_exists(args, state) or (
        "" if _is_started(args, state) else _("Volume {volume} is no longer started.")
    )


def _check_not_started(args: CheckArgs, state: GlusterState) -> str:
    return _check_exists(args, state) or (
        _("Volume {volume} has been started in the meantime.") if _is_started(args, state) else ""
    )


def _is_started(args: CheckArgs, state: GlusterState) -> bool:
    volume = _find_volume(args, state)
    return volume is not None and volume.status is VolumeStatus.STARTED


def _check_no_task(args: CheckArgs, state: GlusterState) -> str:
    volume = _find_volume(args, state)
    for task in volume.tasks if volume else ():
        if task.state is TaskState.RUNNING:
            if task.kind is TaskKind.REMOVE_BRICK:
                return _("Bricks are being removed from {volume}.")
            return _("A rebalance of {volume} has started in the meantime.")
    return ""


def _check_rebalance_running(args: CheckArgs, state: GlusterState) -> str:
    volume = _find_volume(args, state)
    kinds = (TaskKind.REBALANCE, TaskKind.FIX_LAYOUT)
    if volume and any(task.kind in kinds and task.state is TaskState.RUNNING for task in volume.tasks):
        return ""
    return _("The rebalance of {volume} has already ended.")


def _check_bricks_unused(args: CheckArgs, state: GlusterState) -> str:
    """Check that no volume uses the bricks. Compare by peer UUID, because a peer can have several names."""
    ids = {brick.host: brick.host_uuid for volume in state.volumes for brick in volume.bricks if brick.host_uuid}
    ids |= {host: peer.uuid for peer in state.peers for host in peer.hostnames}
    expected_bricks = {(ids.get(host, host), path) for host, path in map(split_brick, args["bricks"].splitlines())}
    for volume in state.volumes:
        for brick in volume.bricks:
            if (brick.host_uuid or ids.get(brick.host, brick.host), brick.path) in expected_bricks:
                text = _("{brick} is now a brick of volume {other}.")
                return text.format(brick=_escape_braces(brick.name), other=volume.name)
    return ""


def _check_peers_connected(args: CheckArgs, state: GlusterState) -> str:
    disconnected = state.disconnected_peer_names
    text = _("GlusterFS would reject this while peers are disconnected: {nodes}.")
    return text.format(nodes=_escape_braces(", ".join(disconnected))) if disconnected else ""


def _find_volume(args: CheckArgs, state: GlusterState) -> Volume | None:
    return state.volume(args["volume"])


def _escape_braces(text: str) -> str:
    """Escape braces for the second `format` call in `first_violation`."""
    return text.replace("{", "{{").replace("}", "}}")


PRECONDITIONS: dict[str, Callable[[CheckArgs, GlusterState], str]] = {
    Require.VOLUME_ABSENT: _check_absent,
    Require.VOLUME_EXISTS: _check_exists,
    Require.VOLUME_UUID_UNCHANGED: _check_same_volume,
    Require.VOLUME_STARTED: _check_started,
    Require.VOLUME_NOT_STARTED: _check_not_started,
    Require.NO_REBALANCE_OR_REMOVAL_RUNNING: _check_no_task,
    Require.REBALANCE_RUNNING: _check_rebalance_running,
    Require.BRICKS_UNUSED: _check_bricks_unused,
    Require.PEERS_CONNECTED: _check_peers_connected,
}
