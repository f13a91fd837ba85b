"""The preconditions that GlusterFS features share."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.commands.volumes import split_brick
from nasclustergui.subsystems.gluster.model import Task, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool

Preconditions = Sequence[Check[Pool]]


@dataclass(frozen=True)
class VolumeCheck(Check[Pool]):
    """A statement about the volume with this name."""

    volume: str

    def find_volume(self, pool: Pool, job: Job) -> Volume | None:
        return pool.read_volumes_and_peers(job).volume(self.volume)


class VolumeAbsent(VolumeCheck, precondition="volume_absent"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("A volume named {volume} has been created in the meantime.")
        return text.format(volume=self.volume) if self.find_volume(pool, job) else ""


class VolumeExists(VolumeCheck, precondition="volume_exists"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        return "" if self.find_volume(pool, job) else _("Volume {volume} no longer exists.").format(volume=self.volume)


@stored_as(uuid="id")
@dataclass(frozen=True)
class SameVolume(VolumeCheck, precondition="same_volume"):
    uuid: str = ""  # Missing in some stored steps, which are then refused.

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = self.find_volume(pool, job)
        if volume is not None and volume.uuid == self.uuid:
            return ""
        return _("{volume} is no longer the same volume as when the plan was made.").format(volume=self.volume)


class VolumeStarted(VolumeExists, precondition="volume_started"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = self.find_volume(pool, job)
        if volume is not None and volume.status is not VolumeStatus.STARTED:
            return _("Volume {volume} is no longer started.").format(volume=self.volume)
        return super().find_difference(pool, step, job)


class VolumeNotStarted(VolumeExists, precondition="volume_not_started"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = self.find_volume(pool, job)
        if volume is not None and volume.status is VolumeStatus.STARTED:
            return _("Volume {volume} has been started in the meantime.").format(volume=self.volume)
        return super().find_difference(pool, step, job)


class NoTaskRunning(VolumeCheck, precondition="no_task"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        for task in read_tasks(pool, self.find_volume(pool, job), job):
            if task.state is TaskState.RUNNING:
                if task.kind is TaskKind.REMOVE_BRICK:
                    return _("Bricks are being removed from {volume}.").format(volume=self.volume)
                return _("A rebalance of {volume} has started in the meantime.").format(volume=self.volume)
        return ""


class RebalanceRunning(VolumeCheck, precondition="rebalance_running"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        kinds = (TaskKind.REBALANCE, TaskKind.FIX_LAYOUT)
        tasks = read_tasks(pool, self.find_volume(pool, job), job)
        if any(task.kind in kinds and task.state is TaskState.RUNNING for task in tasks):
            return ""
        return _("The rebalance of {volume} has already ended.").format(volume=self.volume)


@dataclass(frozen=True)
class BricksUnused(Check[Pool], precondition="bricks_unused"):
    """No volume uses the bricks. They are compared by peer UUID, because a peer can have several names."""

    bricks: Annotated[tuple[str, ...], LINES]

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_volumes_and_peers(job)
        ids = {brick.host: brick.host_uuid for volume in state.volumes for brick in volume.bricks if brick.host_uuid}
        ids |= {host: peer.uuid for peer in state.peers for host in peer.hostnames}
        expected_bricks = {(ids.get(host, host), path) for host, path in map(split_brick, self.bricks)}
        for volume in state.volumes:
            for brick in volume.bricks:
                if (brick.host_uuid or ids.get(brick.host, brick.host), brick.path) in expected_bricks:
                    text = _("{brick} is now a brick of volume {other}.")
                    return text.format(brick=brick.name, other=volume.name)
        return ""


@dataclass(frozen=True)
class PeersConnected(Check[Pool], precondition="peers_connected"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        disconnected = pool.read_volumes_and_peers(job).disconnected_peer_names
        text = _("GlusterFS would reject this while peers are disconnected: {nodes}.")
        return text.format(nodes=", ".join(disconnected)) if disconnected else ""


def same_volume(volume: Volume) -> SameVolume:
    return SameVolume(volume.name, volume.uuid)


def same_started_volume(volume: Volume) -> Preconditions:
    return [VolumeStarted(volume.name), same_volume(volume)]


def read_tasks(pool: Pool, volume: Volume | None, job: Job) -> list[Task]:
    """Read the volume's tasks, which takes glusterd's lock. A volume that is missing or stopped has none."""
    if volume is None or volume.status is not VolumeStatus.STARTED:
        return []
    reports = pool.query(commands.volume_status(volume.name, "tasks"), parse_status, job)
    return [task for report in reports for task in report.tasks]
