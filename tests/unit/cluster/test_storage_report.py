"""The disks, volumes and space of both kinds of volume, and `storage show`."""

import json
from argparse import Namespace
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.storage.cli import show
from nasclustergui.cluster.storage.columns import space_parts
from nasclustergui.cluster.storage.read import storage_report
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import ServiceDown
from tests.support.failover_states import GIB
from tests.support.storage_states import DISK_BYTES, failover_office, gluster_office

BOTH_KINDS = pytest.mark.parametrize("office", [failover_office, gluster_office])


def data_disks(state):
    return [item for item in storage_report(state).disks if item.disk.device.path == "/dev/sdb"]


@BOTH_KINDS
def test_the_parts_add_up_to_the_disks(office) -> None:
    (space,) = storage_report(office()).spaces
    assert space.raw == 3 * DISK_BYTES
    assert sum(part.size for part in space_parts(space)) == space.raw


def test_room_that_no_volume_has_yet_is_usable() -> None:
    (space,) = storage_report(failover_office()).spaces
    assert (space.used, space.free, space.redundancy) == (22 * GIB, 78 * GIB, 2 * DISK_BYTES)
    assert space.usable == DISK_BYTES - space.reserve
    assert space.unassigned == space.usable - 100 * GIB


def test_what_a_thin_pool_keeps_is_reserve() -> None:
    (space,) = storage_report(gluster_office()).spaces
    assert (space.usable, space.redundancy, space.reserve) == (800 * GIB, 1600 * GIB, 600 * GIB)


@BOTH_KINDS
def test_data_disks_name_their_volume_and_the_system_disk_none(office) -> None:
    report = storage_report(office())
    (volume,) = report.volumes
    assert volume.shares
    assert [item.volumes for item in report.disks] == [(), (volume.name,)] * 3
    assert [item.used_fraction is None for item in report.disks] == [True, False] * 3


@pytest.mark.parametrize(
    "state", [failover_office(is_up=False, size=None, used=None), gluster_office(online=False, size=None, free=None)]
)
def test_a_disk_whose_service_is_down_is_not_healthy_whatever_smart_says(state) -> None:
    assert [item.status[0] for item in data_disks(state)] == ["ok", "ok", "critical"]


def test_a_dead_disk_takes_no_space_away() -> None:
    assert storage_report(failover_office(is_up=False, is_in=False, size=None)).spaces == (
        storage_report(failover_office()).spaces
    )


def test_a_disk_without_smart_data_is_online_but_not_called_healthy() -> None:
    disks = storage_report(failover_office(passed=None)).disks
    assert [item.status[1] for item in disks] == ["Unknown", "Online"] * 3


@pytest.mark.parametrize(("office", "service"), [(failover_office, "ceph"), (gluster_office, "gluster")])
def test_nothing_looks_current_while_its_service_cannot_be_read(office, service) -> None:
    state = replace(office(), read_errors={service: ServiceDown("No answer.")})
    report = storage_report(state)
    assert {item.status[0] for item in data_disks(state)} == {"stale"}
    assert report.volumes[0].status[0] != "ok"
    assert report.spaces[0].is_stale
    assert "unavailable" in report.gaps


@BOTH_KINDS
def test_command_fails_if_a_node_was_not_read(office, capsys) -> None:
    state = office()
    details = dict(state.machine_details)
    session = Mock(read_all=lambda _job: state)
    session.nodes_manager.inspector.cached_details = details.get
    assert show(session, Namespace(json=True)) is Exit.OK
    data = json.loads(capsys.readouterr().out)
    assert [disk["serial"] for disk in data["disks"] if disk["volumes"]] == ["S-node1", "S-node2", "S-node3"]
    assert data["space"][0]["raw"] == 3 * DISK_BYTES
    del details["node3"]
    assert show(session, Namespace(json=False)) is Exit.FAILED
    assert "node3 have not been read" in capsys.readouterr().err
