"""Verify that a restarted manager has loaded its modules."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DaemonKind


@dataclass(frozen=True)
class ManagerLoadsModules(Check[CephManager], postcondition="manager.loads_modules"):
    """The manager has rejoined without the fault, and one of the managers is active."""

    name: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        managers = manager.read(job).daemons_of(DaemonKind.MANAGER)
        if not any(each.name == self.name and not each.fails_on_bcrypt for each in managers):
            return _("The manager {name} has not loaded its modules.").format(name=self.name)
        return "" if any(each.status == "active" for each in managers) else _("No manager is active.")
