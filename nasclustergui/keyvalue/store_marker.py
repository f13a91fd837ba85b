"""The key that is left in a store when the cluster switches to the other one."""

from nasclustergui.core.errors import PlanOutdated, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.cluster_lock.model import LAST_HOLDER_KEY
from nasclustergui.remote.keyvalue.store import KeyValueStore

STORE_SWITCHED_KEY = b"/cluster/moved-to"  # its value is the new store, "etcd" or "consul"
_READ_TIMEOUT = 3.0


def is_bookkeeping_key(key: bytes) -> bool:
    """Return whether the key describes the store that it is in, so that imports and copies must leave it alone."""
    return key in (STORE_SWITCHED_KEY, LAST_HOLDER_KEY.encode())


def other_store(kind: StoreKind) -> StoreKind:
    return StoreKind.CONSUL if kind is StoreKind.ETCD else StoreKind.ETCD


def store_switched_error(old: StoreKind) -> PlanOutdated:
    new = other_store(old)
    text = _("The cluster's key-value store has been switched from {old} to {new}.").format(
        old=old.label, new=new.label
    )
    hint = _("Make sure that your profile has {new}, run “{command}”, and reopen the cluster.")
    return PlanOutdated(text, hint=hint.format(new=new.label, command=f"nasclustergui profile store {new.value}"))


def is_store_retired(store: KeyValueStore, job: Job | None) -> bool:
    """Return whether the cluster has left this store. An unreadable marker blocks nothing, like the lock."""
    try:
        return store.get(STORE_SWITCHED_KEY, timeout_seconds=_READ_TIMEOUT, job=job) is not None
    except StoreError:
        return False
