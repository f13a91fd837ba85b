"""The postconditions of the steps that control a verification."""

from __future__ import annotations

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.read import read_verification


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
