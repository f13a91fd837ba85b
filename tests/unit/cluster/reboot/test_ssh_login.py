"""Whether sshd would admit the application again: the real sshd evaluates sample configurations."""

import os
import subprocess
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.reboot.ssh_login import check_ssh_login
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job

pytestmark = pytest.mark.skipif(not Path("/usr/sbin/sshd").exists(), reason="runs sshd -T")


@pytest.fixture(autouse=True)
def _privilege_separation_directory() -> None:
    """sshd requires it of root, and it is missing on a machine where the service has never run."""
    if os.getuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)


def obstacles(root: Path, config: str, *, method: str = "publickey", listeners: str = "pid=7,") -> str:
    subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", root / "key"], check=True)
    (root / "config").write_text(f"HostKey {root}/key\nKbdInteractiveAuthentication no\n{config}\n")
    (root / "sample.service").write_text(f"[Service]\nExecStart=/usr/sbin/sshd -D -f {root}/config\n")
    stand_ins = f"""
        systemctl() {{ case "$*" in *MainPID*) echo 7 ;; *) echo {root}/sample.service ;; esac; }}
        ss() {{ echo {listeners}; }}
        journalctl() {{ echo Accepted {method} for root from 192.0.2.1 port 40000 ssh2; }}
    """
    environment = {"PATH": os.environ["PATH"], "USER": "root", "SSH_CONNECTION": "192.0.2.1 40000 192.0.2.9 22"}

    def run(command: Command, _job: Job) -> Result:
        argv = ("sh", "-c", stand_ins + command.argv[2], *command.argv[3:])
        done = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
        return Result(done.returncode, done.stdout, done.stderr)

    effects = check_ssh_login(Mock(run=run), "sample.service", Job("check"))
    return "".join(effect.text.rpartition(": ")[2].rstrip(".") for effect in effects)


@pytest.mark.parametrize(
    ("config", "keywords"),
    [
        ("PasswordAuthentication no", ""),
        ("AllowGroups operators", "AllowGroups"),
        ("AllowGroups operators ro*", ""),
        ("DenyGroups root", "DenyGroups"),
        ("AllowUsers ann root@192.0.2.0/24", ""),
        ("AllowUsers root@192.0.2.*,!192.0.2.1", "AllowUsers"),
        ("DenyUsers r??t", "DenyUsers"),
        ("PermitRootLogin no", "PermitRootLogin"),
        ("PermitRootLogin no\nMatch Address 192.0.2.1\nPermitRootLogin yes", ""),
        ("Match Group root\nForceCommand internal-sftp", "ForceCommand"),
        ("PubkeyAuthentication no", "PubkeyAuthentication"),
        ("Port 2222", "Port, ListenAddress"),
        ("ListenAddress 192.0.2.8", "Port, ListenAddress"),
        ("Port 2222\nPort 22\nListenAddress 192.0.2.9", ""),
    ],
)
def test_login_with_a_key(tmp_path: Path, config: str, keywords: str) -> None:
    assert obstacles(tmp_path, config) == keywords


def test_login_with_a_password(tmp_path: Path) -> None:
    found = obstacles(tmp_path, "PasswordAuthentication no", method="password")
    assert found == "PermitRootLogin, PasswordAuthentication"


@pytest.mark.parametrize("listeners", ["pid=7,pid=1,", "pid=8,"])
def test_port_of_a_socket_unit_or_of_another_server(tmp_path: Path, listeners: str) -> None:
    assert not obstacles(tmp_path, "Port 2222", listeners=listeners)
