"""Parsing, matching and issuing certificates, checked against openssl where possible."""

import subprocess
import time
from pathlib import Path

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.local.certificates import (
    IssuedCertificate,
    covers_host,
    is_encrypted,
    is_signed_by,
    issue_certificate,
    parse_certificate,
    public_key,
)
from tests.support.platforms import needs_posix

pytestmark = needs_posix("the openssl command")

DAY = 86400.0
HOSTS = ("10.77.0.14", "127.0.0.1", "node4", "localhost")
EC = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes")
CA = ("-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign,cRLSign")


def make_ca(folder: Path, name: str, *words: str, days: str = "100") -> tuple[bytes, bytes]:
    key = folder / f"{name}.key"
    certificate = folder / f"{name}.crt"
    subject = ("-subj", f"/CN={name}", "-keyout", str(key), "-out", str(certificate), "-days", days)
    subprocess.run(["openssl", "req", "-x509", *EC, *subject, *(words or CA)], check=True, capture_output=True)
    return certificate.read_bytes(), key.read_bytes()


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("pki")


@pytest.fixture(scope="module")
def ca(folder: Path) -> tuple[bytes, bytes]:
    return make_ca(folder, "authority")


def issue_for(ca: tuple[bytes, bytes], *hosts: str, days: float = 30) -> IssuedCertificate:
    return issue_certificate(*ca, "node4", hosts or HOSTS, lifetime_seconds=days * DAY)


def test_openssl_accepts_issued_certificate(ca: tuple[bytes, bytes], folder: Path) -> None:
    issued = issue_for(ca)
    (folder / "node4.crt").write_bytes(issued.certificate)
    words = ["openssl", "verify", "-x509_strict", "-CAfile", str(folder / "authority.crt"), "-purpose"]
    for purpose in ("sslserver", "sslclient"):
        done = subprocess.run([*words, purpose, str(folder / "node4.crt")], capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
    certificate = parse_certificate(issued.certificate)
    assert (certificate.subject, certificate.issuer, set(certificate.alt_names)) == ("node4", "authority", set(HOSTS))
    assert certificate.usages == ("serverAuth", "clientAuth")
    assert certificate.not_after - time.time() == pytest.approx(30 * DAY, abs=60)
    assert parse_certificate(ca[0]).not_before <= certificate.not_before <= time.time()
    assert public_key(issued.key) == certificate.public_key
    assert b"PRIVATE KEY" not in repr(issued).encode()


def test_certificate_does_not_outlive_its_ca(ca: tuple[bytes, bytes]) -> None:
    root = parse_certificate(ca[0])
    assert parse_certificate(issue_for(ca, days=5000).certificate).not_after == root.not_after


def test_signer_is_recognized_through_intermediate(ca: tuple[bytes, bytes], folder: Path) -> None:
    other = make_ca(folder, "other")
    issued = issue_for(ca).certificate
    assert is_signed_by(issued, ca[0])
    assert not is_signed_by(issued, other[0])
    assert is_signed_by(issued, other[0] + ca[0])
    parent = ("-CA", str(folder / "authority.crt"), "-CAkey", str(folder / "authority.key"))
    between = make_ca(folder, "between", *parent, *CA)
    below = issue_for(between).certificate
    assert not is_signed_by(below, ca[0])
    assert is_signed_by(below + between[0], ca[0])


def test_names_and_addresses_match_as_in_tls(ca: tuple[bytes, bytes]) -> None:
    certificate = parse_certificate(issue_for(ca, "10.0.0.1", "*.lab.example", "fd00::1").certificate)
    assert covers_host(certificate, "10.0.0.1")
    assert covers_host(certificate, "FD00:0:0:0:0:0:0:1")
    assert covers_host(certificate, "Node4.lab.example.")
    for other in ("10.0.0.2", "lab.example", "a.b.lab.example", "node4"):
        assert not covers_host(certificate, other)


def test_encrypted_key_requires_passphrase(ca: tuple[bytes, bytes], folder: Path) -> None:
    locked = folder / "locked.key"
    words = ["openssl", "pkey", "-in", str(folder / "authority.key"), "-aes256", "-passout", "pass:sesame"]
    subprocess.run([*words, "-out", str(locked)], check=True)
    key = locked.read_bytes()
    assert is_encrypted(key)
    with pytest.raises(InvalidInput) as caught:
        issue_certificate(ca[0], key, "node4", HOSTS, lifetime_seconds=DAY)
    assert caught.value.field == "passphrase"
    with pytest.raises(InvalidInput, match="passphrase for the key is incorrect"):
        issue_certificate(ca[0], key, "node4", HOSTS, lifetime_seconds=DAY, passphrase=Secret("wrong"))
    assert issue_certificate(ca[0], key, "node4", HOSTS, lifetime_seconds=DAY, passphrase=Secret("sesame")).certificate


def test_invalid_ca_is_rejected(ca: tuple[bytes, bytes], folder: Path) -> None:
    other = make_ca(folder, "stranger")
    with pytest.raises(InvalidInput, match="does not match"):
        issue_certificate(ca[0], other[1], "node4", HOSTS, lifetime_seconds=DAY)
    leaf = issue_for(ca)
    with pytest.raises(InvalidInput, match="not a CA certificate"):
        issue_certificate(leaf.certificate, leaf.key, "node4", HOSTS, lifetime_seconds=DAY)
    for junk in (b"", b"hello", ca[1]):
        with pytest.raises(InvalidInput):
            parse_certificate(junk)
    with pytest.raises(InvalidInput):
        public_key(ca[0])


def test_public_key_in_openssl_format(ca: tuple[bytes, bytes], folder: Path) -> None:
    words = ["openssl", "pkey", "-in", str(folder / "authority.key"), "-pubout"]
    printed = subprocess.run(words, check=True, capture_output=True).stdout
    assert public_key(printed) == parse_certificate(ca[0]).public_key
