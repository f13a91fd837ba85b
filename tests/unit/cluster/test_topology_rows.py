"""The rows that the subsystems contribute to the topology, live and in a failure simulation."""

from collections.abc import Collection
from dataclasses import replace

import pytest

from nasclustergui.cluster.impact.simulation import fault_tolerance, simulate_failure
from nasclustergui.cluster.topology import build_topology
from nasclustergui.core.errors import NasError
from nasclustergui.core.impact import FailureScenario, tolerated_failures_text
from nasclustergui.core.topology import STATES_BY_URGENCY, TopologyRow
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.theme.states import STATE_ICON_AND_COLOR
from tests.recorded import balancer_troubles, docker_troubles
from tests.support import balancer_scenes, docker_states, large_clusters

SMALL = large_clusters.cluster(3, 0, 1)
VOLUME: Volume = SMALL.states_by_subsystem["gluster"].volumes[0]


def with_states(**states: object) -> ClusterState:
    return replace(SMALL, states_by_subsystem={**SMALL.states_by_subsystem, **states})


def with_volume(**changes: object) -> ClusterState:
    volume = replace(VOLUME, **changes)  # type: ignore[arg-type]
    return with_states(gluster=replace(SMALL.states_by_subsystem["gluster"], volumes=(volume,)))


def with_first_brick(**changes: object) -> ClusterState:
    return with_volume(bricks=(replace(VOLUME.bricks[0], **changes), *VOLUME.bricks[1:]))  # type: ignore[arg-type]


def find_row(
    state: ClusterState, name: str, nodes: Collection[str] = (), disks: Collection[tuple[str, str]] = ()
) -> TopologyRow:
    simulation = simulate_failure(state, nodes, disks) if nodes or disks else None
    return next(row for row in build_topology(state, simulation).rows if row.name == name)


def status(row: TopologyRow) -> tuple[str, str, list[str]]:
    return row.state, row.status_text, [member.label for member in row.members]


def test_every_display_state_has_an_urgency() -> None:
    assert set(STATES_BY_URGENCY) == set(STATE_ICON_AND_COLOR)


def test_replica_set_shows_the_state_of_each_brick() -> None:
    assert status(find_row(SMALL, "vol1")) == ("ok", "", ["", "", ""])
    assert status(find_row(with_first_brick(online=False), "vol1")) == ("warn", "2 of 3 online", ["offline", "", ""])
    assert status(find_row(with_first_brick(online=None), "vol1")) == ("unknown", "Unknown", ["unknown", "", ""])
    assert status(find_row(with_first_brick(heal_pending=5), "vol1"))[:2] == ("busy", "Healing")
    assert status(find_row(with_first_brick(split_brain_count=1), "vol1"))[:2] == ("critical", "Split-brain")
    assert status(find_row(with_volume(status=VolumeStatus.STOPPED), "vol1")) == ("stopped", "Stopped", ["stopped"] * 3)


def test_arbiters_and_distributed_volumes() -> None:
    bricks = (*VOLUME.bricks[:2], replace(VOLUME.bricks[2], arbiter=True))
    row = find_row(with_volume(type=VolumeType.ARBITER, arbiter=1, bricks=bricks), "vol1")
    assert (row.type_label, row.members[2].label) == ("replica 2 + arbiter", "arbiter")
    thin = with_volume(replica=2, bricks=bricks[:2], thin_arbiter="far:/ta", thin_arbiter_online=False)
    assert status(find_row(thin, "vol1")) == ("warn", "Degraded", ["", "", "offline"])
    distributed = with_volume(type=VolumeType.DISTRIBUTE, replica=1)
    assert status(find_row(distributed, "vol1", ["nas2"])) == ("critical", "Partly inaccessible", ["", "failed", ""])


def test_member_outside_the_profile_gets_a_column() -> None:
    topology = build_topology(with_first_brick(node="", host="far.example"))
    assert [(node.name, node.state) for node in topology.nodes if not node.in_profile] == [("far.example", "unknown")]


