"""What Ceph's health checks mean, and what to do about them."""

from typing import NamedTuple

from nasclustergui.core.i18n import N_, _


class CheckAdvice(NamedTuple):
    """`tab` is the tab of the Ceph page that shows the cause."""

    explanation: str
    remedy: str
    tab: str = "health"


_ADVICE_BY_CODES = {
    ("MON_DOWN",): CheckAdvice(
        N_("A monitor is out of quorum. The cluster stops unless more than half of the monitors work."),
        N_("Start the monitor. Until then, do not reboot any other monitor node."),
        tab="daemons",
    ),
    ("MON_CLOCK_SKEW",): CheckAdvice(
        N_("The monitors' clocks differ, which can break their quorum."),
        N_("Check the time synchronisation on the monitors' nodes."),
    ),
    ("MON_DISK_LOW", "MON_DISK_CRIT", "MON_DISK_BIG"): CheckAdvice(
        N_("A monitor's database may run out of space. The monitor would then shut down."),
        N_("Free up space in the file system that holds the monitor's data."),
    ),
    ("MGR_DOWN",): CheckAdvice(
        N_("Usage and placement groups are unknown without a manager."),
        N_("Start or restart ceph-mgr."),
        tab="daemons",
    ),
    ("MGR_MODULE_DEPENDENCY", "MGR_MODULE_ERROR"): CheckAdvice(
        N_("A module of the manager has failed."),
        N_("Read the manager's log, then repair or disable the module."),
    ),
    ("OSD_DOWN", "OSD_HOST_DOWN", "OSD_RACK_DOWN", "OSD_ROOT_DOWN"): CheckAdvice(
        N_("The copies on these OSDs are unavailable. Ceph rebuilds them elsewhere once the OSDs are marked out."),
        N_(
            "Check the node and the health of the OSD's disk. If the disk is sound, restart the OSD. "
            "If it has failed, use “Replace disk…” on the Storage page."
        ),
        tab="osds",
    ),
    ("OSD_FULL",): CheckAdvice(
        N_("An OSD is full, so clients cannot write to any pool that uses it."),
        N_("Add an OSD, delete data, or lower the weight of the fullest OSD."),
        tab="osds",
    ),
    ("OSD_NEARFULL", "OSD_BACKFILLFULL", "POOL_NEARFULL", "POOL_BACKFILLFULL"): CheckAdvice(
        N_("An OSD is nearly full. Writes stop as soon as one OSD is full."),
        N_("Add an OSD, delete data, or lower the weight of the fullest OSD."),
        tab="osds",
    ),
    ("PG_BACKFILL_FULL", "PG_RECOVERY_FULL"): CheckAdvice(
        N_("Recovery cannot continue because an OSD is too full."),
        N_("Add an OSD, delete data, or lower the weight of the fullest OSD."),
        tab="osds",
    ),
    ("POOL_FULL", "POOL_NEAR_FULL"): CheckAdvice(
        N_("Clients cannot write to a pool that has reached its quota or uses a full OSD."),
        N_("Raise the quota, delete data or add an OSD."),
        tab="pools",
    ),
    ("OSDMAP_FLAGS", "OSD_FLAGS"): CheckAdvice(
        N_("Flags suspend parts of Ceph's normal operation, usually for maintenance."),
        N_("Clear the flags when the maintenance is over."),
        tab="osds",
    ),
    ("PG_AVAILABILITY",): CheckAdvice(
        N_("Some data can be neither read nor written. Clients that need it hang."),
        N_("Bring the OSDs that are down back up."),
        tab="osds",
    ),
    ("PG_DEGRADED",): CheckAdvice(
        N_("Some data has fewer copies than its pool requires."),
        N_("Bring the OSDs that are down back up, and wait for the recovery."),
    ),
    ("PG_DAMAGED", "OSD_SCRUB_ERRORS"): CheckAdvice(
        N_("Some copies are damaged or differ from each other, often because a disk is failing."),
        N_("Check the disks, and inspect the objects with “rados list-inconsistent-obj” before you repair them."),
    ),
    ("OBJECT_UNFOUND",): CheckAdvice(
        N_("No running OSD has the latest version of some objects. Clients that need them hang."),
        N_("Bring the OSDs that are down back up."),
        tab="osds",
    ),
    ("PG_NOT_SCRUBBED", "PG_NOT_DEEP_SCRUBBED"): CheckAdvice(
        N_("Some placement groups are overdue for a scrub, so damage could go unnoticed."),
        N_("Clear the flags noscrub and nodeep-scrub, or scrub the OSDs."),
        tab="osds",
    ),
    ("SLOW_OPS", "OSD_SLOW_PING_TIME_BACK", "OSD_SLOW_PING_TIME_FRONT", "BLUESTORE_SLOW_OP_ALERT"): CheckAdvice(
        N_("Requests take unusually long, and clients may stall."),
        N_("Look for an OSD with high latency, and check its disk and network."),
        tab="osds",
    ),
    ("TOO_FEW_PGS", "TOO_MANY_PGS", "POOL_TOO_FEW_PGS", "POOL_TOO_MANY_PGS", "MANY_OBJECTS_PER_PG"): CheckAdvice(
        N_("The number of placement groups does not suit the data or the number of OSDs."),
        N_("Turn on the pool's autoscaler, or change its number of placement groups."),
        tab="pools",
    ),
    ("POOL_NO_REDUNDANCY", "TOO_FEW_OSDS"): CheckAdvice(
        N_("Too few copies are kept, so a disk failure can lose data."),
        N_("Use at least three OSDs on different nodes, and pools of size 3."),
        tab="pools",
    ),
    ("POOL_APP_NOT_ENABLED",): CheckAdvice(
        N_("A pool is not marked for RBD, CephFS or the object gateway."),
        N_("Mark it with “ceph osd pool application enable”."),
    ),
    ("FS_DEGRADED", "FS_WITH_FAILED_MDS", "MDS_ALL_DOWN"): CheckAdvice(
        N_("A file system lacks an active metadata server. Its clients hang."),
        N_("Start another metadata server."),
        tab="cephfs",
    ),
    ("MDS_INSUFFICIENT_STANDBY", "MDS_UP_LESS_THAN_MAX"): CheckAdvice(
        N_("There are too few metadata servers to replace one that fails."),
        N_("Start another metadata server."),
        tab="cephfs",
    ),
    ("MDS_DAMAGE",): CheckAdvice(
        N_("Metadata is damaged. Some files, or the whole file system, cannot be accessed."),
        N_("Read the metadata server's log, and follow “Disaster recovery” in the CephFS documentation."),
        tab="cephfs",
    ),
    ("MDS_SLOW_METADATA_IO", "MDS_SLOW_REQUEST", "MDS_TRIM"): CheckAdvice(
        N_("A metadata server is slow, so its clients wait."),
        N_("Check the OSDs of the metadata pool, and look for stale clients."),
        tab="cephfs",
    ),
    ("MDS_CLIENT_LATE_RELEASE", "MDS_CLIENT_RECALL", "MDS_CLIENT_OLDEST_TID"): CheckAdvice(
        N_("A CephFS client does not release what it has cached, which can block other clients."),
        N_("Remount the file system on that client, or evict it."),
        tab="cephfs-clients",
    ),
    ("DEVICE_HEALTH", "DEVICE_HEALTH_IN_USE", "OSD_TOO_MANY_REPAIRS"): CheckAdvice(
        N_("A disk is likely to fail soon."),
        N_("Mark its OSD out, wait for the recovery, then replace the disk."),
    ),
    ("RECENT_CRASH", "RECENT_MGR_MODULE_CRASH"): CheckAdvice(
        N_("A daemon has crashed recently."),
        N_("Review the reports with “ceph crash ls-new”, then archive them."),
    ),
    ("AUTH_INSECURE_GLOBAL_ID_RECLAIM", "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED"): CheckAdvice(
        N_("The monitors allow insecure global_id reclaim, which old clients use to reconnect."),
        N_("Update all clients, then turn off auth_allow_insecure_global_id_reclaim."),
    ),
    ("AUTH_INSECURE_SERVICE_KEY_TYPE",): CheckAdvice(
        N_("Daemons still have keys of the insecure type aes, as after an upgrade. They keep working."),
        N_("Upgrade all daemons. Then rotate each one's key to aes256k, replace its keyring and restart it."),
    ),
    ("AUTH_INSECURE_SERVICE_TICKETS", "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE"): CheckAdvice(
        N_("Service tickets still use the insecure cipher aes. After a change, the old ones last some hours."),
        N_("Once all daemons are upgraded, run “ceph mon set auth_service_cipher aes256k”."),
    ),
    ("AUTH_INSECURE_CLIENT_KEY_TYPE",): CheckAdvice(
        N_("Clients still have keys of the insecure type aes."),
        N_("Rotate them to aes256k. Their clients first need Ceph 19.2.6 or 20.2.4, and kernel clients Linux 7.0."),
    ),
    ("AUTH_INSECURE_KEYS_ALLOWED", "AUTH_INSECURE_KEYS_CREATABLE"): CheckAdvice(
        N_("The monitors still accept or create keys of the insecure type aes, which older clients need."),
        N_("Remove aes from auth_allowed_ciphers only after all keys are rotated. It locks out all others."),
    ),
}


def advice_for(code: str) -> CheckAdvice:
    """Return the advice for a health check, in the active language."""
    for codes, advice in _ADVICE_BY_CODES.items():
        if code in codes:
            return advice._replace(explanation=_(advice.explanation), remedy=_(advice.remedy))
    return CheckAdvice("", _("Look up {code} under “Health checks” in Ceph's documentation.").format(code=code))
