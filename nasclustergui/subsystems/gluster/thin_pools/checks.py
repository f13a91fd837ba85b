"""The precondition for giving up a working brick."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.pool import Pool


@dataclass(frozen=True)
class RestOfSetOnline(VolumeCheck, precondition="rest_of_set_online"):
    brick: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_full_state(job)
        volume = state.volume(self.volume)
        brick_set = volume.brick_set_of(self.brick) if volume else ()
        if not brick_set:
            return _("{brick} is no longer a brick of {volume}.").format(brick=self.brick, volume=self.volume)
        if offline := [brick.name for brick in brick_set if brick.name != self.brick and not brick.online]:
            return _("Bricks of {volume} are offline: {bricks}.").format(volume=self.volume, bricks=", ".join(offline))
        if suspects := [brick.name for brick in brick_set if brick.name != self.brick and brick.suspicion]:
            return _("Writes may have been lost on {bricks}.").format(bricks=", ".join(suspects))
        return state.status_error
