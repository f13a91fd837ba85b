"""The certificate files that etcd, the heartbeats, GlusterFS and this workstation use."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.i18n import _
from nasclustergui.local.certificates import Certificate
from nasclustergui.machines.heartbeat.model import TlsPaths


class CertificateUse(StrEnum):
    MEMBER = "member"
    PEER = "peer"  # Only if a member has a separate certificate for its peers.
    HEARTBEAT = "heartbeat"
    GLUSTER = "gluster"
    WORKSTATION = "workstation"
    CA = "ca"  # A copy of the CA certificate.

    @property
    def label(self) -> str:
        return {
            CertificateUse.MEMBER: _("etcd member"),
            CertificateUse.PEER: _("etcd peer"),
            CertificateUse.HEARTBEAT: _("Heartbeat"),
            CertificateUse.GLUSTER: "GlusterFS",
            CertificateUse.WORKSTATION: _("Client certificate"),
            CertificateUse.CA: _("CA certificate"),
        }[self]


@dataclass(frozen=True)
class CertificateFile:
    """A file on a node or, if `node` is empty, on this workstation. `certificate` is None if it is unreadable."""

    node: str
    path: str
    use: CertificateUse
    certificate: Certificate | None
    key_path: str = ""  # Known only on a node.
    missing_hosts: tuple[str, ...] = ()  # The node's name or address, if etcd advertises it and this lacks it.


@dataclass(frozen=True)
class RunningMember:
    """A running etcd with TLS. `tls_files` names the files with which etcdctl can query it on its node."""

    node: str
    client_url: str
    tls_files: TlsPaths
    is_ready: bool  # It serves clients only once it has joined its cluster.


@dataclass(frozen=True)
class CertificateInventory:
    """The certificate files of a cluster.

    Attributes:
        errors_by_node: Why a node's files are unknown, by node.
        ca_certificate: The certificate of the CA that is stored on this workstation, if any.
    """

    files: tuple[CertificateFile, ...] = ()
    members: tuple[RunningMember, ...] = ()
    errors_by_node: Mapping[str, str] = field(default_factory=dict)
    ca_certificate: Certificate | None = None

    @property
    def stopped_nodes(self) -> list[str]:
        """The nodes whose etcd is configured with TLS, but is not running."""
        running = {member.node for member in self.members}
        return [file.node for file in self.files if file.use is CertificateUse.MEMBER and file.node not in running]
