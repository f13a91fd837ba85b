"""`node may-reboot` and `status` on a real pool whose bricks hang, lose clients or would not be mounted at boot."""

import json
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=4, disks=1, etcd=False)
CLIENT = 4
TIMEOUT = 90.0
BRICK = "node{}:/bricks/d1/files"


def sh(lab: Lab, node: int, script: str) -> str:
    return lab.exec(node, "sh", "-c", script).stdout


def run_cli(lab: Lab, *words: str):
    return lab.hub(
        sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), *words, check=False, timeout=400
    )


def may_reboot(lab: Lab, node: int) -> tuple[str, str]:
    """Return the answer and the reasons against a reboot."""
    found = json.loads(run_cli(lab, "node", "may-reboot", f"node{node}", "--json").stdout)
    return found["answer"], json.dumps([each for each in found["reasons"] if each["answer"] != "go"])


def wait_for_go(lab: Lab, node: int = 2) -> None:
    assert wait_until(lambda: may_reboot(lab, node)[0] == "go", TIMEOUT, 2.0), may_reboot(lab, node)


def brick_process(lab: Lab, node: int) -> tuple[str, str]:
    """Return the PID and port of the node's brick process."""
    words = sh(lab, node, "ps -ww -C glusterfsd -o pid=,args=").split()
    return words[0], words[words.index("--brick-port") + 1]


def not_recovered(session: Session, node: str) -> list[str]:
    job = Job("test", unlisted=True)
    manager = session.require_manager(GLUSTER)
    return GLUSTER.pending_recovery(None, manager.read_for_planning(job), manager, session, node, job)


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    bricks = " ".join(BRICK.format(n) for n in (1, 2, 3))
    sh(cluster, 1, f"gluster --mode=script volume create files replica 3 {bricks}")
    sh(cluster, 1, "gluster volume set files network.ping-timeout 10 && gluster volume start files")
    sh(cluster, CLIENT, "mkdir -p /mnt/files && mount -t glusterfs node1:/files /mnt/files && touch /mnt/files/first")
    return cluster


@pytest.fixture
def fstab(lab: Lab) -> Iterator[None]:
    sh(lab, 2, "cp /etc/fstab /etc/fstab.kept")
    yield
    sh(lab, 2, "cp /etc/fstab.kept /etc/fstab; rm -f /etc/systemd/system/bricks-d1.mount; systemctl daemon-reload")


def test_healthy_pool_with_client_gets_go(lab: Lab) -> None:
    wait_for_go(lab)


def test_hanging_brick_gets_no_and_problem_until_restarted(lab: Lab) -> None:
    pid, _port = brick_process(lab, 3)
    sh(lab, 3, f"kill -STOP {pid}")
    try:
        answer, reasons = may_reboot(lab, 2)
        assert answer == "no"
        assert f"{BRICK.format(3)} is not responding" in reasons
        assert run_cli(lab, "status", "--check").returncode == 2
        assert f"{BRICK.format(3)} is hung" in run_cli(lab, "status", "--json").stdout
        restart = run_cli(lab, "gluster", "volume", "start", "files", "force", "--yes")
        assert restart.returncode == 0, restart.stdout + restart.stderr
        assert brick_process(lab, 3)[0] != pid
    finally:
        lab.exec(3, "kill", "-CONT", pid, check=False)
    wait_for_go(lab)


@pytest.mark.long
def test_brick_on_frozen_file_system_hangs(lab: Lab) -> None:
    sh(lab, 1, "gluster volume set files storage.health-check-interval 2")
    sh(lab, 3, "fsfreeze --freeze /bricks/d1")
    try:
        assert wait_until(lambda: f"{BRICK.format(3)} is not responding" in may_reboot(lab, 2)[1], TIMEOUT, 2.0), (
            may_reboot(lab, 2)
        )
    finally:
        sh(lab, 3, "fsfreeze --unfreeze /bricks/d1")
    sh(lab, 1, "gluster volume reset files storage.health-check-interval && gluster volume start files force")
    wait_for_go(lab)


def test_client_disconnected_from_brick_gets_no_and_problem(lab: Lab, session: Session) -> None:
    sh(lab, CLIENT, "ip route add unreachable 10.77.0.13/32")
    try:
        answer, reasons = may_reboot(lab, 2)  # Before either end has noticed.
        assert answer == "no"
        assert "Client node4 (/mnt/files) would lose access to files" in reasons
        assert BRICK.format(3) in reasons
        assert may_reboot(lab, 3)[0] == "go"

        def reported() -> bool:
            status = run_cli(lab, "status", "--check")
            return "client node4 (/mnt/files) is not connected to all bricks" in status.stdout + status.stderr

        assert wait_until(reported, TIMEOUT, 3.0)
        assert not_recovered(session, "node3") == [f"the connection of client node4 (/mnt/files) to {BRICK.format(3)}"]
    finally:
        sh(lab, CLIENT, "ip route del unreachable 10.77.0.13/32")
    assert wait_until(lambda: not not_recovered(session, "node3"), TIMEOUT, 2.0)
    wait_for_go(lab)


