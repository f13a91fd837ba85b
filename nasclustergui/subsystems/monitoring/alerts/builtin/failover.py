"""The alert rules for failover volumes. See resources/failover/nascluster_volume/status.py for their metrics."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.failover_volumes import FULL_BELOW_BYTES, LOW_METADATA_BYTES
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.builtin.ceph import BLOCKING_FAULTS, FULL_CODES
from nasclustergui.subsystems.monitoring.alerts.builtin.record import (
    BuiltinRule,
    EvidenceSite,
    Measure,
    MessageGroup,
    MessageVariant,
    PlannedOutage,
    ProblemKeys,
    RuleMessage,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.shared import A_VOLUME_IS_UNSERVED, held_space_template, listed
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import AlertRule

NEARLY_FULL_PERCENT = 85
_SILENT_SECONDS = 120  # An agent reports every ten seconds.
_AGENT = f"{NODE_LABEL}, volume"
_REPORT_TIME = "nascluster_failover_volume_reported_timestamp_seconds"
# By the node's own clock. A node that is down has no value. A report stays until its volume is deleted.
_NODE_TIME = f"max by ({NODE_LABEL}) (node_time_seconds)"
_REPORT_AGE = f"{_NODE_TIME} - on ({NODE_LABEL}) group_right () max by ({_AGENT}) ({_REPORT_TIME})"


def _current(metric: str) -> str:
    """Select the values of running agents, since the last report outlives a hang or a power cut."""
    return f"nascluster_failover_volume_{metric} and on ({_AGENT}) ({_REPORT_AGE} < {_SILENT_SECONDS})"


def _of_volume(metric: str) -> str:
    return f"max by (volume) ({_current(metric)})"


def _fault(metric: str, labels: str = "volume") -> str:
    """Select a finding of the holder, also while the volume moves. See resources/monitoring/failover_faults.py."""
    return f"max by ({labels}) (max_over_time(nascluster_failover_volume_{metric}[3m]))"


def _fault_of_share(metric: str) -> str:
    """The result has no share if the probes know none in the folder."""
    folders = _fault(metric, "volume, folder")
    return (
        "max by (volume, share) (max by (volume, folder, share) (nascluster_probe_share) "
        f"* on (volume, folder) group_left () {folders} or on (volume, folder) {folders})"
    )


def _query_of_volume(query: str) -> str:
    """Return the pipeline of a template that runs a query, in which %q is the alert's volume."""
    return f"query (printf `{query}` $labels.volume)"


def _growth_variant(event: str) -> tuple[MessageVariant, ...]:
    """Name the share that has grown. See resources/monitoring/recent_writes.py."""
    grown = _query_of_volume("nascluster_share_recent_ratio{volume=%q} > 0.5")
    return (MessageVariant(grown, event=event.replace("{share}", "{{ (first .).Labels.share }}")),)


MOUNTED_QUERY = f"{_of_volume('mounted')} or 0 * max by (volume) ({_REPORT_TIME})"
_USAGE_QUERY = f"100 * (1 - {_of_volume('available_bytes')} / {_of_volume('size_bytes')})"
_POOL_SHORTFALL_QUERY = f"sum({_of_volume('available_bytes')}) - min({_current('pool_available_bytes')})"
_HELD_BYTES = "nascluster_failover_volume_held_bytes{volume=%q}"
_VOLUME_EXISTS = f"on (volume) {_REPORT_TIME}"
_VOLUME_IS_FULL = f"on (volume) {_of_volume('available_bytes')} < {FULL_BELOW_BYTES}"
_SHARES_OF_VOLUME = _query_of_volume("max by (share) (nascluster_probe_share{volume=%q})")
_HOSTS_WITH_DOWN_OSDS = listed('query "max by (host) (nascluster_ceph_osd_down == 1)"', "host", before=" (", after=")")


def _outage_variants() -> tuple[MessageVariant, ...]:
    """The rules for Ceph stay silent about what has made the volume unavailable."""
    is_full = f'query `nascluster_ceph_check{{code=~"{FULL_CODES}"}}`'
    advice = _("The Ceph page shows what to do. No other node can take over, so do not reboot the holder.")
    blocked = _("failover volume {volume} is unavailable, because Ceph blocks it") + _HOSTS_WITH_DOWN_OSDS
    return (
        MessageVariant(
            is_full, event=_("failover volume {volume} is unavailable, because Ceph is full"), advice=advice
        ),
        MessageVariant(f"query `{BLOCKING_FAULTS}`", event=blocked, advice=advice),
    )


