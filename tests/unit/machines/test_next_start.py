"""Predicting whether etcd and glusterd would start after a reboot, from sample files."""

from dataclasses import replace

import pytest

from nasclustergui.machines.unit_files import ServiceStartConfig, parse_environment_file, parse_unit
from nasclustergui.subsystems.etcd.boot_readiness import listener_faults, version_fault
from nasclustergui.subsystems.gluster.boot.glusterd import GlusterdStore, store_faults
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState


def test_drop_ins_replace_the_command_and_variables_are_expanded():
    unit = "[Unit]\nUser=no\n[Service]\nUser=etcd\nExecStart=/usr/bin/etcd\nEnvironmentFile=-/etc/%p/%i\n"
    drop_in = "[Service]\nExecStart=\nExecStart=/opt/etcd --name %l \\\n# --debug \\\n  --data-dir=${DATA} $MORE\n"
    settings = parse_unit([unit, drop_in], unit="kv@main.service", host="nas1.example.org")
    start = ServiceStartConfig(settings, {"DATA": "/srv/my data", "MORE": "--a --b"})
    assert start.argv == ["/opt/etcd", "--name", "nas1", "--data-dir=/srv/my data", "--a", "--b"]
    assert settings["User"] == ["etcd"]
    assert start.setting("EnvironmentFile") == "-/etc/kv/main"


def test_values_of_an_environment_file_may_be_quoted_and_span_lines():
    text = "# A=no\nA=1\nB=\"--x \\\n--y\"\nC='p\nq'\nD=\nA=2\n"
    assert parse_environment_file(text) == {"A": "2", "B": "--x --y", "C": "p\nq", "D": ""}


@pytest.mark.parametrize(
    ("peer_urls", "expected"),
    [
        ("https://10.0.0.1:2380", []),
        ("https://0.0.0.0:2380", []),
        ("https://10.0.0.1:2380,unix://socket:1", []),
        ("https://10.0.0.9:2380", ["listen on https://10.0.0.9:2380"]),
        ("https://10.0.0.1:2390", ["on port 2380"]),
        ("", ["on port 2380"]),
    ],
)
def test_listeners_must_be_valid_and_keep_their_ports(peer_urls, expected):
    faults = listener_faults({"listen-peer-urls": peer_urls}, ["10.0.0.1:2380", "127.0.0.1:2379"], ["10.0.0.1"])
    for part, fault in zip(expected, faults, strict=True):
        assert part in fault


@pytest.mark.parametrize(
    ("installed", "running", "joins"),
    [
        ("3.5.16", ["3.4.23", "3.4.23"], True),
        ("3.4.23", ["3.5.16", "3.4.23"], True),
        ("3.4.23", ["", ""], True),
        ("3.6.1", ["3.5.16", "3.4.23"], False),
        ("3.4.23", ["3.5.16", "3.5.16"], False),
        ("", ["3.5.16"], False),
    ],
)
def test_the_installed_etcd_may_be_one_minor_version_ahead(installed, running, joins):
    assert (version_fault("/usr/bin/etcd", installed, running) == "") is joins


NODES = ("a", "b", "c")
POOL = GlusterState(
    peers=tuple(Peer(node, (f"{node}.lan", f"{node}.san"), node, True, PeerState.CONNECTED) for node in NODES)
)


def causes(asked: str, **changes_on_a) -> list[str]:
    stores = {
        node: GlusterdStore(node, peer_uuids=frozenset(NODES) - {node}, volumes={"data": ("4", "same")})
        for node in NODES
    }
    stores["a"] = replace(stores["a"], **changes_on_a)
    return [text for text, _advice_labels in store_faults(asked, stores, POOL)]


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"secure_access": True}, "secure-access"),
        ({"volumes": {"data": ("4", "edited")}}, "would reject this peer"),
        ({"peer_uuids": frozenset({"b"})}, "no usable file for c"),
        ({"unresolved_hosts": frozenset({"b.lan", "b.san"})}, "cannot resolve b.lan"),
        ({"disk_is_full": True}, "is full"),
    ],
)
def test_damage_on_one_peer_counts_against_that_peer_only(change, expected):
    (cause,) = causes("a", **change)
    assert expected in cause
    assert causes("b", **change) == []


@pytest.mark.parametrize("change", [{"volumes": {"data": ("3", "older")}}, {"unresolved_hosts": frozenset({"b.lan"})}])
def test_damage_that_glusterd_repairs_itself_is_not_a_fault(change):
    assert causes("a", **change) == []
