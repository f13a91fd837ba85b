"""The files with which a node refers clients to a failover volume, and announces its Time Machine shares."""

import os
import runpy
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.resources import bundled_path

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("failover"))
    patch.setattr(sys, "dont_write_bytecode", True)
    for binding in ("rados", "rbd"):
        patch.setitem(sys.modules, binding, MagicMock())
    from nascluster_volume import referral_files, referrals
    from nascluster_volume.volume import Volume

    announce = SimpleNamespace(**runpy.run_path(str(bundled_path("share") / "announcements/announce.py")))

FAST = Volume("fast", "192.0.2.210")
REGISTRY = """\
[Büro scans]
\tpath = /srv/failover/fast/scans
\tbrowseable = no

[faster]
\tpath = /srv/failover/faster/a

[team]
\tpath = /srv/gluster/fast/team

[odd]name]
\tpath = /srv/failover/fast/odd

[home]
\tpath = /srv/failover/fast/home/%U
"""


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """A node that stands by, and has its referrals."""
    database = tmp_path / "registry.tdb.0"
    database.touch()
    context = SimpleNamespace(volume=FAST, is_wanted=False)
    node = SimpleNamespace(registry=REGISTRY, context=context, database=database, messages=[], while_reading=None)

    def run_command(program: str, *arguments: str, **_options: object) -> SimpleNamespace:
        if program == "smbcontrol":
            node.messages.append(" ".join(arguments[2:]))
        if program == "net" and node.while_reading:
            node.while_reading()
        return SimpleNamespace(text=node.registry if program == "net" else f"name: registry.tdb\npath: {database}\n")

    monkeypatch.setattr(referral_files, "DIRECTORY", tmp_path)
    monkeypatch.setattr(referral_files, "volume_names", lambda: ["fast"])
    monkeypatch.setattr(referrals, "run_command", run_command)
    monkeypatch.setattr(referrals, "_SAMBA_PID_FILE", database)
    node.file = tmp_path / "fast.referrals"
    node.referrals = referrals.Referrals(context)
    node.referrals.offer()
    node.referrals.update()
    return node


def change_registry(node: SimpleNamespace, text: str = REGISTRY) -> None:
    node.registry = text
    os.utime(node.database, ns=(0, node.database.stat().st_mtime_ns + 1_000_000))


def test_only_the_volumes_own_shares_are_referred(node: SimpleNamespace) -> None:
    assert node.file.read_text("utf-8").splitlines() == [
        "[Büro scans]",
        r"msdfs proxy = \192.0.2.210\Büro scans",
        "browseable = no",
        "[home]",
        r"msdfs proxy = \192.0.2.210\home",
    ]
    assert node.messages == ["reload-config", "close-share Büro scans", "close-share home"]
    node.referrals.update()
    assert len(node.messages) == 3


def test_referral_follows_the_registry(node: SimpleNamespace) -> None:
    name = "[global]\n\tnascluster:dnsname:fast = nas-fast.example.com\n\n"
    change_registry(node, name + REGISTRY.replace("fast/scans", "second/scans"))
    node.referrals.update()
    assert node.file.read_text("utf-8") == "[home]\nmsdfs proxy = \\nas-fast.example.com\\home\n"


def test_reading_that_outlasts_the_withdrawal_writes_nothing(node: SimpleNamespace) -> None:
    change_registry(node)
    node.while_reading = node.referrals.withdraw
    node.referrals.update()
    assert node.file.read_text("utf-8") == ""
    assert node.messages[-1] == "reload-config"


def test_node_with_the_address_has_no_referral_even_if_its_agent_waits_for_ceph(node: SimpleNamespace) -> None:
    node.context.is_wanted = True
    node.referrals.update()
    assert node.file.read_text("utf-8") == ""


def test_referrals_that_cannot_be_renewed_are_withdrawn(node: SimpleNamespace) -> None:
    change_registry(node)
    node.while_reading = MagicMock(side_effect=[OSError("net timed out"), None])
    with pytest.raises(OSError, match="timed out"):
        node.referrals.update()
    assert node.file.read_text("utf-8") == ""
    node.referrals.update()
    assert "[home]" in node.file.read_text("utf-8")


def test_time_machine_shares_are_announced_at_their_volumes_address() -> None:
    paths = {"a": "gluster/files", "b": "failover/fast", "c": "failover/my_macs", "d": "failover/twin"}
    configuration = "".join(
        f"[{name}]\n\tpath = /srv/{path}/{name}\n\tfruit:time machine = yes\n\n" for name, path in paths.items()
    )
    configuration += "[hidden]\n\tbrowseable = No\n\tpath = /srv/failover/other/e\n\tfruit:time machine = yes\n"
    addresses = {"fast": "192.0.2.1", "my_macs": "192.0.2.2", "twin": "192.0.2.2", "other": "192.0.2.3"}
    files = announce.avahi_files("NAS", "192.0.2.1", announce.time_machine_shares(configuration), addresses)
    assert files.pop("avahi/hosts") == "192.0.2.1 NAS.local\n192.0.2.2 NAS-my-macs.local\n"
    assert list(files.values()) == [
        announce.service_group("NAS", ["a", "b"]),
        announce.service_group("NAS-my-macs", ["c", "d"]),
    ]
