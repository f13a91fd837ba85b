"""Logging in to an in-process SSH server: keys, passwords, host keys, jump hosts and refusals."""

import getpass
import logging
import os
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import paramiko
import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)

from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, LoginRefused, NasError, Unreachable
from nasclustergui.core.profile import NodeProfile
from nasclustergui.remote.ssh import connect as ssh_connect
from nasclustergui.remote.ssh.identities import public_key
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.support.platforms import is_private, needs_posix
from tests.support.ssh_server import HOST_KEYS, FakeCredentials, FakeSshd, profile_of, wait_for

ClusterFactory = Callable[..., tuple[SshNodes, FakeCredentials]]


@pytest.fixture
def servers() -> Iterator[Callable[..., FakeSshd]]:
    created: list[FakeSshd] = []

    def make(**options: object) -> FakeSshd:
        created.append(FakeSshd(**options))  # type: ignore[arg-type]
        return created[-1]

    yield make
    for server in created:
        server.stop()


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[ClusterFactory]:
    created: list[SshNodes] = []

    def make(*nodes: NodeProfile, known: str = "", ssh: dict[str, object] | None = None, **answers: str) -> object:
        (tmp_path / "known").write_text(known)
        credentials = FakeCredentials(**answers)
        created.append(SshNodes(profile_of(tmp_path / "known", *nodes, **(ssh or {})), credentials))
        return created[-1], credentials

    yield make  # type: ignore[misc]
    for nodes in created:
        nodes.close()


def error_of(nodes: SshNodes, name: str = "nas-1") -> NasError:
    with pytest.raises(NasError) as caught:
        nodes[name].run(Command(("echo",)))
    return caught.value


def write_key(path: Path, passphrase: str = "") -> paramiko.PKey:
    """Write a new key to `path` and return it."""
    key = Ed25519PrivateKey.generate()
    encryption = BestAvailableEncryption(passphrase.encode()) if passphrase else NoEncryption()
    path.write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, encryption))
    path.chmod(0o600)
    public = key.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH)
    path.with_name(path.name + ".pub").write_bytes(public + b"\n")
    return paramiko.Ed25519Key.from_private_key_file(str(path), passphrase or None)


@pytest.fixture
def agent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[Path, str], None]]:
    """Start ssh-agent and yield a function that adds a key to it."""
    if shutil.which("ssh-agent") is None:
        pytest.skip("ssh-agent is not installed")
    socket_path = tmp_path / "agent"
    process = subprocess.Popen(["ssh-agent", "-D", "-a", str(socket_path)], stdout=subprocess.DEVNULL)
    wait_for(socket_path.exists)
    monkeypatch.setenv("SSH_AUTH_SOCK", str(socket_path))
    answer = tmp_path / "answer"

    def add(key: Path, passphrase: str) -> None:
        answer.write_text(f"#!/bin/sh\necho '{passphrase}'\n")
        answer.chmod(0o700)
        ask = {**os.environ, "SSH_ASKPASS": str(answer), "SSH_ASKPASS_REQUIRE": "force"}
        subprocess.run(["ssh-add", "-q", str(key)], env=ask, check=True, stdin=subprocess.DEVNULL)

    yield add
    process.terminate()
    process.wait()


