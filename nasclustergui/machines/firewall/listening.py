"""Open the ports of the services that a plan makes listen, to those who need them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.ports import ListeningService, PortRule
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings, has_rule, port_labels
from nasclustergui.remote.node import Nodes


@dataclass(frozen=True)
class ClusterFirewalls:
    """The firewalls that could be read, and the addresses of the nodes. There are no firewalls unless one is active."""

    firewalls: Mapping[str, FirewallFacts]
    addresses: Mapping[str, Sequence[str]]

    def missing_rules(self, node: str, services: Sequence[ListeningService]) -> list[PortRule]:
        """Return the rules that the node's firewall lacks, or may lack because it cannot be interpreted."""
        return [rule for service in services if node in service.nodes for rule in self._missing_rules(node, service)]

    def closed_ports(self, node: str, services: Sequence[ListeningService]) -> tuple[str, ...]:
        """Return the ports for which a rule is known to be missing, such as "9090/tcp"."""
        return () if self._firewall(node).unsupported_reason else port_labels(self.missing_rules(node, services))

    def steps(self, node: str, services: Sequence[ListeningService]) -> tuple[Step, ...]:
        return firewall_steps(node, self._firewall(node), self.missing_rules(node, services))

    def consequences(self, node: str, services: Sequence[ListeningService]) -> Iterator[Consequence]:
        yield from firewall_warnings(node, self._firewall(node), self.missing_rules(node, services))
        for service in services:
            if service.is_public and (ports := self.closed_ports(node, [service])):
                title = _("The firewalls open {ports} of {service} to all addresses")
                yield Consequence(Severity.WARN, title.format(ports=", ".join(ports), service=service.title))

    def _firewall(self, node: str) -> FirewallFacts:
        unread = FirewallFacts(unsupported_reason=_("The firewall could not be read."))
        return self.firewalls.get(node, unread if self.firewalls else FirewallFacts())

    def _missing_rules(self, node: str, service: ListeningService) -> Iterator[PortRule]:
        """A peer with a rule for one of its addresses counts as admitted, since the setup opens only the one in use."""
        firewall = self._firewall(node)
        own = self.addresses.get(node, ())
        peers = ([each for each in self.addresses.get(peer, ()) if each not in own] for peer in service.peers)
        admitted = [*peers, *([client] for client in service.clients)]
        for port in service.ports:
            if has_rule(firewall, port):
                continue
            if service.is_public:
                yield port
                continue
            for addresses in admitted:
                rules = [replace(port, sources=(address,)) for address in addresses]
                if not any(has_rule(firewall, rule) for rule in rules):
                    yield from rules


def read_cluster_firewalls(nodes: Nodes, services: Sequence[ListeningService], job: Job) -> ClusterFirewalls:
    """Read what decides about the ports of these services. Nodes that cannot be read are left out."""
    servers = {name: nodes[name] for service in services for name in service.nodes if name in nodes}
    firewalls = read_firewalls(servers, job)
    peers = {name: nodes[name] for service in services for name in service.peers if name in nodes}
    return ClusterFirewalls(firewalls, read_source_addresses(servers | peers, job) if firewalls and peers else {})


def with_open_ports(plan: Plan, firewalls: ClusterFirewalls) -> Plan:
    """Return the plan, preceded by the steps that open the ports of its listening services."""
    services = plan.listening_services
    servers = dict.fromkeys(node for service in services for node in service.nodes)
    steps = [step for node in servers for step in firewalls.steps(node, services)]
    consequences = (item for node in servers for item in firewalls.consequences(node, services))
    return replace(
        plan,
        steps=(*in_parallel(_("Open the ports in the firewalls"), steps), *plan.steps),
        consequences=(*plan.consequences, *dict.fromkeys(consequences)),
        listening_services=(),
    )
