"""The handle through which features access etcd and the nodes."""

from collections.abc import Callable
from dataclasses import dataclass, field

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.job import Job
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.users import SecondaryLogin
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLeases
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace
from nasclustergui.subsystems.etcd.model import EtcdState


@dataclass(frozen=True)
class EtcdHandle(EtcdKeySpace):
    """Access to one cluster's etcd. Every method may block, so use it in worker threads only."""

    nodes: Nodes  # SSH access to the profile's nodes
    read_state: Callable[[Job], EtcdState]  # reads the current state
    held_leases: HeldLeases = field(default_factory=HeldLeases)  # leases and locks that end with the application
    # a second login for administration, kept in memory only
    admin_login: SecondaryLogin = field(default_factory=SecondaryLogin)

    def admin_client(self) -> EtcdClient:
        """Return the client for operations that require root: members, maintenance, snapshots, users and roles."""
        if not self.admin_login.user:
            return self.client
        return self.admin_login.client(self.client.profile.endpoints) or self.client

    def log_in(self, user: str, password: Secret, job: Job | None = None) -> None:
        """Use this user for administration from now on. Raises StoreError, with `login_failed` for a wrong password."""
        self.admin_login.log_in(self.client.profile, user, password, job)


# Performs an `etcdctl …` command. Raises CommandFailed if etcd rejects it, StoreError or OutcomeUnknown.
CommandHandler = Callable[[EtcdHandle, Command, Job], Result]
