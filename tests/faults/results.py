"""The record of a draw, and the rules that judge it."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import Any

from tests.faults.kinds import Fault, Kind
from tests.lab.paths import node_address, node_name

HEALTHY = "Healthy"
GO = "go"
MIN_NAMED_RATE = 0.9
# Options whose purpose is to refuse clients, and the note that the status must then have.
DELIBERATE_RESTRICTIONS = {"features.worm": "is write-once"}


class Mode(StrEnum):
    ROUND_TRIPS = "with round trips"
    NO_ROUND_TRIPS = "without round trips"


class Miss(StrEnum):
    FALSE_HEALTHY = "Healthy while the client fails"
    FALSE_GO = "GO, but the client fails"
    FALSE_ALARM = "alarm without a fault"
    NOT_NAMED = "neither node nor cause named"


@dataclass
class Answer:
    """What the application said in one mode. `may_reboot` is empty if it was not asked."""

    verdict: str
    problems: list[str] = field(default_factory=list)
    names_fault: bool = False
    may_reboot: str = ""


@dataclass
class Result:
    """The record of one draw. Failures are error messages by client.

    Attributes:
        client_failures: The clients that failed both before and after `status`.
        passing_failures: Those that failed only once.
        reboot_failures: The other clients that failed while the node was down or after it was back.
        error: Why the draw could not be judged.
        rebuild_reason: Why the lab had to be rebuilt afterwards.
    """

    draw: str
    seed: int
    answers: dict[str, Answer] = field(default_factory=dict)
    client_failures: dict[str, str] = field(default_factory=dict)
    passing_failures: dict[str, str] = field(default_factory=dict)
    rebooted: bool = False
    reboot_failures: dict[str, str] = field(default_factory=dict)
    error: str = ""
    rebuild_reason: str = ""
    seconds: dict[str, float] = field(default_factory=dict)

    @property
    def scene(self) -> str:
        return self.draw.split(":")[0]

    @property
    def has_fault(self) -> bool:
        return self.draw.split(":")[1] != Kind.NONE

    def has_unexplained_failure(self, mode: str) -> bool:
        """Return whether a client fails, unless that is the purpose of the drawn option and the status says so."""
        notes = (note for option, note in DELIBERATE_RESTRICTIONS.items() if option in self.draw.split(":"))
        is_explained = any(note in problem for note in notes for problem in self.answers[mode].problems)
        return bool(self.client_failures) and not is_explained

    def needs_naming(self, mode: str) -> bool:
        """Return whether there is anything to explain. A fault that neither side notices is harmless."""
        return self.has_fault and (self.has_unexplained_failure(mode) or self.answers[mode].verdict != HEALTHY)

    def misses(self, mode: str) -> list[Miss]:
        answer = self.answers[mode]
        conditions = {
            Miss.FALSE_HEALTHY: answer.verdict == HEALTHY and self.has_unexplained_failure(mode),
            Miss.FALSE_GO: answer.may_reboot == GO and self.reboot_failures,
            Miss.FALSE_ALARM: answer.verdict != HEALTHY and not self.has_fault and not self.client_failures,
            Miss.NOT_NAMED: self.needs_naming(mode) and not answer.names_fault,
        }
        return [miss for miss, applies in conditions.items() if applies]


@dataclass(frozen=True)
class Score:
    """The judged draws of one mode."""

    mode: str
    results: Sequence[Result]

    @classmethod
    def of(cls, results: Iterable[Result], mode: str) -> Score:
        return cls(mode, [result for result in results if mode in result.answers])

    def count(self, miss: Miss) -> int:
        return sum(miss in result.misses(self.mode) for result in self.results)

    @property
    def to_name(self) -> int:
        return sum(result.needs_naming(self.mode) for result in self.results)

    @property
    def named(self) -> int:
        return self.to_name - self.count(Miss.NOT_NAMED)

    @property
    def meets_criteria(self) -> bool:
        false_answers = sum(map(self.count, (Miss.FALSE_HEALTHY, Miss.FALSE_GO, Miss.FALSE_ALARM)))
        return not false_answers and self.named >= MIN_NAMED_RATE * self.to_name


def has_passed(results: Sequence[Result]) -> bool:
    """Return whether all criteria hold in both modes, and at least nine of ten draws could be judged."""
    judged = sum(bool(result.answers) for result in results)
    is_complete = judged > 0 and judged >= 0.9 * len(results)
    return is_complete and all(Score.of(results, mode).meets_criteria for mode in Mode)


def names_fault(problems: Iterable[Mapping[str, Any]], fault: Fault) -> bool:
    """Return whether the problems of `status --json` name the fault's nodes or cause. Advice does not count."""
    alarms = [problem for problem in problems if problem["severity"] not in ("ok", "info")]
    text = " ".join(str(problem[part]) for problem in alarms for part in ("title", "text", "subject"))

    def is_mentioned(*words: str) -> bool:
        return any(re.search(rf"(?<!\w){re.escape(word)}(?!\w)", text, re.IGNORECASE) for word in words)

    names_nodes = any(all(is_mentioned(node_name(n), node_address(n)) for n in nodes) for nodes in fault.node_sets)
    return names_nodes or is_mentioned(*fault.cause_words)


def append_result(file: Path, result: Result) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("ab", buffering=0) as output:  # one write, so that several campaigns can share the file
        output.write(json.dumps(asdict(result), ensure_ascii=False).encode() + b"\n")


def load_results(file: Path) -> list[Result]:
    results = []
    for record in map(json.loads, file.read_text("utf-8").splitlines()):
        answers = {mode: Answer(**answer) for mode, answer in record["answers"].items()}
        results.append(Result(**record | {"answers": answers}))
    return results
