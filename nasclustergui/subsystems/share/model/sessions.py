"""SMB sessions and their open files."""

import posixpath
from dataclasses import dataclass

from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.share.model.shares import SmbShare


@stored_as(lock_count="locks")
@dataclass(frozen=True)
class OpenFile:
    """One handle of a file. `oplock` is the oplock or lease, and `lock_count` counts byte-range locks."""

    id: str
    name: str
    share_path: str
    is_writing: bool = False
    is_exclusive: bool = False
    oplock: str = ""
    lock_count: int = 0
    opened_at: float | None = None
    denies_writing: bool = False

    def is_in(self, share: SmbShare) -> bool:
        if share.has_user_directories:
            return posixpath.dirname(self.share_path) == share.path
        return self.share_path.rstrip("/") == share.path.rstrip("/")


@stored_as(pid="process")
@dataclass(frozen=True)
class SmbSession:
    """A logged-in client. `pid` is the ID of the smbd process on `node` that serves its connection."""

    id: str
    node: str
    pid: int
    user: str
    client: str
    protocol: str = ""
    is_encrypted: bool = False
    connected_at: float | None = None
    shares: tuple[str, ...] = ()
    files: tuple[OpenFile, ...] = ()
