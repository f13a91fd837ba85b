"""What has become worse in the cluster while a plan ran."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, join_sentences

NEW_OUTAGE = "new outage"  # The outcome of a plan, in the audit log and in JSON output.
FAILED_CHECK = "check failed"  # Likewise.


@dataclass(frozen=True)
class SideEffects:
    """The result of comparing the cluster before and after a plan.

    Attributes:
        outages: The new outages of which the plan did not warn.
        problems: The other new critical problems.
        not_compared: Sentences on what could not be compared.
        failed_checks: Those of `problems` that keep what the plan has created or changed from serving its clients.
    """

    outages: tuple[Problem, ...] = ()
    problems: tuple[Problem, ...] = ()
    not_compared: tuple[str, ...] = ()
    failed_checks: tuple[Problem, ...] = ()

    @property
    def failures(self) -> tuple[Problem, ...]:
        """What keeps the plan from counting as a success."""
        return self.outages + self.failed_checks

    @property
    def outcome(self) -> str:
        """The outcome of a plan whose steps are all done."""
        if self.outages:
            return NEW_OUTAGE
        return FAILED_CHECK if self.failed_checks else "done"

    def followed_by(self, later: SideEffects) -> SideEffects:
        return SideEffects(
            outages=self.outages + later.outages,
            problems=self.problems + later.problems,
            not_compared=tuple(dict.fromkeys(self.not_compared + later.not_compared)),
            failed_checks=self.failed_checks + later.failed_checks,
        )

    def lines(self) -> Iterator[str]:
        for outage in self.outages:
            yield _("New outage: {problem}").format(problem=_description(outage))
        for problem in self.problems:
            if problem in self.failed_checks:
                yield _("Failed check: {problem}").format(problem=_description(problem))
            else:
                yield _("New problem: {problem}").format(problem=problem.title)
        if self.not_compared:
            yield join_sentences(_("The check for new outages is incomplete."), *self.not_compared)

    def json_data(self) -> dict[str, Any]:
        return {
            "outages": [_problem_data(outage) for outage in self.outages],
            "problems": [
                {**_problem_data(problem), "failed_check": problem in self.failed_checks} for problem in self.problems
            ],
            "not_compared": list(self.not_compared),
        }


def _description(problem: Problem) -> str:
    return join_sentences(problem.title, problem.text, *problem.advice)


def _problem_data(problem: Problem) -> dict[str, Any]:
    return {"key": problem.key, "title": problem.title, "text": problem.text, "todo": list(problem.advice)}
