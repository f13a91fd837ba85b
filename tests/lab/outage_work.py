"""Random work in a folder of a share, and the tree that it must leave.

A folder is only moved into an older one, so that it never ends up below a folder that it once contained. GlusterFS's
other clients could not open it there, and the status would rightly never become Healthy.
"""

import hashlib
import itertools
from collections.abc import Iterator
from random import Random

Change = tuple[str, ...]  # "mkdir", "write", "rename", "delete" or "rmdir", and its arguments
MAX_DEPTH = 5


class OfficeWork:
    """`tree` has the text of each file, and None for each folder."""

    def __init__(self, folder: str, seed: int) -> None:
        self._top = folder
        self._random = Random(f"{folder}{seed}")
        self._numbers = itertools.count()
        self._created: dict[str, int] = {}  # The order of creation, by present path
        self._clock = itertools.count()
        self.tree: dict[str, str | None] = {}

    def first_changes(self) -> list[Change]:
        changes = [self._apply("mkdir", self._top)]
        for _count in range(5):
            changes += self._new_folder()
        return changes

    def changes(self) -> list[Change]:
        """Return each kind of work at least once, in random order."""
        kinds = [
            self._new_folder,
            self._new_file,
            self._overwrite_file,
            self._move_file,
            self._delete_file,
            self._move_folder,
            self._move_folder,
            self._rename_folder,
            self._delete_folder,
            self._replace_folder,
            self._swap_folders,
        ]
        chosen = [*kinds, *self._random.choices(kinds, k=4)]
        self._random.shuffle(chosen)
        changes: list[Change] = []
        for kind in chosen:
            while len(self._folders()) < 4 or len(self._files()) < 4:
                changes += self._new_folder()
            changes += kind()
        return changes

    def checksums(self) -> dict[str, str]:
        return {
            path: "folder" if text is None else hashlib.sha256(text.encode()).hexdigest()
            for path, text in self.tree.items()
        }

    def _new_folder(self) -> Iterator[Change]:
        folder = self._new_path("folder")
        yield self._apply("mkdir", folder)
        yield self._apply("mkdir", f"{folder}/inner")
        yield self._write(f"{folder}/letter")
        yield self._write(f"{folder}/inner/note")

    def _new_file(self) -> Iterator[Change]:
        yield self._write(self._new_path("file"))

    def _overwrite_file(self) -> Iterator[Change]:
        yield self._write(self._random.choice(self._files()))

    def _move_file(self) -> Iterator[Change]:
        yield self._apply("rename", self._random.choice(self._files()), self._new_path("file"))

    def _delete_file(self) -> Iterator[Change]:
        yield self._apply("delete", self._random.choice(self._files()))

    def _move_folder(self) -> Iterator[Change]:
        folder = self._random.choice(self._folders())
        yield self._apply("rename", folder, self._new_path("moved", moved=folder))

    def _rename_folder(self) -> Iterator[Change]:
        folder = self._random.choice(self._folders())
        yield self._apply("rename", folder, f"{_parent(folder)}/renamed{next(self._numbers)}")

    def _delete_folder(self, folder: str = "") -> Iterator[Change]:
        for path in reversed(self._subtree(folder or self._random.choice(self._folders()))):
            yield self._apply("rmdir" if self.tree[path] is None else "delete", path)

    def _replace_folder(self) -> Iterator[Change]:
        folder = self._random.choice(self._folders())
        yield from self._delete_folder(folder)
        yield self._apply("mkdir", folder)
        yield self._write(f"{folder}/letter")

    def _swap_folders(self) -> Iterator[Change]:
        first = self._random.choice(self._folders())
        unrelated = [path for path in self._folders() if not (_contains(path, first) or _contains(first, path))]
        partners = [
            path for path in unrelated if self._may_hold(_parent(path), first) and self._may_hold(_parent(first), path)
        ]
        if partners:
            second = self._random.choice(partners)
            for old, new in ((first, f"{self._top}/aside"), (second, first), (f"{self._top}/aside", second)):
                yield self._apply("rename", old, new)

    def _write(self, path: str) -> Change:
        """A file never shrinks, since the NFS client does not truncate it."""
        length = len(self.tree.get(path) or "") // 2 + self._random.randrange(1, 2000)
        return self._apply("write", path, self._random.randbytes(length).hex())

    def _apply(self, name: str, path: str, *arguments: str) -> Change:
        if name == "rename":
            moves = {old: arguments[0] + old[len(path) :] for old in self._subtree(path)}
            self._created.update({new: self._created[old] for old, new in moves.items()})
            self.tree.update({new: self.tree.pop(old) for old, new in moves.items()})
        elif name in ("delete", "rmdir"):
            del self.tree[path]
        else:
            self.tree[path] = arguments[0] if arguments else None
            self._created[path] = next(self._clock)
        return (name, path, *arguments)

    def _new_path(self, prefix: str, moved: str = "") -> str:
        parents = [path for path in self._folders() if path.count("/") < MAX_DEPTH]
        if moved:
            parents = [path for path in parents if self._may_hold(path, moved)]
        return f"{self._random.choice([self._top, *parents])}/{prefix}{next(self._numbers)}"

    def _may_hold(self, parent: str, folder: str) -> bool:
        return self._created[parent] < self._created[folder]

    def _subtree(self, folder: str) -> list[str]:
        return sorted(path for path in self.tree if _contains(folder, path))

    def _folders(self) -> list[str]:
        return sorted(path for path, text in self.tree.items() if text is None and path != self._top)

    def _files(self) -> list[str]:
        return sorted(path for path, text in self.tree.items() if text is not None)


def _parent(path: str) -> str:
    return path.rpartition("/")[0]


def _contains(folder: str, path: str) -> bool:
    return f"{path}/".startswith(f"{folder}/")
