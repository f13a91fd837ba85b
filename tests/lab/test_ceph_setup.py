"""Set up Ceph 18 on Debian 13 nodes that already have its packages, and use it on the command line."""

import shlex
import socket
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.console.exit_codes import Exit
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, UNIT
from nasclustergui.subsystems.ceph.safeguards.steps import CRASH_KEYRING
from nasclustergui.subsystems.ceph.setup.model import ADMIN_KEYRING
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.ceph_window import TIMEOUT, rbd_json
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, endpoint_outcomes, problem_titles
from tests.lab.full_window import FullWindow
from tests.lab.inside import hub_command
from tests.lab.netns import on_hub
from tests.lab.paths import HUB_ADDRESS
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "ceph": 0, "ceph_installed": True, "os": "debian13", "blank_disks": 1, "disk_mb": ceph.OSD_MB}

CRASH = """id=2020-01-01T00:00:00.000000Z_0 && mkdir /var/lib/ceph/crash/$id && cd /var/lib/ceph/crash/$id &&
printf '{"crash_id": "%s", "timestamp": "%s", "entity_name": "osd.0"}' $id ${id%_0} > meta && touch done"""


@pytest.fixture
def run(cluster: Lab) -> CommandLine:
    if "[ceph]" not in cluster.profile_path.read_text():
        set_up_ceph(cluster)
    return CommandLine(cluster)


def set_up_ceph(cluster: Lab) -> None:
    """Let the setup fail halfway on the command line, finish it in the window, and add OSDs and a pool."""
    run = CommandLine(cluster)
    cluster.exec(3, "systemctl", "mask", "ceph-mon@node3")
    assert "masked" in run("add-service ceph --yes", Exit.FAILED)
    cluster.exec(3, "systemctl", "unmask", "ceph-mon@node3")
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(window.frame.sidebar.add_service_button.isVisible, "the sidebar")
        window.click(window.frame.sidebar.add_service_button)
        window.click(window.dialog(ServicesDialog).setup_buttons["ceph"])
        window.click(window.dialog(InstallServiceDialog).review_button)
        window.dialog(PlanDialog, TIMEOUT).accept()
        window.wait(lambda: "ceph" in window.frame.pages, "the Ceph page", TIMEOUT)
    ceph.run_commands(cluster.spec, "config set osd osd_op_queue wpq")  # The default scheduler benchmarks each disk.
    run("ceph osd add node1:sdb node2:/dev/sdb node3:sdb --yes")
    run("ceph pool create vms --pg-num 8 --yes")


def wait_until_healthy(cluster: Lab) -> None:
    def checks() -> dict[str, object]:
        found = ceph.query(cluster.spec, "health", "detail")["checks"]
        return {code: check for code, check in found.items() if not code.startswith("MON_DISK")}  # The lab's is small.

    assert wait_until(lambda: not checks(), TIMEOUT, pause=3), checks()
    assert "manager" not in problem_titles(cluster)


def test_manager_runs_its_modules(cluster: Lab, run: CommandLine) -> None:
    wait_until_healthy(cluster)
    assert ceph.query(cluster.spec, "balancer", "status")["active"]
    assert "vms" in [pool["pool_name"] for pool in ceph.query(cluster.spec, "osd", "pool", "autoscale-status")]
    assert ceph.query(cluster.spec, "crash", "ls") == []


def test_update_repairs_the_managers_of_an_earlier_release(cluster: Lab, run: CommandLine) -> None:
    for n in (1, 2):
        cluster.sh(n, f"rm {ceph.MODULE_WORKAROUND} && systemctl reset-failed && systemctl restart ceph-mgr@node{n}")
    assert wait_until(lambda: "its modules on node1, node2" in problem_titles(cluster), TIMEOUT, pause=5)
    run("cluster upgrade --yes")
    wait_until_healthy(cluster)


def passes_filter(address: str, port: int) -> bool:
    """The filter drops, so a refusal comes from behind it: a restarted daemon may have taken another port."""
    try:
        socket.create_connection((address, port), timeout=2).close()
    except ConnectionRefusedError:
        return True
    except TimeoutError:
        return False
    return True


def workstation_reaches_ceph(cluster: Lab) -> set[bool]:
    """Try the ports of a monitor, and the first of an OSD or manager, on each node."""
    with on_hub(cluster.name):
        return {passes_filter(cluster.address(n), port) for n in cluster.spec.numbers for port in (3300, 6789, 6800)}


def test_only_named_clients_reach_the_ports(cluster: Lab, run: CommandLine) -> None:
    assert workstation_reaches_ceph(cluster) == {False}
    run("ceph access allow 10.77.0.0/29 fd00::7 --yes")
    assert workstation_reaches_ceph(cluster) == {True}
    assert "failed" not in endpoint_outcomes(cluster).values()  # The workstation remembers that it got through.
    run("ceph access deny 10.77.0.0/29 --yes")
    assert workstation_reaches_ceph(cluster) == {False}
    assert "failed" not in endpoint_outcomes(cluster).values()
    assert run.data("ceph access list")["clients"] == ["fd00::7"]


