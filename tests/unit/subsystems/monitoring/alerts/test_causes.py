"""In promtool: which alerts fire while nodes go and return, and what they answer. A step is one scrape of 15 s."""

import json
import shutil
import subprocess
from collections.abc import Collection, Mapping
from pathlib import Path

import pytest

from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_rules
from nasclustergui.subsystems.monitoring.alerts.config_files import render_rules_file
from nasclustergui.subsystems.monitoring.model import AlertRule, Receivers

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="promtool is not installed")
STEPS = 100
OUTAGE = range(20, 40)  # Five minutes
REPORTED = OUTAGE.start + 8
OVER = OUTAGE.stop + 5
NEVER = range(0)
ALWAYS = range(STEPS)
PROBES = {"contact": ("smb.negotiate", "network"), "access": ("shares.access", "node")}


class Timeline:
    """The series that the Prometheus of nas1 has. `unreachable` has the steps in which it cannot scrape a node."""

    def __init__(self, node_count: int = 3, **unreachable: Collection[int]) -> None:
        self._unreachable = unreachable
        self.nodes = [f"nas{number + 1}" for number in range(node_count)]
        self.series: dict[str, str] = {}
        for node in self.nodes:
            if node != "nas1":
                values = (int(step not in unreachable.get(node, ())) for step in ALWAYS)
                self.series[f'up{{job="federate",node="{node}",instance="{node}"}}'] = " ".join(map(str, values))
            for metric in (
                "up",
                "nascluster_network_reachable",
                "node_time_seconds",
                "nascluster_probe_report_seconds",
            ):
                self.add(node, metric)
            self.add_brick(node)
            self.add(node, "nascluster_brick_copies", f'volume="data",set="1",brick="{node}"')
            for probe in PROBES:
                self.add_probe(node, probe)

    def add(self, node: str, metric: str, labels: str = "", *, zero: Collection[int] = NEVER) -> None:
        gaps = self._unreachable.get(node, ())
        values = ("stale" if step in gaps else str(int(step not in zero)) for step in ALWAYS)
        self.series[f'{metric}{{job="node",node="{node}",{labels}}}'] = " ".join(values)

    def add_brick(self, node: str, offline: Collection[int] = NEVER) -> None:
        self.add(node, "gluster_brick_up", f'volume="data",set="1",brick="{node}"', zero=offline)

    def add_probe(self, node: str, probe: str, failing: Collection[int] = NEVER, share: str = "team") -> None:
        kind, site = PROBES[probe]
        name = f"{probe} {node}" if site == "node" else probe
        self.add(node, "nascluster_probe_success", f'check="{name}",probe="{name}"', zero=failing)
        self.add(node, "nascluster_probe_share", f'share="{share}",probe="{name}",kind="{kind}",site="{site}"')

    def fail_everywhere(self, steps: Collection[int]) -> None:
        for node in self.nodes:
            for probe in PROBES:
                self.add_probe(node, probe, steps)

    def check(
        self, folder: Path, alerts: Mapping[str, Collection[int]], answers: Mapping[int, tuple[str, str]] | None = None
    ) -> None:
        """Require exactly these alerts, given as "RULE NODE" with their steps, and the answers at some steps."""
        checks = []
        for step in ALWAYS:
            firing = (name.partition(" ") for name, steps in alerts.items() if step in steps)
            samples = [
                f'{{alertname="{rule}"' + (f',node="{node}"}}' if node else "}") for rule, _blank, node in firing
            ]
            checks.append(_check('group by (alertname, node) (ALERTS{alertstate="firing"})', step, samples))
        for step, texts in (answers or {}).items():
            for question, text in zip(("work", "copies"), texts, strict=True):
                query = f"group by (text) (bottomk(1, nascluster:{question}_answer))"
                checks.append(_check(query, step, [f'{{text="{text}"}}']))
        rules = (*builtin_rules().values(), AlertRule("own", query="own_metric", for_seconds=120))
        (folder / "rules.yml").write_text(render_rules_file(rules, "office"), "utf-8")
        inputs = [{"series": name, "values": values} for name, values in self.series.items()]
        test = {"interval": "15s", "input_series": inputs, "promql_expr_test": checks}
        (folder / "test.yml").write_text(
            json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": "15s", "tests": [test]})
        )
        command = ("promtool", "test", "rules", "test.yml")
        result = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr


