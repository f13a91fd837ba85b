"""The precondition for changing an option."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.options.read import read_explicit_value
from nasclustergui.subsystems.gluster.pool import Pool


@dataclass(frozen=True)
class OptionUnchanged(VolumeCheck, precondition="option_unchanged"):
    option: str
    old: str
    was_set: bool

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        current = read_explicit_value(pool, self.volume, self.option, job)
        before = self.old if self.was_set else None
        text = _("Someone else has changed {option} to {value} in the meantime.")
        if current is None:
            text = _("Someone else has reset {option} in the meantime.")
        return "" if current == before else text.format(option=self.option, value=current)
