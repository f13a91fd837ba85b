"""A fake Loki, modelled on the recorded responses of Loki 3.7.2 (`recorded/loki*.json`).

It supports only the LogQL that the application generates: label selectors, line filters and label filters.
"""

import json
import re
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple
from urllib.parse import parse_qs, urlsplit

from nasclustergui.core.errors import CommandFailed, CommandTimeout

Labels = tuple[tuple[str, str], ...]
_SELECTOR = re.compile(r"\{(.*?)\}(?= \||$)")
_MATCH = re.compile(r'([a-z_]+)(=~|!~|!=|=)("(?:[^"\\]|\\.)*")')
_LINE_FILTER = re.compile(r' (\|~|\|=|!=) ("(?:[^"\\]|\\.)*")')
_TOTAL = re.compile(r"sum\(count_over_time\((.*) \[(\d+)s\]\)\)")
_COUNT = re.compile(r"sum by \(level, detected_level\) \(count_over_time\((.*) \[(\d+)s\]\)\)")
_NO_VALUE = (
    "parse error : queries require at least one regexp or equality matcher that does not have an empty-compatible"
    ' value. For instance, app=~".*" does not meet this requirement, but app=~".+" will'
)


class Refused(Exception):
    """An HTTP 400 response with this message."""


class Line(NamedTuple):
    """A log line. `at` is in nanoseconds."""

    at: int
    text: str
    labels: Labels


