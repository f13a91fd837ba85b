"""The facts about a node and etcd that are collected before its role is changed.

A "manager" is a node that is a voting member of etcd, and a "worker" is any other node.
"""

import stat
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.events import Severity
from nasclustergui.machines.firewall.membership import BlockedConnection, FirewallChanges
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.settings import KeyPairPaths


class PromotionStage(StrEnum):
    """How far a node's promotion from worker to manager has progressed."""

    NOT_MEMBER = "outside"
    UNSTARTED = "announced"  # a learner that has never started
    LEARNER = "learner"  # a running learner
    VOTER = "voter"  # a voting member


@dataclass(frozen=True)
class EtcdInstallation:
    """The etcd installation on a node."""

    version: str = ""  # "" if etcd is not installed
    installable_version: str = ""  # the version that apt-get would install
    active_state: str = ""  # systemd's ActiveState of etcd.service
    unit_file_state: str = ""
    load_state: str = ""
    # the settings of the running process, or of the file if none is running
    settings: Mapping[str, str] = field(default_factory=dict)
    file_settings: Mapping[str, str] = field(default_factory=dict)  # the ETCD_ variables in the environment file
    listening_ports: Mapping[int, str] = field(default_factory=dict)  # port → name of the listening program
    data_dir_entries: tuple[str, ...] = ()  # entries of the data directory
    data_dir: str = ""  # the directory that was inspected
    free_bytes: int | None = None  # free bytes in it, None if unknown
    clock_skew: float | None = None  # the node's clock minus this workstation's, in seconds; None if unknown
    addresses: tuple[str, ...] = ()  # "10.0.0.4/24"
    has_perl: bool = False
    has_heartbeat_service: bool = False  # the application's heartbeat service is installed
    user: str = "etcd"  # the service user
    ignores_environment_file: bool = False  # the unit does not read the file that the application writes

    @property
    def uses_config_file(self) -> bool:
        """Whether etcd uses a configuration file, which makes it ignore all other settings."""
        return bool(self.settings.get("ETCD_CONFIG_FILE"))

    @property
    def running(self) -> bool:
        """Whether the unit is active or in transition."""
        return self.active_state in ("active", "activating", "reloading", "deactivating")


@dataclass(frozen=True)
class FileOwnership:
    """The owner, group and mode of a file or directory."""

    user: str
    group: str
    mode: int
    is_directory: bool = False

    def is_accessible_to(self, user: str) -> bool:
        """Return whether the user, assumed to have a group of the same name, can read the file or traverse the
        directory.
        """
        if user == "root":
            return True
        if self.user == user:
            required = stat.S_IXUSR if self.is_directory else stat.S_IRUSR
        elif self.group == user:
            required = stat.S_IXGRP if self.is_directory else stat.S_IRGRP
        else:
            required = stat.S_IXOTH if self.is_directory else stat.S_IROTH
        return bool(self.mode & required)


@dataclass(frozen=True)
class CertificateFiles:
    """The certificate files on a node."""

    # path → contents, for existing files only
    contents: Mapping[str, bytes] = field(default_factory=dict)
    # path → public key in PEM, b"" if unavailable; private keys never leave the node
    public_keys: Mapping[str, bytes] = field(default_factory=dict)
    unreadable_paths: tuple[str, ...] = ()  # paths that etcd's user cannot read
    # for all these paths and their parent directories
    owners: Mapping[str, FileOwnership] = field(default_factory=dict)


@dataclass(frozen=True)
class PreflightFinding:
    """The result of one preflight check. CRITICAL blocks the change; `field` is the input that it refers to."""

    severity: Severity
    text: str
    details: str = ""
    field: str = ""


@dataclass(frozen=True)
class FileUpload:
    """A file to upload to the node. A secret file is readable only by root and etcd, and is never displayed."""

    path: str
    content: bytes = field(repr=False)
    is_secret: bool
    title: str


@dataclass(frozen=True)
class PromotionCandidate:
    """The preflight results for a node that is to be promoted to manager."""

    node: str  # its name in the profile
    state: EtcdState
    member: Member | None = None  # None if it is not a member
    stage: PromotionStage = PromotionStage.NOT_MEMBER
    installation: EtcdInstallation | None = None  # None if it is unreachable
    listen_host: str = ""  # the address that etcd will listen on, "" if unknown
    settings: Mapping[str, str] = field(default_factory=dict)  # its future settings, empty if they cannot be derived
    peer_url: str = ""  # the URLs that it will advertise
    client_url: str = ""
    key_pairs: tuple[KeyPairPaths, ...] = ()  # the certificates it needs, empty without TLS
    uploads: tuple[FileUpload, ...] = ()  # files to upload first
    inaccessible_paths: tuple[str, ...] = ()  # files and directories that etcd must be given access to
    findings: tuple[PreflightFinding, ...] = ()  # most severe first
    quorum_assessment: QuorumAssessment | None = None  # the effect on quorum; None if it is already a voting member
    # node → its installation, or an error message
    installation_or_error_by_node: Mapping[str, EtcdInstallation | str] = field(default_factory=dict)
    template_node: str = ""  # the member whose settings serve as the template, "" if none could be read
    # port → why it cannot be bound, "" if it can; empty if not tested
    port_errors: Mapping[int, str] = field(default_factory=dict)
    # source node → "host:port" → error, "" if reachable
    connect_errors_by_node: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    missing_files: Sequence[str] = ()  # files other than certificates that the settings refer to but the node lacks
    firewall_changes: FirewallChanges = field(default_factory=FirewallChanges)
    connections_to_open: tuple[BlockedConnection, ...] = ()  # failed connections for which these changes have a rule

    @property
    def blockers(self) -> tuple[PreflightFinding, ...]:
        """The findings that block the promotion."""
        return tuple(finding for finding in self.findings if finding.severity is Severity.CRITICAL)
