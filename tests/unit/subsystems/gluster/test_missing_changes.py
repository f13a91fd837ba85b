"""Finding the bricks that are missing changes, from the extended attributes of entries pending heal."""

import pytest

from nasclustergui.subsystems.gluster.commands import MAX_INSPECTED_ENTRIES
from nasclustergui.subsystems.gluster.commands.heal import HealIndex
from nasclustergui.subsystems.gluster.missing_changes import find_missing_changes
from nasclustergui.subsystems.gluster.model import MissingChanges, VolumeType
from tests.recorded.pools import volume

OK = MissingChanges.NOTHING
DATA = MissingChanges.DATA
ENTRY = MissingChanges.ENTRY


def parse_index(text: str) -> HealIndex:
    """Parse a heal index such as "3 client-0:data:"."""
    entries, *marks = text.split()
    return HealIndex(int(entries), frozenset(marks))


@pytest.mark.parametrize(
    ("lists", "expected"),
    [
        (("0", "0", "0"), ()),
        (("0", "2 client-0:data:", "2 client-0:data:"), (DATA, OK, OK)),
        # sampled between two heal steps
        (("0", "3 client-0::names client-0:data:", "4 client-0::names"), (ENTRY, OK, DATA)),
        # clients are writing, and one brick was counted later
        (("0", "60 client-0::names", "61 client-0::names"), (ENTRY, OK, OK)),
        # blamed even though it lists all entries itself
        (("0", "60 client-0::names", "60 client-0::names client-1::names"), (ENTRY, ENTRY, OK)),
        (("3 client-1:data:", "3 client-0:data:", "0"), (DATA, DATA, DATA)),  # they blame each other
        # not all entries were inspected
        (("0", f"{MAX_INSPECTED_ENTRIES + 1} client-0::names", "999 client-0::names"), (ENTRY, ENTRY, OK)),
        (("0", "7", "7"), ()),  # without getfattr
    ],
)
def test_replicas_are_compared_by_pending_attributes(
    lists: tuple[str, ...], expected: tuple[MissingChanges, ...]
) -> None:
    found = volume()
    indices = {brick.name: parse_index(text) for brick, text in zip(found.bricks, lists, strict=True)}
    assert tuple(find_missing_changes(found, indices, {}).values()) == expected


@pytest.mark.parametrize(
    ("before", "now", "expected"),
    [
        ((), ("1 a=05", "1 a=05", "1 a=05"), (OK, OK, OK)),
        ((), ("1 a=05", "1 a=05", "1 a=06"), (ENTRY, ENTRY, OK)),  # the next sample decides
        (("1 a=05", "1 a=05", "1 a=06"), ("1 a=07", "1 a=06", "1 a=08"), (OK, OK, OK)),  # the file is being written
        # the first brick was offline
        (("1 a=02", "1 a=05", "1 a=06"), ("1 a=02", "1 a=07", "1 a=08"), (ENTRY, OK, OK)),
        (("1 a=05", "1 a=05", "0"), ("1 a=05", "1 a=05", "0"), (OK, OK, ENTRY)),
        (("1 a=05", "1 a=05", "0"), ("0", "1 b=01", "1 b=01"), (OK, OK, OK)),  # other files are being written now
    ],
)
def test_fragments_are_compared_by_version(
    before: tuple[str, ...], now: tuple[str, ...], expected: tuple[MissingChanges, ...]
) -> None:
    found = volume(VolumeType.DISPERSE)
    names = [brick.name for brick in found.bricks]
    previous, indices = (
        {name: parse_index(text) for name, text in zip(names, lists, strict=False)} for lists in (before, now)
    )
    assert tuple(find_missing_changes(found, indices, previous).values()) == expected
