"""List the snapshots. On a disk, restic is not started if it has decrypted all of them before.

A snapshot's ID is the SHA-256 of its file, so an unchanged file still says what restic read in it.
"""

from __future__ import annotations

import hashlib
import json
from contextlib import suppress
from pathlib import Path
from typing import Any

from nascluster_node.files import write_json

from nascluster_backup import system
from nascluster_backup.restic import Restic


def read_listing(restic: Restic) -> list[dict[str, Any]]:
    """Return the output of `restic snapshots --json` for the repository as it is now."""
    if not restic.local_repository:
        return _query_listing(restic)
    try:
        access = _describe_access(restic.local_repository, restic.password_file)
        digests = _hash_files(restic.local_repository / "snapshots")
    except OSError:  # restic names the cause.
        return _query_listing(restic)
    cache_file = restic.cache / "listing.json"
    cached = system.read_if_intact(cache_file) or {}
    if cached.get("access") == access:
        remaining = [entry for entry in cached["snapshots"] if digests.get(entry["id"]) == entry["id"]]
        if len(remaining) == len(digests):
            return remaining
    listing = _query_listing(restic)
    with suppress(OSError):
        write_json(cache_file, {"access": access, "snapshots": listing}, mode=system.FILE_MODE)
    return listing


def _query_listing(restic: Restic) -> list[dict[str, Any]]:
    return json.loads(restic.query("snapshots", "--json")) or []


def _describe_access(repository: Path, password_file: Path) -> dict[str, object]:
    """Describe what decides whether restic can open the repository. A hash of the password would help to guess it."""
    password_status = password_file.stat()
    return {
        "config": _hash_file(repository / "config"),
        "keys": _hash_files(repository / "keys"),
        "password_file": [password_status.st_ino, password_status.st_ctime_ns],
    }


def _hash_files(directory: Path) -> dict[str, str]:
    return {file.name: _hash_file(file) for file in directory.iterdir()}


def _hash_file(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()
