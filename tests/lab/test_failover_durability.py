"""What a client was told is done survives the holder of a failover volume, over SMB and NFS."""

import sys
from contextlib import ExitStack

import pytest

from tests.faults.failover.events import cut_off_and_fenced, without_power
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import (
    CEPH_LAB,
    create_volume_on_first_node,
    holder,
    set_ceph_timeouts,
    wait_until_recovered,
)
from tests.lab.office_worker import OfficeWorker
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB
WARNING = "A crash can lose closed files on failover volumes"


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    create_volume_on_first_node(cluster)
    set_ceph_timeouts(cluster, short=True)
    create_user(cluster, SMB_USER)
    run_app(cluster, "share", "create", "sales", VOLUME, "--recycle-bin", "--yes")
    run_app(cluster, "share", "create", "scratch", VOLUME, "--fast-writes", "--yes")
    run_app(cluster, "share", "create", "builds", VOLUME, f"--admin={SMB_USER}", "--yes")  # libnfs creates mode 600.
    add_backports(cluster, *cluster.spec.numbers)
    run_app(cluster, "share", "nfs", "setup", "--yes")
    location = (f"--volume={VOLUME}", "--directory=builds")
    run_app(cluster, "share", "nfs", "create", "builds", *location, "--rw=10.77.0.1", "--owner=everyone", "--yes")
    return cluster


def status(lab: Lab) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "status", check=False, timeout=300).stdout


def test_upgrade_makes_samba_flush(office: Lab) -> None:
    script = """rm -r /etc/systemd/system/smbd.service.d/nascluster-volumes.conf /var/cache/nascluster-volume
        systemctl daemon-reload && systemctl restart smbd"""
    office.sh(2, script, timeout=120)
    assert wait_until(lambda: WARNING in status(office), 120, pause=2)
    assert "Samba restarts on each node in turn" in run_app(office, "cluster", "upgrade", "--yes")
    assert wait_until(lambda: WARNING not in status(office), 120, pause=2)
    stack = office.sh(2, "grep -F '[stack]' /proc/$(cat /run/samba/smbd.pid)/maps").stdout
    assert stack.split()[1] == "rw-p"


def test_only_a_share_with_fast_writes_answers_while_the_device_hangs(office: Lab) -> None:
    wait_until_recovered(office)
    n = holder(office, VOLUME)

    def is_confirmed(share: str, name: str) -> bool:
        return smbclient(office, ADDRESS, f"put /etc/hostname {name}", share=share, seconds=8).returncode == 0

    def is_confirmed_over_nfs(name: str) -> bool:
        program = f"from tests.lab.nfs_client import NfsClient; NfsClient('{ADDRESS}', '/builds').mkdir('/{name}')"
        return office.hub("timeout", "8", sys.executable, "-c", program, check=False).returncode == 0

    assert wait_until(lambda: is_confirmed_over_nfs("before"), 120, pause=1)
    assert is_confirmed("sales", "before")
    assert is_confirmed("scratch", "before")
    office.sh(n, f"sync -f {MOUNT_POINT} && pkill -STOP -f '^[^ ]*stand-in-rbd-file'")
    try:
        assert is_confirmed("scratch", "meanwhile")
        assert not is_confirmed_over_nfs("meanwhile")
        assert not is_confirmed("sales", "meanwhile")
    finally:
        office.exec(n, "pkill", "-CONT", "-f", "^[^ ]*stand-in-rbd-file")


def test_fenced_holder_confirms_nothing(office: Lab) -> None:
    wait_until_recovered(office)
    with OfficeWorker(office, "sales", interval=0) as worker:
        worker.wait_for_writes(20)
        with cut_off_and_fenced(office, holder(office, VOLUME)):
            pass
        wait_until_recovered(office)
        worker.wait_for_writes()
    assert worker.lost_files() == []


def test_power_cut_loses_nothing_over_smb_or_nfs(office: Lab) -> None:
    wait_until_recovered(office)
    workers = [OfficeWorker(office, "sales", interval=0), OfficeWorker(office, "builds", interval=0, export="/builds")]
    with ExitStack() as power_cut:
        with ExitStack() as working:
            for worker in workers:
                working.enter_context(worker).wait_for_writes(40)
            power_cut.enter_context(without_power(office, holder(office, VOLUME)))
        assert [worker.lost_files() for worker in workers] == [[], []]
