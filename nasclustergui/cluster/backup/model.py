"""The content of a backup. The field names are stored, and a new field needs a default."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.ports import PortRule
from nasclustergui.core.profile import Profile
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.subsystem.backup import SavedService


@dataclass(frozen=True)
class SavedWorkstation:
    """The administrator's files.

    Attributes:
        profile: As TOML. It does not depend on ssh_config, and its paths are keys of `credentials`.
        credentials: Certificates, keys and known hosts, by their path within the cluster's certificate folder.
        settings: The shared settings of a cluster without a store, by file name.
        key_sources: Where the private SSH keys were.
    """

    profile: str
    credentials: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    settings: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    description: bytes = b""
    audit_log: bytes = field(default=b"", repr=False)
    key_sources: tuple[str, ...] = ()


@dataclass(frozen=True)
class SavedNode:
    """A node's base system, and its services by key. `hosts` maps the names in /etc/hosts to addresses."""

    address: str
    interface: str = ""
    os_name: str = ""
    os_release: str = ""
    uses_node_name: bool = False
    hostnames: tuple[str, ...] = ()
    hosts: Mapping[str, str] = field(default_factory=dict)
    has_time_service: bool = False
    time_servers: tuple[str, ...] = ()
    has_firewall: bool = False
    firewall_rules: tuple[PortRule, ...] = ()
    services: Mapping[str, SavedService] = field(default_factory=dict)


@dataclass(frozen=True)
class BackupGap:
    """Something that could not be saved. `node` is set if that node cannot be restored from the backup."""

    text: str
    node: str = ""


@dataclass(frozen=True)
class ClusterBackup:
    """One backup.

    Attributes:
        data: What belongs to no node, by service key.
        items: The nodes, bricks, shares and users that existed, for the reminder.
    """

    id: str
    created_at: float
    workstation: SavedWorkstation
    nodes: Mapping[str, SavedNode] = field(default_factory=dict)
    data: Mapping[str, Mapping[str, str]] = field(default_factory=dict, repr=False)
    gaps: tuple[BackupGap, ...] = ()
    items: tuple[str, ...] = ()

    @property
    def profile(self) -> Profile:
        return parse_profile(self.workstation.profile, source="")
