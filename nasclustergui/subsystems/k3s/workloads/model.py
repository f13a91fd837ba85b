"""The revisions of a workload."""

from dataclasses import dataclass

from nasclustergui.subsystems.k3s.model import Kind, ObjectRef

ROLLOUT_KINDS = (Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DAEMON_SET)
SCALABLE_KINDS = (Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.REPLICA_SET)
IMAGE_KINDS = (*ROLLOUT_KINDS, Kind.CRON_JOB)
ON_DELETE_STRATEGY = "OnDelete"  # The update strategy that never replaces a pod by itself.
MAX_REPLICAS = 10_000


@dataclass(frozen=True)
class Revision:
    """A pod template that a workload has had.

    A rollback gives it a new number. Its `name` stays, and a deployment remembers its `earlier_numbers`.
    """

    number: int
    name: str
    images: tuple[str, ...]
    created_at: float = 0.0
    earlier_numbers: tuple[int, ...] = ()


@dataclass(frozen=True)
class RolloutHistory:
    """A workload's revisions, the current one first."""

    workload: ObjectRef
    revisions: tuple[Revision, ...]
