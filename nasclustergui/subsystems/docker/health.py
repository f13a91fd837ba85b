"""Problems of the swarm, its services and each node's engine."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.subsystems.docker.bind_mounts import bind_mount_problems
from nasclustergui.subsystems.docker.crash_loops import crash_loop_problem, crash_loops
from nasclustergui.subsystems.docker.error_messages import explain_error, leaderless_advice
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, SwarmNode, SwarmService
from nasclustergui.subsystems.docker.placement import ineligibility_reason, satisfies_constraint, summarize_reasons
from nasclustergui.subsystems.docker.stuck_updates import stuck_update_problems

WARN = Severity.WARN
CRITICAL = Severity.CRITICAL
INFO = Severity.INFO
BUSY = Severity.BUSY
STARTUP_GRACE_SECONDS = 60.0  # grace period for a task that is not running yet
NO_SUITABLE_NODE = "no suitable node"  # the start of Docker's error message
# Docker prunes old tasks, so only for a service this new does its task list show whether it has ever run
NEW_SERVICE_SECONDS = 86_400.0


def problems(state: DockerState) -> tuple[Problem, ...]:
    """Return all problems, most severe first. A node without Docker is not a problem."""
    result = [
        *(problem for engine in state.engines for problem in _engine_problems(state, engine)),
        *(replace(problem, caused_by_nodes=_lost_managers(state)) for problem in _quorum_problems(state)),
    ]
    result += bind_mount_problems(state)
    if state.has_quorum:
        result += [problem for member in state.members for problem in _member_problems(state, member)]
    if state.has_quorum or state.queried_manager:
        result += [problem for service in state.services for problem in service_problems(state, service)]
    return tuple(sorted(result, key=lambda problem: (-problem.severity, -problem.urgency)))


def is_reachable(member: SwarmNode) -> bool:
    """Return whether the swarm can reach the node, both as a worker and as a manager.

    All nodes are "unknown" for a few seconds after a leader change, so that status counts as reachable.
    """
    return member.status in ("ready", "unknown") and (member.reachable or not member.is_manager)


def manager_failure_tolerance(state: DockerState, lost: int = 0) -> int:
    """Return how many more managers may fail after losing `lost` of them.

    A negative result means that quorum is lost.
    """
    return state.reachable_manager_count - lost - (state.manager_count // 2 + 1)


def missing_task_count(service: SwarmService) -> int:
    """Return how many desired tasks are not running.

    A job whose tasks are running or have succeeded is missing none.
    """
    if service.spec.is_job:
        return 0 if service.running_tasks else max(service.desired_task_count - len(service.completed_tasks), 0)
    return max(service.desired_task_count - len(service.running_tasks), 0)


def is_global_without_tasks(service: SwarmService) -> bool:
    """Return whether a global service runs on no node. Docker shows it as 0/0, without an error."""
    return service.spec.is_global and not service.spec.is_job and not service.desired_task_count


def lacks_tasks(service: SwarmService) -> bool:
    """Return whether fewer tasks run than intended. A service that was scaled to 0 lacks none."""
    return missing_task_count(service) > 0 or is_global_without_tasks(service)


def is_degraded(state: DockerState, service: SwarmService) -> bool:
    """Return whether the service lacks tasks, or has some that keep failing."""
    return lacks_tasks(service) or bool(crash_loops(service, state.swarm_read_at))


def task_failure_reason(service: SwarmService) -> str:
    """Return why tasks are not running, in Docker's words: the newest error of any slot since its last task
    that ran.
    """
    healthy_slots = {task.slot or task.node_id for task in service.running_tasks}
    if service.spec.is_job:
        healthy_slots |= {task.slot or task.node_id for task in service.completed_tasks}
    for task in service.current_tasks:
        if (slot := task.slot or task.node_id) in healthy_slots:
            continue
        if task.error:
            return task.error
        if task.state in ("running", "shutdown"):
            healthy_slots.add(slot)
    return ""


def describe_rescheduling(state: DockerState, member: SwarmNode) -> str:
    """Describe what happened to the tasks of a node that is down."""
    waiting = sum(not service.spec.is_global for service, _task in state.tasks_on(member.id))
    degraded = summarize_names(service.name for service in state.services if lacks_tasks(service))
    if waiting:
        text = ngettext("{n} task is waiting to be rescheduled.", "{n} tasks are waiting to be rescheduled.", waiting)
        return text.format(n=waiting)
    return (
        _("Services with missing tasks: {names}.").format(names=degraded)
        if degraded
        else _("The node's tasks are running on other nodes.")
    )


def _engine_problems(state: DockerState, engine: DockerEngine) -> Iterator[Problem]:
    node = engine.node
    key = f"docker/engine/{engine.node}"
    member = state.member_on(engine.node)
    if engine.is_usable and engine.local_node_state in ("locked", "error"):
        title = _("Swarm mode has failed on {node}")
        advice = _("Check the Docker log: journalctl -u docker")
        action = Action("terminal.open", node, _("Open terminal"))
        if engine.local_node_state == "locked":
            title = _("The swarm is locked on {node}")
            advice = _("Unlock it with the swarm's unlock key.")
            action = Action("docker.unlock", node, _("Unlock…"))
        text = join_sentences(
            engine.swarm_error, _("Until this is resolved, {node} does not participate in the swarm.").format(node=node)
        )
        severity = WARN if state.queried_manager else CRITICAL
        yield Problem(
            key=key,
            severity=severity,
            title=title.format(node=node),
            text=text,
            advice=(advice,),
            action=action,
            subject=node,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        )
    elif (
        engine.is_usable and engine.is_manager and state.has_quorum and engine.swarm_node_id not in state.members_by_id
    ):
        text = _("The node runs the services of the other swarm.")
        join = Action("docker.join", node, _("Join swarm…"))
        title = _("{node} is a manager of another swarm").format(node=node)
        yield Problem(
            key=key,
            severity=WARN,
            title=title,
            text=text,
            advice=(_("Join the node to this cluster's swarm instead."),),
            action=join,
            subject=node,
        )
    elif (
        engine.error and not engine.docker_missing and (member is None or is_reachable(member) or not state.has_quorum)
    ):
        title = _("The state of Docker on {node} cannot be read")
        advice = _("If Docker is not responding, restart it: systemctl restart docker")
        if engine.error == _("Docker is not running on {node}.").format(node=node):  # the state keeps only the message
            advice = _("Start it on the node: systemctl start docker")
        text = _("Its containers may still be running.")
        text = join_sentences(engine.error, text)
        title = title.format(node=node)
        yield Problem(
            key=key,
            severity=WARN,
            title=title,
            text=text,
            advice=(advice,),
            action=_refresh_action(),
            subject=node,
            hidden_by_outage_of=node,
        )
    for container in engine.standalone_containers if engine.is_usable else ():
        if container.state in ("restarting", "dead") or container.fails_health_check:
            name = f"{node}/{container.name}"
            title = _("Container {name} on {node} is unhealthy")
            show = Action("docker.container", name, _("Show container"))
            advice = _("The container logs may show the cause.")
            title = title.format(name=container.name, node=node)
            yield Problem(
                key=f"{key}/{container.name}",
                severity=WARN,
                title=title,
                text=join_sentences(container.status_text),
                advice=(advice,),
                action=show,
                subject=name,
            )


def _lost_managers(state: DockerState) -> tuple[str, ...]:
    """Return the managers that are unreachable or cannot be read.

    The result is empty while a manager is locked, since the lock is then the cause of the swarm's problems.
    """
    unreadable = {engine.node for engine in state.engines if engine.error}
    managers = (member for member in state.members if member.is_manager and not state.locked_nodes)
    return tuple(
        member.profile_node or member.name
        for member in managers
        if not is_reachable(member) or member.profile_node in unreadable
    )


def _quorum_problems(state: DockerState) -> Iterator[Problem]:
    """Yield the problems with the swarm's leader and quorum."""
    if not state.swarm_id and not state.is_leaderless:
        return
    if not state.has_quorum:
        yield _no_quorum_problem(state)
    elif not state.queried_manager:
        yield Problem(
            key="docker/swarm",
            severity=BUSY,
            title=_("The swarm currently has no leader"),
            text=_("The managers usually elect a leader within seconds."),
            action=_refresh_action(),
            subject="Swarm",
        )
    elif state.reachable_manager_count == state.manager_count and manager_failure_tolerance(state) < 1:
        workers = [
            member.name
            for member in state.members
            if not member.is_manager and member.ready and member.availability == "active"
        ]
        if workers:
            yield Problem(
                key="docker/managers",
                severity=INFO,
                title=_("The swarm cannot tolerate a manager failure"),
                text=_("With three managers, one may fail."),
                action=Action("docker.promote", workers[0], _("Promote {node}…").format(node=workers[0])),
                subject="Swarm",
            )


