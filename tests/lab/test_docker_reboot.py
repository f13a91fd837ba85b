"""The reboot check gives GO only if every task, container and manager would come back."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.paths import audit_file
from tests.lab.client_faults import dropped_packets
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, wait_for_tasks
from tests.lab.logins import cli
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 0, "etcd": False, "docker": 3, "swarm": True}


@pytest.fixture
def nas(cluster: Lab) -> Iterator[CommandLine]:
    yield CommandLine(cluster)
    cluster.sh(1, "docker service ls -q | xargs -r docker service rm", check=False)


def create_on_node2(lab: Lab, **services: str) -> None:
    """Create unconstrained services whose only task runs on node2."""
    lab.sh(1, "for node in node1 node3; do docker node update --availability pause $node; done")
    for name, options in services.items():
        lab.sh(2, f"docker service create --detach --name {name} {options}")
    for name in services:
        wait_for_tasks(lab, name)
    lab.sh(1, "for node in node1 node3; do docker node update --availability active $node; done")


def expect_no_go(lab: Lab, node: str) -> str:
    status, output, errors = cli(lab, lab.profile_path, "node", "may-reboot", node)
    assert (status, output[:2]) == (Exit.FAILED, "NO"), output + errors
    return output


@pytest.mark.long
def test_no_go_if_the_other_managers_cannot_reach_each_other(cluster: Lab, nas: CommandLine) -> None:
    assert nas("node may-reboot node1").startswith("GO")
    with dropped_packets(cluster, 2, "-s", cluster.address(3), "-p", "tcp", "--syn", "--dport", "2377"):
        assert "The remaining Swarm managers cannot reach each other" in expect_no_go(cluster, "node1")


def test_no_go_for_workloads_that_would_not_return(cluster: Lab, nas: CommandLine) -> None:
    create_on_node2(cluster, portable="web:1")
    cluster.sh(2, "docker run -d --name steady --restart unless-stopped web:1")
    assert nas("node may-reboot node2").startswith("GO")

    cluster.sh(
        2, "docker tag web:1 homemade:7; docker run -d --name manual web:1; docker run -d --rm --name brief web:1"
    )
    for node in (1, 2, 3):
        cluster.sh(node, "mkdir -p /srv/uploads")
    cluster.sh(2, "mkdir -p /srv/photos")
    create_on_node2(
        cluster,
        single="--restart-condition none web:1",
        unpushed="--no-resolve-image homemade:7",
        photos="--mount type=bind,source=/srv/photos,target=/photos web:1",
        uploads="--mount type=bind,source=/srv/uploads,target=/uploads web:1",
    )
    answer = expect_no_go(cluster, "node2")
    assert "A task of single would not be replaced" in answer
    assert "Service unpushed cannot start on another node" in answer
    assert "The service mounts /srv/photos, which is missing on the other nodes." in answer
    assert "It is unknown whether uploads finds its data on another node" in answer
    assert "Container manual on node2 would not restart after the reboot" in answer
    assert "Container brief on node2 would not restart after the reboot" in answer
    assert "steady on node2" not in answer
    assert "portable cannot" not in answer
    assert nas("node may-reboot node3").startswith("GO")
    cluster.sh(2, "docker rm -f manual brief")


@pytest.mark.long
def test_maintenance_ends_when_services_and_containers_run_again(cluster: Lab, nas: CommandLine) -> None:
    cluster.sh(2, "docker rm -f steady; docker run -d --name steady --restart unless-stopped web:1")
    create_on_node2(cluster, moving="web:1")
    cluster.sh(1, "docker service create --detach --name agent --mode global web:1")
    wait_for_tasks(cluster, "agent", 3)
    nas("node maintain node2 --reboot --yes")
    assert {each["name"]: each["running"] for each in nas.data("docker service list")}["moving"] == 1
    assert cluster.sh(2, "docker inspect --format {{.State.Status}} steady").stdout == "running\n"


@pytest.mark.long
def test_autolock_blocks_go_and_forced_cluster_and_can_be_unlocked(
    cluster: Lab, nas: CommandLine, tmp_path: Path
) -> None:
    def local_state(node: int) -> str:
        return cluster.sh(node, "docker info --format {{.Swarm.LocalNodeState}}", check=False).stdout.strip()

    def has_quorum() -> bool:
        return cli(cluster, cluster.profile_path, "docker", "swarm", "rotate-tokens", "--dry-run")[0] == Exit.OK

    cluster.sh(1, "docker swarm update --autolock=true")
    key = cluster.sh(1, "docker swarm unlock-key -q").stdout.strip()
    assert "Swarm manager node3 would be locked after the reboot" in expect_no_go(cluster, "node3")

    cluster.poweroff(2)
    cluster.poweroff(3)
    assert wait_until(lambda: cluster.sh(1, "docker node ls", check=False).returncode, 120, pause=1)
    assert "uses autolock" in nas("docker swarm force-new-cluster node1 --yes --confirm node1", Exit.INVALID)
    assert local_state(1) == "active"

    cluster.poweron(2)
    cluster.poweron(3)
    assert wait_until(lambda: local_state(2) == local_state(3) == "locked", 120, pause=1)
    key_file = tmp_path / "key"
    key_file.write_text("SWMKEY-1-" + "A" * 43)
    assert "not the manager's unlock key" in nas(f"docker swarm unlock --key-file {key_file} --yes", Exit.FAILED)
    key_file.write_text(key)
    assert key not in nas(f"docker swarm unlock --key-file {key_file} --yes --json")
    assert key not in audit_file().read_text()
    assert wait_until(has_quorum, 120, pause=1)

    for node in (1, 2, 3):
        cluster.poweroff(node)
    for node in (1, 2, 3):
        cluster.poweron(node)
    assert wait_until(lambda: all(local_state(node) == "locked" for node in (1, 2, 3)), 120, pause=1)
    nas(f"docker swarm unlock --key-file {key_file} --yes")  # the first manager to be unlocked finds no leader
    assert wait_until(has_quorum, 120, pause=1)


@pytest.mark.long
def test_remedies_lead_to_go(cluster: Lab, nas: CommandLine) -> None:
    assert wait_until(lambda: cluster.sh(1, "docker node ls", check=False).stdout.count("Ready") == 3, 120, pause=1)
    cluster.sh(1, "docker swarm update --autolock=true")
    cluster.sh(2, "docker run -d --name forgotten web:1")
    create_on_node2(cluster, fragile="--restart-condition none --update-monitor 1s web:1")
    expect_no_go(cluster, "node2")
    nas("node prepare-reboot node2 --yes")
    assert nas("node may-reboot node2").startswith("GO")
