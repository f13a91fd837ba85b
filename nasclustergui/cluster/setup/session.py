"""The session of a cluster that is being set up, whose profile may not have been saved yet."""

from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.description_file import write_description
from nasclustergui.cluster.setup.machine_locks import MachineLocks
from nasclustergui.cluster.setup.model import PROFILE_DRIVER
from nasclustergui.cluster.setup.profile import (
    find_profile_file,
    merge_profiles,
    profile_from_description,
    save_merged_profile,
    with_current_roles,
)
from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.execution.guard import ClusterLockGuard
from nasclustergui.local import profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.paths import description_file
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.session.profile_driver import ProfileEdit
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DRIVER as CEPH_DRIVER
from nasclustergui.subsystems.share.failover.session import provide_share_driver


class SetupSession(Session):
    """A session with all machines of a description. `file` is set as soon as the plan has saved the profile.

    Attributes:
        description: The description, with the current roles of the nodes that are already in the cluster.
        existing_profile: The cluster's profile as it was stored before, or None for a new cluster.
        complete_nodes: The nodes that count as having all that is described, whatever a setup has recorded on them.
        joins_ceph: Whether new machines get access to Ceph although their disks become bricks.
    """

    complete_nodes: frozenset[str] = frozenset()
    joins_ceph = False

    def __init__(
        self,
        description: ClusterDescription,
        credentials: Credentials | None = None,
        *,
        file: Path | None = None,
        cluster_lock: ClusterLockGuard | None = None,
    ) -> None:
        """Raises NameTaken if the name belongs to another cluster, and InvalidInput if its profile is unreadable."""
        file = file or find_profile_file(description.name)
        existing = profiles.load_profile(file) if file else None
        self.existing_profile = existing
        self.description = with_current_roles(description, existing) if existing else description
        profile = profile_from_description(self.description, existing)
        merged = merge_profiles(existing, profile) if existing else profile
        super().__init__(merged, credentials, cluster_lock=cluster_lock)
        self.file = file
        self.drivers.builtin[PROFILE_DRIVER] = ProfileMergeDriver(self)
        self.machine_locks = MachineLocks(self.user)
        # The plan needs these drivers before it has listed their nodes in the profile.
        self._ceph_driver = None if description.uses_gluster else CephManager(self)
        if self._ceph_driver is not None:
            self.drivers.builtin[CEPH_DRIVER] = self._ceph_driver
        if description.services.share or not description.uses_gluster:
            provide_share_driver(self)

    def change_profile(self, change: ProfileEdit) -> None:
        super().change_profile(change)
        if self._ceph_driver is not None:
            self._ceph_driver.apply_profile(self.profile)

    def lock_machines(self, job: Job, *, unreachable: Collection[str], wait_seconds: float = 0.0) -> None:
        """Keep other setups off the machines. Call it before reading them. Raises LockHeld."""
        # In a fixed order, so that one of two simultaneous setups gets all locks.
        machines = sorted(self.description.machines, key=lambda machine: machine.host)
        nodes = [self.nodes[machine.name] for machine in machines if machine.name not in unreachable]
        self.machine_locks.acquire(nodes, job, wait_seconds)

    def _preflight(self, plan: Plan, job: Job) -> None:
        self.machine_locks.require_held()
        write_description(description_file(self.profile.name), self.description)  # For cluster backups

    def close(self) -> None:
        self.machine_locks.release()
        if self._ceph_driver is not None:
            self._ceph_driver.close()
        super().close()


class ProfileMergeDriver(BaseDriver):
    """Runs the step `nasclustergui profile merge`, whose input is a profile."""

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, session: Session) -> None:
        self._session = session

    def run(self, node: str, command: Command, job: Job) -> Result:
        self._session.file = save_merged_profile(parse_profile(command.stdin.decode(), source=""), self._session.file)
        return Result(0, _("Saved as {file}.").format(file=self._session.file))

    def check_source(self) -> Session:
        return self._session


@dataclass(frozen=True)
class ProfileMerged(Check[Session], postcondition="merged"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        stored = session.read_stored_profile()
        if merge_profiles(stored, parse_profile(step.command.stdin.decode(), source="")) == stored:
            return ""
        return _("{file} has been changed in the meantime.").format(file=session.file)
