"""Plan a rolling maintenance as a chain of plans, one per node. No I/O.

A node's drain and silence last as long as its own plan, however that ends. Pending work is recorded, so that
any administrator can resume it.

In the steps, the precondition "go" makes the maintenance driver wait for a GO from the reboot check before the command
(the gate), and the background task "back" makes it wait afterwards until the node has recovered. `follow_up_recipe` is
the deferred call that builds the next node's plan.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from enum import StrEnum

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.maintenance.checks import MayGoDown, NewestKernelRuns, UpdatesInstalled
from nasclustergui.cluster.maintenance.client_impact import client_consequences, client_effect
from nasclustergui.cluster.maintenance.driver import DRIVER, REBOOT_COMMAND
from nasclustergui.cluster.maintenance.model import (
    MaintenanceFacts,
    MaintenanceRecord,
    MaintenanceWork,
    record_key,
    serialize_record,
    silence_id,
)
from nasclustergui.cluster.membership.leave.model import DrainFacts
from nasclustergui.cluster.membership.leave.plans import drain_node_steps
from nasclustergui.cluster.membership.lifecycle_steps import (
    merge_drain_renewal_steps,
    merge_lifecycle_steps,
    merge_node_shutdown_steps,
)
from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect, decide_reboot
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.check_args import to_args
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Recipe, Risk, Step, as_bookkeeping, bullet_list
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.undo import cleanup_steps
from nasclustergui.keyvalue.nodes import drain as drains
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.machines.packages import missing_apt_error
from nasclustergui.machines.upgrades import download_command, upgrade_command
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.monitoring.alerts.silence_plans import plan_end_silence, plan_silence
from nasclustergui.subsystems.monitoring.model import Silence
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.subsystem import SHARE

ICON = "wrench"
SILENCE_DURATION = 3600.0  # seconds after which a silence expires if the plan never ends it
_SEVERITY = {RebootAnswer.GO: Severity.OK, RebootAnswer.WAIT: Severity.INFO, RebootAnswer.NO: Severity.WARN}


class _Stage(StrEnum):
    """How a node's turn begins. START writes the records of all nodes; the others rely on them."""

    START = "start"
    RESUME = "resume"
    NEXT_NODE = "next-node"


def maintenance_order(facts: MaintenanceFacts, names: Collection[str]) -> tuple[str, ...]:
    """Order the nodes: first those without special duties, then holders of a virtual IP, then those that need a
    switchover, and leaders last, so that there is only one election.
    """
    state = facts.state
    swarm = state.state_of(DOCKER)
    leaders = {state.leader, swarm.leader.profile_node if swarm is not None and swarm.leader else ""}
    shares = state.state_of(SHARE)
    if shares is not None and shares.ctdb is not None:
        leaders.add(shares.ctdb.leader)
    chosen = [node.name for node in state.profile.nodes if node.name in names]

    def duties(node: str) -> tuple[bool, ...]:
        holds_virtual_ip = any(part.is_virtual_ip for part in state.components_on(node))
        return node in leaders, bool(facts.switchover_steps(node).steps), holds_virtual_ip

    return tuple(sorted(chosen, key=duties))


def plan_maintenance(
    facts: MaintenanceFacts, names: Collection[str], work: MaintenanceWork, pause_after_first: bool = False
) -> Plan:
    """Plan maintenance of the nodes, each starting once the previous one has recovered.

    With `pause_after_first`, only the first node is planned, and the others wait until the maintenance is resumed.
    Raises InvalidInput if no nodes or no work are given.
    """
    nodes = maintenance_order(facts, names)
    if not nodes:
        raise InvalidInput(_("Select at least one node."), field="names")
    if not (work.command.strip() or work.upgrade or work.reboot):
        raise InvalidInput(_("Select the work to do: a reboot, an upgrade or a command."), field="work")
    return rebuildable_from_fresh_state(_plan_next_node)(facts, nodes, work, pause_after_first, _Stage.START)


