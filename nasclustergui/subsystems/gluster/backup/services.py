"""What a cluster backup saves of GlusterFS."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.service_catalog import GLUSTERFS
from nasclustergui.subsystem.backup import BackupService, SavedService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.gluster.backup.restore import client_mount_steps, read_pool_steps
from nasclustergui.subsystems.gluster.boot_guard.program import LATE_DISKS_UNIT
from nasclustergui.subsystems.gluster.boot_guard.program import PROGRAM_FOLDER as BOOT_GUARD_DIRECTORY
from nasclustergui.subsystems.gluster.guard.model import GUARD_UNIT
from nasclustergui.subsystems.gluster.guard.model import PROGRAM_DIRECTORY as BRICK_GUARD_DIRECTORY
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.replicas.program import DIRECTORY as VERIFICATION_DIRECTORY
from nasclustergui.subsystems.gluster.tls.model import SECURE_ACCESS_FILE

_TLS_FILES = ("/etc/ssl/glusterfs.*", "/usr/lib/ssl/glusterfs.*")
_LIST_MOUNTS = """awk '$1 !~ /^#/ && $3 == "glusterfs" { print "@fstab", $0 }' /etc/fstab
awk '$3 == "fuse.glusterfs" { print "@mounted", $2 }' /proc/mounts"""


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="gluster",
        title=GLUSTERFS.title,
        stage=RebuildStage.STORAGE,
        units=(
            "glusterd.service",
            "nasclustergui-snapshot-*",
            LATE_DISKS_UNIT,
            GUARD_UNIT,
            "nascluster-verify-agent.socket",
            "nascluster-verify.timer",
        ),
        paths=(
            "/var/lib/glusterd",
            "/etc/glusterfs",
            *_TLS_FILES,
            "/usr/local/sbin/nasclustergui-snapshot",
            BOOT_GUARD_DIRECTORY,
            BRICK_GUARD_DIRECTORY,
            VERIFICATION_DIRECTORY,
            "/etc/systemd/system/nascluster-verify*.service",
        ),
        # A schedule soon deletes the logical volumes of the snapshots that exist now.
        excluded_paths=("/var/lib/glusterd/snaps/*", "/var/lib/glusterd/geo-replication/*/*"),
        packages=(*GLUSTERFS.packages, "xfsprogs"),
        ports=(GLUSTERFS,),
        in_use_test="ls /var/lib/glusterd/peers/* || ls /var/lib/glusterd/vols/*/info",
        facts_script=load_compact_script("gluster", "backup_facts.sh"),
        is_required=True,
        find_gap=_find_gap,
        read_steps=read_pool_steps,
    )
    yield BackupService(
        key="gluster-client",
        title=_("GlusterFS mounts"),
        stage=RebuildStage.STORAGE,
        paths=(*_TLS_FILES, SECURE_ACCESS_FILE),
        packages=("glusterfs-client",),
        presence_test="command -v mount.glusterfs",
        facts_script=_LIST_MOUNTS,
        read_steps=client_mount_steps,
    )
    yield BackupService(
        key="gluster-snapshots",
        title=_("GlusterFS snapshots"),
        paths=("/var/lib/glusterd/snaps",),
        presence_test="ls /var/lib/glusterd/snaps/*/info",
        manual_advice=_("The snapshots are not registered again. Their logical volumes keep using space."),
    )
    yield BackupService(
        key="geo-replication",
        title=_("Geo-replication"),
        paths=("/var/lib/glusterd/geo-replication/*/*.conf",),
        presence_test="ls /var/lib/glusterd/geo-replication/*/monitor.status",
        manual_advice=_("Create the geo-replication sessions again."),
    )
    yield BackupService(
        key="thin-arbiter",
        title=_("Thin arbiter"),
        units=("gluster-ta-volume.service",),
        paths=("/var/lib/glusterd/thin-arbiter",),
        manual_advice=_("Set it up again."),
    )


def backup_items(state: GlusterState) -> Iterator[str]:
    return (brick.name for volume in state.volumes for brick in volume.bricks)


def _find_gap(saved: SavedService) -> str:
    paths = ", ".join(saved.facts.get("missing", ()))
    return _("The disks of these bricks are not mounted: {paths}.").format(paths=paths) if paths else ""
