"""One short command-line scenario for each subsystem on Debian 13 nodes."""

import json
from typing import Any

import pytest

from tests.lab.cluster import Lab
from tests.lab.logins import cli
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"os": "debian13", "nodes": 3, "disks": 1, "disk_mb": 320, "balancers": 1, "docker": 1, "swarm": True}
WAIT_SECONDS = 120


def run(lab: Lab, line: str) -> str:
    """Run a nasclustergui command that must succeed, and return its output."""
    status, output, errors = cli(lab, lab.profile_path, *line.split())
    assert status == 0, f"{line}: {output}{errors}"
    return output


def run_json(lab: Lab, line: str) -> Any:
    return json.loads(run(lab, f"{line} --json"))


def replicas(lab: Lab, service: str) -> int:
    template = "--format={{.Spec.Mode.Replicated.Replicas}}"
    return int(lab.exec(1, "docker", "service", "inspect", template, service).stdout)


def test_nodes_run_debian_13_and_see_only_their_own_disks(cluster: Lab) -> None:
    assert cluster.exec(1, "cat", "/etc/debian_version").stdout.startswith("13.")
    assert cluster.exec(1, "lsblk", "--noheadings", "--output=MOUNTPOINT").stdout.splitlines() == ["/bricks/d1"]


def test_gluster_volume_is_created_and_replicates(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    run(cluster, f"gluster volume create data replica 3 {bricks} --yes")
    cluster.sh(1, "mount -t glusterfs node1:/data /mnt && echo hello > /mnt/file && umount /mnt")
    assert cluster.exec(3, "cat", "/bricks/d1/data/file").stdout == "hello\n"
    (volume,) = run_json(cluster, "status")["volumes"]
    assert [brick["online"] for brick in volume["bricks"]] == [True, True, True]


def test_etcd_stores_a_key_and_moves_its_leader(cluster: Lab) -> None:
    run(cluster, "etcd put /apps/colour green --yes")
    assert run(cluster, "etcd get /apps/colour") == "green"
    follower = "node2" if run_json(cluster, "status")["leader"] == "node1" else "node1"
    run(cluster, f"etcd move-leader {follower} --yes")
    assert run_json(cluster, "status")["leader"] == follower


def test_balancer_is_created_and_serves(cluster: Lab) -> None:
    run(cluster, f"balancer create dav --bind :8090 --server node2={cluster.address(2)}:8080 --yes")
    run(cluster, "balancer confirm --yes")
    assert cluster.exec(3, "curl", "--silent", f"{cluster.address(1)}:8090").stdout == "node2\n"


def test_docker_service_is_created_and_scaled(cluster: Lab) -> None:
    run(cluster, "docker service create web --image web:1 --update-monitor 1s --yes")
    run(cluster, "docker service scale web 2 --yes")
    assert {service["name"]: service["running"] for service in run_json(cluster, "docker service list")} == {"web": 2}
    assert "web 1 serves port 80" in run(cluster, "docker logs web")


def test_monitoring_is_set_up_and_scrapes_every_node(cluster: Lab) -> None:
    run(cluster, "monitoring setup node1 --yes")

    def all_scraped() -> bool:
        output = run(cluster, "monitoring query node_boot_time_seconds")
        return all(f"node{n}" in output for n in (1, 2, 3))

    assert wait_until(all_scraped, WAIT_SECONDS, pause=2)


def test_logs_are_read_and_collected(cluster: Lab) -> None:
    run(cluster, "logs collect node1 --yes")
    cluster.exec(2, "logger", "greetings-from-node2")
    collected = ("grep", "greetings-from-node2", "/var/log/nascluster/node2/journal.log")
    assert wait_until(lambda: cluster.exec(1, *collected, check=False).returncode == 0, WAIT_SECONDS, pause=0.5)
    assert "greetings-from-node2" in run(cluster, "node logs node2 --grep greetings")


def test_scaling_engine_raises_a_service_to_its_minimum(cluster: Lab) -> None:
    cluster.exec(1, "docker", "service", "create", "--detach", "--name=shop", "--limit-cpu=0.1", "web:1")
    run(cluster, "scaling engine install node1 --yes")
    run(cluster, "scaling set shop --minimum 2 --maximum 3 --mode scale --yes")
    assert wait_until(lambda: replicas(cluster, "shop") == 2, WAIT_SECONDS, pause=1), run(cluster, "scaling list")
