"""Decide whether this node runs. All of a job's nodes start at the same time, and watch the repository."""

from __future__ import annotations

import time
from collections.abc import Sequence
from itertools import takewhile

from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.holding import responsible_node
from nascluster_backup.members import lost_nodes
from nascluster_backup.report import Report
from nascluster_backup.repository import Lock, Repository
from nascluster_backup.system import CLOCK_TOLERANCE

_POLLS_PER_TURN = 6
_HOLDER_TURNS = 3
_UNRENEWED_SECONDS = 600  # restic renews a lock every 5 minutes, and calls it stale after 30.


def wait_for_turn(repository: Repository, report: Report) -> bool:
    """Return True when this node must run, and False when another one has.

    The repository must have been idle for `takeover_seconds` for each connected node that comes before this one.
    A backup of failover volumes is left to their holder, if that is one of the job's nodes.
    """
    job = repository.job
    nodes_ahead = list(takewhile(lambda name: name != report.result.node, (node.name for node in job.nodes)))
    idle_since = time.monotonic()
    while True:
        lost = [name for name in lost_nodes(job) if name in nodes_ahead]
        is_locked = _is_locked(repository, report)
        repository.refresh()
        if _is_done(repository, report):
            return False
        holder = responsible_node(job) if report.result.kind == "backup" else ""
        if is_locked:
            idle_since = time.monotonic()
        elif holder == report.result.node:
            return True
        elif holder:
            if time.monotonic() - idle_since >= job.takeover_seconds * _HOLDER_TURNS:
                return False  # The holder reports its own failure.
        elif time.monotonic() - idle_since >= job.takeover_seconds * (len(nodes_ahead) - len(lost)):
            for name in lost:
                report.warn(BackupError(Cause.NODE_LOST, subject=name))
            return True
        time.sleep(job.takeover_seconds / _POLLS_PER_TURN)


def require_unlocked(repository: Repository, report: Report) -> None:
    if _is_locked(repository, report) and (locks := repository.locks()):
        newest = max(locks, key=lambda lock: lock.time)
        raise explain_lock(newest, lost_nodes(repository.job), time.time())


def explain_lock(lock: Lock, lost: Sequence[str], now: float) -> BackupError:
    cause = Cause.LOCKED
    if lock.host.partition(".")[0] in (name.partition(".")[0] for name in lost):
        cause = Cause.NODE_LOST
    elif now - lock.time > _UNRENEWED_SECONDS:
        cause = Cause.STALE_LOCK
    detail = f"The repository is locked by PID {lock.pid} on {lock.host}, last renewed {now - lock.time:.0f} s ago."
    return BackupError(cause, detail, subject=lock.host)


def _is_locked(repository: Repository, report: Report) -> bool:
    """Remove the locks that restic considers stale, and return whether others remain."""
    if not (before := repository.locks()):
        return False
    repository.restic.run("unlock")
    if any(lock.damaged for lock in before):  # It may only have been half written.
        repository.require_intact_locks()
    if repository.lock_ids():
        return True
    for lock in before:
        report.warn(BackupError(Cause.STALE_LOCK, subject=lock.host))
    return False


def _is_done(repository: Repository, report: Report) -> bool:
    if report.result.kind == "backup":
        times = [snapshot.time for snapshot in repository.good if snapshot.node != report.result.node]
    else:
        times = [snapshot.drilled for snapshot in repository.good]
    tolerance = min(CLOCK_TOLERANCE, repository.job.takeover_seconds / 3)
    return any(report.result.started - tolerance <= moment <= time.time() + tolerance for moment in times)
