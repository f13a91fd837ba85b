"""Reading logs from Loki, tested with responses recorded from Loki 3.x and a fake modelled on them."""

import json
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, ServiceDown, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.logs import loki_session
from nasclustergui.subsystems.logs.loki_session import LokiSession
from nasclustergui.subsystems.logs.manager import LogPhase
from nasclustergui.subsystems.logs.model import LogEntry, LogPage, LogPosition, LogQuery, LogSeverity
from nasclustergui.subsystems.logs.read import loki
from nasclustergui.subsystems.logs.read.logql import build_logql
from nasclustergui.subsystems.logs.read.loki import (
    LOKI_SOURCE,
    LokiLogs,
    loki_logs_for_query,
    loki_on_node,
    read_labels,
)
from nasclustergui.subsystems.logs.read.loki_tail import LokiTail
from nasclustergui.subsystems.logs.read.reader import read_page
from tests.support.fake_loki import FakeLoki, serving
from tests.support.ssh_server import FakeCredentials, FakeSshd, profile_of

JOB = Job("test")
NOW = round(wall_time() * 1e9)
RECORDED = json.loads((Path(__file__).parents[4] / "recorded/loki.json").read_text())
# two lines share the same nanosecond
LINES = [
    (NOW - (40 - (14 if n == 15 else n)) * 10**9, f"line {n}", "error" if n % 10 == 0 else "info") for n in range(25)
]


@pytest.fixture
def fake() -> FakeLoki:
    """Return a fake Loki with lines from two hosts."""
    instance = FakeLoki()
    for at, text, level in LINES:
        instance.write(at, text, host="node3.lan", job="docker", level=level, detected_level=level)
    instance.write(NOW - 20 * 10**9, "of another", host="node2", job="journal")
    return instance


