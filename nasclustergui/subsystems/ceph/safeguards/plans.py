"""The plan that closes Ceph's ports, and changes for whom they are open."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from ipaddress import ip_network

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.ports import ListeningService
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.machines.service_catalog import CEPH
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.model import PortFilter
from nasclustergui.subsystems.ceph.safeguards.port_filter import (
    EMPTY_FILTER,
    CephAccessFacts,
    cluster_filter,
    guarded_hosts,
    updated_filter,
    with_other_ports,
)
from nasclustergui.subsystems.ceph.safeguards.rules import is_admitted, is_source, sorted_sources
from nasclustergui.subsystems.ceph.safeguards.steps import port_filter_steps


def require_own_cluster(state: CephState) -> None:
    if not guarded_hosts(state.hosts):
        hint = _("Restrict its ports in the nodes' firewalls.")
        raise InvalidInput(_("This cluster's Ceph was set up with another tool."), hint=hint)


def initial_filter(facts: CephAccessFacts) -> PortFilter:
    """Return the cluster's filter or, if it has none yet, one that cuts off nobody who is connected."""
    if saved := cluster_filter(facts.state):
        return updated_filter(facts.state, with_other_ports(saved, facts.other_ports))
    empty = updated_filter(facts.state, with_other_ports(EMPTY_FILTER, facts.other_ports))
    clients = (address for address in facts.connected if not is_admitted(address, empty.nodes))
    return replace(empty, clients=sorted_sources(clients))


@rebuildable_from_fresh_state
def plan_ceph_access(
    facts: CephAccessFacts, cluster: str, *, allow: Sequence[str] = (), deny: Sequence[str] = ()
) -> Plan:
    """Plan to add and remove clients. The first such plan of a cluster closes the ports to all others."""
    require_own_cluster(facts.state)
    before = initial_filter(facts)
    allowed = _parse_clients(allow)
    denied = _parse_clients(deny)
    clients = set(before.clients).difference(denied).union(allowed)
    _refuse_covered(denied, (*before.nodes, *clients), listed=before.clients)
    is_first = cluster_filter(facts.state) is None
    _require_all_nodes(facts)
    after = replace(before, clients=sorted_sources(clients))
    nodes = {host.node: host.safeguards for host in guarded_hosts(facts.state.hosts)}
    steps = port_filter_steps(nodes, after)
    if not steps:
        raise AlreadyInEffect(_("Ceph's ports are already open to exactly these clients."))
    listening = ListeningService(CEPH.title, CEPH.client_ports, tuple(nodes), clients=allowed)
    return Plan(
        title=_("Restrict Ceph's ports") if is_first else _("Change who may connect to Ceph"),
        cluster=cluster,
        steps=steps,
        consequences=sort_by_severity(_consequences(facts, before, after, is_first=is_first)),
        undo_text=_("Change the list of clients again."),
        locked_resources=("ceph/@nodes",),
        listening_services=(listening,) if allowed else (),
        icon="shield",
    )


def _parse_clients(clients: Iterable[str]) -> tuple[str, ...]:
    given = list(clients)
    for text in given:
        if not is_source(text):
            message = _("“{text}” is not an IP address or network.").format(text=printable(text))
            raise InvalidInput(message, hint=_("For example 192.168.1.0/24."), field="clients")
    return sorted_sources(given)


def _refuse_covered(denied: Sequence[str], remaining: Sequence[str], listed: Sequence[str]) -> None:
    """Refuse to report success for a client that is not an entry itself, and would stay admitted by another."""
    for client in denied:
        covering = [source for source in remaining if ip_network(source).overlaps(ip_network(client))]
        if covering and client not in listed:
            text = _("{client} is not on the list, but is admitted as part of {sources}.")
            raise InvalidInput(text.format(client=client, sources=summarize_names(covering)), field="clients")


def _require_all_nodes(facts: CephAccessFacts) -> None:
    """A node that is left out would be locked out, drop a new client, or bring a removed one back."""
    if unread := [host.node for host in facts.state.hosts if host.error]:
        text = _("Could not be queried: {nodes}").format(nodes=summarize_names(unread))
        raise InvalidInput(f"{text}.", hint=_("Start or rebuild them first."))


def _consequences(
    facts: CephAccessFacts, before: PortFilter, after: PortFilter, *, is_first: bool
) -> Iterator[Consequence]:
    yield admitted_consequence(after)
    if is_first:
        yield Consequence(Severity.WARN, _("Ceph clients that are not connected now are locked out"), naming_advice())
    admitted = (address for address in facts.connected if is_admitted(address, before.sources))
    if cut_off := sorted(address for address in admitted if not is_admitted(address, after.sources)):
        title = _("These connected clients are cut off: {clients}").format(clients=", ".join(cut_off))
        text = _("They hang as soon as they need a new connection. Unmount and unmap there first.")
        yield Consequence(Severity.CRITICAL, title, text)
    if any(ip_network(client).prefixlen == 0 for client in after.clients):
        yield Consequence(Severity.WARN, _("Every computer that reaches the cluster has access"))


def admitted_consequence(port_filter: PortFilter) -> Consequence:
    if not port_filter.clients:
        return Consequence(Severity.INFO, _("Only the nodes can connect to Ceph"), naming_advice())
    title = _("Only the nodes and these clients can connect to Ceph: {clients}")
    text = _("Treat each Ceph key like the administrator's: its holder may be able to widen its rights.")
    return Consequence(Severity.INFO, title.format(clients=", ".join(port_filter.clients)), text)


def naming_advice() -> str:
    return _("Name further clients with “ceph access allow”, or with “Client access…” on the Ceph page.")
