"""Runs transactions and acquires named locks and leaderships."""

from http import HTTPStatus

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.waiting import wait_for
from nasclustergui.keyvalue.transactions import run_txn
from nasclustergui.remote.consul.kv_format import key_api_path
from nasclustergui.remote.keyvalue.errors import translate_ambiguous_errors
from nasclustergui.remote.keyvalue.txn import TXN_ARGV, Txn, datacenter_of
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.subsystems.consul.commands import ELECT_ARGV, LOCK_ARGV
from nasclustergui.subsystems.consul.coordination.plans import ELECTION_TTL, LOCK_RELEASED, election_key, lock_key
from nasclustergui.subsystems.consul.manager import ConsulManager

LOCK_FLAGS = 0x2DDCCBC058A50C18  # Marks a key as a lock; LockFlagValue in Consul's api/lock.go.
_POLL_INTERVAL = 0.5  # seconds


def run_transaction(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    with translate_ambiguous_errors():
        return run_txn(manager.key_value_store(datacenter_of(command)), command, job)


def acquire_lock(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    ttl, name = command.argv[-2:]
    return _acquire(manager, job, name=name, key=lock_key(name), value=manager.cluster.user, ttl=int(ttl))


def campaign(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    name, value = command.argv[-2:]
    return _acquire(manager, job, name=name, key=election_key(name), value=value, ttl=ELECTION_TTL)


def _acquire(manager: ConsulManager, job: Job, *, name: str, key: str, value: str, ttl: int) -> Result:
    """Wait until the key is free, and acquire it with a session that is renewed from then on."""
    store = manager.key_value_store()
    keeper = store.grant_renewing_lease(ttl, job=job)
    claim = Put(key, value, lease=keeper.id, flags=LOCK_FLAGS)
    waiting_text = _("Waiting for the lock {name}").format(name=name)
    try:
        wait_for(lambda: "" if _try_lock(manager, claim, job) else waiting_text, job, interval=_POLL_INTERVAL)
    except BaseException:
        keeper.close()
        raise
    manager.stores.lease_keepers_by_key[key] = keeper
    return Result(0, f"{key}\n")


def _try_lock(manager: ConsulManager, claim: Put, job: Job) -> bool:
    store = manager.key_value_store()
    current = store.get(claim.key, job=job)
    if current is not None and current.flags != LOCK_FLAGS and _is_plain_data(manager, claim.key, job):
        raise InvalidInput(_("The key {key} exists and is not a lock.").format(key=current.name), field="name")
    if current is not None and current.lease:
        return current.lease == claim.lease
    transaction = Txn.if_unchanged(claim, current.mod_revision if current else 0)
    try:
        return store.txn(transaction.compare, transaction.success, job=job).succeeded
    except StoreError as error:
        # Consul bars a lock for a while after another client's session was invalidated.
        if error.outcome_unknown or "lock delay" in error.details:
            return False
        raise


def _is_plain_data(manager: ConsulManager, key: str | bytes, job: Job) -> bool:
    """Return whether the key exists and was never acquired. Candidates that use the HTTP API directly set no flags."""
    response = manager.client.request("GET", key_api_path(key), job, allowed_statuses=(HTTPStatus.NOT_FOUND,))
    return response.status == HTTPStatus.OK and not response.json()[0]["LockIndex"]


def stop_renewing(manager: ConsulManager, step: Step, _job: Job) -> None:
    if keeper := manager.stores.lease_keepers_by_key.pop(step.driver_args["path"], None):
        keeper.stop()


COMMAND_RUNNERS = {TXN_ARGV[StoreKind.CONSUL]: run_transaction, LOCK_ARGV: acquire_lock, ELECT_ARGV: campaign}
TASK_WAITERS = {LOCK_RELEASED: stop_renewing}
