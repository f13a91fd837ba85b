"""The decisions of Consul's planning functions."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.recipe import build_plan
from nasclustergui.core.services import SERVICE_PRESETS
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.lifecycle import DRAIN_REASON, lifecycle_steps
from nasclustergui.subsystems.consul.members.plans import plan_force_leave
from nasclustergui.subsystems.consul.recovery.model import AgentHost, QuorumSurvey
from nasclustergui.subsystems.consul.recovery.plans import plan_rebuild_quorum, plan_start_servers
from nasclustergui.subsystems.consul.services.plans import plan_deregister, plan_register
from nasclustergui.subsystems.consul.snapshots.plans import plan_restore_snapshot
from tests.plans.consul import MAINTENANCE, NODES, PEERS, SNAPSHOT, STATE, SURVEY, running_server


def test_check_of_an_ipv6_address_has_brackets() -> None:
    plan = plan_register(STATE, replace(SERVICE_PRESETS["web"], address="fd00::1"), ["node1"], "office")
    assert ApiWriteRequest.from_command(plan.steps[0].command).body["Check"]["HTTP"] == "http://[fd00::1]:8080/health"


def test_deregistration_goes_to_each_agent_and_for_a_dead_one_to_the_catalog() -> None:
    plan = plan_deregister(STATE, "smb", (), "office")
    assert [ApiWriteRequest.from_command(step.command).agent for step in plan.steps] == ["node1", "node2", ""]
    titles = [consequence.title for consequence in plan.consequences]
    assert titles[:2] == ["No Consul agent is running on node3", "No healthy instance is left of: smb"]


def test_server_unknown_to_the_gossip_pool_is_removed_from_raft() -> None:
    plan = plan_force_leave(replace(STATE, nodes=NODES[:2]), "node3", "office")
    expected = ApiWriteRequest("/v1/operator/raft/peer", {"id": "node3"}, method="DELETE")
    assert ApiWriteRequest.from_command(plan.steps[0].command) == expected


def test_snapshot_of_another_cluster_is_pointed_out() -> None:
    for server_ids, is_foreign in ((("node1", "gone"), False), (("other",), True)):
        plan = plan_restore_snapshot(STATE, replace(SNAPSHOT, server_ids=server_ids), None, "office")
        assert any("lists none" in consequence.title for consequence in plan.consequences) is is_foreign


def test_undrain_ends_only_the_maintenance_mode_of_a_drain() -> None:
    assert not lifecycle_steps(STATE, "node2", LifecycleEvent.DRAIN).steps
    assert not lifecycle_steps(STATE, "node2", LifecycleEvent.UNDRAIN).steps
    drained = replace(NODES[1], checks=(replace(MAINTENANCE, notes=DRAIN_REASON),))
    (step,) = lifecycle_steps(replace(STATE, nodes=(drained,)), "node2", LifecycleEvent.UNDRAIN).steps
    assert ApiWriteRequest.from_command(step.command).query == {"enable": "false"}


def test_only_a_dead_server_can_leave_the_cluster() -> None:
    assert lifecycle_steps(STATE, "node1", LifecycleEvent.LEAVE).blockers
    steps = lifecycle_steps(STATE, "node3", LifecycleEvent.LEAVE).steps
    assert [step.title for step in steps] == ["Force node3 to leave Consul"]


@pytest.mark.parametrize(
    ("hosts", "message"),
    [
        ((running_server(1), AgentHost("client", (), is_running=True, leader=PEERS[1])), "has a leader"),
        ((running_server(1), running_server(2)), "majority"),
        ((running_server(1), replace(running_server(2, peers=()), api_error="timeout")), "does not respond"),
        ((running_server(1, peers=()),), "with data"),
        ((replace(running_server(1), unit=""),), "no systemd unit"),
    ],
)
def test_quorum_is_not_rebuilt_in_doubt(hosts: tuple[AgentHost, ...], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        plan_rebuild_quorum(QuorumSurvey(hosts), "office")


def test_server_that_autopilot_removed_takes_part_in_the_rebuild() -> None:
    plan = plan_rebuild_quorum(QuorumSurvey((running_server(1, peers=PEERS[:2]), running_server(3))), "office")
    files = [json.loads(step.command.stdin) for step in plan.steps if step.command.stdin]
    assert [[peer["id"] for peer in file] for file in files] == [["id-1", "id-3"]] * 2
    assert plan.rollback_on_failure
    assert not build_plan(plan.follow_up_recipe).rollback_on_failure


def test_stopped_clients_are_not_started() -> None:
    survey = replace(SURVEY, hosts=(*SURVEY.hosts, AgentHost("client", ("10.0.0.4",))))
    assert plan_start_servers(survey, "office").nodes == ("node2",)
