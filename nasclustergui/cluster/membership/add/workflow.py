"""Check a new machine, plan its addition and run that, for the window and the command line. Blocks."""

from collections.abc import Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, replace

from nasclustergui.cluster.membership.add.describe import PresentCluster, describe_cluster, describe_machine
from nasclustergui.cluster.membership.add.plans import plan_add_node, usable_disks
from nasclustergui.cluster.setup.checks.model import CheckReport, SetupFinding
from nasclustergui.cluster.setup.checks.read import check_machines
from nasclustergui.cluster.setup.checks.report import build_report
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.description_validation import is_host_name
from nasclustergui.cluster.setup.login import ConfirmHostKey, SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.cluster.setup.read import read_setup_facts
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, NodeRole, Profile, with_node
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.secret_store import StoreOrPromptCredentials
from nasclustergui.machines.block_devices.model import DiskSurvey, SurveyedDevice
from nasclustergui.machines.packages import require_available_packages
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.backup.lifecycle import jobs_for_new_member
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.backup.read import read_credentials
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.logs.subsystem import LOGS


@dataclass(frozen=True)
class AdditionProposal:
    """What the checks found, and the plan or the reason why there is none.

    Attributes:
        findings: Those about the new machine, and the blocking ones about the members.
        disks: All disks of the machine, of which the `usable_disks` can be chosen.
        result: None if a finding blocks the plan.
    """

    findings: tuple[SetupFinding, ...]
    disks: tuple[SurveyedDevice, ...] = ()
    usable_disks: tuple[SurveyedDevice, ...] = ()
    chosen_disks: tuple[SurveyedDevice, ...] = ()
    result: Plan | NasError | None = None


class _NewMachineCredentials(SetupCredentials):
    """Shares the password between the new machine's login and its sudo, but not with the members."""

    def sudo_password(self, user: str, host: str) -> Secret | None:
        if host in self.machine_hosts:
            return super().sudo_password(user, host)
        return self.wrapped_credentials.sudo_password(user, host)


class AdditionSession(SetupSession):
    """The members of an open cluster and one more machine."""

    def __init__(
        self, cluster: Session, present: PresentCluster, node: NodeProfile, credentials: SetupCredentials
    ) -> None:
        members = present.description.machines
        description = replace(present.description, machines=(*members, describe_machine(node)))
        super().__init__(description, credentials, file=cluster.file, cluster_lock=cluster.cluster_lock)
        self.complete_nodes = frozenset(machine.name for machine in members)
        self.joins_ceph = present.joins_ceph

    def _preflight(self, plan: Plan, job: Job) -> None:
        """The administrator's own description is kept, since the derived one names no shares or sizes."""
        self.machine_locks.require_held()


def require_addable(profile: Profile, node: NodeProfile) -> None:
    """Raise InvalidInput unless the machine is new, or the node of this name. That allows a run to be continued."""
    if not is_host_name(node.name):
        text = _("“{value}” cannot be used as a host name.").format(value=node.name)
        hint = _("Use up to 63 letters from a to z, digits and hyphens, without a domain.")
        raise InvalidInput(text, hint=hint, field="name")
    listed = profile.node(node.name)
    if listed is None or listed.host != node.host:
        validate_profile(with_node(profile, node))


