"""Invalid certificates for node4, each with its key."""

import datetime

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from nasclustergui.local.certificates import issue_certificate
from tests.lab.cluster import Lab

YEAR = 365 * 86400.0


def authority(cluster: Lab) -> tuple[bytes, bytes]:
    pki = cluster.spec.paths.pki
    return (pki / "ca.crt").read_bytes(), (pki / "ca.key").read_bytes()


def other_name(cluster: Lab) -> tuple[bytes, bytes]:
    issued = issue_certificate(*authority(cluster), "node9", ("10.77.0.19", "node9"), lifetime_seconds=YEAR)
    return issued.certificate, issued.key


def expired(cluster: Lab) -> tuple[bytes, bytes]:
    """Return a certificate that is valid except for its dates."""
    ca_text, ca_key_text = authority(cluster)
    good = issue_certificate(ca_text, ca_key_text, "node4", ("10.77.0.14",), lifetime_seconds=YEAR)
    return _with_expiry(good.certificate, ca_key_text, days=-1), good.key


def _with_expiry(pem: bytes, signer_text: bytes, days: int) -> bytes:
    old = x509.load_pem_x509_certificate(pem)
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days)
    builder = (
        x509.CertificateBuilder()
        .subject_name(old.subject)
        .issuer_name(old.issuer)
        .public_key(old.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(end - datetime.timedelta(days=30))
        .not_valid_after(end)
    )
    for extension in old.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    signer = serialization.load_pem_private_key(signer_text, None)
    return builder.sign(signer, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)  # type: ignore[arg-type]


def foreign() -> tuple[bytes, bytes]:
    """Return a certificate signed by an unknown CA."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "stranger")])
    now = datetime.datetime.now(datetime.UTC)
    root = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=30))
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .sign(key, hashes.SHA256())
    )
    pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    issued = issue_certificate(
        root.public_bytes(serialization.Encoding.PEM), pem, "node4", ("10.77.0.14",), lifetime_seconds=YEAR
    )
    return issued.certificate, issued.key
