"""The built-in alert rules, and rule evaluation on current and past values."""

import math
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.disks import THIN_DATA_WARN_PERCENT, THIN_METADATA_WARN_PERCENT
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.machines.health import DISK_FULL_PERCENT, MEMORY_FULL_PERCENT
from nasclustergui.subsystems.monitoring.alerts.failover_rules import failover_rules
from nasclustergui.subsystems.monitoring.labels import SeriesIdentity
from nasclustergui.subsystems.monitoring.metrics import FILESYSTEM_FILTER, NODE_LABEL, node_metrics
from nasclustergui.subsystems.monitoring.model import Alert, AlertRule, Labels

if TYPE_CHECKING:
    import numpy as np  # For types only, so that the status command starts without numpy
    import numpy.typing as npt

    from nasclustergui.core.series import TimeArray

    Samples = tuple[TimeArray, npt.NDArray[np.floating[Any]]]


FORECAST_DAYS = 3  # Alert if a file system fills up within this many days
_IO_WAIT_QUERY = f"100 * sum by ({NODE_LABEL}, instance) (rate(node_pressure_io_waiting_seconds_total[5m]))"
_FREE_BYTES = f"node_filesystem_avail_bytes{{{FILESYSTEM_FILTER}}}"
# Free space is forecast from both the current trend and that of the two days before the last, so that one large copy
# does not raise an alert.
_RECENT_FORECAST = f"predict_linear({_FREE_BYTES}[6h], {FORECAST_DAYS * 86400})"
_EARLIER_FORECAST = f"({_FREE_BYTES} - {FORECAST_DAYS / 2} * ({_FREE_BYTES} offset 3d - {_FREE_BYTES} offset 1d))"
_USAGE_FORECAST_QUERY = f"""100 * max by ({NODE_LABEL}, instance) (1 -
  ({_RECENT_FORECAST} > {_EARLIER_FORECAST} or {_EARLIER_FORECAST}) \
/ node_filesystem_size_bytes{{{FILESYSTEM_FILTER}}})"""
_NODE_UP_QUERY = f'min by ({NODE_LABEL}, instance) (up{{job!="services"}})'
_BRICK_UP_QUERY = 'gluster_brick_up{job="node"}'  # See resources/monitoring/bricks.py
# When the node last reported its bricks. The query still has a value after the report file is gone.
_LAST_BRICK_REPORT = 'last_over_time(node_textfile_mtime_seconds{file=~".*/nascluster-bricks.prom"}[1d])'
_BRICK_REPORT_AGE_QUERY = (
    f"max by ({NODE_LABEL}, instance) (node_time_seconds) - max by ({NODE_LABEL}, instance) ({_LAST_BRICK_REPORT})"
)
_SPLIT_BRAIN_QUERY = "max by (volume) (gluster_volume_split_brain_count)"  # See resources/monitoring/split_brain.py
_SPLIT_BRAIN_CHECKED_QUERY = "min by (volume) (gluster_volume_split_brain_checked)"
_ETCD_HAS_LEADER = 'etcd_server_has_leader{job="services"}'
# If no member reports at all, the result is 0 for a day.
_ETCD_QUORUM_QUERY = f"max({_ETCD_HAS_LEADER}) or 0 * max(last_over_time({_ETCD_HAS_LEADER}[1d]))"
# The addresses in the last report of each node that is still in the cluster, even if it has been down for up to a day.
# See resources/monitoring/virtual_ips.py.
_CONFIGURED_VIRTUAL_IPS = (
    f"last_over_time(nascluster_virtual_ip_configured_seconds[1d]) == on ({NODE_LABEL}) group_left () "
    f"max by ({NODE_LABEL}) (last_over_time(nascluster_virtual_ip_report_seconds[1d])) and on ({NODE_LABEL}) up"
)
_VIRTUAL_IP_QUERY = (
    f"0 * max by (address, vrrp_instance) ({_CONFIGURED_VIRTUAL_IPS}) "
    "unless on (address) nascluster_virtual_ip_held == 1"
)
# See resources/probes/collector.py. A probe fails if it does so from at least half of the nodes that run it, and a
# check fails if all its probes do.
_PROBE_QUERY = "max by (check) (avg by (check, probe) (nascluster_probe_success))"
_PROBE_REPORT_AGE_QUERY = (
    f"max by ({NODE_LABEL}, instance) (node_time_seconds) - "
    f"max by ({NODE_LABEL}, instance) (nascluster_probe_report_seconds)"
)
# See resources/backup/nascluster_backup/metrics.py. A later success on any node, even on one that has since gone down,
# ends a failure.
_BACKUP_FAILED_QUERY = (
    "max by (backup, kind, cause) (nascluster_backup_failure_seconds) >= bool on (backup, kind) group_left () "
    "max by (backup, kind) (last_over_time(nascluster_backup_success_seconds[1d]))"
)
# The latest run decides, since a node that takes over runs after the one that failed.
_SNAPSHOT_FAILED_QUERY = (
    'max by (volume, period) (nascluster_snapshot_run_seconds{outcome="failed"}) '
    "== bool max by (volume, period) (nascluster_snapshot_run_seconds)"
)
_BACKUP_OVERDUE_QUERY = "time() - max by (backup, kind) (nascluster_backup_deadline_seconds)"
# The node that read the repository last decides.
_BACKUP_READ_TIME = "max by (backup) (nascluster_backup_repository_read_seconds)"
_BACKUP_RETENTION_PAUSED_QUERY = (
    f'max by (backup) (nascluster_backup_repository_read_seconds{{retention="paused"}}) == bool {_BACKUP_READ_TIME}'
)
# The last successful run began after the last good backup in the newest listing, and ended before that listing.
_BACKUP_MISSING_QUERY = (
    "(max by (backup) (nascluster_backup_success_start_seconds) > bool max by (backup) ("
    "nascluster_backup_last_good_seconds and ignoring (retention) "
    f"nascluster_backup_repository_read_seconds == on (backup) group_left () {_BACKUP_READ_TIME})) "
    f'* ({_BACKUP_READ_TIME} > bool max by (backup) (nascluster_backup_success_seconds{{kind="backup"}}))'
)
# See resources/share_import/nascluster_import/metrics.py.
_IMPORT_FAILED_QUERY = f"time() - max by ({NODE_LABEL}, share, cause) (nascluster_import_deadline_seconds)"
# See resources/node/nascluster_node/run_monitor.py.
_STUCK_SECONDS = 900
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
_BOND_QUERY = f"max by ({NODE_LABEL}, master) (node_bonding_slaves - node_bonding_active)"
# See resources/monitoring/ceph_health.py. Ceph only warns of these two checks, although clients wait or cannot write.
_CEPH_ERROR_QUERY = (
    'max(nascluster_ceph_check{level="HEALTH_ERR"} or nascluster_ceph_check{code=~"PG_AVAILABILITY|POOL_FULL"}) '
    "or 1 - max(nascluster_ceph_responds)"
)
# See resources/monitoring/certificates.py.
_CERTIFICATE_DAYS_QUERY = "(min by (service) (nascluster_certificate_expiry_seconds) - time()) / 86400"
_CERTIFICATE_DAYS = 14  # Automatic renewals usually take place with 30 days left.
DISK_HEALTH_RULES = ("disk-failing", "disk-self-test", "disk-errors")
UPS_POWER_FAILURES = ("battery", "discharging", "forced")  # See resources/node/nascluster_node/ups.py.


