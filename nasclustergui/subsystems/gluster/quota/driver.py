"""Preconditions and postconditions of quota steps.

The checks return a sentence on what is wrong, or "" if the condition holds. The argument "objects" is set if the
limit is on the number of files (gluster's `limit-objects`) rather than on their size.
"""

from __future__ import annotations

from math import isclose

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.pool import Pool, PostconditionVerifier, PreconditionCheck, VerifierArgs
from nasclustergui.subsystems.gluster.quota.model import is_quota_enabled
from nasclustergui.subsystems.gluster.quota.read import NoSuchDirectory, read_limits


def quota_on(pool: Pool, step: Step, job: Job) -> str:
    """Check that quotas are still enabled."""
    text = _("Quotas have been disabled on {volume} in the meantime.").format(volume=step.driver_args["volume"])
    return "" if is_quota_enabled(pool.read_volume(step.driver_args["volume"], job).options) else text


def quota_off(pool: Pool, step: Step, job: Job) -> str:
    """Check that quotas are still disabled."""
    text = _("Quotas have been enabled on {volume} in the meantime.").format(volume=step.driver_args["volume"])
    return text if is_quota_enabled(pool.read_volume(step.driver_args["volume"], job).options) else ""


def limit_unchanged(pool: Pool, step: Step, job: Job) -> str:
    """Check that the limit has not changed since the plan was built.

    The argument "old" is "HARD PERCENT", "" if there was no limit, or "?" if it was unknown, so that any value passes.
    """
    args = step.driver_args
    if args["old"] == "?":
        return ""
    try:
        limit = read_limits(pool, args["volume"], bool(args["objects"]), job, args["path"]).get(args["path"])
    except NoSuchDirectory:
        return _("Directory {path} does not exist on {volume}.").format(path=args["path"], volume=args["volume"])
    current = f"{limit.hard} {limit.soft_percent}" if limit is not None else ""
    text = _("Someone else has changed the limit on {path} in the meantime.")
    return "" if current == args["old"] else text.format(path=args["path"])


def quota_limit_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the hard limit equals the argument "hard", or that there is none if that is "".

    A limit passes while gluster hides its numbers, which it does until usage is counted. If a path is not UTF-8,
    gluster rounds them, so a difference of 5 % is tolerated.
    """
    path = args["path"]
    limit = read_limits(pool, args["volume"], bool(args["objects"]), job, path).get(path)
    if limit is None:
        return _("{path} has no quota limit of this type.").format(path=printable(path)) if args["hard"] else ""
    tolerance = 0.05 if limit.rounded else 0.0
    if args["hard"] and (limit.hard is None or isclose(limit.hard, int(args["hard"]), rel_tol=tolerance)):
        return ""
    return _("Gluster reports a hard limit of {hard} for {path}.").format(hard=limit.hard or DASH, path=printable(path))


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (quota_on, quota_off, limit_unchanged)
# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (quota_limit_is,)
