"""Store the logs of services, tasks and containers in a recording, and play them back.

They can contain application data, so the application never records them by itself. The demo recording has them.
"""

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from operator import attrgetter
from typing import TYPE_CHECKING

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import NasError, NotRecorded
from nasclustergui.core.job import Job
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.subsystems.docker.logs import ContainerLogLine, ContainerLogQuery
from nasclustergui.subsystems.docker.model import DockerState

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder

SOURCE = "docker logs"
LogReader = Callable[[ContainerLogQuery, Callable[[Sequence[ContainerLogLine]], None], Job], None]


def record_logs(recorder: Recorder, state: DockerState, read_logs: LogReader, job: Job) -> None:
    """Record every log that can be read."""
    for node, path in _log_paths(state):
        lines: list[ContainerLogLine] = []
        with suppress(NasError):
            read_logs(ContainerLogQuery((path,), node), lines.extend, job)
            recorder.record_answer(SOURCE, _request(node, path), hash(tuple(lines)), partial(dump_masked, lines))


def replay_logs(playback: Playback, query: ContainerLogQuery) -> list[ContainerLogLine]:
    """Return the lines up to the playback position, oldest first. Raises NotRecorded."""
    now = playback.clock.now()
    lines: list[ContainerLogLine] = []
    for path in query.api_paths:
        # The last answer has all lines, also those of a task that started shortly before the playback position.
        answer = playback.latest_answer(SOURCE, _request(query.node, path), at=playback.clock.end_time)
        if answer is None:
            raise NotRecorded(path.partition("/")[2])
        with translate_parse_errors():
            recorded = from_json_data(tuple[ContainerLogLine, ...], json.loads(answer.body))
        earlier = [line for line in recorded if line.at <= now]
        lines += earlier[max(0, len(earlier) - query.tail) :]
    return sorted(lines, key=attrgetter("at"))


def _request(node: str, path: str) -> str:
    return f"{node} {path}".strip()


def _log_paths(state: DockerState) -> Iterator[tuple[str, str]]:
    """Yield the node and the API path of each log. The node is empty for those of the swarm."""
    for service in state.services:
        yield "", f"services/{service.name}"
        yield from (("", f"tasks/{task.id}") for task in service.tasks)
    for engine in state.engines:
        yield from ((engine.node, f"containers/{container.name}") for container in engine.containers)
