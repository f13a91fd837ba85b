"""Offices of both kinds whose node3 has a disk to replace."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.cluster.storage.replace_disk.facts import BrickFacts, DiskReplacementFacts, OsdFacts
from nasclustergui.cluster.storage.replace_disk.inventory import bricks_on, data_disks_of
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.machines.block_devices.data_disks import (
    DataDiskUse,
    DiskCondition,
    DiskIdentity,
    DiskReplacementRecord,
    NodeDataDisks,
)
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey, SurveyedDevice
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.details.smart import SmartData
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, HealthStatus
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis, diagnose_brick
from nasclustergui.subsystems.gluster.model import DiskFault
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from tests.recorded import ceph_states, pools
from tests.recorded.states import having
from tests.support import cluster_scenes, disk_states

TB = 10**12
OLD = DiskIdentity("WX12", "WDC WD40EFRX", 4 * TB, "/dev/sdb")
GONE = replace(OLD, path="")
NEW = SurveyedDevice(
    "/dev/sdd", 4 * TB, serial="ZC19", model="ST4000VN", findings=(DiskFinding(DiskFindingKind.ZEROS),)
)
SUCCESSOR = DiskIdentity(NEW.serial, NEW.model, NEW.size, NEW.path)
RECORD = DiskReplacementRecord(
    OLD.serial, OLD.model, OLD.size, "uuid-2", has_fault=True, new_serial=NEW.serial, new_path=NEW.path
)
MOUNT_POINT = "/bricks/d1"
DEGRADED = "active+undersized+degraded"


def office_ceph(disks_per_node: int = 1) -> CephState:
    """node3 has osd.2, and with two disks also osd.5."""
    state = ceph_states.healthy()
    osds = (replace(osd, uuid=f"uuid-{osd.id}", disk_size=4 * TB) for osd in state.osds[: 3 * disks_per_node])
    placement = (ceph_states.groups(1, (first, first + 1, first + 2)) for first in range(0, 3 * disks_per_node, 3))
    pool = replace(state.pools[0], name=FAILOVER_POOL)
    return replace(state, osds=tuple(osds), pools=(pool,), placement_groups=tuple(placement), images=(), trash=())


def without_osd_2(state: CephState, **changes: Any) -> CephState:
    osds = tuple(replace(osd, is_up=False, **changes) if osd.id == 2 else osd for osd in state.osds)
    codes = ("OSD_DOWN", "OSD_HOST_DOWN", "PG_DEGRADED") if osds[2].is_in else ("PG_DEGRADED",)
    checks = tuple(HealthCheck(code, HealthStatus.WARNING, "1 osds down, 32 pgs degraded") for code in codes)
    placement = (ceph_states.groups(1, (0, 1), DEGRADED), *state.placement_groups[1:])
    return replace(state, osds=osds, checks=checks, placement_groups=placement)


def refilling(state: CephState) -> CephState:
    degraded = without_osd_2(state, is_in=False)
    osds = tuple(replace(osd, uuid="uuid-new", devices=(NEW.path,)) if osd.id == 2 else osd for osd in state.osds)
    return replace(degraded, osds=osds, placement_groups=(ceph_states.groups(1, (0, 1), f"{DEGRADED}+backfilling"),))


def _with_disks(state: ClusterState, use: DataDiskUse) -> ClusterState:
    found = NodeDataDisks((use,), serials=("SYS1", *filter(None, [use.identity.path and use.identity.serial])))
    return replace(state, discovery=replace(state.discovery, data_disks={"node3": found}))


def with_osd(ceph: CephState, condition: DiskCondition = DiskCondition.WORKING, **changes: Any) -> ClusterState:
    state = cluster_scenes.healthy()
    state = replace(state, profile=replace(state.profile, ceph=ceph_states.CEPH_PROFILE))
    use = DataDiskUse("osd.2", condition, GONE if condition is DiskCondition.MISSING else OLD, "uuid-2")
    return _with_disks(having(state, ceph=ceph), replace(use, **changes))


def dead_osd(disks_per_node: int = 1, **changes: Any) -> ClusterState:
    return with_osd(without_osd_2(office_ceph(disks_per_node), **changes), DiskCondition.MISSING)


def refilling_osd() -> ClusterState:
    return with_osd(refilling(office_ceph()), identity=SUCCESSOR, content="uuid-new", replacement=RECORD)


def with_brick(condition: DiskCondition = DiskCondition.WORKING, **changes: Any) -> ClusterState:
    volume = disk_states.DATA
    if condition.is_dead:
        fault = DiskFault(BrickFault.DISK_ERRORS, "The disk /dev/sdb in node3 returns errors: Input/output error.")
        volume = pools.with_bricks(volume, None, None, {"online": False, "disk_fault": fault})
    identity = GONE if condition is DiskCondition.MISSING else OLD
    use = DataDiskUse(MOUNT_POINT, condition, identity, "UUID=old", bricks=(disk_states.BRICK.path,))
    return _with_disks(having(cluster_scenes.healthy(), gluster=pools.state(volume)), replace(use, **changes))


def with_failing_smart(state: ClusterState) -> ClusterState:
    smart = SmartData(OLD.path, model=OLD.model, serial=OLD.serial, passed=False)
    return replace(state, machine_details={"node3": MachineDetails(smart=(smart,))})


def facts_of(state: ClusterState, *devices: SurveyedDevice, volume_bytes: int = 3 * TB) -> DiskReplacementFacts:
    """Return what would be read for the first disk of node3."""
    disk = data_disks_of(state, "node3")[0]
    tools = frozenset({"mkfs.xfs", "chattr"})
    survey = DiskSurvey("node3", devices, frozenset({MOUNT_POINT}), {MOUNT_POINT: "UUID=old"}, tools)
    if disk.osd_id is not None:
        ceph = state.state_of(CEPH)
        pool = PoolFacts(tuple(OsdDisk(osd.host, 4 * TB) for osd in ceph.osds), image_sizes={"files": volume_bytes})
        return DiskReplacementFacts(disk, survey, osd=OsdFacts(ceph, pool))
    gluster = state.state_of(GLUSTER)
    ((volume, brick),) = bricks_on(disk.usage, "node3", gluster)
    diagnosis = diagnose_brick(gluster, volume, brick, disk_states.BROKEN if brick.disk_fault else disk_states.HEALTHY)
    findings = VolumeDiagnosis(gluster, volume, (diagnosis,), only_good_copy_by_brick={})
    return DiskReplacementFacts(disk, survey, bricks=(BrickFacts(findings, diagnosis),))


def troubles() -> Iterator[tuple[str, ClusterState]]:
    yield "the disk of an OSD has vanished", dead_osd()
    yield "the disk of an OSD is failing", with_failing_smart(with_osd(office_ceph()))
    yield "the disk of a brick has vanished", with_brick(DiskCondition.MISSING)
