"""Parses, checks and issues X.509 certificates for a service's nodes.

All functions work on PEM data and never contact a node. The CA's key does not leave this workstation.
"""

import datetime
import ipaddress
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.stored import stored_as

SigningKey = rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey | ed25519.Ed25519PrivateKey | ed448.Ed448PrivateKey

MAX_COMMON_NAME_BYTES = 64  # RFC 5280
_BACKDATED = datetime.timedelta(minutes=5)  # The nodes' clocks may be behind ours.
_KEY_USAGE_NAMES = {ExtendedKeyUsageOID.SERVER_AUTH: "serverAuth", ExtendedKeyUsageOID.CLIENT_AUTH: "clientAuth"}
_USAGE_IDS = {word: oid for oid, word in _KEY_USAGE_NAMES.items()}


@stored_as(alt_names="names", not_before="begins", not_after="ends")
@dataclass(frozen=True)
class Certificate:
    """The first certificate in a PEM file.

    Attributes:
        subject: Its common name.
        issuer: The issuer's common name.
        not_before: The Unix time from which it is valid.
        not_after: The Unix time at which it expires.
        alt_names: Its subject alternative names (DNS names and addresses).
        usages: "serverAuth" and "clientAuth", or empty if it has no extended key usage.
        public_key: In DER format, for comparison with a private key.
        pem: The whole file, which may continue with intermediate certificates.
    """

    subject: str
    issuer: str
    not_before: float
    not_after: float
    alt_names: tuple[str, ...]
    usages: tuple[str, ...]
    public_key: bytes
    pem: bytes


@dataclass(frozen=True)
class IssuedCertificate:
    certificate: bytes
    key: bytes = field(repr=False)


def parse_certificate(pem: bytes) -> Certificate:
    """Parse the first certificate. Raises InvalidInput if there is none."""
    first = _load_certificates(pem)[0]
    names = _extension(first, x509.SubjectAlternativeName)
    usages = _extension(first, x509.ExtendedKeyUsage)
    addresses = map(str, names.get_values_for_type(x509.IPAddress)) if names else ()
    return Certificate(
        subject=_common_name(first.subject),
        issuer=_common_name(first.issuer),
        not_before=first.not_valid_before_utc.timestamp(),
        not_after=first.not_valid_after_utc.timestamp(),
        alt_names=(*(names.get_values_for_type(x509.DNSName) if names else ()), *addresses),
        usages=tuple(_KEY_USAGE_NAMES[oid] for oid in usages or () if oid in _KEY_USAGE_NAMES),
        public_key=_public_key_der(first.public_key()),
        pem=pem,
    )


def is_signed_by(pem: bytes, authorities: bytes) -> bool:
    """Return whether the first certificate chains to one of the CAs through those that follow it.

    Validity dates are ignored.
    """
    chain = _load_certificates(pem)
    roots = _load_certificates(authorities)
    current = chain[0]
    intermediates = list(chain[1:])
    while True:
        if any(_is_issued_by(current, root) for root in roots):
            return True
        issuer = next((other for other in intermediates if _is_issued_by(current, other)), None)
        if issuer is None:
            return False
        intermediates.remove(issuer)
        current = issuer


def covers_host(certificate: Certificate, host: str) -> bool:
    """Return whether the certificate is valid for the address or DNS name. "*.example.org" matches one label."""
    return names_cover_host(certificate.alt_names, host)


def names_cover_host(alt_names: Iterable[str], host: str) -> bool:
    host_name = host.lower().rstrip(".")
    names = [name.lower() for name in alt_names]
    wildcard = f"*.{host_name.partition('.')[2]}" if "." in host_name and not is_ip_address(host_name) else ""
    return _normalize(host_name) in map(_normalize, names) or (bool(wildcard) and wildcard in names)


def public_key(pem: bytes, passphrase: Secret | None = None) -> bytes:
    """Return the DER public key of a private key, or of a public key as printed by `openssl pkey -pubout`."""
    if b"PUBLIC KEY" in pem:
        try:
            return _public_key_der(serialization.load_pem_public_key(pem))
        except (ValueError, UnsupportedAlgorithm) as error:
            raise _parse_error(_("This is not a public key."), error) from error
    return _public_key_der(_load_private_key(pem, passphrase).public_key())


