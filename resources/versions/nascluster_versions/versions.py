"""The one place that decides who may read an earlier version."""

from __future__ import annotations

import errno
import stat
from collections.abc import Callable
from pathlib import PurePosixPath
from typing import Any

from nascluster_node.posix_rights import READ, SEARCH, Reader, Rights

from nascluster_versions.audience import read_audience, was_admitted
from nascluster_versions.noted_rights import read_noted_rights
from nascluster_versions.trees import Entry, History, Tree

_BIN_PREFIX = ".recycle"


class ShareSnapshot:
    """A share's folder in a snapshot, together with the later trees. Raises FileNotFoundError."""

    def __init__(self, history: History, name: str) -> None:
        names = history.snapshot_names()
        if name not in names:
            raise FileNotFoundError(errno.ENOENT, name)
        self.folder = history.folder
        self.tree = history.open_snapshot(name)
        self.today = history.open_today()
        self._history = history
        self._later_names = names[names.index(name) + 1 :]
        self._later_trees: dict[str, Tree] = {}
        self._noted_rights: dict[str, Rights] | None = None
        top = self.tree.entry(self.folder)
        if top is None or not top.is_folder:
            raise FileNotFoundError(errno.ENOENT, name)
        self.audience = _nearest_audience(top)
        self.top = Version(self, top, parent=None)

    def find_last(self, find: Callable[[Tree], Entry | None]) -> Entry | None:
        """Search the later snapshots by bisection, since each may have to be mounted."""
        names = self._later_names
        last = None
        while names:
            middle = len(names) // 2
            if names[middle] not in self._later_trees:
                self._later_trees[names[middle]] = self._history.open_snapshot(names[middle])
            found = find(self._later_trees[names[middle]])
            names = names[middle + 1 :] if found else names[:middle]
            last = found or last
        return last

    def noted_rights(self, identity: str) -> Rights | None:
        if self._noted_rights is None:
            self._noted_rights = read_noted_rights(self.today)
        return self._noted_rights.get(identity)


class Version:
    """A file or folder in a snapshot, and what has become of it.

    Attributes:
        survivor: The same file today, wherever it is, unless it was deleted.
        namesake: What has its name today. Programs save a document by replacing it.
    """

    def __init__(self, snapshot: ShareSnapshot, entry: Entry, parent: Version | None) -> None:
        self._snapshot = snapshot
        self._parent = parent
        self._last_states: list[Entry] | None = None
        self.entry = entry
        folder_today = parent and parent.successor
        path_today = folder_today.path / entry.path.name if folder_today else entry.path
        namesake = snapshot.today.entry(path_today)
        self.namesake: Entry | None = namesake if namesake and namesake.is_folder == entry.is_folder else None
        self._identity = snapshot.tree.identity(entry)
        # The share's own folder is whatever has its path.
        found = snapshot.today.find(self._identity, path_today) if parent else self.namesake
        self.survivor: Entry | None = self._unless_deleted(found)
        self._in_bin = None if self.survivor else found

    @property
    def successor(self) -> Entry | None:
        return self.survivor or self.namesake

    @property
    def permissions(self) -> Entry:
        """Whose owner and ACLs clients see. Samba thus checks the latest Windows ACL."""
        latest = self.successor or self._in_bin or next(iter(self._find_last_states()), self.entry)
        is_same_type = stat.S_IFMT(latest.status.st_mode) == stat.S_IFMT(self.entry.status.st_mode)
        return latest if is_same_type else self.entry

    def child(self, name: str) -> Version:
        entry = self._snapshot.tree.entry(self.entry.path / name)
        if entry is None:
            raise FileNotFoundError(errno.ENOENT, name)
        return Version(self._snapshot, entry, parent=self)

    def shows_everything_to(self, reader: Reader) -> bool:
        return reader.is_root or was_admitted(self._snapshot.audience, reader) is True

    def is_visible_to(self, reader: Reader) -> bool:
        """If it is unknown whom the share admitted, readers see only their own files and those that still exist."""
        if self.shows_everything_to(reader):
            return True
        is_unknown = was_admitted(self._snapshot.audience, reader) is None
        return is_unknown and (self.survivor is not None or self.entry.status.st_uid == reader.uid)

    def admits(self, reader: Reader, wanted: int) -> bool:
        """Return whether the reader had this access at the time, and has not lost it since."""
        if reader.is_root:
            return True
        if not (self.is_visible_to(reader) and self.entry.admits(reader, wanted)):
            return False
        if self._parent and not self._parent.admits(reader, SEARCH if self.survivor else READ | SEARCH):
            return False
        states = [state for state in (self.survivor, self.namesake) if state]
        if self.survivor is None:
            last_rights = (self._in_bin.rights if self._in_bin else None, self._snapshot.noted_rights(self._identity))
            if not all(rights.allow(reader, wanted) for rights in last_rights if rights):
                return False
            states += self._find_last_states()
        # Another share's folder may have wide permissions, since its list of users protects it.
        is_in_share = all(state.path.is_relative_to(self._snapshot.folder) for state in states)
        return is_in_share and all(state.admits(reader, wanted) for state in states)

    def _find_last_states(self) -> list[Entry]:
        """Return a deleted file, and whatever replaced it, as the last snapshot that has them shows them."""
        if self._last_states is None:
            path = self.entry.path
            found = [self._snapshot.find_last(lambda tree: self._unless_deleted(tree.find(self._identity, path)))]
            if self.namesake is None:
                found.append(self._snapshot.find_last(lambda tree: tree.entry(path)))
            self._last_states = [entry for entry in found if entry and entry.is_folder == self.entry.is_folder]
        return self._last_states

    def _unless_deleted(self, later: Entry | None) -> Entry | None:
        """A bin is private, but the colleagues of whoever deleted a file may still want it back."""
        return None if later and _is_in_bin(later.path) and not _is_in_bin(self.entry.path) else later


def _nearest_audience(folder: Entry) -> list[Any] | None:
    """A folder that had no share of its own was meant for the users of the share around it."""
    audience = read_audience(folder.location)
    return _nearest_audience(folder.parent) if audience is None and folder.parent else audience


def _is_in_bin(path: PurePosixPath) -> bool:
    return any(name.startswith(_BIN_PREFIX) for name in path.parent.parts)
