"""Plans for a transaction from standard input and for a named lock."""

from __future__ import annotations

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.consul.kv import MIN_SESSION_TTL
from nasclustergui.remote.consul.kv_format import require_writable_key
from nasclustergui.remote.keyvalue.steps import write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, to_bytes

LOCK_ARGV = ("nasclustergui", "consul", "lock")
LOCK_HELD = "lock.held"
MAX_SESSION_TTL = 86400


def plan_transaction(cluster: str, transaction: Txn, datacenter: str = "") -> Plan:
    """Plan one step of an exported script. Like `etcdctl txn`, it does not take the cluster lock."""
    if not transaction.success:
        raise InvalidInput(_("The transaction changes nothing."))
    deletes_all = any(
        isinstance(write, Delete) and write.prefix and to_bytes(write.key) == b"/" for write in transaction.success
    )
    title = _("Run a transaction in Consul")
    risk = Risk.DESTRUCTIVE if deletes_all else Risk.CAUTION
    step = write_step(
        StoreKind.CONSUL, title, transaction, undo_text=_("Cannot be undone"), risk=risk, datacenter=datacenter
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        touches=("consul/keys",),
        icon="key-round",
        takes_cluster_lock=False,
    )


def lock_key(name: str) -> str:
    """Return the key that Consul's own `consul lock NAME` uses. Raises InvalidInput."""
    key = f"/{name.strip('/')}/.lock"
    require_writable_key(key)
    return key


def plan_lock(cluster: str, name: str, ttl: int) -> Plan:
    """Plan to wait for a lock and to hold it while this process runs."""
    if not MIN_SESSION_TTL <= ttl <= MAX_SESSION_TTL:
        text = _("The TTL of a Consul session must be between {least} and {most} seconds.")
        raise InvalidInput(text.format(least=MIN_SESSION_TTL, most=MAX_SESSION_TTL), field="ttl")
    step = Step(
        title=_("Acquire the lock"),
        node="",
        command=Command((*LOCK_ARGV, "--ttl", str(ttl), name), timeout=None, root=False),
        driver=StoreKind.CONSUL.value,
    ).verified_by(Postcondition(_("The application holds the lock"), LOCK_HELD, {"path": lock_key(name)}))
    return Plan(
        title=_("Acquire lock {name}").format(name=name),
        cluster=cluster,
        steps=(step,),
        consequences=(Consequence(Severity.INFO, _("Other clients that request {name} must wait").format(name=name)),),
        touches=(resource_path("lock", name),),
        icon="lock",
        takes_cluster_lock=False,
    )
