"""Restrict the bricks of a thin pool before it is full, and release them when it has space again."""

from __future__ import annotations

import fcntl
import os
import struct
import time
from collections.abc import Mapping
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.files import read_json
from nascluster_node.glusterd import StoredBrick

from nascluster_guard.bricks import BrickMount, mounts_of
from nascluster_guard.marks import MarkReason, mark_brick
from nascluster_guard.pool_demand import PoolDemand
from nascluster_guard.pool_usage import (
    RELEASE_MARGIN,
    Restriction,
    lvm_name,
    read_unflushed_bytes,
    read_usage,
    resume_pool,
)
from nascluster_guard.reclaim import reclaim_space
from nascluster_guard.stopped_bricks import release_bricks, start_due_bricks, stop_bricks
from nascluster_guard.system import BOOT_STATE_DIRECTORY, RepeatingThread, log, logging_errors, opened, write_state
from nascluster_guard.write_through import has_inherited_sync, remount

CHECK_INTERVAL = 0.25
MEASURE_INTERVAL = 5.0
RELEASE_DELAY = 10.0
RECLAIM_INTERVAL = 60.0
RECLAIM_BUSY_FRACTION = 0.1  # Trimming a large file system takes minutes.

# From xfs_fs.h
_XFS_IOC_SET_RESBLKS = 0xC0105872
_XFS_IOC_GET_RESBLKS = 0x80105873
_XFS_RESBLKS = struct.Struct("=Q8x")


class PoolGuard:
    """Guards one pool. Each job has a thread, since flushing, LVM and glusterd can all block for minutes.

    Every change is noted in /run first, so that a restarted service can undo it.
    """

    def __init__(self, pool: str, mounts: Mapping[StoredBrick, BrickMount]) -> None:
        self.name = lvm_name(pool)
        self.mounts = mounts
        self.restriction = Restriction.NONE
        self._pool = pool
        self._demand = PoolDemand(pool)
        self._always_fits = False
        self._stopped_notes = BOOT_STATE_DIRECTORY / pool / "stopped"
        self._needed_at = 0.0
        self._was_writable = True
        self._reclaim_at = 0.0
        measures = (
            self._update_write_through,
            self._update_reservations,
            self._reclaim,
            self._resume_pool,
            self._restart_bricks,
        )
        self.threads = [RepeatingThread(measure, MEASURE_INTERVAL) for measure in measures]
        self.threads.append(RepeatingThread(self._check, CHECK_INTERVAL))
        with logging_errors():
            self._check()  # Otherwise a restarted service would first lift the restrictions.
        for thread in self.threads:
            thread.start()

    def _note(self, kind: str, name: str) -> Path:
        return BOOT_STATE_DIRECTORY / self._pool / kind / f"{name}.json"

    def _check(self) -> None:
        if not self.mounts:
            return
        unflushed = read_unflushed_bytes()  # first, so that what is flushed in between is not missed
        usage = read_usage(self._pool)
        if usage.restriction(unflushed, RELEASE_MARGIN) or usage.lacks_data_space:
            self._always_fits = self._demand.always_fits(usage)
            usage = usage._replace(always_fits=self._always_fits)
        now = time.monotonic()
        needed = max(usage.restriction(unflushed), min(self.restriction, usage.restriction(unflushed, RELEASE_MARGIN)))
        if needed is self.restriction:
            self._needed_at = now
        elif needed > self.restriction or now - self._needed_at >= RELEASE_DELAY:
            self.restriction = needed
            self._needed_at = now
            for thread in self.threads:
                thread.wake()
            log.warning("Thin pool %s has %d MiB free. Restriction: %s", self.name, usage.free >> 20, needed.name)
        if needed is Restriction.STOPPED:
            stop_bricks(self.mounts, self._stopped_notes)
        if not usage.is_writable and self._was_writable:
            reason = MarkReason.WRITE_ERROR if usage.needs_repair else MarkReason.POOL_FULL
            for brick in self.mounts:
                mark_brick(brick.path, reason, time.time())
        self._was_writable = usage.is_writable

    def _current_mounts(self, kind: str, is_restricted: bool) -> set[BrickMount]:
        """Return the mounts that may need a change. They are read again, since one may have been unmounted."""
        devices = {mount.device for mount in self.mounts.values()}
        devices = {device for device in devices if is_restricted or self._note(kind, device).exists()}
        return {mount for mount in mounts_of(self.mounts).values() if mount.device in devices} if devices else set()

    def _update_write_through(self) -> None:
        """A synchronous mount acknowledges only what the pool has stored, however fast clients write."""
        is_restricted = self.restriction >= Restriction.WRITE_THROUGH
        for brick, mount in self.mounts.items():
            with logging_errors():
                if not is_restricted and has_inherited_sync(brick, mount):
                    write_state(self._note("synchronous", mount.device), {})
        for mount in self._current_mounts("synchronous", is_restricted):
            note = self._note("synchronous", mount.device)
            if not is_restricted:
                remount(mount, "async")
                note.unlink(missing_ok=True)
            elif not mount.is_synchronous:
                write_state(note, {})
                remount(mount, "sync")
                run_command("sync", "--file-system", mount.path)

    def _update_reservations(self) -> None:
        """With all free blocks reserved, XFS refuses new data, but still reads, overwrites and deletes."""
        is_restricted = self.restriction >= Restriction.NO_NEW_DATA
        for mount in self._current_mounts("reserved", is_restricted):
            if mount.file_system == "xfs":
                with logging_errors():
                    self._update_reservation(mount, is_restricted)

    def _update_reservation(self, mount: BrickMount, is_restricted: bool) -> None:
        note = self._note("reserved", mount.device)
        with opened(mount.path) as root:
            (current,) = _XFS_RESBLKS.unpack(fcntl.ioctl(root, _XFS_IOC_GET_RESBLKS, _XFS_RESBLKS.pack(0)))
            original = (read_json(note) or {}).get("blocks", current)
            wanted = os.fstatvfs(root).f_blocks if is_restricted else original
            if current and wanted != current:  # It is 0 while the file system is frozen for a snapshot.
                write_state(note, {"blocks": original})
                fcntl.ioctl(root, _XFS_IOC_SET_RESBLKS, _XFS_RESBLKS.pack(wanted))
        if current and not is_restricted:
            note.unlink(missing_ok=True)

    def _reclaim(self) -> None:
        started_at = time.monotonic()
        if not self.mounts or started_at < self._reclaim_at:
            return
        usage = read_usage(self._pool)
        if (usage.lacks_data_space or usage.lacks_metadata_space) and not usage.needs_repair:
            has_space = False
            with logging_errors():
                has_space = reclaim_space(self._pool, self.mounts, always_fits=self._always_fits)
            if not has_space:
                duration = time.monotonic() - started_at
                self._reclaim_at = started_at + max(RECLAIM_INTERVAL, duration / RECLAIM_BUSY_FRACTION)

    def _resume_pool(self) -> None:
        if self.mounts and self.restriction is Restriction.STOPPED:
            resume_pool(self._pool)

    def _restart_bricks(self) -> None:
        if self.restriction < Restriction.STOPPED:
            release_bricks(self.mounts, self._stopped_notes)
        start_due_bricks()
