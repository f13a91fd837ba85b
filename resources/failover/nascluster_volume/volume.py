"""A failover volume's definition, and where its parts are on a node."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from nascluster_node import failover
from nascluster_node.files import read_json

POOL = "failover-volumes"
CEPH_USER = "nascluster-volumes"
DEFINITIONS = failover.DEFINITIONS
RUNTIME = failover.RUNTIME
MOUNT_ROOT = failover.MOUNT_ROOT
FORMAT = 1


class VolumeError(Exception):
    """An operation has failed. The message is for the administrator."""


class Volume(NamedTuple):
    name: str
    address: str

    @property
    def mount_point(self) -> Path:
        return MOUNT_ROOT / self.name

    @property
    def is_defined(self) -> bool:
        return (DEFINITIONS / f"{self.name}.json").exists()


def read_volume(name: str) -> Volume:
    path = DEFINITIONS / f"{name}.json"
    definition = read_json(path)
    if not definition or definition.get("format") != FORMAT:
        raise VolumeError(f"{path} is missing, damaged or from a later release.")
    return Volume(name, definition["address"])
