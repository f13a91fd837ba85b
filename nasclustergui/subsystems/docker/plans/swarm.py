"""Plans that change swarm membership and node roles."""

import time
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from ipaddress import ip_address

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds, verified_by_task_waiter
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING
from nasclustergui.core.units import format_count
from nasclustergui.machines.service_catalog import DOCKER
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.checks import JoinTokenNoted, NoAutolock
from nasclustergui.subsystems.docker.commands import docker, join_swarm_command
from nasclustergui.subsystems.docker.error_messages import autolock_error, leaderless_advice
from nasclustergui.subsystems.docker.model import Availability, DockerState, SwarmNode
from nasclustergui.subsystems.docker.placement import ineligibility_reason, predict_moves
from nasclustergui.subsystems.docker.plans import (
    docker_plan,
    docker_step,
    info_consequence,
    require_engine,
    require_manager_node,
    require_member,
    warning_consequence,
)
from nasclustergui.subsystems.docker.plans.objects import auto_removal_warning

_LEAVE = docker("swarm", "leave")
_FORCE_LEAVE = docker("swarm", "leave", "--force")
_SWARM_RESOURCE = ("swarm",)


@rebuildable_from_fresh_state
def plan_init(state: DockerState, node: str, address: str, cluster: str) -> Plan:
    """Plan a new swarm. `address` is where the other nodes reach its first manager."""
    if state.swarm_id or require_engine(state, node).local_node_state != "inactive":
        raise AlreadyInEffect(
            _("A swarm already exists."), hint=_("Join {node} to the existing swarm.").format(node=node)
        )
    try:
        ip_address(address)
    except ValueError:
        text = _("“{address}” is not a valid IP address.").format(address=address)
        raise InvalidInput(text, field="address", hint=_("Enter an address that the other nodes can reach.")) from None
    title = _("Create a swarm on {node}")
    command = docker("swarm", "init", "--advertise-addr", address)
    steps = [
        _membership_step(
            role="manager",
            title=title.format(node=node),
            node=node,
            command=command,
            target_node=node,
            undo_command=_FORCE_LEAVE,
        )
    ]
    ports = _("The firewalls are opened for each node when it joins.")
    consequences = [
        fault_tolerance_note(managers=1),
        info_consequence(_("The other nodes reach the manager at {address}").format(address=address), ports),
    ]
    return docker_plan(
        steps[0].title,
        cluster,
        _SWARM_RESOURCE,
        steps,
        consequences=consequences,
        undo=_("Remove the node from the swarm."),
    )


@rebuildable_from_fresh_state
def plan_join(state: DockerState, nodes: Collection[str], as_manager: bool, cluster: str) -> Plan:
    """Plan joining nodes as managers or workers. A node that is still in another swarm leaves it first."""
    address = join_address(state)
    joining = [
        node for node in dict.fromkeys(nodes) if require_engine(state, node).swarm_node_id not in state.members_by_id
    ]
    if nodes and not joining:
        raise AlreadyInEffect(_("{node} is already in the swarm.").format(node=next(iter(nodes))), field="nodes")
    steps: list[Step] = []
    consequences: list[Consequence] = []
    if as_manager:
        consequences.append(fault_tolerance_note(state.manager_count + len(joining)))
    for node in joining:
        if require_engine(state, node).local_node_state != "inactive":
            leave = _("Leave the old swarm on {node}").format(node=node)
            steps.append(_force_leave_step(leave, node))
            consequences.append(
                warning_consequence(
                    _("{node} leaves its current swarm and discards that swarm's data").format(node=node)
                )
            )
        steps.append(join_step(node, address, as_manager=as_manager))
    if not steps:
        raise InvalidInput(_("Select the nodes to join."), field="nodes")
    consequences.append(info_consequence(_("Services may start tasks on these nodes immediately")))
    title = _("Join {nodes} to the swarm").format(nodes=", ".join(joining))
    plan = docker_plan(
        title, cluster, _SWARM_RESOURCE, steps, consequences=consequences, undo=_("Remove the nodes from the swarm.")
    )
    members = [member.profile_node for member in state.members_by_id.values() if member.profile_node]
    listening = (DOCKER.listening_on(members, peers=joining), DOCKER.listening_on(joining, peers=(*members, *joining)))
    return replace(plan, listening_services=listening)


