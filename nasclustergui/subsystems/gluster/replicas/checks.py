"""The checks about a verification, and about the comparison after a heal."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.comparison_wait import uncompared_reason, wait_for_comparison
from nasclustergui.subsystems.gluster.replicas.read import read_verification


class CopiesCompared(VolumeCheck, precondition="copies_compared"):
    """GlusterFS may take each file from any brick of its set. The check waits for a comparison that is due."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = pool.read_full_state(job).volume(self.volume)
        if volume is None:
            return ""
        volume = wait_for_comparison(pool, volume, job)
        if volume.verification.difference_count:
            text = _("Damaged files could replace good ones, because the bricks of {volume} differ.")
            return text.format(volume=volume.name)
        return uncompared_reason(volume, volume.bricks)


@dataclass(frozen=True)
class SetIsVerifying(VolumeCheck, postcondition="set_is_verifying"):
    """The set's verification runs or, without `running`, is paused. One that has finished counts as both."""

    set_index: int
    running: bool

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        reports = read_verification(pool, pool.read_volume(self.volume, job), job).sets
        if self.set_index >= len(reports) or not reports[self.set_index].sequence:
            return _("The reports of the verification have not been read.")
        report = reports[self.set_index]
        if self.running:
            return _("The verification is paused.") if report.paused else report.error
        return _("A verification is running.") if report.is_running else ""
