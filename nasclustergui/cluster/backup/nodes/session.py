"""The session that restores the nodes. Call its methods in a worker thread."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import partial
from pathlib import Path

from nasclustergui.cluster.backup.driver import DRIVER, BackupDriver
from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.nodes.guards import choose_nodes, other_backup_advice
from nasclustergui.cluster.backup.nodes.model import RestoreFacts
from nasclustergui.cluster.backup.nodes.plans import plan_node_restore
from nasclustergui.cluster.backup.nodes.read import read_parts, read_restore_facts
from nasclustergui.cluster.power.driver import register_power_driver
from nasclustergui.cluster.probes.client_faults import read_client_faults
from nasclustergui.cluster.rebuild.driver import RebuildDriver
from nasclustergui.cluster.rebuild.model import DRIVER as REBUILD_DRIVER
from nasclustergui.cluster.rebuild.session import confirmation_hint, is_unconfirmed_key, presented_fingerprint
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.login import SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.cluster.setup.machine_locks import MachineLocks
from nasclustergui.cluster.setup.profile import find_profile_file
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, InvalidInput, NasError, PlanOutdated
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.local.certificates import is_signed_by
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file
from nasclustergui.local.profiles import load_profile
from nasclustergui.machines.packages import require_available_packages
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session


class NodeRestoreSession(Session):
    """Uses this workstation's profile of the backup's cluster. Creating it reads that, and may raise InvalidInput."""

    def __init__(
        self, backup: ClusterBackup, source: Path, credentials: Credentials | None, *, without: Collection[str]
    ) -> None:
        file = find_profile_file(backup.profile.name)
        if file is None:
            text = _("There is no cluster profile “{name}”.").format(name=backup.profile.name)
            raise InvalidInput(text, hint=_("Restore this workstation first, and then the nodes."))
        profile = load_profile(file)
        _require_same_authority(backup, profile)
        self._names = choose_nodes(backup, profile, without)
        self._login_credentials = SetupCredentials(credentials)
        super().__init__(profile, self._login_credentials)
        self.file = file
        self._backup = backup
        self._source = source
        self._machine_locks = MachineLocks(self.user)
        self.drivers.builtin[REBUILD_DRIVER] = RebuildDriver(self)
        register_power_driver(self)

    def log_in(self, fingerprints: Collection[str], job: Job) -> list[HostKeyChanged | HostKeyUnknown]:
        """Store the new host keys that have these fingerprints, and return the other new ones. Raises NasError."""
        job.report_progress(_("Logging in…"))
        machines = tuple(MachineDescription(name, self.nodes[name].host) for name in self._names)
        attempt = partial(log_in, ClusterDescription(self.profile.name, machines), self.nodes, self._login_credentials)
        unconfirmed = _new_host_keys(attempt(job).values())
        confirmed = [error for error in unconfirmed if presented_fingerprint(error) in fingerprints]
        for error in confirmed:
            if isinstance(error, HostKeyChanged):
                self.nodes.replace_host_key(error)
            else:
                self.nodes.store_host_key(error)
        return _new_host_keys(attempt(job).values()) if confirmed else unconfirmed

    def lock_machines(self, job: Job, wait_seconds: float = 0.0) -> None:
        """Keep setups, rebuilds and other restores off the machines. Call it before reading. Raises LockHeld."""
        nodes = sorted((self.nodes[name] for name in self._names), key=lambda node: node.host)
        self._machine_locks.acquire(nodes, job, wait_seconds)

    def read_and_plan(self, job: Job) -> Plan:
        """Plan what is still missing, after `log_in`. Raises NasError."""
        facts = read_restore_facts(self, self._backup, self._source, self._names, job)
        plan = plan_node_restore(replace(facts, ssh_key_steps=prepare_ssh_key_steps(self, self._login_credentials)))
        # These installations bring their own package sources.
        parts = tuple(replace(part, steps=replace(part.steps, installation=())) for part in facts.parts)
        require_available_packages(self.nodes, plan_node_restore(replace(facts, parts=parts)), job)
        self.drivers.builtin[DRIVER] = BackupDriver(
            run=partial(self._compare_again, facts), find_difference=partial(self._find_failures, facts)
        )
        return plan

    def _compare_again(self, facts: RestoreFacts, job: Job) -> None:
        shown = {text for part in facts.parts for text in part.steps.left_out}
        parts = read_parts(self, facts.backup, facts.machines, facts.progress, job)
        if new := [text for part in parts for text in part.steps.left_out if text not in shown]:
            raise PlanOutdated(join_sentences(*new), hint=_("Start the restore again to continue without it."))

    def _find_failures(self, facts: RestoreFacts, job: Job) -> str:
        """Read and probe over new connections. What the plan leaves out is expected to fail."""
        restored = {part.service.key for part in facts.restored_parts}
        absent = {
            subsystem.id
            for subsystem in configured_subsystems(self.profile)
            if any(service.is_required and service.key not in restored for service in subsystem.backup_services())
        }
        return read_client_faults(self.profile, self.credentials, job, nodes=self._names, ignored=absent)

    def _preflight(self, plan: Plan, job: Job) -> None:
        self._machine_locks.require_held()

    def close(self) -> None:
        self._machine_locks.release()
        super().close()


def _require_same_authority(backup: ClusterBackup, profile: Profile) -> None:
    saved_ca = backup.workstation.credentials.get(backup.profile.etcd.ca)
    if not saved_ca or not profile.etcd.ca:
        return
    current_ca = read_file(profile.etcd.ca)
    if current_ca != saved_ca and not is_signed_by(saved_ca, current_ca):
        raise InvalidInput(_("The profile and the backup have different CAs."), hint=other_backup_advice())


def _new_host_keys(errors: Iterable[NasError]) -> list[HostKeyChanged | HostKeyUnknown]:
    """Return the login errors that are about a new host key, and raise any other."""
    keys = []
    for error in errors:
        if not is_unconfirmed_key(error):
            raise error
        error.hint = confirmation_hint(error, was_entered=False)
        keys.append(error)
    return keys
