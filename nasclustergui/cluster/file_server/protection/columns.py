"""The protection table, shared by the window and the command line."""

from nasclustergui.cluster.file_server.protection.model import DataKind, NoBackupReason, Protection, ProtectionLevel
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_duration, short_time
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def protection_columns() -> list[Column[Protection]]:
    kinds = {
        DataKind.VOLUME: ("database", _("Volume")),
        DataKind.FAILOVER_VOLUME: ("database", _("Failover volume")),
        DataKind.SMB_SHARE: ("share-2", "SMB"),
        DataKind.NFS_EXPORT: ("share-2", "NFS"),
        DataKind.CEPH_IMAGE: ("disc", "Ceph"),
        DataKind.CEPH_FILE_SYSTEM: ("disc", "CephFS"),
        DataKind.DRBD_RESOURCE: ("copy", "DRBD"),
        DataKind.DOCKER_VOLUME: ("container", "Docker"),
        DataKind.K3S_CLAIM: ("boxes", "K3s"),
    }
    return [
        Column(
            _("Name"),
            lambda item: (item.name, kinds[item.kind][1]),
            ColumnKind.NAME,
            STRETCH,
            icon=lambda item: kinds[item.kind][0],
        ),
        Column(_("Status"), protection_badge, ColumnKind.STATE, 170, tip=_details_text),
        Column(_("Redundancy"), lambda item: item.redundancy or None, width=170, hide_below_width=900),
        Column(_("Last snapshot"), snapshot_text, width=120, sort_by=lambda item: item.last_snapshot),
        Column(_("Last backup"), lambda item: item.last_backup, ColumnKind.TIME, 120),
        Column(_("Last proven restore"), lambda item: item.last_proven_restore, ColumnKind.TIME, 150),
        Column(
            _("Work at risk"),
            _risk_text,
            width=110,
            tip=lambda _item: _("The work that would be lost with the whole cluster"),
            sort_by=lambda item: item.seconds_at_risk,
        ),
        Column(
            _("Last verified"),
            lambda item: item.verification or None,
            width=150,
            hide_below_width=1000,
            tip=lambda item: item.verification_details,
            sort_by=lambda item: item.last_verified,
        ),
    ]


def protection_badge(item: Protection) -> tuple[DisplayState, str]:
    badges = {
        ProtectionLevel.UNKNOWN: (DisplayState.UNKNOWN, _("Unknown")),
        ProtectionLevel.NONE: (DisplayState.WARNING, _("No backup")),
        ProtectionLevel.SNAPSHOTS_ONLY: (DisplayState.WARNING, _("Snapshots only")),
        ProtectionLevel.PARTIAL: (DisplayState.WARNING, _("Partly backed up")),
        ProtectionLevel.JOB_PROBLEM: (DisplayState.WARNING, _("Job needs attention")),
        ProtectionLevel.UNPROVEN: (DisplayState.INFO, _("Restore not proven")),
        ProtectionLevel.PROVEN: (DisplayState.OK, _("Restore proven")),
    }
    reasons = {NoBackupReason.NOT_YET: _("Not backed up yet"), NoBackupReason.EXCLUDED: _("Excluded")}
    if item.reason and item.level is not ProtectionLevel.JOB_PROBLEM:
        return DisplayState.WARNING, reasons[item.reason]
    if item.lacks_recovery_sheet:
        return DisplayState.WARNING, _("No recovery sheet")
    return badges[item.level]


def _details_text(item: Protection) -> str:
    return printable(item.details)


def snapshot_text(item: Protection) -> str | None:
    if item.last_snapshot:
        return short_time(item.last_snapshot)
    return _("Time unknown") if item.snapshots else None


def _risk_text(item: Protection) -> str:
    if item.seconds_at_risk is not None:
        return format_duration(item.seconds_at_risk)
    if not item.reason and item.level in (ProtectionLevel.UNKNOWN, ProtectionLevel.JOB_PROBLEM):
        return _("Unknown")
    return _("All the rest") if item.level is ProtectionLevel.PARTIAL else _("Everything")