def join_address(state: DockerState) -> str:
    """Return the address of the manager that joining nodes connect to. Raises InvalidInput."""
    return require_engine(state, require_manager_node(state)).address


def join_step(node: str, address: str, *, as_manager: bool, paused: bool = False) -> Step:
    """Build the step that joins a node to the swarm that has a manager at `address`."""
    role = "manager" if as_manager else "worker"
    title = _("Join {node} as a manager") if as_manager else _("Join {node} as a worker")
    return _membership_step(
        role,
        title=title.format(node=node),
        node=node,
        command=join_swarm_command(address, role, paused=paused),
        target_node=node,
        undo_command=None if as_manager else _LEAVE,  # a manager that simply leaves would still count towards quorum
    )


@rebuildable_from_fresh_state
def plan_leave(state: DockerState, name: str, cluster: str) -> Plan:
    """Plan the removal of a node from the swarm.

    A reachable node is drained and leaves by itself; a node that is down is only removed from the node list. Removing
    the last manager destroys the swarm.
    """
    target = require_member(state, name)
    engine = state.engine(target.profile_node)
    title = _("Remove {node} from the swarm").format(node=target.name)
    is_reachable = engine is not None and engine.is_usable and engine.swarm_node_id == target.id
    if target.ready and not is_reachable:
        text = _("{node} is active in the swarm, but the application cannot reach its Docker engine.").format(
            node=target.name
        )
        raise InvalidInput(text, hint=_("Fix that first, or shut the node down."))
    if target.is_manager and state.manager_count == 1:
        return _plan_destroy(state, target, cluster)
    node = require_manager_node(state, exclude=target.profile_node)
    steps: list[Step] = []
    consequences = [*_rescheduling_consequences(state, target)]
    if is_reachable and target.availability != Availability.DRAIN:
        steps.append(_availability_step(node, target, Availability.DRAIN))
    if target.is_manager:
        steps.append(_role_change_step(state, target, as_manager=False))
        consequences.append(fault_tolerance_note(state.manager_count - 1))
    if is_reachable:
        steps.append(
            _membership_step(
                role="gone",
                title=_("Leave the swarm on {node}").format(node=target.name),
                node=target.profile_node,
                command=_LEAVE,
                target_node=target.profile_node,
            )
        )
    remove_command = docker("node", "rm", "--force", target.id)
    remove = docker_step(
        _("Remove {node} from the node list").format(node=target.name), node, remove_command, risk=Risk.CAUTION
    )
    steps.append(remove.with_postconditions(postconditions.members_removed([target])))
    return docker_plan(
        title, cluster, _SWARM_RESOURCE, steps, consequences=consequences, undo=_("Join the node to the swarm again.")
    )


def _plan_destroy(state: DockerState, last: SwarmNode, cluster: str) -> Plan:
    """Plan the destruction of the swarm. All nodes leave, the last manager at the end."""
    others = [
        engine.node
        for engine in state.engines
        if engine.is_usable and engine.swarm_node_id in state.members_by_id and engine.swarm_node_id != last.id
    ]
    title = _("Leave the swarm on {node}")
    steps = [_force_leave_step(title.format(node=node), node) for node in (*others, last.profile_node)]
    text = _("These services are stopped and deleted: {names}.").format(
        names=", ".join(state.services_by_name) or _("none")
    )
    destruction = Consequence(
        Severity.CRITICAL, _("{node} is the last manager: the swarm is destroyed").format(node=last.name), text
    )
    consequences = [destruction, info_consequence(_("Volumes and standalone containers are kept on the nodes"))]
    undo = _("This cannot be undone. First note down everything that you want to recreate.")
    return replace(
        docker_plan(
            title=_("Destroy the swarm"),
            cluster=cluster,
            locked_resource=_SWARM_RESOURCE,
            steps=steps,
            consequences=consequences,
            undo=undo,
        ),
        confirmation_name=last.name,
    )


