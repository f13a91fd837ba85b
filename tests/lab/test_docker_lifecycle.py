"""Joining, draining and removing a cluster node also updates the swarm and the scaling engine."""

from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.etcd_login import cli
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 4, "disks": 1, "disk_mb": 400, "docker": 4}  # the fourth is not an etcd member


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a copy of the profile that plans may change. All nodes have Docker; the fourth is not in the swarm."""
    docker(cluster, "swarm", "init", "--advertise-addr", cluster.address(1))
    token = docker(cluster, "swarm", "join-token", "--quiet", "manager")
    for n in (2, 3):
        docker(cluster, "swarm", "join", "--token", token, f"{cluster.address(1)}:2377", n=n)
    docker(cluster, "service", "create", "--name=web", "--replicas=4", "web:1")
    copy = tmp_path_factory.mktemp("profile") / "lab.toml"
    copy.write_text(cluster.profile_path.read_text())
    return copy


def docker(cluster: Lab, *words: str, n: int = 1) -> str:
    return cluster.exec(n, "docker", *words, timeout=120).stdout.strip()


def run_cli(cluster: Lab, profile: Path, *words: str, about: str = "node") -> str:
    """Run a command, assert that it succeeds, and return its output."""
    done = cli(cluster, profile, about, *words, "--yes", timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def availabilities(cluster: Lab) -> dict[str, str]:
    """Return the availability of each swarm node."""
    return dict(
        line.split() for line in docker(cluster, "node", "ls", "--format={{.Hostname}} {{.Availability}}").splitlines()
    )


def task_nodes(cluster: Lab) -> list[str]:
    """Return the nodes on which the service's tasks run."""
    listed = docker(
        cluster, "service", "ps", "--filter=desired-state=running", "--format={{.Node}} {{.CurrentState}}", "web"
    )
    return sorted(line.split()[0] for line in listed.splitlines() if "Running" in line)


def test_node_joins_drains_and_leaves(cluster: Lab, profile: Path) -> None:
    assert "node4" not in availabilities(cluster)
    run_cli(cluster, profile, "engine", "install", "node1", about="scaling")
    run_cli(cluster, profile, "join", "node4")
    assert availabilities(cluster)["node4"] == "Active"
    cluster.exec(4, "systemctl", "is-active", "nascluster-scaling")
    docker(cluster, "service", "update", "--force", "web")
    assert "node4" in task_nodes(cluster)

    run_cli(cluster, profile, "drain", "node4")
    assert availabilities(cluster)["node4"] == "Drain"
    assert wait_until(lambda: len(task_nodes(cluster)) == 4, 30, pause=0.5)
    assert "node4" not in task_nodes(cluster)
    run_cli(cluster, profile, "undrain", "node4")
    assert availabilities(cluster)["node4"] == "Active"

    run_cli(cluster, profile, "remove", "node4", "--confirm", "node4")
    assert sorted(availabilities(cluster)) == ["node1", "node2", "node3"]
    assert docker(cluster, "info", "--format={{.Swarm.LocalNodeState}}", n=4) == "inactive"
    assert "node4" not in profile.read_text()
    assert cluster.sh(4, "ls /usr/local/lib").stdout.split().count("nascluster-scaling") == 0
