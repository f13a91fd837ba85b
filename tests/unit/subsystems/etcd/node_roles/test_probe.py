"""Tests of inspecting a node before its promotion: etcd installation, files and connectivity."""

import base64
import socket
import subprocess
import time
from contextlib import suppress
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.subsystems.etcd.node_roles import probe, read
from nasclustergui.subsystems.etcd.node_roles.certificates import paths_needing_access
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, FileOwnership
from tests.support.platforms import needs_linux

OUTPUT = """\
\x1eclock
1000.5
\x1eversion
etcd Version: 3.4.23
Git SHA: Not provided
\x1ecandidate
\x1eunit
User=etcd
LoadState=loaded
ActiveState=active
UnitFileState=enabled
\x1efile
ETCD_NAME=old
\x1ewords
{words}
\x1eenvironment
{environment}
\x1elistening
LISTEN 0      4096      10.0.0.4:2379      0.0.0.0:*    users:(("etcd",pid=63,fd=7))
LISTEN 0      128           [::]:22           [::]:*
\x1edirectory
/var/lib/etcd/default
\x1edata
member
\x1espace
tmpfs            1073741824  1000 900000000       1% /
\x1eaddresses
2: eth0    inet 10.0.0.4/24 scope global eth0
2: eth0    inet6 fd00::4/64 scope global
\x1eheartbeat
NODE_ROLE=worker
\x1etools
/usr/bin/perl
"""


def encode_strings(*texts: str) -> str:
    return base64.b64encode("".join(f"{text}\0" for text in texts).encode()).decode()


def test_node_with_etcd() -> None:
    text = OUTPUT.format(
        words=encode_strings("/usr/bin/etcd", "--name=n4"), environment=encode_strings("ETCD_DATA_DIR=/d")
    )
    installation = probe.parse_installation("node4", Result(0, text), 1000.0)
    assert (
        installation.version,
        installation.installable_version,
        installation.active_state,
        installation.unit_file_state,
    ) == ("3.4.23", "", "active", "enabled")
    assert installation.settings == {"ETCD_NAME": "n4", "ETCD_DATA_DIR": "/d"}
    assert installation.file_settings == {"ETCD_NAME": "old"}
    assert installation.listening_ports == {2379: "etcd", 22: ""}
    assert (installation.data_dir_entries, installation.free_bytes, installation.clock_skew) == (
        ("member",),
        900000000,
        0.5,
    )
    assert installation.addresses == ("10.0.0.4/24", "fd00::4/64")
    assert (installation.has_perl, installation.has_heartbeat_service, installation.user) == (True, True, "etcd")


def test_slow_inspection_is_not_reported_as_clock_skew(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = MagicMock(return_value=1000.0)

    def run_slowly(*_args: object) -> Result:
        clock.return_value += 8
        return Result(0, OUTPUT.format(words="", environment=""))

    monkeypatch.setattr(read, "wall_time", clock)
    store = MagicMock(nodes={"node4": MagicMock(run=run_slowly)})
    assert read.read_installation(store, "node4", Job("inspect")).clock_skew == 0.5


def test_node_without_etcd_reports_the_apt_candidate() -> None:
    text = (
        "\x1eclock\n1000\n\x1eversion\n\x1ecandidate\netcd-server:\n  Installed: (none)\n  Candidate: 3.4.23-4+b4\n"
        "\x1eunit\nLoadState=not-found\n\x1etools\n"
    )
    installation = probe.parse_installation("node4", Result(0, text), 1000.0)
    assert (installation.version, installation.installable_version, installation.user, installation.running) == (
        "",
        "3.4.23-4+b4",
        "etcd",
        False,
    )
    with pytest.raises(UnexpectedOutput):
        probe.parse_installation("node4", Result(0, "motd"), 1000.0)


def test_file_contents_ownership_and_access() -> None:
    text = (
        "\x1eowner\n/etc/etcd/node.key\nroot root 600 regular file\n\x1eowner\n/etc/etcd\nroot root 750 directory\n"
        "\x1eowner\n/etc\nroot root 755 directory\n\x1ekey\n/etc/etcd/node.key\n"
        + base64.b64encode(b"PUB").decode()
        + "\n\x1eunreadable\n/etc/etcd/node.key\n\x1etext\n/etc/etcd/ca.crt\n"
        + base64.b64encode(b"CA").decode()
        + "\n"
    )
    files = probe.parse_certificate_files(Result(0, text))
    assert (files.contents, files.public_keys) == ({"/etc/etcd/ca.crt": b"CA"}, {"/etc/etcd/node.key": b"PUB"})
    assert files.unreadable_paths == ("/etc/etcd/node.key",)
    assert paths_needing_access(files, (), "etcd") == (("/etc/etcd", "/etc/etcd/node.key"), ())
    assert paths_needing_access(files, ("/etc/etcd/node.key",), "etcd") == (("/etc/etcd",), ())
    assert paths_needing_access(files, (), "root") == ((), ())


def test_directory_of_another_group_is_not_opened() -> None:
    owners = {
        "/etc/ssl/private": FileOwnership("root", "ssl-cert", 0o710, True),
        "/etc/ssl": FileOwnership("root", "root", 0o755, True),
    }
    files = CertificateFiles(unreadable_paths=("/etc/ssl/private/a.key",), owners=owners)
    opened, said = paths_needing_access(files, (), "etcd")
    assert opened == ()
    assert [finding.severity for finding in said] == [Severity.CRITICAL]
    assert "ssl-cert" in said[0].text


def test_parse_listen_and_connect_output() -> None:
    assert probe.parse_listen(Result(0, "open 2380\ntaken 2379 Address already in use\n")) == {
        2380: "",
        2379: "Address already in use",
    }
    said = Result(0, "yes 10.0.0.4:2380\nno 10.0.0.4:2379 timeout\n")
    assert probe.parse_connect(said) == {"10.0.0.4:2380": "", "10.0.0.4:2379": "timeout"}


@needs_linux("the tools of a node")
def test_ports_that_open_late_are_reached() -> None:
    """On a busy node, the listener starts later than the connecting side."""
    with socket.socket() as first, socket.socket() as second:
        for each in (first, second):
            each.bind(("127.0.0.1", 0))
        targets = [f"127.0.0.1:{each.getsockname()[1]}" for each in (first, second)]
        with subprocess.Popen(probe.connect_command(targets).argv, stdout=subprocess.PIPE, text=True) as calling:
            for each in (first, second):
                time.sleep(1.8)
                each.listen()
            said = calling.communicate()[0]
    assert probe.parse_connect(Result(0, said)) == dict.fromkeys(targets, "")


@needs_linux("the tools of a node")
def test_stray_etcd_clients_do_not_end_the_listener() -> None:
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with subprocess.Popen(
        probe.listen_command("127.0.0.1", [port], 1).argv, stdout=subprocess.PIPE, text=True
    ) as listening:
        assert listening.stdout.readline() == f"open {port}\n"
        for _call in range(3):
            with socket.create_connection(("127.0.0.1", port)) as client, suppress(ConnectionResetError):
                client.sendall(b"PRI * HTTP/2.0")
                client.recv(1)
        said = subprocess.check_output(probe.connect_command([f"127.0.0.1:{port}"], 0.0).argv, text=True)
    assert probe.parse_connect(Result(0, said)) == {f"127.0.0.1:{port}": ""}
