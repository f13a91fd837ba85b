"""Capacity of volumes whose bricks share a file system, and nearly full volumes."""

import pytest

from nasclustergui.machines.model import NodesState
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.labels import volume_badge
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from nasclustergui.subsystems.gluster.page.volume_rows import pool_summary
from nasclustergui.subsystems.gluster.quorum_rules import peers_needed_for_quorum
from nasclustergui.subsystems.gluster.space import combined_space, fullest_set_usage
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.recorded.pools import GIB, state, volume, with_bricks

DISK = {"device": "/dev/vdb1", "size": 100 * GIB, "free": 80 * GIB}


def on_one_disk(volume_: Volume) -> Volume:
    return with_bricks(volume_, *([DISK] * len(volume_.bricks)))


def test_bricks_on_one_disk_count_its_space_once() -> None:
    two = on_one_disk(volume(VolumeType.DISTRIBUTE, (1, 1)))
    assert (two.usable_bytes, two.available_bytes) == (100 * GIB, 80 * GIB)
    elsewhere = on_one_disk(volume(VolumeType.DISTRIBUTE, (1, 2)))
    assert (elsewhere.usable_bytes, elsewhere.available_bytes) == (200 * GIB, 160 * GIB)


def test_volumes_on_same_disks_are_not_summed() -> None:
    one = on_one_disk(volume(name="one"))
    two = on_one_disk(volume(name="two"))
    assert one.usable_bytes == two.usable_bytes == 100 * GIB, "each may fill the disks: so do clients see it"
    assert combined_space([one, two]) == (100 * GIB, 80 * GIB)
    found = state(one, two)
    assert "20.0 of 100.0 GiB used" in pool_summary(found).replace("\u00a0", " ")
    assert GLUSTER.total_capacity(found, NodesState()).used_fraction == pytest.approx(0.2)


def test_nearly_full_warning_names_brick_with_least_free_space() -> None:
    small = {"size": 634 * GIB, "free": 543 * GIB}
    large = {"size": 9000 * GIB, "free": 1170 * GIB}
    uneven = with_bricks(volume(), small, large, large)  # the large ones are 87 % full
    found = fullest_set_usage(uneven)
    assert found is not None
    assert (found.brick, found.nearly_full) == (uneven.bricks[0], False)
    assert find_problems(state(uneven)) == ()
    sets = with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2)), {"size": 100 * GIB, "free": 10 * GIB}, large)
    (problem,) = find_problems(state(sets))
    assert problem.text.startswith(f"{sets.bricks[0].name} is the fullest brick, with 90\u00a0% used.")
    badge = volume_badge(sets, ())
    assert (badge.label, badge.detail) == ("Nearly full", sets.bricks[0].name)


def test_server_quorum_ratio_can_be_fractional() -> None:
    ratio = "cluster.server-quorum-ratio"
    assert peers_needed_for_quorum(3, {ratio: "66.7%"}) == 3, "glusterd rounds 2.001 up"
    assert peers_needed_for_quorum(3, {ratio: "66%"}) == 2
    assert [peers_needed_for_quorum(n, {}) for n in (2, 3, 4, 5)] == [2, 2, 3, 3]
