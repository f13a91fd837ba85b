"""Plans that change scaling policies and install or remove the engine."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.files import (
    files_deleted_postcondition,
    replace_file_step,
)
from nasclustergui.machines.heartbeat.model import HEARTBEAT_ETCD_ROLE
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.session.shared_settings import put_step as put_setting
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.scaling import commands
from nasclustergui.subsystems.scaling.checks import EngineKeyAccess
from nasclustergui.subsystems.scaling.model import KEY_PREFIX, ScalingEngineStatus, ScalingPolicy, ScalingState
from nasclustergui.subsystems.scaling.rules import clamp_to_limits, validate_policy

ICON = "trending-up"
LOCKED_RESOURCES = ("scaling",)  # The resources that these plans change; plans that share one run one after the other
INFO = Severity.INFO
WARN = Severity.WARN
OK = Severity.OK
_scaling_plan = partial(Plan, locked_resources=LOCKED_RESOURCES, icon=ICON)


# ---- Policies


@rebuildable_from_fresh_state
def plan_save_policy(state: ScalingState, policy: ScalingPolicy, cluster: str) -> Plan:
    """Plan saving a new or changed policy. Raises AlreadyInEffect, or InvalidInput with the field."""
    before = state.policy(policy.service)
    if before == policy:
        raise AlreadyInEffect(_("The policy already has these settings."))
    validate_policy(policy)
    title = _("Save the scaling policy of {service}").format(service=policy.service)
    return _single_step_plan(
        title,
        cluster,
        put_setting(title, _policy_key(policy.service), policy, before, store=state.store),
        *_policy_consequences(state, policy),
    )


def _policy_consequences(state: ScalingState, policy: ScalingPolicy) -> Iterator[Consequence]:
    if not state.leader:
        yield Consequence(
            WARN,
            _("No scaling engine is currently making decisions"),
            _("Install the scaling engine on the Swarm managers."),
        )
    elif not state.task_count(policy.service):
        title = _("No task of {service} has been measured yet").format(service=policy.service)
        yield Consequence(WARN, title, _("Check that a service with this name is running."))
    if not policy.enabled:
        yield Consequence(INFO, _("The service keeps its current number of replicas"))
        return
    if policy.observe_only:
        text = _("The changes it would have made are listed under Decisions.")
        yield Consequence(OK, _("Nothing is scaled: the policy only observes"), text)
        return
    tasks = state.task_count(policy.service)
    if (clamped := clamp_to_limits(policy, tasks, plan_time())) != tasks:
        title = _("{service} is scaled from {before} to {after}")
        text = title.format(service=policy.service, before=tasks, after=clamped)
        yield Consequence(
            INFO, text, _("The current number of replicas is outside the policy's limits for this time of day.")
        )
    yield Consequence(
        INFO, _("The scaling engine applies the policy from its next check"), _("That takes at most ten seconds.")
    )


@rebuildable_from_fresh_state
def plan_delete_policy(state: ScalingState, service: str, cluster: str) -> Plan:
    """Plan deleting a policy, even one that cannot be parsed. Raises NotFound."""
    before = state.policy(service)
    if before is None and service not in state.services_with_invalid_policy:
        raise NotFound(_("{service} has no scaling policy.").format(service=service), field="service")
    title = _("Delete the scaling policy of {service}").format(service=service)
    consequence = Consequence(INFO, _("The service keeps its current number of replicas"))
    step = put_setting(title, _policy_key(service), value=None, before=before, store=state.store)
    if before is not None:
        return _single_step_plan(title, cluster, step, consequence)
    no_undo = _("A policy that cannot be parsed cannot be restored.")
    step = replace(step, undo_command=None, undo_postconditions=(), undo_text=no_undo, risk=Risk.CAUTION)
    return replace(_single_step_plan(title, cluster, step, consequence), undo_text=no_undo)


def plan_pause_scaling(state: ScalingState, user: str, cluster: str) -> Plan:
    """Plan pausing all scaling until it is resumed.

    As an emergency switch it waits neither for unresponsive nodes nor for other plans; its transaction checks its
    own precondition.
    """
    if state.pause:
        raise AlreadyInEffect(_("{person} has already paused all scaling.").format(person=state.pause.paused_by))
    title = _("Pause all scaling")
    consequence = Consequence(
        INFO, _("All services keep their current number of replicas"), _("The scaling engines continue to measure.")
    )
    plan = _single_step_plan(
        title,
        cluster,
        put_setting(title, f"{KEY_PREFIX}stopped", {"by": user, "at": plan_time()}, store=state.store),
        consequence,
    )
    return replace(plan, locked_resources=(), takes_cluster_lock=False)


@rebuildable_from_fresh_state
def plan_resume_scaling(state: ScalingState, cluster: str) -> Plan:
    if not state.pause:
        raise AlreadyInEffect(_("Scaling is not paused."))
    title = _("Resume scaling")
    before = {"by": state.pause.paused_by, "at": state.pause.paused_at}
    consequence = Consequence(INFO, _("The scaling engine applies all policies again"))
    return _single_step_plan(
        title,
        cluster,
        put_setting(title, f"{KEY_PREFIX}stopped", value=None, before=before, store=state.store),
        consequence,
    )


def _policy_key(service: str) -> str:
    return f"{KEY_PREFIX}policies/{service}"


def _single_step_plan(title: str, cluster: str, step: Step, *consequences: Consequence) -> Plan:
    undo = _("The previous value is restored.")
    return _scaling_plan(
        title=title, cluster=cluster, steps=(step,), consequences=consequences, undo_text=undo, estimated_seconds=1.0
    )


# ---- The engine


@rebuildable_from_fresh_state
def plan_install_engine(state: ScalingState, nodes: Sequence[str], cluster: str) -> Plan:
    """Plan installing or updating the engine on `nodes`, or on all eligible nodes if none are given.

    Raises AlreadyInEffect, or InvalidInput if a node cannot run it.
    """
    requested = [
        engine
        for engine in state.engines
        if (engine.node in nodes if nodes else engine.in_swarm and not engine.missing_prerequisites)
    ]
    selected = [
        engine
        for engine in requested
        if engine in state.engines_on_old_store or engine.needs_update or not engine.running
    ]
    if not nodes and not any(engine.in_swarm for engine in state.engines):
        hint = _("Create a swarm on the Docker Swarm page.")
        raise InvalidInput(_("No node is in a swarm."), hint=hint, field="nodes")
    if not requested and state.engines:
        _require_prerequisites(max(state.engines, key=lambda engine: engine.in_swarm), state.store)
    if not selected:
        raise AlreadyInEffect(_("The scaling engine is already running on these nodes."))
    for engine in selected:
        _require_prerequisites(engine, state.store)
    steps = [_permission_step(grant=True)] if any(engine.uses_heartbeat_user for engine in selected) else []
    on_old_store = state.engines_on_old_store
    steps += [_stop_step(engine) for engine in on_old_store]  # otherwise each store would have a leader
    steps += [step for engine in selected for step in install_steps(engine, state.store)]
    running_after = [
        engine for engine in state.engines if (engine.running and engine not in on_old_store) or engine in selected
    ]
    consequences = [*_store_switch_consequences(state), *_start_consequences(state)]
    if sum(engine.is_swarm_manager for engine in running_after) < 2:
        text = _("Nothing is scaled while that node is down. Install the scaling engine on all managers.")
        consequences.insert(0, Consequence(WARN, _("Fewer than two Swarm managers have a scaling engine"), text))
    if missing := [engine.node for engine in state.engines if engine.in_swarm and engine not in running_after]:
        text = _("The resource usage of tasks on {nodes} is not measured.").format(nodes=", ".join(missing))
        consequences.append(Consequence(INFO, _("Not all swarm nodes have a scaling engine"), text))
    title = _("Install the scaling engine")
    undo = _("Use “Remove…” on the Scaling tab.")
    return _scaling_plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        estimated_seconds=3.0 * len(selected),
    )


def _store_switch_consequences(state: ScalingState) -> Iterator[Consequence]:
    if not state.engines_on_old_store:
        return
    if unknown := [engine.node for engine in state.engines if engine.is_unknown]:
        title = _("Not checked: {nodes}").format(nodes=", ".join(unknown))
        yield Consequence(
            WARN,
            title,
            _("A scaling engine on these nodes would keep applying the old policies until it is reinstalled."),
        )
    title = _("All engines that use {store} are stopped first").format(store=state.engines_on_old_store[0].store.label)
    yield Consequence(INFO, title, _("Otherwise two leaders would scale the same services."))


def _start_consequences(state: ScalingState) -> Iterator[Consequence]:
    """Describe what starts to happen as soon as the first engine runs."""
    scaled = [policy.service for policy in state.policies if policy.enabled and not policy.observe_only]
    if not state.policies:
        text = _("Start with a policy in observe mode.")
        yield Consequence(INFO, _("Nothing is scaled until there are policies"), text)
    elif scaled and not state.leader and not state.pause:
        yield Consequence(INFO, _("Scaling starts for: {services}").format(services=summarize_names(scaled)))


@rebuildable_from_fresh_state
def plan_remove_engine(state: ScalingState, nodes: Sequence[str], cluster: str) -> Plan:
    """Plan removing the engine from `nodes`, or from all nodes if none are given. Raises InvalidInput."""
    requested = [engine for engine in state.engines if not nodes or engine.node in nodes]
    selected = [engine for engine in requested if engine.installed_version]
    unknown = [engine for engine in requested if engine.is_unknown]
    if unknown and (nodes or not selected):
        raise InvalidInput(unknown[0].error, field="nodes")
    if not selected:
        raise AlreadyInEffect(_("No scaling engine is installed."))
    delete = _("Delete the scaling engine's scripts and systemd unit")
    steps = []
    for engine in selected:
        steps.append(_stop_step(engine))
        deleting = Step(
            delete,
            engine.node,
            commands.REMOVE_COMMAND,
            driver="nodes",
            undo_text=_("Undo: reinstall the scaling engine"),
        )
        steps.append(
            deleting.with_postconditions(files_deleted_postcondition(commands.INSTALL_DIR, commands.UNIT_PATH))
        )
    consequences = [
        Consequence(
            INFO,
            _("Policies and decisions remain in {store}").format(store=state.store.label),
            _("A scaling engine that is installed later uses them."),
        )
    ]
    if not any(
        engine.is_swarm_manager and engine.installed_version for engine in state.engines if engine not in selected
    ):
        consequences.insert(
            0,
            Consequence(WARN, _("Services are no longer scaled"), _("Services keep their current number of replicas.")),
        )
        if any(engine.uses_heartbeat_user for engine in selected):
            steps.append(_permission_step(grant=False))
    for engine in unknown:
        skipped = _("{node} is skipped because it is not responding").format(node=engine.node)
        consequences.insert(0, Consequence(WARN, skipped, _("Repeat this when the node is back online.")))
    title = _("Remove the scaling engine")
    undo = _("Use “Install…” on the Scaling tab.")
    return _scaling_plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        estimated_seconds=2.0 * len(selected),
    )


def lifecycle_steps(state: ScalingState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Return the steps that remove the engine from a leaving node, or install it on a joining one if others run it."""
    target = next((engine for engine in state.engines if engine.node == node), ScalingEngineStatus(node))
    if event == LifecycleEvent.LEAVE and target.installed_version:
        plan = plan_remove_engine(state, (node,), cluster="")
        return LifecycleSteps(
            plan.steps, tuple(consequence for consequence in plan.consequences if consequence.severity >= WARN)
        )
    # By the time these steps run, the node has joined the swarm and has its heartbeat login.
    is_eligible = (
        (target.in_swarm or target.has_docker_without_swarm)
        and not target.installed_version
        and {*target.missing_prerequisites} <= {"login"}
    )
    is_in_use = any(engine.running for engine in state.engines) and not state.engines_on_old_store
    if event == LifecycleEvent.JOIN and is_eligible and is_in_use:
        return LifecycleSteps(tuple(install_steps(target, state.store)))
    return LifecycleSteps()


