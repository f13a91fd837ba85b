"""The handle through which features access etcd and the nodes, and helpers to build etcd steps and plans."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.users import SecondaryLogin
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.commands.postconditions import postconditions_of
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

# Returns why the step cannot run now, or "" if it can. Raises NasError if that cannot be determined.
Precondition = Callable[[EtcdHandle, Step, Job], str]

# Waits until the operation that a step started has finished. Raises NasError if it fails.
TaskWaiter = Callable[[EtcdHandle, Step, Job], None]


DRIVER = "etcd"  # the ID of the subsystem that runs these steps


def etcd_step(
    title: str,
    command: Command,
    undo_text: str = "",
    undo_command: Command | None = None,
    risk: Risk = Risk.SAFE,
    precondition: str = "",
    driver_args: Mapping[str, str] | None = None,
    *,
    background_task: str = "",
    node: str = "",
) -> Step:
    """Build a step that runs on `node` or, by default, on this workstation.

    `precondition` names a `Precondition`, and `background_task` a `TaskWaiter`.
    For a step that runs on this workstation, the postconditions are derived from its command.
    """
    result = Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=risk,
        undo_text=undo_text,
        undo_command=undo_command,
        precondition=precondition,
        background_task=background_task,
        driver_args=driver_args or {},
    )
    if node:
        return result
    return result.with_postconditions(*postconditions_of(command), after_undo=postconditions_of(undo_command))


def sort_by_severity(consequences: Iterable[Consequence]) -> list[Consequence]:
    """Sort consequences by descending severity, keeping the order of equal ones."""
    return sorted(consequences, key=lambda consequence: -consequence.severity)


def etcd_plan(
    cluster: str,
    step_or_steps: Step | Iterable[Step],
    consequences: Iterable[Consequence],
    undo_text: str = "",
    cancel_effect: str = "",
    title: str = "",
    *,
    icon: str,
    locked_resources: tuple[str, ...] = (),
    estimated_seconds: float | None = 1,
    confirmation_name: str = "",
    rollback_on_failure: bool = False,
    takes_cluster_lock: bool = True,
) -> Plan:
    """Build a plan. Its title defaults to that of the first step.

    `undo_text` describes how to undo the plan, and `cancel_effect_text` what cancelling it midway leaves behind.
    """
    steps = (step_or_steps,) if isinstance(step_or_steps, Step) else tuple(step_or_steps)
    name = title or steps[0].title
    consequences = tuple(consequences)
    return Plan(
        title=name,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_text,
        confirmation_name=confirmation_name,
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
        cancel_effect_text=cancel_effect,
        icon=icon,
        rollback_on_failure=rollback_on_failure,
        takes_cluster_lock=takes_cluster_lock,
    )
