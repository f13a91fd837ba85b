"""When snapshots are taken, on either kind of volume."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext

SCHEDULED_PREFIX = "auto-"  # Snapshot names with this prefix are reserved for schedules.
MAX_KEEP_COUNT = 255  # glusterd allows a volume one more.
DAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")


class SchedulePeriod(StrEnum):
    HOURLY = "hourly"
    DAILY = "daily"
    WEEKLY = "weekly"


DEFAULT_KEEP_COUNTS = {SchedulePeriod.HOURLY: 24, SchedulePeriod.DAILY: 7, SchedulePeriod.WEEKLY: 4}


@dataclass(frozen=True)
class SnapshotSchedule:
    """When snapshots of a volume are taken and how many are kept. Times are in the nodes' local time.

    Attributes:
        keep: The number of most recent snapshots to keep.
        minute: 0 to 59.
        hour: 0 to 23, for daily and weekly schedules.
        weekday: 0 is Monday, for weekly schedules.
    """

    volume: str
    period: SchedulePeriod
    keep: int
    minute: int = 0
    hour: int = 0
    weekday: int = 0

    @property
    def calendar(self) -> str:
        """The systemd calendar expression, such as "Mon *-*-* 02:00:00"."""
        hour = "*" if self.period is SchedulePeriod.HOURLY else f"{self.hour:02}"
        day = f"{DAYS[self.weekday]} " if self.period is SchedulePeriod.WEEKLY else ""
        return f"{day}*-*-* {hour}:{self.minute:02}:00"

    def validate(self) -> None:
        """Raise InvalidInput if a value is out of range."""
        if not 1 <= self.keep <= MAX_KEEP_COUNT:
            raise InvalidInput(
                _("The number of snapshots to keep must be between 1 and {maximum}.").format(maximum=MAX_KEEP_COUNT),
                field="keep",
            )
        if not (0 <= self.minute <= 59 and 0 <= self.hour <= 23 and 0 <= self.weekday <= 6):
            raise InvalidInput(_("This is not a valid time."), field="at")


def describe_schedule(schedule: SnapshotSchedule) -> str:
    """Describe a schedule, for example "daily at 02:00, keep the latest 7"."""
    retention_text = ngettext("keep the latest {n}", "keep the latest {n}", schedule.keep).format(n=schedule.keep)
    at = f"{schedule.hour:02}:{schedule.minute:02}"
    match schedule.period:
        case SchedulePeriod.HOURLY:
            schedule_text = _("hourly at minute {minute}").format(minute=schedule.minute)
        case SchedulePeriod.DAILY:
            schedule_text = _("daily at {time}").format(time=at)
        case SchedulePeriod.WEEKLY:
            schedule_text = _("weekly on {day} at {time}").format(day=day_names()[schedule.weekday], time=at)
    return f"{schedule_text}, {retention_text}"


def day_names() -> tuple[str, ...]:
    """Return the translated weekday names, starting with Monday."""
    return _("Monday"), _("Tuesday"), _("Wednesday"), _("Thursday"), _("Friday"), _("Saturday"), _("Sunday")
