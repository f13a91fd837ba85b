"""The criteria of the fault campaign, and its report."""

from pathlib import Path

import pytest

from tests.faults.kinds import Fault, Kind
from tests.faults.report import summary
from tests.faults.results import Answer, Miss, Mode, Result, append_result, has_passed, load_results, names_fault

MODE = Mode.ROUND_TRIPS
FAILURES = {"SMB": "no response"}
NAMED = Answer("Act now", names_fault=True)


def result(answer: Answer, kind: str = "hang", **fields) -> Result:
    return Result(f"shares:{kind}:node2:smbd:node1", 1, {MODE: answer}, **fields)


@pytest.mark.parametrize(
    ("judged", "misses"),
    [
        (result(Answer("Healthy")), []),
        (result(Answer("Healthy"), passing_failures=FAILURES), []),
        (result(Answer("Healthy"), client_failures=FAILURES), [Miss.FALSE_HEALTHY, Miss.NOT_NAMED]),
        (result(NAMED, client_failures=FAILURES), []),
        (result(Answer("Needs attention")), [Miss.NOT_NAMED]),
        (result(Answer("Healthy"), "none"), []),
        (result(Answer("Not known"), "none"), [Miss.FALSE_ALARM]),
        (result(Answer("Healthy", may_reboot="go"), reboot_failures=FAILURES), [Miss.FALSE_GO]),
        (result(Answer("Healthy", may_reboot="no"), reboot_failures=FAILURES), []),
    ],
)
def test_misses(judged: Result, misses: list[Miss]) -> None:
    assert judged.misses(MODE) == misses


def test_nine_of_ten_must_be_named_and_judged() -> None:
    for flawed in (result(Answer("Act now")), Result("shares:hang:node2:smbd:node1", 1, error="no such process")):
        assert has_passed([*[result(NAMED)] * 9, flawed])
        assert not has_passed([*[result(NAMED)] * 8, flawed])
    assert not has_passed([])


def test_one_false_answer_fails_the_campaign() -> None:
    assert not has_passed([*[result(NAMED)] * 99, result(Answer("Healthy"), client_failures=FAILURES)])


@pytest.mark.parametrize(
    ("place", "nodes", "severity", "title", "is_named"),
    [
        ("node1", [1], "warn", "SMB on node1 fails", True),
        ("node1", [1], "warn", "SMB at 10.77.0.11 fails", True),
        ("node1", [1], "warn", "SMB on node10 and node2 fails", False),
        ("node1", [1], "info", "SMB on node1 fails", False),
        ("node1", [1], "critical", "smbd hangs", True),
        ("node1+node2", [1, 2], "warn", "node2 is cut off", True),
        ("all", [1, 2], "warn", "SMB on node2 fails", False),
        ("all", [1, 2], "warn", "SMB on node1 and node2 fails", True),
        ("cluster", [1], "warn", "SMB on node1 fails", False),
    ],
)
def test_naming_rule(place: str, nodes: list[int], severity: str, title: str, is_named: bool) -> None:
    fault = Fault(Kind.HANG, place, "smbd", dict.fromkeys(nodes, ()), cause_words=("smbd",))
    problem = {"severity": severity, "title": title, "text": "", "subject": "", "todo": "Check smbd on node1."}
    assert names_fault([problem], fault) is is_named


def test_runs_are_summed_up_with_the_commands_that_repeat_their_misses(tmp_path: Path) -> None:
    file = tmp_path / "faults.jsonl"
    append_result(file, result(NAMED, client_failures=FAILURES, seconds={"fault": 4, "recovery": 6}))
    append_result(file, result(Answer("Healthy", may_reboot="go"), rebooted=True, reboot_failures=FAILURES))
    text = summary(load_results(file))
    assert "| shares | 2 | 1 | 0 | 1 of 1 | 0 of 0 | 1 of 1 | 5 |" in text
    assert "`./run faults --only shares:hang:node2:smbd:node1 --reboot-rate 1`" in text
    assert "Without round trips" not in text


def test_a_write_once_volume_may_be_healthy_only_with_its_note():
    def misses(option: str, problem: str) -> list[Miss]:
        answers = {Mode.ROUND_TRIPS: Answer("Healthy", [problem])}
        record = Result(f"gluster:option:cluster:{option}:node1", 1, answers, {"mount": "Read-only file system"})
        return record.misses(Mode.ROUND_TRIPS)

    note = "info: Volume files is write-once: files cannot be changed or deleted"
    assert misses("features.worm", note) == []
    assert misses("features.worm", "") == misses("features.read-only", note) == [Miss.FALSE_HEALTHY, Miss.NOT_NAMED]
