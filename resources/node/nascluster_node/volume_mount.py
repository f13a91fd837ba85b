"""Mount a volume or its snapshot, and notice if files are hidden."""

from __future__ import annotations

import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from nascluster_node.client_graph import find_fault, read_graph
from nascluster_node.commands import SEARCH_PATH
from nascluster_node.isolation import child_process, detach_mount, last_output
from nascluster_node.mounts import mount_at

_MOUNT_SECONDS = 120


class MountFailed(Exception):
    """The client did not start."""


class IncompleteMount(Exception):
    """The mount hides files, or may have hidden some."""


class UnreadableMount(IncompleteMount):
    """Not even the top directory can be read."""


class VolumeMount:
    """A mount that was complete when this object was created. `graph` is from the last check."""

    def __init__(self, directory: Path, log: Path) -> None:
        self.directory = directory
        self._log = log
        self.require_complete()

    def require_complete(self) -> None:
        """Raise IncompleteMount unless enough bricks are connected now."""
        try:
            self.directory.stat()  # waits until the client has tried all bricks
            self._log_offset = self._log.stat().st_size
            self.graph = read_graph(self.directory)
        except OSError as error:
            with self._log.open("rb") as log:
                raise UnreadableMount(f"{last_output(log)}\n{error}") from error
        if not self.graph.is_complete:
            raise IncompleteMount("Not connected: " + ", ".join(sorted(self.graph.disconnected)))

    def require_uninterrupted(self) -> None:
        """Raise IncompleteMount also if a listing may have been cut short since the last check."""
        bricks = self.graph.connected
        log_offset = self._log_offset
        self.require_complete()
        if lost := bricks - self.graph.connected:
            raise IncompleteMount("No longer connected: " + ", ".join(sorted(lost)))
        with self._log.open(encoding="utf-8", errors="replace") as log:
            log.seek(log_offset)
            if fault := find_fault(log, bricks):
                raise IncompleteMount(fault)


@contextmanager
def mount_volume(
    volume: str,
    snapshot: str | None,
    *,
    directory: Path,
    log: Path,
    snapshot_start_seconds: float,
    wait_for_all_bricks: bool = False,
    writable: bool = False,
) -> Iterator[VolumeMount]:
    """Yield a complete mount. The bricks of a snapshot that was just activated get some time to start."""
    options = [f"--volfile-id=/snaps/{snapshot}/{volume}" if snapshot else f"--volfile-id=/{volume}"]
    options += ["--volfile-server=/run/glusterd.socket", "--volfile-server-transport=unix", "--acl"]
    # INFO logs disconnections, but also every rename.
    options += ["--log-level=ERROR"] if writable else ["--log-level=INFO", "--read-only"]
    deadline = time.monotonic() + (snapshot_start_seconds if snapshot else 0)
    while True:
        with run_client(options, directory, log):
            is_last_attempt = time.monotonic() >= deadline
            try:
                mount = VolumeMount(directory, log)
            except IncompleteMount:
                if is_last_attempt:
                    raise
            else:
                if is_last_attempt or not (wait_for_all_bricks and mount.graph.disconnected):
                    yield mount
                    return
        time.sleep(1)


@contextmanager
def run_client(options: list[str], directory: Path, log: Path) -> Iterator[None]:
    """Keep a GlusterFS client mounted at `directory` during the block. Raises MountFailed."""
    directory.mkdir(parents=True, exist_ok=True)
    log.write_bytes(b"")
    argv = ["glusterfs", "--no-daemon", f"--log-file={log}", *options, str(directory)]
    with ExitStack() as stack:
        errors = stack.enter_context(log.open("a+b"))
        stack.callback(detach_mount, directory)
        client = stack.enter_context(
            child_process(
                argv, stdout=subprocess.DEVNULL, stderr=errors, stop=signal.SIGKILL, env={"PATH": SEARCH_PATH}
            )
        )
        deadline = time.monotonic() + _MOUNT_SECONDS
        while mount_at(directory) is None:
            if client.poll() is not None or time.monotonic() > deadline:
                raise MountFailed(last_output(errors))
            time.sleep(0.02)
        yield
