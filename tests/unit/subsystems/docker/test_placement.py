"""Predicting where tasks can run, following Docker's scheduler."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.docker.placement import (
    TaskMove,
    ineligibility_reason,
    predict_moves,
    satisfies_constraint,
)
from tests.support.docker_specs import spec, with_flags
from tests.support.docker_states import busy, member, with_service_changes

HOST_PORT = "published=80,target=80,protocol=tcp,mode=host"
SSD = member(1, labels=(("disk", "SSD"),), engine_labels=(("zone", "a"),))


@pytest.mark.parametrize(
    ("constraint", "true"),
    [
        ("node.labels.disk==ssd", True),
        ("NODE.LABELS.disk == ssd", True),
        ("node.labels.Disk==ssd", False),
        ("node.labels.none!=x", True),
        ("engine.labels.zone!=a", False),
        ("node.role==manager", True),
        ("node.hostname != node1", False),
        ("node.platform.os==linux", True),
        ("node.platform.arch==x86_64", True),
        ("node.id==m1", True),
        ("node.ip==10.20.0.0/24", True),
        ("node.ip!=10.20.0.11", False),
        ("node.ip==nonsense", False),
        ("node.colour!=red", False),
        ("nonsense", False),
    ],
)
def test_constraints(constraint, true):
    assert satisfies_constraint(constraint, SSD) is true


@pytest.mark.parametrize(
    ("flags", "there", "why"),
    [
        ({}, {}, ""),
        ({}, {"status": "down"}, "node4 is down."),
        ({}, {"availability": "drain"}, "node4 is drained."),
        ({}, {"availability": "pause"}, "node4 does not accept new tasks."),
        ({"constraint": "node.role==manager"}, {}, "node4 does not satisfy “node.role==manager”."),
        ({"reserve_cpu": "6.5"}, {}, "node4 has 6.00 CPUs free, but 6.50 are needed."),
        (
            {"reserve_memory": "30G"},
            {},
            "node4 has 24.0\u00a0GiB of memory free, but 30.0\u00a0GiB is needed.",
        ),
        ({"name": "media", "reserve_cpu": "6.5"}, {}, ""),
    ],
)
def test_reason_why_node_is_not_eligible(flags, there, why):
    state = busy()
    assert ineligibility_reason(with_flags(spec("new"), **flags), replace(state.members[3], **there), state) == why


def test_host_port_can_be_used_only_once_per_node():
    state = with_service_changes(busy(), "agent", spec=spec("agent", mode="global", publish=HOST_PORT))
    new_spec = spec("new", publish=HOST_PORT.replace("target=80", "target=8080"))
    assert ineligibility_reason(new_spec, state.members[0], state) == "Port 80 on node1 is in use by agent."
    assert (
        ineligibility_reason(new_spec.with_setting("publish", HOST_PORT.replace("tcp", "udp")), state.members[0], state)
        == ""
    )


def test_tasks_of_lost_node_are_rescheduled():
    found = {move.service: move for move in predict_moves(busy(), {"m4"})}
    assert found["shop_worker"] == TaskMove("shop_worker", 1, ("node1",), "")
    assert found["media"].count == 1
    assert "agent" not in found  # every other node already has one


def test_unschedulable_tasks_are_reported_with_reason():
    state = busy()
    web = with_flags(state.services_by_name["shop_web"].spec, replicas_max_per_node=1, constraint="node.role==manager")
    found = [
        move
        for move in predict_moves(with_service_changes(state, "shop_web", spec=web), {"m1"})
        if move.service == "shop_web"
    ]
    assert [(move.count, move.target_nodes) for move in found] == [(1, ())]
    assert "node2 already runs the maximum number of tasks of shop_web." in found[0].reason
    assert "node4 does not satisfy “node.role==manager”." in found[0].reason
