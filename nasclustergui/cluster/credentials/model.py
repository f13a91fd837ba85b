"""What is known of a cluster's credentials, and the administrator's choices."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.profile import Profile
from nasclustergui.local.certificates import is_signed_by, split_bundle
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.subsystems.etcd.certificates.model import CertificateFile, CertificateUse, RunningMember

DRIVER = "credentials"
REVOKED_KEYS_FILE = "/var/lib/nascluster/revoked-ssh-keys"  # A fingerprint on each line


class StepAction(StrEnum):
    """The first argument of `cluster replacement-step`, in the order of a plan."""

    BEGIN = "begin"
    CREATE_CA = "create-ca"
    AUTHORIZE = "authorize"
    REVOKE = "revoke"
    TRUST = "trust"
    SWITCH = "switch"
    REISSUE = "reissue"
    DISTRUST = "distrust"
    FINISH = "finish"


@dataclass(frozen=True)
class ReplacementSpec:
    """Deviations from the default. `revoke` and `keep` hold fingerprints of SSH keys."""

    revoke: tuple[str, ...] = ()
    keep: tuple[str, ...] = ()
    without: tuple[str, ...] = ()
    keep_ca: bool = False
    ignore_other_uses: bool = False


@dataclass(frozen=True)
class ReplacementRecord:
    """What counts as old in an unfinished replacement. The field names are stored.

    Attributes:
        stamp: The time at which it began, as part of file names.
        revoked: The fingerprints of the SSH keys to remove.
        public_keys: Those of them that a node has accepted, in Base64, to test that they are refused.
        old_authority: The old CA certificates in PEM format, or "" unless their replacement has begun.
    """

    stamp: str
    revoked: tuple[str, ...] = ()
    public_keys: tuple[str, ...] = ()
    old_authority: str = ""


@dataclass(frozen=True)
class AuthorizedKey:
    """A key that an account accepts. `file` is empty if sshd has it from elsewhere."""

    user: str
    blob: bytes
    file: str = ""
    directory_owner: str = ""
    options: str = ""
    comment: str = ""

    @property
    def fingerprint(self) -> str:
        return fingerprint(self.blob)

    @property
    def label(self) -> str:
        return f"{self.fingerprint} {self.comment}".strip()

    @property
    def key_type(self) -> str:
        """The type that the key itself names (RFC 4253, section 6.6), or "" if it is malformed."""
        name = self.blob[4 : 4 + int.from_bytes(self.blob[:4])].decode("ascii", "replace")
        return name if re.fullmatch(r"(ssh|ecdsa|sk)-[a-z0-9@.-]+", name) else ""

    @property
    def is_personal(self) -> bool:
        """Whether it gives one person a shell, unlike the key of an SSH CA or one with a forced command."""
        return bool(self.key_type) and not re.search(r"(^|,)(command=|cert-authority)", self.options, re.IGNORECASE)


@dataclass(frozen=True)
class NodeLogins:
    """How one can log in to a node. Other sources of keys are an SSH CA and an AuthorizedKeysCommand.

    Attributes:
        active_files: The files that sshd reads. The default ones are listed even if it is configured otherwise.
        revoked: The fingerprints of the keys that replacements have revoked on this node.
    """

    keys: tuple[AuthorizedKey, ...]
    allows_passwords: bool = False
    has_other_sources: bool = False
    active_files: frozenset[str] = frozenset()
    revoked: frozenset[str] = frozenset()


@dataclass(frozen=True)
class NodeCertificates:
    """The files of etcd and the heartbeat on a node. `other_uses` are other programs' files that depend on the CA."""

    files: tuple[CertificateFile, ...]
    member: RunningMember | None = None
    has_heartbeat: bool = False
    other_uses: tuple[str, ...] = ()

    def trusting(self, authority: bytes) -> list[CertificateFile]:
        return [file for file in self.files if file.use is CertificateUse.CA and belongs_to(pem_of(file), authority)]

    def trusting_only(self, old: bytes, *, but_not: bytes) -> list[CertificateFile]:
        return [file for file in self.trusting(old) if not belongs_to(pem_of(file), but_not)]

    def issued_by(self, authority: bytes) -> list[CertificateFile]:
        leaves = (file for file in self.files if file.use is not CertificateUse.CA)
        return [file for file in leaves if belongs_to(pem_of(file), authority)]


@dataclass(frozen=True)
class AuthorityFacts:
    """How far the replacement of the CA has come.

    Attributes:
        new: The new CA certificate, or b"" if there is none yet.
        is_switched: Whether this workstation uses the new CA.
        accepts_old: By node, whether its member accepts the old client certificate; None without an answer.
        accepts_new: The same for the new one.
        member_count: The number of members that etcd itself lists.
    """

    old: bytes
    nodes: Mapping[str, NodeCertificates]
    member_count: int
    accepts_old: Mapping[str, bool | None]
    accepts_new: Mapping[str, bool | None] = field(default_factory=dict)
    new: bytes = b""
    is_switched: bool = False

    @property
    def members(self) -> tuple[RunningMember, ...]:
        return tuple(node.member for node in self.nodes.values() if node.member)

    @property
    def other_uses(self) -> list[str]:
        return [f"{name}:{path}" for name, node in self.nodes.items() for path in node.other_uses]


@dataclass(frozen=True)
class CredentialFacts:
    """The input of the plan.

    Attributes:
        logins: By node. The new key is left out.
        own_keys: The fingerprints of this workstation's keys.
        unreadable: Why a node could not be read, by node.
        jump_hosts: The jump hosts and proxy commands on the way to the nodes.
        stranded_jump_nodes: Nodes that are jump hosts too, and are not offered the new key in that role.
        authority: None if etcd uses no client certificates, a node is unreadable, or there is an `authority_error`.
    """

    profile: Profile
    logins: Mapping[str, NodeLogins]
    own_keys: frozenset[str]
    record: ReplacementRecord | None = None
    unreadable: Mapping[str, str] = field(default_factory=dict)
    jump_hosts: tuple[str, ...] = ()
    stranded_jump_nodes: tuple[str, ...] = ()
    authority: AuthorityFacts | None = None
    authority_error: str = ""

    @property
    def revoked_by_default(self) -> frozenset[str]:
        return frozenset(self.record.revoked) if self.record else self.own_keys

    @property
    def keys_by_fingerprint(self) -> dict[str, AuthorizedKey]:
        return {key.fingerprint: key for node in self.logins.values() for key in node.keys}


def pem_of(file: CertificateFile) -> bytes:
    return file.certificate.pem if file.certificate else b""


def belongs_to(pem: bytes, authority: bytes) -> bool:
    """Return whether any of the certificates is one of the CA certificates, or was issued by one."""
    if not pem or not authority:
        return False
    keys = {entry.public_key for entry in split_bundle(authority)}
    return any(entry.public_key in keys or is_signed_by(entry.pem, authority) for entry in split_bundle(pem))
