"""Logging in like `ssh` does, with a real OpenSSH server, agent and certificates configured through ssh_config."""

import getpass
import os
import re
import shutil
import socket
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import LoginRefused
from nasclustergui.core.profile import NodeProfile
from nasclustergui.remote.ssh import agent as ssh_agent
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.bench.local_sshd import SSHD, LocalSshd, local_sshd
from tests.support.platforms import needs_login_shell
from tests.support.ssh_server import FakeCredentials, profile_of, wait_for

pytestmark = [
    pytest.mark.skipif(SSHD is None or shutil.which("ssh-agent") is None, reason="needs OpenSSH"),
    needs_login_shell(),
]

SETTINGS = """\
AuthorizedKeysFile {folder}/authorized
TrustedUserCAKeys {folder}/ca.pub
LogLevel VERBOSE
"""


def keygen(path: Path, *args: str, kind: str = "ed25519", passphrase: str = "") -> str:
    """Generate a key pair and return the public key line."""
    if kind == "rsa":
        args = ("-b", "2048", *args)  # longer keys take seconds to generate
    if passphrase:
        args = ("-a", "1", *args)  # one round of key derivation instead of 16
    subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", passphrase, "-f", str(path), *args], check=True)
    return path.with_name(path.name + ".pub").read_text()


@pytest.fixture(scope="module")
def sshd() -> Iterator[LocalSshd]:
    with local_sshd(SETTINGS) as server:
        keygen(server.folder / "ca")
        yield server


class Home:
    """A user's ~/.ssh, and the logins that the server has logged."""

    def __init__(self, folder: Path, sshd: LocalSshd) -> None:
        self.ssh = folder
        self.sshd = sshd
        self.person = FakeCredentials()
        self.authorize("")
        self._seen = len(self._log())

    def _log(self) -> str:
        return (self.sshd.folder / "log").read_text()

    def authorize(self, *public: str) -> None:
        """Authorize only these keys. Certificates are always accepted."""
        (self.sshd.folder / "authorized").write_text("".join(public))

    def certify(self, key: str, to: Path, *args: str) -> None:
        """Sign KEY.pub and move the certificate to `to`."""
        ca = str(self.sshd.folder / "ca")
        subprocess.run(
            ["ssh-keygen", "-q", "-s", ca, "-I", "me", "-n", getpass.getuser(), *args, str(self.ssh / f"{key}.pub")],
            check=True,
        )
        certificate = self.ssh / f"{key}-cert.pub"
        to.parent.mkdir(exist_ok=True)
        certificate.rename(to)

    def log_in(self, config: str) -> None:
        """Run a command on the server using this ssh_config. Raises a NodeError on failure."""
        file = self.ssh / "config"
        file.write_text(f"Host nas\n HostName 127.0.0.1\n Port {self.sshd.port}\n User {getpass.getuser()}\n{config}")
        profile = profile_of(
            self.sshd.folder / "known_hosts", NodeProfile("nas-1", "nas"), config=str(file), agent=True
        )
        nodes = SshNodes(profile, self.person)
        try:
            assert nodes["nas-1"].run(Command(("echo", "in"), needs_root=False)).stdout == "in\n"
        finally:
            nodes.close()

    def refused(self, config: str) -> LoginRefused:
        """Return the error of a login that is expected to fail."""
        with pytest.raises(LoginRefused) as caught:
            self.log_in(config)
        return caught.value

    def offered(self) -> list[str]:
        """Return the logged key offers, such as "Failed ED25519" or "Accepted ED25519-CERT"."""
        log = self._log()[self._seen :]
        return [" ".join(found) for found in re.findall(r"(Failed|Accepted) publickey for .* ssh2: (\S+)", log)]


@pytest.fixture
def home(tmp_path: Path, sshd: LocalSshd) -> Home:
    (tmp_path / "ssh").mkdir(mode=0o700)
    return Home(tmp_path / "ssh", sshd)


AddKeys = Callable[..., Path]


@pytest.fixture
def agent(tmp_path: Path) -> Iterator[AddKeys]:
    """Start a real agent and yield a function that adds keys to it and returns its socket."""
    socket_path = tmp_path / "agent"
    process = subprocess.Popen(["ssh-agent", "-D", "-a", str(socket_path)], stdout=subprocess.DEVNULL)
    wait_for(socket_path.exists)

    def run(*args: object) -> Path:
        subprocess.run(
            ["ssh-add", "-q", *map(str, args)], env={**os.environ, "SSH_AUTH_SOCK": str(socket_path)}, check=True
        )
        return socket_path

    yield run
    process.terminate()
    process.wait()


