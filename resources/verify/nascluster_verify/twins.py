"""Join a directory that self-heal has split into two names with one GFID.

Without `quota_daemon.py`, a brick now and then refuses to move a directory. If another brick is off, the move fails for
the client but has happened on the third. Self-heal then creates both names everywhere, each brick has the files under
one of them, and clients may see two empty directories. Only an empty directory is ever removed.
"""

from __future__ import annotations

import time

from nascluster_verify import heal, refill
from nascluster_verify.changes import ChangedEntry
from nascluster_verify.model import DIRECTORY
from nascluster_verify.replicas import Replicas


def join_twins(replicas: Replicas, described: dict[str, list[ChangedEntry]]) -> list[str]:
    """Return the directories that were joined. Each keeps the name under which most bricks have its entries."""
    pairs = {(path, entry.twin) for path, entries in described.items() for entry in entries if entry.twin}
    joined = []
    for first, second in {tuple(sorted(pair)) for pair in pairs}:
        choice = _choose(replicas, first, second)
        if choice is None:
            continue
        time.sleep(refill.CONFIRMATION_SECONDS)
        if choice == _choose(replicas, first, second):
            replicas.call("join_twins", *choice)
            joined.append(choice)
    if joined:  # Until a lookup fails, a brick's process goes on using the name that is gone.
        heal.look_up(replicas.brick_set, [path for kept, removed in joined for path in (removed, kept)])
    return [kept for kept, _removed in joined]


def _choose(replicas: Replicas, first: str, second: str) -> tuple[str, str] | None:
    """Return the path to keep and the other one, or None if that could lose something or a heal is at work."""
    copies = [*replicas.describe(first), *replicas.describe(second)]
    if len({copy.identity for copy in copies}) > 1 or copies[0].kind != DIRECTORY:
        return None
    if second.startswith(f"{first}/") or any(copy.is_parent_healing for copy in copies):
        return None
    listings = list(zip(replicas.call("list_entries", first), replicas.call("list_entries", second)))
    if any(None in pair or all(pair) for pair in listings):
        return None
    first_count, second_count = (sum(map(bool, column)) for column in zip(*listings))
    return (first, second) if first_count >= second_count else (second, first)
