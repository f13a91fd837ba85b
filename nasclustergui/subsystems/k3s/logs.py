"""Merge the logs of a workload's containers, and follow them across restarts, rollouts and server failures."""

import re
import threading
from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, datetime
from functools import partial
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, CommandTimeout, NasError, NotFound, NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.recording.playback import Playback
from nasclustergui.remote.kubernetes.client import DEFAULT_TIMEOUT, KubernetesClient
from nasclustergui.subsystems.k3s.diagnosis import diagnose_pod
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Container, ContainerState, K3sState, ObjectRef, Pod, Workload
from nasclustergui.subsystems.k3s.recording import RecordedDetailKind, read_recorded_detail

MAX_CONTAINERS = 50
POD_CHECK_INTERVAL = 2.0
RECONNECT_AFTER_SILENCE = 60.0  # A stream from a dead node looks like a quiet one.
_NANOSECONDS = 10**9
_TIMESTAMP = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) ")


class PodLogQuery(NamedTuple):
    """The logs of a workload or pod. `tail` is per container, and `previous` selects the run before a restart."""

    target: ObjectRef
    container: str = ""
    tail: int = 500
    follow: bool = False
    previous: bool = False


class PodLogLine(NamedTuple):
    """A line of a container, or a notice from this application on why lines are missing."""

    at: float
    pod: str
    container: str
    text: str
    is_notice: bool = False

    @property
    def position(self) -> str:
        """The label that says which pod and container the line comes from."""
        return f"({self.pod})" if self.is_notice else f"{self.pod} {self.container}"


LineSink = Callable[[Sequence[PodLogLine]], None]


