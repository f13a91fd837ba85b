"""Waits for a promoted node to become an etcd member, and updates its registered role."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, PlanOutdated, ServiceDown, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.keyvalue.waiting import journal_tail, wait_for_store
from nasclustergui.remote.keyvalue.txn import compare_mod_revision
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.subsystems.etcd.members.driver import catching_up_text
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.store import EtcdHandle

START_TIMEOUT = 120.0  # seconds; systemd gives up after 90
PROMOTE_TIMEOUT = 30.0
ROLE_TIMEOUT = 30.0
MAX_ATTEMPTS = 5
_UNIT_STATE_COMMAND = Command(("systemctl", "is-active", "etcd.service"), timeout=10.0)


def wait_until_joined(store: EtcdHandle, step: Step, job: Job) -> None:
    """Wait until the newly started member with `args["peer_url"]` has caught up."""
    node = step.driver_args["node"]
    url = step.driver_args["peer_url"]

    def pending() -> str:
        state = store.read_state(job)
        if (member := _member_by_peer_url(state, url)) is not None and member.healthy:
            return catching_up_text(member, state.leader)
        _check_unit(store, node, job)
        return _("Waiting for etcd on {node}").format(node=node)

    wait_for_store(
        pending, job, timeout=START_TIMEOUT, timeout_error=lambda reason: _timeout_error(store, node, reason, job)
    )


def wait_until_voting(store: EtcdHandle, step: Step, job: Job) -> None:
    """Wait until the member is a voting member and online, and etcd has a leader."""
    node = step.driver_args["node"]
    url = step.driver_args["peer_url"]

    def pending() -> str:
        state = store.read_state(job)
        if (member := _member_by_peer_url(state, url)) is None or member.is_learner:
            return _("{node} is not a voting member yet.").format(node=node)
        if not member.healthy:
            return _("{node} is a voting member, but its etcd is not responding.").format(node=node)
        return "" if state.has_leader else _("etcd is electing a leader.")

    wait_for_store(
        pending, job, timeout=PROMOTE_TIMEOUT, timeout_error=lambda reason: _timeout_error(store, node, reason, job)
    )


def wait_for_role(store: EtcdHandle, step: Step, job: Job) -> None:
    """Wait until the node's "role" key equals `args["role"]`."""
    node = step.driver_args["node"]
    role = step.driver_args["role"]

    def pending() -> str:
        kv = store.client.get(f"{NODES_PREFIX}{node}/role", job=job)
        current_role = kv.text if kv is not None else ""
        return "" if current_role == role else _("Waiting for the heartbeat of {node}").format(node=node)

    def timeout_error(_why: str) -> NasError:
        text = _("{node} has not registered as {role}.").format(node=node, role=role)
        return NasError(text, hint=_("Check its heartbeat service: journalctl -u nascluster-heartbeat"))

    wait_for_store(pending, job, timeout=ROLE_TIMEOUT, timeout_error=timeout_error)


def _member_by_peer_url(state: EtcdState, peer_url: str) -> Member | None:
    return next((member for member in state.members if peer_url in member.peer_urls), None)


def _check_unit(store: EtcdHandle, node: str, job: Job) -> None:
    """Raise ServiceDown if systemd reports that etcd failed, to end the wait early."""
    unit_state = store.nodes[node].run(_UNIT_STATE_COMMAND, job).stdout.strip()
    if unit_state == "failed":
        text = _("etcd failed to start on {node}.").format(node=node)
        hint = _("See its log for the cause. Fix it and resume, or undo the promotion.")
        raise ServiceDown(
            text, hint=hint, details=journal_tail(store.nodes, node, unit="etcd.service", lines=12, job=job)
        )


def _timeout_error(store: EtcdHandle, node: str, reason: str, job: Job) -> NasError:
    hint = _("See its log for details. Then resume, or undo the promotion.")
    return StoreError(
        reason, hint=hint, details=journal_tail(store.nodes, node, unit="etcd.service", lines=12, job=job)
    )


def run_put(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Run `etcdctl put --ignore-lease -- KEY VALUE`, keeping the lease even if the node re-registers concurrently.

    A missing key is not created, since it means that the node is not registered.
    """
    key, value = command.argv[4:6]
    for _try in range(MAX_ATTEMPTS):
        if (kv := store.client.get(key, job=job)) is None:
            return Result(0, _("{key} does not exist, so nothing was written.").format(key=key) + "\n")
        condition = compare_mod_revision(key, kv.mod_revision)
        if store.client.txn([condition], [Put(key, value, kv.lease)], job=job).succeeded:
            return Result(0, "OK\n")
    raise PlanOutdated(_("{key} keeps being changed by another client.").format(key=key))


# The functions that run a step's command, selected by its first arguments.
COMMAND_RUNNERS = {("put", "--ignore-lease"): run_put}
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS = {"roles.joined": wait_until_joined, "roles.voting": wait_until_voting, "roles.registered": wait_for_role}
