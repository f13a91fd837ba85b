"""Tests of the live feed, diffs, key history, comparisons and restores, without a server."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.keyvalue.changes.diff import DiffMark, diff_values, display_lines, summarize_value
from nasclustergui.keyvalue.changes.feed import MAX_VALUE_BYTES, ChangeFeed, ChangeKind
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.remote.keyvalue.types import Delete, EventKind, KeyValue, Put, WatchEvent, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd.changes.plans import plan_restore, plan_restore_keys
from nasclustergui.subsystems.etcd.changes.read import read_comparison, read_history
from tests.support.etcd_history_store import HistoryStore

KEY = "/cluster/config/a"
CONNECTED = WatchState(WatchStateKind.CONNECTED, "https://10.0.0.1:2379", 5)


def put(key: str, revision: int, value: bytes = b"v", version: int = 2, prev: bytes | None = b"old") -> WatchEvent:
    kv = KeyValue(key.encode(), value, 1, revision, version)
    return WatchEvent(EventKind.PUT, kv, None if prev is None else KeyValue(key.encode(), prev))


def feed(**limits: int) -> ChangeFeed:
    made = ChangeFeed(clock=lambda: 100.0, **limits)
    made.on_state(CONNECTED)
    return made


# ---- Live feed


def test_feed_classifies_changes() -> None:
    live = feed()
    live.on_events((put("/a", 5, version=1, prev=None), put("/a", 6), put("/b", 6, prev=None)))
    gone = KeyValue(b"/a", mod_revision=7)
    live.on_events((WatchEvent(EventKind.DELETE, gone, KeyValue(b"/a", b"x")), WatchEvent(EventKind.DELETE, gone)))
    told = [(c.kind, c.old_value, c.new_value, c.is_old_value_known, c.revision) for c in live.changes()]
    assert told == [
        (ChangeKind.CREATED, None, b"v", True, 5),
        (ChangeKind.CHANGED, b"old", b"v", True, 6),
        (ChangeKind.CHANGED, None, b"v", False, 6),
        (ChangeKind.DELETED, b"x", None, True, 7),
        (ChangeKind.DELETED, None, None, False, 7),
    ]
    assert live.status.next_revision == 8


def test_reports_of_scaling_engines_count_as_heartbeats() -> None:
    live = feed()
    keys = ("/cluster/nodes/node1/last_heartbeat", "/cluster/scaling/engines/node1", "/cluster/scaling/policies/web")
    live.on_events(tuple(put(key, revision) for revision, key in enumerate(keys, 5)))
    assert [change.key for change in live.changes()] == [b"/cluster/scaling/policies/web"]
    assert live.heartbeat_node_count() == 1


def test_heartbeats_are_counted_and_do_not_evict_changes() -> None:
    live = feed(capacity=3)
    key = "/cluster/nodes/node1/last_heartbeat"
    live.on_events((put(key, 5, version=1, prev=None),))
    live.on_events(tuple(put(key, n) for n in range(6, 1006)))
    assert live.heartbeat_counts() == {key.encode(): 1000}
    assert [c.kind for c in live.changes()] == [ChangeKind.CREATED]  # the initial registration is not a heartbeat
    assert len(live.changes(include_heartbeats=True)) == 501
    live.on_events((WatchEvent(EventKind.DELETE, KeyValue(key.encode(), mod_revision=1006)),))
    assert [c.kind for c in live.changes()] == [ChangeKind.CREATED, ChangeKind.DELETED]


def test_feed_is_bounded_and_counts_dropped_changes() -> None:
    live = feed(capacity=10)
    live.on_events(tuple(put("/a", n) for n in range(5, 30)))
    assert [c.revision for c in live.changes()] == list(range(20, 30))
    assert (live.last_sequence_number - live.gap_count, live.dropped_count) == (25, 15)
    heavy = feed(kept_bytes=50_000)
    heavy.on_events(tuple(put("/a", n, bytes(40_000), prev=None) for n in range(5, 15)))
    assert len(heavy.changes()) == 3
    last = heavy.changes()[-1]
    assert (len(last.new_value or b""), last.untruncated_sizes) == (MAX_VALUE_BYTES, (0, 40_000))


def test_a_lost_connection_resumes() -> None:
    live = feed()
    live.on_events((put("/a", 9),))
    live.on_state(WatchState(WatchStateKind.LOST, "https://10.0.0.1:2379", 10, "connection timeout"))
    assert (live.status.is_live, live.status.next_revision, live.status.error) == (False, 10, "connection timeout")
    live.on_state(WatchState(WatchStateKind.CONNECTED, "https://10.0.0.2:2379", 10))
    assert (live.status.is_live, live.status.reconnections, live.status.endpoint[-6:]) == (True, 1, "2:2379")
    assert live.gap_count == 0


def test_compaction_is_recorded_as_a_gap() -> None:
    live = feed()
    live.on_events((put("/a", 9),))
    live.on_state(WatchState(WatchStateKind.LOST, "e", 10, "broke"))
    live.on_state(WatchState(WatchStateKind.COMPACTED, "e", 57))
    gap = live.changes()[-1]
    assert (gap.kind, gap.gap_start_revision, gap.revision) == (ChangeKind.GAP, 10, 57)
    assert (live.gap_count, live.last_sequence_number - live.gap_count, live.status.next_revision) == (1, 1, 58)


def test_restarted_feed_resumes_at_its_last_revision() -> None:
    live = feed()
    live.on_events((put("/a", 9),))
    live.mark_ended()
    assert not live.status.is_live
    assert live.prepare_restart() == 10
    assert live.status.kind is None
    assert ChangeFeed().prepare_restart() == 0


# ---- Diffs


def test_json_is_normalized_before_comparing() -> None:
    pairs = diff_values(b'{"a": 1, "b": [1]}', b'{"a":1,"b":[2]}')
    assert [(p.left, p.right) for p in pairs if p.mark is not DiffMark.SAME] == [("    1", "    2")]
    assert all(p.mark is DiffMark.SAME for p in diff_values(b'{"a":1,"b":2}', b'{ "b": 2, "a": 1 }'))


def test_added_and_removed_lines() -> None:
    pairs = diff_values(b"a\nb\nc", b"a\nc\nd")
    assert [(str(p.mark), p.left, p.right) for p in pairs] == [
        (" ", "a", "a"),
        ("-", "b", None),
        (" ", "c", "c"),
        ("+", None, "d"),
    ]


def test_binary_values_are_hexadecimal() -> None:
    assert display_lines(b"\xff\x00A") == ["00000000  ff 00 41                                         ..A"]
    assert summarize_value(b"\xff\x00A").replace("\u00a0", " ") == "binary, 3 B"
    assert (summarize_value(None), summarize_value(b""), summarize_value(b" "), summarize_value(None, known=False)) == (
        "—",
        "empty",
        "whitespace only",
        "unknown",
    )
    assert summarize_value(("ä" * 200).encode()) == "ä" * 79 + "…"


def test_large_values_are_truncated() -> None:
    many = "\n".join(str(n) for n in range(10_000)).encode()
    other = "\n".join(f"x{n}" for n in range(10_000)).encode()
    pairs = diff_values(many, other)
    assert len(pairs) == 4001
    assert pairs[-1].left == "… 6,000 more lines"


def test_truncated_hex_dump_counts_all_omitted_lines() -> None:
    assert display_lines(bytes(16 * 5000 + 1))[-1] == "… 1,001 more lines"


def test_equal_lines_of_a_large_diff_are_not_marked() -> None:
    middle = b"\nsame" * 600
    rows = diff_values(b"a" + middle + b"\nb", b"c" + middle + b"\nd")
    assert [row.left for row in rows if row.mark is not DiffMark.SAME] == ["a", "b"]


@given(st.binary(max_size=200), st.binary(max_size=200))
def test_diff_contains_every_line_of_both_sides(left: bytes, right: bytes) -> None:
    pairs = diff_values(left, right)
    assert [p.left for p in pairs if p.left is not None] == display_lines(left)
    assert [p.right for p in pairs if p.right is not None] == display_lines(right)


# ---- Key history


def store_with_history() -> HistoryStore:
    """Return a store with a key that was created, changed, deleted, recreated and changed."""
    store = HistoryStore()
    store.put(KEY, "1")
    store.put("/other", "x")
    store.put(KEY, "2")
    store.delete(KEY)
    store.put(KEY, "3")
    store.put(KEY, "4")
    return store


def test_history_includes_earlier_generations() -> None:
    history = read_history(store_with_history().store, KEY, Job("t"))
    assert [(v.revision, v.value, v.number, v.generation) for v in history.versions] == [
        (7, b"4", 2, 1),
        (6, b"3", 1, 1),
        (5, None, 0, 2),
        (4, b"2", 2, 2),
        (2, b"1", 1, 2),
    ]
    assert (history.exists, history.compact_revision, history.has_older_versions) == (True, 0, False)
    assert [history.version_at(n).value if history.version_at(n) else None for n in (1, 3, 4, 5, 6, 99)] == [  # type: ignore[union-attr]
        None,
        b"1",
        b"2",
        None,
        b"3",
        b"4",
    ]


def test_history_of_deleted_and_unknown_keys() -> None:
    store = store_with_history()
    store.delete(KEY)
    history = read_history(store.store, KEY, Job("t"))
    assert [v.generation for v in history.versions] == [1, 1, 1, 2, 2, 2]
    assert not history.exists
    assert read_history(store.store, "/nothing", Job("t")).versions == ()
    with pytest.raises(InvalidInput):
        read_history(store.store, "", Job("t"))


def test_history_ends_at_the_compaction() -> None:
    store = store_with_history()
    store.compacted = 7
    history = read_history(store.store, KEY, Job("t"))
    assert ([v.value for v in history.versions], history.compact_revision) == ([b"4"], 7)
    store.compacted = 4
    history = read_history(store.store, KEY, Job("t"))
    assert ([v.value for v in history.versions], history.compact_revision) == ([b"4", b"3", None, b"2"], 4)


def test_history_is_limited_to_the_newest_versions() -> None:
    store = store_with_history()
    history = read_history(store.store, KEY, Job("t"), 1)
    assert ([v.value for v in history.versions], history.has_older_versions) == ([b"4"], True)
    history = read_history(store.store, KEY, Job("t"), 3)
    assert ([v.value for v in history.versions], history.has_older_versions) == ([b"4", b"3", None], True)


def test_restore_requires_the_key_to_be_unchanged() -> None:
    store = store_with_history()
    history = read_history(store.store, KEY, Job("t"))
    plan = plan_restore(history, history.versions[-1], "lab")
    wanted = parse_txn(plan.steps[0].command.stdin.decode())
    assert wanted.compare[0].operand == 7
    assert wanted.success == (Put(KEY.encode(), b"1"),)
    assert plan.risk is Risk.CAUTION
    with pytest.raises(InvalidInput, match="deletion"):
        plan_restore(history, history.versions[2], "lab")
    with pytest.raises(InvalidInput, match="already"):
        plan_restore(history, history.versions[0], "lab")


def test_restoring_a_deleted_key_requires_it_to_be_absent() -> None:
    store = store_with_history()
    store.delete(KEY)
    history = read_history(store.store, KEY, Job("t"))
    plan = plan_restore(history, history.versions[1], "lab")
    wanted = parse_txn(plan.steps[0].command.stdin.decode())
    assert wanted.compare[0].operand == 0
    assert plan.risk is Risk.SAFE
    assert parse_txn(plan.steps[0].undo_command.stdin.decode()).success == (Delete(KEY.encode()),)  # type: ignore[union-attr]


def test_restoring_an_invalid_value_warns() -> None:
    store = HistoryStore()
    store.put("/cluster/config/nfs/version", "17")
    store.put("/cluster/config/nfs/version", "4.1")
    history = read_history(store.store, "/cluster/config/nfs/version", Job("t"))
    plan = plan_restore(history, history.versions[1], "lab")
    assert "is not valid for this key" in plan.consequences[0].title


# ---- Comparing two revisions


def store_with_differences() -> HistoryStore:
    store = HistoryStore()
    for key, value in (("/p/changed", "1"), ("/p/removed", "1"), ("/p/same", "1"), ("/q", "1")):
        store.put(key, value)
    store.put("/p/changed", "2")
    store.delete("/p/removed")
    store.put("/p/added", "1")
    store.put("/p/same", "1")  # a new revision with the same value
    store.put("/p/leased", "1", lease=7)
    return store


def test_compare_prefix_at_two_revisions() -> None:
    found = read_comparison(store_with_differences().store, "/p/", 5, 0, Job("t"))
    assert [(d.name, str(d.kind)) for d in found.differences] == [
        ("/p/added", "added"),
        ("/p/changed", "changed"),
        ("/p/leased", "added"),
        ("/p/removed", "removed"),
    ]
    assert (found.unchanged_count, found.is_current, found.to_revision) == (1, True, 10)
    with pytest.raises(InvalidInput):
        read_comparison(store_with_differences().store, "/p/", 0, 0, Job("t"))


def test_selected_keys_are_restored_in_one_transaction() -> None:
    found = read_comparison(store_with_differences().store, "/p/", 5, 0, Job("t"))
    plan = plan_restore_keys(found, found.differences, "lab")
    wanted = parse_txn(plan.steps[0].command.stdin.decode())
    assert wanted.success == (Delete(b"/p/added"), Put(b"/p/changed", b"1"), Put(b"/p/removed", b"1"))
    assert [c.operand for c in wanted.compare] == [8, 6, 0]
    assert plan.risk is Risk.DESTRUCTIVE  # it deletes a key that was created later
    assert any("with a lease is skipped" in m.title for m in plan.consequences)
    one = plan_restore_keys(found, found.differences[-1:], "lab")
    assert (one.risk, one.confirmation_name) == (Risk.SAFE, "/p/removed")
    with pytest.raises(InvalidInput, match="None of the selected"):
        plan_restore_keys(found, found.differences[2:3], "lab")
    old = read_comparison(store_with_differences().store, "/p/", 5, 6, Job("t"))
    with pytest.raises(InvalidInput, match="comparison with the current state"):
        plan_restore_keys(old, old.differences, "lab")