def plan_resume_maintenance(facts: MaintenanceFacts, pause_after_first: bool = False) -> Plan:
    """Plan to resume the recorded maintenance. Raises AlreadyInEffect if there is none."""
    records = facts.records or {}
    pending = maintenance_order(facts, records)
    if not pending:
        raise AlreadyInEffect(_("There is no unfinished maintenance."), field="names")
    ordered = sorted(pending, key=lambda name: not facts.was_rebooted(name))  # a half-finished node comes first
    if records[ordered[0]].work.command:
        text = _("The command is not stored. Enter it again for the remaining nodes: {nodes}.")
        raise InvalidInput(text.format(nodes=", ".join(ordered)), field="names")
    same_work = tuple(name for name in ordered if records[name].work == records[ordered[0]].work)
    return rebuildable_from_fresh_state(_plan_next_node)(
        facts, same_work, records[same_work[0]].work, pause_after_first, _Stage.RESUME
    )


@rebuildable_from_fresh_state
def plan_end_maintenance(facts: MaintenanceFacts) -> Plan:
    """Plan to discard the pending maintenance and undrain the nodes that it drained. Raises AlreadyInEffect."""
    names = tuple(facts.records or ())
    if not names:
        raise AlreadyInEffect(_("There is no unfinished maintenance."), field="names")
    steps = list(facts.restoration.steps)
    for name in names:
        steps += (*_leftover_drain_steps(facts, name), *_leftover_silence_steps(facts, name))
    steps.append(_delete_records_step(names, facts.store))
    consequence = Consequence(
        Severity.INFO, _("The pending work on {nodes} is discarded").format(nodes=summarize_names(names))
    )
    title = _("End maintenance")
    locked_resources = tuple(resource_path("node", name) for name in names)
    return Plan(
        title=title,
        cluster=facts.state.profile.name,
        steps=tuple(steps),
        consequences=(*facts.restoration.consequences, consequence),
        locked_resources=locked_resources,
        icon=ICON,
    )


def _plan_next_node(
    facts: MaintenanceFacts, nodes: tuple[str, ...], work: MaintenanceWork, pause: bool, stage: _Stage
) -> Plan:
    """Plan the first node's turn. A switchover before it is a plan of its own, so that it can be rolled back."""
    plan = _plan_node_work(facts, nodes, work, pause, stage)
    gate = next(step for step in plan.steps if step.driver == DRIVER)
    switchover_steps = facts.switchover_steps(nodes[0]).steps
    if not switchover_steps or not gate.precondition:  # without a gate, the plan only waits for the node's recovery
        return plan
    arguments = (replace(facts, live_check_effects={}), nodes, work, pause, stage)
    return replace(
        plan,
        title=_("{title} (switchover first)").format(title=plan.title),
        steps=(
            *_preparation_steps(nodes[0], work),
            replace(gate, driver_args=to_args(MayGoDown(nodes[0], reboots=work.reboot, switches_over=True))),
            *switchover_steps,
        ),
        rollback_on_failure=True,
        follow_up_recipe=Recipe(_plan_node_work, arguments, {}, plan_time()),
    )


