"""Follow rollouts."""

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.subsystems.k3s.driver import UnchangedTimer, wait_through_outages
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import ObjectRef
from nasclustergui.subsystems.k3s.queries import get_object
from nasclustergui.subsystems.k3s.workloads.read import parse_workload
from nasclustergui.subsystems.k3s.workloads.rollout import rollout_progress

STABLE_SECONDS = 3.0
OBSTACLE_SECONDS = 20.0  # The kubelet retries a pull or a start after 10 s.
STALLED_SECONDS = 600.0  # The default progress deadline of a deployment.


def wait_for_rollout(manager: K3sManager, step: Step, job: Job) -> None:
    """Wait until the pods are ready and stay so. Raises PostconditionFailed with the reason if they do not."""
    ref = ObjectRef.from_key(step.driver_args["object"])
    progress_timer = UnchangedTimer()
    stall_timer = UnchangedTimer()

    def find_pending() -> str:
        raw = get_object(manager.find_ready_client(job), ref, job)
        progress = rollout_progress(manager.read_state_from_watches(job), parse_workload(ref, raw), raw)
        text = _("{ready} of {desired} pods are updated and ready")
        text = text.format(ready=progress.ready, desired=progress.desired)
        job.report_progress(
            progress.blocked_reason or text, progress.ready / progress.desired if progress.desired else None
        )
        if progress_timer.seconds_unchanged(progress) >= STABLE_SECONDS and progress.is_complete:
            return ""
        limit = OBSTACLE_SECONDS if progress.blocked_reason else STALLED_SECONDS
        if stall_timer.seconds_unchanged((progress.ready, bool(progress.blocked_reason))) >= limit:
            error = PostconditionFailed(
                step.title, step.postconditions[-1].description, [f"{text}.", progress.blocked_reason]
            )
            error.hint = _("Kubernetes keeps trying. Fix the cause, or roll the change back.")
            raise error
        return text

    wait_through_outages(find_pending, job)


TASK_WAITERS = {"rollout": wait_for_rollout}
