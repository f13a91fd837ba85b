"""What the application makes of the nodes' reports, and which repairs it plans."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.replicas.health import verification_problems
from nasclustergui.subsystems.gluster.replicas.model import SCHEDULE_OPTION, SetReport
from nasclustergui.subsystems.gluster.replicas.plans import plan_repair_replicas
from nasclustergui.subsystems.gluster.replicas.read import combine_reports, parse_findings, parse_reports
from nasclustergui.subsystems.gluster.replicas.text import brief_status_text, summary_text
from tests.recorded.pools import state, volume
from tests.support.replica_states import DIFFERENCES, SCAN, verified

KEY = (volume().uuid, *(f"{brick.host_uuid}:{brick.path}" for brick in volume().bricks))


def repair(*paths: str, source: str = "") -> Plan:
    return plan_repair_replicas(volume(), DIFFERENCES, paths, source, state(volume()), "lab")


def test_repair_leaves_what_has_no_majority() -> None:
    assert [step.title for step in repair().steps] == ["Repair 1 entry in set 1"]
    assert "Differences that remain: 2" in [consequence.title for consequence in repair().consequences]


def test_source_that_lacks_a_directory_announces_the_deletion_of_all_entries() -> None:
    plan = repair("/team/new", source=volume().bricks[0].name)
    assert (plan.risk, plan.consequences[0].severity) == (Risk.DESTRUCTIVE, Severity.CRITICAL)
    assert plan.consequences[0].title.endswith("lacks them: 2")


@pytest.mark.parametrize(("path", "source"), [("/team/new", ""), ("/other", ""), ("/team/new", "node9:/x")])
def test_unclear_repair_is_refused(path: str, source: str) -> None:
    with pytest.raises(InvalidInput):
        repair(path, source=source)


def test_newest_report_about_these_bricks_counts() -> None:
    reports = {
        "node1": [(KEY, SetReport(sequence=1)), (("deleted volume", *KEY[1:]), SetReport(sequence=9))],
        "node2": [(KEY, SetReport(sequence=2, difference_count=3, requested=1)), (KEY, SetReport(error="Refused"))],
    }
    scheduled = replace(volume(), options={SCHEDULE_OPTION: "daily,2,all,0"})
    result = combine_reports(scheduled, reports, {"node3": "Timed out"}, now=SCAN.started)
    assert (result.difference_count, result.error, result.read_error, result.is_overdue) == (3, "Refused", "", True)


@pytest.mark.parametrize("errors", [{}, {"node1": "Timed out"}])
def test_unread_reports_are_not_taken_for_missing_ones(errors: dict[str, str]) -> None:
    assert combine_reports(volume(), {}, errors, now=0).status == "unknown"


def test_differences_are_critical_while_the_scan_still_runs() -> None:
    (problem,) = verification_problems(verified(scans=(SCAN,), difference_count=1))
    assert problem.severity is Severity.CRITICAL


@pytest.mark.parametrize(("position", "is_needed"), [(0, False), (2, True)])
def test_brick_with_the_only_good_copy_may_not_leave(position: int, is_needed: bool) -> None:
    differing = verified(difference_count=2, good_copy_holders=((0, 1), (2,)))
    brick = differing.bricks[position]
    effects = failure_effects(state(differing), FailureScenario(failed_nodes=frozenset({brick.node})))
    assert any(effect.harm >= Harm.OUTAGE for effect in effects) is is_needed
    assert bool(only_good_copies(differing, [brick.name], {brick.name: 0})) is is_needed


def test_last_verified_says_what_was_left_out() -> None:
    assert brief_status_text(verified(last_scan=None)) == "Never verified"
    assert brief_status_text(verified(skipped_count=1)) == "Partly verified"
    assert brief_status_text(verified(last_scan=replace(SCAN, content_since=5))).endswith("recent content")
    dispersed = replace(verified(), disperse=3)
    assert brief_status_text(dispersed).endswith("without content")
    assert "cannot be compared" in summary_text(dispersed)


@pytest.mark.parametrize("parse", [parse_reports, parse_findings])
@pytest.mark.parametrize("output", ["{", "[]\n[]", "{}", "1\n2", '{"volume_id": "", "bricks": [], "scans": 1}'])
def test_damaged_report_is_an_error(parse: Any, output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse(GlusterResponse(Command(("cat",)), Result(0, output, ""), "node1"))
