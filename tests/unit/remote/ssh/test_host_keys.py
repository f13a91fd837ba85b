"""known_hosts files in OpenSSH's format."""

import base64
import hashlib
import hmac
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, InvalidInput
from nasclustergui.remote.ssh.host_keys import HostKeys, fingerprint, host_token, parse_known_hosts
from tests.support.platforms import is_private

KEY = b"\0\0\0\x0bssh-ed25519 one"
OTHER = b"\0\0\0\x0bssh-ed25519 two"


def line(hosts: str, key: bytes = KEY, kind: str = "ssh-ed25519") -> str:
    return f"{hosts} {kind} {base64.b64encode(key).decode()} a comment\n"


def hashed(host: str, salt: bytes = b"0123456789abcdefghij") -> str:
    digest = hmac.new(salt, host.encode(), hashlib.sha1).digest()
    return "|1|" + "|".join(base64.b64encode(part).decode() for part in (salt, digest))


def keys(tmp_path: Path, text: str) -> HostKeys:
    file = tmp_path / "known_hosts"
    file.write_text(text)
    return HostKeys([file], tmp_path / "own" / "known_hosts")


@pytest.mark.parametrize(
    ("hosts", "host", "port"),
    [
        ("nas1", "nas1", 22),
        ("nas1,10.0.0.1", "10.0.0.1", 22),
        ("nas1", "NAS1", 22),
        ("[nas1]:2222", "nas1", 2222),
        ("nas1", "nas1", 2222),  # Like OpenSSH, accept the same key without the port.
        ("10.0.0.*", "10.0.0.7", 22),
        ("nas?", "nas1", 22),
        ("[10.0.0.*]:2222", "10.0.0.7", 2222),
        (hashed("nas1"), "nas1", 22),
        (hashed("[nas1]:2222"), "nas1", 2222),
        ("fe80::1", "fe80::1", 22),
    ],
)
def test_known(tmp_path: Path, hosts: str, host: str, port: int) -> None:
    known = keys(tmp_path, line(hosts))
    known.check("n", host, port, "ssh-ed25519", KEY)
    if host_token(host, port) == host_token(host, 22) or "[" in hosts or "|" in hosts:
        assert known.key_types(host, port) == ("ssh-ed25519",)
        with pytest.raises(HostKeyChanged):
            known.check("n", host, port, "ssh-ed25519", OTHER)


@pytest.mark.parametrize("hosts", ["nas2", "*,!nas1", "[nas1]:2222", hashed("nas2"), "|1|damaged", "nas[1]", "#nas1"])
def test_unknown(tmp_path: Path, hosts: str) -> None:
    with pytest.raises(HostKeyUnknown) as caught:
        keys(tmp_path, line(hosts)).check("n", "nas1", 22, "ssh-ed25519", KEY)
    assert caught.value.fingerprint == fingerprint(KEY)


def test_second_key_of_other_type_is_accepted(tmp_path: Path) -> None:
    known = keys(tmp_path, line("nas1", OTHER, "ssh-rsa") + line("nas1"))
    assert known.key_types("nas1", 22) == ("ssh-rsa", "ssh-ed25519")
    known.check("n", "nas1", 22, "ssh-ed25519", KEY)


def test_key_of_unknown_type_counts_as_changed(tmp_path: Path) -> None:
    """A host that presents none of its known keys may be an impostor."""
    with pytest.raises(HostKeyChanged, match="has changed"):
        keys(tmp_path, line("nas1", OTHER, "ssh-rsa")).check("n", "nas1", 22, "ssh-ed25519", KEY)


def test_revoked(tmp_path: Path) -> None:
    known = keys(tmp_path, line("nas1") + "@revoked " + line("*"))
    with pytest.raises(HostKeyChanged, match="revoked") as caught:
        known.check("n", "nas1", 22, "ssh-ed25519", KEY)
    assert "revoked in line 2" in caught.value.hint


def test_certificate_authority_is_ignored(tmp_path: Path) -> None:
    known = keys(tmp_path, "@cert-authority " + line("nas1"))
    assert known.key_types("nas1", 22) == ()
    with pytest.raises(HostKeyUnknown):
        known.check("n", "nas1", 22, "ssh-ed25519", KEY)


def test_changed_key_error_names_file_line_and_fingerprints(tmp_path: Path) -> None:
    with pytest.raises(HostKeyChanged) as caught:
        keys(tmp_path, "\n# x\n" + line("nas1", OTHER)).check("n", "nas1", 22, "ssh-ed25519", KEY)
    error = caught.value
    assert f"line 3 from {tmp_path / 'known_hosts'}" in error.hint
    assert fingerprint(KEY) in error.details
    assert fingerprint(OTHER) in error.details


