"""Docker in the lab: the swarm runs the lab's images, survives a power cut, and leaves nothing behind."""

import json
import os

import pytest

from tests.lab.cleanup import leftovers
from tests.lab.cluster import Lab
from tests.lab.paths import CGROUP_ROOT
from tests.lab.procs import wait_until
from tests.lab.requirements import lab_name, require_lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
WEB = ("--replicas=2", "--publish=mode=host,target=80,published=8081", "--hostname={{.Node.Hostname}}", "web:1")


def running_tasks(lab: Lab, service: str) -> int:
    output = lab.exec(1, "docker", "service", "ps", "--format={{.CurrentState}}", service).stdout
    return sum(line.startswith("Running") for line in output.splitlines())


def fetch_page(lab: Lab, n: int) -> str:
    return lab.hub("curl", "-s", "-m", "1", f"{lab.address(n)}:8081", check=False).stdout


def test_swarm_survives_power_cut() -> None:
    require_lab()
    with Lab.up(nodes=2, name=lab_name("docker"), disks=0, etcd=False, peer=False, docker=2, swarm=True) as lab:
        info = json.loads(lab.exec(2, "docker", "info", "--format={{json .}}").stdout)
        assert (info["Driver"], info["ServerVersion"][:5]) == ("overlay2", "20.10")
        assert info["Swarm"]["ControlAvailable"]
        assert lab.ssh(1, "docker", "version", "--format={{.Client.Version}}").stdout.startswith("20.10")
        assert lab.exec(1, "runuser", "-u", "admin", "docker", "ps", check=False).returncode

        lab.exec(1, "docker", "service", "create", "--detach", "--name=web", *WEB)
        assert wait_until(lambda: running_tasks(lab, "web") == 2, 30, pause=0.1)
        assert wait_until(
            lambda: fetch_page(lab, 1) == "web 1 on node1\n" and fetch_page(lab, 2) == "web 1 on node2\n", 10, 0.1
        )
        container = lab.exec(2, "docker", "ps", "--quiet", "--no-trunc").stdout.strip()
        groups = [folder for folder, _, _ in os.walk(CGROUP_ROOT) if folder.endswith(container)]
        assert groups
        assert all(lab.paths.cgroup in group for group in groups)  # any others would be left on the host

        lab.poweroff(2)
        assert not fetch_page(lab, 2)
        lab.poweron(2)
        assert wait_until(lambda: fetch_page(lab, 2) == "web 1 on node2\n", 60, pause=0.2)
        paths = lab.paths
    assert not leftovers(paths)
