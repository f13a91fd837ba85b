"""Formats numbers, sizes, times and durations. Units are preceded by a no-break space."""

import math
import time
from datetime import UTC, datetime, timedelta

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, language

NBSP = "\u00a0"
DASH = "—"  # Shown for a missing value.
_BINARY_UNITS = ("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB")
_DECIMAL_UNITS = ("B", "kB", "MB", "GB", "TB", "PB", "EB")


def _localize(text: str) -> str:
    """Localize the separators: 1,284.5 becomes 1.284,5 in German."""
    if language() == "de":
        return text.translate(str.maketrans(",.", ".,"))
    return text


def format_count(n: float | None) -> str:
    """Format an integer: 1284 → "1,284"."""
    if type(n) is int and 0 <= n < 1000:  # Most numbers in tables need no separator, and this is much faster
        return str(n)
    return DASH if n is None or math.isnan(n) else _localize(f"{n:,.0f}")


def format_decimal(value: float | None, digits: int = 1) -> str:
    """Format a decimal number: 61.44 → "61.4"."""
    return DASH if value is None or math.isnan(value) else _localize(f"{value:,.{digits}f}")


def format_percent(value: float | None) -> str:
    """Format a percentage: 64.4 → "64 %"."""
    return DASH if value is None or math.isnan(value) else _localize(f"{value:.0f}") + NBSP + "%"


def format_size(n: float | None) -> str:
    """Format bytes in binary units: 67508431618867 → "61.4 TiB"."""
    return DASH if n is None or math.isnan(n) else _scaled(n, 1024, _BINARY_UNITS)


def format_disk_size(n: float) -> str:
    """Format bytes in the decimal units in which disks are sold: 4e12 → "4.0 TB"."""
    return _scaled(n, 1000, _DECIMAL_UNITS, no_decimals_from=100)


def format_byte_rate(n: float | None) -> str:
    """Format bytes per second in decimal units: 412e6 → "412 MB/s"."""
    return DASH if n is None or math.isnan(n) else _scaled(n, 1000, _DECIMAL_UNITS, no_decimals_from=100) + "/s"


def format_size_pair(n: float, total: float) -> tuple[str, str]:
    """Format two sizes in the unit of the larger one: ("61.4", "96.0 TiB")."""
    exponent = _unit_index(max(n, total), 1024, len(_BINARY_UNITS))
    digits = 0 if exponent == 0 else 1
    return format_decimal(n / 1024**exponent, digits), format_decimal(
        total / 1024**exponent, digits
    ) + NBSP + _BINARY_UNITS[exponent]


def _unit_index(n: float, base: int, limit: int) -> int:
    """Return the index of the unit that needs at most three integer digits, so that 1008 MiB becomes 1.0 GiB."""
    exponent = 0
    while abs(n) >= 999.95 and exponent < limit - 1:
        n /= base
        exponent += 1
    return exponent


def _scaled(n: float, base: int, units: tuple[str, ...], no_decimals_from: float = math.inf) -> str:
    exponent = _unit_index(n, base, len(units))
    value = n / base**exponent
    digits = 0 if exponent == 0 or abs(value) >= no_decimals_from else 1
    return format_decimal(value, digits) + NBSP + units[exponent]


def parse_size(text: str) -> int:
    """Parse "10G", "1.5 TiB" or "512MB" into bytes. Units are always binary, as in GlusterFS. Raises ValueError."""
    cleaned = text.strip().replace(NBSP, "").replace(" ", "").lower().removesuffix("ib").removesuffix("b")
    if cleaned and cleaned[-1] in "kmgtpe":
        value = float(cleaned[:-1]) * 1024 ** ("kmgtpe".index(cleaned[-1]) + 1)
    else:
        value = float(cleaned)
    if not 0 <= value < 2**63:
        raise ValueError(text)
    return int(value)


