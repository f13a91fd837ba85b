"""Resolving a node's route: the profile overrides ~/.ssh/config, which overrides the defaults."""

import getpass
from pathlib import Path

import pytest

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.profile import NodeProfile, SshDefaults
from nasclustergui.remote.ssh.host_config import split_paths
from nasclustergui.remote.ssh.route import Route, SshConfig


def route(tmp_path: Path, text: str, node: NodeProfile, **defaults: object) -> Route:
    (tmp_path / "config").write_text(text)
    return SshConfig(SshDefaults(config=str(tmp_path / "config"), **defaults)).route(node)  # type: ignore[arg-type]


CONFIG = """
Host web nas-*
    User fromfile
Host nas-1
    HostName 10.0.0.1
    Port 2222
    IdentityFile ~/.ssh/special
    IdentitiesOnly yes
    HostKeyAlias nas.example
    UserKnownHostsFile ~/.ssh/kh1 /etc/kh2
Host nas-2
    HostName 10.0.0.2
    ProxyJump bastion,admin@[fe80::1]:22
Host bastion
    HostName 203.0.113.9
    Port 443
    ProxyJump outer
Host old
    ProxyCommand ssh -q -W %h:%p gate@bastion
Host none
    ProxyCommand none
Host tunnel
    ProxyCommand nc %h %p
Host circle
    ProxyJump circle2
Host circle2
    ProxyJump circle
"""


def test_values_come_from_ssh_config(tmp_path: Path) -> None:
    target = route(tmp_path, CONFIG, NodeProfile("n", "nas-1")).target
    assert (target.host, target.port, target.user, target.known_hosts_name) == (
        "10.0.0.1",
        2222,
        "fromfile",
        "nas.example",
    )
    assert target.identity_files == (Path("~/.ssh/special").expanduser(),)
    assert target.has_explicit_keys
    assert target.identities_only


def test_known_hosts_from_ssh_config_unless_set_in_profile(tmp_path: Path) -> None:
    node = NodeProfile("n", "nas-1")
    assert route(tmp_path, CONFIG, node).known_hosts == (Path("~/.ssh/kh1").expanduser(), Path("/etc/kh2"))
    assert route(tmp_path, CONFIG, node, known_hosts="/x").known_hosts == (Path("/x"),)


def test_profile_overrides_ssh_config(tmp_path: Path) -> None:
    node = NodeProfile("n", "nas-1", user="root", port=22, identity_files=("/k",))
    target = route(tmp_path, CONFIG, node, user="other", port=1).target
    assert (target.user, target.port, target.identity_files) == ("root", 22, (Path("/k"),))
    target = route(tmp_path, CONFIG, NodeProfile("n", "nas-1"), user="other", port=1).target
    assert (target.user, target.port) == ("other", 1)


def test_defaults_without_ssh_config(tmp_path: Path) -> None:
    found = route(tmp_path, "", NodeProfile("n", "10.0.0.1"))
    assert str(found.target) == "root@10.0.0.1:22"
    assert not found.target.has_explicit_keys
    assert SshConfig(SshDefaults(config="")).route(NodeProfile("n", "h")).target.host == "h"
    assert SshConfig(SshDefaults(config=str(tmp_path / "missing"))).route(NodeProfile("n", "h")).target.host == "h"


def test_jump_chains(tmp_path: Path) -> None:
    hops = route(tmp_path, CONFIG, NodeProfile("n", "nas-2")).hops
    assert [str(h) for h in hops] == [
        f"{getpass.getuser()}@outer:22",
        f"{getpass.getuser()}@203.0.113.9:443",
        "admin@fe80::1:22",
        "fromfile@10.0.0.2:22",
    ]
    hops = route(tmp_path, CONFIG, NodeProfile("n", "nas-2", jump="me@gate:2200")).hops
    assert [str(h) for h in hops] == ["me@gate:2200", "fromfile@10.0.0.2:22"]
    assert len(route(tmp_path, CONFIG, NodeProfile("n", "nas-2", jump="none")).hops) == 1


def test_proxy_command_with_ssh_w_becomes_jump_host(tmp_path: Path) -> None:
    hops = route(tmp_path, CONFIG, NodeProfile("n", "old")).hops
    assert [str(h) for h in hops] == [f"{getpass.getuser()}@outer:22", "gate@203.0.113.9:443", "root@old:22"]
    assert len(route(tmp_path, CONFIG, NodeProfile("n", "none")).hops) == 1


def test_other_proxy_commands_are_passed_through(tmp_path: Path) -> None:
    (hop,) = route(tmp_path, CONFIG, NodeProfile("n", "tunnel")).hops
    assert hop.proxy_command == "nc tunnel 22"


