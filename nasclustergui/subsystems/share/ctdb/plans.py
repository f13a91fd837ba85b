"""Plan to move a floating address, or to return a node to service."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.availability import takeover_candidates
from nasclustergui.subsystems.share.checks import CtdbNodeEnabled, HoldsAddress
from nasclustergui.subsystems.share.holders.steps import with_volume_handover
from nasclustergui.subsystems.share.model.ctdb import RESUME_COMMANDS, CtdbFlag, CtdbMember
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.sessions.locks import lost_lock_consequences
from nasclustergui.subsystems.share.texts import connected_clients_text, unsaved_files_text

_LOCKED_RESOURCES = ("share/addresses",)


@rebuildable_from_fresh_state
def plan_move_address(state: ShareState, address: str, node: str, cluster: str) -> Plan:
    names = {"address": address, "node": node}
    target = _require_member(state, node)
    current = next((entry for entry in state.public_addresses if entry.address == address), None)
    if current is None:
        raise NotFound(_("CTDB has no floating address {address}.").format(**names), field="address")
    is_held_text = _("{node} holds {address}").format(**names)
    if current.node == node:
        raise AlreadyInEffect(join_sentences(is_held_text), field="node")
    if node not in takeover_candidates(state, current):
        hint = _("The node must be healthy and have the address in its public_addresses file.")
        hint = join_sentences(hint, _("Samba must listen on the address, and NoIPTakeover must be 0."))
        raise InvalidInput(_("{node} cannot take over {address}.").format(**names), field="node", hint=hint)
    title = _("Move {address} to {node}").format(**names)
    step = Step(
        title, node, Command(("ctdb", "moveip", address, str(target.number)), timeout=90.0), DRIVER, risk=Risk.CAUTION
    )
    move = step.with_postconditions(HoldsAddress(**names).as_postcondition(is_held_text, timeout=60.0))
    sessions = state.sessions_on(current.node)
    files = (file for session in sessions for file in session.files)
    text = join_sentences(connected_clients_text(sessions), unsaved_files_text(files)) if sessions else ""
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(with_volume_handover(state, [address], move, [node])),
        consequences=(
            Consequence(Severity.WARN, _("Clients that use {address} must reconnect").format(**names), text),
            *lost_lock_consequences(sessions),
            *_moving_volume_consequences(state, address),
            Consequence(Severity.INFO, _("CTDB may move the address again the next time it rebalances addresses")),
        ),
        undo_text=_("Move the address back."),
        locked_resources=_LOCKED_RESOURCES,
        icon="arrow-left-right",
    )


def _moving_volume_consequences(state: ShareState, address: str) -> Iterator[Consequence]:
    if volumes := summarize_names(volume.name for volume in state.volumes_at(address)):
        yield Consequence(Severity.INFO, _("These failover volumes move: {volumes}").format(volumes=volumes))


@rebuildable_from_fresh_state
def plan_enable_node(state: ShareState, node: str, cluster: str) -> Plan:
    member = _require_member(state, node)
    title = _("Enable {node} in CTDB").format(node=node)
    is_enabled_text = _("{node} is neither disabled nor stopped in CTDB").format(node=node)
    steps = tuple(
        Step(title, node, Command(("ctdb", word), timeout=120.0), DRIVER, risk=Risk.CAUTION)
        for flag, word in RESUME_COMMANDS.items()
        if flag in member.flags
    )
    if not steps:
        raise AlreadyInEffect(join_sentences(is_enabled_text))
    plan = Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=(
            Consequence(Severity.WARN, _("Addresses may move to the node, and their clients must reconnect")),
        ),
        undo_text=_("Run “ctdb disable” on the node."),
        locked_resources=_LOCKED_RESOURCES,
        icon="play",
    )
    return plan.with_postconditions(CtdbNodeEnabled(node).as_postcondition(is_enabled_text, timeout=60.0))


def _require_member(state: ShareState, node: str) -> CtdbMember:
    member = state.ctdb_member(node)
    if member is None or state.node(node) is None or CtdbFlag.DISCONNECTED in member.flags:
        raise InvalidInput(_("{node} is not a share node that is connected to CTDB.").format(node=node), field="node")
    return member
