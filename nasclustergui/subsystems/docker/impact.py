"""The impact of node failures on services and containers, for `Subsystem.impact`."""

import re
from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.docker.cephadm import cephadm_daemon
from nasclustergui.subsystems.docker.flags import split_options
from nasclustergui.subsystems.docker.health import is_reachable, manager_failure_tolerance
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, ServiceSpec, SwarmNode, SwarmService
from nasclustergui.subsystems.docker.placement import TaskMove, ineligibility_reason, predict_moves

# file systems that are identical on all nodes
NETWORK_FILESYSTEMS = ("nfs", "nfs4", "cifs", "smb3", "glusterfs", "ceph")
_SERVER_ADDRESS = re.compile(r"addr=([^,\"]+)")


def impact(state: DockerState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield the effects.

    The swarm reschedules the tasks of a node that is down for about 20 seconds, which any reboot exceeds.
    """
    members = [member for member in state.members if member.profile_node in scenario.failed_nodes]
    engines = [engine for engine in state.engines if engine.node in scenario.failed_nodes and not engine.docker_missing]
    for engine in (engine for engine in engines if engine.error):
        title = _("It is unknown what Docker is running on {node}").format(node=engine.node)
        advice = _("Check whether Docker is running on the node: systemctl status docker")
        yield FailureEffect(Harm.UNKNOWN, title, engine.error, advice)
    if members and not state.queried_manager:
        title = _("It is unknown what the swarm is running")
        text = _("No manager has reported the swarm's services yet.")
        if state.swarm_read_at:
            text = _("Last read at {time}.").format(time=short_time(state.swarm_read_at))
        yield FailureEffect(Harm.UNKNOWN, title, text, temporary=state.has_quorum)
    if any(member.is_manager and (is_reachable(member) or state.has_quorum) for member in members):
        yield _quorum_effect(state, scenario)
    if members:
        yield from _task_effects(state, scenario)
    for member in members:
        if served := [service.name for service in state.services if member in _file_servers(state, service)]:
            title = _("{node} serves the data of {services}")
            text = _("These services mount the node's files over the network.")
            yield FailureEffect(Harm.OUTAGE, title.format(node=member.name, services=summarize_names(served)), text)
    for engine in engines:
        yield from _auto_removed_volumes(engine)
    standalone = [
        container.name
        for engine in engines
        for container in engine.standalone_containers
        if container.state == "running"
    ]
    if standalone:
        title = ngettext("Container {names} would stop", "Containers {names} would stop", len(standalone)).format(
            names=summarize_names(standalone)
        )
        yield FailureEffect(Harm.DEGRADED, title, _("Standalone containers are not rescheduled on other nodes."))


def _auto_removed_volumes(engine: DockerEngine) -> Iterator[FailureEffect]:
    for container in engine.standalone_containers:
        if not container.auto_remove or not container.anonymous_volumes:
            continue
        daemon = cephadm_daemon(container)
        if daemon and not daemon.startswith("container"):  # That type runs any image, with the user's own data.
            title = _("{name} would start again without its data in {paths}")
            title = title.format(name=daemon, paths=summarize_names(container.anonymous_volumes))
            text = _("cephadm recreates the container at each start. An Alertmanager without peers loses its silences.")
            yield FailureEffect(Harm.DEGRADED, title, text)
        else:
            title = _("Docker would delete container {name} and its data in {paths}")
            title = title.format(name=container.name, paths=summarize_names(container.anonymous_volumes))
            text = _("The container was started with --rm, and these paths are anonymous volumes.")
            advice = _(
                "Copy the data out with “docker cp”, then start the container without --rm or with named volumes."
            )
            yield FailureEffect(Harm.DATA_LOSS, title, text, advice)


def _lost_managers(state: DockerState, scenario: FailureScenario) -> list[SwarmNode]:
    """Return the managers that are reachable now, but would not be in this scenario."""
    return [
        member
        for member in state.members
        if member.is_manager and is_reachable(member) and member.profile_node in scenario.offline_nodes
    ]


def _quorum_effect(state: DockerState, scenario: FailureScenario) -> FailureEffect:
    lost_managers = _lost_managers(state, scenario)
    spare = manager_failure_tolerance(state, len(lost_managers))
    remaining_managers = (
        frozenset(member.profile_node for member in state.members if member.is_manager and is_reachable(member))
        - scenario.offline_nodes
    )
    if spare > 0:
        return FailureEffect(Harm.NONE, _("The swarm would keep quorum"), surviving_nodes=frozenset())
    if spare == 0:
        text = _("In the meantime, the swarm could not tolerate another manager failure.")
        return FailureEffect(
            Harm.REDUCED_REDUNDANCY, _("The swarm would keep quorum"), text, surviving_nodes=remaining_managers
        )
    down = [
        member.name
        for member in state.members
        if member.is_manager
        and member.profile_node not in scenario.failed_nodes
        and (member in lost_managers or not is_reachable(member))
    ]
    advice = (
        _("Bring {nodes} back online first.") if down else _("Add managers first: promote other nodes or add new ones.")
    )
    text = _(
        "Running tasks would continue, but failed tasks would not be rescheduled and no changes would be possible."
    )
    return FailureEffect(
        Harm.OUTAGE,
        _("The swarm would lose quorum"),
        text,
        advice.format(nodes=summarize_names(down)),
        surviving_nodes=remaining_managers,
    )


def _task_effects(state: DockerState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Report the services that stop or lose tasks, and how many tasks are rescheduled."""
    failing_ids = {member.id for member in state.members if member.profile_node in scenario.failed_nodes}
    offline_ids = {member.id for member in state.members if member.profile_node in scenario.offline_nodes}
    affected = [
        service for service in state.services if any(task.node_id in failing_ids for task in service.running_tasks)
    ]
    moves_by_service: dict[str, list[TaskMove]] = {service.name: [] for service in affected}
    # without quorum, no task can be started elsewhere
    loses_quorum = manager_failure_tolerance(state, len(_lost_managers(state, scenario))) < 0
    for move in predict_moves(state, offline_ids):
        if move.service in moves_by_service:
            reason = _("Without quorum, the swarm cannot start tasks on other nodes.")
            moves_by_service[move.service].append(
                replace(move, target_nodes=(), reason=reason) if loses_quorum else move
            )
    for service in affected:
        if service.spec.is_job:
            yield _interrupted_job(service)
        elif all(task.node_id in offline_ids for task in service.running_tasks):
            yield from _outage_effects(state, service, moves_by_service[service.name])
        else:
            yield from _unschedulable_effects(service, moves_by_service[service.name])
    possible_moves = [
        move for service_moves in moves_by_service.values() for move in service_moves if move.target_nodes
    ]
    if n := sum(move.count for move in possible_moves):
        title = ngettext("{n} Swarm task can move to {nodes}", "{n} Swarm tasks can move to {nodes}", n)
        yield FailureEffect(
            Harm.NONE,
            title.format(
                n=format_count(n), nodes=summarize_names(node for move in possible_moves for node in move.target_nodes)
            ),
        )


def _interrupted_job(job: SwarmService) -> FailureEffect:
    title = _("Job {name} would be interrupted").format(name=job.name)
    if job.spec.value("restart-condition") == "none":
        text = _("Its restart condition is “none”, so the swarm would not start a new task.")
        return FailureEffect(Harm.OUTAGE, title, text, temporary=True)
    return FailureEffect(Harm.DEGRADED, title, _("The swarm would restart the task from the beginning."))


def _unschedulable_effects(service: SwarmService, service_moves: Collection[TaskMove]) -> Iterator[FailureEffect]:
    """Report the unschedulable tasks of a service whose other tasks keep running."""
    for move in (move for move in service_moves if not move.target_nodes):
        text = ngettext(
            "{n} task of {service} would not be rescheduled",
            "{n} tasks of {service} would not be rescheduled",
            move.count,
        )
        yield FailureEffect(Harm.DEGRADED, text.format(n=format_count(move.count), service=service.name), move.reason)


def _outage_effects(
    state: DockerState, service: SwarmService, service_moves: Collection[TaskMove]
) -> Iterator[FailureEffect]:
    """Report a service whose running tasks are all on the lost nodes."""
    if service.spec.is_global:
        title = _("Global service {service} would stop on this node")
        text = _("The service runs one task per eligible node, and has no task on any other node.")
        if service.published_ports or service.desired_task_count > len(service.running_tasks):
            advice = _("Get it running on another node, or stop it first.")
            yield FailureEffect(Harm.OUTAGE, title.format(service=service.name), text, advice)
        else:  # An agent for just these nodes.
            yield FailureEffect(Harm.DEGRADED, title.format(service=service.name), text)
    elif not any(move.target_nodes for move in service_moves):
        reason = next((move.reason for move in service_moves), "")
        advice = _("Allow the service to run on other nodes too, or stop it first.")
        yield FailureEffect(Harm.OUTAGE, _("Service {service} would stop").format(service=service.name), reason, advice)
    elif local_volumes := _node_local_volumes(state, service.spec):
        title = _("It is unknown whether {service} finds its data on another node").format(service=service.name)
        text = _("Volume {names} is local to one node: on another node, the service starts with an empty one.").format(
            names=summarize_names(local_volumes)
        )
        yield FailureEffect(
            Harm.UNKNOWN, title, text, _("Pin the service to its node, or keep its data in a shared directory.")
        )
    elif anonymous := state.anonymous_volumes(service):
        title = _("It is unknown whether {service} finds its data on another node").format(service=service.name)
        text = _("Its image keeps {paths} in anonymous volumes: a new task starts with empty ones.")
        advice = _("Mount a shared directory there, or a tmpfs if the data may be lost.")
        yield FailureEffect(Harm.UNKNOWN, title, text.format(paths=summarize_names(anonymous)), advice)
    else:
        title = _("Service {service} would be down for about half a minute").format(service=service.name)
        text = _("The service has no task on another node. The swarm starts one once it detects the failure.")
        yield FailureEffect(
            Harm.DEGRADED, title, text, _("Scale the service up first, so that another node also runs a task.")
        )
        yield from _unschedulable_effects(service, service_moves)


def _node_local_volumes(state: DockerState, spec: ServiceSpec) -> list[str]:
    """Return the volumes that a task would find empty on some eligible node.

    The driver and options of a mount travel with the task. A manually created volume must already exist on the node;
    otherwise Docker creates an empty one.
    """
    eligible_nodes = {member.profile_node for member in state.members if not ineligibility_reason(spec, member, state)}
    empty = []
    for text in spec["mount"]:
        fields, options = split_options(text, known_keys=["type", "source", "target"])
        storage_options = [option for option in options if option.startswith(("volume-driver=", "volume-opt=type="))]
        name = fields.get("source", fields["target"])
        volumes = (volume for volume in state.objects if (volume.kind, volume.name) == ("volume", name))
        shared = [volume for volume in volumes if volume.driver != "local" or volume.mount_type in NETWORK_FILESYSTEMS]
        exists_everywhere = any(volume.scope == "global" for volume in shared) or eligible_nodes <= {
            volume.node for volume in shared
        }
        is_shared = any(map(_is_shared_storage_option, storage_options)) if storage_options else exists_everywhere
        if fields["type"] == "volume" and not is_shared:
            empty.append(name)
    return empty


def _file_servers(state: DockerState, service: SwarmService) -> list[SwarmNode]:
    """Return the swarm nodes that export the network file systems that the service's volumes mount."""
    addresses = {name for text in service.spec["mount"] for name in _SERVER_ADDRESS.findall(text)}
    candidates = state.members if addresses and service.running_tasks else ()
    return [
        member
        for member in candidates
        if addresses & {member.name, member.profile_node, member.hostname, member.address}
    ]


def _is_shared_storage_option(option: str) -> bool:
    """Return whether the mount option selects a volume plugin or a network file system."""
    name, _equals, value = option.partition("=")
    return value != "local" if name == "volume-driver" else value.removeprefix("type=") in NETWORK_FILESYSTEMS


def critical_node_sets(state: DockerState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the sets of up to `losses` nodes whose joint failure would cause an outage or data loss.

    A node that is not in the profile goes by its host name.
    """
    state = replace(
        state,
        members=tuple(replace(member, profile_node=member.profile_node or member.name) for member in state.members),
    )
    managers = [member.profile_node for member in state.members if member.is_manager and is_reachable(member)]
    yield from quorum_breaking_sets(managers, manager_failure_tolerance(state), losses)
    node_sets = (
        {
            state.members_by_id[task.node_id].profile_node
            for task in service.running_tasks
            if task.node_id in state.members_by_id
        }
        for service in state.services
    )
    for group in {frozenset(nodes) for nodes in node_sets}:
        if 0 < len(group) <= losses and any(
            effect.harm >= Harm.OUTAGE for effect in _task_effects(state, FailureScenario(group))
        ):
            yield group
    yield from (
        frozenset({engine.node})
        for engine in state.engines
        if not engine.docker_missing and any(effect.harm >= Harm.OUTAGE for effect in _auto_removed_volumes(engine))
    )
    yield from (
        frozenset({member.profile_node}) for service in state.services for member in _file_servers(state, service)
    )
