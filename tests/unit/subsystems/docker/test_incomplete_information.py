"""Results and plans must not promise more than Docker has reported."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput, NotFound, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.docker.compose.plans import plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import (
    STACK_LABEL,
    Container,
    DockerEngine,
    DockerState,
    ServiceSpec,
    SwarmNode,
    SwarmService,
    SwarmTask,
)
from nasclustergui.subsystems.docker.plans.objects import plan_container_action, plan_remove_object
from nasclustergui.subsystems.docker.plans.services import plan_change, plan_remove, plan_rollback
from nasclustergui.subsystems.docker.plans.swarm import plan_join, plan_leave
from nasclustergui.subsystems.docker.resource_usage import UsageSample, with_usage

SPEC = ServiceSpec.from_settings(
    {"name": ["web"], "image": ["web:2"], "update-order": ["start-first"], "label": [f"{STACK_LABEL}=shop"]}
)
TASK = SwarmTask("task", slot=1, node_id="a", desired_state="running", state="running")
SERVICE = SwarmService("web", 1, SPEC, SPEC.with_setting("image", "web:1"), desired_task_count=1, tasks=(TASK,))
MANAGER = DockerEngine("node1", swarm_node_id="a", is_manager=True, local_node_state="active", address="10.0.0.1")
SWARM = DockerState(
    engines=(MANAGER, DockerEngine("node2")),
    swarm_id="swarm",
    has_quorum=True,
    manager_count=1,
    reachable_manager_count=1,
    queried_manager="node1",
    members=(SwarmNode("a", "node1", "node1", is_manager=True),),
    services=(SERVICE,),
)


@pytest.mark.parametrize("swarm_id", ["?", ""])
@pytest.mark.parametrize(
    ("planner", "arguments"),
    [
        (plan_remove, ("old",)),
        (plan_stack_remove, ("old",)),
        (plan_leave, ("node3",)),
        (plan_remove_object, ("secret", "old", "")),
        (plan_remove_object, ("volume", "old", "node1")),
        (plan_container_action, ("node1", "old", "remove")),
    ],
)
def test_unread_object_does_not_count_as_removed(planner, arguments, swarm_id):
    """With --ensure, NotFound means that a removal has succeeded."""
    unread = DockerState((DockerEngine("node1", error="No response."), DockerEngine("node2")), swarm_id=swarm_id)
    with pytest.raises(InvalidInput) as raised:
        planner(unread, *arguments, "lab")
    assert not isinstance(raised.value, NotFound)
    with pytest.raises(NotFound):
        planner(SWARM, *arguments, "lab")


def test_joined_node_does_not_keep_the_others_from_joining():
    assert [step.node for step in plan_join(SWARM, ["node1", "node2", "node2"], False, "lab").steps] == ["node2"]


def test_interruption_follows_the_order_that_docker_applies():
    stop_first = SPEC.without_settings("update-order").with_setting("image", "web:3")
    for plan in (
        plan_change(SWARM, "web", stop_first, "lab"),
        plan_rollback(SWARM, "web", "lab"),
        plan_stack_rollback(SWARM, "shop", "lab"),
    ):
        assert "web is briefly unavailable" in [consequence.title for consequence in plan.consequences]


def test_stack_rollback_warns_of_lost_data():
    service = replace(SERVICE, spec=SPEC.with_setting("mount", "type=volume,target=/data"))
    plan = plan_stack_rollback(replace(SWARM, services=(service,)), "shop", "lab")
    assert "web loses its data in /data" in [consequence.title for consequence in plan.consequences]


def test_engine_that_never_reported_its_swarm_is_not_taken_for_standalone(monkeypatch):
    manager = DockerManager(Mock(profile=Profile("lab", nodes=(NodeProfile("node1", "node1"),))))
    client = Mock()
    client.request.side_effect = [b"[]", b"{}", ServiceDown("No response.")]
    monkeypatch.setattr(manager, "api_client", lambda _node: client)
    with pytest.raises(ServiceDown):
        manager._read_engine("node1", Job("test"))


def test_cpu_usage_is_unknown_right_after_a_restart():
    (container,) = with_usage(
        [Container("a", "web", "web:1")], {"a": UsageSample(20, 1, 8)}, {"a": UsageSample(10, 500, 8)}
    )
    assert container.cpu is None
