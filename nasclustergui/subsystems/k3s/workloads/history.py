"""A workload's revisions, for the rollback dialog and the command line."""

from nasclustergui.core.job import Job
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import ObjectRef
from nasclustergui.subsystems.k3s.recording import RecordedDetailKind, read_recorded_detail
from nasclustergui.subsystems.k3s.workloads.model import RolloutHistory
from nasclustergui.subsystems.k3s.workloads.read import read_history


def load_history(manager: K3sManager, ref: ObjectRef, job: Job) -> RolloutHistory:
    """Read the revisions from a ready server or, during playback, from the recording."""
    if (playback := manager.cluster.playback) is not None:
        return read_recorded_detail(playback, RecordedDetailKind.HISTORY, ref, RolloutHistory)
    return read_history(manager.find_ready_client(job), ref, job)
