"""Mount and unmount the read-only copy of a volume."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import NamedTuple

from nascluster_node.commands import CommandFailed, CommandTimeout, run_command
from nascluster_node.files import read_json
from nascluster_node.mounts import mount_at, read_mounts

from nascluster_rescue import units
from nascluster_rescue.image import BLOCK_BYTES, StoredImage
from nascluster_rescue.layout import IMAGES, MOUNT_ROOT, PROGRAM, RescueError
from nascluster_rescue.pool import StoredPool

_OPTIONS = "ro,noatime,nodev,nosuid"
_SALVAGE_OPTIONS = f"{_OPTIONS},rescue=usebackuproot,rescue=nologreplay"  # Checksums are still verified.
_MOUNT_SECONDS = 180


class MountedCopy(NamedTuple):
    """`is_salvaged` says that only an earlier state of the file system could be mounted."""

    unit: str
    is_salvaged: bool


def last_heartbeat(pool: StoredPool, name: str) -> int:
    """Return when the volume's holder last wrote to these disks, which it does every two seconds, or 0."""
    with suppress(OSError):
        return int((read_json(pool.object_directory(f"nascluster-volume.{name}") / "data") or {}).get("seen_at", 0))
    return 0


def mount_copy(pool: StoredPool, name: str, store_units: list[str]) -> MountedCopy:
    StoredImage(pool, name)  # Its error is clearer than that of a service.
    file = IMAGES / name
    IMAGES.mkdir(mode=0o700, exist_ok=True)
    file.touch()
    argv = ("/usr/bin/python3", "-IBXutf8", PROGRAM, "image", name, str(pool.id))
    unit = units.start_service(f"image-{name}", argv, partial(mount_at, file), needs=store_units)
    target = MOUNT_ROOT / name
    MOUNT_ROOT.mkdir(mode=0o755, exist_ok=True)
    target.mkdir(mode=0, exist_ok=True)
    # The device is writable, since btrfs replays its log even for a read-only mount.
    device = run_command("losetup", "--find", "--show", f"--sector-size={BLOCK_BYTES}", file).text.strip()
    try:
        try:
            _mount(device, target, _OPTIONS)
        except CommandFailed:
            _mount(device, target, _SALVAGE_OPTIONS)
            return MountedCopy(unit, is_salvaged=True)
        return MountedCopy(unit, is_salvaged=False)
    except CommandFailed:
        raise RescueError("btrfs cannot mount the copy. The kernel's log says why.") from None
    finally:
        run_command("losetup", "--detach", device)  # It takes effect with the unmount.


def _mount(device: str, target: Path, options: str) -> None:
    """Use a service, since a mount that waits in the kernel cannot be killed."""
    argv = ("mount", "--types=btrfs", f"--options={options}", device, target)
    try:
        run_command("systemd-run", "--quiet", "--collect", "--wait", *argv, timeout=_MOUNT_SECONDS)
    except CommandTimeout:
        raise RescueError("The volume's hung mount blocks btrfs. Reset the node, and start the rescue again.") from None


def unmount_below(directory: Path) -> None:
    """Programs that still use a mount get errors once its service has ended."""
    for mount in reversed(read_mounts()):
        if Path(mount.path).parent == directory:
            run_command("umount", "--no-canonicalize", "--internal-only", "--lazy", mount.path)
