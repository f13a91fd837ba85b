"""Paging and following against the fake Loki, and the fake against the recordings of a real one."""

import json
import random
from collections import Counter
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import CommandTimeout
from nasclustergui.core.job import Job
from nasclustergui.subsystems.logs.commands.listing import parse_log_sources
from nasclustergui.subsystems.logs.model import LOKI_SOURCE_ID, LogQuery
from nasclustergui.subsystems.logs.read import loki, loki_paging, loki_tail
from nasclustergui.subsystems.logs.read.loki import LOKI_SOURCE, loki_logs_for_query
from nasclustergui.subsystems.logs.read.loki_tail import SECOND, LokiTail
from nasclustergui.subsystems.logs.read.timeline import LogTimeline
from tests.support.fake_loki import FakeLoki

JOB = Job("test")
BEGIN = 1_800_000_000
EXCHANGES = json.loads((Path(__file__).parents[4] / "recorded/loki_edge_cases.json").read_text())
QUERIES = [item for item in EXCHANGES if item["method"] == "GET" and "query" in item]


class Viewer:
    """Pages and follows like the Logs page, with a simulated clock and small limits."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, max_entries: int = 50_000) -> None:
        self.now = BEGIN
        for module in (loki, loki_tail):
            monkeypatch.setattr(module, "wall_time", lambda: self.now)
        monkeypatch.setattr(loki_paging, "SAFE_RESPONSE_BYTES", 3000)
        self.fake = FakeLoki(most=40)
        self.fake.max_bytes = 4000
        self.logs = loki_logs_for_query((), self.fake, '{job="test"}')
        self.tail = LokiTail(self.logs)
        self.timeline = LogTimeline(single_source=(self.fake.name, LOKI_SOURCE_ID), limit=max_entries)
        self.followed: list[str] = []
        self.warned = False

    def write(self, at: int, lines: int, size: int = 0) -> None:
        for n in range(lines):
            self.fake.write(at, str(len(self.fake.lines)).ljust(size), job="test", host=f"node{n % 3}")

    def read_page(self, count: int) -> None:
        before = self.timeline.older_positions.get((self.fake.name, LOKI_SOURCE_ID))
        page = self.logs.read_page(LOKI_SOURCE, LogQuery(()), before, count, JOB)
        if before is None:
            self.tail.skip_existing(page, JOB)
        self.timeline.add_page(page)
        self.warned |= page.missing_entries_error is not None

    def poll(self) -> bool:
        entries, has_more = self.tail.poll(JOB)
        self.followed += [entry.text for entry in entries]
        self.timeline.add_new_entries(entries)
        return has_more

    def read_everything(self) -> Counter[str]:
        while self.timeline.has_older():
            self.read_page(25)
        for _pass in range(2):  # the first may have begun before the last lines arrived
            self.now += 120
            while self.poll():
                pass
        self.tail.check_for_late_lines(JOB)
        self.warned |= self.tail.missing_entries_error is not None
        return Counter(entry.text for entry in self.timeline.entries)


@pytest.mark.extended
@pytest.mark.parametrize("seed", range(100))
def test_each_line_is_shown_once_or_reported_missing(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    rng = random.Random(seed)
    excess = ("none", "none", "ties", "delay", "burst")[seed % 5]  # the limit that this run may exceed
    viewer = Viewer(monkeypatch)
    nanoseconds = iter(range(10**6))

    def write(max_age: int) -> None:
        for _group in range(rng.randrange(8)):
            size = rng.choice((0, 0, 90, 250))
            most = 60 if excess == "ties" else 15 if size == 250 else 39
            at = (viewer.now - rng.randint(-3, max_age)) * SECOND + next(nanoseconds)
            viewer.write(at, rng.choice((1, 2, rng.randint(1, most))), size)

    write(max_age=100)
    existing = len(viewer.fake.lines)
    viewer.read_page(rng.randint(1, 60))
    if excess == "burst":
        monkeypatch.setattr(loki_tail, "MAX_REMEMBERED_LINES", 30)
    for _round in range(8):
        viewer.now += rng.choice((0, 2, 2, 70))
        write(max_age=59 + (viewer.now - BEGIN if excess == "delay" else 0))
        while viewer.poll() and rng.random() < 0.8:
            pass
        if viewer.timeline.has_older() and rng.random() < 0.3:
            viewer.read_page(rng.randint(1, 60))
    shown = viewer.read_everything()
    written = [line.text for line in viewer.fake.lines]
    assert shown <= Counter(written)
    assert len(viewer.followed) == len(set(viewer.followed))
    assert not (viewer.warned and excess == "none")
    if not viewer.warned:
        assert shown == Counter(written)
        assert set(viewer.followed) >= set(written[existing:])


def test_evicted_lines_of_one_timestamp_can_be_read_again(monkeypatch: pytest.MonkeyPatch) -> None:
    viewer = Viewer(monkeypatch, max_entries=20)
    viewer.write(BEGIN * SECOND, 30)
    viewer.read_page(5)
    assert viewer.timeline.evict_oldest() == 10
    assert viewer.read_everything() == Counter(map(str, range(30)))


def test_hanging_loki_is_asked_only_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    viewer = Viewer(monkeypatch)
    viewer.fake.max_bytes = -1
    with pytest.raises(CommandTimeout):
        viewer.read_page(30)
    assert len(viewer.fake.asked) == 2


@pytest.mark.parametrize(
    ("socket", "address"), [("0B004D0A", "10.77.0.11"), ("0" * 32, "127.0.0.1"), ("0" * 24 + "01000000", "::1")]
)
def test_loki_is_asked_where_it_listens(socket: str, address: str) -> None:
    assert (
        parse_log_sources("node1", Result(0, f"now 1 +0000\nloki {socket}\n"), 0, as_root=True).loki_address == address
    )


def unordered(body: str) -> Any:
    """Parse a response, ignoring the order of its streams."""
    response = json.loads(body)
    response.get("data", {}).get("result", []).sort(key=json.dumps)
    return response


@pytest.mark.parametrize("exchange", QUERIES, ids=lambda exchange: exchange["what"])
def test_fake_answers_like_the_real_loki(exchange: dict[str, Any]) -> None:
    fake = FakeLoki()
    sources = ("just started: lines", "what is kept", "8 lines of one stamp, sent as o0..o7, forward", "level filter")
    streams = [
        stream
        for item in QUERIES
        if item["what"].startswith(sources)
        for stream in unordered(item["body"])["data"]["result"]
    ]
    for stream in json.loads(next(item["sent"] for item in EXCHANGES if item["what"] == "push"))["streams"]:
        stream["stream"] |= {"service_name": "docker", "detected_level": stream["stream"]["level"]}
        streams.append(stream)
    for stream in [] if exchange["what"].startswith("new Loki") else streams:
        for at, text in stream["values"]:
            fake.write(int(at), text, **stream["stream"])
    status, body = fake.answer(exchange["path"], {"limit": 100} | exchange["query"])
    parse = unordered if status == 200 else str
    assert (status, parse(body.decode())) == (exchange["status"], parse(exchange["body"]))


def test_fake_answers_the_generated_queries_like_the_real_loki() -> None:
    """Covers level filters, range boundaries and counts. The first recorded response has all lines."""
    exchanges = json.loads((Path(__file__).parents[4] / "recorded/loki_client.json").read_text())
    fake = FakeLoki()
    for stream in exchanges[0]["body"]["data"]["result"]:
        for at, text in stream["values"]:
            fake.write(int(at), text, **stream["stream"])
    for exchange in exchanges:
        body = fake.request(exchange["path"], JOB, exchange["query"])
        assert unordered(body.decode()) == unordered(json.dumps(exchange["body"]))
