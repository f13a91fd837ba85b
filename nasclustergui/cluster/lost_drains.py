"""Drained nodes that get clients again, because a service has forgotten the drain. No I/O."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.session.state import ClusterState

_GRACE_SECONDS = 30.0  # A drain is recorded before its other steps run.


def is_drain_lost(state: ClusterState, node: str) -> bool:
    """Return whether the node is recorded as drained, but gets new clients."""
    records = node_records(state)
    if records is None or node not in records.drains or node in records.pending_maintenance:
        return False
    complete_at = (records.drains[node].created_at or 0.0) + _GRACE_SECONDS
    return any(
        subsystem.drain_renewal_steps(reading, node).steps
        for subsystem, reading in state.fresh_subsystem_states
        if state.read_at.get(subsystem.id, complete_at) >= complete_at
    )


def lost_drain_problems(state: ClusterState) -> Iterator[Problem]:
    records = node_records(state)
    for node in sorted(records.drains) if records else ():
        if is_drain_lost(state, node):
            yield Problem(
                key=f"nodes/lost-drain/{node}",
                severity=Severity.WARN,
                title=_("{node} is drained, but gets new clients").format(node=node),
                text=_("HAProxy forgets a drain when it is reloaded, and CTDB when it restarts."),
                advice=(_("Drain the node again, or undrain it."),),
                action=Action("node.drain", node, _("Drain…")),
                subject=node,
            )