class TestKeys:
    """Public key logins."""

    def test_plain_key(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path) -> None:
        key = write_key(tmp_path / "id")
        sshd = servers(authorized={key.asbytes()})
        nodes, credentials = cluster(sshd.node(identity_files=(str(tmp_path / "id"),)), known=sshd.known_hosts())
        assert nodes["nas-1"].run(Command(("echo", "hi"))).stdout == "hi"
        assert (credentials.asked, sshd.logins) == ([], [])

    @pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
    def test_key_saved_on_windows(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path, encoding: str
    ) -> None:
        path = tmp_path / "id"
        key = write_key(path)
        path.write_text(path.read_text(), encoding=encoding, newline="\r\n")
        sshd = servers(authorized={key.asbytes()})
        nodes, _person = cluster(sshd.node(identity_files=(str(path),)), known=sshd.known_hosts())
        assert nodes["nas-1"].run(Command(("echo", "hi"))).stdout == "hi"
        assert public_key(path) == key.asbytes()

    def test_passphrase_is_requested_once(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path
    ) -> None:
        key = write_key(tmp_path / "id", "offen")
        sshd = servers(authorized={key.asbytes()})
        files = {"identity_files": (str(tmp_path / "id"),)}
        nodes, credentials = cluster(
            sshd.node("nas-1", **files), sshd.node("nas-2", **files), known=sshd.known_hosts(), passphrase="offen"
        )
        nodes.connect_all(wait=20)
        assert [nodes.link_info(name).state for name in nodes] == [LinkState.ONLINE] * 2
        assert credentials.asked == [("passphrase", str(tmp_path / "id"))]

    def test_wrong_passphrase(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path) -> None:
        key = write_key(tmp_path / "id", "offen")
        sshd = servers(authorized={key.asbytes()})
        nodes, credentials = cluster(
            sshd.node(identity_files=(str(tmp_path / "id"),)), known=sshd.known_hosts(), passphrase="falsch"
        )
        error = error_of(nodes)
        assert "the passphrase for the key file" in str(error)
        assert "falsch" not in f"{error!r}{error.hint}{error.details}"
        assert credentials.refused == [("passphrase", str(tmp_path / "id"))]
        assert nodes.link_info("nas-1").retry_at is None

    @pytest.mark.parametrize(
        ("content", "mode", "said"),
        [
            (b"hello\n", 0o600, "is not a private key"),
            (b"", 0o600, "is not a private key"),
            (b"ssh-ed25519 AAAA me@home\n", 0o600, "is a public key"),
            (b"PuTTY-User-Key-File-3: ssh-ed25519\n", 0o600, "PuTTY"),
            (b"-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n", 0o600, "damaged"),
            (b"-----BEGIN RSA PRIVATE KEY-----\n\xff\xfe\n", 0o600, "damaged"),
            (b"-----BEGIN OPENSSH PRIVATE KEY-----\n", 0o644, "is readable by other users"),
        ],
    )
    def test_bad_key_file(
        self,
        servers: Callable[..., FakeSshd],
        cluster: ClusterFactory,
        tmp_path: Path,
        content: bytes,
        mode: int,
        said: str,
    ) -> None:
        path = tmp_path / "id with spaces; $(x)"
        path.write_bytes(content)
        path.chmod(mode)
        sshd = servers()
        nodes, _person = cluster(sshd.node(identity_files=(str(path),)), known=sshd.known_hosts())
        error = error_of(nodes)
        assert isinstance(error, LoginRefused)
        assert said in str(error)
        assert error.hint

    def test_missing_key_file(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path) -> None:
        sshd = servers()
        nodes, _person = cluster(sshd.node(identity_files=(str(tmp_path / "none"),)), known=sshd.known_hosts())
        assert "does not exist" in str(error_of(nodes))

    @needs_posix("an ssh-agent on a socket")
    def test_agent_makes_passphrase_unnecessary(
        self,
        servers: Callable[..., FakeSshd],
        cluster: ClusterFactory,
        tmp_path: Path,
        agent: Callable[[Path, str], None],
    ) -> None:
        key = write_key(tmp_path / "id", "offen")
        write_key(tmp_path / "other")
        agent(tmp_path / "other", "")
        agent(tmp_path / "id", "offen")
        sshd = servers(authorized={key.asbytes()})
        nodes, credentials = cluster(
            sshd.node(identity_files=(str(tmp_path / "id"),)), known=sshd.known_hosts(), ssh={"agent": True}
        )
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert credentials.asked == []

    def test_missing_agent_falls_back_to_password(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setenv("SSH_AUTH_SOCK", str(tmp_path / "gone"))
        sshd = servers()
        nodes, _person = cluster(sshd.node(), known=sshd.known_hosts(), ssh={"agent": True}, password="right")
        assert nodes["nas-1"].run(Command(("echo",))).status == 0

    def test_key_not_accepted(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path) -> None:
        write_key(tmp_path / "id")
        sshd = servers(methods="publickey")
        nodes, credentials = cluster(sshd.node(identity_files=(str(tmp_path / "id"),)), known=sshd.known_hosts())
        error = error_of(nodes)
        assert str(error) == "nas-1: 127.0.0.1 rejected the login of root"
        assert "ssh-copy-id" in error.hint
        assert credentials.asked == []


class TestPasswords:
    """Password and keyboard-interactive logins."""

    def test_correct_password(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers()
        nodes, credentials = cluster(sshd.node(), known=sshd.known_hosts(), password="right")
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert credentials.asked == [("password", "root", "127.0.0.1")]

    def test_wrong_password_is_sent_once_and_never_shown(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, caplog: pytest.LogCaptureFixture
    ) -> None:
        caplog.set_level(logging.DEBUG)
        sshd = servers()
        nodes, credentials = cluster(sshd.node(), known=sshd.known_hosts(), password="falsch")
        for _again in range(3):
            error = error_of(nodes)
        assert str(error) == "nas-1: the password for root was rejected"
        assert "falsch" not in f"{error!r}{error.hint}{error.details}{caplog.text}"
        assert sshd.logins == ["root"]
        assert nodes.link_info("nas-1").state is LinkState.LOGIN_REFUSED
        credentials.answers["password"] = "right"
        nodes.retry_now("nas-1")
        assert nodes["nas-1"].run(Command(("echo",))).status == 0

    def test_no_password_given(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers()
        nodes, credentials = cluster(sshd.node(), known=sshd.known_hosts())
        assert "rejected the login of root" in str(error_of(nodes))
        assert len(credentials.asked) == 1
        assert sshd.logins == []

    def test_keyboard_interactive_prompts(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers(methods="keyboard-interactive")
        nodes, credentials = cluster(sshd.node(), known=sshd.known_hosts(), password="right", answer="123")
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert credentials.asked[-1] == ("answer", "root", "127.0.0.1", "Code")


class TestHostKeys:
    """Host key checking is strict: no secret is sent before the key is trusted."""

    def test_unknown_key_can_be_accepted(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path
    ) -> None:
        sshd = servers()
        nodes, _person = cluster(sshd.node(), password="right")
        error = error_of(nodes)
        assert isinstance(error, HostKeyUnknown)
        assert (error.host, error.key_type) == (f"[127.0.0.1]:{sshd.port}", sshd.host_key.get_name())
        assert error.fingerprint == sshd.host_key.fingerprint
        assert sshd.logins == []
        nodes.accept_host_key(error)
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert (tmp_path / "known").read_text() == sshd.known_hosts()
        assert is_private(tmp_path / "known")

    def test_changed_key_is_refused(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path
    ) -> None:
        sshd = servers()
        known = f"# mine\n[127.0.0.1]:{sshd.port} {sshd.host_key.get_name()} {HOST_KEYS['other'].get_base64()}\n"
        nodes, _person = cluster(sshd.node(), known=known, password="right")
        error = error_of(nodes)
        assert isinstance(error, HostKeyChanged)
        assert f"line 2 from {tmp_path / 'known'}" in error.hint
        assert HOST_KEYS["other"].fingerprint in error.details
        assert sshd.host_key.fingerprint in error.details
        assert sshd.logins == []
        assert nodes.link_info("nas-1").state is LinkState.LOGIN_REFUSED

    def test_key_of_another_node_is_named_and_cannot_be_confirmed(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory
    ) -> None:
        sshd = servers()
        owner = servers()
        known = f"[127.0.0.1]:{sshd.port} {sshd.host_key.get_name()} {HOST_KEYS['other'].get_base64()}\n"
        nodes, _person = cluster(sshd.node(), owner.node("nas-2"), known=known + owner.known_hosts())
        error = error_of(nodes)
        assert isinstance(error, HostKeyChanged)
        assert "has the host key of nas-2" in str(error)
        assert (error.key_base64, error.file, sshd.logins) == ("", "", [])

    def test_additional_key_type_is_not_reported_as_changed(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, tmp_path: Path
    ) -> None:
        sshd = servers(more_host_keys=[write_key(tmp_path / "host")])  # ed25519, which would be preferred
        nodes, _person = cluster(sshd.node(), known=sshd.known_hosts(), password="right")
        assert nodes["nas-1"].run(Command(("echo",))).status == 0

    def test_accepted_key_is_saved_in_application_known_hosts(
        self, servers: Callable[..., FakeSshd], tmp_path: Path
    ) -> None:
        sshd = servers()
        profile = profile_of(Path(), sshd.node(), known_hosts="")
        own = tmp_path / "new" / "known_hosts"
        nodes = SshNodes(profile, FakeCredentials(password="right"), known_hosts=own)
        error = error_of(nodes)
        assert isinstance(error, HostKeyUnknown)
        nodes.accept_host_key(error)
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert own.read_text() == sshd.known_hosts()
        nodes.close()

    def test_host_key_alias_is_looked_up_without_port(self, servers: Callable[..., FakeSshd], tmp_path: Path) -> None:
        sshd = servers()
        kind = sshd.host_key.get_name()
        config = tmp_path / "config"
        known = tmp_path / "known"
        config.write_text(f"Host nas\n HostName 127.0.0.1\n Port {sshd.port}\n HostKeyAlias nas-1\n")
        known.write_text(f"nas-1 {kind} {HOST_KEYS['other'].get_base64()}\n")
        profile = profile_of(known, NodeProfile("nas-1", "nas", user="root"), config=str(config))
        nodes = SshNodes(profile, FakeCredentials(password="right"))
        assert isinstance(error_of(nodes), HostKeyChanged)
        known.write_text(f"nas-1 {kind} {sshd.host_key.get_base64()}\n")
        nodes.retry_now()
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        nodes.close()

    def test_each_jump_host_has_its_own_known_hosts(self, servers: Callable[..., FakeSshd], tmp_path: Path) -> None:
        jump = servers()
        sshd = servers(host_key="other")
        (tmp_path / "config").write_text(
            f"Host gate\n HostName 127.0.0.1\n Port {jump.port}\n User ops\n UserKnownHostsFile {tmp_path}/gate\n"
            f"Host nas\n HostName 127.0.0.1\n Port {sshd.port}\n ProxyJump gate\n UserKnownHostsFile {tmp_path}/nas\n"
        )
        (tmp_path / "nas").write_text(sshd.known_hosts() + jump.known_hosts())
        profile = profile_of(
            Path(), NodeProfile("nas-1", "nas", user="root"), known_hosts="", config=str(tmp_path / "config")
        )
        nodes = SshNodes(profile, FakeCredentials(password="right"), known_hosts=tmp_path / "own")
        error = error_of(nodes)
        assert isinstance(error, HostKeyUnknown)
        assert (error.host, error.machine_label) == (f"[127.0.0.1]:{jump.port}", "jump host 127.0.0.1")
        assert str(error) == f"nas-1: jump host 127.0.0.1: the host key of [127.0.0.1]:{jump.port} is unknown"
        nodes.accept_host_key(error)
        nodes.accept_host_key(error)  # the same key may be shown for several nodes behind the jump host
        assert nodes["nas-1"].run(Command(("echo",))).status == 0
        assert (tmp_path / "own").read_text() == jump.known_hosts()
        assert (jump.logins, sshd.logins) == (["ops"], ["root"])
        nodes.close()


class TestConnecting:
    """Addresses, jump hosts and connection loss."""

    def test_connection_refused(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers()
        sshd.refuse()
        nodes, _person = cluster(sshd.node())
        assert str(error_of(nodes)) == f"nas-1: nothing is listening on 127.0.0.1:{sshd.port}"

    def test_unknown_host_name(self, cluster: ClusterFactory) -> None:
        nodes, _person = cluster(NodeProfile("nas-1", "no such host; rm -rf"))
        assert "the host name no such host; rm -rf cannot be resolved" in str(error_of(nodes))

    def test_jump_host_is_shared(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        jump = servers()
        first = servers()
        second = servers()
        via = {"jump": f"root@127.0.0.1:{jump.port}"}
        nodes, _person = cluster(
            first.node("nas-1", **via),
            second.node("nas-2", **via),
            known=jump.known_hosts() + first.known_hosts() + second.known_hosts(),
            password="right",
        )
        nodes.connect_all(wait=20)
        assert [nodes[name].run(Command(("echo", name))).stdout for name in nodes] == ["nas-1", "nas-2"]
        assert jump.accepted == 1
        first.cut()
        wait_for(lambda: nodes.link_info("nas-1").state is not LinkState.ONLINE)
        nodes.retry_now("nas-1")
        assert nodes["nas-1"].run(Command(("echo", "again"))).stdout == "again"

    def test_offline_jump_host_is_named_and_tried_once(
        self, servers: Callable[..., FakeSshd], cluster: ClusterFactory, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        monkeypatch.setattr(ssh_connect, "HANDSHAKE_TIMEOUT", 1.0)
        jump = servers(mute=True)
        via = {"jump": f"ops@127.0.0.1:{jump.port}"}
        nodes, _person = cluster(NodeProfile("nas-1", "10.0.0.1", **via), NodeProfile("nas-2", "10.0.0.2", **via))
        nodes.connect_all()
        wait_for(lambda: jump.accepted)
        time.sleep(0.2)  # the second node waits for the first one's attempt
        jump.refuse()
        nodes.connect_all(wait=20)
        errors = [str(nodes.link_info(name).error) for name in nodes]
        assert errors[0] == errors[1].replace("nas-2", "nas-1")
        assert errors[0].startswith("nas-1: jump host 127.0.0.1: ")
        assert jump.accepted == 1

    def test_jump_host_that_forbids_forwarding(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        jump = servers(refuse_forwarding=True)
        sshd = servers()
        nodes, _person = cluster(sshd.node(jump=f"127.0.0.1:{jump.port}"), known=jump.known_hosts(), password="right")
        error = error_of(nodes)
        assert isinstance(error, Unreachable)
        assert f"the jump host {getpass.getuser()}@127.0.0.1:{jump.port} cannot reach" in str(error)

    def test_reconnects_automatically(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers()
        nodes, _person = cluster(sshd.node(), known=sshd.known_hosts(), password="right")
        seen: list[LinkState] = []

        def listener(_name: str, info: LinkInfo) -> None:
            seen.append(info.state)

        forget = nodes.add_connection_listener(listener)
        nodes.connect_all(wait=20)
        assert nodes.online_names() == ("nas-1",)
        sshd.refuse()
        wait_for(lambda: nodes.link_info("nas-1").state is LinkState.LOST)
        assert nodes.online_names() == ()
        error_of(nodes)
        sshd.listen_again()
        wait_for(lambda: nodes.link_info("nas-1").state is LinkState.ONLINE)
        assert nodes["nas-1"].run(Command(("echo", "back"))).stdout == "back"
        assert seen[0] is seen[-1] is LinkState.ONLINE
        assert LinkState.LOST in seen
        forget()

    def test_close_while_node_is_unresponsive(self, servers: Callable[..., FakeSshd], cluster: ClusterFactory) -> None:
        sshd = servers(mute=True)
        nodes, _person = cluster(sshd.node())
        nodes.connect_all()
        wait_for(lambda: sshd.accepted)
        nodes.close()
        with pytest.raises(Unreachable):
            nodes["nas-1"].run(Command(("echo",), timeout=None))
