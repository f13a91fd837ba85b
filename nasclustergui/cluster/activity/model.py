"""What keeps the nodes busy."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

SHOW_ACTIVITY_ACTION = "nodes.activity"
SATURATED_PERCENT = 90


class ActivityKind(StrEnum):
    """In the order in which they are shown."""

    CLIENT = "client"
    TASK = "task"
    CPU = "cpu"
    PROCESS = "process"
    DISK = "disk"
    LINK = "link"


@dataclass(frozen=True)
class Activity:
    """`busy_percent` is that of one core for a process. Its `bytes_per_second` are those from and to disks."""

    kind: ActivityKind
    name: str
    node: str = ""
    busy_percent: float | None = None
    bytes_per_second: float | None = None

    @property
    def is_saturated(self) -> bool:
        return self.kind is not ActivityKind.PROCESS and (self.busy_percent or 0) >= SATURATED_PERCENT


@dataclass(frozen=True)
class Measurement:
    """The activity of all nodes, and the error of each that could not be measured."""

    activities: tuple[Activity, ...] = ()
    errors: Mapping[str, str] = field(default_factory=dict)