@rebuildable_from_fresh_state
def plan_role(state: DockerState, name: str, as_manager: bool, cluster: str) -> Plan:
    target = require_member(state, name)
    if target.is_manager == as_manager:
        text = _("{node} is already a manager.") if as_manager else _("{node} is already a worker.")
        raise AlreadyInEffect(text.format(node=target.name))
    if as_manager and not target.ready:
        raise InvalidInput(_("{node} is down.").format(node=target.name))
    consequences = [fault_tolerance_note(state.manager_count + (1 if as_manager else -1))]
    if target.is_leader:
        text = _("No changes are possible for a few seconds. Services are unaffected.")
        consequences.append(
            info_consequence(_("{node} is the leader: another manager takes over").format(node=target.name), text)
        )
    change = _role_change_step(state, target, as_manager)
    return docker_plan(change.title, cluster, _SWARM_RESOURCE, steps=[change], consequences=consequences)


@rebuildable_from_fresh_state
def plan_availability(state: DockerState, name: str, availability: str, cluster: str) -> Plan:
    """Plan setting a node's availability to one of the values of `Availability`."""
    target = require_member(state, name)
    if target.availability == availability:
        raise AlreadyInEffect(_("{node} already has this availability.").format(node=target.name))
    change = _availability_step(require_manager_node(state), target, Availability(availability))
    consequences: list[Consequence] = []
    if availability == Availability.DRAIN:
        consequences += _rescheduling_consequences(state, target)
    elif target.availability == Availability.DRAIN:
        text = _("Running tasks stay where they are. Use “Rebalance…” to move some back.")
        consequences.append(info_consequence(_("New tasks may start on {node}").format(node=target.name), text))
    return docker_plan(change.title, cluster, _SWARM_RESOURCE, steps=[change], consequences=consequences)


@rebuildable_from_fresh_state
def plan_labels(state: DockerState, name: str, labels: Mapping[str, str], cluster: str) -> Plan:
    """Plan replacing all labels of a node."""
    target = require_member(state, name)
    title = _("Change the labels of {node}")
    old_labels = dict(target.labels)
    relabelled = replace(target, labels=tuple(sorted(labels.items())))
    if old_labels == labels:
        raise AlreadyInEffect(_("{node} already has these labels.").format(node=target.name))
    move_title = _("The tasks of {service} are moved off {node}")
    consequences: list[Consequence] = []
    for spec in dict.fromkeys(service.spec for service, _task in state.tasks_on(target.id)):
        reason = ineligibility_reason(spec, relabelled, state)
        if reason and not ineligibility_reason(spec, target, state):
            consequences.append(warning_consequence(move_title.format(service=spec.name, node=target.name), reason))
    command = _label_command(target, old_labels, labels)
    undo_command = _label_command(target, labels, old_labels)
    risk = Risk.CAUTION if consequences else Risk.SAFE
    change = docker_step(
        title.format(node=target.name), require_manager_node(state), command, undo=undo_command, risk=risk
    ).with_postconditions(
        postconditions.member_has_labels(target, present=labels, absent=old_labels),
        after_undo=[postconditions.member_has_labels(target, present=old_labels, absent=labels)],
    )
    return docker_plan(change.title, cluster, _SWARM_RESOURCE, steps=[change], consequences=consequences)


def _label_command(target: SwarmNode, old_labels: Mapping[str, str], new_labels: Mapping[str, str]) -> Command:
    removals = [word for name in old_labels if name not in new_labels for word in ("--label-rm", name)]
    additions = [
        word
        for name, value in new_labels.items()
        if old_labels.get(name) != value
        for word in ("--label-add", f"{name}={value}")
    ]
    return docker("node", "update", *removals, *additions, target.id)


