"""The facts from which a new Ceph cluster is planned."""

from dataclasses import dataclass, field

from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards

CONFIGURATION_FILE = "/etc/ceph/ceph.conf"
# The first line of a ceph.conf that the setup wrote. It never touches a cluster without this line.
CONFIGURATION_HEADER = "# Created by nasclustergui"
ADMIN_KEYRING = "/etc/ceph/ceph.client.admin.keyring"
MONITOR_COUNT = 3
MANAGER_COUNT = 2


@dataclass(frozen=True)
class CephSetupNode:
    """What a node already has of Ceph.

    Attributes:
        configuration: Its ceph.conf, or "".
        has_daemon_data: Whether it has the data directory of any daemon, also of cephadm or MicroCeph.
        running_daemons: Which of "mon" and "mgr" are active and enabled.
        other_ports: The ports in Ceph's range on which other programs listen.
    """

    name: str
    address: str
    hostname: str
    boot_id: str
    configuration: str = ""
    has_daemon_data: bool = False
    running_daemons: frozenset[str] = frozenset()
    is_clock_synchronized: bool = True
    has_admin_keyring: bool = False
    has_monitor_keyring: bool = False
    safeguards: NodeSafeguards = field(default_factory=NodeSafeguards)
    other_ports: tuple[int, ...] = ()

    @property
    def has_app_generated_config(self) -> bool:
        return self.configuration.startswith(CONFIGURATION_HEADER)


@dataclass(frozen=True)
class CephSetupFacts:
    """All nodes that could be read."""

    nodes: tuple[CephSetupNode, ...]
