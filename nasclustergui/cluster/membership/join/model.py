"""The preflight checks for joining the pool and etcd, their findings, and the facts they are based on."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from urllib.parse import urlsplit

from nasclustergui.cluster.administrators.model import KeyAdmission
from nasclustergui.cluster.membership.join.client_certificate import CertificateAuthority
from nasclustergui.cluster.power.ups.model import UpsExtension
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import NodeError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import NodeProfile, NodeRole
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.firewall.membership import BlockedConnection, FirewallChanges
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatStatus
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection, PortStatus
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState, Peer
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey


class JoinCheck(StrEnum):
    """The preflight checks, in display order."""

    SSH = "ssh"
    SUDO = "sudo"
    HOSTNAME = "hostname"
    NAME_RESOLUTION = "names"
    CLOCK = "clock"
    VERSIONS = "versions"
    PORTS = "ports"
    GLUSTERD = "glusterd"
    CLUSTER_STORE = "etcd"  # the cluster's store, which may also be Consul
    DISKS = "disks"
    LEFTOVERS = "leftovers"  # data from an earlier cluster


def check_title(check: JoinCheck, store: StoreKind | None = None) -> str:
    return {
        JoinCheck.SSH: _("SSH login"),
        JoinCheck.SUDO: _("Root access"),
        JoinCheck.HOSTNAME: _("Host name"),
        JoinCheck.NAME_RESOLUTION: _("Names and addresses"),
        JoinCheck.CLOCK: _("Clock"),
        JoinCheck.VERSIONS: _("Versions"),
        JoinCheck.PORTS: _("Ports"),
        JoinCheck.GLUSTERD: _("GlusterFS"),
        JoinCheck.CLUSTER_STORE: _("Consul and heartbeat") if store is StoreKind.CONSUL else _("etcd and heartbeat"),
        JoinCheck.DISKS: _("Disks for bricks"),
        JoinCheck.LEFTOVERS: _("Old cluster data"),
    }[check]


@stored_as(planned_fix="fix")
@dataclass(frozen=True)
class JoinFinding:
    """One result of a preflight check.

    Attributes:
        severity: UNKNOWN means that it could not be tested.
        hint: What the user can do about it.
        planned_fix: What the join plan does about it. A finding with a fix does not block the join.
        error: The login error, for the host key dialogs.
        needs_certificate: Whether it blocks only until the heartbeat is given a client certificate.
        missing_package: The package whose installation resolves it.
    """

    check: JoinCheck
    severity: Severity
    text: str
    hint: str = ""
    planned_fix: str = ""
    error: NodeError | None = None
    needs_certificate: bool = False
    missing_package: str = ""

    @property
    def is_blocking(self) -> bool:
        return self.severity is Severity.CRITICAL and not self.planned_fix


@dataclass(frozen=True)
class JoinFacts:
    """Everything known about a joining machine and its connections to the other nodes.

    Fields that could not be read are None or empty.

    Attributes:
        node: The machine, from the profile or as entered.
        role: Its intended role.
        other_nodes: The other nodes of the profile.
        node_errors: Why one of them could not be queried, by name.
        machine: The system information of the machine.
        glusterd_config: The configuration that its glusterd has stored.
        connected_peers: The peers that its glusterd reports as connected.
        heartbeat: The state of its heartbeat, the systemd service that keeps its registration alive.
        other_machines: The system information of the other nodes, by name.
        other_glusterd_configs: Their glusterd configuration, by name.
        clock_offsets: Each node's clock relative to this workstation, including the machine's own.
        gluster_error: Why the pool could not be read.
        etcd_error: Why etcd could not be read.
        lifecycle_error: Why the steps that other subsystems add to the join could not be read.
        etcd_endpoints: The client URLs of the etcd members.
        has_etcd: Whether the profile configures etcd.
        node_addresses: The address of each other node, by the name that the cluster uses for it.
        address: The address of the machine.
        resolved_by_machine: The addresses to which the machine resolves each name.
        resolved_by_nodes: The addresses to which each node resolves the machine's name.
        outbound_ports: The result of connecting from the machine to each (address, port).
        inbound_ports: For each node, the result of connecting to each (address, port) of the machine.
        heartbeat_login: The etcd login for its heartbeat, as far as its files show.
        heartbeat_login_error: What etcdctl printed when that login was tried; "" on success, None if not tried.
        needs_ca_certificate: Whether it lacks etcd's CA certificate and needs this workstation's copy.
        lifecycle_steps: What subsystems other than GlusterFS and etcd add to the join.
        etcd_users_and_roles: The etcd users and roles, or None if our login may not list (and so not create) them.
        certificate_required: Whether etcd requires client certificates.
        glusterd_enabled: Whether its glusterd starts at boot, or None if unknown.
        has_gluster: Whether the cluster uses GlusterFS.
        consul: What Consul knows about it, or None if the profile has no Consul.
        connections_to_open: The failed connections for which `firewall_changes` has a rule.
        source_addresses: The machine's permanent addresses. They are read only if volumes are restricted.
    """

    node: NodeProfile
    role: NodeRole = NodeRole.WORKER
    other_nodes: tuple[str, ...] = ()
    node_errors: Mapping[str, str] = field(default_factory=dict)
    machine: MachineInspection | None = None
    glusterd_config: NodeConfig | None = None
    connected_peers: tuple[str, ...] = ()
    disks: tuple[Disk, ...] = ()
    heartbeat: HeartbeatStatus | None = None
    other_machines: Mapping[str, MachineInspection] = field(default_factory=dict)
    other_glusterd_configs: Mapping[str, NodeConfig] = field(default_factory=dict)
    clock_offsets: Mapping[str, ClockOffset] = field(default_factory=dict)
    gluster: GlusterState | None = None
    gluster_error: str = ""
    etcd: EtcdState | None = None
    etcd_error: str = ""
    lifecycle_error: str = ""
    guard_steps: tuple[Step, ...] = ()
    gluster_tls: TlsSurvey = field(default_factory=TlsSurvey)
    etcd_endpoints: tuple[str, ...] = ()
    has_etcd: bool = False
    node_addresses: Mapping[str, str] = field(default_factory=dict)
    address: str = ""
    resolved_by_machine: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    resolved_by_nodes: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    outbound_ports: Mapping[tuple[str, int], PortStatus] = field(default_factory=dict)
    inbound_ports: Mapping[str, Mapping[tuple[str, int], PortStatus]] = field(default_factory=dict)
    heartbeat_login: HeartbeatLogin = field(default_factory=HeartbeatLogin)
    heartbeat_login_error: str | None = None
    needs_ca_certificate: bool = False
    etcd_users_and_roles: tuple[frozenset[str], frozenset[str]] | None = None
    lifecycle_steps: LifecycleSteps = field(default_factory=LifecycleSteps)
    certificate_required: bool = False
    stored_ca: CertificateAuthority | None = None
    glusterd_enabled: bool | None = None
    has_gluster: bool = True
    consul: ConsulNodeFacts | None = None
    firewall_changes: FirewallChanges = field(default_factory=FirewallChanges)
    connections_to_open: tuple[BlockedConnection, ...] = ()
    source_addresses: tuple[str, ...] = ()
    ups: UpsExtension = field(default_factory=UpsExtension)
    administrator_keys: KeyAdmission = field(default_factory=KeyAdmission)
    node_list_steps: tuple[Step, ...] = ()

    @property
    def names_and_addresses(self) -> tuple[str, ...]:
        """What the profile, the pool and the machine itself call it."""
        in_pool = self.gluster_peer.hostnames if self.gluster_peer else ()
        return (self.node.host, self.address, *self.source_addresses, *in_pool)

    @property
    def consul_store_facts(self) -> ConsulNodeFacts | None:
        """`consul` if the cluster's own keys are in Consul, otherwise None."""
        return self.consul if self.consul and self.consul.is_cluster_store else None

    @property
    def store(self) -> StoreKind | None:
        """Where the node registers."""
        if self.consul_store_facts:
            return StoreKind.CONSUL
        return StoreKind.ETCD if self.has_etcd else None

    @property
    def heartbeat_endpoints(self) -> tuple[str, ...]:
        """The URLs that its heartbeat should use."""
        return (self.consul_store_facts.agent_url,) if self.consul_store_facts else self.etcd_endpoints

    @property
    def will_run_etcd(self) -> bool:
        """Whether it is meant to be an etcd member. With only Consul, a manager is not."""
        return self.role == NodeRole.MANAGER and (self.has_etcd or self.consul is None)

    @property
    def needs_etcd_membership(self) -> bool:
        return self.will_run_etcd and self.etcd_member is None

    @property
    def is_heartbeat_active(self) -> bool:
        return self.heartbeat is not None and self.heartbeat.running and self.registration is not None

    @property
    def name(self) -> str:
        return self.node.name

    @property
    def is_storage_node(self) -> bool:
        """Whether it is to be a peer of the pool. Edge nodes are not."""
        return self.has_gluster and self.role != NodeRole.COMPUTE_ONLY

    @property
    def gluster_peer(self) -> Peer | None:
        """The machine's entry in the pool, matched by name or address.

        A clone shares a peer's UUID but does not match.
        """
        for peer in self.gluster.peers if self.gluster else ():
            other = self.other_machines.get(peer.node)
            # Another machine can have one of this machine's addresses too, such as that of Docker's bridge.
            foreign = other.addresses if other and not self.duplicate_of else ()
            if peer.node == self.name or any(self._is_own_host(host) for host in peer.hostnames if host not in foreign):
                return peer
        return None

    @property
    def duplicate_of(self) -> str:
        """The name of another node in the profile that is the same machine, or ""."""
        return next((name for name in self.other_nodes if self._is_own_host(self.node_addresses.get(name, name))), "")

    def _is_own_host(self, host: str) -> bool:
        own_addresses = self.machine.addresses if self.machine else ()
        return host == self.name or host in own_addresses or self.node_addresses.get(host) in own_addresses

    @property
    def etcd_member(self) -> Member | None:
        for member in self.etcd.members if self.etcd else ():
            hosts = (urlsplit(url).hostname or "" for url in (*member.client_urls, *member.peer_urls))
            if self.name in (member.node, member.name) or any(map(self._is_own_host, hosts)):
                return member
        return None

    @property
    def registration(self) -> Registration | None:
        """The machine's leased registration in the cluster's store."""
        state = self.consul_store_facts.state if self.consul_store_facts else self.etcd
        registrations = state.node_records.registrations if state else ()
        return next((registration for registration in registrations if registration.name == self.name), None)


@dataclass(frozen=True)
class JoinReport:
    facts: JoinFacts
    findings: tuple[JoinFinding, ...]

    @property
    def blocking_findings(self) -> tuple[JoinFinding, ...]:
        return tuple(finding for finding in self.findings if finding.is_blocking)

    def blocking_findings_with(self, login: HeartbeatLogin) -> tuple[JoinFinding, ...]:
        """Return the obstacles that remain if the heartbeat uses `login`."""
        return tuple(finding for finding in self.blocking_findings if not (finding.needs_certificate and login.cert))

    def findings_for(self, check: JoinCheck) -> tuple[JoinFinding, ...]:
        return tuple(finding for finding in self.findings if finding.check is check)
