"""Checks of names, addresses, ports and the network between all pairs of machines. No I/O."""

from collections.abc import Iterator, Sequence
from ipaddress import ip_interface

from nasclustergui.cluster.setup.checks.model import CheckResult, InterfaceAddress, MachineSurvey, NetworkPathStatus
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.ip_addresses import is_loopback
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.firewall.model import FirewallKind
from nasclustergui.machines.joining.model import PortStatus
from nasclustergui.machines.service_catalog import (
    CEPH_DAEMON_PORTS,
    CEPH_MONITOR_PORTS,
    CTDB_PORT,
    ETCD_CLIENT_PORT,
    ETCD_PEER_PORT,
    GLUSTERD_PORT,
    NODE_EXPORTER_PORT,
    PROMETHEUS_PORT,
    RELP_PORT,
    SWARM_GOSSIP_PORT,
    SWARM_PORT,
)

_FAILOVER_PORTS = {**dict.fromkeys(CEPH_MONITOR_PORTS, "ceph-mon"), CTDB_PORT: "ctdbd"}
_OSD_PORT_RANGE = (CEPH_DAEMON_PORTS.first, CEPH_DAEMON_PORTS.last)


def virtual_ip_of(description: ClusterDescription) -> str:
    """Return the virtual IP without its prefix length, or ""."""
    return str(ip_interface(description.services.virtual_ip).ip) if description.services.virtual_ip else ""


def core_ports(description: ClusterDescription, role: NodeRole) -> dict[int, str]:
    """Return the TCP ports of the storage and etcd on a node, each with the program that will listen on it."""
    storage_ports = {GLUSTERD_PORT: "glusterd"} if description.uses_gluster else _FAILOVER_PORTS
    ports = {} if role is NodeRole.COMPUTE_ONLY else storage_ports
    return ports | {ETCD_CLIENT_PORT: "etcd", ETCD_PEER_PORT: "etcd"} if role is NodeRole.MANAGER else ports


def ports_to_probe(description: ClusterDescription, machine: MachineSurvey) -> dict[int, str]:
    """Return the core ports and both ends of the range from which each brick or OSD gets its ports."""
    role = description.machine(machine.name).role
    ports = core_ports(description, role)
    if role is NodeRole.COMPUTE_ONLY:
        return ports
    if description.uses_gluster:
        return ports | dict.fromkeys(machine.brick_port_range, "glusterfsd")
    return ports | dict.fromkeys(_OSD_PORT_RANGE, "ceph-osd")


def _optional_ports(description: ClusterDescription, role: NodeRole) -> dict[int, str]:
    services = description.services
    is_manager = role is NodeRole.MANAGER
    ports = (
        (80, "haproxy", bool(services.virtual_ip) and is_manager),
        (SWARM_PORT, "dockerd", services.swarm and is_manager),
        (SWARM_GOSSIP_PORT, "dockerd", services.swarm),
        (PROMETHEUS_PORT, "prometheus", services.prometheus),
        (NODE_EXPORTER_PORT, "prometheus", services.prometheus),
        (RELP_PORT, "rsyslogd", services.logs and is_manager),
    )
    return {port: program for port, program, is_needed in ports if is_needed}


