"""The base classes of etcd's checks."""

from abc import abstractmethod
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.etcd.store import EtcdHandle


@dataclass(frozen=True)
class EtcdCheck(Check[EtcdHandle]):
    """A check against etcd. Postconditions have no fields: they take the expected result from the step's command."""


class ReportedByEtcd(EtcdCheck):
    """A check with a yes-or-no answer. Set `expected` to False to negate it."""

    expected = True

    @abstractmethod
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool: ...

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        if self.is_reported(store, step, job) == self.expected:
            return ""
        return _("etcd does not report the expected state.")
