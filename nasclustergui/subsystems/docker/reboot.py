"""Find what Docker would not restore after a reboot, and what rolling maintenance must still wait for."""

from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.connections import Socket, can_elect_leader, disconnected_voters_effect
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.boot_mounts import check_boot_mounts
from nasclustergui.subsystems.docker.cephadm import cephadm_daemon, check_cephadm_units, is_cephadm_command
from nasclustergui.subsystems.docker.daemon_config import check_daemon_config
from nasclustergui.subsystems.docker.flags import get_by_dotted_path
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, SwarmService
from nasclustergui.subsystems.docker.placement import ineligibility_reason, why_not_restarted
from nasclustergui.subsystems.docker.plans import require_service
from nasclustergui.subsystems.docker.plans.access import plan_disable_autolock
from nasclustergui.subsystems.docker.plans.objects import plan_start_at_boot
from nasclustergui.subsystems.docker.plans.services import plan_change
from nasclustergui.subsystems.docker.relocation import relocation_obstacles

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

BOOT_RESTART_POLICIES = ("always", "unless-stopped")  # restart policies; "on-failure" is not applied when Docker starts


def check_reboot(
    state: DockerState, manager: DockerManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield what would not come back after a reboot of these nodes. Unreadable engines are reported by impact.py."""
    name = cluster.profile.name
    for engine in state.engines:
        if engine.node in nodes and engine.is_usable:
            yield from _autolock_effects(state, engine, name)
            yield from _standalone_container_effects(state, engine, manager, cluster=name, job=job)
            yield from check_cephadm_units(engine, cluster, job)
            yield from check_daemon_config(engine, cluster, job)
            yield from check_boot_mounts(state, engine, manager, cluster, job=job)
    if state.queried_manager:
        yield from _restart_policy_effects(state, nodes, name)
        yield from _election_effects(state, cluster, nodes, job)
        yield from _failed_update_effects(state, nodes)
        yield from relocation_obstacles(state, manager, cluster, nodes, job=job)


def check_daemon_stop(
    manager: DockerManager, cluster: Cluster, node: str, stop: DaemonStop, job: Job
) -> Iterator[FailureEffect]:
    if stop.unit == "docker" and stop.restarts:
        for engine in manager.read(job).engines:
            if engine.node == node and engine.is_usable:
                yield from check_daemon_config(engine, cluster, job)


def _election_effects(state: DockerState, cluster: Cluster, nodes: frozenset[str], job: Job) -> Iterator[FailureEffect]:
    """Check that the remaining managers reach each other. Too few of them are reported by impact.py."""
    managers = [member for member in state.members if member.is_manager and member.reachable]
    remaining = [member for member in managers if member.profile_node not in nodes]
    majority = state.manager_count // 2 + 1
    if len(remaining) == len(managers) or len(remaining) < majority:
        return
    voters: dict[Socket, Node | None] = {}
    for member in remaining:
        url = urlsplit(f"//{member.manager_address}")
        if not url.hostname or not url.port:
            return
        is_online = member.profile_node in cluster.nodes.online_names()
        voters[url.hostname, url.port] = cluster.nodes[member.profile_node] if is_online else None
    if not can_elect_leader(voters, majority, job):
        yield disconnected_voters_effect(
            _("The remaining Swarm managers cannot reach each other"),
            [member.name for member in remaining],
            _("Check the network and the firewall between their manager ports (usually 2377)."),
        )


def _autolock_effects(state: DockerState, engine: DockerEngine, cluster: str) -> Iterator[FailureEffect]:
    if engine.is_manager and engine.autolock:
        yield FailureEffect(
            Harm.OUTAGE,
            _("Swarm manager {node} would be locked after the reboot").format(node=engine.node),
            _("Autolock is enabled: the node does not rejoin the swarm or run tasks until the unlock key is entered."),
            _("Disable autolock during the maintenance, or have the key ready and unlock the node after it boots."),
            remedy_plan_factory=partial(plan_disable_autolock, state, cluster) if state.has_quorum else None,
        )


def _standalone_container_effects(
    state: DockerState, engine: DockerEngine, manager: DockerManager, cluster: str, job: Job
) -> Iterator[FailureEffect]:
    for container in engine.standalone_containers:
        details = manager.inspect(engine.node, "containers", container.id, job) if container.is_active else None
        if details is None or not details["State"]["Running"]:
            continue
        title = _("Container {name} on {node} would not restart after the reboot").format(
            name=container.name, node=engine.node
        )
        policy = get_by_dotted_path(details, "HostConfig.RestartPolicy.Name") or "no"
        if get_by_dotted_path(details, "HostConfig.AutoRemove"):
            if cephadm_daemon(container) or is_cephadm_command(get_by_dotted_path(details, "Config.Env") or ()):
                continue
            text = _("{name} was started with --rm: Docker deletes it when it stops.").format(name=container.name)
            yield FailureEffect(
                Harm.OUTAGE, title, text, _("Wait for the container to finish, or start it again without --rm.")
            )
        elif policy not in BOOT_RESTART_POLICIES:
            yield FailureEffect(
                Harm.OUTAGE,
                title,
                _("With the restart policy “{policy}”, Docker does not start the container at boot.").format(
                    policy=policy
                ),
                _("Set its restart policy to “unless-stopped”, or stop it first."),
                remedy_plan_factory=partial(plan_start_at_boot, state, engine.node, container.name, cluster),
            )


def _restart_policy_effects(state: DockerState, nodes: frozenset[str], cluster: str) -> Iterator[FailureEffect]:
    """Report tasks that the restart policy would not replace after their node goes down.

    This applies to every service mode.
    """
    members = {member.id for member in state.members if member.profile_node in nodes}
    for service in state.services:
        tasks = [task for task in service.running_tasks if task.node_id in members]
        reasons = [reason for task in tasks if (reason := why_not_restarted(service, task, state.read_at))]
        if reasons and not service.spec.is_job:
            yield FailureEffect(
                Harm.OUTAGE,
                _("A task of {service} would not be replaced").format(service=service.name),
                reasons[0],
                _("Set the service's restart condition to “any”, with unlimited attempts."),
                remedy_plan_factory=partial(plan_always_restart, state, service.name, cluster),
            )


def _failed_update_effects(state: DockerState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """Report tasks that a failed update has spared. Their replacements would get the settings that failed.

    A change of the leader also replaces those on other nodes, although the update stays paused (seen in Docker 20.10).
    """
    members = {member.id for member in state.members if member.profile_node in nodes}
    has_manager = any(member.is_manager for member in state.members if member.id in members)
    for service in state.services:
        outdated = [task for task in service.running_tasks if task.spec_hash != service.spec_hash]
        if service.spec.is_job or not any(has_manager or task.node_id in members for task in outdated):
            continue
        if service.update_status.state in ("paused", "rollback_paused"):
            yield FailureEffect(
                Harm.OUTAGE,
                _("The update of service {service} is paused").format(service=service.name),
                _("Its working tasks would be replaced by tasks with the settings that failed."),
                _("Roll back to the previous version, or fix the cause and update again."),
            )
        elif service.update_status.state in ("updating", "rollback_started"):
            title = _("Service {service} is being updated").format(service=service.name)
            yield FailureEffect(Harm.DEGRADED, title, temporary=True)


@rebuildable_from_fresh_state
def plan_always_restart(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan a restart policy under which every task that exits is replaced."""
    spec = require_service(state, name).spec.without_settings("restart-condition", "restart-max-attempts")
    return plan_change(state, name, spec, cluster)


def pending_recovery(
    before: DockerState | None, state: DockerState, _manager: DockerManager, _cluster: Cluster, node: str, _job: Job
) -> Iterator[str]:
    """Yield the name of each thing that is not back yet after the node's reboot. `before` is the state before it.

    Raise PlanOutdated if waiting would not help.
    """
    engine = state.engine(node)
    engine_before = before.engine(node) if before else None
    if engine is None or (engine.docker_missing and (engine_before is None or engine_before.docker_missing)):
        return
    if not engine.is_usable:
        if engine_before is None or engine_before.is_usable:
            yield "Docker"
        return
    if engine.local_node_state == "locked":
        yield _("the swarm's unlock key")
        return
    states = {container.name: container.state for container in engine.standalone_containers}
    for container in engine_before.standalone_containers if engine_before else ():
        if container.state != "running" or states.get(container.name, "running") == "running":  # or it was removed
            continue
        if states[container.name] == "exited":  # Docker starts its containers before it responds to the API
            title = _("Container {name} on {node} does not restart after the reboot").format(
                name=container.name, node=node
            )
            raise PlanOutdated(join_sentences(title), hint=_("Start the container, then resume the maintenance."))
        yield _("container {name}").format(name=container.name)
    if state.member_on(node) is None:
        return
    if not state.queried_manager:
        yield _("a Swarm leader")
        return
    for service in state.services:
        expected = _expected_tasks(before, state, service, node)
        if len(service.running_tasks) < expected:
            intended = sum(task.desired_state in ("running", "ready") for task in service.tasks)
            if before is not None and intended < expected and service.spec.value("restart-condition") == "none":
                title = _("A task of {service} is not replaced").format(service=service.name)
                raise PlanOutdated(join_sentences(title), hint=_("Restart the service, then resume the maintenance."))
            text = _("service {name} ({running} of {desired} tasks)")
            yield text.format(name=service.name, running=len(service.running_tasks), desired=expected)


def _expected_tasks(before: DockerState | None, state: DockerState, service: SwarmService, node: str) -> int:
    """Return how many tasks must be running again: as many as before, except those that must wait for the node's drain
    to end.
    """
    member = state.member_on(node)
    if member is None or service.spec.is_job:
        return 0
    drained = member.availability != "active"
    waiting = sum(task.desired_state == "running" and not task.node_id for task in service.tasks) if drained else 0
    desired = service.desired_task_count - waiting
    if service.spec.is_global:
        desired = sum(not ineligibility_reason(service.spec, member, state) for member in state.members)
    if before is None:
        return desired if any(task.node_id == member.id for task in service.tasks) else 0
    earlier = before.services_by_name.get(service.name)
    return min(len(earlier.running_tasks), desired) if earlier else 0
