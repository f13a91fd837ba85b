"""The plan of a rebuild, the status that offers it, and the host key that it replaces."""

import base64
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.rebuild import consul_login
from nasclustergui.cluster.rebuild.health import with_rebuild_problems
from nasclustergui.cluster.rebuild.plans import plan_rebuild
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, HostKeyChanged, InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import ServiceProfile
from nasclustergui.core.profile_nodes import with_copied_node, with_replaced_node
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind, RuleList
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.remote.ssh.host_keys import HostKeys
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, rebuild_obstacle
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts, NodeAcl
from nasclustergui.subsystems.consul.model import ConsulState
from tests.recorded.discovery_problems import reinstalled, running, with_new_host_key
from tests.support import cluster_scenes
from tests.support.rebuild_facts import PROFILE, REBUILD, REPLACEMENT, rebuild_facts

OBSTACLES = (rebuild_obstacle("toy", "The toy is lost."),)


def part(stage: RebuildStage) -> RebuildSteps:
    return RebuildSteps(stage, steps=(Step(stage.name, "node3", Command(("true",)), "nodes"),))


def test_stores_and_storage_come_first():
    plan = plan_rebuild(rebuild_facts(REBUILD, *map(part, reversed(RebuildStage))))
    assert [step.title for step in plan.steps if step.title.isupper()] == [stage.name for stage in RebuildStage]


def test_intact_node_is_left_alone():
    with pytest.raises(AlreadyInEffect):
        plan_rebuild(rebuild_facts(REBUILD, RebuildSteps()))


def test_blocker_prevents_the_plan():
    with pytest.raises(InvalidInput, match="The toy is lost"):
        plan_rebuild(rebuild_facts(REBUILD, part(RebuildStage.STORE), RebuildSteps(blockers=OBSTACLES)))


def test_what_is_left_out_prevents_done():
    left_out = RebuildSteps(left_out=OBSTACLES)
    plan = plan_rebuild(rebuild_facts(REBUILD, part(RebuildStage.STORE), left_out))
    assert plan.steps[-1].postconditions[-1].verifier == "nothing_left_out"
    with pytest.raises(InvalidInput, match="The toy is lost"):
        plan_rebuild(rebuild_facts(REBUILD, left_out))


def test_new_node_takes_the_place_in_all_lists():
    profile = replace(PROFILE, balancers=("node3", "node1"), share=ServiceProfile(("node3",)))
    profile = with_replaced_node(with_copied_node(profile, "node3", "node4", "192.0.2.4"), "node3", "node4")
    assert (profile.balancers, profile.share.nodes, profile.node("node3")) == (("node4", "node1"), ("node4",), None)


def test_status_offers_the_rebuild_instead_of_repairs():
    problems = find_problems(reinstalled())
    assert problems[0].title == "node4 was reinstalled"
    assert {problem.action.command for problem in problems} == {"node.rebuild:node4"}


def test_changed_host_key_of_a_missing_member_is_one_problem_that_offers_the_rebuild():
    (problem,) = find_problems(with_new_host_key(reinstalled(), "node4"))
    assert (problem.key, problem.action.command) == ("nodes/node4/link", "node.rebuild:node4")
    assert "Peer node4 is rejected by the pool" in problem.text
    assert "profile trust" in problem.advice[-1]


def test_changed_host_key_is_as_severe_as_what_it_hides():
    state = with_new_host_key(cluster_scenes.healthy(), "node2")
    hidden = Problem("toy/node2", Severity.CRITICAL, "The toy is down", hidden_by_outage_of="node2")
    unrelated = Problem("toy/node3", Severity.WARN, "The toy is slow", hidden_by_outage_of="node3")
    cause, other = with_rebuild_problems([*find_problems(state), hidden, unrelated], state)
    assert (cause.key, cause.severity, other) == ("nodes/node2/link", Severity.CRITICAL, unrelated)


