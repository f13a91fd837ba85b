"""The session of a rebuild. It has connections of its own, because the machine may not be in the profile yet."""

from dataclasses import replace
from pathlib import Path
from typing import TypeGuard

from nasclustergui.cluster.probes.client_faults import read_client_faults
from nasclustergui.cluster.rebuild.driver import RebuildDriver
from nasclustergui.cluster.rebuild.model import DRIVER, RebuildRequest
from nasclustergui.cluster.rebuild.plans import plan_rebuild
from nasclustergui.cluster.rebuild.read import describe_node, read_rebuild_facts
from nasclustergui.cluster.setup.login import SetupCredentials, log_in
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.cluster.setup.machine_locks import MachineLocks
from nasclustergui.cluster.side_effects.watch import SideEffectWatch
from nasclustergui.core.errors import AlreadyInEffect, HostKeyChanged, HostKeyUnknown, InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.profile_nodes import require_node, with_copied_node
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.execution.guard import ClusterLockGuard
from nasclustergui.local.credentials import Credentials
from nasclustergui.machines.packages import require_available_packages
from nasclustergui.remote.ssh.host_keys import fingerprint_command
from nasclustergui.session.session import Session


class RebuildSession(Session):
    """A cluster with the machine added. Creating it does no I/O, but may raise NasError."""

    def __init__(
        self,
        profile: Profile,
        credentials: Credentials | None,
        file: Path | None,
        request: RebuildRequest,
        cluster_lock: ClusterLockGuard | None = None,
    ) -> None:
        self.request = request
        self.is_plan_preliminary = False  # Whether `read_and_plan` must be called again once its plan has run.
        self.login_credentials = SetupCredentials(credentials)
        super().__init__(profile_with_machine(profile, request), self.login_credentials, cluster_lock=cluster_lock)
        self.file = file
        self.machine_locks = MachineLocks(self.user)
        self.drivers.builtin[DRIVER] = RebuildDriver(self)
        self.executor.observe_plan = SideEffectWatch(self).observe

    def log_in(self, fingerprint: str, job: Job) -> None:
        """Log in to the machine. A new host key is stored only if it has this fingerprint. Raises NasError."""
        error = self._try_login(job)
        if is_unconfirmed_key(error):
            if fingerprint != presented_fingerprint(error):
                error.hint = confirmation_hint(error, was_entered=bool(fingerprint))
                raise error
            if isinstance(error, HostKeyChanged):
                self.nodes.replace_host_key(error)
            else:
                self.nodes.store_host_key(error)
            error = self._try_login(job)
        if error is not None:
            raise error

    def _try_login(self, job: Job) -> NasError | None:
        name = self.request.machine
        return log_in(describe_node(self, name), self.nodes, self.login_credentials, job).get(name)

    def lock_machine(self, job: Job, wait_seconds: float = 0.0) -> None:
        """Keep other rebuilds and setups off the machine. Call it before reading. Raises LockHeld."""
        self.machine_locks.acquire([self.nodes[self.request.machine]], job, wait_seconds)

    def read_and_plan(self, job: Job) -> Plan:
        """Plan what is still missing, after `log_in`. Raises NasError."""
        facts = read_rebuild_facts(self, self.request, job)
        facts = replace(facts, ssh_key_steps=prepare_ssh_key_steps(self, self.login_credentials))
        try:
            plan = plan_rebuild(facts)
        except AlreadyInEffect as complete:
            # Having everything is not the same as working.
            nodes = [self.request.machine]
            if faults := read_client_faults(self.profile, self.credentials, job, nodes=nodes, ignored=()):
                text = join_sentences(str(complete), _("But the probes fail: {faults}").format(faults=faults))
                raise NasError(text, hint=_("See “nasclustergui status” for the cause.")) from None
            raise
        require_available_packages(self.nodes, plan, job)
        self.is_plan_preliminary = bool(facts.preliminary_parts)
        return plan

    def _preflight(self, plan: Plan, job: Job) -> None:
        self.machine_locks.require_held()

    def close(self) -> None:
        self.machine_locks.release()
        super().close()


def profile_with_machine(profile: Profile, request: RebuildRequest) -> Profile:
    """Return the profile with both nodes. Raises InvalidInput if the request does not fit it."""
    former = require_node(profile, request.former)
    if request.host == former.host:
        hint = _("A new machine with the same name and address is rebuilt, not replaced.")
        raise InvalidInput(_("That is the address of {node}.").format(node=former.name), hint=hint, field="host")
    if request.host:
        profile = with_copied_node(profile, request.former, request.machine, request.host)
        validate_profile(profile)
    elif profile.node(request.machine) is None:
        raise InvalidInput(_("The address of {node} is missing.").format(node=request.machine), field="host")
    return profile


def is_unconfirmed_key(error: BaseException | None) -> TypeGuard[HostKeyChanged | HostKeyUnknown]:
    """Return whether the machine itself presents a new key. A revoked key, or a jump host's, cannot be confirmed."""
    return isinstance(error, HostKeyChanged | HostKeyUnknown) and bool(error.key_base64) and not error.jump_host


def presented_fingerprint(error: HostKeyChanged | HostKeyUnknown) -> str:
    return error.presented_fingerprint if isinstance(error, HostKeyChanged) else error.fingerprint


def confirmation_hint(error: HostKeyChanged | HostKeyUnknown, *, was_entered: bool) -> str:
    if was_entered:
        text = _(
            "The machine presents another fingerprint than the one you gave. Someone may be intercepting the "
            "connection. Check the address, and run “{command}” on the machine's own console again."
        )
    else:
        text = _(
            "A new machine cannot be told from someone who intercepts the connection. "
            "Run “{command}” on the machine's own console, and confirm the fingerprint."
        )
    return text.format(command=fingerprint_command(error.key_type))
