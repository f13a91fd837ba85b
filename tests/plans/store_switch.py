"""Example plans that copy the cluster's keys between etcd and Consul."""

from collections.abc import Iterator
from pathlib import Path

from nasclustergui.cluster.store_switch.model import CLUSTER_PREFIX, StoreComparison
from nasclustergui.cluster.store_switch.plans import plan_copy, plan_switch
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import KeyArchive
from nasclustergui.keyvalue.prefixes.model import preview_import
from nasclustergui.remote.keyvalue.types import KeyValue


def examples() -> Iterator[Plan]:
    archive = KeyArchive(CLUSTER_PREFIX, (KeyValue(b"/cluster/config/nfs/version", b"4.1"),))
    comparison = StoreComparison(preview_import(archive, current=(), revision=1, store=StoreIdentity(StoreKind.CONSUL)))
    for build_plan in (plan_copy, plan_switch):
        yield build_plan(comparison, Profile("lab", ()), Path("backup.json"))
