"""Check the membership on every node, on request."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.probes import ProbeOutcome
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.config.parameters import smb_port
from nasclustergui.subsystems.share.domain.endpoints import CONNECTION_PROBE, LOGIN_PROBE, TRUST_PROBE, domain_probes
from nasclustergui.subsystems.share.domain.faults import find_fault, name_service_fault, require_usable_domain
from nasclustergui.subsystems.share.domain.read import look_up_domain
from nasclustergui.subsystems.share.domain.validation import require_domain_member
from nasclustergui.subsystems.share.guards import config_read_error
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

_PROBE_TIMEOUT = 20.0


@dataclass(frozen=True)
class DomainNodeStatus:
    """The field names are those of the JSON output. `dns_addresses` are what the server's name resolves to."""

    node: str
    controller: str = ""
    clock_offset_seconds: int | None = None
    dns_addresses: tuple[str, ...] = ()
    connection: ProbeOutcome = ProbeOutcome.NOT_CHECKED
    trust: ProbeOutcome = ProbeOutcome.NOT_CHECKED
    login: ProbeOutcome = ProbeOutcome.NOT_CHECKED
    problems: tuple[str, ...] = ()


@dataclass(frozen=True)
class DomainStatus:
    """The field names are those of the JSON output. All are empty without a domain."""

    domain: str = ""
    workgroup: str = ""
    dns_name: str = ""
    id_backend: str = ""
    id_range: str = ""
    nodes: tuple[DomainNodeStatus, ...] = ()


def read_domain_status(nodes: Nodes, state: ShareState, job: Job) -> DomainStatus:
    if not any(map(settings.is_active_directory_member, state.nodes)):
        if error := config_read_error(state):
            raise error
        return DomainStatus()
    reference = require_domain_member(state)
    account = settings.computer_account(reference)
    expected = state.clustered_nodes if reference.is_clustered else ()
    checked = [node for node in state.nodes if node.domain == reference.domain or node.error or node in expected]
    results = gather_outcomes({node.name: partial(_read_node, nodes[node.name], node, state) for node in checked}, job)
    return DomainStatus(
        domain=account.realm,
        workgroup=account.workgroup,
        dns_name=account.dns_name,
        id_backend=settings.domain_id_option(reference, "backend"),
        id_range=settings.domain_id_option(reference, "range"),
        nodes=tuple(
            DomainNodeStatus(name, problems=(str(result),)) if isinstance(result, NasError) else result
            for name, result in results.items()
        ),
    )


def require_working_membership(connection: Node, node: ShareNode, job: Job) -> None:
    """Raise InvalidInput with the cause if the node is a domain member that cannot look up the domain's accounts."""
    if not settings.is_active_directory_member(node):
        return
    if fault := name_service_fault(node):
        raise InvalidInput(f"{fault.title}.", hint=fault.advice)
    if node.is_winbind_stopped:
        raise InvalidInput(f"{node.name}: {_('winbind is stopped.')}")
    require_usable_domain({node.name: look_up_domain(connection, node.domain, job)})
    probes = {probe.kind: probe for probe in domain_probes(node, smb_port(node))}
    for probe in (probes[TRUST_PROBE], probes[CONNECTION_PROBE]):  # A broken trust also fails the connection.
        (result,) = probe_from_node(connection, [probe], _PROBE_TIMEOUT, job)
        if result.outcome is ProbeOutcome.FAILED:
            raise InvalidInput(f"{node.name}: {probe.target}: {result.detail or _('No response')}", hint=probe.advice)


def _read_node(connection: Node, node: ShareNode, state: ShareState, job: Job) -> DomainNodeStatus:
    if node.error or node.config_error or not node.domain:
        raise NasError(node.error or node.config_error or join_sentences(_("Samba is in no domain")))
    account = settings.computer_account(node)
    lookup = look_up_domain(connection, account.realm, job, host=account.dns_name)
    probes = list(domain_probes(node, smb_port(node)))
    results = list(zip(probes, probe_from_node(connection, probes, _PROBE_TIMEOUT, job), strict=True))
    if fault := find_fault(lookup) or name_service_fault(node):
        problems = [join_sentences(fault.title, fault.advice)]
    else:
        problems = [
            join_sentences(f"{probe.target}: {result.detail or _('No response')}", probe.advice)
            for probe, result in results
            if result.outcome is ProbeOutcome.FAILED or (not result.succeeded and probe.kind != LOGIN_PROBE)
        ]
        if node.is_clustered:
            problems += _cluster_problems(node, state, lookup.host_addresses)
    outcomes = {probe.kind: result.outcome for probe, result in results}
    controller = lookup.best_controller
    return DomainNodeStatus(
        node=node.name,
        controller=controller.name if controller else "",
        clock_offset_seconds=controller.clock_offset if controller else None,
        dns_addresses=lookup.host_addresses,
        connection=outcomes[CONNECTION_PROBE],
        trust=outcomes.get(TRUST_PROBE, ProbeOutcome.NOT_CHECKED),
        login=outcomes.get(LOGIN_PROBE, ProbeOutcome.NOT_CHECKED),
        problems=tuple(problems),
    )


def _cluster_problems(node: ShareNode, state: ShareState, dns_addresses: tuple[str, ...]) -> Iterator[str]:
    if settings.id_mapping(node) != settings.id_mapping(require_domain_member(state)):
        yield _("The nodes have different “idmap config” settings.")
    floating = {address for address in state.general_addresses if ":" not in address}
    if floating and floating != set(dns_addresses):
        text = _("{name} does not resolve to exactly the floating addresses. Update the domain's DNS.")
        yield text.format(name=settings.computer_account(node).dns_name)
