"""Plan the shutdown of the whole cluster or of one node. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.cluster.discovery.findings import gap_title
from nasclustergui.cluster.membership.lifecycle_steps import merge_node_shutdown_steps
from nasclustergui.cluster.power.checks import MayPowerOff, NodeIsSilent
from nasclustergui.cluster.power.model import DRIVER, NodePower, PowerFacts, ShutdownFacts
from nasclustergui.cluster.power.steps import all_resources, require_known_names, store_mac_addresses_steps
from nasclustergui.cluster.power.tasks import power_tasks, stage_title, task_command
from nasclustergui.cluster.reboot.boot_readiness import host_daemons, not_started_title
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import Harm
from nasclustergui.core.plan import Consequence, Plan, Recipe, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.machines.daemons.catalog import CEPH, GLUSTERFS
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.registry import subsystems
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.monitoring.alerts.planned_outages import silence_node_step

ICON = "power-off"
# The delay lets the command return, and reach all nodes even if one of them is the jump host.
_POWER_OFF = Command(
    (
        "systemd-run",
        "--unit=nascluster-poweroff",
        "--collect",
        "--on-active=5",
        "--timer-property=AccuracySec=1",
        "--timer-property=RemainAfterElapse=no",
        "systemctl",
        "poweroff",
    )
)
_POWER_OFF_TIMEOUT = 300.0  # seconds


@rebuildable_from_fresh_state
def plan_cluster_shutdown(facts: ShutdownFacts, without: tuple[str, ...] = ()) -> Plan:
    """Plan to stop what still runs and to power off. Nodes in `without` need not respond. Raises InvalidInput."""
    power = facts.power
    _require_nodes(power, without)
    consequences = sort_by_severity(dict.fromkeys(_consequences(facts)))
    if consequences[0].severity is Severity.CRITICAL:
        raise InvalidInput(join_sentences(consequences[0].title), hint=consequences[0].text)
    tasks = [task for task in power_tasks(power.profile) if task.stage is not PowerStage.COORDINATION]
    steps = (*store_mac_addresses_steps(power), *stop_steps(tasks, power.nodes))
    last_part = replace(_plan_power_off(power.profile, power.nodes), consequences=consequences)
    if not steps:
        return last_part
    return replace(
        last_part,
        steps=tuple(replace(step, risk=Risk.CAUTION) for step in steps),  # Confirming them confirms the power-off.
        takes_cluster_lock=True,
        follow_up_recipe=Recipe(_plan_power_off, (power.profile, power.nodes), {}, plan_time()),
    )


def _plan_power_off(profile: Profile, nodes: Mapping[str, NodePower]) -> Plan:
    """Plan the part that runs without the cluster lock, which would otherwise still be held at the next start."""
    tasks = [task for task in power_tasks(profile) if task.stage is PowerStage.COORDINATION]
    return Plan(
        title=_("Shut down the cluster"),
        cluster=profile.name,
        steps=(*stop_steps(tasks, nodes), *in_parallel(_("Power off"), map(_power_off_step, nodes))),
        undo_text=_("Switch on the nodes and start the cluster."),
        cancel_effect_text=_("Stopped services stay stopped. Repeat the shutdown to finish it, or start the cluster."),
        has_closing_steps=False,
        locked_resources=all_resources(),
        checks_side_effects=False,
        takes_cluster_lock=False,
        icon=ICON,
    )


def _require_nodes(facts: PowerFacts, without: tuple[str, ...]) -> None:
    require_known_names(facts.profile, without)
    if not facts.nodes:
        raise InvalidInput(join_sentences(_("No node is responding"), *list(facts.missing.values())[:1]))
    only_power_off_is_left = all(node.records and not node.running for node in facts.nodes.values())
    for name, error in facts.missing.items():
        if name not in without and not only_power_off_is_left:
            hint = _("If it is off, continue without it (--without {node}).").format(node=name)
            raise InvalidInput(join_sentences(error), hint=hint, field="without")


def stop_steps(tasks: list[PowerTask], nodes: Mapping[str, NodePower]) -> Iterator[Step]:
    for task in tasks:
        title = task.stop_title or _("Stop {service}").format(service=task.name)
        description = _("Nothing is left to do for “{step}”").format(step=title)
        if not task.stop_title:
            description = _("{unit} is stopped").format(unit=task.name)
        for name, node in nodes.items():
            if running := node.running.get(task.key):
                yield Step(
                    title=f"{title} ({summarize_names(running)})",
                    node=name,
                    command=task_command(task, "stop"),
                    driver="nodes",
                    risk=Risk.CAUTION,
                    postconditions=(command_succeeds(description, task_command(task, "list"), expected_output=""),),
                    parallel_group=stage_title(task.stage),
                )


def _power_off_step(node: str) -> Step:
    description = _("{node} no longer responds").format(node=node)
    step = Step(_("Power off {node}").format(node=node), node, _POWER_OFF, DRIVER, risk=Risk.CAUTION)
    return step.with_postconditions(NodeIsSilent().as_postcondition(description, timeout=_POWER_OFF_TIMEOUT))


def _consequences(facts: ShutdownFacts) -> Iterator[Consequence]:
    text = _(
        "Close files and unmount the storage on other machines first. Programs that use it on the nodes are ended."
    )
    yield Consequence(Severity.WARN, _("All clients lose access until the cluster is started again"), text)
    text = _("Starting the cluster then wakes the others, if they have Wake-on-LAN enabled.")
    yield Consequence(Severity.WARN, _("Somebody must switch on at least one node afterwards"), text)
    if facts.power.missing:
        title = _("Not responding, and not shut down: {nodes}").format(nodes=summarize_names(facts.power.missing))
        yield Consequence(Severity.WARN, title)
    yield from order_obstacles(facts)
    for subsystem in subsystems():
        if error := facts.state.read_errors.get(subsystem.id):
            yield Consequence(Severity.WARN, _("{name} could not be checked").format(name=subsystem.name), str(error))
    for gap in facts.state.coverage_gaps:
        yield Consequence(Severity.WARN, gap_title([gap]), _("It may not be stopped in the right order."))
    for name, node in facts.power.nodes.items():
        for service, reason in node.unreadable_tasks.items():
            title = _("A step for {service} on {node} is left out").format(service=service, node=name)
            yield Consequence(Severity.WARN, title, reason)
        if node.manual_mounts:
            title = _("Not in /etc/fstab on {node}, and not mounted again: {paths}")
            yield Consequence(Severity.WARN, title.format(node=name, paths=summarize_names(node.manual_mounts)))
        for daemon in host_daemons(facts.state.discovery.scans.get(name, NodeDaemons())):
            if not daemon.unit:
                text = _("The process is not part of a systemd service.")
                yield Consequence(Severity.WARN, not_started_title(daemon.process_name, name), text)
    for subsystem, reading in facts.state.fresh_subsystem_states:
        yield from subsystem.shutdown_consequences(reading)


def order_obstacles(facts: ShutdownFacts) -> Iterator[Consequence]:
    """Yield a critical consequence for each node whose services cannot be stopped stage by stage."""
    engines = {task.key for task in power_tasks(facts.power.profile) if task.stage is PowerStage.CONTAINERS}
    for name, node in facts.power.nodes.items():
        title = _("The services on {node} cannot be stopped in order").format(node=name)
        scan = facts.state.discovery.scans.get(name, NodeDaemons())
        storage = (*scan.daemons_of(CEPH.id), *scan.daemons_of(GLUSTERFS.id))
        if not node.has_systemd:
            yield Consequence(Severity.CRITICAL, title, _("The node does not run systemd."))
        elif scan.daemons_of("pacemaker"):
            yield Consequence(Severity.CRITICAL, title, _("Pacemaker would restart them. Stop it on all nodes first."))
        elif engines & set(node.running) and any(daemon.in_container for daemon in storage):
            text = _("The storage runs in containers, and would stop together with its clients.")
            yield Consequence(Severity.CRITICAL, title, text)


def plan_node_shutdown(facts: ShutdownFacts, decision: RebootDecision) -> Plan:
    """Plan to power off the node of a reboot check, which is repeated just before. Raises InvalidInput for a NO."""
    (node,) = decision.nodes
    power = facts.power
    if node in power.missing:
        raise InvalidInput(join_sentences(power.missing[node]), field="name")
    answer = _("Reboot check for {node}: {answer}").format(node=node, answer=decision.answer.label)
    effects = [reason.effect for reason in decision.reasons]
    if decision.answer is RebootAnswer.NO:
        hint = decision.shutdown_hint or join_sentences(effects[0].advice, decision.remedy_hint)
        raise InvalidInput(join_sentences(answer, effects[0].title, effects[0].text), hint=hint, field="name")
    preparation = merge_node_shutdown_steps(facts.state.subsystem_states, node)
    parts = [subsystem.steps_around_power_off(state, node) for subsystem, state in facts.state.fresh_subsystem_states]
    drain = [step for part in parts for step in part.before]
    end_of_drain = [step for part in parts for step in part.after]
    power_off = with_preconditions(_power_off_step(node), MayPowerOff())
    silences = [silence_node_step(name, node) for name in power.alertmanager_nodes if name != node]
    text = _("It is not drained: the other nodes treat it as failed, and alerts are sent.")
    if silences:
        text = _(
            "It is not drained: the other nodes treat it as failed. Its absence sends no email or webhook "
            "notification for an hour, or until the cluster is started."
        )
    consequences = (
        Consequence(Severity.WARN, _("{node} stays off until it is switched on or woken").format(node=node), text),
        *(Consequence(Severity.WARN, effect.title, effect.text) for effect in effects if effect.harm >= Harm.DEGRADED),
        *preparation.consequences,
        Consequence(decision.answer.severity, answer),
    )
    return Plan(
        title=_("Shut down {node}").format(node=node),
        cluster=power.profile.name,
        steps=(*store_mac_addresses_steps(power), *drain, *preparation.steps, power_off, *silences, *end_of_drain),
        consequences=consequences,
        undo_text=_("Switch it on, or start the cluster to wake it with Wake-on-LAN."),
        confirmation_name=node,
        locked_resources=("node",),  # No other node may go down between the check and the power-off.
        icon=ICON,
        rollback_on_failure=bool(drain),
    )
