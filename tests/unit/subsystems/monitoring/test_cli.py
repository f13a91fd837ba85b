"""The `monitoring` commands: their output and the plans they would run, against a fake cluster."""

import json
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from nasclustergui.console import plan_command
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit import AuditEntry
from nasclustergui.subsystems.monitoring import cli
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules, prometheus_only_rules
from nasclustergui.subsystems.monitoring.alerts.rules import FiringPeriod, RulePreview
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards, dashboard_json, export_dashboards
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    Acknowledgement,
    Alert,
    AlertRule,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
    Receivers,
    ScrapeTarget,
    Silence,
)
from nasclustergui.subsystems.monitoring.parse import QuerySeries
from nasclustergui.subsystems.monitoring.report.model import Report, ReportAnswer
from tests.support.parsers import subsystem_parser

PROFILE = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.20.0.1{n}") for n in (1, 2)), environment=Environment.LAB)
PROGRAMS = tuple(
    MonitoringComponent(name, "2.42", True, True, "absent 1")
    for name in (NODE_EXPORTER, PROMETHEUS_SERVER, ALERTMANAGER)
)
STATE = MonitoringState(
    nodes=(
        MonitoringNode("node1", PROGRAMS, is_central=True, host="10.20.0.11"),
        MonitoringNode("node2", host="10.20.0.12", error="node2: hangs."),
    ),
    targets=(
        ScrapeTarget(
            scraped_by="node1",
            job="node",
            address="10.20.0.12:9090/federate",
            node="node2",
            up=False,
            error="connection refused",
            scraped_at=1000.0,
        ),
    ),
    rules=tuple((default_rules() | prometheus_only_rules()).values()),
    alerts=(Alert("cpu", "node1", 97.0, 1000.0),),
    silences=(
        Silence(
            id="7",
            problem_key_prefixes=("monitoring/cpu/",),
            nodes=(),
            starts_at=1.0,
            ends_at=4e9,
            reason="a disk is replaced",
            created_by="anna",
        ),
    ),
    acknowledgements=(Acknowledgement("monitoring/cpu/node1", "anna", 3e9),),
    receivers=Receivers(webhooks=("https://example.org/",)),
    retention_days=15,
)


class FakeSession:
    """Stands in for the session, the manager and the audit log, as far as the handlers need them."""

    runs_on_workstation = True

    def __init__(self) -> None:
        self.profile = PROFILE
        self.user = "tester"
        self.nodes = self
        self.state = STATE
        self.ran: list[tuple[str, Command]] = []
        self.queries: list[tuple[Any, ...]] = []
        self.executor = Executor({"nodes": self, "etcd": self}, self, self.profile)  # type: ignore[arg-type]

    def require_manager(self, _service: object) -> FakeSession:
        return self

    def connect_all(self) -> None:
        """Do nothing; there is nothing to connect to."""

    def read_endpoints(self, job: Job) -> tuple[()]:
        return ()

    def read_once(self, job: Job) -> MonitoringState:
        return self.state

    def query_instant(self, query: str, job: Job) -> Sequence[QuerySeries]:
        self.queries.append((query,))
        return [QuerySeries({"__name__": "up", "node": "node1"}, np.array([1000.0]), np.array([1.0], np.float32))]

    def query_range(self, query: str, since: float, until: float, points: int, job: Job) -> Sequence[QuerySeries]:
        self.queries.append((query, round(until - since), points))
        return [QuerySeries({}, np.array([1000.0, 1001.0]), np.array([1.0, np.nan], np.float32))]

    def preview_rule(self, rule: AlertRule, days: float, job: Job) -> RulePreview:
        self.queries.append((rule, days))
        return RulePreview((FiringPeriod("node1", 1000.0, 1600.0),), 1000.0)

    def read_report(self, state: MonitoringState, job: Job) -> Report:
        return Report("lab: weekly report", "Can people work? Yes.\n", (ReportAnswer("work", "yes", "Yes."),), ())

    def write(self, entry: AuditEntry) -> None:
        """Ignore the entry; the audit log has its own tests."""

    def check_precondition(self, step: Step, job: Job) -> None:
        """Accept every step."""

    wait_for_task = check_precondition

    def run(self, node: str, command: Command, job: Job) -> Result:
        self.ran.append((node, command))
        return Result(0, "")


