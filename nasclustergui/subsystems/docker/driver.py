"""Monitor Docker after a command until the change has converged or is certain to fail.

`Step.background_task` names the function in `TASK_WAITERS` that waits for a step's work.
`DockerManager` calls it after the step's command, passing `read`, which returns a fresh state.
"""

import time
from collections.abc import Callable, Iterator

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, NasError, NodeError, NotFound, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.docker.error_messages import CLEAN_EXIT, explain_error
from nasclustergui.subsystems.docker.flags import parse_seconds
from nasclustergui.subsystems.docker.model import DockerState, SwarmService

StateReader = Callable[[Job], DockerState]
TERMINAL_TASK_STATES = ("complete", "failed", "rejected", "shutdown", "orphaned", "remove")
ROLE_CHANGE_TIMEOUT = 60.0  # time allowed for a role change; a leader election may take half of it
UNSCHEDULABLE_SECONDS = 4.0  # a task that is unschedulable for this long will stay so


def command_error(node: str, command: Command, result: Result) -> CommandFailed:
    message, hint = explain_error(result.stderr)
    return CommandFailed(
        node, str(command), result.status, result.stderr, message=message, hint=hint, stdout=result.stdout
    )


def _poll_states(read: StateReader, job: Job, seconds: float = float("inf")) -> Iterator[DockerState]:
    """Yield a fresh state every second. Raise NasError after `seconds`, or if no manager has responded for a
    minute.
    """
    started_at = last_response_at = time.monotonic()
    while (now := time.monotonic()) - started_at < seconds and now - last_response_at < ROLE_CHANGE_TIMEOUT:
        try:
            state = read(job)
        except (ServiceDown, NodeError) as error:
            job.report_progress(str(error))
        else:
            if state.queried_manager or not state.swarm_id:
                last_response_at = now
            yield state
        job.sleep(1.0)
    text = _("Timed out ({state}).")
    hint = _("Docker continues in the background. Check the status before you try again.")
    raise NasError(text.format(state=job.activity_text.rstrip(".")), hint=hint)


# ---- Services


def wait_for_service(read: StateReader, step: Step, job: Job) -> None:
    """Wait until the services have converged and stayed up for the monitor period of their update policy."""
    is_rollback = step.command.argv[1:3] == ("service", "rollback")
    pending = {name: _ServiceMonitor(name, is_rollback) for name in step.driver_args["services"].split()}
    for state in _poll_states(read, job):
        if not state.queried_manager:  # the data predates the step
            continue
        for name in tuple(pending):
            if pending[name].has_converged(state, job):
                del pending[name]
        if not pending:
            return


