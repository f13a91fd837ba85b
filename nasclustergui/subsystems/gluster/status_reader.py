"""Read what needs glusterd's lock or access to the brick nodes: brick status, sizes, progress and heal backlogs.

GlusterFS does not wait for a lock, so other clients' commands fail immediately while we hold it. The lock is therefore
taken only when a lock-free sample of the nodes shows a change, and to read the progress of running tasks.
"""

import time
from collections.abc import Callable, Mapping, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import CommandFailed, LockBusy, NasError, NodeError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.assemble import BrickKey, StatusReading, brick_keys
from nasclustergui.subsystems.gluster.backlog import read_heal_backlog
from nasclustergui.subsystems.gluster.brick_details import read_brick_details
from nasclustergui.subsystems.gluster.client import GlusterClient, is_glusterd_timeout
from nasclustergui.subsystems.gluster.commands.misc import parse_version
from nasclustergui.subsystems.gluster.commands.node_sample import (
    BrickNodeSample,
    node_sample_command,
    parse_node_sample,
)
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, failed_on_non_utf8
from nasclustergui.subsystems.gluster.commands.status import (
    BrickProcesses,
    StatusReport,
    parse_brick_processes,
    parse_status,
)
from nasclustergui.subsystems.gluster.commands.tasks import parse_rebalance, parse_remove_brick, reports_no_task
from nasclustergui.subsystems.gluster.heal_daemon_watch import find_stopped_heal_daemons
from nasclustergui.subsystems.gluster.model import Brick, Task, TaskKind, TaskState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors

VERSION_INTERVAL = 60.0  # seconds
DETAIL_INTERVAL = 15.0  # seconds between readings of brick sizes
PROBE_COMMAND = commands.gluster("pool", "list", timeout=3)  # checks that glusterd responds
RETRY_INTERVAL = 10.0  # seconds before a failed node is retried
MAX_STATUS_AGE = 600.0  # seconds after which the status is read under the lock even if nothing appears to have changed
MAX_STATUS_AGE_WITH_FAULT = 60.0  # the same while glusterd has lost track of a brick or a self-heal daemon is offline
UNTRACKED_BRICK_DELAY = 15.0  # seconds that glusterd may need to register a brick process it has started
PROGRESS_RUN_TIME_FRACTION = 0.05  # poll a task's progress after this fraction of its run time
PROGRESS_INTERVAL_RANGE = (3.0, 15.0)  # lower and upper bound of that interval, in seconds

MAX_SAMPLE_AGE = 1.0  # seconds of reading under the lock after which the nodes are sampled again
SETTLE_TIME = 60.0  # seconds after a change during which daemons that are not yet online are re-checked

Fingerprint = tuple[object, ...]  # differs whenever `volume status` may have changed


@dataclass(frozen=True)
class BlockingNodes:
    """The nodes that GlusterFS is waiting for, with a message and a hint. On `hung_nodes` only glusterd hangs."""

    nodes: tuple[str, ...]
    message: str
    hint: str
    hung_nodes: tuple[str, ...] = ()

    def annotate(self, before: StatusReading) -> StatusReading:
        """Return the previous reading, annotated with the reason why there is no newer one."""
        return replace(
            before, error=self.message, hint=self.hint, blocking_nodes=self.nodes, hung_nodes=self.hung_nodes
        )