def fingerprint(pem: bytes) -> str:
    """Return the SHA-256 checksum of the first certificate."""
    return _load_certificates(pem)[0].fingerprint(hashes.SHA256()).hex()


def is_encrypted(pem: bytes) -> bool:
    return b"ENCRYPTED" in pem


def issue_certificate(
    authority: bytes,
    authority_key: bytes,
    common_name: str,
    hosts: Sequence[str],
    *,
    lifetime_seconds: float,
    usages: Iterable[str] = ("serverAuth", "clientAuth"),
    passphrase: Secret | None = None,
) -> IssuedCertificate:
    """Create a P-256 key and a certificate for `hosts` (addresses and DNS names).

    It is valid from five minutes ago for `lifetime_seconds`, but not beyond the CA's expiry. Raises InvalidInput if the
    CA's key does not match or is encrypted, or if the certificate is not a CA.
    """
    root, signer = _load_authority(authority, authority_key, passphrase)
    private_key = ec.generate_private_key(ec.SECP256R1())
    builder = (
        _certificate_builder(common_name, hosts, usages)
        .public_key(private_key.public_key())
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(private_key.public_key()), critical=False)
    )
    return IssuedCertificate(_sign_with_authority(builder, root, signer, lifetime_seconds), _key_pem(private_key))


def renew_certificate(
    pem: bytes,
    authority: bytes,
    authority_key: bytes,
    *,
    lifetime_seconds: float,
    passphrase: Secret | None,
    extra_hosts: Sequence[str] = (),
) -> bytes:
    """Sign a certificate again, never shortening its validity. Its key, subject, extensions and chain are kept.

    Raises InvalidInput if this CA did not issue it, so that nobody can have a forged certificate signed.
    """
    root, signer = _load_authority(authority, authority_key, passphrase)
    old, *chain = _load_certificates(pem)
    if not _is_issued_by(old, root):
        text = _("The certificate “{name}” was not issued by the stored CA.")
        raise InvalidInput(text.format(name=_common_name(old.subject)))
    remaining = old.not_valid_after_utc - datetime.datetime.now(datetime.UTC)
    renewed = _sign_with_authority(
        _builder_from(old, extra_hosts), root, signer, max(lifetime_seconds, remaining.total_seconds())
    )
    return renewed + b"".join(link.public_bytes(serialization.Encoding.PEM) for link in chain)


def reissue_certificate(
    pem: bytes, key: bytes, authority: bytes, authority_key: bytes, *, lifetime_seconds: float, passphrase: Secret
) -> bytes:
    """Issue a certificate for `key` with the subject, names and usages of one that another CA has issued."""
    root, signer = _load_authority(authority, authority_key, passphrase)
    old = _load_certificates(pem)[0]
    public = _load_private_key(key, passphrase=None).public_key()
    builder = (
        x509.CertificateBuilder(subject_name=old.subject, public_key=public)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_key_usage(is_ca=False), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(public), critical=False)
    )
    for extension in old.extensions:
        if isinstance(extension.value, x509.SubjectAlternativeName | x509.ExtendedKeyUsage):
            builder = builder.add_extension(extension.value, extension.critical)
    return _sign_with_authority(builder, root, signer, lifetime_seconds)


def normalize_key(pem: bytes) -> bytes:
    """Return an unencrypted private key in PKCS #8 format."""
    return _key_pem(_load_private_key(pem, passphrase=None))


def create_key() -> bytes:
    return _key_pem(ec.generate_private_key(ec.SECP256R1()))


def create_encrypted_key(passphrase: Secret) -> bytes:
    return _key_pem(ec.generate_private_key(ec.SECP256R1()), passphrase)


def encrypt_key(pem: bytes, passphrase: Secret) -> bytes:
    return _key_pem(_load_private_key(pem, passphrase=None), passphrase)


def create_authority(common_name: str, key: bytes, *, lifetime_seconds: float, passphrase: Secret) -> bytes:
    """Create a self-signed CA certificate for the key."""
    signer = _load_private_key(key, passphrase)
    name = _subject(common_name)
    builder = (
        x509.CertificateBuilder(issuer_name=name, subject_name=name, public_key=signer.public_key())
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_key_usage(is_ca=True), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(signer.public_key()), critical=False)
    )
    now = datetime.datetime.now(datetime.UTC)
    return _sign(builder, signer, now - _BACKDATED, now + datetime.timedelta(seconds=lifetime_seconds))


