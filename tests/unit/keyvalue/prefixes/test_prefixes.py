"""Tests of the export file format, imports and prefix deletions, without a server."""

import json
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import Cancelled, InvalidInput, PlanOutdated, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.prefixes import archive as archives
from nasclustergui.keyvalue.prefixes.archive import (
    build_archive,
    load_archive,
    parse_archive,
    save_archive,
    suggest_file_name,
    to_yaml,
)
from nasclustergui.keyvalue.prefixes.driver import run_delete, run_export
from nasclustergui.keyvalue.prefixes.model import read_import_preview, split_into_batches, write_edit
from nasclustergui.keyvalue.prefixes.plans import plan_delete_prefix, plan_import
from nasclustergui.keyvalue.prefixes.read import export_prefix, read_prefix_stats
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.remote.keyvalue.types import KeyValue, Put
from nasclustergui.subsystems.etcd.changes.driver import run_txn
from tests.recorded.plan_text import to_json
from tests.support.etcd_history_store import HistoryStore
from tests.support.platforms import is_private

PREFIX = b"/cluster/config/"
PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"),))


def filled_store(count: int = 300) -> HistoryStore:
    store = HistoryStore()
    for n in range(count):
        store.put(f"/cluster/config/{n:04}", str(n))
    return store


def run(store: HistoryStore, plan: Plan, job: Job | None = None) -> list[str]:
    """Run all steps in order and return their output."""
    runs = {"export": run_export, "delete-prefix": run_delete}
    printed = []
    for step in plan.steps:
        words = step.command.argv
        runner = runs[words[2]] if words[0] == "nasclustergui" else run_txn
        printed.append(runner(store.store, step.command, job or Job("t")).stdout)
    return printed


# ---- File format


@given(st.lists(st.tuples(st.binary(min_size=1, max_size=20), st.binary(max_size=40)), max_size=8))
def test_json_round_trips_arbitrary_keys(pairs: list[tuple[bytes, bytes]]) -> None:
    items = [KeyValue(key, value, 1, 2, 3) for key, value in dict(pairs).items()]
    made = build_archive(items, b"", "lab", 5, 1_700_000_000.0)
    assert parse_archive(archives.to_json(made), "x.json") == made


def test_leased_keys_are_listed_separately() -> None:
    items = [KeyValue(b"/a", b"1", 1, 2, 3), KeyValue(b"/b", b"1", 1, 2, 3, lease=0xABC)]
    made = build_archive(items, b"/", "lab", 5, 1_700_000_000.0)
    text = archives.to_json(made)
    assert json.loads(text)["leased"][0]["lease"] == "abc"
    assert parse_archive(text, "x.json") == made


@pytest.mark.parametrize("text", ["a\x85b", "a\x85b\nc", "a\u2028b\nc", "a\r\nb"])
def test_yaml_preserves_unusual_line_breaks(text: str) -> None:
    archive = build_archive([KeyValue(text.encode(), text.encode())], b"", "lab", 5, 0.0)
    assert parse_archive(to_yaml(archive), "x.yaml") == archive


def test_yaml_round_trips_text_and_rejects_binary() -> None:
    items = [KeyValue(b"/a", b"no"), KeyValue(b"/b", b"line\nline\n"), KeyValue(b"/c", b"3"), KeyValue(b"/d", b"")]
    text = to_yaml(build_archive(items, b"/", "lab", 5, 0.0))
    assert "|" in text
    assert {kv.key: kv.value for kv in parse_archive(text, "x.YML").unleased_keys} == {kv.key: kv.value for kv in items}
    by_hand = "format: nasclustergui-etcd-keys\nversion: 1\nprefix: /\nkeys:\n  /a: no\n  /b: 4.2\n"
    assert [kv.value for kv in parse_archive(by_hand, "x.yaml").unleased_keys] == [b"no", b"4.2"]
    with pytest.raises(InvalidInput, match="is binary"):
        to_yaml(build_archive([KeyValue(b"/a", b"\xff")], b"/", "lab", 5, 0.0))