def format_duration(seconds: float | None) -> str:
    """Format a duration in its two largest units, such as "1 h 24 min" or "42 s".

    Below ten seconds, a float has one decimal ("2.4 s") and an int has none ("2 s").
    """
    if seconds is None or math.isnan(seconds):
        return DASH
    if seconds < 9.95:
        return format_decimal(max(seconds, 0.0), 0 if isinstance(seconds, int) else 1) + NBSP + "s"
    total_seconds = round(seconds)
    for unit, name, small, small_name in ((86400, "d", 3600, "h"), (3600, "h", 60, "min")):
        if total_seconds >= unit:
            rest = total_seconds % unit // small
            return f"{total_seconds // unit}{NBSP}{name}" + (f" {rest}{NBSP}{small_name}" if rest else "")
    if total_seconds >= 60:
        minutes, rest = divmod(total_seconds, 60)
        return f"{minutes}{NBSP}min" + (f" {rest}{NBSP}s" if minutes < 10 and rest else "")
    return f"{total_seconds}{NBSP}s"


def estimate_text(low: float, likely: float, high: float) -> str:
    """Format an estimate as "about 6 min", adding the range if it is wide: "about 6 min (4 to 11 min)"."""
    text = _("about {time}").format(time=format_duration(round(likely)))
    first = format_duration(round(low))
    last = format_duration(round(high))
    if high - low > 0.5 * likely and first != last:
        text += " " + _("({low} to {high})").format(low=first, high=last)
    return text


def to_local_time(at: float) -> time.struct_time:
    """Like `time.localtime`, but in UTC for the years before 1970 and after 3000, which Windows cannot convert."""
    try:
        return time.localtime(at)
    except OSError:
        return (datetime(1970, 1, 1, tzinfo=UTC) + timedelta(seconds=at)).timetuple()


def short_time(at: float | None, now: float | None = None) -> str:
    """Format a local time compactly: "03:02:17" today, "21 Nov 03:02" this year, otherwise "2025-11-21"."""
    if at is None:
        return DASH
    local_time = to_local_time(at)
    today = time.localtime(wall_time() if now is None else now)
    if (local_time.tm_year, local_time.tm_yday) == (today.tm_year, today.tm_yday):
        return time.strftime("%H:%M:%S", local_time)
    if local_time.tm_year == today.tm_year:
        return f"{format_day_month(local_time)} {time.strftime('%H:%M', local_time)}"
    return time.strftime("%Y-%m-%d", local_time)


def exact_time(at: float | None, now: float | None = None) -> str:
    """Format a local time to the second: "03:02:17", "21 Nov 03:02:17" or "2025-11-21 03:02:17"."""
    if at is None:
        return DASH
    local_time = to_local_time(at)
    today = time.localtime(wall_time() if now is None else now)
    clock_time = time.strftime("%H:%M:%S", local_time)
    if local_time.tm_year != today.tm_year:
        return f"{time.strftime('%Y-%m-%d', local_time)} {clock_time}"
    return clock_time if local_time.tm_yday == today.tm_yday else f"{format_day_month(local_time)} {clock_time}"


def format_day_month(date: time.struct_time) -> str:
    """Format a date as "12 Mar"."""
    return _("{day} {month}").format(day=date.tm_mday, month=month_abbreviation(date.tm_mon))


def format_day_and_time(at: float) -> str:
    """Format a local date and time as "12 Mar 03:12:40"."""
    return f"{format_date(at)} {exact_time(at, now=at)}"


def format_date(at: float) -> str:
    """Format a local date as "12 Mar", or "12 Mar 2025" if it is not in the current year."""
    local_time = to_local_time(at)
    text = format_day_month(local_time)
    return text if local_time.tm_year == time.localtime().tm_year else f"{text} {local_time.tm_year}"


def month_abbreviation(number: int) -> str:
    """Return the short name of month 1 to 12, independently of the C locale."""
    names = _("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec").split()
    return names[number - 1]
