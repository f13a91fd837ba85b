"""Plans that set up and remove Loki and Alloy."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, in_parallel
from nasclustergui.machines.firewall.steps import firewall_warnings
from nasclustergui.machines.grafana_packages import repository_warning
from nasclustergui.subsystems.logs.collect.plans import collection_plan
from nasclustergui.subsystems.logs.loki_setup import steps as node_steps
from nasclustergui.subsystems.logs.loki_setup.model import (
    MAX_RETENTION_DAYS,
    LogProgram,
    LokiNodeFacts,
    LokiSetupState,
    LokiSpec,
)
from nasclustergui.subsystems.logs.model import LOKI_SETUP_RESOURCE


def plan_set_up_loki(state: LokiSetupState, spec: LokiSpec, cluster: str) -> Plan:
    """Plan to set up Loki on one node and Alloy on all, skipping whatever is already in place."""
    server = _require_server(state, spec)
    _validate(spec)
    spec = with_current_senders(state, spec)
    steps = [] if server.stored_spec else [node_steps.preflight_step(spec)]
    steps += in_parallel(
        _("Install Loki and Alloy"), (step for facts in state.nodes for step in node_steps.install_steps(facts, spec))
    )
    steps += node_steps.loki_steps(server, spec)
    steps += in_parallel(
        _("Start {name}").format(name="Alloy"),
        (step for facts in state.nodes for step in node_steps.alloy_steps(facts, spec)),
    )
    if not steps and server.is_storage_full:
        raise InvalidInput(storage_full_text(server), field="storage")
    if not steps:
        raise AlreadyInEffect(_("Loki and Alloy are already set up on all reachable nodes."))
    consequences = [
        *_skipped_nodes(state),
        *repository_warnings(state.nodes, spec),
        *firewall_warnings(server.node, server.firewall, node_steps.port_rules(spec)),
        *_setup_consequences(state, spec),
    ]
    if server.is_storage_full:
        consequences.insert(0, Consequence(Severity.WARN, _("Loki refuses new lines"), storage_full_text(server)))
    title = _("Set up Loki on {node}").format(node=spec.node)
    plan = collection_plan(title, cluster, steps, consequences, undo=_("Remove Loki, which also removes Alloy."))
    return replace(plan, locked_resources=(*plan.locked_resources, LOKI_SETUP_RESOURCE))


def plan_remove_loki(state: LokiSetupState, cluster: str) -> Plan:
    """Plan to remove Loki with its logs, Alloy, and the packages and repository that were added for them."""
    # Loki goes last, so that no Alloy waits for it while stopping.
    nodes = sorted(state.nodes, key=lambda facts: facts.stored_spec is not None)
    steps = [step for facts in nodes for step in node_steps.removal_steps(facts)]
    if not steps:
        raise NotFound(_("The application has not set up Loki on any reachable node."))
    text = _("Each node still has its own logs, subject to its own retention.")
    consequences = [Consequence(Severity.WARN, _("The collected logs are deleted"), text)] if state.stored_spec else []
    consequences += _skipped_nodes(state)
    return collection_plan(_("Remove Loki and Alloy"), cluster, steps, consequences, undo="")


def with_current_senders(state: LokiSetupState, spec: LokiSpec) -> LokiSpec:
    """Return the spec with the nodes' current addresses as Loki's allowlist. Unreachable nodes keep their old ones."""
    stored = state.spec_for(spec.node).sender_addresses
    senders = {node: stored[node] for node, _error in state.node_errors if node in stored}
    return replace(spec, sender_addresses=senders | {facts.node: facts.addresses for facts in state.nodes})


def repository_warnings(nodes: Iterable[LokiNodeFacts], spec: LokiSpec) -> Iterator[Consequence]:
    if names := [facts.node for facts in nodes if node_steps.needs_repository(facts, spec)]:
        yield repository_warning(names)


def storage_full_text(server: LokiNodeFacts) -> str:
    text = _("Loki's file system on {node} is at least 90 % full. Free up space, or new logs are not stored.")
    return text.format(node=server.node)


def _require_server(state: LokiSetupState, spec: LokiSpec) -> LokiNodeFacts:
    server = state.node(spec.node)
    if server is None:
        raise dict(state.node_errors).get(spec.node) or NotFound(
            _("There is no node {node}.").format(node=spec.node), field="node"
        )
    existing = server.stored_spec or state.stored_spec
    if existing and (existing.node, existing.data_directory) != (spec.node, spec.data_directory):
        text = _("Loki already stores its logs in {directory} on {node}. To change the location, remove Loki first.")
        raise InvalidInput(text.format(directory=existing.data_directory, node=existing.node))
    if server.port_in_use and not server.stored_spec:
        raise InvalidInput(_("Port 3100 or 9095 of {node} is already in use.").format(node=spec.node), field="node")
    if spec.address not in server.addresses:
        text = _("The address must be a permanent one of {node}: {addresses}.")
        raise InvalidInput(text.format(node=spec.node, addresses=", ".join(server.addresses)), field="address")
    return server


def _validate(spec: LokiSpec) -> None:
    if not 1 <= spec.retention_days <= MAX_RETENTION_DAYS:
        raise InvalidInput(
            _("The retention must be between 1 and {n} days.").format(n=MAX_RETENTION_DAYS), field="days"
        )
    if not re.fullmatch(r"(/\w[\w.-]*)+/?", spec.storage_directory):
        raise InvalidInput(_("Enter an absolute path without spaces or special characters."), field="storage")
    for program in LogProgram:
        spec.package_file(program).validate(program)


def _skipped_nodes(state: LokiSetupState) -> Iterator[Consequence]:
    for node, error in state.node_errors:
        title = _("{node} is skipped because it is not responding").format(node=node)
        yield Consequence(
            Severity.WARN, title, join_sentences(str(error), _("Repeat this when the node is back online."))
        )


def _setup_consequences(state: LokiSetupState, spec: LokiSpec) -> Iterator[Consequence]:
    if names := [facts.node for facts in state.nodes if facts.runs_promtail]:
        title = _("Promtail keeps running on {nodes}").format(nodes=", ".join(names))
        yield Consequence(
            Severity.WARN, title, _("Promtail's destination is unchanged, and Alloy is not set up on these nodes.")
        )
    days = spec.retention_days
    title = ngettext("Loki keeps logs for {n} day", "Loki keeps logs for {n} days", days).format(n=days)
    text = _(
        "Only the cluster's nodes can reach Loki, which uses neither a login nor encryption. Usage reporting is off."
    )
    yield Consequence(Severity.INFO, title, text)
