"""Example plans for Ceph's pools, images, OSDs and flags."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey, SurveyedDevice
from nasclustergui.subsystems.ceph.flags import plans as flags
from nasclustergui.subsystems.ceph.images import mapping_plans, snapshot_plans
from nasclustergui.subsystems.ceph.images import plans as images
from nasclustergui.subsystems.ceph.model import Osd
from nasclustergui.subsystems.ceph.osds import disk_plans
from nasclustergui.subsystems.ceph.osds import plans as osds
from nasclustergui.subsystems.ceph.osds.memory import plan_memory_targets
from nasclustergui.subsystems.ceph.pools import plans as pools
from nasclustergui.subsystems.ceph.pools.model import ErasureCoding, PoolChanges, PoolSpec
from tests.recorded.ceph_states import GIB, degraded, healthy

CLUSTER = "office"
BLANK_DISK = SurveyedDevice("/dev/sdd", 4000 * GIB, serial="ZC1", findings=(DiskFinding(DiskFindingKind.ZEROS),))
SURVEY = DiskSurvey("node1", devices=(BLANK_DISK,), supports_thin=True)


def examples() -> Iterator[Plan]:
    state = healthy()
    yield pools.plan_create_pool(state, PoolSpec("new"), CLUSTER)
    yield pools.plan_create_pool(state, PoolSpec("new", erasure_coding=ErasureCoding(2, 1), pg_count=32), CLUSTER)
    yield pools.plan_change_pool(state, "vms", PoolChanges(size=2, quota_bytes=GIB), CLUSTER)
    yield pools.plan_delete_pool(state, "backups", CLUSTER)
    failover_pool = replace(state.pools[0], name=FAILOVER_POOL)
    yield pools.plan_delete_pool(replace(state, pools=(failover_pool,)), FAILOVER_POOL, CLUSTER)
    yield images.plan_create_image(state, "vms/new", GIB, CLUSTER)
    yield images.plan_resize_image(state, "vms/web", 50 * GIB, CLUSTER)
    for plan_image in (images.plan_trash_image, images.plan_delete_image, snapshot_plans.plan_flatten):
        yield plan_image(state, "vms/web", CLUSTER)
    yield images.plan_restore_image(state, "vms/old", CLUSTER)
    yield images.plan_delete_trashed_image(state, "vms/old", CLUSTER)
    yield snapshot_plans.plan_create_snapshot(state, "vms/web@today", CLUSTER)
    yield snapshot_plans.plan_roll_back(state, "vms/base@release", CLUSTER)
    yield snapshot_plans.plan_clone(state, "vms/base@release", "vms/new", CLUSTER)
    yield snapshot_plans.plan_delete_snapshot(replace(state, images=state.images[:1]), "vms/base@release", CLUSTER)
    yield mapping_plans.plan_map_image(state, "vms/web", "node1", CLUSTER, at_boot=True)
    yield mapping_plans.plan_unmap_image(state, "vms/database", "node2", CLUSTER)
    for plan_osd in (osds.plan_mark_out, osds.plan_restart_osd, osds.plan_scrub, disk_plans.plan_remove_osd):
        yield plan_osd(state, "0", CLUSTER)
    yield osds.plan_mark_in(replace(state, osds=(Osd(0, is_in=False),)), "0", CLUSTER)
    yield osds.plan_reweight(state, "osd.0", 0.8, CLUSTER)
    yield disk_plans.plan_add_osds(state, (SURVEY,), {"node1": ["sdd"]}, CLUSTER)
    yield plan_memory_targets([replace(SURVEY, memory=8 << 30, running_osds=2)], {"node1": 4 << 30}, CLUSTER)
    yield flags.plan_change_flags(state, {"noout": True}, CLUSTER)
    yield flags.plan_mute_check(degraded(), "OSD_DOWN", CLUSTER, seconds=3600)
    muted = replace(degraded().checks[0], muted=True)
    yield flags.plan_unmute_check(replace(state, checks=(muted,)), "OSD_DOWN", CLUSTER)
