"""Docker's state as command-line tables and as JSON data. Both have the same fields, and the JSON names are stable."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import DASH, short_time
from nasclustergui.subsystems.docker.commands import masked_value
from nasclustergui.subsystems.docker.crash_loops import crash_loops
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.health import is_degraded, missing_task_count, task_failure_reason
from nasclustergui.subsystems.docker.model import Container, DockerState, SwarmNode, SwarmService

JsonRow = dict[str, Any]


def status_json(state: DockerState | None) -> JsonRow:
    """Return the JSON data; null if the state could not be read or no node has Docker."""
    if state is None or not any(engine.version for engine in state.engines):
        return {"docker": None}
    summary = pick_by_json_names(state, "swarm quorum managers")
    # "heard" is the released JSON name for the number of reachable managers
    summary |= {"heard": state.reachable_manager_count, "swarm_read_at": state.swarm_read_at}
    return {"docker": summary | {f"{kind}s": list_rows(state, kind) for kind in ("node", "service", "container")}}


def print_status_tables(state: DockerState | None, error: NasError | None, health: ObjectHealth) -> None:
    """Print the services, if there are any."""
    if state is not None and state.services:
        print_line()
        rows = list_rows(state, "service")
        print_table(health.add_to_table(format_table(rows), row_paths(rows, "service")))


def row_paths(rows: Sequence[JsonRow], kind: str) -> list[str]:
    """Return the object paths of the services or containers from `list_rows`."""
    return [f"docker/{kind}/{row['name']}" for row in rows]


def list_rows(state: DockerState, kind: str) -> list[JsonRow]:
    """Return all objects of a kind, as the command line names it."""
    if kind == "service":
        return [_service_row(state, service) for service in state.services]
    if kind == "node":
        return [_member_row(state, member) for member in state.members]
    if kind == "stack":
        degraded_by_stack = {
            name: [service.name for service in services if is_degraded(state, service)]
            for name, services in state.stacks.items()
        }
        return [
            {"name": name, "services": len(state.stacks[name]), "lacking": degraded}
            for name, degraded in degraded_by_stack.items()
        ]
    if kind == "container":
        pairs = ((engine.node, container) for engine in state.engines for container in engine.containers)
        return [_container_row(node, container) for node, container in pairs]
    objects = (
        (docker_object, f"{docker_object.node}/{docker_object.name}".lstrip("/"))
        for docker_object in state.objects
        if docker_object.kind == kind
    )
    return [
        {"name": name} | pick_by_json_names(item, "driver scope stack") for item, name in objects if not item.is_builtin
    ]


def _container_row(node: str, container: Container) -> JsonRow:
    # "said" is the released JSON name for Docker's status text
    row = {"name": f"{node}/{container.name}", "state": container.state, "said": container.status_text}
    return row | pick_by_json_names(container, "image ports service")


def _service_row(state: DockerState, service: SwarmService) -> JsonRow:
    ports = [f"{port.published or ''}→{port.target}/{port.protocol}" for port in service.published_ports]
    row = pick_by_json_names(service.spec, "name stack mode") | {
        "running": len(service.running_tasks),
        "wanted": service.desired_task_count,
    }
    error = task_failure_reason(service) if missing_task_count(service) else ""
    error = error or next((loop.latest.error for loop in crash_loops(service, state.swarm_read_at)), "")
    row |= {"image": service.spec.image, "ports": ports, "update": service.update_status.state, "error": error}
    return row | {"completed": len(service.completed_tasks) if service.spec.is_job else None}


def _member_row(state: DockerState, member: SwarmNode) -> JsonRow:
    details = {
        "tasks": len(list(state.tasks_on(member.id))),
        "labels": [masked_value("=".join(pair)) for pair in member.labels],
    }
    return (
        {"name": member.name, "role": member.role} | pick_by_json_names(member, "status availability version") | details
    )


def task_rows(state: DockerState, service: SwarmService) -> list[JsonRow]:
    """Return the service's tasks, by slot and newest first."""
    pairs = ((task, state.members_by_id.get(task.node_id)) for task in service.tasks)
    return [
        {"slot": task.slot, "node": member.name if member else task.node_id}
        | pick_by_json_names(task, "state since error")
        for task, member in pairs
    ]


def format_table(rows: Sequence[JsonRow]) -> list[tuple[str, ...]]:
    """Format the rows as a table with translated headers."""
    headers = _column_headers()
    if all(row.get("completed") is None for row in rows):  # only jobs have this field
        rows = [{name: value for name, value in row.items() if name != "completed"} for row in rows]
    cells = (tuple(_cell(name, value) for name, value in row.items()) for row in rows)
    return [tuple(headers[name] for name in rows[0]) if rows else (), *cells]


def _column_headers() -> dict[str, str]:
    """Map the JSON field names to their column headers."""
    return {
        "name": _("Name"),
        "node": _("Node"),
        "state": _("State"),
        "said": _("Status"),
        "image": _("Image"),
        "ports": _("Ports"),
        "service": _("Service"),
        "services": _("Services"),
        "lacking": _("Degraded"),
        "stack": _("Stack"),
        "mode": _("Mode"),
        "running": pgettext("task count", "Running"),
        "wanted": _("Desired"),
        "update": _("Update"),
        "error": _("Reason"),
        "role": _("Role"),
        "status": _("State"),
        "availability": _("Availability"),
        "version": _("Version"),
        "tasks": _("Tasks"),
        "labels": _("Labels"),
        "slot": _("Task"),
        "since": _("Since"),
        "driver": _("Driver"),
        "scope": pgettext("Docker object", "Scope"),
        "completed": _("Completed"),
    }


def _cell(name: str, value: Any) -> str:
    if value is None:
        return DASH
    if name == "error":
        text = explain_error(value).text
    elif name == "since":
        text = short_time(value)
    elif isinstance(value, list | tuple):
        text = ", ".join(value)
    else:
        text = str(value)
    return text or DASH
