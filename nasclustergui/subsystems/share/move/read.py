"""Read what a move must know besides the shares."""

from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup_coverage import BackupCoverage
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.file_import.model import ImportFacts
from nasclustergui.subsystems.share.file_import.read import read_import_facts
from nasclustergui.subsystems.share.model.move import move_record
from nasclustergui.subsystems.share.model.state import ShareState


@dataclass(frozen=True)
class MoveFacts:
    """`quotas` are those of the new volume, if it has any and the share has a limit or an earlier copy."""

    imports: ImportFacts
    backups: BackupCoverage | None = None
    quotas: VolumeQuotas | None = None


def read_move_facts(cluster: Cluster, state: ShareState, name: str, volume: str, job: Job) -> MoveFacts:
    share = state.require_share(name)
    needs_quotas = (share_spec(share).has_limit or move_record(share)) and volume in state.volumes
    return MoveFacts(
        read_import_facts(cluster.nodes, job),
        cluster.read_backup_coverage(job),
        cluster.read_volume_quotas(volume, job) if needs_quotas else None,
    )
