"""The cluster as a grid: nodes are columns, and each thing that spans nodes is a row."""

from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cached_property
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_percent

# The display (theme) states, which select icon and colour, of members, rows and nodes, most urgent first.
STATES_BY_URGENCY = ("critical", "warn", "wait", "drain", "stale", "unknown", "busy", "maint", "info", "ok", "stopped")
# The states that need no attention. Only what is in one of them is ever collapsed.
NO_ATTENTION_STATES = frozenset({"info", "ok", "stopped"})
# The states that say that something works, and so must not be shown from old data.
WORKING_STATES = frozenset({"info", "ok", "busy"})


class Layer(StrEnum):
    """The sections of the topology, from top to bottom."""

    CLIENT_ACCESS = "client-access"
    STORAGE = "storage"
    CONTAINERS = "containers"
    COORDINATION = "coordination"

    @property
    def heading(self) -> str:
        return {
            Layer.CLIENT_ACCESS: _("Client access"),
            Layer.STORAGE: _("Storage"),
            Layer.CONTAINERS: _("Containers"),
            Layer.COORDINATION: _("Coordination"),
        }[self]


@dataclass(frozen=True)
class TopologyNode:
    """A node, which is a column of the topology.

    Attributes:
        key: A stable, unique identifier. Members refer to the node by it.
        failure_domain: Its failure domain, such as "Rack A", or "" if unknown.
        state: A theme state, such as "ok", "warn", "critical" or "stale".
        status_text: The status label, such as "Online" or "Disk failed".
        cpu_percent: From 0 to 100, or None if currently unknown.
        in_profile: False for a host that is only known as a member of a row.
    """

    key: str
    name: str
    address: str = ""
    role: str = ""
    failure_domain: str = ""
    state: str = "ok"
    status_text: str = ""
    cpu_percent: float | None = None
    is_leader: bool = False
    holds_virtual_ip: bool = False
    in_profile: bool = True

    def description(self) -> str:
        """Describe the node in text, such as "node3, manager, 10.20.0.13, Rack C, Disk failed, CPU 29 %"."""
        parts = [self.name, self.role, self.address, self.failure_domain, self.status_text]
        if self.is_leader:
            parts.append(_("Leader"))
        if self.holds_virtual_ip:
            parts.append(_("holds the virtual IP"))
        if self.cpu_percent is not None:
            parts.append(_("CPU {percent}").format(percent=format_percent(self.cpu_percent)))
        return ", ".join(part for part in parts if part)


class TopologyMember(NamedTuple):
    """The part of a row that is on one node, such as a brick or a backend server. A node may have several.

    Attributes:
        node: The node's name in the profile. Any other name gets a column under "Not in profile".
        state: A theme state.
        label: A word or two below the marker, such as "leader" or "offline". Required unless the state is "ok".
        detail: More for the tooltip and screen readers, such as the brick's path.
        icon: Replaces the marker's icon while the member needs no attention, such as "crown".
    """

    node: str
    state: str = "ok"
    label: str = ""
    detail: str = ""
    icon: str = ""

    def as_stale(self) -> TopologyMember:
        """Return the member as it is shown from old data: a fault stays visible, but nothing is said to work."""
        return self._replace(state="stale", label=_("stale")) if self.state in WORKING_STATES else self


@dataclass(frozen=True)
class TopologyRow:
    """Something that spans nodes, such as a virtual IP, a replica set or an etcd cluster.

    Attributes:
        key: A stable identifier that starts with the subsystem's ID, such as "gluster/data/1".
        name: The object's name.
        type_label: What it is, such as "replica 3" or "virtual IP".
        state: The theme state of the whole.
        status_text: What is wrong, such as "No quorum". Required unless the state is "ok".
        open_action_id: The action ID that opens the object, such as "gluster.open:data".
        part_label: Tells apart the rows of one object, such as "set 2". Such rows have the same action and can be
            collapsed into one.
        object_path: The object whose status it shows, if that is not its `key`.
    """

    key: str
    layer: Layer
    name: str
    members: tuple[TopologyMember, ...] = ()
    type_label: str = ""
    icon: str = "layers"
    state: str = "ok"
    status_text: str = ""
    open_action_id: str = ""
    part_label: str = ""
    object_path: str = ""

    @cached_property
    def needs_attention(self) -> bool:
        return self.state not in NO_ATTENTION_STATES or any(
            member.state not in NO_ATTENTION_STATES for member in self.members
        )

    @property
    def full_name(self) -> str:
        return f"{self.name}, {self.part_label}" if self.part_label else self.name

    def with_stale_status(self) -> TopologyRow:
        """Return the row without the claim that the whole works. A fault stays visible."""
        return replace(self, state="stale", status_text=_("Stale")) if self.state in WORKING_STATES else self

    def as_stale(self) -> TopologyRow:
        """Return the row and its members as they are shown from old data."""
        return replace(self.with_stale_status(), members=tuple(member.as_stale() for member in self.members))


@dataclass(frozen=True)
class Topology:
    """The nodes and rows of a cluster, in display order."""

    nodes: tuple[TopologyNode, ...] = ()
    rows: tuple[TopologyRow, ...] = ()

    def failure_domains(self) -> tuple[str, ...]:
        """Return the failure domains in order of first appearance."""
        return tuple(dict.fromkeys(node.failure_domain for node in self.nodes))


def online_count_text(online: int, total: int) -> str:
    """Return the status text of a row that has lost members."""
    return _("{online} of {total} online").format(online=online, total=total)
