"""The status badges, icons and type names of Docker's objects."""

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.docker.crash_loops import crash_loops
from nasclustergui.subsystems.docker.health import (
    is_global_without_tasks,
    is_reachable,
    missing_task_count,
    task_failure_reason,
)
from nasclustergui.subsystems.docker.model import (
    Container,
    DockerState,
    SwarmService,
)
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge

PROBLEM_STATES = ("critical", "warn")  # services in these states are expanded when they first appear
CONTAINER_BADGE_STATES = {"running": "ok", "restarting": "warn", "dead": "critical"}  # all other states are "stopped"
OBJECT_ICONS = {"network": "network", "secret": "key-round", "config": "file-text", "volume": "database"}  # kind → icon


def service_status(service: SwarmService) -> tuple[str, str]:
    """Return the badge state of a service and the reason for it."""
    if is_global_without_tasks(service):
        return DisplayState.WARNING, _("not running on any node")
    update = service.update_status
    error = task_failure_reason(service) if missing_task_count(service) or update.state.endswith("paused") else ""
    if missing_task_count(service) and error:
        return "warn" if service.running_tasks else "critical", error
    if update.state.endswith("paused"):
        return "warn", error or update.message
    if missing_task_count(service):
        return DisplayState.BUSY, _("tasks starting")
    if service.spec.is_job:
        return (DisplayState.BUSY, _("job running")) if service.running_tasks else (DisplayState.OK, _("job completed"))
    if update.state in ("updating", "rollback_started"):
        return DisplayState.BUSY, _("updating") if update.state == "updating" else _("rolling back")
    return "ok" if service.desired_task_count else "stopped", ""


def service_badge(state: DockerState, service: SwarmService) -> StatusBadge:
    """Return a badge with the number of running tasks. Those on an unreachable node do not count."""
    badge_state, reason = service_status(service)
    if badge_state not in PROBLEM_STATES and crash_loops(service, state.swarm_read_at):
        badge_state = "warn"
        reason = _("crash loop")
    members = (state.members_by_id.get(task.node_id) for task in service.running_tasks)
    unreachable = [member.name for member in members if member is not None and not is_reachable(member)]
    if unreachable and badge_state == "ok":
        badge_state = "unknown"
        reason = _("unknown on {nodes}").format(nodes=summarize_names(unreachable))
    progress = len(service.completed_tasks) if service.spec.is_job else len(service.running_tasks) - len(unreachable)
    return StatusBadge(badge_state, f"{progress}/{service.desired_task_count}", reason)


def container_badge_state(container: Container) -> str:
    if container.fails_health_check:
        return DisplayState.WARNING
    return CONTAINER_BADGE_STATES.get(container.state, DisplayState.STOPPED)


def object_kind_labels() -> dict[str, str]:
    return {"network": _("Network"), "secret": _("Secret"), "config": _("Config"), "volume": _("Volume")}
