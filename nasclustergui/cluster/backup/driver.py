"""Runs the steps of a backup or restore that happen on this workstation."""

from collections.abc import Callable
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.execution.checks import BaseDriver, CheckTable

DRIVER = "cluster-backup"


class BackupDriver(BaseDriver):
    """Calls the functions of the session's one plan, so that the plan itself contains no secret."""

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, *, run: Callable[[Job], object], find_difference: Callable[[Job], str]) -> None:
        self._run = run
        self.find_difference = find_difference

    def run(self, node: str, command: Command, job: Job) -> Result:
        self._run(job)
        return Result(0, stdout="")


@dataclass(frozen=True)
class MatchesBackup(Check[BackupDriver], postcondition="matches_backup"):
    def find_difference(self, driver: BackupDriver, step: Step, job: Job) -> str:
        return driver.find_difference(job)