@rebuildable_from_fresh_state
def plan_rotate_tokens(state: DockerState, cluster: str) -> Plan:
    """Plan the rotation of both join tokens."""
    titles = {"worker": _("Rotate the worker join token"), "manager": _("Rotate the manager join token")}
    node = require_manager_node(state)
    steps = []
    for role, title in titles.items():
        rotate = docker_step(title, node, docker("swarm", "join-token", "--rotate", "--quiet", role))
        rotate = with_preconditions(replace(rotate, undo_text=_("Cannot be undone")), JoinTokenNoted(role))
        steps.append(rotate.with_postconditions(postconditions.join_token_rotated(role)))
    text = _(
        "Saved copies of the old tokens can no longer be used to join a node. "
        "The application never shows or stores tokens."
    )
    consequences = [info_consequence(_("The old tokens become invalid"), text)]
    return docker_plan(
        title=_("Rotate the join tokens"),
        cluster=cluster,
        locked_resource=_SWARM_RESOURCE,
        steps=steps,
        consequences=consequences,
        undo=_("This cannot be undone."),
    )


@rebuildable_from_fresh_state
def plan_force_new_cluster(state: DockerState, node: str, cluster: str) -> Plan:
    """Plan recovery from a permanent loss of quorum: this manager forces a new cluster from its own copy of
    the state.
    """
    engine = require_engine(state, node)
    if state.has_quorum:
        raise InvalidInput(_("The swarm has quorum, so there is no need to force a new cluster."), field="node")
    if not engine.is_manager:
        text = _("{node} is not a Swarm manager.") if state.swarm_id else _("There is no swarm.")
        raise InvalidInput(text.format(node=node), field="node")
    if engine.autolock or state.locked_nodes:
        raise autolock_error(node)
    others = [member for member in state.members if member.is_manager and member.id != engine.swarm_node_id]
    swarm_dir = f"{engine.data_root}/swarm"  # the manager's Raft state and keys
    backup_dir = f"{swarm_dir}.before-{time.strftime('%Y%m%d-%H%M%S', time.localtime(plan_time()))}"
    title = _("Back up the swarm data on {node}").format(node=node)
    leave = _("Leave the previous swarm on {node}")
    copied = command_succeeds(_("{path} exists").format(path=backup_dir), Command(("test", "-d", f"{backup_dir}/raft")))
    back_up = docker_step(title, node, Command(("cp", "-a", swarm_dir, backup_dir))).with_postconditions(copied)
    steps = [with_preconditions(back_up, NoAutolock())]
    responding = [
        engine.node
        for engine in state.engines
        if engine.is_usable and engine.swarm_node_id in {other.id for other in others}
    ]
    steps += [_force_leave_step(leave.format(node=other), other) for other in responding]
    force_init = docker("swarm", "init", "--force-new-cluster", "--advertise-addr", engine.address, timeout=60)
    title = _("Restart the swarm with {node} as its only manager").format(node=node)
    is_leader = verified_by_task_waiter(_("{node} leads a swarm with quorum").format(node=node))
    steps.append(
        docker_step(
            title, node, force_init, risk=Risk.DESTRUCTIVE, background_task="quorum", driver_args={"node": node}
        ).with_postconditions(is_leader)
    )
    remove_command = docker("node", "rm", "--force", *(item.id for item in others))
    if others:
        remove = docker_step(_("Remove the other managers from the node list"), node, remove_command, risk=Risk.CAUTION)
        steps.append(remove.with_postconditions(postconditions.members_removed(others)))
    # Until Docker is restarted, it can neither create nor use swarm networks on this node.
    title = _("Restart Docker on {node}")
    restart = unit_command(UnitVerb.RESTART, "docker", timeout=120)
    auto_removal_warnings = [
        auto_removal_warning(container) for container in engine.standalone_containers if container.auto_remove
    ]
    risk = Risk.DESTRUCTIVE if auto_removal_warnings else Risk.CAUTION
    steps.append(
        docker_step(
            title.format(node=node), node, restart, risk=risk, background_task="quorum", driver_args={"node": node}
        )
        .with_daemon_stop(DaemonStop("docker"))
        .with_postconditions(is_leader)
    )
    text = _(
        "Together, these managers would continue as the old swarm, with all its services. "
        "Join each to the new swarm as soon as it is back."
    )
    abandoned = _("These managers are excluded from the new swarm: {names}").format(
        names=", ".join(item.name for item in others)
    )
    consequences = [
        Consequence(Severity.CRITICAL, abandoned, text),
        *auto_removal_warnings,
        fault_tolerance_note(managers=1),
    ]
    if state.is_leaderless:
        title = _("Most managers are running: the swarm may recover by itself")
        consequences.insert(0, Consequence(Severity.CRITICAL, title, leaderless_advice()))
    text = _("The last changes before the failure may be missing if only a lost manager had them.")
    consequences.append(
        warning_consequence(_("The swarm continues with the state stored on {node}").format(node=node), text)
    )
    text = _("Standalone containers without a restart policy remain stopped.")
    consequences.append(warning_consequence(_("All containers on {node} are briefly stopped").format(node=node), text))
    undo = _("To restore the previous state, stop Docker on {node}, move {copy} back to {path}, and start Docker.")
    undo = undo.format(node=node, copy=backup_dir, path=swarm_dir)
    title = _("Force a new cluster from {node}").format(node=node)
    return replace(
        docker_plan(title, cluster, _SWARM_RESOURCE, steps, consequences=consequences, undo=undo),
        confirmation_name=node,
    )


