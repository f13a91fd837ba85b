"""Give a deleted file its streams back. smbd removes them before any module sees that the file is deleted."""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress

STREAM_PREFIX = "user.DosStream"  # Of the extended attributes in which `streams_xattr` stores them


class RemovedStreams:
    """The streams that a thread has last removed, all from one file. The methods raise OSError."""

    def __init__(self) -> None:
        self._file: os.stat_result | None = None
        self._values: dict[str, bytes] = {}

    def remember(self, path: str, attribute: str) -> None:
        file = os.stat(path)
        if self._file is None or not os.path.samestat(file, self._file):
            self._file = file
            self._values = {}
        self._values[attribute] = os.getxattr(path, attribute)

    def of_file(self, path: str) -> dict[str, bytes]:
        return self._values if self._file and os.path.samestat(os.lstat(path), self._file) else {}


def put_back_streams(path: str, streams: Mapping[str, bytes]) -> None:
    """Raises OSError."""
    for attribute, value in streams.items():
        with suppress(FileExistsError):
            os.setxattr(path, attribute, value, os.XATTR_CREATE, follow_symlinks=False)
