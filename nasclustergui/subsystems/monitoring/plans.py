"""Plans that set up Prometheus on all nodes with one central server, sync its scrape targets, and remove it.

No progress is stored for an interrupted plan: the next plan is built from the current state and contains what is
missing.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.units import format_size, parse_size
from nasclustergui.machines.files import (
    replace_file_step,
)
from nasclustergui.machines.packages import packages_are_installed
from nasclustergui.machines.programs.catalog import ALERTMANAGER_LOG_FILTER, METRICS_COLLECTORS
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.service_catalog import PROMETHEUS, ServiceNodes
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.monitoring import commands, postconditions
from nasclustergui.subsystems.monitoring.alerts import standby, webhooks
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_alerting_nodes,
    find_secret_source,
    leftover_silence_ids,
    missing_silences,
    needs_receiver_sync,
    out_of_sync_rules,
    receivers_with_lost_secrets,
    unreachable_central_nodes,
)
from nasclustergui.subsystems.monitoring.alerts.notification_plans import store_receivers_step, webhook_warnings
from nasclustergui.subsystems.monitoring.alerts.receivers import (
    delete_urls_steps,
    sync_receivers_steps,
)
from nasclustergui.subsystems.monitoring.alerts.rule_plans import load_rules_steps
from nasclustergui.subsystems.monitoring.alerts.silence_plans import add_silence_steps, expire_silence_steps
from nasclustergui.subsystems.monitoring.checks import ReceiversLoaded, RulesLoaded, SilencesListed
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.parse import FEDERATION_PATH
from nasclustergui.subsystems.monitoring.read import PACKAGES
from nasclustergui.subsystems.monitoring.scraping.access import (
    allowlist_consequence,
    allowlist_steps,
    current_allowed_sources,
)
from nasclustergui.subsystems.monitoring.scraping.exporter import exporter_steps
from nasclustergui.subsystems.monitoring.scraping.probes import probe_steps

ICON = "activity"
LOCKED_RESOURCES = ("monitoring",)  # The resource path that these plans lock, so that they run one after another
METRIC_BYTES_PER_DAY = 9_000_000  # Per node: 1,000 series, scraped every 15 s, at 1.5 bytes per sample
INFO = Severity.INFO
WARN = Severity.WARN
_HELPERS = {NODE_EXPORTER: METRICS_COLLECTORS, ALERTMANAGER: ALERTMANAGER_LOG_FILTER}


@rebuildable_from_fresh_state
def plan_setup(
    state: MonitoringState,
    central_node: str,
    days: int,
    cluster: str,
    retention_size: int = 0,
    *,
    allowed_sources: tuple[str, ...] | None = None,
    standby_node: str | None = None,
) -> Plan:
    """Plan Prometheus and the node exporter on every reachable node.

    `central_node` becomes the central server and also runs Alertmanager. `days` is the retention time, and
    `retention_size` is in bytes per node (0 for no limit). `standby_node` evaluates the rules and runs Alertmanager
    too; "" is for none, and None keeps the current one. Raises AlreadyInEffect, or InvalidInput with the field.
    `allowed_sources` may connect besides the nodes; None keeps the current ones.
    """
    if days < 1:
        raise InvalidInput(_("The retention must be at least one day."), field="days")
    _require_usable_central_node(state, central_node)
    alerting_nodes = standby.choose_alerting_nodes(state, central_node, standby_node)
    _require_managed_pair(state, alerting_nodes)
    sources = current_allowed_sources(state) if allowed_sources is None else allowed_sources
    usable = [
        node_state
        for node_state in state.nodes
        if not node_state.unreachable and not _is_unmanaged(node_state.component(PROMETHEUS_SERVER))
    ]
    members = {node_state.node for node_state in usable} | _managed_nodes(state)
    steps = [
        step
        for node_state in usable
        for step in _setup_steps(
            state,
            node_state,
            alerting_nodes,
            days=days,
            retention_size=retention_size,
            allows_other_hosts=bool(sources),
        )
    ]
    steps += allowlist_steps(state, members, sources)
    for node_state in usable:
        if node_state.node in alerting_nodes:
            steps += _catch_up_steps(state, node_state, steps, is_central=node_state.node == central_node)
    if any(_can_move_urls(state, node_state) for node_state in usable if node_state.node == central_node):
        steps.append(store_receivers_step(state, state.receivers, cluster))
    # Only now, because the steps above may copy secrets from these nodes.
    steps += [step for node_state in usable for step in _demotion_steps(node_state, alerting_nodes)]
    steps += _federation_steps(state, alerting_nodes, members)
    steps = standby.with_peer_postcondition(state, alerting_nodes, steps)
    if not steps:
        raise AlreadyInEffect(_("Prometheus is already set up on all reachable nodes."))
    return Plan(
        title=_("Set up Prometheus"),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(
            *_setup_consequences(
                state, alerting_nodes, days=days, retention_size=retention_size, node_count=len(members)
            ),
            allowlist_consequence(sources),
        ),
        undo_text=_("Remove Prometheus."),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=3.0 * len(steps),
        cancel_effect_text=_("If you cancel, completed nodes stay set up. Run the setup again for the others."),
        icon=ICON,
    )


def suggested_standby_node(state: MonitoringState) -> str:
    """Return the current standby of the default central node, or else a node that can become it, or ""."""
    for candidate in (None, *(node_state.node for node_state in state.nodes)):
        with suppress(InvalidInput):
            alerting_nodes = standby.choose_alerting_nodes(state, default_central_node(state), candidate)
            _require_managed_pair(state, alerting_nodes)
            if len(alerting_nodes) > 1:
                return alerting_nodes[1]
    return ""


def state_after_setup(state: MonitoringState, alerting_nodes: Sequence[str]) -> MonitoringState:
    """Predict which components are managed and running after `plan_setup`, for the steps that follow it."""
    pair = tuple(alerting_nodes) if len(alerting_nodes) > 1 else ()

    def predict_component(component: MonitoringComponent, node: str) -> MonitoringComponent:
        if _is_unmanaged(component):
            return component
        is_paired = component.name == PROMETHEUS_SERVER and node in pair
        return component._replace(running=True, is_managed_by_app=True, central_and_standby=pair if is_paired else ())

    def predict(node_state: MonitoringNode) -> MonitoringNode:
        if node_state.unreachable or _is_unmanaged(node_state.component(PROMETHEUS_SERVER)):
            return node_state
        names = (name for name in PACKAGES if name != ALERTMANAGER or node_state.node in alerting_nodes)
        components = tuple(predict_component(node_state.component(name), node_state.node) for name in names)
        secret_files = node_state.webhook_files if node_state.component(ALERTMANAGER).is_managed_by_app else ()
        return replace(node_state, components=components, rule_digests=None, webhook_files=secret_files)

    return replace(state, nodes=tuple(map(predict, state.nodes)))


def parse_retention_size(text: str) -> int:
    """Parse a retention size such as "20G"; an empty text means no limit. Raises InvalidInput."""
    try:
        return parse_size(text.strip() or "0")
    except ValueError as error:
        raise InvalidInput(_("Enter a size such as 20G."), field="retention_size") from error


@rebuildable_from_fresh_state
def plan_sync_targets(state: MonitoringState, cluster: str) -> Plan:
    """Plan that the central server scrapes exactly the nodes with a managed Prometheus. Raises AlreadyInEffect."""
    if not (steps := tuple(_federation_steps(state, _alerting_node_names(state), _managed_nodes(state)))):
        raise AlreadyInEffect(_("The scrape targets are already up to date."))
    title = _("Sync the scrape targets with the cluster's nodes")
    return Plan(title, cluster, steps, locked_resources=LOCKED_RESOURCES, estimated_seconds=1.0, icon=ICON)


@rebuildable_from_fresh_state
def plan_remove_prometheus(state: MonitoringState, cluster: str) -> Plan:
    """Plan the removal of everything that `plan_setup` installed. Raises AlreadyInEffect."""
    steps = tuple(
        step for node_state in state.nodes if not node_state.unreachable for step in _removal_steps(node_state)
    )
    if not steps:
        raise AlreadyInEffect(_("No reachable node has a Prometheus that the application manages."))
    text = _("Packages that were already installed are kept, with their original configuration.")
    consequences = [Consequence(WARN, _("The metrics stored by Prometheus are deleted"), text)]
    if unreachable := [
        node_state.node
        for node_state in state.nodes
        if node_state.unreachable and node_state.node in _managed_nodes(state)
    ]:
        text = _("Remove Prometheus from these nodes once they are reachable again.")
        consequences.append(
            Consequence(WARN, _("Prometheus remains on {nodes}").format(nodes=", ".join(unreachable)), text)
        )
    if webhooks.secret_references(state.receivers.entries) or state.receivers.smtp_user:
        text = _("Enter the password and the URLs again after the next setup.")
        consequences.append(Consequence(WARN, _("The SMTP password and the secret webhook URLs are deleted"), text))
    title = _("Remove Prometheus")
    seconds = 3.0 * len(steps)
    return Plan(
        title,
        cluster,
        steps,
        tuple(consequences),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=seconds,
        icon=ICON,
    )


def member_steps(
    state: MonitoringState, node_state: MonitoringNode, alerting_nodes: Sequence[str] = ()
) -> Iterator[Step]:
    """Yield what the node lacks of the current setup, or of one with these `alerting_nodes`."""
    if not node_state.unreachable and not _is_unmanaged(node_state.component(PROMETHEUS_SERVER)):
        yield from _setup_steps(
            state,
            node_state,
            alerting_nodes or _alerting_node_names(state),
            days=state.retention_days_or_default,
            retention_size=state.retention_size,
            allows_other_hosts=bool(current_allowed_sources(state)),
        )


def member_list_steps(state: MonitoringState, joining: Collection[str] = ()) -> Iterator[Step]:
    """Yield the steps that put the current nodes into the IP filters and the federation targets."""
    members = _managed_nodes(state).union(joining)
    yield from allowlist_steps(state, members, current_allowed_sources(state))
    unread = (node_state for node_state in state.nodes if node_state.error and not node_state.components)
    if joining or not any(unread):  # A node that is down must stay a target.
        yield from _federation_steps(state, _alerting_node_names(state), members)


def lifecycle_steps(state: MonitoringState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Return the steps for a node that joins or leaves the cluster; none unless the application manages Prometheus."""
    state = replace(state, pending_probes=None)  # They depend on the result, and are among the closing steps.
    alerting_nodes = _alerting_node_names(state)
    node_state = next((other for other in state.nodes if other.node == node), None)
    if node_state is None:
        return LifecycleSteps()
    if event == LifecycleEvent.LEAVE and (alerting_nodes or unreachable_central_nodes(state) == [node]):
        return _leave_steps(state, node_state, alerting_nodes or [node])
    is_usable = not node_state.unreachable and not _is_unmanaged(node_state.component(PROMETHEUS_SERVER))
    if event == LifecycleEvent.JOIN and alerting_nodes and is_usable:
        return LifecycleSteps(
            (
                *member_steps(state, node_state),
                *_demotion_steps(node_state, alerting_nodes),
                *member_list_steps(state, joining=[node]),
            ),
            joined_services=(ServiceNodes(PROMETHEUS, (node, *sorted(_managed_nodes(state)))),),
        )
    return LifecycleSteps()


