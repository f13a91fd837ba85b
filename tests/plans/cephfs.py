"""Example plans for CephFS."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.cephfs import client_plans, directory_plans, plans, server_plans
from nasclustergui.subsystems.ceph.cephfs.model import DirectoryQuota, FileSystemChanges, FileSystemSpec
from tests.recorded.ceph_states import GIB
from tests.recorded.ceph_troubles.cephfs import (
    BLOCKLISTED,
    metadata_host,
    with_contents,
    with_evicted_client,
    with_file_system,
)

CLUSTER = "office"


def examples() -> Iterator[Plan]:
    state = with_file_system()
    hosts = (metadata_host("node3"),)
    changes = FileSystemChanges(max_mds=2, allows_standby_replay=True)
    yield plans.plan_create_file_system(state, FileSystemSpec("new"), hosts, CLUSTER)
    yield plans.plan_change_file_system(state, "files", changes, CLUSTER)
    yield plans.plan_delete_file_system(with_contents(sessions=()), "files", CLUSTER)
    yield server_plans.plan_add_servers(state, hosts, CLUSTER)
    yield server_plans.plan_remove_servers(state, metadata_host("node1", has_server=True), CLUSTER)
    yield directory_plans.plan_create_directory(state, "files:/new", DirectoryQuota(max_bytes=GIB), CLUSTER)
    yield directory_plans.plan_set_quota(state, "files:/team", DirectoryQuota(max_bytes=0, max_files=10), CLUSTER)
    yield directory_plans.plan_delete_directory(state, "files:/empty", CLUSTER)
    yield directory_plans.plan_create_snapshot(state, "files:/team", "tuesday", CLUSTER)
    yield directory_plans.plan_delete_snapshot(state, "files:/team", "monday", CLUSTER)
    yield client_plans.plan_create_key(state, "design", "files:/team/design", CLUSTER)
    yield client_plans.plan_delete_key(state, "team", CLUSTER, evict=True)
    yield client_plans.plan_evict_client(state, "4207", CLUSTER)
    yield client_plans.plan_unblock_client(with_evicted_client(), BLOCKLISTED, CLUSTER)
