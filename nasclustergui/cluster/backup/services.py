"""The services that a cluster's subsystems declare for a backup."""

from nasclustergui.cluster.power.ups.backup import ups_backup_service
from nasclustergui.cluster.setup.checks.ownership import OWNER_FILE
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.machines.needrestart import EXCLUSIONS_FILE
from nasclustergui.registry import configured_subsystems
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage

PROGRESS_ROOT = "/var/lib/nascluster/restore"  # With one directory for each backup that was restored
_HEARTBEAT_FILES = (
    r"""tr -d "\"'" < /etc/nascluster/heartbeat.env | sed -n 's/^ETCDCTL_\(CACERT\|CERT\|KEY\)=/@path /p'"""
)


def declared_services(profile: Profile) -> list[BackupService]:
    """Return the services in the order in which they are restored."""
    own_files = BackupService(
        key="nascluster",
        title="NAS Cluster GUI",
        stage=RebuildStage.STORE,
        paths=("/etc/nascluster", "/usr/local/lib/nascluster", "/var/lib/nascluster", EXCLUSIONS_FILE),
        # These would make a node look shut down, or Loki set up although it is left out.
        excluded_paths=(
            PROGRESS_ROOT,
            "/var/lib/nascluster/data-disks",
            "/var/lib/nascluster/shutdown",
            "/etc/nascluster/loki.*",
            "/etc/nascluster/config.alloy*",
            "/etc/nascluster/promtail.*",
        ),
        presence_test="true",
        in_use_test=f"test -e {OWNER_FILE}",
    )
    heartbeat = BackupService(
        key="heartbeat",
        title=_("Heartbeat"),
        stage=RebuildStage.STORE,
        units=("nascluster-heartbeat.service",),
        packages=("etcd-client", "python3"),
        facts_script=_HEARTBEAT_FILES,
    )
    declared = (service for subsystem in configured_subsystems(profile) for service in subsystem.backup_services())
    return sorted((own_files, *declared, heartbeat, ups_backup_service()), key=lambda service: service.stage)