def _check(query: str, step: int, label_sets: list[str]) -> dict[str, object]:
    samples = [{"labels": labels, "value": 1} for labels in label_sets]
    return {"expr": query, "eval_time": f"{15 * step}s", "exp_samples": samples}


WORK = "All shares work."
FAILED = "Some shares do not work:"
UNPROVEN = "It is not known whether these shares work:"
COMPLETE = "No copy of the data is known to be missing."
TWO_LEFT = "Two of three copies are left."
UNKNOWN = "It is not known whether data is at risk."


def test_unplugged_node_is_one_alert_despite_the_failover_and_its_old_reports(tmp_path: Path) -> None:
    timeline = Timeline(nas3=OUTAGE)
    timeline.fail_everywhere(range(OUTAGE.start, OUTAGE.start + 7))
    catching_up = range(OUTAGE.stop, OUTAGE.stop + 7)
    timeline.add_brick("nas3", offline=catching_up)
    timeline.add_probe("nas3", "access", range(OUTAGE.stop, OUTAGE.stop + 4))
    healthy = set(ALWAYS) - set(range(OUTAGE.start, OUTAGE.stop + 30))
    timeline.add("nas1", "nascluster_ceph_check", 'code="PG_DEGRADED"', zero=healthy)
    timeline.check(tmp_path, {"node-silent nas3": range(REPORTED, OVER + 1)}, {REPORTED: (WORK, TWO_LEFT)})


def test_last_answers_describe_the_time_after_the_fault(tmp_path: Path) -> None:
    timeline = Timeline()
    timeline.add_brick("nas3", offline=OUTAGE)
    firing = range(OUTAGE.start + 4, OUTAGE.stop + 4)
    timeline.check(tmp_path, {"brick-down nas3": firing}, {firing[0]: (WORK, TWO_LEFT), firing[-1]: (WORK, COMPLETE)})


@pytest.mark.parametrize("node_count", [2, 3])
def test_node_without_a_network_concludes_nothing(node_count: int, tmp_path: Path) -> None:
    timeline = Timeline(node_count, nas2=OUTAGE, nas3=OUTAGE)
    timeline.add("nas1", "nascluster_network_reachable", zero=range(OUTAGE.start + 4, OUTAGE.stop))
    suffering = range(OUTAGE.start, OUTAGE.stop + 6)
    timeline.add_brick("nas1", offline=suffering)
    timeline.add("nas1", "etcd_server_has_leader", zero=suffering)
    timeline.add("nas1", "own_metric", zero=set(ALWAYS) - set(suffering))
    for probe in PROBES:
        timeline.add_probe("nas1", probe, suffering)
    timeline.check(tmp_path, {}, {REPORTED: (UNPROVEN, UNKNOWN)})


def test_last_of_three_nodes_reports_the_others_but_does_not_judge_the_shares(tmp_path: Path) -> None:
    timeline = Timeline(nas2=OUTAGE, nas3=OUTAGE)
    timeline.fail_everywhere(OUTAGE)
    timeline.add_brick("nas1", offline=OUTAGE)
    firing = range(REPORTED, OVER + 1)
    timeline.check(tmp_path, {"node-silent nas2": firing, "node-silent nas3": firing}, {REPORTED: (UNPROVEN, UNKNOWN)})


def test_one_of_two_nodes_reports_the_other(tmp_path: Path) -> None:
    answers = {REPORTED: (WORK, "Only one copy is left.")}
    Timeline(2, nas2=OUTAGE).check(tmp_path, {"node-silent nas2": range(REPORTED, OVER + 1)}, answers)


def test_outage_that_a_node_causes_starts_and_ends_with_its_alert(tmp_path: Path) -> None:
    timeline = Timeline(nas3=OUTAGE)
    for node in timeline.nodes:
        timeline.add_probe(node, "contact", OUTAGE)
    alerts = {"node-silent nas3": range(REPORTED, OVER + 1), "probe-failed": range(REPORTED + 1, OVER + 1)}
    timeline.check(tmp_path, alerts, {REPORTED: (FAILED, TWO_LEFT), OVER: (WORK, COMPLETE)})


