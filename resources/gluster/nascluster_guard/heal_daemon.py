"""Return a self-heal daemon to glusterd's control.

glusterd can delete the running daemon's PID file when it imports a volume that was changed while it started. It then
reports the daemon as offline and refuses heal commands, and no new daemon can start, since the socket is in use.
"""

from __future__ import annotations

import re
import time
from contextlib import suppress
from pathlib import Path

from nascluster_node.glusterd import StoredVolume, own_bricks, read_volumes

from nascluster_guard.system import gluster, log, logging_errors

PID_DIRECTORY = Path("/run/gluster/shd")
PROCESS_DIRECTORY = Path("/proc")
START_SECONDS = 10.0  # how long a daemon may take to write its PID file
RETRY_DELAY = 30.0


class HealDaemonWatch:
    def __init__(self) -> None:
        self._due_at: dict[str, float] = {}  # by volume without a daemon

    def advance(self) -> None:
        now = time.monotonic()
        volumes = [volume for volume in read_volumes() if _lacks_daemon(volume)]
        self._due_at = {volume.name: self._due_at.get(volume.name, now + START_SECONDS) for volume in volumes}
        for volume in volumes:
            if now >= self._due_at[volume.name]:
                self._due_at[volume.name] = now + RETRY_DELAY
                with logging_errors():
                    _reattach(volume)


def _pid_file(volume: StoredVolume) -> Path:
    return PID_DIRECTORY / volume.name / f"{volume.name}-shd.pid"


def _is_heal_daemon(pid: str) -> bool:
    with suppress(OSError):
        return b"\0--process-name\0glustershd\0" in (PROCESS_DIRECTORY / pid / "cmdline").read_bytes()
    return False


def _lacks_daemon(volume: StoredVolume) -> bool:
    if not (volume.is_started and volume.is_redundant and own_bricks(volume)):
        return False
    with suppress(FileNotFoundError):
        return not _is_heal_daemon(_pid_file(volume).read_text("ascii", "replace").strip())
    return True


def _reattach(volume: StoredVolume) -> None:
    """Name the running daemon in the PID file, so that a forced start attaches the volume to it or replaces it."""
    pids = [path.name for path in PROCESS_DIRECTORY.glob("[0-9]*") if _is_heal_daemon(path.name)]
    if not pids:
        return  # It has ended, which the status reports.
    details = gluster("volume", "status", volume.name, "detail")
    if len(re.findall(r"^Online\s*: Y", details, re.MULTILINE)) != len(volume.bricks):
        return  # The command would also start a brick that was stopped on purpose.
    pid_file = _pid_file(volume)
    pid_file.write_text(f"{pids[0]}\n", "ascii")
    try:
        gluster("volume", "start", volume.name, "force")
    except OSError:
        pid_file.unlink(missing_ok=True)
        raise
    log.info("Volume %s: glusterd had lost its self-heal daemon, which was started again", volume.name)
