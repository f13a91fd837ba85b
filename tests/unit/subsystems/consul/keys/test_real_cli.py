"""`consul kv` against a real Consul with ACLs."""

import json
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keys.plans import plan_rename, plan_save
from nasclustergui.keyvalue.prefixes.plans import plan_delete_prefix
from nasclustergui.keyvalue.prefixes.read import read_prefix_stats
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.subsystem import CONSUL
from tests.lab.consul_settings import ENVIRONMENT, MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.store_cli import StoreCli

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as cluster:
        yield cluster


@pytest.fixture
def cli(request: pytest.FixtureRequest, consul: ConsulCluster) -> StoreCli:
    consul.api().request("DELETE", "/kv/?recurse")
    return StoreCli(request, consul)


def own_kv_command(consul: ConsulCluster, command: str, argument: str, stdin: str = "") -> str:
    """Run Consul's own `consul kv`."""
    program = consul.processes[1].args[0]
    argv = [program, "kv", command, f"-http-addr=127.0.0.1:{consul.port()}", f"-token={MANAGEMENT_TOKEN}", argument]
    return subprocess.run(argv, input=stdin, env=ENVIRONMENT, capture_output=True, text=True, check=True).stdout


def test_put_get_list_and_delete(cli: StoreCli) -> None:
    assert cli("consul kv put app/größe 3 --dry-run").status == Exit.OK
    assert cli("consul kv get app/größe").status == Exit.INVALID
    assert cli("consul kv put app/größe 3 --flags 42 --yes --json").data["changed"]
    assert not cli("consul kv put /app/größe 3 --yes --ensure --json").data["changed"]
    assert cli("consul kv put app/größe 4 --yes").status == Exit.OK
    key = cli("consul kv get app/größe --json").data
    assert (key["key"], key["value"], key["flags"], key["session"]) == ("/app/größe", "4", 42, None)
    assert cli("consul kv put --yes app/", "").status == Exit.OK
    assert cli("consul kv list app/").out == "/app/\n/app/größe\n"
    assert cli("consul kv list app/ --limit 1 --json").data["more"]
    assert cli("consul kv delete app/ --yes").status == Exit.OK
    assert not cli("consul kv delete app/ --yes --ensure --json").data["changed"]
    assert cli("consul kv find APP/").out == "/app/größe\n"


def test_limits_and_schema_are_checked_before_the_plan(cli: StoreCli, tmp_path: Path) -> None:
    file = tmp_path / "value"
    file.write_bytes(b"x" * 512 * 1024)
    assert cli("consul kv put large --yes --file", file).status == Exit.OK
    assert cli("consul kv get large").out == file.read_text()
    file.write_bytes(b"x" * (512 * 1024 + 1))
    assert "at most 512" in cli("consul kv put large --dry-run --file", file).err
    assert "cannot store" in cli("consul kv put a//b 1 --dry-run").err
    assert "must be one of" in cli("consul kv put cluster/config/nfs/version 9 --dry-run").err


def test_backup_and_consuls_own_export_restore_a_deleted_prefix(
    cli: StoreCli, consul: ConsulCluster, tmp_path: Path
) -> None:
    entries = [{"key": f"app/k {n}?#%", "flags": n, "value": "/wA="} for n in range(70)]
    entries.append({"key": "app/folder/", "flags": 2**64 - 1, "value": ""})
    own_kv_command(consul, "import", "-", json.dumps(entries))
    original = own_kv_command(consul, "export", "app/")
    (tmp_path / "own.json").write_text(original)
    assert "has flags" in cli("consul kv export app/folder/", tmp_path / "keys.yaml").err
    for backup, source in (("first.json", "own.json"), ("second.json", "second.json")):
        assert cli("consul kv delete-prefix app/ --yes --confirm /app/ --backup", tmp_path / backup).status == Exit.OK
        assert cli("consul kv list app/").out == ""
        assert len(cli("consul kv import --yes --json", tmp_path / source).data["steps"]) == 3
        assert own_kv_command(consul, "export", "app/") == original
    assert not cli("consul kv import --yes --json", tmp_path / "own.json").data["changed"]


