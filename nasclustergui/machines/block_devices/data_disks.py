"""The disks below a node's OSDs and bricks, as `nascluster_node/data_disks.py` judges them."""

import json
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node

RECORDS_DIRECTORY = "/var/lib/nascluster/data-disks"
_TIMEOUT = 45.0  # A disk that hangs takes 15 s.


class DiskCondition(StrEnum):
    WORKING = "working"
    IDLE = "idle"  # It is there and can be read, but is not mounted or activated.
    UNREADABLE = "unreadable"
    MISSING = "missing"
    UNKNOWN = "unknown"

    @property
    def is_dead(self) -> bool:
        return self in (DiskCondition.UNREADABLE, DiskCondition.MISSING)


@dataclass(frozen=True)
class DiskIdentity:
    """What is unknown is empty or 0. `path` is set only while the node has the disk."""

    serial: str = ""
    model: str = ""
    size: int = 0
    path: str = ""


@dataclass(frozen=True)
class DiskReplacementRecord:
    """What a node keeps about the old disk from the start of its replacement to the end.

    Attributes:
        content: The old disk's `DataDiskUse.content`.
        has_fault: Whether it was dead or failing.
        is_taken_out: False while it keeps serving and its data is copied.
        new_serial: Empty until the new disk has been chosen; likewise `new_path`.
    """

    serial: str = ""
    model: str = ""
    size: int = 0
    content: str = ""
    has_fault: bool = False
    is_taken_out: bool = True
    new_serial: str = ""
    new_path: str = ""


@dataclass(frozen=True)
class DataDiskUse:
    """An OSD or a file system of bricks, with its disk.

    Attributes:
        use: Such as "osd.2", or the mount point.
        content: What changes with the disk, even without a serial number: the OSD's UUID, or the source in fstab.
        is_shared: Whether it lies on several disks, or its disk holds something else too.
        bricks: The paths of the bricks on it.
    """

    use: str
    condition: DiskCondition = DiskCondition.UNKNOWN
    identity: DiskIdentity = DiskIdentity()
    content: str = ""
    is_shared: bool = False
    bricks: tuple[str, ...] = ()
    replacement: DiskReplacementRecord | None = None


@dataclass(frozen=True)
class NodeDataDisks:
    """`serials` are those of all disks that the node has."""

    usages: tuple[DataDiskUse, ...] = ()
    serials: tuple[str, ...] = ()

    @property
    def may_change_soon(self) -> bool:
        settled = (DiskCondition.WORKING, DiskCondition.UNKNOWN)
        return any(usage.condition not in settled or usage.replacement for usage in self.usages)

    def usage(self, use: str) -> DataDiskUse | None:
        return next((usage for usage in self.usages if usage.use == use), None)


def identity_file(use: str) -> str:
    return f"{RECORDS_DIRECTORY}/{use.replace('/', '%')}.disk"


def replacement_file(use: str) -> str:
    return f"{RECORDS_DIRECTORY}/{use.replace('/', '%')}.replacement"


def read_data_disks(node: Node, job: Job) -> NodeDataDisks:
    """Raises NasError."""
    command = Command(("python3", "-I", "-c", bundled_script("disks", "data_disks.py")), timeout=_TIMEOUT)
    return parse_data_disks(node.name, node.run(replace(command, include_in_recording=False, read_only=True), job))


def parse_data_disks(node: str, result: Result) -> NodeDataDisks:
    """Raises UnexpectedOutput."""
    try:
        report = json.loads(result.stdout)
        return NodeDataDisks(tuple(map(_parse_usage, report["disks"])), tuple(map(str, report["serials"])))
    except (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError) as error:
        raise unexpected_output_error(node, result) from error


def _parse_usage(row: Any) -> DataDiskUse:
    identity = row["identity"]
    return DataDiskUse(
        use=str(row["use"]),
        condition=DiskCondition(row["condition"]),
        identity=DiskIdentity(
            str(identity["serial"]), str(identity["model"]), int(identity["size"]), str(identity["path"])
        ),
        content=str(row["content"]),
        is_shared=bool(row["is_shared"]),
        bricks=tuple(map(str, row["bricks"])),
        replacement=_parse_record(row["replacement"]) if row["replacement"] else None,
    )


def _parse_record(stored: Any) -> DiskReplacementRecord:
    """A field that is missing or has the wrong type keeps its default."""
    defaults = vars(DiskReplacementRecord())
    fields = {name: value for name, value in stored.items() if name in defaults and type(value) is type(defaults[name])}
    return DiskReplacementRecord(**fields)
