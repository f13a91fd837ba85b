"""One alert for each cause, and what the verdict says during maintenance."""

import time
from dataclasses import replace

import pytest

from nasclustergui.cluster.alerts.grouping import group_problems
from nasclustergui.cluster.maintenance.status import RunningMaintenance, others_maintenance, with_maintenance
from nasclustergui.cluster.verdict import FirstSeenTracker, HealthVerdict, compute_verdict, find_problems
from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Problem, Severity
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.monitoring.model import Silence
from tests.recorded.states import having
from tests.recorded.troubles import troubles
from tests.support import cluster_scenes
from tests.support.outages import with_failures

TROUBLES = dict(troubles())
REBOOT = RunningMaintenance("node3", "node3 is rebooting, step 6 of 9", "", time.time(), may_be_down=True)


def verdict_of(state: ClusterState, maintenance: RunningMaintenance | None = None, **ages: float) -> HealthVerdict:
    """Return the verdict. `ages` gives the age of the problems whose keys contain a word; all others are new."""
    problems = find_problems(state)
    now = time.time()
    starts = {
        problem.key: now - max([0, *(ages[word] for word in ages if word in problem.key)]) for problem in problems
    }
    return compute_verdict(state, with_maintenance(FirstSeenTracker(starts).record_first_seen(problems), maintenance))


def grouped_keys(verdict: HealthVerdict) -> dict[str, set[str]]:
    return {alert.cause.key: {problem.key for problem in alert.consequences} for alert in verdict.alerts}


def silenced(state: ClusterState, node: str) -> ClusterState:
    silence = Silence(f"maintenance-{node}", nodes=(node,), ends_at=time.time() + 3600, reason="Reboot")
    return having(state, monitoring=replace(state.states_by_subsystem["monitoring"], silences=(silence,)))


@pytest.mark.parametrize("description", TROUBLES)
def test_every_problem_is_in_one_group_that_is_as_severe_as_its_worst(description: str) -> None:
    state = TROUBLES[description]
    problems = find_problems(state)
    groups = group_problems(problems, state)
    assert sorted(problem.key for group in groups for problem in group.problems) == sorted(p.key for p in problems)
    assert [group.severity for group in groups] == sorted((group.severity for group in groups), reverse=True)
    assert all(problem.severity <= group.severity for group in groups for problem in group.problems)


def test_power_cut_is_one_alert() -> None:
    verdict = verdict_of(with_failures((3,)))
    assert grouped_keys(verdict) == {"nodes/node3/link": {"gluster/data/set/1", "gluster/data/heal", "etcd/members"}}
    assert (verdict.alert_count, verdict.other_problems, len(verdict.related_problems)) == (1, (), 3)


def test_nodes_that_fail_together_are_one_alert_but_the_headline_names_the_damage() -> None:
    verdict = verdict_of(with_failures((2, 3)))
    assert [alert.title for alert in verdict.alerts] == ["node2, node3 are not responding"]
    assert "clients" in verdict.title


def test_second_outage_is_an_alert_of_its_own_and_has_the_joint_consequences() -> None:
    groups = grouped_keys(verdict_of(with_failures((2, 3)), node2=3600, gluster=3600))
    assert groups["nodes/node2/link"] == set()
    assert {"gluster/data/set/1", "etcd/leader"} <= groups["nodes/node3/link"]


def test_brick_on_another_node_is_not_folded_under_an_outage() -> None:
    assert "gluster/data/set/1" in grouped_keys(verdict_of(with_failures((3,), offline_bricks=(2,))))


def test_brick_that_failed_before_its_node_stays_an_alert() -> None:
    groups = grouped_keys(verdict_of(with_failures((3,)), gluster=3600))
    assert groups == {"nodes/node3/link": {"etcd/members"}, "gluster/data/set/1": {"gluster/data/heal"}}


def test_unreadable_subsystem_is_folded_only_if_no_node_responds() -> None:
    errors = {"gluster": ServiceDown("glusterd runs nowhere")}
    assert "gluster/read" in grouped_keys(verdict_of(replace(with_failures((4,)), read_errors=errors)))
    assert list(grouped_keys(verdict_of(replace(TROUBLES["all nodes are silent"], read_errors=errors)))) == [
        "nodes/all"
    ]


def test_circular_causes_are_not_folded() -> None:
    first = Problem("a", Severity.WARN, "A", caused_by_problems=("b",))
    second = Problem("b", Severity.WARN, "B", caused_by_problems=("a",))
    assert len(group_problems((first, second), cluster_scenes.healthy())) == 2


def test_silenced_outage_is_not_green() -> None:
    state = silenced(TROUBLES["a node is silent"], "node1")
    assert (verdict_of(state).display_state, verdict_of(state).label) == ("stopped", "Silenced")


def test_silencing_a_node_does_not_hide_what_another_failure_adds() -> None:
    problems = {problem.key: problem for problem in find_problems(silenced(with_failures((2, 3)), "node2"))}
    assert problems["etcd/leader"].severity is Severity.CRITICAL


@pytest.mark.parametrize("is_silenced", [True, False])
def test_planned_reboot_shows_its_step_and_gives_no_advice(is_silenced: bool) -> None:
    state = with_failures((3,))
    verdict = verdict_of(silenced(state, "node3") if is_silenced else state, REBOOT)
    assert (verdict.display_state, verdict.label, verdict.title) == ("maint", "In maintenance", REBOOT.title)
    (alert,) = verdict.alerts
    assert verdict.alert_count == 0
    assert not any("SSH" in line for problem in alert.problems for line in (problem.text, *problem.advice))


def test_fault_during_maintenance_wins() -> None:
    verdict = verdict_of(silenced(with_failures((3,), offline_bricks=(2,)), "node3"), REBOOT)
    assert (verdict.display_state, verdict.alert_count) == ("critical", 1)
    assert REBOOT.title in [problem.title for problem in verdict.other_problems]


def test_node_that_fails_before_the_work_begins_is_a_fault() -> None:
    assert verdict_of(with_failures((3,)), replace(REBOOT, may_be_down=False)).display_state == "critical"


def test_maintenance_of_another_administrator_needs_both_the_record_and_the_lock() -> None:
    healthy = cluster_scenes.healthy()
    etcd = replace(cluster_scenes.etcd(), pending_maintenance={"node3": DrainMarker("node3")})
    recorded = silenced(having(healthy, etcd=etcd), "node3")
    lock = LockStatus(LockState.HELD_BY_OTHER, LockHolder("anna@desk", "1", "Reboot node3", "node/node3"))
    maintenance = others_maintenance(lock, recorded)
    assert maintenance is not None
    assert (maintenance.title, maintenance.may_be_down) == ("node3 is in maintenance", True)
    assert "anna@desk" in maintenance.text
    assert others_maintenance(LockStatus(LockState.FREE), recorded) is None
    assert others_maintenance(lock, healthy) is None
