"""Verifies that gluster applied the change of an option."""

from collections.abc import Mapping

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE
from nasclustergui.subsystems.gluster.options.read import read_explicit_value
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter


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


TASK_WAITERS: Mapping[str, TaskWaiter] = {WaitFor.OPTION_APPLIED: follow_option_applied}
