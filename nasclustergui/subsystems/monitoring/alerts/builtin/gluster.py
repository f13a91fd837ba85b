"""The alert rules for GlusterFS volumes."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.builtin.record import (
    BuiltinRule,
    EvidenceSite,
    Measure,
    MessageGroup,
    PlannedOutage,
    ProblemKeys,
    RuleMessage,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.shared import NODE_REPORTS, stuck_rule
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import AlertRule

_BRICK_UP_QUERY = 'gluster_brick_up{job="node"}'  # See resources/monitoring/bricks.py
# When the node last reported its bricks. The query still has a value after the report file is gone.
_LAST_BRICK_REPORT = 'last_over_time(node_textfile_mtime_seconds{file=~".*/nascluster-bricks.prom"}[1d])'
_BRICK_REPORT_AGE_QUERY = (
    f"max by ({NODE_LABEL}, instance) (node_time_seconds) - max by ({NODE_LABEL}, instance) ({_LAST_BRICK_REPORT})"
)
_SPLIT_BRAIN_QUERY = "max by (volume) (gluster_volume_split_brain_count)"  # See resources/monitoring/split_brain.py
_SPLIT_BRAIN_CHECKED_QUERY = "min by (volume) (gluster_volume_split_brain_checked)"
# The latest run decides, since a node that takes over runs after the one that failed.
_SNAPSHOT_FAILED_QUERY = (
    'max by (volume, period) (nascluster_snapshot_run_seconds{outcome="failed"}) '
    "== bool max by (volume, period) (nascluster_snapshot_run_seconds)"
)
_SET_HAS_BRICK_ON_NODE = f"on ({NODE_LABEL}, volume, set) gluster_brick_up == 1"  # Perhaps a replacement


def gluster_rules() -> Iterator[BuiltinRule]:
    yield BuiltinRule(
        rule=AlertRule(
            "brick-down",
            query=_BRICK_UP_QUERY,
            fires_above=False,
            threshold=1,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The brick is offline. Start the volume's offline bricks, or replace the disk."),
        ),
        condition=_("Brick offline for {time}"),
        message=RuleMessage(
            event=_("a brick of {volume} on {node} is offline"),
            ending=_("a brick of {volume} on {node} is online again"),
            labels=("brick",),
        ),
        problems=(ProblemKeys("gluster/({volume}/(down|server-quorum|unknown|set(/{set})?)?)?"),),
        lingers=True,
        group=MessageGroup.DISK,
        rank=3,
        explained_by=PlannedOutage.NODE,
        observed_while=_SET_HAS_BRICK_ON_NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "bricks-unknown",
            query=_BRICK_REPORT_AGE_QUERY,
            threshold=300,
            for_seconds=60,
            note=_("Prometheus receives no brick status from this node. Check nascluster-bricks.service."),
        ),
        condition=Measure(_("Age of the brick status (s)")),
        message=RuleMessage(
            event=_("{node} does not report its bricks"),
            ending=_("{node} reports its bricks again"),
            risk=_("A failure of its bricks would go unnoticed."),
        ),
        problems=(),
        is_window_problem=True,
        explained_by=PlannedOutage.NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "brick-suspect",
            query='nascluster_brick_suspect{job="node"}',
            threshold=0,
            for_seconds=300,
            severity=Severity.CRITICAL,
            note=_("The brick may have lost writes. Verify and repair its volume."),
        ),
        condition=_("Brick suspect for {time}"),
        message=RuleMessage(
            event=_("a brick of {volume} on {node} may have lost writes"),
            ending=_("a brick of {volume} on {node} is no longer suspect"),
            risk=_("Clients may read wrong content."),
            labels=("brick",),
        ),
        problems=(ProblemKeys("gluster/{volume}/suspect-bricks"),),
        is_about_storage=True,
        observed_while=f"on ({NODE_LABEL}, volume, set) gluster_brick_up",
    )
    yield BuiltinRule(
        rule=AlertRule(
            "replicas-differ",
            query='max by (volume) (nascluster_replica_differences{job="node"})',
            threshold=0,
            for_seconds=300,
            severity=Severity.CRITICAL,
            note=_("A verification has found entries that differ between the bricks. Repair them."),
        ),
        condition=_("Replicas differ for {time}"),
        message=RuleMessage(
            event=_("the copies of files in {volume} differ"),
            ending=_("the copies in {volume} are no longer known to differ"),
            risk=_("Clients may read wrong content."),
        ),
        problems=(ProblemKeys("gluster/{volume}/differences"),),
        names_node=False,
        evidence=EvidenceSite.EVERY_NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "split-brain",
            query=_SPLIT_BRAIN_QUERY,
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("Files are in split-brain, and clients cannot use them. Choose the copy to keep."),
        ),
        condition=_("Files in split-brain for {time}"),
        message=RuleMessage(
            event=_("files in {volume} are in split-brain"),
            ending=_("the split-brain in {volume} is resolved"),
            risk=_("These files have conflicting copies."),
        ),
        problems=(ProblemKeys("gluster/({volume}/(split-brain)?)?"),),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "split-brain-unknown",
            query=_SPLIT_BRAIN_CHECKED_QUERY,
            fires_above=False,
            threshold=1,
            for_seconds=3600,
            note=_("The volume cannot be checked for split-brain. Check its bricks and its pending heals."),
        ),
        condition=_("Split-brain check failing for {time}"),
        message=RuleMessage(
            event=_("volume {volume} cannot be checked for split-brain"),
            ending=_("volume {volume} is checked for split-brain again"),
        ),
        problems=(),
        names_node=False,
        superseded_by=(("brick-down", ("volume",)), ("node-silent", ())),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "volume-full",
            query="min by (volume) (gluster_volume_available_bytes)",  # See resources/monitoring/share_space.py
            fires_above=False,
            threshold=1,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("The volume is full, and clients cannot write. Add space, or delete files."),
        ),
        condition=_("Volume full for {time}"),
        message=RuleMessage(event=_("volume {volume} is full"), ending=_("volume {volume} is no longer full")),
        problems=(ProblemKeys("gluster/{volume}/writes/space"),),
        names_node=False,
        exists_while="on (volume) gluster_brick_up",
        lingers=True,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "snapshot-failed",
            query=_SNAPSHOT_FAILED_QUERY,
            threshold=0,
            for_seconds=300,
            note=_("The last run of a snapshot schedule failed. The Snapshots tab shows the cause."),
        ),
        condition=_("Snapshot schedule failed for {time}"),
        message=RuleMessage(
            event=_("a scheduled snapshot of {volume} has failed"),
            ending=_("the scheduled snapshots of {volume} work again"),
            risk=_("Recent changes have no previous versions."),
        ),
        problems=(ProblemKeys("gluster/{volume}/schedule/{period}"),),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
        observed_while="on (volume, period) nascluster_snapshot_run_seconds",
    )
    yield BuiltinRule(
        rule=stuck_rule("verification", "volume", _("The verification or repair of the volume makes no progress.")),
        condition=_("Verification stuck for {time}"),
        message=RuleMessage(
            event=_("the verification of {volume} is stuck on {node}"),
            ending=_("the verification of {volume} is no longer stuck on {node}"),
            advice=_("Check that the disks and the bricks of the volume respond."),
            risk=_("Differences between the copies may go unnoticed."),
        ),
        problems=(),
        observed_while=NODE_REPORTS,
    )
