"""Reading, judging and growing thin pools, converting bricks, and mounting them by name."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Risk
from nasclustergui.subsystems.gluster.boot.model import find_obstacles
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, with_mount_corrections
from nasclustergui.subsystems.gluster.thin_pools.conversion import brick_to_convert
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool, ThinPoolSpace, ThinStorage
from nasclustergui.subsystems.gluster.thin_pools.plans import plan_grow_pool
from nasclustergui.subsystems.gluster.thin_pools.read import parse_thin_pools, possibly_thin_bricks
from tests.recorded.pools import GIB, state, volume, with_bricks
from tests.support.thin_pools import (
    BRICK,
    MOUNT_BY_UUID,
    PLAIN,
    SHARED_UUID,
    SPACE,
    SURVEY,
    THIN_POOL,
    conversion,
    thin_volume,
)


def parse(status: str) -> ThinPool:
    tags = {
        "pool": [f"my--vg-po--ol-tpool 0 409600 thin-pool {status}", "other-pool-tpool 0 8 thin-pool Fail"],
        "on-my--vg-po--ol-tpool": ["/dev/mapper/my--vg-brick"],
        "mount": ["/dev/vda / ext4", "/dev/mapper/my--vg-brick /bricks/d1 xfs"],
    }
    (pool,) = parse_thin_pools("node1", [BRICK], tags)
    return pool


@pytest.mark.parametrize(
    ("status", "severities"),
    [
        ("1 117/1024 2720/3200 - rw discard_passdown queue_if_no_space - 256", []),
        ("1 117/1024 2880/3200 - rw discard_passdown queue_if_no_space - 256", [Severity.WARN]),
        ("1 820/1024 1031/3200 - rw discard_passdown queue_if_no_space - 256", [Severity.WARN]),
        ("1 130/1024 3200/3200 - out_of_data_space discard_passdown queue_if_no_space - 256", [Severity.CRITICAL]),
        ("1 130/1024 1031/3200 - ro discard_passdown queue_if_no_space needs_check 256", [Severity.CRITICAL]),
        ("Fail", [Severity.CRITICAL]),
    ],
)
def test_status_of_a_pool(status: str, severities: list[Severity]) -> None:
    pool = parse(status)
    assert (pool.label, pool.size, pool.bricks) == ("node1:my-vg/po-ol", 200 << 20, (BRICK.name,))
    problems = find_problems(state(replace(PLAIN, thin_storage=ThinStorage((pool,)))))
    assert [problem.severity for problem in problems] == severities


@pytest.mark.parametrize(
    ("stored", "is_orphaned"),
    [
        ({"stored": ["path=/bricks/d1/data"]}, True),
        ({"stored": [f"device_path=/dev/vg/{'a' * 32}_0"]}, False),
        ({"stored": [f"path=/run/gluster/snaps/{'a' * 32}/brick1/data"]}, False),
        ({"stored": ["path=/bricks/d1/data"], "stored-incomplete": ["yes"]}, False),
        ({}, False),
    ],
)
def test_snapshot_is_orphaned_only_if_glusterd_has_forgotten_it(stored: dict, is_orphaned: bool) -> None:
    snapshot = f"/dev/mapper/vg-{'a' * 32}_0"
    tags = {
        "pool": ["vg-pool-tpool 0 409600 thin-pool 1 1/1024 1/3200 - rw"],
        "on-vg-pool-tpool": ["/dev/mapper/vg-brick", "/dev/mapper/vg-home", snapshot],
        "mount": ["/dev/mapper/vg-brick /bricks/d1 xfs"],
    }
    (pool,) = parse_thin_pools("node1", [BRICK], tags | stored)
    assert pool.orphaned_snapshots == ((snapshot,) if is_orphaned else ())
    assert bool(find_problems(state(replace(PLAIN, thin_storage=ThinStorage((pool,)))))) is is_orphaned


def test_pool_below_an_automount_is_queried() -> None:
    assert possibly_thin_bricks([with_bricks(PLAIN, {"device": "systemd-1"})])


def test_unknown_status_is_an_error() -> None:
    with pytest.raises(UnexpectedOutput):
        parse("1 0/0")


def test_plain_disks_are_not_queried() -> None:
    assert not possibly_thin_bricks([with_bricks(PLAIN, {"device": "/dev/sdb"}, {"online": False})])


def new_sizes(space: ThinPoolSpace = SPACE, **options: Any) -> dict[str, int]:
    commands = (step.command.argv for step in plan_grow_pool(space, SURVEY, "lab", **options).steps)
    return {argv[2]: int(argv[3].removesuffix("b")) for argv in commands if argv[1] == "lvextend"}


def test_growth_leaves_room_to_double_the_metadata() -> None:
    metadata, data = new_sizes().values()
    assert data - SPACE.data_size + 2 * (metadata - SPACE.metadata_size) + 2 * metadata == SPACE.group_free
    grown = replace(SPACE, data_size=data, metadata_size=metadata, group_free=2 * metadata)
    with pytest.raises(InvalidInput, match="has only"):
        new_sizes(grown)
    assert new_sizes(replace(grown, pool=replace(THIN_POOL, metadata_percent=85))) == {
        "--poolmetadatasize": 2 * metadata
    }


def test_growth_to_a_size() -> None:
    assert new_sizes(size=200 * GIB, disk="sdc") == {"--poolmetadatasize": GIB // 2, "--size": 200 * GIB}
    with pytest.raises(InvalidInput, match="has only"):
        new_sizes(size=200 * GIB)
    with pytest.raises(InvalidInput, match="not blank"):
        new_sizes(disk="sdb")
    with pytest.raises(AlreadyInEffect):
        new_sizes(size=100 * GIB)


def test_conversion_verifies_the_brick_before_and_after_the_wipe() -> None:
    steps = conversion().steps
    assert [step.title.split()[0] for step in steps[:5]] == ["Install", "Verify", "Stop", "Wipe", "Format"]
    assert steps[3].risk is Risk.DESTRUCTIVE
    assert steps[-1].title == steps[1].title
    assert brick_to_convert(thin_volume()) == PLAIN.bricks[1]


@pytest.mark.parametrize(
    ("volumes", "contents", "reason"),
    [
        *(([volume(kind)], {}, "no redundancy") for kind in VolumeType if kind is not VolumeType.REPLICATE),
        ([volume(nodes=(1, 2))], {}, "no redundancy"),
        ([with_bricks(PLAIN, {}, {"online": None})], {}, "offline"),
        ([with_bricks(PLAIN, {"free": 25 * GIB})], {}, "too much"),
        ([PLAIN, volume(name="other")], {}, "also holds /bricks/d1/other"),
        ([PLAIN], {"other_file": "/bricks/d1/notes"}, "also holds /bricks/d1/notes"),
        ([PLAIN], {"device": "/dev/sdb1"}, "whole disk"),
        ([thin_volume()], {}, "already"),
    ],
)
def test_unsafe_conversion_is_refused(volumes: list[Volume], contents: dict[str, str], reason: str) -> None:
    with pytest.raises(InvalidInput, match=reason):
        conversion(*volumes, **contents)


def test_mount_by_uuid_is_corrected_before_the_first_snapshot() -> None:
    assert not list(find_obstacles(MOUNT_BY_UUID))
    assert list(find_obstacles(MOUNT_BY_UUID, expects_snapshots=True)) == [SHARED_UUID]
    plan = with_mount_corrections(conversion(), SharedUuidMounts(("data",), {"node1": [SHARED_UUID]}))
    assert plan.steps[0].title == "Write to /etc/fstab: /dev/mapper/bricks-d1 /bricks/d1 xfs noatime 0 0"
    by_unit = replace(SHARED_UUID, mount=replace(MOUNT_BY_UUID, fstab_entry=None, unit_entry=MOUNT_BY_UUID.fstab_entry))
    with pytest.raises(InvalidInput, match="manually"):
        with_mount_corrections(plan, SharedUuidMounts(("data",), {"node1": [by_unit]}))


def test_disk_with_another_sector_size_is_refused() -> None:
    space = replace(SPACE, sector_sizes={"/dev/sdc": 4096}, group_sector_size=512)
    with pytest.raises(InvalidInput, match="sectors of 4096 bytes"):
        plan_grow_pool(space, SURVEY, "lab", disk="sdc")
    assert plan_grow_pool(replace(space, group_sector_size=4096), SURVEY, "lab", disk="sdc").steps
