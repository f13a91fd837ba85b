"""The precondition for changing a quorum rule."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool

OLD_VALUE_ARG_PREFIX = "before "  # the step argument "before OPTION" holds the option's value at planning time


@dataclass(frozen=True)
class QuorumUnchanged(VolumeCheck, precondition="quorum_unchanged"):
    """The quorum options still have the values from which the plan's consequences were derived."""

    step_args: Mapping[str, str]

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        options = pool.read_volume(self.volume, job).options
        planned = {name: value for name, value in self.step_args.items() if name.startswith(OLD_VALUE_ARG_PREFIX)}
        if all(options.get(name.removeprefix(OLD_VALUE_ARG_PREFIX), "") == value for name, value in planned.items()):
            return ""
        return _("Someone else has changed the quorum settings of {volume} in the meantime.").format(volume=self.volume)


def same_quorum(volume: Volume, options: Iterable[str]) -> QuorumUnchanged:
    return QuorumUnchanged(volume.name, {OLD_VALUE_ARG_PREFIX + name: volume.options.get(name, "") for name in options})