def renew_authority(authority: bytes, key: bytes, *, lifetime_seconds: float, passphrase: Secret) -> bytes:
    """Extend a self-signed CA certificate. The key and subject are kept, so its certificates remain valid."""
    root, signer = _load_authority(authority, key, passphrase)
    if not _is_issued_by(root, root):
        raise InvalidInput(_("This is an intermediate CA. Only its issuer can renew it."), field="ca")
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=lifetime_seconds)
    builder = _builder_from(root).issuer_name(root.subject)
    return _sign(builder, signer, root.not_valid_before_utc, max(end, root.not_valid_after_utc))


def replace_in_bundle(bundle: bytes, pem: bytes) -> bytes:
    """Return the bundle with `pem` in place of the certificates that have the same subject and key."""
    new = _load_certificates(pem)[0]
    return b"".join(
        (new if (old.subject, old.public_key()) == (new.subject, new.public_key()) else old).public_bytes(
            serialization.Encoding.PEM
        )
        for old in _load_certificates(bundle)
    )


def split_bundle(bundle: bytes) -> list[Certificate]:
    return [parse_certificate(entry.public_bytes(serialization.Encoding.PEM)) for entry in _load_certificates(bundle)]


def certificate_blocks(pem: bytes) -> bytes:
    """Return the file's certificates without anything else that it contains, such as a private key."""
    return b"".join(certificate.public_bytes(serialization.Encoding.PEM) for certificate in _load_certificates(pem))


def private_key_blocks(pem: bytes) -> bytes:
    """Return the private keys in a file that contains both a certificate and its key."""
    return b"".join(re.findall(rb"-----BEGIN [A-Z ]*PRIVATE KEY-----.*?KEY-----\s*", pem, re.DOTALL))


def is_authority(pem: bytes) -> bool:
    """Return whether the first certificate may sign others."""
    constraints = _extension(_load_certificates(pem)[0], x509.BasicConstraints)
    return constraints is not None and constraints.ca


def check_authority(authority: bytes, key: bytes, passphrase: Secret | None) -> None:
    """Raise InvalidInput unless these are a CA's certificate and its key."""
    _load_authority(authority, key, passphrase)


def _load_authority(authority: bytes, key: bytes, passphrase: Secret | None) -> tuple[x509.Certificate, SigningKey]:
    root = _load_certificates(authority)[0]
    signer = _load_private_key(key, passphrase)
    if _public_key_der(root.public_key()) != _public_key_der(signer.public_key()):
        raise InvalidInput(_("The CA key does not match the CA certificate."), field="ca_key")
    if not is_authority(authority):
        raise InvalidInput(_("This is not a CA certificate, so it cannot sign other certificates."), field="ca")
    return root, signer


def _builder_from(certificate: x509.Certificate, extra_hosts: Sequence[str] = ()) -> x509.CertificateBuilder:
    builder = x509.CertificateBuilder(subject_name=certificate.subject, public_key=certificate.public_key())
    for extension in certificate.extensions:
        if isinstance(extension.value, x509.SubjectAlternativeName):
            names = dict.fromkeys((*extension.value, *map(_general_name, extra_hosts)))
            builder = builder.add_extension(x509.SubjectAlternativeName(names), extension.critical)
        elif not isinstance(extension.value, x509.AuthorityKeyIdentifier):  # It may name the CA's old serial number.
            builder = builder.add_extension(extension.value, extension.critical)
    return builder


def _sign_with_authority(
    builder: x509.CertificateBuilder, root: x509.Certificate, signer: SigningKey, seconds: float
) -> bytes:
    now = datetime.datetime.now(datetime.UTC)
    end = min(now + datetime.timedelta(seconds=seconds), root.not_valid_after_utc)
    if end <= now:
        raise InvalidInput(_("The CA certificate has expired and can no longer be used for signing."), field="ca")
    if (key_id := _extension(root, x509.SubjectKeyIdentifier)) is not None:
        issuer_id = x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(key_id)
    else:
        issuer_id = x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key())
    builder = builder.issuer_name(root.subject).add_extension(issuer_id, critical=False)
    return _sign(builder, signer, max(now - _BACKDATED, root.not_valid_before_utc), end)