class StatusReader:
    """Produces a new status reading from the previous one.

    Attributes:
        on_partial_reading: Called with intermediate results while the rest is still being read.
        pool_nodes: The nodes whose peers are connected. They are sampled even if they have no bricks.
    """

    def __init__(self, client: GlusterClient, names: Sequence[str]) -> None:
        self.on_partial_reading: Callable[[StatusReading], None] = lambda _reading: None
        self.pool_nodes: tuple[str, ...] = ()
        self._client = client
        self._node_names = tuple(names)
        self._fingerprint: Fingerprint | None = None  # at the last reading under the lock
        self._locked_at = self._changed_at = 0.0
        self._progress_at: dict[str, float] = {}
        self._versions_at = -VERSION_INTERVAL
        self._samples: dict[str, BrickNodeSample] = {}
        self._previous_samples: dict[str, BrickNodeSample] = {}
        self._disconnected_peers: dict[str, frozenset[str]] = {}  # as seen by each node during this reading
        self._sample_parsers = {name: reuse_last_result(parse_node_sample) for name in names}
        self._mismatched_bricks = reuse_last_result(_mismatched_bricks)
        self._with_current_sizes = reuse_last_result(_with_current_sizes)
        self._running_since: dict[BrickKey, float] = {}  # bricks running although reported offline

    def read(
        self, volumes: Sequence[Volume], disconnected: Sequence[str], before: StatusReading, job: Job
    ) -> StatusReading:
        """Return the next reading or, on failure, the previous one with `error` set.

        Args:
            volumes: The volumes, with the nodes of their bricks filled in.
            disconnected: The nodes whose peers are disconnected.
        """
        started = [volume for volume in volumes if volume.status is VolumeStatus.STARTED]
        versions = self._read_versions(before.versions, disconnected, job)
        reading = self._read_connected(
            volumes,
            started,
            disconnected,
            before=replace(before, queried_bricks=brick_keys(started), versions=versions),
            job=job,
        )
        working_disks = frozenset(
            (node, path) for node, sample in self._samples.items() for path in sample.paths_with_working_disk
        )
        reading = replace(reading, disconnected_peers=dict(self._disconnected_peers), working_disks=working_disks)
        if disconnected:
            self.on_partial_reading(reading)  # do not let disconnected nodes delay the result of the others
        return replace(reading, brick_processes=self._read_processes(disconnected, job))

    def _read_connected(
        self,
        volumes: Sequence[Volume],
        started: Sequence[Volume],
        disconnected: Sequence[str],
        before: StatusReading,
        job: Job,
    ) -> StatusReading:
        """Read the status of the bricks on connected peers."""
        self._previous_samples = self._samples if before.details_read_at else {}  # exact sizes after a change
        self._samples = {}
        self._disconnected_peers = {}
        samples = {} if disconnected else self._sample_nodes(started, before, job)
        if not (samples or disconnected) and started:
            if hung := self._find_hung_nodes(job):  # a locking command would hang too and block other clients
                self._fingerprint = None
                return hung.annotate(self._with_samples(before))
            # retry, so that one slow response does not make us take the lock
            samples = self._sample_nodes(started, before, job)
        fingerprint = _status_fingerprint(volumes, samples) if samples else None
        started_at = time.monotonic()
        if (
            self._is_still_valid(before, fingerprint)
            and _samples_cover_all_bricks(started, samples)
            and not self._mismatched_bricks(before.reports, started, samples) - before.untracked_bricks
        ):
            reading = replace(before, read_at=wall_time())
        else:
            try:
                reading = self._read_under_lock(started, before, fingerprint, job)
            except NasError as error:
                self._fingerprint = None
                # find the node that glusterd is waiting for
                blocked = self.find_blocking_nodes(job) if is_glusterd_timeout(error) else None
                return (blocked or BlockingNodes((), str(error), error.hint)).annotate(self._with_samples(before))
        if samples:
            details = self._with_current_sizes(reading.detail_reports, started, samples)
            mismatched = self._mismatched_bricks(reading.reports, started, samples)
            untracked = self._find_untracked_bricks(_reported_offline(mismatched, reading.reports))
            reading = replace(reading, detail_reports=details, untracked_bricks=untracked)
        if not before.read_at:
            self.on_partial_reading(reading)  # counting the heal backlog on every node takes longer
        self._retry_failed_nodes(job)
        progress = self._read_progress(reading.reports, before.task_progress, job)
        lock_seconds = time.monotonic() - started_at
        if samples and lock_seconds >= MAX_SAMPLE_AGE:  # A sample finds empty heal indices without a process per brick.
            samples = self._sample_nodes(started, reading, job)
        backlog, heal_errors = read_heal_backlog(self._client, started, reading.reports, samples, job)
        reading = replace(
            reading, heal_backlog=backlog, previous_heal_backlog=before.heal_backlog, heal_errors=heal_errors
        )
        stopped = find_stopped_heal_daemons(
            self._client, started, reading.reports, previously_stopped=before.stopped_heal_daemons, job=job
        )
        return replace(reading, task_progress=progress, stopped_heal_daemons=stopped, lock_held_seconds=lock_seconds)

    def _read_under_lock(
        self, started: Sequence[Volume], before: StatusReading, fingerprint: Fingerprint | None, job: Job
    ) -> StatusReading:
        reports = self._read_status(started, section="", job=job)
        now = wall_time()
        reading = replace(
            before, read_at=now, reports=reports, node_samples={}, error="", hint="", blocking_nodes=(), hung_nodes=()
        )
        changed = fingerprint is None or fingerprint != self._fingerprint or not before.details_read_at
        if (
            changed and now - before.details_read_at > DETAIL_INTERVAL
        ) or before.detail_reports.keys() != reports.keys():
            reported = [volume for volume in started if volume.name in reports]
            details = read_brick_details(self._client, reported, self._samples, job) or self._read_status(
                started, "detail", job
            )
            reading = replace(reading, detail_reports=details, details_read_at=wall_time())
        if fingerprint != self._fingerprint:
            self._changed_at = wall_time()
        self._fingerprint = fingerprint
        self._locked_at = wall_time()
        self._progress_at.clear()
        return reading

    def _is_still_valid(self, before: StatusReading, fingerprint: Fingerprint | None) -> bool:
        """Return whether the last reading taken under the lock is still valid."""
        if fingerprint is None or fingerprint != self._fingerprint or before.error or not before.details_read_at:
            return False
        has_offline_daemon = any(
            daemon.online is False for report in before.reports.values() for daemon in report.daemons
        )
        if has_offline_daemon and wall_time() - self._changed_at < SETTLE_TIME:
            return False
        has_fault = before.untracked_bricks or before.stopped_heal_daemons
        return wall_time() - self._locked_at < (MAX_STATUS_AGE_WITH_FAULT if has_fault else MAX_STATUS_AGE)

    def _find_untracked_bricks(self, running: Set[BrickKey]) -> frozenset[BrickKey]:
        """Return the bricks that glusterd has lost track of.

        `running` holds the (volume, brick) pairs that run although they are reported as offline. They count as lost
        once that has lasted longer than glusterd needs to register a brick.
        """
        now = time.monotonic()
        self._running_since = {brick: self._running_since.get(brick, now) for brick in running}
        return frozenset(brick for brick, since in self._running_since.items() if now - since >= UNTRACKED_BRICK_DELAY)

    def _sample_nodes(self, started: Sequence[Volume], before: StatusReading, job: Job) -> dict[str, BrickNodeSample]:
        """Sample the nodes with bricks and the other reachable peers. Return {} if any of them cannot be sampled."""
        unreachable = {name for name, fault in self._client.faults_by_node.items() if fault.unreachable}
        paths: dict[str, list[str]] = {name: [] for name in self.pool_nodes if name not in unreachable}
        for volume in started:
            for brick in volume.bricks:
                paths.setdefault(brick.node, []).append(brick.path)
        available = set(paths) - {""} - set(self._client.faults_by_node)
        if len(available) < len(paths) and before.read_at:
            return {}

        def sample_one(name: str) -> BrickNodeSample:
            result = self._client.query_node(name, node_sample_command(paths[name]), self._sample_parsers[name], job)
            if name in self._previous_samples:
                result = result.without_jitter(self._previous_samples[name])
            self._samples[name] = result
            self._disconnected_peers[name] = result.disconnected_peers
            if not before.read_at:
                # the other nodes may still respond
                self.on_partial_reading(replace(self._with_samples(before), queried_bricks=frozenset()))
            return result

        result = gather_results_or_errors({name: partial(sample_one, name) for name in available})
        successful = {name: response for name, response in result.items() if not isinstance(response, NasError)}
        return successful if len(successful) == len(paths) else {}

    def _with_samples(self, before: StatusReading) -> StatusReading:
        """Add the direct node samples to the reading if the status has never been read under the lock."""
        return before if before.read_at else replace(before, node_samples=dict(self._samples))

    def _read_processes(self, disconnected: Sequence[str], job: Job) -> dict[str, BrickProcesses]:
        command = commands.brick_processes()
        query = self._client.query_node
        result = gather_results_or_errors(
            {name: partial(query, name, command, parse_brick_processes, job) for name in disconnected}
        )
        # Probe glusterd too. The result is not needed: the client records a failure as the node's fault.
        gather_results_or_errors({name: partial(query, name, PROBE_COMMAND, parse_peers, job) for name in disconnected})
        return {name: BrickProcesses() if isinstance(found, NasError) else found for name, found in result.items()}

    def _read_versions(self, before: Mapping[str, str], disconnected: Sequence[str], job: Job) -> Mapping[str, str]:
        """Read each node's version, as they differ during an upgrade. An unavailable node keeps its last known one."""
        if time.monotonic() - self._versions_at < VERSION_INTERVAL:
            return before
        self._versions_at = time.monotonic()
        faults = self._client.faults_by_node
        available = [
            name
            for name in self._node_names
            if not (name in faults or name in disconnected or name in self._client.non_pool_nodes)
        ]
        result = gather_results_or_errors({name: partial(self._read_version, name, job) for name in available})
        return {**before, **{name: reported for name, reported in result.items() if not isinstance(reported, NasError)}}

    def _read_version(self, name: str, job: Job) -> str:
        """Read a node's version, and check that its CLI reaches glusterd, which the node samples do not show."""
        version = self._client.query_node(name, commands.version(), parse_version, job)
        if name in self.pool_nodes:
            with suppress(NasError):  # The client records the failure as the node's fault.
                self._client.query_node(name, PROBE_COMMAND, parse_peers, job)
        return version

    def _retry_failed_nodes(self, job: Job) -> None:
        """Retry the nodes that failed earlier. A successful response clears their fault."""
        old = [
            name
            for name, fault in self._client.faults_by_node.items()
            if wall_time() - fault.occurred_at > RETRY_INTERVAL
        ]
        gather_results_or_errors(
            {name: partial(self._client.query_node, name, PROBE_COMMAND, parse_peers, job) for name in old}
        )

    def _read_status(self, started: Sequence[Volume], section: str, job: Job) -> dict[str, StatusReport]:
        if not started:
            return {}
        result, _node = self._client.query(commands.volume_status("all", section), _parse_status_or_none, job)
        reports = {report.volume: report for report in result or ()}
        # `all` silently omits volumes that another client has locked (10.3), and prints nothing if any path is not
        # UTF-8. Querying a locked volume by name fails instead, so it is retried until the lock is free.
        for volume in started:
            if volume.name not in reports:
                reports.update(self._read_volume_status(volume.name, section, job))
        return reports

    def _read_volume_status(self, volume: str, section: str, job: Job) -> dict[str, StatusReport]:
        """Return one volume's report, or {} if it has just been stopped or deleted or has a path that is not UTF-8."""
        try:
            result, _node = self._client.query(commands.volume_status(volume, section), _parse_status_or_none, job)
        except LockBusy:
            raise
        except CommandFailed:
            return {}
        return {report.volume: report for report in result or ()}

    def find_blocking_nodes(self, job: Job) -> BlockingNodes | None:
        """Return the nodes that GlusterFS is waiting for, or None if all respond."""
        responses = self._probe(job)
        hung = [name for name, response in responses.items() if isinstance(response, ServiceDown)]
        unreachable = [name for name, response in responses.items() if isinstance(response, NodeError)]
        if hung:
            return _blocked_by_hung_glusterd(hung)
        if unreachable:
            text = _("GlusterFS commands are blocked because {nodes} cannot be reached.").format(
                nodes=", ".join(unreachable)
            )
            hint = _("Bring the node back online. Otherwise GlusterFS times out after two minutes or more.")
            return BlockingNodes(tuple(unreachable), text, hint)
        return None

    def _find_hung_nodes(self, job: Job) -> BlockingNodes | None:
        """Return the nodes whose glusterd is running but not responding, or None if there are none."""
        hung = [
            name
            for name, response in self._probe(job).items()
            if isinstance(response, NasError) and is_glusterd_timeout(response)
        ]
        return _blocked_by_hung_glusterd(hung) if hung else None

    def _probe(self, job: Job) -> dict[str, object]:
        """Query every node's glusterd without the lock, and return its peer list or the error."""
        query = self._client.query_node
        responses = gather_results_or_errors(
            {name: partial(query, name, PROBE_COMMAND, parse_peers, job) for name in self._node_names}
        )
        for name, peers in responses.items():
            if not isinstance(peers, NasError):
                self._disconnected_peers[name] = frozenset(peer.uuid for peer in peers if not peer.connected)
        return dict(responses)

    def _read_progress(
        self, reports: Mapping[str, StatusReport], before: Mapping[str, Task], job: Job
    ) -> dict[str, Task]:
        """Read the progress of running and uncommitted tasks. A listed task for which none is reported is stale."""
        progress: dict[str, Task] = {}
        for name, report in reports.items():
            for task in report.tasks:
                if task.state is not TaskState.RUNNING and task.kind is not TaskKind.REMOVE_BRICK:
                    continue  # a removal stays relevant until it is committed
                known = before.get(name)
                if known is None or known.id != task.id or self._is_due(name, known):
                    known = self._read_task(name, task, job)
                    self._progress_at[name] = time.monotonic()
                progress[name] = known
        return progress

    def _is_due(self, volume: str, known: Task) -> bool:
        run_time = max((node.run_time_seconds for node in known.node_progress), default=0.0)
        shortest, longest = PROGRESS_INTERVAL_RANGE
        interval = min(max(run_time * PROGRESS_RUN_TIME_FRACTION, shortest), longest)
        return time.monotonic() - self._progress_at.get(volume, -interval) >= interval

    def _read_task(self, volume: str, task: Task, job: Job) -> Task:
        if task.kind is TaskKind.REMOVE_BRICK:
            command = commands.volume_remove_brick(volume, task.bricks, "status")
            parse = parse_remove_brick
        else:
            command = commands.volume_rebalance(volume, "status")
            parse = parse_rebalance
        try:
            result, _node = self._client.query(
                command, lambda response: None if reports_no_task(response) else parse(response), job
            )
        except NasError:
            return task  # its state is known; only the counters are missing
        if result is None:
            return replace(task, state=TaskState.STALE)
        return replace(result, kind=task.kind, bricks=task.bricks)