def _plan_node_work(
    facts: MaintenanceFacts, nodes: tuple[str, ...], work: MaintenanceWork, pause: bool, stage: _Stage
) -> Plan:
    """Plan the first node, with the others as a follow-up plan."""
    node = nodes[0]
    rest = nodes[1:]
    is_start = stage is _Stage.START
    undrain_steps = tuple(_leftover_drain_steps(facts, node))
    stays_drained = facts.stays_drained(node)  # before a start replaces the records
    must_respond = (node,) if stage is _Stage.NEXT_NODE else nodes
    if unresponsive := [name for name in must_respond if name not in facts.boot_ids]:
        raise InvalidInput(_("{node} is not responding.").format(node=unresponsive[0]), field="names")
    if work.upgrade and (without_apt := [name for name in nodes if name in facts.nodes_without_apt]):
        hint = _("Enter your own command instead, such as “dnf -y upgrade”.")
        raise missing_apt_error(without_apt, hint=hint, field="work")
    consequences = () if stage is _Stage.NEXT_NODE else tuple(_consequences(facts, nodes, work, pause))
    if is_start and facts.records is not None:
        records = {name: MaintenanceRecord(work, plan_time(), facts.boot_ids.get(name, "")) for name in nodes}
        facts = replace(facts, records={**facts.records, **records})
    elif facts.records is not None and node not in facts.records:
        raise InvalidInput(_("The maintenance was ended before it reached {node}.").format(node=node))
    only_waits = not is_start and facts.was_rebooted(node)
    risk = Risk.CAUTION if rest and not pause else Risk.SAFE  # confirming this plan also confirms the remaining nodes
    steps = (
        [*_recovery_steps(node, risk), *_leftover_silence_steps(facts, node)]
        if only_waits
        else [*_node_steps(facts, nodes, work, is_start, stays_drained=stays_drained)]
    )
    steps += undrain_steps
    for subsystem, reading in facts.state.fresh_subsystem_states:
        steps += subsystem.steps_after_maintenance(reading, node)
    if only_waits and work.upgrade:
        steps.append(_upgrade_check_step(node))
    if facts.records is not None:
        steps.append(_delete_records_step((node,), facts.store))
    title = work.title_template.format(node=node)
    is_only_node = stage is not _Stage.NEXT_NODE and (pause or not rest)  # One confirmation covers a whole chain
    follow_up = None
    if rest and not pause:
        title = _("{title}, then {nodes}").format(title=title, nodes=summarize_names(rest))
        later_facts = replace(facts, live_check_effects={}, restoration=LifecycleSteps())
        arguments = (later_facts, rest, work, pause, _Stage.NEXT_NODE)
        follow_up = Recipe(_plan_next_node, arguments, {}, plan_time())
    return Plan(
        title=title,
        cluster=facts.state.profile.name,
        steps=(*facts.restoration.steps, *steps),
        consequences=consequences,
        effect=client_effect(facts.state, nodes[:1] if pause else nodes) if consequences else "",
        confirmation_name=node if is_only_node else "",
        accepts_cluster_name=True,
        locked_resources=tuple(resource_path("node", name) for name in nodes),
        cancel_effect_text=_(
            "If you cancel, the node's drain and alert silence end. "
            "Work already started on the node continues, and no further nodes are changed."
        ),
        icon=ICON,
        follow_up_recipe=follow_up,
    )


def _node_steps(
    facts: MaintenanceFacts, nodes: tuple[str, ...], work: MaintenanceWork, is_start: bool, *, stays_drained: bool
) -> Iterator[Step]:
    node = nodes[0]
    yield from _preparation_steps(node, work)
    reboot_check = Command(("nasclustergui", "node", "may-reboot", node), needs_root=False)
    gate = Step(
        _("Wait until {node} can be taken down").format(node=node),
        node="",
        command=reboot_check,
        driver=DRIVER,
    )
    yield with_preconditions(gate, MayGoDown(node, reboots=work.reboot))
    if is_start and facts.records is not None:
        put = Txn.unconditional(
            *[Put(record_key(name), serialize_record(name, facts.records[name], facts.user)) for name in nodes]
        )
        title = _("Record the pending maintenance of {nodes} in {store}").format(
            store=facts.store.label, nodes=summarize_names(nodes)
        )
        yield as_bookkeeping(store_write_step(facts.store, title, put))
    drain_steps = _drain_steps(facts, node, work)
    if stays_drained:  # The drain outlasts the maintenance, and so does its renewal.
        yield from drain_steps
        drain_steps = ()
    temporary_steps = [*drain_steps, *map(as_bookkeeping, _silence_steps(facts, node, work))]
    for subsystem, reading in facts.state.fresh_subsystem_states:
        temporary_steps += subsystem.steps_before_maintenance(reading, node)
    until = _("Reverted when this node's maintenance ends")
    yield from (replace(step, undo_text=until) if step.undo_command is not None else step for step in temporary_steps)
    yield from _work_steps(facts, node, work)
    yield from cleanup_steps(temporary_steps)


def _preparation_steps(node: str, work: MaintenanceWork) -> Iterator[Step]:
    """Download the updates before the drain, unless a command comes first, which may change the package sources."""
    if work.upgrade and not work.command:
        yield _download_step(node)


def _download_step(node: str) -> Step:
    title = _("Update the package lists and download the updates on {node}").format(node=node)
    return Step(title, node, download_command(), driver="nodes")