def check_ports(
    description: ClusterDescription, machine: MachineSurvey, _others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    role = description.machine(machine.name).role
    for port, program in (core_ports(description, role) | _optional_ports(description, role)).items():
        listener = machine.programs_by_port.get(port, program)
        if not listener.startswith(program):
            text = _("Port {port} is in use by {program}").format(port=port, program=listener or "?")
            remedy = _("{program} needs this port. Stop the other program, or give it another port.")
            yield CheckResult(Severity.CRITICAL, text, remedy.format(program=program))
    if machine.firewall.unsupported_reason:
        yield CheckResult(
            Severity.WARN,
            machine.firewall.unsupported_reason.rstrip("."),
            _("Open the ports that the setup guide lists."),
        )
    elif machine.firewall.kind is not FirewallKind.NONE:
        text = _("The firewall {name} is active").format(name=machine.firewall.kind)
        remedy = "" if machine.is_set_up else _("The setup opens the ports that the cluster needs.")
        yield CheckResult(Severity.INFO, text, remedy)
    if "ss" in machine.tools:
        yield CheckResult(Severity.OK, _("No other program uses the cluster's ports"))


def check_names(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    yield from _check_addresses(description, machine, others)
    if machine.inspection.hostname.partition(".")[0] != machine.name:
        text = _("The host name is {name}").format(name=machine.inspection.hostname)
        remedy = "" if machine.is_set_up else _("The setup changes the host name to {name}.").format(name=machine.name)
        yield CheckResult(Severity.INFO, text, remedy)
    if machine.cloud_init_manages_hosts:
        text = _("cloud-init rewrites /etc/hosts at every boot, which removes the names of the nodes")
        remedy = _(
            "Put the node names in DNS or in cloud-init's hosts template, or create /etc/cloud/cloud-init.disabled."
        )
        yield CheckResult(Severity.WARN, text, remedy)
    for target in (machine, *others):
        if found := _wrong_addresses(machine, target):
            text = _("The machine resolves {name} to {found} instead of {address}")
            text = text.format(name=target.name, found=", ".join(found), address=target.address)
            if all(map(is_loopback, found)) and not (machine.is_set_up and target.is_set_up):
                yield CheckResult(Severity.INFO, text, _("The setup corrects this entry in /etc/hosts."))
            else:
                yield CheckResult(
                    Severity.WARN, text, _("Correct the entry in DNS or /etc/hosts, or choose another name.")
                )
    if description.services.virtual_ip:
        yield from _check_virtual_ip(description, machine, others)
    yield CheckResult(Severity.OK, _("The other nodes will use the address {address}").format(address=machine.address))


def _wrong_addresses(machine: MachineSurvey, target: MachineSurvey) -> list[str]:
    """Return the foreign addresses to which the machine resolves the target's name.

    Next to a correct one, only IPv4 addresses count, because a machine's own name also yields its link-local ones.
    """
    found = machine.resolved_names.get(target.name, ())
    wrong = [ip for ip in found if not target.find_interface_address(ip)]
    return wrong if len(wrong) == len(found) else [ip for ip in wrong if ":" not in ip]


def _check_addresses(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    if machine.find_interface_address(machine.address) is None:
        text = _("{address} is not one of the machine's own addresses ({addresses})")
        text = text.format(address=machine.address, addresses=", ".join(address.ip for address in machine.interfaces))
        yield CheckResult(
            Severity.CRITICAL,
            text,
            _("The other nodes must reach the machine directly. Enter the address that they use."),
        )
    network = description.storage.network
    if network and not machine.storage_address:
        severity = (
            Severity.WARN if description.machine(machine.name).role is NodeRole.COMPUTE_ONLY else Severity.CRITICAL
        )
        yield _no_address_in(network, severity)
    for ip in dict.fromkeys((machine.address, machine.storage_address)):
        address = machine.find_interface_address(ip)
        if address and address.is_dynamic:
            remedy = _(
                "The node drops out of the cluster if its address changes. "
                "Make the address static, or reserve it in the DHCP server."
            )
            yield CheckResult(
                Severity.WARN, _("The address {address} is assigned dynamically").format(address=ip), remedy
            )
        if twins := [other.name for other in others if other.find_interface_address(ip)]:
            text = _("{address} is also an address of {nodes}").format(address=ip, nodes=", ".join(twins))
            yield CheckResult(
                Severity.CRITICAL, text, _("List each machine only once, and give each one its own address.")
            )


def _no_address_in(network: str, severity: Severity) -> CheckResult:
    text = _("The machine has no address in the network {network}").format(network=ip_interface(network).network)
    return CheckResult(severity, text, _("Give it one, or correct the storage network or the virtual IP."))


def _check_virtual_ip(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    ip = virtual_ip_of(description)
    network = description.services.virtual_ip
    if description.machine(machine.name).role is NodeRole.MANAGER and not machine.address_in(network):
        yield _no_address_in(network, Severity.CRITICAL)
    if machine.find_interface_address(ip):
        is_taken = not machine.is_member or ip in (machine.address, machine.storage_address)
    else:
        has_answered = machine.network_paths.get(ip) in (
            NetworkPathStatus.FULL_MTU,
            NetworkPathStatus.SMALL_PACKETS_ONLY,
            NetworkPathStatus.FILTERED,
        )
        is_taken = has_answered and not any(other.find_interface_address(ip) for other in others)
    if is_taken:
        yield CheckResult(
            Severity.CRITICAL,
            _("The virtual IP {address} is already in use").format(address=ip),
            _("Choose an unused address."),
        )


def check_network(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    links = [(other, *link) for other in others for link in machine.address_pairs_with(other)]
    for other, source, target in links:
        yield from _check_link(machine, other, source, target)
    if len({other.name for other, _source, _target in links}) < len(description.machines) - 1:
        yield CheckResult(
            Severity.UNKNOWN, _("Not all connections could be tested"), _("Solve the other problems first.")
        )
    sizes = ", ".join(dict.fromkeys(str(source.mtu) for _other, source, _target in links))
    yield CheckResult(Severity.OK, _("Reaches all other machines with full-size packets (MTU {mtu})").format(mtu=sizes))


def _check_link(
    machine: MachineSurvey, other: MachineSurvey, source: InterfaceAddress, target: InterfaceAddress
) -> Iterator[CheckResult]:
    path = machine.network_paths.get(target.ip, NetworkPathStatus.UNKNOWN)
    values = {"node": other.name, "address": target.ip, "mtu": source.mtu, "other_mtu": target.mtu}
    if path is NetworkPathStatus.ABSENT:
        yield CheckResult(
            Severity.CRITICAL,
            _("Cannot reach {node} at {address}").format(**values),
            _("Check cables, VLANs, netmasks and routes."),
        )
        return
    yield from _check_blocked_ports(machine, other, target.ip)
    remedy = _("Set the same MTU on all machines and on the switch ports between them.")
    if path is NetworkPathStatus.SMALL_PACKETS_ONLY:
        yield CheckResult(
            Severity.CRITICAL, _("Packets of {mtu} bytes do not reach {node} at {address}").format(**values), remedy
        )
    elif source.mtu != target.mtu:
        yield CheckResult(Severity.WARN, _("The MTU is {mtu}, but {other_mtu} on {node}").format(**values), remedy)
    elif path is not NetworkPathStatus.FULL_MTU:
        remedy = _(
            "A firewall probably drops the test packets. If you use jumbo frames, test them with “ping -M do -s SIZE”."
        )
        yield CheckResult(Severity.UNKNOWN, _("Test packets to other machines were not answered"), remedy)


def _check_blocked_ports(machine: MachineSurvey, other: MachineSurvey, address: str) -> Iterator[CheckResult]:
    """Report the blocked ports of the other machine, unless the setup is going to open them."""
    are_set_up = machine.is_set_up and other.is_set_up
    filtered = (*CEPH_MONITOR_PORTS, *_OSD_PORT_RANGE) if other.has_ceph_filter and not are_set_up else ()
    blocked = sorted(
        port
        for (ip, port), status in machine.outbound_ports.items()
        if ip == address and port not in filtered and status in (PortStatus.TIMED_OUT, PortStatus.UNREACHABLE)
    )
    can_be_opened = other.firewall.kind is not FirewallKind.NONE and not other.firewall.unsupported_reason
    if not blocked or (can_be_opened and not are_set_up):
        return
    ports = ", ".join(map(str, blocked))
    text = _("The machine cannot reach port {port} on {nodes}").format(port=ports, nodes=other.name)
    remedy = _("Open the ports in the firewall or security group between the machines.")
    first, last = other.brick_port_range
    if first in blocked or last in blocked:
        reason = _("Each brick uses a random port from {first} to {last}.").format(first=first, last=last)
        remedy = join_sentences(remedy, reason)
    yield CheckResult(Severity.WARN if are_set_up else Severity.CRITICAL, text, remedy)