def test_each_hop_has_own_settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("VAULT_SOCKET", "/run/vault")
    text = """
Host gate
    UserKnownHostsFile /k/gate
    IdentityAgent $VAULT_SOCKET
Host nas
    ProxyJump gate
    HostKeyAlias shelf
    CertificateFile /k/nas-cert.pub
    IdentityAgent none
    IdentitiesOnly Yes
"""
    gate, nas = route(tmp_path, text, NodeProfile("n", "nas")).hops
    assert (gate.known_hosts, gate.agent_socket, gate.has_host_key_alias) == ((Path("/k/gate"),), "/run/vault", False)
    assert (nas.known_hosts_name, nas.has_host_key_alias, nas.use_agent, nas.identities_only) == (
        "shelf",
        True,
        False,
        True,
    )
    assert nas.certificate_files == (Path("/k/nas-cert.pub"),)


@pytest.mark.parametrize(
    ("host", "jump", "said"),
    [
        ("circle", "", "form a loop"),
        ("x", "a b", "is not a valid jump host"),
        ("x", ",", "is not a valid jump host"),
    ],
)
def test_invalid_jump_hosts_are_rejected(tmp_path: Path, host: str, jump: str, said: str) -> None:
    with pytest.raises(Unreachable, match=said):
        route(tmp_path, CONFIG, NodeProfile("n", host, jump=jump))


def test_invalid_line_is_skipped_with_note(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    text = "Host a\n Port many\nHost h\n  Port 77\n"
    found = route(tmp_path, text, NodeProfile("n", "h"))
    assert found.target.port == 77
    assert "line 2: Bad port 'many'" in found.config_warnings[0]  # ssh itself would fail here
    monkeypatch.setattr("nasclustergui.remote.ssh.resolver.ssh_program", str)
    found = route(tmp_path, text, NodeProfile("n", "h"))
    assert (found.target.port, found.config_warnings) == (77, ())
    found = route(tmp_path, text, NodeProfile("n", "a"))
    assert (found.target.port, found.config_warnings) == (22, (f"{tmp_path}/config:2: “many” is not a valid port",))


@pytest.mark.parametrize(("mode", "safe"), [(0o600, True), (0o644, True), (0o666, False)])
def test_world_writable_config_is_rejected(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mode: int, safe: bool
) -> None:
    """Such a file could contain commands to run. For a file passed with -F, ssh checks only its includes."""
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".ssh").mkdir()
    config = tmp_path / ".ssh" / "config"
    more = tmp_path / "more"
    ran = tmp_path / "ran"
    config.write_text(f'Match exec "touch {ran}"\n Port 24\n')
    config.chmod(mode)
    more.write_text(f"Include {config}\n")
    more.chmod(0o666)
    for defaults in (SshDefaults(), SshDefaults(config=str(more))):
        if safe:
            assert SshConfig(defaults).route(NodeProfile("n", "nas")).target.port == 24
        else:
            with pytest.raises(Unreachable, match=f"{config} is writable by other users"):
                SshConfig(defaults).route(NodeProfile("n", "nas"))
    assert ran.exists() is safe


def test_missing_config_named_in_profile_is_noted(tmp_path: Path) -> None:
    (note,) = SshConfig(SshDefaults(config=str(tmp_path / "gone"))).route(NodeProfile("n", "nas")).config_warnings
    assert note == f"{tmp_path}/gone, which is set in the cluster's profile, does not exist"


def test_pubkey_authentication_no_disables_keys(tmp_path: Path) -> None:
    text = "PubkeyAuthentication no\nIdentityFile ~/.ssh/mine\n"
    target = route(tmp_path, text, NodeProfile("n", "nas")).target
    assert (target.identity_files, target.use_agent) == ((), False)
    target = route(tmp_path, text, NodeProfile("n", "nas", identity_files=("/k",))).target
    assert (target.identity_files, target.use_agent) == ((Path("/k"),), True)


def test_include_applies_only_within_its_section(tmp_path: Path) -> None:
    (tmp_path / "more").write_text("Host nas-1\n  Port 1111\nHost *\n  User inc\n")
    text = f"Host nas-9\n Include {tmp_path}/m*\n Port 9999\nHost *\n Port 22\n"
    assert str(route(tmp_path, text, NodeProfile("n", "nas-1")).target) == "root@nas-1:22"
    assert str(route(tmp_path, text, NodeProfile("n", "nas-9")).target) == "inc@nas-9:9999"


def test_changed_file_is_reloaded(tmp_path: Path) -> None:
    file = tmp_path / "config"
    file.write_text("Host h\n Port 1\n")
    config = SshConfig(SshDefaults(config=str(file)))
    assert config.route(NodeProfile("n", "h")).target.port == 1
    file.write_text("Host h\n Port 1234\n")
    assert config.route(NodeProfile("n", "h")).target.port == 1234


def test_section_appended_by_windows_powershell(tmp_path: Path) -> None:
    config = tmp_path / "config"
    config.write_bytes(b"Host other\r\n" + "Host nas\r\n  HostName 10.0.0.1\r\n".encode("utf-16-le"))
    assert SshConfig(SshDefaults(config=str(config))).route(NodeProfile("n", "nas")).target.host == "10.0.0.1"


def test_system_files_of_openssh_for_windows_are_split() -> None:
    files = (r"__PROGRAMDATA__\ssh/ssh_known_hosts", r"__PROGRAMDATA__\ssh/ssh_known_hosts2")
    assert split_paths(" ".join(files)) == files
