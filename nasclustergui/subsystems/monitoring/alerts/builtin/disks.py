"""The alert rules for disks, arrays, file systems and thin pools."""

from collections.abc import Iterator

from nasclustergui.core.disks import THIN_DATA_WARN_PERCENT, THIN_METADATA_WARN_PERCENT
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import FAILOVER_ROOT
from nasclustergui.machines.health import DISK_FULL_PERCENT
from nasclustergui.subsystems.monitoring.alerts.builtin.record import (
    BuiltinRule,
    EvidenceSite,
    Measure,
    MessageGroup,
    ProblemKeys,
    RuleMessage,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.shared import DISK_REPLACEMENT, FAILED_DISK
from nasclustergui.subsystems.monitoring.metrics import FILESYSTEM_FILTER, NODE_LABEL, node_metrics
from nasclustergui.subsystems.monitoring.model import AlertRule

FORECAST_DAYS = 3  # Alert if a file system fills up within this many days
_IO_WAIT_QUERY = f"100 * sum by ({NODE_LABEL}, instance) (rate(node_pressure_io_waiting_seconds_total[5m]))"
# A failover volume has rules of its own, which do not end when it leaves the node.
_OWN_FILE_SYSTEMS = f'{{{FILESYSTEM_FILTER},mountpoint!~"{FAILOVER_ROOT}/.*|/run/nascluster-.*"}}'
_FREE_BYTES = f"node_filesystem_avail_bytes{_OWN_FILE_SYSTEMS}"
_SIZE_BYTES = f"node_filesystem_size_bytes{_OWN_FILE_SYSTEMS}"
_USAGE_QUERY = f"100 * max by ({NODE_LABEL}, instance, mountpoint) (1 - {_FREE_BYTES} / {_SIZE_BYTES})"
# Free space is forecast from both the current trend and that of the two days before the last, so that one large copy
# does not raise an alert.
_RECENT_FORECAST = f"predict_linear({_FREE_BYTES}[6h], {FORECAST_DAYS * 86400})"
_EARLIER_FORECAST = f"({_FREE_BYTES} - {FORECAST_DAYS / 2} * ({_FREE_BYTES} offset 3d - {_FREE_BYTES} offset 1d))"
_USAGE_FORECAST_QUERY = f"""100 * max by ({NODE_LABEL}, instance) (1 -
  ({_RECENT_FORECAST} > {_EARLIER_FORECAST} or {_EARLIER_FORECAST}) \
/ {_SIZE_BYTES})"""
# See resources/monitoring/disk_health.py. The smartd of release 1.1.0 renews the time of a warning only daily.
_DISK_FAULT_SECONDS = 26 * 3600
_MINOR_DISK_FAULTS = "UncorrectedErrors|OfflineUncorrectableSector|CurrentPendingSector|NoAnswer"
_DISK_REPORT_AGE_QUERY = (
    f"max by ({NODE_LABEL}, instance) (node_time_seconds) - "
    f"max by ({NODE_LABEL}, instance) (nascluster_disk_report_seconds)"
)
_RAID_QUERY = (
    f'max by ({NODE_LABEL}, device) (node_md_disks_required - ignoring (state) node_md_disks{{state="active"}}) '
    f'or max by ({NODE_LABEL}, zpool) (node_zfs_zpool_state{{state!="online"}})'
)
_DISKS_ARE_CHECKED = f"on ({NODE_LABEL}) {_DISK_REPORT_AGE_QUERY} < 1800"
DISK_PROBLEMS = ProblemKeys("nodes/{node}/smart/(?P<device>.+)")  # A disk has one key, whichever rule reports it.
# A node cannot tell an OSD that has been purged from one that is down.
_DEAD_DISK_QUERY = (
    f'max by ({NODE_LABEL}, disk) ({FAILED_DISK}{{osd=""}} or {FAILED_DISK} and on (osd) nascluster_ceph_osd_down == 1)'
)
# Ceph can have the successor up before the node has looked at its disks again.
_AWAITS_VERDICT = (
    f"({FAILED_DISK} == 1 and on () nascluster_ceph_responds == 0) "
    f"or ({FAILED_DISK} == 1 and on (osd) nascluster_ceph_osd_down == 0)"
)
_COPIES_ARE_MISSING = (
    'nascluster_ceph_check{code=~"PG_DEGRADED|PG_AVAILABILITY"} or nascluster_ceph_osd_down == 1 '
    "or gluster_brick_up == 0 or gluster_volume_heal_count > 0"
)
_SUCCESSOR_LACKS_COPIES = (
    f"({DISK_REPLACEMENT} unless on ({NODE_LABEL}, disk) {FAILED_DISK} == 1) "
    f"and on () last_over_time(count({_COPIES_ARE_MISSING})[2m:15s])"
)


def _disk_fault_query(cause: str) -> str:
    return f'time() - nascluster_smartd_warning_seconds{{job="node",{cause}}} < bool {_DISK_FAULT_SECONDS}'


def disk_rules() -> Iterator[BuiltinRule]:
    yield BuiltinRule(
        rule=AlertRule(
            "disk-dead",
            query=_DEAD_DISK_QUERY,
            threshold=0,
            for_seconds=30,
            severity=Severity.CRITICAL,
            note=_("Put a blank disk into the node, and use “Replace disk…” on the Storage page."),
        ),
        condition=_("Disk of a volume dead for {time}"),
        message=RuleMessage(
            event=_("a disk in {node} has failed"),
            ending=_("the failed disk in {node} has been replaced, or works again"),
            risk=_("The copies on this disk are lost."),
            labels=("disk",),
        ),
        problems=(ProblemKeys("nodes/{node}/data-disk/.+"),),
        is_about_storage=True,
        evidence=EvidenceSite.OWN_NODE,
        observed_while=f"on ({NODE_LABEL}) {FAILED_DISK} == 0 unless on ({NODE_LABEL}, disk) {FAILED_DISK} == 1",
        exists_while=f"on ({NODE_LABEL}, disk) ({_AWAITS_VERDICT})",
        explained_while=(f"on ({NODE_LABEL}, disk) ({_SUCCESSOR_LACKS_COPIES})",),
        group=MessageGroup.DISK,
        rank=0,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-failing",
            query=_disk_fault_query(f'cause!~"SelfTest|{_MINOR_DISK_FAULTS}"'),
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The disk is failing, or has dropped off the bus. Use “Replace disk…” on the Storage page."),
        ),
        condition=_("Disk failing or missing for {time}"),
        message=RuleMessage(
            event=_("a disk in {node} has failed"),
            ending=_("a disk in {node} no longer has a fault"),
            risk=_("The data on this disk may be lost."),
            labels=("device", "disk"),
        ),
        problems=(DISK_PROBLEMS,),
        is_about_storage=True,
        evidence=EvidenceSite.OWN_NODE,
        group=MessageGroup.DISK,
        rank=1,
        observed_while=_DISKS_ARE_CHECKED,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-self-test",
            query=_disk_fault_query('cause="SelfTest"'),
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The disk has failed a self-test. Use “Replace disk…” on the Storage page."),
        ),
        condition=_("Self-test failed for {time}"),
        message=RuleMessage(
            event=_("a disk in {node} has failed a self-test"),
            ending=_("a disk in {node} no longer has a fault"),
            risk=_("The data on this disk may be lost."),
            labels=("device", "disk"),
        ),
        problems=(DISK_PROBLEMS,),
        is_about_storage=True,
        evidence=EvidenceSite.OWN_NODE,
        group=MessageGroup.DISK,
        rank=2,
        observed_while=_DISKS_ARE_CHECKED,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-errors",
            query=_disk_fault_query(f'cause=~"{_MINOR_DISK_FAULTS}"'),
            threshold=0,
            for_seconds=60,
            note=_("The disk has unreadable sectors, or does not respond. Use “Replace disk…” on the Storage page."),
        ),
        condition=_("Disk with errors for {time}"),
        message=RuleMessage(
            event=_("a disk in {node} has errors"),
            ending=_("a disk in {node} no longer has a fault"),
            risk=_("The data on this disk may be lost."),
            labels=("device", "disk"),
        ),
        problems=(DISK_PROBLEMS,),
        is_about_storage=True,
        evidence=EvidenceSite.OWN_NODE,
        group=MessageGroup.DISK,
        rank=5,
        observed_while=_DISKS_ARE_CHECKED,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disks-unknown",
            query=_DISK_REPORT_AGE_QUERY,
            threshold=1800,
            for_seconds=300,
            note=_("The disks of this node are no longer checked. Check nascluster-disk-health.service."),
        ),
        condition=Measure(_("Age of the disk status (s)")),
        message=RuleMessage(
            event=_("the disks of {node} are not checked"), ending=_("the disks of {node} are checked again")
        ),
        problems=(),
        is_window_problem=True,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-waits",
            query=_IO_WAIT_QUERY,
            threshold=60,
            clear_threshold=40,
            for_seconds=600,
            note=_("Processes spend most of their time waiting for disk I/O. A disk may be failing."),
        ),
        condition=Measure(_("I/O wait (%)")),
        message=RuleMessage(
            event=_("the disks of {node} are slow"),
            ending=_("the disks of {node} are no longer slow"),
            advice=_("Find the cause with “Why is it slow?” on the Nodes page. A disk may be failing."),
        ),
        problems=(),
        is_window_problem=True,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "raid-degraded",
            query=_RAID_QUERY,
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("Check the array under Nodes → Disks, and replace the failed disk."),
        ),
        condition=_("RAID array degraded for {time}"),
        message=RuleMessage(
            event=_("a RAID array in {node} is degraded"),
            ending=_("a RAID array in {node} is complete again"),
            risk=_("The array may not survive the failure of another disk."),
            labels=("device", "zpool"),
        ),
        problems=(ProblemKeys("nodes/{node}/array/((?P<device>md[^/]*)|(?P<zpool>[^/]+))"),),
        is_about_storage=True,
        evidence=EvidenceSite.OWN_NODE,
        group=MessageGroup.DISK,
        rank=4,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-full",
            "fullest_percent",
            threshold=DISK_FULL_PERCENT,
            clear_threshold=DISK_FULL_PERCENT - 2,
            note=_("Free up space on it, or enlarge it, before writes fail."),
        ),
        condition=Measure(node_metrics()["fullest_percent"].title),
        message=RuleMessage(
            event=_("a file system of {node} is nearly full"),
            ending=_("a file system of {node} has space again"),
            labels=("mountpoint",),
        ),
        problems=(ProblemKeys("nodes/{node}/disk(/(?P<mountpoint>.*))?"),),
        is_about_storage=True,
        group=MessageGroup.SPACE,
        rank=0,
        metric_query=_USAGE_QUERY,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "disk-fills",
            query=_USAGE_FORECAST_QUERY,
            threshold=100,
            clear_threshold=95,
            for_seconds=3600,
            note=_("At the rate of the last hours and days, a file system will be full within three days."),
        ),
        condition=Measure(_("Disk usage forecast for 3 days (%)")),
        message=RuleMessage(
            event=_("a file system of {node} will be full within three days"),
            ending=_("no file system of {node} is about to fill up any more"),
            advice=_("Free up space on it, or enlarge it, before writes fail."),
        ),
        problems=(),
        is_window_problem=True,
        is_about_storage=True,
        group=MessageGroup.SPACE,
        rank=1,
        earlier_queries=("e4a0d444",),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "thin-pool-data",
            query='nascluster_thin_pool_data_percent{job="node"}',
            threshold=THIN_DATA_WARN_PERCENT,
            clear_threshold=THIN_DATA_WARN_PERCENT - 2,
            for_seconds=60,
            note=_("Writes to its bricks fail when a thin pool is full. Grow the pool, or delete snapshots."),
        ),
        condition=Measure(_("Thin pool data (%)")),
        message=RuleMessage(
            event=_("the thin pool {pool} on {node} is nearly full"),
            ending=_("the thin pool {pool} on {node} has space again"),
        ),
        problems=(ProblemKeys("gluster/thin-pool/(?P<node>[^/:]+):(?P<pool>.+)"),),
        is_about_storage=True,
        group=MessageGroup.SPACE,
        rank=3,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "thin-pool-metadata",
            query='nascluster_thin_pool_metadata_percent{job="node"}',
            threshold=THIN_METADATA_WARN_PERCENT,
            clear_threshold=THIN_METADATA_WARN_PERCENT - 2,
            for_seconds=60,
            note=_("Writes to its bricks fail when a thin pool is full. Grow the pool, or delete snapshots."),
        ),
        condition=Measure(_("Thin pool metadata (%)")),
        message=RuleMessage(
            event=_("the thin pool {pool} on {node} is short of space for metadata"),
            ending=_("the thin pool {pool} on {node} has space for metadata again"),
        ),
        problems=(ProblemKeys("gluster/thin-pool/(?P<node>[^/:]+):(?P<pool>.+)"),),
        is_about_storage=True,
        group=MessageGroup.SPACE,
        rank=4,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "thin-pool-down",
            query='nascluster_thin_pool_writable{job="node"}',
            fires_above=False,
            threshold=1,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The thin pool is full or needs repair, and writes to its bricks fail."),
        ),
        condition=_("Thin pool not writable for {time}"),
        message=RuleMessage(
            event=_("the thin pool {pool} on {node} refuses writes"),
            ending=_("the thin pool {pool} on {node} accepts writes again"),
            advice=_("Grow or repair the pool."),
            risk=_("Its bricks may lose writes."),
        ),
        problems=(ProblemKeys("gluster/thin-pool/(?P<node>[^/:]+):(?P<pool>.+)"),),
        is_about_storage=True,
        lingers=True,
        group=MessageGroup.SPACE,
        rank=2,
    )
