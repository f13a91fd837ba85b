"""Have self-heal fill a directory that it has left empty on a brick.

Without anonymous inodes, it creates a directory that was moved during the brick's absence with neither its entries nor
its owner and attributes, and records nothing as pending. Recording that is all it takes. No name is removed.
"""

from __future__ import annotations

import time
from typing import NamedTuple

from nascluster_verify.changes import ChangedEntry
from nascluster_verify.model import DIRECTORY, ENTRIES, METADATA
from nascluster_verify.replaced import AUTOMATIC
from nascluster_verify.replicas import Replicas

CONFIRMATION_SECONDS = 1.0  # A client's change reaches all bricks within this time.


class Refill(NamedTuple):
    """The positions of the bricks that are right, and of those that lack entries or metadata."""

    path: str
    gfid: str
    sources: list[int]
    lacking_entries: list[int]
    lacking_metadata: list[int]


def find_refill(replicas: Replicas, path: str, entries: list[ChangedEntry]) -> Refill | None:
    """Return what a directory lacks, if that is all that differs and enough trusted bricks agree."""
    copies = [entry.copy for entry in entries]
    if (
        len({copy.identity for copy in copies}) > 1
        or copies[0].kind != DIRECTORY
        or any(entry.twin for entry in entries)
    ):
        return None
    listings = replicas.call("list_entries", path)
    if None in listings or any(copy.is_healing for copy in copies):
        return None
    complete = max(listings, key=len)
    if not all(listing.items() <= complete.items() for listing in listings):
        return None
    lacking_entries = [position for position, listing in enumerate(listings) if listing != complete]
    # What the self-heal daemon creates belongs to root.
    recreated = [
        position
        for position, entry in enumerate(entries)
        if entry.is_new and entry.copy.owner.startswith("0:") and path != "/"
    ]
    metadata = [copy.metadata for position, copy in enumerate(copies) if position not in lacking_entries]
    right_metadata = max(metadata, key=metadata.count)
    lacking_metadata = [position for position in recreated if copies[position].metadata != right_metadata]
    targets = {*lacking_entries, *lacking_metadata}
    sources = [
        position for position, copy in enumerate(copies) if position not in targets and copy.metadata == right_metadata
    ]
    is_tie_decided = 2 * len(sources) == len(copies) and all(entries[position].is_new for position in lacking_entries)
    has_majority = 2 * len(sources) > len(copies) or (is_tie_decided and targets == set(lacking_entries))
    missing = {name for position in lacking_entries for name in complete.keys() - listings[position].keys()}
    if not targets or not has_majority or _awaits_decision(replicas, path, missing):
        return None
    marks = replicas.call("read_mark")
    if any(marks[position] for position in sources) or not set(sources) & set(replicas.brick_set.data_positions):
        return None
    return Refill(path, copies[0].gfid, sources, lacking_entries, lacking_metadata)


def _awaits_decision(replicas: Replicas, path: str, names: set[str]) -> bool:
    paths = {path, *(f"{path.rstrip('/')}/{name}" for name in names)}
    return any(item.path in paths and not item.is_decided for item in replicas.report.differences.values())


def refill_directories(replicas: Replicas, differing: dict[str, list[ChangedEntry]], age: float | None) -> list[str]:
    """Record the heals that are found twice in a row, and return their directories."""
    found = [refill for path, entries in differing.items() if (refill := find_refill(replicas, path, entries))]
    if not found:
        return []
    time.sleep(CONFIRMATION_SECONDS)
    described = replicas.describe_changes([refill.path for refill in found], age)
    confirmed = [refill for refill in found if refill == find_refill(replicas, refill.path, described[refill.path])]
    for refill in confirmed:
        replicas.call("keep", refill.path, refill.gfid, METADATA, AUTOMATIC, on=refill.lacking_metadata)
    replicas.call("list_kept")
    for refill in confirmed:
        for aspect, targets in ((METADATA, refill.lacking_metadata), (ENTRIES, refill.lacking_entries)):
            for position in targets:
                replicas.call("blame", refill.path, refill.gfid, position, aspect, on=refill.sources)
    return [refill.path for refill in confirmed]
