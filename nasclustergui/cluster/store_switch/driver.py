"""Runs the step that compares both stores after a copy."""

from nasclustergui.cluster.store_switch.model import DRIVER, StoreComparison
from nasclustergui.cluster.store_switch.read import compare_stores
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.session.session import Session


def register_driver_and_compare_stores(session: Session, target: StoreKind, job: Job) -> StoreComparison:
    """Read what a copy is planned from, and enable the session to run it."""
    session.drivers.builtin[DRIVER] = ComparisonDriver(session)
    return compare_stores(session, target, job)


class ComparisonDriver(BaseDriver):
    """Runs `nasclustergui store verify`."""

    runs_on_workstation = True

    def __init__(self, session: Session) -> None:
        self._session = session

    def run(self, node: str, command: Command, job: Job) -> Result:
        target = StoreKind(command.argv[command.argv.index("--to") + 1])
        exact = "--exact" in command.argv
        comparison = compare_stores(self._session, target, job)
        summary = comparison.summary(include_extra_keys=exact)
        if comparison.differing_keys(include_extra_keys=exact):
            raise PlanOutdated(summary, hint=_("The keys were changed in the meantime. Copy them again."))
        job.set_result_summary(summary, {"may_be_incomplete": comparison.acls_may_hide_keys})
        return Result(0, stdout="")
