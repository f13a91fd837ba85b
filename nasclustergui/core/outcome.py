"""The outcome of each step of a plan."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _

OUTPUT_KEPT_PER_END = 4096  # Characters kept at each end of a long output.
MAX_LISTED_STEPS = 15  # Beyond this, a summary gives only the number of the steps that were done or not run.


class StepState(StrEnum):
    NOT_RUN = "not run"
    RUNNING = "running"
    DONE = "done"
    FAILED = "failed"
    UNKNOWN = "unknown"  # It may or may not have taken effect.
    UNDONE = "undone"
    NOT_IN_EFFECT = "not in effect"  # The command succeeded, but a postcondition does not hold.


@dataclass(frozen=True)
class StepOutcome:
    """The outcome of one step.

    Attributes:
        number: Starts at 1.
        exit_code: The command's exit status, or None if there was no result.
        output: The command's output, shortened in the middle and with secrets masked.
    """

    number: int
    title: str
    node: str
    state: StepState = StepState.NOT_RUN
    exit_code: int | None = None
    output: str = ""


def aborted_plan_summary(outcomes: Sequence[StepOutcome]) -> str:
    """Summarize which steps of an aborted plan were done.

    Return "" if its only step failed, since the error says it all.
    """
    if all(outcome.state is StepState.NOT_RUN for outcome in outcomes):
        return _("Nothing was done.")
    if len(outcomes) == 1 and outcomes[0].state in (StepState.FAILED, StepState.UNKNOWN, StepState.NOT_IN_EFFECT):
        return ""
    templates = {
        StepState.DONE: _("Done: {steps}."),
        StepState.UNDONE: _("Rolled back: {steps}."),
        StepState.FAILED: _("Failed: {steps}."),
        StepState.NOT_IN_EFFECT: _("Applied, but not in effect: {steps}."),
        StepState.RUNNING: _("Started: {steps}."),
        StepState.UNKNOWN: _("Outcome unknown: {steps}."),
        StepState.NOT_RUN: _("Not run: {steps}."),
    }
    parts = []
    for state, sentence in templates.items():
        steps = [f"{outcome.number} {outcome.title}" for outcome in outcomes if outcome.state is state]
        if len(steps) > MAX_LISTED_STEPS and state in (StepState.DONE, StepState.NOT_RUN):
            steps = [_("{n} of {count} steps").format(n=len(steps), count=len(outcomes))]
        if steps:
            parts.append(sentence.format(steps="; ".join(steps)))
    return " ".join(parts)


def shorten_output(text: str) -> str:
    omitted = len(text) - 2 * OUTPUT_KEPT_PER_END
    if omitted <= 0:
        return text
    mark = "\n" + _("[{n} characters omitted]").format(n=omitted) + "\n"
    return text[:OUTPUT_KEPT_PER_END] + mark + text[-OUTPUT_KEPT_PER_END:]
