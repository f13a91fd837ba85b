"""Issue the client certificate with which a node's heartbeat logs in to etcd.

The heartbeat is a systemd service on each node that keeps the node's registration in etcd alive.
"""

from contextlib import suppress
from dataclasses import dataclass, field, fields, replace

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file
from nasclustergui.machines.heartbeat.files import CERTIFICATE_PATH, KEY_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.subsystems.etcd.node_roles import certificates


@dataclass(frozen=True)
class CertificateAuthority:
    """The files of etcd's CA on this workstation. Its key is never copied to a node."""

    certificate_path: str = ""
    key_path: str = ""
    passphrase: Secret | None = field(default=None, repr=False)


@dataclass(frozen=True)
class LoginWithNewCertificate(HeartbeatLogin):
    """A login whose certificate and key are not on the node yet."""

    authority: CertificateAuthority = CertificateAuthority()


@dataclass(frozen=True)
class ClientCertificate:
    """A certificate and key in PEM format. `expires_at` is Unix time."""

    certificate: str
    key: str = field(repr=False)
    expires_at: float


def find_stored_authority(profile: Profile) -> CertificateAuthority | None:
    choice = certificates.default_certificate_choice(profile)
    return CertificateAuthority(choice.ca, choice.ca_key) if choice.ca else None


def with_issued_certificate(login: HeartbeatLogin, authority: CertificateAuthority) -> LoginWithNewCertificate:
    values = {login_field.name: getattr(login, login_field.name) for login_field in fields(HeartbeatLogin)}
    return replace(LoginWithNewCertificate(**values), cert=CERTIFICATE_PATH, key=KEY_PATH, authority=authority)


def issue_certificate_for(
    login: HeartbeatLogin, node: str, etcd: EtcdProfile, credentials: Credentials | None = None
) -> ClientCertificate | None:
    """Issue a certificate if the login needs one, valid for as long as the profile's client certificate.

    Raises InvalidInput.
    """
    if not isinstance(login, LoginWithNewCertificate):
        return None
    from nasclustergui.local.authority import passphrase_if_encrypted
    from nasclustergui.local.certificates import is_signed_by, issue_certificate, parse_certificate  # slow to import

    authority = login.authority
    ca = certificates.read_local_file(authority.certificate_path, "ca", _("The CA certificate"))
    ca_key = certificates.read_local_file(authority.key_path, "ca_key", _("The CA key"))
    profile_certificate = read_file(etcd.cert) if etcd.cert else b""
    trusted_ca = read_file(etcd.ca) if etcd.ca else b""
    signed_profile_certificate = bool(profile_certificate) and is_signed_by(profile_certificate, ca)
    if trusted_ca and not signed_profile_certificate and not is_signed_by(ca, trusted_ca):
        text = _("{file} is not the CA that the etcd members trust.").format(file=authority.certificate_path)
        hint = _("The etcd members trust “{name}”.").format(name=parse_certificate(trusted_ca).subject)
        raise InvalidInput(text, field="ca", hint=hint)

    lifetime = certificates.SECONDS_PER_YEAR
    with suppress(InvalidInput):
        example = parse_certificate(profile_certificate)
        lifetime = example.not_after - example.not_before
    passphrase = authority.passphrase or passphrase_if_encrypted(authority.key_path, credentials)
    issued = issue_certificate(
        ca, ca_key, node, (node,), lifetime_seconds=lifetime, usages=("clientAuth",), passphrase=passphrase
    )
    expires_at = parse_certificate(issued.certificate).not_after
    return ClientCertificate(issued.certificate.decode(), issued.key.decode(), expires_at)
