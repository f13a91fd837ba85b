"""A plan that installs a service opens its ports in an active firewall, and its peer ports only to known sources."""

import pkgutil
import re
from collections import defaultdict
from collections.abc import Iterator
from importlib import import_module

import pytest

import tests.plans
from nasclustergui.core.plan import Plan
from nasclustergui.machines.firewall import steps
from nasclustergui.machines.firewall.listening import ClusterFirewalls, with_open_ports
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.packages import required_packages
from nasclustergui.machines.service_catalog import ALERTMANAGER_PAIR, RELP_PORT, RSYSLOG, SERVICES, ServiceDefinition
from tests.support.source import PACKAGE

AREAS = sorted(module.name for module in pkgutil.iter_modules(tests.plans.__path__))
PEER_PORTS = {label for service in SERVICES for label in steps.port_labels(service.peer_ports)}
# These copy the rules of other nodes or of a backup, of which their examples have none.
AREAS_THAT_COPY_RULES = ("rebuild", "rebuild_stores", "cluster_backup")
_UFW_RULE = re.compile(r"allow (?:(?P<public>\S+/\w+)|from \S+ to any port (?P<ports>\S+) proto (?P<protocol>\w+))")


@pytest.fixture(autouse=True)
def closed_firewalls(monkeypatch: pytest.MonkeyPatch) -> None:
    """Treat every node without a firewall as one whose ufw has no rules."""
    monkeypatch.setitem(steps._BACKENDS, FirewallKind.NONE, steps._BACKENDS[FirewallKind.UFW])


def plans_of(area: str) -> Iterator[Plan]:
    for plan in import_module(f"tests.plans.{area}").examples():
        names = sorted({name for each in plan.listening_services for name in (*each.nodes, *each.peers)})
        addresses = {name: (f"192.0.2.{number}",) for number, name in enumerate(names, 1)}
        yield with_open_ports(plan, ClusterFirewalls(dict.fromkeys(names, FirewallFacts()), addresses))


def opened_ports(plan: Plan) -> dict[str, dict[str, bool]]:
    """Return, by node and port, whether the plan opens the port to everybody."""
    opened: dict[str, dict[str, bool]] = defaultdict(dict)
    for step in plan.steps:
        for word in step.command.argv:
            if rule := _UFW_RULE.fullmatch(str(word)):
                label = (rule["public"] or f"{rule['ports']}/{rule['protocol']}").replace(":", "-")
                opened[step.node][label] = opened[step.node].get(label, False) or bool(rule["public"])
            elif str(word).startswith("allow from ") and str(word).endswith(" vrrp"):
                opened[step.node]["VRRP"] = False
    return opened


def new_servers(plan: Plan) -> Iterator[tuple[str, ServiceDefinition]]:
    """Yield the services that the plan installs. Alertmanager and rsyslog listen to other nodes only in one role."""
    for node, packages in required_packages(plan).items():
        installed = (service for service in SERVICES if packages.intersection(service.packages[:1]))
        yield from ((node, service) for service in installed if service not in (ALERTMANAGER_PAIR, RSYSLOG))
    for step in plan.steps:
        if step.title.startswith("Restrict Alertmanager's ports"):
            yield step.node, ALERTMANAGER_PAIR
        if any(
            f"{RELP_PORT}" in condition.description and "listen" in condition.description
            for condition in step.postconditions
        ):
            yield step.node, RSYSLOG


@pytest.mark.parametrize("area", [area for area in AREAS if area not in AREAS_THAT_COPY_RULES])
def test_installed_services_get_their_ports(area: str) -> None:
    closed = []
    for plan in plans_of(area):
        opened = opened_ports(plan)
        for node, service in new_servers(plan):
            needed = steps.port_labels((*service.peer_ports, *service.client_ports))
            closed += [(plan.title, node, port) for port in needed if port not in opened[node]]
    assert closed == []


@pytest.mark.parametrize("area", AREAS)
def test_peer_ports_are_never_opened_to_everybody(area: str) -> None:
    for plan in plans_of(area):
        public = {port for ports in opened_ports(plan).values() for port, is_public in ports.items() if is_public}
        assert not public & PEER_PORTS, plan.title


def test_no_module_declares_a_port_of_the_catalog_again() -> None:
    rules = (rule for service in SERVICES for rule in (*service.peer_ports, *service.client_ports))
    numbers = "|".join(str(rule.first) for rule in rules if rule.first)
    declaration = re.compile(rf"^\w*PORT\w* = ({numbers})\b|PortRule\((first=)?({numbers})\b", re.MULTILINE)
    files = [path.name for path in PACKAGE.rglob("*.py") if declaration.search(path.read_text("utf-8"))]
    assert files == ["service_catalog.py"]