def test_etcdctl_json_output_can_be_parsed() -> None:
    text = '{"header":{"revision":9},"kvs":[{"key":"L2EvYg==","value":"eA==","mod_revision":4},{"key":"L2EvYw=="}]}'
    found = parse_archive(text, "x.json")
    assert (found.prefix, found.revision) == (b"/a/", 9)
    assert [(kv.key, kv.value, kv.mod_revision) for kv in found.unleased_keys] == [
        (b"/a/b", b"x", 4),
        (b"/a/c", b"", 0),
    ]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", ""),
        ("[]", "top level of the file is not an object"),
        ("{}", "format"),
        ('{"format":"nasclustergui-etcd-keys","version":1,"prefix":"/","keys":3}', "list"),
        ('{"format":"nasclustergui-etcd-keys","version":1,"prefix":"/","keys":[{"key":"/a"}]}', "value"),
        ('{"format":"nasclustergui-etcd-keys","version":1,"prefix":"/","keys":[{"key":"","value":""}]}', "empty"),
        (
            '{"format":"nasclustergui-etcd-keys","version":1,"prefix":"/","keys":'
            '[{"key":"/a","value":""},{"key":"/a","value":"1"}]}',
            "twice",
        ),
        ('{"kvs":[{"key":"?"}]}', "base64"),
    ],
)
def test_invalid_files_are_rejected(text: str, why: str) -> None:
    with pytest.raises(InvalidInput) as error:
        parse_archive(text, "x.json")
    assert why in error.value.hint


def test_newer_format_and_key_outside_the_prefix_are_rejected() -> None:
    with pytest.raises(InvalidInput, match="version 2"):
        parse_archive('{"format":"nasclustergui-etcd-keys","version":2}', "x.json")
    stray = '{"format":"nasclustergui-etcd-keys","version":1,"prefix":"/a/","keys":[{"key":"/b","value":""}]}'
    with pytest.raises(InvalidInput, match="does not begin"):
        parse_archive(stray, "x.json")
    with pytest.raises(InvalidInput):
        parse_archive("a: [", "x.yaml")


def test_export_that_powershell_has_saved_as_utf16_is_read(tmp_path: Path) -> None:
    path = tmp_path / "x.json"
    save_archive(path, build_archive([], b"/", "Süd", 5, 0.0))
    original = load_archive(path)
    path.write_text(path.read_text("utf-8"), encoding="utf-16")
    assert load_archive(path) == original


def test_files_are_private_and_named_after_cluster_and_prefix(tmp_path: Path) -> None:
    path = tmp_path / "new" / "x.json"
    save_archive(path, build_archive([], b"/", "lab", 5, 0.0))
    assert is_private(path)
    assert load_archive(path).unleased_keys == ()
    name = suggest_file_name("my lab", b"/cluster/config/", 0.0)
    assert name.startswith("my-lab-cluster-config-")
    with pytest.raises(InvalidInput, match="cannot be read"):
        load_archive(tmp_path / "nothing.json")
    with pytest.raises(InvalidInput, match="cannot be written"):
        save_archive(tmp_path / "new" / "x.json" / "y.json", build_archive([], b"/", "lab", 5, 0.0))


# ---- Batches


def test_batches_fit_into_transactions() -> None:
    edits = [write_edit(b"%d" % n, b"v", None) for n in range(300)]
    assert [len(batch) for batch in split_into_batches(edits)] == [128, 128, 44]
    large = [write_edit(b"%d" % n, bytes(400_000), None) for n in range(5)]
    assert [len(batch) for batch in split_into_batches(large)] == [2, 2, 1]
    assert all(
        sum(edit.request_size for edit in batch) <= StoreKind.ETCD.max_txn_bytes for batch in split_into_batches(large)
    )
    assert [
        len(batch) for batch in split_into_batches([write_edit(b"k", bytes(2 * StoreKind.ETCD.max_txn_bytes), None)])
    ] == [1]


# ---- Import


def test_import_writes_differences_and_keeps_other_keys(tmp_path: Path) -> None:
    store = filled_store(3)
    saved = export_prefix(store.store, PREFIX, "lab", 0, Job("t"))
    store.put("/cluster/config/0001", "other")
    store.delete("/cluster/config/0002")
    store.put("/cluster/config/extra", "x")
    preview = read_import_preview(store.store, saved, Job("t"))
    assert [(e.name[-4:], str(e.kind)) for e in preview.differences] == [
        ("0001", "changed"),
        ("0002", "added"),
        ("xtra", "removed"),
    ]
    plan = plan_import(preview, "x.json", "lab", delete_extra=False, backup=tmp_path / "b.json")
    assert (plan.risk, len(plan.steps)) == (Risk.CAUTION, 2)
    run(store, plan)
    assert {k[-4:]: kv.value for k, kv in store.states[-1].items()} == {
        b"0000": b"0",
        b"0001": b"1",
        b"0002": b"2",
        b"xtra": b"x",
    }
    assert {kv.key[-4:]: kv.value for kv in load_archive(tmp_path / "b.json").unleased_keys}[b"0001"] == b"other"
    equal = plan_import(
        read_import_preview(store.store, saved, Job("t")), "x", "lab", delete_extra=True, backup=tmp_path / "c.json"
    )
    assert (equal.risk, equal.confirmation_name) == (Risk.DESTRUCTIVE, "/cluster/config/")
    run(store, equal)
    assert b"/cluster/config/extra" not in store.states[-1]
    with pytest.raises(InvalidInput, match="already contains everything"):
        plan_import(
            read_import_preview(store.store, saved, Job("t")), "x", "lab", delete_extra=True, backup=tmp_path / "d.json"
        )


