"""The postcondition of copying directory attributes."""

from dataclasses import replace

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.inspection.attributes import differing_directories, read_samples
from nasclustergui.subsystems.gluster.pool import Pool


class SampledAttributesEqual(VolumeCheck, postcondition="sampled_attributes_equal"):
    """A sample on the disks confirms what the step has verified for all directories through its mounts."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = pool.read_volume(self.volume, job)
        # Every brick is tried, since their status would need the lock.
        volume = replace(volume, bricks=tuple(replace(brick, online=True) for brick in volume.bricks))
        samples = read_samples(pool, [volume], job)
        if paths := sorted(map(printable, differing_directories(volume, samples))):
            return _("These directories differ between the sets: {paths}.").format(paths=summarize_names(paths))
        return samples.error_for(volume)
