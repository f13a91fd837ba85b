"""What a Linux kernel's NFS client experiences when nodes fail. The servers run Debian 13; the client is a guest."""

import os
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.guests.kernel_client import printed_nfs_command
from tests.lab.netns import on_hub
from tests.lab.nfs_client import churn_concurrently
from tests.lab.paths import SCRIPTS
from tests.lab.procs import wait_until
from tests.lab.roots import OS_VARIABLE, NodeOS
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, wait_for_ctdb
from tests.lab.smb_cluster import SETUP, floating_addresses_on, revive, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
SYSTEM = os.environ.get(OS_VARIABLE, NodeOS.DEBIAN13)
LAB = {"nodes": 3, "disks": 1, "etcd": False, "guests": 1, "shares_installed": True, "os": SYSTEM}
SERVERS = (1, 2, 3)
CLIENT = 4
ADDRESS = FLOATING_ADDRESSES[2]


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Iterator[Lab]:
    if SYSTEM == NodeOS.DEBIAN13:
        add_backports(cluster)
    run_app(cluster, *SETUP, "--yes")
    run_app(cluster, "share", "nfs", "setup", "--yes")
    settings = ("--volume=files", "--directory=work", "--rw=10.77.0.0/24", "--versions=3,4")
    run_app(cluster, "share", "nfs", "create", "work", *settings, "--accept-lost-updates", "--yes")
    command = printed_nfs_command(cluster, "work")
    assert ADDRESS in command
    cluster.sh(CLIENT, command, timeout=180)
    cluster.exec(CLIENT, "tee", "/root/holder.py", text=(SCRIPTS / "nfs_lock_holder.py").read_text())
    cluster.sh(CLIENT, "setsid python3 /root/holder.py /mnt >/root/writes 2>&1 </dev/null &")
    with on_hub(cluster.name):
        yield cluster


def holder(lab: Lab) -> int:
    return next(n for n in SERVERS if ADDRESS in floating_addresses_on(lab, n))


def wait_for_writes(lab: Lab) -> list[list[str]]:
    """Wait until the client has made further writes, and return all its results."""

    def results() -> list[list[str]]:
        return [line.split() for line in lab.exec(CLIENT, "cat", "/root/writes").stdout.splitlines()]

    wanted = len(results()) + 8
    assert wait_until(lambda: len(results()) >= wanted, 300, pause=3), results()[-8:]
    return results()


@contextmanager
def client_keeps_its_files_and_lock(lab: Lab) -> Iterator[None]:
    earlier = len(wait_for_writes(lab))
    survivor = holder(lab) % 3 + 1
    yield
    results = wait_for_writes(lab)[earlier:]
    print("Longest write in seconds:", max(float(seconds) for _name, _number, seconds, _result in results))
    assert {(name, result) for name, _number, _seconds, result in results} == {("open", "ok"), ("locked", "ok")}
    acknowledged = [str(number) for number in range(int(results[-1][1]))]
    for name in ("open", "locked"):
        lines = lab.exec(survivor, "cat", f"{MOUNT_POINT}/work/{name}").stdout.split()
        assert lines[: len(acknowledged)] == acknowledged
    try_lock = f"import fcntl; fcntl.lockf(open('{MOUNT_POINT}/work/locked', 'r+'), fcntl.LOCK_EX | fcntl.LOCK_NB)"
    assert "BlockingIOError" in lab.exec(survivor, "python3", "-c", try_lock, check=False).stderr


def test_concurrent_clients_read_their_data_and_crash_no_server(lab: Lab) -> None:
    churn_concurrently(FLOATING_ADDRESSES[:2], "/work", rounds=50)
    assert {lab.exec(n, "systemctl", "show", "-P", "NRestarts", "nfs-ganesha").stdout for n in SERVERS} == {"0\n"}


def test_planned_move(lab: Lab) -> None:
    n = holder(lab)
    with client_keeps_its_files_and_lock(lab):
        lab.exec(n, "ctdb", "disable")
        assert wait_until(lambda: not floating_addresses_on(lab, n), 60, pause=1)
        wait_for_writes(lab)
        lab.exec(n, "ctdb", "enable")


def test_silent_death(lab: Lab) -> None:
    n = holder(lab)
    try:
        with client_keeps_its_files_and_lock(lab):
            lab.unplug(n)
            lab.poweroff(n)
    finally:
        revive(lab, n)


def test_mount_survives_a_power_cut_of_all_nodes(lab: Lab) -> None:
    wait_for_writes(lab)
    for n in SERVERS:
        lab.poweroff(n)
    for n in SERVERS:
        lab.poweron(n, wait=False)
    results = wait_for_writes(lab)
    wait_for_ctdb(lab.spec)
    print("Last writes:", results[-2:])
    assert {result for name, _number, _seconds, result in results if name == "open"} == {"ok"}
