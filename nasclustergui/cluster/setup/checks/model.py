"""What is known about the machines before the setup, and the findings of the checks."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from ipaddress import ip_interface, ip_network

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection, PortStatus
from nasclustergui.machines.service_catalog import BRICK_PORTS
from nasclustergui.subsystems.gluster.peers.model import NodeConfig

DEFAULT_BRICK_PORTS = (BRICK_PORTS.first, BRICK_PORTS.last)


class SetupCheck(StrEnum):
    """The checks, in display order."""

    LOGIN = "login"
    DISTRIBUTION = "distribution"
    NAME_RESOLUTION = "names"
    CLOCK = "clock"
    NETWORK = "network"
    PORTS = "ports"
    SIZING = "sizing"
    LEFTOVERS = "leftovers"


def check_title(check: SetupCheck) -> str:
    return {
        SetupCheck.LOGIN: _("SSH login"),
        SetupCheck.DISTRIBUTION: _("Operating system"),
        SetupCheck.NAME_RESOLUTION: _("Names and addresses"),
        SetupCheck.CLOCK: _("Clock"),
        SetupCheck.NETWORK: _("Network"),
        SetupCheck.PORTS: _("Ports"),
        SetupCheck.SIZING: _("Sizing"),
        SetupCheck.LEFTOVERS: _("Old cluster data"),
    }[check]


@dataclass(frozen=True)
class CheckResult:
    """One result of a check: a sentence without a full stop, and what to do about it."""

    severity: Severity
    text: str
    remedy: str = ""


@dataclass(frozen=True)
class SetupFinding:
    """A result of one check on one machine. `error` is set if the machine could not be read."""

    node: str
    check: SetupCheck
    severity: Severity
    text: str
    remedy: str = ""
    error: NasError | None = None

    @property
    def is_blocking(self) -> bool:
        return self.severity is Severity.CRITICAL


class NetworkPathStatus(StrEnum):
    """What reaches an address, as printed by `resources/setup/paths.sh`."""

    FULL_MTU = "full-size"
    SMALL_PACKETS_ONLY = "small-only"
    FILTERED = "filtered"  # It answers ARP, but nothing else.
    ABSENT = "absent"  # There is no route, or it does not answer ARP.
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class InterfaceAddress:
    """An address with its prefix length, such as "10.0.0.11/24". A dynamic one comes from DHCP or SLAAC."""

    cidr: str
    interface: str
    mtu: int = 1500
    is_dynamic: bool = False

    @property
    def ip(self) -> str:
        return self.cidr.partition("/")[0]

    @property
    def network(self) -> str:
        return str(ip_interface(self.cidr).network)


@dataclass(frozen=True)
class ClusterOwner:
    """The cluster for which a machine was set up, and its name there."""

    cluster: str
    node: str


@dataclass(frozen=True)
class OsdUnit:
    """The systemd unit of one of the machine's OSDs."""

    unit: str
    is_active: bool


@dataclass(frozen=True)
class MachineSurvey:
    """One machine as the checks found it.

    Attributes:
        address: Where the other nodes reach it.
        storage_address: Its address in the separate storage network, or "".
        distribution: The ID in /etc/os-release.
        tools: Which of systemd, apt-get, ip, ss and ntp (any time service but systemd's) it has.
        free_bytes_by_mount: The free space of the system's file systems, by mount point.
        programs_by_port: The program that listens on each TCP port.
        is_member: Whether it belongs to the described cluster, whose setup may be unfinished.
        is_set_up: Whether a run of the setup has completed it. Later runs do not repair it.
        has_failover_volume: Whether a run has completed it with a failover volume instead of GlusterFS.
        missing_drivers: Which of the kernel modules that a failover volume needs it lacks.
        has_ceph_filter: Whether it admits only the nodes and the named clients to Ceph's ports.
        osds_by_disk: The OSD on each disk that has one, by device path.
        cloud_init_manages_hosts: Whether cloud-init rewrites /etc/hosts at every boot.
        brick_port_range: The first and the last port that glusterd may give to a brick.
        resolved_names: The addresses to which it resolves the machines' names.
        network_paths: What it can send to each address of the other machines, and to the virtual IP.
        outbound_ports: The result of connecting to each (address, port) of the other machines.
    """

    name: str
    address: str = ""
    storage_address: str = ""
    inspection: MachineInspection = field(default_factory=MachineInspection)
    distribution: str = ""
    tools: frozenset[str] = frozenset()
    cores: int = 0
    memory_bytes: int = 0
    free_bytes_by_mount: Mapping[str, int] = field(default_factory=dict)
    interfaces: tuple[InterfaceAddress, ...] = ()
    programs_by_port: Mapping[int, str] = field(default_factory=dict)
    clock_offset: ClockOffset = field(default_factory=lambda: ClockOffset(0.0, 0.0))
    glusterd: NodeConfig = field(default_factory=lambda: NodeConfig(""))
    firewall: FirewallFacts = field(default_factory=FirewallFacts)
    owner: ClusterOwner | None = None
    is_member: bool = False
    is_set_up: bool = False
    has_failover_volume: bool = False
    missing_drivers: tuple[str, ...] = ()
    has_ceph_configuration: bool = False
    has_ceph_filter: bool = False
    osds_by_disk: Mapping[str, OsdUnit] = field(default_factory=dict)
    cloud_init_manages_hosts: bool = False
    masked_units: frozenset[str] = frozenset()
    brick_port_range: tuple[int, int] = DEFAULT_BRICK_PORTS
    resolved_names: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    network_paths: Mapping[str, NetworkPathStatus] = field(default_factory=dict)
    outbound_ports: Mapping[tuple[str, int], PortStatus] = field(default_factory=dict)

    def find_interface_address(self, ip: str) -> InterfaceAddress | None:
        return next((address for address in self.interfaces if address.ip == ip), None)

    def address_in(self, network: str) -> InterfaceAddress | None:
        """Return its first address in a network, which may be given by any address, as in "10.0.0.100/24"."""
        wanted = ip_network(network, strict=False)
        return next((address for address in self.interfaces if ip_interface(address.cidr).ip in wanted), None)

    def address_pairs_with(self, other: MachineSurvey) -> list[tuple[InterfaceAddress, InterfaceAddress]]:
        """Return its own and the other machine's address in each network that the cluster uses."""
        pairs = dict.fromkeys([(self.address, other.address), (self.storage_address, other.storage_address)])
        links = (
            (self.find_interface_address(source), other.find_interface_address(target))
            for source, target in pairs
            if source != target
        )
        return [(source, target) for source, target in links if source and target]


@dataclass(frozen=True)
class CheckReport:
    """All findings, and the survey of each machine that could be read."""

    findings: tuple[SetupFinding, ...] = ()
    machines: Mapping[str, MachineSurvey] = field(default_factory=dict)

    @property
    def blocking_findings(self) -> tuple[SetupFinding, ...]:
        return tuple(finding for finding in self.findings if finding.is_blocking)

    def raise_if_blocked(self) -> None:
        """Raise InvalidInput for the first finding that prevents the setup. Its details list all of them."""
        lines = [f"{finding.node}: {finding.text}." for finding in self.blocking_findings]
        if lines:
            raise InvalidInput(lines[0], hint=self.blocking_findings[0].remedy, details="\n".join(lines))