@pytest.fixture(autouse=True)
def no_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


def run(session: Any, line: str, *words: str) -> Exit:
    options = subsystem_parser(cli.add).parse_args([*line.split(), *words])
    module, _colon, function = options.handler.partition(":")
    return Exit(getattr(import_module(module), function)(session, options))


def test_listings_work_as_text_and_json(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    expected = {
        "node list": "prometheus 2.42",
        "target list": "refused",
        "alert list": "97",
        "rule list": "cpu",
        "silence list": "anna",
    }
    expected["receiver list"] = "Webhooks"
    for kind, word in expected.items():
        assert run(session, kind) is Exit.OK
        out = capsys.readouterr()
        assert word in out.out
        assert "node2: hangs." in out.err
        run(session, f"{kind} --json")
        assert json.loads(capsys.readouterr().out)
    session.state = MonitoringState(rules=STATE.rules)
    run(session, "rule list")
    assert capsys.readouterr().out.count("Needs Prometheus") == len(STATE.rules) - 1  # The cpu rule uses SSH samples
    run(session, "target list")
    assert capsys.readouterr().out == "No entries.\n"


def test_instant_and_range_queries(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "query up")
    assert 'up{node="node1"}' in capsys.readouterr().out
    run(session, "query up --since 2h --points 9 --json")
    assert json.loads(capsys.readouterr().out) == [{"labels": {}, "values": [[1000.0, 1.0], [1001.0, None]]}]
    assert session.queries == [("up",), ("up", 7200, 9)]


CHANGES = {
    "rule create hot --metric cpu_percent --above 80 --for 5m --node node1": "/cluster/monitoring/rules/hot",
    "rule set cpu --above 95": "/cluster/monitoring/rules/cpu",
    "rule set cpu --no-enabled": "/cluster/monitoring/rules/cpu",
    "silence create cpu --for 2h --reason repair": "/cluster/monitoring/silences/",
    "silence create --node node2 --in 1h --for 2h --reason repair": "/cluster/monitoring/silences/",
    "silence delete 7": "/cluster/monitoring/silences/7",
    "ack gluster/data/full --note calling": "calling",
    "silence delete monitoring/cpu/node1": "/cluster/monitoring/seen/monitoring/cpu/node1",
    "setup --days 30": "retention.time=30d",
    "receiver set --mail anna@example.org --server mail.example.org:25 --sender nas@example.org": "anna@example.org",
    "test": "alertmanager_notification_requests_total",
    "remove": "remove prometheus",
}


@pytest.mark.parametrize("line", CHANGES)
def test_dry_run_shows_expected_command(session: FakeSession, capsys: pytest.CaptureFixture[str], line: str) -> None:
    assert run(session, f"{line} --dry-run --json") is Exit.OK
    steps = json.loads(capsys.readouterr().out)["steps"]
    assert any(CHANGES[line] in step["command"] for step in steps)
    assert session.ran == []


@pytest.mark.parametrize(
    ("line", "error"),
    {
        "rule create cpu --metric cpu_percent --above 1": NameTaken,
        "rule create hot --metric cpu_percent": InvalidInput,
        "rule create hot --above 1": InvalidInput,
        "rule create hot --metric cpu_percent --above 1 --clear 2": InvalidInput,
        "rule create hot --metric cpu_percent --above nan": InvalidInput,
        "rule create hot --metric cpu_percent --above 1 --node node9": InvalidInput,
        "rule set hot --above 1": NotFound,
        "rule delete hot": NotFound,
        "rule delete cpu": AlreadyInEffect,
        "rule preview hot": InvalidInput,
        "silence create heat --for 2h --reason repair": InvalidInput,
        "silence create --node node9 --for 2h --reason repair": InvalidInput,
        "silence delete 8": NotFound,
        "ack cpu": InvalidInput,
        "receiver set --mail anna@example.org": InvalidInput,
        "receiver set --hook example.org": InvalidInput,
        "receiver set --hook http://example.org/ --password-file /none": InvalidInput,
        "setup node9": InvalidInput,
        "setup --days 0": InvalidInput,
        "setup --retention-size much": InvalidInput,
    }.items(),
)
def test_invalid_input_is_rejected(session: FakeSession, line: str, error: type[NasError]) -> None:
    with pytest.raises(error):
        run(session, f"{line} --dry-run" if "preview" not in line else line)


@pytest.mark.parametrize(
    "line", ["query up --since soon", "silence create --for 0 --reason a", "silence create --for nan --reason a"]
)
def test_invalid_durations_are_rejected_by_parser(session: FakeSession, line: str) -> None:
    with pytest.raises(SystemExit):
        run(session, line)


def test_new_rule_can_be_previewed(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "rule preview hot --metric cpu_percent --below 5 --days 3") is Exit.OK
    assert "1 time" in capsys.readouterr().out
    assert session.queries == [(AlertRule("hot", "cpu_percent", fires_above=False, threshold=5.0), 3)]


# ---- Dashboards; the schema is in Grafana's kinds/dashboard/dashboard_kind.cue


def test_dashboards_match_grafana_schema(tmp_path: Path) -> None:
    files = export_dashboards(tmp_path / "new")
    assert {path.stem for path in files} >= {"cluster", "node", "glusterfs", "etcd", "haproxy", "swarm"}
    assert len(set(files)) == len(all_dashboards())
    for path in files:
        board = json.loads(path.read_text("utf-8"))
        assert 8 <= len(board["uid"]) <= 40
        assert {each["type"] for each in board["templating"]["list"]} <= {"query", "datasource"}
        assert board["graphTooltip"] in (0, 1, 2)
        panels = board["panels"]
        places = set()
        assert len({panel["id"] for panel in panels}) == len(panels) > 4
        for panel in panels:
            place = panel["gridPos"]
            assert 0 <= place["x"] <= place["x"] + place["w"] <= 24
            places.add((place["x"], place["y"]))
            assert panel["title"]
            assert all(target["expr"] and target["refId"] for target in panel["targets"])
        assert len(places) == len(panels)


@pytest.mark.skipif(not shutil.which("promtool"), reason="no promtool")
def test_promtool_accepts_dashboard_queries(tmp_path: Path) -> None:
    queries = [
        target["expr"]
        for board in all_dashboards()
        for panel in dashboard_json(board)["panels"]
        for target in panel["targets"]
    ]
    known = {"$__rate_interval": "1m", "$node": "node1|node2"}
    for name, value in known.items():
        queries = [query.replace(name, value) for query in queries]
    assert not any("$" in query.replace('$"', "") for query in queries)
    rules = [{"record": f"q{n}", "expr": query} for n, query in enumerate(queries)]
    file = tmp_path / "rules.yml"
    file.write_text(json.dumps({"groups": [{"name": "all", "rules": rules}]}))
    subprocess.run(["promtool", "check", "rules", str(file)], check=True, capture_output=True)


def test_webhook_urls_are_not_printed(session: FakeSession, capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    session.state = replace(STATE, receivers=Receivers(webhooks=("https://old.example.org/K3Y",)))
    (tmp_path / "url").write_text("https://new.example.org/K3Y\n")
    run(session, "receiver list --json")
    run(session, "receiver set --dry-run --hook-file", str(tmp_path / "url"))
    printed = capsys.readouterr().out
    assert "https://old.example.org/***#" in printed
    assert "https://new.example.org/***#" in printed
    assert "K3Y" not in printed


def test_report_is_printed_and_sent(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "report") == Exit.OK
    assert capsys.readouterr().out == "lab: weekly report\n\nCan people work? Yes.\n\nThe weekly report is off.\n"
    run(session, "report --json")
    data = json.loads(capsys.readouterr().out)
    assert (data["answers"][0]["answer"], data["weekly"]) == ("yes", False)
    session.state = replace(
        STATE, receivers=Receivers(("anna@example.org",), "mx:25", "nas@example.org", weekly_report=True)
    )
    run(session, "report send --yes")
    assert b"Can people work?" in session.ran[-1][1].stdin


def test_heartbeat_url_is_never_printed(
    session: FakeSession, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    (tmp_path / "url").write_text("https://example.org/s3cr3t\n")
    assert run(session, "heartbeat set --dry-run --url-file", str(tmp_path / "url")) == Exit.OK
    output = capsys.readouterr().out
    assert "https://example.org/***" in output
    assert "s3cr3t" not in output
