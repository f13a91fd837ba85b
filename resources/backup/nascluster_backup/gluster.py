"""Ask this node's glusterd about peers and volumes, and take temporary snapshots."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from xml.etree import ElementTree

from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.job import Job
from nascluster_backup.system import run_program

_BUSY = re.compile(r"Another transaction|[Ll]ocking failed")
_RETRY_DELAYS = (1, 2, 3, 5, 8, 13)
_NOT_THIN = re.compile(r"thin(ly)? provisioned|not supported for all bricks|LVM commands not found")
_MIGRATING = "1"


def gluster(*arguments: str, volume: str = "") -> ElementTree.Element:
    """Run a command, and repeat it while another one holds glusterd's lock."""
    for delay in _RETRY_DELAYS:
        try:
            return _run_once(arguments, volume)
        except BackupError as error:
            if not _BUSY.search(error.detail):
                raise
        time.sleep(delay)
    return _run_once(arguments, volume)


def _run_once(arguments: tuple[str, ...], volume: str) -> ElementTree.Element:
    argv = ("gluster", "--mode=script", "--timeout=300", "--xml", *arguments)
    try:
        output = run_program(*argv)
    except BackupError as error:
        output = error.detail
    with suppress(ElementTree.ParseError):
        reply = ElementTree.fromstring(output)
        if reply.findtext("opRet") == "0":
            return reply
        output = reply.findtext("opErrstr") or output
    raise BackupError(Cause.SOURCE_UNAVAILABLE, output, subject=volume)


def disconnected_uuids() -> set[str]:
    try:
        peers = gluster("pool", "list").iter("peer")
    except BackupError:
        return set()
    return {peer.findtext("uuid", "") for peer in peers if peer.findtext("connected") != "1"}


def migrations(volume: str) -> dict[str, bool]:
    """Return the IDs of the volume's rebalance and brick removal, and whether each is moving files."""
    tasks = gluster("volume", "status", volume, "tasks", volume=volume).iter("task")
    return {task.findtext("id", ""): task.findtext("status") == _MIGRATING for task in tasks}


@contextmanager
def temporary_snapshot(job: Job, volume: str, warn: Callable[[BackupError], None]) -> Iterator[str | None]:
    """Yield the name of a new, active snapshot, or None if the volume must be read live."""
    name = f"nascluster-backup_{job.name}_{volume}"
    try:
        yield name if _create_snapshot(name, volume, warn) else None
    finally:
        try:
            _delete_snapshot(name, volume)
        except BackupError as error:
            if not _NOT_THIN.search(error.detail):
                warn(BackupError(Cause.ERROR, f"{name} was not deleted: {error.detail}", subject=volume))


def _create_snapshot(name: str, volume: str, warn: Callable[[BackupError], None]) -> bool:
    try:
        _delete_snapshot(name, volume)  # left by a run that was killed
        config = gluster("snapshot", "config", volume)
        soft_limit = int(config.findtext(".//volume/softLimit", "0"))
        if config.findtext(".//autoDelete") == "enable" and len(_snapshot_names(volume)) >= soft_limit:
            raise BackupError(Cause.SNAPSHOT_FAILED, "auto-delete would remove the volume's oldest snapshot.")
        gluster("snapshot", "create", name, volume, "no-timestamp")
        if config.findtext(".//activateOnCreate") != "enable":
            gluster("snapshot", "activate", name)
    except BackupError as error:
        if not _NOT_THIN.search(error.detail):
            warn(BackupError(Cause.SNAPSHOT_FAILED, error.detail, subject=volume))
        return False
    return True


def _snapshot_names(volume: str) -> list[str | None]:
    return [entry.text for entry in gluster("snapshot", "list", volume).iter("snapshot")]


def _delete_snapshot(name: str, volume: str) -> None:
    if name in _snapshot_names(volume):
        gluster("snapshot", "delete", name)