def test_import_of_new_keys_needs_no_backup_and_can_be_resumed(tmp_path: Path) -> None:
    saved = export_prefix(filled_store(300).store, PREFIX, "lab", 0, Job("t"))
    store = HistoryStore()
    plan = plan_import(
        read_import_preview(store.store, saved, Job("t")), "x", "lab", delete_extra=False, backup=tmp_path / "b"
    )
    assert (plan.risk, len(plan.steps)) == (Risk.SAFE, 3)
    run(store, replace(plan, steps=plan.steps[:1]))
    left = plan_import(
        read_import_preview(store.store, saved, Job("t")), "x", "lab", delete_extra=False, backup=tmp_path / "b"
    )
    assert len(left.steps) == 2
    with pytest.raises(PlanOutdated):
        run(store, plan)  # the old plan's first keys exist by now
    run(store, left)
    assert len(store.states[-1]) == 300


def test_import_skips_leased_keys(tmp_path: Path) -> None:
    store = filled_store(1)
    store.put("/cluster/config/held", "1", lease=9)
    saved = export_prefix(store.store, PREFIX, "lab", 0, Job("t"))
    assert (len(saved.unleased_keys), len(saved.leased_keys)) == (1, 1)
    empty = read_import_preview(HistoryStore().store, saved, Job("t"))
    assert [e.name for e in empty.differences] == ["/cluster/config/0000"]
    by_hand = replace(
        saved, unleased_keys=(*saved.unleased_keys, KeyValue(b"/cluster/config/held", b"2")), leased_keys=()
    )
    preview = read_import_preview(store.store, by_hand, Job("t"))
    assert (preview.differences, preview.leased_keys) == ((), (b"/cluster/config/held",))


def test_import_rejects_invalid_values(tmp_path: Path) -> None:
    saved = build_archive([KeyValue(b"/cluster/config/nfs/version", b"17")], PREFIX, "lab", 5, 0.0)
    preview = read_import_preview(HistoryStore().store, saved, Job("t"))
    with pytest.raises(InvalidInput, match="in the file is invalid"):
        plan_import(preview, "x", "lab", delete_extra=False, backup=tmp_path / "b")


# ---- Deletion


def test_a_deletion_is_counted_backed_up_and_can_be_undone(tmp_path: Path) -> None:
    store = filled_store(300)
    found = read_prefix_stats(store.store, PREFIX, Job("t"))
    plan = plan_delete_prefix(found, tmp_path / "b.json", "lab")
    assert (plan.risk, plan.confirmation_name, len(plan.steps)) == (Risk.DESTRUCTIVE, "/cluster/config/", 2)
    assert "300 keys will be deleted" in plan.consequences[0].title
    job = Job("t")
    printed = run(store, plan, job)
    assert printed[1] == "300 of 300 keys deleted.\n"
    assert (store.states[-1], store.transactions) == ({}, 3)
    back = plan_import(
        read_import_preview(store.store, load_archive(tmp_path / "b.json"), Job("t")),
        "b",
        "lab",
        delete_extra=True,
        backup=tmp_path / "c",
    )
    run(store, back)
    assert len(store.states[-1]) == 300


