"""Ganesha's list of the clients that may reclaim their locks. It lies on the volume, and so moves with it."""

from __future__ import annotations

import shutil
from pathlib import Path

from nascluster_node.names import CLUSTER_LOCK

from nascluster_volume.status import log


class ClientList:
    """Ganesha's start strips the list of the marks that a reclaim needs. A copy lets clients survive a second move."""

    def __init__(self, mount_point: Path) -> None:
        self._root = mount_point / CLUSTER_LOCK / "nfs"
        self._current = self._root / "v4recov"
        self._copy = self._root / "before-grace"

    def prepare_start(self) -> None:
        try:
            self._root.parent.mkdir(mode=0o700, exist_ok=True)
            for directory in (self._current, self._copy):
                directory.mkdir(parents=True, exist_ok=True)
            shutil.copytree(self._current, self._copy, dirs_exist_ok=True)
            shutil.copytree(self._copy, self._current, dirs_exist_ok=True)
        except OSError as error:  # A full volume is served all the same.
            log(f"the list of NFS clients cannot be saved: {error}")

    def end_grace(self) -> None:
        """Forget the clients that have not returned. Others can now get their locks."""
        shutil.rmtree(self._copy, ignore_errors=True)
