"""Copying the cluster's keys between a real etcd and a real Consul, and switching over."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.store_switch.driver import register_driver_and_compare_stores
from nasclustergui.cluster.store_switch.plans import plan_switch
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.nodes.health import node_problems
from nasclustergui.keyvalue.nodes.model import NodeRecords
from nasclustergui.keyvalue.nodes.read import refresh_records
from nasclustergui.keyvalue.prefixes.archive import load_archive
from nasclustergui.keyvalue.store_marker import STORE_SWITCHED_KEY
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import Delete
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.real_stores import running_servers
from tests.support.store_cli import StoreCli

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdClient]:
    with (
        running_servers(StoreKind.ETCD, tmp_path_factory.mktemp("etcd")) as servers,
        closing(servers.connect()) as client,
    ):
        yield client


@pytest.fixture
def cli(request: pytest.FixtureRequest, consul: ConsulCluster, etcd: EtcdClient) -> StoreCli:
    consul.api().request("DELETE", "/kv/?recurse")
    etcd.txn([], [Delete("/", prefix=True)])
    etcd.put("/cluster/config/smb/workgroup", "OFFICE")
    return StoreCli(request, consul, etcd.profile)


def test_copy_takes_only_the_clusters_permanent_keys(cli: StoreCli, etcd: EtcdClient) -> None:
    for n in range(70):
        etcd.put(f"/cluster/monitoring/seen/disk//bricks/{n}", bytes([255, n]))
    etcd.put("/cluster/nodes/node1/ip", "10.0.0.1", lease=etcd.grant_lease(600))
    etcd.put("/other", "1")
    assert cli("store copy --to consul --dry-run").status == Exit.OK
    assert cli("store verify --to consul").status == Exit.FAILED
    assert cli("store copy --to consul --yes --json").data["changed"]
    assert cli("store verify --to consul --json").data == {
        "from": "etcd",
        "to": "consul",
        "same": 71,
        "differing": [],
        "may_be_incomplete": False,
    }
    assert len(cli("consul kv list --json").data["keys"]) == 71
    assert not cli("store copy --to consul --yes --ensure --json").data["changed"]
    assert cluster_store_kind(load_profile(cli.profile_file)) is StoreKind.ETCD


def test_switch_refuses_outdated_profiles_and_can_be_reversed(cli: StoreCli, etcd: EtcdClient) -> None:
    etcd.put("/cluster/app/obsolete", "1")
    other_administrators_profile = cli.profile_file.read_text()
    assert cli("store switch --to consul --yes").status == Exit.OK
    assert not cli("store switch --to consul --yes --ensure --json").data["changed"]

    cli.profile_file.write_text(other_administrators_profile)
    for words in ("etcd put /cluster/app/lost 1", "store switch --to consul", "store copy --to consul"):
        assert "profile store consul" in cli(words, "--yes").err
    assert etcd.get("/cluster/app/lost") is None
    records, _error = refresh_records(NodeRecords(StoreKind.ETCD), etcd, job=None, has_leader=True)
    assert [problem.text for problem in node_problems(records)] == [
        "The cluster's key-value store has been switched from etcd to Consul."
    ]
    assert cli("profile store consul").status == Exit.OK
    assert cli("consul kv put cluster/config/smb/workgroup HOME --yes").status == Exit.OK
    assert cli("consul kv delete cluster/app/obsolete --yes").status == Exit.OK

    assert cli("store switch --to etcd --yes").status == Exit.REFUSED
    assert cli("store switch --to etcd --yes --confirm lab").status == Exit.OK
    assert etcd.get("/cluster/config/smb/workgroup").value == b"HOME"
    assert etcd.get("/cluster/app/obsolete") is None
    assert cli("consul kv get cluster/moved-to").out == "etcd"
    assert cli("etcd put /cluster/app/new 1 --yes").status == Exit.OK


def test_change_in_the_source_prevents_the_switch(
    cli: StoreCli, etcd: EtcdClient, consul: ConsulCluster, tmp_path: Path
) -> None:
    consul.api().put("/kv/cluster/config/smb/workgroup", "OLD")
    backup = tmp_path / "backup.json"
    with cli.session() as session:
        plan = plan_switch(
            register_driver_and_compare_stores(session, StoreKind.CONSUL, Job("test")), session.profile, backup
        )
        etcd.put("/cluster/app/late", "1")
        with pytest.raises(PlanOutdated, match="/cluster/app/late"):
            session.executor.run(plan, Job("test"))
    assert [kv.value for kv in load_archive(backup).unleased_keys] == [b"OLD"]
    assert etcd.get(STORE_SWITCHED_KEY) is None
    assert cluster_store_kind(load_profile(cli.profile_file)) is StoreKind.ETCD


@pytest.mark.parametrize(("key", "size"), [("/cluster/a/../b", 1), ("/cluster/large", 600_000)])
def test_key_that_consul_cannot_hold_stops_the_copy_beforehand(
    cli: StoreCli, etcd: EtcdClient, key: str, size: int
) -> None:
    etcd.put(key, bytes(size))
    assert f"{key} cannot be copied" in cli("store copy --to consul --yes").err
    assert cli("consul kv list").out == ""


def test_partly_readable_source_is_not_copied(cli: StoreCli, consul: ConsulCluster) -> None:
    consul.api().put("/kv/cluster/config/nfs/version", "3")
    cli.token = consul.api().create_token('key_prefix "cluster/config/" { policy = "read" }')
    assert "lacks permission to read some keys" in cli("store copy --to etcd --yes").err


def test_deny_rule_stops_a_copy_or_is_warned_of(cli: StoreCli, consul: ConsulCluster, tmp_path: Path) -> None:
    consul.api().put("/kv/cluster/app/size", "3")
    consul.api().put("/kv/cluster/secret/password", "x")
    rules = 'key_prefix "" { policy = "write" }\nkey_prefix "cluster/secret/" { policy = "deny" }\n'
    export = f"consul kv export cluster/ {tmp_path}/keys.json --json"
    assert "may_be_incomplete" not in cli(export).data
    cli.token = consul.api().create_token(rules + 'acl = "read"')
    assert "lacks permission to read some keys" in cli("store copy --to etcd --yes").err
    assert cli(export).status != Exit.OK
    cli.token = consul.api().create_token(rules)
    assert cli(export).data["may_be_incomplete"]
    for words in ("store copy --to etcd", "consul kv delete-prefix cluster/"):
        assert "more keys than your token sees" in cli(words, "--dry-run").out
    assert cli("store copy --to etcd --yes --json").data["result"]["may_be_incomplete"]
    assert "may be missing" in cli("store verify --to etcd").out


def test_switching_back_neither_loses_nor_revives_registrations(cli: StoreCli, etcd: EtcdClient) -> None:
    assert cli("services register old --port 80 --check none --yes").status == Exit.OK
    assert "Registered services stay in etcd: old" in cli("store switch --to consul --dry-run").out
    assert cli("store switch --to consul --yes").status == Exit.OK
    assert cli("services deregister old --yes --ensure --json").data["changed"]
    assert cli("services register new --port 80 --check none --store etcd --yes").status == Exit.OK
    assert cli("store switch --to etcd --yes --confirm lab").status == Exit.OK
    assert [each["service"] for each in cli("services list --json").data["instances"]] == ["new"]


def test_deregister_finds_the_store_and_is_idempotent(cli: StoreCli) -> None:
    for options in ("--store etcd", "--store etcd --id spare", "--store consul"):
        assert cli(f"services register site --port 80 --check none --yes {options}").status == Exit.OK
    assert cli("services deregister spare --yes --json").data["changed"]
    assert "both etcd and Consul" in cli("services deregister site --yes --ensure").err
    for options in ("--store etcd", ""):
        words = f"services deregister site --yes --confirm site --json {options}"
        assert cli(words, "--ensure").data["changed"]
        assert not cli(words, "--ensure").data["changed"]
        assert cli(words).status != Exit.OK