class _ServiceMonitor:
    """Tracks the convergence of one service. With `is_rollback`, a completed rollback is not a failure."""

    def __init__(self, name: str, is_rollback: bool) -> None:
        self._name = name
        self._is_rollback = is_rollback
        self._since: dict[str, float] = {}  # condition → monotonic time at which it became true

    def has_converged(self, state: DockerState, job: Job) -> bool:
        """Return whether the service has converged. Raise NasError as soon as it is certain that it will not."""
        service = state.services_by_name.get(self._name)
        if service is None:
            raise NotFound(_("Service “{name}” no longer exists.").format(name=self._name))
        is_job = service.spec.is_job
        tasks_up = service.completed_tasks if is_job else service.running_tasks
        progress = _("{running} of {desired} tasks running").format(
            running=format_count(len(tasks_up)), desired=format_count(service.desired_task_count)
        )
        if reason := self._failure_reason(state, service, is_job):
            text, hint = explain_error(reason)
            outcome_hint = _("Tasks that have started are left in place: {state}.")
            if service.update_status.state == "rollback_completed":
                outcome_hint = _("Docker rolled the change back automatically: {state}.")
            hint = " ".join((hint, outcome_hint.format(state=progress))).strip()
            node_names = {
                state.members_by_id[task.node_id].name
                for task in service.tasks
                if task.error == reason and task.node_id in state.members_by_id
            }
            names = f"{self._name} ({', '.join(sorted(node_names))})" if node_names else self._name
            raise NasError(f"{names}: {text}", hint=hint, details=reason)
        # old tasks still run during an update
        if (updated := sum(task.spec_hash == service.spec_hash for task in tasks_up)) < len(tasks_up):
            progress = _("{n} of {desired} tasks replaced").format(
                n=format_count(updated), desired=format_count(service.desired_task_count)
            )
        job.report_progress(
            f"{self._name}: {progress}", updated / service.desired_task_count if service.desired_task_count else None
        )
        done = service.update_status.state in ("completed", "rollback_completed")
        active_tasks = [
            task
            for task in service.tasks
            if task.desired_state != "shutdown" and task.state not in TERMINAL_TASK_STATES
        ]
        is_converged = (
            len(tasks_up) == service.desired_task_count
            and (is_job or len(active_tasks) == len(tasks_up))
            and (done or not service.update_status.state)
        )
        # a task that exits is replaced by one with a new ID
        stable_seconds = self._duration_of(" ".join(task.id for task in tasks_up), is_converged)
        if is_job and service.spec.is_global:  # its tasks, which determine the desired count, may not exist yet
            done = bool(tasks_up)
        elif is_job:
            done = True
        return is_converged and (done or stable_seconds >= parse_seconds(service.spec.value("update-monitor")))

    def _duration_of(self, key: str, is_true: bool) -> float:
        """Return for how many seconds the condition has been true."""
        if not is_true:
            self._since.pop(key, None)
            return 0.0
        return time.monotonic() - self._since.setdefault(key, time.monotonic())

    def _failure_reason(self, state: DockerState, service: SwarmService, is_job: bool) -> str:
        """Return why the service cannot converge, in Docker's words; "" if it still can."""
        update = service.update_status
        tasks = sorted(service.current_tasks, key=lambda task: -task.state_changed_at)
        scheduling_error = next((task.error for task in tasks if task.state == "pending" and task.error), "")
        stopping_on = {
            task.node_id
            for task in tasks
            if task.desired_state == "shutdown" and task.state not in TERMINAL_TASK_STATES
        }
        if any(state.members_by_id[member].ready for member in stopping_on & {*state.members_by_id}):
            scheduling_error = ""  # a task that is shutting down will free its port, memory and so on
        if self._duration_of("unschedulable", bool(scheduling_error)) >= UNSCHEDULABLE_SECONDS:
            return scheduling_error
        failure_states = {"failed", "rejected"} if is_job else {"failed", "rejected", "complete"}
        ended = [task for task in tasks if task.state in failure_states]
        if update.state.endswith("paused") or (update.state == "rollback_completed" and not self._is_rollback):
            return next((task.error for task in ended if task.error), update.message)
        ended = [task for task in ended if task.state_changed_at >= service.updated_at and not update.state]
        has_given_up = ended and not any(task.desired_state in ("running", "ready", "complete") for task in tasks)
        if is_job and service.spec.value("restart-condition") == "none":
            has_given_up = bool(ended)
        return (ended[0].error or CLEAN_EXIT) if len(ended) > 1 or has_given_up else ""


# ---- Swarm nodes


def wait_until_drained(read: StateReader, step: Step, job: Job) -> None:
    """Wait until the node has no tasks left, or is down and cannot stop them."""
    for state in _poll_states(read, job):
        tasks = [
            task for service in state.services for task in service.tasks if task.node_id == step.driver_args["member"]
        ]
        remaining = [task for task in tasks if task.state not in TERMINAL_TASK_STATES]
        member = state.members_by_id.get(step.driver_args["member"])
        if state.queried_manager and (not remaining or member is None or not member.ready):
            return
        job.report_progress(_("Tasks still running on the node: {n}").format(n=format_count(len(remaining))))


def wait_for_swarm_node(read: StateReader, step: Step, job: Job) -> None:
    """Wait until the node is a "manager", a "worker", "active" in either role, or "gone" from the swarm.

    `step.driver_args["is"]` says which of these is expected.
    """
    for state in _poll_states(read, job, ROLE_CHANGE_TIMEOUT):
        engine = state.engine(step.driver_args["node"])
        member = state.members_by_id.get(engine.swarm_node_id) if engine else None
        if engine is None or not engine.is_usable:
            job.report_progress(engine.error if engine else step.title)
            continue
        is_active = engine.local_node_state == "active" and member is not None and member.ready
        is_reached = {
            "gone": engine.local_node_state == "inactive",
            "active": is_active,
            "manager": is_active and engine.is_manager and state.has_quorum,
            "worker": is_active and not engine.is_manager,
        }
        if is_reached[step.driver_args["is"]]:
            return


def wait_for_quorum(read: StateReader, step: Step, job: Job) -> None:
    """Wait until the node is the leader of a swarm with quorum."""
    node = step.driver_args["node"]
    for state in _poll_states(read, job, ROLE_CHANGE_TIMEOUT):
        if state.has_quorum and state.leader and state.leader.profile_node == node:
            return


# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS = {
    "service": wait_for_service,
    "drained": wait_until_drained,
    "member": wait_for_swarm_node,
    "quorum": wait_for_quorum,
}
