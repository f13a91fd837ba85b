"""How much the disks of failover volumes hold, what Ceph may rebuild, and how much memory it may use."""

from itertools import combinations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.failover_volumes import (
    AutomaticRebuild,
    HostDisk,
    automatic_rebuild,
    balanced_weights,
    placement_group_count,
    replicated_bytes,
    usable_bytes,
)
from nasclustergui.core.osd_memory import lacks_memory, memory_shortage_text, memory_target

TB = 10**12
MIB = 1 << 20
LAYOUTS = st.lists(st.lists(st.integers(1, 20), min_size=1, max_size=3), min_size=3, max_size=5)


def disks(hosts: list[list[float]]) -> list[HostDisk]:
    return [(f"node{n}", int(size * TB)) for n, sizes in enumerate(hosts) for size in sizes]


def test_second_disk_in_each_node_doubles_the_space() -> None:
    assert usable_bytes(disks([[4, 4]] * 3)) == 2 * usable_bytes(disks([[4]] * 3)) == 6.8 * TB


def test_smallest_disks_keep_room_for_their_metadata() -> None:
    assert usable_bytes([(node, 5120 * MIB) for node in "abc"] * 2) // MIB == 8440  # 85 % would be 8704


def test_tiny_disk_beside_a_large_one_limits_the_space() -> None:
    assert usable_bytes(disks([[8, 0.1]] * 3)) < usable_bytes(disks([[8]] * 3))


@pytest.mark.parametrize(
    ("hosts", "claimed", "rebuild"),
    [
        ([[4]] * 3, 3.4, AutomaticRebuild.CEPH_DEFAULT),  # There is no place for a new copy.
        ([[4, 4]] * 3, 3.4, AutomaticRebuild.CEPH_DEFAULT),
        ([[4, 4]] * 3, 3.5, AutomaticRebuild.NEVER),
        ([[4, 1]] * 3, 3.4, AutomaticRebuild.NEVER),
        ([[4, 4, 4]] * 3, 5.5, AutomaticRebuild.ONE_DISK),
        ([[4]] * 4, 4.5, AutomaticRebuild.NEVER),
        ([[4, 4]] * 4, 6, AutomaticRebuild.ONE_DISK),  # A whole node would not fit.
        ([[4] * 4] * 12, 30, AutomaticRebuild.CEPH_DEFAULT),
    ],
)
def test_ceph_rebuilds_what_fits(hosts: list[list[float]], claimed: float, rebuild: AutomaticRebuild) -> None:
    assert automatic_rebuild(disks(hosts), int(claimed * TB)) is rebuild


@given(LAYOUTS, st.floats(0.01, 1))
def test_nothing_that_ceph_may_rebuild_overfills_the_rest(hosts: list[list[float]], fraction: float) -> None:
    all_disks = disks(hosts)
    claimed = int(fraction * usable_bytes(all_disks))
    limits = {AutomaticRebuild.NEVER: 0, AutomaticRebuild.ONE_DISK: 1}
    lost = limits.get(automatic_rebuild(all_disks, claimed), len(all_disks) // 4 + 1)
    for rest in combinations(all_disks, len(all_disks) - lost):
        if len({host for host, _size in rest}) >= 3:
            assert claimed <= 0.851 * replicated_bytes(rest)


@given(LAYOUTS)
def test_weights_make_three_copies_with_at_most_one_in_each_host(hosts: list[list[float]]) -> None:
    all_disks = disks(hosts)
    assert sum(balanced_weights(all_disks)) == pytest.approx(3 * replicated_bytes(all_disks))


@pytest.mark.parametrize(("hosts", "groups"), [([[4]] * 3, 32), ([[4, 4]] * 3, 64), ([[4, 8]] * 3, 128), ([], 32)])
def test_smallest_disk_gets_enough_placement_groups(hosts: list[list[float]], groups: int) -> None:
    assert placement_group_count(disks(hosts)) == groups


@pytest.mark.parametrize(
    ("memory", "count", "target", "fits"),
    [(7800, 1, 3840, True), (7800, 2, 1920, True), (7800, 3, 1920, False), (64000, 4, 4096, True), (0, 9, 4096, True)],
)
def test_memory_target_follows_from_memory_and_disks(memory: int, count: int, target: int, fits: bool) -> None:
    assert memory_target(memory * MIB, count) == target * MIB
    assert lacks_memory(memory * MIB, count) is not fits


def test_shortage_names_the_figures() -> None:
    text = memory_shortage_text("nas1", 7800 * MIB, 3).replace("\xa0", " ")
    assert text == "nas1 has 7.6 GiB of memory, but needs 9.8 GiB for 3 disks in Ceph."
