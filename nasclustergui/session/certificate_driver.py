"""Runs the `nasclustergui certificates …` steps of plans, which need the CA on this workstation.

Keys are created while a step runs, so no plan, audit log or script contains one. The driver does not depend on etcd,
which may not exist yet or may be unreachable because a certificate has expired.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Protocol

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step, location_label
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile, SshDefaults
from nasclustergui.local import authority, certificates, profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file
from nasclustergui.machines.certificates import install_pem_file, read_certificates, replace_certificates
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.profile_driver import ProfileEdit

ADMIN_PROFILE_FILENAME = "profile.toml"
_EXPIRY_TOLERANCE = 3600.0  # Seconds that may pass between signing a certificate and verifying its expiry.


class CertificateSession(Protocol):
    """The parts of a session that the driver needs."""

    profile: Profile
    nodes: SshNodes
    credentials: Credentials | None
    user: str

    def change_profile(self, change: ProfileEdit) -> None: ...

    def read_stored_profile(self) -> Profile: ...


class CertificateDriver:
    """Runs and verifies certificate steps. An empty node name stands for this workstation."""

    runs_on_workstation = True

    def __init__(self, session: CertificateSession) -> None:
        self._session = session
        self._credentials = session.credentials or Credentials()
        self._authority = authority.StoredAuthority.for_profile(session.profile)

    def check_precondition(self, step: Step, job: Job) -> None:
        """Do nothing: each command checks its own input."""

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Do nothing: no command starts background work."""

    def run(self, node: str, command: Command, job: Job) -> Result:
        profile = self._session.profile
        match command.argv[2:-1]:  # Between "nasclustergui certificates" and "--yes".
            case ("create-ca",):
                self._authority.create(profile.name, self._credentials)
            case ("import-ca", certificate, key):
                self._import_authority(Path(certificate), Path(key))
            case ("extend-ca",):
                self._authority.renew_ca_certificate(self._credentials)
            case ("issue-workstation",):
                self._unlock().write_client_files(
                    self._session.user or "admin", authority.local_certificate_dir(profile)
                )
            case ("issue-node", name, owner, ca, certificate, key, *hosts):
                signer = self._unlock()
                issued = signer.issue(name, hosts)
                target = self._session.nodes[name]
                install_pem_file(target, ca, signer.certificate, job, owner=owner, mode="644")
                install_pem_file(target, key, issued.key, job, owner=owner, mode="600")
                install_pem_file(target, certificate, issued.certificate, job, owner=owner, mode="644")
            case ("renew-file", path):
                self._renew_file(node="", path=path, job=job)
            case ("renew-file", path, name):
                self._renew_file(name, path, job)
            case ("connect", *endpoints):
                self._session.change_profile(lambda current: _with_etcd_access(current, endpoints))
            case ("add-admin", name, folder):
                self._add_administrator(name, Path(folder))
            case _:
                raise InvalidInput(_("“{command}” is not supported.").format(command=command))
        return Result(0, stdout="")

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        args = condition.args
        match condition.verifier:
            case "authority":
                is_stored = self._authority.exists() and certificates.is_encrypted(read_file(self._authority.key_file))
                return "" if is_stored else str(authority.missing_authority_error())
            case "connected":
                stored = self._session.read_stored_profile()
                if _with_etcd_access(stored, args["endpoints"].split()) == stored:
                    return ""
                return _("The profile file does not contain the change “{change}”.").format(change=args["endpoints"])
            case "served":
                return self._served_difference(args["node"], args["path"], args["url"], job)
            case _:
                return self._file_difference(args["node"], args["path"], job)

    def _unlock(self) -> authority.UnlockedAuthority:
        return self._authority.unlock(self._credentials)

    def _read(self, node: str, path: str, job: Job) -> bytes:
        return read_certificates(self._session.nodes[node], path, job) if node else read_file(path)

    def _import_authority(self, certificate: Path, key: Path) -> None:
        self._require_trusted(certificate)
        self._authority.import_files(certificate, key, self._credentials)

    def _require_trusted(self, certificate: Path) -> None:
        trusted = self._session.profile.etcd.ca
        if os.path.exists(trusted) and not certificates.is_signed_by(read_file(certificate), read_file(trusted)):
            raise InvalidInput(_("{file} is not the CA that the etcd members trust.").format(file=certificate))

    def _renew_file(self, node: str, path: str, job: Job) -> None:
        """Renew a certificate or, in a file of trusted CAs, update the copy of the CA certificate."""
        old = self._read(node, path, job)
        if certificates.is_authority(old):
            new = certificates.replace_in_bundle(old, self._authority.load_certificate().pem)
        else:
            new = self._unlock().renew(old)
        if node:
            replace_certificates(self._session.nodes[node], path, new, job)
        else:
            authority.save_pem(f"{path}.old", old)
            authority.save_pem(path, new + certificates.private_key_blocks(old))

    def _add_administrator(self, name: str, folder: Path) -> None:
        if os.path.lexists(folder):
            raise NameTaken(_("{file} already exists.").format(file=folder), field="folder")
        signer = self._unlock()
        self._require_trusted(self._authority.certificate_file)
        signer.write_client_files(name, folder)
        shared = administrator_profile(self._session.profile, Path("~", folder.name))
        profiles.save_profile(shared, folder / ADMIN_PROFILE_FILENAME)

    def _file_difference(self, node: str, path: str, job: Job) -> str:
        """Check that the file has a newly signed certificate, or the current CA certificate."""
        pem = self._read(node, path, job)
        ca = self._authority.load_certificate()
        earliest_expiry = wall_time() + authority.CERTIFICATE_LIFETIME - _EXPIRY_TOLERANCE
        if certificates.is_authority(pem):
            is_new = ca.pem in pem and ca.not_after >= earliest_expiry
        else:
            expiry = certificates.parse_certificate(pem).not_after
            is_new = certificates.is_signed_by(pem, ca.pem) and expiry >= min(earliest_expiry, ca.not_after)
        text = _("{file} on {node} does not contain the new certificate.")
        return "" if is_new else text.format(file=path, node=location_label(node))

    def _served_difference(self, node: str, path: str, url: str, job: Job) -> str:
        from nasclustergui.remote.etcd.certs import fetch_served_certificate  # Imports gRPC.

        served = fetch_served_certificate(url)
        if served is None:
            return _("{url} is not responding.").format(url=url)
        if certificates.certificate_blocks(served.pem) in self._read(node, path, job):
            return ""
        return _("{url} still serves another certificate.").format(url=url)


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


def _with_etcd_access(profile: Profile, endpoints: Sequence[str]) -> Profile:
    """Add the endpoints to the profile and, unless it has a certificate, this workstation's certificate."""
    etcd = replace(profile.etcd, endpoints=tuple(dict.fromkeys((*profile.etcd.endpoints, *endpoints))))
    if not etcd.cert:
        etcd = authority.with_client_files(etcd, authority.local_certificate_dir(profile))
    return replace(profile, etcd=etcd)
