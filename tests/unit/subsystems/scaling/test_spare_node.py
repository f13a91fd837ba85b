"""A node is reported as dispensable only if that was true for a week and nothing depends on it."""

from dataclasses import replace
from typing import Any

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.errors import ServiceDown
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.recorded.docker_troubles import healthy, with_engine, with_member
from tests.recorded.pools import GIB, state, volume
from tests.recorded.states import having
from tests.recorded.troubles import spare
from tests.support.docker_states import container, service, task


def spare_nodes(cluster_state: ClusterState) -> list[str]:
    return [each.subject for each in find_problems(cluster_state) if each.key == "scaling/spare"]


def with_weekly_usage(**week: Any) -> ClusterState:
    """Return the sample cluster with these weekly measurements on each node."""
    cluster_state = spare()
    engines = cluster_state.state_of(SCALING).engines  # type: ignore[union-attr]
    weeks = tuple(each._replace(peak_usage=each.peak_usage._replace(**week)) for each in engines)
    return having(cluster_state, scaling=replace(cluster_state.state_of(SCALING), engines=weeks))  # type: ignore[type-var]


def spare_nodes_in_swarm(cluster_state: DockerState) -> list[str]:
    return spare_nodes(having(spare(), docker=cluster_state))


def test_worker_is_spare_if_others_can_carry_its_load() -> None:
    assert spare_nodes(spare()) == ["node4"]
    assert spare_nodes(with_weekly_usage(cores_used=3.1)) == ["node4"], "12.4 of 16 processors, with one more node off"
    assert spare_nodes(with_weekly_usage(cores_used=3.3)) == []
    assert spare_nodes(with_weekly_usage(memory_used=13 * GIB)) == []
    assert spare_nodes(with_weekly_usage(history_hours=167)) == []


def test_reservations_count_even_if_unused() -> None:
    tasks = [task(slot, slot) for slot in (1, 2, 3)]
    assert spare_nodes_in_swarm(healthy(service("db", *tasks, reserve_cpu=4))) == ["node4"]
    assert spare_nodes_in_swarm(healthy(service("db", *tasks, reserve_cpu=5))) == []


def test_node_with_bound_data_or_role_is_not_spare() -> None:
    assert spare_nodes(having(spare(), gluster=state(volume(nodes=(1, 2, 4))))) == []
    assert spare_nodes_in_swarm(healthy(service("db", task(1, 4)))) == ["node4"], "its task goes elsewhere"
    assert spare_nodes_in_swarm(healthy(service("db", task(1, 4), mount="type=volume,source=db,target=/db"))) == []
    assert spare_nodes_in_swarm(healthy(service("db", task(1, 4), constraint="node.role==worker"))) == []
    assert spare_nodes_in_swarm(with_engine(4, container("backup"))) == []
    assert spare_nodes_in_swarm(with_member(4, is_manager=True)) == []


def test_no_node_is_spare_in_troubled_cluster() -> None:
    assert spare_nodes_in_swarm(with_member(3, availability="drain")) == []
    assert spare_nodes(replace(spare(), read_errors={DOCKER.id: ServiceDown("connection timeout")})) == []
