"""Parse the values of --since and --until."""

import re
import time

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _

_RELATIVE_TIME = re.compile(r"(\d+)\s*([smhd])")
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
_TIME_FORMATS = ("%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d")


def parse_time_us(text: str, field: str, now: float | None = None) -> int | None:
    """Parse a time argument into microseconds, or None if it is empty. Raises InvalidInput."""
    now = wall_time() if now is None else now
    text = text.strip()
    if not text:
        return None
    if relative := _RELATIVE_TIME.fullmatch(text):
        return round((now - int(relative[1]) * _UNIT_SECONDS[relative[2]]) * 1e6)
    today = time.strftime("%Y-%m-%d", time.localtime(now))
    if text == "today":
        text = today
    if re.fullmatch(r"\d{1,2}:\d\d(:\d\d)?", text):
        text = f"{today} {text}"
    if re.fullmatch(r"@?\d{9,}(\.\d+)?", text):
        return round(float(text.lstrip("@")) * 1e6)
    for time_format in _TIME_FORMATS:
        try:
            return round(time.mktime(time.strptime(text, time_format)) * 1e6)
        except ValueError, OverflowError:
            continue
    hint = _("Use a format such as 15m, 2h, 3d, today, 14:30 or 2026-11-23 14:30.")
    raise InvalidInput(_("“{text}” is not a valid time.").format(text=text), field=field, hint=hint)
