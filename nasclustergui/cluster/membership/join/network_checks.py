"""Preflight checks of name resolution and ports between a joining machine and the other nodes. No I/O."""

from collections.abc import Iterator, Mapping

from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.firewall.membership import describe_blocked_connections
from nasclustergui.machines.joining.model import MachineInspection, PortStatus
from nasclustergui.machines.service_catalog import BRICK_PORTS, ETCD_CLIENT_PORT, ETCD_PEER_PORT, GLUSTERD_PORT

FIRST_BRICK_PORT = BRICK_PORTS.first


def names_machine_cannot_resolve(facts: JoinFacts) -> dict[str, str]:
    """Return the address of each node whose name the machine cannot resolve."""
    return {
        name: address
        for name, address in facts.node_addresses.items()
        if address and facts.resolved_by_machine.get(name) == ()
    }


def nodes_not_resolving_machine(facts: JoinFacts) -> tuple[str, ...]:
    """Return the nodes that cannot resolve the machine's name."""
    return tuple(node for node, addresses in facts.resolved_by_nodes.items() if not addresses)


def check_names(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    """Check that the machine resolves all nodes, and that all nodes resolve it to the same address."""
    if not facts.address:
        return
    fix = _("The join adds the missing names to /etc/hosts.")
    missing_on_machine = names_machine_cannot_resolve(facts)
    missing_on_nodes = nodes_not_resolving_machine(facts)
    if missing_on_machine:
        text = _("The machine cannot resolve {names}").format(names=", ".join(missing_on_machine))
        yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.INFO, text, planned_fix=fix)
    if missing_on_nodes:
        text = _("{name} cannot be resolved on {nodes}").format(name=facts.name, nodes=", ".join(missing_on_nodes))
        yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.INFO, text, planned_fix=fix)
    yield from _wrong_addresses(facts)
    if facts.address not in machine.addresses:
        own_addresses = ", ".join(machine.addresses) or "—"
        text = _("{address} is not one of the machine's own addresses ({addresses})").format(
            address=facts.address, addresses=own_addresses
        )
        hint = _("The other nodes must reach the machine directly. Enter the address that they use.")
        yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.WARN, text, hint)
    for node, reason in facts.node_errors.items():
        text = _("Cannot check how {node} resolves {name}").format(node=node, name=facts.name)
        yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.WARN, text, reason)
    has_wrong_address = any(True for _finding in _wrong_addresses(facts))
    if (
        not (missing_on_machine or missing_on_nodes or has_wrong_address or facts.node_errors)
        and facts.resolved_by_nodes
    ):
        text = _("The machine resolves all nodes, and all nodes resolve {name} to {address}")
        yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.OK, text.format(name=facts.name, address=facts.address))


def _wrong_addresses(facts: JoinFacts) -> Iterator[JoinFinding]:
    hint = _("Correct DNS or /etc/hosts on that machine. The existing entry would override the one that the join adds.")
    for node, addresses in facts.resolved_by_nodes.items():
        if addresses and facts.address not in addresses:
            text = _("{node} resolves {name} to {found} instead of {address}")
            text = text.format(node=node, name=facts.name, found=", ".join(addresses), address=facts.address)
            yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.CRITICAL, text, hint)
    for name, address in facts.node_addresses.items():
        resolved = facts.resolved_by_machine.get(name, ())
        if resolved and address and address not in resolved:
            text = _("The machine resolves {name} to {found} instead of {address}")
            text = text.format(name=name, found=", ".join(resolved), address=address)
            yield JoinFinding(JoinCheck.NAME_RESOLUTION, Severity.CRITICAL, text, hint)


def required_inbound_ports(facts: JoinFacts) -> list[int]:
    """Return the ports on which the other nodes must reach the machine."""
    ports = [22]
    if facts.is_storage_node:
        ports += [GLUSTERD_PORT, FIRST_BRICK_PORT]
    if facts.will_run_etcd:
        ports += [ETCD_CLIENT_PORT, ETCD_PEER_PORT]
    return ports


def required_outbound_ports(facts: JoinFacts) -> list[tuple[str, int]]:
    """Return the (address, port) pairs that the machine must reach."""
    pairs = list(facts.lifecycle_steps.required_ports)
    if facts.is_storage_node:
        pool_nodes = {peer.node for peer in facts.gluster.peers} if facts.gluster else set(facts.other_nodes)
        outside_pool = set(facts.other_nodes) - pool_nodes if all(pool_nodes) else set()
        pairs += [
            (address, port)
            for name, address in facts.node_addresses.items()
            if address and name not in outside_pool
            for port in (GLUSTERD_PORT, FIRST_BRICK_PORT)
        ]
    pairs += etcd_client_ports(facts)
    if facts.role == NodeRole.MANAGER:
        pairs += [(host, ETCD_PEER_PORT) for host, _port in etcd_client_ports(facts)]
    return list(dict.fromkeys(pairs))


