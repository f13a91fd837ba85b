"""The Docker subsystem's interface to the rest of the application. It stays invisible in a cluster without Docker."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from math import nan
from typing import TYPE_CHECKING

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.objects import swarm_service_path
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count, short_time
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem import Chart, Cluster, NodeComponent, OverviewTile, Subsystem, lazy_hook
from nasclustergui.subsystems.docker import events, health
from nasclustergui.subsystems.docker.impact import critical_node_sets, impact
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, ServiceSpec, SwarmNode
from nasclustergui.subsystems.docker.spec import differences

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

FAILURE_DETECTION_SECONDS = 20.0  # time until the swarm detects a failed node


class DockerSubsystem(Subsystem[DockerState, "DockerManager"]):
    id = "docker"
    name = "Docker"
    power_tasks = lazy_hook("power")
    shutdown_consequences = lazy_hook("power")
    impact = staticmethod(impact)
    critical_node_sets = staticmethod(critical_node_sets)
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    topology_rows = lazy_hook("topology")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    endpoint_resources = ("docker/service", "docker/swarm")
    read_rebuild_steps = lazy_hook("rebuild")
    lifecycle_steps = lazy_hook("lifecycle")
    status_json = lazy_hook("status_text")
    print_status_tables = lazy_hook("status_text")
    endpoints = lazy_hook("endpoints")
    diagnose = lazy_hook("endpoints")
    check_reboot = lazy_hook("reboot")
    check_daemon_stop = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")

    def create_manager(self, cluster: Cluster) -> DockerManager:
        from nasclustergui.subsystems.docker.manager import DockerManager

        return DockerManager(cluster)

    def events(self, before: DockerState, state: DockerState) -> tuple[Event, ...]:
        return events.changes(before, state)

    def problems(self, state: DockerState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        return health.problems(state)

    def settings(self, state: DockerState) -> Mapping[str, str]:
        """Return the non-default settings of the services and the availability of the nodes."""
        settings = {f"{member.name}: {_('availability')}": member.availability for member in state.members}
        for service in state.services:
            settings |= {
                f"{service.name}: {change.setting}": change.new
                for change in differences(ServiceSpec(), service.spec.without_settings("name"))
            }
        return settings

    def outage_text(self, state: DockerState | None, node: NodeState, unreachable: Collection[str]) -> str:
        """Describe what happens to an unreachable node's tasks and containers, and whether the swarm keeps quorum."""
        engine = state.engine(node.name) if state is not None and node.name in unreachable else None
        if state is None or engine is None:
            return ""
        standalone = summarize_names(
            container.name for container in engine.standalone_containers if container.state == "running"
        )
        text = _("Standalone containers on this node: {names}.").format(names=standalone) if standalone else ""
        if (member := state.member_on(node.name)) is None or not state.has_quorum:
            return text
        lost_managers = sum(
            member.is_manager and health.is_reachable(member) and member.profile_node in unreachable
            for member in state.members
        )
        loses_quorum = member.is_manager and health.manager_failure_tolerance(state, lost_managers) < 0
        return join_sentences(
            health.describe_rescheduling(state, member),
            text,
            _("The swarm has no quorum without this node.") if loses_quorum else "",
        )

    def is_serving(self, state: DockerState, node: NodeState) -> bool:
        """Return whether the managers still reach the node and all its tasks are running, after enough time to detect a
        failure.
        """
        member = state.member_on(node.name)
        is_past_detection = state.swarm_read_at > (node.last_seen_at or 0.0) + FAILURE_DETECTION_SECONDS
        tasks = (
            [task.is_running for _service, task in state.tasks_on(member.id)]
            if member and health.is_reachable(member)
            else []
        )
        return (
            is_past_detection
            and state.has_quorum
            and state.queried_manager not in ("", node.name)
            and bool(tasks)
            and all(tasks)
        )

    def is_in_use(self, state: DockerState | None) -> bool:
        return state is not None and (bool(state.members) or not all(engine.docker_missing for engine in state.engines))

    def setup_suggestion(self, state: DockerState, outside: Sequence[str]) -> tuple[str, str, Action] | None:
        """Suggest creating a swarm if Docker is installed on several nodes but runs no containers."""
        usable = [engine for engine in state.engines if engine.is_usable]
        if len(usable) < 2 or any(engine.local_node_state != "inactive" or engine.containers for engine in usable):
            return None
        explanation = _("A swarm runs services across its nodes and reschedules them when a node fails.")
        return (
            _("Docker is installed: create a swarm"),
            explanation,
            Action("docker.init", subject="", label=_("Create swarm…")),
        )

    def node_components(self, state: DockerState, profile: Profile) -> Iterator[NodeComponent]:
        for engine in state.engines:
            member = state.member_on(engine.node)
            if engine.version or member:
                yield _node_component(state, engine, member)

    def incomplete_nodes(self, state: DockerState, profile: Profile) -> Mapping[str, str]:
        """Report the nodes that have Docker but are not in the swarm. Nodes without Docker are not expected
        to join.
        """
        outside = (
            engine.node for engine in state.engines if engine.is_usable and engine.local_node_state == "inactive"
        )
        return dict.fromkeys(outside, _("not in the swarm")) if state.swarm_id and state.has_quorum else {}

    def online_nodes(self, state: DockerState) -> frozenset[str]:
        return frozenset(
            member.profile_node
            for member in state.members
            if state.queried_manager and member.profile_node and health.is_reachable(member)
        )

    def charts(self) -> Mapping[str, tuple[Chart, ...]]:
        def tasks(state: DockerState) -> dict[str, float]:
            return {
                service.name: len(service.running_tasks) if state.queried_manager else nan for service in state.services
            }

        def containers(state: DockerState) -> dict[str, float]:
            running = {
                engine.node: sum(container.state == "running" for container in engine.containers)
                for engine in state.engines
            }
            return {
                engine.node: nan if engine.error else running[engine.node]
                for engine in state.engines
                if not engine.docker_missing
            }

        charts = (
            Chart("docker.tasks", _("Running tasks"), unit="", values_of=tasks),
            Chart("docker.containers", _("Running containers"), unit="", values_of=containers),
            # "%+" is a percentage that may exceed 100
            Chart("docker.cpu", _("Container CPU usage"), "%+", lambda state: _usage_by_container(state, "cpu")),
            Chart(
                "docker.memory",
                _("Container memory usage"),
                "MiB",
                lambda state: _usage_by_container(state, "memory", 2**20),
            ),
        )
        return {_("Containers"): charts}

    def overview_tiles(self, state: DockerState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
        if state is None or not state.services:
            return ()
        healthy = tuple(swarm_service_path(item.name) for item in state.services if not health.is_degraded(state, item))
        total = len(state.services)
        tile = OverviewTile(
            "container",
            _("Services"),
            str(len(healthy)),
            _("of {total} healthy").format(total=total),
            object_path="docker/service",
            healthy_paths=healthy,
        )
        if error is not None or not state.queried_manager:
            footer = _("as of {time}").format(time=short_time(state.swarm_read_at))
            return (tile._replace(tooltip_detail=footer, display_state="stale", stale=True),)
        worst = next((item for item in health.problems(state) if item.key.startswith("docker/service")), None)
        footer, tone = (worst.title, worst.severity.name.lower()) if worst else (_("all tasks running"), "ok")
        return (tile._replace(tooltip_detail=footer, display_state=tone),)

    def health_summary(self, state: DockerState) -> str:
        running = sum(bool(service.running_tasks) for service in state.services)
        text = ngettext("{n} service running", "{n} services running", running)
        return text.format(n=format_count(running)) if state.services else ""

    def stale_parts_text(self, state: DockerState) -> str:
        old = state.swarm_read_at and not state.queried_manager
        return _("Swarm data as of {time}").format(time=short_time(state.swarm_read_at)) if old else ""

    def version(self, state: DockerState) -> str:
        versions = sorted({engine.version.partition("+")[0] for engine in state.engines if engine.version})
        return f"Docker {'/'.join(versions)}" if versions else ""


def _usage_by_container(state: DockerState, metric: str, unit: int = 1) -> dict[str, float]:
    """Return a usage value per container. A task keeps its series name when it restarts, even on another node."""
    usage: dict[str, float] = {}
    for engine in state.engines:
        for container in engine.containers:
            if getattr(container, metric) is None or container.state != "running":
                continue
            service = container.service
            number = container.name.removeprefix(f"{container.service}.").partition(".")[0]
            name = (
                f"{service}.{number}"
                if service and number.isdigit()
                else f"{service or container.name} ({engine.node})"
            )
            usage[name] = nan if engine.error else getattr(container, metric) / unit
    return usage


def _node_component(state: DockerState, engine: DockerEngine, member: SwarmNode | None) -> NodeComponent:
    """Return the node's Docker row: its role in the swarm and its number of running containers."""
    running = [container for container in engine.containers if container.state == "running"]
    container_count = ngettext("{n} container", "{n} containers", len(running)).format(n=format_count(len(running)))
    component = NodeComponent(
        engine.node, name="Docker", icon="container", key="docker", row_status=("ok", _("Running"), container_count)
    )
    if member is not None:
        role = {"leader": _("Leader"), "manager": _("Manager"), "worker": _("Worker")}[member.role]
        availability_text = {"drain": _("Drained"), "pause": _("Paused")}.get(member.availability)
        tone, text = ("drain", availability_text) if availability_text else ("ok", role)
        removal_blocker = _("{node} is in the swarm: remove it from the swarm first.").format(node=engine.node)
        is_only_host = any(
            {task.node_id for task in service.running_tasks} == {member.id} for service in state.services
        )
        component = component._replace(
            row_status=(tone, text, container_count),
            removal_blocker=removal_blocker,
            outage_affects_users=member.is_manager or is_only_host,
        )
        if not health.is_reachable(member) and tone != "drain":
            lost = ("critical", _("Unreachable"), "")
            component = component._replace(
                node_severity="warn", status_text=_("Docker unreachable"), row_status=lost, unresponsive=True
            )
    if engine.error:
        component = component._replace(row_status=("stale", _("Not read"), engine.error), stale=True)
    return component._replace(
        outage_affects_users=component.outage_affects_users or any(not item.service for item in running)
    )


SUBSYSTEM = DOCKER = DockerSubsystem()
