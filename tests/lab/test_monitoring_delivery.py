"""Through the command line: rules, silences and webhooks reach the central node, stay secret and survive its
outage.
"""

import json
import sys
from subprocess import CompletedProcess

import pytest

from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE, KEY_PREFIX, RULES_FILE, WEBHOOKS_DIR
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 0, "peer": False}
TOKEN = "Zq7-it's-secret"
HOOK_URL = f"http://ops:pw4711@127.0.0.1:9999/services/{TOKEN}?a=1&b=2"
RECEIVERS_KEY = f"{KEY_PREFIX}receivers/alertmanager"
AMTOOL = ("amtool", "--alertmanager.url=http://localhost:9093")
RECEIVER = """
import http.server
class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        open("/run/called", "ab").write(self.path.encode() + b" " + body + b"\\n")
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 9999), Receiver).serve_forever()
"""
FANS = """printf 'fan_rpm{fan="front"} 300\\nfan_rpm{fan="rear"} 450\\nfan_rpm{fan="side"} 2000\\n' \
> /var/lib/prometheus/node-exporter/fans.prom"""


def nas(lab: Lab, *words: str, status: int | None = 0) -> CompletedProcess[str]:
    done = lab.hub(
        sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), *words, check=False, timeout=600
    )
    assert status is None or done.returncode == status, done.stdout + done.stderr
    return done


def printed(lab: Lab, *words: str, status: int | None = 0) -> str:
    done = nas(lab, *words, status=status)
    return " ".join((done.stdout + done.stderr).split())


def calls(lab: Lab) -> str:
    return lab.sh(1, "cat /run/called", check=False).stdout


def test_setup_is_verified_and_complete(cluster: Lab) -> None:
    nas(cluster, "monitoring", "setup", "node1", "--yes")
    assert "is already set up on all reachable nodes" in printed(cluster, "monitoring", "setup", "--yes", status=None)
    assert "Not loaded" not in printed(cluster, "monitoring", "rule", "list")


def test_webhook_url_is_stored_only_on_central_node_and_one_other(cluster: Lab, session: Session) -> None:
    shown = printed(cluster, "monitoring", "receiver", "set", "--hook", HOOK_URL, "--yes")
    failed = printed(cluster, "monitoring", "test", "--yes", status=1)  # Nothing is listening yet
    assert "connection refused" in failed
    shown += failed + printed(cluster, "monitoring", "receiver", "set", "--sender", "nas@example.org", "--yes")
    shown += printed(cluster, "monitoring", "receiver", "list", "--json")
    shown += "".join(each.text for each in session.etcd_client().get_prefix(KEY_PREFIX).items)
    assert "127.0.0.1:9999/***" in shown
    assert "Zq7" not in shown
    assert "pw4711" not in shown
    list_modes = "grep -rl Zq7 /etc/prometheus | xargs -r stat -c %a | sort -u"
    assert [cluster.sh(n, list_modes).stdout for n in (1, 2, 3)] == ["600\n", "600\n", ""]
    cluster.exec(1, "systemd-run", "--quiet", "--unit=receiver", "python3", "-c", RECEIVER)
    assert "warn" not in printed(cluster, "monitoring", "test", "--yes").lower()
    assert f"/services/{TOKEN}?a=1&b=2 " in calls(cluster)
    assert '"summary":"This is a test. No action is needed."' in calls(cluster)


@pytest.mark.long
def test_each_series_is_an_alert_and_can_be_silenced_alone(cluster: Lab) -> None:
    cluster.sh(2, FANS)
    rule = ("fan", "--query", "fan_rpm # of the case", "--below", "500", "--for", "0s")
    nas(cluster, "monitoring", "rule", "create", *rule, "--yes")
    assert wait_until(lambda: "node2 fan=rear: fan (450)" in calls(cluster), 180, pause=1.0), calls(cluster)
    alerts = [
        each
        for each in json.loads(nas(cluster, "monitoring", "alert", "list", "--json").stdout)
        if each["rule"] == "fan"
    ]
    found = sorted((each["subject"], each["labels"], each["value"]) for each in alerts)
    assert found == [("node2", [["fan", "front"]], 300), ("node2", [["fan", "rear"]], 450)]
    silence = ("monitoring/fan/node2/{fan=rear}", "--for", "1h", "--reason", "ordered")
    nas(cluster, "monitoring", "silence", "create", *silence, "--yes")
    silenced = json.loads(cluster.exec(1, *AMTOOL, "alert", "query", "--silenced", "-o", "json").stdout)
    assert [each["labels"]["fan"] for each in silenced] == ["rear"]


