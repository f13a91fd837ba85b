"""The wizard's blocking work: inspecting the machines, planning and running. Call it in worker threads."""

import threading
from collections.abc import Mapping
from contextlib import ExitStack, closing
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.checks.read import check_machines
from nasclustergui.cluster.setup.description import ClusterDescription, ServicesDescription, StorageDescription
from nasclustergui.cluster.setup.lock import acquire_setup_lock
from nasclustergui.cluster.setup.login import SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.read import read_setup_facts
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.cluster.setup.used_disks import WipeSession
from nasclustergui.core.errors import AlreadyInEffect, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.packages import require_available_packages


@dataclass(frozen=True)
class SetupInspection:
    """The findings of the checks, and the disks of each machine that could be read."""

    report: CheckReport = field(default_factory=CheckReport)
    disks: Mapping[str, DiskSurvey | NasError] = field(default_factory=dict)


@dataclass(frozen=True)
class SetupProposal:
    """The result of planning. There is no plan if the report has obstacles or nothing is left to do."""

    report: CheckReport
    profile: Profile
    plan: Plan | None = None


class SetupWorkflow:
    """Each inspection and each plan gets new connections, since the description may have changed in between."""

    def __init__(self, credentials: SetupCredentials) -> None:
        self._credentials = credentials
        self._session: SetupSession | None = None  # That of the latest plan.
        self._lock = threading.Lock()
        self._setup_lock = ExitStack()

    def inspect(self, description: ClusterDescription, job: Job) -> SetupInspection:
        """Check the machines without the storage and the services, which are chosen later."""
        with closing(SetupSession(_machines_only(description), self._credentials)) as session:
            report = self._check(session, job)
            job.report_progress(_("Looking for blank disks…"))
            tasks = {name: partial(session.nodes_manager.survey_disks, name) for name in report.machines}
            return SetupInspection(report, gather_outcomes(tasks, job))

    def wipe_disk(
        self, description: ClusterDescription, plan: Plan, job: Job, *, typed_confirmation: str
    ) -> DiskSurvey:
        """Run a plan of `plan_wipe_for_setup`, and return the disks of its machine afterwards."""
        self.close()  # An earlier proposal still holds the locks.
        with closing(WipeSession(_machines_only(description), self._credentials)) as session:
            self._check(session, job, lock_machines=True).raise_if_blocked()
            session.executor.run(plan.with_author(session.user), job, typed_confirmation=typed_confirmation)
            return session.nodes_manager.survey_disks(plan.steps[0].node, job)

    def propose(self, description: ClusterDescription, job: Job) -> SetupProposal:
        """Check the machines against the whole description, and plan what is missing.

        A plan keeps other setups of the cluster out until it has run or the workflow is closed. Raises LockHeld.
        """
        with ExitStack() as cleanup:
            with self._lock:
                job.raise_if_cancelled()
                self.close()
                self._setup_lock = cleanup.enter_context(acquire_setup_lock(description.name))
                session = self._session = SetupSession(description, self._credentials)
                self._setup_lock.callback(session.machine_locks.release)
            proposal = self._plan(session, job)
            job.raise_if_cancelled()
            if proposal.plan is not None:
                cleanup.pop_all()
            return proposal

    def _plan(self, session: SetupSession, job: Job) -> SetupProposal:
        proposal = SetupProposal(self._check(session, job, lock_machines=True), session.profile)
        if proposal.report.blocking_findings:
            return proposal
        job.report_progress(_("Planning the setup…"))
        facts = read_setup_facts(session, proposal.report, job, prepare_ssh_key_steps(session, self._credentials))
        try:
            plan = plan_setup(facts)
        except AlreadyInEffect:
            return proposal
        require_available_packages(session.nodes, plan, job)
        return replace(proposal, plan=session.executor.announce_closing(plan.with_author(session.user), job))

    def _check(self, session: SetupSession, job: Job, *, lock_machines: bool = False) -> CheckReport:
        job.report_progress(_("Logging in…"))
        errors = log_in(session.description, session.nodes, self._credentials, job)
        if lock_machines:
            session.lock_machines(job, unreachable=errors)
        stored_nodes = session.existing_profile.nodes if session.existing_profile else ()
        return check_machines(session.description, session.nodes, job, errors, [node.name for node in stored_nodes])

    def run(self, plan: Plan, job: Job, *, typed_confirmation: str, outcomes: list[StepOutcome]) -> None:
        """Run the latest plan. `outcomes` is kept up to date meanwhile."""
        assert self._session is not None
        with self._setup_lock:
            self._session.executor.run(plan, job, typed_confirmation=typed_confirmation, outcomes=outcomes)

    @property
    def profile_file(self) -> Path | None:
        return self._session.file if self._session else None

    def close(self) -> None:
        """Close the connections without waiting, and release the lock. May be called from any thread."""
        if self._session is not None:
            self._session.close()
        self._setup_lock.close()


def _machines_only(description: ClusterDescription) -> ClusterDescription:
    return replace(description, storage=StorageDescription(), services=ServicesDescription(), failover_volume=None)
