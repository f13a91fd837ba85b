"""A volume with a failed disk, for the disk replacement tests."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickDiagnosis,
    BrickStorageState,
    DirectoryState,
    MountEntry,
)
from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_brick
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from tests.recorded.pools import GIB, state, volume, with_bricks

OPTIONS = "gluster --mode=script --timeout=60 --xml "
ID = "439a56e0-fdf9-40df-b377-1b82db75676a"
OTHER_ID = "439a56e0-fdf9-40df-b377-1b82db75676b"
DATA = replace(volume(), uuid=ID)
DOWN = with_bricks(DATA, None, None, {"online": False})
BRICK = DATA.bricks[2]
DISK = MountEntry("/dev/sdd", "/bricks/d1", "xfs", frozenset({"rw"}))
ROOT = MountEntry("/dev/sda1", "/", "ext4", frozenset({"rw"}))
HEALTHY = BrickStorageState(
    "node3", BRICK.path, DirectoryState.PRESENT, mount=DISK, volume_id=ID, entry_count=7, size=100 * GIB, free=GIB * 50
)
EMPTY = replace(HEALTHY, volume_id="", entry_count=0)
GONE = replace(EMPTY, directory_state=DirectoryState.ABSENT)
BROKEN = replace(EMPTY, directory_state=DirectoryState.UNREADABLE, error="Input/output error")
LINE = "present\t-\t439a56e0fdf940dfb3771b82db75676a\t255\t4096\t137216\t128008\t307200\t305635"


def diagnosis_of(
    storage: BrickStorageState = GONE, found: Volume = DOWN, pool: GlusterState | None = None
) -> BrickDiagnosis:
    brick = next(b for b in found.bricks if b.path == storage.path and b.node == storage.node)
    return diagnose_brick(pool or state(found), found, brick, storage)
