"""The precondition check for renaming an old directory at a brick path.

A precondition check returns why the step must not run, or "" if it may.
"""

from __future__ import annotations

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.pool import Pool, PreconditionCheck


def places_as_seen(pool: Pool, step: Step, job: Job) -> str:
    """Check that the directory is unchanged since planning and has not become a brick."""
    node = step.driver_args["node"]
    path = step.driver_args["path"]
    for volume in pool.read_volumes_and_peers(job).volumes:
        if any(brick.node == node and brick.path == path for brick in volume.bricks):
            text = _("{path} on {node} is now a brick of volume {volume}.")
            return text.format(path=path, node=node, volume=volume.name)
    result = inspect_brick_paths(pool, {node: [path]}, job)[node]
    if isinstance(result, NasError):
        raise result
    current = result[0]
    if (current.state.value, current.volume_id) != (step.driver_args["state"], step.driver_args["volume_id"]):
        return _("{path} on {node} has changed since the plan was made.").format(path=path, node=node)
    return ""


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (places_as_seen,)
