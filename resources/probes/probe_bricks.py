"""Access probes for GlusterFS bricks. They run on the brick's node, and change nothing."""

from __future__ import annotations

import os
import time

from probe_runner import CANNOT_RUN, DENIED, MISSING, READ_ONLY, Deadline, ProbeFailure

BRICK_PROGRAMS = ("/usr/sbin/glusterfsd", "/usr/local/sbin/glusterfsd")
LOG_TAIL_BYTES = 2_000_000
RECENT_SECONDS = 600  # How long a refusal counts.
WRITE_OPERATIONS = ("CREATE", "MKDIR", "MKNOD", "WRITE", "UNLINK", "RENAME", "OPEN info")


def storage(deadline: Deadline, path: str) -> None:
    """Check that the brick's file system accepts changes.

    Linux asks for write access before it looks up the directory to remove. So removing one that does not exist hangs
    on a frozen file system and fails on a read-only one, as a write would.
    """
    metadata = os.path.join(path, ".glusterfs")
    try:
        os.rmdir(os.path.join(metadata, "nascluster-probe-absent"))
    except FileNotFoundError:
        if os.path.isdir(metadata):
            return
        if not any(map(os.path.exists, BRICK_PROGRAMS)):
            raise ProbeFailure(CANNOT_RUN, "The brick runs in a container") from None
        raise ProbeFailure(MISSING, f"{metadata}: No such file or directory") from None


def read_log(pid: int) -> list[str]:
    """Return the last lines of the log of a brick process."""
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as file:
            argv = file.read().split(b"\0")
        with open(argv[argv.index(b"-l") + 1], "rb") as log:
            log.seek(max(0, os.fstat(log.fileno()).st_size - LOG_TAIL_BYTES))
            return log.read().decode(errors="replace").splitlines()
    except (OSError, ValueError):
        raise ProbeFailure(CANNOT_RUN, "The brick's log cannot be read") from None


def recent_since(volume: str) -> str:
    """Return the start of a log line, from which on refusals are recent and due to the volume's present options."""
    try:
        changed_at = os.stat(f"/var/lib/glusterd/vols/{volume}/{volume}.tcp-fuse.vol").st_mtime - 1
    except OSError:
        changed_at = 0.0
    return time.strftime("[%Y-%m-%d %H:%M:%S", time.gmtime(max(changed_at, time.time() - RECENT_SECONDS)))


def find_locked_out_clients(lines: list[str], path: str, since: str) -> list[str]:
    """Return the addresses that the brick once accepted, and has turned away since the given time."""
    accepted = set()
    locked_out = set()
    address = ""  # The verdict follows in a line of its own.
    for line in lines:
        if "received addr = " in line:
            address = line.split('"')[-2] if f"-{path}: " in line else ""
        elif "accepted client from" in line and address:
            accepted.add(address)
            locked_out.discard(address)
        elif "Cannot authenticate client" in line and address in accepted and line >= since:
            locked_out.add(address)
        elif "unauthorized client" in line and address and line >= since:  # It was connected when the rules changed.
            accepted.add(address)
            locked_out.add(address)
    return sorted(locked_out)


def admits_clients(deadline: Deadline, volume: str, path: str, pid: int) -> None:
    """Check that auth.allow and auth.reject have not lately turned away a client that the brick used to serve."""
    addresses = find_locked_out_clients(read_log(pid), path, recent_since(volume))
    if addresses:
        raise ProbeFailure(DENIED, ", ".join(addresses))


def admits_writes(deadline: Deadline, volume: str, pid: int) -> None:
    """Check that no client has lately tried to write to a read-only volume."""
    since = recent_since(volume)
    for line in read_log(pid):
        is_refusal = "Read-only file system" in line and f"{volume}-read-only" in line
        if is_refusal and line >= since and any(operation in line for operation in WRITE_OPERATIONS):
            raise ProbeFailure(READ_ONLY, "The brick's log shows refused writes")
