"""No failover volume gets its size without the settings that keep the disks from filling up."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Resolution
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.failover.move_plans import plan_grow_failover_volume
from nasclustergui.subsystems.share.failover.plans import plan_create_failover_volume
from nasclustergui.subsystems.share.holders.checks import CopiesAreSpread
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.holders.pool_settings import plan_pool_settings
from nasclustergui.subsystems.share.model.failover import FailoverVolumeSpec
from tests.support.failover_states import GIB, SIZE, facts
from tests.support.shares import NODES

DISKS = tuple(OsdDisk(node, 1000 * GIB, weight=1000 * GIB, groups=16) for node in NODES * 2)
POOL = PoolFacts(DISKS, has_pool=True, image_sizes={"fast": SIZE}, groups=32)
WAIT = "ceph config set mon mon_osd_min_in_ratio 2"
SETTINGS = {"mon/mon_osd_min_in_ratio": "2.000000", "mgr/mgr/balancer/upmap_max_deviation": "1"}


def commands(plan: Plan) -> list[str]:
    return [str(step.command) for step in plan.steps if step.command.argv[0] == "ceph"]


def test_growth_beyond_one_disk_brings_the_settings_first() -> None:
    plan = plan_grow_failover_volume(replace(facts(), pool=POOL), "fast", 1700 * GIB)
    assert commands(plan) == [
        WAIT,
        "ceph config set mgr mgr/balancer/upmap_max_deviation 1 --force",
        "ceph osd pool set failover-volumes pg_num 64",
        "ceph pg stat",
    ]
    assert "grow" in plan.steps[-1].command.argv
    assert not commands(plan_grow_failover_volume(replace(facts(), pool=POOL), "fast", 850 * GIB))


def test_further_volume_counts_with_the_first() -> None:
    plan = plan_create_failover_volume(replace(facts(), pool=POOL), FailoverVolumeSpec("second", 800 * GIB))
    assert WAIT in commands(plan)


def test_growth_waits_for_a_failed_disk() -> None:
    pool = replace(POOL, disks=(replace(DISKS[0], is_up=False), *DISKS[1:]))
    with pytest.raises(InvalidInput, match="A disk of node1 is not working"):
        plan_grow_failover_volume(replace(facts(), pool=pool), "fast", 1700 * GIB)


def test_upgrade_sets_what_is_missing_and_lifts_only_its_own_limit() -> None:
    large = replace(POOL.with_volume("fast", 1700 * GIB), groups=64)
    assert WAIT in commands(plan_pool_settings(large, "node1", "office"))
    lifted = plan_pool_settings(replace(POOL, options=SETTINGS), "node1", "office")
    assert commands(lifted) == ["ceph config rm mon mon_osd_min_in_ratio"]
    for pool in (
        replace(large, options=SETTINGS),
        replace(POOL, options=SETTINGS, has_osds_out=True),
        replace(POOL, options={"mon/mon_osd_min_in_ratio": "0.900000"}),
    ):
        with pytest.raises(AlreadyInEffect):
            plan_pool_settings(pool, "node1", "office")


def test_host_that_is_too_large_is_weighed_down() -> None:
    pool = POOL.with_volume("fast", 1700 * GIB).with_disks([OsdDisk("node1", 1000 * GIB)])
    steps = plan_pool_settings(pool, "node1", "office").steps
    assert ("set", str(2000 * GIB)) in [step.command.argv[-2:] for step in steps]


def test_wait_ends_only_when_no_disk_would_be_overfilled() -> None:
    check = CopiesAreSpread(1700 * GIB)
    uneven = (replace(DISKS[0], groups=18), *DISKS[1:])
    assert check.find_obstacle(POOL) is None
    assert "96" in check.find_obstacle(replace(POOL, disks=uneven)).text
    assert check.find_obstacle(replace(POOL, unsettled_groups=1)).resolution is Resolution.AUTOMATIC
    failed = (replace(DISKS[0], is_up=False), *DISKS[1:])
    assert check.find_obstacle(replace(POOL, disks=failed)).resolution is Resolution.UNCERTAIN
