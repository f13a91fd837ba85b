"""`node may-reboot` on a real cluster, with nodes that would not boot cleanly and with concurrent reboots."""

import json
import subprocess

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 1}


@pytest.fixture(scope="module", autouse=True)
def volume(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    wait_for_go(cluster, "node1")


def run_cli(lab: Lab, *words: str):
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=300)


def may_reboot(lab: Lab, *words: str) -> tuple[str, list[str]]:
    """Return the answer and the titles of the reasons against the reboot."""
    answer = json.loads(run_cli(lab, "node", "may-reboot", *words, "--json").stdout)
    return answer["answer"], [reason["title"] for reason in answer["reasons"] if reason["answer"] != "go"]


def wait_for_go(lab: Lab, node: str) -> None:
    assert wait_until(lambda: may_reboot(lab, node)[0] == "go", 120, pause=1), may_reboot(lab, node)


def test_disabled_units_get_no_until_remedy_has_run(cluster: Lab) -> None:
    cluster.exec(2, "systemctl", "disable", "glusterd", "etcd")
    assert may_reboot(cluster, "node2") == (
        "no",
        ["etcd.service would not start again on node2", "glusterd.service would not start again on node2"],
    )
    assert may_reboot(cluster, "node1") == ("go", [])
    differences = json.loads(run_cli(cluster, "drift", "--json").stdout)["differences"]
    assert "nodes/boot/node2/glusterd.service" in [each["key"] for each in differences]

    prepared = run_cli(cluster, "node", "prepare-reboot", "node2", "--yes")
    assert prepared.returncode == Exit.OK, prepared.stderr
    assert cluster.exec(2, "systemctl", "is-enabled", "glusterd", "etcd").stdout.split() == ["enabled", "enabled"]
    assert may_reboot(cluster, "node2") == ("go", [])


def test_only_one_of_two_concurrent_holds_gets_go(cluster: Lab) -> None:
    def start(node: str) -> subprocess.Popen:
        words = (*PROGRAM, "--cluster", str(cluster.profile_path), "node", "may-reboot", node, "--hold")
        return subprocess.Popen(hub_command(cluster.paths, words), stdout=subprocess.DEVNULL)

    processes = {node: start(node) for node in ("node1", "node3")}
    by_status = {process.wait(200): node for node, process in processes.items()}
    assert set(by_status) == {Exit.OK, Exit.WAIT}
    winner = by_status[Exit.OK]
    answer, (reason,) = may_reboot(cluster, "node2")
    assert answer == "wait"
    assert reason.endswith(f"has reserved the reboot of {winner}")
    assert may_reboot(cluster, winner)[0] == "go", "whoever holds it may ask again"
    assert may_reboot(cluster, winner, "--hold")[0] == "wait", "but no second script gets it"

    assert run_cli(cluster, "node", "may-reboot", winner, "--release").returncode == Exit.OK
    assert may_reboot(cluster, "node2") == ("go", [])


def test_scheduled_reboot_of_other_node_gets_wait(cluster: Lab) -> None:
    cluster.exec(2, "systemd-run", "--unit=later", "--on-active=30min", "systemctl", "reboot")
    answer, (reason,) = may_reboot(cluster, "node3")
    cluster.exec(2, "systemctl", "stop", "later.timer")
    assert answer == "wait"
    assert reason.startswith("node2 is scheduled to shut down in ")


def test_fstab_entry_without_device_gets_no(cluster: Lab) -> None:
    cluster.sh(3, "cp /etc/fstab /root/fstab && echo '/dev/disk/by-id/pulled /old xfs defaults 0 2' >> /etc/fstab")
    answer = may_reboot(cluster, "node3")
    cluster.exec(3, "cp", "/root/fstab", "/etc/fstab")
    assert answer == ("no", ["node3 would boot into the emergency shell"])


@pytest.mark.long
def test_maintenance_does_not_reboot_node_that_would_not_recover(cluster: Lab) -> None:
    boot_id = ("cat", "/proc/sys/kernel/random/boot_id")
    before = cluster.exec(2, *boot_id).stdout
    cluster.exec(2, "systemctl", "disable", "glusterd")
    refused = run_cli(cluster, "node", "maintain", "node2", "--reboot", "--yes")
    assert refused.returncode == Exit.FAILED
    assert "glusterd.service would not start again on node2" in refused.stderr
    assert cluster.exec(2, *boot_id).stdout == before
    enabled = run_cli(cluster, "node", "maintain", "node2", "--run", "systemctl enable glusterd", "--yes")
    assert enabled.returncode == Exit.OK, enabled.stderr


@pytest.mark.long
def test_reservation_ends_after_reboot_or_timeout(cluster: Lab) -> None:
    assert may_reboot(cluster, "node3", "--hold")[0] == "go"
    cluster.poweroff(3)
    cluster.poweron(3)
    wait_for_go(cluster, "node1")
    assert may_reboot(cluster, "node1", "--hold-for", "3s")[0] == "go"
    wait_for_go(cluster, "node2")


@pytest.mark.long
def test_leader_gets_no_while_followers_are_partitioned(cluster: Lab) -> None:
    members = json.loads(run_cli(cluster, "status", "--json").stdout)["nodes"]
    leader = next(node["name"] for node in members if node["etcd_role"] == "leader")
    first, second = (n for n in (1, 2, 3) if f"node{n}" != leader)
    rules = [
        (first, ("OUTPUT", "-p", "tcp", "-d", cluster.address(second))),
        (second, ("OUTPUT", "-p", "tcp", "-d", cluster.address(first))),
    ]
    reject = ("-m", "multiport", "--ports", "2380", "-j", "REJECT", "--reject-with", "tcp-reset")
    for node, rule in rules:
        cluster.exec(node, "iptables", "-I", *rule, *reject)
    try:
        assert wait_until(lambda: may_reboot(cluster, leader) == ("no", ["etcd would lose quorum"]), 60, pause=1)
        assert may_reboot(cluster, f"node{first}")[0] == "go"
    finally:
        for node, rule in rules:
            cluster.exec(node, "iptables", "-D", *rule, *reject)
    wait_for_go(cluster, leader)
