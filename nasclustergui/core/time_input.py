"""Parses a point in time within a range, such as "03:12", "12 Mar 03:12" or "2026-03-12 03:12:40"."""

import math
import re
import time
from contextlib import suppress
from datetime import datetime
from itertools import count, takewhile

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_day_and_time, month_abbreviation

_TIME_OF_DAY = re.compile(r"(?:^|[\sT])(\d{1,2})[:.](\d{2})(?:[:.](\d{2}))?(?:\s*Uhr)?$", re.IGNORECASE)
_ISO_DATE = re.compile(r"(\d{4})-(\d{1,2})-(\d{1,2})")
_DAY_MONTH = re.compile(r"(\d{1,2})\.?\s*([^\W\d]+|\d{1,2}\.)\.?\s*(\d{4})?")  # 12 Mar, 12. März 2026, 12.3.
# Logs use the English month names, whatever the active language.
_ENGLISH_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
DAY = 86400.0


def parse_time(text: str, first: float, last: float, *, is_recording: bool = True) -> float:
    """Parse a point in time between `first` and `last` into Unix time.

    A time without a date means its last occurrence; a date without a time means the start of that day. Raises
    InvalidInput, which names the expected format or the time range, which it calls a recording if `is_recording`.
    """
    at = _parse_unchecked(text, first, last)
    if first - 60 < at <= last:  # The whole first minute counts, as times may lack seconds.
        return max(at, first)
    message = (
        _("The recording covers {first} to {last}.")
        if is_recording
        else _("The time must be between {first} and {last}.")
    )
    hint = _("Select a time within this range.")
    raise InvalidInput(
        message.format(first=format_day_and_time(first), last=format_day_and_time(last)), field="at", hint=hint
    )


def _parse_unchecked(text: str, first: float, last: float) -> float:
    """Parse a point in time. The range only fills in missing parts, so the result may lie outside it."""
    cleaned = " ".join(text.split())
    if cleaned.isdecimal() and len(cleaned) > 8:  # a Unix time
        return float(cleaned)
    with suppress(ValueError):
        exact = datetime.fromisoformat(cleaned)
        if exact.tzinfo is not None:  # As in logs: 2026-03-12T03:12:40+01:00
            return exact.timestamp()
    clock = _TIME_OF_DAY.search(cleaned)
    date = cleaned[: clock.start()].strip(" ,") if clock else cleaned
    hour, minute, second = (int(part or 0) for part in clock.groups()) if clock else (0, 0, 0)
    if hour > 23 or minute > 59 or second > 59 or not cleaned:
        raise _invalid_time(text)
    if date:
        year, month_number, mday = _parse_date(date, last, text)
        at = time.mktime((year, month_number, mday, hour, minute, second, 0, 0, -1))
        if time.localtime(at).tm_mday != mday:
            raise _invalid_time(text)
        return max(at, first) if clock is None and at + DAY > first else at
    candidates = _on_each_day(hour, minute, second, first, last=last)
    return max(candidates, default=-math.inf)


def _on_each_day(hour: int, minute: int, second: int, first: float, last: float) -> list[float]:
    begin = time.localtime(first)
    days = (
        time.mktime((begin.tm_year, begin.tm_mon, begin.tm_mday + n, hour, minute, second, 0, 0, -1)) for n in count()
    )
    return [at for at in takewhile(lambda at: at <= last, days) if at > first - 60]


def _parse_date(text: str, last: float, full_text: str) -> tuple[int, int, int]:
    """Parse a date into (year, month, day). A missing year is inferred from the end of the range."""
    if iso := _ISO_DATE.fullmatch(text):
        year, month_number, mday = (int(part) for part in iso.groups())
    elif match := _DAY_MONTH.fullmatch(text):
        mday = int(match[1])
        month_name = match[2].strip(".").casefold()
        names = {name: number for number, name in enumerate(_ENGLISH_MONTHS, 1)}
        names |= {month_abbreviation(number).casefold()[:3]: number for number in range(1, 13)}
        month_number = int(month_name) if month_name.isdecimal() else names.get(month_name[:3], 0)
        end = time.localtime(last)
        is_after_end = (month_number, mday) > (end.tm_mon, end.tm_mday)
        latest_year = end.tm_year - 1 if is_after_end else end.tm_year
        year = int(match[3]) if match[3] else latest_year
    else:
        raise _invalid_time(full_text)
    if not (1 <= month_number <= 12 and 1 <= mday <= 31 and 1970 <= year < 3000):
        raise _invalid_time(full_text)
    return year, month_number, mday


def _invalid_time(text: str) -> InvalidInput:
    message = _("“{text}” is not a valid time.").format(text=text)
    return InvalidInput(message, field="at", hint=_("Use the format 03:12, 03:12:40 or 2026-03-12 03:12."))
