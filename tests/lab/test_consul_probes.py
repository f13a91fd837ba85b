"""Faults that Consul's own health reports miss, compared with what its clients get."""

import json
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.remote.consul.token import TOKEN_VARIABLE
from tests.lab.client_faults import dropped_packets, dropped_port, probe_results, status_problems
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.docker_cli import CommandLine
from tests.lab.paths import HUB_ADDRESS, node_address
from tests.lab.procs import wait_until
from tests.lab.services.consul import DATA_DIRECTORY, api

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "consul": 3, "etcd": False, "gluster": False, "disks": 0, "memory_mb": 256}
WAIT_SECONDS = 120
DNS_RULES = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }'
# Prints the response code for consul.service.consul.
DNS_CLIENT = r"""
import socket
client = socket.socket(type=socket.SOCK_DGRAM)
client.settimeout(10)
client.sendto(b"id\0\0\0\1\0\0\0\0\0\0\6consul\7service\6consul\0\0\1\0\1", ("127.0.0.1", 8600))
print(client.recv(512)[3] % 16)
"""


@pytest.fixture
def run(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> CommandLine:
    monkeypatch.setenv(TOKEN_VARIABLE, MANAGEMENT_TOKEN)
    cluster.wait_healthy(WAIT_SECONDS)
    tolerant_of_load = {"LastContactThreshold": "30s", "MaxTrailingLogs": 250, "ServerStabilizationTime": "1s"}
    api(cluster.spec).put("/operator/autopilot/configuration", tolerant_of_load | {"CleanupDeadServers": False})
    assert wait_until(lambda: api(cluster.spec).get("/operator/autopilot/health"), WAIT_SECONDS, pause=1)
    return CommandLine(cluster)


def leader_and_followers(lab: Lab) -> list[int]:
    leader = api(lab.spec).leader()
    return sorted(lab.spec.numbers, key=lambda n: f"node{n}" != leader)


def consul_problems(lab: Lab, *severities: str) -> list[str]:
    return [title for title in status_problems(lab, *severities) if "Consul" in title]


def resolves(lab: Lab, n: int) -> bool:
    return lab.exec(n, "python3", "-c", DNS_CLIENT).stdout.strip() == "0"


def set_default_token(lab: Lab, token: str) -> None:
    for n in lab.spec.numbers:
        api(lab.spec, n).put("/agent/token/default", {"Token": token})


def test_dns_fails_once_its_token_is_deleted(cluster: Lab, run: CommandLine) -> None:
    assert not resolves(cluster, 1)
    assert probe_results(cluster)["consul/dns"]["result"] == "not-checked"
    token = api(cluster.spec).create_token(DNS_RULES)
    set_default_token(cluster, token)
    try:
        assert wait_until(lambda: all(resolves(cluster, n) for n in cluster.spec.numbers), WAIT_SECONDS)
        assert {endpoint["result"] for endpoint in probe_results(cluster).values()} <= {"ok", "slow"}
        (accessor,) = (
            item["AccessorID"] for item in api(cluster.spec).get("/acl/tokens") if "test-" in json.dumps(item)
        )
        api(cluster.spec).request("DELETE", f"/acl/token/{accessor}")
        assert wait_until(lambda: not any(resolves(cluster, n) for n in cluster.spec.numbers), WAIT_SECONDS)
        (title,) = consul_problems(cluster, "critical")
        assert title.startswith("Consul's DNS interface on node1")
    finally:
        set_default_token(cluster, "")
        run("probe --forget-reached")


@pytest.mark.long
def test_round_trip_stores_nothing(cluster: Lab, run: CommandLine) -> None:
    run("probe setup --yes")
    try:
        keys = api(cluster.spec).get("/kv/?recurse")
        assert probe_results(cluster)["consul/api"]["level"] == "round-trip"
        assert api(cluster.spec).get("/kv/?recurse") == keys
    finally:
        run("probe remove --yes")


@pytest.mark.long
def test_unchecked_instance_counts_only_if_its_port_is_open(cluster: Lab, run: CommandLine) -> None:
    check = {"TCP": "127.0.0.1:22", "Interval": "5s", "Status": "passing"}
    api(cluster.spec, 1).put("/agent/service/register", {"Name": "wiki", "Port": 22, "Check": check})
    api(cluster.spec, 2).put("/agent/service/register", {"Name": "wiki", "Port": 81})
    try:
        assert "Not checked" in run("consul service list wiki")
        assert "Only unchecked instances of wiki" in run("node may-reboot node1", Exit.FAILED)
        api(cluster.spec, 2).put("/agent/service/register", {"Name": "wiki", "Port": 22})
        run("node may-reboot node1")
    finally:
        for n in (1, 2):
            api(cluster.spec, n).put("/agent/service/deregister/wiki")


@pytest.mark.long
def test_instance_that_the_catalog_lacks(cluster: Lab, run: CommandLine) -> None:
    agent = api(cluster.spec, 2)
    agent.put("/agent/service/register", {"Name": "wiki"})
    try:
        assert wait_until(lambda: agent.get("/catalog/service/wiki"), WAIT_SECONDS)
        agent.put("/catalog/deregister", {"Node": "node2", "ServiceID": "wiki"})
        problems = consul_problems(cluster)
        if not agent.get("/catalog/service/wiki"):  # The agent repairs it within two minutes.
            assert "Consul's catalog lacks wiki on node2" in problems
    finally:
        agent.put("/agent/service/deregister/wiki")


@contextmanager
def raft_log_that_cannot_grow(lab: Lab, n: int) -> Iterator[None]:
    pid = lab.exec(n, "systemctl", "show", "--value", "--property=MainPID", "consul").stdout.strip()
    as_owner = ("setpriv", "--reuid=daemon", "--regid=daemon", "--clear-groups")
    lab.exec(n, *as_owner, "prlimit", f"--pid={pid}", "--fsize=1:")
    try:
        yield
    finally:
        lab.exec(n, *as_owner, "prlimit", f"--pid={pid}", "--fsize=unlimited:")


@pytest.mark.long
def test_follower_that_stores_nothing_forbids_a_reboot(cluster: Lab, run: CommandLine) -> None:
    _leader, stalled, other = leader_and_followers(cluster)
    api(cluster.spec, other).put("/kv/written-just-before", "x")  # Autopilot's indexes do not include it yet.
    with raft_log_that_cannot_grow(cluster, stalled):
        output = run(f"node may-reboot node{other}", Exit.FAILED)
    assert f"do not commit new writes: node{stalled}" in output


@pytest.mark.long
def test_follower_with_a_full_disk_forbids_a_reboot(cluster: Lab, run: CommandLine) -> None:
    _leader, full, other = leader_and_followers(cluster)
    cluster.exec(full, "dd", "if=/dev/zero", f"of={DATA_DIRECTORY}/filler", "bs=1M", check=False)
    try:
        cluster.exec(full, "truncate", "--size=-2M", f"{DATA_DIRECTORY}/filler")
        assert f"data directory is full on node{full}" in run(f"node may-reboot node{other}", Exit.FAILED)
    finally:
        cluster.exec(full, "rm", f"{DATA_DIRECTORY}/filler")


@pytest.mark.long
def test_blocked_port_of_the_leader_is_named(cluster: Lab, run: CommandLine) -> None:
    leader, *followers = leader_and_followers(cluster)
    with dropped_port(cluster, leader, 8300):
        assert api(cluster.spec, leader).put("/kv/written", "1")
        (title,) = consul_problems(cluster, "critical")
    assert all(f"node{n}" in title for n in followers)
    assert title.endswith(f"cannot reach Consul's leader node{leader} on port 8300")


@pytest.mark.long
def test_blocked_gossip_port_is_named(cluster: Lab, run: CommandLine) -> None:
    _leader, _other, cut_off = leader_and_followers(cluster)
    with dropped_port(cluster, cut_off, 8301), dropped_port(cluster, cut_off, 8301, "udp"):
        expected = f"cannot reach the Consul server node{cut_off} on port 8301"
        assert wait_until(lambda: any(expected in title for title in consul_problems(cluster)), WAIT_SECONDS, pause=2)


@pytest.mark.long
def test_lost_large_packets_are_named_as_the_cause_of_a_timeout(cluster: Lab, run: CommandLine) -> None:
    title = "Large packets are lost between node1, node2"
    with dropped_port(cluster, 3, 8600, "udp"):
        assert title not in status_problems(cluster)
        with dropped_packets(cluster, 2, "-s", node_address(1), "-m", "length", "--length", "1200:65535"):
            assert "1500 bytes" in status_problems(cluster)[title]["text"]


@pytest.mark.long
def test_agent_that_receives_no_large_replies_is_reported(cluster: Lab, run: CommandLine) -> None:
    _leader, _other, follower = leader_and_followers(cluster)
    with dropped_packets(
        cluster, follower, "-i", "eth0", "!", "-s", HUB_ADDRESS, "-m", "length", "--length", "1200:65535"
    ):
        assert any(title.startswith("Large packets are lost") for title in status_problems(cluster))