def test_changed_host_key_of_a_working_member_offers_to_verify_it():
    (problem,) = find_problems(with_new_host_key(cluster_scenes.healthy(), "node2"))
    assert (problem.action.command, problem.action.label) == ("nodes.connect:node2", "Verify host key…")


def test_no_rebuild_is_offered_if_all_host_keys_have_changed():
    state = reinstalled()
    problems = find_problems(with_new_host_key(state, *(node.name for node in state.nodes.nodes)))
    assert {problem.action.id for problem in problems} == {"nodes.connect"}


def test_status_needs_both_signs_of_a_reinstallation():
    only_rejected = running(reinstalled())
    only_unconfigured = running(cluster_scenes.healthy(), node4=NodeDaemons(is_unconfigured=True))
    for state in (only_rejected, only_unconfigured):
        assert not any("reinstalled" in problem.title for problem in find_problems(state))


@pytest.mark.parametrize("patterns", ["nas1,nas2", "nas*"])
def test_replaced_host_key_is_no_longer_trusted_for_that_host(tmp_path, patterns):
    file = tmp_path / "known_hosts"
    file.write_text(f"{patterns} ssh-ed25519 {base64.b64encode(b'old').decode()}\n")
    keys = HostKeys((), file)
    with pytest.raises(HostKeyChanged) as changed:
        keys.check("nas1", "nas1", 22, "ssh-ed25519", b"new")
    keys.replace(changed.value)
    keys.check("nas1", "nas1", 22, "ssh-ed25519", b"new")
    keys.check("nas2", "nas2", 22, "ssh-ed25519", b"old")
    with pytest.raises(HostKeyChanged):
        keys.check("nas1", "nas1", 22, "ssh-ed25519", b"old")


def test_replacement_gets_a_consul_heartbeat_and_the_old_token_is_revoked(monkeypatch):
    def node_facts(_manager, node, _job):
        acl = NodeAcl(node, "policy", ("token",)) if node == "node3" else NodeAcl(node)
        state = ConsulState()
        state = replace(state, token_access=replace(state.token_access, acls_enabled=True))
        return ConsulNodeFacts(node, PROFILE.consul, state, acl=acl)

    def machine_facts(facts, node, _addresses, _job):
        return replace(facts, has_login_file=node != "node4")

    monkeypatch.setattr(consul_login, "read_node_facts", node_facts)
    monkeypatch.setattr(consul_login, "read_machine_facts", machine_facts)
    monkeypatch.setattr(consul_login, "read_heartbeat", lambda _node, _job: HeartbeatStatus())
    session = Mock(profile=PROFILE, nodes={name: name for name in REPLACEMENT.addresses})
    titles = [step.title for step in consul_login.read_consul_login_steps(session, REPLACEMENT, Job("read")).steps]
    assert "Create an ACL token for node4" in titles
    assert titles[-3:] == [
        "Start the heartbeat and wait until node4 is registered",
        "Delete the former ACL token of node3",
        "Delete the ACL policy node3",
    ]


@pytest.mark.parametrize(("target", "deleted"), [(REPLACEMENT, ["allow from 192.0.2.3"]), (REBUILD, [])])
def test_survivors_delete_only_the_rules_that_accept_a_replaced_node(target, deleted):
    rules = {"allow from 192.0.2.3", "allow from 192.0.2.30", "allow from 192.0.2.3/31", "deny from 192.0.2.3"}
    firewall = FirewallFacts(FirewallKind.UFW, rule_lists=(RuleList("user", frozenset(rules)),))
    facts = rebuild_facts(replace(target, is_resumed=True))
    node1 = facts.survivors["node1"]
    survivors = {**facts.survivors, "node1": replace(node1, survey=replace(node1.survey, firewall=firewall))}
    plan = plan_rebuild(replace(facts, survivors=survivors))
    assert [word for step in plan.steps for word in step.command.argv if word in rules] == deleted
