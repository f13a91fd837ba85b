"""What is particular to Consul as the cluster's store, against a real server on loopback."""

import os
import subprocess
import uuid
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cluster.drift.local_settings import read_local_settings_drift
from nasclustergui.core.errors import InvalidInput, LockLost, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import ConsulProfile, EtcdProfile, NodeProfile, Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock
from nasclustergui.keyvalue.cluster_lock.model import LAST_HOLDER_KEY, LOCK_KEY
from nasclustergui.remote.consul.agent import ConsulResponse
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.consul.kv_access import KeyVisibility
from nasclustergui.remote.consul.kv_folders import FolderReader
from nasclustergui.remote.consul.kv_format import lease_to_session_id
from nasclustergui.remote.consul.kv_requests import KeyRequests
from nasclustergui.remote.keyvalue.types import Get, Put
from nasclustergui.session import shared_settings
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul import manager
from nasclustergui.subsystems.consul.coordination.plans import plan_lock
from nasclustergui.subsystems.consul.subsystem import CONSUL
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support import consul_cluster
from tests.support.etcd_cluster import wait_for
from tests.support.real_stores import PATIENCE, ConsulServers

pytestmark = pytest.mark.extended

PROFILE = Profile("lab", (NodeProfile("node1", "127.0.0.1"),), consul=ConsulProfile(nodes=("node1",)), gluster=False)
PLAN = Plan("Heal volume data", "lab", (), locked_resources=("gluster",))


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulServers]:
    with consul_cluster.running_consul(tmp_path_factory.mktemp("consul")) as running:
        yield ConsulServers(running)


@pytest.fixture
def store(servers: ConsulServers) -> Iterator[ConsulStore]:
    with closing(servers.connect()) as connected:
        yield connected


