"""Handmade states with the file system "files", healthy and with each of its problems."""

from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.cephfs.model import (
    BlocklistEntry,
    CephFsDirectory,
    CephFsInventory,
    CephFsKey,
    CephFsSession,
    DirectorySnapshot,
    FileSystemContents,
    PathAccess,
    PoolTag,
)
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephState,
    DaemonKind,
    HealthCheck,
    HealthStatus,
    Pool,
    ServiceDaemon,
)
from tests.recorded.ceph_states import GIB, groups, healthy

FSID = "5ca1ab1e-0000-4000-8000-00000000ceef"
ACTIVE = ServiceDaemon(DaemonKind.METADATA_SERVER, "node1", node="node1", file_system_or_zone="files", rank=0)
STANDBY = ServiceDaemon(DaemonKind.METADATA_SERVER, "node2", node="node2", status="standby")
BLOCKLISTED = "10.0.0.31:0/3449507209"
SNAPSHOT = DirectorySnapshot("monday", created_at=1_799_900_000.0)
CONTENTS = FileSystemContents(
    "files",
    directories=(
        CephFsDirectory("files", "/", used_bytes=420 * GIB, used_files=91_000),
        CephFsDirectory("files", "/empty", used_files=1, is_empty=True),
        CephFsDirectory("files", "/team", 380 * GIB, 90_000, max_bytes=500 * GIB, snapshots=(SNAPSHOT,)),
        CephFsDirectory("files", "/team/design", used_bytes=80 * GIB, used_files=4_000),
        CephFsDirectory("files", "/volumes/csi/db", used_bytes=40 * GIB, used_files=900, max_bytes=100 * GIB),
    ),
    sessions=(
        CephFsSession("files", 4207, "client.team", "10.0.0.30:0/81", "desk1", root="/team", version="Linux 6.1.0"),
    ),
)
KEYS = (
    CephFsKey("client.admin", (PathAccess(),), has_other_uses=True),
    CephFsKey("client.team", (PathAccess("files", "/team"),), data_tags=("files",)),
)


def metadata_host(node: str, *, has_server: bool = False) -> MetadataHost:
    servers = (node,) if has_server else ()
    return MetadataHost(node, node, FSID, is_installed=has_server, servers=servers, enabled_servers=servers)


def with_file_system(*servers: ServiceDaemon, **settings: Any) -> CephState:
    """By default, mds.node1 is active and mds.node2 stands by."""
    state = healthy()
    pool = Pool(3, "cephfs.files.meta", applications=("cephfs",), stored=GIB, objects=900, max_available=3900 * GIB)
    return replace(
        state,
        fsid=FSID,
        pools=(*state.pools, pool, replace(pool, id=4, name="cephfs.files.data", stored=420 * GIB)),
        placement_groups=(*state.placement_groups, groups(3, (0, 1, 2)), groups(4, (0, 1, 2))),
        daemons=(*state.daemons, *(servers or (ACTIVE, STANDBY))),
        file_systems=(CephFileSystem("files", pool_ids=(3, 4), **settings),),
        cephfs=CephFsInventory(is_loaded=True, contents=(CONTENTS,), keys=KEYS),
    )


def with_contents(**changes: Any) -> CephState:
    state = with_file_system()
    return replace(state, cephfs=replace(state.cephfs, contents=(replace(CONTENTS, **changes),)))


def with_quota(path: str, max_bytes: int) -> CephState:
    directories = (replace(each, max_bytes=max_bytes) if each.path == path else each for each in CONTENTS.directories)
    return with_contents(directories=tuple(directories))


def with_data_pool_tag(value: str, keys: tuple[CephFsKey, ...] = KEYS) -> CephState:
    state = with_file_system()
    pool_tags = (PoolTag("cephfs.files.meta"), PoolTag("cephfs.files.data", value))
    return replace(state, cephfs=replace(state.cephfs, keys=keys, pool_tags=pool_tags))


def with_evicted_client() -> CephState:
    return replace(with_file_system(), blocklisted_clients=(BlocklistEntry(BLOCKLISTED, expires_at=1_800_003_000.0),))


_READ_ONLY = HealthCheck(
    "MDS_READ_ONLY", HealthStatus.WARNING, "1 MDSs are read only", ("mds.node1(mds.0): MDS in read-only mode",)
)
TROUBLES = {
    "a CephFS client was evicted": with_evicted_client(),
    "a metadata server is dead": with_file_system(replace(ACTIVE, status="laggy"), active_rank_count=0),
    "a metadata server replays its journal": with_file_system(replace(ACTIVE, status="replay"), active_rank_count=0),
    "a file system is failed": with_file_system(STANDBY, active_rank_count=0, is_joinable=False),
    "a file system is damaged": with_file_system(STANDBY, active_rank_count=0, damaged_ranks=(0,)),
    "a file system is read-only": replace(with_file_system(), checks=(_READ_ONLY,)),
    "a file system is at its quota": with_quota("/", 420 * GIB),
    "a CephFS directory is at its quota": with_quota("/team", 380 * GIB),
    "a CephFS directory is near its quota": with_quota("/team", 400 * GIB),
    "a file system is not joinable": with_file_system(is_joinable=False),
    "all metadata servers share a node": with_file_system(ACTIVE, replace(STANDBY, node="node1")),
    "a data pool lacks its tag": with_data_pool_tag(""),
    "a key's directory is missing": with_contents(directories=CONTENTS.directories[:2]),
    "a file system cannot be listed": with_contents(directories_error="The client on node1 got no answer."),
}
