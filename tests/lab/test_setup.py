"""From bare Debian 13 machines to a healthy cluster, and through a power cut, a rebuild and a restore.

The tests run in order.
"""

from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.backups import reinstall_all, run_with_backup
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.rebuilding import VolumeClient, brick_checksums, change, trust
from tests.lab.test_packages import changed

pytestmark = pytest.mark.lab
CHECKS_OUTAGES = True
LAB = {"nodes": 4, "bare": True, "blank_disks": 1}
EDGE = 4
BRICK = "/bricks/sdb/data"


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    return Workstation(cluster, tmp_path_factory.mktemp("workstation"))


def test_new_cluster_serves_a_client_and_survives_a_power_cut(cluster: Lab, workstation: Workstation) -> None:
    workstation.describe((*MANAGERS, "edge"), services={"volume": "data"})
    planned = workstation.setup("--dry-run")
    assert not list(workstation.folder.rglob("office*"))

    hide_package = r"printf 'Package: etcd-server\nPin: version *\nPin-Priority: -1\n' > /etc/apt/preferences"
    with changed(cluster, hide_package, "rm /etc/apt/preferences"):
        refused = workstation.setup("--yes", status=Exit.FAILED)
    assert "nas1: The package etcd-server is not available" in refused["error"]
    assert refused["changed"] is False

    done = workstation.setup("--yes")
    assert [step["title"] for step in done["steps"]] == [step["title"] for step in planned["steps"]]
    workstation.wait_until_healthy()
    assert "by round trip" in workstation.run("probe").stdout
    assert "1 x 3 = 3" in cluster.sh(1, "gluster volume info data").stdout
    assert "Set up cluster office" in workstation.run("audit", "list").stdout
    mount = "mkdir -p /mnt/data && mount -t glusterfs nas2:/data /mnt/data"
    cluster.sh(EDGE, f"{mount} && echo before > /mnt/data/file && umount /mnt/data")

    for n in cluster.spec.numbers:
        cluster.poweroff(n)
    for n in cluster.spec.numbers:
        cluster.poweron(n)
    workstation.wait_until_healthy()
    cluster.sh(EDGE, f"{mount} && echo after >> /mnt/data/file && umount /mnt/data")
    for n in (1, 2, 3):
        assert cluster.sh(n, "uname -n; cat /bricks/sdb/data/file").stdout == f"nas{n}\nbefore\nafter\n"
    assert workstation.setup("--yes")["changed"] is False


def test_reinstalled_node_is_rebuilt(cluster: Lab, workstation: Workstation) -> None:
    client = VolumeClient(cluster, EDGE, "data")
    cluster.sh(EDGE, r"mkdir /root/data && printf 'before\nafter\n' > /root/data/file")
    client.write(server=2)
    cluster.reinstall(1)
    client.write(server=2)
    change(workstation, "node", "rebuild", "nas1", trust(cluster, 1))
    assert brick_checksums(cluster, 1, BRICK) == brick_checksums(cluster, 2, BRICK)
    client.verify(server=1)
    workstation.wait_until_healthy()


def test_lost_workstation_and_systems_are_restored(cluster: Lab, workstation: Workstation, tmp_path: Path) -> None:
    file = tmp_path / "office.nasbackup"
    files = brick_checksums(cluster, 2, BRICK)
    run_with_backup(workstation, "backup", file)
    trust_options = reinstall_all(cluster)

    laptop = Workstation(cluster, tmp_path / "laptop")
    run_with_backup(laptop, "restore", file)
    run_with_backup(laptop, "restore", file, "--nodes", *trust_options)
    cluster.sh(EDGE, "mount -t glusterfs nas1:/data /mnt")
    assert "./file" in files
    assert brick_checksums(cluster, EDGE, "/mnt") == files
    laptop.wait_until_healthy()