class FiringPeriod(NamedTuple):
    """A period in which a rule would have fired. `since` is when the condition began to hold; both are Unix times."""

    subject: str
    since: float
    until: float
    labels: Labels = ()


class RulePreview(NamedTuple):
    """The result of evaluating a rule on past values.

    `since` is the time of the oldest value, None if there is none.
    """

    periods: tuple[FiringPeriod, ...] = ()
    since: float | None = None


def _disk_fault_query(cause: str) -> str:
    return f'time() - nascluster_smartd_warning_seconds{{job="node",{cause}}} < bool {_DISK_FAULT_SECONDS}'


def _ups_fault_query(operator: str) -> str:
    causes = "|".join(UPS_POWER_FAILURES)
    return f'max by (ups, cause) (nascluster_ups_fault{{job="node",cause{operator}"{causes}"}})'


def builtin_rules() -> dict[str, AlertRule]:
    """Return all built-in rules by name."""
    return default_rules() | prometheus_only_rules()


def default_rules() -> dict[str, AlertRule]:
    """Return the built-in rules for conditions that the application does not otherwise report, by name."""
    cpu_note = _("Services on this node respond slowly. Check which process is using the CPU.")
    io_wait_note = _("Processes spend most of their time waiting for disk I/O. A disk may be failing.")
    forecast_note = _("At the rate of the last hours and days, a file system will be full within three days.")
    bricks_note = _("Prometheus receives no brick status from this node. Check nascluster-bricks.service.")
    rules = (
        AlertRule("cpu", "cpu_percent", threshold=90, clear_threshold=75, for_seconds=900, note=cpu_note),
        AlertRule(
            "disk-waits", query=_IO_WAIT_QUERY, threshold=60, clear_threshold=40, for_seconds=600, note=io_wait_note
        ),
        AlertRule(
            "disk-fills",
            query=_USAGE_FORECAST_QUERY,
            threshold=100,
            clear_threshold=95,
            for_seconds=3600,
            note=forecast_note,
        ),
        AlertRule("bricks-unknown", query=_BRICK_REPORT_AGE_QUERY, threshold=300, for_seconds=60, note=bricks_note),
        AlertRule(
            "disks-unknown",
            query=_DISK_REPORT_AGE_QUERY,
            threshold=1800,
            for_seconds=300,
            note=_("The disks of this node are no longer checked. Check nascluster-disk-health.service."),
        ),
        AlertRule(
            "bond-degraded",
            query=_BOND_QUERY,
            threshold=0,
            for_seconds=120,
            note=_("A link of a network bond is down. Check its cable and its switch port."),
        ),
    )
    return {rule.name: rule for rule in rules}


