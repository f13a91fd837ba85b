"""Checks before an option is changed, and verification that gluster applied the change.

A precondition check returns why the step must not run, or "" if it may.
"""

from __future__ import annotations

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE
from nasclustergui.subsystems.gluster.options.read import read_explicit_value
from nasclustergui.subsystems.gluster.pool import Pool, PreconditionCheck, TaskWaiter


def option_unchanged(pool: Pool, step: Step, job: Job) -> str:
    """Check that the option has not been changed since the plan was built."""
    args = step.driver_args
    current = read_explicit_value(pool, args["volume"], args["option"], job)
    before = args["old"] if args["was_set"] else None
    text = _("Someone else has changed {option} to {value} in the meantime.")
    if current is None:
        text = _("Someone else has reset {option} in the meantime.")
    return "" if current == before else text.format(option=args["option"], value=current)


def follow_option_applied(pool: Pool, step: Step, job: Job) -> None:
    """Raise NasError if the option was not changed. Gluster reports success for some changes that it does not
    apply.
    """
    args = step.driver_args
    current = read_explicit_value(pool, args["volume"], args["option"], job)
    expected = args["new"] or None
    # a pool option at its default counts as not set
    if current == expected or (args["volume"] == POOL_SCOPE and current is None):
        return
    current_text = current if current is not None else _("its default")
    text = _("Gluster reported that {option} was changed, but it is set to {value}")
    hint = _("Refresh the options. Someone else may have changed this option at the same time.")
    raise NasError(text.format(option=args["option"], value=current_text), hint=hint)


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (option_unchanged,)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_option_applied,)
