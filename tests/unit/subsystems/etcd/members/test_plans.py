"""Tests of the recovery and maintenance plans, and of reading a node's etcd settings."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.remote.etcd.types import Alarm
from nasclustergui.subsystems.etcd.members.checks import NoOtherAlarm, OtherMembersOnline
from nasclustergui.subsystems.etcd.members.driver import verify_alarm_cleared
from nasclustergui.subsystems.etcd.members.plans import (
    find_member,
    plan_add_member,
    plan_compact,
    plan_defragment,
    plan_disarm_alarms,
    plan_remove_member,
    plan_snapshot,
)
from nasclustergui.subsystems.etcd.members.read import EtcdNodeSettings, parse_settings, read_settings
from nasclustergui.subsystems.etcd.members.recovery import (
    most_up_to_date_member,
    plan_force_new_cluster,
    plan_free_space,
    plan_recover_member,
)
from nasclustergui.subsystems.etcd.model import EtcdState, Member, MemberAlarm, is_worth_defragmenting
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_QUOTA_BYTES, backend_quota_bytes
from nasclustergui.subsystems.etcd.store import EtcdHandle

MIB = 1 << 20
NOW = 1_700_000_000.0
SETTINGS_OUTPUT = """# made by hand
ETCD_NAME="node3"
ETCD_DATA_DIR='/srv/etcd data'
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.3:2380
ETCD_QUOTA_BACKEND_BYTES=8388608
OTHER=1

