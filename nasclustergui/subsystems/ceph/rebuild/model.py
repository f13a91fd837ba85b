"""The facts from which a node's Ceph daemons are restored."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.command import Secret
from nasclustergui.machines.config_copy import ConfigFile
from nasclustergui.subsystems.ceph.gateways.model import Gateway
from nasclustergui.subsystems.ceph.model import CephState, Monitor, Osd


class OsdDiskKind(StrEnum):
    """The values are printed by resources/ceph/find_daemons.sh."""

    MAIN = "main"
    AUXILIARY = "auxiliary"  # A separate database or write-ahead log
    LVM = "lvm"
    FOREIGN = "foreign"


class OsdDisk(NamedTuple):
    kind: OsdDiskKind
    osd_uuid: str
    path: str

    @property
    def raw_path(self) -> str:
        """The path, or "" on LVM."""
        return "" if self.kind is OsdDiskKind.LVM else self.path


def usable_disk(disks: Iterable[OsdDisk], osd_uuid: str) -> OsdDisk | None:
    """ceph-volume finds all parts of an OSD on LVM. A raw one must be a single disk."""
    parts = [disk for disk in disks if disk.osd_uuid == osd_uuid]
    if [disk.kind for disk in parts] == [OsdDiskKind.MAIN]:
        return parts[0]
    return next((disk for disk in parts if disk.kind is OsdDiskKind.LVM), None)


@dataclass(frozen=True)
class NodeDaemons:
    """What Ceph's maps and keys say that a node has.

    Attributes:
        managers: Their names; likewise `metadata_servers`.
        gateway: That of the S3 setup.
        other_gateways: Their keys, such as "client.rgw.node3".
    """

    monitors: tuple[Monitor, ...] = ()
    managers: tuple[str, ...] = ()
    osds: tuple[Osd, ...] = ()
    metadata_servers: tuple[str, ...] = ()
    gateway: Gateway | None = None
    other_gateways: tuple[str, ...] = ()


@dataclass(frozen=True)
class CephRebuildFacts:
    """The cluster and the machine.

    Attributes:
        former: The daemons of the lost node. In a rebuild, they equal the `current` ones of the machine.
        files: ceph.conf and the admin keyring by node and path, as far as the nodes have them.
        active_units: The machine's Ceph units, such as "ceph-osd@2".
        monitor_stores: The names of the monitors whose data directories are on the machine.
        osd_keys: By OSD, for those that do not run.
        has_volume_package: Whether ceph-volume is a package of its own, as it is since Debian 13.
        unassigned_daemons: The keys of stopped metadata servers and gateways whose names match no node.
    """

    state: CephState
    former: NodeDaemons
    current: NodeDaemons
    files: Mapping[str, Mapping[str, ConfigFile]]
    active_units: frozenset[str] = frozenset()
    monitor_stores: tuple[str, ...] = ()
    disks: tuple[OsdDisk, ...] = ()
    osd_keys: Mapping[int, Secret] = field(default_factory=dict)
    has_volume_package: bool = False
    unassigned_daemons: tuple[str, ...] = ()

    @property
    def osds(self) -> tuple[Osd, ...]:
        return tuple(dict.fromkeys((*self.former.osds, *self.current.osds)))

    @property
    def stopped_osds(self) -> tuple[Osd, ...]:
        """Ceph lists a dead OSD as up for a while, so its unit must be active as well."""
        return tuple(osd for osd in self.osds if not (osd.is_up and f"ceph-osd@{osd.id}" in self.active_units))
