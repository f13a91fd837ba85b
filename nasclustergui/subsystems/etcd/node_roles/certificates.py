"""Provides and validates the certificates of a new member."""

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_duration, to_local_time
from nasclustergui.local import files
from nasclustergui.local.credentials import Credentials
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, FileUpload, PreflightFinding
from nasclustergui.subsystems.etcd.node_roles.settings import EtcdSettings, KeyPairPaths, ca_file_for, ca_files

if TYPE_CHECKING:  # imported lazily, because it needs a library that is not required at startup
    from nasclustergui.local.certificates import Certificate

CERTIFICATES_FIELD = "certificates"
SECONDS_PER_YEAR = 365.25 * 86400
_EXPIRY_WARNING_SECONDS = 30 * 86400.0  # seconds; warn about a certificate that expires sooner
_MAX_FILE_BYTES = 1 << 20


class CertificateSource(StrEnum):
    ON_NODE = "there"  # already on the node
    FILES = "files"  # files on this workstation
    ISSUE = "issue"  # issued by the application with the CA's key on this workstation


@dataclass(frozen=True)
class CertificateChoice:
    """The administrator's choice of certificates. Paths refer to this workstation."""

    source: CertificateSource = CertificateSource.ON_NODE
    certificate: str = ""  # the certificate and key to upload, if the source is FILES
    key: str = ""
    peer_certificate: str = ""  # if peer connections use a separate certificate
    peer_key: str = ""
    ca: str = ""  # the CA certificate and key to sign with, if the source is ISSUE
    ca_key: str = ""
    passphrase: Secret | None = None  # for the CA's key, if it is encrypted


@dataclass(frozen=True)
class CertificateContext:
    """The information needed to validate or issue a new member's certificates."""

    node: str  # the new member's name
    host: str  # the address that it will listen on
    key_pairs: Sequence[KeyPairPaths]
    settings: EtcdSettings
    node_files: CertificateFiles  # on the new member
    template_files: CertificateFiles  # on the member that serves as the template
    template_paths: Mapping[str, str]  # path on the new member → path of the corresponding file on the template member

    def trusted_ca(self, pair: KeyPairPaths) -> bytes:
        """Return the CA certificate that the members trust for this pair."""
        path = ca_file_for(self.settings, pair.purpose)
        return self.template_files.contents.get(self.template_paths.get(path, path), b"")


def default_certificate_choice(profile: Profile) -> CertificateChoice:
    """Choose the CA that is stored on this workstation if there is one, and otherwise the files on the node."""
    from nasclustergui.local.authority import StoredAuthority

    stored = StoredAuthority.for_profile(profile)
    if not stored.exists():
        return CertificateChoice()
    return CertificateChoice(CertificateSource.ISSUE, ca=str(stored.certificate_file), ca_key=str(stored.key_file))


def with_resolved_passphrase(choice: CertificateChoice, credentials: Credentials | None) -> CertificateChoice:
    """Add the CA key's passphrase from the environment, the keyring or a prompt. Raises InvalidInput."""
    from nasclustergui.local.authority import passphrase_if_encrypted

    if not choice.ca_key:
        return choice
    return replace(choice, passphrase=passphrase_if_encrypted(choice.ca_key, credentials))


def prepare_certificate_uploads(
    choice: CertificateChoice, context: CertificateContext
) -> tuple[tuple[FileUpload, ...], tuple[PreflightFinding, ...]]:
    """Return the files to upload and the findings about the certificates. Reads files on this workstation."""
    uploads: list[FileUpload] = []
    findings: list[PreflightFinding] = []
    for path in ca_files(context.settings):
        ca = context.template_files.contents.get(context.template_paths.get(path, path), b"")
        if ca and context.node_files.contents.get(path) != ca:
            uploads.append(
                FileUpload(path, ca, is_secret=False, title=_("Upload the CA certificate to {path}").format(path=path))
            )
    for pair in context.key_pairs:
        try:
            certificate, key, pair_uploads = _obtain_pair(choice, pair, context)
        except InvalidInput as error:
            findings.append(
                PreflightFinding(Severity.CRITICAL, str(error), error.hint, error.field or CERTIFICATES_FIELD)
            )
            continue
        findings += check_certificate(
            pair, certificate, key, context, now=wall_time(), issued=choice.source is CertificateSource.ISSUE
        )
        uploads += pair_uploads
    return tuple(uploads), tuple(findings)


