"""The precondition for changing a quorum rule.

The checks return a sentence on what is wrong, or "" if the condition holds.
"""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.pool import Pool, PreconditionCheck

OLD_VALUE_ARG_PREFIX = "before "  # the step argument "before OPTION" holds the option's value at planning time


def quorum_unchanged(pool: Pool, step: Step, job: Job) -> str:
    """Check that the quorum options still have the values from which the plan's consequences were derived."""
    options = pool.read_volume(step.driver_args["volume"], job).options
    planned = {
        name.removeprefix(OLD_VALUE_ARG_PREFIX): v
        for name, v in step.driver_args.items()
        if name.startswith(OLD_VALUE_ARG_PREFIX)
    }
    unchanged = all(options.get(name, "") == value for name, value in planned.items())
    return (
        ""
        if unchanged
        else _("Someone else has changed the quorum settings of {volume} in the meantime.").format(
            volume=step.driver_args["volume"]
        )
    )


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (quorum_unchanged,)
