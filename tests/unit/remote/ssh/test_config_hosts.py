"""Listing the hosts in the user's ssh_config."""

import os
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.remote.ssh.config_hosts import configured_hosts

CONFIG = """\
# the team's
Include team/*.conf missing
User everybody

Host nas-1 nas-2 "nas 9"
    HostName %h.example.org
Host *.lan !printer.lan
    User lan
Host nas-3
    HostName=10.0.0.3
    User three
Host nas-? *
    HostName nowhere
Match host nas-4
    HostName 10.0.0.4
Host "open
Host nas-1
    HostName second
"""


@pytest.fixture
def ssh() -> Path:
    folder = Path.home() / ".ssh"
    (folder / "team").mkdir(parents=True)
    return folder


def test_lists_aliases_with_address_user_and_file(ssh: Path) -> None:
    (ssh / "config").write_text(CONFIG)
    (ssh / "team" / "a.conf").write_bytes(b"\xef\xbb\xbfhost media.lan\r\n  hostname 10.1.0.1\r\n  Include team/*\r\n")
    found = {host.alias: (host.address, host.user, host.file.name) for host in configured_hosts()}
    assert found == {
        "media.lan": ("10.1.0.1", "everybody", "a.conf"),
        "nas-1": ("nas-1.example.org", "everybody", "config"),
        "nas-2": ("nas-2.example.org", "everybody", "config"),
        "nas 9": ("nas 9.example.org", "everybody", "config"),
        "nas-3": ("10.0.0.3", "everybody", "config"),
    }
    assert next(iter(found)) == "media.lan"


def test_circular_includes_terminate(ssh: Path) -> None:
    (ssh / "config").write_text("Include team/*\n")
    for n in range(12):
        (ssh / "team" / f"{n}").write_text(f"Host n{n}\nInclude team/*\nHost m{n}\nInclude team/*\n")
    assert len(configured_hosts()) == 24


def test_thousands_of_hosts(ssh: Path) -> None:
    text = "".join(f"Host nas-{n}\n HostName 10.0.{n // 250}.{n % 250}\n" for n in range(5000))
    (ssh / "config").write_text(text + "Host *\n User admin\n")
    found = configured_hosts()
    assert (len(found), found[4999].address, found[4999].user) == (5000, "10.0.19.249", "admin")


def test_missing_file_has_no_hosts() -> None:
    assert configured_hosts() == ()


@pytest.mark.skipif(os.name != "posix", reason="Windows has no such bits")
def test_world_writable_config_is_rejected(ssh: Path) -> None:
    (ssh / "config").write_text("Host nas-1\n")
    (ssh / "config").chmod(0o666)
    with pytest.raises(InvalidInput, match="is writable by other users") as refused:
        configured_hosts()
    assert "run commands as you" in refused.value.hint
