"""Give each directory of a volume the same owner, mode, ACLs and extended attributes on all sets of bricks.

Arguments: the volume, and optionally the index of a set that has just been emptied.

Each set is mounted by itself, so that its own copy is seen, and GlusterFS writes to all of its bricks. Directories are
opened relative to their parents and without following links, since clients may rename and replace them meanwhile.
"""

from __future__ import annotations

import errno
import os
import re
import resource
import signal
import stat
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from typing import NamedTuple

from nascluster_node.commands import run_command
from nascluster_node.glusterd import client_volfile

POSIX_ACLS = ("system.posix_acl_access", "system.posix_acl_default")
# What GlusterFS, the file system and the kernel keep for themselves differs between bricks.
INTERNAL = re.compile(
    r"glusterfs\.|security\.(selinux|ima|evm)$"
    r"|trusted\.(glusterfs|gfid|pgfid|afr\.|ec\.|bit-rot\.|distribute\.|io-stats|SGI_)"
)
METADATA_MARK = "trusted.glusterfs.dht.mds"
VANISHED = (errno.ENOENT, errno.ESTALE, errno.ENOTDIR, errno.ELOOP)
ATTEMPTS = 4
RETRY_SECONDS = 0.2
SETTLE_SECONDS = 0.1
MAX_FAILURES = 20
MAX_DEPTH = 4096


class DirectoryCopy(NamedTuple):
    owner: tuple[int, int]
    mode: int
    attributes: dict[str, bytes]


class RepairError(Exception):
    """The volume cannot be mounted, or a directory's copies cannot be made equal."""


def read_copy(descriptor: int) -> DirectoryCopy:
    names = [name for name in os.listxattr(descriptor) if not INTERNAL.match(name)]
    attributes = {name: os.getxattr(descriptor, name) for name in names}
    status = os.fstat(descriptor)
    return DirectoryCopy((status.st_uid, status.st_gid), stat.S_IMODE(status.st_mode), attributes)


def merge_copies(copies: Sequence[DirectoryCopy]) -> DirectoryCopy:
    """Add to the oldest copy what only others have, except for POSIX ACLs, which they may have merely inherited."""
    attributes = dict(copies[0].attributes)
    for copy in copies:
        for name, value in copy.attributes.items():
            if name in POSIX_ACLS:
                continue
            # Of the others, GlusterFS tracks only user attributes, so nothing tells which value is newer.
            if attributes.setdefault(name, value) != value and not name.startswith("user."):
                raise RepairError(f"the sets have different values of {name!a}; set it again from a client")
    return copies[0]._replace(attributes=attributes)


def write_copy(descriptor: int, current: DirectoryCopy, wanted: DirectoryCopy) -> None:
    if current.owner != wanted.owner:
        os.chown(descriptor, *wanted.owner)
    for name in current.attributes.keys() - wanted.attributes.keys():
        os.removexattr(descriptor, name)
    for name, value in wanted.attributes.items():
        if name not in current.attributes:
            os.setxattr(descriptor, name, value, os.XATTR_CREATE)  # A client's newer value stays.
        elif current.attributes[name] != value:
            os.setxattr(descriptor, name, value)
    if current.mode != wanted.mode:
        os.chmod(descriptor, wanted.mode)


def equalize(descriptors: Sequence[int]) -> bool:
    """Make the copies of one directory equal, and read them back. Return whether they differed."""
    copies = list(map(read_copy, descriptors))
    if copies.count(copies[0]) == len(copies):
        return False
    wanted = merge_copies(copies)
    if any(copy.attributes.items() - wanted.attributes.items() for copy in copies):
        time.sleep(SETTLE_SECONDS)  # If a set has missed a change, GlusterFS heals it right after the lookup.
    if copies != list(map(read_copy, descriptors)):
        raise RepairError("it keeps changing")
    for index, descriptor in enumerate(descriptors):
        write_copy(descriptor, copies[index], wanted)
    if any(read_copy(descriptor) != wanted for descriptor in descriptors):
        raise RepairError("the sets still differ")
    return True


def list_subdirectories(descriptors: Sequence[int]) -> set[str]:
    names: set[str] = set()
    for descriptor in descriptors:
        with os.scandir(descriptor) as entries:
            names.update(entry.name for entry in entries if entry.is_dir(follow_symlinks=False))
    return names


@contextmanager
def opened(name: str, parent: int | None = None) -> Iterator[int]:
    descriptor = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def has_directory(parent: int, name: str) -> bool:
    try:
        with opened(name, parent):
            return True
    except OSError as error:
        return error.errno not in VANISHED


def ensure_metadata_mark(set_parents: Sequence[int], name: str) -> None:
    """If a set lacks the directory, make sure that another is marked as having its valid owner and mode.

    Otherwise the client that creates the missing copy resets them to root and 000 at its next lookup.
    """
    holders = [parent for parent in set_parents if has_directory(parent, name)]
    if len(holders) in (0, len(set_parents)):
        return
    with ExitStack() as stack:
        descriptors = [stack.enter_context(opened(name, parent)) for parent in holders]
        if not any(METADATA_MARK in os.listxattr(descriptor) for descriptor in descriptors):
            os.setxattr(descriptors[0], METADATA_MARK, bytes(4))


