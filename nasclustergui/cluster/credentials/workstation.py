"""This workstation's files during a replacement. At every moment, the profile names files that work together."""

import json
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from nasclustergui.cluster.credentials.model import ReplacementRecord, belongs_to
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.local import certificates
from nasclustergui.local.authority import StoredAuthority, save_pem, with_client_files
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file, retry_while_in_use, save_text
from nasclustergui.local.paths import CREDENTIAL_REPLACEMENT_NAME, credential_replacement_file, local_certificate_dir
from nasclustergui.local.toml_files import file_error

STAMP_FORMAT = "%Y%m%d-%H%M%S"
_STAMP_PATTERN = re.compile(r"\d{8}-\d{6}")


@dataclass(frozen=True)
class Replacement:
    """An unfinished replacement in the cluster's certificate folder. Methods raise NasError, and can be repeated."""

    folder: Path
    record: ReplacementRecord

    @classmethod
    def create(cls, profile: Profile, record: ReplacementRecord) -> Replacement:
        if not _STAMP_PATTERN.fullmatch(record.stamp):
            raise InvalidInput(_("This is not a valid NAS Cluster GUI plan."), details=record.stamp)
        return cls(local_certificate_dir(profile), record)

    @classmethod
    def find(cls, profile: Profile) -> Replacement | None:
        file = credential_replacement_file(profile)
        if not file.exists():
            return None
        try:
            return cls.create(profile, from_json_data(ReplacementRecord, json.loads(read_file(file))))
        except (ValueError, TypeError, AttributeError, RecursionError) as error:
            raise file_error(_("{file} cannot be read: {reason}."), file, error) from error

    @classmethod
    def require(cls, profile: Profile) -> Replacement:
        if replacement := cls.find(profile):
            return replacement
        raise InvalidInput(_("No replacement of the credentials is in progress on this workstation."))

    def save(self, record: ReplacementRecord) -> None:
        save_text(self.folder / CREDENTIAL_REPLACEMENT_NAME, json.dumps(to_json_data(record)))

    @property
    def ssh_key(self) -> Path:
        return self.folder / "ssh" / f"id_ed25519-{self.record.stamp}"

    @property
    def _staging(self) -> Path:
        return self.folder / f"replacement-{self.record.stamp}"

    @property
    def _staged_authority(self) -> StoredAuthority:
        return StoredAuthority(self._staging / "authority")

    @property
    def authority(self) -> StoredAuthority:
        return StoredAuthority(self.folder / "authority")

    @property
    def old_client(self) -> EtcdProfile:
        return with_client_files(EtcdProfile(), self._staging / "old")

    @property
    def new_client(self) -> EtcdProfile:
        return with_client_files(EtcdProfile(), self._staging / "new")

    @property
    def old_ca(self) -> bytes:
        return self.record.old_authority.encode()

    def read_new_ca(self) -> bytes:
        return self._staged_authority.load_certificate().pem

    def is_used_by(self, etcd: EtcdProfile) -> bool:
        return belongs_to(read_file(etcd.cert), self.read_new_ca())

    def create_authority(self, profile: Profile, credentials: Credentials) -> None:
        """Prepare the new CA and client certificate, and keep the old certificate to test that it is refused."""
        if self.old_ca:
            return
        credentials = _FinalPathCredentials(credentials, str(self.authority.key_file))
        # TLS libraries find a CA by its name, so the two must differ.
        self._staged_authority.create(f"{self.record.stamp} {profile.name}", credentials)
        signer = self._staged_authority.unlock(credentials)
        old_ca = certificates.certificate_blocks(read_file(profile.etcd.ca))
        _copy_key_pair(profile.etcd, self.old_client)
        key = certificates.create_key()
        save_pem(self.new_client.key, key)
        save_pem(self.new_client.cert, signer.reissue(read_file(profile.etcd.cert), key))
        for client in (self.old_client, self.new_client):
            save_pem(client.ca, old_ca + signer.certificate)
        self.save(replace(self.record, old_authority=old_ca.decode()))

    def install_authority(self) -> EtcdProfile:
        """Make the new CA the stored one. Return the files for the time in which both CAs are trusted."""
        new_ca = self.read_new_ca()
        retired = self.folder / f"authority.before-{self.record.stamp}"
        if self.authority.exists() and self.authority.load_certificate().pem != new_ca:
            self._change(retired, lambda: self.authority.folder.rename(retired))
        save_pem(self.authority.key_file, read_file(self._staged_authority.key_file))
        save_pem(self.authority.certificate_file, new_ca)
        files = replace(self.new_client, ca=with_client_files(EtcdProfile(), self.folder).ca)
        save_pem(files.ca, new_ca + self.old_ca)
        return files

    def install_client_files(self) -> EtcdProfile:
        """Put the new certificate in its usual place, with the new CA alone, and return these files."""
        files = with_client_files(EtcdProfile(), self.folder)
        _copy_key_pair(self.new_client, files)
        save_pem(files.ca, self.read_new_ca())
        return files

    def delete(self) -> None:
        record_file = self.folder / CREDENTIAL_REPLACEMENT_NAME
        self._change(record_file, record_file.unlink)
        shutil.rmtree(self._staging, ignore_errors=True)

    @staticmethod
    def _change(path: Path, operation: Callable[[], object]) -> None:
        try:
            retry_while_in_use(operation)
        except OSError as error:
            raise file_error(_("{file} cannot be written: {reason}."), path, error) from error


class _FinalPathCredentials(Credentials):
    """Stores the new CA's passphrase under the path that its key will have, so that it is asked for only once."""

    def __init__(self, credentials: Credentials, path: str) -> None:
        self._credentials = credentials
        self._path = path

    def new_ca_passphrase(self, key_path: str, min_length: int) -> Secret | None:
        return self._credentials.new_ca_passphrase(self._path, min_length)

    def ca_passphrase(self, key_path: str) -> Secret | None:
        return self._credentials.ca_passphrase(self._path)

    def forget_rejected(self, kind: str, *identity: str) -> None:
        self._credentials.forget_rejected(kind, self._path)


def _copy_key_pair(source: EtcdProfile, target: EtcdProfile) -> None:
    save_pem(target.key, read_file(source.key))
    save_pem(target.cert, read_file(source.cert))


def with_certificates(profile: Profile, files: EtcdProfile) -> Profile:
    return replace(profile, etcd=replace(profile.etcd, ca=files.ca, cert=files.cert, key=files.key))


def with_key_files(profile: Profile, change: Callable[[tuple[str, ...]], tuple[str, ...]]) -> Profile:
    """Change the default list of SSH keys, and that of each node which has its own."""
    nodes = (
        replace(node, identity_files=change(node.identity_files)) if node.identity_files else node
        for node in profile.nodes
    )
    ssh = replace(profile.ssh, identity_files=change(profile.ssh.identity_files))
    return replace(profile, ssh=ssh, nodes=tuple(nodes))
