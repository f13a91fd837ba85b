"""The weekly report is made from what real nodes publish, and the heartbeat URL is called while Prometheus runs."""

import json
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.subsystems.monitoring.model import ROUTINE_RULES_FILE
from tests.lab.cluster import Lab
from tests.lab.notification_servers import SMTP_SERVER, WEBHOOK_URL, start_notification_servers
from tests.lab.procs import wait_until
from tests.lab.split_brains import GLUSTER
from tests.lab.test_monitoring_delivery import AMTOOL, nas, printed

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "os": "debian13"}
# Stands in for the package sources, which the lab cannot reach.
LOCAL_SOURCE = r"""
mkdir -p /srv/packages && rm -f /etc/apt/sources.list.d/*
printf 'Package: tar\nVersion: 99\nArchitecture: %s\nFilename: ./tar.deb\nSize: 1\n' "$(dpkg --print-architecture)" \
  > /srv/packages/Packages
echo 'deb [trusted=yes] file:/srv/packages ./' > /etc/apt/sources.list
"""


def entries(lab: Lab) -> dict[str, Any]:
    return {entry["id"]: entry for entry in json.loads(nas(lab, "monitoring", "report", "--json").stdout)["entries"]}


def test_report_comes_with_the_notifications(cluster: Lab) -> None:
    for node in (1, 2):
        start_notification_servers(cluster, node)
    cluster.sh(1, f"{GLUSTER} create single node1:/bricks/d1/single force && {GLUSTER} start single")
    cluster.sh(1, "mkdir -p /srv/single && mount -t glusterfs localhost:/single /srv/single")
    mail = ("--mail", "anna@example.org", "--sender", "nas@example.org", "--server", SMTP_SERVER, "--no-tls")
    nas(cluster, "monitoring", "notify", *mail, "--standby", "node2", "--yes")
    for node in (1, 2):
        assert "nascluster-report" in cluster.exec(node, "cat", ROUTINE_RULES_FILE).stdout
    cluster.sh(1, LOCAL_SOURCE + "systemctl start nascluster-updates.service")
    expected = {"volume-space", "updates", "updates-unknown", "never-verified", "backup-none"}
    assert wait_until(lambda: expected <= entries(cluster).keys(), 45, pause=3.0), printed(
        cluster, "monitoring", "report"
    )
    found = entries(cluster)
    assert (found["volume-space"]["labels"], found["volume-space"]["values"]["growth"]) == ({"volume": "single"}, None)
    assert found["updates"]["values"]["value"] == 1
    nas(cluster, "monitoring", "report", "send", "--yes")
    assert cluster.exec(1, "cat", "/run/mail").stdout.count("Can people work? ") >= 1
    assert cluster.exec(1, "cat", "/run/mail").stdout.count(": weekly report: ") == 1


def test_heartbeat_is_called_and_shown_nowhere(cluster: Lab, tmp_path: Path) -> None:
    file = tmp_path / "url"
    change = ("monitoring", "heartbeat", "set", "--url-file", str(file), "--yes")
    file.write_text("http://127.0.0.1:9998/s3cr3t\n")  # Nothing listens there.
    assert "s3cr3t" not in printed(cluster, *change, status=None)
    assert "No heartbeat URL" in printed(cluster, "monitoring", "heartbeat", "show")
    assert "nascluster-heartbeat" not in cluster.exec(1, "cat", ROUTINE_RULES_FILE).stdout
    file.write_text(f"{WEBHOOK_URL}s3cr3t\n")
    assert "s3cr3t" not in printed(cluster, *change)
    own_alert = (*AMTOOL, "alert", "query", "routine=heartbeat", 'requested=""')
    # Prometheus can drop an alert right after a reload, and sends it again a minute later.
    is_raised = wait_until(lambda: "nascluster-heartbeat" in cluster.exec(2, *own_alert).stdout, 150, pause=2.0)
    assert is_raised, cluster.exec(2, *AMTOOL, "alert", "query", "--active", "--inhibited", "--output=json").stdout
    assert "nascluster-heartbeat" in cluster.exec(1, "cat", "/run/called").stdout
    assert (
        "heartbeat" not in printed(cluster, "monitoring", "alert", "list") + cluster.exec(1, "cat", "/run/mail").stdout
    )
    nas(cluster, "monitoring", "heartbeat", "delete", "--yes")
    assert cluster.exec(1, "grep", "-rl", "s3cr3t", "/etc/prometheus", check=False).stdout == ""
