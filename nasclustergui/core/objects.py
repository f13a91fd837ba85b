"""The cluster's objects and what each depends on, which detail pages show as links.

An object is named by a resource path, so one subsystem can refer to another's object without importing it.
"""

from collections.abc import Iterable, Sequence
from typing import NamedTuple
from urllib.parse import quote, unquote

from nasclustergui.core.i18n import _
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.topology import WORKING_STATES

_OPEN_ROW_PREFIX = "details:"


class ClusterObject(NamedTuple):
    """Something that has a detail page.

    Attributes:
        path: Identifies it in the cluster, such as "ceph/pool/rbd".
        category: A translated noun for its type, such as "Pool".
        open_action_id: The action ID that opens its detail page; see `open_row_action_id`.
        status: Its display state and status text, and optionally a remark. Empty if it has no status.
        depends_on: The paths of the objects that it needs directly. The reverse direction is derived.
        detail: A few words that follow the name, such as a share's directory.
        is_stale: Whether it comes from an earlier reading. Set for all objects of a subsystem that cannot be read.
        json_state: Its own state in JSON output, where that is more cautious than the window's. Scripts compare it.
    """

    path: str
    name: str
    category: str
    icon: str
    open_action_id: str
    status: Sequence[str] = ()
    depends_on: Sequence[str] = ()
    detail: str = ""
    is_stale: bool = False
    json_state: str = ""

    @property
    def display_state(self) -> str:
        """The state of its badge. Old data never says that it works, but a fault stays visible."""
        state = self.status[0] if self.status else ""
        return "stale" if self.is_stale and state in WORKING_STATES else state


class ObjectGraph:
    """Finds an object's neighbours in both directions.

    Attributes:
        unread_subsystems: The IDs of the subsystems whose objects may be missing, because they have no current reading.
    """

    def __init__(self, objects: Iterable[ClusterObject] = (), unread_subsystems: Iterable[str] = ()) -> None:
        self.unread_subsystems = frozenset(unread_subsystems)
        self.objects = {item.path: item for item in objects}
        self._dependents: dict[str, list[ClusterObject]] = {}
        for item in self.objects.values():
            for path in dict.fromkeys(item.depends_on):
                self._dependents.setdefault(path, []).append(item)

    def dependencies(self, path: str) -> list[ClusterObject]:
        """Return what the object needs directly."""
        paths = self.objects[path].depends_on if path in self.objects else ()
        return self.resolve(paths)

    def resolve(self, paths: Iterable[str]) -> list[ClusterObject]:
        """Return the objects with these paths. One that no subsystem reports has the status Unknown and no page."""
        return [self.objects.get(path) or _unknown_object(path) for path in dict.fromkeys(paths)]

    def dependents(self, path: str) -> list[ClusterObject]:
        """Return the objects that need this one directly."""
        return list(self._dependents.get(path, ()))


def _unknown_object(path: str) -> ClusterObject:
    name = path.rpartition("/")[2].replace("%2F", "/")
    return ClusterObject(
        path, name, category="", icon="circle-dashed", open_action_id="", status=("unknown", _("Unknown"))
    )


# ---- The objects that several subsystems refer to


def node_path(node: str) -> str:
    return resource_path("node", node)


def node_paths(nodes: Iterable[str]) -> list[str]:
    """Return the paths of these nodes, leaving out empty names."""
    return [node_path(node) for node in nodes if node]


def volume_path(volume: str) -> str:
    return resource_path("gluster", "volume", volume)


def failover_volume_path(volume: str) -> str:
    return resource_path("share", "failover", volume)


def smb_share_path(share: str) -> str:
    return resource_path("share", "smb", share)


def nfs_export_path(export: str) -> str:
    return resource_path("share", "nfs", export)


def swarm_service_path(service: str) -> str:
    return resource_path("docker", "service", service)


def registered_service_path(store: str, service: str) -> str:
    """Return the path of a service in Consul or etcd."""
    return resource_path("services", store, service)


# ---- Action IDs


def open_row_action_id(place: str, row_key: str) -> str:
    """Return the action ID that opens the detail page of a row. `place` is the action ID that shows its table."""
    return f"{_OPEN_ROW_PREFIX}{quote(place, safe=':/')}#{row_key}"


def parse_open_row_action_id(action_id: str) -> tuple[str, str] | None:
    """Return the arguments of `open_row_action_id`, or None for any other action ID."""
    if not action_id.startswith(_OPEN_ROW_PREFIX):
        return None
    place, _separator, row_key = action_id.removeprefix(_OPEN_ROW_PREFIX).partition("#")
    return unquote(place), row_key
