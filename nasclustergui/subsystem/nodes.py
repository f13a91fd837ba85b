"""What a subsystem contributes to the Nodes page and the topology diagram."""

from collections.abc import Callable, Iterable, Mapping
from enum import Enum, auto
from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.events import Action
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.profile import Profile
from nasclustergui.core.topology import TopologyRow
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem.binding import overrides

if TYPE_CHECKING:
    from nasclustergui.core.port_redirects import PortRedirect


class NodeComponent(NamedTuple):
    """Something that a subsystem has on a node, such as a brick or an etcd member.

    Attributes:
        node: The node's name in the profile.
        node_severity: The severity it gives the node unless something worse applies, such as "critical".
        status_text: The node's status text in that case, such as "Brick offline", or "" for no effect.
        status_detail: A detail for the status text, such as "of data".
        name: The label of its row below the node. Empty if it has no row.
        icon: The row's icon.
        key: The row's stable identifier.
        row_status: The severity, status text and remark shown in the row.
        belongs_to: What it belongs to, such as a volume.
        path: The directory that holds its data.
        device: The device that holds its data.
        usage_text: Its disk usage, as text.
        tooltip: Its full name, for the tooltip.
        repair_action: The action to offer if its disk fails.
        outage_affects_users: Whether users lose something while the node is offline.
        unresponsive: Whether it is not responding.
        can_join: Whether the node has not joined the service yet, but could.
        removal_blocker: A sentence on why the node cannot simply be removed from the cluster.
        stale: Whether the data comes from an earlier reading.
        is_virtual_ip: Whether it is a virtual IP that moves to another node on failure.
        disk_error: A sentence on why the file system that should hold `path` does not work.
        object_path: Its `ClusterObject.path`, by which it is linked to the disk that holds `path`.
        is_taken_out: Whether it was taken out of service on purpose, so that it need not work after a maintenance.
    """

    node: str
    node_severity: str = "ok"
    status_text: str = ""
    status_detail: str = ""
    name: str = ""
    icon: str = ""
    key: str = ""
    row_status: tuple[str, str, str] = ("ok", "", "")
    belongs_to: str = ""
    path: str = ""
    device: str = ""
    usage_text: str = ""
    tooltip: str = ""
    repair_action: Action | None = None
    outage_affects_users: bool = False
    unresponsive: bool = False
    can_join: bool = False
    removal_blocker: str = ""
    stale: bool = False
    is_virtual_ip: bool = False
    disk_error: str = ""
    object_path: str = ""
    is_taken_out: bool = False

    @property
    def row_severity(self) -> str:
        """The severity shown in its own row, such as "critical"."""
        return self.row_status[0]


class Role(NamedTuple):
    """A node's role in the cluster.

    Attributes:
        name: "worker" (storage and containers), "manager" (also an etcd member) or "edge" (containers only).
        stale: Whether the role comes from an earlier reading.
        is_leader: Whether the node is the leader.
    """

    name: str = ""
    stale: bool = False
    is_leader: bool = False


class NodeActionGroup(Enum):
    """Where an action stands in a node's menu."""

    GENERAL = auto()
    OPERATION = auto()  # Everyday changes, such as a reboot
    MAINTENANCE = auto()  # A submenu
    MEMBERSHIP = auto()


class NodeAction(NamedTuple):
    """An entry in a node's context menu. Selecting it emits the command "ID:NODE", which the window dispatches.

    Attributes:
        id: For example "terminal.open".
        unavailable_reason: Given the `ClusterState` and the node, returns why the action is unavailable, or "".
        has_button: Whether it also appears as a button above the table and on the node's page.
        destructive: Whether it is destructive. Such actions are listed last.
        shortcut: The keyboard shortcut, which applies to the selected node.
        group: Its place in the menu.
    """

    id: str
    icon: str
    title: str
    unavailable_reason: Callable[[Any, NodeState], str]
    has_button: bool = False
    destructive: bool = False
    shortcut: str = ""
    group: NodeActionGroup = NodeActionGroup.GENERAL


class NodeHooks[S]:
    """Hooks that contribute to the Nodes page and the topology diagram."""

    def node_components(self, state: S, profile: Profile) -> Iterable[NodeComponent]:
        """Return the service's components on the nodes."""
        return ()

    @cached_property
    def has_port_redirects(self) -> bool:
        """Whether the subsystem must be read to tell if a port is free."""
        return overrides(self, NodeHooks, "port_redirects")

    def port_redirects(self, state: S) -> Iterable[PortRedirect]:
        """Return the ports that the service takes on the nodes without listening on them."""
        return ()

    def node_actions(self) -> tuple[NodeAction, ...]:
        """Return the entries for a node's context menu, in the active language."""
        return ()

    def roles(self, state: S) -> Mapping[str, Role]:
        """Return the role of each node."""
        return {}

    def topology_rows(self, state: S, scenario: FailureScenario) -> Iterable[TopologyRow]:
        """Return a row for each thing that spans nodes, such as a replica set.

        The scenario is empty unless a failure is simulated; each row's state is then what it would be after that
        failure. The caller itself marks members on failed nodes as failed, and outdated rows as stale.
        """
        return ()
