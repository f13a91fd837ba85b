"""Run the nodes' verification on plain folders that stand in for bricks. Nothing heals them."""

import hashlib
import json
import os
import socket
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import patch
from urllib.parse import quote

from nasclustergui.core.resources import bundled_path

with (
    patch.object(sys, "path", [str(bundled_path("verify")), str(bundled_path("node")), *sys.path]),
    patch.object(sys, "dont_write_bytecode", True),
):
    from nascluster_node.glusterd import StoredBrick, StoredVolume
    from nascluster_verify import (
        after_heal,
        agent,
        channel,
        directories,
        heal,
        heal_index,
        hidden_directories,
        main,
        model,
        quota_daemon,
        quota_restart,
        read_ahead,
        recheck,
        records,
        refill,
        repair,
        replaced,
        replicas,
        restore,
        scan,
        schedule,
        throttle,
        verdict,
        volumes,
    )

__all__ = [
    "StoredBrick",
    "StoredVolume",
    "after_heal",
    "channel",
    "directories",
    "heal",
    "heal_index",
    "hidden_directories",
    "main",
    "model",
    "quota_daemon",
    "quota_restart",
    "read_ahead",
    "recheck",
    "records",
    "refill",
    "repair",
    "replaced",
    "restore",
    "scan",
    "schedule",
    "throttle",
    "verdict",
]
VOLUME_ID = "ab" * 16


def brick_set_of(paths: list[str], **settings: str) -> Any:
    bricks = tuple(
        StoredBrick("data", f"peer{n}", f"node{n + 1}", path, real_path=path, position=n, client=f"data-client-{n}")
        for n, path in enumerate(paths)
    )
    return volumes.BrickSet("data", 0, bricks, {"volume-id": VOLUME_ID, **settings})


def assign_gfid(brick: str, name: str) -> None:
    os.setxattr(brick + name, "trusted.gfid", hashlib.sha256(os.fsencode(name)).digest()[:16], follow_symlinks=False)


class FolderReplicas:
    """Three folders, each served by the real agent in a thread. Needs root, for the trusted attributes."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.bricks = [str(folder / f"brick{n}") for n in range(3)]
        self.brick_set = brick_set_of(self.bricks)
        self._threads: list[threading.Thread] = []
        for brick in self.bricks:
            os.makedirs(f"{brick}/.glusterfs/indices/xattrop", exist_ok=True)
            os.setxattr(brick, "trusted.glusterfs.volume-id", bytes.fromhex(VOLUME_ID))

    @contextmanager
    def locked(self) -> Iterator[Any]:
        with patch.object(records, "STATE_DIRECTORY", self.folder):
            try:
                with replicas.lock_replicas(self.brick_set, self._connect) as locked:
                    yield locked
            finally:
                for thread in self._threads:
                    thread.join()

    def verify(self, content: str | None = "all") -> Any:
        """Run a new scan or, with None, only what is due. Return the report."""
        with self.locked() as locked:
            if content:
                scan.request_scan(locked, content, 0)
            scan.run_due_scans(locked)
            return locked.report

    def mark(self, position: int, seconds_ago: float = 120) -> Path:
        """Mark a brick, which may have lost the writes of the last seconds."""
        file = self.folder / "suspect-bricks" / f"{quote(self.bricks[position], safe='')}.json"
        file.parent.mkdir(exist_ok=True)
        file.write_text(json.dumps({"since": time.time() - seconds_ago, "marked": time.time()}))
        return file

    def start_agent(self, connection: socket.socket, position: int) -> None:
        self._threads.append(threading.Thread(target=self.serve, args=(connection, position), daemon=True))
        self._threads[-1].start()

    def serve(self, connection: socket.socket, position: int) -> None:
        with closing(channel.Channel(connection, "peer")) as peer:
            try:
                agent.serve(peer, self.brick_set, position)
            except model.VerifyError as error:
                peer.receive()
                peer.send_error(error)

    def _connect(self, _brick_set: object, position: int) -> Any:
        near, far = socket.socketpair()
        self.start_agent(far, position)
        return channel.Channel(near, self.bricks[position])
