"""The plan steps that use the CA on this workstation. `session.certificate_driver` runs them."""

from collections.abc import Sequence
from pathlib import Path

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, location_label
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.local.authority import StoredAuthority, with_client_files
from nasclustergui.local.paths import local_certificate_dir
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.session.certificate_checks import (
    AuthorityStored,
    CertificateServed,
    HasNewCertificate,
    ProfileHasEtcdAccess,
)
from nasclustergui.session.session import CERTIFICATES_DRIVER

_READ_BACK_TIMEOUT = 2.0
_WORKSTATION = ""  # in place of a node name


def create_authority() -> Step:
    return _step(_("Create the certificate authority"), "create-ca").with_postconditions(_authority_is_stored())


def import_authority(certificate: str, key: str) -> Step:
    step = _step(_("Import the certificate authority"), "import-ca", certificate, key)
    return step.with_postconditions(_authority_is_stored())


def extend_authority_validity(profile: Profile) -> Step:
    path = str(StoredAuthority.for_profile(profile).certificate_file)
    return _step(_("Renew the CA certificate"), "extend-ca").with_postconditions(
        _has_new_certificate(_WORKSTATION, path)
    )


def issue_workstation_certificate(profile: Profile) -> Step:
    path = with_client_files(profile.etcd, local_certificate_dir(profile)).cert
    step = _step(_("Issue a certificate for this workstation"), "issue-workstation")
    return step.with_postconditions(_has_new_certificate(_WORKSTATION, path))


def issue_node_certificate(node: str, files: TlsPaths, *, owner: str, hosts: Sequence[str] = ()) -> Step:
    """Install the CA certificate, a new key and its certificate. With `hosts`, it is also a server certificate.

    Only the three paths of `files` are used.
    """
    title = _("Issue and install a certificate for {node}").format(node=node)
    step = _step(title, "issue-node", node, owner, files.ca, files.cert, files.key, *hosts)
    return step.with_postconditions(_has_new_certificate(node, files.cert))


def issue_server_certificate(node: str, path: str, hosts: Sequence[str]) -> Step:
    """Write one file with a new server certificate, the CA certificate and the key."""
    step = _step(_("Issue a certificate for {host}").format(host=hosts[0]), "issue-server", node, path, *hosts)
    return step.with_postconditions(_has_new_certificate(node, path))


def renew_file(path: str, node: str = "", extra_hosts: Sequence[str] = ()) -> Step:
    title = _("Renew {file} on {node}").format(file=path, node=location_label(node))
    arguments = (path, node, *extra_hosts) if node else (path,)
    return _step(title, "renew-file", *arguments).with_postconditions(_has_new_certificate(node, path))


def add_etcd_to_profile(endpoints: Sequence[str]) -> Step:
    description = _("The profile contains etcd's endpoints and a client certificate")
    connected = ProfileHasEtcdAccess(tuple(endpoints)).as_postcondition(description, timeout=_READ_BACK_TIMEOUT)
    return _step(_("Add etcd to the profile"), "connect", *endpoints).with_postconditions(connected)


def add_administrator(profile: Profile, name: str, folder: Path) -> Step:
    step = _step(_("Create a profile and a certificate for {name}").format(name=name), "add-admin", name, str(folder))
    return step.with_postconditions(_has_new_certificate(_WORKSTATION, with_client_files(profile.etcd, folder).cert))


def add_gluster_client(name: str, folder: Path) -> Step:
    step = _step(_("Issue a certificate for {host}").format(host=name), "add-gluster-client", name, str(folder))
    return step.with_postconditions(_has_new_certificate(_WORKSTATION, str(folder / "glusterfs.pem")))


def served_postcondition(node: str, path: str, url: str) -> Postcondition:
    description = _("{url} serves the new certificate").format(url=url)
    return CertificateServed(node, path, url).as_postcondition(description, driver=CERTIFICATES_DRIVER)


def backup_reminder(profile: Profile) -> Consequence:
    text = _(
        "Copy {folder} to a safe place and keep its passphrase. "
        "Without both, no certificate can be renewed and no node can be added."
    )
    return Consequence(
        Severity.WARN,
        _("Back up the certificate authority"),
        text.format(folder=StoredAuthority.for_profile(profile).folder),
    )


def _step(title: str, *arguments: str) -> Step:
    command = Command(("nasclustergui", "certificates", *arguments, "--yes"), needs_root=False)
    return Step(title=title, node="", command=command, driver=CERTIFICATES_DRIVER)


def _authority_is_stored() -> Postcondition:
    return AuthorityStored().as_postcondition(_("The CA is stored with an encrypted key"), timeout=_READ_BACK_TIMEOUT)


def _has_new_certificate(node: str, path: str) -> Postcondition:
    description = _("{file} contains the new certificate").format(file=path)
    return HasNewCertificate(node, path).as_postcondition(description, timeout=_READ_BACK_TIMEOUT)
