"""The postcondition that a mount is restored at boot."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.boot.read import read_obstacles
from nasclustergui.subsystems.gluster.boot.remedies import explain_obstacle, has_remedy
from nasclustergui.subsystems.gluster.pool import Pool


@dataclass(frozen=True)
class MountedAtBoot(Check[Pool], postcondition="mounted_at_boot"):
    """No cause remains that a plan can fix for this mount. The check before the next reboot reports the others."""

    path: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        obstacles = read_obstacles(pool, step.node, [self.path], job)[self.path]
        fixable = [obstacle for obstacle in obstacles if obstacle.mount.target == self.path and has_remedy(obstacle)]
        return " ".join(cause for cause, _remedy in map(explain_obstacle, fixable))