def _upgrade_check_step(node: str) -> Step:
    """Verify the upgrade of a node that has rebooted, which it may also have done without being upgraded."""
    conditions = (_updates_installed(node), _newest_kernel_runs(node))
    return _download_step(node).with_postconditions(*(replace(condition, driver=DRIVER) for condition in conditions))


def _work_steps(facts: MaintenanceFacts, node: str, work: MaintenanceWork) -> Iterator[Step]:
    """Yield the work steps. They are gated by the reboot check, because package upgrades restart services too."""

    def gated_step(title: str, command: Command, **driver_args: str) -> Step:
        step = Step(title.format(node=node), node, command, DRIVER, risk=Risk.CAUTION, driver_args=driver_args)
        return with_preconditions(step, MayGoDown(node, reboots=work.reboot))

    steps: list[Step] = []
    if work.command:
        steps.append(gated_step(_("Run the command on {node}"), Command(("sh", "-c", work.command), timeout=None)))
    if work.command and work.upgrade:
        steps.append(_download_step(node))
    if work.upgrade:
        upgrade = gated_step(_("Upgrade the packages on {node}"), upgrade_command())
        steps.append(upgrade.with_postconditions(_updates_installed(node)))
    if work.reboot:
        steps += merge_node_shutdown_steps(facts.state.subsystem_states, node).steps
        steps.append(gated_step(_("Reboot {node}"), REBOOT_COMMAND, boot=facts.boot_ids[node]))
    if not steps:
        return
    last = replace(steps.pop(), background_task="back").with_postconditions(_recovery_postcondition(node))
    yield from steps
    if work.upgrade and work.reboot:
        yield last.with_postconditions(_newest_kernel_runs(node))
    else:
        yield replace(last, driver_args={**last.driver_args, "reports_kernel": "yes"})


def _updates_installed(node: str) -> Postcondition:
    description = _("{node} has all updates that apt does not hold back").format(node=node)
    return UpdatesInstalled().as_postcondition(description)


def _newest_kernel_runs(node: str) -> Postcondition:
    return NewestKernelRuns().as_postcondition(_("{node} runs its newest installed kernel").format(node=node))


def _recovery_postcondition(node: str) -> Postcondition:
    return verified_by_task_waiter(
        _("Everything that worked on {node} works again and has caught up").format(node=node)
    )


def _recovery_steps(node: str, risk: Risk) -> Iterator[Step]:
    """Yield the step for a node that was already rebooted before the maintenance was interrupted."""
    title = _("Wait until {node} has fully recovered").format(node=node)
    command = Command(("uptime",), needs_root=False)
    yield Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=risk,
        background_task="back",
        driver_args={"node": node},
    ).with_postconditions(_recovery_postcondition(node))


def _drain_steps(facts: MaintenanceFacts, node: str, work: MaintenanceWork) -> tuple[Step, ...]:
    """Return the steps that drain the node."""
    etcd = facts.state.fresh_state_of(ETCD)
    lifecycle = merge_lifecycle_steps(facts.state.subsystem_states, node, LifecycleEvent.DRAIN, facts.drains)
    if facts.records is None or facts.store in facts.state.read_errors:
        return lifecycle.steps
    if node in facts.drains:
        return merge_drain_renewal_steps(facts.state.subsystem_states, node).steps
    drain = DrainMarker(node, facts.user, plan_time(), work.title_template.format(node=node))
    record_step, *others = drain_node_steps(DrainFacts(node, etcd, lifecycle_steps=lifecycle, store=facts.store), drain)
    return (as_bookkeeping(record_step), *others)


def _leftover_drain_steps(facts: MaintenanceFacts, node: str) -> Iterator[Step]:
    """End a drain left by an interrupted maintenance. A drain that existed before it is kept."""
    if drain := facts.leftover_drain(node):
        yield drains.undrain_step(node, facts.drains[node], facts.store)
        lifecycle = merge_lifecycle_steps(facts.state.subsystem_states, node, LifecycleEvent.UNDRAIN)
        yield from lifecycle.steps_preserving(drain.pre_drain_settings)


