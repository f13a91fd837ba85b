"""Configuration drift: runners that differ from the one shipped with the application."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.backup.plans.jobs import plan_install_runner


def drifts(state: BackupState, _manager: object, _cluster: Cluster, _job: Job) -> Iterator[Drift]:
    for node in state.readable_nodes:
        if node.reports and not node.is_runner_current:
            yield Drift(
                key=f"backup/runner/{node.name}",
                setting=_("Backup runner"),
                node=node.name,
                desired_value=_("this release"),
                file_value=_("another release"),
                running_value="",
                explanation=_("The program that runs the backup jobs differs from that of this application."),
                severity=Severity.INFO,
                enforce_plan_factory=partial(plan_install_runner, state),
            )
