"""The setup wizard at each of its steps, with made-up machines to which it never connects."""

from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.setup.description import FailoverVolumeDescription, ServicesDescription, StorageDescription
from nasclustergui.cluster.setup.workflow import SetupProposal, SetupWorkflow
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.local.secret_store import SecretStore
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.support.setup_surveys import DESCRIPTION, inspection_of, report_with, survey

STEP_COUNT = 9


def setup_wizards(window: QWidget | None, jobs: JobRunner) -> Iterator[SetupWizard]:
    report = report_with(survey(1, cores=2, programs_by_port={2379: "web"}), survey(2, cores=2))
    proposal = SetupProposal(report, DESCRIPTION.ssh_only_profile)
    machines = tuple(replace(machine, disks=("/dev/sdb",)) for machine in DESCRIPTION.machines)
    states = (StepState.FAILED, StepState.DONE, StepState.NOT_RUN)
    for index in range(STEP_COUNT):
        wizard = SetupWizard(jobs, SecretStore(), window)
        wizard.description = replace(
            DESCRIPTION,
            machines=machines,
            storage=StorageDescription(client_networks=("192.0.2.0/24",)),
            services=ServicesDescription(
                "web",
                "192.0.2.100/24",
                prometheus=True,
                smb_addresses=("192.0.2.201",),
                share="web",
                notifications=True,
                disk_monitoring=True,
            ),
        )
        wizard.inspection = inspection_of(report)
        wizard.workflow = Mock(
            SetupWorkflow, inspect=Mock(return_value=wizard.inspection), propose=Mock(return_value=proposal)
        )
        wizard.progress_step.outcomes = [StepOutcome(n, "web", f"node{n}", state) for n, state in enumerate(states, 1)]
        wizard.progress_step.show_interruption(Job("web"), Unreachable("node1"))
        wizard.done_step.show_cluster(wizard.description, proposal)
        wizard.show_step(wizard.steps[index])
        yield wizard
    wizard = SetupWizard(jobs, SecretStore(), window)
    wizard.description = DESCRIPTION  # Without disks, it cannot have a failover volume.
    wizard.inspection = inspection_of(report)
    wizard.show_step(wizard.storage_step)
    yield wizard
    wizard = SetupWizard(jobs, SecretStore(), window)
    wizard.description = replace(
        DESCRIPTION, machines=machines, failover_volume=FailoverVolumeDescription("web", "192.0.2.210")
    )
    wizard.inspection = inspection_of(report)
    wizard.show_step(wizard.services_step)
    yield wizard