@pytest.mark.usefixtures("fstab")
@pytest.mark.parametrize(
    ("edit", "cause"),
    [
        ("/bricks/d", "neither in /etc/fstab"),
        pytest.param("s/defaults/noauto/", "noauto", marks=pytest.mark.long),
        pytest.param(
            "s|^[^ ]*|UUID=0000-1111|",
            "UUID=0000-1111, but something else is currently mounted",
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_brick_that_is_not_mounted_at_boot_is_a_no_with_a_remedy(
    lab: Lab, session: Session, edit: str, cause: str
) -> None:
    lab.exec(2, "sed", "-i", edit, "/etc/fstab")
    answer, reasons = may_reboot(lab, 2)
    assert answer == "no"
    assert f"Brick {BRICK.format(2)} would stay offline" in reasons
    assert cause in reasons
    run_remedy(session)
    assert may_reboot(lab, 2) == ("go", "[]")


@pytest.mark.long
@pytest.mark.usefixtures("fstab")
def test_a_mount_unit_counts_once_it_is_enabled(lab: Lab, session: Session) -> None:
    unit = "[Mount]\nWhat=/dev/disk/by-id/lab-disk1\nWhere=/bricks/d1\n[Install]\nWantedBy=multi-user.target\n"
    sh(lab, 2, f"printf '{unit}' > /etc/systemd/system/bricks-d1.mount; : > /etc/fstab; systemctl daemon-reload")
    answer, reasons = may_reboot(lab, 2)
    assert answer == "no"
    assert "bricks-d1.mount is not enabled" in reasons
    run_remedy(session)
    assert may_reboot(lab, 2) == ("go", "[]")
    sh(lab, 2, "systemctl disable bricks-d1.mount")


@pytest.mark.long
@pytest.mark.usefixtures("fstab")
def test_bind_mounts_and_the_root_file_system(lab: Lab, session: Session) -> None:
    sh(lab, 2, "mkdir -p /srv/bound '/bricks/d1/my dir' && mount --bind '/bricks/d1/my dir' /srv/bound")
    bricks = "node1:/srv/on-root node2:/srv/bound/brick node3:/srv/on-root"
    sh(lab, 1, f"gluster --mode=script volume create odd replica 3 {bricks} force && gluster volume start odd")
    try:
        wait_for_go(lab, 1)
        assert "/srv/bound is neither in /etc/fstab" in may_reboot(lab, 2)[1]
        run_remedy(session)
        assert "/bricks/d1/my\\040dir /srv/bound none bind" in sh(lab, 2, "cat /etc/fstab")
        assert may_reboot(lab, 2) == ("go", "[]")
        sh(lab, 2, "sed -i /lab-disk1/d /etc/fstab")
        assert f"{BRICK.format(2)}, node2:/srv/bound/brick would stay offline" in may_reboot(lab, 2)[1]
    finally:
        sh(lab, 1, "gluster --mode=script volume stop odd && gluster --mode=script volume delete odd")


@pytest.mark.long
def test_unhealed_entries_get_no_even_without_client_quorum(lab: Lab) -> None:
    sh(lab, CLIENT, "cd /mnt/files && touch a b c")
    sh(lab, 1, "gluster volume heal files disable && gluster volume set files cluster.quorum-type none")
    sh(lab, 1, f"kill -KILL {brick_process(lab, 1)[0]}")
    sh(lab, CLIENT, "cd /mnt/files && mv a renamed && rm b")
    sh(lab, 1, "gluster volume start files force")
    assert wait_until(lambda: "Enable the self-heal daemon" in may_reboot(lab, 2)[1], TIMEOUT, 2.0)
    assert may_reboot(lab, 2)[0] == "no"
    sh(lab, 1, "gluster volume heal files enable")
    wait_for_go(lab)


def run_remedy(session: Session) -> None:
    job = Job("test", unlisted=True)
    manager = session.require_manager(GLUSTER)
    effects = GLUSTER.check_reboot(manager.read_for_planning(job), manager, session, frozenset({"node2"}), job)
    (remedy,) = [effect.remedy_plan_factory for effect in effects if effect.remedy_plan_factory]
    session.executor.run(remedy(), job, typed_confirmation="node2")


@pytest.mark.long
def test_maintenance_waits_while_firewall_blocks_new_brick_port(lab: Lab) -> None:
    def boot_id(node: int) -> str:
        return sh(lab, node, "cat /proc/sys/kernel/random/boot_id")

    def client_is_missed() -> bool:
        return "is not connected to all bricks" in run_cli(lab, "status", "--json").stdout

    wait_for_go(lab)
    _pid, port = brick_process(lab, 2)
    before = boot_id(3)
    sh(lab, CLIENT, f"iptables -A OUTPUT -p tcp -d 10.77.0.12 -m multiport ! --dports 24007,{port} -j REJECT")
    with ThreadPoolExecutor(1) as threads:
        maintenance = threads.submit(run_cli, lab, "node", "maintain", "node2", "node3", "--reboot", "--yes")
        try:
            assert wait_until(lambda: maintenance.done() or client_is_missed(), TIMEOUT, 3.0)
            assert not wait_until(maintenance.done, 10.0, 1.0), maintenance.result()
            assert boot_id(3) == before
        finally:
            sh(lab, CLIENT, "iptables -F OUTPUT")
        done = maintenance.result()
    assert done.returncode == 0, done.stdout + done.stderr
    assert "the connection of client node4" in done.stdout + done.stderr
    assert boot_id(3) != before
    sh(lab, CLIENT, "touch /mnt/files/afterwards")
