"""The steps that set up, update and remove Prometheus, Alertmanager and the node exporter on a node. No I/O."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.recipe import plan_time
from nasclustergui.machines.files import (
    replace_file_step,
)
from nasclustergui.machines.packages import packages_are_installed
from nasclustergui.machines.programs.catalog import ALERTMANAGER_LOG_FILTER, METRICS_COLLECTORS
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.subsystems.monitoring import commands, postconditions
from nasclustergui.subsystems.monitoring.alerts import standby, webhooks
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_secret_source,
    leftover_silence_ids,
    missing_silences,
    needs_message_update,
    needs_receiver_sync,
    out_of_sync_rules,
)
from nasclustergui.subsystems.monitoring.alerts.receivers import (
    delete_urls_steps,
    sync_receivers_steps,
)
from nasclustergui.subsystems.monitoring.alerts.rule_plans import load_rules_steps
from nasclustergui.subsystems.monitoring.alerts.silence_plans import add_silence_steps, expire_silence_steps
from nasclustergui.subsystems.monitoring.checks import ReceiversLoaded, RulesLoaded, SilencesListed
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NO_RECEIVERS,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.parse import FEDERATION_PATH
from nasclustergui.subsystems.monitoring.read import PACKAGES
from nasclustergui.subsystems.monitoring.report.steps import routine_rules_steps
from nasclustergui.subsystems.monitoring.scraping.exporter import exporter_steps
from nasclustergui.subsystems.monitoring.scraping.probes import probe_steps

_HELPERS = {NODE_EXPORTER: METRICS_COLLECTORS, ALERTMANAGER: ALERTMANAGER_LOG_FILTER}


def is_unmanaged(component: MonitoringComponent) -> bool:
    """Return whether someone else configured the component.

    A Prometheus with Debian's default configuration does not count: it is taken over, together with its data.
    """
    is_debian_default = component.name == PROMETHEUS_SERVER and component.version
    return not component.is_managed_by_app and (
        component.config_modified or (component.running and not is_debian_default)
    )


def managed_nodes(state: MonitoringState) -> set[str]:
    return {node_state.node for node_state in state.nodes if node_state.component(PROMETHEUS_SERVER).is_managed_by_app}


def setup_steps(
    state: MonitoringState,
    node_state: MonitoringNode,
    alerting_nodes: Sequence[str],
    days: int,
    retention_size: int,
    *,
    allows_other_hosts: bool,
) -> Iterator[Step]:
    """Yield the steps for whatever is missing on the node.

    `alerting_nodes` are the central node and any standby node. `allows_other_hosts` opens the central server's port.
    """
    node = node_state.node
    is_alerting = node in alerting_nodes
    peer = next(
        (other for other in state.nodes if is_alerting and other.node in alerting_nodes and other.node != node), None
    )
    # "on": Prometheus was already running before the first setup, so it keeps its data directory.
    keep_data = commands.state_before_setup(node_state.component(PROMETHEUS_SERVER)) == "on"
    settings = {
        PROMETHEUS_SERVER: commands.prometheus_settings(
            node,
            days,
            retention_size,
            listen_publicly=allows_other_hosts or bool(peer) or not is_alerting,
            keep_data=keep_data,
        )
    }
    if peer:
        settings[PROMETHEUS_SERVER] = commands.with_peer(settings[PROMETHEUS_SERVER], alerting_nodes, peer)
    if is_alerting:
        public_hooks = tuple(hook for hook in state.receivers.webhooks if webhooks.mask_url(hook) == hook)
        without_secrets = state.receivers._replace(webhooks=public_hooks, named=(), heartbeat_url="")
        config = render_alertmanager_config(without_secrets, node, peer=peer.node if peer else "")
        settings[ALERTMANAGER] = commands.alertmanager_settings(config, peer_host=peer.host if peer else "")
    settings[NODE_EXPORTER] = commands.exporter_settings()
    components = [component for name in settings if not is_unmanaged(component := node_state.component(name))]
    if missing := [component.name for component in components if not component.version]:
        yield _install_step(node, missing)
    outdated = [
        candidate
        for candidate in components
        if _is_outdated(node_state, candidate, settings[candidate.name]) or not candidate.running
    ]
    for component in components:  # The exporter comes last, so that an interrupted setup is recognized as incomplete
        if component in outdated:
            if peer and component.name == ALERTMANAGER:
                yield standby.restrict_ports_step(node, peer)
            deletes_metrics = (
                component.name == PROMETHEUS_SERVER
                and (component.is_managed_by_app or keep_data)
                and reduces_retention(state, days, retention_size)
            )
            yield from _helper_steps(node_state, component)
            yield _configure_step(node, component, settings[component.name], deletes_metrics=deletes_metrics)
        if (
            is_alerting
            and outdated
            and component.name == PROMETHEUS_SERVER
            and not (state.store_error and component.is_managed_by_app)
        ):
            yield from load_rules_steps(node, state.rules, state.cluster_name)
        if is_alerting and outdated and component.name == ALERTMANAGER and not state.store_error:
            yield from _fill_alertmanager_steps(state, node_state, alerting_nodes)
    yield from exporter_steps(node_state)
    if not is_unmanaged(node_state.component(NODE_EXPORTER)):
        yield from probe_steps(node_state, state.pending_probes)
    if is_alerting and not peer and node_state.component(PROMETHEUS_SERVER).central_and_standby:
        yield standby.remove_restriction_step(node)


def _is_outdated(
    node_state: MonitoringNode, component: MonitoringComponent, settings: commands.ComponentSettings
) -> bool:
    """Return whether the component has other settings than these, or lacks the program that comes with it."""
    helper = _HELPERS.get(component.name)
    if helper and node_state.lacks_program(helper):
        return True
    is_managed_exporter = component.name == NODE_EXPORTER and component.is_managed_by_app
    if is_managed_exporter and node_state.has_newer_program(METRICS_COLLECTORS):
        return False  # Its options follow from the release alone.
    return not commands.has_settings(component, settings)


def _helper_steps(node_state: MonitoringNode, component: MonitoringComponent) -> Iterator[Step]:
    """Install the program that the component's configuration starts, unless it is known to work."""
    helper = _HELPERS.get(component.name)
    if helper and (node_state.lacks_program(helper) or not (component.is_managed_by_app and component.running)):
        yield program_step(helper, node_state.node)


