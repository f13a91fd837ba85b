"""Adding services to bare Debian 13 nodes behind nftables, in the window and on the command line."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 4, "bare": True}
ONLY_SSH = """table inet filter {
  chain input {
    type filter hook input priority 0; policy drop
    iif lo accept
    ct state established,related accept
    tcp dport 22 accept
  }
}
"""


@pytest.fixture(scope="module", autouse=True)
def firewalls(cluster: Lab) -> None:
    for n in cluster.spec.numbers:
        cluster.exec(n, "tee", "/etc/nftables.conf", text=ONLY_SSH)
        cluster.exec(n, "systemctl", "enable", "--now", "nftables")


@pytest.fixture
def window(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        opened = FullWindow(cluster.profile_path)
        yield opened
        opened.close()


def test_haproxy_is_installed_from_the_sidebar(cluster: Lab, window: FullWindow, output: Path) -> None:
    window.wait(window.frame.sidebar.add_service_button.isVisible, "the sidebar")
    window.click(window.frame.sidebar.add_service_button)
    services = window.dialog(ServicesDialog)
    window.shot(output, "lab-add-service-list", services)
    window.click(services.setup_buttons["balancer"])
    window.click(window.dialog(InstallServiceDialog).review_button)
    plan = window.dialog(PlanDialog, 120)
    window.shot(output, "lab-add-service-plan", plan)
    plan.accept()
    window.wait(lambda: "balancer" in window.frame.pages, "the Load balancer page", 300)
    assert profiles.load_profile(cluster.profile_path).balancers == ("node1", "node2")
    assert cluster.exec(2, "systemctl", "is-active", "haproxy").stdout == "active\n"

    window.frame.action_requested.emit("service.install:haproxy/node2")
    again = window.dialog(InstallServiceDialog)
    window.click(again.review_button)
    window.wait(lambda: "already set up on node2." in again.error.text(), "the refusal", 120)
    window.shot(output, "lab-add-service", again)


@pytest.fixture
def keepalived(cluster: Lab) -> None:
    CommandLine(cluster)("add-service Keepalived --yes")


@pytest.mark.long
def test_keepalived_elects_one_holder_of_a_virtual_ip(cluster: Lab, keepalived: None, session: Session) -> None:
    state = session.require_manager(BALANCER).read_once(Job("read"))
    spec = VirtualIpSpec("front", "10.77.0.100/24", 51, nodes=("node1", "node2"))
    session.executor.run(plan_set_vip(state, spec, cluster.name), Job("set"))
    assert ["10.77.0.100" in cluster.exec(n, "ip", "address").stdout for n in (1, 2)] == [True, False]


@pytest.mark.long
def test_docker_nodes_that_are_added_one_by_one_can_form_a_swarm(cluster: Lab) -> None:
    run = CommandLine(cluster)
    run("add-service docker node3 --yes")
    run("add-service docker node4 --yes")
    assert run.data("add-service docker node3 node4 --yes --ensure")["changed"] is False
    cluster.exec(3, "docker", "swarm", "init", "--advertise-addr", cluster.address(3))
    token = cluster.exec(3, "docker", "swarm", "join-token", "--quiet", "worker").stdout.strip()
    assert "joined" in cluster.exec(4, "docker", "swarm", "join", "--token", token, cluster.address(3)).stdout


@pytest.mark.long
def test_missing_package_is_installed_once(cluster: Lab) -> None:
    run = CommandLine(cluster)
    run("node install-packages logrotate --node node1 --yes --ensure")
    assert cluster.exec(1, "dpkg-query", "-W", "-f", "${db:Status-Abbrev}", "logrotate").stdout.strip() == "ii"
    assert run.data("node install-packages logrotate --node node1 --yes --ensure")["changed"] is False


@pytest.mark.long
def test_unknown_names_are_refused(cluster: Lab) -> None:
    run = CommandLine(cluster)
    assert "haproxy, keepalived, docker, etcd" in run("add-service lustre", Exit.INVALID)
    assert "node9" in run("add-service docker node9", Exit.INVALID)
    assert "node9" in run("profile balancer add node9", Exit.INVALID)


@pytest.mark.long
def test_etcd_is_created_and_all_nodes_register(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NASCLUSTERGUI_CA_PASSPHRASE", "a lab passphrase")
    run = CommandLine(cluster)
    run("add-service etcd --yes")
    profile = profiles.load_profile(cluster.profile_path)
    assert [node.role for node in profile.nodes] == ["manager", "manager", "manager", "worker"]
    assert "worker" in run("etcd get /cluster/nodes/node4/role")
    assert run.data("add-service etcd --yes --ensure")["changed"] is False
    assert "promote" in run("add-service etcd node4 --yes", Exit.INVALID)
