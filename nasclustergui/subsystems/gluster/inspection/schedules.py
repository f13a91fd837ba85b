"""Find the snapshot schedules that have failed, are stopped or cannot be read."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import FailedSchedule, StoppedSchedule, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.thin_pools.read import possibly_thin_bricks

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus


class ScheduleFindings(NamedTuple):
    failed: tuple[FailedSchedule, ...]
    stopped: tuple[StoppedSchedule, ...]
    node_errors: Mapping[str, str]


def possibly_scheduled_volumes(volumes: Sequence[Volume]) -> set[str]:
    return {volume.name for volume in volumes if volume.snapshot_count or possibly_thin_bricks([volume])}


def read_schedule_findings(pool: Pool, volumes: Collection[str], job: Job) -> dict[str, ScheduleFindings]:
    """Return the findings for these volumes and for all that have a schedule, by name. Raises Cancelled."""
    from nasclustergui.subsystems.gluster.snapshots.schedule import read_schedules_and_errors

    statuses, errors = read_schedules_and_errors(pool, pool.nodes.online_names(), job)
    findings = {}
    for volume in {*volumes, *(status.volume for status in statuses)}:
        own = [status for status in statuses if status.volume == volume]
        findings[volume] = ScheduleFindings(tuple(_failed(own)), tuple(_stopped(own)), errors)
    return findings


def _failed(statuses: Sequence[ScheduleStatus]) -> Iterator[FailedSchedule]:
    from nasclustergui.subsystems.gluster.snapshots.schedule import RunOutcome

    for status in statuses:
        if (run := status.last_run) and run.outcome is RunOutcome.FAILED:
            yield FailedSchedule(period=run.period.value, node=run.node, message=run.outcome_message)


def _stopped(statuses: Sequence[ScheduleStatus]) -> Iterator[StoppedSchedule]:
    for status in statuses:
        if nodes := tuple(entry.node for entry in status.node_schedules if not entry.timer_active):
            yield StoppedSchedule(status.period.value, nodes, runs_elsewhere=status.timer_active)
