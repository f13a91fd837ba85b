"""The facts from which the return of a member and its heartbeat is planned."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.profile import Profile
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildTarget
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, EtcdInstallation
from nasclustergui.subsystems.etcd.node_roles.settings import EtcdSettings, hosts_of


@dataclass(frozen=True)
class EtcdRebuildFacts:
    """etcd and the machine.

    Attributes:
        heartbeats: Those of the machine and the survivors, by node.
        settings: The machine's settings as a member. Empty if it is not to be one.
        existing_files: Those of the certificates and keys that it needs and has.
        member_files: The certificates and keys in `settings`, with their owners.
        has_authority: Whether this workstation can issue certificates.
        is_registered: Whether the machine's present system has registered itself.
        users_and_roles: None if the login may not manage them.
        ca_pem: The CA certificate that the profile trusts.
    """

    profile: Profile
    target: RebuildTarget
    state: EtcdState
    installation: EtcdInstallation
    heartbeats: Mapping[str, HeartbeatStatus]
    settings: EtcdSettings = field(default_factory=dict)
    existing_files: frozenset[str] = frozenset()
    member_files: CertificateFiles = field(default_factory=CertificateFiles)
    has_authority: bool = False
    is_registered: bool = False
    users_and_roles: tuple[frozenset[str], frozenset[str]] | None = None
    ca_pem: str = ""

    @property
    def node(self) -> str:
        return self.target.machine.name

    @property
    def is_configured(self) -> bool:
        """Whether the machine's settings name another member of this cluster."""
        others = (member for member in self.state.members if member != self._member_on(self.target.machine))
        initial_cluster = self.installation.settings.get("ETCD_INITIAL_CLUSTER", "")
        return any(url in initial_cluster for member in others for url in member.peer_urls)

    @property
    def has_member_data(self) -> bool:
        return bool(self.installation.file_settings and self.installation.data_dir_entries)

    @property
    def own_member(self) -> Member | None:
        """The member that the machine is or can become. One that has started cannot continue without its data."""
        member = self._member_on(self.target.machine)
        return member if member and (member.healthy or self.has_member_data or not member.name) else None

    @property
    def lost_member(self) -> Member | None:
        member = self._member_on(self.target.former)
        return None if member == self.own_member else member

    @property
    def other_members(self) -> tuple[Member, ...]:
        return tuple(member for member in self.state.members if member not in (self.own_member, self.lost_member))

    @property
    def own_client_urls(self) -> tuple[str, ...]:
        urls = self.settings.get("ETCD_ADVERTISE_CLIENT_URLS", "").split(",")
        return tuple(filter(hosts_of, urls))[:1]

    def is_obsolete_url(self, url: str) -> bool:
        return self.target.is_replacement and any(map(self.target.former.is_known_as, hosts_of(url)))

    def _member_on(self, node: NodeIdentity) -> Member | None:
        for member in self.state.members:
            if member.node == node.name or any(map(node.is_known_as, hosts_of(",".join(member.peer_urls)))):
                return member
        return None