def test_accept(tmp_path: Path) -> None:
    known = keys(tmp_path, "")
    known.writable_file.parent.mkdir()
    known.writable_file.write_text(line("elsewhere").rstrip("\n"))  # No final newline, as some editors leave it.
    with pytest.raises(HostKeyUnknown) as caught:
        known.check("n", "nas1", 2222, "ssh-ed25519", KEY)
    known.accept(caught.value)
    known.check("n", "nas1", 2222, "ssh-ed25519", KEY)
    known.check("n", "elsewhere", 22, "ssh-ed25519", KEY)
    assert is_private(known.writable_file)
    assert (tmp_path / "known_hosts").read_text() == ""


def test_accept_reports_unwritable_file(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    known = HostKeys([], tmp_path / "file" / "known_hosts")
    with pytest.raises(InvalidInput, match="cannot be stored"):
        known.accept(HostKeyUnknown("n", "nas1", "ssh-ed25519", "SHA256:x", "AAAA"))


def test_changes_on_disk_are_seen(tmp_path: Path) -> None:
    known = keys(tmp_path, "")
    assert known.key_types("nas1", 22) == ()
    (tmp_path / "known_hosts").write_text(line("nas1"))
    assert known.key_types("nas1", 22) == ("ssh-ed25519",)


@given(st.text())
def test_parser_accepts_any_text(text: str) -> None:
    for entry in parse_known_hosts(Path("x"), text):
        entry.matches("nas1")


class TestAlias:
    """OpenSSH looks up a HostKeyAlias without the port; earlier releases stored it with one."""

    def test_changed_key_is_not_a_new_host(self, tmp_path: Path) -> None:
        with pytest.raises(HostKeyChanged) as caught:
            keys(tmp_path, line("nas1", OTHER)).check("n", "nas1", 2222, "ssh-ed25519", KEY, aliased=True)
        assert caught.value.host == "nas1"

    def test_key_of_unknown_type_counts_as_changed_for_alias(self, tmp_path: Path) -> None:
        known = keys(tmp_path, line("nas1", OTHER, "ssh-rsa"))
        assert known.key_types("nas1", 2222, aliased=True) == ("ssh-rsa",)
        with pytest.raises(HostKeyChanged):
            known.check("n", "nas1", 2222, "ssh-ed25519", KEY, aliased=True)

    def test_legacy_entry_with_port_is_still_known(self, tmp_path: Path) -> None:
        known = keys(tmp_path, line("[nas1]:2222"))
        assert known.key_types("nas1", 2222, aliased=True) == ("ssh-ed25519",)
        known.check("n", "nas1", 2222, "ssh-ed25519", KEY, aliased=True)
        with pytest.raises(HostKeyChanged) as caught:
            known.check("n", "nas1", 2222, "ssh-ed25519", OTHER, aliased=True)
        assert caught.value.host == "[nas1]:2222"  # what `ssh-keygen -R` has to remove

    @pytest.mark.parametrize("kind", ["ssh-ed25519", "ssh-rsa"])
    def test_legacy_entry_does_not_mask_changed_key(self, tmp_path: Path, kind: str) -> None:
        known = keys(tmp_path, line("[nas1]:2222") + line("nas1", OTHER, kind))
        assert known.key_types("nas1", 2222, aliased=True) == (kind,)
        with pytest.raises(HostKeyChanged):
            known.check("n", "nas1", 2222, "ssh-ed25519", KEY, aliased=True)

    def test_accepted_key_is_stored_without_port(self, tmp_path: Path) -> None:
        known = keys(tmp_path, "")
        with pytest.raises(HostKeyUnknown) as caught:
            known.check("n", "NAS1", 2222, "ssh-ed25519", KEY, aliased=True)
        known.accept(caught.value)
        assert known.writable_file.read_text().split()[0] == "nas1"
        known.check("n", "nas1", 22, "ssh-ed25519", KEY)


def test_revoked_under_the_plain_name(tmp_path: Path) -> None:
    with pytest.raises(HostKeyChanged, match="revoked"):
        keys(tmp_path, line("nas1") + "@revoked " + line("nas1")).check("n", "nas1", 2222, "ssh-ed25519", KEY)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_file_written_by_windows_powershell(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "known_hosts"
    file.write_text(line("nas1"), encoding=encoding, newline="\r\n")
    known = HostKeys([], file)
    with pytest.raises(HostKeyUnknown) as unknown:
        known.check("n", "nas2", 22, "ssh-ed25519", KEY)
    known.accept(unknown.value)
    with pytest.raises(HostKeyChanged) as changed:
        known.check("n", "nas1", 22, "ssh-ed25519", OTHER)
    known.replace(changed.value)
    assert [(entry.patterns, entry.key) for entry in known.entries()] == [("nas2", KEY), ("nas1", OTHER)]
