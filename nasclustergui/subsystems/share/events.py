"""What changed between two readings. Problems reach the timeline by themselves, so they are not repeated here."""

from collections.abc import Iterator

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.guards import config_read_error
from nasclustergui.subsystems.share.model.state import ShareState


def events(before: ShareState, state: ShareState) -> tuple[Event, ...]:
    changes = (*_ctdb_changes(before, state), *_share_changes(before, state))
    return tuple(Event(state.read_at, Severity.INFO, title, subject=subject) for subject, title in changes)


def _ctdb_changes(before: ShareState, state: ShareState) -> Iterator[tuple[str, str]]:
    if before.ctdb is None or state.ctdb is None:
        return
    if state.ctdb.leader not in ("", before.ctdb.leader):
        yield state.ctdb.leader, _("{node} became CTDB's leader").format(node=state.ctdb.leader)
    for address in state.public_addresses:
        if address.node and address.address not in before.addresses_on(address.node):
            yield address.node, _("{node} took over {address}").format(node=address.node, address=address.address)


def _share_changes(before: ShareState, state: ShareState) -> Iterator[tuple[str, str]]:
    if config_read_error(before) or config_read_error(state):
        return
    earlier = {share.name: share for share in before.shares}
    known_nodes = {node.name for node in before.nodes if node.global_parameters}
    for share in state.shares:
        previous = earlier.pop(share.name, None)
        if previous is None and known_nodes.intersection(share.nodes):
            yield share.name, _("SMB share {name} was created").format(name=share.name)
        elif previous and previous.parameters != share.parameters:
            yield share.name, _("SMB share {name} was changed").format(name=share.name)
    for name in earlier:
        yield name, _("SMB share {name} was deleted").format(name=name)


def settings(state: ShareState) -> dict[str, str]:
    """Return the shares' parameters by display name, for comparing two points in time."""
    return {f"SMB {share.name}: {name}": value for share in state.shares for name, value in share.parameters.items()}
