"""The alert rules for Ceph. See resources/monitoring/ceph_health.py for their metrics."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.builtin.record import (
    BuiltinRule,
    EvidenceSite,
    MessageGroup,
    MessageVariant,
    PlannedOutage,
    ProblemKeys,
    RuleMessage,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.shared import (
    A_VOLUME_IS_UNSERVED,
    FAILED_DISK,
    NODE_AWAY,
    SERVICES_ARE_MOVING,
    VOLUME_UNSERVED,
    listed,
)
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import AlertRule

FULL_CODES = "OSD_FULL|POOL_FULL"
_BLOCKING_CODES = f"PG_AVAILABILITY|{FULL_CODES}"  # Ceph only warns of two of them, although clients wait.
_OSD_DOWN_CODES = "(OSD|OSD_HOST|OSD_RACK|OSD_ROOT)_DOWN"
_NEARLY_FULL_CODES = "(OSD|POOL)_(NEAR|BACKFILL)FULL"
_OUTAGE_CODES = (  # What Ceph reports while a node or a disk is down, or in maintenance
    f"(MON|MGR)_DOWN|{_OSD_DOWN_CODES}|MDS_INSUFFICIENT_STANDBY|OSDMAP_FLAGS|OSD_FLAGS|OSD_SLOW_PING_TIME_.*|SLOW_OPS"
)
_NO_RESPONSE_CODE = "NO_RESPONSE"


def _checks(codes: str) -> str:
    return f'nascluster_ceph_check{{code=~"{codes}"}}'


def _with_code(query: str, code: str) -> str:
    return f'label_replace({query}, "code", "{code}", "", "")'


_NO_RESPONSE = _with_code("1 - max(nascluster_ceph_responds)", _NO_RESPONSE_CODE)
BLOCKING_FAULTS = f"max by (code) ({_checks(_BLOCKING_CODES)}) or {_NO_RESPONSE} > 0"
_ERROR_QUERY = (
    f'max by (code) (nascluster_ceph_check{{level="HEALTH_ERR"}} or {_checks(_BLOCKING_CODES)}) or {_NO_RESPONSE}'
)
# Ceph replaces one check with the next as a disk fills up, which is neither an end nor a new cause.
_NEARLY_FULL = _with_code(f"max({_checks(f'{_NEARLY_FULL_CODES}|OSD_FULL')})", "OSD_NEARFULL")
_WARNING_QUERY = (
    'max by (code) (nascluster_ceph_check{level!="HEALTH_ERR",'
    f'code!~"{_BLOCKING_CODES}|{_NEARLY_FULL_CODES}|PG_DEGRADED"}}) or {_NEARLY_FULL}'
)
_OSDS_BY_HOST = "max by (host, osd) (nascluster_ceph_osd_down)"  # Every monitor's node reports all of them.
_OSDS = f'max by ({NODE_LABEL}, osd) (label_replace({_OSDS_BY_HOST}, "{NODE_LABEL}", "$1", "host", "(.*)"))'
_DISK_OF_OSD = f'query (printf `{FAILED_DISK}{{osd=%q,disk!=""}}` (print $labels.osd))'
_OSD_DOWN_IS_MUTED = 'on () nascluster_ceph_muted{code="OSD_DOWN"}'
_SOMETHING_IS_DOWN = f"({NODE_AWAY} or {VOLUME_UNSERVED} or nascluster_ceph_osd_down == 1)"
_RESPONDS = "on () nascluster_ceph_responds == 1"
_CHECK_IS_OBSERVED = f"{_RESPONDS} unless on (code) nascluster_ceph_muted"
_IS_SILENT = "on () nascluster_ceph_responds == 0"


def _code(codes: str) -> tuple[tuple[str, str], ...]:
    return (("code", codes),)


def _variant(codes: str, event: str, ending: str, advice: str = "") -> MessageVariant:
    """Put a health check into words that need no knowledge of Ceph."""
    return MessageVariant(f'match "^({codes})$" (print $labels.code)', event=event, ending=ending, advice=advice)


def _add_space_advice() -> str:
    return _("Add disks with “Add space…” on the Storage page.")


def _error_variants() -> tuple[MessageVariant, ...]:
    return (
        _variant(FULL_CODES, _("Ceph is full, and blocks writes"), _("Ceph is no longer full"), _add_space_advice()),
        _variant("PG_AVAILABILITY", _("too few copies of some data are online"), _("all data can be accessed again")),
        _variant(
            "PG_DAMAGED|OSD_SCRUB_ERRORS",
            _("some copies in Ceph are damaged"),
            _("no copy in Ceph is damaged any more"),
        ),
        _variant("PG_RECOVERY_FULL", _("copies wait for room on a disk"), _("copies no longer wait for room")),
    )


def _warning_variants() -> tuple[MessageVariant, ...]:
    return (
        _variant(
            "OSD_NEARFULL", _("a disk of Ceph is nearly full"), _("Ceph's disks have space again"), _add_space_advice()
        ),
        _variant(
            "PG_BACKFILL_FULL",
            _("copies wait for room on a disk"),
            _("copies no longer wait for room"),
            _add_space_advice(),
        ),
        _variant(
            "SLOW_OPS|BLUESTORE_SLOW_OP_ALERT|OSD_SLOW_PING_TIME_.*",
            _("a disk or the network of Ceph is slow"),
            _("Ceph is no longer slow"),
        ),
        _variant(
            "PG_NOT_(DEEP_)?SCRUBBED",
            _("the check of the copies in Ceph is overdue"),
            _("Ceph has checked its copies again"),
        ),
        _variant(
            "OSDMAP_FLAGS|OSD_FLAGS",
            _("flags suspend some of Ceph's work"),
            _("no flag suspends Ceph's work any more"),
        ),
    )


def ceph_rules() -> Iterator[BuiltinRule]:
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-error",
            query=_ERROR_QUERY,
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
            labels=("code",),
            variants=_error_variants(),
        ),
        problems=(
            ProblemKeys(f"ceph/check/(?!({FULL_CODES})$){{code}}", only_if_critical=True),
            ProblemKeys(f"ceph/check/({FULL_CODES})", labels=_code(FULL_CODES)),
            ProblemKeys("ceph/(blocked|rule/[^/]+/shortfall)", labels=_code("PG_AVAILABILITY"), only_if_critical=True),
            ProblemKeys(
                "ceph/cephfs/[^/]+/outage/unavailable", labels=_code("MDS_ALL_DOWN|FS_DEGRADED|FS_WITH_FAILED_MDS")
            ),
        ),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
        observed_while=_CHECK_IS_OBSERVED,
        exists_while=_IS_SILENT,
        explained_while=(SERVICES_ARE_MOVING, f"on (code) (({BLOCKING_FAULTS}) and {A_VOLUME_IS_UNSERVED})"),
        lingers=True,
        group=MessageGroup.OUTAGE,
        rank=5,
        explained_by=PlannedOutage.CLUSTER,
        earlier_queries=("27f46ce2",),
    )
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-osd-down",
            query=f"{_OSDS} unless {_OSD_DOWN_IS_MUTED}",
            threshold=0,
            for_seconds=120,
            severity=Severity.CRITICAL,
            note=_("No fault of the disk itself is known. Start its service from the Overview, or replace the disk."),
        ),
        condition=_("OSD down for {time}"),
        message=RuleMessage(
            event=_("a disk in {node} is offline"),
            ending=_("a disk in {node} is online again"),
            risk=_("Ceph has lost the copies on this disk until it is back or replaced."),
            particulars=listed(_DISK_OF_OSD, "disk", before=" (", after=")"),
        ),
        problems=(ProblemKeys(f"ceph/check/{_OSD_DOWN_CODES}"), ProblemKeys("ceph/unused-osds")),
        evidence=EvidenceSite.ANY_NODE,
        observed_while=f"{_RESPONDS} unless {_OSD_DOWN_IS_MUTED}",
        exists_while=_IS_SILENT,
        # A node that is down may have another name in Ceph.
        explained_while=(
            f"on () ({NODE_AWAY} unless on ({NODE_LABEL}) {_OSDS})",
            A_VOLUME_IS_UNSERVED,
            f"on (osd) {FAILED_DISK} == 1",
        ),
        group=MessageGroup.DISK,
        rank=3,
        explained_by=PlannedOutage.NODE,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-degraded",
            query=f"max by (code) ({_checks('PG_DEGRADED')})",
            threshold=0,
            for_seconds=600,
            note=_("The Ceph page shows whether the missing copies are being rebuilt."),
        ),
        condition=_("Ceph without all copies for {time}"),
        message=RuleMessage(
            event=_("Ceph lacks copies of some data"),
            ending=_("Ceph has all copies of its data again"),
            risk=_("That data may not survive the failure of another disk."),
        ),
        problems=(ProblemKeys("ceph/(check/PG_DEGRADED|rule/[^/]+/shortfall)"),),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
        observed_while=_CHECK_IS_OBSERVED,
        exists_while=_IS_SILENT,
        explained_while=(f"on () {_SOMETHING_IS_DOWN}", 'on () ALERTS{alertname="disk-dead",alertstate="firing"}'),
        explained_by=PlannedOutage.CLUSTER,
    )
    yield BuiltinRule(
        rule=AlertRule(
            "ceph-warning",
            query=_WARNING_QUERY,
            threshold=0,
            for_seconds=600,
            note=_("The Ceph page shows what to do about Ceph's health checks."),
        ),
        condition=_("Ceph with a warning for {time}"),
        message=RuleMessage(
            event=_("Ceph warns of {code}"), ending=_("Ceph no longer warns of {code}"), variants=_warning_variants()
        ),
        problems=(
            ProblemKeys(f"ceph/check/(?!({_BLOCKING_CODES}|{_NEARLY_FULL_CODES}|PG_DEGRADED)$){{code}}"),
            ProblemKeys(f"ceph/check/{_NEARLY_FULL_CODES}", labels=_code("OSD_NEARFULL")),
            ProblemKeys("ceph/cephfs/[^/]+/outage/read-only", labels=_code("MDS_READ_ONLY")),
        ),
        names_node=False,
        evidence=EvidenceSite.ANY_NODE,
        observed_while=_CHECK_IS_OBSERVED,
        exists_while=_IS_SILENT,
        explained_while=(
            f"on (code) ({_checks(_OUTAGE_CODES)} and on () {_SOMETHING_IS_DOWN})",
            f"on (code) ({_NEARLY_FULL} and on () {_checks('OSD_FULL')})",
        ),
        explained_by=PlannedOutage.CLUSTER,
        earlier_queries=("887d1417",),
    )
