"""The backup jobs, which depend on the volumes and shares that they copy and on the nodes that run them."""

from collections.abc import Iterator

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    failover_volume_path,
    nfs_export_path,
    node_paths,
    open_row_action_id,
    smb_share_path,
)
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.backup.columns import job_badge
from nasclustergui.subsystems.backup.health import SHOW_JOB_ACTION
from nasclustergui.subsystems.backup.model import BackupSource, BackupState


def job_path(name: str) -> str:
    return resource_path("backup", "job", name)


def cluster_objects(state: BackupState) -> Iterator[ClusterObject]:
    for status in state.jobs:
        sources = [path for source in status.job.sources for path in _source_paths(state, source)]
        yield ClusterObject(
            path=job_path(status.name),
            name=status.name,
            category=_("Backup job"),
            icon="shield",
            open_action_id=open_row_action_id(SHOW_JOB_ACTION, status.name),
            status=job_badge(state, status),
            depends_on=[*sources, *node_paths(status.job.node_names)],
        )


def _source_paths(state: BackupState, source: BackupSource) -> Iterator[str]:
    if source.share:
        yield nfs_export_path(source.share) if source.share.startswith("/") else smb_share_path(source.share)
    yield state.share_volume(source.volume).object_path


def problem_objects(state: BackupState, problem: Problem) -> Iterator[str]:
    if problem.key.startswith(f"backup/{problem.subject}/"):
        yield job_path(problem.subject)
    elif problem.key == f"backup/volume:{problem.subject}":
        yield failover_volume_path(problem.subject)
