"""Get past the limits of a full share, for the few bytes that a bin needs. The functions raise OSError."""

from __future__ import annotations

import errno
import fcntl
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TypeVar

from nascluster_node.commands import run_command
from nascluster_node.failover_limits import read_size_limit, subvolume_id
from nascluster_node.isolation import enter_private_namespace
from nascluster_node.mounts import GLUSTERFS, Mount, mount_containing, read_mounts
from nascluster_node.volume_mount import MountFailed, run_client

WORK_DIRECTORY = Path("/run/nascluster-recycle")
# Neither quotas nor a brick's reserve apply to a client with a negative ID. This one is GF_CLIENT_PID_NO_ROOT_SQUASH.
UNLIMITED_CLIENT = "--client-pid=-4"
HEADROOM = 2 * 2**20  # btrfs reserves up to 200 KiB for a rename or a new folder.

Result = TypeVar("Result")


def run_beyond_limits(share: str, change: Callable[[str], Result]) -> Result:
    """Call `change` with the share's path. If there is no space, call it again where no limit applies."""
    try:
        return change(share)
    except OSError as error:
        if error.errno not in (errno.EDQUOT, errno.ENOSPC):
            raise
    mount = mount_containing(share, read_mounts())
    if mount and mount.file_system == GLUSTERFS:
        with _mounted_without_limits(share, mount) as path:
            return change(path)
    with extra_headroom(share):
        return change(share)


@contextmanager
def _mounted_without_limits(share: str, mount: Mount) -> Iterator[str]:
    volume, _separator, subdirectory = mount.source.rpartition(":")[2].lstrip("/").partition("/")
    options = [f"--volfile-id=/{volume}", "--volfile-server=/run/glusterd.socket", "--volfile-server-transport=unix"]
    enter_private_namespace(WORK_DIRECTORY)
    top = WORK_DIRECTORY / "volume"
    try:
        with run_client([*options, "--acl", UNLIMITED_CLIENT], top, WORK_DIRECTORY / "log"):
            yield str(top / subdirectory / mount.root.lstrip("/") / os.path.relpath(share, mount.path))
    except MountFailed as failure:
        raise OSError(errno.ENOSPC, f"The share is full, and its volume cannot be mounted: {failure}") from failure


@contextmanager
def extra_headroom(share: str) -> Iterator[None]:
    """Raise the share's limit for a moment if it is one of btrfs, which refuses even root's rename at the limit.

    Should this process be killed meanwhile, the timer that enforces the limits sets it back.
    """
    mount = mount_containing(share, read_mounts())
    if mount is None or mount.file_system != "btrfs":
        yield
        return
    path = Path(share)
    lock_name = f"{Path(mount.path).name}-{subvolume_id(path)}.lock"
    WORK_DIRECTORY.mkdir(exist_ok=True)
    with (WORK_DIRECTORY / lock_name).open("w") as lock:
        os.fchmod(lock.fileno(), 0o600)
        fcntl.flock(lock, fcntl.LOCK_EX)
        quota = read_size_limit(path)
        if quota is None or not quota.limit:
            yield
            return
        raised = max(quota.limit, quota.used) + HEADROOM
        _set_limit(path, raised)
        try:
            yield
        finally:
            current = read_size_limit(path)
            if current and current.limit == raised:  # Otherwise a plan has changed it.
                _set_limit(path, quota.limit)


def _set_limit(path: Path, size: int) -> None:
    run_command("btrfs", "qgroup", "limit", str(size), f"0/{subvolume_id(path)}", path)
