"""A cluster's certificate authority (CA) and the administrator's own certificate, as stored on this workstation.

The CA's key is always encrypted. The profile uses a copy of the CA certificate, so the `authority` folder can be kept
offline while nothing needs to be issued.
"""

import os
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.core.prompts import PromptKind
from nasclustergui.local import certificates
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file, read_pem_file, save_text
from nasclustergui.local.paths import local_certificate_dir

PASSPHRASE_VARIABLE = "NASCLUSTERGUI_CA_PASSPHRASE"
MIN_PASSPHRASE_LENGTH = 8
PASSPHRASE_ATTEMPTS = 3
AUTHORITY_LIFETIME = 3650 * 86400.0
CERTIFICATE_LIFETIME = 730 * 86400.0


@dataclass(frozen=True)
class UnlockedAuthority:
    """A CA whose passphrase is known, so that it can sign."""

    certificate: bytes
    key: bytes = field(repr=False)
    passphrase: Secret = field(repr=False)

    def issue(self, name: str, hosts: Sequence[str] = ()) -> certificates.IssuedCertificate:
        """Issue a client certificate, which is also a server certificate if `hosts` are given."""
        return self._issue(name, hosts, usages=("serverAuth", "clientAuth") if hosts else ("clientAuth",))

    def issue_for_server(self, hosts: Sequence[str]) -> certificates.IssuedCertificate:
        """Issue a certificate that is valid only for a server, so that its key gives no access to etcd."""
        return self._issue(hosts[0], hosts, usages=("serverAuth",))

    def _issue(self, name: str, hosts: Sequence[str], usages: Sequence[str]) -> certificates.IssuedCertificate:
        return certificates.issue_certificate(
            self.certificate,
            self.key,
            name,
            hosts,
            lifetime_seconds=CERTIFICATE_LIFETIME,
            usages=usages,
            passphrase=self.passphrase,
        )

    def renew(self, pem: bytes, extra_hosts: Sequence[str] = ()) -> bytes:
        return certificates.renew_certificate(
            pem,
            self.certificate,
            self.key,
            lifetime_seconds=CERTIFICATE_LIFETIME,
            passphrase=self.passphrase,
            extra_hosts=extra_hosts,
        )

    def reissue(self, pem: bytes, key: bytes) -> bytes:
        return certificates.reissue_certificate(
            pem, key, self.certificate, self.key, lifetime_seconds=CERTIFICATE_LIFETIME, passphrase=self.passphrase
        )

    def write_client_files(self, name: str, folder: Path) -> None:
        """Issue a client certificate and write the files of `with_client_files`. The certificate is written last."""
        issued = self.issue(name)
        paths = with_client_files(EtcdProfile(), folder)
        save_pem(paths.ca, self.certificate)
        save_pem(paths.key, issued.key)
        save_pem(paths.cert, issued.certificate)

    def write_gluster_client_files(self, name: str, folder: Path) -> None:
        """Write the files with which a machine mounts volumes. The certificate is written last.

        GlusterFS ignores a certificate's purpose. Without clientAuth and a host name, it is of no use with etcd.
        """
        issued = self._issue(f"client:{name}", hosts=(), usages=("serverAuth",))
        save_pem(folder / "glusterfs.ca", self.certificate)
        save_pem(folder / "glusterfs.key", issued.key)
        save_pem(folder / "glusterfs.pem", issued.certificate)


