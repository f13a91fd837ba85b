"""The disks that detail pages link to, and which of them holds an object's data."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from nasclustergui.core.disks import find_mount_point
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import ClusterObject, node_path, open_row_action_id
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeComponent

if TYPE_CHECKING:
    from nasclustergui.machines.details.model import BlockDevice, MachineFacts
    from nasclustergui.machines.details.smart import SmartData


def disk_row_key(device: str) -> str:
    return f"disk/{device}"


def mount_row_key(mount: str) -> str:
    return f"mount/{mount}"


def storage_path(node: str, row_key: str) -> str:
    """Return the object path of a row on the node's Disks tab."""
    return resource_path("node", node, row_key)


def has_io_errors(device: BlockDevice, facts: MachineFacts) -> bool:
    """Return whether a file system on the disk returns errors, which SMART need not know about."""
    return any(item.has_io_errors and item.mount in device.mounts for item in facts.filesystems or ())


def disk_status(device: BlockDevice, facts: MachineFacts | None, smart: SmartData | None) -> tuple[str, ...]:
    """Return the display state and its label, or () if nothing is known."""
    from nasclustergui.cluster.nodes.machine.status_text import health_label

    if facts is not None and has_io_errors(device, facts):
        return "critical", _("I/O errors")
    return health_label(smart) if smart is not None else ()


class NodeStorage:
    """The disks of one node. A file system stands in for its disk while that is unknown."""

    def __init__(self, state: ClusterState, node: NodeState) -> None:
        details = state.machine_details.get(node.name)
        self._node = node
        self._facts = details.facts if details is not None else None
        self._smart = {item.device: item for item in details.smart or ()} if details is not None else {}
        self._devices = self._facts.devices or () if self._facts is not None else ()
        inspected = self._facts.filesystems or () if self._facts is not None else ()
        self._failed_mounts = {item.mount for item in inspected if item.has_io_errors}
        self._mounts = {item.mount for item in inspected} | {item.mount for item in node.filesystems}
        self._mounts |= {mount for device in self._devices for mount in device.mounts}

    def objects(self) -> Iterator[ClusterObject]:
        for device in self._devices:
            name = device.path.removeprefix("/dev/")
            status = disk_status(device, self._facts, self._smart.get(device.path))
            yield self._object(disk_row_key(device.path), name, _("Disk"), status)
        for mount in self._mounts.difference(*(device.mounts for device in self._devices)):
            status = ("critical", _("I/O errors")) if mount in self._failed_mounts else ()
            yield self._object(mount_row_key(mount), mount, _("File system"), status)

    def paths_holding(self, component: NodeComponent) -> list[str]:
        """Return the paths of the objects on which the component's directory is. Empty if that is unknown."""
        mount = find_mount_point(component.path, self._mounts)
        if mount is None or (mount == "/" and component.disk_error):  # Its own disk is not mounted.
            return []
        keys = [disk_row_key(device.path) for device in self._devices if mount in device.mounts]
        return [storage_path(self._node.name, key) for key in keys or [mount_row_key(mount)]]

    def _object(self, row_key: str, name: str, category: str, status: tuple[str, ...]) -> ClusterObject:
        node = self._node.name
        return ClusterObject(
            path=storage_path(node, row_key),
            name=name,
            category=category,
            icon="hard-drive",
            open_action_id=open_row_action_id(f"nodes.disks:{node}", row_key),
            status=status,
            depends_on=[node_path(node)],
            detail=node,
            is_stale=not self._node.online,
        )
