"""The keys below /cluster/config/, which state how all nodes should be configured."""

from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from nasclustergui.core.drift import DriftPlanner
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystem import Cluster

CONFIG_PREFIX = "/cluster/config/"
TIMEZONE_KEY = f"{CONFIG_PREFIX}global/timezone"
WORKGROUP_KEY = f"{CONFIG_PREFIX}smb/workgroup"
NETBIOS_NAME_KEY = f"{CONFIG_PREFIX}smb/netbios_name"
NFS_VERSION_KEY = f"{CONFIG_PREFIX}nfs/version"


class CentralConfig(NamedTuple):
    """The entries by key, and the store that holds them, if the cluster has one."""

    entries: Mapping[str, KeyValue]
    store: StoreKind | None

    def value(self, key: str) -> str:
        """Return the key's value, or "" if it is not set."""
        return self.entries[key].text if key in self.entries else ""

    def write_plan_factory(self, key: str, value: str) -> DriftPlanner | None:
        """Return a function that plans to write `value` to the key, or None without a store."""
        from nasclustergui.keyvalue.keys.plans import plan_save
        from nasclustergui.keyvalue.location import StoreIdentity

        if self.store is None:
            return None
        return partial(plan_save, key.encode(), self.entries.get(key), value.encode(), store=StoreIdentity(self.store))


def read_central_config(cluster: Cluster, job: Job) -> CentralConfig:
    store = cluster_store_kind(cluster.profile)
    items = cluster.key_value_store().get_prefix(CONFIG_PREFIX, job=job).items if store else ()
    return CentralConfig({item.name: item for item in items}, store)
