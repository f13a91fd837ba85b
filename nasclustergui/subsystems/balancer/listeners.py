"""TCP listen addresses, and whether they overlap."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from ipaddress import ip_address

from nasclustergui.subsystems.balancer.document import HaproxyConfig, expand_variables
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode, VirtualIp

_ADDRESS_PATTERN = re.compile(r"(?:(?:ipv|tcp)([46]?)@)?([^@/]*):(\d{1,5})(?:-(\d{1,5}))?")
ANY_IPV4 = "0.0.0.0"
ANY_IPV6 = "::"


@dataclass(frozen=True)
class Listener:
    """An IP address or host name with a range of ports.

    Attributes:
        v6only: Whether "::" excludes IPv4 clients.
        raw_address: The address as it was given.
        owner: The frontend that binds it.
    """

    host: str
    ports: range
    v6only: bool = False
    raw_address: str = field(default="", compare=False)
    owner: str = field(default="", compare=False)

    @property
    def is_wildcard(self) -> bool:
        return self.host in (ANY_IPV4, ANY_IPV6)

    def covers(self, host: str) -> bool:
        """Return whether it accepts clients that connect to the given address."""
        if self.host == ANY_IPV6:
            return ":" in host or not self.v6only
        if self.host == ANY_IPV4:
            return ":" not in host
        return self.host == host

    def overlaps(self, other: Listener) -> bool:
        """Return whether a client could end up at either listener."""
        shares_port = self.ports.start < other.ports.stop and other.ports.start < self.ports.stop
        return shares_port and (self.covers(other.host) or other.covers(self.host))


def parse_listener(address: str, *, v6only: bool = False, owner: str = "") -> Listener | None:
    """Parse an address in `bind` syntax. Return None if it is not a TCP address."""
    match = _ADDRESS_PATTERN.fullmatch(address)
    if match is None:
        return None
    family, host, low, high = match.groups()
    host = host.partition("%")[0].strip("[]")
    if host in ("", "*"):
        host = ANY_IPV6 if family == "6" else ANY_IPV4
    ports = range(int(low), int(high or low) + 1)
    return Listener(canonical_ip(host) or host, ports, v6only=v6only, raw_address=address, owner=owner)


def canonical_ip(host: str) -> str:
    """Return the canonical form of an IP address; "" for anything else."""
    try:
        address = ip_address(host)
    except ValueError:
        return ""
    return str(getattr(address, "ipv4_mapped", None) or address)


def host_part(address: str) -> str:
    """Return the host of an address: "ipv4@10.0.0.11:8080" becomes "10.0.0.11"."""
    address = address.rpartition("@")[2]
    return (address.rpartition(":")[0] or address).strip("[]")


@lru_cache(16)
def _written_binds(raw: bytes) -> tuple[tuple[str, bool, str], ...]:
    binds = []
    for section in HaproxyConfig(raw).sections_of("frontend", "listen", "peers", "log-forward"):
        only_ipv6 = {
            word
            for line in section.own_directives("bind")
            if "v6only" in line.words
            for word in line.words[1].split(",")
        }
        binds += [(address, address in only_ipv6, section.name) for address in section.binds]
    return tuple(binds)


def configured_listeners(raw: bytes, variables: Mapping[str, str] = {}) -> list[Listener]:
    """Return the addresses on which HAProxy listens with this configuration."""
    binds = _written_binds(raw)
    listeners = (
        parse_listener(expand_variables(address, variables), v6only=v6only, owner=owner)
        for address, v6only, owner in binds
    )
    return [listener for listener in listeners if listener]


def parse_listening(output: str) -> tuple[str, ...]:
    """Return the local addresses in the output of `ss -Hltn`."""
    rows = (line.split() for line in output.splitlines())
    return tuple(sorted({row[3] for row in rows if len(row) > 3}))


def non_haproxy_listeners(state: BalancerState) -> list[Listener]:
    """Return the listeners of other processes on the HAProxy nodes. Their `owner` is the node."""
    listeners: list[Listener] = []
    for host in state.configurable_hosts:
        haproxy_listeners = configured_listeners(host.raw_config, host.variables) if host.running else []
        listeners += (item for item in running_listeners(host) if not first_overlap(item, haproxy_listeners))
    return listeners


def running_listeners(host: HaproxyNode) -> list[Listener]:
    """Return the listeners of all processes on the node. Their `owner` is the node."""
    # ss prints "*" for a dual-stack socket and "[::]" for an IPv6-only one.
    listeners = (
        parse_listener(address.replace("*:", ":::"), v6only=address.startswith("["), owner=host.node)
        for address in host.listening_addresses
    )
    return [listener for listener in listeners if listener]


def first_overlap(listener: Listener, others: Iterable[Listener]) -> Listener | None:
    return next((other for other in others if listener.overlaps(other)), None)


def haproxy_listens_on_vip(state: BalancerState, vip: VirtualIp) -> bool:
    """Return whether HAProxy is configured to accept clients on the virtual IP."""
    binds = {bind for balancer in state.balancers for bind in balancer.binds}
    binds |= {bind for frontend in state.frontends for bind in frontend.binds}
    return binds_cover_vip(binds, vip)


def binds_cover_vip(binds: Iterable[str], vip: VirtualIp) -> bool:
    ips = [canonical_ip(ip) for ip in vip.ips]
    return any(listener and listener.covers(ip) for listener in map(parse_listener, binds) for ip in ips)
