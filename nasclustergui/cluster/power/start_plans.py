"""Plan the start of the cluster. No I/O.

Nodes that are off cannot be read, so it is a chain of plans, each of which is built again when its turn comes: wait for
any node, wake and wait for the others, start the services.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.power.checks import ClientsAreServed, NodesRespond
from nasclustergui.cluster.power.model import DRIVER, START_TIMEOUT, PowerFacts
from nasclustergui.cluster.power.steps import all_resources, require_known_names
from nasclustergui.cluster.power.tasks import RECORDS_DIRECTORY, power_tasks, stage_title, task_command
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Recipe, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import plan_time
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.daemons.read import MISSING_MOUNTS_SCRIPT
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.scripts import shell
from nasclustergui.registry import configured_subsystems
from nasclustergui.subsystem.power import PowerTask
from nasclustergui.subsystems.monitoring.alerts.planned_outages import end_silences_step, silence_start_step


def plan_cluster_start(facts: PowerFacts, without: tuple[str, ...] = (), timeout: float = START_TIMEOUT) -> Plan:
    """Plan to start what a shutdown has stopped. Nodes in `without` are not waited for. Raises InvalidInput."""
    require_known_names(facts.profile, without)
    awaited = _awaited_nodes(facts, without)
    if not facts.nodes and not awaited:
        raise InvalidInput(join_sentences(_("No node is responding")), field="without")
    if not facts.nodes:
        plan = _plan_first_node(facts, without, timeout)
    elif awaited:
        plan = _plan_other_nodes(facts, without, timeout)
    else:
        plan = _plan_services(facts, without, timeout)
    return replace(plan, consequences=tuple(_consequences(facts, without)))


def _awaited_nodes(facts: PowerFacts, without: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(name for name in facts.missing if name not in without)


def _plan_first_node(facts: PowerFacts, without: tuple[str, ...], timeout: float) -> Plan:
    check = NodesRespond(_awaited_nodes(facts, without), one_is_enough=True)
    condition = check.as_postcondition(_("A node responds"), timeout=timeout)
    step = _waiting_step(_("Wait until somebody switches on a node"), "status", condition)
    return _part(facts, [step], Recipe(_plan_other_nodes, (facts, without, timeout), {}, plan_time()))


def _plan_other_nodes(facts: PowerFacts, without: tuple[str, ...], timeout: float) -> Plan:
    awaited = _awaited_nodes(facts, without)
    steps = _silence_steps(facts, timeout)
    if sleeping := {mac: name for mac, name in facts.nodes_by_mac_address.items() if name in awaited}:
        title = _("Send Wake-on-LAN packets to {nodes}").format(nodes=summarize_names(sorted(set(sleeping.values()))))
        command = Command(("perl", "-e", load_compact_script("power", "wake.pl"), *sleeping))
        steps.append(Step(title, next(iter(facts.nodes)), command, driver="nodes"))
    condition = NodesRespond((*facts.nodes, *awaited)).as_postcondition(_("The nodes respond"), timeout=timeout)
    steps.append(_waiting_step(_("Wait until the other nodes are switched on"), "status", condition))
    return _part(facts, steps, Recipe(_plan_services, (facts, without, timeout), {}, plan_time()))


def _plan_services(facts: PowerFacts, without: tuple[str, ...], timeout: float) -> Plan:
    left_out = tuple(name for name in without if name in facts.missing)
    final_conditions = [
        replace(condition, timeout=timeout)
        for subsystem in configured_subsystems(facts.profile)
        for condition in subsystem.start_postconditions(facts.profile, left_out)
    ]
    ends = {node: end_silences_step(node) for node in facts.alertmanager_nodes}
    silences = [replace(step, undo_command=ends[step.node].command) for step in _silence_steps(facts, timeout)]
    steps = list(silences)
    for task, node in _stopped_tasks(facts, without):
        step = Step(
            title=task.start_title or _("Start {service}").format(service=task.name),
            node=node,
            command=task_command(task, "start" if task.blocks_start else "try-start"),
            driver="nodes",
            parallel_group=stage_title(task.stage),
        )
        if task.blocks_start:
            steps.append(step.with_postconditions(_is_started(task, node)))
        else:
            steps.append(replace(step, unverified_reason=_("It is verified after everything else has been started.")))
            final_conditions.append(_is_started(task, node))
    steps += map(_mount_step, _nodes_to_mount(facts, without))
    description = _("All services respond, and clients are served")
    final_conditions.append(ClientsAreServed(without=left_out).as_postcondition(description, timeout=timeout))
    steps.append(_waiting_step(_("Wait until clients are served"), "probe", *final_conditions))
    steps += (replace(step, is_cleanup=bool(silences)) for step in ends.values())
    return _part(facts, steps, follow_up=None)


def _silence_steps(facts: PowerFacts, timeout: float) -> list[Step]:
    """Silence the start, but only after a shutdown: other outages are not the plan's doing."""
    if not any(node.records for node in facts.nodes.values()):
        return []
    return [silence_start_step(node, timeout) for node in facts.alertmanager_nodes]


