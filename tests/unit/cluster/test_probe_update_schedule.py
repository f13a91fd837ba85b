"""A window updates a stale list of probes by itself, and leaves everything else to the administrator."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.file_server.answers.summary import find_answers
from nasclustergui.cluster.probes.update_schedule import FIRST_DELAY, MAX_DELAY, ProbeUpdateSchedule, UpdateDecision
from nasclustergui.cluster.verdict import compute_verdict
from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.errors import LockHeld, NasError
from nasclustergui.core.events import Severity, Urgency
from nasclustergui.machines.programs.catalog import INSTALLED_PROBES
from nasclustergui.machines.programs.model import ProgramStatus
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.monitoring.model import MonitoredProbes, MonitoringState, Receivers, ScrapingFacts
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from tests.support.monitoring_states import healthy_monitoring
from tests.support.shares import NODES, OFFICE, PROFILE, with_nodes

LEAVE, WAIT, UPDATE = UpdateDecision
FREE = LockStatus(LockState.FREE)
WITH_WRITE_TESTS = with_nodes(OFFICE, *NODES, has_probe_account=True)


def monitoring(installed: str, wanted: str, program: ProgramStatus = ProgramStatus.CURRENT) -> MonitoringState:
    facts = ScrapingFacts(probes_checksum=installed, programs=((INSTALLED_PROBES.name, program),))
    state = healthy_monitoring()
    return replace(
        state,
        nodes=tuple(replace(node, scraping_facts=facts) for node in state.nodes),
        receivers=Receivers(webhooks=("https://example.org/",)),
        pending_probes=None if installed == wanted else MonitoredProbes(wanted, ("probe_runner",), "[{}]"),
    )


def cluster(state: MonitoringState, **profile: Any) -> ClusterState:
    return ClusterState(replace(PROFILE, **profile), states_by_subsystem={MONITORING.id: state})


STALE = cluster(monitoring("old", "new"))


def seconds_until_update(
    schedule: ProbeUpdateSchedule, state: ClusterState, start: float, lock: LockStatus = FREE
) -> int | None:
    ticks = range(2 * int(MAX_DELAY))
    return next((n for n in ticks if schedule.decide(state, lock, start + n, runs_plan=False) is UPDATE), None)


def test_a_stale_list_is_updated_once_and_without_a_warning() -> None:
    schedule = ProbeUpdateSchedule()
    decisions = [schedule.decide(STALE, FREE, now, runs_plan=False) for now in (0, FIRST_DELAY, 10 * FIRST_DELAY)]
    assert decisions == [WAIT, UPDATE, WAIT]


@pytest.mark.parametrize(("lock", "runs_plan"), [(FREE, True), (LockStatus(LockState.HELD_BY_OTHER), False)])
def test_a_running_plan_postpones_the_update_and_the_warning(lock: LockStatus, runs_plan: bool) -> None:
    schedule = ProbeUpdateSchedule()
    assert {schedule.decide(STALE, lock, now, runs_plan=runs_plan) for now in range(0, 3600, 60)} == {WAIT}
    assert seconds_until_update(schedule, STALE, 3600) == FIRST_DELAY


@pytest.mark.parametrize(
    "state",
    [
        cluster(monitoring("new", "new")),
        cluster(monitoring("old", "new"), read_only=True),
        cluster(monitoring("", "new")),
        cluster(monitoring("old", "new", ProgramStatus.OUTDATED)),
        cluster(monitoring("old", "new", ProgramStatus.NEWER)),
        replace(STALE, read_errors={MONITORING.id: NasError("No response.")}),
        replace(STALE, states_by_subsystem={**STALE.states_by_subsystem, "share": WITH_WRITE_TESTS}),
    ],
    ids=["current", "read-only", "stopped", "older program", "later release", "unread", "profile without write tests"],
)
def test_anything_else_is_left_alone(state: ClusterState) -> None:
    schedule = ProbeUpdateSchedule()
    assert {schedule.decide(state, FREE, now, runs_plan=False) for now in range(0, 3600, 60)} == {LEAVE}


def test_nothing_runs_without_the_lock() -> None:
    broken = LockStatus(LockState.UNAVAILABLE, unavailable_reason="etcd has no leader.")
    assert seconds_until_update(ProbeUpdateSchedule(), STALE, 0, broken) is None


def test_failures_back_off_and_no_longer_hold_back_the_warning() -> None:
    schedule = ProbeUpdateSchedule()
    delays = []
    for start in range(0, 8000, 1000):
        delays.append(seconds_until_update(schedule, STALE, start))
        schedule.finish(start + MAX_DELAY, error=NasError("The disk is full."))
    assert delays == [20, 40, 80, 160, 320, 640, 900, 900]
    assert schedule.decide(STALE, FREE, 8000, runs_plan=False) is LEAVE


def test_a_taken_lock_is_no_failure() -> None:
    schedule = ProbeUpdateSchedule()
    seconds_until_update(schedule, STALE, 0)
    schedule.finish(30, error=LockHeld("Taken."))
    assert schedule.decide(STALE, FREE, 30, runs_plan=False) is WAIT


def test_a_list_that_another_window_has_replaced_is_not_installed_again() -> None:
    schedule = ProbeUpdateSchedule()
    seconds_until_update(schedule, STALE, 0)
    schedule.finish(30, has_written=True)
    schedule.decide(cluster(monitoring("new", "new")), FREE, 40, runs_plan=False)
    assert seconds_until_update(schedule, cluster(monitoring("theirs", "new")), 50) is None
    schedule.decide(cluster(monitoring("later", "later")), FREE, 5000, runs_plan=False)
    assert seconds_until_update(schedule, cluster(monitoring("later", "new")), 5001) == FIRST_DELAY


def test_only_an_overdue_list_is_a_problem_and_the_least_urgent_one() -> None:
    state = monitoring("old", "new")
    overdue = replace(state, pending_probes=state.pending_probes._replace(is_overdue=True))

    def ratings(reading: MonitoringState) -> list[tuple[Severity, Urgency]]:
        problems = MONITORING.problems(reading, ())
        return [(problem.severity, problem.urgency) for problem in problems if problem.key == "monitoring/old-probes"]

    assert (ratings(state), ratings(overdue)) == ([], [(Severity.WARN, min(Urgency))])
    assert ProbeUpdateSchedule().decide(cluster(overdue), FREE, 0, runs_plan=True) is LEAVE


def test_the_warning_is_something_to_do_but_not_the_headline() -> None:
    reading = monitoring("old", "new")
    reading = replace(reading, pending_probes=reading.pending_probes._replace(is_overdue=True))
    problems = tuple(problem for problem in MONITORING.problems(reading, ()) if problem.key == "monitoring/old-probes")
    verdict = compute_verdict(cluster(reading), problems)
    answers = find_answers(cluster(reading), verdict)
    assert (verdict.severity, answers.headline.endswith("nodes online")) == (Severity.WARN, True)
    assert answers.advice[0].startswith("The probes that Prometheus runs are missing or outdated. Set up")