# ---- Helpers


def fault_tolerance_note(managers: int) -> Consequence:
    """Describe how many manager failures a swarm with this many managers tolerates."""
    if managers < 3:
        text = _("Without quorum, no changes are possible. Three managers tolerate the loss of one.")
        title = ngettext("The only manager must not fail", "None of the {n} managers may fail", managers)
        return warning_consequence(title.format(n=format_count(managers)), text)
    spare = (managers - 1) // 2
    title = ngettext("{n} managers tolerate the loss of one", "{n} managers tolerate the loss of {spare}", spare)
    text = (
        ""
        if managers % 2
        else _("{n} managers would tolerate just as many failures.").format(n=format_count(managers - 1))
    )
    return info_consequence(title.format(n=format_count(managers), spare=format_count(spare)), text)


def _rescheduling_consequences(state: DockerState, target: SwarmNode) -> Iterator[Consequence]:
    """Describe where the node's tasks are rescheduled."""
    for move in predict_moves(state, {target.id}):
        if move.target_nodes:
            text = ngettext(
                "{n} task of {service} moves to {nodes}", "{n} tasks of {service} move to {nodes}", move.count
            )
            summary = text.format(n=format_count(move.count), service=move.service, nodes=", ".join(move.target_nodes))
            text = _("The data in its volumes stays on {node}: the new tasks start with empty volumes.").format(
                node=target.name
            )
            service = state.services_by_name[move.service]
            volumes = any(kind == "volume" for kind, _name in service.spec.used_objects) or state.anonymous_volumes(
                service
            )
            yield warning_consequence(summary, text) if volumes else info_consequence(summary)
        else:
            text = ngettext(
                "{n} task of {service} cannot be rescheduled",
                "{n} tasks of {service} cannot be rescheduled",
                move.count,
            )
            yield warning_consequence(text.format(n=format_count(move.count), service=move.service), move.reason)


