"""The preconditions and postconditions of maintenance steps. They raise their objection, since it is final."""

from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.cluster.maintenance.driver import MaintenanceDriver
from nasclustergui.cluster.maintenance.results import require_newest_kernel, require_updates_installed
from nasclustergui.core.check import Check
from nasclustergui.core.check_args import flag
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.upgrades import upgrade_command


@dataclass(frozen=True)
class MayGoDown(Check[MaintenanceDriver], precondition="go"):
    """The reboot check answers GO, at once or after a wait.

    Unless the node `reboots`, units that would not start at boot are no obstacle, since the work may be to enable them.
    """

    node: str
    reboots: Annotated[bool, flag("yes", "no")] = True
    switches_over: bool = False

    def find_difference(self, driver: MaintenanceDriver, step: Step, job: Job) -> str:
        state = driver.wait_for_go(self.node, job, will_reboot=self.reboots, will_switch_over=self.switches_over)
        if not step.node:  # the gate step before the drain
            driver.state_before = state
        return ""


@dataclass(frozen=True)
class UpdatesInstalled(Check[MaintenanceDriver], postcondition="updates"):
    def find_difference(self, driver: MaintenanceDriver, step: Step, job: Job) -> str:
        if step.command == upgrade_command():
            with suppress(NasError):  # Only keeps the list of pending updates current.
                driver.session.nodes_manager.inspector.read_updates(step.node, job, force=True)
        require_updates_installed(driver.session.nodes[step.node], job)
        return ""


@dataclass(frozen=True)
class NewestKernelRuns(Check[MaintenanceDriver], postcondition="kernel"):
    def find_difference(self, driver: MaintenanceDriver, step: Step, job: Job) -> str:
        require_newest_kernel(driver.session.nodes[step.node], job)
        return ""
