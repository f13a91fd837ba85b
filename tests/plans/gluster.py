"""An example of every GlusterFS plan."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.probes.model import RoundTripSteps
from nasclustergui.cluster.probes.plans import plan_disable_round_trips, plan_enable_round_trips
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.subsystems.gluster.attributes.plans import (
    plan_repair_attributes,
)
from nasclustergui.subsystems.gluster.bitrot import plans as bitrot
from nasclustergui.subsystems.gluster.bitrot.heal import plan_heal_corrupted
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity, CorruptedFile, FileCopy
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, MountEntry, MountFacts, ObstacleCause
from nasclustergui.subsystems.gluster.boot.plans import plan_mount_at_boot
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPath, BrickPathState
from nasclustergui.subsystems.gluster.brick_paths.plans import with_rename_steps
from nasclustergui.subsystems.gluster.bricks import plans as removals
from nasclustergui.subsystems.gluster.bricks import replica_plans as copies
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec
from nasclustergui.subsystems.gluster.disk_replacement import plans as disks
from nasclustergui.subsystems.gluster.disk_replacement import remedy
from nasclustergui.subsystems.gluster.geo_replication import plans as geo
from nasclustergui.subsystems.gluster.geo_replication.model import (
    GeoPrerequisites,
    GeoSession,
    GeoWorker,
    SecondaryVolume,
    WorkerStatus,
)
from nasclustergui.subsystems.gluster.guard import plans as guard
from nasclustergui.subsystems.gluster.guard.model import NodeGuard
from nasclustergui.subsystems.gluster.heal import plans as heal
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.model import TaskKind, TaskState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.options import plans as options
from nasclustergui.subsystems.gluster.options.model import OptionSet, VolumeOption
from nasclustergui.subsystems.gluster.peers import plans as peers
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, VolumeDifference
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight
from nasclustergui.subsystems.gluster.performance import plans as performance
from nasclustergui.subsystems.gluster.quorum import plans as quorum
from nasclustergui.subsystems.gluster.quota import plans as quota
from nasclustergui.subsystems.gluster.quota.model import VolumeQuota
from nasclustergui.subsystems.gluster.quota.safeguards import (
    plan_unblock_heals,
)
from nasclustergui.subsystems.gluster.rebalance import plans as rebalance
from nasclustergui.subsystems.gluster.round_trips import directory_steps
from nasclustergui.subsystems.gluster.snapshots import plans as snapshots
from nasclustergui.subsystems.gluster.snapshots import schedule_plans
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, with_mount_corrections
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotConfig, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.schedule import NodeSchedule, ScheduleStatus
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.plans import plan_resolve
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy, decide
from nasclustergui.subsystems.gluster.thin_pools.plans import plan_grow_pool
from nasclustergui.subsystems.gluster.volumes import plans as volumes
from tests.recorded.pools import peer, spec_brick, state, task, volume, with_bricks
from tests.support import disk_states, thin_pools

CLUSTER = "lab"
GFID = "0b6c7a52-93f1-4f0e-8a55-3d1c2e4f5a6b"
DATA = with_bricks(volume(), *[{"heal_pending": 0}] * 3)
POOL = state(DATA)
SPREAD = volume(VolumeType.DISTRIBUTE, (1, 2, 3, 4))
NEW_BRICKS = tuple(spec_brick(n) for n in (1, 2, 3))


def examples() -> Iterator[Plan]:
    yield from _volumes()
    yield from _bricks()
    yield from _rebalances()
    yield from _disks()
    yield from _settings()
    yield from _quotas()
    yield from _repairs()
    yield from _snapshots()
    yield from _thin_pools()
    yield from _geo_replication()
    yield from _peers()


def _volumes() -> Iterator[Plan]:
    create = volumes.plan_create_volume(VolumeSpec("new", VolumeType.REPLICATE, NEW_BRICKS, 3), POOL, CLUSTER)
    yield create
    yield with_rename_steps(create, [BrickPath("node1", "/bricks/d1/new", BrickPathState.FILES)])
    yield volumes.plan_start(replace(DATA, status=VolumeStatus.STOPPED), POOL, CLUSTER)
    hung = with_bricks(DATA, {"online": False, "hung": True})
    yield volumes.plan_start(hung, POOL, CLUSTER, force=True)
    yield volumes.plan_stop(DATA, POOL, CLUSTER)
    yield volumes.plan_delete(DATA, POOL, CLUSTER)
    yield plan_enable_round_trips(RoundTripSteps(Profile(CLUSTER, ()), directory_steps([DATA], enable=True)))
    yield plan_disable_round_trips(RoundTripSteps(Profile(CLUSTER, ()), directory_steps([DATA], enable=False)))


def _bricks() -> Iterator[Plan]:
    yield volumes.plan_add_brick(DATA, NEW_BRICKS, POOL, CLUSTER, rebalance=False)
    yield copies.plan_increase_replicas(DATA, ReplicaSpec(4), [spec_brick(4)], POOL, CLUSTER)
    yield copies.plan_reduce_replicas(DATA, [DATA.bricks[2].name], POOL, CLUSTER)
    last = (SPREAD.bricks[3].name,)
    for make in (removals.plan_remove_sets, removals.plan_removal_start, removals.plan_force_removal):
        yield make(SPREAD, last, state(SPREAD), CLUSTER)
    with_ctdb_lock = replace(SPREAD, options={"server.tcp-user-timeout": "7"})
    yield removals.plan_remove_sets(with_ctdb_lock, last, state(with_ctdb_lock), CLUSTER)
    emptied = replace(SPREAD, tasks=(task(TaskKind.REMOVE_BRICK, TaskState.COMPLETED, bricks=last),))
    for planner in (
        removals.plan_finish_removal,
        removals.plan_removal_commit,
        removals.plan_retry_removal,
        removals.plan_stop_removal,
    ):
        yield planner(emptied, state(emptied), CLUSTER)


def _rebalances() -> Iterator[Plan]:
    running = replace(SPREAD, tasks=(task(),))
    yield volumes.plan_rebalance(SPREAD, POOL, CLUSTER)
    yield volumes.plan_rebalance(with_bricks(SPREAD, {"free": 0}), POOL, CLUSTER)
    yield volumes.plan_rebalance_stop(running, POOL, CLUSTER)
    yield rebalance.plan_monitor_rebalance(running, POOL, CLUSTER)
    yield rebalance.plan_wait_for_orphans(SPREAD, ["node2"], POOL, CLUSTER, then_rebalance=False)
    yield rebalance.plan_terminate_orphans(SPREAD, ["node2"], POOL, CLUSTER, then_rebalance=False)
    yield rebalance.plan_clear_stale_record(SPREAD, ["node2"], POOL, CLUSTER)
    yield rebalance.plan_clear_by_volume_restart(SPREAD, POOL, CLUSTER)


def _disks() -> Iterator[Plan]:
    degraded = state(disk_states.DOWN, replace(DATA, name="limited", bricks=(), options={"features.quota": "on"}))
    new_disk = disk_states.diagnosis_of()
    yield disks.plan_reset(new_disk, degraded, CLUSTER)
    yield disks.plan_reset(new_disk, degraded, CLUSTER, phase=disks.ResetPhase.START)
    target = spec_brick(4, disk_states.GONE.path)
    yield disks.plan_replace(new_disk, target, replace(disk_states.GONE, node="node4"), degraded, CLUSTER)
    yield disks.plan_unmount(disk_states.diagnosis_of(disk_states.BROKEN), degraded, CLUSTER)
    yield disks.plan_restart_brick(disk_states.diagnosis_of(disk_states.HEALTHY), degraded, CLUSTER)
    findings = remedy.VolumeDiagnosis(degraded, disk_states.DOWN, (new_disk,), {})
    yield remedy.plan_remedy(findings, new_disk, remedy.BrickRemedy.HEAL_AND_VERIFY, CLUSTER)
    mount = MountFacts("/b/data", "/b", MountEntry("/dev/sdb", "xfs", ("rw",)), tags={"UUID": "1234"}, unit="b.mount")
    for cause in (
        ObstacleCause.NOT_CONFIGURED,
        ObstacleCause.UNIT_DISABLED,
        ObstacleCause.ZFS_CANMOUNT,
        ObstacleCause.ZFS_SERVICE,
    ):
        yield plan_mount_at_boot(BootObstacle(cause, mount), "node1", CLUSTER)
    damaged = SnapshotStore("node3", damaged_records=("/var/lib/glusterd/snaps/invalid",))
    yield plan_boot_guard((damaged,), degraded, CLUSTER)


def _settings() -> Iterator[Plan]:
    tuned = replace(DATA, options={"network.ping-timeout": "9", "cluster.self-heal-daemon": "off"})
    yield options.plan_options(DATA, {"network.ping-timeout": "9"}, OptionSet("data"), POOL, CLUSTER)
    yield options.plan_reset_all(tuned, OptionSet("data"), POOL, CLUSTER)
    op_version = OptionSet("all", {"cluster.op-version": VolumeOption("cluster.op-version", "90000")})
    yield options.plan_op_version("100000", op_version, POOL, CLUSTER)
    yield quorum.plan_client_quorum(DATA, "fixed", 2, POOL, CLUSTER)
    yield quorum.plan_server_quorum(DATA, True, POOL, CLUSTER)
    yield quorum.plan_ratio("60", POOL, CLUSTER)
    yield heal.plan_enable_self_heal(tuned, POOL, CLUSTER)
    yield performance.plan_set_profiling(DATA, True, POOL, CLUSTER)
    yield performance.plan_top_clear(DATA, POOL, CLUSTER)


def _quotas() -> Iterator[Plan]:
    yield quota.plan_enable(quota.QuotaTarget(DATA, VolumeQuota(False), POOL, CLUSTER))
    target = quota.QuotaTarget(replace(DATA, options={"features.quota": "on"}), VolumeQuota(True), POOL, CLUSTER)
    yield quota.plan_disable(target)
    yield plan_unblock_heals(target.volume, POOL, CLUSTER)
    yield quota.plan_limit(target, "/home", "1GB")
    yield quota.plan_remove(target, "/home")
    yield quota.plan_setting(target, "soft-timeout", "30s")


def _repairs() -> Iterator[Plan]:
    yield volumes.plan_heal(DATA, POOL, CLUSTER)
    yield plan_repair_attributes(replace(DATA, replica=1), POOL, CLUSTER)
    yield bitrot.plan_enable(DATA, POOL, CLUSTER)
    signed = replace(DATA, options={"features.bitrot": "on"})
    yield bitrot.plan_disable(signed, POOL, CLUSTER)
    for action in ("ondemand", "pause", "resume"):
        yield bitrot.plan_scrub(signed, action, POOL, CLUSTER)
    yield bitrot.plan_settings(signed, {"scrub-frequency": "daily"}, {"scrub-frequency": "weekly"}, POOL, CLUSTER)
    bad, *good = (brick.name for brick in DATA.bricks)
    corrupted = CorruptedFile(GFID, bad, "/file")
    file_copies = [
        FileCopy(bad, CopyIntegrity.CORRUPT, 1, "bb", "aa"),
        *(FileCopy(name, CopyIntegrity.VERIFIED, 1, "aa") for name in good),
    ]
    yield plan_heal_corrupted(signed, [corrupted], {corrupted.key: file_copies}, POOL, CLUSTER)
    sides = tuple(
        BrickCopy(brick.name, brick.node, gfid=GFID, type=FileType.FILE, path="/file", size=size)
        for size, brick in enumerate(DATA.bricks, 1)
    )
    decision = decide(
        SplitBrainEntry(f"gfid:{GFID}", "/file", 1, SplitBrainKind.DATA, sides), ResolutionPolicy.BIGGER_FILE
    )
    yield plan_resolve(DATA, [decision], POOL, CLUSTER)
    yield plan_resolve(replace(DATA, options={"cluster.self-heal-daemon": "off"}), [decision], POOL, CLUSTER)


def _snapshots() -> Iterator[Plan]:
    snapshot = Snapshot("monday", "id-monday", "data", active=False)
    inventory = SnapshotInventory((snapshot,), SnapshotConfig(256, 90, False, False))
    yield snapshots.plan_create([DATA], "tuesday", inventory, POOL, CLUSTER)
    yield snapshots.plan_activate(snapshot, POOL, CLUSTER)
    yield snapshots.plan_deactivate(replace(snapshot, active=True), POOL, CLUSTER)
    yield snapshots.plan_clone(snapshot, "copy", inventory, POOL, CLUSTER)
    yield snapshots.plan_delete(snapshot, POOL, CLUSTER)
    yield snapshots.plan_delete_all("data", inventory, POOL, CLUSTER)
    on_lvm = state(with_bricks(DATA, {"device": "/dev/mapper/vg-brick"}))
    yield snapshots.plan_delete(replace(snapshot, storage_id="a" * 32), on_lvm, CLUSTER)
    yield snapshots.plan_restore(snapshot, inventory, POOL, CLUSTER, backup_snapshot_name="before")
    yield snapshots.plan_config(
        "", snapshots.SnapshotConfigSpec(hard_limit=10, auto_delete=True), inventory, POOL, CLUSTER
    )
    schedule = SnapshotSchedule("data", SchedulePeriod.DAILY, keep=7)
    yield schedule_plans.plan_schedule(schedule, DATA, None, inventory, POOL, CLUSTER)
    installed = ScheduleStatus(
        "data", SchedulePeriod.DAILY, (NodeSchedule("node1", "data", SchedulePeriod.DAILY, schedule),)
    )
    yield schedule_plans.plan_unschedule(installed, CLUSTER)


def _geo_replication() -> Iterator[Plan]:
    target = SecondaryVolume("backup", "copy", "root")

    def session(status: WorkerStatus) -> GeoSession:
        return GeoSession("data", target, (GeoWorker("node1", "/bricks/d1/data0", status),))

    yield geo.plan_create(DATA, target, [GeoPrerequisites("node1", True, False, True)], [], POOL, CLUSTER)
    yield geo.plan_start(session(WorkerStatus.STOPPED), POOL, CLUSTER)
    yield geo.plan_stop(session(WorkerStatus.ACTIVE), POOL, CLUSTER)
    yield geo.plan_pause(session(WorkerStatus.ACTIVE), POOL, CLUSTER)
    yield geo.plan_resume(session(WorkerStatus.PAUSED), POOL, CLUSTER)
    yield geo.plan_config(session(WorkerStatus.ACTIVE), "sync-jobs", "5", "3", POOL, CLUSTER)
    yield geo.plan_delete(session(WorkerStatus.ACTIVE), POOL, CLUSTER)


def _peers() -> Iterator[Plan]:
    yield peers.plan_probe(PeerPreflight("node5", "node5", ()), POOL, CLUSTER)
    yield peers.plan_probe(PeerPreflight("storage4", "node4", (), existing_peer=peer(4)), POOL, CLUSTER)
    yield peers.plan_detach(peer(4), POOL, CLUSTER)
    yield peers.plan_restart_glusterd("node2", POOL, CLUSTER)
    differences = (VolumeDifference("data", ("node4",), (), ()),)
    rejected = PeerDiagnosis(
        ("node1", "node2", "node3"), has_majority=True, rejected_nodes=("node4",), volume_differences=differences
    )
    yield peers.plan_repair_peer("node4", rejected, POOL, CLUSTER)


def _thin_pools() -> Iterator[Plan]:
    yield thin_pools.conversion()
    yield guard.plan_install_guard(state(thin_pools.thin_volume(), guards={"node1": NodeGuard()}), CLUSTER)
    yield guard.plan_snapshot_deletion(thin_pools.PLAIN, POOL, CLUSTER, allow=True)
    yield guard.plan_dismiss_suspicion(thin_pools.suspect_volume(0, of=thin_pools.DISTRIBUTED), CLUSTER)
    yield plan_grow_pool(thin_pools.SPACE, thin_pools.SURVEY, CLUSTER, disk="sdc")
    yield with_mount_corrections(next(_snapshots()), SharedUuidMounts(("data",), {"node1": [thin_pools.SHARED_UUID]}))
