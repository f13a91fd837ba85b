"""Tests of replanning etcd's plans with the current members, users and roles."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_changes import describe_changes
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.recipe import Replanner
from nasclustergui.subsystems.etcd.access.model import AccessState, EtcdRole, EtcdUser
from nasclustergui.subsystems.etcd.access.plans import plan_delete_user
from nasclustergui.subsystems.etcd.manager import plan_input_readers
from nasclustergui.subsystems.etcd.members.plans import plan_move_leader, plan_remove_member
from nasclustergui.subsystems.etcd.model import EtcdState, Member

PROFILE = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
MEMBERS = tuple(Member(n, f"node{n}", f"node{n}", healthy=True, is_leader=n == 1, endpoint="e") for n in (1, 2, 3))
STATE = EtcdState(MEMBERS)


def replan(plan: Plan, *members: Member) -> Plan:
    store = SimpleNamespace(read_state=lambda _job: EtcdState(members))
    return Replanner(plan_input_readers(lambda: store), Job("t")).replan(plan)


def test_plan_is_unchanged_if_the_members_are() -> None:
    plan = plan_remove_member(STATE, "lab", MEMBERS[2])
    assert replan(plan, *MEMBERS).steps == plan.steps
    assert not describe_changes(plan, replan(plan, *MEMBERS), PROFILE)


def test_removal_is_refused_if_another_member_has_failed() -> None:
    plan = plan_remove_member(STATE, "lab", MEMBERS[2])
    with pytest.raises(InvalidInput):
        replan(plan, MEMBERS[0], replace(MEMBERS[1], healthy=False), MEMBERS[2])


def test_removed_member_is_named_in_the_error() -> None:
    with pytest.raises(InvalidInput, match="node3 is no longer an etcd member"):
        replan(plan_move_leader(STATE, "lab", MEMBERS[2]), *MEMBERS[:2])


def test_deleting_a_user_is_refused_if_it_no_longer_exists(monkeypatch: pytest.MonkeyPatch) -> None:
    anna = EtcdUser("anna", ("root",))
    ben = EtcdUser("ben", ("root",))
    seen = AccessState(True, (anna, ben, EtcdUser("root", ("root",))), (EtcdRole("root"),), profile_user="root")
    plan = plan_delete_user(seen, "lab", "anna")
    now = replace(seen, users=(ben, EtcdUser("root", ("root",))))
    monkeypatch.setattr("nasclustergui.subsystems.etcd.access.read.read_access", lambda _store, _job: now)
    with pytest.raises(InvalidInput):
        replan(plan)
    monkeypatch.setattr("nasclustergui.subsystems.etcd.access.read.read_access", lambda _store, _job: seen)
    assert not describe_changes(plan, replan(plan), PROFILE)
