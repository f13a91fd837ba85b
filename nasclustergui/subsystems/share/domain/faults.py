"""Why a node cannot use a domain: DNS, the controllers, their ports, the clock or nsswitch.conf. No I/O."""

from collections.abc import Mapping
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.model.domain import DomainLookup
from nasclustergui.subsystems.share.model.nodes import ShareNode

MAX_CLOCK_OFFSET = 300  # Seconds that Kerberos tolerates by default
_ESSENTIAL_PORTS = {"389/tcp", "389/udp"}


class DomainFaultKind(StrEnum):
    DNS = "dns"
    CONTROLLER = "controller"
    PORTS = "ports"
    CLOCK = "clock"
    NAME_SERVICE = "name-service"


class DomainFault(NamedTuple):
    kind: DomainFaultKind
    title: str
    advice: str


def find_fault(lookup: DomainLookup) -> DomainFault | None:
    controller = lookup.best_controller
    if controller is None:
        return _dns_fault(lookup)
    if _ESSENTIAL_PORTS.issubset(controller.closed_ports):
        labels = summarize_names(entry.label for entry in lookup.controllers)
        return DomainFault(
            DomainFaultKind.CONTROLLER,
            _("No domain controller of {domain} responds").format(domain=lookup.realm),
            _("Check that these are running and reachable: {controllers}.").format(controllers=labels),
        )
    if controller.closed_ports:
        title = _("The domain controller {controller} does not respond on {ports}")
        return DomainFault(
            DomainFaultKind.PORTS,
            title.format(controller=controller.label, ports=", ".join(controller.closed_ports)),
            _("Check that it has started completely, and the firewalls on the way to it."),
        )
    if (offset := abs(controller.clock_offset or 0)) >= MAX_CLOCK_OFFSET:
        title = _("The clock differs from that of the domain controller {controller} by {duration}")
        return DomainFault(
            DomainFaultKind.CLOCK,
            title.format(controller=controller.label, duration=format_duration(offset)),
            _("Kerberos tolerates 5 minutes. Give the nodes and the domain controllers the same time source."),
        )
    return None


def name_service_fault(node: ShareNode) -> DomainFault | None:
    """With other ID backends, such as nss or the default, domain users may be mapped to local accounts on purpose."""
    if not (node.is_domain_member and node.lacks_domain_name_service):
        return None
    if settings.domain_id_option(node, "backend") not in ("rid", "autorid", "hash", "ad"):
        return None
    return DomainFault(
        DomainFaultKind.NAME_SERVICE,
        _("winbind is missing from /etc/nsswitch.conf on {node}").format(node=node.name),
        _("Add “winbind” to the lines “passwd” and “group”, and restart Samba."),
    )


def _dns_fault(lookup: DomainLookup) -> DomainFault:
    if lookup.answering_dns_server:
        title = _("The DNS server {server} knows no domain controller of {domain}")
        return DomainFault(
            DomainFaultKind.DNS,
            title.format(server=lookup.answering_dns_server, domain=lookup.realm),
            _("Check the domain's name, and that /etc/resolv.conf leads to the domain's DNS servers."),
        )
    title = _("No domain controller of {domain} can be found, because DNS gives no answer at {servers}")
    return DomainFault(
        DomainFaultKind.DNS,
        title.format(domain=lookup.realm, servers=", ".join(lookup.dns_servers)),
        _("Check that the domain controllers are running, and that /etc/resolv.conf leads to their DNS servers."),
    )


def require_usable_domain(lookups: Mapping[str, DomainLookup]) -> None:
    """Raise InvalidInput with the first fault and the nodes that have it."""
    faults = {node: fault for node, lookup in lookups.items() if (fault := find_fault(lookup))}
    if first := next(iter(faults.values()), None):
        nodes = summarize_names(node for node, fault in faults.items() if fault == first)
        raise InvalidInput(f"{nodes}: {first.title}.", field="domain", hint=first.advice)