def _require_prerequisites(engine: ScalingEngineStatus, store: StoreKind) -> None:
    hints = {"python3": _("Install Python on the node."), "etcdctl": _("Install etcdctl on the node.")}
    if not engine.in_swarm:
        raise InvalidInput(_("{node} is not in a swarm.").format(node=engine.node), hint=engine.error, field="nodes")
    for prerequisite in engine.missing_prerequisites:
        text = _("The scaling engine cannot run on {node}.").format(node=engine.node)
        hint = hints.get(
            prerequisite,
            _("The node has no {store} credentials. Install its heartbeat first.").format(store=store.label),
        )
        error = InvalidInput(text, hint=hint, field="nodes")
        package = {"python3": "python3", "etcdctl": "etcd-client"}.get(prerequisite)
        raise error.with_missing_packages(package, nodes=[engine.node]) if package else error


def _stop_step(engine: ScalingEngineStatus) -> Step:
    """The stopped engine's keys disappear at once, and another engine becomes the leader."""
    undo = UnitVerb.ENABLE_NOW if engine.running else None
    return unit_step(engine.node, _("Stop the scaling engine"), UnitVerb.DISABLE_NOW, commands.UNIT, undo=undo)


def install_steps(engine: ScalingEngineStatus, store: StoreKind) -> list[Step]:
    node = engine.node
    files = {} if engine.up_to_date else commands.engine_files(node, store)
    if engine.is_newer_than_bundled:  # Only its unit names the store.
        files = {path: text for path, text in files.items() if path == commands.UNIT_PATH and engine.store is not store}
    steps = []
    for path, text in files.items():
        title = _("Write {file}").format(file=path.rpartition("/")[2])
        steps.append(replace_file_step(node, title, path, text))
    title = _("Start the scaling engine and wait until it has connected to {store} and Docker").format(
        store=store.label
    )
    undo = None if engine.running else UnitVerb.DISABLE_NOW
    start = unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, commands.UNIT, undo=undo)
    start = replace(start, command=commands.START_COMMAND)  # It also says why a start has failed.
    if not engine.is_newer_than_bundled:
        start = start.with_postconditions(commands.up_to_date_postcondition(node, store))
    return [*steps, start]


def _permission_step(*, grant: bool) -> Step:
    """Build the step that grants or revokes the heartbeat role's write access to the engine's keys."""
    if grant:
        args = ["grant-permission", "--prefix=true", HEARTBEAT_ETCD_ROLE, "readwrite"]
        title = _("Grant role {role} write access to the scaling engine's keys")
        expected = _("The role {role} has write access to {keys}")
    else:
        args = ["revoke-permission", "--prefix=true", HEARTBEAT_ETCD_ROLE]
        title = _("Revoke the access of role {role} to the scaling engine's keys")
        expected = _("The role {role} has no write access to {keys}")
    command = Command(("etcdctl", "role", *args, KEY_PREFIX), needs_root=False)
    step = Step(title.format(role=HEARTBEAT_ETCD_ROLE), node="", command=command, driver="etcd")
    description = expected.format(role=HEARTBEAT_ETCD_ROLE, keys=KEY_PREFIX)
    return step.with_postconditions(EngineKeyAccess(granted=grant).as_postcondition(description, driver="scaling"))
