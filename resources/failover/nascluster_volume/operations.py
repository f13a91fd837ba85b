"""What the application's plans ask of a node. Each operation can be repeated, and raises VolumeError."""

from __future__ import annotations

import subprocess
from contextlib import suppress

from nascluster_node.commands import run_command

from nascluster_volume import device, fencing, file_system, users
from nascluster_volume.pool import Pool
from nascluster_volume.record import Record
from nascluster_volume.volume import Volume, VolumeError

_FLUSH_SECONDS = 60
_BLKID_FOUND_NOTHING = 2


def create(pool: Pool, volume: Volume, size: int) -> None:
    """Create the image and its file system. No agent touches it before the record exists, which is written last."""
    if pool.find_record(volume.name):
        return
    if pool.image_size(volume.name) is None:
        pool.create_image(volume.name, size)
    if not device.find_mapping(volume.name):
        run_command(*device.map_command(volume.name))
    mapping = device.find_mapping(volume.name)
    if mapping is None:
        raise VolumeError("The kernel does not list the mapped image.")
    try:
        content = run_command("blkid", "--probe", "--match-tag=TYPE", "--output=value", mapping.device, check=False)
        if content.status == _BLKID_FOUND_NOTHING and not content.stderr:
            run_command(*file_system.format_command(volume, mapping))
        elif content.text.strip() != "btrfs":
            raise VolumeError(f"The image {volume.name} holds other data. Nothing was written.")
    finally:
        run_command(*device.unmap_command(mapping))
    pool.create_record(volume.name)


def flush(pool: Pool, volume: Volume) -> None:
    """Make sure that the volume could be released now, and leave little to write for that."""
    if not file_system.is_writable(volume):
        return
    if paths := users.other_mounts(volume):
        raise VolumeError(f"{volume.name} is also mounted at {', '.join(paths)}. Unmount that first.")
    if not pool.is_writable():
        raise VolumeError(f"Ceph does not take writes, so {volume.name} cannot be moved now.")
    process = subprocess.Popen(("sync", "--file-system", volume.mount_point), stdout=subprocess.DEVNULL)
    with suppress(subprocess.TimeoutExpired):
        process.wait(_FLUSH_SECONDS)
    if process.returncode != 0:
        raise VolumeError(f"{volume.name} could not be flushed within {_FLUSH_SECONDS} seconds.")


def grow(pool: Pool, volume: Volume, size: int) -> None:
    """Ask the holder to release the volume, grow it and mount it again."""
    pool.update_record(volume.name, lambda record: record._replace(size=max(record.size, size)))


def retry(pool: Pool, volume: Volume) -> None:
    """Forget on which nodes the volume has failed, and end the pause before the next attempt."""

    def reset(record: Record) -> Record:
        return record._replace(failed_nodes=(), rescuer="", retries=record.retries + 1).with_progress()

    pool.update_record(volume.name, reset)


def delete(pool: Pool, volume: Volume) -> None:
    """Delete the image with all files. Ceph refuses while a client has it open."""
    record = pool.find_record(volume.name)
    if device.find_mapping(volume.name):
        raise VolumeError(f"{volume.name} is still mapped on this node.")
    pool.delete_image(volume.name)
    for entry in record.fenced if record else ():
        fencing.lift_fence(pool, volume.name, entry)
    pool.delete_record(volume.name)
