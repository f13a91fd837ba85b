"""A cluster with a heartbeat and a follower moves from etcd to Consul, and is then administered without etcd."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtWidgets import QDialog

from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog
from nasclustergui.core.events import Problem
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.local.profiles import load_profile
from tests.lab.app import App
from tests.lab.balancer_helpers import run_cli
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.notification_servers import notified_services, start_mock_chat_services
from tests.lab.procs import wait_until
from tests.lab.service_following import WEB_SERVER, command, wait_for_servers
from tests.lab.services import consul

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "balancers": 1, "consul": 2, "consul_servers": 1, "gluster": False, "disks": 0, "agent": False}
REGISTER = "services register site --port 8080 --path /ready --interval 3 --yes"


@pytest.fixture(autouse=True)
def token(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NASCLUSTERGUI_CONSUL_TOKEN", MANAGEMENT_TOKEN)


@pytest.fixture
def lab_without_etcd(cluster: Lab) -> Lab:
    profile = replace(load_profile(cluster.profile_path), etcd=EtcdProfile())
    cluster.profile_path.write_text(format_profile(profile))
    stop_etcd(cluster)
    return cluster


def stop_etcd(lab: Lab) -> None:
    for number in (1, 2):
        lab.exec(number, "systemctl", "stop", "etcd")


def keys_in_consul(lab: Lab, folder: str) -> list[str]:
    prefix = f"cluster/{folder}/"
    return [key.removeprefix(prefix) for key in consul.api(lab.spec).get(f"/kv/{prefix}?keys") or ()]


def press_remedy(app: App, key: str) -> None:
    """Wait for a problem, press its button, and run the plan that its dialog proposes."""

    def problems() -> dict[str, Problem]:
        alerts = app.workspace.controller.verdict.alerts
        return {problem.key: problem for alert in alerts for problem in alert.problems}

    app.wait(lambda: key in problems(), f"the problem {key}")
    problem = problems()[key]
    app.workspace.run_action(problem.action.command)
    (dialog,) = (each for each in app.frame.findChildren(QDialog) if each.isVisible())
    button = dialog.install_button if isinstance(dialog, HeartbeatDialog) else dialog.review_button
    app.wait(button.isEnabled, "the dialog's plan")
    app.click(button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: key not in problems() or problems()[key].action != problem.action, f"the end of {key}")


def test_the_alerts_after_a_switch_move_heartbeats_and_followers(cluster: Lab) -> None:
    for number in (1, 2):
        cluster.sh(number, "systemctl stop stand-in-nas; " + WEB_SERVER.format(port=8080))
        command(cluster, f"node heartbeat install node{number} --yes --ensure")
    command(cluster, REGISTER)
    command(cluster, "balancer follow web site --yes")
    command(cluster, "store switch --to consul --yes")
    command(cluster, REGISTER)
    with App.on(cluster) as app:
        for key in ("etcd/stray-heartbeats", "etcd/stray-heartbeats", "balancer/follower-store/web"):
            press_remedy(app, key)
    stop_etcd(cluster)
    assert {"node1/ip", "node2/ip"} <= set(keys_in_consul(cluster, "nodes"))
    cluster.sh(2, "rm /srv/8080/ready")
    wait_for_servers(cluster, "node1:8080")


def test_central_configuration_and_ignored_drift(lab_without_etcd: Lab) -> None:
    lab = lab_without_etcd
    command(lab, "consul kv put cluster/config/global/timezone Asia/Tokyo --yes")
    command(lab, "drift --enforce nodes/zone/node1 --yes")
    assert lab.exec(1, "readlink", "/etc/localtime").stdout.endswith("Asia/Tokyo\n")
    command(lab, "drift --ignore nodes/zone/node2 --reason abroad --yes")
    assert keys_in_consul(lab, "drift") == ["ignored/nodes/zone/node2"]
    assert "abroad" in run_cli(lab, "drift", "--json").stdout
    command(lab, "drift --stop-ignoring nodes/zone/node2 --yes")
    assert keys_in_consul(lab, "drift") == []
    command(lab, "drift --adopt nodes/zone/node2 --yes")
    assert "Tokyo" not in command(lab, "consul kv get cluster/config/global/timezone")


def test_dismissals(lab_without_etcd: Lab) -> None:
    lab = lab_without_etcd
    lab.sh(2, "cp /bin/sleep /usr/local/bin/nomad && systemd-run --service-type=exec /usr/local/bin/nomad infinity")
    command(lab, "discovery --dismiss nomad --reason trial --yes")
    assert keys_in_consul(lab, "discovery") == ["dismissed/nomad/node2"]
    assert "trial" in run_cli(lab, "discovery", "--json").stdout
    command(lab, "discovery --restore nomad --yes")
    assert keys_in_consul(lab, "discovery") == []


def test_a_mock_receiver_is_notified_and_its_url_stays_out_of_consul(lab_without_etcd: Lab, tmp_path: Path) -> None:
    lab = lab_without_etcd
    (tmp_path / "url").write_text(start_mock_chat_services(lab, 1) + "/services/T0/B0/s3cr3t")
    command(lab, "monitoring setup --yes")
    command(lab, f"monitoring receiver create storage-team --type slack --url-file {tmp_path}/url --yes")
    stored = command(lab, "consul kv get cluster/monitoring/receivers/alertmanager")
    assert "storage-team" in stored
    assert "s3cr3t" not in stored
    command(lab, "monitoring test --yes")
    assert wait_until(lambda: "slack" in notified_services(lab, 1, "This is a test"), 90, pause=1)
