"""Services that run but are not checked: their effect on the verdict and the reboot check, and their dismissal."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cli.check import PluginStatus, plugin_result
from nasclustergui.cli.status import status_data
from nasclustergui.cluster.discovery.findings import discovery_effects
from nasclustergui.cluster.discovery.plans import plan_dismiss_warnings, plan_restore_warnings
from nasclustergui.cluster.verdict import HealthVerdict, compute_verdict, find_problems
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import Harm
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.model import NodesState
from nasclustergui.recording.answers import dump_masked
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session import shared_settings
from nasclustergui.session.discovery import DiscoveryState
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.docker.model import Container, DockerEngine, DockerState
from nasclustergui.subsystems.docker.model import SwarmNode as SwarmMember
from nasclustergui.subsystems.etcd.model import Member
from tests.recorded import pools
from tests.recorded.discovery_problems import CEPH, ETCD, dismissed, running, without_etcd
from tests.recorded.states import having
from tests.support import cluster_scenes

HAPROXY = Daemon("haproxy", "haproxy", unit="haproxy.service")
KEEPALIVED = Daemon("keepalived", "keepalived", unit="keepalived.service")
DOCKERD = Daemon("docker", "dockerd", unit="docker.service")
BRICK = Daemon("gluster", "glusterfsd", unit="glusterd.service")
JOB = Job("test", unlisted=True)


@pytest.fixture
def healthy() -> ClusterState:
    return cluster_scenes.healthy()


def verdict_of(state: ClusterState) -> HealthVerdict:
    return compute_verdict(state, find_problems(state))


def harms(state: ClusterState, node: str) -> list[Harm]:
    return [effect.harm for effect in discovery_effects(state, [node])]


def keys(state: ClusterState) -> list[str]:
    return [gap.key for gap in state.coverage_gaps]


def with_members(state: ClusterState, *members: Member) -> ClusterState:
    return having(state, etcd=replace(state.states_by_subsystem["etcd"], members=members))


def offline(state: ClusterState, name: str) -> ClusterState:
    nodes = tuple(
        replace(node, connection_state=LinkState.LOST) if node.name == name else node for node in state.nodes.nodes
    )
    return replace(state, nodes=NodesState(nodes, state.nodes.read_at))


def test_a_fully_checked_cluster_is_healthy(healthy: ClusterState) -> None:
    prometheus = Daemon("prometheus", "prometheus")
    state = running(healthy, node1=(ETCD, BRICK, prometheus), node2=(ETCD,), node3=(ETCD,))
    assert verdict_of(state).severity is Severity.OK
    assert harms(state, "node1") == []


def test_etcd_missing_from_the_profile_is_a_gap(healthy: ClusterState) -> None:
    state = running(without_etcd(healthy), node1=(ETCD,), node3=(ETCD,))
    found = verdict_of(state)
    assert (found.label, found.title) == ("Unknown", "etcd is running on node1, node3 but is not checked")
    assert plugin_result(state)[0] is PluginStatus.UNKNOWN
    assert (harms(state, "node1"), harms(state, "node4")) == ([Harm.UNKNOWN], [])
    assert [each["key"] for each in status_data(state)["unchecked"]] == ["etcd/node1", "etcd/node3"]


def test_etcd_of_another_cluster_is_a_gap(healthy: ClusterState) -> None:
    assert keys(running(healthy, node4=(ETCD,))) == ["etcd/node4"]
    assert keys(running(healthy, node1=(ETCD, replace(ETCD, in_container=True)))) == ["etcd/node1"]


def test_another_etcd_does_not_stand_in_for_a_member_that_is_down(healthy: ClusterState) -> None:
    down = Member(1, "node1", "node1", peer_urls=("https://10.20.0.11:2380",))
    state = with_members(healthy, down)
    assert keys(running(state, node1=NodeDaemons((ETCD,), listening_ports=(12380,)))) == ["etcd/node1"]
    assert keys(running(state, node1=NodeDaemons((ETCD,), listening_ports=(2380,)))) == []


def test_a_member_is_recognised_by_another_address_of_its_node(healthy: ClusterState) -> None:
    state = with_members(healthy, Member(1, "infra0", peer_urls=("https://192.168.7.1:2380",), healthy=True))
    assert keys(running(state, node1=NodeDaemons((ETCD,), addresses=("192.168.7.1",)))) == []
    assert keys(running(state)) == ["etcd-member/infra0"]


def test_an_unreadable_subsystem_is_its_own_problem(healthy: ClusterState) -> None:
    assert keys(running(replace(healthy, read_errors={"etcd": StoreError("connection timeout")}), node1=(ETCD,))) == []


def test_unchecked_load_balancer_daemons_are_gaps(healthy: ClusterState) -> None:
    named = replace(healthy, profile=replace(healthy.profile, balancers=("node1",)))
    state = running(named, node1=(HAPROXY, KEEPALIVED), node2=(HAPROXY, KEEPALIVED), node3=(KEEPALIVED,))
    fixable = {gap.key: gap.profile_can_fix for gap in state.coverage_gaps}
    assert fixable == {"haproxy/node2": True, "keepalived/node2": True, "keepalived/node3": False}
    second = replace(HAPROXY, unit="haproxy-db.service")
    assert keys(running(named, node1=(HAPROXY, second))) == ["haproxy/node1"]


def test_only_stateless_swarm_tasks_are_left_to_the_swarm(healthy: ClusterState) -> None:
    containers = (Container("a" * 64, "web.1", "haproxy", service="web"), Container("b" * 64, "own", "haproxy"))
    state = having(healthy, docker=DockerState(engines=(DockerEngine("node4", containers=containers),)))
    task = Daemon("haproxy", "haproxy", in_container=True, container_id="a" * 64)
    assert keys(running(state, node4=(task,))) == []
    assert keys(running(state, node4=(replace(task, container_id="b" * 64),))) == ["haproxy/node4"]
    assert keys(running(state, node4=(replace(task, service_id="etcd"),))) == ["etcd/node4"]


@pytest.mark.parametrize(
    ("engines", "expected"),
    [
        ((DockerEngine("node4"),), []),
        ((DockerEngine("node4", docker_missing=True),), ["docker/node4"]),
        ((DockerEngine("node4", local_node_state="active", swarm_node_id="w"),), ["docker/node4"]),
        (
            (DockerEngine("node4", local_node_state="active", swarm_node_id="w"), DockerEngine("node1", error="hangs")),
            [],
        ),
    ],
)
def test_unchecked_docker_engines_are_gaps(
    healthy: ClusterState, engines: tuple[DockerEngine, ...], expected: list[str]
) -> None:
    docker = DockerState(engines=engines, members=(SwarmMember("w", "node4", "node4"),))
    assert keys(running(having(healthy, docker=docker), node4=(DOCKERD,))) == expected


def test_worker_of_another_swarm_is_a_gap(healthy: ClusterState) -> None:
    engines = (
        DockerEngine("node1", local_node_state="active", swarm_node_id="m", is_manager=True),
        DockerEngine("node4", local_node_state="active", swarm_node_id="w"),
    )
    docker = DockerState(engines=engines, members=(SwarmMember("m", "node1", "node1"),), queried_manager="node1")
    assert keys(running(having(healthy, docker=docker), node1=(DOCKERD,), node4=(DOCKERD,))) == ["docker/node4"]


def test_a_swarm_node_outside_the_profile_is_offered_and_blocks_nothing(healthy: ClusterState) -> None:
    members = (SwarmMember("m", "node1", "node1", is_manager=True), SwarmMember("w", "build7"))
    state = running(having(healthy, docker=DockerState(members=members, queried_manager="node1")))
    assert [(gap.key, gap.blocks_reboot_of) for gap in state.coverage_gaps] == [("docker-member/build7", frozenset())]


def test_a_peer_with_bricks_outside_the_profile_blocks_its_partners(healthy: ClusterState) -> None:
    volume = pools.with_bricks(pools.volume(), None, None, {"node": ""})
    stranger = replace(pools.peer(3), node="", hostnames=(volume.bricks[2].host,))
    pool = pools.state(volume, peers=(pools.peer(1), pools.peer(2), stranger, pools.peer(4)))
    state = running(having(healthy, gluster=pool))
    assert (harms(state, "node1"), harms(state, "node4")) == ([Harm.UNKNOWN], [])
    assert keys(offline(state, "node3")) == [], "it may be that node, which cannot say who it is"


def test_bricks_of_another_pool_are_a_gap(healthy: ClusterState) -> None:
    assert keys(running(healthy, edge1=(BRICK,))) == ["gluster/edge1"]


def test_unsupported_service_is_a_gap(healthy: ClusterState) -> None:
    state = running(healthy, node4=(CEPH, CEPH))
    assert verdict_of(state).title == "Ceph is running on node4 but is not checked"
    assert harms(state, "node4") == [Harm.UNKNOWN]


def test_a_dismissal_covers_one_service_on_one_node(healthy: ClusterState) -> None:
    state = dismissed(running(healthy, node4=(CEPH,)), "ceph/node4")
    assert verdict_of(state).severity is Severity.OK
    assert "dismissed: Ceph" in verdict_of(state).text
    (effect,) = discovery_effects(state, ["node4"])
    assert effect.harm is Harm.NONE
    assert "anna@desk" in effect.text
    assert "a test installation" in effect.text
    spread = dismissed(running(healthy, node4=(CEPH,), node5=(CEPH,)), "ceph/node4")
    assert verdict_of(spread).title == "Ceph is running on node5 but is not checked"


def test_nothing_is_healthy_without_a_current_scan(healthy: ClusterState) -> None:
    scanned = running(healthy)
    outdated = replace(scanned.discovery, read_at=scanned.discovery.read_at - 600)
    for discovery in (DiscoveryState(), outdated):
        state = replace(healthy, discovery=discovery)
        assert verdict_of(state).severity is Severity.UNKNOWN
        assert [(each.harm, each.temporary) for each in discovery_effects(state, ["node1"])] == [(Harm.UNKNOWN, True)]
    failed = running(healthy, node1=NodeDaemons(error="connection timeout"))
    assert verdict_of(failed).title == "Cannot list the services on node1"
    assert (harms(failed, "node1"), harms(failed, "node2")) == ([Harm.UNKNOWN], [])


def test_a_recording_without_scans_keeps_its_verdict(healthy: ClusterState) -> None:
    assert not healthy.discovery.available
    assert verdict_of(healthy).severity is Severity.OK
    assert harms(healthy, "node1") == []


def test_discovery_state_round_trips_through_a_recording(healthy: ClusterState) -> None:
    discovery = dismissed(running(healthy, node4=NodeDaemons((CEPH,), (22,), ("10.0.0.4",))), "ceph/node4").discovery
    assert from_json_data(DiscoveryState, json.loads(dump_masked(discovery))) == discovery


def test_dismissing_and_restoring(healthy: ClusterState, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shared_settings, "data_dir", lambda: tmp_path)
    state = running(without_etcd(healthy), node4=(CEPH,), node5=(CEPH,))
    session = Session(state.profile)
    session.executor.run(plan_dismiss_warnings(state, ["ceph"], " unused ", "anna"), Job("dismiss"))
    state = replace(state, discovery=session.discovery_reader.add_dismissals(state.discovery, JOB))
    assert {key: each.reason for key, each in state.discovery.dismissals.items()} == {
        "ceph/node4": "unused",
        "ceph/node5": "unused",
    }
    with pytest.raises(AlreadyInEffect):
        plan_dismiss_warnings(state, ["ceph"], "unused", "ben")
    session.executor.run(plan_restore_warnings(state, ["ceph/node5"]), Job("restore"))
    assert list(session.discovery_reader.read_dismissals(JOB)) == ["ceph/node4"]
    session.close()


@pytest.mark.parametrize("reason", ["", "  ", "two\nlines", "\x1b[2J", "x" * 501])
def test_dismissal_needs_a_valid_reason(healthy: ClusterState, reason: str) -> None:
    with pytest.raises(InvalidInput) as raised:
        plan_dismiss_warnings(running(healthy, node4=(CEPH,)), ["ceph"], reason, "anna")
    assert raised.value.field == "reason"


def test_only_detected_gaps_can_be_dismissed(healthy: ClusterState) -> None:
    state = running(healthy, node4=(CEPH,))
    with pytest.raises(NotFound):
        plan_dismiss_warnings(state, ["ceph/node5"], "unused", "anna")
    with pytest.raises(NotFound):
        plan_restore_warnings(state, ["ceph"])
