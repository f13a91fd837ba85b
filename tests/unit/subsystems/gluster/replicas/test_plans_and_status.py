"""What the application makes of the nodes' reports, and which repairs it plans."""

import json
import struct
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
from nasclustergui.subsystems.gluster.replicas.attribute_values import attribute_value_text
from nasclustergui.subsystems.gluster.replicas.health import verification_problems
from nasclustergui.subsystems.gluster.replicas.model import SCHEDULE_OPTION, SetReport
from nasclustergui.subsystems.gluster.replicas.plans import plan_repair_replicas
from nasclustergui.subsystems.gluster.replicas.read import combine_reports, parse_findings, parse_reports
from nasclustergui.subsystems.gluster.replicas.replaced.plans import plan_restore_copies, select_copies
from nasclustergui.subsystems.gluster.replicas.text import aspects_text, brief_status_text, copy_lines, summary_text
from tests.recorded.pools import state, volume
from tests.support.replica_states import DIFFERENCES, REPLACED_COPIES, SCAN, verified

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
    assert only_good_copies(differing, [brick.name], {brick.name: 0})


@pytest.mark.parametrize(
    ("position", "is_online", "is_refused"), [(0, True, True), (0, False, False), (2, True, False)]
)
def test_good_brick_may_not_leave_a_damaged_one_behind(position: int, is_online: bool, is_refused: bool) -> None:
    differing = verified(difference_count=1, good_copy_holders=((0, 1),))
    leaving = replace(differing.bricks[position], online=is_online)
    bricks = tuple(leaving if brick.name == leaving.name else brick for brick in differing.bricks)
    pending = dict.fromkeys((brick.name for brick in bricks), 0)
    assert bool(only_good_copies(replace(differing, bricks=bricks), [leaving.name], pending)) is is_refused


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


def test_difference_that_clients_cannot_see_is_a_warning() -> None:
    assert [problem.severity for problem in verification_problems(verified(minor_count=1))] == [Severity.WARN]


def test_automatic_removal_is_a_warning_with_its_name_and_brick() -> None:
    record = {"volume_id": KEY[0], "brick": KEY[1], "removed_count": 1, "removed_examples": ["/contract.pdf"]}
    reports = parse_reports(GlusterResponse(Command(("cat",)), Result(0, json.dumps(record), ""), "node1"))
    verification = combine_reports(volume(), {"node1": reports}, {}, now=0)
    (problem,) = verification_problems(replace(volume(), verification=verification))
    assert problem.severity is Severity.WARN
    assert f"/contract.pdf ({volume().bricks[0].name})" in problem.text


def test_attribute_is_shown_by_name_and_value_for_each_copy() -> None:
    first, *others = DIFFERENCES[0].copies
    copies = (replace(first, attribute_values={"user.tag": b"red".hex()}), *others)
    difference = replace(DIFFERENCES[0], copies=copies, verdict={"metadata": (1, 2)})
    assert aspects_text(difference) == "user.tag"
    assert [line.strip() for line in copy_lines(difference)[1::2]] == ['user.tag: "red"', *["user.tag: not set"] * 2]


EVERYONE = struct.pack("<BB6sI", 1, 1, b"\0\0\0\0\0\1", 0)
WINDOWS_ACL = (
    struct.pack("<HH74x10s72x", 4, 4, b"posix_acl")
    + struct.pack("<HHIIII", 1, 0x9004, 180, 0, 0, 192)
    + EVERYONE
    + struct.pack("<HHIBBHI", 2, 28, 1, 0, 3, 20, 0x1F01FF)
    + EVERYONE
)


@pytest.mark.parametrize(
    ("name", "value", "text"),
    [
        ("security.NTACL", WINDOWS_ACL, "O:S-1-1-0D:P(A;OICI;0x1f01ff;;;S-1-1-0)"),
        ("security.NTACL", WINDOWS_ACL[:4], "0x04000400"),
        ("system.posix_acl_access", struct.pack("<IHHI", 2, 8, 5, 100), "group:100:r-x"),
        ("trusted.glusterfs.quota.limit-set.1", struct.pack(">qq", 1 << 30, 80), "(1073741824 B), soft limit 80 %"),
    ],
)
def test_attribute_values_are_decoded(name: str, value: bytes, text: str) -> None:
    assert text in attribute_value_text(name, value.hex())


def test_only_whole_copies_are_restored() -> None:
    assert select_copies(REPLACED_COPIES, ["team/2019/"]) == list(REPLACED_COPIES[:2])
    with pytest.raises(InvalidInput, match="Only its owner"):
        plan_restore_copies(volume(), select_copies(REPLACED_COPIES, ["/team"]), state(volume()), "lab")
