"""A volume's schedule. It is a volume option, so every node of the pool knows it."""

from __future__ import annotations

import os
import re
from datetime import datetime, timedelta
from typing import NamedTuple

from nascluster_verify.clock import earliest_possible
from nascluster_verify.volumes import BrickSet, is_local

OPTION = "user.nascluster-verify"
_ROOT_GFID = "00000000-0000-0000-0000-000000000001"  # Its handle is created when a brick first starts.
_FORMAT = re.compile(r"(daily|weekly|monthly),(1?[0-9]|2[0-3]),(all|recent|none),([0-9]{1,6})")


class Schedule(NamedTuple):
    period: str
    hour: int
    content: str
    mebibytes_per_second: int

    def last_due(self, now: datetime) -> datetime:
        """Return the latest start that is not in the future. Weeks start on Sunday, and months on the first."""
        due = now.replace(hour=self.hour, minute=0, second=0, microsecond=0)
        if due > now:
            due -= timedelta(days=1)
        if self.period == "weekly":
            return due - timedelta(days=due.isoweekday() % 7)
        return due.replace(day=1) if self.period == "monthly" else due


def due_schedule(brick_set: BrickSet, last_start: float) -> Schedule | None:
    match = _FORMAT.fullmatch(brick_set.settings.get(OPTION, ""))
    if match is None:
        return None
    schedule = Schedule(match[1], int(match[2]), match[3], int(match[4]))
    since = earliest_possible(last_start or _read_creation_time(brick_set))  # A new volume has missed no run.
    return schedule if since < schedule.last_due(datetime.now()).timestamp() else None


def _read_creation_time(brick_set: BrickSet) -> float:
    try:
        return min(os.lstat(brick.handle_path(_ROOT_GFID)).st_mtime for brick in brick_set.bricks if is_local(brick))
    except (OSError, ValueError):
        return 0.0
