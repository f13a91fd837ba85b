"""The parser for `pool list` and `peer status`."""

from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors, xml_or_raise
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    optional_integer,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.model import Peer, PeerState

LOCALHOST = "localhost"
IN_CLUSTER = 3
# glusterd_friend_sm_state_t. States 0, 1, 2, 8 and 9 are short-lived steps of the handshake.
STATES = {
    IN_CLUSTER: PeerState.CONNECTED,
    4: PeerState.HALF_ACCEPTED,  # Accepted peer request
    5: PeerState.HALF_ACCEPTED,  # Sent and Received peer request
    6: PeerState.REJECTED,
    7: PeerState.LEAVING,
    10: PeerState.HALF_ACCEPTED,  # Peer is connected and Accepted
}


def parse_peers(response: GlusterResponse) -> tuple[Peer, ...]:
    """Parse `pool list`, where the queried node is "localhost", or `peer status`, which omits it."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return tuple(_parse_peer(element) for element in find_all(root, "peerStatus/peer"))


def _parse_peer(element: Element) -> Peer:
    primary = required_text(element, "hostname")
    others = [(other.text or "").strip() for other in element.findall("hostnames/hostname")]
    connected = required_integer(element, "connected") == 1
    number = IN_CLUSTER if primary == LOCALHOST else optional_integer(element, "state")
    return Peer(
        uuid=required_text(element, "uuid"),
        hostnames=tuple(dict.fromkeys(name for name in (primary, *others) if name)),
        node="",
        connected=connected,
        state=_peer_state(number, connected, optional_text(element, "stateStr")),
    )


def _peer_state(number: int | None, connected: bool, state_text: str) -> PeerState:
    """Return the peer state. Rejection takes precedence, as GlusterFS reports a rejected peer as connected."""
    if "reject" in state_text.casefold():
        return PeerState.REJECTED
    state = PeerState.JOINING if number is None else STATES.get(number, PeerState.JOINING)
    return state if connected or state is PeerState.REJECTED else PeerState.DISCONNECTED