def _leave_steps(state: MonitoringState, leaving: MonitoringNode, alerting_nodes: Sequence[str]) -> LifecycleSteps:
    """If the node sends the alerts, its standby or else the first other node takes over."""
    node = leaving.node
    steps = [] if leaving.unreachable else list(_removal_steps(leaving, Risk.CAUTION))
    steps += allowlist_steps(state, _managed_nodes(state), current_allowed_sources(state), leaving_node=node)
    members = _managed_nodes(state) - {node}
    if node not in alerting_nodes:
        return LifecycleSteps((*_federation_steps(state, alerting_nodes, members), *steps))
    has_standby = len(alerting_nodes) > 1
    is_central = _("{node} runs the central Prometheus server").format(node=node)
    for successor in find_alerting_nodes(state) if has_standby else state.nodes:
        if successor.node in members and not (
            successor.unreachable or _is_unmanaged(successor.component(ALERTMANAGER))
        ):
            alone = (successor.node,)
            takeover = list(member_steps(state, successor, alone))
            takeover += [step for step in _federation_steps(state, alone, members) if step.node != node]
            text = _("{node} takes over the rules and receivers. Each node keeps only its own earlier metrics.")
            warning = Consequence(WARN, is_central, text.format(node=successor.node))
            if has_standby:
                warning = replace(standby.standby_consequence(alone), severity=WARN)
            return LifecycleSteps((*takeover, *steps), (warning,))
    text = _("Afterwards, set up Prometheus again with another central node.")
    return LifecycleSteps(tuple(steps), (Consequence(WARN, is_central, text),))


