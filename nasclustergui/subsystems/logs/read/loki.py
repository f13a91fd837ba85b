"""Read logs from the cluster's Loki: those of an offline node, or the results of a LogQL query."""

import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property
from math import ceil
from typing import Any, NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile, ServerKind
from nasclustergui.machines.service_catalog import LOKI_PORT
from nasclustergui.remote.http import HttpService, NodeHttpClient
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs.model import (
    LOKI_SOURCE_ID,
    LOOPBACK,
    LogEntry,
    LogPage,
    LogPosition,
    LogQuery,
    LogSeverity,
    LogSource,
    NodeLogInventory,
    SeverityCounts,
    SourceKind,
)
from nasclustergui.subsystems.logs.read.logql import SEVERITY_BY_LEVEL
from nasclustergui.subsystems.logs.read.loki_paging import (
    MAX_LINES,
    Direction,
    LineLimitExceeded,
    LokiPager,
    ResponseTooLarge,
)
from nasclustergui.subsystems.logs.read.recorded import matches_query

REQUEST_TIMEOUT = 20.0  # seconds
MAX_QUERY_RANGE_NS = 30 * 86400 * 10**9  # Loki's default limit on the time range of a query, in nanoseconds
BAR_COUNT = 120
LOKI_SOURCE = LogSource(LOKI_SOURCE_ID, SourceKind.JOURNAL)
_API = "/loki/api/v1"
# labels that Loki's clients use for the machine name
_NODE_LABELS = ("host", "hostname", "node", "nodename", "instance")
_UNIT_LABELS = ("unit", "container", "job", "service_name")
_MESSAGE_ID = re.compile(r"\[MSGID: (\d+)\]")


class LineCounts(NamedTuple):
    """A histogram of log lines.

    Attributes:
        start_us: The start of the range, in microseconds.
        span_us: Its length, in microseconds.
        bars: For each equal part of the range, the number of lines below warning, of warnings, and of errors or worse.
    """

    start_us: int
    span_us: int
    bars: list[SeverityCounts]