def test_the_plan_can_be_stored_and_exported(tmp_path: Path) -> None:
    plan = plan_delete_prefix(read_prefix_stats(filled_store(3).store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    assert from_json(to_json(plan)) == plan
    assert "nasclustergui etcd export --cluster lab --revision 4 -- /cluster/config/" in to_script(plan, PROFILE)


def test_most_severe_consequence_comes_first() -> None:
    store = filled_store(1)
    for name in ("ip", "last_heartbeat"):
        store.put(f"/cluster/nodes/node1/{name}", "x", lease=7)
    plan = plan_delete_prefix(read_prefix_stats(store.store, b"/cluster/", Job("t")), Path("b.json"), "lab")
    titles = [meaning.title for meaning in plan.consequences]
    assert titles[0] == "This is all of the cluster's data in etcd"
    assert "Node registrations are included" in titles
    assert "2 of the keys have leases" in titles
    whole = plan_delete_prefix(read_prefix_stats(store.store, b"", Job("t")), Path("b.json"), "lab")
    assert whole.confirmation_name == ""  # the cluster's name must be typed instead
    store.put("/cluster/configuration", "x")
    beside = plan_delete_prefix(read_prefix_stats(store.store, b"/cluster/config", Job("t")), Path("b.json"), "lab")
    assert "The prefix ends in the middle of a name" in [meaning.title for meaning in beside.consequences]
    with pytest.raises(InvalidInput, match="no keys under"):
        plan_delete_prefix(read_prefix_stats(store.store, b"/none/", Job("t")), Path("b.json"), "lab")
    with pytest.raises(InvalidInput, match="yaml"):
        plan_delete_prefix(read_prefix_stats(store.store, b"/cluster/", Job("t")), Path("b.yaml"), "lab")


def test_concurrently_changed_keys_are_not_deleted(tmp_path: Path) -> None:
    store = filled_store(200)
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    store.put("/cluster/config/0003", "mine")
    store.delete("/cluster/config/0004")
    with pytest.raises(PlanOutdated, match=r"199 of 200 keys deleted\. 1 has changed .*0003"):
        run(store, plan)
    assert list(store.states[-1]) == [b"/cluster/config/0003"]


def test_heartbeats_do_not_stop_a_deletion(tmp_path: Path) -> None:
    store = HistoryStore()
    store.put("/cluster/nodes/n/last_heartbeat", "1", lease=7)
    plan = plan_delete_prefix(read_prefix_stats(store.store, b"/cluster/", Job("t")), tmp_path / "b.json", "lab")
    store.put("/cluster/nodes/n/last_heartbeat", "2", lease=7)
    run(store, plan)
    assert store.states[-1] == {}


def test_ambiguous_transaction_is_checked(tmp_path: Path) -> None:
    store = filled_store(200)
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    store.ambiguous_txns = 1
    assert run(store, plan)[1] == "200 of 200 keys deleted.\n"


def test_cancel_reports_the_deleted_count(tmp_path: Path) -> None:
    store = filled_store(300)
    job = Job("t")
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    store.before_txn = job.cancel
    with pytest.raises(Cancelled):
        run(store, plan, job)
    assert [line for _at, _node, line in job.output] == ["128 of 300 keys deleted. The other keys are unchanged."]
    assert len(store.states[-1]) == 172


def test_etcd_failure_reports_the_deleted_count(tmp_path: Path) -> None:
    store = filled_store(300)
    job = Job("t")
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    run(store, replace(plan, steps=plan.steps[:1]))

    def fall() -> None:
        if store.transactions == 2:
            raise StoreError("no leader")

    store.before_txn = fall
    with pytest.raises(StoreError):
        run(store, replace(plan, steps=plan.steps[1:]), job)
    assert job.output[0][2].startswith("256 of 300 keys deleted.")


def test_a_compacted_revision_makes_the_plan_outdated(tmp_path: Path) -> None:
    store = filled_store(3)
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    store.put("/x", "1")
    store.compacted = store.revision
    with pytest.raises(PlanOutdated, match="compacted"):
        run(store, plan)
    assert len(store.states[-1]) == 4


def test_backup_of_another_prefix_deletes_nothing(tmp_path: Path) -> None:
    store = filled_store(3)
    plan = plan_delete_prefix(read_prefix_stats(store.store, PREFIX, Job("t")), tmp_path / "b.json", "lab")
    save_archive(tmp_path / "b.json", build_archive([], b"/other/", "lab", 5, 0.0))
    with pytest.raises(InvalidInput, match="is for /other/"):
        run(store, replace(plan, steps=plan.steps[1:]))


def test_import_steps_are_conditional() -> None:
    store = filled_store(1)
    saved = build_archive([KeyValue(b"/cluster/config/0000", b"new")], PREFIX, "lab", 1, 0.0)
    plan = plan_import(
        read_import_preview(store.store, saved, Job("t")), "x", "lab", delete_extra=False, backup=Path("b")
    )
    wanted = parse_txn(plan.steps[1].command.stdin.decode())
    assert (wanted.compare[0].operand, wanted.success) == (2, (Put(b"/cluster/config/0000", b"new"),))