def _blocked_by_hung_glusterd(hung: Sequence[str]) -> BlockingNodes:
    text = _("glusterd on {nodes} is not responding, which blocks GlusterFS commands.")
    hint = _("Restart it there (systemctl restart glusterd). Its bricks may be interrupted briefly.")
    return BlockingNodes(tuple(hung), text.format(nodes=", ".join(hung)), hint, tuple(hung))


def _status_fingerprint(volumes: Sequence[Volume], samples: Mapping[str, BrickNodeSample]) -> Fingerprint:
    """Return everything that `volume status` depends on: the volumes, their bricks and each node's fingerprint."""
    shape = tuple((volume.uuid, volume.status, tuple(brick.name for brick in volume.bricks)) for volume in volumes)
    return shape, tuple((name, samples[name].fingerprint) for name in sorted(samples))


def _samples_cover_all_bricks(started: Sequence[Volume], samples: Mapping[str, BrickNodeSample]) -> bool:
    """Return whether the samples show each brick's status. Multiplexed bricks start and stop within one process."""
    bricks = (brick for volume in started for brick in volume.bricks)
    return all(samples[brick.node].brick_processes.is_running(brick.path) is not None for brick in bricks)


def _mismatched_bricks(
    reports: Mapping[str, StatusReport], started: Sequence[Volume], samples: Mapping[str, BrickNodeSample]
) -> set[BrickKey]:
    """Return the bricks that were reported as online but have no process, or vice versa.

    A process exists before glusterd registers it, and a status read in between must not be cached.
    """
    mismatched = set()
    for volume in started:
        reported = (
            {(brick.host, brick.path): brick.online for brick in reports[volume.name].bricks}
            if volume.name in reports
            else {}
        )
        for brick in volume.bricks:
            is_running = samples[brick.node].brick_processes.is_running(brick.path)
            if is_running is not None and bool(reported.get((brick.host, brick.path))) != is_running:
                mismatched.add((volume.name, brick.name))
    return mismatched


