"""From bare Debian 13 machines to a share on a failover volume, without GlusterFS. The tests run in order."""

from functools import partial
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.machines.service_catalog import CEPH_TABLE
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.procs import wait_until
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SHARE, SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import smbclient
from tests.lab.test_packages import changed
from tests.lab.test_setup_services import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "disk_mb": ceph.OSD_MB, "rbd_stand_in": True}
FAILOVER_VOLUME = {"name": VOLUME, "address": ADDRESS, "keep_ceph_timeouts": True}
NEW_NODE = 4


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    return Workstation(cluster, tmp_path_factory.mktemp("workstation"))


def change(workstation: Workstation, *words: str) -> None:
    result = workstation.run(*words, "--yes")
    assert result.returncode == 0, result.stdout + result.stderr


def serves_report(lab: Lab) -> bool:
    return "written before" in smbclient(lab, ADDRESS, "get report -", seconds=15).stdout


def test_interrupted_setup_is_continued_and_serves_a_share(
    cluster: Lab, workstation: Workstation, tmp_path: Path
) -> None:
    cluster.sh(2, "apt-get update && apt-get install -y nftables", timeout=300)
    cluster.exec(2, "tee", "/etc/nftables.conf", text=ONLY_SSH)
    cluster.sh(2, "systemctl enable --now nftables")
    workstation.describe(MANAGERS, failover_volume={**FAILOVER_VOLUME, "size": "1TB"})
    assert "at most 8.0" in workstation.setup("--yes", status=Exit.INVALID)["error"]

    workstation.describe(MANAGERS, failover_volume=FAILOVER_VOLUME)
    with changed(cluster, "systemctl mask ctdb", "systemctl unmask ctdb"):
        assert "ctdb" in workstation.setup("--yes", status=Exit.FAILED)["error"]
    continued = workstation.setup("--yes")
    assert not [step["title"] for step in continued["steps"] if "OSD" in step["title"]]
    assert workstation.setup("--yes")["changed"] is False
    assert cluster.sh(1, "command -v glusterfs glusterd", check=False).stdout == ""

    password = tmp_path / "password"
    password.write_text(SMB_PASSWORD)
    change(workstation, "share", "user", "create", SMB_USER, f"--password-file={password}")
    change(workstation, "share", "create", SHARE, VOLUME)
    file = tmp_path / "report"
    file.write_text("written before")
    result = smbclient(cluster, ADDRESS, f"put {file} report")
    assert result.returncode == 0, result.stdout + result.stderr


def test_reading_the_sessions_adds_no_line_to_the_journal(cluster: Lab) -> None:
    cluster.exec(1, "smbstatus")
    journal = cluster.exec(1, "journalctl", "--unit=ctdb").stdout
    assert "Starting CTDBD" in journal
    assert journal.count("traverse") == 0


def test_added_machine_can_hold_the_volume(cluster: Lab, workstation: Workstation) -> None:
    workstation.describe((*MANAGERS, "worker"))
    assert "instead of GlusterFS" in workstation.setup("--yes", status=Exit.INVALID)["error"]

    workstation.describe((*MANAGERS, "worker"), failover_volume=FAILOVER_VOLUME)
    workstation.setup("--yes")
    ceph.wait_until_clean(cluster.spec)
    assert ceph.query(cluster.spec, "osd", "stat")["num_up_osds"] == NEW_NODE
    for n in cluster.spec.numbers:
        assert cluster.address(NEW_NODE) in cluster.exec(n, "nft", f"list table {CEPH_TABLE}").stdout
        assert "r|^/dev/rbd|" in cluster.exec(n, "lvmconfig", "devices/global_filter").stdout
    if cluster.exec(NEW_NODE, "mountpoint", f"/srv/failover/{VOLUME}", check=False).returncode:
        change(workstation, "failover-volume", "move", VOLUME, f"nas{NEW_NODE}")
    assert wait_until(partial(serves_report, cluster), 60, pause=2)


def wait_until_only_a_backup_is_missing(workstation: Workstation) -> None:
    expected = f"office: Warning. Failover volume {VOLUME} has no backup\n"

    def has_no_other_problem() -> bool:
        output = workstation.run("status").stdout
        return output.startswith(expected) and output.count("\n  - ") == 1

    assert wait_until(has_no_other_problem, 90, pause=2), workstation.run("status").stdout


def test_cluster_is_healthy_also_after_a_power_cut(cluster: Lab, workstation: Workstation) -> None:
    wait_until_only_a_backup_is_missing(workstation)
    for n in cluster.spec.numbers:
        cluster.poweroff(n)
    for n in cluster.spec.numbers:
        cluster.poweron(n)
    assert wait_until(partial(serves_report, cluster), 240, pause=3)
    wait_until_only_a_backup_is_missing(workstation)
