"""Read the snapshot of one node, either once or by following its changes."""

import math
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.subsystems.drbd.model import DrbdNode
from nasclustergui.subsystems.drbd.parse import NodeSnapshot, parse_snapshot

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.node import SshNode

MAX_SILENCE = 15.0  # Seconds. The script on the node reports at least every 10 seconds.
RESTART_DELAY = 15.0  # Seconds between two starts of that script
READ_TIMEOUT = 60.0
POLL_TIMEOUT = 15.0  # Shorter than the window's limit for a reading, so that a hung node does not hide its peers
_HEARTBEAT = b"@alive\n"
_END = b"\n@end\n"


def snapshot_command(timeout: float) -> Command:
    """Return the command that prints one snapshot. It is not recorded, because its output has the shared secrets."""
    script = Script(load_compact_script("drbd", "snapshot.pl") + "print_snapshot();", name="drbd/snapshot")
    return Command(("perl", "-e", script), timeout=timeout, include_in_recording=False, read_only=True)


def watch_command() -> Command:
    return Command(
        ("perl", "-e", load_compact_script("drbd", "snapshot.pl", "watch.pl")), timeout=None, include_in_recording=False
    )


def read_snapshot(node: SshNode, job: Job, timeout: float = READ_TIMEOUT) -> NodeSnapshot:
    return parse_snapshot(node.name, node.run(snapshot_command(timeout), job))


class NodeWatcher:
    """Keeps the latest snapshot of a node. `on_change` is called from a background thread."""

    def __init__(self, node: SshNode, on_change: Callable[[], None]) -> None:
        self._node = node
        self._on_change = on_change
        self._lock = threading.Lock()
        self._job = Job("drbd events", unlisted=True)
        self._snapshot = NodeSnapshot(DrbdNode(node.name, addresses=(node.host,)))
        self._buffer = b""
        self._is_following = False
        self._is_expired = False
        self._started_at = -math.inf
        self._last_output_at = -math.inf

    def read_cached(self, job: Job) -> NodeSnapshot:
        """Return the snapshot that the node last sent. If it has fallen silent, ask it, and follow it from then on."""
        if not self._is_expired and time.monotonic() - self._last_output_at < MAX_SILENCE:
            return self._snapshot
        self._start_following()
        snapshot = self.read_fresh(job, POLL_TIMEOUT)
        self._is_expired = False
        return snapshot

    def _start_following(self) -> None:
        with self._lock:
            if not self._is_following and time.monotonic() - self._started_at >= RESTART_DELAY:
                self._is_following = True
                self._started_at = time.monotonic()
                threading.Thread(target=self._follow, name=f"drbd {self._node.name}", daemon=True).start()

    def read_fresh(self, job: Job, timeout: float = READ_TIMEOUT) -> NodeSnapshot:
        previous = self._snapshot
        snapshot = read_snapshot(self._node, job, timeout)
        with self._lock:
            if self._snapshot is previous:  # Otherwise the node has sent one that may be newer.
                self._snapshot = snapshot
        return snapshot

    def snapshot_with_error(self, error: NasError) -> NodeSnapshot:
        """Return what stays known about a node that cannot be read: its names, resources and cluster managers."""
        return NodeSnapshot(
            replace(self._snapshot.node, error=error.message_with_hint),
            resources_by_manager=self._snapshot.resources_by_manager,
        )

    def expire(self) -> None:
        self._is_expired = True

    def close(self) -> None:
        self._job.cancel()

    def _follow(self) -> None:
        try:
            with suppress(NasError, Cancelled):  # The next reading asks the node directly and reports the error.
                self._node.stream(watch_command(), self, self._job)
        finally:
            self._buffer = b""
            self._last_output_at = -math.inf
            self._is_following = False
        if not self._job.cancelled:
            self._on_change()

    def received(self, data: bytes) -> None:
        """Handle output of the script; see `StreamHandler`."""
        *outputs, self._buffer = (self._buffer + data).replace(_HEARTBEAT, b"").split(_END)
        previous = self._snapshot
        if outputs:
            text = (outputs[-1] + _END).decode("utf-8", "surrogateescape")
            snapshot = parse_snapshot(self._node.name, Result(0, text))
            with self._lock:
                self._snapshot = snapshot
        if data:
            self._last_output_at = time.monotonic()
        if self._snapshot != previous:
            self._on_change()

    def to_send(self) -> bytes:
        return b""
