"""Work out the port filter that a cluster should have. No I/O."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network

from nasclustergui.machines.service_catalog import CEPH_DAEMON_PORTS
from nasclustergui.subsystems.ceph.gateways.model import DEFAULT_GATEWAY_PORT
from nasclustergui.subsystems.ceph.model import CephHost, CephState, DaemonKind, Listener
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards, PortFilter
from nasclustergui.subsystems.ceph.safeguards.rules import is_source, sorted_filter

# The default ports of S3 gateways, the application's and Ceph's own, are in the range of Ceph's daemons.
EMPTY_FILTER = PortFilter(other_ports=(DEFAULT_GATEWAY_PORT, 7480))


@dataclass(frozen=True)
class CephAccessFacts:
    """The cluster, and who uses the ports of its nodes now.

    Attributes:
        connected: The addresses that have a session with a monitor, including those of nodes.
        other_ports: The ports in Ceph's range on which other programs listen.
    """

    state: CephState
    connected: frozenset[str] = frozenset()
    other_ports: frozenset[int] = frozenset()


def saved_filter(nodes: Iterable[NodeSafeguards]) -> PortFilter | None:
    """Merge the nodes' filters, since one that was down may lack an entry. Return None if no node has one."""
    filters = [node.port_filter for node in nodes if node.port_filter]
    if not filters:
        return None
    return sorted_filter(
        nodes=(address for each in filters for address in each.nodes),
        clients=(client for each in filters for client in each.clients),
        other_ports=(port for each in filters for port in each.other_ports),
    )


def cluster_filter(state: CephState) -> PortFilter | None:
    return saved_filter(host.safeguards for host in state.hosts)


def with_nodes(port_filter: PortFilter, addresses: Iterable[str], ceph_addresses: Iterable[str]) -> PortFilter:
    """Add the addresses of nodes, except those of an IP version that none of the `ceph_addresses` has."""
    required = [address for address in ceph_addresses if is_source(address)]
    versions = {ip_network(address).version for address in required}
    usable = (address for address in addresses if ip_network(address, strict=False).version in versions)
    return sorted_filter((*port_filter.nodes, *required, *usable), port_filter.clients, port_filter.other_ports)


def updated_filter(state: CephState, port_filter: PortFilter) -> PortFilter:
    """Return the filter with the nodes' current addresses. While a node cannot be read, none is removed.

    A port that has passed from another program to Ceph is no longer exempt.
    """
    is_complete = not any(host.error for host in state.hosts)
    ceph_ports = {listener.port for listener in _listeners(state)}
    base = replace(
        port_filter,
        nodes=() if is_complete else port_filter.nodes,
        other_ports=tuple(port for port in port_filter.other_ports if port not in ceph_ports),
    )
    addresses = (address for host in state.hosts for address in host.safeguards.source_addresses)
    return with_nodes(base, addresses, daemon_addresses(state))


def daemon_addresses(state: CephState) -> Iterator[str]:
    """Yield where the daemons listen, also on a storage network and on hosts outside the profile."""
    return (listener.host for listener in _listeners(state))


def _listeners(state: CephState) -> Iterator[Listener]:
    for monitor in state.monitors:
        yield from monitor.listeners
    for osd in state.osds:
        yield from (*osd.listeners, *osd.cluster_listeners)
    for daemon in state.daemons:
        yield from () if daemon.kind is DaemonKind.GATEWAY else daemon.listeners


def with_other_ports(port_filter: PortFilter, ports: Iterable[int]) -> PortFilter:
    exempt = (*port_filter.other_ports, *filter(CEPH_DAEMON_PORTS.includes, ports))
    return sorted_filter(port_filter.nodes, port_filter.clients, exempt)


def guarded_hosts(hosts: Sequence[CephHost]) -> list[CephHost]:
    """Return the readable nodes that are to have the filter. That includes those that have no daemon yet."""
    return [host for host in hosts if host.safeguards.is_own_cluster and not host.error]
