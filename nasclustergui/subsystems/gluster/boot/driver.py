"""The postcondition that a mount is restored at boot.

A verifier returns "" if the step had its effect, and otherwise what it observed.
"""

from __future__ import annotations

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.boot.plans import has_remedy
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.boot.reboot import explain_obstacle
from nasclustergui.subsystems.gluster.pool import Pool, PostconditionVerifier, VerifierArgs


def mounted_at_boot(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the path would be mounted at boot.

    Only causes that a plan can fix for this mount are reported. The check before the next reboot reports the others.
    """
    path = args["path"]
    obstacles = read_obstacles(pool, step.node, [path], job)[path]
    fixable = [obstacle for obstacle in obstacles if obstacle.mount.target == path and has_remedy(obstacle)]
    return " ".join(cause for cause, _remedy in map(explain_obstacle, fixable))


# The names of the functions in these tables are stored in plans and must not change.

# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (mounted_at_boot,)
