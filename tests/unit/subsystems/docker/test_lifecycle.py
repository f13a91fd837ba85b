"""The swarm steps for a node that joins, is drained or leaves."""

from dataclasses import replace

from nasclustergui.cluster.membership.lifecycle_steps import merge_lifecycle_steps
from nasclustergui.core.events import Severity
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.subsystem import DOCKER
from tests.recorded.docker_troubles import healthy, with_engine, with_member
from tests.support.docker_states import busy, no_docker, no_quorum, no_swarm, service, task


def step_lines(share: LifecycleSteps) -> list[str]:
    return [f"{step.node}: {step.command}" for step in share.steps]


def test_cluster_without_swarm_has_no_steps() -> None:
    for state in (DockerState(), no_docker(), no_swarm()):
        for event in ("join", "drain", "undrain", "leave"):
            assert DOCKER.lifecycle_steps(state, "node4", event) == LifecycleSteps()


def test_node_joins_as_worker() -> None:
    state = with_engine(4, local_node_state="inactive", swarm_node_id="")
    state = replace(state, members=state.members[:3])
    (step,) = DOCKER.lifecycle_steps(state, "node4", "join").steps
    assert (step.node, step.driver_args["is"]) == ("node4", "worker")
    ((address, port),) = merge_lifecycle_steps([(DOCKER, state)], "node4", "join").required_ports
    assert step.command.argv[-1] == f"{address}:{port}"
    (joined,) = merge_lifecycle_steps([(DOCKER, state)], "node4", "join").joined_services
    assert (joined.service.key, sorted(joined.nodes)) == ("docker", ["node1", "node2", "node3", "node4"])
    assert DOCKER.lifecycle_steps(healthy(), "node4", "join") == LifecycleSteps()
    bare = replace(state, engines=(*state.engines[:3], replace(state.engines[3], docker_missing=True)))
    assert DOCKER.lifecycle_steps(bare, "node4", "join") == LifecycleSteps()


def test_drain_moves_tasks_and_undrain_activates_node() -> None:
    state = healthy(service("web", task(1, 4)))
    share = DOCKER.lifecycle_steps(state, "node4", "drain")
    assert step_lines(share) == ["node1: docker node update --availability drain m4"]
    assert "1 task of web moves to" in share.consequences[0].title
    drained = with_member(4, state, availability="drain")
    assert DOCKER.lifecycle_steps(drained, "node4", "drain") == LifecycleSteps()
    assert step_lines(DOCKER.lifecycle_steps(drained, "node4", "undrain")) == [
        "node1: docker node update --availability active m4"
    ]


def test_drain_proceeds_with_warning_without_quorum() -> None:
    share = DOCKER.lifecycle_steps(no_quorum(), "node4", "drain")
    assert (share.steps, share.blockers) == ((), ())
    assert share.consequences[0].severity is Severity.WARN


def test_node_leaves_cleanly_or_removal_is_blocked() -> None:
    steps = step_lines(DOCKER.lifecycle_steps(busy(), "node4", "leave"))
    assert steps[-2:] == ["node4: docker swarm leave", "node1: docker node rm --force m4"]
    assert DOCKER.lifecycle_steps(no_quorum(), "node4", "leave").blockers
    alone = replace(healthy(), members=healthy().members[:1], manager_count=1, reachable_manager_count=1)
    (problem,) = DOCKER.lifecycle_steps(alone, "node1", "leave").blockers
    assert problem.title == "Removing node1 would destroy the swarm"