def _no_quorum_problem(state: DockerState) -> Problem:
    usable_managers = [engine for engine in state.engines if engine.is_usable and engine.is_manager]
    text = _("Failed tasks are not rescheduled, and no changes are possible. The data shown may be stale.")
    advice = [_("Bring a manager back online.")]
    action = _refresh_action()
    if state.locked_nodes:
        title = _("The swarm cannot be changed while its managers are locked")
        advice = [_("Unlock {nodes}.").format(nodes=summarize_names(state.locked_nodes))]
        action = Action("docker.unlock", subject="", label=_("Unlock…"))
    elif state.is_leaderless:
        title = _("The swarm has no leader, although {reachable} of {n} managers are running")
        advice = [leaderless_advice()]
    elif usable_managers:
        title = _("The swarm has lost quorum: {reachable} of {n} managers reachable")
        if unreachable := [member.name for member in state.members if member.is_manager and not is_reachable(member)]:
            advice = [_("Bring these managers back online: {names}.").format(names=summarize_names(unreachable))]
        if any(engine.autolock for engine in usable_managers):
            advice.append(
                _("Autolock is enabled: have the unlock key ready. A new cluster cannot be forced for such a swarm.")
            )
        else:
            advice.append(_("Force a new cluster only if the unreachable managers are permanently lost."))
            survivor = state.queried_manager or usable_managers[0].node
            action = Action("docker.force_new_cluster", survivor, _("Force new cluster…"))
    else:
        title = _("No Swarm manager is responding")
        text = _("It is unknown whether the services are running.")
    return Problem(
        key="docker/swarm",
        severity=CRITICAL,
        title=title.format(reachable=state.reachable_manager_count, n=state.manager_count),
        text=text,
        advice=tuple(advice),
        action=action,
        subject="Swarm",
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _refresh_action() -> Action:
    return Action("docker.read", subject="", label=_("Refresh"))


def _member_problems(state: DockerState, member: SwarmNode) -> Iterator[Problem]:
    """Report a node that is unreachable (unless it was drained first), paused or drained."""
    name = member.name
    key = f"docker/member/{member.id}"
    engine = state.engine(member.profile_node)
    no_spare_manager = member.is_manager and manager_failure_tolerance(state) < 1
    if not is_reachable(member) and (no_spare_manager or member.availability != "drain"):
        if engine is not None and engine.is_usable and engine.local_node_state in ("locked", "error"):
            return
        title = _("Swarm node {node} is unreachable")
        advice = _("Check whether Docker is running on the node: systemctl status docker")
        quorum_warning = _("If one more manager fails, the swarm loses quorum.") if no_spare_manager else ""
        text = join_sentences(engine.error if engine else "", describe_rescheduling(state, member), quorum_warning)
        show = Action("docker.member", name, _("Show node"))
        yield Problem(
            key=key,
            severity=WARN,
            title=title.format(node=name),
            text=text,
            advice=(advice,),
            action=show,
            subject=name,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            hidden_by_outage_of=member.profile_node,
        )
    elif member.availability != "active":
        paused = _("Swarm node {node} is paused: it gets no new tasks")
        text = _("The node gets no new tasks until it is activated.")
        title = _("Swarm node {node} is drained: it runs no tasks") if member.availability == "drain" else paused
        activate = Action("docker.activate", name, _("Activate…"))
        yield Problem(
            key=key,
            severity=INFO,
            title=title.format(node=name),
            text=text,
            action=activate,
            subject=name,
            caused_by_nodes=(member.profile_node or name,),
        )


def service_problems(state: DockerState, service: SwarmService) -> Iterator[Problem]:
    """Report missing tasks, a crash loop or a paused update as one problem, with Docker's reason."""
    paused = service.update_status.state in ("paused", "rollback_paused")
    if is_global_without_tasks(service):
        yield _global_without_tasks_problem(state, service)
        return
    if not paused and (loops := crash_loops(service, state.swarm_read_at)):
        yield crash_loop_problem(state, service, loops)
        return
    if not missing_task_count(service) and not paused:
        yield from stuck_update_problems(service)
        return
    name = service.name
    reason = task_failure_reason(service)
    running = len(service.running_tasks)
    title = _("Service {service}: {running} of {n} tasks running")
    severity = WARN if running or _is_new(state, service) else CRITICAL
    started_at = max(
        (task.state_changed_at for task in service.current_tasks if not task.is_running), default=service.updated_at
    )
    if not reason and not paused and state.swarm_read_at - started_at < STARTUP_GRACE_SECONDS:
        title = _("Service {service} is starting: {running} of {n} tasks running")
        severity = BUSY
    elif service.spec.is_job:
        title = _("Job {service} has not completed")
    elif not running:
        title = _("Service {service} is down")
    elif paused:
        title = _("The update of service {service} is paused")
        reason = reason or service.update_status.message
    advice, action = _remedy(service, reason)
    unreachable_nodes = [member.profile_node for member in state.members if not is_reachable(member)]
    is_rescheduling = running and not paused and (not reason or reason.startswith(NO_SUITABLE_NODE))
    title = title.format(service=name, running=running, n=service.desired_task_count)
    # the one unreachable node whose tasks are being rescheduled
    hidden_if_unreachable = unreachable_nodes[0] if len(unreachable_nodes) == 1 and is_rescheduling else ""
    key = f"docker/service/{name}"
    urgency = Urgency.SERVICE_OUTAGE if severity is CRITICAL and not unreachable_nodes else Urgency.NORMAL
    lacking = _nodes_of_missing_tasks(state, service)
    text = join_sentences(explain_error(reason).text, _("Affected: {nodes}.").format(nodes=lacking) if lacking else "")
    has_no_eligible_node = not paused and (not reason or reason.startswith(NO_SUITABLE_NODE))
    lost_members = [member for member in state.members if has_no_eligible_node and not is_reachable(member)]
    yield Problem(
        key=key,
        severity=severity,
        title=title,
        text=text,
        advice=(advice,),
        action=action,
        subject=name,
        urgency=urgency,
        hidden_by_outage_of=hidden_if_unreachable,
        caused_by_nodes=tuple(member.profile_node or member.name for member in lost_members),
        caused_by_problems=tuple(f"docker/member/{member.id}" for member in lost_members),
    )


def _nodes_of_missing_tasks(state: DockerState, service: SwarmService) -> str:
    """Name the nodes that are assigned a task which is not running."""
    served_slots = {task.slot or task.node_id for task in service.running_tasks}
    node_ids = {
        task.node_id
        for task in service.current_tasks
        if task.desired_state in ("running", "ready") and (task.slot or task.node_id) not in served_slots
    }
    return summarize_names(member.name for member in state.members if member.id in node_ids)


def _global_without_tasks_problem(state: DockerState, service: SwarmService) -> Problem:
    """Report a global service that runs on no node, and why each node is not eligible."""
    spec = service.spec
    matching = [
        member
        for member in state.members
        if all(satisfies_constraint(constraint, member) for constraint in spec["constraint"])
    ]
    unavailable = [member for member in matching if not member.ready or member.availability != "active"]
    reasons = [ineligibility_reason(spec, member, state) for member in matching or state.members]
    has_eligible_node = not all(reasons)
    is_starting = has_eligible_node and state.swarm_read_at - service.updated_at < STARTUP_GRACE_SECONDS
    causes = [] if has_eligible_node else unavailable
    advice = _("Check its placement constraints and restart policy, and the availability of the nodes.")
    return Problem(
        key=f"docker/service/{service.name}",
        severity=BUSY if is_starting else WARN,
        title=_("Global service {service} is not running on any node").format(service=service.name),
        text=explain_error(task_failure_reason(service)).text if has_eligible_node else summarize_reasons(reasons),
        advice=(advice,),
        action=Action("docker.service", service.name, _("Show service")),
        subject=service.name,
        caused_by_nodes=tuple(member.profile_node or member.name for member in causes),
    )


def _is_new(state: DockerState, service: SwarmService) -> bool:
    """Return whether the service was created recently and has never run, so that nothing depends on it yet."""
    has_run = service.previous_spec or any(task.container_id for task in service.tasks)
    return not has_run and state.swarm_read_at - service.updated_at < NEW_SERVICE_SECONDS


def _remedy(service: SwarmService, reason: str) -> tuple[str, Action]:
    show = Action("docker.service", service.name, _("Show service"))
    if service.update_status.state == "paused" and service.previous_spec is not None:
        advice = _("Roll back to the previous version, or fix the cause and update again.")
        return advice, Action("docker.rollback", service.name, _("Roll back…"))
    if reason.startswith(NO_SUITABLE_NODE) or "image" in reason.lower():
        return explain_error(reason).advice, show
    if reason:
        return _("The service's log may have more details."), Action("docker.logs", service.name, _("Open log"))
    return _("The service's task list shows the progress."), show
