"""The mount of a failover volume, which forgets the last moments when its node is cut off."""

from __future__ import annotations

import ctypes
import os

from nascluster_node import failover

from nascluster_import.model import Cause, RunFailed

_LIBC = ctypes.CDLL(None, use_errno=True)


class FailoverMount:
    """`fd` is a folder on it. While that is open, the volume's agent ends this process when the volume moves."""

    def __init__(self, volume: str, fd: int) -> None:
        self._volume = volume
        self._fd = fd
        self.require_complete()

    def require_complete(self) -> None:
        require_held(self._volume)

    def sync(self) -> None:
        """Wait until all changes would survive a failover."""
        if _LIBC.syncfs(self._fd):
            raise RunFailed(Cause.SHARE_UNAVAILABLE, os.strerror(ctypes.get_errno()))
        self.require_complete()  # A file system that has turned read-only reports no error.


def require_held(volume: str) -> None:
    if not failover.is_held(volume):
        raise RunFailed(Cause.VOLUME_MOVED, volume)
