"""The few of Ceph's binary formats that are needed to find an object. Ceph only ever appends to them."""

from __future__ import annotations

import struct
from typing import NamedTuple

_MASK = 0xFFFFFFFF
_GOLDEN_RATIO = 0x9E3779B9
_MIX_SHIFTS = ((13, 8, 13), (12, 16, 5), (3, 10, 15))


def object_hash(name: str) -> int:
    """Return Bob Jenkins's hash of 1996, which Ceph calls rjenkins. It selects an object's placement group."""
    data = name.encode()
    whole = len(data) - len(data) % 12
    a, b, c = _GOLDEN_RATIO, _GOLDEN_RATIO, 0
    for first, second, third in struct.iter_unpack("<III", data[:whole]):
        a, b, c = _mix(a + first, b + second, c + third)
    first, second, third = struct.unpack("<III", data[whole:].ljust(12, b"\0"))
    return _mix(a + first, b + second, c + len(data) + (third << 8))[2]


def _mix(a: int, b: int, c: int) -> tuple[int, int, int]:
    c &= _MASK
    for first, second, third in _MIX_SHIFTS:
        a = ((a - b - c) ^ (c >> first)) & _MASK
        b = ((b - c - a) ^ (a << second)) & _MASK
        c = ((c - a - b) ^ (b >> third)) & _MASK
    return a, b, c


class Decoder:
    """Reads one value after another. Raises struct.error at the end of the data."""

    def __init__(self, data: bytes, offset: int = 0) -> None:
        self._data = data
        self._offset = offset

    def number(self, code: str) -> int:
        (value,) = struct.unpack_from(f"<{code}", self._data, self._offset)
        self.skip(struct.calcsize(f"<{code}"))
        return int(value)

    def skip(self, count: int) -> None:
        self._offset += count

    def string(self) -> bytes:
        length = self.number("I")
        self.skip(length)
        return self._data[self._offset - length : self._offset]

    def structure(self) -> Decoder:
        """Return the fields of a structure, which follow two version numbers and their length."""
        self.skip(2)
        return Decoder(self.string())

    def log_position(self) -> tuple[int, int]:
        """Return an `eversion_t` as its epoch and its version, by which it sorts."""
        version = self.number("Q")
        return self.number("I"), version


class GroupProgress(NamedTuple):
    """How far one copy of a placement group has got. Of several copies, the greatest is the best.

    Attributes:
        is_backfilled: Whether Ceph is not in the middle of copying or deleting it.
        last_update: The last write that it knows of.
        last_complete: The write up to which it also has the data.
    """

    is_backfilled: bool
    last_update: tuple[int, int]
    last_complete: tuple[int, int]

    @property
    def is_complete(self) -> bool:
        return self.is_backfilled and self.last_complete >= self.last_update


def decode_progress(info: bytes, fast_info: bytes) -> GroupProgress:
    """Decode a `pg_info_t`, and the `pg_fast_info_t` that may supersede it (src/osd/osd_types.cc)."""
    fields = Decoder(info).structure()
    fields.skip(17)  # pgid
    positions = (fields.log_position(), fields.log_position())
    fields.log_position()  # log_tail
    for _unused in ("former last_backfill", "stats", "history"):
        fields.structure()
    fields.skip(16 * fields.number("I"))  # purged_snaps
    fields.skip(12)  # last_epoch_started and last_user_version
    fields.structure()  # hit_set
    fields.skip(1)  # shard
    last_backfill = fields.structure()
    last_backfill.string()  # key
    last_backfill.string()  # name
    last_backfill.skip(12)  # snapshot and hash
    is_backfilled = bool(last_backfill.number("B"))  # It is the greatest possible object.
    if fast_info:
        fast = Decoder(fast_info).structure()
        newer = (fast.log_position(), fast.log_position())
        if newer[0] > positions[0]:
            positions = newer
    return GroupProgress(is_backfilled, *positions)
