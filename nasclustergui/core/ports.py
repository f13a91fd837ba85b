"""Ports to open, and for whom."""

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


@dataclass(frozen=True)
class PortRule:
    """A port or range of ports to open for some IP addresses or networks. Without `sources`, it is open to all."""

    first: int = 0
    last: int = 0
    protocol: IpProtocol = IpProtocol.TCP
    sources: tuple[str, ...] = ()

    def includes(self, port: int, protocol: str = IpProtocol.TCP) -> bool:
        return self.protocol == protocol and self.first <= port <= max(self.first, self.last)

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
class ListeningService:
    """A service that listens on some nodes, and who needs to reach it.

    Attributes:
        peers: The names of the nodes that connect to it.
        clients: The addresses and networks outside the cluster that connect to it.
        is_public: Whether its clients may be anywhere.
    """

    title: str
    ports: tuple[PortRule, ...]
    nodes: tuple[str, ...]
    peers: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    is_public: bool = False


def _parse_source(source: str) -> Network:
    try:
        return ip_network(source.partition("%")[0], strict=False)  # firewalls know no IPv6 scope
    except ValueError:
        raise InvalidInput(_("“{source}” is not an IP address or network.").format(source=source)) from None
