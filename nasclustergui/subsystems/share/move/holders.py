"""A pass needs both copies on one node, so the new failover volume visits the holder of the old one."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.failover.move_plans import plan_move_failover_volume
from nasclustergui.subsystems.share.guards import require_holder
from nasclustergui.subsystems.share.holders.placement import better_holder
from nasclustergui.subsystems.share.holders.steps import take_over_step
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.move import ShareMove
from nasclustergui.subsystems.share.model.state import ShareState


def visiting_volume(state: ShareState, move: ShareMove) -> FailoverVolume | None:
    """Return the new volume if both are failover volumes, and can be on different nodes."""
    source = state.failover_volumes.get(move.source.volume)
    target = state.failover_volumes.get(move.target.volume)
    return target if source and target and source.address != target.address else None


def visit_steps(state: ShareState, move: ShareMove) -> tuple[Step, ...]:
    volume = visiting_volume(state, move)
    node = require_holder(state, move.source.volume).name if volume else ""
    if volume is None or volume.holder == node:
        return ()
    return _volume_move_steps(state, volume, node)


def departure_steps(state: ShareState, move: ShareMove) -> tuple[Step, ...]:
    """If no node is better, the step names the present holder. Before the visit, that is where it will return."""
    volume = visiting_volume(state, move)
    if volume is None:
        return ()
    if node := better_holder(state, volume):
        return _volume_move_steps(state, volume, node)
    return (take_over_step(require_holder(state, volume.name).name, volume.definition),)


def _volume_move_steps(state: ShareState, volume: FailoverVolume, node: str) -> tuple[Step, ...]:
    plan = plan_move_failover_volume(state, volume.name, node, cluster="")
    *flushes, move = plan.steps
    return (*flushes, replace(move, title=plan.title))


def visit_consequences(state: ShareState, move: ShareMove) -> Iterator[Consequence]:
    volume = visiting_volume(state, move)
    if volume is None:
        return
    node = require_holder(state, move.source.volume).name
    title = _("{node} holds both volumes while the files are copied").format(node=node)
    text = _("Afterwards, {volume} moves to a node with fewer volumes. Its clients reconnect whenever it moves.")
    yield Consequence(Severity.WARN, title, text.format(volume=volume.name))
    if volume.holder != node:
        notes = plan_move_address(state, volume.address, node, cluster="").consequences
        yield from (note for note in notes if note.severity is not Severity.INFO)
