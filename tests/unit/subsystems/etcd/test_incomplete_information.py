"""Information that etcd withholds, or that cannot be matched to a node, must not be taken for an answer."""

from argparse import Namespace
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput, NotFound, StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.etcd.coordination import cli as coordination_cli
from nasclustergui.subsystems.etcd.coordination.checks import EtcdLockHeld
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease, HeldLeaseKind
from nasclustergui.subsystems.etcd.coordination.model import CoordinationState
from nasclustergui.subsystems.etcd.coordination.plans import plan_lock
from nasclustergui.subsystems.etcd.members import cli as members_cli
from nasclustergui.subsystems.etcd.members.plans import find_member, plan_disarm_alarms
from nasclustergui.subsystems.etcd.members.read import EtcdNodeSettings
from nasclustergui.subsystems.etcd.members.recovery import plan_force_new_cluster
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles import read, steps
from nasclustergui.subsystems.etcd.node_roles.checks import NotVoting
from nasclustergui.subsystems.etcd.node_roles.model import EtcdInstallation
from nasclustergui.subsystems.etcd.subsystem import ETCD

PEER_URL = "https://etcd-a.example:2380"
SETTINGS = {"ETCD_INITIAL_ADVERTISE_PEER_URLS": PEER_URL}
RUNNING = EtcdInstallation(version="3.5.28", active_state="active", data_dir_entries=("member",), settings=SETTINGS)
HIDDEN = EtcdState(members_require_root=True, alarms_require_root=True, leader_requires_root=True)
UNMATCHED_MEMBER = Member(1, "etcd-a", peer_urls=(PEER_URL,), healthy=True)


def store_with(state, installation, monkeypatch):
    monkeypatch.setattr(read, "read_installation", lambda *_: installation)
    monkeypatch.setattr(read, "_dependent_nodes", lambda *_: ())
    return Mock(nodes=["node1"], read_state=lambda _job: state)


def test_hidden_member_is_not_cleaned_up(monkeypatch):
    store = store_with(HIDDEN, RUNNING, monkeypatch)
    with pytest.raises(StoreError, match="Only etcd's root user"):
        read.read_demotion_candidate(store, "node1", Job("test"))
    assert read.read_demotion_candidates(store, ["node1"], Job("test")) == {}
    assert "Only etcd's root user" in NotVoting("node1").find_difference(store, steps.stop_etcd("node1"), Job("test"))


def test_node_without_etcd_needs_no_member_list(monkeypatch):
    store = store_with(HIDDEN, EtcdInstallation(), monkeypatch)
    assert not read.read_demotion_candidate(store, "node1", Job("test")).has_leftover_etcd


def test_member_with_a_dns_name_of_its_own_is_not_cleaned_up(monkeypatch):
    store = store_with(EtcdState((UNMATCHED_MEMBER,)), RUNNING, monkeypatch)
    assert read.read_demotion_candidate(store, "node1", Job("test")).member == UNMATCHED_MEMBER
    assert not read.read_demotion_candidates(store, ["node1"], Job("test"))["node1"].has_leftover_etcd


def test_settings_copied_from_another_node_do_not_identify_a_member(monkeypatch):
    store = store_with(EtcdState((replace(UNMATCHED_MEMBER, node="node2"),)), RUNNING, monkeypatch)
    assert read.read_demotion_candidate(store, "node1", Job("test")).member is None


def test_hidden_alarms_are_not_reported_as_none(monkeypatch):
    monkeypatch.setattr(members_cli, "_read_state", lambda _session: HIDDEN)
    with pytest.raises(StoreError, match="Only etcd's root user"):
        members_cli.alarm_list(Mock(), Namespace(json=True))
    with pytest.raises(StoreError, match="Only etcd's root user"):
        plan_disarm_alarms(HIDDEN, "lab")


def test_unreadable_locks_are_not_reported_as_none(monkeypatch):
    state = CoordinationState(read_at=0, leases_error=StoreError("timed out"))
    monkeypatch.setattr(coordination_cli, "_read_store", lambda *_: state)
    with pytest.raises(StoreError, match="timed out"):
        coordination_cli.locks(Mock(), Namespace(name="", json=True))


def test_empty_name_matches_no_member():
    with pytest.raises(NotFound):
        find_member(EtcdState((UNMATCHED_MEMBER,)), "")


def test_new_cluster_is_not_forced_from_a_learner():
    learner = replace(UNMATCHED_MEMBER, is_learner=True)
    with pytest.raises(InvalidInput, match="learner"):
        plan_force_new_cluster(EtcdState((learner,)), "lab", EtcdNodeSettings("node1", SETTINGS), learner, others=())


def test_sidebar_is_not_healthy_without_a_leader():
    assert ETCD.sidebar_status(EtcdState((UNMATCHED_MEMBER,)), None) == ("etcd 1 of 1", False)


def test_lock_is_held_despite_an_older_key_under_its_name():
    store = Mock()
    store.held_leases.all.return_value = [HeldLease(HeldLeaseKind.LOCK, "backup", Mock(), key=b"backup/2a")]
    store.client.get_prefix.return_value.items = [
        KeyValue(b"backup/schedule", create_revision=1),
        KeyValue(b"backup/2a", create_revision=2, lease=0x2A),
    ]
    assert EtcdLockHeld().find_difference(store, plan_lock("lab", "backup", ttl=60).steps[0], Job("test")) == ""


def test_hidden_member_does_not_count_as_removed():
    with pytest.raises(StoreError, match="Only etcd's root user"):
        find_member(HIDDEN, "node1")
