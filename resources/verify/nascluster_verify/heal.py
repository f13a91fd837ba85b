"""Make GlusterFS heal the entries that a repair has prepared."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.isolation import enter_private_namespace
from nascluster_node.volume_mount import MountFailed, run_client

from nascluster_verify.model import VerifyError
from nascluster_verify.volumes import BrickSet, read_set_volfile

RUN_DIRECTORY = Path("/run/nascluster-verify")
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
    enter_private_namespace(RUN_DIRECTORY)
    mount_point = RUN_DIRECTORY / "mount"
    volfile = RUN_DIRECTORY / "set.vol"
    volfile.write_text(read_set_volfile(brick_set), "utf-8")
    options = [f"--volfile={volfile}", f"--volfile-id=/{brick_set.volume}", "--log-level=ERROR"]
    options += [f"--xlator-option={brick_set.translator}.{option}" for option in _CLIENT_OPTIONS]
    try:
        with run_client(options, mount_point, log=RUN_DIRECTORY / "log"):
            yield mount_point
    except MountFailed as error:
        raise VerifyError(f"Cannot mount {brick_set.volume}: {error}") from error


def start_heal(brick_set: BrickSet) -> bool:
    """Wake the self-heal daemons, and return whether that worked. If not, they find the entries at their next crawl."""
    argv = ("gluster", "--mode=script", "--timeout=30", "volume", "heal", brick_set.volume)
    return run_command(*argv, check=False).status == 0