== etcd failed
"""
SETTINGS = parse_settings("node3", SETTINGS_OUTPUT)


def member(n: int, **change: Any) -> Member:
    urls = ((f"https://10.0.0.{n}:2379",), (f"https://10.0.0.{n}:2380",))
    made = Member(n, f"node{n}", f"node{n}", *urls, healthy=True, is_leader=n == 1, endpoint=urls[0][0])
    size = {"db_size": 20 * MIB, "db_size_in_use": 5 * MIB, "raft_term": 3, "raft_index": 100 + n, "revision": 5000}
    return replace(made, **{**size, **change})


def state(*members: Member, alarms: tuple[MemberAlarm, ...] = ()) -> EtcdState:
    return EtcdState(members or (member(1), member(2), member(3)), alarms=alarms, read_at=NOW)


ONE_OFFLINE = state(member(1), member(2), member(3, healthy=False, error="timed out"))
NO_QUORUM = state(member(1, is_leader=False), member(2, healthy=False), member(3, healthy=False))


def command_lines(plan: Plan) -> list[str]:
    return [str(step.command) for step in plan.steps]


def test_parse_node_settings() -> None:
    assert (SETTINGS.name, SETTINGS.data_dir, backend_quota_bytes(SETTINGS.variables)) == (
        "node3",
        "/srv/etcd data",
        8 * MIB,
    )
    assert (SETTINGS.peer_urls, SETTINGS.service_user, SETTINGS.active_state) == (
        ("https://10.0.0.3:2380",),
        "etcd",
        "failed",
    )
    bare = parse_settings("node3", "\n==  inactive\n")
    assert (bare.name, bare.data_dir, backend_quota_bytes(bare.variables), bare.service_user) == (
        "",
        "/var/lib/etcd/default",
        DEFAULT_QUOTA_BYTES,
        "",
    )
    assert parse_settings("n", 'ETCD_NAME="open\n\n== etcd active\n').name == '"open'


class FakeNode:
    name = "node3"

    def __init__(self, text: str) -> None:
        self.text = text

    def run(self, _command: Command, _job: object) -> Result:
        return Result(0, self.text)


def test_node_without_usable_settings_is_rejected() -> None:
    nodes: Any = {"node3": FakeNode("\n== etcd inactive\n")}
    client: Any = None
    store = EtcdHandle(client, nodes, lambda _job: state())
    with pytest.raises(NasError, match="is not configured in /etc/default/etcd"):
        read_settings(store, "node3", Job("test"))
    with pytest.raises(NasError, match="is not in the cluster's profile"):
        read_settings(store, "elsewhere", Job("test"))


def test_failed_member_is_removed_and_added_again() -> None:
    plan = plan_recover_member(ONE_OFFLINE, "lab", SETTINGS, ONE_OFFLINE.members[2], NOW)
    assert [step.node for step in plan.steps] == ["node3", "", "node3", "", "node3", "node3", ""]
    assert "--learner" in command_lines(plan)[3]
    assert plan.consequences[0].title == "Voting members online: 2 of 3 now, 3 of 3 afterwards"
    assert (
        "During recovery, 2 voting members tolerate no failure; afterwards, 3 voting members tolerate 1 failure."
        in plan.consequences[0].text
    )
    assert not any(word == "rm" for step in plan.steps for word in step.command.argv)
    assert plan.confirmation_name == ""
    profile = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
    assert "'/srv/etcd data'" in to_script(plan, profile).replace("'\"'\"'", "'")


def test_former_member_rejoins() -> None:
    alone = state(member(1))
    plan = plan_recover_member(alone, "lab", SETTINGS, None, NOW)
    assert not any("member remove" in line for line in command_lines(plan) if line.startswith("etcdctl"))
    assert any("node1=https://10.0.0.1:2380,node3=https://10.0.0.3:2380" in line for line in command_lines(plan))


def test_member_recovery_needs_quorum_and_no_other_learner() -> None:
    with pytest.raises(InvalidInput, match="etcd has lost quorum"):
        plan_recover_member(NO_QUORUM, "lab", SETTINGS, NO_QUORUM.members[2])
    learner = state(*ONE_OFFLINE.members, member(4, is_learner=True, name="", node=""))
    with pytest.raises(InvalidInput, match="one new member at a time"):
        plan_recover_member(learner, "lab", SETTINGS, learner.members[2])


def test_force_new_cluster_warns_of_data_loss_and_unreachable_members() -> None:
    one = EtcdNodeSettings("node1", {"ETCD_NAME": "node1", "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380"})
    plan = plan_force_new_cluster(
        state=NO_QUORUM, cluster="lab", settings=one, member=NO_QUORUM.members[0], others=[SETTINGS], now=NOW
    )
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "node1")
    assert [m.severity for m in plan.consequences[:2]] == [Severity.CRITICAL, Severity.CRITICAL]
    assert plan.consequences[1].title == "etcd cannot be stopped on these members from this workstation: node2"
    order = [line.split()[0] for line in command_lines(plan)]
    assert order == ["systemctl", "systemctl", "cp", "sh", "systemctl", "mv", "systemctl"]
    assert "sed" in plan.steps[3].command.argv
    with pytest.raises(InvalidInput, match="etcd has a leader"):
        plan_force_new_cluster(ONE_OFFLINE, "lab", one, ONE_OFFLINE.members[0], [])


def test_most_recent_member_is_recommended() -> None:
    two = state(member(1, is_leader=False), member(2, raft_index=999), *NO_QUORUM.members[1:])
    assert most_up_to_date_member(two) is two.members[1]
    assert most_up_to_date_member(state(member(1, healthy=False))) is None
    one = EtcdNodeSettings("node1", {"ETCD_NAME": "node1", "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380"})
    plan = plan_force_new_cluster(state=two, cluster="lab", settings=one, member=two.members[0], others=[], now=NOW)
    assert plan.consequences[0].text == "node2 has newer data: force the new cluster from that member."


def test_free_space_steps_are_in_order() -> None:
    full = state(alarms=(MemberAlarm("NOSPACE", "node2"),))
    plan = plan_free_space(full, "lab", None)
    assert [line.split()[-1] for line in command_lines(plan)] == [
        *("--physical=true", "defrag", "defrag", "defrag", "disarm", "txn", "txn"),
    ]
    assert plan.steps[3].driver_args["label"] == "node1"  # the leader goes last
    assert "quota unknown" in plan.consequences[0].text
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert plan_free_space(state(), "lab", 8 * MIB).consequences[0].severity is Severity.INFO
    with pytest.raises(InvalidInput, match="node3 is offline"):
        plan_free_space(ONE_OFFLINE, "lab")


def test_corrupt_alarm_is_never_disarmed() -> None:
    with pytest.raises(InvalidInput, match="must not be disarmed"):
        plan_disarm_alarms(state(alarms=(MemberAlarm("CORRUPT", "node2"),)), "lab")
    with pytest.raises(InvalidInput, match="No alarm"):
        plan_disarm_alarms(state(), "lab")


class FakeClient:
    def __init__(self, *alarms: Alarm) -> None:
        self.found = alarms

    def alarms(self, *, job: Job) -> tuple[Alarm, ...]:
        return self.found


def store(now: EtcdState, *alarms: Alarm) -> EtcdHandle:
    client: Any = FakeClient(*alarms)
    nodes: Any = {}
    return EtcdHandle(client, nodes, lambda _job: now)


def test_preconditions_use_the_current_state() -> None:
    job = Job("test")
    alarm = plan_disarm_alarms(state(alarms=(MemberAlarm("NOSPACE", "node2"),)), "lab").steps[0]
    check_alarms = NoOtherAlarm.load(alarm.driver_args, alarm).find_difference
    assert check_alarms(store(state(), Alarm(2, "NOSPACE")), alarm, job) == ""
    assert "CORRUPT" in check_alarms(store(state(), Alarm(2, "CORRUPT")), alarm, job)
    with pytest.raises(StoreError, match="raised again"):
        verify_alarm_cleared(store(state(), Alarm(2, "NOSPACE")), alarm, job)
    verify_alarm_cleared(store(state()), alarm, job)
    step = plan_defragment(state(), "lab").steps[0]
    check_others_healthy = OtherMembersOnline.load(step.driver_args, step).find_difference
    assert check_others_healthy(store(state()), step, job) == ""
    assert "node3 is offline" in check_others_healthy(store(ONE_OFFLINE), step, job)
    assert "no leader" in check_others_healthy(store(NO_QUORUM), step, job)
    two = state(member(1), member(2))
    assert check_others_healthy(store(two), step, job) == ""  # allowed, since the plan warned about it
    assert (
        "2 voting members tolerate no failure: etcd has no quorum" in plan_defragment(two, "lab").consequences[0].text
    )


def test_small_gain_is_not_worth_defragmenting() -> None:
    assert is_worth_defragmenting(member(1))
    assert not is_worth_defragmenting(member(1, db_size_in_use=19 * MIB))
    assert not is_worth_defragmenting(member(1, db_size=100_000, db_size_in_use=0))
    assert not is_worth_defragmenting(member(1, db_size=None))
    alone = plan_defragment(state(member(1)), "lab").consequences[0].text
    assert alone == "1 voting member tolerates no failure: etcd has no quorum in the meantime."


def test_members_that_were_not_selected_are_not_called_too_small() -> None:
    current = state()
    plan = plan_defragment(current, "lab", current.members[:1])
    assert not [item for item in plan.consequences if item.title.startswith("Skipped")]


def test_snapshot_needs_an_online_voting_member() -> None:
    with pytest.raises(InvalidInput, match="is offline"):
        plan_snapshot(ONE_OFFLINE, "lab", ONE_OFFLINE.members[2], "/tmp/x")
    with pytest.raises(InvalidInput, match="learner"):
        plan_snapshot(state(), "lab", member(4, is_learner=True), "/tmp/x")
    assert (
        plan_snapshot(NO_QUORUM, "lab", NO_QUORUM.members[0], "/tmp/x")
        .consequences[0]
        .title.startswith("There is no leader")
    )


def test_nothing_is_compacted_without_a_leader() -> None:
    with pytest.raises(InvalidInput):
        plan_compact(NO_QUORUM, "lab")
    assert command_lines(plan_compact(state(), "lab", 0)) == ["etcdctl compact 5000 --physical=true"]


@pytest.mark.parametrize(
    ("name", "url", "why"),
    [
        ("", "https://10.0.0.4:2380", "not a valid member name"),
        ("a,b=c", "https://10.0.0.4:2380", "not a valid member name"),
        ("node2", "https://10.0.0.4:2380", "already exists"),
        ("node4", "https://10.0.0.2:2380", "already uses"),
        ("node4", "http://10.0.0.4:2380", "use https"),
        ("node4", "10.0.0.4", "port is missing"),
    ],
)
def test_invalid_new_members_are_rejected(name: str, url: str, why: str) -> None:
    with pytest.raises(InvalidInput, match=why):
        plan_add_member(state(), "lab", name, [url])


def test_members_are_found_by_any_of_their_names() -> None:
    odd = state(member(1, id=0xABC, name="m1"), member(2))
    assert {find_member(odd, name).id for name in ("node1", "m1", "abc")} == {0xABC}
    with pytest.raises(InvalidInput, match="no member"):
        find_member(odd, "node9")


def test_removal_records_the_planned_member_list() -> None:
    step = plan_remove_member(state(), "lab", member(2)).steps[0]
    assert step.driver_args["members"] == "1,2,3"
