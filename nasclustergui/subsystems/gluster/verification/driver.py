"""The verifiers for `gluster.postconditions`. Each one queries GlusterFS again.

A verifier returns a sentence on what it observed instead, or "" if the postcondition holds. In `args`, a flag is "yes"
or "".
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.status import StatusReport, parse_status
from nasclustergui.subsystems.gluster.commands.volumes import split_brick
from nasclustergui.subsystems.gluster.liveness.probe import PingResult
from nasclustergui.subsystems.gluster.liveness.read import survey_bricks
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE
from nasclustergui.subsystems.gluster.options.read import parse_values
from nasclustergui.subsystems.gluster.pool import Pool, PostconditionVerifier, VerifierArgs
from nasclustergui.subsystems.gluster.self_heal import OFF_VALUES

ON_VALUES = frozenset({"on", "yes", "true", "enable", "enabled", "1"})


def volume_status_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the volume exists and, if "started" is given, that it has that status."""
    volume = pool.read_volumes_and_peers(job).volume(args["volume"])
    if volume is None:
        return _missing_volume_message(args)
    started = volume.status is VolumeStatus.STARTED
    if "started" not in args or started == bool(args["started"]):
        return ""
    text = _("Volume {volume} is still started.") if started else _("Volume {volume} is not started.")
    return text.format(volume=volume.name)


def volume_gone(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the volume no longer exists."""
    exists = pool.read_volumes_and_peers(job).volume(args["volume"]) is not None
    return _("Volume {volume} still exists.").format(volume=args["volume"]) if exists else ""


def bricks_are(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the volume contains the added bricks, or no longer contains the removed ones."""
    state = pool.read_volumes_and_peers(job)
    volume = state.volume(args["volume"])
    if volume is None:
        return _missing_volume_message(args)
    if missing := [
        name for name in args.get("present", "").splitlines() if not _find_brick(name, volume.bricks, state)
    ]:
        return _("The volume does not contain {bricks}.").format(bricks=summarize_names(missing))
    if remaining := [name for name in args.get("absent", "").splitlines() if _find_brick(name, volume.bricks, state)]:
        return _("The volume still contains {bricks}.").format(bricks=summarize_names(remaining))
    if args["set_size"] and int(args["set_size"]) != volume.set_size:
        return _("The number of bricks per set is {n}.").format(n=volume.set_size)
    return ""


def bricks_respond(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that glusterd reports the bricks as online with a port, and that they answer a ping on it."""
    state = pool.read_volumes_and_peers(job)
    volume = state.volume(args["volume"])
    if volume is None:
        return _missing_volume_message(args)
    reported = [
        brick for report in _read_status(pool, volume, section="", job=job) for brick in report.bricks if brick.online
    ]
    by_name = {name: _find_brick(name, reported, state) for name in args["bricks"].splitlines()}
    if down := [name for name, brick in by_name.items() if brick is None or not brick.port]:
        return _("Offline: {bricks}.").format(bricks=summarize_names(down))
    nodes = {peer.uuid: peer.node for peer in state.peers}
    running = tuple(replace(brick, node=nodes.get(brick.host_uuid, "")) for brick in by_name.values() if brick)
    replies = survey_bricks(pool, [replace(volume, bricks=running)], job, fallback_node=state.queried_node).ping_results
    unresponsive = [brick.name for brick in running if replies.get(brick.name) is not PingResult.ANSWERED]
    return _("No response from {bricks}.").format(bricks=summarize_names(unresponsive)) if unresponsive else ""


def brick_stopped(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the brick is no longer running."""
    state = pool.read_volumes_and_peers(job)
    volume = state.volume(args["volume"])
    if volume is None:
        return _missing_volume_message(args)
    running = [
        brick for report in _read_status(pool, volume, section="", job=job) for brick in report.bricks if brick.online
    ]
    return (
        _("Brick {brick} is still running.").format(brick=args["brick"])
        if _find_brick(args["brick"], running, state)
        else ""
    )


def task_ended(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that a rebalance is no longer running, or that a brick removal is no longer listed at all."""
    volume = pool.read_volume(args["volume"], job)
    tasks = [task for report in _read_status(pool, volume, "tasks", job) for task in report.tasks]
    if args["task"] == TaskKind.REMOVE_BRICK:
        if any(task.kind is TaskKind.REMOVE_BRICK for task in tasks):
            return _("Bricks are being removed from {volume}.").format(volume=volume.name)
    elif any(task.kind is not TaskKind.REMOVE_BRICK and task.state is TaskState.RUNNING for task in tasks):
        return _("A rebalance of {volume} is running.").format(volume=volume.name)
    return ""


def option_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify an option's value.

    Without the argument "value", the option must be unset. With the argument "unset", it may also be unset.
    """
    option = args["option"]
    expected = args.get("value")
    if args["volume"] == POOL_SCOPE:
        reported = pool.query(commands.gluster("volume", "get", POOL_SCOPE, option), parse_values, job)[option]
        actual = None if reported.is_default and expected is None else reported.value
    else:
        actual = pool.read_volume(args["volume"], job).options.get(option)
    if actual is None:
        return "" if expected is None or "unset" in args else _("{option} is not set.").format(option=option)
    if expected is not None and same_value(actual, expected):
        return ""
    return _("{option} is {value}.").format(option=option, value=actual)


def peer_membership(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the host is in the pool, or that it is not, as the postcondition expects."""
    member = any(args["host"] in peer.hostnames for peer in pool.read_volumes_and_peers(job).peers)
    if member == bool(args["member"]):
        return ""
    text = _("{host} is still in the pool.") if member else _("{host} is not in the pool.")
    return text.format(host=args["host"])


def same_value(actual: str, expected: str) -> bool:
    """Compare two option values, allowing for the different spellings of booleans and percentages."""
    spellings = {value.strip().casefold().removesuffix("%") for value in (actual, expected)}
    return len(spellings) == 1 or spellings <= ON_VALUES or spellings <= OFF_VALUES


def _read_status(pool: Pool, volume: Volume, section: str, job: Job) -> tuple[StatusReport, ...]:
    if volume.status is not VolumeStatus.STARTED:
        return ()
    return pool.query(commands.volume_status(volume.name, section), parse_status, job)


def _find_brick(name: str, bricks: Iterable[Brick], state: GlusterState) -> Brick | None:
    """Find a brick by its path and any name of its peer."""
    host, path = split_brick(name)
    peers = {peer.uuid for peer in state.peers if host in peer.hostnames}
    same_path = (brick for brick in bricks if posixpath.normpath(brick.path) == posixpath.normpath(path))
    return next((brick for brick in same_path if brick.host == host or brick.host_uuid in peers), None)


def _missing_volume_message(args: VerifierArgs) -> str:
    return _("Volume {volume} does not exist.").format(volume=args["volume"])


# The names of the functions in these tables are stored in plans and must not change.

# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (
    volume_status_is,
    volume_gone,
    bricks_are,
    bricks_respond,
    brick_stopped,
    task_ended,
    option_is,
    peer_membership,
)
