"""Signing Windows programs with the real osslsigncode and makensis, and a certificate of the test's own."""

import base64
import shutil
import subprocess
from pathlib import Path

import pytest
from bundle import authenticode, parts
from windows import payload

from tests.release.requirements import require_commands

PASSWORD = "two wörds"
INSTALLER_SCRIPT = """\
Target amd64-unicode
SetCompress off
OutFile installer.exe
Section
  WriteUninstaller "$INSTDIR\\uninstall.exe"
SectionEnd
Section Uninstall
SectionEnd
"""


@pytest.fixture
def certificate(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Set the variables for signing, and return the certificate's PEM file."""
    require_commands("osslsigncode", "openssl", "makensis", payload.GCC)
    request = ("-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Test signer", "-addext", "extendedKeyUsage=codeSigning")
    parts.run("openssl", "req", "-x509", *request, "-keyout", "key.pem", "-out", "signer.pem", cwd=tmp_path)
    files = ("-inkey", "key.pem", "-in", "signer.pem", "-out", "signer.pfx")
    parts.run("openssl", "pkcs12", "-export", *files, "-passout", f"pass:{PASSWORD}", cwd=tmp_path)
    monkeypatch.setenv("WINDOWS_CERTIFICATE", base64.encodebytes((tmp_path / "signer.pfx").read_bytes()).decode())
    monkeypatch.setenv("WINDOWS_CERTIFICATE_PASSWORD", PASSWORD)
    monkeypatch.delenv("WINDOWS_TIMESTAMP_URL", raising=False)
    return tmp_path / "signer.pem"


@pytest.fixture
def program(certificate: Path) -> Path:
    path = certificate.parent / "payload" / "an app.exe"
    path.parent.mkdir()
    parts.run(payload.GCC, "-s", "-x", "c", "-o", path, "-", input="int main(void) { return 0; }")
    return path


def is_signed_by(path: Path, certificate: Path) -> bool:
    command = ("osslsigncode", "verify", "-CAfile", certificate, "-in", path)
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def test_unsigned_programs_are_signed_and_signed_ones_kept(program: Path, certificate: Path) -> None:
    module = Path(shutil.copy(program, program.with_name("module.PYD")))
    assert not is_signed_by(module, certificate)
    authenticode.sign(program)
    signed = program.stat().st_mtime_ns
    authenticode.sign_programs(program.parent)
    assert is_signed_by(program, certificate)
    assert is_signed_by(module, certificate)
    assert program.stat().st_mtime_ns == signed


def test_uninstaller_is_signed_inside_the_setup(certificate: Path) -> None:
    folder = certificate.parent
    (folder / "setup.nsi").write_text(INSTALLER_SCRIPT)
    parts.run("makensis", "-WX", *authenticode.makensis_options(), "setup.nsi", cwd=folder)
    assert b"Test signer" in (folder / "installer.exe").read_bytes()
    authenticode.sign(folder / "installer.exe")
    assert is_signed_by(folder / "installer.exe", certificate)


def test_wrong_password_aborts_and_changes_nothing(program: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("WINDOWS_CERTIFICATE_PASSWORD", "wrong")
    before = program.read_bytes()
    with pytest.raises(SystemExit, match="could not be signed"):
        authenticode.sign(program)
    assert program.read_bytes() == before


def test_nothing_is_signed_without_a_certificate(program: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("WINDOWS_CERTIFICATE", "")
    authenticode.sign_programs(program.parent)
    authenticode.sign(program)
    assert not authenticode.has_signature(program)
    assert authenticode.makensis_options() == ()
