"""A new cluster takes snapshots, and can still be extended and rebuilt once it has some.

The nodes have no device-mapper. Their disks are plain, and the lab's stand-in for LVM passes them off as thin.
"""

import json
import sys

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, TIMEOUT, Workstation
from tests.lab.rebuilding import change, trust
from tests.lab.services.gluster import STAND_IN_LVM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "snap": True}
PROGRAM_WITH_THIN_DISKS = """from nasclustergui.cluster.setup.steps import snapshots
from nasclustergui.__main__ import main
snapshots.all_disks_are_thin = lambda facts: True
main()"""
INSTALL_LVM = 'cd /usr/sbin && printf %s "$0" | tee lvs lvcreate lvremove lvchange && chmod +x lv*'
RUN_SCHEDULE = "SNAPSHOT_WAIT=0 $(sed -n 's/^ExecStart=//p' /etc/systemd/system/nasclustergui-snapshot-*.service)"


def install_lvm(cluster: Lab, n: int) -> None:
    cluster.exec(n, "sh", "-c", INSTALL_LVM, STAND_IN_LVM.read_text().replace("@LAB@", cluster.spec.name))


def listed(workstation: Workstation, what: str) -> list[dict]:
    return json.loads(workstation.run("gluster", "snapshot", what, "--json").stdout)


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    workstation.describe(MANAGERS, services={"volume": "data"})
    for n in cluster.spec.numbers:
        install_lvm(cluster, n)
    setup = (sys.executable, "-c", PROGRAM_WITH_THIN_DISKS, "setup", str(workstation.file), "--yes")
    cluster.hub(*workstation.command(*setup), timeout=TIMEOUT)
    return workstation


def test_schedule_takes_an_active_snapshot(cluster: Lab, workstation: Workstation) -> None:
    (schedule,) = listed(workstation, "schedules")
    assert (schedule["keep"], schedule["same_on_all_nodes"], len(schedule["nodes"])) == (7, True, 3)
    cluster.sh(2, RUN_SCHEDULE, timeout=TIMEOUT)
    assert [snapshot["active"] for snapshot in listed(workstation, "list")] == [True]
    workstation.wait_until_healthy()
    assert workstation.setup("--yes")["changed"] is False


def test_machine_joins_a_pool_with_snapshots(workstation: Workstation) -> None:
    workstation.describe((*MANAGERS, "worker"), services={"volume": "data"})
    workstation.setup("--yes")
    workstation.wait_until_healthy()


def test_node_that_lost_its_disk_is_rebuilt_without_the_snapshots(cluster: Lab, workstation: Workstation) -> None:
    cluster.reinstall(3)
    cluster.swap_disk(3, "/dev/sdb")
    install_lvm(cluster, 3)
    rebuild = ("node", "rebuild", "nas3", trust(cluster, 3), "--disk=/dev/sdb")
    assert "delete them" in change(workstation, *rebuild, status=Exit.INVALID)["hint"]
    change(workstation, "gluster", "snapshot", "delete", "volume", "data", "--confirm=data")
    change(workstation, *rebuild)
    workstation.wait_until_healthy()
    assert cluster.sh(3, RUN_SCHEDULE, timeout=TIMEOUT).stdout.startswith("taken")
