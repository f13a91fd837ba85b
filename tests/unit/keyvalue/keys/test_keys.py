"""Tests of value formats, the key schema, merging, key plans, reading the tree and searching."""

import random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.keyvalue.keys import plans, schema, values
from nasclustergui.keyvalue.keys.read import (
    SearchProgress,
    child_of,
    count_prefixes,
    list_keys,
    read_children,
    read_key,
    search_keys,
)
from nasclustergui.keyvalue.keys.values import MergeSide, ValueFormat, merge
from nasclustergui.keyvalue.keyspace import ALL_KEYS, KeyRange, merge_ranges, prefix_range
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.remote.keyvalue.types import Delete, KeyValue, Put
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace
from tests.support.etcd_range_client import RangeClient

JOB = Job("test", unlisted=True)
CONFIG = b"/cluster/config/"
LINES = st.lists(st.sampled_from(["a\n", "b\n", "c\n", "d\n"]), max_size=12).map("".join)


def store(client: RangeClient) -> Any:
    return EtcdKeySpace(client)


# ---- Values


@given(st.one_of(st.binary(max_size=200), st.text(max_size=80).map(lambda t: t.encode("utf-8", "surrogatepass"))))
def test_editable_text_round_trips_every_value(value: bytes) -> None:
    for form in ValueFormat:
        shown = values.to_editable_text(value, form)
        assert values.to_value(shown.text, shown) == value


@pytest.mark.parametrize(
    ("key", "value", "form"),
    [
        (b"k", b"WORKGROUP", ValueFormat.TEXT),
        (b"k", b'{"a": 1}', ValueFormat.JSON),
        (b"k", b"[1, 2", ValueFormat.TEXT),
        (b"k.yaml", b"a: 1\n", ValueFormat.YAML),
        (b"k", b"\x00\xff", ValueFormat.BINARY),
        (b"k", b"mixed\r\nends\n", ValueFormat.BINARY),
        (b"k", "line\u2028separator".encode(), ValueFormat.BINARY),
        (b"k", "no\u00a0break".encode(), ValueFormat.TEXT),
    ],
)
def test_format_detection(key: bytes, value: bytes, form: ValueFormat) -> None:
    assert values.detect_format(key, value) is form


def test_single_line_json_is_shown_formatted_and_stored_compact() -> None:
    value = b'{"cpu":1.50,"big":12345678901234567890123,"s":"a, b: {}","e":[]}'
    shown = values.to_editable_text(value, ValueFormat.JSON)
    assert shown.text.splitlines()[1] == '  "cpu": 1.50,'
    edited = shown.text.replace("1.50", "2.50")
    assert values.to_value(edited, shown) == value.replace(b"1.50", b"2.50")


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("{", "Line 1, column 2"),
        ('{"a": 1, "a": 2}', "occurs twice"),
        ("[NaN]", "NaN is not a valid JSON number"),
        ("[" * 9999, ""),
    ],
)
def test_json_errors_include_the_position(text: str, why: str) -> None:
    assert why in values.syntax_error(text, ValueFormat.JSON)
    assert values.syntax_error(text, ValueFormat.JSON)


def test_yaml_errors_are_reported_and_object_tags_rejected() -> None:
    assert values.syntax_error("a: [1\nb: 2\n", ValueFormat.YAML).startswith("Line 2, column ")
    assert values.syntax_error("a: !!python/object/apply:os.system ['true']", ValueFormat.YAML)
    assert not values.syntax_error("---\na: 1\n---\nb: 2\n", ValueFormat.YAML)


def test_truncated_binary_value_cannot_be_saved() -> None:
    shown = values.to_editable_text(b"\0" * (values.MAX_HEX_BYTES + 1), ValueFormat.BINARY)
    assert shown.truncated
    with pytest.raises(InvalidInput, match="beginning"):
        values.to_value(shown.text, shown)
    with pytest.raises(InvalidInput, match="Line 2"):
        values.parse_hex_dump("00\nxy")


# ---- Schema


