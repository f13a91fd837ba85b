"""Prometheus fills in the report as the workstation does, and claims only what it has collected."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.i18n import set_language
from nasclustergui.core.units import NBSP
from nasclustergui.subsystems.monitoring.model import Receivers
from nasclustergui.subsystems.monitoring.report.model import Report
from nasclustergui.subsystems.monitoring.report.outline import report_outline
from nasclustergui.subsystems.monitoring.report.read import fill_in, parse_samples
from nasclustergui.subsystems.monitoring.report.rules import routine_rules
from tests.support.etcd_cluster import wait_for
from tests.unit.subsystems.monitoring.report.histories import HEALTHY, TROUBLED
from tests.unit.subsystems.monitoring.report.servers import History, get, needs_programs, prometheus

pytestmark = [needs_programs, pytest.mark.extended]
CLUSTER = 'Büro "{{ 1 }}" \\'
RECEIVERS = Receivers(weekly_report=True, cluster_name=CLUSTER)


@pytest.fixture(autouse=True)
def restored_language() -> Iterator[None]:
    yield
    set_language("en")


def report_of(history: History, folder: Path) -> Report:
    """Return the workstation's report, which must equal the one that Prometheus makes."""
    (group,) = routine_rules(RECEIVERS)
    group["interval"] = "1s"
    group["rules"][0] |= {"expr": "vector(1)", "for": "0s"}
    with prometheus(folder, history, json.dumps({"groups": [group]}, ensure_ascii=False)) as port:
        wait_for(lambda: get(port, "/api/v1/alerts")["data"]["alerts"])
        (alert,) = get(port, "/api/v1/alerts")["data"]["alerts"]
        outline = report_outline(CLUSTER)
        report = fill_in(outline, lambda query: parse_samples(get(port, "/api/v1/query", query=query)["data"]))
    assert alert["annotations"]["subject"] == report.subject
    assert alert["annotations"]["text"].splitlines() == report.text.splitlines()
    return report


def answers(report: Report) -> list[str]:
    return [answer.answer for answer in report.answers]


def lines(report: Report) -> set[str]:
    return set(report.text.replace(NBSP, " ").splitlines())


def test_healthy_office(tmp_path: Path) -> None:
    report = report_of(HEALTHY, tmp_path)
    assert report.subject == f"{CLUSTER}: weekly report: people can work; no risk to data found"
    assert answers(report) == ["yes", "no", "nothing"]
    assert lines(report) >= {
        "- Volume data: 100.5 GiB of 500.5 GiB used. Change in 7 days: +2.5 GiB",
        "- data: all copies were last compared on 2023-11-14 23:13",
        "- No alert is firing.",
    }


def test_without_data_nothing_is_called_good(tmp_path: Path) -> None:
    report = report_of({}, tmp_path)
    assert answers(report) == ["unknown", "yes", "backup-none"]
    assert report.text.count("- Not known.") == 6


def test_silent_node_makes_the_risk_unknown(tmp_path: Path) -> None:
    report = report_of({**HEALTHY, 'up{job="federate",node="nas3"}': {30: 0}}, tmp_path)
    assert answers(report) == ["yes", "unknown", "node-silent"]


def test_bricks_of_a_silent_node_are_a_risk(tmp_path: Path) -> None:
    down = {'up{job="federate",node="nas3"}': {30: 0}, 'nascluster:brick_up{node="nas3",volume="data"}': {30: 0}}
    assert answers(report_of(HEALTHY | down, tmp_path)) == ["yes", "yes", "node-silent"]


def test_alerts_that_outlast_their_fault_are_no_risk(tmp_path: Path) -> None:
    firing = 'ALERTS{{alertname="{}",alertstate="firing",node="nas1",severity="critical"}}'
    lingering = {firing.format(name): {30: 1} for name in ("node-silent", "brick-down")}
    assert answers(report_of(HEALTHY | lingering, tmp_path)) == ["yes", "no", "nothing"]


def test_unproven_share_makes_the_access_unknown(tmp_path: Path) -> None:
    report = report_of({**HEALTHY, 'nascluster:share_unproven{share="Home"}': {30: 1}}, tmp_path)
    assert answers(report) == ["unknown", "no", "share-unproven"]


def test_troubled_office(tmp_path: Path) -> None:
    report = report_of(TROUBLED, tmp_path)
    assert answers(report) == ["no", "yes", "node-silent"]
    missing = {line.id for line in report_outline("").lines} - {entry.id for entry in report.entries}
    assert missing == {"backup-none"}
    assert [entry.labels["backup"] for entry in report.entries if entry.id == "backup-failed"] == ["usb"]
    assert lines(report) >= {
        "! Does not work: SMB share {{ .X }} <b>",
        "- Volume young: 0 B of 1.5 KiB used. Change in 7 days: not known",
        "! Volume home: days until it is full at this rate: 8",
        "! / on nas2 is 97 % full.",
        "! nas2: the disk /dev/sdb has a fault (WD, S/N:X1).",
        "- nas3: not known, because it has not fetched its package lists in the last three days.",
        "! The alert “disk-failing” is firing (nas1).",
    }


def test_german_report(tmp_path: Path) -> None:
    set_language("de")
    report = report_of(TROUBLED, tmp_path)
    assert "Wochenbericht" in report.subject
    assert f"+2,5{NBSP}GiB" in report.text


@pytest.mark.parametrize(("others_up", "is_sent"), [((1, 1), True), ((0, 1), True), ((0, 0), False)])
def test_report_is_due_on_monday_morning_unless_the_node_is_alone(
    tmp_path: Path, others_up: tuple[int, int], is_sent: bool
) -> None:
    (group,) = routine_rules(RECEIVERS)
    del group["rules"][0]["annotations"]
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [group]}))
    values = {f'up{{job="node",node="nas{index}"}}': up for index, up in enumerate((1, *others_up))}
    values["node_time_zone_offset_seconds"] = 7200
    monday = 4 * 24 * 60  # In minutes since the Thursday on which Unix time began
    minutes = {monday - 1130: 0, monday + 295: 0, monday + 310: is_sent, monday + 355: is_sent, monday + 365: 0}
    test = {
        "interval": "5m",
        "input_series": [{"series": series, "values": f"{value}+0x1300"} for series, value in values.items()],
        "promql_expr_test": [
            {
                "expr": 'count(ALERTS{alertstate="firing"}) or vector(0)',
                "eval_time": f"{minute}m",
                "exp_samples": [{"labels": "{}", "value": int(count)}],
            }
            for minute, count in minutes.items()
        ],
    }
    suite = {"rule_files": ["rules.yml"], "evaluation_interval": "5m", "tests": [test]}
    (tmp_path / "test.yml").write_text(json.dumps(suite))
    result = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