@pytest.fixture
def session(servers: ConsulServers, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[Session]:
    monkeypatch.setattr(manager, "cluster_client", lambda _profile, _nodes: servers.client())
    monkeypatch.setattr(shared_settings, "data_dir", lambda: tmp_path)
    with closing(Session(PROFILE)) as opened:
        yield opened


def test_etcd_stays_the_store_unless_the_profile_selects_consul() -> None:
    both = replace(PROFILE, etcd=EtcdProfile(("127.0.0.1:2379",)))
    assert cluster_store_kind(replace(PROFILE, consul=ConsulProfile(cluster_store=True))) is None
    assert cluster_store_kind(PROFILE) is StoreKind.CONSUL
    assert cluster_store_kind(both) is StoreKind.ETCD
    assert cluster_store_kind(replace(both, consul=replace(both.consul, cluster_store=True))) is StoreKind.CONSUL


@pytest.mark.parametrize("key", ["", "/", "relative", "//a", "/a/../b", "/a/.", b"/a\xff"])
def test_keys_that_consul_cannot_hold_are_refused(store: ConsulStore, key: str | bytes) -> None:
    with pytest.raises(InvalidInput, match="cannot store the key"):
        store.put(key, "x")
    assert store.get(key) is None


def test_the_largest_value_is_stored_with_its_flags(store: ConsulStore) -> None:
    value = bytes(store.kind.max_value_bytes)
    store.txn([], [Put("/largest", value, flags=2**64 - 1)])
    item = store.get("/largest")
    assert (item.value, item.flags) == (value, 2**64 - 1)


def test_missing_rights_never_look_like_missing_keys(servers: ConsulServers, store: ConsulStore) -> None:
    store.put("/private/key", "x")
    narrow = servers.connect(servers.cluster.api().create_token('key_prefix "public/" { policy = "write" }'))
    assert narrow.get_prefix("/public/").items == ()
    for request in (
        lambda: narrow.get("/private/key"),
        lambda: narrow.get_prefix("/private/"),
        lambda: narrow.get_prefix(""),
        lambda: narrow.count_and_revision("/private/"),
        lambda: narrow.put("/private/key", "y"),
        lambda: narrow.txn([], [Get("/private/key"), Get("/private/other")]),
        lambda: narrow.grant_lease(10),
    ):
        with pytest.raises(StoreError) as refusal:
            request()
        assert refusal.value.permission_denied


def test_the_documented_policy_suffices_for_the_lock(servers: ConsulServers, store: ConsulStore) -> None:
    rules = 'key_prefix "cluster/" { policy = "write" }\nsession_prefix "" { policy = "write" }'
    narrow = servers.connect(servers.cluster.api().create_token(rules))
    hold = ClusterLock(lambda: narrow, "anna@desk").acquire(PLAN, Job("plan"), wait=None)
    (info,) = servers.cluster.api().get(f"/session/info/{lease_to_session_id(store.get(LOCK_KEY).lease)}")
    hold.release()
    assert not any(info.get(name) for name in ("Checks", "NodeChecks", "LockDelay"))


def test_a_lost_session_is_replaced_only_if_nobody_else_had_the_lock(store: ConsulStore) -> None:
    job = Job("plan")
    hold = ClusterLock(lambda: store, "anna@desk").acquire(PLAN, job, wait=None)
    store.revoke(store.get(LOCK_KEY).lease)
    replaced = wait_for(lambda: store.get(LOCK_KEY), PATIENCE, 0.2)
    hold.ensure_held(job)
    store.put(LAST_HOLDER_KEY, '{"who": "bert@desk", "instance": "other"}')
    store.revoke(replaced.lease)
    hold.tenure.replace_lost_lease(store)
    assert store.get(LOCK_KEY) is None
    with pytest.raises(LockLost, match="bert@desk"):
        hold.ensure_held(job)
    hold.release()


def test_a_named_lock_excludes_consuls_own_command(servers: ConsulServers, session: Session) -> None:
    def consul_lock() -> subprocess.CompletedProcess[str]:
        argv = [consul_cluster.program(), "lock", f"-http-addr=127.0.0.1:{servers.cluster.port()}", "-timeout=1s"]
        environment = os.environ | {"CONSUL_HTTP_TOKEN": MANAGEMENT_TOKEN}
        return subprocess.run(
            [*argv, "jobs/backup", "echo ran"], env=environment, capture_output=True, text=True, check=False
        )

    session.executor.run(plan_lock("lab", "jobs/backup", ttl=60), Job("lock"))
    assert "timeout during lock acquisition" in consul_lock().stderr
    session.require_manager(CONSUL).stores.lease_keepers_by_key["/jobs/backup/.lock"].close(timeout_seconds=PATIENCE)
    assert consul_lock().stdout == "ran\n"


def test_local_settings_are_moved_without_overwriting_shared_ones(session: Session) -> None:
    job = Job("settings")
    prefix = "/cluster/monitoring/"
    steps = (
        shared_settings.put_step("Save", f"{prefix}seen/disk//dev/sda", "mine", store=None, cluster="lab"),
        shared_settings.put_step("Save", f"{prefix}rules/full", "mine", store=None, cluster="lab"),
        shared_settings.put_step("Save", f"{prefix}rules/full", "theirs", store=StoreKind.CONSUL),
    )
    session.executor.run(Plan("Save", "lab", steps), job)
    (drift,) = read_local_settings_drift(session, job)
    plan = drift.adopt_plan_factory("lab")
    assert plan.consequences[-1].text == f"{prefix}rules/full"
    session.executor.run(plan, job, typed_confirmation="lab")
    assert shared_settings.read(session, prefix, job) == {"rules/full": '"theirs"', "seen/disk//dev/sda": '"mine"'}
    assert read_local_settings_drift(session, job) == ()
    assert not job.notices


@pytest.mark.parametrize(
    "rule",
    [
        'key_prefix "app/secret/" { policy = "deny" }',
        'key "app/pass word" { policy = "deny" }',
        'key_prefix { "app/s" = { policy = "deny" } }',
        '{"key_prefix": {"app/secret": {"policy": "deny"}}}',
    ],
)
def test_deny_rule_of_a_role_is_found(servers: ConsulServers, rule: str) -> None:
    api = servers.cluster.api()
    policy = api.put("/acl/policy", {"Name": str(uuid.uuid4()), "Rules": rule})
    role = api.put("/acl/role", {"Name": policy["Name"], "Policies": [{"ID": policy["ID"]}]})
    token = api.put("/acl/token", {"Policies": [{"Name": "global-management"}], "Roles": [{"ID": role["ID"]}]})
    narrow = servers.connect(token["SecretID"])
    assert narrow.visibility(b"/", Job("read")) is KeyVisibility.PARTIAL
    assert narrow.visibility(b"/app/", Job("read")) is KeyVisibility.PARTIAL
    assert narrow.visibility(b"/app/open/", Job("read")) is KeyVisibility.COMPLETE


def test_unreadable_policies_leave_it_to_the_simulated_header_of_newer_releases(
    servers: ConsulServers, monkeypatch: pytest.MonkeyPatch
) -> None:
    narrow = servers.connect(servers.cluster.api().create_token('key_prefix "" { policy = "read" }'))
    assert narrow.visibility(b"/", Job("read")) is KeyVisibility.UNKNOWN
    monkeypatch.setattr(ConsulResponse, "filtered_by_acls", True)
    assert narrow.visibility(b"/", Job("read")) is KeyVisibility.PARTIAL


def test_without_acls_all_keys_are_visible(tmp_path: Path) -> None:
    with consul_cluster.running_consul(tmp_path, acl=False) as running:
        assert ConsulServers(running).connect(token="").visibility(b"/", Job("read")) is KeyVisibility.COMPLETE


def fill_folders(store: ConsulStore, *folders: str) -> None:
    """Write 600 keys into each folder."""
    for folder in folders:
        for batch in range(20):
            store.txn([], [Put(f"{folder}{batch}-{n}", "x") for n in range(30)])


def test_a_large_listing_stays_exact_while_only_changed_folders_are_read(
    servers: ConsulServers, store: ConsulStore
) -> None:
    fill_folders(store, "/big/a/one/", "/big/a/two/", "/big/b/")
    reader = FolderReader(KeyRequests(servers.client(), datacenter="", timeout_seconds=PATIENCE, job=None), b"/big/")
    listing = store.get_prefix("/big/")

    def catch_up() -> int:
        nonlocal listing
        listing = reader.wait_for_change(listing, wait=0.01)
        assert listing == store.get_prefix("/big/")
        return reader.transferred_key_count

    store.put("/big/heartbeat", "first")
    catch_up()
    assert catch_up() == 0
    for key in ("heartbeat", "", "a/", "a/new/key", "c/d/e", "c//odd"):
        store.put(f"/big/{key}", "y")
        assert catch_up() < 20
    for key in ("a/one/0-0", "a-", "b//odd"):
        store.put(f"/big/{key}", "y")
        catch_up()
    with servers.restored_afterwards():
        for target in ("a/two/0-0", "b/1?recurse", "a/on?recurse", "heartbeat"):
            servers.cluster.api().request("DELETE", f"/kv/big/{target}")
            catch_up()
    store.put("/big/heartbeat", "after the restore")
    catch_up()
    servers.cluster.api().request("DELETE", "/kv/big?recurse")
    catch_up()


def test_a_large_listing_keeps_readable_folders_inside_unreadable_ones(
    servers: ConsulServers, store: ConsulStore
) -> None:
    fill_folders(store, "/teams/closed/open/", "/teams/ours/")
    rules = (f'key_prefix "teams/{name}/" {{ policy = "read" }}' for name in ("closed/open", "ours"))
    client = servers.client(servers.cluster.api().create_token("\n".join(rules)))
    requests = KeyRequests(client, datacenter="", timeout_seconds=PATIENCE, job=None)
    before = requests.read_prefix(b"/teams/")
    store.put("/teams/ours/new", "y")
    assert FolderReader(requests, b"/teams/").wait_for_change(before, wait=0.01) == store.get_prefix("/teams/")
