"""Move the times in recorded answers, so that a supplement seems to have been recorded with the scenario."""

import math
import re
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

_ISO_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d")
_UNIX_TIME = re.compile(r"(?<![\w.-])\d{10}\b")
_NEARBY_SECONDS = 86_400


@dataclass(frozen=True)
class TimeShift:
    """From the Unix time at which something was recorded to the one at which the demo shows it."""

    recorded_at: float
    shown_at: float

    @property
    def seconds(self) -> int:
        return math.floor(self.shown_at - self.recorded_at)

    def apply(self, data: Any, field: str = "") -> Any:
        """Shift ISO times, fields such as `created_at`, and other numbers that are times near `recorded_at`."""
        if isinstance(data, dict):
            return {name: self.apply(value, name) for name, value in data.items()}
        if isinstance(data, list):
            return [self.apply(value) for value in data]
        if isinstance(data, str):
            return _UNIX_TIME.sub(self._shift_unix_time, _ISO_TIME.sub(self._shift_iso_time, data))
        if data and (field == "at" or field.endswith("_at") or self._is_nearby(data)):
            return data + self.seconds
        return data

    def _is_nearby(self, number: float) -> bool:
        return abs(number - self.recorded_at) < _NEARBY_SECONDS

    def _shift_iso_time(self, match: re.Match[str]) -> str:
        return (datetime.fromisoformat(match[0]) + timedelta(seconds=self.seconds)).isoformat()

    def _shift_unix_time(self, match: re.Match[str]) -> str:
        return str(self.apply(int(match[0]))) if self._is_nearby(int(match[0])) else match[0]
