"""Which entries of a folder's Windows ACL a new file or folder gets, as MS-DTYP 2.5.3.4 describes it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TypeVar

FILES = 1
FOLDERS = 2
NO_PROPAGATE = 4
INHERIT_ONLY = 8
INHERITED = 16

Sid = TypeVar("Sid")


def inherit_entry(flags: int, sid: Sid, creators: Mapping[Sid, Sid], *, is_folder: bool) -> Iterator[tuple[int, Sid]]:
    """Yield the flags and the SID of each entry that results. `creators` maps the placeholders to the new owners."""
    applies = flags & (FOLDERS if is_folder else FILES)
    passed_on = flags & (FILES | FOLDERS) if is_folder and not flags & NO_PROPAGATE else 0
    if applies and sid not in creators:
        yield INHERITED | passed_on, sid
        return
    if applies and creators[sid]:
        yield INHERITED, creators[sid]
    if passed_on:
        yield INHERITED | INHERIT_ONLY | passed_on, sid
