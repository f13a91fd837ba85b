"""End a restic process that will not finish.

If an upload fails while the last packs are being queued, restic waits forever, and version 0.14 prints no error.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from nascluster_backup.errors import Cause

_POLL_SECONDS = 2.0
_STOP_SECONDS = 20
_QUERY_SECONDS = 600
_STALL_SECONDS = 3600
_FULL_DISK_STALL_SECONDS = 60  # longer than GlusterFS waits for a lost brick
_FULL_DISK_MIB = 64  # restic removes the packs that did not fit, so some space remains.
# A waiting restic still does a little work, such as to refresh its lock.
_IDLE_READ_BYTES = 256 << 10
_IDLE_CPU_SECONDS = 20


class Watchdog(threading.Thread):
    """Stops restic once it stalls, a query takes too long, or `stop_restic` is called.

    Attributes:
        cause: Why the watchdog stopped restic of its own accord, if it did.
    """

    def __init__(
        self, process: subprocess.Popen[bytes], *, is_query: bool, disk: Path | None, progress: Callable[[], object]
    ) -> None:
        """`progress` returns restic's counters, which also advance while it skips unchanged files without reading."""
        super().__init__(daemon=True)
        self.cause: Cause | None = None
        self._process = process
        self._is_query = is_query
        self._disk = disk
        self._progress = progress
        self._should_stop = threading.Event()

    def stop_restic(self) -> None:
        self._should_stop.set()

    def run(self) -> None:
        self.cause = self._wait_for_fault()
        self._process.send_signal(signal.SIGINT)  # Version 0.14 removes its lock only on this signal.
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(_STOP_SECONDS)
        self._process.kill()

    def _wait_for_fault(self) -> Cause | None:
        started_at = active_at = time.monotonic()
        last_activity = None
        while not self._should_stop.wait(_POLL_SECONDS):
            now = time.monotonic()
            activity = self._read_activity()
            if activity is None or activity != last_activity:
                active_at = now
                last_activity = activity
            if self._is_query and now - started_at > _QUERY_SECONDS:
                return Cause.TARGET_UNREACHABLE
            if now - active_at > _FULL_DISK_STALL_SECONDS and self._is_disk_full():
                return Cause.TARGET_FULL
            if now - active_at > _STALL_SECONDS:
                return Cause.STALLED
        return None

    def _read_activity(self) -> tuple[object, ...] | None:
        """Return a value that changes while restic reads, computes or deletes, or None if the kernel does not tell."""
        directory = Path("/proc", str(self._process.pid))
        try:
            counters = dict(line.split(": ") for line in (directory / "io").read_text().splitlines())
            user_ticks, system_ticks = (directory / "stat").read_text().rpartition(")")[2].split()[11:13]
        except OSError:
            return None
        cpu_seconds = (int(user_ticks) + int(system_ticks)) / os.sysconf("SC_CLK_TCK")
        read_bytes = int(counters["rchar"])
        return read_bytes // _IDLE_READ_BYTES, cpu_seconds // _IDLE_CPU_SECONDS, self._free_mib(), self._progress()

    def _is_disk_full(self) -> bool:
        free_mib = self._free_mib()
        return free_mib is not None and free_mib < _FULL_DISK_MIB

    def _free_mib(self) -> int | None:
        try:
            return shutil.disk_usage(self._disk).free >> 20 if self._disk else None
        except OSError:
            return None
