"""`profile trust` against in-process SSH servers, interactively and with fingerprints from a script."""

import json
from collections.abc import Iterator
from pathlib import Path

import paramiko
import pytest

from nasclustergui import __main__ as program
from nasclustergui.cli import ssh
from nasclustergui.console import host_keys, terminal
from nasclustergui.console.exit_codes import Exit
from tests.support.ssh_server import FakeCredentials, FakeSshd

Servers = tuple[FakeSshd, FakeSshd, FakeSshd]


@pytest.fixture
def servers(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Servers]:
    """A jump host, and a profile with two nodes behind it."""
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr("nasclustergui.remote.ssh.host_keys.config_dir", lambda: tmp_path)
    monkeypatch.setattr(ssh, "StoreOrPromptCredentials", lambda *_: FakeCredentials(password="right"))
    jump, one, two = found = FakeSshd(), FakeSshd(host_key="other"), FakeSshd()
    nodes = "".join(
        f'[[nodes]]\nname = "node{n}"\nhost = "127.0.0.1"\nport = {each.port}\njump = "ops@127.0.0.1:{jump.port}"\n'
        for n, each in enumerate((one, two), 1)
    )
    (tmp_path / "lab.toml").write_text(f'name = "lab"\n[ssh]\nconfig = ""\nagent = false\n{nodes}')
    yield found
    for each in found:
        each.stop()


def run_trust(tmp_path: Path, *words: str) -> int:
    return program.main(["--cluster", str(tmp_path / "lab.toml"), "profile", "trust", *words])


def known_hosts_text(tmp_path: Path) -> str:
    return (tmp_path / "known_hosts").read_text() if (tmp_path / "known_hosts").exists() else ""


def test_each_key_is_confirmed_once_at_terminal(
    servers: Servers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(host_keys, "is_interactive", lambda: True)
    answers = iter(["yes", "y", ""])  # The jump host comes first. Pressing only Enter rejects a key.
    monkeypatch.setattr(terminal, "ask_line", lambda _question: next(answers))
    jump, one, two = servers
    assert run_trust(tmp_path) == Exit.UNREACHABLE
    out, told = capsys.readouterr()
    assert told.index("jump host 127.0.0.1 presents") < told.index("node1 presents") < told.index("node2 presents")
    assert known_hosts_text(tmp_path) == jump.known_hosts() + one.known_hosts()
    first, second = out.splitlines()
    assert first == "node1: host key is known"
    assert second.startswith(f"node2: the host key of [127.0.0.1]:{two.port} is unknown")


def test_script_passes_fingerprints(servers: Servers, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """There is no terminal to ask. A refused login does not affect whether the key is known."""
    assert run_trust(tmp_path) == Exit.UNREACHABLE
    jump, one, two = servers
    assert jump.host_key.fingerprint in capsys.readouterr().err
    assert known_hosts_text(tmp_path) == ""
    two.password = None
    assert run_trust(tmp_path, "--json", jump.host_key.fingerprint) == Exit.UNREACHABLE
    assert json.loads(capsys.readouterr().out)["node1"]["code"] == "host-key-unknown"
    assert run_trust(tmp_path, "--json", one.host_key.fingerprint) == Exit.OK
    assert json.loads(capsys.readouterr().out) == {"node1": {"known": True}, "node2": {"known": True}}


def test_changed_key_is_replaced_only_for_its_fingerprint(
    servers: Servers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    jump, one, two = servers
    stored = jump.known_hosts() + one.known_hosts() + two.known_hosts()
    (tmp_path / "known_hosts").write_text(stored)
    old_key = two.host_key
    two.host_key = paramiko.ECDSAKey.generate()
    monkeypatch.setattr(host_keys, "is_interactive", lambda: True)
    monkeypatch.setattr(terminal, "ask_line", lambda _question: "yes")
    for fingerprints in ((), (old_key.fingerprint,)):
        assert run_trust(tmp_path, *fingerprints) == Exit.UNREACHABLE
        assert "The host key of node2 has changed" in capsys.readouterr().err
        assert known_hosts_text(tmp_path) == stored
    assert run_trust(tmp_path, two.host_key.fingerprint) == Exit.OK
    assert known_hosts_text(tmp_path) == jump.known_hosts() + one.known_hosts() + two.known_hosts()


def test_key_of_another_node_is_not_accepted(servers: Servers, tmp_path: Path) -> None:
    jump, one, two = servers
    stored = jump.known_hosts() + one.known_hosts() + two.known_hosts()
    (tmp_path / "known_hosts").write_text(stored)
    two.host_key = one.host_key
    assert run_trust(tmp_path, one.host_key.fingerprint) == Exit.UNREACHABLE
    assert known_hosts_text(tmp_path) == stored