def prometheus_only_rules() -> dict[str, AlertRule]:
    """Return the built-in rules for conditions that the application already reports.

    Only Prometheus evaluates them, so that notifications go out while the application is closed.
    """
    disk_note = _("Free up space or add bricks before writes fail.")
    memory_note = _("The kernel may kill services.")
    unreachable_note = _("Prometheus cannot reach this node. Check its power and network.")
    brick_note = _("The brick is offline. Start the volume's offline bricks, or replace the disk.")
    thin_pool_note = _("Writes to its bricks fail when a thin pool is full. Grow the pool, or delete snapshots.")
    critical = Severity.CRITICAL
    outage = partial(AlertRule, fires_above=False, threshold=1, for_seconds=60, severity=critical)
    rules = (
        outage("node-silent", query=_NODE_UP_QUERY, for_seconds=120, note=unreachable_note),
        outage("brick-down", query=_BRICK_UP_QUERY, note=brick_note),
        AlertRule(
            "disk-failing",
            query=_disk_fault_query(f'cause!~"SelfTest|{_MINOR_DISK_FAULTS}"'),
            threshold=0,
            for_seconds=60,
            severity=critical,
            note=_("The disk is failing, or has dropped off the bus. Check it under Nodes → Disks."),
        ),
        AlertRule(
            "disk-self-test",
            query=_disk_fault_query('cause="SelfTest"'),
            threshold=0,
            for_seconds=60,
            severity=critical,
            note=_("The disk has failed a self-test. Replace it."),
        ),
        AlertRule(
            "disk-errors",
            query=_disk_fault_query(f'cause=~"{_MINOR_DISK_FAULTS}"'),
            threshold=0,
            for_seconds=60,
            note=_("The disk has unreadable sectors, or does not respond. Check it under Nodes → Disks."),
        ),
        AlertRule(
            "raid-degraded",
            query=_RAID_QUERY,
            threshold=0,
            for_seconds=60,
            severity=critical,
            note=_("Check the array under Nodes → Disks, and replace the failed disk."),
        ),
        AlertRule(
            "ceph-error",
            query=_CEPH_ERROR_QUERY,
            threshold=0,
            for_seconds=60,
            severity=critical,
            note=_("Ceph reports an error, blocks I/O or does not respond. The Ceph page shows what to do."),
        ),
        AlertRule(
            "ceph-warning",
            query="max(nascluster_ceph_check)",
            threshold=0,
            for_seconds=600,
            note=_("The Ceph page shows what to do about Ceph's health checks."),
        ),
        AlertRule(
            "certificate-expiring",
            query=_CERTIFICATE_DAYS_QUERY,
            fires_above=False,
            threshold=_CERTIFICATE_DAYS,
            for_seconds=300,
            severity=critical,
            note=_("Renew the certificate. Connections fail once it has expired."),
        ),
        AlertRule(
            "ups-on-battery",
            query=_ups_fault_query("=~"),
            threshold=0,
            for_seconds=30,
            severity=critical,
            note=_("The UPS is draining its battery, or is shutting the nodes down. Check the power."),
        ),
        AlertRule(
            "ups-fault",
            query=_ups_fault_query("!~"),
            threshold=0,
            for_seconds=600,
            note=_("The UPS may not protect the nodes in a power failure. Check it under Cluster → UPS."),
        ),
        AlertRule(
            "split-brain",
            query=_SPLIT_BRAIN_QUERY,
            threshold=0,
            for_seconds=60,
            severity=critical,
            note=_("Files are in split-brain, and clients cannot use them. Choose the copy to keep."),
        ),
        AlertRule(
            "split-brain-unknown",
            query=_SPLIT_BRAIN_CHECKED_QUERY,
            fires_above=False,
            threshold=1,
            for_seconds=3600,
            note=_("The volume cannot be checked for split-brain. Check its bricks and its pending heals."),
        ),
        AlertRule(
            "thin-pool-data",
            query='nascluster_thin_pool_data_percent{job="node"}',
            threshold=THIN_DATA_WARN_PERCENT,
            clear_threshold=THIN_DATA_WARN_PERCENT - 2,
            for_seconds=60,
            note=thin_pool_note,
        ),
        AlertRule(
            "thin-pool-metadata",
            query='nascluster_thin_pool_metadata_percent{job="node"}',
            threshold=THIN_METADATA_WARN_PERCENT,
            clear_threshold=THIN_METADATA_WARN_PERCENT - 2,
            for_seconds=60,
            note=thin_pool_note,
        ),
        outage(
            "thin-pool-down",
            query='nascluster_thin_pool_writable{job="node"}',
            note=_("The thin pool is full or needs repair, and writes to its bricks fail."),
        ),
        AlertRule(
            "brick-suspect",
            query='nascluster_brick_suspect{job="node"}',
            threshold=0,
            for_seconds=300,
            severity=critical,
            note=_("The brick may have lost writes. Verify and repair its volume."),
        ),
        outage(
            "etcd-no-quorum",
            query=_ETCD_QUORUM_QUERY,
            note=_("No reachable etcd member has a leader. Start the members that are down."),
        ),
        AlertRule(
            "replicas-differ",
            query='max by (volume) (nascluster_replica_differences{job="node"})',
            threshold=0,
            for_seconds=300,
            severity=critical,
            note=_("A verification has found entries that differ between the bricks. Repair them."),
        ),
        outage(
            "virtual-ip-down",
            query=_VIRTUAL_IP_QUERY,
            note=_("No reachable node holds this virtual IP. Check keepalived and HAProxy."),
        ),
        outage(
            "probe-failed",
            query=_PROBE_QUERY,
            threshold=0.6,
            note=_("Clients are not served. If the endpoint was removed on purpose, set up Prometheus again."),
        ),
        AlertRule(
            "probes-unknown",
            query=_PROBE_REPORT_AGE_QUERY,
            threshold=300,
            for_seconds=60,
            note=_("The probes on this node no longer report. Check nascluster-probes.service."),
        ),
        AlertRule(
            "snapshot-failed",
            query=_SNAPSHOT_FAILED_QUERY,
            threshold=0,
            for_seconds=300,
            note=_("The last run of a snapshot schedule failed. The Snapshots tab shows the cause."),
        ),
        AlertRule(
            "backup-failed",
            query=_BACKUP_FAILED_QUERY,
            threshold=0,
            for_seconds=60,
            note=_("The job's last backup or restore drill failed."),
        ),
        AlertRule(
            "backup-overdue",
            query=_BACKUP_OVERDUE_QUERY,
            threshold=0,
            for_seconds=60,
            note=_("The job's backup or restore drill is overdue."),
        ),
        AlertRule(
            "backup-missing",
            query=_BACKUP_MISSING_QUERY,
            threshold=0,
            for_seconds=60,
            note=_("The target no longer has the backup of the job's last successful run."),
        ),
        AlertRule(
            "backup-unusual",
            query=_BACKUP_RETENTION_PAUSED_QUERY,
            threshold=0,
            for_seconds=60,
            note=_("Unusually many files were changed or deleted. Retention is paused until you resume it."),
        ),
        AlertRule(
            "import-failed",
            query=_IMPORT_FAILED_QUERY,
            threshold=0,
            for_seconds=60,
            note=_("The import's last pass or verification failed, was interrupted or is stuck."),
        ),
        _stuck_rule("backup", "backup", _("The job's backup or restore drill makes no progress.")),
        _stuck_rule("verification", "volume", _("The verification or repair of the volume makes no progress.")),
        _stuck_rule("move", "share", _("The move of the share makes no progress.")),
        *failover_rules(),
        AlertRule(
            "disk-full",
            "fullest_percent",
            threshold=DISK_FULL_PERCENT,
            clear_threshold=DISK_FULL_PERCENT - 2,
            note=disk_note,
        ),
        AlertRule(
            "memory",
            "memory_percent",
            threshold=MEMORY_FULL_PERCENT,
            clear_threshold=MEMORY_FULL_PERCENT - 5,
            note=memory_note,
        ),
    )
    return {rule.name: rule for rule in rules}