def test_simulation_shows_the_effect_in_the_rows() -> None:
    assert status(find_row(SMALL, "vol1", ["nas1"])) == ("warn", "2 of 3 online", ["failed", "", ""])
    assert status(find_row(SMALL, "vol1", ["nas1", "nas2"]))[:2] == ("critical", "Inaccessible")
    assert status(find_row(SMALL, "etcd", ["nas1", "nas2"]))[:2] == ("critical", "No quorum")
    assert status(find_row(with_first_brick(node="nas2", host="nas2"), "vol1", ["nas2"]))[1] == "Inaccessible"
    disk = [("nas1", VOLUME.bricks[0].device)]
    assert status(find_row(SMALL, "vol1", disks=disk)) == ("warn", "2 of 3 online", ["disk failed", "", ""])
    assert find_row(SMALL, "etcd", disks=disk).state == "ok"


@pytest.mark.parametrize(
    "state",
    [
        replace(SMALL, read_errors={"gluster": NasError("timed out")}),
        with_states(gluster=replace(SMALL.states_by_subsystem["gluster"], status_error="timed out")),
    ],
)
def test_stale_rows_are_never_green(state: ClusterState) -> None:
    assert status(find_row(state, "vol1")) == ("stale", "Stale", ["stale"] * 3)
    assert find_row(state, "etcd").state == "ok"


def test_member_on_an_unreachable_node_is_not_green() -> None:
    nodes = (replace(SMALL.nodes.nodes[0], connection_state=LinkState.LOST), *SMALL.nodes.nodes[1:])
    state = replace(SMALL, nodes=replace(SMALL.nodes, nodes=nodes))
    assert status(find_row(state, "vol1")) == ("stale", "Stale", ["stale", "", ""])


def test_virtual_ip_moves_to_the_backup() -> None:
    def virtual_ip(*failed: str) -> TopologyRow:
        return next(iter(BALANCER.topology_rows(balancer_scenes.busy(), FailureScenario(frozenset(failed)))))

    assert virtual_ip().open_action_id == "balancer.open-vip:10.20.0.100"
    assert status(virtual_ip()) == ("ok", "", ["backup", "master", "backup"])
    assert status(virtual_ip("node2")) == ("warn", "No backup node", ["new master", "master", "backup"])
    assert status(virtual_ip("node1"))[:2] == ("warn", "No backup node")
    assert status(virtual_ip("node1", "node2", "node3"))[:2] == ("critical", "No master")


def test_swarm_without_quorum_is_not_green() -> None:
    (row,) = DOCKER.topology_rows(docker_states.no_quorum(), FailureScenario())
    assert row.state == "critical"
    assert "ok" not in {member.state for member in row.members}
    (row,) = DOCKER.topology_rows(docker_states.busy(), FailureScenario(frozenset({"node1", "node2"})))
    assert row.status_text == "No quorum"
    assert not list(DOCKER.topology_rows(docker_states.no_swarm(), FailureScenario()))


def test_every_fault_in_a_row_is_named() -> None:
    states = [with_states(balancer=state) for state in balancer_troubles.TROUBLES.values()]
    states += [with_states(docker=state) for state in docker_troubles.TROUBLES.values()]
    for row in (row for state in states for row in build_topology(state).rows):
        assert row.state == "ok" or row.status_text
        assert all(member.state == "ok" or member.label for member in row.members)


def test_capacity_warns_of_a_nearly_full_set() -> None:
    volume = large_clusters.cluster(6, 0, 4).states_by_subsystem["gluster"].volumes[3]
    bricks = tuple(replace(brick, size=100, free=5 if n < 3 else 95) for n, brick in enumerate(volume.bricks))
    stopped = replace(VOLUME, status=VolumeStatus.STOPPED)
    state = replace(SMALL.states_by_subsystem["gluster"], volumes=(replace(volume, bricks=bricks), stopped))
    (capacity,) = GLUSTER.capacities(state)
    assert (capacity.used_fraction, capacity.warning) == (0.5, "One set of bricks is 95\u00a0% full")


def test_fault_tolerance_names_swarm_nodes_outside_the_profile() -> None:
    swarm = docker_states.busy()
    members = tuple(replace(member, profile_node="", name=f"far-{member.name}") for member in swarm.members)
    tolerance = fault_tolerance(with_states(docker=replace(swarm, members=members)))
    assert frozenset({"far-node1", "far-node2"}) in tolerance.critical_node_sets or "far-node" in tolerance.text
    assert all(all(nodes) for nodes in tolerance.critical_node_sets)
    assert (
        tolerated_failures_text([frozenset({""})], 1) == "Does not tolerate the failure of a node outside the profile"
    )
