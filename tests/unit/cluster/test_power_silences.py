"""The alerts that a start, a node's shutdown and a maintenance silence. The last tests use a real Alertmanager."""

import json
import shutil
import socket
import subprocess
import time
from dataclasses import replace
from datetime import datetime
from urllib.request import urlopen

import pytest

from nasclustergui.cluster.maintenance.model import silence_id
from nasclustergui.cluster.power.model import NodePower
from nasclustergui.cluster.power.shutdown_plans import plan_node_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.events import Problem, Severity
from nasclustergui.subsystems.monitoring.alerts import planned_outages as outages
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import prometheus_only_rules
from nasclustergui.subsystems.monitoring.alerts.builtin.record import PlannedOutage
from nasclustergui.subsystems.monitoring.alerts.matchers import matcher_sets
from nasclustergui.subsystems.monitoring.alerts.suppression import silence_covers
from nasclustergui.subsystems.monitoring.model import Silence
from tests.recorded.power_states import RUNNING, STOPPED, power_facts, shutdown_facts
from tests.support.ssh_server import wait_for

MAINTENANCE = Silence(silence_id("node2"), nodes=("node2",))
END = outages.end_silences_step("node1")


def with_alertmanager(facts):
    return replace(facts, nodes={**facts.nodes, "node1": replace(facts.nodes["node1"], has_alertmanager=True)})


def test_rules_exist():
    assert set(outages.rules_explained_by(*PlannedOutage)) - set(prometheus_only_rules()) == {"bricks-unknown"}


def test_start_is_silenced_while_it_waits_and_until_it_ends_in_any_way():
    waiting = plan_cluster_start(with_alertmanager(power_facts(STOPPED, "node2")), timeout=600)
    assert waiting.steps[0] == outages.silence_start_step("node1", 600)
    first, *_others, last = plan_cluster_start(with_alertmanager(power_facts(STOPPED)), timeout=600).steps
    assert (first.command, first.undo_command) == (waiting.steps[0].command, END.command)
    assert last == replace(END, is_cleanup=True)


def test_start_without_a_shutdown_silences_nothing():
    steps = plan_cluster_start(with_alertmanager(power_facts(NodePower()))).steps
    assert [step for step in steps if step.is_bookkeeping] == [END]


def test_node_is_silenced_once_it_is_off():
    facts = replace(shutdown_facts(), power=with_alertmanager(power_facts(RUNNING)))
    plan = plan_node_shutdown(facts, RebootDecision(("node2",), RebootAnswer.GO, title="", reasons=()))
    titles = [step.title for step in plan.steps]
    assert plan.steps[titles.index("Power off node2") + 1] == outages.silence_node_step("node1", "node2")


@pytest.mark.parametrize(
    ("key", "is_silenced"),
    [("nodes/node2/link", True), ("nodes/node2/smart//dev/sdb", False), ("monitoring/disk-fills/node2", False)],
)
def test_maintenance_does_not_silence_disks(key, is_silenced):
    problem = Problem(key, Severity.CRITICAL, "Fault")
    assert silence_covers(MAINTENANCE, problem) is is_silenced
    assert silence_covers(MAINTENANCE._replace(id="manual"), problem)


@pytest.fixture
def alertmanager(tmp_path):
    if not (shutil.which("prometheus-alertmanager") and shutil.which("amtool")):
        pytest.skip("Alertmanager is not installed")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        address = f"127.0.0.1:{listener.getsockname()[1]}"
    (tmp_path / "config.yml").write_text("route: {receiver: none}\nreceivers: [{name: none}]\n")
    options = ("--config.file=config.yml", "--storage.path=.", f"--web.listen-address={address}")
    argv = ("prometheus-alertmanager", *options, "--cluster.listen-address=")
    with subprocess.Popen(argv, cwd=tmp_path, stderr=subprocess.DEVNULL) as process:
        try:
            query = ("amtool", f"--alertmanager.url=http://{address}", "silence", "query")
            wait_for(lambda: subprocess.run(query, capture_output=True, check=False).returncode == 0)
            yield address
        finally:
            process.kill()


@pytest.mark.long
def test_only_the_expected_alerts_are_silenced(alertmanager):
    def run(step):
        argv = [word.replace("localhost:9093", alertmanager) for word in step.command.argv]
        subprocess.run(argv, check=True)

    def get(path):
        with urlopen(f"http://{alertmanager}/api/v2/{path}") as response:
            return json.load(response)

    def notifying():
        return {alert["labels"]["id"] for alert in get("alerts?silenced=false")}

    def seconds_left():
        active = (silence for silence in get("silences") if silence["status"]["state"] == "active")
        return [datetime.fromisoformat(silence["endsAt"]).timestamp() - time.time() for silence in active]

    alerts = {"off": "node-silent node=node2", "other": "node-silent node=node3", "clients": "probe-failed"}
    alerts |= {"data": "brick-suspect node=node2"}
    for name, labels in alerts.items():
        add = ("amtool", f"--alertmanager.url=http://{alertmanager}", "alert", "add", *labels.split(), f"id={name}")
        subprocess.run(add, check=True)
    run(outages.silence_node_step("node1", "node2"))
    assert notifying() == {"other", "clients", "data"}
    for _part in range(2):
        run(outages.silence_start_step("node1", 900))
    assert notifying() == {"data"}
    assert len(seconds_left()) == 2
    run(END)
    assert len(left := seconds_left()) == 2
    assert max(left) <= outages.RESOLVE_SECONDS


@pytest.mark.long
def test_alerts_about_data_notify_during_a_maintenance(alertmanager):
    amtool = ("amtool", f"--alertmanager.url=http://{alertmanager}")
    for rule in ("node-silent", "brick-down", "thin-pool-down"):
        subprocess.run((*amtool, "alert", "add", rule, "node=node2"), check=True)
    (matchers,) = matcher_sets(MAINTENANCE)
    subprocess.run((*amtool, "silence", "add", "--comment=Reboot", *matchers), check=True)
    with urlopen(f"http://{alertmanager}/api/v2/alerts?silenced=false") as response:
        assert [alert["labels"]["alertname"] for alert in json.load(response)] == ["thin-pool-down"]