def _nodes_to_mount(facts: PowerFacts, without: tuple[str, ...]) -> list[str]:
    return [*(name for name, node in facts.nodes.items() if node.has_missing_mounts), *_awaited_nodes(facts, without)]


def _mount_step(node: str) -> Step:
    """Mount what failed at boot because the storage had no quorum yet. A power failure leaves no record of it."""
    title = _("Mount the missing cluster file systems of /etc/fstab")
    return Step(
        title=title,
        node=node,
        command=shell(MISSING_MOUNTS_SCRIPT + load_compact_script("power", "mount_missing.sh"), timeout=START_TIMEOUT),
        driver="nodes",
        parallel_group=title,
        unverified_reason=_("It is verified after everything else has been started."),
    )


def _is_started(task: PowerTask, node: str) -> Postcondition:
    """Require that the task's record is gone, which it is once all of its entries have been started."""
    deleted = files_deleted_postcondition(f"{RECORDS_DIRECTORY}/{task.key}")
    description = _("What the shutdown stopped has been started")
    if not task.blocks_start:
        description = _("{service} has been started on {node}").format(service=task.name, node=node)
    return replace(deleted, description=description, args={**deleted.args, "node": node})


def _stopped_tasks(facts: PowerFacts, without: tuple[str, ...]) -> Iterator[tuple[PowerTask, str]]:
    """Yield the task and node of each record. A node that cannot be read yet may have one for any service."""
    profile = facts.profile
    tasks = power_tasks(profile)
    possible = {task.key for subsystem in configured_subsystems(profile) for task in subsystem.power_tasks(profile)}
    for name, node in facts.nodes.items():
        if unknown := sorted(node.records - {task.key for task in tasks}):
            text = _("The shutdown stopped something on {node} that this profile does not have: {names}.")
            hint = _("Add the service in the cluster settings, or use the workstation that shut the cluster down.")
            raise InvalidInput(text.format(node=name, names=summarize_names(unknown)), hint=hint)
    for task in reversed(tasks):
        names = [name for name, node in facts.nodes.items() if task.key in node.records]
        names += [name for name in _awaited_nodes(facts, without) if task.key in possible and task.runs_on(name)]
        yield from ((task, name) for name in names)


def _waiting_step(title: str, equivalent_command: str, *conditions: Postcondition) -> Step:
    command = Command(("nasclustergui", equivalent_command), needs_root=False)
    return Step(title, node="", command=command, driver=DRIVER, postconditions=conditions)


def _part(facts: PowerFacts, steps: list[Step], follow_up: Recipe | None) -> Plan:
    return Plan(
        title=_("Start the cluster"),
        cluster=facts.profile.name,
        steps=tuple(steps),
        has_closing_steps=False,
        locked_resources=all_resources(),
        checks_side_effects=False,
        cancel_effect_text=_("Started services keep running. Start the cluster again to continue."),
        takes_cluster_lock=follow_up is None,
        follow_up_recipe=follow_up,
        icon="power",
    )


def _consequences(facts: PowerFacts, without: tuple[str, ...]) -> Iterator[Consequence]:
    if left_out := [name for name in without if name in facts.missing]:
        title = _("The cluster starts without {nodes}").format(nodes=summarize_names(left_out))
        yield Consequence(Severity.WARN, title, _("Start the cluster again when all nodes are back."))
    if awaited := _awaited_nodes(facts, without):
        text = _(
            "Use the power button or the management controller. The first node that responds sends Wake-on-LAN "
            "packets to the others, if a shutdown has stored their addresses."
        )
        yield Consequence(Severity.INFO, _("Switch on {nodes}").format(nodes=summarize_names(awaited)), text)
    text = _("Steps for anything else are left out. The plan ends when clients are served.")
    yield Consequence(Severity.INFO, _("Only what a shutdown has stopped is started"), text)
    if _nodes_to_mount(facts, without):
        text = _("This hides files that were written to their directories meanwhile. Restart what uses them.")
        yield Consequence(Severity.INFO, _("Mounts that failed at boot are tried again"), text)
