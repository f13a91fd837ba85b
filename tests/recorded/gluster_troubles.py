"""GlusterFS pools with one liveness or setup problem each; see `troubles`."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore, StoredSnapshotBrick
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.guard.model import GUARD_VERSION, NodeGuard, PoolRestriction, SuspicionReason
from nasclustergui.subsystems.gluster.model import (
    DiskFault,
    FailedSchedule,
    PartlyConnectedClient,
    QuotaEnforcement,
    ReachedQuota,
    ScrubFindings,
    StoppedSchedule,
)
from nasclustergui.subsystems.gluster.replicas.model import (
    HealWatch,
    HiddenDirectory,
    ReplacedSummary,
    ReplicaVerification,
)
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPoolMode, ThinStorage
from nasclustergui.subsystems.gluster.tls.model import NodeTls
from tests.recorded.pools import peer, state, volume, with_bricks
from tests.support.replica_states import healed, verified
from tests.support.thin_pools import DISTRIBUTED, suspect_volume, thin_volume

DATA = volume()
SNAPSHOT_BRICK = StoredSnapshotBrick("node3:/run/gluster/snaps/1a/brick3/data", snapshot="before", volume=DATA.name)
LOST_SNAPSHOT_BRICK = replace(SNAPSHOT_BRICK, is_readable=False, is_found_by_glusterd=False)
TROUBLES = {
    "a part of a snapshot is lost": state(
        replace(DATA, snapshot_count=1), snapshot_stores=(SnapshotStore("node3", bricks=(LOST_SNAPSHOT_BRICK,)),)
    ),
    "the boot guard is missing": state(DATA, snapshot_stores=(SnapshotStore("node3", bricks=(SNAPSHOT_BRICK,)),)),
    "snapshots cannot be checked": state(DATA, snapshot_stores=(SnapshotStore("node3", error="Timed out."),)),
    "a brick hangs": state(with_bricks(DATA, {"online": False, "hung": True})),
    "a client has lost a brick": state(
        replace(DATA, partly_connected_clients=(PartlyConnectedClient("office", "/mnt/data", (DATA.bricks[0].name,)),))
    ),
    "a brick's disk has failed": state(
        with_bricks(
            DATA, {"online": False, "disk_fault": DiskFault(BrickFault.DISK_ERRORS, "The disk returns errors.")}
        )
    ),
    "one brick is full": state(with_bricks(DATA, {"free": 0})),
    "all bricks are full": state(with_bricks(DATA, *[{"free": 0}] * 3)),
    "quotas stop writes": state(
        replace(DATA, quota=QuotaEnforcement((ReachedQuota("/", 1024), ReachedQuota("/home", 9, True)), ("node2",)))
    ),
    "quotas can block heals": state(
        replace(DATA, options={"features.quota": "on"}, quota=QuotaEnforcement(is_inspected=True))
    ),
    "directory attributes differ": state(replace(DATA, replica=1, differing_directories=("/team",))),
    "a file is corrupted": state(replace(DATA, scrub=ScrubFindings(1, 0, (DATA.bricks[0].name,)))),
    "the copies are being compared": state(healed()),
    "the copies are not compared": state(healed(HealWatch.STOPPED), guards={"node1": NodeGuard(GUARD_VERSION, True)}),
    "replicas differ": state(verified(difference_count=2)),
    "internal attributes differ": state(verified(minor_count=1)),
    "a repair removed a file": state(
        replace(DATA, verification=ReplicaVerification(replaced=(ReplacedSummary("node1:/b", 1, 1, 1, ("/a",)),)))
    ),
    "a node cannot open a moved folder": state(
        replace(DATA, verification=ReplicaVerification(hidden_directories=(HiddenDirectory("node2", "/team/b/a"),)))
    ),
    "a verification is interrupted": state(verified(error="Connection refused")),
    "a verification is overdue": state(replace(DATA, verification=ReplicaVerification(is_overdue=True))),
    "a verification cannot be read": state(replace(DATA, verification=ReplicaVerification(read_error="Timed out."))),
    "a snapshot timer is off": state(replace(DATA, stopped_schedules=(StoppedSchedule("daily", ("node1",)),))),
    "schedules cannot be read": state(replace(DATA, schedule_errors={"node1": "Timed out"})),
    "a schedule failed": state(replace(DATA, failed_schedules=(FailedSchedule("daily", "node1", "No quorum"),))),
    "a thin pool is nearly full": state(thin_volume(data_percent=92)),
    "a thin pool is full": state(thin_volume(mode=ThinPoolMode.OUT_OF_SPACE)),
    "a thin pool is exhausted": state(
        thin_volume(data_percent=99),
        guards={"node1": NodeGuard(GUARD_VERSION, True, restrictions={"bricks/pool": PoolRestriction.NO_NEW_DATA})},
    ),
    "a brick is suspect": state(suspect_volume(0)),
    "the only copy is suspect": state(suspect_volume(0, of=DISTRIBUTED, reason=SuspicionReason.WRITE_ERROR)),
    "a brick guard is missing": state(thin_volume(), guards={"node1": NodeGuard()}),
    "a brick guard is outdated": state(thin_volume(), guards={"node1": NodeGuard(GUARD_VERSION - 1, True)}),
    "a brick guard cannot be read": state(thin_volume(), guards={"node1": NodeGuard(read_error="Timed out.")}),
    "TLS is incomplete": state(
        DATA,
        tls_nodes={
            "node1": NodeTls(is_required=True, fault="/etc/ssl/glusterfs.key on node1 is missing or empty."),
            "node2": NodeTls(is_required=True, expires_at=1.8e9, expires_soon=True),
        },
    ),
    "a thin pool needs repair": state(thin_volume(mode=ThinPoolMode.NEEDS_REPAIR)),
    "a snapshot is orphaned": state(thin_volume(orphaned_snapshots=(f"/dev/mapper/vg-{'a' * 32}_0",))),
    "thin pools cannot be read": state(replace(DATA, thin_storage=ThinStorage(node_errors={"node1": "Timed out."}))),
    "a plain brick ends snapshots": state(
        with_bricks(replace(thin_volume(), snapshot_count=1), {}, {"device": "/dev/sdb"})
    ),
    "a volume is read-only": state(replace(DATA, options={"features.read-only": "on"})),
    "nothing heals the backlog": state(
        with_bricks(replace(DATA, options={"cluster.self-heal-daemon": "off"}), {"heal_pending": 3})
    ),
    "each node is in a pool of its own": state(peers=[peer(1)], standalone_nodes=("node1", "node2", "node3")),
}
