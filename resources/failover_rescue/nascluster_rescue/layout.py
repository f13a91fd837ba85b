"""Where the parts of a rescue are. All but the empty mount points are in memory, so a reboot ends it."""

from __future__ import annotations

from pathlib import Path

PROGRAM = "/usr/local/lib/nascluster-rescue/nascluster-rescue"
POOL = "failover-volumes"
RUNTIME = Path("/run/nascluster-rescue")
STOPPED_UNITS = RUNTIME / "stopped.json"
STORES = RUNTIME / "stores"
IMAGES = RUNTIME / "images"
SAMBA = RUNTIME / "samba"
MOUNT_ROOT = Path("/srv/rescue")


class RescueError(Exception):
    """The rescue cannot go on. The message is for the administrator."""
