"""Read the backup jobs of all nodes, and run the steps that use a repository."""

import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError, ServiceDown, Unreachable
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes, time_limited_job
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader, Replanner
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.backup.commands import READ_TIMEOUT, read_command
from nasclustergui.subsystems.backup.exclusions import ExclusionSample, read_exclusion_sample
from nasclustergui.subsystems.backup.model import BackupNode, BackupState, RepositorySummary
from nasclustergui.subsystems.backup.read import is_sheet_saved, parse_node, read_repository, run_explained

if TYPE_CHECKING:
    from nasclustergui.subsystem.backup_coverage import BackupCoverage

# Seconds between two readings of a node, unless a job is running there
JOB_NODE_INTERVAL = 30.0
IDLE_NODE_INTERVAL = 300.0


class BackupManager(Manager[BackupState]):
    check_table = CheckTable("nasclustergui.subsystems.backup.checks")
    playback_fallback_state = BackupState()

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._readings: dict[str, BackupNode] = {}
        self._has_response = False
        self._due_at: dict[str, float] = {}  # Monotonic times

    @property
    def nodes(self) -> Nodes:
        return self._cluster.nodes

    @record_and_replay
    def read(self, job: Job) -> BackupState:
        """Read the nodes that are due. Raises ServiceDown only if none has ever responded."""
        due_at = self._due_at  # If the cache is invalidated meanwhile, this reading does not count.
        now = time.monotonic()
        fresh = self._read_nodes([name for name in self.nodes if due_at.get(name, now) <= now], job)
        if any(_settings(node) != _settings(self._last_reading(name)) for name, node in fresh.items()):
            # Old copies on the other nodes would look like a difference between them.
            fresh |= self._read_nodes([name for name in self.nodes if name not in fresh], job)
        if fresh and not self._has_response:
            is_connected = bool(self.nodes.online_names())
            message = _("No node has reported its backup jobs.") if is_connected else _("No node is responding.")
            raise ServiceDown(message, details="\n".join(node.error for node in fresh.values()))
        self._readings = self._readings | fresh
        due_at |= {name: now + _interval(node) for name, node in fresh.items()}
        state = BackupState(tuple(fresh.get(name) or self._last_reading(name) for name in self.nodes), wall_time())
        unsaved = tuple(each.name for each in state.jobs if not is_sheet_saved(self._cluster.profile.name, each.job))
        return replace(state, jobs_without_sheet=unsaved) if unsaved else state

    def _last_reading(self, name: str) -> BackupNode:
        return self._readings.get(name) or BackupNode(name)

    def _read_nodes(self, names: list[str], job: Job) -> dict[str, BackupNode]:
        return gather_or_raise({name: partial(self._read_node, name) for name in names}, job) if names else {}

    def _read_node(self, name: str, job: Job) -> BackupNode:
        last = self._last_reading(name)
        try:
            with time_limited_job(job, READ_TIMEOUT) as limited:
                result = self.nodes[name].run(read_command(), limited)
            self._has_response = True
            node = parse_node(name, result)
        except NasError as error:
            return replace(last, error=str(error), has_runner_failed=False)
        except Cancelled:
            job.raise_if_cancelled()
            is_connected = name in self.nodes.online_names()
            reason = _("It did not respond in time.") if is_connected else str(Unreachable(name))
            return replace(last, error=reason, has_runner_failed=False)
        return _with_earlier_runs(node, last) if node.error else node

    def refresh_repositories(self, job: Job, name: str = "") -> str:
        """Have the nodes list all repositories, or that of one job, because others may have changed them.

        The next reading has the result. Return a text about those that cannot be listed, or "".
        """
        if is_playback():
            return ""
        listing_nodes = {
            status.name: status.ready_nodes[0]
            for status in self.read(job).jobs
            if name in ("", status.name) and status.ready_nodes and not status.running  # A run lists it itself.
        }
        tasks = {name: partial(read_repository, self.nodes[node], name) for name, node in listing_nodes.items()}
        failures = []
        for job_name, outcome in gather_outcomes(tasks, job).items() if tasks else ():
            node = listing_nodes[job_name]
            if isinstance(outcome, RepositorySummary):
                self._readings = self._readings | {node: self._last_reading(node).with_repository(job_name, outcome)}
            else:  # The node has still recorded what it found, such as that the repository is gone.
                self._due_at = {other: due for other, due in self._due_at.items() if other != node}
            if isinstance(outcome, NasError):
                failures += [_("The repository of {name} cannot be checked now.").format(name=job_name), str(outcome)]
        return join_sentences(*failures)

    def run(self, node: str, command: Command, job: Job) -> Result:
        return run_explained(self.nodes[node], command, job)

    def describe_result(self, command: Command, result: Result) -> tuple[str, ...]:
        """Keep the runner's JSON out of the job's output."""
        return ()

    def wait_for_task(self, step: Step, job: Job) -> None:
        from nasclustergui.subsystems.backup.driver import wait_for_run

        self.invalidate_cache()
        wait_for_run(self.nodes[step.node], step, job)

    def check_source(self) -> Nodes:
        return self.nodes

    def invalidate_cache(self) -> None:
        self._due_at = {}

    def read_once(self, job: Job) -> BackupState:
        self.invalidate_cache()
        return self.read(job)

    def read_backup_coverage(self, job: Job) -> BackupCoverage:
        from nasclustergui.subsystems.backup.coverage import read_job_coverage

        return read_job_coverage(self.nodes, self.read_once(job), job)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        from nasclustergui.subsystems.backup.coverage import JobCoverage

        return {
            JobCoverage: lambda _old, replanner: self.read_backup_coverage(replanner.job),
            BackupState: lambda _old, replanner: replanner.read_cached(BackupState, self.read_once),
            ExclusionSample: self._read_sample,
        }

    def _read_sample(self, old: ExclusionSample, replanner: Replanner) -> ExclusionSample:
        return old if old.is_read else read_exclusion_sample(self.nodes, old.job, replanner.job)


def _with_earlier_runs(node: BackupNode, last: BackupNode) -> BackupNode:
    """Without its runner, a node tells only the settings of its jobs."""
    reports = tuple(replace(last.report(report.name) or report, job=report.job) for report in node.reports)
    return replace(node, reports=reports or last.reports)


def _settings(node: BackupNode) -> tuple[object, ...]:
    return (*(report.job for report in node.reports), *node.noted_jobs)


def _interval(node: BackupNode) -> float:
    if not node.error and any(report.running for report in node.reports):
        return 0.0
    return JOB_NODE_INTERVAL if node.reports or node.error else IDLE_NODE_INTERVAL
