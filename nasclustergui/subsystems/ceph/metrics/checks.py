"""Verify that the manager's Prometheus module has started."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.manager import CephManager


@dataclass(frozen=True)
class ServesMetrics(Check[CephManager], postcondition="serves-metrics"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return "" if "prometheus" in manager.query("mgr", "services", job=job) else _("The module has not started.")
