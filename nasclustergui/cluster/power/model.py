"""What is known about the nodes before a shutdown or start."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.profile import Profile
from nasclustergui.session.state import ClusterState

DRIVER = "power"
MAC_ADDRESSES_FILE = "/var/lib/nascluster/wake-on-lan"  # Lines of "MAC NODE"
START_TIMEOUT = 900.0  # seconds


@dataclass(frozen=True)
class NodePower:
    """A node that responds.

    Attributes:
        records: The keys of the tasks that a shutdown has stopped, and that have not been started since.
        stored_mac_addresses: The name of the node that has each MAC address, as of the last shutdown.
        running: By task key, what a shutdown would stop. This and the following are not read for a start.
        manual_mounts: The mounts that a start would not bring back.
        unreadable_tasks: By task name, why it is unknown what runs.
    """

    has_systemd: bool = True
    records: frozenset[str] = frozenset()
    has_missing_mounts: bool = False
    has_alertmanager: bool = False
    mac_addresses: tuple[str, ...] = ()
    stored_mac_addresses: Mapping[str, str] = field(default_factory=dict)
    running: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    manual_mounts: tuple[str, ...] = ()
    unreadable_tasks: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class PowerFacts:
    """The nodes that respond, and the error of each `missing` one."""

    profile: Profile
    nodes: Mapping[str, NodePower]
    missing: Mapping[str, str] = field(default_factory=dict)

    @property
    def alertmanager_nodes(self) -> list[str]:
        return [name for name, node in self.nodes.items() if node.has_alertmanager]

    @property
    def nodes_by_mac_address(self) -> dict[str, str]:
        """The current addresses of the nodes that respond, and the stored ones of the others."""
        stored = (entry for node in self.nodes.values() for entry in node.stored_mac_addresses.items())
        current = {mac: name for name, node in self.nodes.items() for mac in node.mac_addresses}
        return {mac: name for mac, name in stored if name in self.missing} | current


@dataclass(frozen=True)
class ShutdownFacts:
    power: PowerFacts
    state: ClusterState