def _silence_steps(facts: MaintenanceFacts, node: str, work: MaintenanceWork) -> tuple[Step, ...]:
    monitoring = facts.state.fresh_state_of(MONITORING)
    if monitoring is None:
        return ()
    reason = work.title_template.format(node=node)
    silence = Silence(
        id=silence_id(node),
        problem_key_prefixes=(),
        nodes=(node,),
        starts_at=plan_time(),
        ends_at=plan_time() + SILENCE_DURATION,
        reason=reason,
        created_by=facts.user,
    )
    return plan_silence(replace(monitoring, silences=(), acknowledgements=()), silence, facts.state.profile.name).steps


def _leftover_silence_steps(facts: MaintenanceFacts, node: str) -> tuple[Step, ...]:
    """End a silence left by an interrupted maintenance."""
    monitoring = facts.state.fresh_state_of(MONITORING)
    leftover_id = silence_id(node)
    leftover = tuple(item for item in monitoring.silences if item.id == leftover_id) if monitoring is not None else ()
    if monitoring is None or not leftover:
        return ()
    return plan_end_silence(
        replace(monitoring, silences=leftover, acknowledgements=()), leftover_id, facts.state.profile.name
    ).steps


def _delete_records_step(nodes: Collection[str], store: StoreKind) -> Step:
    title = _("Remove the maintenance record of {nodes} from {store}").format(
        store=store.label, nodes=summarize_names(nodes)
    )
    return as_bookkeeping(
        store_write_step(store, title, Txn.unconditional(*[Delete(record_key(name)) for name in nodes]))
    )


def _consequences(
    facts: MaintenanceFacts, nodes: tuple[str, ...], work: MaintenanceWork, pause: bool
) -> Iterator[Consequence]:
    """Yield the effect on clients, then each node's reboot check, which is repeated at the node's turn."""
    checked: dict[tuple[str, ...], tuple[SubsystemEffect, ...]] = {
        (node,): reasons for node, reasons in facts.live_check_effects.items()
    }
    switchovers = {node: facts.switchover_steps(node) for node in nodes}
    decisions = [
        decide_reboot(facts.state, (node,), LockStatus(), checked, after_switchover=bool(switchover.steps))
        for node, switchover in switchovers.items()
    ]
    yield from facts.restoration.consequences
    yield from client_consequences(facts.state, nodes)
    if work.reboot:
        shutdowns = (merge_node_shutdown_steps(facts.state.subsystem_states, node) for node in nodes)
        yield from dict.fromkeys(consequence for shutdown in shutdowns for consequence in shutdown.consequences)
    for switchover in switchovers.values():
        yield from switchover.consequences
    for decision in sorted(decisions, key=lambda decision: -decision.answer):
        effects = (reason.effect for reason in decision.reasons)
        obstacles = [effect.title for effect in effects if answer_for_effect(effect) is not RebootAnswer.GO]
        title = _("Reboot check for {node}: {answer}").format(node=decision.nodes[0], answer=decision.answer.label)
        if decision.answer is RebootAnswer.GO and decision.nodes not in checked:
            title = _("Reboot check for {node}: no obstacles so far").format(node=decision.nodes[0])
            later = _(
                "When it is this node's turn, the application checks that the services respond and would start at boot."
            )
            yield Consequence(Severity.INFO, title, later)
        else:
            yield Consequence(_SEVERITY[decision.answer], title, bullet_list(obstacles))
    if nodes[1:]:
        text = _(
            "The maintenance stops if a node cannot be taken down, does not fully recover, or something else fails."
        )
        title = _("Each node is taken down only when it is safe and the previous one has recovered and healed")
        yield Consequence(Severity.INFO, title, text)
    if work.upgrade:
        text = _(
            "New dependencies such as a kernel are installed, and nothing is removed. "
            "The result names the updates that apt holds back."
        )
        yield Consequence(Severity.INFO, _("Upgraded packages may restart their services on the drained node"), text)
    if pause and nodes[1:]:
        yield Consequence(
            Severity.INFO,
            _("Pending until the maintenance is resumed: {nodes}").format(nodes=summarize_names(nodes[1:])),
        )
    if facts.records is None and nodes[1:]:
        yield Consequence(Severity.INFO, _("Progress is not recorded, because the cluster has neither etcd nor Consul"))
