"""The profile's Ceph settings, and the commands that are built from them. cephadm and MicroCeph are not run."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import CephProfile
from nasclustergui.local.profile_toml import format_profile, parse_profile
from nasclustergui.machines.daemons.coverage import DaemonInventory
from nasclustergui.machines.daemons.detection import ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.subsystems.ceph import commands, discovery
from tests.recorded.ceph_states import CEPH_PROFILE, healthy
from tests.support.cluster_scenes import PROFILE

CEPHADM = "cephadm shell -- ceph"
SCANS = {f"node{n}": NodeDaemons((Daemon("ceph", "ceph-osd"),)) for n in (1, 2, 3, 4)}


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("", "rbd ls"),
        ("sudo -u ceph ceph", "sudo -u ceph rbd ls"),
        ("docker exec -i ceph ceph", "docker exec -i ceph rbd ls"),
        ("ceph --cluster ceph --id nas", "rbd --cluster ceph --id nas ls"),
        ("cephadm shell --mount /etc/ceph -- ceph", "cephadm shell --mount /etc/ceph -- rbd ls"),
        ("/snap/bin/microceph.ceph", "/snap/bin/microceph.rbd ls"),
    ],
)
def test_rbd_command_is_derived(command: str, expected: str) -> None:
    assert str(commands.rbd(CephProfile(command=command), "ls")) == expected


@pytest.mark.parametrize("command", ["/opt/ceph-backup", "site-wrapper --cluster ceph"])
def test_rbd_never_bypasses_a_wrapper(command: str) -> None:
    with pytest.raises(InvalidInput, match="cannot be derived"):
        commands.rbd(CephProfile(command=command), "ls")


def test_output_is_unbuffered_in_the_container_of_cephadm() -> None:
    assert "shell --env=PYTHONUNBUFFERED=1 -- sh -c" in str(commands.interactive_ceph(CephProfile(command=CEPHADM)))


def test_settings_survive_the_profile_file() -> None:
    profile = replace(PROFILE, ceph=CephProfile(("node1",), command=CEPHADM, rbd_command="/opt/rbd"))
    assert parse_profile(format_profile(profile), "test") == profile
    assert "ceph" not in format_profile(PROFILE)


def test_only_nodes_that_reach_the_same_cluster_become_admin_nodes() -> None:
    ours, other = (ServiceDetection(settings={"command": CEPHADM, "fsid": fsid}) for fsid in "ab")
    detections = {"node1": ServiceDetection(), "node2": ours, "node3": ours, "node4": other}
    offer = discovery.extend_profile(DaemonInventory(PROFILE, SCANS), detections)
    assert offer.profile.ceph == CephProfile(("node2", "node3"), command=CEPHADM)


def test_osd_of_another_cluster_blocks_the_reboot_of_its_node() -> None:
    gaps = discovery.find_gaps(healthy(), DaemonInventory(replace(PROFILE, ceph=CEPH_PROFILE), SCANS))
    assert [gap.blocks_reboot_of for gap in gaps] == [{"node4"}]
