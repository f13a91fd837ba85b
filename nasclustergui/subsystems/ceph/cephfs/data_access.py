"""Find the keys that can mount a file system, but not reach the contents of its files.

`ceph fs authorize` grants access to the pools that are tagged with the file system's name. Pools that older releases
or other tools have added can lack that tag. The admin key is not affected, so only a round trip would notice it.
A key that names a pool or a namespace is refused where a directory's layout has another.
"""

import shlex
from collections.abc import Sequence
from itertools import product

from nasclustergui.core.access.model import Rights
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.capabilities import CapabilityGrant, parse_grants
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey, PathAccess, PoolTag, is_within
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, Pool

_ANY_VALUE = ("*", "all")
_OTHER_NAMESPACE = "\0"  # Stands for those that no grant names


def _data_pool_tags(state: CephState, file_system: CephFileSystem) -> list[PoolTag]:
    names = {pool.name for pool in _data_pools(state, file_system)}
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
        and (_misses_tag(key, tags) or _reaches_no_directory(state, key, file_system))
    ]


def content_rights(state: CephState, key: CephFsKey, access: PathAccess, file_system: CephFileSystem) -> Rights:
    """Return what the key's MDS and OSD capabilities together allow with the contents of files, from any network.

    They are not checked if they differ between the directories, or depend on a layout that is not listed.
    """
    found = _possible_rights(state, key, access.path, file_system)
    if Rights.NOT_CHECKED in found:
        return Rights.NOT_CHECKED
    found = {Rights.of(read=rights.can_read, write=rights.can_write and access.is_writable) for rights in found}
    return found.pop() if len(found) == 1 else Rights.NOT_CHECKED


def can_mount(key: CephFsKey, file_system: CephFileSystem) -> bool:
    """Return whether the monitors give the key the file system's map."""
    return not key.capabilities or any(grant.fsname in ("", file_system.name) for grant in _map_grants(key))


def required_networks(state: CephState, key: CephFsKey, file_system: CephFileSystem) -> list[str]:
    """Return the networks outside of which the key cannot write."""
    pools = _data_pools(state, file_system)
    osd = (grant for grant in _osd_grants(key) if any(_selects_pool(state, grant, pool) for pool in pools))
    mds = parse_grants(key.capabilities.get("mds", ""))
    networks: list[str] = []
    for grants in (
        _map_grants(key),
        [grant for grant in osd if "w" in grant.osd_permissions],
        [grant for grant in mds if "w" in grant.permissions and grant.fsname in ("", "*", file_system.name)],
    ):
        if all(grant.network and not grant.network.endswith("/0") for grant in grants):
            networks += (grant.network for grant in grants)
    return list(dict.fromkeys(networks))


def _map_grants(key: CephFsKey) -> list[CapabilityGrant]:
    return [grant for grant in parse_grants(key.capabilities.get("mon", "")) if "r" in grant.monitor_permissions("mds")]


def _data_pools(state: CephState, file_system: CephFileSystem) -> list[Pool]:
    return [pool for pool in state.pools if pool.id in file_system.pool_ids[1:]]


def _osd_grants(key: CephFsKey) -> Sequence[CapabilityGrant]:
    if key.capabilities:
        return parse_grants(key.capabilities.get("osd", ""))
    permissions = ("r" if key.data_rights.can_read else "") + ("w" if key.data_rights.can_write else "")
    by_tag = [CapabilityGrant(permissions, tag=("cephfs", "data", value)) for value in key.data_tags]
    return by_tag or [CapabilityGrant(permissions, pool=pool) for pool in key.data_pools or ("",)]


def _selects_pool(state: CephState, grant: CapabilityGrant, pool: Pool) -> bool:
    return grant.selects_pool(pool, next((tag.value for tag in state.cephfs.pool_tags if tag.pool == pool.name), None))


def _possible_rights(state: CephState, key: CephFsKey, root: str, file_system: CephFileSystem) -> set[Rights]:
    """Return what the OSD capability allows in each layout that the directory and those below it have or may have."""
    if not key.capabilities and key.data_rights is Rights.NOT_CHECKED:
        return {Rights.NOT_CHECKED}
    pools = {pool.name: pool for pool in _data_pools(state, file_system)}
    grants = _osd_grants(key)
    layouts = _listed_layouts(state, root, file_system)
    if not layouts or any(pool not in pools for pool, _namespace in layouts):
        namespaces = {"", _OTHER_NAMESPACE, *(grant.namespace or "" for grant in grants)}
        layouts = set(product(pools, namespaces))
    found = set()
    for pool, namespace in layouts:
        selecting = [
            each for each in grants if each.selects_namespace(namespace) and _selects_pool(state, each, pools[pool])
        ]
        permissions = "".join(grant.permissions for grant in selecting)
        rights = Rights.of(read="r" in permissions, write="w" in permissions)
        depends_on_profile = rights is not Rights.READ_WRITE and any(grant.profile for grant in selecting)
        found.add(Rights.NOT_CHECKED if depends_on_profile else rights)
    return found


def _listed_layouts(state: CephState, root: str, file_system: CephFileSystem) -> set[tuple[str, str]]:
    """Return the pools and namespaces of the directory and those below it, or nothing if they are not all known."""
    contents = state.cephfs.contents_of(file_system.name)
    if contents is None or not contents.is_complete or (layout := contents.layout_of(root)) is None:
        return set()
    below = (each for each in contents.directories if each.layout_pool and is_within(each.path, root))
    return {layout, *((each.layout_pool, each.layout_namespace) for each in below)}


def _reaches_no_directory(state: CephState, key: CephFsKey, file_system: CephFileSystem) -> bool:
    """Reaching only some can be intended. A key without any OSD capability has a problem of its own."""
    roots = [access.path for access in key.access if access.file_system in ("", file_system.name)]
    found = {rights for root in roots for rights in _possible_rights(state, key, root, file_system)}
    return bool(_osd_grants(key)) and found == {Rights.NONE}


def _misses_tag(key: CephFsKey, tags: list[PoolTag]) -> bool:
    return bool(key.data_tags) and not all(_selects(key, tag) for tag in tags)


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
