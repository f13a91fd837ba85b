"""How each share is protected, from the report of the Protection page. No I/O."""

from nasclustergui.cluster.file_server.protection.model import DataKind, Protection, ProtectionFacts
from nasclustergui.cluster.file_server.protection.report import protection_report
from nasclustergui.cluster.file_server.shares.space import share_folder
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.subsystem import SHARE


def share_protections(state: ClusterState, facts: ProtectionFacts) -> dict[str, Protection]:
    return {item.name: item for item in protection_report(state, facts) if item.kind is DataKind.SMB_SHARE}


def are_snapshots_known(state: ClusterState, share: SmbShare, facts: ProtectionFacts) -> bool:
    """The report counts no snapshot both if there is none, and if they or the age of the folder are unknown."""
    folder = facts.folders.get(share_folder(share).location)
    is_age_known = folder is not None and folder.since is not None
    if share.share_volume.supports(VolumeFeature.SUBVOLUMES):
        shares = state.state_of(SHARE)
        failover_volume = shares.held_volume(share.share_volume) if shares else None
        subvolumes = failover_volume.subvolumes if failover_volume else None
        return subvolumes is not None and (share.directory in subvolumes or is_age_known)
    pool = state.state_of(GLUSTER)
    if volume := pool.volume(share.volume) if pool else None:
        return not volume.snapshot_count or (facts.snapshots is not None and is_age_known)
    return not share.volume
