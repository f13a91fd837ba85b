"""Events of the swarm and its services, found by comparing two consecutive states."""

from collections.abc import Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.health import is_reachable, task_failure_reason
from nasclustergui.subsystems.docker.model import DockerState, SwarmService
from nasclustergui.subsystems.docker.spec import differences

EventFields = tuple[Severity, str, str, str]  # severity, title ("{name}" stands for the subject), text, subject


def changes(before: DockerState, state: DockerState) -> tuple[Event, ...]:
    """Return the events between two states of the same swarm.

    If no engine responds, the connection is assumed to be at fault.
    """
    if not state.swarm_id or before.swarm_id != state.swarm_id or not any(engine.is_usable for engine in state.engines):
        return ()
    events = (*_member_changes(before, state), *_service_changes(before, state))
    return tuple(
        Event(at=wall_time(), severity=severity, title=title.replace("{name}", subject), text=text, subject=subject)
        for severity, title, text, subject in events
    )


def _member_changes(before: DockerState, state: DockerState) -> Iterator[EventFields]:
    titles = {
        "active": _("Swarm node {name} is active again"),
        "pause": _("Swarm node {name} was paused"),
        "drain": _("Swarm node {name} was set to drain"),
    }
    if state.leader and (before.leader is None or state.leader.id != before.leader.id):
        yield Severity.INFO, _("{name} is now the Swarm leader"), "", state.leader.name
    for member_id, member in (before.members_by_id | state.members_by_id).items():
        previous = before.members_by_id.get(member_id, member)
        if member_id not in before.members_by_id:
            yield Severity.INFO, _("{name} joined the swarm"), "", member.name
        elif member_id not in state.members_by_id:
            yield Severity.INFO, _("{name} left the swarm"), "", member.name
        if is_reachable(previous) and not is_reachable(member):
            yield Severity.WARN, _("Lost contact with Docker on {name}"), "", member.name
        elif is_reachable(member) and not is_reachable(previous):
            yield Severity.OK, _("Reconnected to Docker on {name}"), "", member.name
        if previous.availability != member.availability and member.availability in titles:
            yield Severity.INFO, titles[member.availability], "", member.name
        if previous.is_manager != member.is_manager:
            yield (
                Severity.INFO,
                _("{name} is now a Swarm manager") if member.is_manager else _("{name} is now a Swarm worker"),
                "",
                member.name,
            )


def _service_changes(before: DockerState, state: DockerState) -> Iterator[EventFields]:
    updates = {
        "completed": (Severity.OK, _("Service {name} was updated")),
        "paused": (Severity.WARN, _("Service {name}: update paused")),
        "rollback_started": (Severity.WARN, _("Service {name} is rolling back")),
        "rollback_completed": (Severity.WARN, _("Service {name} was rolled back")),
    }
    for name, service in (before.services_by_name | state.services_by_name).items():
        previous = before.services_by_name.get(name, service)
        if name not in before.services_by_name:
            yield Severity.INFO, _("Service {name} was created"), "", name
        elif name not in state.services_by_name:
            yield Severity.INFO, _("Service {name} was removed"), "", name
        previous_nodes = _slot_nodes(previous)
        replicas = service.spec.replicas
        update_state = service.update_status.state
        changed = differences(previous.spec, service.spec) if previous.spec != service.spec else ()
        if changed and replicas != previous.spec.replicas and len(changed) == 1:
            title = ngettext("{name}: {old} → {n} replica", "{name}: {old} → {n} replicas", replicas)
            yield Severity.INFO, title.format(name=name, old=previous.spec.replicas, n=replicas), "", name
        elif changed:
            text = ", ".join(
                f"{difference.setting}: {difference.old or DASH} → {difference.new or DASH}" for difference in changed
            )
            yield Severity.INFO, _("Service {name} was changed"), text, name
        if previous.update_status.state != update_state and update_state in updates:
            severity, title = updates[update_state]
            yield (
                severity,
                title,
                explain_error(service.update_status.message).text if severity is Severity.WARN else "",
                name,
            )
        moved = [
            member_id
            for slot, member_id in _slot_nodes(service).items()
            if previous_nodes.get(slot, member_id) != member_id
        ]
        if (
            moved
            and not changed
            and not task_failure_reason(service)
            and update_state not in ("updating", "rollback_started")
        ):
            nodes = summarize_names(
                state.members_by_id[node_id].name for node_id in moved if node_id in state.members_by_id
            )
            title = ngettext("{n} task of {name} moved to {nodes}", "{n} tasks of {name} moved to {nodes}", len(moved))
            yield Severity.INFO, title.format(n=len(moved), name=name, nodes=nodes), "", name


def _slot_nodes(service: SwarmService) -> dict[int, str]:
    """Map each slot to the node of its newest task."""
    return {task.slot: task.node_id for task in reversed(service.tasks) if task.slot and task.node_id}
