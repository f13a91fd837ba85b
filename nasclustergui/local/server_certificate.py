"""Load and validate a server certificate that the user supplies as PEM files."""

import ssl
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_date
from nasclustergui.local import certificates
from nasclustergui.local.certificates import Certificate
from nasclustergui.local.files import read_pem_file
from nasclustergui.local.system_trust import system_ca_certificates


@dataclass(frozen=True)
class ServerCertificate:
    """A certificate with its key.

    Attributes:
        chain: The certificate, its intermediate CAs and its root CA, in this order.
        is_publicly_trusted: Whether the root is one that this operating system trusts, and was not supplied.
    """

    chain: tuple[Certificate, ...]
    key: Secret
    is_publicly_trusted: bool = False

    @property
    def chain_pem(self) -> bytes:
        return b"".join(link.pem for link in self.chain)


def load_server_certificate(certificate_file: str, key_file: str = "", ca_file: str = "") -> ServerCertificate:
    """Raise InvalidInput, whose field is "certificate", "key" or "ca", unless clients would accept the certificate.

    The files may have their certificates in any order. Without `key_file`, the key is in the certificate file.
    """
    with _errors_of_field("certificate"):
        content = read_pem_file(certificate_file)
        supplied = certificates.split_bundle(content)
    with _errors_of_field("key"):
        key = _parse_key(read_pem_file(key_file) if key_file else content)
        public_key = certificates.public_key(key)
        leaves = [candidate for candidate in supplied if candidate.public_key == public_key]
        if not leaves:
            raise InvalidInput(_("The key does not belong to the certificate."))
    with _errors_of_field("ca"):
        supplied += certificates.split_bundle(read_pem_file(ca_file)) if ca_file else ()
        leaf = max(leaves, key=lambda candidate: candidate.not_after)
        chain = _build_chain(leaf, supplied)
    with _errors_of_field("certificate"):
        _require_usable(chain)
    return ServerCertificate(chain, Secret(key.decode().strip()), is_publicly_trusted=chain[-1] not in supplied)


@contextmanager
def _errors_of_field(field: str) -> Iterator[None]:
    try:
        yield
    except InvalidInput as error:
        raise InvalidInput(str(error), field=field, hint=error.hint, details=error.details) from error


def _parse_key(content: bytes) -> bytes:
    blocks = certificates.private_key_blocks(content)
    if not blocks:
        raise InvalidInput(_("The file contains no private key in PEM format."), hint=_("Choose the key file."))
    if certificates.is_encrypted(blocks):
        hint = _("The server needs it unencrypted. Decrypt it with “openssl pkey”.")
        raise InvalidInput(_("The key is protected by a passphrase."), hint=hint)
    return certificates.normalize_key(blocks)


def _build_chain(leaf: Certificate, supplied: Sequence[Certificate]) -> tuple[Certificate, ...]:
    chain = [leaf]
    while not certificates.is_signed_by(chain[-1].pem, chain[-1].pem):
        issuer = _find_issuer(chain, _system_roots(chain[-1].issuer)) or _find_issuer(chain, supplied)
        if issuer is None:
            text = _("The certificate of the issuer “{issuer}” is missing.").format(issuer=chain[-1].issuer)
            hint = _("Add the intermediate certificates to the certificate file, or choose the CA's certificate.")
            raise InvalidInput(text, hint=hint)
        chain.append(issuer)
    return tuple(chain)


def _find_issuer(chain: Sequence[Certificate], candidates: Sequence[Certificate]) -> Certificate | None:
    issuers = (
        candidate
        for candidate in candidates
        if candidate.subject == chain[-1].issuer
        and candidate not in chain
        and certificates.is_signed_by(chain[-1].pem, candidate.pem)
    )
    return max(issuers, key=lambda issuer: issuer.not_after, default=None)


def _system_roots(name: str) -> list[Certificate]:
    """Return the trusted CAs that contain this name. Others are not parsed, as some old ones break today's rules."""
    matching = (ssl.DER_cert_to_PEM_cert(der) for der in system_ca_certificates() if name.encode() in der)
    return [certificates.parse_certificate(pem.encode()) for pem in matching]


def _require_usable(chain: Sequence[Certificate]) -> None:
    now = wall_time()
    for link in chain:
        if link.not_after <= now:
            text = _("The certificate “{name}” expired on {day}.")
            raise InvalidInput(text.format(name=link.subject, day=format_date(link.not_after)))
        if link.not_before > now:
            text = _("The certificate “{name}” is not valid before {day}.")
            raise InvalidInput(text.format(name=link.subject, day=format_date(link.not_before)))
    if chain[0].usages and "serverAuth" not in chain[0].usages:
        raise InvalidInput(_("This is a client certificate. A server cannot use it."))
