"""The marks of suspect bricks. Only a verification or a refill clears one."""

from __future__ import annotations

import fcntl
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from enum import Enum
from functools import cache
from pathlib import Path
from urllib.parse import quote

from nascluster_node.commands import CommandError, run_command
from nascluster_node.files import read_json
from nascluster_node.names import BRICK_METADATA

from nascluster_guard.system import STATE_DIRECTORY, log, opened, write_state

MARK_DIRECTORY = STATE_DIRECTORY / "suspect-bricks"
# How long before an event a lost write may have been acknowledged. Linux normally flushes after 30 s.
CACHE_SECONDS = 600


class MarkReason(Enum):
    UNCLEAN_BOOT = "unclean-boot"
    WRITE_ERROR = "write-error"
    POOL_FULL = "pool-full"


@cache
def mark_file(path: str) -> Path:
    return MARK_DIRECTORY / f"{quote(os.fsencode(path), safe='')}.json"


@contextmanager
def _locked() -> Iterator[None]:
    MARK_DIRECTORY.mkdir(parents=True, exist_ok=True)
    with opened(MARK_DIRECTORY) as directory:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield


def mark_brick(path: str, reason: MarkReason, event_time: float) -> None:
    """Mark the brick. An existing mark keeps its earlier time, and a reason that is proof of lost writes."""
    with _locked():
        since = max(int(event_time) - CACHE_SECONDS, 0)
        marked = max(time.time(), event_time)  # The clock may be behind after a boot.
        mark = {"version": 1, "brick": path, "reason": reason.value, "since": since, "marked": marked}
        previous = read_json(mark_file(path))
        if previous is None:
            log.warning("Brick %s is suspect: %s", path, reason.value)
        else:
            mark["since"] = min(since, previous.get("since", 0))
            if previous.get("reason") in (MarkReason.WRITE_ERROR.value, MarkReason.POOL_FULL.value):
                mark["reason"] = previous["reason"]
        write_state(mark_file(path), mark)


def clear_if_refilled(path: str) -> None:
    """Clear the mark of a brick that has started empty since. GlusterFS itself tracks what such a brick lacks."""
    if not mark_file(path).exists():
        return
    with suppress(CommandError):  # The disk is missing or has failed.
        created = int(run_command("stat", "--format=%W", f"{path}/{BRICK_METADATA}").text)  # 0 if it is not recorded
        with _locked():
            if created > (read_json(mark_file(path)) or {}).get("marked", created):
                mark_file(path).unlink()
                log.info("Brick %s was replaced, and is no longer suspect", path)
