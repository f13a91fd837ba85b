"""Stream snapshots between Consul and files on this workstation."""

from functools import partial
from pathlib import Path
from typing import BinaryIO

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_size
from nasclustergui.local.new_files import write_verified
from nasclustergui.remote.keyvalue.errors import translate_ambiguous_errors
from nasclustergui.subsystems.consul.commands import options_of
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.snapshots.archive import inspect_open_snapshot, inspect_snapshot, open_snapshot
from nasclustergui.subsystems.consul.snapshots.plans import RESTORE_ARGV, SAVE_ARGV

SNAPSHOT_PATH = "/v1/snapshot"
RESTORE_TIMEOUT = 1800.0


def run_save(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    path = Path(command.argv[len(SAVE_ARGV)])
    options = options_of(command)
    query = {"dc": options.get("datacenter"), "stale": "stale" in options}

    def download(file: BinaryIO) -> None:
        def write(chunk: bytes) -> None:
            file.write(chunk)
            job.report_progress(format_size(file.tell()))

        manager.client.download(SNAPSHOT_PATH, job, write, query=query)

    snapshot = write_verified(path, download, partial(inspect_snapshot, job=job))
    facts = {"file": str(path), "size": snapshot.size, "sha256": snapshot.sha256, "index": snapshot.index}
    job.set_result_summary(_("Saved {file} ({size}).").format(file=path, size=format_size(snapshot.size)), facts)
    return Result(0, f"index {snapshot.index}, sha256 {snapshot.sha256}\n")


def run_restore(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    path = Path(command.argv[len(RESTORE_ARGV)])
    options = options_of(command)
    with open_snapshot(path) as file, translate_ambiguous_errors():
        if inspect_open_snapshot(file, path, job).sha256 != options["sha256"]:
            raise PlanOutdated(_("{file} has changed since the plan was made.").format(file=path))
        file.seek(0)
        query = {"dc": options.get("datacenter")}
        response = manager.client.upload(SNAPSHOT_PATH, job, file, timeout_seconds=RESTORE_TIMEOUT, query=query)
    return Result(0, f"{response.agent_node}: HTTP {response.status}\n")


COMMAND_RUNNERS = {SAVE_ARGV: run_save, RESTORE_ARGV: run_restore}