class AdditionWorkflow:
    """One addition to an open cluster.

    Attributes:
        session: That of the latest plan. It keeps the machines locked until `close` is called.
    """

    def __init__(self, cluster: Session, credentials: Credentials | None) -> None:
        self._cluster = cluster
        self._credentials = _NewMachineCredentials(credentials)
        self.session: AdditionSession | None = None

    def propose(
        self,
        node: NodeProfile,
        disks: Sequence[str] | None,
        job: Job,
        *,
        confirm_host_key: ConfirmHostKey | None = None,
        lock_wait_seconds: float | None = 0.0,
    ) -> AdditionProposal:
        """Log in, check and plan. Raises NasError if the cluster cannot be read, or another setup is running.

        Args:
            disks: None takes all usable ones.
            lock_wait_seconds: None takes no lock, for a plan that is only shown.
        """
        require_addable(self._cluster.profile, node)
        node = self._cluster.profile.node(node.name) or node
        self.close()
        job.report_progress(_("Checking the nodes…"))
        present = describe_cluster(self._cluster, node.name, job)
        with ExitStack() as cleanup:
            session = AdditionSession(self._cluster, present, node, self._credentials)
            self.session = cleanup.enter_context(closing(session))
            job.report_progress(_("Logging in…"))
            self._credentials.machine_hosts.add(node.host)
            machine = replace(session.description, machines=(describe_machine(node),))
            if errors := log_in(machine, session.nodes, self._credentials, job, confirm_host_key):
                return AdditionProposal(build_report(machine, errors).findings)
            if lock_wait_seconds is not None:
                session.lock_machines(job, unreachable=(), wait_seconds=lock_wait_seconds)
            report = check_machines(session.description, session.nodes, job, {}, session.complete_nodes)
            proposal = self._choose_disks_and_plan(session, report, node, disks, job)
            job.raise_if_cancelled()
            if isinstance(proposal.result, Plan):
                cleanup.pop_all()
            return proposal

    def _choose_disks_and_plan(
        self, session: AdditionSession, report: CheckReport, node: NodeProfile, disks: Sequence[str] | None, job: Job
    ) -> AdditionProposal:
        if report.blocking_findings:
            return AdditionProposal(_relevant_findings(report, node.name))
        job.report_progress(_("Looking for blank disks…"))
        survey = session.nodes_manager.survey_disks(node.name, job)
        usable = usable_disks(session.description, report.machines[node.name], survey)
        chosen = usable if disks is None else _require_usable(survey, disks, usable)
        session.description = _with_disks(session.description, node.name, chosen)
        report = build_report(session.description, report.machines)  # The memory that is needed depends on the disks.
        proposal = AdditionProposal(_relevant_findings(report, node.name), survey.devices, tuple(usable), tuple(chosen))
        if report.blocking_findings:
            return proposal
        job.report_progress(_("Planning the setup…"))
        try:
            return replace(proposal, result=self._plan(session, report, node, job))
        except InvalidInput as error:
            return replace(proposal, result=error)

    def _plan(self, session: AdditionSession, report: CheckReport, node: NodeProfile, job: Job) -> Plan:
        facts = read_setup_facts(session, report, job, prepare_ssh_key_steps(session, self._credentials))
        runs_backups = self._cluster.has_subsystem(BACKUP) and node.role != NodeRole.COMPUTE_ONLY
        backups = self._cluster.require_manager(BACKUP).read(job) if runs_backups else BackupState()
        jobs = jobs_for_new_member(backups, node.name)
        credentials = {status.name: read_credentials(self._cluster.nodes, status, job) for status in jobs}
        log_sender = LOGS.read_lifecycle_steps(session, node.name, LifecycleEvent.JOIN, job)
        plan = plan_add_node(facts, node.name, backups, credentials, log_sender)
        require_available_packages(session.nodes, plan, job)
        return plan

    def run(self, plan: Plan, job: Job, *, typed_confirmation: str, lock_timeout: float | None) -> None:
        """Run the latest plan, and pass its changes of the profile on to the open cluster."""
        session = self.session
        assert session is not None
        if isinstance(credentials := self._credentials.wrapped_credentials, StoreOrPromptCredentials):
            self._credentials.share_sudo_passwords(credentials.store)
        try:
            session.executor.run(plan, job, typed_confirmation=typed_confirmation, lock_timeout=lock_timeout)
        finally:
            stored = session.read_stored_profile()
            self._cluster.change_profile(lambda _profile: stored)

    def close(self) -> None:
        """Close the connections without waiting. May be called from any thread."""
        if self.session is not None:
            self.session.close()


def _with_disks(description: ClusterDescription, node: str, disks: Sequence[SurveyedDevice]) -> ClusterDescription:
    names = tuple(device.stable_name for device in disks)
    machines = (replace(machine, disks=names) if machine.name == node else machine for machine in description.machines)
    return replace(description, machines=tuple(machines))


def _require_usable(survey: DiskSurvey, names: Sequence[str], usable: Sequence[SurveyedDevice]) -> list[SurveyedDevice]:
    devices = list(dict.fromkeys(map(survey.require_device, names)))
    for device in devices:
        if device not in usable:
            text = _("{disk} on {node} cannot be used.").format(disk=device.path, node=survey.node)
            hint = _("Add the node without it. Then wipe the disk, and choose “Add space…”.")
            raise InvalidInput(text, hint=hint, field="disk")
    return devices


def _relevant_findings(report: CheckReport, node: str) -> tuple[SetupFinding, ...]:
    return tuple(finding for finding in report.findings if finding.node == node or finding.is_blocking)
