"""What is known about a volume's scrubs. It is kept on the volume, so the next holder goes on from there.

It lies in extended attributes, which btrfs stores twice and can still write when the volume is full.
"""

from __future__ import annotations

import errno
import json
import os
import time
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from enum import Enum
from typing import NamedTuple

from nascluster_node import failover
from nascluster_node.names import PROBES

DAY = 86400
DEFAULT_INTERVAL_DAYS = 30
_NIGHT_HOURS = range(1, 5)
_PREFIX = "trusted.nascluster.scrub."


class Request(str, Enum):
    START = "start"
    STOP = "stop"


class DamagedFile(NamedTuple):
    """The path is relative to the volume. As long as the inode and its ctime stay, it need not be read again."""

    path: str
    inode: int
    changed_ns: int


@dataclass
class ScrubState:
    """Times are Unix times, and 0 means never.

    Attributes:
        not_before: The schedule starts no scrub earlier.
        position: How many bytes of the device an unfinished scrub has covered, or None.
        has_found_errors: Whether the unfinished scrub has met a block that it could not repair.
        is_damaged: Whether the last finished scrub has.
        must_locate: Whether the search for the damaged files is still to be done.
        unlisted_count: The number of damaged files for which `damaged_files` has no room.
    """

    not_before: int = 0
    position: int | None = None
    has_found_errors: bool = False
    finished_at: int = 0
    passed_at: int = 0
    is_damaged: bool = False
    must_locate: bool = False
    damaged_files: list[DamagedFile] = field(default_factory=list)
    unlisted_count: int = 0

    def due_at(self, interval_days: int) -> int:
        """Scrubs begin at night, so one that ended in the morning is due a little early."""
        return max(self.not_before, self.finished_at + interval_days * DAY - DAY // 2)

    def is_due(self, interval_days: int, now: float) -> bool:
        """A cluster that is off at night is scrubbed a day later, whatever the hour."""
        delay = 0 if time.localtime(now).tm_hour in _NIGHT_HOURS else DAY
        return interval_days > 0 and now >= self.due_at(interval_days) + delay

    def begin(self) -> None:
        if self.position is None:
            self.position = 0
            self.has_found_errors = False

    def finish(self, now: float) -> None:
        self.position = None
        self.finished_at = int(now)
        self.is_damaged = self.must_locate = self.has_found_errors
        if not self.is_damaged:
            self.passed_at = int(now)
            self.damaged_files = []
            self.unlisted_count = 0

    def abandon(self, now: float) -> None:
        """Damage that the scrub has found so far still counts."""
        if self.position is not None and self.has_found_errors:
            self.is_damaged = self.must_locate = True
        self.position = None
        self.not_before = int(now) + DAY


class Store:
    """Only the service writes the state. Use it in a `with` block, during which the volume cannot be unmounted."""

    def __init__(self, volume: str) -> None:
        path = failover.mount_point(volume) / PROBES
        self.descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)

    def __enter__(self) -> Store:
        return self

    def __exit__(self, *_exception: object) -> None:
        os.close(self.descriptor)

    def read_state(self) -> ScrubState:
        if text := self._read("state"):
            stored = json.loads(text)
            state = ScrubState(**{name: stored[name] for name in ScrubState.__dataclass_fields__ if name in stored})
            state.damaged_files = [DamagedFile(*values) for values in state.damaged_files]
        else:
            state = ScrubState(not_before=int(time.time()) + DAY // 2)
            self.write_state(state)
        return state

    def write_state(self, state: ScrubState, *, flush: bool = True) -> None:
        """A node that is fenced sees only bad blocks. Its flush fails, so that they are never reported."""
        self._write("state", json.dumps(asdict(state)), flush=flush)

    def read_interval(self) -> int:
        return int(self._read("interval") or DEFAULT_INTERVAL_DAYS)

    def write_interval(self, days: int) -> None:
        self._write("interval", str(days))

    def read_request(self) -> Request | None:
        return next((request for request in Request if request.value == self._read("request")), None)

    def write_request(self, request: Request) -> None:
        self._write("request", request.value)

    def clear_request(self) -> None:
        with suppress(OSError):
            os.removexattr(self.descriptor, f"{_PREFIX}request")

    def _read(self, name: str) -> str:
        try:
            return os.getxattr(self.descriptor, _PREFIX + name).decode()
        except OSError as error:
            if error.errno == errno.ENODATA:
                return ""
            raise

    def _write(self, name: str, text: str, *, flush: bool = True) -> None:
        os.setxattr(self.descriptor, _PREFIX + name, text.encode())
        if flush:
            os.fsync(self.descriptor)
