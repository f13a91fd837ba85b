"""Create a user's recycle bin when the user connects to a share. Written by NAS Cluster GUI.

Samba deletes a file for good if it cannot create the bin, as on a full share. It runs this as `root preexec`.
Arguments: the share's directory, the user's name in the name of the bin, and the Unix user.
"""

from __future__ import annotations

import errno
import os
import pwd
import sys
import syslog
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path, PurePosixPath

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node.isolation import enter_private_namespace
from nascluster_node.mounts import GLUSTERFS, mount_containing, read_mounts
from nascluster_node.volume_mount import MountFailed, run_client

BIN_PREFIX = ".recycle-"
ANCHOR = ".nascluster-keep"  # Root's directory with another one in it, so that a user cannot remove the bin itself
WORK_DIRECTORY = Path("/run/nascluster-recycle")
# Neither quotas nor a brick's reserve apply to a client with a negative ID. This one is GF_CLIENT_PID_NO_ROOT_SQUASH.
UNLIMITED_CLIENT = "--client-pid=-4"


@contextmanager
def open_path(path: str) -> Iterator[int]:
    """Open a directory without following any link, since clients may own parts of its path."""
    with ExitStack() as stack:
        directory = None
        for part in PurePosixPath(path).parts:
            directory = os.open(part, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=directory)
            stack.callback(os.close, directory)
        assert directory is not None
        yield directory


def make_directory(parent: str, name: str) -> None:
    with open_path(parent) as directory, suppress(FileExistsError):
        os.mkdir(name, 0o700, dir_fd=directory)


def create_bin(share: str, name: str, user: pwd.struct_passwd) -> None:
    """The anchor comes last, so that the next connection completes an interrupted run."""
    path = f"{share}/{name}"
    make_directory(share, name)
    with open_path(path) as directory:
        # A client may have moved another directory here, which must not become the user's.
        if os.fstat(directory).st_uid == 0 and not os.listdir(directory):
            os.fchown(directory, user.pw_uid, user.pw_gid)
    make_directory(path, ANCHOR)
    make_directory(f"{path}/{ANCHOR}", ANCHOR)


def create_bin_beyond_limits(share: str, name: str, user: pwd.struct_passwd) -> None:
    mount = mount_containing(share, read_mounts())
    if mount is None or mount.file_system != GLUSTERFS:
        raise MountFailed("the share is full, and not on a GlusterFS volume")
    volume, _separator, subdirectory = mount.source.rpartition(":")[2].lstrip("/").partition("/")
    options = [f"--volfile-id=/{volume}", "--volfile-server=/run/glusterd.socket", "--volfile-server-transport=unix"]
    enter_private_namespace(WORK_DIRECTORY)
    top = WORK_DIRECTORY / "volume"
    with run_client([*options, "--acl", UNLIMITED_CLIENT], top, WORK_DIRECTORY / "log"):
        create_bin(str(top / subdirectory / mount.root.lstrip("/") / os.path.relpath(share, mount.path)), name, user)


def prepare_bin(share: str, bin_user: str, unix_user: str) -> None:
    name = BIN_PREFIX + bin_user
    if "/" in name or os.path.lexists(f"{share}/{name}/{ANCHOR}/{ANCHOR}"):
        return
    user = pwd.getpwnam(unix_user)
    share = resolve_mount_point(share)
    try:
        create_bin(share, name, user)
    except OSError as error:
        if error.errno not in (errno.EDQUOT, errno.ENOSPC):
            raise
        create_bin_beyond_limits(share, name, user)


def resolve_mount_point(path: str) -> str:
    """Follow the links that lead to the volume, which only the administrator can have made."""
    for parent in reversed((PurePosixPath(path), *PurePosixPath(path).parents)):
        resolved = os.path.realpath(parent)
        mount = mount_containing(resolved, read_mounts())
        if mount is not None and mount.file_system == GLUSTERFS:
            return str(resolved / PurePosixPath(path).relative_to(parent))
    return path


if __name__ == "__main__":
    try:
        prepare_bin(*sys.argv[1:])
    except (OSError, KeyError, MountFailed) as failure:
        syslog.openlog("nascluster-recycle")
        syslog.syslog(syslog.LOG_ERR, f"No recycle bin for {sys.argv[3]!a} in {sys.argv[1]!a}: {failure!a}")
        sys.exit(1)
