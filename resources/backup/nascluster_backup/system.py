"""This node's directories and programs."""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from nascluster_node.commands import SEARCH_PATH, CommandError, run_command
from nascluster_node.files import read_json

from nascluster_backup.errors import BackupError, Cause

JOBS = Path("/etc/nasclustergui/backup")
STATE = Path("/var/lib/nascluster-backup")
CACHE = Path("/var/cache/nascluster-backup")
PRIVATE = Path("/run/nascluster-backup/private")
SOURCE_ROOT = PRIVATE / "source"
FILE_MODE = 0o600
CLOCK_TOLERANCE = 60
ENVIRONMENT = {"PATH": SEARCH_PATH, "LC_ALL": "C", "HOME": "/root"}


def is_future(moment: float, now: float | None = None) -> bool:
    """Return whether only a wrong clock can have given this time."""
    return moment > (time.time() if now is None else now) + CLOCK_TOLERANCE


def run_program(
    *argv: str | Path, cause: Cause = Cause.ERROR, timeout: float = 330, prints_secrets: bool = False
) -> str:
    """Return the program's output, or raise a BackupError with `cause`."""
    try:
        # In a directory other than /, `cp --archive --parents` of coreutils 9.1 fails.
        result = run_command(*argv, check=False, timeout=timeout, environment=ENVIRONMENT, directory="/")
    except CommandError as error:
        raise BackupError(cause, str(error)) from error
    if result.status:
        raise BackupError(cause, result.error_text if prints_secrets else result.text + result.error_text)
    return result.text


def read_if_intact(path: Path) -> dict[str, Any] | None:
    """Return the JSON object in a file, or None. A damaged or unreadable record must not prevent a backup."""
    with suppress(OSError):
        return read_json(path) or None
    return None