def paths_needing_access(
    node_files: CertificateFiles, uploads: Sequence[str], user: str
) -> tuple[tuple[str, ...], tuple[PreflightFinding, ...]]:
    """Return the paths that etcd's group must be given access to, and findings for those where that is not
    possible.
    """
    unreadable = {path for path in node_files.unreadable_paths if path not in uploads}
    parents = {folder for path in (*unreadable, *uploads) for folder in map(str, PurePosixPath(path).parents)}
    inaccessible = sorted(
        path
        for path in unreadable | parents
        if path in node_files.owners and not node_files.owners[path].is_accessible_to(user)
    )
    fixable = tuple(path for path in inaccessible if node_files.owners[path].group in ("root", user))
    details = _("Add etcd's user to that group, or copy the files elsewhere.")
    text = _("etcd cannot access {path}, which belongs to the group {group}.")
    others = [path for path in inaccessible if path not in fixable]
    messages = [text.format(path=path, group=node_files.owners[path].group) for path in others]
    return fixable, tuple(PreflightFinding(Severity.CRITICAL, line, details, CERTIFICATES_FIELD) for line in messages)


def _obtain_pair(
    choice: CertificateChoice, pair: KeyPairPaths, context: CertificateContext
) -> tuple[bytes, bytes, tuple[FileUpload, ...]]:
    """Return the certificate, the private or public key, and the required uploads. Raises InvalidInput."""
    if choice.source is CertificateSource.ON_NODE:
        return (*_pair_on_node(pair, context), ())
    if choice.source is CertificateSource.FILES:
        certificate, key = _pair_from_files(choice, pair)
    else:
        certificate, key = _issue_pair(choice, pair, context)
    uploads = (
        FileUpload(
            pair.certificate,
            certificate,
            is_secret=False,
            title=_("Upload the certificate to {path}").format(path=pair.certificate),
        ),
        FileUpload(
            pair.key,
            key,
            is_secret=True,
            title=_("Upload the key to {path}, readable only by etcd").format(path=pair.key),
        ),
    )
    return certificate, key, uploads


def _pair_on_node(pair: KeyPairPaths, context: CertificateContext) -> tuple[bytes, bytes]:
    for path, available in (
        (pair.certificate, context.node_files.contents),
        (pair.key, context.node_files.public_keys),
    ):
        if path not in available:
            text = _("{node} has no file {path}.").format(node=context.node, path=path)
            hint = _("Select a certificate and key on this workstation, or the CA key to issue them.")
            raise InvalidInput(text, field=CERTIFICATES_FIELD, hint=hint)
    return context.node_files.contents[pair.certificate], context.node_files.public_keys[pair.key]


def _pair_from_files(choice: CertificateChoice, pair: KeyPairPaths) -> tuple[bytes, bytes]:
    use_peer_files = pair.purpose == "peer" and choice.peer_certificate
    certificate, key = (
        (choice.peer_certificate, choice.peer_key) if use_peer_files else (choice.certificate, choice.key)
    )
    return read_local_file(certificate, "cert", _("The certificate")), read_local_file(key, "key", _("The key"))


def _issue_pair(choice: CertificateChoice, pair: KeyPairPaths, context: CertificateContext) -> tuple[bytes, bytes]:
    from nasclustergui.local.certificates import is_signed_by, issue_certificate, parse_certificate

    ca = read_local_file(choice.ca, "ca", _("The CA certificate"))
    ca_key = read_local_file(choice.ca_key, "ca_key", _("The CA key"))
    if (trusted := context.trusted_ca(pair)) and not is_signed_by(ca, trusted):
        text = _("{file} is not the CA that the etcd members trust.").format(file=choice.ca)
        hint = _("The etcd members trust “{name}”.").format(name=parse_certificate(trusted).subject)
        raise InvalidInput(text, field="ca", hint=hint)
    template_pem = context.template_files.contents.get(
        context.template_paths.get(pair.certificate, pair.certificate), b""
    )
    # copy lifetime and usages from a member's certificate
    template = parse_certificate(template_pem) if template_pem else None
    lifetime_seconds = template.not_after - template.not_before if template is not None else SECONDS_PER_YEAR
    usages = (template.usages if template is not None else ()) or ("serverAuth", "clientAuth")
    hosts = (context.host, "127.0.0.1", context.node, "localhost")
    issued = issue_certificate(
        ca, ca_key, context.node, hosts, lifetime_seconds=lifetime_seconds, usages=usages, passphrase=choice.passphrase
    )
    return issued.certificate, issued.key


