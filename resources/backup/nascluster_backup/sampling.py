"""Choose a file of each folder that may be a share, so that a drill proves every share and not only the large ones."""

from __future__ import annotations

import random
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from nascluster_backup import system
from nascluster_backup.errors import BackupError

_UPPER_FOLDERS = 100
_UPPER_LEVELS = 3
_SMALL_FILE_BYTES = 1 << 20
_PATH_SETTING = re.compile(r'^\s*(?:vol)?path\s*=\s*"?([^"\n]*?)"?;?\s*$', re.IGNORECASE | re.MULTILINE)


class SampleFile(NamedTuple):
    size: int
    path: str


class FolderSample:
    """A file of each served folder and of each of the uppermost ones, since the node may not know all shares."""

    def __init__(self, served_paths: Iterable[str]) -> None:
        self._served = {ending for path in served_paths for ending in _endings(path)}
        self._best: dict[str, tuple[tuple[bool, int, float], SampleFile]] = {}

    def offer(self, file: SampleFile) -> None:
        """Prefer any small file that is not empty, and then the smallest."""
        rank = (not file.size, max(file.size, _SMALL_FILE_BYTES), random.random())
        names = file.path.split("/")  # "", "volumes", the volume, the folders, and the file
        for end in range(3, len(names)):
            folder = "/".join(names[:end])
            is_wanted = end - 3 <= _UPPER_LEVELS or self.is_served(folder)
            if is_wanted and (folder not in self._best or rank < self._best[folder][0]):
                self._best[folder] = rank, file

    def is_served(self, folder: str) -> bool:
        return "/".join(folder.split("/")[3:]) in self._served

    def files_by_folder(self) -> dict[str, SampleFile]:
        """The served folders come first."""
        folders = sorted(self._best, key=lambda folder: (folder.count("/"), folder))
        chosen = (*filter(self.is_served, folders), *folders[:_UPPER_FOLDERS])
        return {folder: self._best[folder][1] for folder in chosen}


def _endings(path: str) -> Iterator[str]:
    """Yield what the path may be within its volume, wherever that is mounted. Samba's variables end it."""
    names = list(takewhile(lambda name: "%" not in name, filter(None, path.split("/"))))
    return ("/".join(names[start:]) for start in range(len(names)))


def read_served_paths() -> list[str]:
    """Return the paths in this node's settings of Samba and Ganesha."""
    texts = []
    with suppress(BackupError):
        texts.append(system.run_program("net", "conf", "list", timeout=20))
    for file in (Path("/etc/samba/smb.conf"), *Path("/etc/ganesha").glob("*.conf")):
        with suppress(OSError):
            texts.append(file.read_text("utf-8", "replace"))
    return _PATH_SETTING.findall("\n".join(texts))
