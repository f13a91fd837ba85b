"""Compare generation identifiers as DRBD does when two nodes connect."""

import re
from dataclasses import dataclass
from enum import Enum, auto

_JUST_CREATED = 4  # The current UUID of fresh metadata
_VERSION_8_FIELDS = 11  # Four UUIDs and seven flags
_PRIMARY_BIT = 1  # The lowest bit of a UUID only says whether the node was primary


@dataclass(frozen=True)
class GenerationIds:
    """The data generation UUIDs of one volume, in hexadecimal, as `drbdadm get-gi` prints them.

    Attributes:
        is_crashed_primary: Whether the node crashed as primary and has not been resynchronised. None for DRBD 9.
    """

    current: str
    bitmap: str
    history: tuple[str, ...]
    is_crashed_primary: bool | None = None

    @property
    def is_just_created(self) -> bool:
        return _uuid_value(self.current) in (0, _JUST_CREATED)

    @property
    def is_unchanged(self) -> bool:
        """Whether the node is known to have neither written nor crashed as primary since it lost its peer."""
        return self.is_crashed_primary is False and _uuid_value(self.bitmap) == 0


class DataRelation(Enum):
    """How the data of one node relates to that of its peer."""

    SAME = auto()
    AHEAD = auto()
    BEHIND = auto()
    DIVERGED = auto()  # A split-brain
    UNRELATED = auto()  # No common ancestor


def parse_generation_ids(text: str) -> GenerationIds | None:
    """Parse the output of `get-gi`, or return None if it is something else."""
    if not re.match(r"([0-9A-Fa-f]{16}:){4}", text):
        return None
    fields = text.strip().split(":")
    current, bitmap, *history = fields[:4]
    is_crashed_primary = fields[-1] == "1" if len(fields) == _VERSION_8_FIELDS else None
    return GenerationIds(current, bitmap, tuple(history), is_crashed_primary)


def compare_generations(own: GenerationIds, peer: GenerationIds) -> DataRelation:
    if _uuid_value(own.current) == _uuid_value(peer.current):
        return DataRelation.SAME
    if _is_ancestor(own, of=peer):
        return DataRelation.BEHIND
    if _is_ancestor(peer, of=own):
        return DataRelation.AHEAD
    return DataRelation.DIVERGED if _ancestors(own) & _ancestors(peer) else DataRelation.UNRELATED


def share_bitmap_base(own: GenerationIds, peer: GenerationIds) -> bool:
    """Return whether both nodes have tracked their changes since the same generation."""
    return _uuid_value(own.bitmap) == _uuid_value(peer.bitmap) != 0


def _is_ancestor(ids: GenerationIds, *, of: GenerationIds) -> bool:
    return _uuid_value(ids.current) in {0, _JUST_CREATED, *_ancestors(of)}


def _ancestors(ids: GenerationIds) -> set[int]:
    return {_uuid_value(uuid) for uuid in (ids.bitmap, *ids.history)} - {0, _JUST_CREATED}


def _uuid_value(uuid: str) -> int:
    return int(uuid, 16) & ~_PRIMARY_BIT
