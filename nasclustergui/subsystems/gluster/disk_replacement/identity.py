"""Find the physical disks below a file system, so that the right one is pulled."""

import json

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.subsystems.gluster.pool import Pool

# Unlike the disk survey, this reads only what the kernel and udev remember, so a dead disk cannot make it hang.
_LIST_PARENTS = ("lsblk", "--inverse", "--list", "--json", "--bytes", "--output=PATH,TYPE,SIZE,MODEL,SERIAL", "--")
_TIMEOUT = 10.0


def read_physical_disks(pool: Pool, node: str, device: str, job: Job) -> tuple[str, ...]:
    """Describe the disks that hold a device. Return () if that is unknown, as after the kernel has dropped one."""
    try:
        return describe_disks(pool.run_on_node(node, Command((*_LIST_PARENTS, device), timeout=_TIMEOUT), job).stdout)
    except NasError:
        return ()


def describe_disks(listing: str) -> tuple[str, ...]:
    try:
        disks = [
            SurveyedDevice(row["path"], int(row["size"]), serial=row["serial"] or "", model=row["model"] or "")
            for row in json.loads(listing)["blockdevices"]
            if row["type"] in ("disk", "loop")
        ]
        return tuple(dict.fromkeys(map(describe_device, disks)))
    except ValueError, KeyError, TypeError, OverflowError, RecursionError:
        return ()
