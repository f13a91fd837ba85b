"""The plans that register a node in Consul."""

import re
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.join.plans import (
    describe_missing_parts,
    plan_heartbeat,
    plan_join,
    plan_undo_join,
)
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import ConsulProfile, NodeRole
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts, NodeAcl
from nasclustergui.subsystems.consul.membership.read import policy_name
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState, MemberStatus, TokenAccess
from tests.recorded.joining import LOGIN, inspection, verdict

CONSUL = ConsulNodeFacts(
    node="node5",
    profile=ConsulProfile(nodes=("node1",)),
    state=ConsulState("dc1", has_leader=True, token_access=TokenAccess(acls_enabled=True, has_token=True)),
    agent=ConsulNode("node5.example.org", "10.0.0.5", MemberStatus.ALIVE),
    acl=NodeAcl("nascluster-dc1-node5", policy_id="policy", token_accessors=("former",)),
)


def consul_inspection(**changes: Any) -> JoinFacts:
    return inspection(has_etcd=False, etcd=None, etcd_endpoints=(), consul=replace(CONSUL, **changes))


def test_new_token_is_hidden_and_the_former_one_is_deleted_last() -> None:
    plan = plan_heartbeat(consul_inspection(), HeartbeatLogin(), "lab")
    policy, create, write, *_files, start, delete = plan.steps
    token = Secret(create.command.argv[-1]).reveal()
    assert token.encode() in write.command.stdin_with_secret()
    assert (
        token
        not in repr(plan) + write.command.unmasked_command_line() + write.command.stdin.decode() + create.command_text
    )
    assert b'session "node5.example.org"' in policy.command.stdin
    assert start.background_task == "node_registered"
    assert delete.command_text == "consul acl token delete -id former"


def test_existing_token_is_required_if_none_can_be_created() -> None:
    facts = consul_inspection(acl=None)
    with pytest.raises(InvalidInput, match="not allowed to create tokens"):
        plan_heartbeat(facts, HeartbeatLogin(), "lab")
    with pytest.raises(InvalidInput, match="invalid characters"):
        plan_heartbeat(facts, HeartbeatLogin(token=Secret("two\nlines")), "lab")
    plan = plan_heartbeat(facts, HeartbeatLogin(token=Secret("\ufeffsupplied\r\n")), "lab")
    assert plan.steps[0].command_text.startswith("consul acl token read -self")
    assert "supplied" not in plan.steps[0].command_text
    assert plan.steps[1].command.stdin_with_secret().endswith(b"\nCONSUL_HTTP_TOKEN=supplied\n")


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"agent": None}, "no running agent"),
        ({"has_python": False}, "Python 3"),
        ({"state": ConsulState()}, "no leader"),
    ],
)
def test_join_is_refused_with_the_reason(change: dict[str, Any], reason: str) -> None:
    with pytest.raises(InvalidInput, match=reason):
        plan_join(verdict(consul_inspection(**change)), HeartbeatLogin(), "lab", timestamp="now")


def test_manager_needs_neither_etcd_nor_the_pool() -> None:
    facts = replace(consul_inspection(), role=NodeRole.MANAGER, has_gluster=False)
    assert describe_missing_parts(facts) == ("no heartbeat",)
    plan = plan_join(verdict(facts), HeartbeatLogin(), "lab", timestamp="now")
    assert {step.driver for step in plan.steps} == {"nodes", "consul"}
    assert "etcd" not in repr(plan.consequences)


def test_etcd_heartbeat_brings_a_consul_login_or_a_warning() -> None:
    secondary = replace(CONSUL, is_cluster_store=False)
    plan = plan_heartbeat(inspection(consul=secondary), LOGIN, "lab")
    assert "Write the Consul credentials (readable by root only)" in [step.title for step in plan.steps]
    plan = plan_heartbeat(inspection(consul=replace(secondary, acl=None)), LOGIN, "lab")
    assert plan.steps == plan_heartbeat(inspection(), LOGIN, "lab").steps
    assert "gets no Consul login" in plan.consequences[0].title


def test_policy_names_are_valid_and_distinct() -> None:
    names = {policy_name("dc1", node) for node in ("nas.a", "nas_a", "n" * 200, "n" * 201)}
    assert len(names) == 4
    assert all(re.fullmatch(r"[\w-]{1,128}", name) for name in names)


def test_token_that_cannot_be_deleted_is_pointed_out() -> None:
    plan = plan_undo_join(consul_inspection(acl=None), "lab")
    assert plan.consequences[0].title == "Any Consul token of node5 stays valid"
