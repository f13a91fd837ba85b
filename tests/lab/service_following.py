"""Scenarios in which a real HAProxy on node1 follows a service, for labs with either store."""

import json
from pathlib import Path

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui.ui.tables.action_table import ActionTable
from tests.lab.app import App
from tests.lab.balancer_helpers import run_cli
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

# The service's check is on a file of its own, so HAProxy's check of /health still passes when it fails.
WEB_SERVER = """mkdir -p /srv/{port} && cd /srv/{port} && touch health ready && echo $(hostname):{port} >name
systemd-run -q --unit=web-{port} python3 -m http.server {port} --directory /srv/{port}"""
CLIENT = """from urllib.request import urlopen
for _ in range(9): print(urlopen("http://127.0.0.1/name", timeout=5).read().decode())"""


def command(lab: Lab, line: str) -> str:
    result = run_cli(lab, *line.split())
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def wait_for_servers(lab: Lab, *expected: str) -> None:
    def answering() -> set[str]:
        return set(lab.exec(1, "python3", "-c", CLIENT, check=False).stdout.split())

    assert wait_until(lambda: answering() == set(expected), 90, pause=1), f"answers from exactly {expected}"


def wait_for_health(lab: Lab, *expected: str) -> None:
    def health() -> tuple[str, ...]:
        return tuple(each["health"] for each in json.loads(command(lab, "services list --json"))["instances"])

    assert wait_until(lambda: health() == expected, 90, pause=1), f"the instances to be {expected}"


class FollowingScenarios:
    store_unit = ""

    def show_services(self, app: App) -> ActionTable:
        if self.store_unit == "consul":
            app.frame.action_requested.emit("consul.show:services")
            return app.workspace.services["consul"].tables["services"]
        app.page("services")
        return app.workspace.service_discovery.section

    def instance_key(self, node: str, instance_id: str) -> str:
        key = f"site/{node}/{instance_id}"
        return key if self.store_unit == "consul" else f"etcd/{key}"

    @pytest.fixture
    def lab(self, cluster: Lab) -> Lab:
        """Register and follow the service through the window, once per lab."""
        if cluster.exec(1, "test", "-d", "/etc/nascluster-follow", check=False).returncode == 0:
            return cluster
        for number in (1, 2):
            cluster.sh(number, "systemctl stop stand-in-nas; " + WEB_SERVER.format(port=8080))
        command(cluster, "node heartbeat install node1 --yes --ensure")
        with App.on(cluster) as app:
            table = self.show_services(app)
            app.wait(lambda: table.state is not None, "the list")
            app.frame.current_page().create_new()
            app.wait(lambda: QApplication.activeModalWidget() is not None, "the form")
            dialog = QApplication.activeModalWidget()
            app.type(dialog.name, "site")
            app.type(dialog.path, "/ready")
            dialog.port.setValue(8080)
            dialog.timeout.setValue(3)
            dialog.interval.setValue(3)
            app.click(dialog.review_button)
            app.finish(app.agree(app.plan()))
            wait_for_health(cluster, "passing", "passing")
            key = self.instance_key("node1", "site")
            app.wait(lambda: table.tree.select_key(key), "the instance")
            table.trigger_action("follow")
            app.click(QApplication.activeModalWidget().review_button)
            app.finish(app.agree(app.plan()))
        return cluster

    def test_a_failing_instance_is_out_of_its_backend_without_the_application(self, lab: Lab) -> None:
        lab.sh(2, "rm /srv/8080/ready")
        wait_for_servers(lab, "node1:8080")
        wait_for_health(lab, "passing", "critical")
        assert "Not a healthy instance of service site: node2" in run_cli(lab, "status", "--json").stdout
        lab.sh(2, "touch /srv/8080/ready")
        wait_for_servers(lab, "node1:8080", "node2:8080")

    @pytest.mark.long
    def test_a_new_instance_gets_clients_also_after_a_reload(self, lab: Lab, output: Path) -> None:
        lab.sh(2, WEB_SERVER.format(port=9000))
        command(lab, "services register site --id spare --port 9000 --node node2 --interval 3 --yes")
        wait_for_servers(lab, "node1:8080", "node2:8080", "node2:9000")
        command(lab, "balancer set web --timeout client=31s --yes")
        command(lab, "balancer confirm --yes")
        wait_for_servers(lab, "node1:8080", "node2:8080", "node2:9000")
        with App.on(lab) as app:
            table = self.show_services(app)
            app.wait(lambda: table.tree.select_key(self.instance_key("node2", "spare")), "the instance")
            app.shot(output, f"service-discovery-{self.store_unit}")
            table.trigger_action("remove")
            app.finish(app.agree(app.plan()))
        assert wait_until(lambda: "discovered-" not in command(lab, "balancer show web"), 90, pause=1), (
            "the server's removal"
        )

    @pytest.mark.long
    def test_without_the_store_the_last_instances_stay_and_an_alert_says_so(self, lab: Lab) -> None:
        lab.sh(2, "rm /srv/8080/ready")
        wait_for_servers(lab, "node1:8080")
        lab.exec(1, "systemctl", "stop", self.store_unit)
        try:
            assert wait_until(lambda: "is not following its service" in run_cli(lab, "status").stdout, 120, pause=1), (
                "the alert"
            )
            wait_for_servers(lab, "node1:8080")
        finally:
            lab.exec(1, "systemctl", "start", self.store_unit)
            lab.sh(2, "touch /srv/8080/ready")
        wait_for_servers(lab, "node1:8080", "node2:8080")

    @pytest.mark.long
    def test_unfollowing_restores_the_servers_of_the_file(self, lab: Lab) -> None:
        assert "already follows" in command(lab, "balancer follow web site --ensure --yes")
        command(lab, "services deregister site --node node2 --yes")
        wait_for_servers(lab, "node1:8080")
        command(lab, "balancer unfollow web --yes")
        wait_for_servers(lab, "node1:8080", "node2:8080")
