"""Parse and format scheduled replica limits, such as "Mon-Fri 08:00-18:00 2-6"."""

import re
from collections.abc import Iterable, Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.scaling.model import ScheduledLimits

DAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")  # systemd's abbreviations, never translated
SCHEDULE_EXAMPLE = "Mon-Fri 08:00-18:00 2-6"
_LINE_PATTERN = re.compile(r"(?:([A-Za-z,-]+)\s+)?(\d\d?):(\d\d)-(\d\d?):(\d\d)\s+(\d{1,6})-(\d{1,6})", re.ASCII)


def parse_schedule(lines: Iterable[str]) -> tuple[ScheduledLimits, ...]:
    """Parse one schedule per line; without days it applies daily. Raises InvalidInput for the field "hours"."""
    return tuple(_parse_line(line.strip()) for line in lines if line.strip())


def _parse_line(line: str) -> ScheduledLimits:
    try:
        if (match := _LINE_PATTERN.fullmatch(line)) is None:
            raise ValueError(line)
        start_hour, start_minute, end_hour, end_minute, minimum, maximum = map(int, match.groups()[1:])
        if (
            max(start_hour, end_hour) > 24
            or max(start_minute, end_minute) > 59
            or max(60 * start_hour + start_minute, 60 * end_hour + end_minute) > 1440
        ):
            raise ValueError(line)
        days = sorted(set(_parse_days(match[1] or "Mon-Sun")))
    except ValueError as error:
        text = _("“{line}” is not a valid schedule. Use the format {example}.").format(
            line=line, example=SCHEDULE_EXAMPLE
        )
        raise InvalidInput(text, field="hours") from error
    return ScheduledLimits(
        days=tuple(days),
        start_minute=60 * start_hour + start_minute,
        end_minute=60 * end_hour + end_minute,
        minimum=minimum,
        maximum=maximum,
    )


def _parse_days(text: str) -> Iterator[int]:
    for part in text.title().split(","):
        first, _dash, last = part.partition("-")
        begin = DAYS.index(first)
        yield from ((begin + n) % 7 for n in range((DAYS.index(last or first) - begin) % 7 + 1))


def format_schedule(limits: ScheduledLimits) -> str:
    """Format scheduled limits in the syntax that `parse_schedule` accepts."""
    first = DAYS[limits.days[0]]
    last = DAYS[limits.days[-1]]
    is_range = len(limits.days) > 2 and limits.days == tuple(range(limits.days[0], limits.days[-1] + 1))
    days = f"{first}-{last}" if is_range else ",".join(DAYS[day] for day in limits.days)
    start_text, end_text = (f"{at // 60:02}:{at % 60:02}" for at in (limits.start_minute, limits.end_minute))
    return f"{days} {start_text}-{end_text} {limits.minimum}-{limits.maximum}"
