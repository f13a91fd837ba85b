"""The checks behind `gluster.postconditions`. Each one queries GlusterFS again."""

import posixpath
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES, TextFormat, flag
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.checks import VolumeCheck, read_tasks
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.commands.volumes import split_brick
from nasclustergui.subsystems.gluster.liveness.probe import PingResult
from nasclustergui.subsystems.gluster.liveness.read import survey_bricks
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE
from nasclustergui.subsystems.gluster.options.read import parse_values
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.self_heal import OFF_VALUES

ON_VALUES = frozenset({"on", "yes", "true", "enable", "enabled", "1"})


@dataclass(frozen=True)
class VolumeStatusIs(VolumeCheck, postcondition="volume_status_is"):
    """The volume exists and, unless `started` is None, has that status."""

    started: Annotated[bool | None, flag("yes", "")] = None

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = self.find_volume(pool, job)
        if volume is None:
            return _missing_volume_message(self.volume)
        started = volume.status is VolumeStatus.STARTED
        if self.started in (None, started):
            return ""
        text = _("Volume {volume} is still started.") if started else _("Volume {volume} is not started.")
        return text.format(volume=volume.name)


class VolumeGone(VolumeCheck, postcondition="volume_gone"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        return _("Volume {volume} still exists.").format(volume=self.volume) if self.find_volume(pool, job) else ""


@dataclass(frozen=True)
class BricksAre(VolumeCheck, postcondition="bricks_are"):
    set_size: int | None
    present: Annotated[tuple[str, ...], LINES] = ()
    absent: Annotated[tuple[str, ...], LINES] = ()

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_volumes_and_peers(job)
        volume = state.volume(self.volume)
        if volume is None:
            return _missing_volume_message(self.volume)
        if missing := [name for name in self.present if not _find_brick(name, volume.bricks, state)]:
            return _("The volume does not contain {bricks}.").format(bricks=summarize_names(missing))
        if remaining := [name for name in self.absent if _find_brick(name, volume.bricks, state)]:
            return _("The volume still contains {bricks}.").format(bricks=summarize_names(remaining))
        if self.set_size and self.set_size != volume.set_size:
            return _("The number of bricks per set is {n}.").format(n=volume.set_size)
        return ""


@dataclass(frozen=True)
class BricksRespond(VolumeCheck, postcondition="bricks_respond"):
    """glusterd reports the bricks as online with a port, and they answer a ping on it."""

    bricks: Annotated[tuple[str, ...], LINES]

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_volumes_and_peers(job)
        volume = state.volume(self.volume)
        if volume is None:
            return _missing_volume_message(self.volume)
        reported = _online_bricks(pool, volume, job)
        by_name = {name: _find_brick(name, reported, state) for name in self.bricks}
        if down := [name for name, brick in by_name.items() if brick is None or not brick.port]:
            return _("Offline: {bricks}.").format(bricks=summarize_names(down))
        nodes = {peer.uuid: peer.node for peer in state.peers}
        running = tuple(replace(brick, node=nodes.get(brick.host_uuid, "")) for brick in by_name.values() if brick)
        survey = survey_bricks(pool, [replace(volume, bricks=running)], job, fallback_node=state.queried_node)
        replies = survey.ping_results
        unresponsive = [brick.name for brick in running if replies.get(brick.name) is not PingResult.ANSWERED]
        return _("No response from {bricks}.").format(bricks=summarize_names(unresponsive)) if unresponsive else ""


@dataclass(frozen=True)
class BrickStopped(VolumeCheck, postcondition="brick_stopped"):
    brick: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_volumes_and_peers(job)
        volume = state.volume(self.volume)
        if volume is None:
            return _missing_volume_message(self.volume)
        running = _find_brick(self.brick, _online_bricks(pool, volume, job), state)
        return _("Brick {brick} is still running.").format(brick=self.brick) if running else ""


@dataclass(frozen=True)
class TaskEnded(VolumeCheck, postcondition="task_ended"):
    """A rebalance is no longer running, or a brick removal is no longer listed at all."""

    task: TaskKind

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = pool.read_volume(self.volume, job)
        tasks = read_tasks(pool, volume, job)
        if self.task is TaskKind.REMOVE_BRICK:
            if any(task.kind is TaskKind.REMOVE_BRICK for task in tasks):
                return _("Bricks are being removed from {volume}.").format(volume=volume.name)
        elif any(task.kind is not TaskKind.REMOVE_BRICK and task.state is TaskState.RUNNING for task in tasks):
            return _("A rebalance of {volume} is running.").format(volume=volume.name)
        return ""


@stored_as(may_be_unset="unset")
@dataclass(frozen=True)
class OptionIs(VolumeCheck, postcondition="option_is"):
    option: str
    value: Annotated[str | None, TextFormat(parse=str)] = None  # None if it must be unset
    may_be_unset: Annotated[bool, flag("ok", "")] = False

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        if self.volume == POOL_SCOPE:
            command = commands.gluster("volume", "get", POOL_SCOPE, self.option)
            reported = pool.query(command, parse_values, job)[self.option]
            actual = None if reported.is_default and self.value is None else reported.value
        else:
            actual = pool.read_volume(self.volume, job).options.get(self.option)
        if actual is None:
            return (
                "" if self.value is None or self.may_be_unset else _("{option} is not set.").format(option=self.option)
            )
        if self.value is not None and same_value(actual, self.value):
            return ""
        return _("{option} is {value}.").format(option=self.option, value=actual)


@dataclass(frozen=True)
class PeerMembership(Check[Pool], postcondition="peer_membership"):
    host: str
    member: bool

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        member = any(self.host in peer.hostnames for peer in pool.read_volumes_and_peers(job).peers)
        if member == self.member:
            return ""
        text = _("{host} is still in the pool.") if member else _("{host} is not in the pool.")
        return text.format(host=self.host)


def same_value(actual: str, expected: str) -> bool:
    """Compare two option values, allowing for the different spellings of booleans and percentages."""
    spellings = {value.strip().casefold().removesuffix("%") for value in (actual, expected)}
    return len(spellings) == 1 or spellings <= ON_VALUES or spellings <= OFF_VALUES


def _find_brick(name: str, bricks: Iterable[Brick], state: GlusterState) -> Brick | None:
    """Find a brick by its path and any name of its peer."""
    host, path = split_brick(name)
    peers = {peer.uuid for peer in state.peers if host in peer.hostnames}
    same_path = (brick for brick in bricks if posixpath.normpath(brick.path) == posixpath.normpath(path))
    return next((brick for brick in same_path if brick.host == host or brick.host_uuid in peers), None)


def _online_bricks(pool: Pool, volume: Volume, job: Job) -> list[Brick]:
    if volume.status is not VolumeStatus.STARTED:
        return []
    reports = pool.query(commands.volume_status(volume.name), parse_status, job)
    return [brick for report in reports for brick in report.bricks if brick.online]


def _missing_volume_message(volume: str) -> str:
    return _("Volume {volume} does not exist.").format(volume=volume)
