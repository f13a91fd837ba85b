"""Find the keys that can mount a file system, but not reach the contents of its files.

`ceph fs authorize` grants access to the pools that are tagged with the file system's name. Pools that older releases
or other tools have added can lack that tag. The admin key is not affected, so only a round trip would notice it.
A key that names its pools instead is refused where a directory's layout has another.
"""

from __future__ import annotations

import shlex

from nasclustergui.core.access.model import Rights
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey, PathAccess, PoolTag, is_within
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState

_ANY_VALUE = ("*", "all")


def _data_pool_tags(state: CephState, file_system: CephFileSystem) -> list[PoolTag]:
    names = {pool.name for pool in state.pools if pool.id in file_system.pool_ids[1:]}
    return [tag for tag in state.cephfs.pool_tags if tag.pool in names]


def untagged_pools(state: CephState, file_system: CephFileSystem) -> list[str]:
    """Return the data pools that are not tagged with the file system's name."""
    return [tag.pool for tag in _data_pool_tags(state, file_system) if tag.value != file_system.name]


def keys_without_data_access(state: CephState, file_system: CephFileSystem) -> list[CephFsKey]:
    tags = _data_pool_tags(state, file_system)
    return [
        key
        for key in state.cephfs.keys
        if _is_meant_for(state, key, file_system)
        and (_misses_tag(key, tags) or _names_other_pools(state, key, file_system))
    ]


def content_rights(state: CephState, key: CephFsKey, access: PathAccess, file_system: CephFileSystem) -> Rights:
    """Return what the key's MDS and OSD capabilities together allow with the contents of files."""
    tags = _data_pool_tags(state, file_system)
    if _misses_tag(key, tags):
        return Rights.NOT_CHECKED if any(_selects(key, tag) for tag in tags) else Rights.NONE
    if _names_other_pools(state, key, file_system):
        return Rights.NONE
    if key.data_rights is Rights.NOT_CHECKED:
        return Rights.NOT_CHECKED
    return Rights.of(read=key.data_rights.can_read, write=key.data_rights.can_write and access.is_writable)


def _misses_tag(key: CephFsKey, tags: list[PoolTag]) -> bool:
    return bool(key.data_tags) and not all(_selects(key, tag) for tag in tags)


def _names_other_pools(state: CephState, key: CephFsKey, file_system: CephFileSystem) -> bool:
    """Return whether none of the key's directories uses a pool that it names. Reaching only some can be intended."""
    contents = state.cephfs.contents_of(file_system.name)
    if not key.data_pools or contents is None or not contents.is_complete:
        return False
    roots = [access.path for access in key.access if access.file_system in ("", file_system.name)]
    below = [each.path for each in contents.directories if any(is_within(each.path, root) for root in roots)]
    used_pools = {contents.data_pool_of(path) for path in (*roots, *below)}
    are_known = used_pools <= {pool.name for pool in state.pools_of(file_system)}
    return bool(used_pools) and are_known and used_pools.isdisjoint(key.data_pools)


def _is_meant_for(state: CephState, key: CephFsKey, file_system: CephFileSystem) -> bool:
    """Keys of older releases name their file system only in the tag."""
    names = {access.file_system for access in key.access}
    is_implied = len(state.file_systems) == 1 or file_system.name in key.data_tags
    return file_system.name in names or ("" in names and is_implied)


def _selects(key: CephFsKey, tag: PoolTag) -> bool:
    return bool(tag.value) and any(value in (tag.value, *_ANY_VALUE) for value in key.data_tags)


def tagging_advice(pool: str, file_system: str) -> str:
    command = shlex.join(("ceph", "osd", "pool", "application", "set", pool, "cephfs", "data", file_system))
    return _("Pool {pool} lacks the file system's tag. Run “{command}”.").format(pool=pool, command=command)