@pytest.fixture
def crowd(home: Home, agent: AddKeys) -> Path:
    """An agent with eight unauthorized keys, which is more than the server's MaxAuthTries."""
    for n in range(8):
        keygen(home.ssh / f"other{n}")
    return agent(*(home.ssh / f"other{n}" for n in range(8)))


class TestAgent:
    """Which of the agent's keys are offered."""

    @pytest.mark.parametrize("only", ["yes", "no"])
    def test_public_identity_file_selects_agent_key(self, home: Home, crowd: Path, agent: AddKeys, only: str) -> None:
        home.authorize(keygen(home.ssh / "nas"))
        agent(home.ssh / "nas")
        (home.ssh / "nas").unlink()
        home.log_in(f" IdentityFile {home.ssh}/nas.pub\n IdentitiesOnly {only}\n IdentityAgent {crowd}\n")
        assert home.offered() == ["Accepted ED25519"]

    def test_identity_file_is_tried_before_other_agent_keys(self, home: Home, crowd: Path) -> None:
        home.authorize(keygen(home.ssh / "nas"))
        home.log_in(f" IdentityFile {home.ssh}/nas\n IdentityAgent {crowd}\n")
        assert home.offered() == ["Accepted ED25519"]

    def test_too_many_keys(self, home: Home, crowd: Path) -> None:
        error = home.refused(f" IdentityAgent {crowd}\n")
        assert "after too many keys" in str(error)
        assert "IdentityFile" in error.hint

    def test_selected_key_is_not_in_agent(self, home: Home, crowd: Path) -> None:
        keygen(home.ssh / "nas")
        config = f" IdentityFile {home.ssh}/nas.pub\n IdentitiesOnly yes\n"
        assert "the SSH agent does not have the key for" in str(home.refused(f"{config} IdentityAgent {crowd}\n"))
        assert "no agent was found" in str(home.refused(config))
        assert "is a public key" in str(home.refused(f"{config} IdentityAgent none\n"))
        assert home.offered() == []

    def test_identity_agent_none_disables_agent(
        self, home: Home, agent: AddKeys, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        home.authorize(keygen(home.ssh / "nas"))
        monkeypatch.setenv("SSH_AUTH_SOCK", str(agent(home.ssh / "nas")))
        home.log_in("")
        home.refused(" IdentityAgent none\n")
        assert home.offered() == ["Accepted ED25519"]

    @pytest.mark.parametrize("kind", ["rsa", "ecdsa"])
    def test_rsa_and_ecdsa_keys(self, home: Home, agent: AddKeys, kind: str) -> None:
        home.authorize(keygen(home.ssh / "nas", kind=kind))
        home.log_in(f" IdentityAgent {agent(home.ssh / 'nas')}\n")
        home.log_in(f" IdentityFile {home.ssh}/nas\n")
        assert home.offered() == [f"Accepted {kind.upper()}"] * 2

    def test_locked_agent(self, home: Home, agent: AddKeys, tmp_path: Path) -> None:
        home.authorize(keygen(home.ssh / "nas"))
        socket_path = agent(home.ssh / "nas")
        ask = tmp_path / "ask"
        ask.write_text("#!/bin/sh\necho word\n")
        ask.chmod(0o700)
        locks = {
            **os.environ,
            "SSH_AUTH_SOCK": str(socket_path),
            "SSH_ASKPASS": str(ask),
            "SSH_ASKPASS_REQUIRE": "force",
        }
        subprocess.run(["ssh-add", "-x"], env=locks, check=True, stdin=subprocess.DEVNULL)
        error = home.refused(f" IdentityFile {home.ssh}/nas.pub\n IdentitiesOnly yes\n IdentityAgent {socket_path}\n")
        assert "Unlock the agent" in error.hint

    def test_agent_refuses_to_sign(
        self, home: Home, agent: AddKeys, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        """A refused confirmation is not a connection failure, so the next key is tried."""
        first = keygen(home.ssh / "nas")
        second = keygen(home.ssh / "second")
        home.authorize(first, second)
        socket_path = agent("-c", home.ssh / "nas")  # confirmation fails because there is no askpass program
        config = f" IdentityFile {home.ssh}/nas.pub\n IdentityAgent {socket_path}\n"
        error = home.refused(f"{config} IdentitiesOnly yes\n")
        assert "the SSH agent refused to sign with the key" in str(error)
        home.log_in(f"{config} IdentityFile {home.ssh}/second\n")

    def test_agent_socket_is_missing(self, home: Home, tmp_path: Path) -> None:
        assert "no SSH agent is reachable at" in str(home.refused(f" IdentityAgent {tmp_path}/gone\n"))

    @pytest.mark.parametrize(("answer", "said"), [(b"", "did not respond within"), (b"HTTP/1.1 400", "is not an SSH")])
    def test_socket_is_not_an_agent(
        self, home: Home, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, answer: bytes, said: str
    ) -> None:
        monkeypatch.setattr(ssh_agent, "REPLY_TIMEOUT", 0.2)
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(tmp_path / "odd"))
            listener.listen()

            def answer_one() -> None:
                link, _address = listener.accept()
                with link, suppress(ConnectionResetError):
                    link.sendall(answer)
                    while link.recv(100):
                        pass

            thread = threading.Thread(target=answer_one)
            thread.start()
            assert said in str(home.refused(f" IdentityAgent {tmp_path}/odd\n"))
            thread.join()


class TestCertificates:
    """Where certificates and their keys can be stored."""

    def test_certificate_file_option(self, home: Home) -> None:
        keygen(home.ssh / "nas")
        home.certify("nas", home.ssh / "signed" / "me.pub")
        home.log_in(f" IdentityFile {home.ssh}/nas\n CertificateFile {home.ssh}/signed/me.pub\n")
        assert home.offered() == ["Accepted ED25519-CERT"]

    @pytest.mark.parametrize("kind", ["ed25519", "rsa", "ecdsa"])
    def test_certificate_for_agent_key(self, home: Home, crowd: Path, agent: AddKeys, kind: str) -> None:
        keygen(home.ssh / "nas", kind=kind)
        home.certify("nas", home.ssh / "signed" / "me.pub")
        agent(home.ssh / "nas")
        home.log_in(f" CertificateFile {home.ssh}/signed/me.pub\n IdentityAgent {crowd}\n")
        assert home.offered() == [f"Accepted {kind.upper()}-CERT"]

    def test_certificate_next_to_key(self, home: Home) -> None:
        keygen(home.ssh / "nas")
        home.certify("nas", home.ssh / "nas-cert.pub")
        home.log_in(f" IdentityFile {home.ssh}/nas\n")
        assert home.offered() == ["Accepted ED25519-CERT"]

    def test_certificate_only_in_agent(self, home: Home, agent: AddKeys) -> None:
        keygen(home.ssh / "nas")
        home.certify("nas", home.ssh / "nas-cert.pub")
        socket_path = agent(home.ssh / "nas")
        for file in home.ssh.glob("nas*"):
            file.unlink()
        home.log_in(f" IdentityAgent {socket_path}\n")
        assert home.offered() == ["Accepted ED25519-CERT"]

    def test_expired_certificate(self, home: Home) -> None:
        keygen(home.ssh / "nas")
        home.certify("nas", home.ssh / "nas-cert.pub", "-V", "20200101:20200102")
        error = home.refused(f" IdentityFile {home.ssh}/nas\n")
        assert "nas-cert.pub has expired" in str(error)

    def test_certificate_without_private_key(self, home: Home) -> None:
        keygen(home.ssh / "nas")
        keygen(home.ssh / "other")
        home.certify("nas", home.ssh / "me.pub")
        config = f" IdentityFile {home.ssh}/other\n CertificateFile {home.ssh}/"
        assert "there is no private key for the certificate" in str(home.refused(f"{config}me.pub\n"))
        assert "is not a user certificate" in str(home.refused(f"{config}other.pub\n"))


class TestPassphrases:
    """A passphrase is requested only for a key that the server would accept."""

    def test_requested_only_for_accepted_key(self, home: Home) -> None:
        home.authorize(keygen(home.ssh / "nas", passphrase="offen"))
        (home.ssh / "nas.pub").unlink()
        keygen(home.ssh / "other", passphrase="zu")
        home.person = FakeCredentials(passphrase="offen")
        home.log_in(f" IdentityFile {home.ssh}/other\n IdentityFile {home.ssh}/nas\n")
        assert home.person.asked == [("passphrase", str(home.ssh / "nas"))]

    def test_not_requested_if_agent_key_works(self, home: Home, agent: AddKeys) -> None:
        home.authorize(keygen(home.ssh / "nas", passphrase="offen"), keygen(home.ssh / "other"))
        home.log_in(f" IdentityFile {home.ssh}/nas\n IdentityAgent {agent(home.ssh / 'other')}\n")
        assert home.person.asked == []


def test_ssh_as_proxy_command(home: Home) -> None:
    """`ssh -W` with options before and after it."""
    home.authorize(keygen(home.ssh / "nas"))
    known = home.sshd.folder / "known_hosts"
    command = f"ssh -F none -i {home.ssh}/nas -o UserKnownHostsFile={known} -p {home.sshd.port} 127.0.0.1 -W %h:%p -q"
    home.log_in(f" IdentityFile {home.ssh}/nas\n ProxyCommand {command}\n")
    assert home.offered() == ["Accepted ED25519"] * 2
