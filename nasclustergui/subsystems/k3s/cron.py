"""Tell from a cron job's schedule when a run is overdue.

The controller's time zone is often unknown, so this uses the longest interval between two runs, which is the same in
all zones.
"""

import re
from datetime import date, timedelta
from functools import lru_cache
from itertools import pairwise

HOUR = 3600
DAY = 24 * HOUR
START_SECONDS = 30  # For the controller to start a job.
_MACROS = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_NUMBERS_BY_NAME = {name: n for n, name in (*enumerate(_MONTHS, start=1), *enumerate(_WEEKDAYS))}
_UNIT_SECONDS = {"h": HOUR, "m": 60, "s": 1}
_ANY = ("*", "?")
_SAMPLE_START = date(2024, 1, 1)
_SAMPLE_DAYS = 8 * 366


def is_overdue(schedule: str, seconds_since_run: float) -> bool:
    """Return whether a run is late by a whole interval or by over an hour, which allows for daylight saving time."""
    interval = longest_interval(schedule)
    return interval is not None and seconds_since_run > interval + min(interval, HOUR) + START_SECONDS


@lru_cache(1024)
def longest_interval(schedule: str) -> float | None:
    """Return the longest time between two runs in seconds, or None if the schedule is unknown or never due."""
    schedule = re.sub(r"^(CRON_)?TZ=\S+", "", schedule).strip().lower()
    if every := re.fullmatch(r"@every ((?:\d+[hms])+)", schedule):
        return sum(int(count) * _UNIT_SECONDS[unit] for count, unit in re.findall(r"(\d+)(\w)", every[1]))
    try:
        minutes, hours, *day_fields = _MACROS.get(schedule, schedule).split()
        times = sorted(
            HOUR * hour + 60 * minute for hour in _values(hours, 0, 23) for minute in _values(minutes, 0, 59)
        )
        days = max(later - earlier for earlier, later in pairwise(_matching_days(*day_fields)))
        return max([days * DAY - (times[-1] - times[0]), *(later - earlier for earlier, later in pairwise(times))])
    except ValueError, TypeError, IndexError:
        return None


@lru_cache(256)
def _matching_days(day_field: str, month_field: str, weekday_field: str) -> tuple[int, ...]:
    """Return the days of the sample period on which it runs. If both kinds of days are restricted, either suffices."""
    days = _values(day_field, 1, 31)
    months = _values(month_field, 1, 12)
    weekdays = _values(weekday_field, 0, 6)
    combine = all if day_field in _ANY or weekday_field in _ANY else any
    sample = (_SAMPLE_START + timedelta(days=offset) for offset in range(_SAMPLE_DAYS))
    return tuple(
        day.toordinal()
        for day in sample
        if day.month in months and combine((day.day in days, day.isoweekday() % 7 in weekdays))
    )


def _values(field: str, lowest: int, highest: int) -> set[int]:
    """Parse a field such as "1-5,*/10". Raises ValueError."""
    values: set[int] = set()
    for part in field.split(","):
        span, _slash, step = part.partition("/")
        bounds = [lowest, highest] if span in _ANY else [int(_NUMBERS_BY_NAME.get(end, end)) for end in span.split("-")]
        last = highest if step and len(bounds) == 1 else min(bounds[-1], highest)
        values.update(range(bounds[0], last + 1, int(step or 1)))
    return values