def _require_usable_central_node(state: MonitoringState, central_node: str) -> None:
    central = next((node_state for node_state in state.nodes if node_state.node == central_node), None)
    if not central_node:
        raise InvalidInput(
            _("No node is reachable, so none can run the central Prometheus server."), field="central_node"
        )
    if central is None or central.unreachable:
        text = _("{node} is unreachable, so it cannot run the central Prometheus server.").format(node=central_node)
        raise InvalidInput(text, hint=central.error if central else "", field="central_node")
    if _is_unmanaged(central.component(PROMETHEUS_SERVER)):
        text = _("Prometheus on {node} is not managed by the application.").format(node=central_node)
        raise InvalidInput(
            text, hint=_("The existing Prometheus is left unchanged. Select another node."), field="central_node"
        )


def _require_managed_pair(state: MonitoringState, alerting_nodes: Sequence[str]) -> None:
    for node_state in state.nodes:
        servers = (node_state.component(PROMETHEUS_SERVER), node_state.component(ALERTMANAGER))
        if len(alerting_nodes) > 1 and node_state.node in alerting_nodes and any(map(_is_unmanaged, servers)):
            text = _("A standby node requires that the application manages Prometheus and Alertmanager on {node}.")
            raise InvalidInput(text.format(node=node_state.node), field="standby_node")


