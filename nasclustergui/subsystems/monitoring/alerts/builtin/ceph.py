"""The alert rules for Ceph."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.builtin.record import (
    BuiltinRule,
    MessageGroup,
    PlannedOutage,
    RuleMessage,
    among_others,
)
from nasclustergui.subsystems.monitoring.model import AlertRule

# See resources/monitoring/ceph_health.py. Ceph only warns of these two checks, although clients wait or cannot write.
_CEPH_ERROR_QUERY = (
    'max(nascluster_ceph_check{level="HEALTH_ERR"} or nascluster_ceph_check{code=~"PG_AVAILABILITY|POOL_FULL"}) '
    "or 1 - max(nascluster_ceph_responds)"
)
_CEPH_CHECKS = 'query "max by (code) (nascluster_ceph_check)" | sortByLabel "code"'
_CHECK_CODES = f"{{{{ range {_CEPH_CHECKS} }}}} ({{{{ .Labels.code }}}}){{{{ end }}}}"
_CEPH_OUTAGE_CHECKS = (  # What Ceph reports while a node is down, or in maintenance
    "(MON|MGR|OSD|OSD_HOST|OSD_RACK)_DOWN|PG_DEGRADED|PG_AVAILABILITY|MDS_INSUFFICIENT_STANDBY|OSDMAP_FLAGS|OSD_FLAGS|"
    "OSD_SLOW_PING_TIME_.*|SLOW_OPS"
)


def ceph_rules() -> Iterator[BuiltinRule]:
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-error",
            query=_CEPH_ERROR_QUERY,
            threshold=0,
            for_seconds=60,
            severity=Severity.CRITICAL,
            note=_("Ceph reports an error, blocks I/O or does not respond. The Ceph page shows what to do."),
        ),
        condition=_("Ceph with a serious fault for {time}"),
        message=RuleMessage(
            event=_("Ceph has a serious fault"),
            ending=_("Ceph's serious fault has ended"),
            risk=_("Data in Ceph may be unavailable or damaged."),
            particulars=_CHECK_CODES,
        ),
        problems=(among_others("ceph/(blocked|check/.+|cephfs/[^/]+/outage/unavailable|rule/[^/]+/shortfall)"),),
        names_node=False,
        lingers=True,
        group=MessageGroup.OUTAGE,
        rank=5,
        explained_by=PlannedOutage.CLUSTER,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-warning",
            query="max(nascluster_ceph_check)",
            threshold=0,
            for_seconds=600,
            note=_("The Ceph page shows what to do about Ceph's health checks."),
        ),
        condition=_("Ceph with a warning for {time}"),
        message=RuleMessage(
            event=_("Ceph reports a warning"),
            ending=_("Ceph's warning has ended"),
            particulars=_CHECK_CODES,
        ),
        problems=(among_others("ceph/(check/.+|cephfs/[^/]+/outage/read-only)"),),
        names_node=False,
        explained_by=PlannedOutage.CLUSTER,
        superseded_by=(("ceph-error", ()),),
        evidence_beyond_outage=f'nascluster_ceph_check{{code!~"{_CEPH_OUTAGE_CHECKS}"}}',
    )
