"""The snapshot schedules. They are a parameter of each share in Samba's registry, so every holder has them."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from nascluster_node.failover import MOUNT_ROOT
from nascluster_node.failover_snapshots import Snapshot

_PARAMETER = re.compile(r"^\t(.+?) = (.*)$", re.MULTILINE)
_SCHEDULE = re.compile(r"(hourly|daily|weekly),([1-9][0-9]*),([0-6]),([01][0-9]|2[0-3]):([0-5][0-9])")
_CLOCK_TOLERANCE = 300  # Seconds by which the previous holder's clock may have been ahead


class Schedule(NamedTuple):
    """Its time is the node's local time. `weekday` 0 is Monday."""

    volume: str
    subvolume: str
    period: str
    keep: int
    weekday: int
    hour: int
    minute: int

    @property
    def label(self) -> str:
        return f"auto-{self.period}"

    def last_due_time(self, now: float) -> float:
        if self.period == "hourly":
            local = time.localtime(now)
            return int(now) - ((local.tm_min - self.minute) % 60 * 60 + local.tm_sec)
        due = datetime.fromtimestamp(now).replace(hour=self.hour, minute=self.minute, second=0, microsecond=0, fold=0)
        while due.timestamp() > now or (self.period == "weekly" and due.weekday() != self.weekday):
            due -= timedelta(days=1)
        return due.timestamp()

    def own_snapshots(self, snapshots: Sequence[Snapshot], now: float) -> list[Snapshot]:
        """Leave out those from a wrong clock's future, which would stop the schedule and displace real ones."""
        return [each for each in snapshots if each.label == self.label and each.time <= now + _CLOCK_TOLERANCE]

    def is_due(self, snapshots: Sequence[Snapshot], now: float) -> bool:
        """A time that was missed, as during a failover, is made up for once."""
        due = self.last_due_time(now)
        return all(snapshot.time < due for snapshot in self.own_snapshots(snapshots, now))

    def expired(self, snapshots: Sequence[Snapshot], now: float) -> list[Snapshot]:
        return self.own_snapshots(snapshots, now)[: -self.keep]


def parse_schedules(registry: str) -> list[Schedule]:
    """Parse the output of `net conf list`. Of two shares in one subvolume, the one that keeps more decides."""
    schedules = sorted(_all_schedules(registry), key=lambda schedule: schedule.keep)
    return list({(each.volume, each.subvolume, each.period): each for each in schedules}.values())


def _all_schedules(registry: str) -> Iterator[Schedule]:
    for section in re.split(r"^\[.*\]$", registry, flags=re.MULTILINE):
        parameters = dict(_PARAMETER.findall(section))
        location = re.match(rf"{MOUNT_ROOT}/([^/]+)/?([^/]*)", parameters.get("path", "").removesuffix("/%u"))
        for word in parameters.get("nascluster:snapshots", "").split():
            if location and (match := _SCHEDULE.fullmatch(word)):
                keep, weekday, hour, minute = map(int, match.groups()[1:])
                yield Schedule(location[1], location[2], match[1], keep, weekday, hour, minute)
