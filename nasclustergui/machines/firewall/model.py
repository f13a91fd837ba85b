"""Ports to open, and what is known about a node's firewall."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from ipaddress import IPv4Network, IPv6Network, ip_network

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _

Network = IPv4Network | IPv6Network


class IpProtocol(StrEnum):
    TCP = "tcp"
    UDP = "udp"
    VRRP = "vrrp"  # has no ports


class FirewallKind(StrEnum):
    NONE = "none"
    NFTABLES = "nftables"
    UFW = "ufw"
    FIREWALLD = "firewalld"
    IPTABLES = "iptables"  # recognised, but never changed


@dataclass(frozen=True)
class PortRule:
    """A port or range of ports to open for some IP addresses or networks. Without `sources`, it is open to all."""

    first: int = 0
    last: int = 0
    protocol: IpProtocol = IpProtocol.TCP
    sources: tuple[str, ...] = ()

    def traffic_per_source(self) -> tuple[AllowedTraffic, ...]:
        """Return one opening for each source. Raises InvalidInput if a source is not an address or network."""
        ports = f"{self.first}-{self.last}" if self.last > self.first else str(self.first)
        if self.protocol is IpProtocol.VRRP:
            ports = ""
        if not self.sources:
            return (AllowedTraffic(self.protocol, ports, source=None),)
        return tuple(AllowedTraffic(self.protocol, ports, _parse_source(source)) for source in self.sources)


@dataclass(frozen=True)
class AllowedTraffic:
    """Traffic to accept from one source, or from anywhere. `ports` is like "22" or "80-89", and empty for VRRP."""

    protocol: IpProtocol
    ports: str
    source: Network | None

    @property
    def label(self) -> str:
        return f"{self.ports}/{self.protocol}" if self.ports else self.protocol.name

    @property
    def source_text(self) -> str:
        """The source as firewalls print it: a single address has no prefix length."""
        if self.source is None:
            return "any"
        return str(self.source.network_address if self.source.num_addresses == 1 else self.source)


@dataclass(frozen=True)
class RuleList:
    """A place that must accept incoming traffic: an nftables chain, a firewalld zone or ufw's user rules.

    Attributes:
        name: Of a chain, as in "inet filter input", or of a zone.
        rules: The rules that are both loaded and saved for the next boot, in the firewall's own notation.
        sources: The sources that are bound to a zone.
        has_interfaces: Whether a zone handles the traffic from sources that are bound to no zone.
        accepts_all: Whether a zone needs no rules.
    """

    name: str
    rules: frozenset[str] = frozenset()
    sources: tuple[str, ...] = ()
    has_interfaces: bool = True
    accepts_all: bool = False


@dataclass(frozen=True)
class FirewallFacts:
    """The firewall of a node.

    Attributes:
        unsupported_reason: Why its rules cannot be interpreted, if so. Ports must then be opened by hand.
        config_file: The file from which nftables is loaded at boot.
    """

    kind: FirewallKind = FirewallKind.NONE
    unsupported_reason: str = ""
    rule_lists: tuple[RuleList, ...] = ()
    config_file: str = ""


def _parse_source(source: str) -> Network:
    try:
        return ip_network(source.partition("%")[0], strict=False)  # firewalls know no IPv6 scope
    except ValueError:
        raise InvalidInput(_("“{source}” is not an IP address or network.").format(source=source)) from None