def current_values(rules: Iterable[AlertRule], samples: Mapping[str, NodeMetricsSample]) -> dict[str, dict[str, float]]:
    """Return rule name → node → current value. PromQL rules are left out."""
    metrics_by_id = node_metrics()
    return {
        rule.name: {node: metrics_by_id[rule.metric].value_of(sample) for node, sample in samples.items()}
        for rule in rules
        if rule.metric in metrics_by_id
    }


def _as_identity(key: str | SeriesIdentity) -> SeriesIdentity:
    return key if isinstance(key, SeriesIdentity) else SeriesIdentity(key)


def evaluate_rules[Key: (str, SeriesIdentity)](
    rules: Iterable[AlertRule], values: Mapping[str, Mapping[Key, float]], before: Iterable[Alert], now: float
) -> tuple[Alert, ...]:
    """Return the pending and firing alerts.

    `values` maps rule → series → value; NaN keeps the previous result. `before` is the result of the previous, recent
    evaluation. A series without a value raises no alert.
    """
    previous_alerts = {(alert.rule, alert.subject, alert.labels): alert for alert in before}

    def generate_alerts() -> Iterator[Alert]:
        for rule in rules:
            for key, value in values.get(rule.name, {}).items() if rule.enabled else ():
                subject, labels = _as_identity(key)
                previous = previous_alerts.get((rule.name, subject, labels))
                was_firing = previous is not None and previous.firing
                if rule.nodes and subject not in rule.nodes:
                    continue
                if math.isnan(value) and previous is not None:
                    yield previous
                elif _exceeds_threshold(rule, value, firing=was_firing):
                    since = previous.since if previous is not None else now
                    firing = was_firing or now - since >= rule.for_seconds
                    yield Alert(rule=rule.name, subject=subject, value=value, since=since, firing=firing, labels=labels)

    return tuple(generate_alerts())


