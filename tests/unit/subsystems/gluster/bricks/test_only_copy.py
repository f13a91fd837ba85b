"""Detecting bricks that hold the only good copy of an entry."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

import pytest

from nasclustergui.subsystems.gluster.bricks.only_copy import PendingHeals, only_good_copies
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from tests.recorded.pools import volume

Lists = Sequence[str | int | None]  # per brick: its entries ("ab" means two), their number, or None for unknown


def with_status(found: Volume, up: str) -> Volume:
    """Set each brick's status from a character of `up`: "+" online, "-" offline, "?" unknown."""
    words = {"+": True, "-": False, "?": None}
    return replace(found, bricks=tuple(replace(b, online=words[c]) for b, c in zip(found.bricks, up, strict=True)))


def pending_heals(found: Volume, lists: Lists, split: str = "") -> Mapping[str, int | None]:
    entries = {
        b.name: frozenset(what) if isinstance(what, str) else what for b, what in zip(found.bricks, lists, strict=True)
    }
    return PendingHeals(entries, frozenset(split))


def entries_at_risk(found: Volume, lists: Lists, *victims: int, split: str = "") -> list[int | None]:
    names = [found.bricks[n - 1].name for n in victims]
    return [only.entry_count for only in only_good_copies(found, names, pending_heals(found, lists, split))]


REPLICA_2 = volume(VolumeType.REPLICATE, (1, 2))
REPLICA_3 = volume(VolumeType.REPLICATE, (1, 2, 3))
ARBITER = volume(VolumeType.ARBITER)
DISPERSE = volume(VolumeType.DISPERSE, (1, 2, 3, 4))
NO_QUORUM = replace(REPLICA_3, options={"cluster.quorum-type": "none"})


@pytest.mark.parametrize(
    ("found", "up", "lists", "victim", "expected"),
    [
        (REPLICA_2, "++", ["", ""], 1, []),
        (REPLICA_2, "++", ["ab", ""], 1, [2]),  # brick 2 missed two writes
        (REPLICA_2, "++", ["ab", ""], 2, []),  # brick 2 is the outdated one
        (REPLICA_2, "++", ["ab", "ab"], 1, [2]),  # each blames the other
        (REPLICA_2, "+-", ["", ""], 1, [None]),  # the other brick is offline
        (REPLICA_2, "+?", ["", ""], 1, [None]),
        (REPLICA_2, "+-", ["", 0], 2, []),  # offline, but its index was counted on its disk
        (REPLICA_2, "+-", ["", 3], 2, [3]),
        (REPLICA_2, "+-", ["", None], 2, [None]),  # the content of a dead disk is unknown
        (REPLICA_2, "++", [None, ""], 1, [None]),
        (REPLICA_3, "+++", ["ab", "ab", ""], 1, []),  # brick 2 has the same data, and brick 3 is outdated
        (REPLICA_3, "+++", ["ab", "a", ""], 1, [1]),
        (REPLICA_3, "+++", ["ab", "ab", "ab"], 1, [2]),  # it is unknown which brick blames which
        (REPLICA_3, "++-", ["ab", "ab", None], 1, [2]),
        (REPLICA_3, "++-", ["ab", "ab", 0], 1, []),
        (REPLICA_3, "++-", ["ab", "ab", None], 3, []),  # the offline brick; the other two agree that they are complete
        (REPLICA_3, "++-", ["ab", "a", None], 3, [None]),
        (REPLICA_3, "++-", [2, 2, None], 3, [None]),  # equal counts may be different entries
        (REPLICA_3, "+++", [2, 2, 0], 1, []),
        (REPLICA_3, "+++", [2, 3, 1], 1, [2]),
        (REPLICA_3, "---", [0, 0, 0], 1, [None]),
        (NO_QUORUM, "+++", ["ab", "ab", ""], 1, [2]),  # without quorum, the replicas can diverge
        (NO_QUORUM, "++-", ["", "", None], 3, [None]),
        (ARBITER, "+++", ["ab", "", "ab"], 1, [2]),
        (ARBITER, "+++", ["ab", "", "ab"], 2, []),
        (ARBITER, "+++", ["ab", "ab", ""], 1, []),
        (ARBITER, "+++", ["ab", "cd", "abcd"], 1, [2]),
        (ARBITER, "+++", [2, 2, 4], 1, [2]),
        (ARBITER, "+++", ["ab", "", "ab"], 3, []),  # the arbiter holds no data
        (ARBITER, "-++", [None, "", ""], 1, []),
        (ARBITER, "-++", [None, "", "a"], 1, [None]),  # the arbiter saw a write that brick 2 missed
        (DISPERSE, "++++", ["", "", "", ""], 1, []),
        (DISPERSE, "+++-", ["a", "a", "a", None], 4, []),
        (DISPERSE, "+++-", ["a", "a", "a", None], 1, [None]),
        (DISPERSE, "++++", ["a", "a", "a", ""], 1, [1]),
        (DISPERSE, "++++", ["a", "a", "a", ""], 4, []),
        (DISPERSE, "++++", [1, 1, 1, 0], 1, [1]),
        (DISPERSE, "++++", [1, 1, 1, None], 1, [None]),
        (volume(VolumeType.DISTRIBUTE, (1, 2)), "++", ["", ""], 1, [None]),
    ],
)
def test_irreplaceable_brick_is_reported(
    found: Volume, up: str, lists: Lists, victim: int, expected: list[int | None]
) -> None:
    assert entries_at_risk(with_status(found, up), lists, victim) == expected


def test_split_brain_with_offline_brick_is_not_agreement() -> None:
    found = with_status(REPLICA_3, "++-")
    assert entries_at_risk(found, ["a", "a", None], 3) == []
    assert entries_at_risk(found, ["a", "a", None], 3, split="a") == [None]


def test_leaving_bricks_are_considered_together() -> None:
    found = with_status(REPLICA_3, "+++")
    assert entries_at_risk(found, ["a", "a", ""], 1) == []
    assert entries_at_risk(found, ["a", "a", ""], 1, 2) == [1, 1]


def test_sets_are_checked_separately() -> None:
    found = with_status(volume(VolumeType.REPLICATE, (1, 2, 3, 4), size=2), "++++")
    names = [found.bricks[0].name, found.bricks[2].name]
    (only,) = only_good_copies(found, names, pending_heals(found, ["", "", "abc", ""]))
    assert (only.volume, only.set_number, only.brick, only.entry_count) == (found.name, 2, names[1], 3)
    assert only.reason == f"3 entries are pending heal and their only good copy is on {names[1]}."


def test_plain_counts_are_accepted() -> None:
    found = with_status(REPLICA_2, "++")
    names = [b.name for b in found.bricks]
    assert only_good_copies(found, names[1:], {names[0]: 4, names[1]: 0}) == ()
    (only,) = only_good_copies(found, names[:1], {names[0]: 4, names[1]: 0})
    assert only.entry_count == 4
    (only,) = only_good_copies(found, names[:1], {})
    assert only.entry_count is None
    assert "may hold the only good copy" in only.reason