def _reported_offline(bricks: Set[BrickKey], reports: Mapping[str, StatusReport]) -> set[BrickKey]:
    """Return those of the bricks that are reported as offline."""
    down = {(name, brick.name) for name, report in reports.items() for brick in report.bricks if brick.online is False}
    return down.intersection(bricks)


def _with_current_sizes(
    details: Mapping[str, StatusReport], started: Sequence[Volume], samples: Mapping[str, BrickNodeSample]
) -> dict[str, StatusReport]:
    """Return the reports with the current sizes from the node samples."""
    spaces = {
        (volume.name, brick.host_uuid or brick.host, brick.path): space
        for volume in started
        for brick in volume.bricks
        if (space := samples[brick.node].space_by_path.get(brick.path)) is not None
    }

    def with_size(volume: str, brick: Brick) -> Brick:
        space = spaces.get((volume, brick.host_uuid or brick.host, brick.path))
        return brick if space is None or brick.size is None else replace(brick, **vars(space))

    return {
        name: replace(reported, bricks=tuple(with_size(name, brick) for brick in reported.bricks))
        for name, reported in details.items()
    }


def _parse_status_or_none(response: GlusterResponse) -> tuple[StatusReport, ...] | None:
    return None if failed_on_non_utf8(response) else parse_status(response)
