"""Faults that leave every brick process running. A mounted client is the judge of what `status` must say."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

import pytest

from nasclustergui.core.command import Result
from nasclustergui.machines.details import parse, scripts
from tests.lab.cluster import Lab
from tests.lab.monitored_app import MonitoredApp
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 2, "etcd": False}
NODES = (1, 2, 3)
TIMEOUT = 90
REPLICA = "replica 3 " + " ".join(f"node{n}:/bricks/d1/NAME" for n in NODES)
TWO_DISPERSE_SETS = "disperse 3 " + " ".join(f"node{n}:/bricks/d{disk}/NAME" for disk in (1, 2) for n in NODES)
FILL_TO_RESERVE = "fallocate -l $(($(df --output=avail -B1 /bricks/d1 | tail -1) - 4000000)) /bricks/d1/fill"
USE_ALL_INODES = "xfs_growfs -m 1 /bricks/d1; mkdir /bricks/d1/fill; cd /bricks/d1/fill; seq 30000 | xargs touch"


def gluster(lab: Lab, *lines: str) -> None:
    for line in lines:
        command = f"gluster --mode=script volume {line}"
        lab.sh(1, f"{command} || {{ sleep 2; {command}; }}")  # the lock may be busy


@contextmanager
def mounted_volume(lab: Lab, name: str, layout: str = REPLICA) -> Iterator[None]:
    create = f"create {name} {layout.replace('NAME', name)}"
    # Without health checks, no brick stops by itself.
    options = "performance.write-behind off storage.health-check-interval 0"
    gluster(lab, create, f"set {name} {options}", f"start {name}")
    lab.sh(1, f"mount -t glusterfs node1:/{name} /mnt")
    try:
        yield
    finally:
        lab.sh(1, "umount -l /mnt")
        gluster(lab, f"stop {name} force", f"delete {name}")


def can_write(lab: Lab, directory: str = "") -> bool:
    script = f'dd if=/dev/zero of="/mnt{directory}/$(date +%s%N)" bs=100k count=5 conv=fsync'
    return lab.sh(1, script, check=False).returncode == 0


def write_until_refused(lab: Lab, directory: str = "") -> None:
    assert wait_until(lambda: not can_write(lab, directory), TIMEOUT, pause=0.1)


def wait_for_problems(lab: Lab, *keys: str) -> list[dict[str, Any]]:
    """Run `status` until the problems of the volumes and disks are exactly these, and return them."""
    problems: list[dict[str, Any]] = []

    def has_them() -> bool:
        output = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "status", "--json", check=False).stdout
        unrelated = ("/heal", "/memory", "/no-comparison")  # These nodes have none of the application's programs.
        problems[:] = [item for item in json.loads(output)["problems"] if not item["key"].endswith(unrelated)]
        return sorted(item["key"] for item in problems) == sorted(keys)

    assert wait_until(has_them, TIMEOUT, pause=1), problems
    return problems


@pytest.mark.parametrize(
    ("name", "layout"),
    [("replica", REPLICA), pytest.param("ec", TWO_DISPERSE_SETS, marks=pytest.mark.long)],
    ids=["replica", "disperse"],
)
def test_reached_quotas(cluster: Lab, name: str, layout: str) -> None:
    with mounted_volume(cluster, name, layout):
        cluster.sh(1, "mkdir -p '/mnt/home/an na' /mnt/few")
        gluster(cluster, f"set {name} cluster.use-anonymous-inode no")
        settings = ("enable", "soft-timeout 0", "hard-timeout 0")
        limits = ("limit-usage / 6MB", "limit-usage '/home/an na' 2MB", "limit-objects /few 3")
        gluster(cluster, *(f"quota {name} {words}" for words in (*settings, *limits)))
        write_until_refused(cluster, "/home/an na")
        write_until_refused(cluster, "/few")
        assert can_write(cluster)
        write_until_refused(cluster)
        directories = (f"gluster/{name}/quota/few", f"gluster/{name}/quota/home/an na")
        worst, *_others = wait_for_problems(cluster, f"gluster/{name}/writes/quota", *directories)
        assert worst["title"] == f"Volume {name} has reached its quota: clients cannot write"


@pytest.mark.long
def test_stopped_quota_daemon(cluster: Lab) -> None:
    with mounted_volume(cluster, "limited"):
        enable_quotas_by_hand(cluster, "limited")
        gluster(cluster, "quota limited limit-usage / 1GB")
        wait_for_problems(cluster)
        cluster.sh(2, "kill -9 $(cat /var/run/gluster/quotad/quotad.pid)")
        (problem,) = wait_for_problems(cluster, "gluster/limited/writes/quotad")
        assert problem["title"].endswith("not running on node2")


def enable_quotas_by_hand(lab: Lab, name: str) -> None:
    gluster(lab, f"set {name} cluster.use-anonymous-inode no", f"quota {name} enable")


@contextmanager
def slow_quota_daemon(lab: Lab, name: str, operation: str) -> Iterator[None]:
    """On node2, the old daemon still has the socket when glusterd starts the next, as can happen on a busy node."""
    gluster(lab, f"quota {name} limit-usage / 1GB")
    wait_for_problems(lab)
    old_daemon = lab.sh(2, "cat /var/run/gluster/quotad/quotad.pid").stdout.strip()
    lab.sh(2, ": >/var/log/glusterfs/quotad.log")
    # Its other socket, for glusterd, is already free in that race.
    hold = f"kill -STOP {old_daemon}; grep -z [.]socket$ /proc/{old_daemon}/cmdline | xargs -0 rm; rm $0"
    hook = f"/var/lib/glusterd/hooks/1/{operation}/pre/S00hold.sh"
    lab.sh(2, f"printf '%s\\n' '#!/bin/sh' '{hold}' >{hook} && chmod +x {hook}")

    def end_old_daemon() -> None:
        has_given_up = "grep -q 'quotad: creation of listener failed' /var/log/glusterfs/quotad.log"
        assert wait_until(lambda: not lab.sh(2, has_given_up, check=False).returncode, 3 * TIMEOUT, pause=1)
        lab.sh(2, f"kill -KILL {old_daemon}")

    with ThreadPoolExecutor() as executor:
        ended = executor.submit(end_old_daemon)
        yield
        ended.result()


@pytest.mark.long
def test_expansion_repairs_a_quota_daemon_without_its_socket(cluster: Lab) -> None:
    with mounted_volume(cluster, "grown"):
        enable_quotas_by_hand(cluster, "grown")
        with slow_quota_daemon(cluster, "grown", "add-brick"):
            bricks = [f"node{n}:/bricks/d2/grown" for n in NODES]
            run_app(cluster, "gluster", "volume", "add-brick", "grown", *bricks, "--yes")
        cluster.sh(1, "for n in $(seq 9); do echo $n >/mnt/file$n; done; sync /mnt/file*")
        for node in NODES:
            assert sorted(cluster.sh(node, "cat /bricks/d?/grown/file?").stdout.split()) == list("123456789")


@pytest.mark.long
def test_quota_daemon_without_its_socket(cluster: Lab) -> None:
    with mounted_volume(cluster, "deaf"):
        enable_quotas_by_hand(cluster, "deaf")
        with slow_quota_daemon(cluster, "deaf", "start"):
            gluster(cluster, "start deaf force")
        wait_for_problems(cluster, "gluster/deaf/writes/quotad")
        assert "gluster/quotad" in cluster.sh(2, "ps -ww -C glusterfs -o args=").stdout
        run_app(cluster, "gluster", "volume", "start", "deaf", "force", "--yes")
        wait_for_problems(cluster)
        cluster.sh(1, "echo text >/mnt/file && sync /mnt/file")
        assert [cluster.sh(n, "cat /bricks/d1/deaf/file").stdout for n in NODES] == ["text\n"] * 3


@pytest.mark.long
def test_node_restarts_a_quota_daemon_without_its_socket(cluster: Lab) -> None:
    def daemons() -> list[str]:
        return cluster.sh(2, "pgrep -f '^[^ ]*glusterfs .* gluster/quotad '", check=False).stdout.split()

    with mounted_volume(cluster, "watched"):
        run_app(cluster, "gluster", "volume", "quota", "watched", "enable", "--yes")
        with slow_quota_daemon(cluster, "watched", "start"):
            gluster(cluster, "start watched force")

        read_log = "journalctl -u nascluster-verify-watch"
        assert wait_until(lambda: "and was restarted" in cluster.sh(2, read_log).stdout, TIMEOUT, pause=2)
        cluster.sh(2, "systemctl restart nascluster-verify-watch")
        wait_for_problems(cluster)
        cluster.sh(1, "echo text >/mnt/file && sync /mnt/file")
        assert [cluster.sh(n, "cat /bricks/d1/watched/file").stdout for n in NODES] == ["text\n"] * 3
        (restarted,) = daemons()
        assert cluster.sh(2, f"ps -o nice= -p {restarted}").stdout.strip() == "0"
        gluster(cluster, "quota watched disable")
        assert wait_until(lambda: not daemons(), TIMEOUT, pause=1), "glusterd no longer controls the daemon"
    for node in NODES:
        run_app(cluster, "node", "program", "uninstall", f"node{node}", "verify", "--yes")


@pytest.mark.parametrize(
    ("name", "fault", "title"),
    [
        ("space", FILL_TO_RESERVE, "Volume space is full: clients cannot write"),
        pytest.param(
            "inodes",
            USE_ALL_INODES,
            "Volume inodes has no inodes left: clients cannot create files",
            marks=pytest.mark.long,
        ),
    ],
    ids=["space", "inodes"],
)
def test_full_volume_is_one_problem(cluster: Lab, name: str, fault: str, title: str) -> None:
    with mounted_volume(cluster, name):
        try:
            for node in NODES:
                cluster.sh(node, fault, check=False)
            write_until_refused(cluster)
            (problem,) = wait_for_problems(cluster, f"gluster/{name}/writes/space")
            assert (problem["severity"], problem["title"]) == ("critical", title)
        finally:
            for node in NODES:
                cluster.sh(node, "rm -r /bricks/d1/fill; xfs_growfs -m 25 /bricks/d1", check=False)


@pytest.mark.long
def test_failed_disks_show_before_glusterfs_notices(cluster: Lab) -> None:
    """Runs last, since it leaves a disk dead."""
    with mounted_volume(cluster, "disk"), MonitoredApp.on(cluster) as app:

        def titles_with_button() -> str:
            problems = (problem for problem in app.controller.problems if problem.action)
            return " ".join(problem.title for problem in problems if problem.action.id == "gluster.failed-disk")

        faults = (
            ("mount -o remount,ro,bind /bricks/d1", "read-only disk on node2", "mount -o remount,rw,bind /bricks/d1"),
            (
                "mount --bind /bricks/d1 /mnt && umount -l /bricks/d1",
                "disk not mounted on node2",
                "mount --bind /mnt /bricks/d1",
            ),
        )
        for fault, cause, repair in faults:
            cluster.sh(2, fault)
            app.wait(lambda cause=cause: cause in titles_with_button(), cause, TIMEOUT)
            cluster.sh(2, repair)
            app.wait(lambda: not titles_with_button(), "the recovery", TIMEOUT)

        cluster.sh(2, "xfs_io -x -c shutdown /bricks/d1")
        app.wait(lambda: "failed disk on node2" in titles_with_button(), "the dead disk", TIMEOUT)
        disk_key, set_key = "nodes/node2/data-disk//bricks/d1", "gluster/disk/set/1"
        titles = {problem["key"]: problem["title"] for problem in wait_for_problems(cluster, disk_key, set_key)}
        assert titles[disk_key].endswith("in node2 has failed")
        assert titles[set_key] == "Volume disk: 2 of 3 replicas online (failed disk on node2)"
        facts = parse.parse_facts("node2", Result(0, cluster.exec(2, *scripts.FACTS.argv).stdout))
        failed = {item.mount for item in facts.filesystems or () if item.has_io_errors}
        assert failed
        assert failed <= {"/bricks/d1", "/mnt"}
