"""Make GlusterFS heal the entries that a repair has prepared."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from nascluster_backup.isolation import child_process, detach_mount, enter_private_namespace, last_output

from nascluster_verify.model import VerifyError
from nascluster_verify.volumes import BrickSet, read_set_volfile

_RUN_DIRECTORY = Path("/run/nascluster-verify")
_MOUNT_SECONDS = 120
# The client must heal nothing but names, because it would choose the source itself.
# While it has a quorum to keep, it does not create a name that only an arbiter lacks.
_CLIENT_OPTIONS = ("data-self-heal=off", "metadata-self-heal=off", "entry-self-heal=off", "quorum-type=none")


def look_up(brick_set: BrickSet, paths: list[str]) -> None:
    """Look the paths up with a new client, which creates the names that a brick lacks."""
    with _mount_set(brick_set) as mount_point:
        for path in paths:
            with suppress(OSError):  # The comparison afterwards decides.
                os.lstat(f"{mount_point}{path}")


@contextmanager
def _mount_set(brick_set: BrickSet) -> Iterator[Path]:
    """Mount only this set, so that shards are visible and the other sets stay untouched."""
    enter_private_namespace(_RUN_DIRECTORY)
    mount_point = _RUN_DIRECTORY / "mount"
    mount_point.mkdir(exist_ok=True)
    volfile = _RUN_DIRECTORY / "set.vol"
    volfile.write_text(read_set_volfile(brick_set), "utf-8")
    log_file = _RUN_DIRECTORY / "log"
    argv = ["glusterfs", "--no-daemon", f"--volfile={volfile}", f"--volfile-id=/{brick_set.volume}"]
    argv += [f"--xlator-option={brick_set.translator}.{option}" for option in _CLIENT_OPTIONS]
    argv += [f"--log-file={log_file}", "--log-level=ERROR", str(mount_point)]
    with ExitStack() as stack:
        log = stack.enter_context(log_file.open("a+b"))
        stack.callback(detach_mount, mount_point)
        client = stack.enter_context(child_process(argv, stdout=subprocess.DEVNULL, stderr=log, stop=signal.SIGKILL))
        deadline = time.monotonic() + _MOUNT_SECONDS
        while f" {mount_point} ".encode() not in Path("/proc/self/mounts").read_bytes():
            if client.poll() is not None or time.monotonic() > deadline:
                raise VerifyError(f"Cannot mount {brick_set.volume}: {last_output(log)}")
            time.sleep(0.02)
        yield mount_point


def start_heal(brick_set: BrickSet) -> None:
    """Wake the self-heal daemons. If that fails, they find the entries at their next crawl."""
    argv = ["gluster", "--mode=script", "--timeout=30", "volume", "heal", brick_set.volume]
    subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=False)
