"""Tests of quorum and fault tolerance before and after membership changes."""

import pytest

from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.etcd.members.quorum import assess_add, assess_promote, assess_remove, initial_cluster
from nasclustergui.subsystems.etcd.model import Member, QuorumCounts, count_quorum


def members(healthy: int, silent: int = 0, learners: int = 0) -> tuple[Member, ...]:
    voters = [Member(n + 1, f"m{n}", healthy=n < healthy) for n in range(healthy + silent)]
    return (*voters, *(Member(100 + n, f"l{n}", healthy=True, is_learner=True) for n in range(learners)))


@pytest.mark.parametrize(
    ("voters", "majority", "tolerance"), [(1, 1, 0), (2, 2, 0), (3, 2, 1), (4, 3, 1), (5, 3, 2), (6, 4, 2), (7, 4, 3)]
)
def test_quorum_and_tolerance(voters: int, majority: int, tolerance: int) -> None:
    quorum = count_quorum(members(voters))
    assert (quorum.majority, quorum.failure_tolerance, quorum.spare_voters, quorum.has_quorum) == (
        majority,
        tolerance,
        tolerance,
        True,
    )


def test_learners_do_not_count_towards_quorum() -> None:
    quorum = count_quorum(members(2, 1, learners=2))
    assert quorum == QuorumCounts(3, 2, 2)
    assert quorum.spare_voters == 0
    assert not count_quorum(()).has_quorum


def test_fourth_voter_does_not_improve_tolerance() -> None:
    assessment = assess_add(members(3), learner=True)
    assert (assessment.severity, assessment.is_refused, assessment.needs_confirmation) == (Severity.OK, False, False)
    assert assessment.after == QuorumCounts(3, 3, 1)
    assert (
        "3 voting members tolerate 1 failure; 4 voting members still tolerate only 1, so add another member "
        "afterwards, or none at all." in assessment.reason
    )


def test_fifth_voter_improves_tolerance() -> None:
    four = (*members(4), Member(9, "l", healthy=True, is_learner=True))
    assessment = assess_promote(four, four[-1])
    assert assessment.reason == "4 voting members tolerate 1 failure; 5 voting members tolerate 2 failures."
    assert (assessment.after, assessment.severity) == (QuorumCounts(5, 5, 0), Severity.OK)


def test_adding_an_unstarted_voter_can_break_quorum() -> None:
    assessment = assess_add(members(1), learner=False)
    assert (assessment.needs_confirmation, assessment.severity) == (True, Severity.CRITICAL)
    assert not assessment.after.has_quorum
    assert assess_add(members(3), learner=False).severity is Severity.WARN
    assert not assess_add(members(3), learner=False).needs_confirmation


def test_offline_learner_cannot_be_promoted() -> None:
    learner = Member(9, "l", is_learner=True)
    assert assess_promote((*members(3), learner), learner).is_refused


def test_removals() -> None:
    three = members(3)
    assessment = assess_remove(three, three[0])
    assert (assessment.needs_confirmation, assessment.is_refused) == (True, False)
    assert assessment.reason == "Afterwards, 2 voting members tolerate no failure: the next failure blocks all changes."
    one_down = members(2, 1)
    assert assess_remove(one_down, one_down[0]).is_refused  # removing a healthy member while another is offline
    dead = assess_remove(one_down, one_down[2])
    assert (dead.is_refused, dead.needs_confirmation, dead.severity) == (False, False, Severity.OK)
    assert assess_remove(members(1), members(1)[0]).is_refused
    five = members(5)
    assert (assess_remove(five, five[0]).needs_confirmation, assess_remove(five, five[0]).is_refused) == (False, False)
    learner = members(3, 0, 1)
    assert assess_remove(learner, learner[-1]).severity is Severity.OK


def test_changes_are_refused_without_quorum() -> None:
    broken = members(1, 2)
    for assessment in (assess_add(broken, learner=True), assess_remove(broken, broken[2])):
        assert assessment.is_refused
        assert assessment.reason.startswith("1 of 3 voting members are online, but 2 are required")


def test_initial_cluster_of_a_new_member() -> None:
    known = (Member(1, "m0", peer_urls=("https://a:2380",)), Member(2, "m1", peer_urls=("https://b:1", "https://b:2")))
    wanted = "m0=https://a:2380,m1=https://b:1,m1=https://b:2,m2=https://c:2380"
    assert initial_cluster(known, "m2", ["https://c:2380"]) == wanted
    added = (*known, Member(3, "", peer_urls=("https://c:2380",)))
    assert initial_cluster(added, "m2", ["https://c:2380"]) == wanted
    with pytest.raises(PlanOutdated, match="never started"):
        initial_cluster(added, "m3", ["https://d:2380"])
