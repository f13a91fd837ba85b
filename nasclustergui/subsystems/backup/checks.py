"""The postconditions of backup plans."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.backup.read import read_backups


@dataclass(frozen=True)
class RetentionActive(Check[Nodes], postcondition="retention.active"):
    name: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        backups = read_backups(nodes[step.node], self.name, job)
        return _("Retention paused") if any(backup.unusual and backup.job == self.name for backup in backups) else ""
