"""What backup jobs need from the shares and from GlusterFS."""

from itertools import takewhile
from pathlib import PurePosixPath

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource, BackupState
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, with_mount_corrections
from nasclustergui.subsystems.share.model.state import ShareState


def share_sources(shares: ShareState) -> list[BackupSource]:
    """Return the SMB shares and NFS exports. Those that are on no volume have none."""
    smb = (share for share in shares.shares if not share.is_local_homes)
    return [
        *(BackupSource(share.volume, fixed_directory(share.directory), share.name) for share in smb),
        *(BackupSource(export.volume, export.directory, export.path) for export in shares.nfs.exports),
    ]


def fixed_directory(directory: str) -> str:
    """Return the folder above the first of Samba's variables, such as %U."""
    return "/".join(takewhile(lambda part: "%" not in part, PurePosixPath(directory.strip("/")).parts))


def require_share_source(shares: ShareState, name: str) -> BackupSource:
    smb_share = shares.find_share(name)
    for source in share_sources(shares):
        if source.volume and source.share == (smb_share.name if smb_share else name):
            return source
    raise NotFound(_("There is no share {name} on a volume.").format(name=name), field="share")


def with_snapshot_safety(plan: Plan, job: BackupJob, state: BackupState | None) -> Plan:
    """Keep the nodes from booting into the snapshots that the job takes. The steps appear when the plan is rebuilt."""
    volumes = {source.volume for source in job.sources}.difference(state.failover_volumes(job) if state else ())
    return with_mount_corrections(plan, SharedUuidMounts(tuple(sorted(volumes)))) if volumes else plan