@pytest.mark.long
def test_changes_missed_by_central_node_are_reported_and_synced_by_setup(cluster: Lab) -> None:
    nas(cluster, "monitoring", "silence", "create", "cpu", "--for", "1h", "--reason", "before the cut", "--yes")
    cluster.poweroff(1)
    try:
        rule = ("missed", "--query", "node_load1", "--above", "1234567.5")
        assert "sends no email or webhook notifications" in printed(
            cluster, "monitoring", "rule", "create", *rule, "--yes"
        )
        silence = ("memory", "--for", "1h", "--reason", "while it was off")
        assert "does not receive this change" in printed(cluster, "monitoring", "silence", "create", *silence, "--yes")
        assert "Unreachable: node1" in printed(cluster, "monitoring", "setup", "--yes", status=None)
        assert "Unknown" in printed(cluster, "monitoring", "rule", "list")
        assert "Not compared: Monitoring" in printed(cluster, "drift", status=None)
    finally:
        cluster.poweron(1)
    assert cluster.sh(2, f"test -e {RULES_FILE}", check=False).returncode
    assert wait_until(
        lambda: "is missing these silences" in printed(cluster, "monitoring", "rule", "list"), 90, pause=1.0
    )
    assert "before the cut" in cluster.exec(1, *AMTOOL, "silence", "query").stdout
    assert "missed Not loaded" in printed(cluster, "monitoring", "rule", "list")
    differences = printed(cluster, "drift", status=None)
    assert "missing: missed" in differences
    assert "missing: while it was off" in differences
    nas(cluster, "monitoring", "setup", "--yes")
    assert "> 1234567.5" in cluster.sh(1, f"cat {RULES_FILE}").stdout
    assert "while it was off" in cluster.exec(1, *AMTOOL, "silence", "query").stdout
    assert "missing:" not in printed(cluster, "drift", status=None)


@pytest.mark.long
def test_rule_that_prometheus_does_not_load_is_not_in_effect(cluster: Lab) -> None:
    broken = RULES_FILE.replace("nascluster.yml", "broken.yml")
    cluster.exec(1, "tee", broken, text="groups: 7\n")
    try:
        rule = ("unheard", "--query", "up", "--below", "1")
        assert "not in effect" in printed(cluster, "monitoring", "rule", "create", *rule, "--yes", status=9)
    finally:
        cluster.exec(1, "rm", broken)
    assert "unheard" not in printed(cluster, "monitoring", "rule", "list")


@pytest.mark.long
def test_plain_text_url_of_earlier_release_moves_to_central_node(cluster: Lab, session: Session) -> None:
    nas(cluster, "monitoring", "receiver", "set", "--hook", "", "--yes")
    assert cluster.sh(1, f"ls {WEBHOOKS_DIR}").stdout == ""
    session.etcd_client().put(RECEIVERS_KEY, json.dumps({"hooks": ["https://chat.example.org/hooks/0ld-t0ken"]}))
    assert "0ld-t0ken" not in printed(cluster, "monitoring", "receiver", "list")
    assert "0ld-t0ken" not in printed(cluster, "monitoring", "setup", "node2", "--yes")
    assert "'https://chat.example.org/hooks/0ld-t0ken'" in cluster.sh(2, f"cat {ALERTMANAGER_CONFIG_FILE}").stdout
    assert "0ld-t0ken" not in session.etcd_client().get_prefix(RECEIVERS_KEY).items[0].text
    nas(cluster, "monitoring", "setup", "--days", "20", "--yes")
    assert "0ld-t0ken" in cluster.sh(2, f"cat {ALERTMANAGER_CONFIG_FILE}").stdout


def test_removal_leaves_no_secret(cluster: Lab) -> None:
    nas(cluster, "monitoring", "remove", "--yes", "--confirm", cluster.name)
    for n in (1, 2):
        assert cluster.sh(n, "grep -rlE 'Zq7|0ld-t0ken' /etc/prometheus", check=False).stdout == ""
