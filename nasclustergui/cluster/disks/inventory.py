"""All disks of the cluster with their health and what depends on them, for the window and the command line."""

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.cluster.disks.objects import disk_row_key, disk_status, storage_path
from nasclustergui.cluster.nodes.machine.health import components_on_disk
from nasclustergui.cluster.nodes.machine.status_text import findings_text
from nasclustergui.core.i18n import _
from nasclustergui.core.topology import WORKING_STATES
from nasclustergui.core.units import NBSP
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
    """

    node: str
    device: BlockDevice
    smart: SmartData
    status: tuple[str, ...]
    used_by: tuple[str, ...]
    read_at: float | None
    is_stale: bool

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
    return [disk for node in state.nodes.nodes for disk in _node_disks(state, node)]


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


def _users(state: ClusterState, node: str, facts: MachineFacts, device: str) -> Iterator[str]:
    yield from (item.belongs_to or item.name for item in components_on_disk(state, node, facts, device))
    if ceph := state.state_of(CEPH):
        yield from (osd.name for osd in ceph.osds if osd.node == node and device in osd.devices)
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
