"""Example plans that join, drain and remove nodes."""

from collections.abc import Iterator
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from nasclustergui.cluster.membership.join.heartbeat_login import (
    check_login_and_plan_heartbeat,
    check_login_and_plan_join,
)
from nasclustergui.cluster.membership.join.plans import plan_remove_heartbeat, plan_undo_join
from nasclustergui.cluster.membership.leave.bricks import suggest_destinations
from nasclustergui.cluster.membership.leave.plans import plan_drain, plan_remove_node, plan_undrain
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from tests.recorded.joining import LOGIN, NODES, inspection, machine, verdict
from tests.support.node_removal_states import PROFILE, drained, leaving
from tests.unit.cluster.membership.test_join_consul import consul_inspection
from tests.unit.cluster.membership.test_leave import drain_facts


def examples() -> Iterator[Plan]:
    with_old_data = inspection(
        machine=machine("node5", etcd_data_dir="/var/lib/etcd/default"),
        glusterd_config=NodeConfig("node5", uuid="uuid-node1"),
        resolved_by_machine=dict.fromkeys(NODES, ()),
        resolved_by_nodes=dict.fromkeys(NODES, ()),
        glusterd_enabled=False,
    )
    stopped = inspection(machine=machine("node5", unit_states={"glusterd": "inactive"}))
    session: Any = SimpleNamespace(profile=PROFILE, credentials=None, nodes={}, playback=None)
    for facts in (inspection(), with_old_data, stopped):
        yield check_login_and_plan_join(session, verdict(facts), LOGIN, Job("plan"))
    yield check_login_and_plan_heartbeat(session, verdict(inspection()), LOGIN, Job("plan"))

    joined = inspection(heartbeat=HeartbeatStatus(version=1), machine=machine("node5", added_host_names=NODES))
    yield plan_remove_heartbeat(joined, "lab")
    yield plan_undo_join(joined, "lab")

    yield check_login_and_plan_join(session, verdict(consul_inspection()), LOGIN, Job("plan"))
    yield plan_remove_heartbeat(replace(consul_inspection(), heartbeat=HeartbeatStatus(version=1)), "lab")

    yield plan_drain(drain_facts(), "new fans", "anna@desk", "lab")
    yield plan_undrain(drain_facts(etcd=drained("node3")), "lab")
    yield plan_remove_node(leaving(), suggest_destinations(leaving()), PROFILE)
