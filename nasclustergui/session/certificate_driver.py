"""Runs the `nasclustergui certificates …` steps of plans, which need the CA on this workstation.

Keys are created while a step runs, so no plan, audit log or script contains one. The driver does not depend on etcd,
which may not exist yet or may be unreachable because a certificate has expired.
"""

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Protocol

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile, SshDefaults
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.local import authority, certificates, profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file
from nasclustergui.local.paths import local_certificate_dir
from nasclustergui.machines.certificates import install_pem_file, read_certificates, replace_certificates
from nasclustergui.machines.files import NO_BACKUP, replace_file_command
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.profile_driver import ProfileEdit

ADMIN_PROFILE_FILENAME = "profile.toml"


class CertificateSession(Protocol):
    """The parts of a session that the driver needs."""

    profile: Profile
    nodes: SshNodes
    credentials: Credentials | None
    user: str

    def change_profile(self, change: ProfileEdit) -> None: ...

    def read_stored_profile(self) -> Profile: ...


class CertificateDriver(BaseDriver):
    """Runs and verifies certificate steps. An empty node name stands for this workstation."""

    runs_on_workstation = True
    check_table = CheckTable("nasclustergui.session.certificate_checks")

    def __init__(self, session: CertificateSession) -> None:
        self.session = session
        self._credentials = session.credentials or Credentials()
        self.authority = authority.StoredAuthority.for_profile(session.profile)

    def run(self, node: str, command: Command, job: Job) -> Result:
        profile = self.session.profile
        match command.argv[2:-1]:  # Between "nasclustergui certificates" and "--yes".
            case ("create-ca",):
                self.authority.create(profile.name, self._credentials)
            case ("import-ca", certificate, key):
                self._import_authority(Path(certificate), Path(key))
            case ("extend-ca",):
                self.authority.renew_ca_certificate(self._credentials)
            case ("issue-workstation",):
                self._unlock().write_client_files(self.session.user or "admin", local_certificate_dir(profile))
            case ("issue-node", name, owner, ca, certificate, key, *hosts):
                signer = self._unlock()
                issued = signer.issue(name, hosts)
                target = self.session.nodes[name]
                install_pem_file(target, ca, signer.certificate, job, owner=owner, mode="644")
                install_pem_file(target, key, issued.key, job, owner=owner, mode="600")
                install_pem_file(target, certificate, issued.certificate, job, owner=owner, mode="644")
            case ("issue-server", name, path, *hosts):
                self._issue_server_certificate(name, path, hosts, job)
            case ("renew-file", path):
                self._renew_file(node="", path=path, job=job)
            case ("renew-file", path, name, *hosts):
                self._renew_file(name, path, job, hosts)
            case ("connect", *endpoints):
                self.session.change_profile(lambda current: with_etcd_access(current, endpoints))
            case ("add-admin", name, folder):
                self._add_administrator(name, Path(folder))
            case ("add-gluster-client", name, folder):
                self._signer_for_new_folder(Path(folder)).write_gluster_client_files(name, Path(folder))
            case _:
                raise InvalidInput(_("“{command}” is not supported.").format(command=command))
        return Result(0, stdout="")

    def _unlock(self) -> authority.UnlockedAuthority:
        return self.authority.unlock(self._credentials)

    def _issue_server_certificate(self, node: str, path: str, hosts: Sequence[str], job: Job) -> None:
        signer = self._unlock()
        issued = signer.issue_for_server(hosts)
        chain = issued.certificate + signer.certificate
        command = replace_file_command(path, chain, secret=Secret(issued.key.decode().strip()), backup_suffix=NO_BACKUP)
        run_checked(self.session.nodes[node], replace(command, include_in_recording=False), job)

    def read_pem(self, node: str, path: str, job: Job) -> bytes:
        return read_certificates(self.session.nodes[node], path, job) if node else read_file(path)

    def _import_authority(self, certificate: Path, key: Path) -> None:
        self._require_trusted(certificate)
        if not os.path.exists(self.session.profile.etcd.ca):
            self._require_issuer_of_members(certificate)
        self.authority.import_files(certificate, key, self._credentials)

    def _require_issuer_of_members(self, certificate: Path) -> None:
        from nasclustergui.remote.etcd.certs import fetch_served_certificate  # Imports gRPC.

        urls = (url for url in self.session.profile.etcd.endpoints if url.startswith("https://"))
        served = next(filter(None, map(fetch_served_certificate, urls)), None)
        if served and not certificates.is_signed_by(served.pem, read_file(certificate)):
            raise InvalidInput(_("{file} is not the CA that the etcd members trust.").format(file=certificate))

    def _require_trusted(self, certificate: Path) -> None:
        trusted = self.session.profile.etcd.ca
        if os.path.exists(trusted) and not certificates.is_signed_by(read_file(certificate), read_file(trusted)):
            raise InvalidInput(_("{file} is not the CA that the etcd members trust.").format(file=certificate))

    def _renew_file(self, node: str, path: str, job: Job, extra_hosts: Sequence[str] = ()) -> None:
        """Renew a certificate or, in a file of trusted CAs, update the copy of the CA certificate."""
        old = self.read_pem(node, path, job)
        if certificates.is_authority(old):
            new = certificates.replace_in_bundle(old, self.authority.load_certificate().pem)
        else:
            new = self._unlock().renew(old, extra_hosts)
        if node:
            replace_certificates(self.session.nodes[node], path, new, job)
        else:
            authority.save_pem(f"{path}.old", old)
            authority.save_pem(path, new + certificates.private_key_blocks(old))

    def _signer_for_new_folder(self, folder: Path) -> authority.UnlockedAuthority:
        if os.path.lexists(folder):
            raise NameTaken(_("{file} already exists.").format(file=folder), field="folder")
        signer = self._unlock()
        self._require_trusted(self.authority.certificate_file)
        return signer

    def _add_administrator(self, name: str, folder: Path) -> None:
        self._signer_for_new_folder(folder).write_client_files(name, folder)
        shared = administrator_profile(self.session.profile, Path("~", folder.name))
        profiles.save_profile(shared, folder / ADMIN_PROFILE_FILENAME)


def administrator_profile(profile: Profile, folder: Path) -> Profile:
    """Return the profile for an administrator whose certificate is in `folder`, without personal files and logins."""
    return replace(
        profile,
        ssh=SshDefaults(user=profile.ssh.user, port=profile.ssh.port),
        nodes=tuple(replace(node, identity_files=()) for node in profile.nodes),
        etcd=authority.with_client_files(replace(profile.etcd, user=""), folder),
        prometheus=replace(profile.prometheus, user="", ca=""),
        loki=replace(profile.loki, user="", ca=""),
    )


def with_etcd_access(profile: Profile, endpoints: Sequence[str]) -> Profile:
    """Add the endpoints to the profile and, unless it has a certificate, this workstation's certificate."""
    etcd = replace(profile.etcd, endpoints=tuple(dict.fromkeys((*profile.etcd.endpoints, *endpoints))))
    own = authority.with_client_files(etcd, local_certificate_dir(profile))
    if not etcd.cert or (os.path.exists(own.cert) and not os.path.exists(etcd.cert)):
        etcd = own
    return replace(profile, etcd=etcd)
