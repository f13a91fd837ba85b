"""Count the results of a test part, so that no failure looks like a pass."""

from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

SKIPPED = 77  # exit status of a part that cannot run here


@dataclass(frozen=True)
class PartResult:
    """The results of a part.

    Attributes:
        flaky: The tests that failed at first and passed on the second attempt.
        crashed: Whether its process was killed, timed out or ended in another way than with failed tests.
        is_unfinished: Whether it was stopped at the end of a time budget. Only its failures count.
    """

    passed: int = 0
    failed: int = 0
    skipped: int = 0
    flaky: tuple[str, ...] = field(default=(), compare=False)
    crashed: bool = field(default=False, compare=False)
    is_unfinished: bool = field(default=False, compare=False)

    def __add__(self, other: PartResult) -> PartResult:
        return PartResult(
            passed=self.passed + other.passed,
            failed=self.failed + other.failed,
            skipped=self.skipped + other.skipped,
            flaky=self.flaky + other.flaky,
        )

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def tests_with_outcome(report: Path, *, passed: bool) -> set[str]:
    """Return the names of the tests in pytest's report that passed, or of those that failed."""
    succeeded: set[str] = set()
    failed: set[str] = set()
    for case in ElementTree.parse(report).getroot().iter("testcase") if report.exists() else ():
        name = f"{case.get('classname')}::{case.get('name')}"
        tags = {child.tag for child in case}
        if tags & {"failure", "error"}:
            failed.add(name)
        elif "skipped" not in tags:
            succeeded.add(name)
    return succeeded - failed if passed else failed


def failure_log(report: Path) -> Path:
    """Return the file in which pytest names each failed test at once. It writes the report only at its end."""
    return report.with_suffix(".failed")


def count_logged_failures(report: Path) -> int:
    log = failure_log(report)
    return len(set(log.read_bytes().splitlines())) if log.exists() else 0


def result_of_exit_status(code: int) -> PartResult:
    """Return the results of a part that is not a pytest run."""
    return PartResult(passed=int(code == 0), failed=int(code not in (0, SKIPPED)), skipped=int(code == SKIPPED))


def result_of_report(report: Path, code: int) -> PartResult:
    """Return the totals of a pytest report. A crash without a report or a failed test counts as one failure."""
    if not report.exists():
        return PartResult(failed=1)
    suites = ElementTree.parse(report).getroot().iter("testsuite")
    total = PartResult()
    for suite in suites:
        tests = int(suite.get("tests", 0))
        skipped = int(suite.get("skipped", 0))
        failed = int(suite.get("failures", 0)) + int(suite.get("errors", 0))
        total += PartResult(tests - failed - skipped, failed, skipped)
    return total + PartResult(failed=int(code != 0 and total.failed == 0))
