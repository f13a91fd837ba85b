"""The plan that rebuilds or replaces a node. No I/O."""

from collections.abc import Iterable, Iterator

from nasclustergui.cluster.rebuild.base_system import (
    base_consequences,
    base_steps,
    former_firewall_rule_steps,
    require_no_other_owner,
    setup_record_steps,
)
from nasclustergui.cluster.rebuild.driver import NodeServesClients, NothingLeftOut
from nasclustergui.cluster.rebuild.model import DRIVER, UNFINISHED_FILE, RebuildFacts, incomplete_subsystems
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Problem, Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, as_bookkeeping
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.keyvalue.nodes.drain import delete_node_keys_step, mark_replaced_step
from nasclustergui.machines.files import NO_BACKUP, files_deleted_postcondition, replace_file_step
from nasclustergui.machines.packages import install_step
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.session.profile_driver import profile_step

_PROBE_TIMEOUT = 120.0


def plan_rebuild(facts: RebuildFacts) -> Plan:
    """Plan what the machine still lacks to take the former node's place.

    Raises:
        AlreadyInEffect: It lacks nothing.
        InvalidInput: The plan could not finish, or would endanger data.
    """
    _require_possible(facts)
    if facts.preliminary_parts:
        return _preliminary_plan(facts)
    target = facts.target
    parts = sorted(facts.parts, key=lambda part: part.stage)
    left_out = [problem for part in parts for problem in part.left_out]
    steps = [step for part in parts for step in part.steps]
    steps += facts.ups.steps
    key_steps = (*facts.ssh_key_steps, *facts.administrator_keys.steps)
    if not (steps or key_steps or target.is_resumed or target.is_replacement):
        if left_out:
            raise InvalidInput(_describe(left_out))
        raise AlreadyInEffect(_("{node} lacks nothing that a rebuild restores.").format(node=target.machine.name))
    consequences = (
        *(Consequence(Severity.CRITICAL, _("Not restored"), _describe([problem])) for problem in left_out),
        *(consequence for part in parts for consequence in part.consequences),
        *facts.ups.consequences,
        *facts.administrator_keys.consequences,
        *base_consequences(facts),
        *_general_consequences(facts),
    )
    title = _("Replace {former} with {node}") if target.is_replacement else _("Rebuild {node}")
    plan = Plan(
        title=title.format(former=target.former.name, node=target.machine.name),
        cluster=facts.profile.name,
        steps=(*_opening_steps(facts), *base_steps(facts), *steps, *_closing_steps(facts)),
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=_("This cannot be undone as a whole. The node can be removed afterwards."),
        confirmation_name=target.former.name,
        locked_resources=("node", *(subsystem.id for subsystem in configured_subsystems(facts.profile))),
        cancel_effect_text=_("If you cancel, completed steps are kept. Start it again to continue."),
        icon="server",
    ).with_postconditions(*facts.ups.postconditions)
    if not left_out:
        return plan
    is_complete = NothingLeftOut(_describe(left_out))
    return plan.with_postconditions(is_complete.as_postcondition(_("Nothing is left out"), driver=DRIVER))


def _preliminary_plan(facts: RebuildFacts) -> Plan:
    node = facts.target.machine.name
    steps = [step for part in facts.preliminary_parts for step in part.steps]
    if missing := facts.packages.missing(name for part in facts.preliminary_parts for name in part.packages):
        steps.insert(0, install_step(node, missing))
    text = _("What the disks hold is known only after these steps. The rest is planned then.")
    return Plan(
        title=_("Make the disks of {node} readable").format(node=node),
        cluster=facts.profile.name,
        steps=tuple(steps),
        consequences=(Consequence(Severity.INFO, _("A second plan follows"), text),),
        undo_text=_("Nothing to undo"),
        locked_resources=(resource_path("node", node),),
        icon="hard-drive",
    )


def _require_possible(facts: RebuildFacts) -> None:
    require_no_other_owner(facts)
    target = facts.target
    if target.is_replacement and target.unreachable:
        text = _("All other nodes must learn of the new machine, but these do not respond: {nodes}.")
        raise InvalidInput(
            text.format(nodes=summarize_names(target.unreachable)), hint=_("Start or rebuild them first.")
        )
    if blockers := [problem for part in facts.parts for problem in part.blockers]:
        first, *others = blockers
        raise InvalidInput(first.title, hint=join_sentences(first.text, *first.advice, _describe(others)))


def _describe(problems: Iterable[Problem]) -> str:
    return join_sentences(*(text for problem in problems for text in (problem.title, problem.text, *problem.advice)))


def _opening_steps(facts: RebuildFacts) -> Iterator[Step]:
    former = facts.target.former.name
    node = facts.target.machine.name
    if facts.profile.node(node) is None:
        yield profile_step(_("Add {node} to the profile").format(node=node), "copy-node", former, node, facts.host)
    if not facts.target.is_resumed:
        title = _("Record that the rebuild has begun")
        yield as_bookkeeping(replace_file_step(node, title, UNFINISHED_FILE, f"{former}\n", backup_suffix=NO_BACKUP))
    yield from facts.ssh_key_steps
    yield from facts.administrator_keys.steps


def _closing_steps(facts: RebuildFacts) -> Iterator[Step]:
    former = facts.target.former.name
    node = facts.target.machine.name
    yield from setup_record_steps(facts)
    yield from former_firewall_rule_steps(facts)
    if facts.target.is_replacement and (store := cluster_store_kind(facts.profile)):
        yield delete_node_keys_step(former, store)
        yield mark_replaced_step(former, node, store)
    if facts.target.is_replacement:
        yield record_step(NodeEvent.REPLACED, former, node)
    else:
        yield record_step(NodeEvent.ADDED, node)
    expected = _("No probe fails on {node} or for clients").format(node=node)
    probe = Step(_("Probe the cluster as a client"), "", Command(("nasclustergui", "probe"), needs_root=False), DRIVER)
    serves_clients = NodeServesClients(former, node, ignored_subsystems=incomplete_subsystems(facts.parts))
    yield probe.with_postconditions(serves_clients.as_postcondition(expected, timeout=_PROBE_TIMEOUT))
    finish = Step(_("Finish the rebuild"), node, Command(("rm", "-f", UNFINISHED_FILE)), driver="nodes")
    yield finish.with_postconditions(files_deleted_postcondition(UNFINISHED_FILE))
    if facts.target.is_replacement:  # Last, since the command needs the former node to be repeated.
        title = _("Put {node} in the place of {former} in the profile").format(node=node, former=former)
        yield profile_step(title, "replace-node", former, node)


def _general_consequences(facts: RebuildFacts) -> Iterator[Consequence]:
    target = facts.target
    used_disks = {disk for part in facts.parts for disk in part.used_disks}
    if unused := [disk for disk in target.blank_disks if disk not in used_disks]:
        yield Consequence(Severity.INFO, _("Not needed, and left as they are: {disks}").format(disks=", ".join(unused)))
    if target.unreachable:
        title = _("These nodes do not respond: {nodes}").format(nodes=summarize_names(target.unreachable))
        yield Consequence(Severity.WARN, title, _("What only they know is not restored."))
    if target.is_replacement:
        title = _("The old {node} no longer belongs to the cluster").format(node=target.former.name)
        text = _("If it is repaired, reinstall it before you connect it again: it still holds the cluster's keys.")
        yield Consequence(Severity.WARN, title, text)
    text = _("Software, accounts and settings that the application does not manage are not restored.")
    yield Consequence(Severity.INFO, _("The configuration is derived from the other nodes"), text)