@pytest.mark.parametrize(
    ("key", "value", "why"),
    [
        ("smb/netbios_name", "NAS", ""),
        ("smb/netbios_name", "SIXTEEN-LETTERS!", "16 characters"),
        ("smb/netbios_name", "1234", "mistaken for an address"),
        ("smb/netbios_name", "", "is empty"),
        ("smb/workgroup", "HOME ", "begins or ends"),
        ("smb/workgroup", "A\\B", "must not contain: \\"),
        ("nfs/version", "4.2", ""),
        ("nfs/version", "4.3", "one of 3, 4"),
        ("global/timezone", "Europe/Berlin", ""),
        ("global/timezone", "Europe/Berln", "Did you mean Europe/Berlin?"),
        ("global/timezone", "localtime", "Unknown time zone"),
        ("anything/else", "free \n", ""),
    ],
)
def test_schema_validation(key: str, value: str, why: str) -> None:
    found = schema.validation_error(CONFIG + key.encode(), value.encode())
    assert (why in found) if why else not found


def test_schema_of_node_and_service_keys() -> None:
    assert schema.is_written_by_node(b"/cluster/nodes/n1/status")
    assert schema.is_heartbeat_key(b"/cluster/nodes/n1/last_heartbeat")
    assert not schema.is_written_by_node(b"/cluster/nodes/n1/status/more")
    assert schema.validation_error(b"/cluster/nodes/n1/ip", b"10.0.0.256")
    assert schema.validation_error(b"/cluster/services/web/replicas", b"-1")
    assert not schema.validation_error(b"/cluster/services/web/replicas", b"3")
    assert schema.definition_of(b"cluster/config/smb/workgroup") is None
    assert schema.validation_error(CONFIG + b"smb/workgroup", b"\xff").endswith("binary data.")


# ---- Merging


@given(LINES, LINES)
def test_one_sided_change_merges_without_conflict(base: str, changed: str) -> None:
    for mine, theirs in ((changed, base), (base, changed), (changed, changed)):
        merged = merge(base, mine, theirs)
        assert not merged.conflicts
        assert merged.text({}) == changed


@given(LINES, LINES, LINES)
def test_merge_chunks_preserve_all_three_versions(base: str, mine: str, theirs: str) -> None:
    merged = merge(base, mine, theirs)
    for side, whole in ((MergeSide.MINE, mine), (MergeSide.THEIRS, theirs), (MergeSide.BASE, base)):
        chunks = "".join("".join(getattr(chunk, side.value)) for chunk in merged.chunks)
        assert chunks == whole
    text = merged.text(dict.fromkeys(merged.conflicts, MergeSide.BOTH))
    assert "<<<<<<<" not in text
    assert ("<<<<<<<" in merged.text({})) == bool(merged.conflicts)


def test_conflict_is_marked_and_resolved() -> None:
    merged = merge("a\nb\nc\n", "a\nB\nc\nd\n", "a\nb2\nc\n")
    (conflict,) = merged.conflicts
    assert merged.text({conflict: MergeSide.MINE}) == "a\nB\nc\nd\n"
    assert merged.text({conflict: MergeSide.BOTH}) == "a\nB\nb2\nc\nd\n"
    assert "<<<<<<< mine\nB\n||||||| base\nb\n=======\nb2\n>>>>>>> theirs\n" in merged.text({})


# ---- Plans

OLD = KeyValue(CONFIG + b"smb/workgroup", b"OLD", 2, 7, 3)


def test_save_is_conditional_and_undoable() -> None:
    plan = plans.plan_save(OLD.key, OLD, b"NEW", "lab")
    (step,) = plan.steps
    assert (step.node, step.driver, plan.risk) == ("", "etcd", Risk.CAUTION)
    wanted = parse_txn(step.command.stdin.decode())
    assert [(c.target.value, c.operand) for c in wanted.compare] == [("mod", 7)]
    assert wanted.success == (Put(OLD.key, b"NEW"),)
    assert step.undo_command is not None
    undo = parse_txn(step.undo_command.stdin.decode())
    assert [(c.target.value, c.operand) for c in undo.compare] == [("value", b"NEW")]
    assert undo.success == (Put(OLD.key, b"OLD"),)
    assert 'put -- "/cluster/config/smb/workgroup" "NEW"' in step.command_text
    with pytest.raises(InvalidInput, match="already"):
        plans.plan_save(OLD.key, OLD, b"OLD", "lab")
    with pytest.raises(InvalidInput, match="16 characters"):
        plans.plan_save(OLD.key, OLD, b"A" * 16, "lab")
    with pytest.raises(InvalidInput, match=r"1\.5.MiB"):
        plans.plan_save(b"free", None, b"x" * (values.MAX_VALUE_BYTES + 1), "lab")


