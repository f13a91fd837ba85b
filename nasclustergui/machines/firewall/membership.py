"""Plan the firewall rules for a node that joins services, both on that node and on the services' other nodes."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings, has_rule
from nasclustergui.machines.joining.model import PortStatus
from nasclustergui.machines.joining.read import PORTS_SCRIPT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import ETCD, GLUSTERFS, ServiceNodes

_IPV4_SOURCE = re.compile(r'(?:saddr |from |source address=")(\d+(?:\.\d+){3}(?:/\d+)?)')
_TEST_CONNECTION = '! sh -c "$1" sh "$2" "$3" | grep -oE "($4)$"'


@dataclass(frozen=True)
class BlockedConnection:
    """A TCP connection from the node `source` that failed. Without a listener, a refusal counts as getting through."""

    source: str
    host: str
    port: int
    has_listener: bool


@dataclass(frozen=True)
class FirewallChanges:
    """The rules that each node's firewall lacks, and what the user should know about them."""

    firewalls: Mapping[str, FirewallFacts] = field(default_factory=dict)
    missing_rules: Mapping[str, Sequence[PortRule]] = field(default_factory=dict)
    consequences: tuple[Consequence, ...] = ()

    def opens_tcp_port(self, node: str, port: int) -> bool:
        return any(rule.includes(port) for rule in self.missing_rules.get(node, ()))

    def steps(self, blocked: Iterable[BlockedConnection]) -> tuple[Step, ...]:
        """Return the steps. The last one tries the blocked connections again, since the network may block them too."""
        steps = [
            step
            for node, rules in self.missing_rules.items()
            for step in firewall_steps(node, self.firewalls[node], rules)
        ]
        if steps:
            steps[-1] = steps[-1].with_postconditions(*map(_connection_works, blocked))
        return tuple(steps)


def find_firewall_changes(
    node: str,
    services: Iterable[ServiceNodes],
    firewalls: Mapping[str, FirewallFacts],
    addresses: Mapping[str, Collection[str]],
    former_addresses: Collection[str] = (),
    workstation: Collection[str] = (),
) -> FirewallChanges:
    """Return the changes that let `node` take part in the services. It is only a client of those that do not list it.

    Args:
        firewalls: Those that could be read, by node.
        addresses: The IP addresses of each node.
        former_addresses: Those of a node that is being replaced. Its rules are not taken for those of a client.
        workstation: Those of this workstation, which is a client of etcd.
    """
    unread = FirewallFacts(unsupported_reason=_("The firewall could not be read."))
    firewalls = defaultdict(lambda: unread, firewalls)
    needed: dict[str, list[PortRule]] = defaultdict(list)
    consequences: list[Consequence] = []

    def allow(target: str, ports: Iterable[PortRule], machines: Iterable[str], extra: Iterable[str] = ()) -> None:
        sources = {address for name in machines for address in addresses.get(name, ())}.union(extra)
        sources.difference_update(addresses.get(target, ()))
        closed = [rule for rule in ports if not has_rule(firewalls[target], rule)]
        needed[target] += [replace(rule, sources=(source,)) for rule in closed for source in sorted(sources)]

    for service, servers in services:
        others = [server for server in servers if server != node]
        for other in others:
            allow(other, service.client_ports + (service.peer_ports if node in servers else ()), [node])
        if node not in servers:
            continue
        allow(node, service.peer_ports, others)
        if service.has_port_filter:
            needed[node] += service.client_ports
            continue
        # Only a rule in the other firewalls shows that the administrator wants the service to be open to all.
        is_public = any(firewalls[other].kind is not FirewallKind.NONE for other in others) and all(
            has_rule(firewalls[other], rule) for other in others for rule in service.client_ports
        )
        clients: list[str] = []
        if is_public:
            needed[node] += service.client_ports
        else:
            allow(node, service.client_ports, addresses, extra=workstation if service.key == ETCD.key else ())
            if service == GLUSTERFS:  # its clients connect to every brick
                admitted = common_sources([firewalls[other] for other in others], service.client_ports)
                clients = sorted(set(admitted).difference(former_addresses, *addresses.values()))
                needed[node] += [
                    replace(rule, sources=(client,)) for rule in service.client_ports for client in clients
                ]
        if firewall_steps(node, firewalls[node], service.client_ports):
            consequences.append(_client_access(node, service.title, clients, is_public=is_public))

    missing = {}
    for name, rules in needed.items():
        consequences += firewall_warnings(name, firewalls[name], rules)
        if not firewalls[name].unsupported_reason:
            missing[name] = [rule for rule in rules if not has_rule(firewalls[name], rule)]
    return FirewallChanges(dict(firewalls), missing, tuple(consequences))


def common_sources(firewalls: Iterable[FirewallFacts], ports: Sequence[PortRule]) -> tuple[str, ...]:
    """Return the IPv4 addresses and networks that have a rule for the ports in each firewall that restricts them."""
    restricting = [
        firewall
        for firewall in firewalls
        if not firewall.unsupported_reason and not all(has_rule(firewall, rule) for rule in ports)
    ]
    rules = (rule for firewall in restricting for rule_list in firewall.rule_lists for rule in rule_list.rules)
    return tuple(
        source
        for source in sorted({source for rule in rules for source in _IPV4_SOURCE.findall(rule)})
        if all(has_rule(firewall, replace(rule, sources=(source,))) for firewall in restricting for rule in ports)
    )


def describe_blocked_connections(connections: Iterable[BlockedConnection]) -> tuple[str, str]:
    """Return the text of a check's finding, and what the plan does about it."""
    ports = ", ".join(map(str, sorted({connection.port for connection in connections})))
    text = _("Connections to these ports fail: {ports}").format(ports=ports)
    return text, _("The plan first opens the nodes' firewalls and tests the connections again.")


def _client_access(node: str, service: str, clients: Sequence[str], *, is_public: bool) -> Consequence:
    if is_public:
        title = _("{service} on {node} is opened to all addresses, as on the other nodes")
        return Consequence(Severity.WARN, title.format(service=service, node=node))
    if clients:
        title = _("{service} on {node} is opened to {clients}, as on the other nodes")
        return Consequence(Severity.INFO, title.format(service=service, node=node, clients=summarize_names(clients)))
    title = _("{service} on {node} is not opened to clients outside the cluster")
    text = _("Allow the same clients in its firewall as on the other nodes.")
    return Consequence(Severity.WARN, title.format(service=service, node=node), text)


def _connection_works(connection: BlockedConnection) -> Postcondition:
    failures = [PortStatus.TIMED_OUT, PortStatus.UNREACHABLE, PortStatus.UNTESTED]
    if connection.has_listener:
        failures.append(PortStatus.REFUSED)
    command = shell(_TEST_CONNECTION, PORTS_SCRIPT, connection.host, str(connection.port), "|".join(failures))
    description = _("{node} reaches port {port} of {host}").format(
        node=connection.source, port=connection.port, host=connection.host
    )
    return command_succeeds(description, command, node=connection.source, timeout=10.0)
