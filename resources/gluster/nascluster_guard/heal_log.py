"""Follow the log of the self-heal daemon."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

HEAL_LOG = Path("/var/log/glusterfs/glustershd.log")


class HealLog:
    def __init__(self) -> None:
        self._inode = 0
        self._offset = 0

    def skip_to_end(self) -> None:
        with suppress(OSError):
            status = HEAL_LOG.stat()
            self._inode = status.st_ino
            self._offset = status.st_size

    def new_matches(self, pattern: re.Pattern[bytes]) -> Iterator[list[str]]:
        """Yield the groups of each matching line that was added since the last call."""
        with suppress(FileNotFoundError), HEAL_LOG.open("rb") as file:
            status = os.fstat(file.fileno())
            if status.st_ino != self._inode or status.st_size < self._offset:
                self._inode = status.st_ino
                self._offset = 0
            file.seek(self._offset)
            while (line := file.readline()).endswith(b"\n"):
                self._offset += len(line)
                if match := pattern.search(line):
                    yield [group.decode() for group in match.groups()]