def test_save_keeps_the_lease_and_warns_about_node_keys() -> None:
    leased = KeyValue(b"/cluster/nodes/n1/status", b"online", 2, 7, 3, lease=0xAB)
    plan = plans.plan_save(leased.key, leased, b"away", "lab", 12)
    assert parse_txn(plan.steps[0].command.stdin.decode()).success == (Put(leased.key, b"away", 0xAB),)
    assert plan.consequences[0].title == "Written by the node"
    assert any("in 12\u00a0s" in meaning.text for meaning in plan.consequences)
    assert [m.severity for m in plan.consequences] == sorted((m.severity for m in plan.consequences), reverse=True)


def test_delete_rename_and_duplicate() -> None:
    plan = plans.plan_delete(OLD, "lab")
    assert "default: WORKGROUP" in plan.consequences[0].text
    assert plan.consequences[0].severity is Severity.WARN
    free = KeyValue(b"/a", b"1", 2, 7, 3, lease=5)
    renamed = parse_txn(plans.plan_rename(free, b"/b", "lab").steps[0].command.stdin.decode())
    assert [(c.key, c.operand) for c in renamed.compare] == [(b"/a", 7), (b"/b", 0)]
    assert renamed.success == (Put(b"/b", b"1", 5), Delete(b"/a"))
    copied = parse_txn(plans.plan_create(b"/b", free.value, "lab").steps[0].command.stdin.decode())
    assert copied.success == (Put(b"/b", b"1"),)
    with pytest.raises(InvalidInput):
        plans.plan_rename(free, b"/a", "lab")


# ---- Reading


def test_tree_paths_and_key_ranges() -> None:
    assert child_of(b"", b"/cluster/config/x") == (b"/cluster/", True)
    assert child_of(b"a/", b"a//b") == (b"a//b", False)
    assert child_of(b"a/", b"a//b/c") == (b"a//b/", True)
    assert child_of(b"a/", b"a/") == (b"a/", False)
    assert prefix_range(b"\xff\xff") == KeyRange(b"\xff\xff", None)
    assert ALL_KEYS.intersect(prefix_range(b"a/")) == KeyRange(b"a/", b"a0")
    assert prefix_range(b"a/").intersect(prefix_range(b"b/")) is None
    ranges = [(b"b", b"d"), (b"a", b"c"), (b"x", b"y")]
    assert merge_ranges(ranges) == (KeyRange(b"a", b"d"), KeyRange(b"x", b"y"))
    assert merge_ranges([(b"b", None), (b"c", b"d")]) == (KeyRange(b"b", None),)


def tree_of(keys: list[bytes]) -> dict[bytes, set[tuple[bytes, bool]]]:
    """Return {prefix: entries} for every level, computed naively as a reference."""
    found: dict[bytes, set[tuple[bytes, bool]]] = {}
    for key in keys:
        prefix = b""
        while True:
            path, folder = child_of(prefix, key)
            found.setdefault(prefix, set()).add((path, folder))
            if not folder:
                break
            prefix = path
    return found


def test_levels_are_read_completely_for_arbitrary_keys() -> None:
    rng = random.Random(4)
    keys = {bytes(rng.choice(b"a/b\xff") for _ in range(rng.randint(1, 6))) for _ in range(400)}
    client = RangeClient(dict.fromkeys(keys, b"x"))
    for prefix, entries in tree_of(sorted(keys)).items():
        got = []
        start = b""
        while True:
            page = read_children(store(client), prefix, (ALL_KEYS,), JOB, start=start, min_entries=1)
            got += [(child.path, child.is_folder) for child in page.children]
            if page.next_start is None:
                break
            start = page.next_start
        assert len(got) == len(set(got))
        assert set(got) == entries
        assert got == sorted(got, key=lambda entry: (entry[0], not entry[1]))


def whole_level(client: RangeClient, prefix: bytes, want: int) -> list[bytes]:
    """Read a level page by page. The page sizes depend on timing."""
    found: list[bytes] = []
    start: bytes | None = b""
    while start is not None:
        page = read_children(store(client), prefix, (ALL_KEYS,), JOB, start=start, min_entries=want)
        found += [child.path for child in page.children]
        start = page.next_start
    return found


