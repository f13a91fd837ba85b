"""The snapshot that another subsystem takes before a risky change."""

import time
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import plan_time
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.snapshots.model import BrickSnapshotSupport, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.plans.create import next_auto_deleted, plan_create
from nasclustergui.subsystems.gluster.snapshots.validation import check_brick_storage


@dataclass(frozen=True)
class SnapshotTarget:
    """See `VolumeSnapshots`."""

    volume: Volume
    inventory: SnapshotInventory
    storages: tuple[BrickSnapshotSupport, ...]
    state: GlusterState
    cluster: str

    def precaution_plan(self, label: str) -> Plan:
        check_brick_storage(self.volume.name, self.storages)
        if oldest := next_auto_deleted(self.volume.name, self.inventory):
            text = _("Auto-delete permanently removes snapshot {snapshot}").format(snapshot=oldest.name)
            raise InvalidInput(f"{text}.")
        moment = time.strftime("%Y%m%d-%H%M%S", time.gmtime(plan_time()))
        name = f"{label}-{self.volume.name}_{moment}"
        return plan_create((self.volume,), name, self.inventory, self.state, self.cluster)
