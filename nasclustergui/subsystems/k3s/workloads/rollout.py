"""Judge the progress of a rollout by the workload's pods."""

from typing import NamedTuple

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.k3s.diagnosis import diagnose_pod
from nasclustergui.subsystems.k3s.model import K3sState, Kind, Pod, Workload
from nasclustergui.subsystems.k3s.parse import ApiObject
from nasclustergui.subsystems.k3s.workloads.model import ON_DELETE_STRATEGY


class RolloutProgress(NamedTuple):
    """How far a rollout is.

    Attributes:
        ready: The pods that are ready and need no update.
        blocked_reason: What currently keeps it from finishing, or "".
        restarts: Of all containers. One without a readiness probe counts as ready between its crashes.
    """

    ready: int
    desired: int
    is_complete: bool = False
    blocked_reason: str = ""
    restarts: int = 0


def rollout_progress(state: K3sState, workload: Workload, raw: ApiObject) -> RolloutProgress:
    """Return the progress. `workload` is parsed from `raw`, which was read after the change; `state` may be older."""
    if workload.observed_generation < workload.generation:
        return RolloutProgress(ready=0, desired=workload.desired_count)
    pods = [pod for pod in state.pods_of(workload) if not pod.is_finished]
    active = [pod for pod in pods if not pod.terminating]
    if workload.kind == Kind.DAEMON_SET and len(active) > workload.desired_count:  # It no longer counts a dead node.
        active = [pod for pod in active if not pod.node_lost]
    current = [pod for pod in active if _is_current(state, workload, raw, pod)]
    ready = sum(pod.is_serving for pod in current)
    if ready == len(active) == workload.desired_count:
        return RolloutProgress(
            ready, workload.desired_count, is_complete=True, restarts=sum(pod.restarts for pod in current)
        )
    if any(pod.terminating and not pod.node_lost for pod in pods):  # It may hold what a new pod waits for.
        return RolloutProgress(ready, workload.desired_count)
    obstacle = _first_fault(current) or workload.failure_message
    if not obstacle and workload.kind == Kind.STATEFUL_SET and (old_fault := _first_fault(pods)):
        obstacle = join_sentences(old_fault, _("A stateful set does not replace a broken pod until it is deleted."))
    return RolloutProgress(ready, workload.desired_count, blocked_reason=obstacle)


def _first_fault(pods: list[Pod]) -> str:
    for pod in pods:
        diagnosis = diagnose_pod(pod)
        if diagnosis.is_fault and not pod.is_serving:
            return f"{pod.name}: {diagnosis.explanation}"
    return ""


def _is_current(state: K3sState, workload: Workload, raw: ApiObject, pod: Pod) -> bool:
    """Return whether the controller will keep the pod."""
    if workload.paused or workload.update_strategy == ON_DELETE_STRATEGY or workload.kind == Kind.REPLICA_SET:
        return True
    if workload.kind == Kind.DEPLOYMENT:
        replica_set = state.objects.get(pod.owner) if pod.owner else None
        # With the strategy Recreate, the revision changes only after the old pods have stopped.
        return (
            isinstance(replica_set, Workload)
            and replica_set.revision == workload.revision
            and workload.updated_count > 0
        )
    if workload.kind == Kind.DAEMON_SET:
        # A rollback keeps pods of an older generation that already have the template.
        generation = raw["metadata"].get("annotations", {}).get("deprecated.daemonset.template.generation")
        all_updated = workload.updated_count == workload.ready_count == workload.desired_count
        return all_updated or pod.labels.get("pod-template-generation") == generation
    partition = raw["spec"].get("updateStrategy", {}).get("rollingUpdate", {}).get("partition", 0)
    ordinal = int(pod.name.rpartition("-")[2])
    is_held_back = ordinal < partition
    return bool(is_held_back or pod.labels.get("controller-revision-hash") == raw["status"].get("updateRevision"))
