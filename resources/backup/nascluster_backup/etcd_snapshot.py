"""Copy the database of this node's etcd member. Unlike `etcdctl snapshot save`, this needs no login as etcd's root."""

from __future__ import annotations

import hashlib
import mmap
import os
import time
from pathlib import Path

from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.system import run_program

_MAX_MIB = 256  # The copy is kept in memory.
_META_BYTES = 2 * mmap.PAGESIZE
_ATTEMPTS = 30


def save_etcd_snapshot(target: Path) -> None:
    """Write a file in etcd's snapshot format, unless etcd does not run here. Raises BackupError or OSError."""
    pid = run_program("systemctl", "show", "--value", "--property=MainPID", "etcd.service").strip()
    if pid == "0":
        return
    for descriptor in Path("/proc", pid, "fd").iterdir():
        if os.path.realpath(descriptor).endswith("/member/snap/db"):
            content = read_between_commits(descriptor)
            target.touch(mode=0o600)
            with target.open("wb") as snapshot:
                snapshot.write(content)
                snapshot.write(hashlib.sha256(content).digest())
            return
    raise BackupError(Cause.ERROR, "etcd has no open database.")


def read_between_commits(path: Path) -> bytes:
    """Read a bbolt file. Its pages in use stay unchanged until a commit rewrites one of the first two."""
    with path.open("rb", buffering=0) as database:
        if os.fstat(database.fileno()).st_size > _MAX_MIB << 20:
            raise BackupError(Cause.ERROR, f"The database is larger than {_MAX_MIB} MiB.")
        for _attempt in range(_ATTEMPTS):
            database.seek(0)
            content = database.readall()
            if content.startswith(os.pread(database.fileno(), _META_BYTES, 0)):
                return content
            time.sleep(0.1)
    raise BackupError(Cause.ERROR, "The database changed during each attempt to copy it.")
