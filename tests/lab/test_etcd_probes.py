"""etcd's probes and the connections between its followers, on the command line."""

import pytest

from tests.lab.client_faults import probe_results, status_problems
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "gluster": False, "disks": 0}


def test_levels(cluster: Lab) -> None:
    run = CommandLine(cluster)
    assert probe_results(cluster)["etcd/api"]["level"] == "access"
    run("probe setup --yes")
    endpoint = probe_results(cluster)["etcd/api"]
    assert (endpoint["level"], endpoint["clients_affected"]) == ("round-trip", False)
    assert status_problems(cluster) == {}
    run("node may-reboot node1")


def test_followers_that_cannot_reach_each_other(cluster: Lab) -> None:
    leader = next(
        node["name"] for node in CommandLine(cluster).data("status")["nodes"] if node["etcd_role"] == "leader"
    )
    first, second = (n for n in cluster.spec.numbers if f"node{n}" != leader)
    with cluster.partitioned(first, second):
        expected = [f"The etcd members node{first} and node{second} cannot reach each other"]
        assert wait_until(lambda: list(status_problems(cluster)) == expected, 60, pause=2)
