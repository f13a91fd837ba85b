"""Run the guard as a systemd service."""

from __future__ import annotations

import logging
import os
import signal
import socket
import sys
from itertools import chain
from pathlib import Path

from nascluster_node.files import read_json

from nascluster_guard.bricks import read_brick_mounts
from nascluster_guard.directory_times import DirectoryTimesWatch
from nascluster_guard.lost_writes import BootRecord, KernelLog, record_clean_shutdown
from nascluster_guard.pool_guard import PoolGuard
from nascluster_guard.pool_usage import pool_below
from nascluster_guard.recovery import Recovery
from nascluster_guard.symbolic_links import SymbolicLinkWatch
from nascluster_guard.system import RepeatingThread, logging_errors, write_state
from nascluster_guard.write_through import remove_stored_sync

STATUS_FILE = Path("/run/nascluster-brick-guard/status.json")  # systemd removes it when the service ends.
INTERVAL = 5.0
RECOVERY_INTERVAL = 2.0


def notify_systemd(message: bytes) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as connection:
        connection.sendto(message, os.environ["NOTIFY_SOCKET"].replace("@", "\0"))


def guard_bricks(guards: dict[str, PoolGuard], kernel_log: KernelLog) -> None:
    """Give each thin pool a guard with its current bricks, mark those with write errors, and publish the status."""
    mounts = read_brick_mounts()
    pools = {brick: pool_below(mount.device) for brick, mount in mounts.items()}
    for pool in {*guards, *pools.values()} - {""}:
        on_pool = {brick: mount for brick, mount in mounts.items() if pools[brick] == pool}
        if pool in guards:
            guards[pool].mounts = on_pool
        else:
            guards[pool] = PoolGuard(pool, on_pool)
    status = {"pools": {guard.name: guard.restriction.name.lower() for guard in guards.values() if guard.mounts}}
    if read_json(STATUS_FILE) != status:
        write_state(STATUS_FILE, status)
    kernel_log.mark_failed_bricks(mounts)


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit())
    boot_record = BootRecord()
    boot_record.mark_after_unclean_boot()
    with logging_errors():
        remove_stored_sync()
    kernel_log = KernelLog()
    guards: dict[str, PoolGuard] = {}
    recovery = RepeatingThread(Recovery().advance, RECOVERY_INTERVAL)
    repairs = (
        recovery,
        RepeatingThread(DirectoryTimesWatch().advance, INTERVAL),
        RepeatingThread(SymbolicLinkWatch().advance, INTERVAL),
    )
    for thread in repairs:
        thread.start()
    try:
        while all(thread.is_alive() for thread in chain(repairs, *(guard.threads for guard in guards.values()))):
            with logging_errors():
                guard_bricks(guards, kernel_log)
            with logging_errors():
                boot_record.renew()
            notify_systemd(b"READY=1\nWATCHDOG=1")
            recovery.join(INTERVAL)
    except SystemExit:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)  # systemd also signals new children, which inherit this.
        kernel_log.mark_failed_bricks(read_brick_mounts())
        record_clean_shutdown()
    else:
        sys.exit("A task has crashed.")


if __name__ == "__main__":
    main()
