"""Notice unclean boots, and the write errors in the kernel's log."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.files import read_json
from nascluster_node.glusterd import StoredBrick, own_bricks, read_volumes

from nascluster_guard.bricks import BrickMount, read_brick_mounts
from nascluster_guard.marks import CACHE_SECONDS, MarkReason, mark_brick
from nascluster_guard.system import BOOT_STATE_DIRECTORY, STATE_DIRECTORY, logging_errors, write_state

RUNNING_RECORD = STATE_DIRECTORY / "bricks-in-use.json"
LOG_POSITION = BOOT_STATE_DIRECTORY / "kernel-log.json"
RECORD_INTERVAL = 300.0
_LOST_WRITE = re.compile(
    r"(\S+): writeback error on inode"
    r"|XFS \((\S+)\): .*(?:writeback error|page discard|Shutting down filesystem|has been shut down)"
    r"|EXT4-fs \w+ \(device (\S+)\): ext4_end_bio"
    r"|Buffer I/O error on dev (\S+), .*lost \w+ page write"
    r"|EXT4-fs \((\S+)\): (?:Remounting filesystem read-only|.*(?:Data will be lost|potential data loss))"
    r"|BTRFS \w+ \(device ([^\s:)]+)[^)]*\)(?:: forced readonly|: bdev .* unexpected block io error)"
)
# btrfs prints a disk's counters at each error of any kind, and when it is mounted. They outlast a reboot.
_BTRFS_COUNTERS = re.compile(
    r"BTRFS (?P<level>\w+) \(device (?P<device>[^\s:)]+)[^)]*\): bdev (?P<disk>.+) errs: "
    r"wr (?P<writes>\d+), rd \d+, flush (?P<flushes>\d+)"
)
BTRFS_DIRECTORY = Path("/sys/fs/btrfs")


def _boot_id() -> str:
    return Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip()


class BootRecord:
    """A file that only a clean shutdown removes."""

    def __init__(self) -> None:
        self._written_at = -RECORD_INTERVAL
        self._last_in_use: dict[str, float] = {}
        self._paths: list[str] = []

    def mark_after_unclean_boot(self) -> None:
        record = read_json(RUNNING_RECORD)
        if record is not None and record.get("boot") != _boot_id():
            for path in {*record.get("bricks", ()), *_paths_in_use()}:
                mark_brick(path, MarkReason.UNCLEAN_BOOT, record.get("alive", 0))

    def renew(self) -> None:
        now = time.monotonic()
        self._last_in_use.update(dict.fromkeys(_paths_in_use(), now))
        paths = sorted(path for path, used_at in self._last_in_use.items() if now - used_at < CACHE_SECONDS)
        if paths != self._paths or now - self._written_at >= RECORD_INTERVAL:
            write_state(RUNNING_RECORD, {"version": 1, "boot": _boot_id(), "alive": time.time(), "bricks": paths})
            self._paths = paths
            self._written_at = now


def _paths_in_use() -> list[str]:
    """Leave out volumes without redundancy. They have no copies that could differ."""
    volumes = (volume for volume in read_volumes() if volume.is_started and volume.is_redundant)
    return [brick.path for brick in own_bricks(*volumes)]


def record_clean_shutdown() -> None:
    """Flush the bricks and remove the record, unless only the service is being stopped."""
    if run_command("systemctl", "is-system-running", check=False).stdout != b"stopping\n":
        return
    for path in {mount.path for mount in read_brick_mounts().values()}:
        run_command("sync", "--file-system", path)
    RUNNING_RECORD.unlink(missing_ok=True)


def device_with_lost_write(message: str) -> str:
    match = _LOST_WRITE.match(message)
    return "".join(match.groups("")) if match else ""


class BtrfsCounters:
    """An I/O error in writing a file's data shows only in these counters."""

    def __init__(self) -> None:
        self._failures: dict[str, int] = {}  # by disk

    def device_with_lost_write(self, message: str) -> str:
        """Pass all messages of this boot in order."""
        match = _BTRFS_COUNTERS.match(message)
        if not match:
            return ""
        previous = self._failures.get(match["disk"], 0)
        failures = int(match["writes"]) + int(match["flushes"])
        self._failures[match["disk"]] = failures
        return match["device"] if match["level"] == "error" and failures not in (0, previous) else ""


def _devices_of_file_system(device: str) -> set[str]:
    """A btrfs can span several devices, and its messages name any one of them."""
    return {
        device,
        *(path.name for own in BTRFS_DIRECTORY.glob(f"*/devices/{device}") for path in own.parent.iterdir()),
    }


class KernelLog:
    """Reads each message of this boot once, even across restarts of the service."""

    def __init__(self) -> None:
        self._position: int = (read_json(LOG_POSITION) or {}).get("sequence", -1)
        self._first_errors: dict[str, float] = {}  # by device, until its bricks are marked
        self._btrfs = BtrfsCounters()
        self._descriptor: int | None = None
        with logging_errors():  # A container has no kernel log.
            self._descriptor = os.open("/dev/kmsg", os.O_RDONLY | os.O_NONBLOCK)

    def mark_failed_bricks(self, mounts: Mapping[StoredBrick, BrickMount]) -> None:
        booted_at = time.time() - time.monotonic()
        for record in self._new_records():
            header, _semicolon, message = record.partition(";")
            sequence, microseconds = map(int, header.split(",")[1:3])
            device = self._btrfs.device_with_lost_write(message) or device_with_lost_write(message)
            if device and sequence > self._position:
                self._first_errors.setdefault(device, min(booted_at + microseconds / 1e6, time.time()))
                self._position = sequence
        if not self._first_errors:
            return
        for brick, mount in mounts.items():
            for device in _devices_of_file_system(mount.device).intersection(self._first_errors):
                mark_brick(brick.path, MarkReason.WRITE_ERROR, self._first_errors[device])
        write_state(LOG_POSITION, {"sequence": self._position})
        self._first_errors.clear()

    def _new_records(self) -> Iterator[str]:
        with suppress(BlockingIOError):
            while self._descriptor is not None:
                with suppress(BrokenPipeError):  # The oldest messages were overwritten.
                    record = os.read(self._descriptor, 8192)
                    if not record:
                        return
                    yield record.decode("ascii", "replace")
