"""Plans that change snapshots. They raise InvalidInput for anything that gluster would reject or mishandle.

The check `snapshot_running` requires all bricks of the snapshot to be running, and `snapshot_room` requires the volume
to be below its snapshot limit.
"""

from nasclustergui.subsystems.gluster.snapshots.plans.config import SnapshotConfigSpec, plan_config
from nasclustergui.subsystems.gluster.snapshots.plans.create import plan_create
from nasclustergui.subsystems.gluster.snapshots.plans.lifecycle import (
    plan_activate,
    plan_clone,
    plan_deactivate,
    plan_delete,
    plan_delete_all,
)
from nasclustergui.subsystems.gluster.snapshots.plans.restore import plan_restore

__all__ = [
    "SnapshotConfigSpec",
    "plan_activate",
    "plan_clone",
    "plan_config",
    "plan_create",
    "plan_deactivate",
    "plan_delete",
    "plan_delete_all",
    "plan_restore",
]