def failover_rules() -> Iterator[BuiltinRule]:
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-down",
            query=MOUNTED_QUERY,
            fires_above=False,
            threshold=1,
            for_seconds=90,  # Twice as long as a failover with Ceph's stock timeouts
            severity=Severity.CRITICAL,
            note=_("No node reports the failover volume as mounted. Check Ceph, CTDB and the volume's agents."),
        ),
        condition=_("Failover volume on no node for {time}"),
        message=RuleMessage(
            event=_("failover volume {volume} is unavailable"),
            ending=_("failover volume {volume} is available again"),
            particulars=listed(_SHARES_OF_VOLUME, "share", before=f". {_('Its shares:')} "),
            variants=_outage_variants(),
        ),
        problems=(ProblemKeys("share/failover/{volume}/unavailable"),),
        names_node=False,
        lingers=True,
        group=MessageGroup.OUTAGE,
        rank=4,
        explained_by=PlannedOutage.CLUSTER,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-stuck",
            query=f"max by ({_AGENT}) ({_current('stuck')})",
            threshold=0,
            for_seconds=300,
            note=_("The node cannot release the failover volume, so it cannot take it over again. Reboot the node."),
        ),
        condition=_("Failover volume not released for {time}"),
        message=RuleMessage(
            event=_("{node} cannot release failover volume {volume}"),
            ending=_("{node} has released failover volume {volume}"),
        ),
        problems=(ProblemKeys("share/failover/{volume}/node/{node}"),),
        exists_while=f"on ({_AGENT}) {_REPORT_TIME}",
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-agent-silent",
            query=_REPORT_AGE,
            threshold=_SILENT_SECONDS,
            for_seconds=180,
            note=_(
                "The failover volume's agent on this node no longer reports. Check nascluster-volume@VOLUME.service."
            ),
        ),
        condition=Measure(_("Age of the failover volume's status (s)")),
        message=RuleMessage(
            event=_("the agent of failover volume {volume} on {node} does not report"),
            ending=_("the agent of failover volume {volume} on {node} reports again"),
            advice=_("Check nascluster-volume@{volume}.service on {node}."),
        ),
        problems=(ProblemKeys("share/failover/{volume}/node/{node}"),),
        explained_by=PlannedOutage.NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-space",
            query=_USAGE_QUERY,
            threshold=NEARLY_FULL_PERCENT,
            clear_threshold=NEARLY_FULL_PERCENT - 2,
            for_seconds=60,
            note=_("The failover volume is nearly full. Add space, or delete files."),
        ),
        condition=Measure(_("Failover volume usage (%)")),
        message=RuleMessage(
            event=_("failover volume {volume} is nearly full"),
            ending=_("failover volume {volume} has space again"),
            particulars=held_space_template("volume", _HELD_BYTES),
            variants=_growth_variant(_("failover volume {volume} is nearly full, and share {share} has grown most")),
        ),
        problems=(ProblemKeys("share/failover/{volume}/space"),),
        names_node=False,
        superseded_by=(("failover-volume-full", ("volume",)),),
        exists_while=_VOLUME_EXISTS,
        explained_while=(_VOLUME_IS_FULL,),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-full",
            query=_of_volume("available_bytes"),
            fires_above=False,
            threshold=FULL_BELOW_BYTES,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The failover volume is full, and clients cannot write. Add space, or delete files."),
        ),
        condition=_("Failover volume full for {time}"),
        message=RuleMessage(
            event=_("failover volume {volume} is full"),
            ending=_("failover volume {volume} is no longer full"),
            particulars=held_space_template("volume", _HELD_BYTES),
            variants=_growth_variant(_("failover volume {volume} is full, and share {share} has grown most")),
        ),
        problems=(ProblemKeys("share/failover/{volume}/space", only_if_critical=True),),
        names_node=False,
        lingers=True,
        exists_while=_VOLUME_EXISTS,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-metadata",
            query=_of_volume("metadata_available_bytes"),
            fires_above=False,
            threshold=LOW_METADATA_BYTES,
            for_seconds=300,
            note=_("The failover volume is short of space for its metadata. Add space, or delete files."),
        ),
        condition=_("Failover volume short of metadata space for {time}"),
        message=RuleMessage(
            event=_("failover volume {volume} is short of space for metadata"),
            ending=_("failover volume {volume} has space for metadata again"),
        ),
        problems=(ProblemKeys("share/failover/{volume}/space"),),
        names_node=False,
        exists_while=_VOLUME_EXISTS,
        explained_while=(_VOLUME_IS_FULL,),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-pool-space",
            query=_POOL_SHORTFALL_QUERY,
            threshold=0,
            for_seconds=300,
            note=_(
                "Ceph cannot hold all that the failover volumes may still write. Replace failed disks, or add disks."
            ),
        ),
        condition=_("Ceph short of space for failover volumes for {time}"),
        message=RuleMessage(
            event=_("Ceph is short of space for the failover volumes"),
            ending=_("Ceph has space for the failover volumes again"),
            risk=_("If Ceph becomes full, all failover volumes stop."),
        ),
        problems=(ProblemKeys("share/failover-pool/space"),),
        names_node=False,
        exists_while=f"on () {_REPORT_TIME}",
        explained_while=(A_VOLUME_IS_UNSERVED,),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-volume-damaged",
            query=_fault("damaged"),
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("Restore the damaged files from a backup. The failover volume's page lists them."),
        ),
        condition=_("Failover volume damaged for {time}"),
        message=RuleMessage(
            event=_("a scrub has found damage on failover volume {volume}"),
            ending=_("failover volume {volume} has no known damage any more"),
            risk=_("Damaged files cannot be read."),
        ),
        problems=(ProblemKeys("share/failover/{volume}/scrub/damage"),),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
        exists_while=_VOLUME_EXISTS,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-snapshot-failed",
            query=_fault_of_share("snapshot_failed"),
            threshold=0,
            for_seconds=900,
            note=_("A snapshot schedule on the failover volume keeps failing. The Alerts page shows the cause."),
        ),
        condition=_("Snapshots on a failover volume failing for {time}"),
        message=RuleMessage(
            event=_("snapshots on failover volume {volume} fail"),
            ending=_("snapshots on failover volume {volume} no longer fail"),
            risk=_("Recent changes have no previous versions."),
            labels=("share",),
        ),
        problems=(ProblemKeys("share/smb/{share}/snapshots"),),
        names_node=False,
        observed_while="on (volume) nascluster_failover_volume_limits_lost",  # The holder's last maintenance run
        exists_while=_VOLUME_EXISTS,
        earlier_queries=("55502cf4",),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-snapshots-thinned",
            query=_fault_of_share("snapshots_thinned"),
            threshold=0,
            for_seconds=0,
            note=_("Add space, or let the schedules keep fewer snapshots."),
        ),
        condition=_("Snapshots deleted for lack of space"),
        message=RuleMessage(
            event=_("the oldest snapshots on failover volume {volume} were deleted for lack of space"),
            ending=_("failover volume {volume} has kept its snapshots for a day"),
            risk=_("The latest snapshot and yesterday's are kept."),
            labels=("share",),
        ),
        problems=(ProblemKeys("share/smb/{share}/thinned"),),
        names_node=False,
        exists_while=_VOLUME_EXISTS,
        repeat_interval="24h",
    )
    yield BuiltinRule(
        rule=AlertRule(
            "failover-limits-lost",
            query=_fault("limits_lost"),
            threshold=0,
            for_seconds=900,
            note=_("A share may fill the whole failover volume. The Alerts page shows the cause."),
        ),
        condition=_("Size limits not enforced for {time}"),
        message=RuleMessage(
            event=_("the size limits on failover volume {volume} cannot be enforced"),
            ending=_("the size limits on failover volume {volume} are maintained again"),
        ),
        problems=(ProblemKeys("share/smb/[^/]+/size/unenforced"),),
        names_node=False,
        exists_while=_VOLUME_EXISTS,
    )
