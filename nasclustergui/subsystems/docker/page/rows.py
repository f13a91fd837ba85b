"""The rows of the page's tables: services with their tasks, nodes, containers, and networks and data."""

import time
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Any, NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, language
from nasclustergui.core.units import exact_time, format_date, format_duration, to_local_time
from nasclustergui.subsystems.docker.badges import (
    OBJECT_ICONS,
    PROBLEM_STATES,
    container_badge_state,
    object_kind_labels,
    service_badge,
)
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.health import (
    is_reachable,
    lacks_tasks,
)
from nasclustergui.subsystems.docker.model import (
    DockerObject,
    DockerState,
    SwarmNode,
    SwarmService,
    SwarmTask,
)
from nasclustergui.subsystems.docker.row_data import NodeContainer, object_key, stack_key
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.tables.tree import Tree, state_column_width
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState


class TableContent(NamedTuple):
    columns: Sequence[Column[Any]]
    items: Sequence[Any]
    key_of: Callable[[Any], str]


STATUS_COLUMN = 1  # in the rows of stacks, services and tasks
# Docker's task state → badge state; all other states are "busy"
TASK_BADGE_STATES = {"running": "ok", "new": "wait", "pending": "wait", "failed": "critical", "rejected": "critical"}
TASK_BADGE_STATES |= {"complete": "stopped", "shutdown": "stopped", "remove": "stopped", "orphaned": "unknown"}
FULL_RATIO = 0.9  # the reserved share of CPU or memory above which a node counts as full


def status_cell(badge_state: str, text: str, error: str, stale: bool) -> Cell:
    """Return a status cell. `error` is Docker's raw message."""
    error = error and explain_error(error).text
    return Cell(
        text, CellKind.STATE, state=DisplayState.STALE if stale else badge_state, secondary_text=error, tip=error
    )


def format_date_time(at: float) -> str:
    """Format a local time to the minute, such as "12 Mar 03:12"."""
    return f"{format_date(at)} {time.strftime('%H:%M', to_local_time(at))}"


