"""Refuse a change of address or name that could not finish. No I/O."""

import re
from collections.abc import Iterable
from dataclasses import replace
from ipaddress import IPv4Address

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.profile import NodeService, Profile
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.machines.references import NodeReferences, matching
from nasclustergui.subsystem.addresses import AddressChange, AddressMove

_HOST_NAME = re.compile(r"(?![0-9]+$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")
# The services that keep a node's identity in their own databases, with their names and units.
_UNSUPPORTED = {
    NodeService.CEPH: (
        "Ceph",
        ("ceph*mon[@.]*", "ceph*osd[@.]*", "ceph*mgr[@.]*", "ceph*mds[@.]*", "ceph-radosgw@*", "ceph-*@rgw.*"),
    ),
    NodeService.CONSUL: ("Consul", ("consul",)),
    NodeService.DRBD: ("DRBD", ("drbd", "drbd@*")),
    NodeService.K3S: ("K3s", ("k3s", "k3s-agent")),
}


def complete_moves(profile: Profile, requested: Iterable[AddressMove]) -> tuple[AddressMove, ...]:
    """Take each missing old address from the profile, and drop what does not change. Raises InvalidInput."""
    moves = [move for request in requested if (move := _complete_move(profile, request)).old != move.new]
    if not moves:
        hint = _("If the services still use an earlier address, give that one as well.")
        raise AlreadyInEffect(_("The profile already has these addresses."), hint=hint)
    addresses = [address for move in moves for address in (move.old, move.new)]
    for address in addresses:
        if addresses.count(address) > 1:
            hint = _(
                "An address cannot pass from one node to another in one change. "
                "Move each of these nodes to an unused address first."
            )
            raise InvalidInput(_("“{value}” is listed twice.").format(value=address), hint=hint)
    for move in moves:
        for node in profile.nodes:
            if node.name != move.node and node.host in (move.old, move.new):
                raise InvalidInput(_("{address} is in use on {node}.").format(address=node.host, node=node.name))
    return tuple(moves)


def _complete_move(profile: Profile, move: AddressMove) -> AddressMove:
    host = require_node(profile, move.node).host
    if not move.old and not is_ip_address(host):
        text = _("The profile has no IP address for {node}. Give its previous address as well.")
        raise InvalidInput(text.format(node=move.node))
    move = replace(move, old=move.old or host)
    for text in (move.old, move.new):
        try:
            address = IPv4Address(text)
        except ValueError:
            raise InvalidInput(_("“{value}” is not an IPv4 address.").format(value=text)) from None
        if address.is_loopback or address.is_unspecified or address.is_multicast or address.is_reserved:
            raise InvalidInput(_("{address} cannot be the address of a node.").format(address=text))
    return move


def require_moved(change: AddressChange) -> None:
    """Require that the machines have their new addresses, and no longer the old ones."""
    hint = _("Change the machine's network configuration first. The application does not change it.")
    for move in change.moves:
        for references in change.references:
            if move.old in references.held_addresses:
                text = _("{address} is in use on {node}.")
                raise InvalidInput(text.format(address=move.old, node=references.node), hint=hint)
            if references.node == move.node and move.new not in references.addresses:
                text = _("{address} is not a permanent address of {node}.")
                raise InvalidInput(text.format(address=move.new, node=move.node), hint=hint)


def check_new_name(profile: Profile, old: str, new: str) -> None:
    require_node(profile, old)
    if not _HOST_NAME.fullmatch(new) or new.lower() == "localhost":
        hint = _("Use up to 63 letters, digits and hyphens.")
        raise InvalidInput(_("“{name}” is not a valid node name.").format(name=new), hint=hint)
    if any(node.name.lower() == new.lower() for node in profile.nodes):
        raise InvalidInput(_("There is already a node named {name}.").format(name=new))


def require_supported_services(profile: Profile, references: NodeReferences) -> None:
    for service, (name, units) in _UNSUPPORTED.items():
        if references.node in profile.service(service).nodes or matching(references.units, units):
            text = _("{node} takes part in {service}, where the application cannot change its address or name.")
            hint = _(
                "With its previous address, remove the node from {service} and from that section of the profile. "
                "Then make the change, and add the node again."
            )
            raise InvalidInput(text.format(node=references.node, service=name), hint=hint.format(service=name))