@dataclass(frozen=True)
class StoredAuthority:
    """The folder of a cluster's CA, which need not exist yet. Methods raise NasError, and may prompt the user."""

    folder: Path

    @classmethod
    def for_profile(cls, profile: Profile) -> StoredAuthority:
        return cls(local_certificate_dir(profile) / "authority")

    @property
    def certificate_file(self) -> Path:
        return self.folder / "ca.crt"

    @property
    def key_file(self) -> Path:
        return self.folder / "ca.key"

    def exists(self) -> bool:
        return os.path.exists(self.certificate_file) and os.path.exists(self.key_file)

    def load_certificate(self) -> certificates.Certificate:
        if not self.exists():
            raise missing_authority_error()
        return certificates.parse_certificate(read_file(self.certificate_file))

    def create(self, cluster: str, credentials: Credentials) -> None:
        """Create the CA unless it exists. A key that an interrupted attempt left is used, never replaced."""
        if self.exists():
            return
        if os.path.exists(self.certificate_file):
            raise missing_authority_error()
        if os.path.exists(self.key_file):
            passphrase = _ask_passphrase(self.key_file, credentials)
        else:
            passphrase = self._choose_passphrase(credentials)
            save_pem(self.key_file, certificates.create_encrypted_key(passphrase))
        certificate = certificates.create_authority(
            f"etcd CA {cluster}", read_file(self.key_file), lifetime_seconds=AUTHORITY_LIFETIME, passphrase=passphrase
        )
        save_pem(self.certificate_file, certificate)

    def import_files(self, certificate_file: Path, key_file: Path, credentials: Credentials) -> None:
        """Store an existing CA, encrypting its key if necessary. Another stored CA is never replaced."""
        certificate = read_pem_file(certificate_file, field="ca")
        key = read_pem_file(key_file, field="ca_key")
        if self._holds_another_key(certificate, credentials):
            text = _("{folder} already contains another CA.").format(folder=self.folder)
            raise InvalidInput(text, hint=_("Move that folder elsewhere first."))
        passphrase = passphrase_if_encrypted(str(key_file), credentials)
        certificates.check_authority(certificate, key, passphrase)
        if passphrase is None:
            key = certificates.encrypt_key(key, self._choose_passphrase(credentials))
        save_pem(self.key_file, key)
        save_pem(self.certificate_file, certificates.certificate_blocks(certificate))

    def unlock(self, credentials: Credentials) -> UnlockedAuthority:
        certificate = self.load_certificate()
        return UnlockedAuthority(certificate.pem, read_file(self.key_file), _ask_passphrase(self.key_file, credentials))

    def renew_ca_certificate(self, credentials: Credentials) -> None:
        """Renew the CA's own certificate."""
        authority = self.unlock(credentials)
        renewed = certificates.renew_authority(
            authority.certificate, authority.key, lifetime_seconds=AUTHORITY_LIFETIME, passphrase=authority.passphrase
        )
        save_pem(self.certificate_file, renewed)

    def _holds_another_key(self, certificate: bytes, credentials: Credentials) -> bool:
        """Return whether a key is stored that does not belong to this certificate."""
        if not os.path.exists(self.key_file):
            return False
        if self.exists():
            public_key = self.load_certificate().public_key
        else:
            passphrase = passphrase_if_encrypted(str(self.key_file), credentials)
            public_key = certificates.public_key(read_file(self.key_file), passphrase)
        return public_key != certificates.parse_certificate(certificate).public_key

    def _choose_passphrase(self, credentials: Credentials) -> Secret:
        passphrase = _passphrase_from_environment() or credentials.new_ca_passphrase(
            str(self.key_file), MIN_PASSPHRASE_LENGTH
        )
        if passphrase is None:
            raise _missing_passphrase_error()
        if len(passphrase.reveal()) < MIN_PASSPHRASE_LENGTH:
            hint = _("Use at least {n} characters.").format(n=MIN_PASSPHRASE_LENGTH)
            raise InvalidInput(_("The passphrase is too short."), field="passphrase", hint=hint)
        return passphrase


def with_client_files(etcd: EtcdProfile, folder: Path) -> EtcdProfile:
    """Return the settings with the paths of the CA certificate, client certificate and key in the folder."""
    prefix = folder.as_posix()
    return replace(etcd, ca=f"{prefix}/ca.crt", cert=f"{prefix}/client.crt", key=f"{prefix}/client.key")


def save_pem(path: str | Path, content: bytes) -> None:
    save_text(Path(path).expanduser(), content.decode(errors="replace"))


def missing_authority_error() -> InvalidInput:
    hint = _("Import the CA from your backup: nasclustergui certificates import-ca CERTIFICATE KEY")
    return InvalidInput(_("The cluster's CA is not stored on this workstation."), hint=hint)


def passphrase_if_encrypted(key_file: str, credentials: Credentials | None) -> Secret | None:
    """Return the passphrase of any CA's key, or None if it needs none. May prompt. Raises InvalidInput."""
    if not certificates.is_encrypted(read_pem_file(key_file, field="ca_key")):
        return None
    return _ask_passphrase(Path(key_file), credentials or Credentials())


def _ask_passphrase(key_file: Path, credentials: Credentials) -> Secret:
    """Return the key's verified passphrase from the environment, the keyring or the user."""
    key = read_pem_file(key_file)
    if passphrase := _passphrase_from_environment():
        if not _unlocks(key, passphrase):
            text = _("The passphrase in {variable} does not unlock {file}.")
            raise InvalidInput(text.format(variable=PASSPHRASE_VARIABLE, file=key_file), field="passphrase")
        return passphrase
    for _attempt in range(PASSPHRASE_ATTEMPTS):
        passphrase = credentials.ca_passphrase(str(key_file))
        if passphrase is None:
            raise _missing_passphrase_error()
        if _unlocks(key, passphrase):
            return passphrase
        credentials.forget_rejected(PromptKind.CA_PASSPHRASE, str(key_file))
    raise InvalidInput(_("The passphrase for the key is incorrect."), field="passphrase")


def _unlocks(key: bytes, passphrase: Secret) -> bool:
    try:
        certificates.public_key(key, passphrase)
    except InvalidInput as error:
        if error.field != "passphrase":
            raise
        return False
    return True


def _passphrase_from_environment() -> Secret | None:
    text = os.environ.get(PASSPHRASE_VARIABLE, "").rstrip("\r\n")
    return Secret(text) if text else None


def _missing_passphrase_error() -> InvalidInput:
    hint = _("Enter it when prompted, or set {variable} for an unattended run.").format(variable=PASSPHRASE_VARIABLE)
    return InvalidInput(_("The CA key needs a passphrase."), field="passphrase", hint=hint)
