"""Make what has been written to a GlusterFS volume survive a power cut of all its nodes."""

from __future__ import annotations

import os
from pathlib import Path

from nascluster_node.client_graph import read_graph
from nascluster_node.mounts import GLUSTERFS, mount_at
from nascluster_node.names import IMPORT_STAGING

from nascluster_import.tools import run_in_parallel

_FILES_PER_BRICK = 8  # The chance that none reaches a set of three bricks is below one in a billion.


def flush_brick_journals(mount_point: str) -> None:
    """Save all new folders, links and deletions. The contents of a file need its own fsync. Raises OSError.

    GlusterFS passes on neither syncfs nor the fsync of a folder. But that of a new file makes its bricks write their
    journals, and its name decides which bricks these are.
    """
    mount = mount_at(mount_point)
    if mount is None or mount.file_system != GLUSTERFS:
        return

    def flush_new_file(number: int) -> None:
        path = f"{mount_point}/{IMPORT_STAGING}flush-{os.urandom(8).hex()}-{number}"
        fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            os.fsync(fd)
        finally:
            os.close(fd)
            os.unlink(path)

    top = os.stat(mount_point)
    run_in_parallel(flush_new_file, range(_FILES_PER_BRICK * len(read_graph(Path(mount_point)).connected)))
    os.utime(mount_point, ns=(top.st_atime_ns, top.st_mtime_ns))
