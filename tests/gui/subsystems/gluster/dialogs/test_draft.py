"""The layout draft and its assessment: slot assignment, missing disks and fault tolerance."""

import pytest

from nasclustergui.subsystems.gluster.dialogs.assessment import (
    FailureOutcome,
    brick_set_badge,
    critical_node_pairs_text,
    drop_hint,
    explain_shape,
    layout_warnings,
    needs_force,
    worst_outcome,
)
from nasclustergui.subsystems.gluster.dialogs.draft import (
    BrickSetShape,
    LayoutDraft,
    SlotPosition,
    describe_missing_disks,
)
from nasclustergui.subsystems.gluster.model import VolumeType
from tests.support.storage_scenes import TIB, disk, disks

REPLICA3 = BrickSetShape(VolumeType.REPLICATE, 3)
ARBITER = BrickSetShape(VolumeType.ARBITER, 3)
DISPERSE42 = BrickSetShape(VolumeType.DISPERSE, 6, 2)
PLAIN = BrickSetShape(VolumeType.DISTRIBUTE, 1)


def filled(shape: BrickSetShape, *names: str) -> LayoutDraft:
    """Return a draft with one disk of each of these nodes, in order."""
    draft = LayoutDraft(shape)
    for n, name in enumerate(names):
        assert draft.assign(
            disk(name, f"sd{'bcdefghi'[n]}"), SlotPosition(n // shape.bricks_per_set, n % shape.bricks_per_set)
        )
    return draft


def test_next_position_fills_set_from_other_nodes_then_starts_new_set() -> None:
    draft = LayoutDraft(REPLICA3)
    for name, place in (
        ("node1", SlotPosition(0, 0)),
        ("node2", SlotPosition(0, 1)),
        ("node3", SlotPosition(0, 2)),
        ("node1", SlotPosition(1, 0)),
    ):
        candidate = disk(name, "sdf" if place.set_index else "sde")
        assert draft.next_position(candidate) == place
        assert draft.assign(candidate, place)
    assert draft.next_position(disk("node1", "sdg")) is None, "node1 is in the started set already"


def test_next_position_rejects_unusable_and_assigned_disks() -> None:
    draft = filled(REPLICA3, "node1")
    assert draft.next_position(disk("node2", "sdx", unusable_reason="it has no file system yet")) is None
    assert draft.next_position(draft.disks_in_set(0)[0]) is None


def test_moved_disk_swaps_with_the_occupant_or_clears_its_old_slot() -> None:
    draft = filled(REPLICA3, "node1", "node2")
    first, second = draft.disks_in_set(0)
    assert draft.assign(first, SlotPosition(0, 1))
    assert draft.sets == [[second, first, None]]
    assert draft.assign(first, SlotPosition(0, 1))
    assert draft.sets == [[second, first, None]]
    assert draft.assign(first, SlotPosition(0, 2))
    assert draft.sets == [[second, None, first]]


def test_emptied_set_is_removed_unless_it_is_the_only_one() -> None:
    draft = filled(REPLICA3, "node1", "node2", "node3", "node4")
    draft.clear_slot(SlotPosition(1, 0))
    assert len(draft.sets) == 1
    draft.clear()
    assert draft.sets == [[None, None, None]]


def test_moving_last_disk_of_set_removes_that_set() -> None:
    draft = filled(REPLICA3, "node1", "node2", "node3", "node4")
    draft.clear_slot(SlotPosition(0, 0))
    moved = draft.disks_in_set(1)[0]
    assert draft.assign(moved, SlotPosition(0, 0))
    assert draft.position_of(moved) == SlotPosition(0, 0)
    assert len(draft.sets) == 1


def test_reshape_keeps_disk_order() -> None:
    draft = filled(REPLICA3, "node1", "node2", "node3", "node4")
    draft.reshape(BrickSetShape(VolumeType.REPLICATE, 2))
    assert [[d.node for d in group if d] for group in draft.sets] == [["node1", "node2"], ["node3", "node4"]]


def test_arrange_spreads_over_nodes_and_racks_in_complete_sets() -> None:
    draft = LayoutDraft(REPLICA3)
    assert draft.auto_assign(disks()) == 6
    assert len(draft.complete_set_indices()) == 2
    assert not draft.partial_set_indices()
    for number in draft.complete_set_indices():
        members = draft.disks_in_set(number)
        assert len({d.node for d in members}) == 3
        assert len({d.rack for d in members}) == 3
        assert all(d.usable for d in members)


def test_arrange_completes_manually_started_set() -> None:
    draft = LayoutDraft(REPLICA3)
    chosen = disk("node5", "sdc")
    draft.assign(chosen, SlotPosition(0, 1))
    draft.auto_assign(disks())
    assert draft.sets[0][1] == chosen
    assert 0 in draft.complete_set_indices()


def test_arrange_uses_shared_disks_only_as_last_resort() -> None:
    free = tuple(disk(f"node{n}", "sdb") for n in (1, 2, 3))
    shared = tuple(disk(f"node{n}", "sdc", used_by_volumes=("data",)) for n in (1, 2, 3))
    draft = LayoutDraft(REPLICA3)
    draft.auto_assign((*shared, *free))
    assert draft.disks_in_set(0) == list(free)
    assert len(draft.sets) == 1
    alone = LayoutDraft(REPLICA3)
    alone.auto_assign(shared)
    assert len(alone.complete_set_indices()) == 1


def test_arrange_assigns_nothing_with_too_few_nodes() -> None:
    draft = LayoutDraft(REPLICA3)
    assert draft.auto_assign((disk("node1", "sdb"), disk("node1", "sdc"), disk("node2", "sdb"))) == 0
    assert draft.sets == [[None, None, None]]


def test_arrange_uses_smallest_disk_for_arbiter() -> None:
    draft = LayoutDraft(ARBITER)
    draft.auto_assign((disk("node1", "sdb"), disk("node2", "sdb"), disk("node3", "nvme1", 0.1)))
    assert [d.node for d in draft.disks_in_set(0)] == ["node1", "node2", "node3"]


@pytest.mark.parametrize(
    ("shape", "names", "one", "two"),
    [
        (REPLICA3, ("node1", "node2", "node3"), FailureOutcome.ACCESSIBLE, FailureOutcome.INACCESSIBLE),
        (ARBITER, ("node1", "node2", "node3"), FailureOutcome.ACCESSIBLE, FailureOutcome.LOST),
        (BrickSetShape(VolumeType.REPLICATE, 2), ("node1", "node2"), FailureOutcome.ACCESSIBLE, FailureOutcome.LOST),
        (
            DISPERSE42,
            ("node1", "node2", "node3", "node4", "node5", "node6"),
            FailureOutcome.ACCESSIBLE,
            FailureOutcome.ACCESSIBLE,
        ),
        (
            BrickSetShape(VolumeType.DISPERSE, 4, 1),
            ("node1", "node2", "node3", "node4"),
            FailureOutcome.ACCESSIBLE,
            FailureOutcome.LOST,
        ),
        (PLAIN, ("node1", "node2"), FailureOutcome.LOST, FailureOutcome.LOST),
        (REPLICA3, ("node1", "node1", "node2"), FailureOutcome.INACCESSIBLE, FailureOutcome.LOST),
        (REPLICA3, ("node1", "node1", "node1"), FailureOutcome.LOST, FailureOutcome.LOST),
    ],
)
def test_outcome_of_node_failures(
    shape: BrickSetShape, names: tuple[str, ...], one: FailureOutcome, two: FailureOutcome
) -> None:
    draft = filled(shape, *names)
    assert worst_outcome(draft, 1) is one
    assert worst_outcome(draft, 2) is two


@pytest.mark.parametrize(
    ("names", "said"),
    [
        (("node1", "node2", "node3", "node4"), "node1 + node2, node3 + node4"),
        (("node1", "node2"), ""),  # these are the only nodes
        (("node1", "node2", "node3", "node4", "node5", "node6"), ""),  # too many pairs to list
        (("node1", "node1", "node2", "node3"), ""),  # node1 is a single point of failure
    ],
)
def test_critical_pairs_are_named_if_few(names: tuple[str, ...], said: str) -> None:
    assert critical_node_pairs_text(filled(BrickSetShape(VolumeType.REPLICATE, 2), *names)) == said


def test_incomplete_set_has_no_outcome_or_capacity() -> None:
    draft = filled(REPLICA3, "node1", "node2")
    assert worst_outcome(draft, 1) is None
    assert draft.usable_bytes() == 0


def test_racks_count_as_failure_domains() -> None:
    spread = LayoutDraft(REPLICA3)
    for n, name in enumerate(("node1", "node2", "node3")):
        spread.assign(disk(name, "sdb"), SlotPosition(0, n))
    assert worst_outcome(spread, 1, "rack") is FailureOutcome.ACCESSIBLE
    same = LayoutDraft(REPLICA3)
    for n, name in enumerate(("node1", "node4", "node2")):
        same.assign(disk(name, "sdb"), SlotPosition(0, n))
    assert worst_outcome(same, 1, "rack") is FailureOutcome.INACCESSIBLE


def test_smallest_disk_limits_usable_space() -> None:
    draft = LayoutDraft(DISPERSE42)
    for n in range(6):
        draft.assign(disk(f"node{n + 1}", "sdb", 7.0 if n else 4.0), SlotPosition(0, n))
    assert draft.usable_bytes() == 16 * TIB
    assert draft.raw_bytes() == 39 * TIB


def test_arbiter_disk_does_not_count_towards_space() -> None:
    draft = LayoutDraft(ARBITER)
    for n, size in enumerate((8.0, 8.0, 0.1)):
        draft.assign(disk(f"node{n + 1}", "sdb", size), SlotPosition(0, n))
    assert draft.usable_bytes() == 8 * TIB
    assert not [note for note in layout_warnings(draft) if "can be used" in note.text]


@pytest.mark.parametrize(
    ("names", "state", "text"),
    [
        ((), "info", "needs 3 disks"),
        (("node1",), "warn", "needs 2 more disks"),
        (("node1", "node2"), "warn", "needs 1 more disk"),
        (("node1", "node2", "node3"), "ok", "3 racks, tolerates 1 failure"),
        (("node1", "node4", "node2"), "ok", "3 nodes, tolerates 1 failure"),
        (("node1", "node1", "node2"), "warn", "no access without node1"),
        (("node1", "node1", "node1"), "critical", "data loss if node1 fails"),
    ],
)
def test_set_badge(names: tuple[str, ...], state: str, text: str) -> None:
    note = brick_set_badge(filled(REPLICA3, *names), 0)
    assert (note.state, note.text) == (state, text)


def test_drop_hints() -> None:
    draft = filled(REPLICA3, "node1", "node2")
    assert drop_hint(draft, disk("node3", "sdb"), SlotPosition(0, 2)).text == "Drop here: third rack"
    assert drop_hint(draft, disk("node4", "sdb"), SlotPosition(0, 2)).text == "Drop here: third node"
    assert drop_hint(draft, disk("node1", "sdz"), SlotPosition(0, 2)).state == "warn"
    assert drop_hint(draft, disk("node1", "sdz"), SlotPosition(0, 0)).text == "Replace node1 sdb"
    assert drop_hint(draft, disk("node2", "sdz"), SlotPosition(0, 0)).text == "Second brick on node2"
    assert drop_hint(draft, draft.disks_in_set(0)[1], SlotPosition(0, 0)).text == "Swap with node1 sdb"
    bare = disk("node3", "sdb", unusable_reason="it has no file system yet")
    assert drop_hint(draft, bare, SlotPosition(0, 2)).text == "Not here: it has no file system yet"


def test_missing_disks_text_names_excluded_nodes() -> None:
    assert describe_missing_disks(LayoutDraft(REPLICA3)) == "Set 1 needs 3 disks, each on a different node"
    draft = filled(REPLICA3, "node1", "node2")
    assert describe_missing_disks(draft) == "Set 1 needs 1 more disk, on a node other than node1 and node2"
    assert describe_missing_disks(LayoutDraft(PLAIN)) == "At least 1 disk is required"
    assert describe_missing_disks(filled(REPLICA3, "node1", "node2", "node3")) == ""
    later = LayoutDraft(REPLICA3, first_set_number=3)
    assert describe_missing_disks(later).startswith("Set 3 ")


def test_warnings_are_sorted_by_severity() -> None:
    draft = LayoutDraft(BrickSetShape(VolumeType.REPLICATE, 2))
    draft.assign(disk("node1", "root", 8.0, warning="contains the operating system"), SlotPosition(0, 0))
    draft.assign(disk("node1", "sdb", 10.0, used_by_volumes=("media",)), SlotPosition(0, 1))
    notes = layout_warnings(draft)
    texts = [note.text for note in notes]
    assert "Set 1 has 2 bricks on node1, so one failure takes them all offline" in texts
    assert any(text.startswith("2 replicas can end up in split-brain") for text in texts)
    assert "root in node1: contains the operating system" in texts
    assert "sdb in node1 also hosts media, so its space and throughput are shared" in texts
    assert any("has 10.0\u00a0TiB free, but only 8.0\u00a0TiB can be used in set 1" in text for text in texts)
    assert [note.state for note in notes] == sorted((note.state for note in notes), key=["warn", "info"].index)
    assert needs_force(draft)


def test_inefficient_disperse_count_is_noted() -> None:
    assert any(
        "2, 4, 8 or 16" in note.text for note in layout_warnings(LayoutDraft(BrickSetShape(VolumeType.DISPERSE, 4, 1)))
    )
    assert not layout_warnings(LayoutDraft(DISPERSE42))


@pytest.mark.parametrize(
    ("shape", "words"),
    [
        (REPLICA3, "Each file is stored on 3 nodes. Each set tolerates 1 failure; after 2, the data is intact"),
        (BrickSetShape(VolumeType.REPLICATE, 2), "Each file is stored on 2 nodes."),
        (ARBITER, "a third, small brick decides which replica is correct"),
        (DISPERSE42, "split into 4 data fragments plus 2 for parity. Each set tolerates 2 failures. Uses 1.5 TiB"),
        (PLAIN, "If a disk fails, its files are lost."),
    ],
)
def test_volume_type_explanation(shape: BrickSetShape, words: str) -> None:
    assert words in explain_shape(shape)