def _is_unmanaged(component: MonitoringComponent) -> bool:
    """Return whether someone else configured the component.

    A Prometheus with Debian's default configuration does not count: it is taken over, together with its data.
    """
    is_debian_default = component.name == PROMETHEUS_SERVER and component.version
    return not component.is_managed_by_app and (
        component.config_modified or (component.running and not is_debian_default)
    )


def _managed_nodes(state: MonitoringState) -> set[str]:
    return {node_state.node for node_state in state.nodes if node_state.component(PROMETHEUS_SERVER).is_managed_by_app}


def _alerting_node_names(state: MonitoringState) -> list[str]:
    return [node_state.node for node_state in find_alerting_nodes(state)]


def default_central_node(state: MonitoringState) -> str:
    """Return the default central node. Raises InvalidInput if the default could silently replace the current one."""
    if unreachable := unreachable_central_nodes(state):
        text = _("None of the reachable nodes runs the central Prometheus server. Unreachable: {nodes}.")
        hint = _("Try again when the central node is back online, or specify a new one.")
        raise InvalidInput(text.format(nodes=", ".join(unreachable)), hint=hint, field="central_node")
    return (
        next(iter(_alerting_node_names(state)), "")
        or state.central_node
        or next((node_state.node for node_state in state.nodes if not node_state.unreachable), "")
    )


def _setup_steps(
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
        config = render_alertmanager_config(state.receivers._replace(webhooks=public_hooks, named=()))
        settings[ALERTMANAGER] = commands.alertmanager_settings(config, peer_host=peer.host if peer else "")
    settings[NODE_EXPORTER] = commands.exporter_settings()
    components = [component for name in settings if not _is_unmanaged(component := node_state.component(name))]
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
                and _reduces_retention(state, days, retention_size)
            )
            yield from _helper_steps(node_state, component)
            yield _configure_step(node, component, settings[component.name], deletes_metrics=deletes_metrics)
        if (
            is_alerting
            and outdated
            and component.name == PROMETHEUS_SERVER
            and not (state.store_error and component.is_managed_by_app)
        ):
            yield from load_rules_steps(node, state.rules)
        if is_alerting and outdated and component.name == ALERTMANAGER and not state.store_error:
            yield from _fill_alertmanager_steps(state, node_state, is_central=node == alerting_nodes[0])
    yield from exporter_steps(node_state)
    if not _is_unmanaged(node_state.component(NODE_EXPORTER)):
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


def _fill_alertmanager_steps(state: MonitoringState, node_state: MonitoringNode, *, is_central: bool) -> Iterator[Step]:
    """Give a newly configured Alertmanager its receivers and silences. A standby gets the silences from its peer."""
    was_managed = node_state.component(ALERTMANAGER).is_managed_by_app
    has_secrets = webhooks.unstored_secret_refs(state.receivers) or find_secret_source(state, node_state)
    if was_managed or has_secrets or state.receivers.named:
        yield from sync_receivers_steps(state, node_state, state.receivers)
    for silence in state.silences:
        if is_central and silence.ends_at > plan_time() and not silence.only_in_alertmanager:
            yield from add_silence_steps(silence, [node_state], silence if was_managed else None)


def _demotion_steps(node_state: MonitoringNode, alerting_nodes: Collection[str]) -> Iterator[Step]:
    """Remove the rules and Alertmanager from a former central or standby node."""
    if node_state.node not in alerting_nodes and node_state.component(ALERTMANAGER).is_managed_by_app:
        yield from load_rules_steps(node_state.node, ())
        yield _remove_step(node_state.node, [ALERTMANAGER])