def test_second_fault_during_an_outage_is_reported(tmp_path: Path) -> None:
    timeline = Timeline(nas3=range(20, STEPS))
    timeline.add_brick("nas2", offline=range(50, STEPS))
    timeline.fail_everywhere(range(50, STEPS))
    alerts = {
        "node-silent nas3": range(28, STEPS),
        "brick-down nas2": range(54, STEPS),
        "probe-failed": range(54, STEPS),
    }
    timeline.check(tmp_path, alerts, {90: (FAILED, "Only one copy is left.")})


def test_alerts_do_not_resolve_because_their_node_is_down(tmp_path: Path) -> None:
    timeline = Timeline(nas3=OUTAGE)
    timeline.add_brick("nas3", offline=ALWAYS)
    timeline.add("nas3", "nascluster_failover_volume_damaged", 'volume="fast"')
    alerts = {"brick-down nas3": range(4, STEPS), "failover-volume-damaged": range(4, STEPS)}
    timeline.check(tmp_path, alerts | {"node-silent nas3": range(REPORTED, OVER + 1)})


def test_flapping_node_does_not_hide_an_outage(tmp_path: Path) -> None:
    timeline = Timeline(nas3=range(2, STEPS, 4))
    timeline.fail_everywhere(range(50, STEPS))
    for probe in PROBES:
        timeline.add_probe("nas3", probe)
    timeline.check(tmp_path, {"probe-failed": range(54, STEPS)})


def test_share_with_only_an_address_is_not_said_to_work(tmp_path: Path) -> None:
    timeline = Timeline()
    timeline.add_probe("nas1", "contact", share="made by hand")
    timeline.check(tmp_path, {}, {10: (UNPROVEN, COMPLETE)})


@pytest.mark.parametrize(("kind", "answer"), [("smb_settings.admit_clients", WORK), ("shares.access", UNPROVEN)])
def test_probe_that_cannot_run_on_one_node(kind: str, answer: str, tmp_path: Path) -> None:
    timeline = Timeline()
    for node in ("nas2", "nas3"):
        timeline.add(node, "nascluster_probe_share", f'share="team",probe="{node}",kind="{kind}",site="node"')
    timeline.add("nas3", "nascluster_probe_success", 'probe="nas3"')
    timeline.check(tmp_path, {}, {10: (answer, COMPLETE)})


def test_share_on_a_failover_volume_works_while_its_holder_has_access(tmp_path: Path) -> None:
    timeline = Timeline()
    for node in timeline.nodes:
        timeline.add_probe(node, "contact", share="projects")
        probe = f'share="projects",probe="holder {node}",kind="shares.holder_access",site="node"'
        timeline.add(node, "nascluster_probe_share", probe)
    timeline.add("nas2", "nascluster_probe_success", 'check="holder",probe="holder nas2"', zero=(40,))
    timeline.add("nas2", "nascluster_failover_volume_reported_timestamp_seconds", 'volume="fast"')
    timeline.add("nas2", "nascluster_failover_volume_mounted", 'volume="fast"', zero=(20,))
    timeline.check(tmp_path, {}, {10: (WORK, COMPLETE), 20: (UNPROVEN, COMPLETE), 40: (FAILED, COMPLETE)})


def test_old_reports_prove_nothing(tmp_path: Path) -> None:
    timeline = Timeline()
    timeline.series |= {name: "200x99" for name in timeline.series if name.startswith("node_time_seconds")}
    timeline.check(tmp_path, {}, {10: (UNPROVEN, COMPLETE)})


@pytest.mark.skipif(not shutil.which("amtool"), reason="amtool is not installed")
def test_returning_node_does_not_report_its_own_absence(tmp_path: Path) -> None:
    file = tmp_path / "config.yml"
    file.write_text(render_alertmanager_config(Receivers(), "nas1"), "utf-8")

    def receivers(*labels: str) -> str:
        command = ("amtool", "config", "routes", "test", f"--config.file={file}", "alertname=node-silent", *labels)
        return subprocess.check_output(command, text=True).strip()

    assert receivers("node=nas1", "instance=nas1:9090") == "nascluster-messages-2"
    assert receivers("node=nas1", "instance=127.0.0.1:9100") == receivers("node=nas2") == "email,people"
