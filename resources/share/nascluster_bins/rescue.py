"""Move a file to the bin where Samba has failed to. The functions raise OSError, and the file then stays in place."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress

from nascluster_bins.folders import NAME_MAX, open_path, provide_bin, provide_folder, unused_name
from nascluster_bins.limits import extra_headroom, run_beyond_limits
from nascluster_bins.model import DeletedFile, Identity, UserBin
from nascluster_bins.streams import put_back_streams

_PATH_MAX = 4095  # bytes


def prepare_folder(user_bin: UserBin, folders: Sequence[str] = ()) -> str:
    """Provide the bin and these nested folders in it, and return the last one's path within the share."""

    def prepare(share: str) -> str:
        names = [user_bin.name]
        with ExitStack() as stack:
            directory = stack.enter_context(open_path(share))
            provide_bin(directory, user_bin.name, user_bin.owner)
            for folder in folders:
                directory = stack.enter_context(open_path(names[-1], directory))
                with _acting_as(user_bin.owner):
                    names.append(provide_folder(directory, folder, user_bin.owner))
        return "/".join(names)

    return run_beyond_limits(user_bin.share, prepare)


def move_to_bin(user_bin: UserBin, deleted: DeletedFile) -> None:
    """If the file's folders cannot be had, it goes to the top of the bin."""
    if deleted.streams:
        with suppress(OSError), extra_headroom(user_bin.share):  # They are no reason to keep a volume full.
            put_back_streams(f"{deleted.directory}/{deleted.name}", deleted.streams)
    longest_path = len(os.fsencode(os.path.join(user_bin.share, user_bin.name, *deleted.folders))) + NAME_MAX
    with open_path(user_bin.share) as top:  # Before any private mount, since a rename must stay within smbd's.
        if deleted.folders and longest_path < _PATH_MAX:
            with suppress(OSError):
                _move(top, user_bin, deleted, deleted.folders)
                return
        _move(top, user_bin, deleted, folders=())


def _move(top: int, user_bin: UserBin, deleted: DeletedFile, folders: Sequence[str]) -> None:
    """The rename needs the same rights in the file's folder as the unlink that it replaces."""
    with ExitStack() as stack:
        target = stack.enter_context(open_path(prepare_folder(user_bin, folders), top))
        source = os.open(deleted.directory, os.O_RDONLY | os.O_DIRECTORY)
        stack.callback(os.close, source)
        name = unused_name(target, deleted.name)
        with extra_headroom(user_bin.share), _acting_as(deleted.deleted_by):
            os.rename(deleted.name, name, src_dir_fd=source, dst_dir_fd=target)
        os.fsync(target)
        os.fsync(source)


@contextmanager
def _acting_as(identity: Identity) -> Iterator[None]:
    groups = os.getgroups()
    os.setgroups(identity.groups)
    os.setegid(identity.gid)
    os.seteuid(identity.uid)
    try:
        yield
    finally:
        os.seteuid(os.getuid())
        os.setegid(os.getgid())
        os.setgroups(groups)
