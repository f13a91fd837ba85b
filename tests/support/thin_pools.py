"""A volume on thin pools, and one that can be converted."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, MountEntry, MountFacts, ObstacleCause
from nasclustergui.subsystems.gluster.guard.model import BrickSuspicion, SuspicionReason
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from nasclustergui.subsystems.gluster.thin_pools.conversion import plan_convert_brick
from nasclustergui.subsystems.gluster.thin_pools.model import (
    BrickDiskContents,
    ThinPool,
    ThinPoolMode,
    ThinPoolSpace,
    ThinStorage,
)
from tests.recorded.pools import GIB, state, volume, with_bricks
from tests.support.disk_surveys import disk_output, survey_of

PLAIN = volume()
DISTRIBUTED = replace(PLAIN, type=VolumeType.DISTRIBUTE, replica=1)
BRICK = PLAIN.bricks[0]
THIN_POOL = ThinPool(
    "node1", "bricks/pool", ThinPoolMode.WRITABLE, 100 * GIB, data_percent=50, metadata_percent=12, bricks=(BRICK.name,)
)
SPACE = ThinPoolSpace(THIN_POOL, data_size=100 * GIB, metadata_size=GIB // 4, group_free=5 * GIB, extent_size=4 << 20)
SURVEY = survey_of(
    disk_output("sdb", "mounted /bricks/d1", "signature xfs 12ab", "fstab /bricks/d1", size=100 * GIB),
    disk_output("sdc", size=100 * GIB),
    "@mount /bricks/d1\n@fstab /bricks/d1 UUID=12ab\n@thin",
)
MOUNT_BY_UUID = MountFacts(
    path=BRICK.path,
    target="/bricks/d1",
    current_mount=MountEntry("/dev/dm-4", "xfs", ()),
    fstab_entry=MountEntry("UUID=12ab", "xfs", ("noatime",)),
    logical_volume="/dev/mapper/bricks-d1",
)
SHARED_UUID = BootObstacle(ObstacleCause.SHARED_UUID, MOUNT_BY_UUID)


def thin_volume(**pool_changes: Any) -> Volume:
    return replace(PLAIN, thin_storage=ThinStorage((replace(THIN_POOL, **pool_changes),)))


def suspect_volume(
    *positions: int, of: Volume = PLAIN, reason: SuspicionReason = SuspicionReason.UNCLEAN_BOOT
) -> Volume:
    mark = {"suspicion": BrickSuspicion(reason, since=1_700_000_000)}
    return with_bricks(of, *(mark if position in positions else {} for position in range(len(of.bricks))))


def conversion(converted: Volume = PLAIN, *others: Volume, **changes: str) -> Plan:
    contents = replace(BrickDiskContents(BRICK.name, "/bricks/d1", "/dev/sdb"), **changes)
    return plan_convert_brick(converted, contents, SURVEY, state(converted, *others), "lab")
