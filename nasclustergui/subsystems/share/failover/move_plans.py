"""Plan to move or grow a failover volume. Both unmount it for a moment. No I/O."""

from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.domain.volume_names import name_update_steps
from nasclustergui.subsystems.share.failover.addresses import address_addition, usable_address
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.holders import steps
from nasclustergui.subsystems.share.holders.consequences import address_consequence
from nasclustergui.subsystems.share.holders.placement import move_targets
from nasclustergui.subsystems.share.holders.pool_settings import room_steps
from nasclustergui.subsystems.share.holders.validation import require_room
from nasclustergui.subsystems.share.model.failover import VolumeDefinition
from nasclustergui.subsystems.share.model.failover_faults import agent_fault, outage_reason
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.locks import lost_lock_consequences
from nasclustergui.subsystems.share.texts import connected_clients_text, unsaved_files_text


@rebuildable_from_fresh_state
def plan_move_failover_volume(state: ShareState, name: str, node: str, cluster: str) -> Plan:
    """Without `node`, one is chosen. For a volume that is not mounted, the plan also starts a new attempt."""
    volume = state.require_failover_volume(name)
    node = node or next(iter(move_targets(state, volume)), "")
    if not node:
        raise InvalidInput(_("No other node can take over failover volume {volume}.").format(volume=name), field="node")
    names = {"volume": name, "node": node}
    if node == volume.holder:
        raise AlreadyInEffect(_("{node} already holds failover volume {volume}.").format(**names), field="node")
    if state.ctdb_member(node) and (fault := agent_fault(volume, node)):
        text = _("{node} cannot take over failover volume {volume}.").format(**names)
        raise InvalidInput(text, field="node", hint=fault)
    title = _("Move failover volume {volume} to {node}").format(**names)
    retry = Step(_("Try to mount the volume again"), node, steps.agent_command("retry", name), driver="nodes")
    if node == volume.address_node:
        mount = retry.with_postconditions(steps.is_mounted(name, [node]))
        return Plan(title=title, cluster=cluster, steps=(mount,), locked_resources=("share/addresses",), icon="play")
    plan = plan_move_address(state, volume.address, node, cluster)
    if not volume.holder:
        plan = replace(plan, steps=(retry, *plan.steps)).with_postconditions(steps.is_mounted(name, [node]))
    return replace(plan, title=title, undo_text=_("Move the volume back."))


@rebuildable_from_fresh_state
def plan_change_volume_address(facts: FailoverFacts, name: str, address: str) -> Plan:
    """Let the volume follow another address. The former one stays a floating address."""
    state = facts.state
    volume = state.require_failover_volume(name)
    members = [node.name for node in require_all_members(state)]
    definition = VolumeDefinition(name, usable_address(facts, address, [facts.smb.nodes[node] for node in members]))
    names = {"volume": name, "address": definition.address}
    outdated = [node for node in members if node not in volume.agents or volume.agents[node].definition != definition]
    if not outdated:
        raise AlreadyInEffect(_("Failover volume {volume} already follows {address}.").format(**names), field="address")
    addition = address_addition(facts, definition.address)
    title = _("Move failover volume {volume} to {address}").format(**names)
    changes = (step for node in outdated for step in steps.definition_steps(node, definition, restart=True))
    text = _("Remove {address} from the floating addresses once nothing needs it.").format(address=volume.address)
    plan = Plan(
        title=title,
        cluster=facts.smb.profile.name,
        steps=(
            *addition.steps,
            *([steps.flush_step(volume.holder, name)] if volume.holder else ()),
            *in_parallel(title, (replace(step, risk=Risk.CAUTION) for step in changes)),
            *name_update_steps(state, name, definition.address),
        ),
        consequences=(
            Consequence(Severity.WARN, address_consequence(definition.address).title, text),
            *addition.consequences,
        ),
        undo_text=_("Move the volume back."),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        locked_resources=("share",),
        icon="arrow-left-right",
    )
    return plan.with_postconditions(steps.is_mounted(name, members))


@rebuildable_from_fresh_state
def plan_grow_failover_volume(facts: FailoverFacts, name: str, size: int) -> Plan:
    state = facts.state
    volume = state.require_failover_volume(name)
    current = facts.pool.image_sizes.get(name, volume.size)
    if size < current:
        text = _("A failover volume cannot shrink. It has {size}.").format(size=format_size(current))
        raise InvalidInput(text, field="size")
    if size == current:
        raise AlreadyInEffect(_("The volume already has {size}.").format(size=format_size(size)), field="size")
    require_room(facts.pool, name, size)
    node = volume.address_node
    if not node or agent_fault(volume, node):
        hint = outage_reason(volume) or f"{node}: {agent_fault(volume, node)}"
        raise InvalidInput(_("Failover volume {volume} cannot grow now.").format(volume=name), hint=hint)
    room = room_steps(facts.pool.with_volume(name, size), node)
    title = _("Grow failover volume {volume} to {size}").format(volume=name, size=format_size(size))
    grow = Step(title, node, steps.agent_command("grow", name, str(size)), driver="nodes", risk=Risk.CAUTION)
    shares = state.shares_on(volume.share_volume)
    sessions = list({session.id: session for share in shares for session in state.sessions_of(share)}.values())
    files = (file for session in sessions for file in session.files if any(map(file.is_in, shares)))
    text = _("Ceph grows an image only while it is not mapped.")
    if sessions:
        text = join_sentences(text, connected_clients_text(sessions), unsaved_files_text(files))
    return Plan(
        title=title,
        cluster=facts.smb.profile.name,
        steps=(
            *room.steps,
            steps.flush_step(node, name),
            grow.with_postconditions(steps.is_mounted(name, volume.agents, size=size)),
        ),
        consequences=(
            Consequence(Severity.WARN, _("Clients of the volume are disconnected for a few seconds"), text),
            *lost_lock_consequences(sessions),
            *room.consequences,
        ),
        undo_text=_("This cannot be undone."),
        locked_resources=("share/addresses", failover_volume_path(name)),
        icon="maximize",
    )
