"""Consul's HTTP API and its DNS interface as endpoints, and how the API's probes run."""

import re
from collections.abc import Iterator, Sequence
from functools import partial
from ipaddress import ip_address
from itertools import islice

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_probes import StoreProbe, read_through_any
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.probes import probe_read, probe_write
from nasclustergui.session.probes.large_packets import LARGE_PACKETS_PROBE, LARGE_PACKETS_PROBLEM_KEY, MTU_ADVICE
from nasclustergui.subsystems.consul.model import SERVER_SERVICE, CheckStatus, ConsulNode, ConsulService, ConsulState

OTHER_AGENTS_INTERVAL = 60.0  # seconds
MAX_DNS_SERVICES = 3
MAX_READERS = 2
_DNS_LABEL = re.compile(r"[A-Za-z0-9-]{1,63}")
_SHARED_CAUSES = ("consul/leader", "consul/read", "consul/split")


def endpoints(state: ConsulState, profile: Profile) -> Iterator[Endpoint]:
    agents = [node for node in state.nodes if node.is_alive and node.profile_node]
    names = [agent.profile_node for agent in agents]
    if not state.can_read_all_nodes:
        names = list(profile.consul.nodes)
    leader_ports = [f"consul/port/{server.display_name}/{server.port}" for server in state.servers if server.is_leader]
    causes = (*_SHARED_CAUSES, *leader_ports)
    yield Endpoint(
        "consul/api",
        _("Consul API"),
        state.datacenter,
        probes=(
            *(_read_probe(name, profile) for name in names),
            *_large_packet_probes(state, agents, profile),
            *_round_trip_probes(state, names, profile),
        ),
        explained_by=causes,
        open_action_id="consul.show:servers",
    )
    addresses = dict(islice(_resolvable_services(state), MAX_DNS_SERVICES))
    yield Endpoint(
        "consul/dns",
        _("Consul DNS"),
        state.datacenter,
        probes=tuple(_dns_probe(agent, addresses, profile) for agent in agents) if addresses else (),
        explained_by=causes,
        open_action_id="consul.show:services",
        unchecked_reason="" if addresses else _("No passing service is known that could be looked up."),
    )


def _interval(node: str, profile: Profile) -> float:
    """Probe an agent less often if the profile's Consul section does not list it, as there can be many of those."""
    return 0.0 if node in profile.consul.nodes else OTHER_AGENTS_INTERVAL


def _read_probe(node: str, profile: Profile) -> Probe:
    return Probe(
        StoreProbe.READ,
        _("Consul's API"),
        site=ProbeSite.MANAGER,
        node=node,
        service=f"consul-api {node}",
        has_fallback=True,
        may_be_unused=node not in profile.consul.nodes,  # Its API may have another port or certificate.
        interval=_interval(node, profile),
        explained_by=(f"consul/server/{node}", f"consul/node/{node}"),
        advice=_("Read the agent's log, and check that it reaches the servers' port (usually 8300)."),
    )


def _large_packet_probes(state: ConsulState, agents: Sequence[ConsulNode], profile: Profile) -> Iterator[Probe]:
    """Check each agent's path to the leader. No request gets a large reply from an empty store, so this pings."""
    for leader in (server for server in state.servers if server.is_leader):
        for agent in (agent for agent in agents if agent.address != host_of(leader.address)):
            yield Probe(
                LARGE_PACKETS_PROBE,
                _("The path for large packets to Consul's leader"),
                {"host": host_of(leader.address)},
                site=ProbeSite.NODE,
                node=agent.profile_node,
                is_advisory=True,  # A firewall may limit only the size of pings.
                interval=_interval(agent.profile_node, profile),
                explained_by=(LARGE_PACKETS_PROBLEM_KEY,),
                advice=_(MTU_ADVICE),
            )


def _round_trip_probes(state: ConsulState, agents: Sequence[str], profile: Profile) -> Iterator[Probe]:
    """Write through the agent that the reading came from, which is known to work."""
    writer = state.queried_agent
    readers = [name for name in agents if name != writer and name in profile.consul.nodes][:MAX_READERS]
    yield Probe(
        StoreProbe.ROUND_TRIP,
        _("Consul's key-value store"),
        {"writer": writer, "readers": readers or [writer]},
        ProbeLevel.ROUND_TRIP,
        ProbeSite.MANAGER,
        advice=_("Check the servers' logs and the disks of their data directories."),
    )


def _dns_probe(agent: ConsulNode, addresses: dict[str, list[str]], profile: Profile) -> Probe:
    node = agent.profile_node
    return Probe(
        "dns.consul",
        _("Consul's DNS interface"),
        {"agent_address": agent.address, "addresses": addresses},
        site=ProbeSite.NODE,
        node=node,
        service=" ".join(("consul-dns", *addresses)),  # A token may allow only some services.
        has_fallback=True,
        may_be_unused=True,
        interval=_interval(node, profile),
        explained_by=(f"consul/server/{node}", f"consul/node/{node}"),
        advice=_(
            "Read the agent's log. With ACLs, its default or DNS token must exist and may read nodes and services."
        ),
    )


def _resolvable_services(state: ConsulState) -> Iterator[tuple[str, list[str]]]:
    """Yield the services with a passing instance, each with the addresses of all its instances."""
    services = sorted(state.services.values(), key=lambda service: service.name == SERVER_SERVICE)
    for service in services:
        is_passing = any(instance.status is CheckStatus.PASSING for instance in service.instances)
        if is_passing and _DNS_LABEL.fullmatch(service.name) and (addresses := _ip_addresses(service)):
            yield service.name, addresses


def _ip_addresses(service: ConsulService) -> list[str]:
    """Return nothing if an instance has a host name, for which Consul would ask other DNS servers."""
    try:
        return sorted({str(ip_address(instance.address)) for instance in service.instances})
    except ValueError:
        return []


def run_probe(client: ConsulClient, probe: Probe, timeout: float, job: Job) -> None:
    if probe.kind == StoreProbe.READ:
        probe_read(client, probe.node, timeout, job)
    else:
        probe_write(client, probe.arguments["writer"], timeout, job)
        read_through_any(probe.arguments["readers"], partial(probe_read, client), timeout, job)