@dataclass(frozen=True)
class LokiLogs(NodeLogInventory):
    """Logs read from Loki. Positions are nanoseconds since the epoch.

    Attributes:
        logql: The LogQL query.
        node_names: The cluster's nodes, if the lines come from several. If empty, all lines belong to `node`.
    """

    service: HttpService | None = None
    logql: str = ""
    node_names: frozenset[str] = frozenset()

    @property
    def node_to_read_from(self) -> str:
        return self.node  # The collector may be outside the cluster; `service` does the reading.

    @cached_property
    def pager(self) -> LokiPager:
        return LokiPager(self.read_lines)

    def read_page(
        self, source: LogSource, query: LogQuery, before: LogPosition | None, count: int, job: Job | None
    ) -> LogPage:
        """Read a page like `reader.read_page`, but raise NasError on failure."""
        until = round(wall_time() * 1e6) if query.until_us is None else query.until_us
        end = before.loki_time_ns if before is not None else (until + 1) * 1000
        since = (query.since_us or 0) * 1000
        start = max(end - MAX_QUERY_RANGE_NS, since)
        if start >= end:
            return LogPage(self.node, source.id)
        # One more, because the oldest line is deferred to the next page.
        entries, older, omission = self.pager.read_chunk(start, end, Direction.BACKWARD, job, limit=count + 1)
        if older is None and since and start > since:
            older = start
        matching = tuple(entry for entry in entries if matches_query(query, entry))
        if older is None:
            return LogPage(self.node, source.id, matching)
        return LogPage(
            node=self.node,
            source=source.id,
            entries=matching,
            older_position=LogPosition(offset=older),
            complete_since_us=entries[0].at if entries else older // 1000,
            missing_entries_error=omission,
        )

    def read_lines(
        self, start: int, end: int, job: Job | None, limit: int = MAX_LINES, direction: Direction = Direction.FORWARD
    ) -> list[LogEntry]:
        """Return the first or last lines in [start, end), in nanoseconds, oldest first. Raises NasError."""

        def read(data: Any) -> list[LogEntry]:
            if data["resultType"] != "streams":
                text = _("This is a metric query. Only log queries are supported.")
                raise InvalidInput(text, field="query", hint=_("Use Grafana for metrics derived from logs."))
            order = -1 if direction == Direction.BACKWARD else 1
            raw_lines = ((item["stream"], *line[:2]) for item in data["result"] for line in item["values"][::order])
            return sorted((self._to_entry(*line) for line in raw_lines), key=lambda entry: entry.position.loki_time_ns)

        parameters = {"query": self.logql, "limit": limit, "direction": direction, "start": start, "end": end}
        return self._request("/query_range", job, read, parameters)

    def _to_entry(self, labels: Mapping[str, str], timestamp_ns: str, text: str) -> LogEntry:
        node = self.node
        offset = int(timestamp_ns)
        if self.node_names:
            host = next((labels[name] for name in _node_labels(self.service) if name in labels), "")
            short = host.partition(".")[0]
            node = short if short in self.node_names else host
        unit = next((labels[name] for name in _UNIT_LABELS if name in labels), "")
        label_text = ", ".join(
            f"{name}={json.dumps(value, ensure_ascii=False)}" for name, value in sorted(labels.items())
        )
        id_match = _MESSAGE_ID.search(text)
        details = {"origin": f"{{{label_text}}}", "message_id": id_match[1] if id_match else ""}
        text = text.rstrip("\n")
        return LogEntry(
            node=node,
            source=LOKI_SOURCE_ID,
            at=offset // 1000,
            severity=_severity(labels),
            unit=unit,
            text=text,
            position=LogPosition(offset=offset),
            **details,
        )

    def read_histogram(self, since: int, until: int, job: Job | None) -> LineCounts:
        """Count the lines between two times in microseconds, at most 29 days apart. Raises NasError."""
        begin = since // 10**6
        end = until // 10**6 + 1
        step = max(1, ceil((end - begin) / (BAR_COUNT - 1)))  # seconds
        first = begin // step * step
        bar_count = max(2, ceil((end - first) / step))
        bars = [[0, 0, 0] for _n in range(bar_count)]

        def read(data: Any) -> None:
            for item in data["result"]:
                severity = _severity(item["metric"])
                # The index within a bar: 0 below warning, 1 for warnings, 2 for errors or worse.
                kind = 2 if severity >= LogSeverity.ERROR else int(severity is LogSeverity.WARNING)
                for at, amount in item["values"]:  # `at` is the end of the interval
                    if 0 <= (bar := round((float(at) - first) / step) - 1) < bar_count:
                        bars[bar][kind] += int(float(amount))

        query = f"sum by (level, detected_level) (count_over_time({self.logql} [{step}s]))"
        parameters = {
            "query": query,
            "step": step,
            "start": (first + step) * 10**9,
            "end": (first + bar_count * step) * 10**9,
        }
        self._request("/query_range", job, read, parameters)
        return LineCounts(first * 10**6, bar_count * step * 10**6, [SeverityCounts(*bar) for bar in bars])

    def count_between(self, after: int, until: int, job: Job | None) -> int:
        """Count the lines in (after, until], in Unix seconds. Raises NasError."""
        parameters = {"query": f"sum(count_over_time({self.logql} [{until - after}s]))", "time": until * 10**9}
        return self._request(
            "/query", job, lambda data: sum(int(item["value"][1]) for item in data["result"]), parameters
        )

    def _request[T](self, path: str, job: Job | None, read: Callable[[Any], T], parameters: Mapping[str, object]) -> T:
        assert self.service is not None
        return _request(self.service, path, job, read, parameters=parameters)


def _severity(labels: Mapping[str, str]) -> LogSeverity:
    return SEVERITY_BY_LEVEL.get((labels.get("level") or labels.get("detected_level", "")).lower(), LogSeverity.INFO)


def loki_of_profile(profile: Profile, nodes: SshNodes) -> HttpService | None:
    return ExternalServerClient(profile, ServerKind.LOKI, nodes) if profile.loki.url else None


def loki_on_node(node: Node, address: str = LOOPBACK) -> HttpService:
    return NodeHttpClient(node, LOKI_PORT, address)


