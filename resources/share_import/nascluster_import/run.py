"""What all phases of a run share."""

from __future__ import annotations

import errno
import os
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import TypeVar

from nascluster_import.destination import Destination, Folder
from nascluster_import.index import Index
from nascluster_import.model import FOLDER, Cause, Entry, Finding, Record, RunFailed, Settings, Skipped
from nascluster_import.progress import Progress
from nascluster_import.sources import Source

Item = TypeVar("Item", Entry, Record)
BATCH_BYTES = 64 * 1024**2
_BATCH_ENTRIES = 250
_FATAL_ERRORS = {
    errno.ENOSPC: Cause.SHARE_FULL,
    errno.EDQUOT: Cause.SHARE_FULL,
    errno.ENOTCONN: Cause.SHARE_UNAVAILABLE,
    errno.ECONNABORTED: Cause.SHARE_UNAVAILABLE,
    errno.EROFS: Cause.SHARE_UNAVAILABLE,
}


@dataclass(frozen=True)
class Run:
    """`directory` holds the import's settings and state on this node."""

    directory: Path
    settings: Settings
    source: Source
    destination: Destination
    index: Index
    progress: Progress

    @contextmanager
    def reporting(self, *paths: bytes) -> Iterator[None]:
        """Turn an error that concerns only these paths into their finding."""
        try:
            with stopping_on_volume_errors():
                yield
        except (Skipped, OSError) as error:
            reason = error if isinstance(error, Skipped) else Skipped(Finding.FAILED, error.strerror or str(error))
            for path in paths:
                self.index.add_finding(path, reason.finding, reason.detail)

    @contextmanager
    def open_folder(self, path: bytes, target: str) -> Iterator[Folder]:
        """Raises Skipped also if another folder has taken the place of the imported one, as it may be more open."""
        record = self.index.record(path, FOLDER)
        with self.destination.open_in_volume(os.path.join(self.destination.directory, target)) as folder:
            if record and not record.identity.startswith(f"{os.fstat(folder.private).st_ino}:"):
                raise Skipped(Finding.NO_FOLDER)
            yield folder

    def visit(self, items: Iterable[Item], action: Callable[[Folder, str, Item], None]) -> None:
        """Call `action` with the parent folder and the name of each item, and report its errors."""
        for parent, group in groupby(items, lambda item: (os.path.dirname(item.path), os.path.dirname(item.target))):
            siblings = list(group)
            with self.reporting(*(item.path for item in siblings)), self.open_folder(*parent) as folder:
                for item in siblings:
                    with self.reporting(item.path):
                        action(folder, os.path.basename(item.target) or ".", item)

    def limit_per_worker(self, workers: int) -> int:
        return self.settings.limit_kib and max(1, self.settings.limit_kib // workers)


@contextmanager
def stopping_on_volume_errors() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        if cause := _FATAL_ERRORS.get(error.errno or 0):
            raise RunFailed(cause, error.strerror or "") from error
        raise


def batches(entries: Iterable[Entry], length: int = _BATCH_ENTRIES) -> Iterator[list[Entry]]:
    """Split the entries, but not between the hard links of a file."""
    batch: list[Entry] = []
    size = 0
    for entry in entries:
        is_same_file = bool(batch and entry.link and entry.link == batch[-1].link)
        if batch and not is_same_file and (len(batch) >= length or size + entry.size > BATCH_BYTES):
            yield batch
            batch = []
            size = 0
        batch.append(entry)
        size += entry.size
    if batch:
        yield batch
