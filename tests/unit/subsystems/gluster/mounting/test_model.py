"""The generated fstab line and systemd unit can be used unchanged."""

import configparser

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster.model import PeerState, VolumeType
from nasclustergui.subsystems.gluster.mounting.model import (
    ClientMount,
    build_client_mount,
    unit_name,
    validate_mount_point,
)
from tests.recorded.pools import peer, state, volume

# From `systemd-escape --path --suffix=mount` of systemd 252.
ESCAPED = {
    "/mnt/data": "mnt-data.mount",
    "/mnt/my-data": r"mnt-my\x2ddata.mount",
    "/mnt/Über uns": r"mnt-\xc3\x9cber\x20uns.mount",
    "/mnt/a\\b%c": r"mnt-a\x5cb\x25c.mount",
    "/mnt/.x": "mnt-.x.mount",
    "/.hidden/x": r"\x2ehidden-x.mount",
    "//srv//x/": "srv-x.mount",
    "/": "-.mount",
    "/mnt/a:b_c.d@e": r"mnt-a:b_c.d\x40e.mount",
    "/mnt/a,b": r"mnt-a\x2cb.mount",
}


@pytest.mark.parametrize(("path", "name"), ESCAPED.items())
def test_unit_names_match_systemd_escape(path: str, name: str) -> None:
    assert unit_name(path) == name


def test_fstab_line_names_all_nodes() -> None:
    mount = build_client_mount("data", state(volume(nodes=(2, 3, 4))), "/mnt/data")
    assert mount.fstab_line == (
        "node2:/data /mnt/data glusterfs defaults,_netdev,backup-volfile-servers=node3:node4:node1 0 0"
    )
    assert mount.fstab_command == "mkdir -p /mnt/data && mount /mnt/data"


def test_volume_not_yet_polled_uses_all_nodes() -> None:
    assert build_client_mount("new", state(), "/mnt/new").servers == ("node1", "node2", "node3", "node4")


def test_rejected_peers_are_not_used_as_servers() -> None:
    peers = (peer(1), peer(2, state=PeerState.REJECTED), peer(3, state=PeerState.DISCONNECTED))
    assert build_client_mount("data", state(peers=peers), "/mnt/data").servers == ("node1", "node3")


def test_unit_has_the_same_settings_as_fstab() -> None:
    mount = build_client_mount(
        "my-data", state(volume(VolumeType.DISTRIBUTE, (1,), name="my-data")), "/srv/50%/my-data"
    )
    parser = configparser.RawConfigParser()
    parser.optionxform = str  # type: ignore[assignment,method-assign]  # preserve the case of keys
    parser.read_string(mount.unit_file)
    assert dict(parser["Mount"]) == {
        "What": "node1:/my-data",
        "Where": "/srv/50%%/my-data",
        "Type": "glusterfs",
        "Options": "_netdev,backup-volfile-servers=node2:node3:node4",
    }
    assert mount.unit_name == r"srv-50\x25-my\x2ddata.mount"
    assert mount.unit_command == r"systemctl daemon-reload && systemctl enable --now 'srv-50\x25-my\x2ddata.mount'"


def test_single_node_has_no_backup_servers() -> None:
    assert ClientMount("v", ("node1",), "/v").fstab_line == "node1:/v /v glusterfs defaults,_netdev 0 0"


def test_ipv6_backup_servers_are_bracketed() -> None:
    mount = ClientMount("v", ("fd00::1", "fd00::2", "node3"), "/v")
    assert mount.source == "fd00::1:/v"
    assert mount.options == "_netdev,backup-volfile-servers=[fd00::2]:node3"


@pytest.mark.parametrize(("typed", "point"), [("/mnt/data/", "/mnt/data"), (" //mnt//Köln", "/mnt/Köln")])
def test_mount_points_are_normalized(typed: str, point: str) -> None:
    assert validate_mount_point(typed) == point


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        ("", "start with /"),
        ("mnt", "start with /"),
        ("/", "other than /"),
        ("/mnt/../etc", "other than /"),
        ("/mnt/two words", "a space"),
        ("/mnt/a\tb", "a space"),
        ("/mnt/*", "“\\*”"),
        ("/mnt/a\\b", "in its name"),
        ("/mnt/a'b", "in its name"),
    ],
)
def test_invalid_mount_points_are_rejected(typed: str, why: str) -> None:
    with pytest.raises(InvalidInput, match=why):
        validate_mount_point(typed)