def _fill_alertmanager_steps(
    state: MonitoringState, node_state: MonitoringNode, alerting_nodes: Sequence[str]
) -> Iterator[Step]:
    """Give a newly configured Alertmanager its receivers and silences. A standby gets the silences from its peer."""
    was_managed = node_state.component(ALERTMANAGER).is_managed_by_app
    has_secrets = webhooks.unstored_secret_refs(state.receivers) or find_secret_source(state, node_state)
    if was_managed or has_secrets or state.receivers.named or state.receivers.has_routines:
        yield from sync_receivers_steps(state, node_state, state.receivers, alerting_nodes=alerting_nodes)
    is_central = node_state.node == alerting_nodes[0]
    for silence in state.silences:
        if is_central and silence.ends_at > plan_time() and not silence.only_in_alertmanager:
            yield from add_silence_steps(silence, [node_state], silence if was_managed else None)


def demotion_steps(
    state: MonitoringState, node_state: MonitoringNode, alerting_nodes: Collection[str]
) -> Iterator[Step]:
    """Remove the rules and Alertmanager from a former central or standby node."""
    if node_state.node not in alerting_nodes and node_state.component(ALERTMANAGER).is_managed_by_app:
        yield from load_rules_steps(node_state.node, (), cluster="")
        yield from routine_rules_steps(node_state, NO_RECEIVERS, before=state.receivers)
        yield _remove_step(node_state.node, [ALERTMANAGER])


def catch_up_steps(
    state: MonitoringState, node_state: MonitoringNode, earlier: Sequence[Step], *, is_central: bool
) -> list[Step]:
    """Resend the rules, silences and receivers that the central or standby node lacks.

    Anything that the `earlier` steps already cover is skipped.
    """
    verifiers = {item.verifier for step in earlier if step.node == node_state.node for item in step.postconditions}
    steps: list[Step] = []
    if RulesLoaded.postcondition_name not in verifiers and out_of_sync_rules(state, node_state):
        steps += load_rules_steps(node_state.node, state.rules, state.cluster_name)
    if is_central or node_state.is_peer_missing:
        if SilencesListed.postcondition_name not in verifiers:
            for silence in missing_silences(state, node_state, plan_time()):
                steps += add_silence_steps(silence, [node_state])
        for silence_id in leftover_silence_ids(state, node_state):
            steps += expire_silence_steps([node_state], silence_id)
    is_outdated = needs_receiver_sync(state, node_state)
    needs_sync = is_outdated or needs_message_update(state, node_state) or can_move_urls(state, node_state)
    if ReceiversLoaded.postcondition_name not in verifiers and needs_sync:
        steps += sync_receivers_steps(state, node_state, state.receivers)
    if is_outdated and state.uses_shared_store:
        unused = set(node_state.webhook_files or ()) - webhooks.secret_file_names(state.receivers)
        steps += delete_urls_steps(node_state.node, unused)
    return steps


