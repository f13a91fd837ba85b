"""What decides whether a node can hold failover volumes, and how much Ceph can store."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.core.failover_volumes import FAILOVER_COPIES, usable_bytes
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT

PACKAGES = FAILOVER_AGENT.packages
_GIB = 1 << 30


@dataclass(frozen=True)
class HolderFacts:
    """One node.

    Attributes:
        system: Such as "debian-13".
        memory: In bytes, or 0 if it is unknown, like `link_megabits`.
        is_ceph_admin: Whether it has ceph.conf and the administrator's keyring.
    """

    system: str = ""
    kernel: str = ""
    memory: int = 0
    missing_drivers: tuple[str, ...] = ()
    is_ceph_admin: bool = False
    link_megabits: int = 0

    @property
    def has_recent_system(self) -> bool:
        """Debian's testing release states no version."""
        name, _hyphen, version = self.system.partition("-")
        oldest = {"debian": 13, "ubuntu": 24}.get(name)
        number = re.match(r"\d+", version)
        return oldest is not None and (number is None or int(number[0]) >= oldest)


@dataclass(frozen=True)
class OsdDisk:
    """An OSD that is in, or a disk that is about to become one. `size` is in bytes."""

    host: str
    size: int
    is_rotational: bool = False


@dataclass(frozen=True)
class PoolFacts:
    """Ceph, as far as failover volumes depend on it.

    Attributes:
        other_pools_bytes: What the other pools take of the disks, with all copies.
        image_sizes: The images in the volumes' pool.
    """

    disks: tuple[OsdDisk, ...] = ()
    has_pool: bool = False
    other_pools_bytes: int = 0
    image_sizes: Mapping[str, int] = field(default_factory=dict)

    @property
    def capacity(self) -> int:
        """What all volumes together may have, in whole GiB. It still fits after Ceph has replaced a failed disk."""
        usable = usable_bytes([(disk.host, disk.size) for disk in self.disks])
        return max(0, usable - self.other_pools_bytes // FAILOVER_COPIES) // _GIB * _GIB

    def room_for(self, name: str) -> int:
        """Return the largest size that this volume may have."""
        return max(0, self.capacity - sum(size for other, size in self.image_sizes.items() if other != name))


def parse_holder_facts(tags: Mapping[str, Sequence[str]]) -> HolderFacts:
    return HolderFacts(
        system=tags.get("system", [""])[0],
        kernel=tags.get("kernel", [""])[0],
        memory=int(tags.get("memory-kib", ["0"])[0]) * 1024,
        missing_drivers=tuple(tags.get("missing-driver", ())),
        is_ceph_admin="ceph-admin" in tags,
        link_megabits=int(tags.get("link-mbit", ["0"])[0]),
    )
