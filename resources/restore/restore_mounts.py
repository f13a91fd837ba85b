"""Mount volumes and snapshots where no other process sees them. Nothing outlives this program."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.failover import is_failover_volume
from nascluster_node.isolation import enter_private_namespace
from nascluster_node.volume_mount import IncompleteMount, MountFailed, UnreadableMount, VolumeMount, mount_volume
from restore_failover import HeldVolume, held_volume
from restore_files import DIRECTORY_FLAGS, Entry, Failure, read_directory

RUN_DIRECTORY = "/run/nascluster-restore"
MOUNTS_DIRECTORY = Path(RUN_DIRECTORY, "mounts")
SNAPSHOT_START_SECONDS = 5
LISTING_ATTEMPTS = 3


class Mount(NamedTuple):
    """A mounted volume or snapshot. `top` is the descriptor of its top directory."""

    top: int
    name: str
    client: VolumeMount | HeldVolume

    def read_whole_directory(self, path: str) -> list[Entry]:
        """List a directory of a snapshot. Repeat that if a replica is lost meanwhile, which silently ends a listing."""
        if isinstance(self.client, HeldVolume):
            return self.client.read_whole_directory(path)
        for _attempt in range(LISTING_ATTEMPTS):
            entries = read_directory(self.top, path, may_change=False)
            with suppress(IncompleteMount):
                self.client.require_uninterrupted()
                return entries
            self.require_complete()
        raise Failure("bricks-offline", self.name)

    @property
    def held(self) -> HeldVolume | None:
        return self.client if isinstance(self.client, HeldVolume) else None

    def require_complete(self) -> None:
        try:
            self.client.require_complete()
        except IncompleteMount as error:
            raise Failure("bricks-offline", self.name, str(error)) from error


@contextmanager
def mounted(volume: str, snapshot: str = "", *, writable: bool = False) -> Iterator[Mount]:
    name = snapshot or volume
    if is_failover_volume(volume):
        with held_volume(volume, snapshot, MOUNTS_DIRECTORY, writable=writable) as held:
            yield Mount(held.top, name, held)
        return
    enter_private_namespace(MOUNTS_DIRECTORY)
    directory = Path(tempfile.mkdtemp(dir=MOUNTS_DIRECTORY))
    mounting = mount_volume(
        volume,
        snapshot,
        directory=directory,
        log=directory.with_suffix(".log"),
        snapshot_start_seconds=SNAPSHOT_START_SECONDS,
        writable=writable,
    )
    with ExitStack() as stack:
        try:
            client = stack.enter_context(mounting)
        except (MountFailed, UnreadableMount) as error:
            raise Failure("mount-failed", name, str(error)) from error
        except IncompleteMount as error:
            raise Failure("bricks-offline", name, str(error)) from error
        top = os.open(directory, DIRECTORY_FLAGS)
        stack.callback(os.close, top)
        yield Mount(top, name, client)
