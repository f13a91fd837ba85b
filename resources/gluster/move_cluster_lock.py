"""Put CTDB's cluster lock where a removal of bricks would migrate it, since GlusterFS skips locked files.

Arguments: the volume, the lock's path in it, and the indices of the sets that leave.

The lock's directory gets its future layout, and a new file then replaces the lock. CTDB notices that within seconds,
and elects a leader again.
"""

from __future__ import annotations

import errno
import os
import re
import signal
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

from nascluster_node.commands import run_command
from nascluster_node.glusterd import client_volfile

ELECTION_SECONDS = 120
HASHED_NAME = r"^\.(.+)\.[^.]+$"  # GlusterFS's default: .NAME.SUFFIX goes to the same set as NAME


@contextmanager
def mounted_without(volume: str, set_indices: Sequence[str]) -> Iterator[str]:
    """Mount the volume with a client that, like the migration, leaves these sets out of new layouts."""
    volfile = client_volfile(volume)
    sets = volfile.read_text("utf-8").partition(f"volume {volume}-dht\n")[2].partition(" subvolumes ")[2].split()
    options = {
        "decommissioned-bricks": ",".join(sets[int(index)] for index in set_indices),
        "lookup-optimize": "off",
        "rsync-hash-regex": HASHED_NAME,
    }
    point = tempfile.mkdtemp(prefix="nascluster-lock-", dir="/run")
    command = ["glusterfs", f"--volfile={volfile}", f"--volfile-id=/{volume}", f"--volume-name={volume}-dht"]
    command += [f"--xlator-option={volume}-dht.{name}={value}" for name, value in options.items()]
    command += ["--attribute-timeout=0", "--entry-timeout=0", "--log-file=/var/log/glusterfs/nascluster-lock.log"]
    try:
        sys.stderr.write(run_command(*command, point, check=False).error_text)
        if not os.path.ismount(point):
            sys.exit(f"{volume} cannot be mounted; check that its bricks are online")
        yield point
    finally:
        run_command("umount", "--lazy", point, check=False)
        with suppress(OSError):
            os.rmdir(point)


def bricks_of(path: str) -> set[bytes]:
    return set(re.findall(rb"<POSIX\(.*?\):[^:]*", os.getxattr(path, "trusted.glusterfs.pathinfo")))


def is_locked(path: str) -> bool:
    with open(path, "rb+") as file:
        try:
            os.lockf(file.fileno(), os.F_TEST, 1)
        except OSError as error:
            if error.errno not in (errno.EACCES, errno.EAGAIN):
                raise
            return True
    return False


def move_lock(lock: str) -> str:
    """Return what was done."""
    directory, name = os.path.split(lock)
    try:
        was_locked = is_locked(lock)
    except FileNotFoundError:
        return "The volume has no cluster lock."
    # The migration fixes the layout again. If two sets stay, a second pass can swap their ranges, but no later one.
    for _pass in range(2):
        os.setxattr(directory, "distribute.fix.layout", b"yes")
    hashed_name = re.sub(HASHED_NAME, r"\1", name)
    descriptor, replacement = tempfile.mkstemp(prefix=f".{hashed_name}.", dir=directory)
    os.close(descriptor)
    try:
        if bricks_of(replacement) == bricks_of(lock):
            return "The cluster lock can stay where it is."
        os.rename(replacement, lock)
    finally:
        with suppress(FileNotFoundError):
            os.unlink(replacement)
    deadline = time.monotonic() + ELECTION_SECONDS
    while was_locked and not is_locked(lock):
        if time.monotonic() > deadline:
            sys.exit("CTDB has not taken the new cluster lock. Restart it on the leader that 'ctdb status' names.")
        time.sleep(1)
    return "The cluster lock was moved."


def main(volume: str, lock: str, *set_indices: str) -> None:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_arguments: sys.exit(1))
    try:
        with mounted_without(volume, set_indices) as point:
            sys.stdout.write(move_lock(os.path.join(point, lock)) + "\n")
    except OSError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main(*sys.argv[1:])
