"""Adding and removing an OSD keeps Ceph within the node's memory, and the failover volumes within the disks."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.subsystems.ceph.model import CephState, Osd, Pool, RbdImage
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_add_osds, plan_remove_osd
from nasclustergui.subsystems.ceph.osds.memory import plan_memory_targets
from tests.plans.ceph_operations import BLANK_DISK, SURVEY

GIB = 1 << 30
SMALL_NODE = replace(SURVEY, memory=7800 << 20, running_osds=1)


def office(disks_per_node: int, volume_size: int) -> CephState:
    nodes = ["node1", "node2", "node3"] * disks_per_node
    return CephState(
        osds=tuple(Osd(n, node, node, crush_weight=1, size=1000 * GIB, used=0) for n, node in enumerate(nodes)),
        pools=(Pool(1, FAILOVER_POOL),),
        images=(RbdImage(FAILOVER_POOL, "fast", size=volume_size * GIB),),
        images_loaded=True,
    )


def add_disk(state: CephState, survey=SURVEY) -> list[tuple[str, ...]]:
    return [step.command.argv for step in plan_add_osds(state, (survey,), {"node1": ["sdd"]}, "office").steps]


def test_memory_is_divided_before_the_osd_starts() -> None:
    memory, _create = add_disk(office(1, 1), SMALL_NODE)
    assert memory[-2:] == ("set", str(1920 << 20))


def test_disk_beyond_the_memory_is_refused_unless_it_replaces_one() -> None:
    state = office(3, 1)
    full_node = replace(SMALL_NODE, running_osds=2)
    with pytest.raises(InvalidInput, match=r"node1 has 7\.6.GiB of memory, but needs 9\.8.GiB for 3 disks"):
        add_disk(state, full_node)
    assert add_disk(replace(state, osds=(replace(state.osds[0], is_up=False), *state.osds[1:])), full_node)
    assert len(add_disk(state, replace(full_node, has_own_memory_target=True))) == 1


def test_upgrade_follows_the_memory_in_both_directions() -> None:
    for survey, present, target in ((SMALL_NODE, 4096, 3840), (replace(SMALL_NODE, memory=32 * GIB), 1920, 4096)):
        (step,) = plan_memory_targets([survey], {"node1": present << 20}, "office").steps
        assert step.command.argv[-1] == str(target << 20)
        with pytest.raises(AlreadyInEffect):
            plan_memory_targets([survey], {"node1": target << 20}, "office")


def test_small_disk_is_not_given_the_copies_of_a_large_one() -> None:
    survey = replace(SURVEY, devices=(replace(BLANK_DISK, size=300 * GIB),))
    assert add_disk(office(1, 850), survey)[0] == ("ceph", "config", "set", "mon", "mon_osd_min_in_ratio", "2")


def test_removal_keeps_room_for_what_the_volumes_may_still_write() -> None:
    with pytest.raises(InvalidInput, match="could fill the remaining"):
        plan_remove_osd(office(2, 1700), "0", "office")
    assert plan_remove_osd(office(3, 1300), "0", "office").steps[0].command.argv[-2:] == ("mon_osd_min_in_ratio", "2")
