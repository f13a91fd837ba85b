"""Make GlusterFS heal the entries that a repair has prepared."""

from __future__ import annotations

import os
import subprocess
from contextlib import suppress
from pathlib import Path

from nascluster_backup.isolation import enter_private_namespace
from nascluster_backup.volume_mount import MountFailed, run_client

from nascluster_verify.model import VerifyError
from nascluster_verify.volumes import BrickSet

_RUN_DIRECTORY = Path("/run/nascluster-verify")


def look_up(brick_set: BrickSet, paths: list[str]) -> None:
    """Look the paths up with a new client, which creates the names that a brick lacks.

    Only the set is mounted, so that shards are visible. The client must heal nothing else on the way, because it
    would choose the source itself.
    """
    translator = f"{brick_set.volume}-replicate-{brick_set.index}"
    options = [f"--volfile-id=/{brick_set.volume}", f"--volume-name={translator}", "--log-level=ERROR"]
    options += [f"--xlator-option={translator}.{kind}-self-heal=off" for kind in ("data", "metadata", "entry")]
    mount_point = _RUN_DIRECTORY / "mount"
    enter_private_namespace(_RUN_DIRECTORY)
    try:
        with run_client(options, mount_point, _RUN_DIRECTORY / "log"):
            for path in paths:
                with suppress(OSError):  # The comparison afterwards decides.
                    os.lstat(f"{mount_point}{path}")
    except MountFailed as error:
        raise VerifyError(f"Cannot mount {brick_set.volume}: {error}") from error


def start_heal(brick_set: BrickSet) -> None:
    """Wake the self-heal daemons. If that fails, they find the entries at their next crawl."""
    argv = ["gluster", "--mode=script", "--timeout=30", "volume", "heal", brick_set.volume]
    subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=False)
