"""CephFS: reading capabilities and sessions, the problems, and what the plans refuse."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.recording.answers import dump_masked
from nasclustergui.subsystems.ceph.cephfs import client_plans, directory_plans, plans, server_plans
from nasclustergui.subsystems.ceph.cephfs.columns import file_system_badge
from nasclustergui.subsystems.ceph.cephfs.model import (
    CephFsKey,
    DirectoryQuota,
    FileSystemChanges,
    FileSystemSpec,
    PathAccess,
)
from nasclustergui.subsystems.ceph.cephfs.mounting import mount_instructions
from nasclustergui.subsystems.ceph.cephfs.read import cephfs_keys, parse_sessions
from nasclustergui.subsystems.ceph.cephfs.validation import parse_location
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.theme.states import DisplayState
from tests.plans.cephfs import CLUSTER, examples
from tests.recorded.ceph_troubles.cephfs import (
    ACTIVE,
    STANDBY,
    TROUBLES,
    metadata_host,
    with_contents,
    with_data_pool_tag,
    with_file_system,
)

STATE = with_file_system()


def commands_of(plan: Plan) -> list[str]:
    return [str(step.command) for step in plan.steps]


@pytest.mark.parametrize(
    ("capability", "expected"),
    [
        ("allow rw fsname=old path=/a", [PathAccess("old", "/a")]),
        ("allow *", [PathAccess()]),
        ("allow r, allow rwps path=/a/ uid=1 gids=1,2", [PathAccess(is_writable=False), PathAccess(path="/a")]),
        ('allow r path="/a, b" network 10.0.0.0/8', [PathAccess(path="/a, b", is_writable=False)]),
    ],
)
def test_capabilities_are_read(capability: str, expected: list[PathAccess]) -> None:
    [key] = cephfs_keys({"client.a": {"mds": capability}, "mds.a": {"mds": "allow *"}, "client.b": {"mon": "allow r"}})
    assert list(key.access) == expected


@pytest.mark.parametrize(
    ("others", "has_other_uses"),
    [
        ({"mon": "allow r fsname=old", "osd": "allow rw tag cephfs data=old"}, False),
        ({"mon": "allow r", "osd": "allow rw pool=data namespace=fsvolumens_a"}, False),
        ({"mon": "allow *", "osd": "allow *"}, True),
        ({"mon": "allow r", "osd": "allow rw tag cephfs data=old, profile rbd pool=vms"}, True),
    ],
)
def test_keys_with_other_uses_are_recognized(others: dict[str, str], has_other_uses: bool) -> None:
    [key] = cephfs_keys({"client.a": {"mds": "allow rw", **others}})
    assert key.has_other_uses == has_other_uses


def test_own_sessions_are_left_out() -> None:
    kernel = {"entity_id": "a", "kernel_version": "6.1.0"}
    entries = [
        {"id": 1, "state": "stale", "inst": "client.1 v1:10.0.0.9:0/77", "client_metadata": kernel},
        {"id": 2, "state": "open", "inst": "client.2 10.0.0.1:0/78", "client_metadata": {"application": "nascluster"}},
    ]
    [session] = parse_sessions("files", 0, entries)
    assert (session.entity, session.address, session.version) == ("client.a", "10.0.0.9:0/77", "Linux 6.1.0")


def test_state_survives_a_recording() -> None:
    assert from_json_data(CephState, json.loads(dump_masked(STATE))) == STATE


def test_no_command_looks_like_it_has_a_secret() -> None:
    assert not [step.title for plan in examples() for step in plan.steps if step.command.has_secret]


def test_healthy_file_system_has_no_problem() -> None:
    assert not CEPH.problems(STATE, ())
    assert file_system_badge(STATE, STATE.file_systems[0]).state is DisplayState.OK


@pytest.mark.parametrize("trouble", [each for each in TROUBLES if "missing" not in each and "evicted" not in each])
def test_trouble_reaches_the_status(trouble: str) -> None:
    state = TROUBLES[trouble]
    is_critical = not any(word in trouble for word in ("directory", "listed", "joinable", "share a node"))
    assert CEPH.problems(state, ())[0].severity is (Severity.CRITICAL if is_critical else Severity.WARN)
    is_outage = is_critical and "tag" not in trouble
    assert (file_system_badge(state, state.file_systems[0]).state is DisplayState.CRITICAL) == is_outage


def test_damaged_rank_is_named_in_the_advice() -> None:
    assert "ceph mds repaired files:0" in CEPH.problems(TROUBLES["a file system is damaged"], ())[0].advice[0]


def test_plans_do_not_count_on_a_standby_that_cannot_join() -> None:
    state = TROUBLES["a file system is not joinable"]
    assert file_system_badge(state, state.file_systems[0]).label == "No failover"
    with pytest.raises(InvalidInput, match="not joinable"):
        server_plans.plan_remove_servers(state, metadata_host("node1", has_server=True), CLUSTER)
    with pytest.raises(InvalidInput, match="not joinable"):
        plans.plan_change_file_system(state, "files", FileSystemChanges(max_mds=2), CLUSTER)
    assert server_plans.plan_remove_servers(state, metadata_host("node2", has_server=True), CLUSTER).steps


@pytest.mark.parametrize(
    ("tag", "mds", "osd", "advice"),
    [
        ("files", "allow rw fsname=files", "allow rw tag cephfs data=files", None),
        ("files", "allow rw", "allow rw tag cephfs *=*", None),
        ("files", "allow rw", "allow rw tag cephfs metadata=*, allow rw tag cephfs data=*", None),
        ("files", "allow rw fsname=other", "allow rw tag cephfs data=other", None),
        ("", "allow rw", "allow rw tag cephfs data=files, allow rw pool=cephfs.files.data", None),
        ("", "allow rw", "allow rw tag cephfs data=files", "application set cephfs.files.data cephfs data files"),
        ("files", "allow rw", "allow rw tag cephfs data=cephfs.files.data", "tag cephfs data=files"),
    ],
)
def test_key_that_a_data_pool_refuses_is_reported(tag: str, mds: str, osd: str, advice: str | None) -> None:
    state = with_data_pool_tag(tag, tuple(cephfs_keys({"client.unused": {"mds": mds, "osd": osd}})))
    found = [(problem.severity, str(advice) in problem.advice[0]) for problem in CEPH.problems(state, ())]
    assert found == ([(Severity.WARN, True)] if advice else [])


def test_no_key_is_created_that_a_data_pool_would_refuse() -> None:
    with pytest.raises(InvalidInput, match="not read or write"):
        client_plans.plan_create_key(with_data_pool_tag(""), "new", "files:/", CLUSTER)
    assert client_plans.plan_create_key(with_data_pool_tag("files"), "new", "files:/", CLUSTER).steps


@pytest.mark.parametrize("location", ["files", "files:a", "files:/a/../b", "files:/a/.snap/b", "files:/" + "x" * 256])
def test_invalid_location_is_refused(location: str) -> None:
    with pytest.raises(InvalidInput):
        parse_location(location)


def test_interrupted_creation_is_finished() -> None:
    pools = tuple(replace(pool, objects=0) for pool in STATE.pools[:-1])
    state = replace(STATE, file_systems=(), pools=pools, daemons=(STANDBY,))
    hosts = (metadata_host("node2", has_server=True), metadata_host("node3"))
    plan = plans.plan_create_file_system(state, FileSystemSpec("files"), hosts, CLUSTER)
    assert next(step.title for step in plan.steps if step.node == "node3") == "Install ceph-mds"
    assert "node2" not in plan.nodes
    assert [command.split()[4] for command in commands_of(plan) if "pool create" in command] == ["cephfs.files.data"]


def test_creation_is_refused() -> None:
    with pytest.raises(AlreadyInEffect):
        plans.plan_create_file_system(STATE, FileSystemSpec("files"), (), CLUSTER)
    with pytest.raises(NameTaken, match="not empty"):
        plans.plan_create_file_system(replace(STATE, file_systems=()), FileSystemSpec("files"), (), CLUSTER)
    with pytest.raises(InvalidInput, match="No metadata server is free"):
        plans.plan_create_file_system(with_file_system(ACTIVE), FileSystemSpec("new"), (), CLUSTER)
    with pytest.raises(InvalidInput, match="admin keyring"):
        plans.plan_create_file_system(
            STATE, FileSystemSpec("new"), (replace(metadata_host("node3"), fsid=""),), CLUSTER
        )


def test_servers_of_cephadm_are_left_alone() -> None:
    state = replace(STATE, uses_cephadm=True)
    with pytest.raises(InvalidInput, match="cephadm"):
        server_plans.plan_add_servers(state, (metadata_host("node3"),), CLUSTER)
    with pytest.raises(InvalidInput, match="cephadm"):
        server_plans.plan_remove_servers(state, metadata_host("node2", has_server=True), CLUSTER)
    assert plans.plan_create_file_system(state, FileSystemSpec("new"), (), CLUSTER).nodes == ("node1",)


def test_active_server_is_removed_only_if_a_standby_can_take_its_rank() -> None:
    host = metadata_host("node1", has_server=True)
    follower = replace(STANDBY, status="standby-replay", file_system_or_zone="files", rank=0)
    assert server_plans.plan_remove_servers(with_file_system(ACTIVE, follower), host, CLUSTER).steps
    for state in (with_file_system(ACTIVE), with_file_system(ACTIVE, replace(follower, rank=1))):
        with pytest.raises(InvalidInput, match="No standby"):
            server_plans.plan_remove_servers(state, host, CLUSTER)


def test_mounted_file_system_is_not_deleted() -> None:
    with pytest.raises(InvalidInput, match="desk1"):
        plans.plan_delete_file_system(STATE, "files", CLUSTER)
    assert plans.plan_delete_file_system(with_contents(sessions=()), "files", CLUSTER).steps[0].precondition


def test_deletion_keeps_a_shared_pool_and_can_be_finished() -> None:
    state = with_contents(sessions=())
    shared = replace(state.pools[-1], applications=("cephfs", "rbd"))
    plan = plans.plan_delete_file_system(replace(state, pools=(*state.pools[:-1], shared)), "files", CLUSTER)
    assert [command.split()[4] for command in commands_of(plan) if "pool delete" in command] == ["cephfs.files.meta"]
    rest = commands_of(plans.plan_delete_file_system(replace(state, file_systems=()), "files", CLUSTER))
    assert [command.split()[1] for command in rest] == ["tell", "osd", "osd", "tell"]


def test_subvolumes_and_full_directories_are_protected() -> None:
    with pytest.raises(InvalidInput, match="subvolume"):
        directory_plans.plan_set_quota(STATE, "files:/volumes/csi/db", DirectoryQuota(max_bytes=0), CLUSTER)
    with pytest.raises(InvalidInput, match="not empty"):
        directory_plans.plan_delete_directory(STATE, "files:/team", CLUSTER)


def test_key_plans_say_what_they_do_not_achieve() -> None:
    below_quota = client_plans.plan_create_key(STATE, "design", "files:/team/design", CLUSTER)
    assert below_quota.consequences[0].title == "The quota of /team may not be enforced for this key"
    assert "desk1" in client_plans.plan_delete_key(STATE, "team", CLUSTER).consequences[-1].title
    with pytest.raises(InvalidInput, match="grants more"):
        client_plans.plan_delete_key(STATE, "admin", CLUSTER)
    with pytest.raises(InvalidInput, match="have not been read"):
        client_plans.plan_delete_key(with_contents(sessions_error="Timeout"), "team", CLUSTER, evict=True)


def test_mount_instructions_quote_the_path() -> None:
    [mount] = mount_instructions(STATE, CephFsKey("client.a", (PathAccess(path="/a b", is_writable=False),)))
    assert mount.kernel_command == "mount -t ceph ':/a b' '/mnt/a b' -o name=a,fs=files,ro"
    assert mount.fstab_line.startswith(r":/a\040b /mnt/a\040b ceph ")


@pytest.mark.parametrize(
    ("path", "is_missing"),
    [
        ("/", False),
        ("/team/design/unlisted", False),
        ("/volumes/csi/db", False),
        ("/gone", True),
        ("/team/gone/below", True),
        ("/volumes/csi/gone/uuid", True),
    ],
)
def test_key_for_a_missing_directory_is_pointed_out(path: str, is_missing: bool) -> None:
    key = CephFsKey("client.a", (PathAccess("files", path),))
    state = replace(STATE, cephfs=replace(STATE.cephfs, keys=(key,)))
    assert [bool(each.warning) for each in mount_instructions(state, key)] == [is_missing]
    assert [each.severity for each in CEPH.problems(state, ())] == ([Severity.INFO] if is_missing else [])


def test_no_directory_is_missing_from_an_incomplete_or_failed_listing() -> None:
    for changes in ({"is_complete": False}, {"directories_error": "No answer"}, {"directories": ()}):
        assert not with_contents(**changes).cephfs.contents[0].lacks_directory("/gone")
