"""A round trip to a real OpenSSH server from any workstation system. On Windows, the server runs in WSL."""

import os
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import NoReturn

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.files import write_private
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.support.platforms import needs_login_shell
from tests.support.ssh_server import FakeCredentials, profile_of, wait_for

HOST = "127.0.0.1"
pytestmark = needs_login_shell()
SERVER_SCRIPT = Path(__file__).parents[3] / "support" / "run_sshd.sh"
SHELL = ("wsl", "--exec", "sh") if sys.platform == "win32" else ("sh",)
NO_SERVER = 77  # the script's exit status


def public_key(key: Ed25519PrivateKey) -> str:
    return key.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode().split()[1]


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


def give_up_without_server() -> NoReturn:
    """Skip the test, except in the workflow, which must not pass without it."""
    reason = "needs OpenSSH's server, on Windows in WSL"
    if os.environ.get("GITHUB_ACTIONS"):
        pytest.fail(reason)
    pytest.skip(reason)


@pytest.fixture(scope="module")
def profile(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Profile]:
    """The profile of a running server. Its files are in a folder whose name has a space and an umlaut."""
    if not shutil.which(SHELL[0]):
        give_up_without_server()
    folder = tmp_path_factory.mktemp("Schlüssel ordner")
    key = Ed25519PrivateKey.generate()
    write_private(folder / "key", key.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode())
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    command = (*SHELL, "-s", str(port), public_key(key))
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as server:
        try:
            server.stdin.write(SERVER_SCRIPT.read_bytes())
        except OSError:  # WSL has no distribution.
            give_up_without_server()
        announcement = server.stdout.readline()
        if b"ssh-ed25519" not in announcement:
            assert sys.platform == "win32" or server.wait() == NO_SERVER
            give_up_without_server()
        user, key_type, host_key = announcement.decode().split()
        (folder / "known_hosts").write_text(f"[{HOST}]:{port} {key_type} {host_key}\n")
        wait_for(lambda: is_listening(port))
        node = NodeProfile("nas", HOST, user=user, port=port)
        yield profile_of(folder / "known_hosts", node, identity_files=(str(folder / "key"),))


@pytest.fixture
def node(profile: Profile) -> Iterator[SshNode]:
    with closing(SshNodes(profile, FakeCredentials())) as nodes:
        yield nodes["nas"]


@pytest.mark.parametrize("read_only", [False, True], ids=["own session", "shared shell"])
def test_arguments_output_and_status_arrive_unchanged(node: SshNode, read_only: bool) -> None:
    text = 'Grüße, it\'s "$HOME" in C:\\Users\n'
    argv = ("sh", "-c", 'printf %s "$1"; echo warning >&2; exit 3', "sh", text)
    result = node.run(Command(argv, needs_root=False, read_only=read_only))
    assert (result.stdout, result.stderr, result.status) == (text, "warning\n", 3)


def test_input_keeps_its_line_ends(node: SshNode) -> None:
    text = "unix\nwindows\r\n\x1aä" * 20_000
    assert node.run(Command(("cat",), needs_root=False, stdin=text.encode())).stdout == text


def test_another_host_key_is_refused(profile: Profile, tmp_path: Path) -> None:
    known_hosts = tmp_path / "known_hosts"
    known_hosts.write_text(f"[{HOST}]:{profile.nodes[0].port} ssh-ed25519 {public_key(Ed25519PrivateKey.generate())}\n")
    changed = replace(profile, ssh=replace(profile.ssh, known_hosts=str(known_hosts)))
    with closing(SshNodes(changed, FakeCredentials())) as nodes, pytest.raises(HostKeyChanged):
        nodes["nas"].run(Command(("true",), needs_root=False))