def etcd_client_ports(facts: JoinFacts) -> list[tuple[str, int]]:
    """Return the host and port of each etcd endpoint."""
    return [(host, port) for host, port in map(_host_port, facts.etcd_endpoints) if host]


def _host_port(url: str) -> tuple[str, int]:
    """Split a URL such as "https://10.0.0.1:2379" into host and port. Return ("", 0) if it is not valid."""
    host, _colon, port = url.rpartition("://")[2].rstrip("/").rpartition(":")
    return (host.strip("[]"), int(port)) if host and port.isdigit() else ("", 0)


def check_ports(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    """Check the ports in both directions. A port with no listener yet must at least refuse the connection."""
    if not facts.inbound_ports and not facts.outbound_ports:
        return
    to_open = {(connection.source, connection.host, connection.port) for connection in facts.connections_to_open}
    if to_open:
        text, fix = describe_blocked_connections(facts.connections_to_open)
        yield JoinFinding(JoinCheck.PORTS, Severity.INFO, text, planned_fix=fix)
    names = {address: name for name, address in facts.node_addresses.items()}
    outbound: dict[int, dict[str, PortStatus]] = {}
    for (host, port), state in facts.outbound_ports.items():
        if (facts.name, host, port) in to_open:
            continue
        # These ports have a listener, so a refusal comes from a firewall.
        is_rejected = state is PortStatus.REFUSED and (host, port) in facts.lifecycle_steps.required_ports
        outbound.setdefault(port, {})[names.get(host, host)] = PortStatus.UNREACHABLE if is_rejected else state
    yield from _blocked_ports(machine, outbound, outward=True)
    inbound: dict[int, dict[str, PortStatus]] = {}
    for node, results in facts.inbound_ports.items():
        for (host, port), state in results.items():
            if (node, host, port) not in to_open:
                inbound.setdefault(port, {})[node] = state
    yield from _blocked_ports(machine, inbound, outward=False)
    states = [state for results in (*outbound.values(), *inbound.values()) for state in results.values()]
    untested = sum(state is PortStatus.UNTESTED for state in states)
    if untested:
        text = ngettext("{n} connection was not tested", "{n} connections were not tested", untested).format(n=untested)
        yield JoinFinding(
            JoinCheck.PORTS, Severity.UNKNOWN, text, _("The test needs bash or nc, and neither is installed.")
        )
    # SILENT means that the connection timed out
    blocked = [state for state in states if state in (PortStatus.TIMED_OUT, PortStatus.UNREACHABLE)]
    if states and not blocked and not to_open and untested < len(states):
        yield JoinFinding(JoinCheck.PORTS, Severity.OK, _("No firewall blocks connections to or from the other nodes"))


def _blocked_ports(
    machine: MachineInspection, results: Mapping[int, Mapping[str, PortStatus]], outward: bool
) -> Iterator[JoinFinding]:
    """Yield, for each port, the nodes that are blocked and those where a required service is not listening."""
    hint = _("Open the port between the nodes. Bricks use 49152 and up, glusterd 24007, and etcd 2379 and 2380.")
    for port, states in results.items():
        unreachable = [
            node for node, state in states.items() if state in (PortStatus.TIMED_OUT, PortStatus.UNREACHABLE)
        ]
        if unreachable:
            outbound = _("The machine cannot reach port {port} on {nodes}")
            inbound = _("Port {port} of the machine is unreachable from {nodes}")
            text = outbound if outward else inbound
            partly_reachable = len(unreachable) < len(states)
            severity = (
                Severity.WARN if port == 22 or (port == ETCD_CLIENT_PORT and partly_reachable) else Severity.CRITICAL
            )
            yield JoinFinding(JoinCheck.PORTS, severity, text.format(port=port, nodes=", ".join(unreachable)), hint)
        closed = [node for node, state in states.items() if state is PortStatus.REFUSED]
        if closed and outward and port in (GLUSTERD_PORT, ETCD_CLIENT_PORT):
            text = _("Nothing is listening on port {port} of {nodes}").format(port=port, nodes=", ".join(closed))
            severity = Severity.CRITICAL if len(closed) == len(states) else Severity.WARN
            yield JoinFinding(JoinCheck.PORTS, severity, text, _("Start the service there."))
        if closed and not outward and port == GLUSTERD_PORT and machine.is_unit_active("glusterd"):
            text = _("glusterd on the machine refuses connections from {nodes}").format(nodes=", ".join(closed))
            yield JoinFinding(
                JoinCheck.PORTS, Severity.CRITICAL, text, _("See transport.socket.bind-address in glusterd.vol.")
            )