class FakeLoki:
    """Serves `lines`, at most `most` per response. `asked` records each request's path and parameters.

    It is also an `HttpService`. A result larger than `max_bytes` times out. With a `tenant`, `serving` requires one.
    """

    name = "fake"
    port = 3100
    max_bytes = 4 << 20
    tenant = ""
    token = ""  # required by `serving`, like a proxy in front of Loki

    def __init__(self, *lines: Line, most: int = 5000) -> None:
        self.lines = list(lines)
        self.most = most
        self.asked: list[tuple[str, dict[str, str]]] = []

    def write(self, at: int, text: str, **labels: str) -> None:
        """Add a line. Labels are sorted, as in Loki's responses."""
        self.lines.append(Line(at, text, tuple(sorted(labels.items()))))

    def request(
        self, path: str, job: object, query: Mapping[str, object] | None = None, *, timeout_seconds: float = 0
    ) -> bytes:
        status, body = self.answer(path, query or {})
        if status != 200:
            raise CommandFailed(self.name, path, status, body.decode())
        return body

    def answer(self, path: str, query: Mapping[str, object]) -> tuple[int, bytes]:
        """Return the status and body of a request: JSON, or plain text for an error."""
        words = {name: str(value) for name, value in query.items()}
        self.asked.append((path, words))
        try:
            data = self._answer(path.removeprefix("/loki/api/v1"), words)
        except Refused as refused:
            return 400, str(refused).encode()
        if data is None:
            return 404, b"404 page not found"
        return 200, json.dumps({"status": "success"} | ({"data": data} if data else {})).encode()

    def _answer(self, path: str, words: dict[str, str]) -> Any:
        if path == "/query" and (total := _TOTAL.fullmatch(words["query"])):
            at = int(words["time"])
            n = sum(at - int(total[2]) * 10**9 < line.at <= at for line in self._find(total[1]))
            return {"resultType": "vector", "result": [{"metric": {}, "value": [at // 10**9, str(n)]}] if n else []}
        start = int(words["start"])
        end = int(words["end"])
        if end < start:
            raise Refused("end timestamp must not be before or equal to start time")
        if end - start > (30 * 24 + 1) * 3600 * 10**9:
            hours = (end - start) // (3600 * 10**9)
            raise Refused(f"the query time range exceeds the limit (query length: {hours}h0m0s, limit: 30d1h)")
        every = (_indexed_labels(line) for line in self.lines if start <= line.at <= end)
        if path == "/labels":
            return sorted({name for labels in every for name in labels})
        if found := re.fullmatch(r"/label/(\w+)/values", path):
            return sorted({labels[found[1]] for labels in every if found[1] in labels})
        if path != "/query_range":
            return None
        if count := _COUNT.fullmatch(words["query"]):
            return {"resultType": "matrix", "result": list(self._matrix(count[1], start, end, int(words["step"])))}
        limit = int(words["limit"])
        if limit > self.most:
            text = "max entries limit per query exceeded, limit > max_entries_limit_per_query"
            raise Refused(f"{text} ({limit} > {self.most})")
        found_lines = [line for line in self._find(words["query"]) if start <= line.at < end]
        if words.get("direction", "backward") == "backward":
            found_lines.reverse()
        if sum(len(line.text) for line in found_lines[:limit]) > self.max_bytes:
            raise CommandTimeout(self.name, "no response")
        return {"resultType": "streams", "result": list(_streams(found_lines[:limit]))}

    def _find(self, query: str) -> list[Line]:
        selector = _SELECTOR.match(query)
        if selector is None:
            raise Refused("parse error at line 1, col 14: syntax error: unexpected $end, expecting } or ,")
        matchers = _MATCH.findall(selector[1])
        if all(_fits({}, *matcher) for matcher in matchers):
            raise Refused(_NO_VALUE)
        pipeline = query[selector.end() :]
        label_filters = [_MATCH.findall(stage) for stage in _LINE_FILTER.sub("", pipeline).split(" | ")[1:]]
        streams = {
            labels
            for labels, line in {line.labels: line for line in self.lines}.items()
            if all(_fits(_indexed_labels(line), *matcher) for matcher in matchers)
            and all(any(_passes_filter(dict(labels), *test) for test in stage) for stage in label_filters)
        }
        lines = [line for line in self.lines if line.labels in streams]
        for how, quoted in _LINE_FILTER.findall(pipeline):
            pattern = json.loads(quoted) if how == "|~" else re.escape(json.loads(quoted))
            if "(?<=" in pattern:
                reason = f"error parsing regexp: invalid named capture: `{pattern}`"
                raise Refused(f"parse error : stage '|~ {quoted}' : {reason}")
            lines = [line for line in lines if bool(re.search(pattern, line.text)) == (how != "!=")]
        return sorted(lines, key=lambda line: line.at)

    def _matrix(self, query: str, start: int, end: int, step: int) -> Iterator[dict[str, object]]:
        times: dict[Labels, list[int]] = {}
        for line in self._find(query):
            levels = tuple(label for label in line.labels if label[0] in ("level", "detected_level"))
            times.setdefault(levels, []).append(line.at)
        for levels, own in times.items():
            values = []
            for at in range(start // 10**9 // step * step, end // 10**9 + 1, step):
                n = sum((at - step) * 10**9 < one <= at * 10**9 for one in own)
                values += [[at, str(n)]] if n else []
            yield {"metric": dict(levels), "values": values}


def _indexed_labels(line: Line) -> dict[str, str]:
    return {name: value for name, value in line.labels if name != "detected_level"}


def _fits(labels: Mapping[str, str], name: str, how: str, quoted: str) -> bool:
    pattern = json.loads(quoted) if "~" in how else re.escape(json.loads(quoted))
    return (re.fullmatch(pattern, labels.get(name, "")) is not None) == how.startswith("=")


def _passes_filter(labels: Mapping[str, str], name: str, how: str, quoted: str) -> bool:
    """Unlike a selector, a label filter may turn alternatives into substring searches."""
    if how == "=~" and "|" in quoted:
        return re.search(json.loads(quoted), labels.get(name, "")) is not None
    return _fits(labels, name, how, quoted)


def _streams(lines: list[Line]) -> Iterator[dict[str, object]]:
    for labels in dict.fromkeys(line.labels for line in lines):
        yield {"stream": dict(labels), "values": [[str(line.at), line.text] for line in lines if line.labels == labels]}


@contextmanager
def serving(loki: FakeLoki) -> Iterator[int]:
    """Serve the fake on a loopback port, and yield that port."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            tenant = self.headers.get("X-Scope-OrgID", "")
            store = loki if loki.tenant in ("", tenant) else FakeLoki()
            try:
                status, body = store.answer(url.path, {name: values[0] for name, values in parse_qs(url.query).items()})
            except CommandTimeout:
                self.rfile.read()  # until the client gives up
                return
            if loki.tenant and not tenant:
                status = 401
                body = b"no org id\n"
            if loki.token and self.headers["Authorization"] != f"Bearer {loki.token}":
                status = 403
                body = f"invalid: {self.headers['Authorization']}".encode()
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_words: object) -> None:
            """Suppress the request log."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server.server_port
        server.shutdown()