def _sign(
    builder: x509.CertificateBuilder, signer: SigningKey, start: datetime.datetime, end: datetime.datetime
) -> bytes:
    builder = builder.serial_number(x509.random_serial_number()).not_valid_before(start).not_valid_after(end)
    is_edwards = isinstance(signer, ed25519.Ed25519PrivateKey | ed448.Ed448PrivateKey)
    return builder.sign(signer, None if is_edwards else hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def _key_pem(key: SigningKey, passphrase: Secret | None = None) -> bytes:
    encryption = (
        serialization.BestAvailableEncryption(_passphrase_bytes(passphrase))
        if passphrase
        else serialization.NoEncryption()
    )
    return key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption)


def _passphrase_bytes(passphrase: Secret) -> bytes:
    return passphrase.reveal().encode("utf-8", "surrogateescape")


def _subject(common_name: str) -> x509.Name:
    shortened = common_name.encode()[:MAX_COMMON_NAME_BYTES].decode(errors="ignore")
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, shortened)])


def _key_usage(*, is_ca: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=True,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=is_ca,
        crl_sign=is_ca,
        encipher_only=False,
        decipher_only=False,
    )


def _certificate_builder(common_name: str, hosts: Sequence[str], usages: Iterable[str]) -> x509.CertificateBuilder:
    builder = x509.CertificateBuilder(subject_name=_subject(common_name))
    if names := [_general_name(host) for host in dict.fromkeys(hosts) if host.isascii()]:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    return (
        builder.add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_key_usage(is_ca=False), critical=True)
        .add_extension(x509.ExtendedKeyUsage([_USAGE_IDS[usage] for usage in usages]), critical=False)
    )


def _load_certificates(pem: bytes) -> list[x509.Certificate]:
    try:
        certificates = x509.load_pem_x509_certificates(pem)
    except ValueError as error:
        raise _parse_error(_("This is not a certificate in PEM format."), error) from error
    if not certificates:
        raise InvalidInput(_("This is not a certificate in PEM format."))
    return certificates


def _load_private_key(pem: bytes, passphrase: Secret | None) -> SigningKey:
    if is_encrypted(pem) and not passphrase:
        raise InvalidInput(_("The key is protected by a passphrase."), field="passphrase")
    secret = _passphrase_bytes(passphrase) if passphrase and is_encrypted(pem) else None
    try:
        key = serialization.load_pem_private_key(pem, secret)
    except (ValueError, TypeError, UnsupportedAlgorithm) as error:
        if secret is not None:
            raise _parse_error(_("The passphrase for the key is incorrect."), error, field="passphrase") from error
        raise _parse_error(_("This is not a private key in PEM format."), error) from error
    if not isinstance(key, SigningKey):
        raise InvalidInput(_("This type of key cannot sign certificates."))
    return key


def _parse_error(message: str, error: Exception, field: str = "") -> InvalidInput:
    return InvalidInput(message, field=field, details=type(error).__name__)  # Never include the key's text.


def _public_key_der(key: object) -> bytes:
    assert hasattr(key, "public_bytes")
    der: bytes = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    return der


def _is_issued_by(child: x509.Certificate, parent: x509.Certificate) -> bool:
    try:
        child.verify_directly_issued_by(parent)
    except ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm:
        return False
    return True


def _extension[E: x509.ExtensionType](certificate: x509.Certificate, kind: type[E]) -> E | None:
    try:
        return certificate.extensions.get_extension_for_class(kind).value
    except x509.ExtensionNotFound:
        return None


def _common_name(name: x509.Name) -> str:
    attributes = name.get_attributes_for_oid(NameOID.COMMON_NAME)
    return str(attributes[0].value) if attributes else name.rfc4514_string()


def _general_name(host: str) -> x509.GeneralName:
    return x509.IPAddress(ipaddress.ip_address(host)) if is_ip_address(host) else x509.DNSName(host)


def _normalize(name: str) -> str:
    """Normalize an IP address; return other names unchanged."""
    return str(ipaddress.ip_address(name)) if is_ip_address(name) else name
