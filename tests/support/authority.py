"""A CA in memory, and certificates with a chosen expiry."""

import datetime
from functools import cache

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from nasclustergui.core.command import Secret
from nasclustergui.local import certificates
from nasclustergui.local.authority import AUTHORITY_LIFETIME, UnlockedAuthority
from nasclustergui.subsystems.etcd.bootstrap.model import MEMBER_TLS_FILES
from nasclustergui.subsystems.etcd.certificates.model import (
    CertificateFile,
    CertificateInventory,
    CertificateUse,
    RunningMember,
)

DAY = 86400.0
PASSPHRASE = "twelve grüne Äpfel"


@cache
def example_authority(name: str = "example") -> UnlockedAuthority:
    passphrase = Secret(PASSPHRASE)
    key = certificates.create_encrypted_key(passphrase)
    certificate = certificates.create_authority(name, key, lifetime_seconds=AUTHORITY_LIFETIME, passphrase=passphrase)
    return UnlockedAuthority(certificate, key, passphrase)


def example_inventory() -> CertificateInventory:
    """Three members with certificates of `example_authority`."""
    authority = certificates.parse_certificate(example_authority().certificate)
    files = []
    members = []
    for node in ("node1", "node2", "node3"):
        certificate = certificates.parse_certificate(example_authority().issue(node, [node]).certificate)
        files.append(CertificateFile(node, MEMBER_TLS_FILES.cert, CertificateUse.MEMBER, certificate))
        files.append(CertificateFile(node, MEMBER_TLS_FILES.ca, CertificateUse.CA, authority))
        members.append(RunningMember(node, f"https://{node}:2379", MEMBER_TLS_FILES, is_ready=True))
    return CertificateInventory(tuple(files), tuple(members), ca_certificate=authority)


def with_expiry(pem: bytes, authority: UnlockedAuthority, seconds: float) -> bytes:
    """Sign the certificate again so that it expires after `seconds`, which may be negative."""
    old = x509.load_pem_x509_certificate(pem)
    now = datetime.datetime.now(datetime.UTC)
    builder = x509.CertificateBuilder(
        issuer_name=old.issuer,
        subject_name=old.subject,
        public_key=old.public_key(),
        serial_number=x509.random_serial_number(),
        not_valid_before=now - datetime.timedelta(days=30),
        not_valid_after=now + datetime.timedelta(seconds=seconds),
        extensions=list(old.extensions),
    )
    key = serialization.load_pem_private_key(authority.key, PASSPHRASE.encode())
    assert isinstance(key, certificates.SigningKey)
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
