"""The precondition check for renaming an old directory at a brick path.

A precondition check returns why the step must not run, or "" if it may.
"""

from __future__ import annotations

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.pool import Check, Pool


def places_as_seen(pool: Pool, step: Step, job: Job) -> str:
    """Check that the directory is unchanged since planning and has not become a brick."""
    node = step.args["node"]
    path = step.args["path"]
    for volume in pool.read_info(job).volumes:
        if any(brick.node == node and brick.path == path for brick in volume.bricks):
            text = _("{path} on {node} is now a brick of volume {volume}.")
            return text.format(path=path, node=node, volume=volume.name)
    result = inspect_brick_paths(pool, {node: [path]}, job)[node]
    if isinstance(result, NasError):
        raise result
    current = result[0]
    if (current.state.value, current.volume_id) != (step.args["state"], step.args["volume_id"]):
        return _("{path} on {node} has changed since the plan was made.").format(path=path, node=node)
    return ""


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.check`.
CHECKS: tuple[Check, ...] = (places_as_seen,)
