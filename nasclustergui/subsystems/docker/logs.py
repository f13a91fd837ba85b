"""Read the logs of services and containers from Docker's streams, and split them into lines."""

import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial
from operator import attrgetter
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes

LogOrigin = tuple[str, str]  # the node and source of a line
LogRequester = Callable[[Job, Mapping[str, object]], Iterator[bytes]]
_FRAME_HEADER_BYTES = 8  # the stream number, three zeros and a 4-byte length
# stream numbers
_STDOUT = 1
_STDERR = 2
_DAEMON_STREAM = 3


class ContainerLogQuery(NamedTuple):
    """Which logs to read.

    Attributes:
        api_paths: "services/web" or "tasks/ID" in the swarm, or "containers/web" on `node`.
        tail: The number of past lines per log.
    """

    api_paths: tuple[str, ...] = ()
    node: str = ""
    tail: int = 500
    follow: bool = False


class ContainerLogLine(NamedTuple):
    """One log line.

    `source` is a task such as "web.2" or a container name. `error` means that it was written to stderr.
    """

    at: float  # Unix time.
    node: str
    source: str
    text: str
    error: bool

    @property
    def position(self) -> str:
        return f"{self.node} {self.source}"


class LogStream:
    """One log stream of Docker.

    Args:
        request: Streams Docker's response for the given options.
        default_origin: The default node and source of its lines.
        origin: Maps a line's "details" (the node, service and task IDs that Docker puts before its text) to its node
            and source. None for a log without them, like that of a container.
    """

    def __init__(
        self, request: LogRequester, default_origin: LogOrigin, origin: Callable[[str], LogOrigin] | None = None
    ) -> None:
        self._request = request
        self.default_origin = default_origin
        self._resolve_origin = origin
        self._origin_by_details = {"": default_origin}
        self._newest_by_origin: dict[LogOrigin, float] = {}  # the newest timestamp by node and source
        self._last_time = 0.0
        self._last_origin = default_origin

    def lines(self, job: Job, **options: object) -> Iterator[list[ContainerLogLine]]:
        """Yield batches of the lines that are newer than any seen before from the same task."""
        data = b""
        before = dict(self._newest_by_origin)
        options |= {"stdout": 1, "stderr": 1, "timestamps": 1, "details": int(self._resolve_origin is not None)}
        for chunk in self._request(job, options):
            data = data + chunk
            batch = []
            consumed = 0
            for stream_number, start, consumed in _frames(data):
                batch += [self._parse_line(line, stream_number) for line in _split_lines(data[start:consumed])]
            data = data[consumed:]
            for line in batch:
                origin = (line.node, line.source)
                self._newest_by_origin[origin] = max(line.at, self._newest_by_origin.get(origin, 0.0))
            if batch := [line for line in batch if line.at > before.get((line.node, line.source), 0.0)]:
                yield batch

    def _parse_line(self, line: str, stream_number: int) -> ContainerLogLine:
        if stream_number == _DAEMON_STREAM:
            missing = _("Lines from nodes that are not responding are missing.")
            return ContainerLogLine(
                wall_time(), *self.default_origin, missing if "incomplete log stream" in line else line, error=True
            )
        time, _blank, text = line.partition(" ")
        try:
            self._last_time = datetime.fromisoformat(time).timestamp()
        except ValueError:  # some logging drivers store several lines as one message with a single timestamp
            return ContainerLogLine(
                self._last_time or wall_time(), *self._last_origin, line, error=stream_number == _STDERR
            )
        details = ""
        if self._resolve_origin is not None:
            details, _blank, text = text.partition(" ")
            if details not in self._origin_by_details:
                self._origin_by_details[details] = self._resolve_origin(details)
        self._last_origin = self._origin_by_details[details]
        return ContainerLogLine(
            self._last_time, *self._origin_by_details[details], text, error=stream_number == _STDERR
        )

    def tail(self, job: Job, count: int) -> list[ContainerLogLine]:
        """Return the last lines of each task. At least one is always read, to know where following should start."""
        lines: list[ContainerLogLine] = []
        try:
            for batch in self.lines(job, tail=count or 1):
                lines += batch
        except ServiceDown as error:
            if not lines:
                raise
            lines.append(ContainerLogLine(wall_time(), *self.default_origin, str(error), error=True))
        return lines if count else []

    def follow(self, job: Job, deliver: Callable[[Sequence[ContainerLogLine]], None]) -> None:
        for batch in self.lines(job, follow=1, since=int(min(self._newest_by_origin.values(), default=0.0))):
            deliver(batch)


def _split_lines(data: bytes) -> list[str]:
    r"""Split on "\\n" only, as Docker does: a progress bar's "\\r" is part of the text. A terminal writes "\\r\\n"."""
    if not data:
        return []
    lines = data.decode("utf-8", "replace").removesuffix("\n").split("\n")
    return [line.removesuffix("\r") for line in lines]


def _frames(data: bytes) -> Iterator[tuple[int, int, int]]:
    """Yield (stream, start, end) for each frame. A container with a terminal has a single, unframed stream."""
    offset = 0
    if data[1:4] not in (b"\0\0\0", b""):
        yield _STDOUT, 0, data.rfind(b"\n") + 1
        return
    while (start := offset + _FRAME_HEADER_BYTES) <= len(data):
        end = start + int.from_bytes(data[offset + 4 : start])
        if end > len(data):
            return
        yield data[offset], start, end
        offset = end


def read_logs(
    logs: Mapping[str, LogStream],
    query: ContainerLogQuery,
    on_lines: Callable[[Sequence[ContainerLogLine]], None],
    job: Job,
) -> None:
    """Deliver the past lines in time order, then follow if requested. Raise the first error if no log can be read."""
    lock = threading.Lock()

    def deliver(lines: Sequence[ContainerLogLine]) -> None:
        with lock:
            on_lines(lines)

    results = gather_outcomes({name: partial(log.tail, count=query.tail) for name, log in logs.items()}, job)
    errors = {name: answer for name, answer in results.items() if isinstance(answer, NasError)}
    if errors and len(errors) == len(logs):
        raise next(iter(errors.values()))
    lines = [
        ContainerLogLine(0.0, *logs[name].default_origin, str(error), error=True) for name, error in errors.items()
    ]
    batch = (line for answer in results.values() if isinstance(answer, list) for line in answer)
    deliver([*lines, *sorted(batch, key=attrgetter("at"))])
    if query.follow:
        gather_outcomes(
            {name: partial(log.follow, deliver=deliver) for name, log in logs.items() if name not in errors}, job
        )
