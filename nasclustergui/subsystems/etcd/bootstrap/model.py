"""The desired etcd nodes, and the facts from which the remaining steps are derived."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.machines.heartbeat import files
from nasclustergui.machines.heartbeat.model import HeartbeatStatus, TlsPaths
from nasclustergui.subsystems.etcd.node_roles.model import EtcdInstallation, PromotionStage
from nasclustergui.subsystems.etcd.node_roles.settings import with_host

if TYPE_CHECKING:
    from nasclustergui.local.certificates import Certificate

TOKEN_PREFIX = "nasclustergui-"  # Marks the settings of a cluster that the application created.
MEMBER_TLS_FILES = TlsPaths(ca="/etc/etcd/pki/ca.crt", cert="/etc/etcd/pki/node.crt", key="/etc/etcd/pki/node.key")
WORKER_FILES = TlsPaths(ca=files.CA_PATH, cert=files.CERTIFICATE_PATH, key=files.KEY_PATH)
DROP_IN_PATH = "/etc/systemd/system/etcd.service.d/nascluster.conf"


def has_setup_token(settings: Mapping[str, str]) -> bool:
    return settings.get("ETCD_INITIAL_CLUSTER_TOKEN", "").startswith(TOKEN_PREFIX)


def required_packages(role: NodeRole) -> tuple[str, ...]:
    """Return the Debian packages that a node needs before the steps run."""
    return ("etcd-server", "etcd-client") if role == NodeRole.MANAGER else ("etcd-client",)


@dataclass(frozen=True)
class EtcdNodeSpec:
    """A node of the profile. The other nodes and this workstation reach a manager's etcd at `address`."""

    name: str
    address: str
    role: NodeRole

    @property
    def is_manager(self) -> bool:
        return self.role == NodeRole.MANAGER

    @property
    def client_url(self) -> str:
        return with_host("https://host:2379", self.address)

    @property
    def peer_url(self) -> str:
        return with_host("https://host:2380", self.address)


@dataclass(frozen=True)
class EtcdNodeFacts:
    """What was found on one node.

    Attributes:
        certificate: Its certificate, or None if that, its key or the CA certificate is missing.
        default_etcd_has_keys: Whether the etcd that the package started holds keys. None if it does not respond.
        registered_role: The role that its heartbeat has registered in etcd, or "".
    """

    spec: EtcdNodeSpec
    installation: EtcdInstallation = field(default_factory=EtcdInstallation)
    heartbeat: HeartbeatStatus = field(default_factory=HeartbeatStatus)
    certificate: Certificate | None = None
    has_drop_in: bool = False
    default_etcd_has_keys: bool | None = None
    registered_role: str = ""

    @property
    def is_configured_by_app(self) -> bool:
        """Whether it has the settings of a cluster that the application created."""
        return has_setup_token(self.installation.file_settings)

    @property
    def has_ever_started(self) -> bool:
        """Whether etcd has ever run with those settings."""
        return self.is_configured_by_app and (self.installation.running or bool(self.installation.data_dir_entries))

    @property
    def certificate_files(self) -> TlsPaths:
        if self.spec.is_manager:
            return MEMBER_TLS_FILES
        return self.heartbeat.login if self.heartbeat.login.cert else WORKER_FILES


@dataclass(frozen=True)
class ListedMember:
    """A line of etcd's member list. A learner has no name until it has started."""

    name: str
    stage: PromotionStage


@dataclass(frozen=True)
class BootstrapFacts:
    """What was found on all nodes and on this workstation.

    Attributes:
        members_by_peer_url: By peer URL. Empty if etcd has no quorum or does not exist.
        ca_certificate: The stored CA's certificate, if there is one.
        has_custom_client_certificate: Whether the profile names a client certificate that the setup did not place.
    """

    profile: Profile
    nodes: tuple[EtcdNodeFacts, ...]
    members_by_peer_url: Mapping[str, ListedMember] = field(default_factory=dict)
    ca_certificate: Certificate | None = None
    workstation_certificate: Certificate | None = None
    has_custom_client_certificate: bool = False

    @property
    def managers(self) -> tuple[EtcdNodeFacts, ...]:
        return tuple(node for node in self.nodes if node.spec.is_manager)

    @property
    def endpoints(self) -> tuple[str, ...]:
        return tuple(node.spec.client_url for node in self.managers)

    @property
    def cluster_exists(self) -> bool:
        return any(node.has_ever_started for node in self.nodes)

    def promotion_stage(self, node: EtcdNodeFacts) -> PromotionStage:
        member = self.members_by_peer_url.get(node.spec.peer_url)
        return member.stage if member else PromotionStage.NOT_MEMBER


@dataclass(frozen=True)
class BootstrapSteps:
    """The remaining work.

    Attributes:
        ca_steps: Need no node but may prompt for a passphrase, so they belong at the start of a plan.
        steps: Need the packages, correct clocks and open ports.
    """

    ca_steps: tuple[Step, ...]
    steps: tuple[Step, ...]
    consequences: tuple[Consequence, ...]
