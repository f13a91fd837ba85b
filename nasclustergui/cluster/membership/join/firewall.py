"""The firewall rules that a join needs. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.join.network_checks import etcd_client_ports
from nasclustergui.machines.firewall.membership import BlockedConnection, find_firewall_changes
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.joining.model import PortStatus
from nasclustergui.machines.service_catalog import GLUSTERD_PORT, GLUSTERFS, ServiceNodes
from nasclustergui.subsystems.etcd.node_roles.firewall import etcd_service_nodes


def add_firewall_changes(
    facts: JoinFacts, firewalls: Mapping[str, FirewallFacts], addresses: Mapping[str, tuple[str, ...]]
) -> JoinFacts:
    """Return `facts` with the missing rules, and with the failed connections that these rules should repair."""
    changes = find_firewall_changes(facts.name, _services(facts), firewalls, addresses)
    to_open = tuple(
        connection
        for target, connection in _blocked_connections(facts)
        if changes.opens_tcp_port(target, connection.port)
    )
    facts = replace(facts, firewall_changes=changes, connections_to_open=to_open)
    return replace(facts, heartbeat_login_error=None) if must_open_etcd_first(facts) else facts


def must_open_etcd_first(facts: JoinFacts) -> bool:
    """Return whether the machine reaches no etcd member until the join has opened the firewalls."""
    endpoints = etcd_client_ports(facts)
    if any(facts.outbound_ports.get(endpoint) is PortStatus.OPEN for endpoint in endpoints):
        return False
    return any((connection.host, connection.port) in endpoints for connection in facts.connections_to_open)


def _services(facts: JoinFacts) -> Iterator[ServiceNodes]:
    if facts.gluster is not None:
        peers = tuple(peer.node for peer in facts.gluster.peers if peer.node)
        yield ServiceNodes(GLUSTERFS, (facts.name, *peers) if facts.is_storage_node else peers)
    if facts.etcd is not None:
        yield etcd_service_nodes(facts.etcd, new_members=[facts.name] if facts.will_run_etcd else [])
    yield from facts.lifecycle_steps.joined_services


def _blocked_connections(facts: JoinFacts) -> Iterator[tuple[str, BlockedConnection]]:
    """Yield each connection that a firewall may have blocked, with the node that it goes to."""
    nodes = {address: name for name, machine in facts.other_machines.items() for address in (name, *machine.addresses)}
    listeners = {*facts.lifecycle_steps.required_ports, *etcd_client_ports(facts)}
    for (host, port), status in sorted(facts.outbound_ports.items()):
        has_listener = port == GLUSTERD_PORT or (host, port) in listeners
        if _is_blocked(status, has_listener=has_listener):
            target = nodes.get(facts.node_addresses.get(host, host), "")
            yield target, BlockedConnection(facts.name, host, port, has_listener)
    runs_glusterd = facts.machine is not None and facts.machine.is_unit_active("glusterd")
    for source, results in facts.inbound_ports.items():
        for (host, port), status in sorted(results.items()):
            has_listener = port == GLUSTERD_PORT and runs_glusterd
            if _is_blocked(status, has_listener=has_listener):
                yield facts.name, BlockedConnection(source, host, port, has_listener)


def _is_blocked(status: PortStatus, *, has_listener: bool) -> bool:
    return status in (PortStatus.TIMED_OUT, PortStatus.UNREACHABLE) or (has_listener and status is PortStatus.REFUSED)
