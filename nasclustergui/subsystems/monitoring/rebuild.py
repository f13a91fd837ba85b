"""Restore Prometheus on a rebuilt node, in its former role. See docs/design/rebuild.md."""

from collections.abc import Iterator
from dataclasses import replace
from urllib.parse import urlsplit

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.service_catalog import ALERTMANAGER_PAIR, PROMETHEUS, ServiceNodes
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_central_node,
    find_secret_source,
    receivers_with_lost_secrets,
)
from nasclustergui.subsystems.monitoring.alerts.secret_files import PASSWORD_NAME
from nasclustergui.subsystems.monitoring.alerts.spare_secrets import (
    NO_COPIES,
    SecretCopies,
    find_keeper,
    read_secret_copies,
    restore_steps,
    with_restored_secrets,
)
from nasclustergui.subsystems.monitoring.commands import prometheus_address
from nasclustergui.subsystems.monitoring.manager import MonitoringManager
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER, PROMETHEUS_SERVER, MonitoringNode, MonitoringState
from nasclustergui.subsystems.monitoring.plans import plan_setup
from nasclustergui.subsystems.monitoring.postconditions import targets_are_up
from nasclustergui.subsystems.monitoring.scraping.access import current_allowed_sources


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    manager = MonitoringManager(cluster)
    survivors = manager.read_nodes(target.survivor_names, job)
    names = [node.name for node in cluster.profile.nodes if node.name in (*target.addresses, *target.unreachable)]
    state = manager.read_nodes(names, job)
    return rebuild_steps(state, survivors, target, read_secret_copies(cluster.nodes, state, target.machine.name, job))


def rebuild_steps(
    state: MonitoringState, survivors: MonitoringState, target: RebuildTarget, copies: SecretCopies = NO_COPIES
) -> RebuildSteps:
    """`state` lacks a replaced node. The settings come from `survivors`, since the machine may have the defaults."""
    machine = next(node for node in state.nodes if node.node == target.machine.name)
    managed = [node.node for node in survivors.nodes if node.component(PROMETHEUS_SERVER).is_managed_by_app]
    if not managed:
        return _unmanaged_steps(state, machine, target)
    if error := state.store_error or next((node.error for node in state.nodes if node.unreachable), ""):
        return _left_out(target, error, _("Set up Prometheus again afterwards."))
    alerting_nodes = _alerting_nodes(survivors, target)
    members = (machine.node, *managed)
    # The setup skips unreachable nodes, as it must those that never had Prometheus.
    nodes = tuple(node if node.node in members else replace(node, unreachable=True) for node in state.nodes)
    try:
        steps = plan_setup(
            replace(state, nodes=nodes, pending_probes=None),
            alerting_nodes[0],
            survivors.retention_days_or_default,
            cluster="",
            retention_size=survivors.retention_size,
            allowed_sources=current_allowed_sources(survivors),
            standby_node="".join(alerting_nodes[1:]),
        ).steps
    except AlreadyInEffect:
        steps = ()
    except InvalidInput as refusal:
        return _left_out(target, refusal.message_with_hint)
    if machine.node in alerting_nodes:
        steps += restore_steps(state, machine, copies)
    if target.is_replacement:  # Without a restart, the survivors may not deliver metrics to the new address.
        title = _("Restart Prometheus with the new IP filter")
        steps += tuple(unit_step(name, title, UnitVerb.RESTART, *PROMETHEUS.units) for name in managed)
    if steps:
        addresses = {node.node: prometheus_address(node.host) for node in state.nodes if node.node in members}
        arrivals = (targets_are_up(name, {*addresses.values()} - {addresses.get(name)}) for name in alerting_nodes)
        steps = (*steps[:-1], steps[-1].with_postconditions(*arrivals))
    services = [ServiceNodes(PROMETHEUS, members)]
    if len(alerting_nodes) > 1 and machine.node in alerting_nodes:
        services.append(ServiceNodes(ALERTMANAGER_PAIR, alerting_nodes))
    is_new = not machine.component(PROMETHEUS_SERVER).is_managed_by_app
    return RebuildSteps(
        # The only node that sends alerts must not wait for a heal, which can take days.
        stage=RebuildStage.STORE if alerting_nodes == (machine.node,) else RebuildStage.MONITORING,
        services=tuple(services) if steps else (),
        steps=steps,
        consequences=tuple(_losses(target, alerting_nodes)) if is_new else (),
        left_out=tuple(_lost_secrets(state, machine, copies)) if machine.node in alerting_nodes else (),
    )


def _left_out(target: RebuildTarget, *advice: str) -> RebuildSteps:
    title = _("The monitoring of {node} is not restored.").format(node=target.former.name)
    return RebuildSteps(left_out=(rebuild_obstacle("monitoring", title, *advice),))


def _unmanaged_steps(state: MonitoringState, machine: MonitoringNode, target: RebuildTarget) -> RebuildSteps:
    failing = (scraped.address for scraped in state.targets if scraped.up is False)
    hosts = (urlsplit(address if "//" in address else f"//{address}").hostname or "" for address in failing)
    if not any(map(target.former.is_known_as, hosts)):
        return RebuildSteps()
    advice = _("The application has not set it up. Install the exporters on {node}, and check the scrape targets.")
    return _left_out(target, advice.format(node=machine.node))


def _alerting_nodes(survivors: MonitoringState, target: RebuildTarget) -> tuple[str, ...]:
    """Return the central node and any standby node. A role that no survivor has was the former node's."""
    for node in survivors.nodes:
        if node.node in (pair := node.component(PROMETHEUS_SERVER).central_and_standby):
            return tuple(name if name in target.survivor_names else target.machine.name for name in pair)
    central = find_central_node(survivors)
    return (central.node if central else target.machine.name,)


def _losses(target: RebuildTarget, alerting_nodes: tuple[str, ...]) -> Iterator[Consequence]:
    title = _("The metrics that {node} stored are lost").format(node=target.former.name)
    if keeper := next((name for name in alerting_nodes if name != target.machine.name), ""):
        text = _("{node} still has the history of all nodes.").format(node=keeper)
        yield Consequence(Severity.INFO, title, text)
    else:
        text = _(
            "It was the central node. The other nodes keep their own history. Alert rules, silences and receivers "
            "are restored. If it ran Grafana, set that up again; your own dashboards are lost."
        )
        yield Consequence(Severity.WARN, title, text)


def _lost_secrets(state: MonitoringState, machine: MonitoringNode, copies: SecretCopies) -> Iterator[Problem]:
    keeper = find_keeper(state, copies)
    names = receivers_with_lost_secrets(state, with_restored_secrets(machine, copies, keeper) if keeper else machine)
    has_password = machine.component(ALERTMANAGER).is_managed_by_app or PASSWORD_NAME in copies.spares.get(keeper, ())
    if state.receivers.smtp_user and not has_password and not find_secret_source(state, machine):
        names.append("SMTP")
    if names:
        title = _("These receivers get no alerts, because their passwords or URLs are lost: {names}.")
        yield rebuild_obstacle("monitoring", title.format(names=", ".join(names)), _("Enter the receivers again."))
