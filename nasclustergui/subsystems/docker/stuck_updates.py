"""Detect updates that wait forever: with the "start-first" order, each new task needs capacity alongside the
old one.
"""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.model import DockerState, ServiceSpec, SwarmService
from nasclustergui.subsystems.docker.placement import ineligibility_reason_with_tasks

_IN_PROGRESS = ("updating", "rollback_started")


def stuck_update_problems(service: SwarmService) -> Iterator[Problem]:
    """Report an update whose next task cannot be scheduled while the old tasks are still running."""
    waiting = [
        task for task in service.tasks if task.desired_state == "running" and task.state == "pending" and task.error
    ]
    if service.update_status.state in _IN_PROGRESS and waiting:
        yield Problem(
            key=f"docker/service/{service.name}",
            severity=Severity.WARN,
            title=_("The update of service {service} is stuck").format(service=service.name),
            text=join_sentences(explain_error(waiting[0].error).text, _("The old tasks keep running.")),
            advice=(start_first_advice(),),
            action=Action("docker.service", service.name, _("Show service")),
            subject=service.name,
        )


def start_first_advice() -> str:
    return _("Free up capacity for one more task, or use the update order “stop-first”.")


def why_update_would_wait(state: DockerState, spec: ServiceSpec) -> str:
    """Return why no node can accept a new task while the service's old ones are running, or ""."""
    service = state.services_by_name.get(spec.name)
    if spec.value("update-order") != "start-first" or service is None or not service.running_tasks:
        return ""
    reasons = {
        member.id: ineligibility_reason_with_tasks(
            spec, member, (other.spec for other, _task in state.tasks_on(member.id))
        )
        for member in state.members
    }
    if spec.is_global:  # each task is replaced on its own node
        return next((reason for task in service.running_tasks if (reason := reasons.get(task.node_id))), "")
    return " ".join(reasons.values()) if all(reasons.values()) else ""
