"""Plans for a transaction from standard input and for named locks and elections."""

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.locks.plans import election_plan, lock_plan
from nasclustergui.keyvalue.locks.validation import validate_name, validate_value
from nasclustergui.remote.consul.kv import MIN_SESSION_TTL
from nasclustergui.remote.consul.kv_format import require_url_addressable_key
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, to_bytes
from nasclustergui.subsystems.consul.checks import (
    ConsulLockHeld,
)
from nasclustergui.subsystems.consul.commands import ELECT_ARGV, LOCK_ARGV
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session

LOCK_RELEASED = "lock.released"
MAX_SESSION_TTL = 86400
ELECTION_TTL = 15  # seconds, the default of Consul's own client
EXPIRY_FACTOR = 2  # Consul ends a session after up to twice its TTL.


def plan_transaction(cluster: str, transaction: Txn, datacenter: str = "") -> Plan:
    """Plan one step of an exported script. Like `etcdctl txn`, it does not take the cluster lock."""
    if not transaction.success:
        raise InvalidInput(_("The transaction changes nothing."))
    deletes_all = any(
        isinstance(write, Delete) and write.prefix and to_bytes(write.key) == b"/" for write in transaction.success
    )
    title = _("Run a transaction in Consul")
    risk = Risk.DESTRUCTIVE if deletes_all else Risk.CAUTION
    step = store_write_step(
        StoreKind.CONSUL, title, transaction, undo_text=_("Cannot be undone"), risk=risk, datacenter=datacenter
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        locked_resources=("consul/keys",),
        icon="key-round",
        takes_cluster_lock=False,
    )


def lock_key(name: str) -> str:
    """Return the key that Consul's own `consul lock NAME` uses. Raises InvalidInput."""
    key = f"/{name.strip('/')}/.lock"
    require_url_addressable_key(key)
    return key


def plan_lock(cluster: str, name: str, ttl: int) -> Plan:
    """Plan to wait for a lock and to hold it while this process runs."""
    if not MIN_SESSION_TTL <= ttl <= MAX_SESSION_TTL:
        text = _("The TTL of a Consul session must be between {least} and {most} seconds.")
        raise InvalidInput(text.format(least=MIN_SESSION_TTL, most=MAX_SESSION_TTL), field="ttl")
    step = _acquire_step(_("Acquire the lock"), argv=(*LOCK_ARGV, "--ttl", str(ttl), name), key=lock_key(name))
    return lock_plan(cluster, step, name=name, ttl=EXPIRY_FACTOR * ttl)


def election_key(name: str) -> str:
    """Return the key for a name with or without a leading slash. Raises InvalidInput."""
    key = "/" + validate_name(name).removeprefix("/")
    try:
        require_url_addressable_key(key)
    except InvalidInput as error:
        raise InvalidInput(str(error), hint=error.hint, field="name") from error
    return key


def plan_elect(cluster: str, name: str, value: str) -> Plan:
    step = _acquire_step(
        _("Campaign in the election"), argv=(*ELECT_ARGV, name, validate_value(value)), key=election_key(name)
    )
    return election_plan(cluster, step, name=name, value=value, ttl=EXPIRY_FACTOR * ELECTION_TTL)


def _acquire_step(title: str, *, argv: tuple[str, ...], key: str) -> Step:
    step = Step(
        title=title,
        node="",
        command=Command(argv, timeout=None, needs_root=False),
        driver=StoreKind.CONSUL.value,
        undo_text=_("Released when this window closes"),
    )
    return step.with_postconditions(ConsulLockHeld(key).as_postcondition(_("The application holds the lock")))


def plan_release(state: ConsulState, session: str, cluster: str) -> Plan:
    """Plan giving up a lock or leadership of this window. Unlike a forced release, it needs no typed confirmation."""
    if session not in state.own_lock_keys_by_session:
        raise InvalidInput(_("This window holds no lock or leadership with that session."))
    (destroy,) = plan_destroy_session(state, session, cluster).steps
    step = replace(
        destroy,
        risk=Risk.SAFE,
        background_task=LOCK_RELEASED,
        driver_args={"path": state.own_lock_keys_by_session[session]},
    )
    title = _("Release {name}").format(name=state.own_lock_keys_by_session[session])
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        locked_resources=("consul/sessions",),
        icon="lock-open",
        takes_cluster_lock=False,
    )
