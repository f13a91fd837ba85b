"""Each of the other services comes back from a cluster shutdown as it was."""

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from nasclustergui.cluster.power.tasks import power_tasks, task_command
from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.profiles import load_profile
from nasclustergui.subsystems.share.mounts import mount_point, mount_steps, mount_unit
from tests.lab import drbd_pair
from tests.lab.cluster import Lab
from tests.lab.power import power_cycle, run_app, start_cluster, switch_on, wait_until_off
from tests.lab.requirements import lab_name, require_lab, require_programs
from tests.lab.services.consul import CONSUL_PROGRAMS
from tests.lab.services.k3s import KUBERNETES

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
StartLab = Callable[..., Lab]


@pytest.fixture
def start_lab() -> Iterator[StartLab]:
    require_lab()
    with ExitStack() as labs:

        def start(**options: Any) -> Lab:
            defaults: dict[str, Any] = {"nodes": 3, "disks": 1, "gluster": False, "etcd": False, "shell": "/bin/sh"}
            return labs.enter_context(Lab.up(name=lab_name("power"), **defaults | options))

        yield start


def test_ceph_keeps_the_users_flags(start_lab: StartLab) -> None:
    lab = start_lab(ceph=3)

    def flags() -> set[str]:
        dump = json.loads(lab.exec(1, "ceph", "osd", "dump", "--format=json", timeout=180).stdout)
        return {"noout", "norebalance"} & set(dump["flags_set"])

    lab.sh(
        1, "ceph osd pool create data && echo kept | rados -p data put note - && ceph osd set norebalance", timeout=180
    )
    run_app(lab, "cluster", "shutdown", "--yes")
    wait_until_off(lab, 1, 2, 3)
    switch_on(lab, 2, 3)
    lab.poweron(1)
    assert flags() == {"noout", "norebalance"}
    start_cluster(lab)
    assert flags() == {"norebalance"}
    assert lab.exec(2, "rados", "-p", "data", "get", "note", "-").stdout == "kept\n"


def test_swarm_consul_balancers_and_monitoring(start_lab: StartLab) -> None:
    require_programs(CONSUL_PROGRAMS)
    lab = start_lab(docker=3, swarm=True, consul=3, consul_acl=False, balancers=2, prometheus=1)
    lab.exec(1, "docker", "service", "create", "--name=web", "--replicas=2", "web:1", timeout=120)
    lab.exec(2, "docker", "run", "--detach", "--name=single", "web:1")
    power_cycle(lab)
    assert "single" in lab.exec(2, "docker", "ps").stdout
    assert lab.exec(1, "consul", "operator", "raft", "list-peers").stdout.count("true") == 3


def test_k3s(start_lab: StartLab) -> None:
    require_programs(KUBERNETES)
    lab = start_lab(nodes=2, k3s=2)
    rollout = ("k3s", "kubectl", "rollout", "status", "deployment/web")
    lab.exec(1, "k3s", "kubectl", "create", "deployment", "web", "--image=web:1")
    lab.exec(1, *rollout, timeout=180)
    power_cycle(lab)
    lab.exec(1, *rollout, timeout=180)


def test_drbd_gets_its_primary_back(start_lab: StartLab) -> None:
    lab = start_lab(nodes=0, guests=2)
    drbd_pair.create_pair(lab)
    checksum = drbd_pair.write_file(lab, 1, "note")
    power_cycle(lab)
    assert drbd_pair.file_checksum(lab, 1, "note") == checksum
    drbd_pair.wait_for_status(lab, 2, drbd_pair.IN_SYNC)


def test_one_node_stays_off(start_lab: StartLab) -> None:
    lab = start_lab(gluster=True, etcd=True)
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    lab.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    assert "cluster shutdown" in run_app(lab, "node", "may-reboot", "node1", "node2", "node3", status=Exit.FAILED)
    run_app(lab, "node", "shutdown", "node3", "--yes")
    wait_until_off(lab, 3)
    assert "NO" in run_app(lab, "node", "shutdown", "node2", "--yes", status=Exit.INVALID)
    assert "--without node3" in run_app(lab, "cluster", "shutdown", "--yes", status=Exit.INVALID)
    run_app(lab, "cluster", "shutdown", "--yes", "--without=node3")
    wait_until_off(lab, 1, 2)
    switch_on(lab, 1, 2)
    start_cluster(lab, "--without=node3")


def test_start_reverts_an_interrupted_shutdown(start_lab: StartLab) -> None:
    lab = start_lab(nodes=1, gluster=True, etcd=True)
    lab.sh(1, "gluster --mode=script volume create data node1:/bricks/d1/data && gluster volume start data")
    (mount,) = mount_steps("data", ["node1"])
    lab.exec(1, *mount.command.argv, text=mount.command.stdin.decode())
    lab.exec(1, "systemctl", "start", mount_unit("data"))
    lab.exec(1, "tee", f"{mount_point('data')}/note", text="kept")
    assert "not mounted again" not in run_app(lab, "cluster", "shutdown", "--dry-run", "--json")
    for task in power_tasks(load_profile(lab.profile_path)):
        for _repetition in range(2):
            lab.exec(1, *task_command(task, "stop").argv)
        assert not lab.exec(1, *task_command(task, "list").argv).stdout
    remaining = run_app(lab, "cluster", "shutdown", "--dry-run")
    assert "Power off node1" in remaining
    assert "Stop GlusterFS" not in remaining
    start_cluster(lab)
    assert lab.exec(1, "cat", f"{mount_point('data')}/note").stdout == "kept"
