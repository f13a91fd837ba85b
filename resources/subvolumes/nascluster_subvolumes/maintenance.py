"""What the timer does every minute. It keeps no state, so the next run on any holder makes up for a broken one."""

from __future__ import annotations

import sys
import time

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.failover_snapshots import list_snapshots
from nascluster_node.files import write_json

from nascluster_subvolumes import limits, snapshots
from nascluster_subvolumes.schedules import Schedule, parse_schedules
from nascluster_subvolumes.volume import RUNTIME, changing, close_snapshots, require_held

_REGISTRY_SECONDS = 45


def maintain_held_volumes() -> None:
    """Errors are left for the application, and do not fail the unit."""
    for volume in filter(failover.is_held, failover.volume_names()):
        schedule_errors = _run_schedules(volume)
        limit_error = ""
        try:
            with changing(volume):
                limits.enforce(volume)
                if failover.snapshot_directory(volume, "").parent.exists():
                    close_snapshots(volume)
        except OSError as error:
            limit_error = str(error)
        result = RUNTIME / f"{volume}.json"
        if failover.is_held(volume):
            write_json(result, {"schedule_errors": schedule_errors, "limit_error": limit_error}, sync=False)
        else:
            result.unlink(missing_ok=True)
        sys.stderr.writelines(f"{volume}: {text}\n" for text in (*schedule_errors.values(), limit_error) if text)


def read_schedules(volume: str) -> list[Schedule]:
    registry = run_command("net", "conf", "list", timeout=_REGISTRY_SECONDS).text
    return [schedule for schedule in parse_schedules(registry) if schedule.volume == volume]


def _run_schedules(volume: str) -> dict[str, str]:
    """Return the errors by subvolume. Without the registry, as in a recovery, the schedules wait for the next run."""
    try:
        schedules = read_schedules(volume)
    except OSError as error:
        sys.stderr.write(f"{error}\n")
        return {}
    errors = {}
    for schedule in schedules:
        try:
            run_schedule(schedule)
        except OSError as error:
            errors[schedule.subvolume] = str(error)
    return errors


def run_schedule(schedule: Schedule) -> None:
    """Old snapshots are deleted only while the schedule has a current one. Raises OSError."""
    volume = schedule.volume
    subvolume = schedule.subvolume
    with changing(volume):
        if schedule.is_due(list_snapshots(volume, subvolume), time.time()):
            name = snapshots.create(volume, subvolume, schedule.label)
            sys.stdout.write(f"{volume}/{subvolume}: created {name}\n")
        snapshots.delete(schedule.expired(list_snapshots(volume, subvolume), time.time()))
        require_held(volume)
