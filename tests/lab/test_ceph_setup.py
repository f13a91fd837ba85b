"""Set up Ceph 18 on Debian 13 nodes that already have its packages, and use it on the command line."""

from __future__ import annotations

from contextlib import closing

import pytest

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.console.exit_codes import Exit
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.ceph_window import TIMEOUT, rbd_json
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, problem_titles
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "ceph": 0, "ceph_installed": True, "os": "debian13", "blank_disks": 1, "disk_mb": ceph.OSD_MB}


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
