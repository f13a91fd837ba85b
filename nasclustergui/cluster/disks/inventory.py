"""All disks of the cluster with their health and what depends on them, for the window and the command line."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.cluster.disks.objects import disk_row_key, disk_status, storage_path
from nasclustergui.cluster.nodes.machine.health import components_on_disk
from nasclustergui.cluster.nodes.machine.status_text import findings_text
from nasclustergui.cluster.storage.replace_disk.inventory import troubled_disks, vacated_osds
from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.core.i18n import _
from nasclustergui.core.topology import WORKING_STATES
from nasclustergui.core.units import NBSP
from nasclustergui.machines.block_devices.data_disks import DiskIdentity
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts
from nasclustergui.machines.details.smart import SmartData
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


class ClusterDisk(NamedTuple):
    """One disk.

    Attributes:
        status: Its display state and label.
        used_by: The volumes, OSDs and DRBD resources that are known to be on it.
        read_at: The Unix time of its SMART data.
        old_disk: What it held, if it awaits its replacement. The node may no longer have it.
    """

    node: str
    device: BlockDevice
    smart: SmartData
    status: tuple[str, ...]
    used_by: tuple[str, ...]
    read_at: float | None
    is_stale: bool
    old_disk: DataDisk | None = None

    @property
    def path(self) -> str:
        return storage_path(self.node, disk_row_key(self.device.path))

    @property
    def name(self) -> str:
        return f"{self.node}:{self.device.path.removeprefix('/dev/')}"

    @property
    def findings(self) -> str:
        return findings_text(self.smart)


def cluster_disks(state: ClusterState) -> list[ClusterDisk]:
    return [disk for node in state.nodes.nodes for disk in _with_old_disks(state, node, _node_disks(state, node))]


def unlisted_nodes(state: ClusterState) -> list[str]:
    """Return the nodes whose disks are not known."""
    facts = {node.name: state.machine_details.get(node.name, MachineDetails()).facts for node in state.nodes.nodes}
    return [name for name, known in facts.items() if known is None or known.devices is None]


def _node_disks(state: ClusterState, node: NodeState) -> Iterator[ClusterDisk]:
    details = state.machine_details.get(node.name)
    if details is None or details.facts is None:
        return
    smart_by_device = {item.device: item for item in details.smart or ()}
    fallback = smart_by_device.get("", SmartData(""))  # Without smartctl, one entry applies to all disks.
    unlisted = (BlockDevice(item.device) for item in details.smart or () if not item.is_block_device)
    is_stale = not node.online or bool(details.error or details.smart_error)
    for device in (*(details.facts.devices or ()), *unlisted):
        smart = smart_by_device.get(device.path, fallback)
        status = disk_status(device, details.facts, smart)
        yield ClusterDisk(
            node=node.name,
            device=replace(device, model=device.model or smart.model, serial=device.serial or smart.serial),
            smart=smart,
            status=("stale", _("Stale")) if is_stale and status[0] in WORKING_STATES else status,
            used_by=tuple(dict.fromkeys(_users(state, node.name, details.facts, device.path))),
            read_at=details.smart_at,
            is_stale=is_stale,
        )


def _with_old_disks(state: ClusterState, node: NodeState, listed: Iterable[ClusterDisk]) -> list[ClusterDisk]:
    """They are recognized by their serial numbers, since a new disk in the same slot gets the device's name."""
    disks = list(listed)
    for old in troubled_disks(state, node.name):
        if not old.status.awaits_replacement:
            continue
        identity = old.identity
        disk = next((each for each in disks if _is_same_disk(each.device, identity)), None)
        if disk is None:
            device = BlockDevice(f"({old.key})", identity.size or None, identity.model, identity.serial)
            disk = ClusterDisk(node.name, device, SmartData(device.path), (), (), None, is_stale=not node.online)
        else:
            disks.remove(disk)
        status = ("critical" if old.status is DataDiskStatus.DEAD else "warn", old.status.label)
        disks.append(disk._replace(status=status, used_by=old.volumes or (old.usage.use,), old_disk=old))
    return disks


def _is_same_disk(device: BlockDevice, identity: DiskIdentity) -> bool:
    return device.serial == identity.serial if identity.serial else device.path == identity.path


def _users(state: ClusterState, node: str, facts: MachineFacts, device: str) -> Iterator[str]:
    yield from (item.belongs_to or item.name for item in components_on_disk(state, node, facts, device))
    if ceph := state.state_of(CEPH):
        vacated = vacated_osds(state)
        yield from (osd.name for osd in ceph.osds if osd.node == node and device in osd.devices and osd not in vacated)
    if drbd := state.state_of(DRBD):
        disk_or_partition = re.escape(device) + (r"(p\d+)?" if device[-1:].isdigit() else r"\d*")
        for resource in drbd.resources:
            volumes = (volume for replica in resource.replicas if replica.node == node for volume in replica.volumes)
            if any(re.fullmatch(disk_or_partition, volume.backing_disk) for volume in volumes):
                yield f"DRBD {resource.name}"


def disk_columns() -> list[Column[ClusterDisk]]:
    return [
        Column(_("Disk"), lambda disk: disk.name, ColumnKind.NAME, width=150, icon="hard-drive"),
        Column(_("Status"), lambda disk: disk.status, ColumnKind.STATE, width=130, tip=lambda disk: disk.findings),
        Column(_("Used by"), lambda disk: ", ".join(disk.used_by or disk.device.mounts) or None, width=STRETCH),
        Column(_("Model"), lambda disk: disk.device.model or None, width=170, hide_below_width=900),
        Column(_("Serial number"), lambda disk: disk.device.serial or None, ColumnKind.MONO, width=150),
        Column(_("Size"), lambda disk: disk.device.size, ColumnKind.SIZE),
        Column(_("Temp"), _temperature_text, ColumnKind.NUMBER, width=70, sort_by=lambda disk: disk.smart.celsius),
        Column(_("Wear"), lambda disk: disk.smart.wear, ColumnKind.PERCENT, width=70),
        Column(_("Read at"), lambda disk: disk.read_at, ColumnKind.TIME, hide_below_width=1000),
    ]


def _temperature_text(disk: ClusterDisk) -> str | None:
    return None if disk.smart.celsius is None else f"{disk.smart.celsius}{NBSP}°C"