def _catch_up_steps(
    state: MonitoringState, node_state: MonitoringNode, earlier: Sequence[Step], *, is_central: bool
) -> list[Step]:
    """Resend the rules, silences and receivers that the central or standby node lacks.

    Anything that the `earlier` steps already cover is skipped.
    """
    verifiers = {item.verifier for step in earlier if step.node == node_state.node for item in step.postconditions}
    steps: list[Step] = []
    if RulesLoaded.postcondition_name not in verifiers and out_of_sync_rules(state, node_state):
        steps += load_rules_steps(node_state.node, state.rules)
    if is_central or node_state.is_peer_missing:
        if SilencesListed.postcondition_name not in verifiers:
            for silence in missing_silences(state, node_state, plan_time()):
                steps += add_silence_steps(silence, [node_state])
        for silence_id in leftover_silence_ids(state, node_state):
            steps += expire_silence_steps([node_state], silence_id)
    is_outdated = needs_receiver_sync(state, node_state)
    if ReceiversLoaded.postcondition_name not in verifiers and (is_outdated or _can_move_urls(state, node_state)):
        steps += sync_receivers_steps(state, node_state, state.receivers)
    if is_outdated and state.uses_shared_store:
        unused = set(node_state.webhook_files or ()) - webhooks.secret_file_names(state.receivers)
        steps += delete_urls_steps(node_state.node, unused)
    return steps


def _can_move_urls(state: MonitoringState, node_state: MonitoringNode) -> bool:
    """Return whether the store holds webhook URLs in plain text that the node can take over."""
    is_possible = not state.store_error and not _is_unmanaged(node_state.component(ALERTMANAGER))
    return is_possible and bool(webhooks.unstored_secret_refs(state.receivers))


def _reduces_retention(state: MonitoringState, days: int, retention_size: int) -> bool:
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


def _removal_steps(node_state: MonitoringNode, risk: Risk = Risk.DESTRUCTIVE) -> Iterator[Step]:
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


def _federation_steps(
    state: MonitoringState, alerting_nodes: Collection[str], members: Collection[str]
) -> Iterator[Step]:
    """Yield steps so that the `alerting_nodes` federate exactly `members`, and no other managed server any node."""
    for node_state in state.nodes:
        if node_state.unreachable or node_state.node not in {*alerting_nodes, *_managed_nodes(state)}:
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


def _setup_consequences(
    state: MonitoringState, alerting_nodes: Sequence[str], days: int, retention_size: int, node_count: int
) -> Iterator[Consequence]:
    central_node = alerting_nodes[0]
    if unreachable := unreachable_central_nodes(state):
        title = _("{node} becomes the central node; the previous one is unreachable ({nodes})")
        text = _(
            "Set up Prometheus again as soon as the previous central node is back online. "
            "Until then both nodes collect metrics and send alerts, some of them false."
        )
        yield Consequence(WARN, title.format(node=central_node, nodes=", ".join(unreachable)), text)
    if _reduces_retention(state, days, retention_size):
        yield Consequence(WARN, _("Metrics beyond the new retention are deleted"))
    for node_state in state.nodes:
        if (
            node_state.node in alerting_nodes
            and not node_state.unreachable
            and not _is_unmanaged(node_state.component(ALERTMANAGER))
        ):
            yield from webhook_warnings(node_state.node, receivers_with_lost_secrets(state, node_state))
    if skipped := [other.node for other in state.nodes if other.unreachable]:
        text = _("Run the setup again once they are reachable; it adds only what is missing.")
        yield Consequence(WARN, _("Skipped: {nodes}").format(nodes=", ".join(skipped)), text)
    unmanaged = [
        f"{other.node} ({component.name})"
        for other in state.nodes
        for component in other.components
        if _is_unmanaged(component)
    ]
    if unmanaged:
        text = _(
            "An unmanaged Prometheus is not federated; charts query it directly. Stopped components provide no metrics."
        )
        yield Consequence(
            INFO, _("Unmanaged components are left unchanged: {programs}").format(programs=", ".join(unmanaged)), text
        )
    # The brick metrics come from a script that is installed together with a managed node exporter.
    if without_brick_check := [other.node for other in state.nodes if _is_unmanaged(other.component(NODE_EXPORTER))]:
        title = _("Email and webhook alerts do not cover the bricks on {nodes}").format(
            nodes=", ".join(without_brick_check)
        )
        yield Consequence(WARN, title, _("The node exporter there is not managed by the application."))
    if state.receivers.smtp_user and not any(
        other.component(ALERTMANAGER).is_managed_by_app or find_secret_source(state, other)
        for other in state.nodes
        if other.node == central_node
    ):
        text = _("Enter the receivers again.")
        yield Consequence(WARN, _("{node} does not have the SMTP password").format(node=central_node), text)
    if node_count > 1:
        yield standby.standby_consequence(alerting_nodes)
    text = _("About {size} on {node}, which stores the metrics of all nodes.").format(
        node=central_node, size=format_size(METRIC_BYTES_PER_DAY * days * node_count)
    )
    yield Consequence(
        INFO, _("Metrics take about {size} per node").format(size=format_size(METRIC_BYTES_PER_DAY * days)), text
    )
