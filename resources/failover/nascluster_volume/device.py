"""The image as a block device of the kernel's RBD client."""

from __future__ import annotations

import os
from pathlib import Path
from typing import NamedTuple

from nascluster_volume.volume import CEPH_USER, POOL

MAPPINGS = Path("/sys/bus/rbd/devices")


class Mapping(NamedTuple):
    """`client` is the address by which Ceph knows it."""

    device: str
    client: str
    sysfs: Path

    @property
    def size(self) -> int:
        return int((self.sysfs / "size").read_text()) * 512

    @property
    def completed_reads(self) -> int:
        return int((self.sysfs / "stat").read_text().split()[0])

    @property
    def completed_writes(self) -> int:
        return int((self.sysfs / "stat").read_text().split()[4])


def find_mapping(name: str) -> Mapping | None:
    for entry in MAPPINGS.glob("*"):
        try:
            if _attribute(entry, "pool") == POOL and _attribute(entry, "name") == name:
                device = f"/dev/rbd{entry.name}"
                number = os.stat(device).st_rdev
                sysfs = Path(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}").resolve()
                return Mapping(device, _attribute(entry, "client_addr"), sysfs)
        except FileNotFoundError:  # It is being mapped or unmapped.
            continue
    return None


def _attribute(entry: Path, name: str) -> str:
    return (entry / name).read_text().strip()


def map_command(name: str) -> tuple[str, ...]:
    """With "exclusive", the lock is never handed over. With "noshare", a fence hits no other image of the node."""
    return ("rbd", "device", "map", f"--id={CEPH_USER}", "--options=exclusive,noshare", f"{POOL}/{name}")


def unmap_command(mapping: Mapping) -> tuple[str, ...]:
    return ("rbd", "device", "unmap", f"--id={CEPH_USER}", mapping.device)