def _exceeds_threshold(rule: AlertRule, value: float, *, firing: bool) -> bool:
    """Return whether the condition holds: against the threshold while pending, and the clear threshold while
    firing.
    """
    limit = rule.clear_threshold if firing and rule.clear_threshold is not None else rule.threshold
    return value > limit if rule.fires_above else value < limit


def preview_on_history[Key: (str, SeriesIdentity)](rule: AlertRule, history: Mapping[Key, Samples]) -> RulePreview:
    """Evaluate a rule on past values."""
    since = min((float(times[0]) for times, _values in history.values() if len(times)), default=None)
    return RulePreview(firing_periods(rule, history), since)


def firing_periods[Key: (str, SeriesIdentity)](
    rule: AlertRule, history: Mapping[Key, Samples]
) -> tuple[FiringPeriod, ...]:
    """Return the periods in which the rule would have fired, oldest first. Gaps in the data are not interpolated."""
    periods = [
        period
        for key, samples in history.items()
        for period in _series_firing_periods(rule, _as_identity(key), samples)
    ]
    return tuple(sorted(periods, key=lambda period: period.since))


def _series_firing_periods(rule: AlertRule, series: SeriesIdentity, samples: Samples) -> Iterator[FiringPeriod]:
    times, values = samples
    if rule.nodes and series.subject not in rule.nodes:
        return
    if not (values > rule.threshold if rule.fires_above else values < rule.threshold).any():
        return
    since: float | None = None
    last = math.nan
    firing = False
    for at, value in zip((*times.tolist(), math.nan), (*values.tolist(), math.nan), strict=True):
        if _exceeds_threshold(rule, value, firing=firing):
            since = at if since is None else since
            last = at
            firing = at - since >= rule.for_seconds
        elif since is not None:
            if firing:
                yield FiringPeriod(series.subject, since, last if math.isnan(value) else at, series.labels)
            since = None
            firing = False


def _stuck_rule(task: str, subject_label: str, note: str) -> AlertRule:
    query = f'max by ({NODE_LABEL}, task, {subject_label}) (nascluster_run_idle_seconds{{task="{task}"}})'
    return AlertRule(f"{task}-stuck", query=query, threshold=_STUCK_SECONDS, for_seconds=120, note=note)
