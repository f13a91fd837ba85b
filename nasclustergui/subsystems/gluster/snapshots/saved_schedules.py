"""Bring back the snapshot schedules that a backup lists. No I/O."""

import json
from collections.abc import Iterable
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.gluster.snapshots.plans.precaution import SnapshotTarget
from nasclustergui.subsystems.gluster.snapshots.schedule import parse_schedule_units
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import plan_schedule
from nasclustergui.subsystems.gluster.snapshots.validation import check_brick_storage

SCHEDULES_FILE = "snapshot-schedules.json"


@dataclass(frozen=True)
class ScheduleTarget:
    """A GlusterFS volume. `snapshots` is None if they cannot be read, and `periods` have a schedule now."""

    snapshots: SnapshotTarget | None
    periods: tuple[SchedulePeriod, ...] = ()


def parse_saved_schedules(text: str) -> tuple[SnapshotSchedule, ...] | None:
    """Return GlusterFS's schedules, or None if the backup does not list them."""
    try:
        return tuple(filter(None, map(parse_schedule_units, json.loads(text))))
    except ValueError, TypeError, AttributeError:
        return None


def volume_schedule_steps(volume: str, target: ScheduleTarget, schedules: Iterable[SnapshotSchedule]) -> LifecycleSteps:
    """A schedule that the volume has now is kept. Of several with one period, the longest counts."""
    wanted = (each for each in schedules if each.volume == volume and each.period not in target.periods)
    by_period = {each.period: each for each in sorted(wanted, key=lambda each: each.keep)}
    steps: list[Step] = []
    consequences = []
    for schedule in by_period.values():
        try:
            steps += _installation_steps(schedule, target.snapshots)
        except InvalidInput as error:
            title = _("A snapshot schedule of {volume} is not restored").format(volume=volume)
            consequences.append(Consequence(Severity.WARN, title, str(error)))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def _installation_steps(schedule: SnapshotSchedule, target: SnapshotTarget | None) -> Iterable[Step]:
    if target is None:
        raise InvalidInput(_("The snapshots of {volume} cannot be read.").format(volume=schedule.volume))
    check_brick_storage(schedule.volume, target.storages)
    return plan_schedule(schedule, target.volume, None, target.inventory, target.state, target.cluster).steps