class DirectoryWalk:
    """One pass over all directories. Lists of descriptors have the whole volume first, then the sets by age."""

    def __init__(self) -> None:
        self.compared = 0
        self.repaired = 0
        self.vanished = 0
        self.failed = 0

    def visit(self, parents: Sequence[int], name: str = ".", path: str = "/") -> None:
        for attempt in range(ATTEMPTS):
            if attempt:
                time.sleep(RETRY_SECONDS)
            with ExitStack() as stack:
                try:
                    ensure_metadata_mark(parents[1:], name)
                    # Opening it in the whole volume creates it on the sets that lack it.
                    descriptors = [stack.enter_context(opened(name, parent)) for parent in parents]
                    self._repair(descriptors[1:], path, is_last_attempt=attempt == ATTEMPTS - 1)
                    children = list_subdirectories(descriptors[1:])
                except (OSError, RepairError) as error:
                    if path != "/" and not any(has_directory(parent, name) for parent in parents[1:]):
                        self.vanished += 1
                        return
                    failure = error
                    continue
                self.compared += 1
                for child in children:
                    self.visit(descriptors, child, os.path.join(path, child))
                return
        self._report(path, failure)

    def _repair(self, descriptors: Sequence[int], path: str, *, is_last_attempt: bool) -> None:
        try:
            self.repaired += equalize(descriptors)
        except RepairError as error:
            if not is_last_attempt:
                raise
            self._report(path, error)  # Its subdirectories can still be repaired.

    def _report(self, path: str, error: Exception) -> None:
        self.failed += 1
        if self.failed <= MAX_FAILURES:
            sys.stderr.write(f"{path!r}: {error}\n")


class Volfile:
    """The translators of a volume's client."""

    def __init__(self, volume: str) -> None:
        self.volume = volume
        text = client_volfile(volume).read_text("utf-8")
        self._blocks = {block[1]: block[0] for block in re.finditer(r"(?ms)^volume (\S+).*?^end-volume\n", text)}

    def children(self, translator: str) -> list[str]:
        return self._blocks[translator].partition(" subvolumes ")[2].partition("\n")[0].split()

    def text_up_to(self, translator: str) -> str:
        """Return a volfile with this translator at the top. The client ignores --volume-name if it has --acl."""
        return "".join(map(self.text_up_to, self.children(translator))) + self._blocks[translator]


@contextmanager
def mounted(volfile: Volfile, translator: str) -> Iterator[int]:
    """Mount one translator of the volume without caches. As an internal client, it may write to a read-only volume."""
    point = tempfile.mkdtemp(prefix="nascluster-attributes-", dir="/run")
    command = ["glusterfs", f"--volfile-id=/{volfile.volume}"]
    command += ["--client-pid=-4", "--acl", "--attribute-timeout=0", "--entry-timeout=0", "--use-readdirp=no"]
    command += ["--log-file=/var/log/glusterfs/nascluster-attributes.log", "--log-level=WARNING"]
    try:
        with tempfile.NamedTemporaryFile(dir="/run", buffering=0) as file:
            file.write(volfile.text_up_to(translator).encode())
            sys.stderr.write(run_command(*command, f"--volfile={file.name}", point, check=False).error_text)
        if not os.path.ismount(point):
            raise RepairError(f"{translator} cannot be mounted; check that its bricks are online")
        with opened(point) as descriptor:
            yield descriptor
    finally:
        run_command("umount", "--lazy", point, check=False)
        with suppress(OSError):
            os.rmdir(point)


def repair_volume(volume: str, emptied_set: str = "") -> int:
    """Return the exit status."""
    volfile = Volfile(volume)
    sets = volfile.children(f"{volume}-dht")  # oldest first
    if emptied_set:
        sets.append(sets.pop(int(emptied_set)))
    with ExitStack() as stack:
        roots = [stack.enter_context(mounted(volfile, name)) for name in sets]
        # The top directory comes first, since mounting the whole volume may reset it. The walk reports any failure.
        with suppress(RepairError):
            if equalize(roots):
                sys.stdout.write("The top directory was repaired.\n")
        roots.insert(0, stack.enter_context(mounted(volfile, f"{volume}-dht")))
        for _pass in range(2):  # The second one finds directories that were moved during the first.
            walk = DirectoryWalk()
            walk.visit(roots)
            sys.stdout.write(f"{walk.compared} directories compared, {walk.repaired} repaired, {walk.failed} failed\n")
            if walk.failed or not (walk.repaired or walk.vanished):
                break
    return 1 if walk.failed else 0


def main() -> None:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_arguments: sys.exit(1))
    _soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    sys.setrecursionlimit(MAX_DEPTH)
    try:
        sys.exit(repair_volume(*sys.argv[1:]))
    except (OSError, RepairError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