def format_time(timestamp: float) -> str:
    """Format a time for display, in local time."""
    return time.strftime("%Y-%m-%d %H:%M", to_local_time(timestamp))


def read_local_file(path: str, field: str, label: str) -> bytes:
    """Read a small file on this workstation. Raises InvalidInput for the given field."""
    if not path:
        raise InvalidInput(_("{item} is missing.").format(item=label), field=field)
    return files.read_pem_file(path, _MAX_FILE_BYTES, field)


def check_certificate(
    pair: KeyPairPaths, certificate: bytes, key: bytes, context: CertificateContext, now: float, *, issued: bool = False
) -> Iterator[PreflightFinding]:
    """Yield the problems of a certificate for its use, or one OK finding. `key` is the private or public key."""
    from nasclustergui.local.certificates import parse_certificate, public_key

    try:
        parsed = parse_certificate(certificate)
        actual_public_key = public_key(key) if key else None
    except InvalidInput as error:
        yield PreflightFinding(Severity.CRITICAL, f"{pair.certificate}: {error}", error.hint, CERTIFICATES_FIELD)
        return
    faults = list(_certificate_faults(pair, parsed, actual_public_key, context, now=now))
    yield from (PreflightFinding(Severity.CRITICAL, text, details, CERTIFICATES_FIELD) for text, details in faults)
    if actual_public_key is None:
        text = _("Could not check on {node} whether the key matches the certificate.").format(node=context.node)
        yield PreflightFinding(
            Severity.WARN, text, _("openssl is not installed on the node, or cannot read the key."), CERTIFICATES_FIELD
        )
    if faults:
        return
    seconds_left = parsed.not_after - now
    if seconds_left < _EXPIRY_WARNING_SECONDS:
        text = _("The certificate expires in {time}.").format(time=format_duration(seconds_left))
        yield PreflightFinding(
            Severity.WARN,
            text,
            _("It is valid until {time}.").format(time=format_time(parsed.not_after)),
            CERTIFICATES_FIELD,
        )
        return
    title = _("The certificate for {host} is valid")
    if issued:
        title = _("A certificate for {host} is issued on this workstation with the CA key")
    details = _("Signed by {issuer}, valid until {time}.").format(
        issuer=parsed.issuer, time=format_time(parsed.not_after)
    )
    yield PreflightFinding(Severity.OK, title.format(host=context.host), details, CERTIFICATES_FIELD)


def _certificate_faults(
    pair: KeyPairPaths, parsed: Certificate, actual_public_key: bytes | None, context: CertificateContext, now: float
) -> Iterator[tuple[str, str]]:
    from nasclustergui.local.certificates import covers_host, is_signed_by, parse_certificate

    path = pair.certificate
    if (trusted := context.trusted_ca(pair)) and not is_signed_by(parsed.pem, trusted):
        details = _("The certificate is signed by “{issuer}”, but the members trust “{name}”.")
        text = _("The certificate {path} is not signed by the CA that the members trust.").format(path=path)
        yield text, details.format(issuer=parsed.issuer, name=parse_certificate(trusted).subject)
    if parsed.not_after <= now:
        text = _("The certificate {path} has expired.").format(path=path)
        yield text, _("It was valid until {time}.").format(time=format_time(parsed.not_after))
    if parsed.not_before > now + 1:
        text = _("The certificate {path} is not valid yet.").format(path=path)
        yield text, _("It is valid from {time}.").format(time=format_time(parsed.not_before))
    if not covers_host(parsed, context.host):
        names = ", ".join(parsed.alt_names) or _("no names")
        text = _("The certificate {path} is not valid for the host {host}.").format(path=path, host=context.host)
        yield text, _("The certificate is issued for {names}.").format(names=names)
    needed = ("serverAuth",) if pair.purpose == "server" else ("serverAuth", "clientAuth")
    if parsed.usages and not set(needed) <= set(parsed.usages):
        text = _("The certificate {path} lacks a key usage that members need.").format(path=path)
        details = _("The certificate needs the extended key usage {needed}, but has {given}.")
        yield text, details.format(needed=", ".join(needed), given=", ".join(parsed.usages))
    if actual_public_key is not None and actual_public_key != parsed.public_key:
        yield _("The key for {path} does not match its certificate.").format(path=pair.key), ""