def find_node_logs_in_loki(service: HttpService, name: str, job: Job | None) -> LokiLogs | None:
    """Return the logs that Loki has of the node `name`. Raises NasError if there is no Loki."""
    selector = read_node_selectors(service, job).get(name)
    return (
        LokiLogs(name, (LOKI_SOURCE,), collector_node=service.name, service=service, logql=selector)
        if selector
        else None
    )


def read_node_selectors(service: HttpService, job: Job | None) -> dict[str, str]:
    """Return a stream selector for each machine that Loki knows, by its name with and without the domain."""
    selectors: dict[str, str] = {}
    for label, values in read_labels(service, job, _node_labels(service)).items():
        for value in values:
            for name in (value, value.partition(".")[0]):
                selectors.setdefault(name, f"{{{label}={json.dumps(value)}}}")
    return selectors


def _node_labels(service: HttpService | None) -> tuple[str, ...]:
    configured = service.settings.node_label if isinstance(service, ExternalServerClient) else ""
    return (configured,) if configured else _NODE_LABELS


def loki_logs_for_query(nodes: Iterable[str], service: HttpService, query: str) -> LokiLogs:
    """Return the results of a LogQL query."""
    return LokiLogs(service.name, (LOKI_SOURCE,), service=service, logql=query, node_names=frozenset(nodes))


def read_labels(service: HttpService, job: Job | None, only: tuple[str, ...] = ()) -> dict[str, tuple[str, ...]]:
    """Read Loki's labels and their values of the last 30 days. Raises NasError."""
    now = round(wall_time() * 1e9)
    parameters = {"start": now - MAX_QUERY_RANGE_NS, "end": now}

    def read(data: Any) -> tuple[str, ...]:
        return tuple(str(item) for item in data or ())

    names = [
        name
        for name in _request(service, path="/labels", job=job, read=read, parameters=parameters)
        if not only or name in only
    ]
    return {
        name: _request(service, path=f"/label/{name}/values", job=job, read=read, parameters=parameters)
        for name in names
        if not name.startswith("__")
    }


def _request[T](
    service: HttpService, path: str, job: Job | None, read: Callable[[Any], T], parameters: Mapping[str, object]
) -> T:
    try:
        response = service.request(_API + path, job, parameters, timeout_seconds=REQUEST_TIMEOUT)
    except CommandFailed as error:
        raise _explain_error(error) from error
    try:
        envelope = json.loads(response)
        # Loki omits "data" if there is nothing to list.
        return read(envelope.get("data") if envelope.get("status") == "success" else envelope["data"])
    except ValueError, LookupError, TypeError, AttributeError, ArithmeticError:
        text = _("{node}: the service on port {port} is not Loki").format(node=service.name, port=service.port)
        raise UnexpectedOutput(text, details=response[:2000].decode("utf-8", "replace")) from None


def _explain_error(error: CommandFailed) -> NasError:
    """Convert a known Loki error into a clear message with a hint."""
    message = error.stderr.strip()
    text = ""
    hint = ""
    if "at least one regexp or equality matcher" in message:
        text = _("Loki requires at least one label with a value.")
        hint = _("To select all lines that have a label, use {example}.").format(example='{host=~".+"}')
    elif message.startswith("parse error"):
        text = _("Invalid LogQL: {reason}").format(reason=message)
    elif limit := re.search(r"range exceeds the limit .*limit: (\w+)", message):
        text = _("Loki limits the time range of a query to {time}.").format(time=limit[1])
        hint = _("Choose a shorter time range.")
    elif limit := re.search(r"max entries limit .*> (\d+)\)", message):
        text = _("Loki returns at most {n} lines per query.").format(n=limit[1])
        hint = _("Request fewer lines, or raise max_entries_limit_per_query in Loki.")
        exceeded = LineLimitExceeded(text, field="query", hint=hint, details=error.details)
        exceeded.limit = int(limit[1])
        return exceeded
    elif "larger than" in message and "max" in message:
        return ResponseTooLarge(str(error), details=error.details)
    return InvalidInput(text, field="query", hint=hint, details=error.details) if text else error