def test_filter_outlasts_the_firewall_and_follows_a_storage_network(cluster: Lab, run: CommandLine) -> None:
    for verb in ("start", "restart", "reload", "stop"):
        cluster.sh(1, f"systemctl {verb} nftables && nft list table inet nascluster_ceph")
    assert workstation_reaches_ceph(cluster) == {False}
    cluster.exec(3, "nft", "flush", "ruleset")
    assert "ports on node3 are not restricted" in problem_titles(cluster)
    cluster.exec(2, "ip", "address", "add", "10.78.0.2/24", "dev", "eth0")
    run("cluster upgrade --yes")
    assert "10.78.0.2" in cluster.exec(3, "nft", "list", "ruleset").stdout
    cluster.exec(2, "ip", "address", "delete", "10.78.0.2/24", "dev", "eth0")
    assert "is outdated" in problem_titles(cluster)
    run("cluster upgrade --yes")


def test_update_closes_the_ports_of_an_earlier_release_and_keeps_its_client(
    cluster: Lab, run: CommandLine, tmp_path: Path
) -> None:
    for n in cluster.spec.numbers:
        cluster.sh(n, f"systemctl disable --now {UNIT} && nft flush ruleset && rm {RULES_FILE} {CRASH_KEYRING}")
    cluster.sh(1, f"runuser -u ceph -- sh -c {shlex.quote(CRASH)}")
    cluster.exec(1, "systemd-run", "--unit=other", "python3", "-m", "http.server", "--directory=/run/lock", "7000")
    keyring = tmp_path / "keyring"
    keyring.write_text(cluster.exec(1, "cat", ADMIN_KEYRING).stdout)
    client = ("ceph", "--conf=/dev/null", f"--mon-host={cluster.address(1)}", f"--keyring={keyring}")
    with subprocess.Popen(hub_command(cluster.paths, (*client, "--watch")), stdout=subprocess.PIPE) as watcher:
        try:
            titles = problem_titles(cluster)
            assert "are not restricted" in titles
            assert "are not reported" in titles
            assert wait_until(lambda: f"to Ceph: {HUB_ADDRESS}" in run("cluster upgrade --dry-run"), TIMEOUT, pause=2)
            run("cluster upgrade --yes")
        finally:
            watcher.kill()
    cluster.hub(*client, "fsid")
    assert wait_until(lambda: ceph.query(cluster.spec, "crash", "ls"), TIMEOUT, pause=2)
    assert [crash["entity_name"] for crash in ceph.query(cluster.spec, "crash", "ls")] == ["osd.0"]
    ceph.run_commands(cluster.spec, "crash archive-all")
    run(f"ceph access deny {HUB_ADDRESS} --yes")
    assert workstation_reaches_ceph(cluster) == {False}
    cluster.hub("timeout", "5", "bash", "-c", f": < /dev/tcp/{cluster.address(1)}/7000")
    assert "are not" not in problem_titles(cluster)


def test_repeated_commands_change_nothing(run: CommandLine) -> None:
    for command in ("add-service ceph", "ceph osd add node1:sdb", "ceph pool create vms", "ceph image delete vms/none"):
        assert run.data(f"{command} --yes --ensure")["changed"] is False
    run("ceph pool create vms --size 2 --yes --ensure", Exit.TAKEN)


def test_pools_and_images(cluster: Lab, run: CommandLine) -> None:
    assert "rbd create vms/base --size 8M" in run("ceph image create vms/base 8M --dry-run")
    assert rbd_json(cluster, "ls", "vms") == []
    for command in (
        "pool create archive --erasure 2+1 --pg-num 4",
        "pool set archive --max-bytes 1G",
        "image create vms/base 8M --data-pool archive",
        "snapshot create vms/base@first",
        "image resize vms/base 16M",
        "snapshot rollback vms/base@first --confirm base",
        "snapshot clone vms/base@first vms/clone",
        "image delete vms/clone",
    ):
        run(f"ceph {command} --yes")
    assert "vms/clone" in run("ceph image delete vms/base --permanently --yes --confirm base", Exit.FAILED)
    for command in (
        "trash restore vms/clone",
        "image flatten vms/clone",
        "image delete vms/base --permanently --confirm base",
        "pool delete archive --confirm archive",
    ):
        run(f"ceph {command} --yes")
    assert [(image["image"], image["size"]) for image in rbd_json(cluster, "ls", "-l", "vms")] == [("clone", 8 << 20)]
    assert "archive" not in ceph.query(cluster.spec, "osd", "pool", "ls")


def test_image_that_a_program_has_open_is_protected(cluster: Lab, run: CommandLine) -> None:
    cluster.exec(1, "rbd", "create", "vms/busy", "--size=8M")
    cluster.exec(2, "systemd-run", "--unit=client", "sh", "-c", "sleep 600 | rbd watch vms/busy")
    assert wait_until(lambda: rbd_json(cluster, "status", "vms/busy")["watchers"], TIMEOUT, pause=0.5)
    for command in ("image delete vms/busy", "image map vms/busy node1", "pool delete vms --confirm vms"):
        assert "vms/busy is in use on node2." in run(f"ceph {command} --yes", Exit.FAILED)


def test_daemons_return_after_a_power_cut(cluster: Lab, run: CommandLine) -> None:
    first_start = ceph.query(cluster.spec, "osd", "dump")["epoch"]
    cluster.exec(2, "chown", "root:root", "/dev/sdb")  # Unlike a real /dev, the lab's keeps its owners.
    cluster.poweroff(2)
    cluster.poweron(2)
    assert wait_until(
        lambda: any(osd["up_from"] > first_start for osd in ceph.query(cluster.spec, "osd", "dump")["osds"]),
        TIMEOUT,
        pause=3,
    )
    ceph.wait_until_clean(cluster.spec)
    assert cluster.exec(2, "systemctl", "is-active", "ceph-mgr@node2").stdout == "active\n"
    assert workstation_reaches_ceph(cluster) == {False}