def _availability_step(node: str, target: SwarmNode, availability: Availability) -> Step:
    titles: dict[str, str] = {
        Availability.ACTIVE: _("Activate {node}"),
        Availability.PAUSE: _("Pause {node}"),
        Availability.DRAIN: _("Drain {node}"),
    }
    title = titles[availability].format(node=target.name)
    undo_title = titles.get(target.availability, "").format(node=target.name)
    command, undo_command = (
        docker("node", "update", "--availability", item, target.id)
        for item in (availability.value, target.availability)
    )
    if availability == Availability.DRAIN:
        change = docker_step(
            title,
            node,
            command,
            undo=undo_command,
            risk=Risk.CAUTION,
            background_task="drained",
            driver_args={"member": target.id},
        )
        change = change.with_postconditions(
            verified_by_task_waiter(_("No task is left on {node}").format(node=target.name))
        )
    else:
        change = docker_step(title, node, command, undo=undo_command)
    undo_condition = postconditions.member_has_availability(target, target.availability)
    return change.with_undo_title(undo_title).with_postconditions(
        postconditions.member_has_availability(target, availability.value), after_undo=[undo_condition]
    )


def _role_change_step(state: DockerState, target: SwarmNode, as_manager: bool) -> Step:
    """Return the step that promotes or demotes a node.

    Raise InvalidInput if the remaining managers would have no quorum.
    """
    remaining = state.manager_count - 1
    reachable = state.reachable_manager_count - target.reachable
    if not as_manager and remaining == 0:
        text = _("{node} is the only manager, so it cannot be demoted.").format(node=target.name)
        raise InvalidInput(text, hint=_("Promote another node first."))
    if not as_manager and 2 * reachable <= remaining:
        text = _(
            "Without {node}, only {reachable} of {n} managers would be reachable, and the swarm would lose quorum."
        )
        hint = _("Promote another node first, or demote the managers that are down.")
        raise InvalidInput(
            text.format(node=target.name, reachable=format_count(reachable), n=format_count(remaining)), hint=hint
        )
    promote_command, demote_command = (docker("node", verb, target.id) for verb in ("promote", "demote"))
    is_manager = postconditions.member_has_role(target, "manager")
    is_worker = postconditions.member_has_role(target, "worker")
    if as_manager:
        title = _("Promote {node} to manager").format(node=target.name)
        promote = _membership_step(
            role="manager",
            title=title,
            node=require_manager_node(state),
            command=promote_command,
            target_node=target.profile_node,
            undo_command=demote_command,
        )
        return promote.with_postconditions(is_manager, after_undo=[is_worker])
    title = _("Demote {node} to worker").format(node=target.name)
    followed = target.profile_node if target.ready else ""  # a node that is down learns its new role when it returns
    demote = _membership_step(
        role="worker",
        title=title,
        node=require_manager_node(state, exclude=target.profile_node),
        command=demote_command,
        target_node=followed,
        undo_command=promote_command,
    )
    return demote.with_postconditions(is_worker, after_undo=[is_manager])


def _force_leave_step(title: str, node: str) -> Step:
    return docker_step(title, node, _FORCE_LEAVE, risk=Risk.DESTRUCTIVE).with_postconditions(
        postconditions.left_swarm(node)
    )


def _membership_step(
    role: str, title: str, node: str, command: Command, target_node: str, undo_command: Command | None = None
) -> Step:
    """Build a step that waits until `target_node` has the role: "manager", "worker", or "gone" for having left the
    swarm.
    """
    changes_role_only = "node" in command.argv  # `docker node promote` or `docker node demote`
    args = {"node": target_node, "is": role}
    if not changes_role_only:
        # A join is undone only by cancelling the running plan, not later from the audit log.
        args["undo"] = UNDO_ONLY_WHILE_RUNNING
    change = docker_step(
        title, node, command, undo=undo_command, background_task="member" if target_node else "", driver_args=args
    )
    if changes_role_only:
        return change
    if role == "gone":
        return change.with_postconditions(postconditions.left_swarm(target_node))
    joined = verified_by_task_waiter(postconditions.role_description(target_node, role))
    return change.with_postconditions(
        joined, after_undo=[postconditions.left_swarm(target_node)] if undo_command else []
    )