def age_cell(at: float, stale: bool) -> Cell:
    """Return a cell such as "3 h 5 min ago", with the time in its tooltip."""
    if not at:
        return EMPTY_CELL
    return _age_cell(at // 60 * 60, int(wall_time() - at) // 60, stale, language())


@lru_cache(maxsize=4096)  # all tasks of a service get new rows whenever one of them changes
def _age_cell(at: float, minutes: int, stale: bool, _language: str) -> Cell:
    text = _("{time} ago").format(time=format_duration(60 * minutes)) if minutes > 0 else _("just now")
    return Cell(text, stale=stale, tip=format_date_time(at))


# ---- Services


def service_tree() -> Tree:
    headers = [
        (_("Stack, service, task"), STRETCH),
        (_("Tasks"), state_column_width(("Preparing",), "No such image: registry")),
    ]
    headers += [(_("Placement"), 150), (_("Image"), 210), (_("Ports"), 104), (_("Last change"), 124)]
    return Tree(
        headers, hide_below_width={4: 1040, 3: 900, 5: 800, 2: 640}, accessible_name=_("Swarm services and their tasks")
    )


class ServiceRowBuilder:
    """Builds the service rows, reusing those of services that are the same objects as before.

    Attributes:
        collapsed: The collapsed services. They get only one task row, so that they can be expanded.
        unreachable_nodes: Unreachable nodes whose failure the swarm has not detected yet.
        state: The state that the rows were built from, with those nodes marked as disconnected.
        rows_by_key: The rows of the stacks and services, including those that a filter hides.
    """

    def __init__(self, is_expanded: Callable[[str], bool]) -> None:
        self.collapsed: set[str] = set()
        self.unreachable_nodes: frozenset[str] = frozenset()
        self.state = DockerState()
        self.rows_by_key: dict[str, Row] = {}
        self._is_expanded = is_expanded
        self._cache_key: tuple[object, ...] = ()
        self._cache: dict[tuple[int, bool], Row] = {}  # each row references its service, so its id() cannot be reused

    def __call__(self, state: DockerState, is_stale: bool) -> list[Row]:
        """Return one row per stack, followed by one for each other service."""
        members = (
            replace(member, status="disconnected") if member.profile_node in self.unreachable_nodes else member
            for member in state.members
        )
        stale = is_stale or not state.has_quorum
        self.state = state = replace(state, members=tuple(members))
        # everything besides its service that a row's text depends on
        cache_key = stale, state.read_at // 60, state.members
        before = self._cache if cache_key == self._cache_key else {}
        self.collapsed = {service.name for service in state.services if not self._is_expanded(service.name)}
        by_key = {(id(service), service.name in self.collapsed): service for service in state.services}
        self._cache = {
            key: before.get(key)
            or _service_row(state, service, is_collapsed=service.name in self.collapsed, stale=stale)
            for key, service in by_key.items()
        }
        self._cache_key = cache_key
        rows_by_name = {row.key: row for row in self._cache.values()}
        stacks = [
            _stack_row(name, services, [rows_by_name.pop(service.name) for service in services])
            for name, services in state.stacks.items()
        ]
        self.rows_by_key = {row.key: row for row in (*stacks, *self._cache.values())}
        return [*stacks, *rows_by_name.values()]


def _stack_row(name: str, services: tuple[SwarmService, ...], children: list[Row]) -> Row:
    worst = min(children, key=lambda row: row.severity_rank or 0)
    text = _("{n} of {total} services").format(n=sum(not lacks_tasks(entry) for entry in services), total=len(services))
    cells = (
        Cell(name, CellKind.NAME, "boxes", bold=True),
        Cell(text, CellKind.STATE, state=worst.cells[STATUS_COLUMN].state),
        *(EMPTY_CELL,) * 4,
    )
    return Row(
        key=stack_key(name),
        cells=cells,
        children=tuple(children),
        sort_values=(name, worst.severity_rank),
        data=services,
        initially_expanded=True,
        severity_rank=worst.severity_rank,
    )


def _service_row(state: DockerState, service: SwarmService, is_collapsed: bool, stale: bool) -> Row:
    spec = service.spec
    badge_state, progress_text, error = service_badge(state, service)
    members = (state.members_by_id.get(task.node_id) for task in service.running_tasks)
    nodes = {member.name for member in members if member is not None}
    node_text = _("global") if spec.is_global else ", ".join(sorted(nodes, key=natural_sort_key))
    tasks = [
        task for task in service.tasks if task.desired_state == "running" or task.error or task.state == "complete"
    ]
    newest = _newest_task_ids(service)
    tasks = tasks[:1] if is_collapsed and badge_state not in PROBLEM_STATES else tasks
    children = tuple(_task_row(state, service, task, stale, is_replaced=task.id not in newest) for task in tasks)
    name = Cell(spec.name, CellKind.NAME, "container", bold=True)
    image = Cell(spec.image, CellKind.MONO, tip=spec.image)
    status = status_cell(badge_state, progress_text, error, stale)
    published = service.published_ports
    brief = ", ".join(str(port._replace(mode="ingress")) for port in published)  # the tooltip has the details
    ports = Cell(brief, CellKind.MONO, tip="\n".join(map(str, published)))
    details = (Cell(node_text, stale=stale), image, ports, age_cell(service.updated_at, stale))
    sort = (spec.name, STATE_SORT_RANK[badge_state], node_text, spec.image, ports.text, service.updated_at)
    rank = STATE_SORT_RANK[badge_state]
    return Row(
        key=spec.name,
        cells=(name, status, *details),
        children=children,
        sort_values=sort,
        data=service,
        initially_expanded=badge_state in PROBLEM_STATES,
        severity_rank=rank,
    )


def _newest_task_ids(service: SwarmService) -> set[str]:
    """Return the ID of the newest task in each slot."""
    return set({task.slot or task.node_id: task.id for task in reversed(service.tasks)}.values())


def task_tree() -> Tree:
    """Return the table for `task_rows`."""
    headers = [(_("Task"), 200), (_("Status"), STRETCH), (_("Node"), 120), (_("Image"), 210), (_("Container"), 130)]
    headers.append((_("Last change"), 124))
    return Tree(
        headers, flat=True, hide_below_width={4: 1000, 3: 800}, accessible_name=_("Tasks"), sort_by_severity=False
    )


def task_rows(state: DockerState, service: SwarmService, is_stale: bool) -> list[Row]:
    """Return the rows of all tasks that Docker keeps for a service, the current ones first."""
    newest = _newest_task_ids(service)
    result = []
    for task in sorted(service.tasks, key=lambda task: task.id not in newest):
        row = _task_row(state, service, task, is_stale or not state.has_quorum, is_replaced=task.id not in newest)
        name, status, node, _image, _ports, age = row.cells
        image = Cell(task.image, CellKind.MONO, tip=task.image)
        age = age._replace(tip=exact_time(task.state_changed_at or None))
        container = Cell(task.container_id[:12], CellKind.MONO)
        sort = (*row.sort_values[:3], task.image, task.container_id, task.state_changed_at)
        result.append(row._replace(cells=(name, status, node, image, container, age), sort_values=sort))
    return result


def _task_row(state: DockerState, service: SwarmService, task: SwarmTask, stale: bool, is_replaced: bool) -> Row:
    """Return the row of a task. `is_replaced` means that a newer task has taken its slot."""
    member = state.members_by_id.get(task.node_id)
    badge_state = TASK_BADGE_STATES.get(task.state, "busy")
    error = task.error
    badge_state = "stopped" if is_replaced else badge_state
    if task.is_running and member is not None and not member.ready:
        badge_state = "unknown"
        error = _("{node} is unreachable").format(node=member.name)
    name = f"{service.name}.{task.slot}" if task.slot else service.name
    node_text = member.name if member else ""
    image = task.image if task.image != service.spec.image else ""
    since = age_cell(task.state_changed_at, stale)
    status = status_cell(badge_state, task.state.capitalize(), error, stale)
    cells = (
        Cell(name, CellKind.NAME, "container"),
        status,
        Cell(node_text),
        Cell(image, CellKind.MONO),
        EMPTY_CELL,
        since,
    )
    return Row(
        key=f"{service.name}/{task.id}",
        cells=cells,
        sort_values=(name, STATE_SORT_RANK[badge_state], node_text, image, "", task.state_changed_at),
        data=task,
    )


# ---- Nodes, containers, networks and data


def member_table(state: DockerState, is_stale: bool) -> TableContent:
    """Return the table of swarm nodes."""
    stale = is_stale or not state.has_quorum
    reserved = {
        member.id: [service.spec.reserved_resources for service, _task in state.tasks_on(member.id)]
        for member in state.members
    }

    def level(resource: str, member: SwarmNode) -> tuple[float, str]:
        part = sum(getattr(entry, resource) for entry in reserved[member.id]) / (getattr(member, resource) or 1)
        return part, "warn" if part > FULL_RATIO else "accent"

    def member_status(member: SwarmNode) -> Cell:
        status = member.status.capitalize()
        availability = member.availability
        if not is_reachable(member):
            return status_cell("critical", _("Unreachable") if member.ready else status, member.status_message, stale)
        badge_state = {"active": "ok", "drain": "drain"}.get(availability, "stopped")
        return status_cell(
            badge_state, status if availability == "active" else availability.capitalize(), error="", stale=stale
        )

    columns: Sequence[Column[SwarmNode]] = (
        Column(
            _("Node"),
            lambda member: (member.name, _("leader") if member.is_leader else ""),
            ColumnKind.NAME,
            width=STRETCH,
            icon="server",
            bold=lambda _member: True,
        ),
        Column(_("Role"), lambda member: _("Manager") if member.is_manager else _("Worker"), hide_below_width=760),
        Column(
            _("Status"),
            member_status,
            ColumnKind.STATE,
            width=state_column_width((_("Unreachable"),), "heartbeat failure"),
        ),
        Column(_("Tasks"), lambda member: len(reserved[member.id]), ColumnKind.COUNT, width=70),
        Column(_("CPU reserved"), lambda member: level("cpus", member), ColumnKind.METER, width=136),
        Column(_("Memory reserved"), lambda member: level("memory", member), ColumnKind.METER, width=136),
        Column(
            _("Labels"),
            lambda member: ", ".join("=".join(filter(None, entry)) for entry in member.labels),
            width=160,
            hide_below_width=1000,
        ),
    )
    return TableContent(columns, state.members, lambda member: member.name)


def container_table(state: DockerState, is_stale: bool) -> TableContent:
    """Return the table of containers: standalone ones first, then those of services, each sorted by node."""

    def name(item: NodeContainer) -> Cell:
        """Return the name without the task ID."""
        short = item.container.name.rsplit(".", maxsplit=1)[0] if item.container.service else item.container.name
        return Cell(short, CellKind.NAME, "container", bold=not item.container.service, tip=item.container.name)

    def container_status(item: NodeContainer) -> Cell:
        text = item.container.state.capitalize()
        # omit the exit code of a successful container
        detail = item.container.status_text.removeprefix(text).strip().removeprefix("(0) ")
        return status_cell(container_badge_state(item.container), text, detail, stale=is_stale or item.is_stale)

    columns: Sequence[Column[NodeContainer]] = (
        Column(_("Container"), name, ColumnKind.NAME, width=STRETCH),
        Column(_("Node"), lambda item: item.node, width=120),
        Column(
            _("Status"),
            container_status,
            ColumnKind.STATE,
            width=state_column_width(("Restarting",), "(137) 2 hours ago"),
        ),
        Column(_("CPU"), lambda item: item.container.cpu, ColumnKind.PERCENT, width=70),
        Column(_("Memory"), lambda item: item.container.memory, ColumnKind.SIZE, width=90),
        Column(
            title=_("Image"),
            value=lambda item: item.container.image,
            kind=ColumnKind.MONO,
            width=270,
            hide_below_width=900,
        ),
        Column(
            title=_("Ports"),
            value=lambda item: ", ".join(item.container.ports),
            kind=ColumnKind.MONO,
            width=150,
            hide_below_width=1100,
        ),
        Column(_("Service"), lambda item: item.container.service or None, width=130),
    )
    placed = [
        NodeContainer(engine.node, entry, bool(engine.error)) for engine in state.engines for entry in engine.containers
    ]
    placed.sort(
        key=lambda item: (
            bool(item.container.service),
            natural_sort_key(item.node),
            natural_sort_key(item.container.name),
        )
    )
    return TableContent(columns, placed, lambda item: f"{item.node}/{item.container.name}")


def object_table(state: DockerState, _is_stale: bool, only_kind: str = "") -> TableContent:
    """Return the table of networks, secrets, configs and volumes, with the services that use them."""
    labels = object_kind_labels()
    users: dict[tuple[str, str], set[str]] = defaultdict(set)
    for spec in (service.spec for service in state.services):
        for entry in spec.used_objects:
            users[entry].add(spec.name)
    columns: Sequence[Column[DockerObject]] = (
        Column(
            _("Name"), lambda item: item.name, ColumnKind.NAME, width=STRETCH, icon=lambda item: OBJECT_ICONS[item.kind]
        ),
        Column(_("Type"), lambda item: labels[item.kind], width=110),
        Column(_("Location"), lambda item: item.node or _("Swarm"), width=110),
        Column(_("Driver"), lambda item: item.driver or None, hide_below_width=900),
        Column(_("Stack"), lambda item: item.stack or None, width=130, hide_below_width=800),
        Column(_("Used by"), lambda item: ", ".join(sorted(users[item.kind, item.name])) or None, width=240),
        Column(
            title=_("Created"),
            value=lambda item: item.created_at or None,
            kind=ColumnKind.TIME,
            width=110,
            hide_below_width=1040,
        ),
    )
    objects = sorted(
        (docker_object for docker_object in state.objects if only_kind in ("", docker_object.kind)),
        key=lambda item: ([*OBJECT_ICONS].index(item.kind), natural_sort_key(item.name), item.node),
    )
    return TableContent(columns, objects, object_key)