def test_large_folders_are_skipped_and_large_levels_need_few_pages() -> None:
    client = RangeClient({f"/big/{n}/k{m:05}".encode(): b"" for n in range(5) for m in range(3000)})
    assert whole_level(client, b"/big/", 1) == [f"/big/{n}/".encode() for n in range(5)]
    assert len(client.calls) <= 10
    assert sum(limit for _start, _end, limit in client.calls) < 15_000
    names = [f"/flat/k{n:05}".encode() for n in range(20_000)]
    client = RangeClient(dict.fromkeys(names, b""))
    page = read_children(store(client), b"/flat/", (ALL_KEYS,), JOB, min_entries=1)
    assert (len(page.children), len(client.calls)) == (128, 1)  # the first rows cost one short page
    now, later = page.split(100)
    assert later is not None
    assert (len(now.children), now.next_start, len(later.children)) == (100, later.start, 28)
    assert whole_level(client, b"/flat/", 25_000) == names
    assert len(client.calls) <= 20


def test_restricted_user_sees_the_readable_ranges() -> None:
    keys = {b"/cluster/config/a": b"1", b"/cluster/nodes/n1/ip": b"2", b"/secret": b"3", b"/cluster/x": b"4"}
    client = RangeClient(keys, allowed=[(b"/cluster/", b"/cluster0")])
    found = store(client).readable_ranges(JOB)
    assert (found.ranges, found.unrestricted, found.user) == (
        (KeyRange(b"/cluster/", b"/cluster0"),),
        False,
        "nasadmin",
    )
    top = read_children(store(client), b"", found.ranges, JOB)
    assert [child.path for child in top.children] == [b"/cluster/"]
    assert count_prefixes(store(client), [b"/cluster/"], found.ranges, JOB)[b"/cluster/"][0] == 3
    narrow = RangeClient(keys, allowed=[(b"/cluster/config/", b"/cluster/config0"), (b"/cluster/x", b"/cluster/x\0")])
    spans = store(narrow).readable_ranges(JOB).ranges
    level = read_children(store(narrow), b"/cluster/", spans, JOB)
    assert [child.path for child in level.children] == [b"/cluster/config/", b"/cluster/x"]
    assert store(RangeClient(keys)).readable_ranges(JOB).unrestricted
    kv = client.put(b"/cluster/config/a", b"1", lease=7)
    read = read_key(store(client), kv.key, JOB)
    assert (read.kv, read.remaining_ttl) == (kv, 12)


def test_list_and_search_report_their_limits() -> None:
    client = RangeClient({f"/k/{n:04}".encode(): b"x" * 50 + b"Needle" * (n == 7) for n in range(3000)})
    items, more = list_keys(store(client), [ALL_KEYS], JOB, limit=10)
    assert (len(items), more) == (10, True)
    items, more = list_keys(store(client), [ALL_KEYS], JOB, with_values=True)
    assert (len(items), more, items[7].value[-6:]) == (3000, False, b"Needle")
    told: list[SearchProgress] = []
    found = search_keys(store(client), "K/00", (ALL_KEYS,), JOB, on_progress=told.append)
    assert (len(found.hits), found.done, found.exceeded_limit) == (100, True, "")
    found = search_keys(store(client), "k", (ALL_KEYS,), JOB)
    assert (len(found.hits), found.exceeded_limit) == (1000, "hits")
    found = search_keys(store(client), "needle", (ALL_KEYS,), JOB, in_values=True)
    assert [hit.kv.key for hit in found.hits] == [b"/k/0007"]
    assert "Needle" in found.hits[0].excerpt
    assert told[-1].total == 3000


@pytest.mark.parametrize(
    ("key", "value"), [(b"/app/db_password", b"hunter22"), (b"/app/db", b"pg://app:hunter22@db/x")]
)
def test_plan_consequences_mask_secret_values(key: bytes, value: bytes) -> None:
    stored = KeyValue(key, value, mod_revision=3)
    made = (
        plans.plan_create(key, value, "lab"),
        plans.plan_save(key, stored, value + b"2", "lab"),
        plans.plan_delete(stored, "lab"),
    )
    for plan in made:
        titles = " ".join(line.title for line in plan.consequences)
        assert "***" in titles
        assert "hunter22" not in titles
