"""Ceph's objects and what they depend on: images, buckets and file systems on pools, pools on OSDs, OSDs on nodes."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
)
from nasclustergui.core.probes import Endpoint
from nasclustergui.subsystems.ceph import badges, columns
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.cephfs.columns import file_system_badge
from nasclustergui.subsystems.ceph.cephfs.model import FILE_SYSTEMS_TAB
from nasclustergui.subsystems.ceph.gateways.columns import gateway_badge, gateway_key
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways
from nasclustergui.subsystems.ceph.model import CephState, Pool
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.pools.groups import OBJECT_STORE_KEY, PoolGroup, grouped_pools, pool_status_path
from nasclustergui.subsystems.ceph.s3.columns import access_badge, user_badge
from nasclustergui.subsystems.ceph.s3.model import BUCKETS_TAB, USERS_TAB

_GATEWAYS_TAB = "gateways"
OBJECT_STORE_PATH = ceph_path("pools", OBJECT_STORE_KEY)


def open_action_id(tab: str, row_key: str | int) -> str:
    return open_row_action_id(f"ceph.{tab}", str(row_key))


def cluster_objects(state: CephState) -> Iterator[ClusterObject]:
    yield from _rados_objects(state)
    yield from _images(state)
    yield from _file_systems(state)
    yield from _s3_objects(state)


def _object(tab: str, row_key: str | int, name: str, category: str, icon: str, **fields: Any) -> ClusterObject:
    return ClusterObject(ceph_path(tab, row_key), name, category, icon, open_action_id(tab, row_key), **fields)


def _pool_paths(names: Iterable[str | None]) -> list[str]:
    return [ceph_path("pools", name) for name in names if name]


def _rados_objects(state: CephState) -> Iterator[ClusterObject]:
    for osd in state.osds:
        host = osd.node or osd.host
        status = badges.osd_badge(osd)
        yield _object(
            "osds", osd.id, osd.name, "OSD", "hard-drive", status=status, depends_on=node_paths([host]), detail=host
        )
    for pool in state.pools:
        osds = [ceph_path("osds", osd_id) for osd_id in sorted(_osd_ids(state, pool))]
        status = badges.pool_badge(state, pool)
        yield _object("pools", pool.name, pool.name, _("Pool"), "database", status=status, depends_on=osds)


def _osd_ids(state: CephState, pool: Pool) -> set[int]:
    """Return the OSDs that hold the pool's data, and those that its rule allows. A failed OSD is only in the latter."""
    rule = state.rule_of(pool)
    acting = (groups.acting for groups in state.placement_groups_of(pool))
    candidates = set[int]().union(*acting, *(rule.domains if rule else ()))
    return candidates.intersection(osd.id for osd in state.osds)


def _images(state: CephState) -> Iterator[ClusterObject]:
    category = pgettext("RBD", "Image")
    for image in state.images:
        parent = [ceph_path("images", image.parent.partition("@")[0])] if image.parent else []
        depends_on = [*_pool_paths([image.pool, image.data_pool]), *parent]
        status = columns.image_badge(state, image)
        yield _object("images", image.spec, image.spec, category, "disc", status=status, depends_on=depends_on)


def _file_systems(state: CephState) -> Iterator[ClusterObject]:
    for file_system in state.file_systems:
        name = file_system.name
        pools = _pool_paths(pool.name for pool in state.pools_of(file_system))
        nodes = node_paths(server.node for server in state.metadata_servers_of(name))
        status = file_system_badge(state, file_system)
        yield _object(FILE_SYSTEMS_TAB, name, name, "CephFS", "folder-tree", status=status, depends_on=pools + nodes)


def _s3_objects(state: CephState) -> Iterator[ClusterObject]:
    """Buckets depend on all pools of the object store, because the placement of each is not read."""
    store = state.object_store
    pools = []
    for group in grouped_pools(state):
        if isinstance(group, PoolGroup) and group.key == OBJECT_STORE_KEY:
            pools = _pool_paths([group.key])
            members = _pool_paths(pool.name for pool in group.pools)
            status = badges.pools_badge(state, group)
            yield _object("pools", group.key, group.name, _("Pools"), group.icon, status=status, depends_on=members)
    gateways = [
        _object(
            _GATEWAYS_TAB,
            gateway_key(gateway),
            gateway.full_name,
            _("Object gateway"),
            "globe",
            status=gateway_badge(gateway),
            depends_on=[*node_paths([gateway.node]), *pools],
        )
        for gateway in all_gateways(state)
    ]
    yield from gateways
    is_stale = bool(store.error)
    for user in store.users:
        yield _object(USERS_TAB, user.id, user.id, _("S3 user"), "user", status=user_badge(user), is_stale=is_stale)
    for bucket in store.buckets:
        owner = [ceph_path(USERS_TAB, bucket.owner)] if bucket.owner else []
        yield _object(
            BUCKETS_TAB,
            bucket.name,
            bucket.name,
            _("Bucket"),
            "boxes",
            status=access_badge(bucket),
            depends_on=[*pools, *(gateway.path for gateway in gateways), *owner],
            is_stale=is_stale,
        )


def problem_objects(state: CephState, problem: Problem) -> Iterator[str]:
    match problem.key.split("/")[1:]:
        case ["cephfs", name, *_]:
            yield ceph_path(FILE_SYSTEMS_TAB, name)
        case ["s3", *_]:
            yield OBJECT_STORE_PATH
        case ["images", pool]:
            yield from _pools_and_groups(state, [pool])
        case ["rule", rule, _]:
            yield from _pools_and_groups(state, [pool.name for pool in state.pools if pool.crush_rule == rule])
        case ["blocked"]:
            yield from _pools_and_groups(state, [pool.name for pool in state.pools if is_blocked(state, pool)])


def endpoint_objects(state: CephState, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterator[str]:
    match endpoint.key.split("/")[1:]:
        case ["pool", *_]:
            yield from _pools_and_groups(state, [endpoint.name])
        case ["s3"] | ["gateway", *_]:
            yield OBJECT_STORE_PATH
            failed = (gateway for gateway in all_gateways(state) if gateway.node in failed_nodes)
            yield from (ceph_path(_GATEWAYS_TAB, gateway_key(gateway)) for gateway in failed)
        case _:
            yield from members_and_nodes(endpoint.key, failed_nodes)


def _pools_and_groups(state: CephState, names: Sequence[str]) -> Iterator[str]:
    yield from _pool_paths(names)
    for item in grouped_pools(state):
        if isinstance(item, PoolGroup) and any(pool.name in names for pool in item.pools):
            yield pool_status_path(item)
