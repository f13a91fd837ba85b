"""The arguments of the commands that schedule snapshots."""

import re
from argparse import ArgumentParser, Namespace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.snapshot_schedules import DAYS, DEFAULT_KEEP_COUNTS, SchedulePeriod, SnapshotSchedule


def add_schedule_arguments(schedule: ArgumentParser) -> None:
    schedule.add_argument("period", choices=("hourly", "daily", "weekly"), help=_("how often to create a snapshot"))
    schedule.add_argument("operation", nargs="?", choices=["remove"], help=_("remove the schedule"))
    schedule.add_argument("--keep", type=int, metavar="N", help=_("number of snapshots to keep"))
    schedule.add_argument(
        "--at", dest="time_of_day", default="", metavar="HH:MM", help=_("time of day on the nodes; hourly uses only MM")
    )
    schedule.add_argument("--day", default="", metavar="MON", help=_("with weekly: day of the week"))


def schedule_from_options(options: Namespace, volume: str, current: SnapshotSchedule | None) -> SnapshotSchedule:
    """Build the requested schedule, keeping the current value of any option not given. Raises InvalidInput."""
    period = SchedulePeriod(options.period)
    base = current or SnapshotSchedule(
        volume, period, DEFAULT_KEEP_COUNTS[period], hour=0 if period is SchedulePeriod.HOURLY else 2
    )
    hour = base.hour
    minute = base.minute
    day = base.weekday
    if options.time_of_day:
        match = re.fullmatch(r"(?:(\d{1,2})?:)?(\d{2})", options.time_of_day)
        if match is None:
            raise InvalidInput(
                _("“{time}” is not a valid time.").format(time=options.time_of_day), field="at", hint="--at 02:30"
            )
        hour = int(match[1] or 0)
        minute = int(match[2])
    if options.day:
        names = [name.casefold() for name in DAYS]
        if options.day[:3].casefold() not in names:
            raise InvalidInput(
                _("“{day}” is not a day of the week.").format(day=options.day), field="day", hint=", ".join(DAYS)
            )
        day = names.index(options.day[:3].casefold())
    if period is SchedulePeriod.HOURLY:
        hour = 0
    keep = options.keep if options.keep is not None else base.keep
    return SnapshotSchedule(
        volume=volume,
        period=period,
        keep=keep,
        minute=minute,
        hour=hour,
        weekday=day if period is SchedulePeriod.WEEKLY else 0,
    )
