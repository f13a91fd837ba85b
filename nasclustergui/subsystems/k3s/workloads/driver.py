"""Follow rollouts, and verify changes to workloads."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition, PostconditionFailed
from nasclustergui.subsystems.k3s.driver import UnchangedTimer, poll
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef, Workload
from nasclustergui.subsystems.k3s.parse import ApiObject, parse_object
from nasclustergui.subsystems.k3s.queries import get_object
from nasclustergui.subsystems.k3s.workloads.read import read_history
from nasclustergui.subsystems.k3s.workloads.rollout import RolloutProgress, rollout_progress

STABLE_SECONDS = 3.0
OBSTACLE_SECONDS = 20.0  # The kubelet retries a pull or a start after 10 s.
STALLED_SECONDS = 600.0  # The default progress deadline of a deployment.


def wait_for_rollout(manager: K3sManager, step: Step, job: Job) -> None:
    """Wait until the pods are ready and stay so. Raises NotInEffect with the reason if they do not."""
    ref = ObjectRef.from_key(step.driver_args["object"])

    def read_progress() -> RolloutProgress:
        raw = get_object(manager.find_ready_client(job), ref, job)
        return rollout_progress(manager.read_state_from_watches(job), _parse_workload(ref, raw), raw)

    progress_timer = UnchangedTimer()
    stall_timer = UnchangedTimer()
    for progress in poll(read_progress, job):
        text = _("{ready} of {desired} pods are updated and ready")
        text = text.format(ready=progress.ready, desired=progress.desired)
        job.report_progress(
            progress.blocked_reason or text, progress.ready / progress.desired if progress.desired else None
        )
        if progress_timer.seconds_unchanged(progress) >= STABLE_SECONDS and progress.is_complete:
            return
        limit = OBSTACLE_SECONDS if progress.blocked_reason else STALLED_SECONDS
        if stall_timer.seconds_unchanged((progress.ready, bool(progress.blocked_reason))) >= limit:
            error = PostconditionFailed(
                step.title, step.postconditions[-1].description, [f"{text}.", progress.blocked_reason]
            )
            error.hint = _("Kubernetes keeps trying. Fix the cause, or roll the change back.")
            raise error


def _parse_workload(ref: ObjectRef, raw: ApiObject) -> Workload:
    workload = parse_object(Kind(ref.kind), raw)
    assert isinstance(workload, Workload)
    return workload


def _read_workload(manager: K3sManager, condition: Postcondition, job: Job) -> Workload:
    ref = ObjectRef.from_key(condition.args["object"])
    return _parse_workload(ref, get_object(manager.find_ready_client(job), ref, job))


def verify_replicas(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    replicas = _read_workload(manager, condition, job).desired_count
    if replicas == int(condition.args["replicas"]):
        return ""
    return _("The workload is scaled to {n}. An autoscaler may be controlling it.").format(n=replicas)


def verify_image(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    images = {container.name: container.image for container in _read_workload(manager, condition, job).containers}
    image = images.get(condition.args["container"], "")
    return "" if image == condition.args["image"] else _("The container's image is “{image}”.").format(image=image)


def verify_revision(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    revisions = read_history(
        manager.find_ready_client(job), ObjectRef.from_key(condition.args["object"]), job
    ).revisions
    is_current = revisions and revisions[0].name == condition.args["name"]
    return "" if is_current else _("Another user or a controller has changed the object in the meantime.")


TASK_WAITERS = {"rollout": wait_for_rollout}
VERIFIERS = {"replicas": verify_replicas, "image": verify_image, "revision": verify_revision}
