"""Set up Alloy on a node that joins the cluster, and remove it from one that leaves."""

import os
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.firewall.steps import firewall_warnings
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.logs.loki_setup import steps
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSetupState, LokiSpec
from nasclustergui.subsystems.logs.loki_setup.plans import repository_warnings, storage_full_text
from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    """See `Subsystem.read_lifecycle_steps`. A missing package is a warning, so that it does not prevent the join."""
    if event not in (LifecycleEvent.JOIN, LifecycleEvent.LEAVE):
        return LifecycleSteps()
    state = read_loki_setup(cluster.nodes, job)
    if event is LifecycleEvent.LEAVE:
        return _leave_steps(state, node)
    if state.node(node) is None or not any(other.programs_set_up_by_app for other in state.nodes):
        return LifecycleSteps()
    try:
        return read_sender_steps(cluster, state, node, job)
    except InvalidInput as error:
        return _skipped(node, str(error))


def read_sender_steps(
    cluster: Cluster, state: LokiSetupState, node: str, job: Job, *, replaced_node: str = ""
) -> LifecycleSteps:
    """Return what the node still needs to send its logs to Loki. Raises InvalidInput."""
    spec = state.stored_spec
    if (facts := state.node(node)) is None:
        raise InvalidInput(_("{node} is not responding.").format(node=node))
    if spec is None or (server := state.node(spec.node)) is None:
        raise InvalidInput(_("The application has not set up Loki on any reachable node."))
    if not server.port_in_use:
        raise InvalidInput(_not_listening_text(server))
    if server.is_storage_full:
        raise InvalidInput(storage_full_text(server))
    path = spec.alloy_file.path
    if path and steps.missing_programs(facts, spec):
        if spec.alloy_file.upload and not os.path.isfile(path):
            raise InvalidInput(_("The package file {file} is not on this workstation.").format(file=path))
        if not spec.alloy_file.upload and cluster.nodes[node].run(Command(("test", "-f", path)), job).status:
            raise InvalidInput(_("The package file {file} is not on the node.").format(file=path))
    senders = {name: addresses for name, addresses in spec.sender_addresses.items() if name != replaced_node}
    return _join_steps(server, facts, replace(spec, sender_addresses={**senders, node: facts.addresses}))


def _join_steps(server: LokiNodeFacts, facts: LokiNodeFacts, spec: LokiSpec) -> LifecycleSteps:
    return LifecycleSteps(
        steps=(*steps.install_steps(facts, spec), *steps.loki_steps(server, spec), *steps.alloy_steps(facts, spec)),
        consequences=(
            *repository_warnings([facts], spec),
            *firewall_warnings(server.node, server.firewall, steps.port_rules(spec)),
        ),
    )


def _leave_steps(state: LokiSetupState, node: str) -> LifecycleSteps:
    facts = state.node(node) or LokiNodeFacts(node)
    if facts.stored_spec:
        title = _("Loki and its logs stay on {node}").format(node=node)
        text = _("The nodes keep sending their logs there until you set up Loki on another node.")
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, text),))
    result = list(steps.removal_steps(facts))
    warnings = []
    for server in state.nodes:
        if server.stored_spec is None or node not in server.stored_spec.sender_addresses:
            continue
        if server.port_in_use:
            senders = {
                name: addresses for name, addresses in server.stored_spec.sender_addresses.items() if name != node
            }
            result += steps.loki_steps(server, replace(server.stored_spec, sender_addresses=senders))
        else:  # A Loki that cannot start must not keep a node from leaving.
            title = _("{node} keeps its access to Loki").format(node=node)
            warnings.append(_setup_reminder(title, _not_listening_text(server)))
    return LifecycleSteps(tuple(result), tuple(warnings))


def _skipped(node: str, reason: str) -> LifecycleSteps:
    title = _("{node} will not send its logs to Loki").format(node=node)
    return LifecycleSteps(consequences=(_setup_reminder(title, reason),))


def _setup_reminder(title: str, reason: str) -> Consequence:
    return Consequence(Severity.WARN, title, join_sentences(reason, _("Set up Loki again afterwards.")))


def _not_listening_text(server: LokiNodeFacts) -> str:
    return _("Loki is not listening on port 3100 of {node}.").format(node=server.node)
