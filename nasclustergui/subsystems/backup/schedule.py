"""Schedules as the user writes them: "off", "hourly", "01:00" or "Sun 05:00"."""

import re
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.backup.model import RunSchedule

OFF = "off"
HOURLY = "hourly"
WEEKDAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
_HOUR = 3600
_RULE = re.compile(rf"(?:({'|'.join(WEEKDAYS)}) +)?([01]?\d|2[0-3]):([0-5]\d)", re.ASCII | re.IGNORECASE)


def schedule_rule(schedule: RunSchedule) -> str:
    return schedule.calendar.rpartition(" ")[0] or OFF


def schedule_zone(schedule: RunSchedule) -> str:
    return schedule.calendar.rpartition(" ")[2]


def with_rule[T: RunSchedule](schedule: T, rule: str, default_zone: str, field: str = "schedule") -> T:
    """Return the schedule with another rule. It keeps its time zone, if it has one. Raises InvalidInput."""
    rule = rule.strip()
    zone = schedule_zone(schedule) or default_zone
    if rule == OFF:
        return replace(schedule, calendar="", overdue_seconds=0)
    if rule == HOURLY:
        return replace(schedule, calendar=f"{HOURLY} {zone}", overdue_seconds=3 * _HOUR)
    if not (match := _RULE.fullmatch(rule)):
        raise InvalidInput(_("Enter a time such as 01:00."), field=field)
    day, hour, minute = match.groups(default="")
    calendar = f"{day.title()} {int(hour):02}:{minute} {zone}".lstrip()
    return replace(schedule, calendar=calendar, overdue_seconds=(9 * 24 if day else 36) * _HOUR)


def frequency_labels() -> dict[str, str]:
    """Return a label for each rule without its time."""
    days = (_("Mondays"), _("Tuesdays"), _("Wednesdays"), _("Thursdays"), _("Fridays"), _("Saturdays"), _("Sundays"))
    return {OFF: _("Manually"), HOURLY: _("Hourly"), "": _("Daily"), **dict(zip(WEEKDAYS, days, strict=True))}


def frequency_and_time(schedule: RunSchedule) -> tuple[str, str]:
    """Return the key in `frequency_labels`, and the time of day or ""."""
    rule = schedule_rule(schedule)
    day, _space, time = rule.rpartition(" ")
    return (rule, "") if rule in (OFF, HOURLY) else (day, time)


def schedule_text(schedule: RunSchedule) -> str:
    frequency, time = frequency_and_time(schedule)
    label = frequency_labels().get(frequency, frequency)
    return f"{label} {time} ({schedule_zone(schedule)})" if time else label
