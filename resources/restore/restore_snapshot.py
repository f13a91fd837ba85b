"""Read and copy the files of a mounted snapshot."""

import fcntl
import os
import stat
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress

from restore_files import Entry, components, copy_metadata, descriptor_path, find_entry
from restore_mounts import Mount

CHUNK_BYTES = 128 * 1024
FICLONE = 0x40049409


class SnapshotSource:
    def __init__(self, mount: Mount) -> None:
        self.mount = mount

    def limitations(self) -> list[str]:
        return ["other-subvolumes"] if self.mount.held and self.mount.held.lacks_subvolumes else []

    def entries(self, paths: Sequence[str], *, recursive: bool) -> Iterator[Entry]:
        """Yield those of the paths that exist, and their contents. A folder precedes its contents."""
        for path in paths:
            entry = find_entry(self.mount.top, path)
            if entry is None or not entry.is_restorable or (self.mount.held and self.mount.held.is_placeholder(entry)):
                continue
            yield entry
            pending = [path] if entry.kind == "folder" else []
            while pending:
                children = self.mount.read_whole_directory(pending.pop())
                yield from children
                if recursive:
                    pending += [child.path for child in children if child.kind == "folder"]

    def extract(self, paths: Sequence[str], entries: list[Entry], target: str, report: Callable[[int], None]) -> str:
        """Copy the entries and the folders above them. Return where the top of the volume is within `target`."""
        folders = {entry.path for entry in entries if entry.kind == "folder"}
        for names in map(components, paths):
            folders.update("/".join(names[:depth]) for depth in range(len(names)))
        for path in sorted(folders - {""}):
            os.mkdir(f"{target}/{path}", 0o700)
        copier = FileCopier(report)
        for entry in entries:
            if entry.kind != "folder":
                copier.copy(descriptor_path(self.mount.top, entry.path), f"{target}/{entry.path}")
        for path in sorted(folders, reverse=True):  # Last, so that no file inherits a default ACL
            source = descriptor_path(self.mount.top, path)
            copy_metadata(source, f"{target}/{path}", os.stat(source))
        return ""


class FileCopier:
    """Copies anything but folders, and keeps hard links and holes. `report` gets the bytes copied so far."""

    def __init__(self, report: Callable[[int], None]) -> None:
        self._report = report
        self._copied_bytes = 0
        self._copies_by_inode: dict[tuple[int, int], str] = {}

    def copy(self, source: str, target: str) -> None:
        status = os.lstat(source)
        inode = (status.st_dev, status.st_ino)
        if inode in self._copies_by_inode:
            os.link(self._copies_by_inode[inode], target, follow_symlinks=False)
            return
        if status.st_nlink > 1:
            self._copies_by_inode[inode] = target
        if stat.S_ISLNK(status.st_mode):
            os.symlink(os.readlink(source), target)
            os.lchown(target, status.st_uid, status.st_gid)
            os.utime(target, ns=(status.st_atime_ns, status.st_mtime_ns), follow_symlinks=False)
            return
        if stat.S_ISREG(status.st_mode):
            self._copy_content(source, target, is_sparse=status.st_blocks * 512 < status.st_size)
        else:
            os.mknod(target, status.st_mode, status.st_rdev)
        copy_metadata(source, target, status)

    def _copy_content(self, source: str, target: str, *, is_sparse: bool) -> None:
        """Holes are found by reading, because not every type of volume supports SEEK_HOLE."""
        with open(source, "rb") as reader, open(target, "xb") as writer:
            with suppress(OSError):  # Within one btrfs, both files can share their data.
                fcntl.ioctl(writer, FICLONE, reader.fileno())
                self._copied_bytes += reader.seek(0, os.SEEK_END)
                self._report(self._copied_bytes)
                return
            while chunk := reader.read(CHUNK_BYTES):
                if is_sparse and chunk == bytes(len(chunk)):
                    writer.seek(len(chunk), os.SEEK_CUR)
                else:
                    writer.write(chunk)
                self._copied_bytes += len(chunk)
                self._report(self._copied_bytes)
            if is_sparse:
                writer.truncate()
