"""The pools that together store one service: the object store, or a CephFS file system."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, Pool
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.pools.gateway_roles import GatewayPoolRole, gateway_role

OBJECT_STORE_KEY = "rgw:pools"


@dataclass(frozen=True)
class PoolGroup:
    """Several pools, with the same figures as one. `data_pools` are those that hold the clients' data.

    `key` differs from the name of any pool, because those have no colon.
    """

    key: str
    name: str
    icon: str
    open_action_id: str
    pools: tuple[Pool, ...]
    data_pools: tuple[Pool, ...]

    @property
    def stored(self) -> int | None:
        sizes = [pool.stored for pool in self.pools if pool.stored is not None]
        return sum(sizes) if len(sizes) == len(self.pools) else None

    @property
    def available_bytes(self) -> int | None:
        """What fits whichever data pool receives it. Pools share their free space, so it is not added up."""
        if any(pool.is_full for pool in self.pools):
            return 0
        sizes = [pool.available_bytes for pool in self.data_pools if pool.available_bytes is not None]
        return min(sizes) if len(sizes) == len(self.data_pools) else None

    @property
    def capacity(self) -> int | None:
        return None if self.stored is None or self.available_bytes is None else self.stored + self.available_bytes

    @property
    def used_fraction(self) -> float | None:
        return self.stored / self.capacity if self.stored is not None and self.capacity else None

    @property
    def flags(self) -> frozenset[str]:
        return frozenset(flag for pool in self.pools for flag in pool.flags)

    @property
    def pg_num(self) -> int:
        return sum(pool.pg_num for pool in self.pools)

    @property
    def applications(self) -> tuple[str, ...]:
        return tuple(dict.fromkeys(name for pool in self.pools for name in pool.applications))


PoolOrGroup = Pool | PoolGroup


def pools_of(item: PoolOrGroup) -> tuple[Pool, ...]:
    return item.pools if isinstance(item, PoolGroup) else (item,)


def data_pools_of(item: PoolOrGroup) -> tuple[Pool, ...]:
    return item.data_pools if isinstance(item, PoolGroup) else (item,)


def grouped_pools(state: CephState) -> list[PoolOrGroup]:
    """Return the pools that stand alone, then the file systems and the object store. The manager's pool is left out."""
    groups = [group for file_system in state.file_systems if (group := _file_system_group(state, file_system))]
    if object_store := _object_store_group(state):
        groups.append(object_store)
    grouped_ids = {pool.id for group in groups for pool in group.pools}
    return [*(pool for pool in state.pools if pool.id not in grouped_ids and not pool.is_internal), *groups]


def _file_system_group(state: CephState, file_system: CephFileSystem) -> PoolGroup | None:
    pools = tuple(pool for pool in state.pools if pool.id in file_system.pool_ids)
    if not pools:
        return None
    metadata_pool_id = file_system.pool_ids[0]
    return PoolGroup(
        key=f"cephfs:{file_system.name}",
        name=f"CephFS {file_system.name}",
        icon="folder-tree",
        open_action_id=f"ceph.cephfs:{file_system.name}",
        pools=pools,
        data_pools=tuple(pool for pool in pools if pool.id != metadata_pool_id) or pools,
    )


def _object_store_group(state: CephState) -> PoolGroup | None:
    """A pool that RBD or a file system also uses is not the object store's own."""
    file_system_pool_ids = {pool_id for file_system in state.file_systems for pool_id in file_system.pool_ids}
    candidates = (pool for pool in state.pools if pool.id not in file_system_pool_ids)
    pools = tuple(pool for pool in candidates if gateway_role(pool) and "rbd" not in pool.applications)
    if not pools:
        return None
    data_roles = (GatewayPoolRole.BUCKET_DATA, GatewayPoolRole.UNKNOWN)
    return PoolGroup(
        key=OBJECT_STORE_KEY,
        name=_("Object store"),
        icon="boxes",
        open_action_id="ceph.buckets",
        pools=pools,
        data_pools=tuple(pool for pool in pools if gateway_role(pool) in data_roles) or pools,
    )


def pool_status_path(item: PoolOrGroup) -> str:
    """Return the path of the object whose status a pool or group shows. A file system's pools show that of CephFS."""
    if not isinstance(item, PoolGroup):
        return ceph_path("pools", item.name)
    kind, _colon, name = item.key.partition(":")
    return ceph_path(kind, name) if kind == "cephfs" else ceph_path("pools", item.key)
