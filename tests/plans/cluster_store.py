"""Examples of the plans that use Consul as the cluster's store."""

from collections.abc import Iterator

from nasclustergui.cluster.drift.local_settings import plan_discard_local_settings, plan_share_local_settings
from nasclustergui.core.plan import Plan
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.subsystems.consul.coordination.plans import plan_lock, plan_transaction

LOCAL = {"/cluster/monitoring/rules/full": "{}"}


def examples() -> Iterator[Plan]:
    yield plan_transaction("lab", Txn.if_unchanged(Put("/cluster/config/timezone", "UTC"), 7))
    yield plan_lock("lab", "jobs/backup", ttl=15)
    yield plan_share_local_settings(LOCAL, shared={}, store=StoreKind.CONSUL, cluster="lab")
    yield plan_discard_local_settings(LOCAL, "lab")
