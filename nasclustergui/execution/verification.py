"""Checks a step's postconditions until they hold or time out."""

import time
from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, OutcomeUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Patience
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import (
    COMMAND_VERIFIER,
    TASK_WAITER_VERIFIER,
    Postcondition,
    PostconditionFailed,
    PostconditionPending,
    PostconditionUnsatisfiable,
)
from nasclustergui.core.waiting import StallReporter
from nasclustergui.execution.driver import Driver, Verifier

FIRST_PAUSE = 0.25  # Seconds; doubled after each attempt.
LONGEST_PAUSE = 2.0
MAX_QUOTED_OUTPUT = 200  # Characters of a command's output that are quoted in an error.


def wait_for_postconditions(
    conditions: Sequence[Postcondition], step: Step, drivers: Mapping[str, Driver], job: Job
) -> None:
    """Return once every condition has been observed.

    Raises:
        PostconditionFailed: The cluster's state differs from what was expected.
        OutcomeUnknown: The cluster's state could not be read.
        Cancelled: The job was cancelled.
    """
    for condition in conditions:
        if (
            condition.verifier != TASK_WAITER_VERIFIER
        ):  # Otherwise the driver saw it while waiting for the step's background work.
            job.report_progress(_("Verifying: {condition}").format(condition=condition.description))
            _wait_for(condition, step, drivers, job)
        job.write_output(step.node, _("Verified: {condition}").format(condition=condition.description))


def _wait_for(condition: Postcondition, step: Step, drivers: Mapping[str, Driver], job: Job) -> None:
    deadline = time.monotonic() + condition.timeout
    pause = FIRST_PAUSE
    stall = StallReporter(job)
    patience = Patience()
    while True:
        # A slow attempt that started before the deadline is followed by one more.
        is_last_attempt = time.monotonic() >= deadline
        try:
            difference = _difference(condition, step, drivers, job)
        except PostconditionUnsatisfiable as error:
            raise PostconditionFailed(step.title, condition.description, [error.message_with_hint]) from error
        except PostconditionPending as pending:
            difference = pending.obstacle.text
            if patience.has_run_out(pending.obstacle):
                differences = [difference, pending.obstacle.stop_reason]
                raise PostconditionFailed(step.title, condition.description, differences) from pending
            if is_last_attempt:
                raise PostconditionFailed(step.title, condition.description, [difference]) from pending
        except NasError as error:
            if is_last_attempt:
                raise _not_verifiable(condition, step, error) from error
            difference = str(error)
        else:
            if not difference:
                return
            if is_last_attempt:
                raise PostconditionFailed(step.title, condition.description, [difference])
        stall.update(difference, difference)
        job.sleep(pause)
        pause = min(2 * pause, LONGEST_PAUSE)


def _difference(condition: Postcondition, step: Step, drivers: Mapping[str, Driver], job: Job) -> str:
    """Check the condition once. Return "" if it holds, otherwise what was observed instead."""
    if condition.verifier == COMMAND_VERIFIER:
        return _command_difference(condition, condition.args.get("node", step.node), drivers["nodes"], job)
    name = condition.driver or step.driver
    driver = drivers.get(name)
    if not isinstance(driver, Verifier):
        raise InvalidInput(_("The component “{driver}” is not available.").format(driver=name))
    return driver.verify(condition, step, job)


def _command_difference(condition: Postcondition, node: str, nodes_driver: Driver, job: Job) -> str:
    assert condition.command is not None
    try:
        output = nodes_driver.run(node, condition.command, job).stdout.strip()
    except CommandFailed as error:
        output = error.output.strip()
        if not output:
            return _("The check on {node} exited with status {status}.").format(node=node, status=error.status)
    else:
        if output == condition.args.get("output", output).strip():
            return ""
    return _("{node} reports “{output}”.").format(node=node, output=output[:MAX_QUOTED_OUTPUT])


def _not_verifiable(condition: Postcondition, step: Step, error: NasError) -> OutcomeUnknown:
    text = _("“{title}” was applied, but this could not be verified: {condition}.")
    return OutcomeUnknown(
        text.format(title=step.title, condition=condition.description),
        hint=_(
            "Check the state of the cluster before you try again. An operation that was started may still be running."
        ),
        details=f"{error}\n{error.details}".strip(),
    )
