"""Find the node that holds a job's failover volumes, and fetch them if no node of the job does."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from nascluster_node import failover
from nascluster_node.files import read_json

from nascluster_backup import ctdb
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.job import Job
from nascluster_backup.system import run_program

_MOUNT_SECONDS = 180


def _address(volume: str) -> str:
    return str((read_json(failover.DEFINITIONS / f"{volume}.json") or {}).get("address", ""))


def responsible_node(job: Job) -> str:
    """Return the job's node that has the address of its first failover volume, or ""."""
    volumes = job.failover_volumes
    return job.ctdb_member(ctdb.holder_of(_address(volumes[0]))) if volumes else ""


@contextmanager
def holding_volumes(job: Job, own_name: str) -> Iterator[None]:
    """Hold all of the job's failover volumes. Those at further addresses return to their nodes afterwards."""
    addresses = list(dict.fromkeys(map(_address, job.failover_volumes)))
    former_holders = {address: ctdb.holder_of(address) for address in addresses[1:]}
    try:
        _hold_volumes(job, own_name)
        yield
    finally:
        for address, number in former_holders.items():
            with suppress(BackupError):  # That node has failed meanwhile.
                _give_back(address, number)


def _give_back(address: str, number: int | None) -> None:
    own_number = ctdb.own_number()
    if number not in (None, own_number) and ctdb.holder_of(address) == own_number:
        run_program("ctdb", "nodestatus", str(number), timeout=60)  # It fails unless the node is healthy.
        run_program("ctdb", "moveip", address, str(number), timeout=60)


def _hold_volumes(job: Job, own_name: str) -> None:
    elsewhere = [volume for volume in job.failover_volumes if not failover.is_held(volume)]
    if elsewhere and responsible_node(job) not in ("", own_name):
        raise BackupError(Cause.SOURCE_MOVED, subject=elsewhere[0])
    for volume in elsewhere:
        _fetch(volume)
        deadline = time.monotonic() + _MOUNT_SECONDS
        while not failover.is_held(volume):
            if time.monotonic() > deadline:
                raise BackupError(Cause.SOURCE_UNAVAILABLE, "The volume is not mounted.", subject=volume)
            time.sleep(0.5)


def _fetch(volume: str) -> None:
    """Take the volume's address, but only if this node can serve it."""
    address = _address(volume)
    own_number = ctdb.own_number()
    if own_number is not None and ctdb.holder_of(address) == own_number:
        return
    status = read_json(failover.RUNTIME / f"{volume}.json") or {}
    unit_state = run_program("systemctl", "show", "--value", "--property=ActiveState", f"nascluster-volume@{volume}")
    is_ready = unit_state.strip() == "active" and status.get("phase") == "standby" and not status.get("ceph_error")
    if own_number is None or not is_ready:
        raise BackupError(Cause.SOURCE_UNAVAILABLE, "This node cannot take over the volume.", subject=volume)
    run_program("ctdb", "moveip", address, str(own_number), cause=Cause.SOURCE_UNAVAILABLE, timeout=60)
