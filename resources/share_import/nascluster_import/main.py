"""The command line. A run may be killed at any moment, which is also how it is cancelled."""

from __future__ import annotations

import argparse
import fcntl
import json
import os
import shutil
import sys
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any

from nascluster_node.files import write_json
from nascluster_node.names import IMPORT_STAGING

from nascluster_import.metrics import RunDeadline
from nascluster_import.model import RunFailed, Skipped
from nascluster_import.progress import Progress
from nascluster_import.service import STATE, lock_until_exit, notify_started, try_lock

RUN_KINDS = ("check", "copy", "verify")
REPAIRED = "repaired.json"  # The imports of earlier releases lack it until a plan has repaired them.


def main() -> int:
    if sys.argv[1:2] == ["move"]:
        from nascluster_import import move

        return move.main(sys.argv[2:])
    parser = argparse.ArgumentParser(prog="nascluster-import")
    parser.add_argument(
        "action", choices=("status", "prepare", *RUN_KINDS, "mark-cancelled", "report", "finish", "repair")
    )
    parser.add_argument("id", nargs="?", default="")
    parser.add_argument("--delete", action="store_true", help="copy: delete what the source no longer has")
    parser.add_argument("--only-reported", action="store_true", help="copy: delete only what the last run reported")
    parser.add_argument("--for-switch", action="store_true", help="record that the source was closed to writers")
    parser.add_argument("--of", choices=RUN_KINDS, default="verify", help="report: the run")
    parser.add_argument("--limit", type=int, default=0, help="report: the most findings of each kind")
    options = parser.parse_args()
    directory = STATE / options.id
    if options.action == "status":
        sys.stdout.write(json.dumps([_read_status(file.parent) for file in sorted(STATE.glob("*/settings.json"))]))
    elif not options.id.isalnum():
        parser.error("the ID of an import is required")
    elif options.action == "prepare":
        _prepare(directory)
    elif options.action == "mark-cancelled":
        _mark_cancelled(directory)
    elif options.action == "report":
        _print_report(directory / f"{options.of}-report.jsonl", options.limit)
    elif options.action == "repair":
        _repair(directory)
    elif options.action == "finish":
        _finish(directory)
    else:
        _run(directory, options)
    return 0


def _read_json(file: Path) -> Any:
    """Return any JSON value, or None. A damaged record raises, since skipping it could hide a failed run."""
    try:
        return json.loads(file.read_bytes())
    except FileNotFoundError:
        return None


def _read_runs(directory: Path) -> list[dict[str, Any]]:
    """Return the last run of each kind, oldest first."""
    runs = (_read_json(directory / f"{kind}.json") for kind in RUN_KINDS)
    return sorted(filter(None, runs), key=lambda run: run["number"])


def _read_status(directory: Path) -> dict[str, Any]:
    fd = os.open(directory, os.O_DIRECTORY)
    is_idle = try_lock(fd, fcntl.LOCK_SH)
    runs = _read_runs(directory)
    os.close(fd)
    for run in runs if is_idle else runs[:-1]:
        if run["state"] == "running":
            run.update(state="interrupted", seconds_left=None)
    return {
        "settings": _read_json(directory / "settings.json"),
        "survey": _read_json(directory / "survey.json"),
        "finished_at": _read_json(directory / "finished.json"),
        "runs": runs,
    }


def _prepare(directory: Path) -> None:
    if (directory / "settings.json").exists() and not (directory / "finished.json").exists():
        sys.exit("The share has an unfinished import.")
    awaits_repair = (directory / "copy.json").exists() and not (directory / REPAIRED).exists()
    with suppress(FileNotFoundError):
        shutil.rmtree(directory)
    for folder in (STATE, directory, directory / "credentials"):
        folder.mkdir(mode=0o700, exist_ok=True)
    if not awaits_repair:
        write_json(directory / REPAIRED, True)


def _repair(directory: Path) -> None:
    """The request comes on standard input. Another node may have the import's records."""
    from nascluster_import.repair import repair

    if directory.exists():
        lock_until_exit(directory)
    try:
        repair(directory, json.load(sys.stdin))
    except (RunFailed, Skipped, OSError) as error:
        sys.exit(f"The repair has failed: {error}")


def _run(directory: Path, options: argparse.Namespace) -> None:
    kind = options.action
    os.environ["SQLITE_TMPDIR"] = str(directory)  # SQLite reads it when it is loaded.
    from nascluster_import.runner import execute

    lock_until_exit(directory)
    if (directory / "finished.json").exists():
        sys.exit("The import is finished.")
    number = max((run["number"] for run in _read_runs(directory)), default=0) + 1
    deadline = None if kind == "check" else RunDeadline(directory)
    progress = Progress(directory / f"{kind}.json", kind, number, deadline)
    progress.note(for_switch=options.for_switch)
    (directory / f"{kind}-report.jsonl").write_bytes(b"")
    notify_started()  # From now on, `status` shows this run.
    execute(directory, kind, progress, delete=options.delete, only_reported=options.only_reported)


def _mark_cancelled(directory: Path) -> None:
    """Record that the last run was stopped on purpose, unless it had ended by then."""
    lock_until_exit(directory)
    run = _read_runs(directory)[-1]
    if run["state"] == "running":
        run.update(state="interrupted", cause="cancelled", seconds_left=None)
        write_json(directory / f"{run['kind']}.json", run)
        if run["kind"] != "check":
            RunDeadline(directory).remove()


def _print_report(file: Path, limit: int) -> None:
    counts: Counter[str] = Counter()
    with file.open() as lines:
        for line in lines:
            kind = json.loads(line)["kind"]
            counts[kind] += 1
            if not limit or counts[kind] <= limit:
                sys.stdout.write(line)


def _finish(directory: Path) -> None:
    """Keep only the settings, results and reports. The volume may no longer exist."""
    from nascluster_import.destination import is_private_to_root, staging_parent

    lock_until_exit(directory)
    with suppress(FileNotFoundError):
        shutil.rmtree(directory / "credentials")
    RunDeadline(directory).remove()
    for file in directory.glob("index.sqlite*"):
        file.unlink()
    write_json(directory / "finished.json", time.time())
    settings = _read_json(directory / "settings.json")
    parent = staging_parent(settings["destination"], settings["folder"])
    staging = Path(settings["destination"]["mount"], parent, IMPORT_STAGING + directory.name)
    with suppress(FileNotFoundError):
        if is_private_to_root(staging.lstat()):
            shutil.rmtree(staging)