def can_move_urls(state: MonitoringState, node_state: MonitoringNode) -> bool:
    """Return whether the store holds webhook URLs in plain text that the node can take over."""
    is_possible = not state.store_error and not is_unmanaged(node_state.component(ALERTMANAGER))
    return is_possible and bool(webhooks.unstored_secret_refs(state.receivers))


def reduces_retention(state: MonitoringState, days: int, retention_size: int) -> bool:
    """Return whether the new retention makes Prometheus delete metrics that it stores now."""
    return days < round(state.retention_days) or 0 < retention_size < min(
        state.used_bytes, state.retention_size or state.used_bytes
    )


def _install_step(node: str, names: Sequence[str]) -> Step:
    title = _("Install {programs}").format(programs=", ".join(names))
    undo_text = _("Undo: remove the packages")
    step = Step(
        title,
        node,
        commands.install_command(names),
        driver="nodes",
        undo_text=undo_text,
        undo_command=commands.removal_command(names),
    )
    installed = packages_are_installed([PACKAGES[name] for name in names])
    return step.with_postconditions(installed, after_undo=[postconditions.components_are_removed(names)])


def _configure_step(
    node: str, component: MonitoringComponent, settings: commands.ComponentSettings, *, deletes_metrics: bool
) -> Step:
    title = _("Configure and start {program}").format(program=component.name)
    step = Step(title, node, commands.configure_command(component, settings), driver="nodes")
    step = step.with_postconditions(*postconditions.component_is_running(component.name))
    if deletes_metrics:
        step = replace(step, risk=Risk.CAUTION, undo_text=_("No undo: older metrics are deleted"))
    if component.is_managed_by_app:
        return step
    step = replace(step, undo_command=commands.removal_command([component.name]))
    return step.with_postconditions(after_undo=[postconditions.components_are_removed([component.name])])


def removal_steps(node_state: MonitoringNode, risk: Risk = Risk.DESTRUCTIVE) -> Iterator[Step]:
    if managed := [component.name for component in node_state.components if component.is_managed_by_app]:
        yield _remove_step(node_state.node, managed, risk)


def _remove_step(node: str, names: Collection[str], risk: Risk = Risk.CAUTION) -> Step:
    title = _("Remove {programs}, or restore the original configuration").format(programs=", ".join(names))
    step = Step(
        title=title,
        node=node,
        command=commands.removal_command(names),
        driver="nodes",
        risk=risk,
        undo_text=_("No undo: run the setup again"),
    )
    return step.with_postconditions(postconditions.components_are_removed(names))


def federation_steps(
    state: MonitoringState, alerting_nodes: Collection[str], members: Collection[str]
) -> Iterator[Step]:
    """Yield steps so that the `alerting_nodes` federate exactly `members`, and no other managed server any node."""
    for node_state in state.nodes:
        if node_state.unreachable or node_state.node not in {*alerting_nodes, *managed_nodes(state)}:
            continue
        hosts = {
            other.node: other.host
            for other in state.nodes
            if node_state.node in alerting_nodes and other.node != node_state.node and other.node in members
        }
        current_targets = {
            other.address
            for other in state.targets
            if other.scraped_by == node_state.node and FEDERATION_PATH in other.address
        }
        if current_targets != {commands.prometheus_address(host) + FEDERATION_PATH for host in hosts.values()}:
            title = _("Set the federation targets: {nodes}").format(nodes=", ".join(hosts) or _("no nodes"))
            step = replace_file_step(
                node_state.node, title, commands.TARGETS_FILE, commands.federation_targets_text(hosts)
            )
            yield _verify_targets(step, hosts.values(), node_state)


def _verify_targets(step: Step, hosts: Collection[str], node_state: MonitoringNode) -> Step:
    """Add the postcondition, unless Prometheus is stopped: that must not keep a node from joining or leaving."""
    server = node_state.component(PROMETHEUS_SERVER)
    if server.is_managed_by_app and (node_state.error or not server.running):
        reason = _("Prometheus on {node} is not responding; it loads its targets at startup.")
        return replace(step, unverified_reason=reason.format(node=node_state.node))
    return step.with_postconditions(
        postconditions.targets_are_loaded([commands.prometheus_address(host) for host in hosts])
    )
