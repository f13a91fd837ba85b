"""What must hold while a share's other copy is changed."""

from __future__ import annotations

import json
import os
import threading
import time
from typing import NamedTuple

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.mounts import mount_at

from nascluster_import.failover_mount import FailoverMount, require_held
from nascluster_import.flush import flush_brick_journals
from nascluster_import.model import Cause, RunFailed
from nascluster_import.rsync_source import require_all_files_visible

_RESERVE_FRACTION = 0.02
_WATCH_SECONDS = 1.0  # A brick takes longer to reconnect.
_DISCONNECT_SECONDS = 60


class Place(NamedTuple):
    """A directory of a volume, and where this node has mounted that volume."""

    volume: str
    mount: str
    directory: str

    @property
    def path(self) -> str:
        return os.path.join(self.mount, self.directory).rstrip("/")

    @property
    def is_failover(self) -> bool:
        return self.mount == str(failover.mount_point(self.volume))

    def require_available(self) -> None:
        if self.is_failover:
            require_held(self.volume)
        elif mount_at(self.mount) is None:
            raise RunFailed(Cause.SHARE_UNAVAILABLE, f"{self.mount} is not mounted.")
        else:
            require_all_files_visible(self.mount)

    def flush(self, fd: int) -> None:
        """Make the changes since this folder was opened survive a power cut. On GlusterFS, files need an fsync."""
        if self.is_failover:
            FailoverMount(self.volume, fd).sync()
        else:
            flush_brick_journals(self.mount)


def require_unused_copy(share: str, copy: Place, *stages: str) -> None:
    """Ask Samba's registry, so that an outdated plan or script cannot touch the files that clients use."""

    def parameter(name: str) -> str:
        return os.fsdecode(run_command("net", "conf", "getparm", "--", share, name, timeout=90).stdout).rstrip("\n")

    is_recorded = parameter("nascluster:copy") == f"{copy.volume}/{copy.directory}"
    is_served = f"{parameter('path')}/".startswith(f"{copy.path}/")
    if is_served or not is_recorded or parameter("nascluster:move") not in stages:
        raise RunFailed(Cause.MOVE_CHANGED)


def connections(share: str) -> list[str]:
    """Return the Samba processes of all nodes that have a client in the share."""
    output = run_command("smbstatus", "--json", "--shares", timeout=120).text
    found = json.loads(output[output.index("{") :])["tcons"].values()
    return ["{vnn}:{pid}".format(**item["server_id"]) for item in found if item["service"].lower() == share.lower()]


def disconnect_clients(share: str) -> None:
    deadline = time.monotonic() + _DISCONNECT_SECONDS
    while processes := connections(share):
        if time.monotonic() > deadline:
            raise RunFailed(Cause.CLIENTS_CONNECTED, ", ".join(processes))
        for process in processes:
            run_command("smbcontrol", "--", process, "reload-config", check=False, timeout=30)
            run_command("smbcontrol", "--", process, "close-share", share, check=False, timeout=30)
        time.sleep(0.5)
    time.sleep(1)  # Samba closes a client's files after it has removed the connection from the list.


class VolumeWatch:
    """Notices a volume that hides files for a moment or moves away, and a `target` that has little room left."""

    def __init__(self, source: Place, target: Place | None = None) -> None:
        self._source = source
        self._target = target
        self._error: RunFailed | None = None
        self.check_now()
        threading.Thread(target=self._watch, daemon=True).start()

    def check(self) -> None:
        if self._error:
            raise self._error

    def check_now(self) -> None:
        self.check()
        self._source.require_available()
        if self._target is None:
            return
        self._target.require_available()
        space = os.statvfs(self._target.mount)
        if space.f_bavail < space.f_blocks * _RESERVE_FRACTION:
            raise RunFailed(Cause.SHARE_FULL)

    def _watch(self) -> None:
        while self._error is None:
            time.sleep(_WATCH_SECONDS)
            try:
                self.check_now()
            except RunFailed as error:
                self._error = error
            except OSError as error:
                self._error = RunFailed(Cause.SHARE_UNAVAILABLE, str(error))
