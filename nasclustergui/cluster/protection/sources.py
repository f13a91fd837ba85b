"""What backup jobs need from the shares and from GlusterFS."""

from __future__ import annotations

from itertools import takewhile
from pathlib import PurePosixPath

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, with_mount_corrections
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.storage.interface import StorageFeature
from nasclustergui.subsystems.share.storage.lookup import require_feature, storage_of


def share_sources(shares: ShareState) -> list[BackupSource]:
    """Return the SMB shares and NFS exports. Those that are on no GlusterFS volume have none."""
    smb = (share for share in shares.shares if not share.is_local_homes)
    return [
        *(BackupSource(share.gluster_volume, fixed_directory(share.directory), share.name) for share in smb),
        *(BackupSource(export.volume, export.directory, export.path) for export in shares.nfs.exports),
    ]


def fixed_directory(directory: str) -> str:
    """Return the folder above the first of Samba's variables, such as %U."""
    return "/".join(takewhile(lambda part: "%" not in part, PurePosixPath(directory.strip("/")).parts))


def require_share_source(shares: ShareState, name: str) -> BackupSource:
    smb_share = shares.find_share(name)
    if smb_share:
        require_feature(storage_of(shares, smb_share), StorageFeature.BACKUPS, field="share")
    for source in share_sources(shares):
        if source.volume and source.share == (smb_share.name if smb_share else name):
            return source
    raise NotFound(_("There is no share {name} on a GlusterFS volume.").format(name=name), field="share")


def with_snapshot_safety(plan: Plan, job: BackupJob) -> Plan:
    """Keep the nodes from booting into the snapshots that the job takes. The steps appear when the plan is rebuilt."""
    return with_mount_corrections(plan, SharedUuidMounts(tuple(sorted({source.volume for source in job.sources}))))
