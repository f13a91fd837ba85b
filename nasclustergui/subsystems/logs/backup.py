"""What a cluster backup saves of the log collection. The logs themselves are not saved."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.machines.service_catalog import RSYSLOG
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.logs.loki_setup.backup import loki_backup_service


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="logs",
        title=_("Log collection"),
        stage=RebuildStage.MONITORING,
        units=("nascluster-logs.service",),
        paths=("/etc/nascluster/logs.conf", "/etc/logrotate.d/nascluster-logs", "/var/lib/nascluster-logs/installed"),
        packages=RSYSLOG.packages,
        ports=(RSYSLOG,),
        facts_script="printf '@unit %s\\n' syslog.socket rsyslog.service",  # The package would enable them.
    )
    yield loki_backup_service()
    yield BackupService(
        key="promtail",
        title="Promtail",
        units=("nascluster-promtail.service",),
        paths=("/etc/nascluster/promtail.yml",),
        manual_advice=_("Set it up again."),
    )
