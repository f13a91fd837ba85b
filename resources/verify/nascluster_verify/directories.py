"""Open and list the directories of a brick. Users own them, so no symbolic link is ever followed."""

from __future__ import annotations

import errno
import os
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import chain, islice

from nascluster_node.names import ANONYMOUS_INODES, BRICK_METADATA, PROBES, TRASH

from nascluster_verify.model import VerifyError

OPEN_FLAGS = os.O_RDONLY | os.O_NOFOLLOW | os.O_NOATIME | os.O_NONBLOCK
VANISHED = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.ENODATA)  # A client has just changed the entry.
MAX_NAMES_IN_MEMORY = 10_000


def is_internal(top_level_name: str) -> bool:
    """Return whether each brick manages this directory on its own, or it holds no data.

    The other internal names are compared: shards are file contents, and staged files are renamed into place.
    The agents of a set must agree on this also during an upgrade, or a name would seem to be missing.
    """
    return top_level_name in (BRICK_METADATA, TRASH, PROBES) or top_level_name.startswith(ANONYMOUS_INODES)


@contextmanager
def open_entry(parent: int, name: str, flags: int = 0) -> Iterator[int]:
    descriptor = os.open(name, OPEN_FLAGS | flags, dir_fd=parent)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


@contextmanager
def open_parents(root: int, path: str) -> Iterator[tuple[list[int], str]]:
    """Yield the directories from the root down to the parent of a path, and its name in the parent."""
    names = path.split("/")[1:]
    if path != "/" and (not path.startswith("/") or {"", ".", ".."}.intersection(names) or is_internal(names[0])):
        raise VerifyError(f"{path!r} is not a path in the volume.")
    with ExitStack() as stack:
        parents = [root]
        for name in names[:-1]:
            parents.append(stack.enter_context(open_entry(parents[-1], name, os.O_DIRECTORY)))
        yield parents, names[-1] or "."


def entry_path(parent: int, name: str) -> str:
    """Return a path for calls and programs that take no directory descriptor."""
    return f"/proc/self/fd/{parent}/{name}"


def handle_path(root: int, gfid: str) -> str:
    """Return the path of the link by which GlusterFS finds a GFID, which is given in hexadecimal."""
    return entry_path(root, f"{BRICK_METADATA}/{gfid[:2]}/{gfid[2:4]}/{format_gfid(gfid)}")


def format_gfid(gfid: str) -> str:
    digits = bytes.fromhex(gfid).hex()
    return "-".join((digits[:8], digits[8:12], digits[12:16], digits[16:20], digits[20:]))


def sorted_names(directory: int) -> Iterator[str]:
    """Yield the names in order. Those of a large directory are sorted in a temporary file."""
    with os.scandir(directory) as entries:
        names = (entry.name for entry in entries)
        first_names = list(islice(names, MAX_NAMES_IN_MEMORY))
        if len(first_names) < MAX_NAMES_IN_MEMORY:
            yield from sorted(set(first_names))
            return
        import sqlite3

        with closing(sqlite3.connect("")) as database:
            database.execute("PRAGMA cache_size = -512")
            database.execute("CREATE TABLE names (name BLOB)")
            rows = ((name.encode("utf-8", "surrogatepass"),) for name in chain(first_names, names))
            database.executemany("INSERT INTO names VALUES (?)", rows)
            for (name,) in database.execute("SELECT name FROM names GROUP BY name ORDER BY name"):
                yield name.decode("utf-8", "surrogatepass")
