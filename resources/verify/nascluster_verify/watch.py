"""Start the comparison of a set as soon as a heal has ended on one of this node's bricks.

The same service looks after the quota daemon, and reports directories that a client cannot open.
"""

from __future__ import annotations

import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import dataclass

from nascluster_node.glusterd import StoredVolume, own_bricks, read_volumes

from nascluster_verify.heal_index import HealIndex
from nascluster_verify.hidden_directories import HiddenDirectoryWatch
from nascluster_verify.quota_daemon import prefer_own_bricks
from nascluster_verify.quota_restart import QuotaSocketWatch

_POLL_SECONDS = 2
_MAX_RETRY_SECONDS = 60
_PATIENT_ATTEMPTS = 6  # A node that has just started may not answer yet, which is no error.


@dataclass
class Attempts:
    """Those for one state of a set's heal indexes."""

    stamps: list[str]
    count: int = 0
    next_at: float = 0.0


class HealWatch:
    def __init__(self) -> None:
        self._attempts: dict[str, Attempts] = {}  # By the name of the set, like the next
        self._running: dict[str, subprocess.Popen[bytes]] = {}

    def run(self) -> None:
        hidden_directories = HiddenDirectoryWatch()
        quota_socket = QuotaSocketWatch()
        while True:
            self.advance()
            with suppress(OSError):
                hidden_directories.advance(read_volumes())
            with suppress(OSError):
                quota_socket.advance()
            with suppress(OSError):
                prefer_own_bricks(_own_replicated_volumes())
            time.sleep(_POLL_SECONDS)

    def advance(self) -> None:
        self._running = {name: process for name, process in self._running.items() if process.poll() is None}
        for volume in _own_replicated_volumes():
            local = own_bricks(volume)
            for number, bricks in enumerate(volume.brick_sets):
                with suppress(OSError):  # A disk is missing or has failed, so there is nothing to compare.
                    indexes = [HealIndex(brick).read_and_note() for brick in bricks if brick in local]
                    if any(not index.is_covered and (index.is_settled or index.is_dozing) for index in indexes):
                        stamps = [index.stamp for index in indexes]
                        is_healed = all(index.is_empty for index in indexes)
                        self._start_if_due(f"{volume.name}:{number}", stamps, is_healed=is_healed)

    def _start_if_due(self, set_name: str, stamps: list[str], *, is_healed: bool) -> None:
        attempts = self._attempts.get(set_name)
        if attempts is None or attempts.stamps != stamps:
            attempts = Attempts(stamps)
            self._attempts[set_name] = attempts
        if set_name in self._running or time.monotonic() < attempts.next_at:
            return
        attempts.count += 1
        attempts.next_at = time.monotonic() + min(2 ** min(attempts.count, 10), _MAX_RETRY_SECONDS)
        options = ["--record-error"] if is_healed and attempts.count > _PATIENT_ATTEMPTS else []
        argv = [sys.executable, "-ISBXutf8", sys.argv[0], "compare", set_name, *options]
        self._running[set_name] = subprocess.Popen(argv, stdin=subprocess.DEVNULL)


def _own_replicated_volumes() -> list[StoredVolume]:
    return [
        volume
        for volume in read_volumes()
        if volume.is_started and int(volume.settings.get("replica_count", 1)) > 1 and own_bricks(volume)
    ]
