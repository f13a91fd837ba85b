"""The list of the copies that repairs have removed from a local brick, or replaced on it."""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from nascluster_node.files import replace_file
from nascluster_node.glusterd import StoredBrick
from nascluster_node.names import BRICK_METADATA

from nascluster_verify.model import DIRECTORY, FILE, METADATA, VerifyError, kind_of, known_fields
from nascluster_verify.records import state_file
from nascluster_verify.volumes import BrickSet

KEPT_DIRECTORY = f"{BRICK_METADATA}/nascluster-replaced"
BATCH_TIME_FORMAT = "%Y%m%d-%H%M%S"

# What a repair did to a copy, besides METADATA
REMOVED = "removed"
REPLACED = "replaced"

# Who asked for the repair
AUTOMATIC = "automatic"
MANUAL = "manual"
UNKNOWN = "unknown"


@dataclass
class ReplacedCopy:
    """A copy that a repair has saved.

    Attributes:
        file: Where it is kept, relative to KEPT_DIRECTORY.
        is_complete: It is all that a client saw: not just metadata, an arbiter's empty file, or one of its shards.
        restored_as: The path under which it was put back, or "".
    """

    path: str
    file: str
    kind: str
    change: str
    origin: str
    time: float
    size: int
    owner: str
    mode: int
    is_complete: bool
    is_acknowledged: bool = False
    restored_as: str = ""

    @property
    def id(self) -> str:
        return hashlib.sha256(os.fsencode(self.file)).hexdigest()[:12]


class ReplacedList:
    """It lies outside of the brick, so polling it never waits for a disk, and it outlasts the kept files."""

    def __init__(self, brick_set: BrickSet, brick: StoredBrick) -> None:
        self.directory = Path(brick.path, KEPT_DIRECTORY)
        self._brick = brick
        self._volume_id = brick_set.settings["volume-id"]
        self._file = state_file(brick, "replaced")

    def read(self) -> list[ReplacedCopy]:
        """Return the list, or an empty one if it is damaged or from another volume. `refresh` then rebuilds it."""
        try:
            summary, details = map(json.loads, self._file.read_text().splitlines())
        except (FileNotFoundError, ValueError):
            return []
        if summary["volume_id"] != self._volume_id:
            return []
        return [ReplacedCopy(**known_fields(ReplacedCopy, item)) for item in details["copies"]]

    def select(self, ids: Iterable[str]) -> list[ReplacedCopy]:
        copies = {copy.id: copy for copy in self.read()}
        try:
            return [copies[copy_id] for copy_id in ids]
        except KeyError:
            raise VerifyError("The list of replaced copies has changed in the meantime.") from None

    def add(self, copies: list[ReplacedCopy]) -> None:
        with self._edit() as listed:
            listed.update((copy.id, copy) for copy in copies)

    def acknowledge(self, copies: list[ReplacedCopy]) -> None:
        with self._edit() as listed:
            for copy in copies:
                entry = listed.setdefault(copy.id, copy)
                entry.is_acknowledged = True
                entry.restored_as = copy.restored_as or entry.restored_as

    def refresh(self) -> None:
        """Add the repairs that kept no list, and drop what is both acknowledged and deleted."""
        if not self.directory.parent.is_dir():  # The disk is not mounted.
            return
        batches = set(os.listdir(self.directory)) if self.directory.is_dir() else set()
        unlisted = batches - {copy.file.partition("/")[0] for copy in self.read()}
        found = [copy for batch in sorted(unlisted) for copy in self._find_copies(batch)]
        with self._edit() as listed:
            for copy in found:
                listed.setdefault(copy.id, copy)
            for copy in list(listed.values()):
                if copy.is_acknowledged and copy.file.partition("/")[0] not in batches:
                    del listed[copy.id]

    def describe(self, kept: Path, path: str, change: str, origin: str, saved_at: float) -> ReplacedCopy:
        status = kept.lstat()
        kind = kind_of(status)
        size = status.st_size if kind == FILE else 0
        is_partial = kind == FILE and (self._brick.is_arbiter or _has_further_shards(kept, size))
        return ReplacedCopy(
            path=path,
            file=str(kept.relative_to(self.directory)),
            kind=kind,
            change=change,
            origin=origin,
            time=saved_at,
            size=size,
            owner=f"{status.st_uid}:{status.st_gid}",
            mode=status.st_mode & 0o7777,
            is_complete=change != METADATA and not is_partial and not path.startswith("/.shard/"),
        )

    def _find_copies(self, batch: str) -> Iterator[ReplacedCopy]:
        try:
            saved_at = time.mktime(time.strptime(batch.rpartition("-")[0], BATCH_TIME_FORMAT))
        except ValueError:
            return
        for section in ("files", "metadata"):
            top = self.directory / batch / section
            for parent, directories, files in os.walk(top):
                links = [name for name in directories if os.path.islink(f"{parent}/{name}")]
                is_saved = "trusted.gfid" in os.listxattr(parent)  # Otherwise it only leads to a saved entry.
                for name in files + links + (["."] if is_saved else []):
                    kept = Path(parent, name)
                    path = re.sub(r"\.~\d+~$", "", str("/" / kept.relative_to(top)))
                    change = REPLACED if os.path.lexists(self._brick.path + path) else REMOVED
                    yield self.describe(kept, path, METADATA if section == "metadata" else change, UNKNOWN, saved_at)

    @contextmanager
    def _edit(self) -> Iterator[dict[str, ReplacedCopy]]:
        with state_file(self._brick, "replaced-lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            listed = {copy.id: copy for copy in self.read()}
            before = self._to_text(list(listed.values()))
            yield listed
            if (after := self._to_text(list(listed.values()))) != before:
                replace_file(self._file, after)

    def _to_text(self, copies: list[ReplacedCopy]) -> str:
        """Return two lines of JSON: a summary, which the application polls, and the copies."""
        details = json.dumps({"copies": [dict(vars(copy), id=copy.id) for copy in copies]})
        unseen = [copy for copy in copies if not copy.is_acknowledged]
        removed = [copy for copy in unseen if copy.change == REMOVED and copy.origin != MANUAL]
        removed.sort(key=lambda copy: copy.kind == DIRECTORY)
        summary = {
            "volume_id": self._volume_id,
            "brick": f"{self._brick.peer}:{self._brick.path}",
            "listed_count": len(copies),
            "unacknowledged_count": len(unseen),
            "removed_count": len(removed),
            "removed_examples": [copy.path for copy in removed[:3]],
            "revision": hashlib.sha256(details.encode()).hexdigest()[:16],
        }
        return f"{json.dumps(summary)}\n{details}\n"


def _has_further_shards(file: Path, size: int) -> bool:
    name = "trusted.glusterfs.shard.file-size"
    return name in os.listxattr(file) and int.from_bytes(os.getxattr(file, name)[:8], "big") > size
