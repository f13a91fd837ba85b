"""`logs search` against a fake Loki that is modelled on recorded responses."""

import argparse
import json
import threading
import time
from contextlib import suppress
from importlib import import_module
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import Cancelled, CommandFailed, InvalidInput, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystems.logs import cli, loki_session
from nasclustergui.subsystems.logs.cli import search
from nasclustergui.subsystems.logs.cli.printing import follow_and_print
from nasclustergui.subsystems.logs.collect.model import LogCollectionState
from nasclustergui.subsystems.logs.loki_session import LokiSession
from nasclustergui.subsystems.logs.model import LogQuery, NodeLogInventory
from tests.support.fake_loki import FakeLoki
from tests.support.parsers import subsystem_parser

SECOND = 10**9


@pytest.fixture
def fake(monkeypatch: pytest.MonkeyPatch) -> FakeLoki:
    """Return a fake Loki that runs on node2."""
    loki = FakeLoki()
    now = time.time_ns()
    for n in range(30):
        loki.write(now - (30 - n) * SECOND, f"line {n}", host=f"node{n % 2 + 1}", level="error" if n == 7 else "info")

    def ask(self: NodeHttpClient, path: str, _job: object, query: dict[str, object], **_more: object) -> bytes:
        status, body = loki.answer(path, query)
        if status != 200:
            raise CommandFailed(self.node.name, path, status, body.decode())
        return body

    monkeypatch.setattr(NodeHttpClient, "request", ask)
    monkeypatch.setattr(
        search,
        "read_log_inventory",
        lambda node, _job: NodeLogInventory(node.name, (), is_loki_listening=node.name == "node2"),
    )
    monkeypatch.setattr(search, "read_log_collection", lambda _nodes, _job: LogCollectionState())
    return loki


def run(*words: str, nodes: tuple[str, ...] = ("node1", "node2")) -> Exit:
    """Run `logs search` with these arguments and return its exit status."""
    options = subsystem_parser(cli.add).parse_args(["search", *words])
    module, _colon, name = options.handler.partition(":")
    session: Any = SimpleNamespace(
        profile=Profile("test", ()), nodes={name: SimpleNamespace(name=name) for name in nodes}
    )
    status: Exit = getattr(import_module(module), name)(session, options)
    return status


def test_search_by_label_text_and_severity(fake: FakeLoki, capsys: pytest.CaptureFixture[str]) -> None:
    """The newest lines are printed in order, and the JSON output includes the generated query."""
    assert run("--label", "host=node1", "-n", "3") is Exit.OK
    assert [line.rpartition(": ")[2] for line in capsys.readouterr().out.splitlines()] == [
        "line 24",
        "line 26",
        "line 28",
    ]
    assert run("--text", "LINE 1", "--json") is Exit.OK
    output = json.loads(capsys.readouterr().out)
    assert output["query"] == '{host=~".+"} |~ "(?i)LINE\\\\ 1"'
    assert len(output["entries"]) == 11
    run("--severity", "error", "--json")
    assert [entry["text"] for entry in json.loads(capsys.readouterr().out)["entries"]] == ["line 7"]
    run('{host="node2"} |~ "5$"', "--since", "1h", "--json")
    assert len(json.loads(capsys.readouterr().out)["entries"]) == 3


def test_invalid_searches_are_rejected(fake: FakeLoki) -> None:
    """Covers conflicting arguments, a malformed label, a query that Loki rejects, and a cluster without Loki."""
    for words in (["{}"], ["{}", "--follow"], ['{a="b"}', "--text", "x"], ["--label", "host"], ["--on", "node9"]):
        with pytest.raises(InvalidInput):
            run(*words)
    with pytest.raises(NotFound, match="Loki is not running on any node"):
        run(nodes=("node1",))


def test_follow_prints_each_line_once(
    fake: FakeLoki, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The newest existing lines are printed first, then each new line."""
    monkeypatch.setattr(loki_session, "POLL_INTERVAL", 0.05)
    nodes: Any = StaticNodes({"node2": SimpleNamespace(name="node2")})
    job = Job("test")
    options = argparse.Namespace(number=2, json=False, corrected=False)
    reader = LokiSession(nodes, NodeHttpClient(nodes["node2"], 3100), '{host=~".+"}', LogQuery(()), page_size=2)
    printing = threading.Thread(target=_until_cancelled, args=(reader, options, job))
    printing.start()
    output = ""
    end = time.monotonic() + 10
    while "line 29" not in output and time.monotonic() < end:
        output += capsys.readouterr().out
        time.sleep(0.02)
    fake.write(time.time_ns(), "new", host="node1")
    while "new" not in output and time.monotonic() < end:
        output += capsys.readouterr().out
        time.sleep(0.02)
    job.cancel()
    printing.join()
    assert [line.rpartition(": ")[2] for line in output.splitlines()] == ["line 28", "line 29", "new"]


def test_empty_loki_is_not_an_error(fake: FakeLoki, capsys: pytest.CaptureFixture[str]) -> None:
    fake.lines.clear()
    assert run("--text", "x") is Exit.OK
    assert "has not received any log lines" in capsys.readouterr().err


def test_unreadable_lines_are_reported(fake: FakeLoki, capsys: pytest.CaptureFixture[str]) -> None:
    fake.most = 20
    for n in range(25):
        fake.write(fake.lines[0].at, f"tie {n}", host="node1")
    run("--json")
    output = capsys.readouterr()
    assert json.loads(output.out)["complete"] is False
    assert "only the first 20" in output.err


def test_level_filters_agree_with_the_severity_column(fake: FakeLoki, capsys: pytest.CaptureFixture[str]) -> None:
    fake.write(fake.lines[0].at, "stream", host="a", level="stderr", detected_level="stderr")
    fake.write(fake.lines[0].at, "guessed", host="a", detected_level="error")
    for words in (["--label", "host=a", "--severity", "error"], ["--label", "detected_level=error"]):
        run(*words, "--json")
        assert [entry["text"] for entry in json.loads(capsys.readouterr().out)["entries"]] == ["guessed"]


class StaticNodes(dict[str, Any]):
    """Fake nodes whose connection states never change."""

    def add_connection_listener(self, _listener: object) -> Any:
        return lambda: None


def _until_cancelled(reader: LokiSession, options: argparse.Namespace, job: Job) -> None:
    with suppress(Cancelled):
        follow_and_print(reader, options, lambda _entry: True, job)
