"""What the user asks of the setup, and what it knows about the nodes."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Interface
from pathlib import PurePosixPath

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.profile import Profile
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts
from nasclustergui.subsystems.share.holders.facts import HolderFacts
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.domain import DomainLookup
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.facts import NfsCandidate

DEFAULT_NAME = "NAS"
DEFAULT_WORKGROUP = "WORKGROUP"
# A node's earlier configuration is in the first directory during the setup, and in the second one after it.
UNFINISHED_SETUP_BACKUP_DIR = "/var/lib/nascluster/samba-before-ctdb.unfinished"
SAMBA_BACKUP_DIR = "/var/lib/nascluster/samba-before-ctdb"


@dataclass(frozen=True)
class SmbClusterSpec:
    """A cluster of Samba servers. Empty values stand for the existing cluster's, or for the defaults.

    Attributes:
        volume: The GlusterFS volume that holds the cluster lock.
        addresses: The floating addresses, with or without their prefix length.
        name: The NetBIOS name that all nodes share.
        has_lock_in_ceph: Whether the pool of the failover volumes holds the cluster lock instead.
        announces_name: Whether a new cluster announces its name with mDNS and WS-Discovery.
    """

    volume: str = ""
    addresses: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    name: str = ""
    workgroup: str = ""
    has_lock_in_ceph: bool = False
    announces_name: bool = False


@dataclass(frozen=True)
class VolumeFacts:
    """A GlusterFS volume. `tolerates_failure` says whether it stays writable without any one of its bricks."""

    is_started: bool = True
    tolerates_failure: bool = True
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class SambaFacts:
    """A node's Samba configuration. `global_parameters` has only those that differ from the defaults."""

    is_configured: bool = False
    is_valid: bool = True
    global_parameters: Mapping[str, str] = field(default_factory=dict)
    shares: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    has_share_acls: bool = False


@dataclass(frozen=True)
class CtdbFacts:
    """A node's CTDB configuration.

    Attributes:
        nodes_file_lines: A removed node stays as a comment, because lines are node numbers.
        is_managed_by_app: Whether this application wrote it.
        is_setup_unfinished: Whether a setup was interrupted on the node.
    """

    nodes_file_lines: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    cluster_lock: str = ""
    is_managed_by_app: bool = False
    is_setup_unfinished: bool = False

    @property
    def private_addresses(self) -> tuple[str, ...]:
        return tuple(line for line in self.nodes_file_lines if not line.startswith("#"))


@dataclass(frozen=True)
class SmbNodeFacts:
    """What was found on one node.

    Attributes:
        private_address: Its private address, at which the other CTDB nodes reach it.
        interfaces: The network interface of each permanent IPv4 address.
        all_addresses: All of its addresses, including floating ones.
        vfs_packages: What it must install for Samba's module glusterfs_fuse.
        smb_listeners: The programs that listen on port 445.
        enabled_mount_names: The names of the mounts that have an enabled service.
        samba_group_options: The volume options that GlusterFS's group "samba" sets.
    """

    name: str
    private_address: str
    interfaces: Mapping[IPv4Interface, str]
    packages: PackageFacts
    firewall: FirewallFacts = field(default_factory=FirewallFacts)
    all_addresses: tuple[str, ...] = ()
    vfs_packages: tuple[str, ...] = ()
    allows_realtime: bool = True
    smb_listeners: tuple[str, ...] = ()
    active_units: tuple[str, ...] = ()
    enabled_units: tuple[str, ...] = ()
    volumes: Mapping[str, VolumeFacts] = field(default_factory=dict)
    enabled_mount_names: tuple[str, ...] = ()
    samba_group_options: tuple[str, ...] = ()
    users: tuple[LocalUser, ...] = ()
    groups: tuple[LocalGroup, ...] = ()
    samba: SambaFacts = field(default_factory=SambaFacts)
    ctdb: CtdbFacts = field(default_factory=CtdbFacts)
    holder: HolderFacts = field(default_factory=HolderFacts)

    @property
    def is_ctdb_member(self) -> bool:
        """Whether it is a completely configured node of a CTDB cluster."""
        return bool(self.ctdb.private_addresses) and not self.ctdb.is_setup_unfinished

    @property
    def share_node(self) -> ShareNode:
        return ShareNode(
            self.name, global_parameters=self.samba.global_parameters, users=self.users, groups=self.groups
        )

    def user_id(self, name: str) -> int | None:
        return next((user.uid for user in self.users if user.name == name), None)

    def address_in_same_subnet(self, address: IPv4Address) -> IPv4Interface | None:
        """Return its permanent address in the same network."""
        return next((own for own in self.interfaces if address in own.network), None)


@dataclass(frozen=True)
class SmbSetupFacts:
    """The input of the setup's plan.

    Attributes:
        errors: Why each of the other nodes could not be read.
        central_netbios_name: The NetBIOS name in the central configuration, like `central_workgroup`.
        share_state: The shares and accounts of the existing CTDB cluster.
        nfs_candidates: The nodes outside that cluster, if it serves NFS.
        domain_lookups: What the nodes outside that cluster reach of the domain, if there is one and they can tell.
    """

    profile: Profile
    nodes: Mapping[str, SmbNodeFacts]
    errors: Mapping[str, str] = field(default_factory=dict)
    central_netbios_name: str = ""
    central_workgroup: str = ""
    share_state: ShareState | None = None
    nfs_candidates: Mapping[str, NfsCandidate] = field(default_factory=dict)
    domain_lookups: Mapping[str, DomainLookup] = field(default_factory=dict)

    @property
    def ctdb_members(self) -> tuple[SmbNodeFacts, ...]:
        """The nodes of the existing CTDB cluster, running ones first."""
        members = (node for node in self.nodes.values() if node.is_ctdb_member)
        return tuple(sorted(members, key=lambda node: "ctdb" not in node.active_units))

    @property
    def domain_member(self) -> ShareNode | None:
        """A node whose domain the cluster is in, or would join."""
        nodes = (node.share_node for node in self.ctdb_members or self.nodes.values())
        return next((node for node in nodes if node.is_domain_member), None)

    @property
    def volumes(self) -> Mapping[str, VolumeFacts]:
        return {name: volume for node in self.nodes.values() for name, volume in node.volumes.items()}

    @property
    def default_spec(self) -> SmbClusterSpec:
        """The existing cluster, or else the suggestion for a new one."""
        if self.ctdb_members:
            member = self.ctdb_members[0]
            has_lock_in_ceph = FAILOVER_POOL in member.ctdb.cluster_lock.split()
            has_own_volume = member.ctdb.is_managed_by_app and not has_lock_in_ceph
            return SmbClusterSpec(
                volume=PurePosixPath(member.ctdb.cluster_lock).parent.parent.name if has_own_volume else "",
                has_lock_in_ceph=has_lock_in_ceph,
                addresses=member.ctdb.addresses,
                nodes=tuple(node.name for node in self.ctdb_members),
                name=member.samba.global_parameters.get("netbios name", member.name.upper()),
                workgroup=member.samba.global_parameters.get("workgroup", DEFAULT_WORKGROUP),
            )
        domain_workgroup = self.domain_member.global_parameters.get("workgroup") if self.domain_member else ""
        workgroups = (node.samba.global_parameters.get("workgroup") for node in self.nodes.values())
        return SmbClusterSpec(
            nodes=(*(node.name for node in self.nodes.values() if node.volumes), *self.errors),
            name=self.central_netbios_name or DEFAULT_NAME,
            workgroup=domain_workgroup or self.central_workgroup or next(filter(None, workgroups), DEFAULT_WORKGROUP),
        )