def test_the_cluster_locks_own_keys_do_not_outdate_an_import(cli: StoreCli, tmp_path: Path) -> None:
    cli("consul kv put cluster/config/nfs/version 3 --yes")
    cli("consul kv export cluster/", tmp_path / "keys.json")
    cli("consul kv put cluster/config/nfs/version 4 --yes")
    assert cli("consul kv import --yes", tmp_path / "keys.json").status == Exit.OK
    assert cli("consul kv get cluster/config/nfs/version").out == "3"
    assert (
        cli("consul kv delete-prefix cluster/ --yes --confirm /cluster/ --backup", tmp_path / "b.json").status
        == Exit.OK
    )


def test_key_that_changed_after_planning_is_kept(cli: StoreCli, consul: ConsulCluster, tmp_path: Path) -> None:
    consul.api().put("/kv/app/a", "old")
    with cli.session() as session:
        keys = ConsulKeySpace(session.require_manager(CONSUL))
        save = plan_save(b"/app/a", keys.client.get("/app/a"), b"mine", "lab", store=keys.location)
        delete = plan_delete_prefix(read_prefix_stats(keys, "/app/", Job("test")), tmp_path / "backup.json", "lab")
        consul.api().put("/kv/app/a", "theirs")
        for plan in (save, delete):
            with pytest.raises(PlanOutdated, match="/app/a"):
                session.executor.run(plan, Job("test"), typed_confirmation="/app/")
    assert cli("consul kv get app/a").out == "theirs"


def test_locked_key(cli: StoreCli, consul: ConsulCluster, tmp_path: Path) -> None:
    consul.api().put("/kv/app/leader", "nobody")
    cli("consul kv export app/", tmp_path / "keys.json")
    holder = consul.api().put("/session/create", {"Name": "app"})["ID"]
    consul.api().put(f"/kv/app/leader?acquire={holder}", "node1")
    skipped = cli("consul kv import --yes --json", tmp_path / "keys.json").data
    assert not skipped["changed"]
    assert "/app/leader" in skipped["reason"]
    assert cli("consul kv get app/leader --json").data["session"] == holder
    assert "breaks the lock" in cli("consul kv delete app/leader --dry-run").out
    with cli.session() as session:
        keys = ConsulKeySpace(session.require_manager(CONSUL))
        with pytest.raises(InvalidInput, match="locks it"):
            plan_rename(keys.client.get("/app/leader"), b"/app/other", "lab", store=keys.location)


def test_narrow_token_is_never_an_empty_store(cli: StoreCli, consul: ConsulCluster, tmp_path: Path) -> None:
    consul.api().put("/kv/app/public/a", "1")
    consul.api().put("/kv/app/private/b", "2")
    cli.token = consul.api().create_token('key_prefix "app/public/" { policy = "read" }')
    assert cli("consul kv list --json").data["incomplete"]
    assert "incomplete" not in cli("consul kv list app/public/ --json").data
    for words in (
        "list app/private/",
        "get app/private/b",
        "find private",
        "delete app/private/b --yes --ensure",
        "delete-prefix app/ --dry-run",
        "watch app/ --seconds 1",
        "put app/public/a 2 --yes",
        f"export app/ {tmp_path}/keys.json",
    ):
        result = cli(f"consul kv {words}")
        assert result.status != Exit.OK, words
        assert "token" in result.err, words


def test_watch_prints_old_and_new_value(cli: StoreCli, consul: ConsulCluster) -> None:
    consul.api().put("/kv/app/counter", "0")
    done = threading.Event()

    def count_up() -> None:
        number = 0
        while not done.wait(0.2):
            number += 1
            consul.api().put("/kv/app/counter", str(number))

    writer = threading.Thread(target=count_up)
    writer.start()
    try:
        result = cli("consul kv watch app/ --count 1 --seconds 60 --json")
    finally:
        done.set()
        writer.join()
    assert int(result.data["old"]) < int(result.data["value"])
    assert "no history" in result.err