@pytest.fixture
def nodes(fake: FakeLoki, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[SshNodes]:
    """Provide a node that runs Loki."""
    sshd = FakeSshd()
    (tmp_path / "known").write_text(sshd.known_hosts())
    instance = SshNodes(profile_of(tmp_path / "known", sshd.node()), FakeCredentials(password="right"))
    with serving(fake) as port:
        monkeypatch.setattr(loki, "LOKI_PORT", port)
        yield instance
    instance.close()
    sshd.stop()


def recorded(monkeypatch: pytest.MonkeyPatch, n: int) -> LokiLogs:
    """Return a Loki source that replies with one of the recorded responses."""
    status = RECORDED[n]["status"]
    body = RECORDED[n]["body"]

    def ask(_self: NodeHttpClient, path: str, *_words: object, **_more: object) -> bytes:
        if status != 200:
            raise CommandFailed("nas-1", path, status, body)
        return json.dumps(body).encode()

    monkeypatch.setattr(NodeHttpClient, "request", ask)
    return loki_logs_for_query(("nas-1", "s1n1"), loki_on_node(SimpleNamespace(name="nas-1")), "{}")  # type: ignore[arg-type]


def find_exchange(query: str, **words: object) -> int:
    """Return the index of the recorded exchange for this query."""
    fits = (n for n, recording in enumerate(RECORDED) if recording["query"].get("query") == query)
    return next(n for n in fits if words.items() <= RECORDED[n]["query"].items())


def test_recorded_lines_are_parsed(monkeypatch: pytest.MonkeyPatch) -> None:
    """Both directions give the same order, and labels determine node, unit and severity."""
    found = recorded(monkeypatch, find_exchange('{job="docker"}', direction="backward")).read_lines(
        0, 1, JOB, 10, "backward"
    )
    told = [(entry.node, entry.unit, entry.severity, entry.text) for entry in found]
    assert told[0] == ("s1n1", "docker", LogSeverity.ERROR, "boom one")
    assert told[-1] == ("s1n2", "docker", LogSeverity.INFO, '{"msg":"slow","ms":900}')
    assert (
        found[0].origin == '{detected_level="error", host="s1n1", job="docker", level="error", service_name="docker"}'
    )
    forward = recorded(monkeypatch, find_exchange('{job="docker"} |= "boom" != "two"')).read_lines(0, 1, JOB)
    assert [entry.text for entry in forward] == ["boom one"]


def test_recorded_counts_become_histogram_bars(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each value belongs to the interval that ends at its timestamp."""
    n = find_exchange('sum by (level) (count_over_time({job="docker"}[1m]))')
    until = 1795416270
    counted = recorded(monkeypatch, n).read_histogram((until - 60 * 59) * 10**6, until * 10**6, JOB)
    assert counted.span_us // len(counted.bars) == 30 * 10**6
    at = {1795416210: 2, 1795416240: 2}
    bars = {counted.start_us // 10**6 + (n + 1) * 30: bar for n, bar in enumerate(counted.bars) if any(bar)}
    assert bars == {when: (amount, 0, amount) for when, amount in at.items()}


@pytest.mark.parametrize(
    ("query", "words", "told"),
    [
        ("{}", {}, "Loki requires at least one label with a value."),
        ('{job=~".*"}', {}, "Loki requires at least one label with a value."),
        ('{job="docker"', {}, "Invalid LogQL: parse error at line 1, col 14"),
        ('{job="docker"}', {"limit": 100000}, "Loki returns at most 5000 lines per query."),
        ('{job="docker"}', {"start": "0"}, "Loki limits the time range of a query to 30d1h."),
        (
            'sum by (level) (count_over_time({job="docker"}[1m]))',
            {},
            "This is a metric query. Only log queries are supported.",
        ),
    ],
)
def test_recorded_errors_are_explained(
    query: str, words: dict[str, object], told: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The error points to the query field."""
    with pytest.raises(InvalidInput) as refused:
        recorded(monkeypatch, find_exchange(query, **words)).read_lines(0, 1, JOB)
    assert str(refused.value).startswith(told)
    assert refused.value.field == "query"


@pytest.mark.parametrize("answer", [b"", b"[]", b'{"data": 5}', b'{"data": {"resultType": "streams", "result": [{}]}}'])
def test_response_from_other_service_is_reported(answer: bytes, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(NodeHttpClient, "request", lambda *_words, **_more: answer)
    found = loki_logs_for_query((), loki_on_node(SimpleNamespace(name="nas-1")), "{}")  # type: ignore[arg-type]
    with pytest.raises(UnexpectedOutput, match="is not Loki"):
        found.read_lines(0, 1, JOB)


def test_query_is_built_from_selection() -> None:
    """Several values of a label are alternatives, and values and search text are escaped."""
    assert build_logql((), ("job", "level")) == '{job=~".+"}'
    assert build_logql([("host", 'a"b')], ()) == r'{host="a\"b"}'
    chosen = [("host", "a.b"), ("host", "ü"), ("job", "x")]
    assert build_logql(chosen, ()) == r'{job="x", host=~"a\\.b|ü"}'
    assert build_logql((), ("host",), "1+1") == r'{host=~".+"} |~ "(?i)1\\+1"'
    assert build_logql((), ("host",), "1+1", True) == '{host=~".+"} |~ "(?im)1+1"'
    words = '"(?i)^(critical|fatal|emerg|alert|crit|error|err)$"'
    text = f'{{host=~".+"}} | level="" or level=~{words} | level!="" or detected_level=~{words}'
    assert build_logql((), ("host",), severity=LogSeverity.ERROR) == text
    assert build_logql((), ()) == '{service_name=~".+"}'


def test_paging_returns_all_lines(nodes: SshNodes) -> None:
    """Lines come in order and once each, even with equal timestamps. The time range and severity are respected."""
    logs = loki.find_node_logs_in_loki(loki_on_node(nodes["nas-1"]), "node3", JOB)
    assert logs is not None
    assert (logs.node, logs.collector_node) == ("node3", "nas-1")

    def page(before: LogPosition | None, count: int, **bounds: int) -> LogPage:
        query = LogQuery(("node3",), min_severity=LogSeverity(bounds.pop("severity", 0)), **bounds)
        return read_page(
            node=nodes["nas-1"], logs=logs, source=logs.sources[0], query=query, before=before, count=count, job=JOB
        )

    texts: list[str] = []
    before = None
    while True:
        found = page(before, 10)
        assert found.error is None
        texts = [entry.text for entry in found.entries] + texts
        if (before := found.older_position) is None:
            break
    assert texts == [text for _at, text, _level in LINES]
    assert [entry.text for entry in page(None, 99999, severity=4).entries] == ["line 0", "line 10", "line 20"]
    since = LINES[3][0] // 1000
    until = LINES[5][0] // 1000
    assert [entry.text for entry in page(None, 10, since_us=since, until_us=until).entries] == [
        "line 3",
        "line 4",
        "line 5",
    ]


def test_long_range_is_read_one_month_at_a_time(nodes: SshNodes, fake: FakeLoki) -> None:
    """Like a real Loki, the fake rejects longer ranges."""
    fake.write(NOW - 80 * 86400 * 10**9, "long ago", host="node2")
    query = LogQuery((), since_us=NOW // 1000 - 89 * 86400 * 10**6)
    found = loki_logs_for_query(nodes, loki_on_node(nodes["nas-1"]), '{host="node2"}')
    before = None
    pages: list[list[str]] = []
    while not pages or before is not None:
        page = found.read_page(LOKI_SOURCE, query, before, 100, JOB)
        pages.append([entry.text for entry in page.entries])
        before = page.older_position
    assert pages == [["of another"], [], ["long ago"]]


def test_unknown_host_invalid_range_and_missing_loki(nodes: SshNodes, monkeypatch: pytest.MonkeyPatch) -> None:
    assert loki.find_node_logs_in_loki(loki_on_node(nodes["nas-1"]), "node", JOB) is None
    monkeypatch.setattr(loki, "MAX_QUERY_RANGE_NS", -1)
    with pytest.raises(CommandFailed, match="end timestamp must not be"):
        loki.find_node_logs_in_loki(loki_on_node(nodes["nas-1"]), "node3", JOB)
    monkeypatch.setattr(loki, "LOKI_PORT", 1)
    with pytest.raises(ServiceDown):
        loki.find_node_logs_in_loki(loki_on_node(nodes["nas-1"]), "node3", JOB)


def wait_until(session: LokiSession, ready: Callable[[], bool]) -> None:
    end = time.monotonic() + 10
    while not ready():
        assert time.monotonic() < end, session.node_statuses()
        time.sleep(0.01)


def test_following_has_no_gaps_or_duplicates(nodes: SshNodes, fake: FakeLoki, monkeypatch: pytest.MonkeyPatch) -> None:
    """Includes lines that arrive late. An empty query selects all lines, and the labels are reported."""
    monkeypatch.setattr(loki_session, "POLL_INTERVAL", 0.05)
    session = LokiSession(nodes, loki_on_node(nodes["nas-1"]), "", LogQuery((), since_us=NOW // 1000 - 600 * 10**6))
    session.start()
    wait_until(session, lambda: session.first_pages_loaded)
    assert session.logql == '{host=~".+"}'
    assert session.labels["host"] == ("node2", "node3.lan")
    entries = [entry for page in session.take_update().pages for entry in page.entries]
    assert len(entries) == 26
    for n in range(50):
        fake.write(round(wall_time() * 1e9) - (30 if n % 2 else 0) * 10**9, f"new {n}", host="node2")
        time.sleep(0.005)
    new_entries = list[LogEntry]()
    wait_until(session, lambda: new_entries.extend(session.take_update().new_entries) or len(new_entries) >= 50)  # type: ignore[func-returns-value]
    time.sleep(0.2)
    new_entries.extend(session.take_update().new_entries)
    assert sorted(entry.text for entry in new_entries) == sorted(f"new {n}" for n in range(50))
    assert session.node_statuses()[0].phase is LogPhase.FOLLOWING
    assert session.line_counts is not None
    assert sum(map(sum, session.line_counts.bars)) >= 26
    session.close()


def test_burst_of_lines_is_read_completely(nodes: SshNodes, fake: FakeLoki) -> None:
    """More lines arrive than Loki returns per request."""
    tail = LokiTail(loki_logs_for_query(nodes, loki_on_node(nodes["nas-1"]), '{host="flood"}'))
    begin = round(wall_time() * 1e9)
    texts: list[str] = []
    tail.poll(JOB)
    for n in range(12_000):
        fake.write(begin + n // 3, str(n), host="flood", stream="out" if n % 2 else "err")
    more = True
    while more:
        new_entries, more = tail.poll(JOB)
        texts += [entry.text for entry in new_entries]
    assert sorted(texts, key=int) == [str(n) for n in range(12_000)]


def test_rejected_query_is_not_retried(nodes: SshNodes, fake: FakeLoki) -> None:
    """A rejected query is not retried, unlike a connection failure."""
    session = LokiSession(nodes, loki_on_node(nodes["nas-1"]), "{}", LogQuery(()))
    session.start()
    wait_until(session, lambda: session.node_statuses()[0].phase is LogPhase.UNREACHABLE)
    asked = len(fake.asked)
    error = session.node_statuses()[0].error
    assert isinstance(error, NasError)
    assert "at least one label" in str(error)
    time.sleep(0.1)
    assert len(fake.asked) == asked == 1
    session.close()


def test_labels_are_read(nodes: SshNodes) -> None:
    assert read_labels(loki_on_node(nodes["nas-1"]), JOB)["job"] == ("docker", "journal")
