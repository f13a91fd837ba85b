"""What decides whether a node can hold failover volumes, and how much Ceph can store."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.core.failover_volumes import FAILOVER_COPIES, OSD_METADATA_BYTES, HostDisk, usable_bytes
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
    """An OSD that is in, or a disk that is about to become one.

    Attributes:
        size: In bytes.
        weight: Its CRUSH weight in bytes, or 0 if it is no OSD yet.
        groups: How many placement groups of the volumes' pool belong on it.
    """

    host: str
    size: int
    is_rotational: bool = False
    is_up: bool = True
    weight: int = 0
    groups: int = 0


@dataclass(frozen=True)
class PoolFacts:
    """Ceph, as far as failover volumes depend on it.

    Attributes:
        other_pools_bytes: What the other pools take of the disks, with all copies.
        image_sizes: The images in the volumes' pool.
        groups: The number of placement groups that this pool is to have.
        unsettled_groups: How many of them are not yet split, complete and in their place.
        misplaced_objects: The copies in this pool that Ceph still has to move or to make.
        options: Ceph's central configuration, by "SECTION/NAME".
    """

    disks: tuple[OsdDisk, ...] = ()
    has_pool: bool = False
    other_pools_bytes: int = 0
    image_sizes: Mapping[str, int] = field(default_factory=dict)
    groups: int = 0
    unsettled_groups: int = 0
    misplaced_objects: int = 0
    options: Mapping[str, str] = field(default_factory=dict)
    has_osds_out: bool = False

    @property
    def failed_hosts(self) -> list[str]:
        return [disk.host for disk in self.disks if not disk.is_up]

    @property
    def host_disks(self) -> list[HostDisk]:
        return [(disk.host, disk.size) for disk in self.disks]

    @property
    def capacity(self) -> int:
        """What all volumes together may have, in whole GiB."""
        return max(0, usable_bytes(self.host_disks) - self.other_pools_bytes // FAILOVER_COPIES) // _GIB * _GIB

    @property
    def claimed_bytes(self) -> int:
        """What Ceph stores once all volumes are full, without the copies."""
        return sum(self.image_sizes.values()) + self.other_pools_bytes // FAILOVER_COPIES

    def with_disks(self, disks: Iterable[OsdDisk]) -> PoolFacts:
        return replace(self, disks=(*self.disks, *disks))

    def with_volume(self, name: str, size: int) -> PoolFacts:
        return replace(self, image_sizes={**self.image_sizes, name: size})

    def fullest_fraction(self, claimed: int) -> float:
        """Return how full the fullest disk would be with `claimed` bytes, as the placement groups lie now."""
        per_group = claimed / max(1, self.groups)
        return max(((per_group * disk.groups + OSD_METADATA_BYTES) / disk.size for disk in self.disks), default=0.0)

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
