"""The actions of the Peers tab. A row's data is a peer, or the name of a node that is not in the pool."""

from collections.abc import Callable
from functools import partial

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import tab_action
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.peers.plans import detach_blocker, plan_detach


def peer_actions(needs_repair: Callable[[object], bool] = lambda _item: False) -> list[RowAction]:
    on_row = partial(RowAction, menu_group="row")
    return [
        tab_action("add-peer", _("Add peer…"), "plus", has_button=True, keywords="probe pool"),
        on_row("add", _("Add to pool…"), "plus", applies_to=lambda item: isinstance(item, str)),
        on_row("repair", _("Repair…"), "wrench", applies_to=needs_repair, has_button=True),
        on_row(
            "name",
            _("Add host name…"),
            "pencil",
            applies_to=lambda item: isinstance(item, Peer) and not needs_repair(item),
            unavailable_reason=_why_disconnected,
        ),
        on_row(
            "remove",
            _("Remove from pool…"),
            "unplug",
            plan_detach,
            applies_to=lambda item: isinstance(item, Peer),
            button_kind="danger-quiet",
            unavailable_reason=_why_not_detach,
            keywords="detach",
        ),
        on_row(
            "detach-force",
            _("Force removal…"),
            "trash-2",
            partial(plan_detach, force=True),
            applies_to=lambda item: isinstance(item, Peer) and item.state is PeerState.DISCONNECTED,
            button_kind="danger-quiet",
            unavailable_reason=partial(_why_not_detach, force=True),
        ),
    ]


def _why_disconnected(_state: GlusterState, peer: Peer) -> str:
    return "" if peer.state is PeerState.CONNECTED else _("The peer is not connected.")


def _why_not_detach(state: GlusterState, peer: Peer, force: bool = False) -> str:
    reason, _hint = detach_blocker(peer, state, force=force)
    return reason
