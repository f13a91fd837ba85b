"""The ports that each machine needs, and the steps that open them in an active firewall."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.cluster.setup.steps.balancer import BACKEND_PORT, FRONTEND_PORT
from nasclustergui.cluster.setup.steps.client_access import gluster_port_rules
from nasclustergui.cluster.setup.steps.monitoring import alerting_nodes, log_collector
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines import service_catalog as catalog
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings

_FRONTEND = replace(catalog.HAPROXY, client_ports=(PortRule(FRONTEND_PORT),))
_BACKEND = replace(catalog.HAPROXY, peer_ports=(PortRule(BACKEND_PORT),))


def open_ports_steps(facts: SetupFacts, machine: SetupMachineFacts) -> tuple[Step, ...]:
    return firewall_steps(machine.name, machine.firewall, port_rules(facts, machine))


def firewall_consequences(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[Consequence]:
    yield from firewall_warnings(machine.name, machine.firewall, port_rules(facts, machine))


def port_rules(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[PortRule]:
    """Yield the machine's rules. A service that is already set up there is only opened to the new nodes."""
    yield from gluster_port_rules(facts, machine)
    if machine.name in (pair := alerting_nodes(facts)):
        peers = (other for other in facts.machines if other.name in pair and other is not machine)
        yield from catalog.ALERTMANAGER_PAIR.peer_rules([peer.address for peer in peers])
    services = (
        (SetupPart.BASE, catalog.ETCD, machine.is_manager),
        (SetupPart.VIRTUAL_IP, catalog.KEEPALIVED, machine.is_manager),
        (SetupPart.VIRTUAL_IP, _FRONTEND, machine.is_manager),
        (SetupPart.VIRTUAL_IP, _BACKEND, True),
        (SetupPart.FAILOVER_VOLUME, catalog.CEPH, machine.is_storage),
        (SetupPart.SMB, catalog.CEPH, machine.is_storage and facts.joins_ceph),
        (SetupPart.SWARM, catalog.DOCKER, True),
        (SetupPart.PROMETHEUS, catalog.PROMETHEUS, True),
        (SetupPart.LOGS, catalog.RSYSLOG, machine.name == log_collector(facts)),
    )
    for part, service, runs_here in services:
        if not runs_here:
            continue
        if part in machine.pending_parts:
            yield from service.port_rules([other.address for other in facts.machines])
        else:
            yield from service.peer_rules([other.address for other in facts.machines_needing(part)])