class ContainerLog:
    """The log of one container over all its runs. Each read continues after the newest line so far."""

    def __init__(self, pod: Pod, container_name: str) -> None:
        self.pod = pod
        self._container_name = container_name
        self._newest = 0  # In nanoseconds, which a float cannot hold.
        self._next_run = 0
        self._fully_read_id = ""

    def has_more(self, container: Container) -> bool:
        return container.id != self._fully_read_id

    def read_tail(
        self, client: KubernetesClient, container: Container, query: PodLogQuery, job: Job
    ) -> list[PodLogLine]:
        """Return the last lines. At least one is read, to know where following starts."""
        lines: list[PodLogLine] = []
        self._next_run = container.restarts + 1
        self._read(client, lines.extend, job, {"tailLines": query.tail or 1, "previous": str(query.previous).lower()})
        return lines if query.tail else []

    def follow(self, client: KubernetesClient, container: Container, deliver: LineSink, job: Job) -> None:
        """Deliver new lines until the container's current run ends."""
        has_missed_a_run = container.restarts > self._next_run
        self._next_run = container.restarts + 1
        if has_missed_a_run:
            self._read(client, deliver, job, {"previous": "true"})
        self._read(client, deliver, job, {"follow": "true"})
        if container.state is not ContainerState.RUNNING:
            self._fully_read_id = container.id

    def _read(self, client: KubernetesClient, deliver: LineSink, job: Job, options: dict[str, object]) -> None:
        after = self._newest
        query = {"container": self._container_name, "timestamps": "true", **options}
        if after:  # The API rounds this down to seconds.
            query["sinceTime"] = datetime.fromtimestamp(after // _NANOSECONDS, UTC).isoformat()
        client.stream_lines(
            f"{self.pod.ref.api_path}/log",
            job,
            lambda lines: deliver(list(self._parse(lines, after))),
            query=query,
            accept="*/*",
            idle_seconds=RECONNECT_AFTER_SILENCE if "follow" in options else DEFAULT_TIMEOUT,
        )

    def _parse(self, lines: Sequence[bytes], after: int) -> Iterator[PodLogLine]:
        for line in lines:
            text = line.decode("utf-8", "replace").removesuffix("\r")
            if not (match := _TIMESTAMP.match(text)):  # Such as "unable to retrieve container logs", from the kubelet.
                yield PodLogLine(wall_time(), self.pod.name, self._container_name, text, is_notice=True)
                continue
            time, fraction, zone = match.groups(default="")
            at = int(datetime.fromisoformat(time + zone).timestamp()) * _NANOSECONDS + int(fraction.ljust(9, "0"))
            if at > after:
                self._newest = max(self._newest, at)
                yield PodLogLine(at / _NANOSECONDS, self.pod.name, self._container_name, text[match.end() :])


def read_logs(manager: K3sManager, query: PodLogQuery, on_lines: LineSink, job: Job) -> None:
    """Deliver the past lines in time order, then follow if requested. Raises NasError if no log can be read."""
    playback = manager.cluster.playback
    state = manager.read_state_from_watches(job) if query.follow and playback is None else manager.read(job)
    target = state.require_object(query.target.key)
    names = [container.name for pod in _pods_of(state, target.ref) for container in pod.containers]
    if query.container and names and query.container not in names:
        text = _("{workload} has no container “{name}”.").format(
            workload=target.ref.kind_and_name, name=query.container
        )
        raise NotFound(text, hint=_("Its containers: {names}.").format(names=", ".join(dict.fromkeys(names))))
    if playback is not None:
        on_lines(sorted(_recorded_lines(playback, state, query), key=lambda line: line.at))
        return
    merged = _MergedLog(query, on_lines)
    merged.deliver_past(manager.find_ready_client(job), state, job)
    if query.follow:
        merged.follow(manager, job)


def _recorded_lines(playback: Playback, state: K3sState, query: PodLogQuery) -> Iterator[PodLogLine]:
    pods = _pods_of(state, query.target)
    if query.previous:
        raise NotRecorded(query.target.kind_and_name)
    for pod in pods:
        lines = read_recorded_detail(playback, RecordedDetailKind.LOGS, pod.ref, tuple[PodLogLine, ...])
        for container in pod.containers:
            if query.tail and query.container in ("", container.name):
                yield from [line for line in lines if line.container == container.name][-query.tail :]


def _pods_of(state: K3sState, target: ObjectRef) -> list[Pod]:
    item = state.objects.get(target)
    if isinstance(item, Workload):
        return state.pods_of(item)
    return [item] if isinstance(item, Pod) else []


class _MergedLog:
    """The logs of all containers of a query. Each is known by its pod's UID and its name."""

    def __init__(self, query: PodLogQuery, on_lines: LineSink) -> None:
        self._query = query
        self._on_lines = on_lines
        self._lock = threading.Lock()
        self._logs: dict[str, ContainerLog] = {}
        self._streaming: set[str] = set()
        self._last_notices: dict[str, str] = {}
        self._failure: Exception | None = None

    def deliver_past(self, client: KubernetesClient, state: K3sState, job: Job) -> None:
        containers = self._readable_containers(state)
        tasks = {key: partial(self._logs[key].read_tail, client, item, self._query) for key, item in containers.items()}
        results = gather_outcomes(tasks, job)
        errors = {key: result for key, result in results.items() if isinstance(result, NasError)}
        if not self._query.follow and len(errors) == len(results):
            text = _("{workload} has no log that can be read.").format(workload=self._query.target.kind_and_name)
            raise next(iter(errors.values()), NasError(text))
        for key, error in errors.items():
            self._notify(self._logs[key].pod.name, str(error))
        lines = (line for result in results.values() if isinstance(result, list) for line in result)
        self._deliver(sorted(lines, key=lambda line: line.at))

    def follow(self, manager: K3sManager, job: Job) -> None:
        streams = Job("logs", unlisted=True)
        try:
            while self._failure is None:
                try:
                    state = manager.read_state_from_watches(job)
                except NasError as error:
                    self._notify("K3s", str(error))
                else:
                    self._last_notices.pop("K3s", None)
                    self._start_streams(manager.client_for_node(state.queried_server), state, streams)
                job.sleep(POD_CHECK_INTERVAL)
            raise self._failure
        finally:
            streams.cancel()

    def _start_streams(self, client: KubernetesClient, state: K3sState, job: Job) -> None:
        for key, container in self._readable_containers(state).items():
            log = self._logs[key]
            if key not in self._streaming and log.has_more(container):
                self._streaming.add(key)
                stream = partial(self._stream, key, log, client=client, container=container, job=job)
                threading.Thread(target=stream, name=f"log {log.pod.name}", daemon=True).start()

    def _stream(self, key: str, log: ContainerLog, *, client: KubernetesClient, container: Container, job: Job) -> None:
        try:
            log.follow(client, container, self._deliver_from_stream, job)
        except Cancelled, CommandTimeout:
            pass
        except NasError as error:
            self._notify(log.pod.name, str(error))
        finally:
            self._streaming.discard(key)

    def _readable_containers(self, state: K3sState) -> dict[str, Container]:
        """Return the containers that have a log, newest pods first, and say why other pods have none."""
        query = self._query
        pods = sorted(_pods_of(state, query.target), key=lambda pod: pod.created_at, reverse=True)
        current_uids = {pod.uid for pod in pods}
        self._logs = {key: log for key, log in self._logs.items() if log.pod.uid in current_uids}
        readable: dict[str, Container] = {}
        for pod in pods:
            started = [item for item in pod.containers if item.id and query.container in ("", item.name)]
            if pod.node_lost or not started:
                self._notify(pod.name, diagnose_pod(pod).explanation)
                continue
            for container in started:
                if container.restarts or not query.previous:
                    key = f"{pod.uid}/{container.name}"
                    self._logs.setdefault(key, ContainerLog(pod, container.name))
                    readable[key] = container
        if not pods:
            self._notify(query.target.name, _("There are no pods."))
        elif len(readable) > MAX_CONTAINERS:
            self._notify(query.target.name, _("Only the {n} newest containers are shown.").format(n=MAX_CONTAINERS))
        return dict(list(readable.items())[:MAX_CONTAINERS])

    def _notify(self, source: str, text: str) -> None:
        if text and self._last_notices.get(source) != text:
            self._last_notices[source] = text
            self._deliver_from_stream([PodLogLine(wall_time(), source, container="", text=text, is_notice=True)])

    def _deliver_from_stream(self, lines: Sequence[PodLogLine]) -> None:
        """Leave an error of the receiver, such as a closed pipe, to `follow`. It is not a failure of the stream."""
        try:
            self._deliver(lines)
        except Exception as error:
            self._failure = error

    def _deliver(self, lines: Sequence[PodLogLine]) -> None:
        if lines:
            with self._lock:
                self._on_lines(lines)
