"""Find the firewall rules that a new etcd member needs."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses, read_workstation_addresses
from nasclustergui.machines.firewall.membership import BlockedConnection, find_firewall_changes
from nasclustergui.machines.service_catalog import ETCD, ServiceNodes
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.node_roles.model import PromotionCandidate, PromotionStage


def etcd_service_nodes(state: EtcdState, new_members: Iterable[str]) -> ServiceNodes:
    """Return etcd with the ports that its members advertise."""
    service = replace(
        ETCD,
        peer_ports=_port_rules(url for member in state.members for url in member.peer_urls),
        client_ports=_port_rules(url for member in state.members for url in member.client_urls),
    )
    return ServiceNodes(service, (*new_members, *(member.node for member in state.members if member.node)))


def add_firewall_changes(candidate: PromotionCandidate, nodes: Nodes, job: Job) -> PromotionCandidate:
    """Return the candidate with the missing rules, and with the failed connections that these rules should repair."""
    if candidate.stage is PromotionStage.VOTER:
        return candidate
    etcd = etcd_service_nodes(candidate.state, new_members=[candidate.node])
    firewalls = read_firewalls({name: nodes[name] for name in etcd.nodes}, job)
    if not firewalls:
        return candidate
    addresses = read_source_addresses({name: nodes[name] for name in nodes}, job)
    workstation = read_workstation_addresses(nodes[candidate.node], job)
    changes = find_firewall_changes(candidate.node, [etcd], firewalls, addresses, workstation=workstation)
    to_open = tuple(
        connection
        for target, connection in _blocked_connections(candidate)
        if changes.opens_tcp_port(target, connection.port)
    )
    return replace(candidate, firewall_changes=changes, connections_to_open=to_open)


def _port_rules(urls: Iterable[str]) -> tuple[PortRule, ...]:
    ports = {parse_endpoint(url).port for url in urls if url.startswith("http")}
    return tuple(PortRule(port) for port in sorted(ports))


def _blocked_connections(candidate: PromotionCandidate) -> Iterator[tuple[str, BlockedConnection]]:
    """Yield each failed connection with the node that it goes to."""
    members = {
        parse_endpoint(url).host_port: member.node
        for member in candidate.state.members
        for url in (*member.peer_urls[:1], *member.client_urls[:1])
    }
    for source, errors in candidate.connect_errors_by_node.items():
        is_outbound = source == candidate.node
        for address, error in errors.items():
            if error:
                endpoint = parse_endpoint(f"http://{address}")
                target = members[address] if is_outbound else candidate.node
                yield target, BlockedConnection(source, endpoint.host, endpoint.port, has_listener=is_outbound)
