"""Plans that set up Prometheus on all nodes with one central server, sync its scrape targets, and remove it.

No progress is stored for an interrupted plan: the next plan is built from the current state and contains what is
missing.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size, parse_size
from nasclustergui.machines.service_catalog import PROMETHEUS, ServiceNodes
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.monitoring.alerts import standby, webhooks
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_alerting_nodes,
    find_secret_source,
    receivers_with_lost_secrets,
    unreachable_central_nodes,
)
from nasclustergui.subsystems.monitoring.alerts.notification_plans import store_receivers_step, webhook_warnings
from nasclustergui.subsystems.monitoring.firewall import listening_services
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.read import PACKAGES
from nasclustergui.subsystems.monitoring.scraping.access import (
    allowlist_consequence,
    allowlist_steps,
    current_allowed_sources,
)
from nasclustergui.subsystems.monitoring.setup_steps import (
    can_move_urls,
    catch_up_steps,
    demotion_steps,
    federation_steps,
    is_unmanaged,
    managed_nodes,
    reduces_retention,
    removal_steps,
    setup_steps,
)

ICON = "activity"
LOCKED_RESOURCES = ("monitoring",)  # The resource path that these plans lock, so that they run one after another
METRIC_BYTES_PER_DAY = 9_000_000  # Per node: 1,000 series, scraped every 15 s, at 1.5 bytes per sample
INFO = Severity.INFO
WARN = Severity.WARN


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
        if not node_state.unreachable and not is_unmanaged(node_state.component(PROMETHEUS_SERVER))
    ]
    members = {node_state.node for node_state in usable} | managed_nodes(state)
    steps = [
        step
        for node_state in usable
        for step in setup_steps(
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
            steps += catch_up_steps(state, node_state, steps, is_central=node_state.node == central_node)
    if any(can_move_urls(state, node_state) for node_state in usable if node_state.node == central_node):
        steps.append(store_receivers_step(state, state.receivers, cluster))
    # Only now, because the steps above may copy secrets from these nodes.
    steps += [step for node_state in usable for step in demotion_steps(state, node_state, alerting_nodes)]
    steps += federation_steps(state, alerting_nodes, members)
    steps = standby.with_peer_postcondition(state, alerting_nodes, steps)
    if not steps:
        is_blocked = any(node_state.closed_ports for node_state in state.nodes)
        hint = _("“Update cluster…” opens the ports to the nodes that need them.") if is_blocked else ""
        raise AlreadyInEffect(_("Prometheus is already set up on all reachable nodes."), hint=hint)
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
        listening_services=listening_services(state, alerting_nodes, members, sources),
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
        if is_unmanaged(component):
            return component
        is_paired = component.name == PROMETHEUS_SERVER and node in pair
        return component._replace(running=True, is_managed_by_app=True, central_and_standby=pair if is_paired else ())

    def predict(node_state: MonitoringNode) -> MonitoringNode:
        if node_state.unreachable or is_unmanaged(node_state.component(PROMETHEUS_SERVER)):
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
    if not (steps := tuple(federation_steps(state, _alerting_node_names(state), managed_nodes(state)))):
        raise AlreadyInEffect(_("The scrape targets are already up to date."))
    title = _("Sync the scrape targets with the cluster's nodes")
    return Plan(title, cluster, steps, locked_resources=LOCKED_RESOURCES, estimated_seconds=1.0, icon=ICON)


@rebuildable_from_fresh_state
def plan_remove_prometheus(state: MonitoringState, cluster: str) -> Plan:
    """Plan the removal of everything that `plan_setup` installed. Raises AlreadyInEffect."""
    steps = tuple(
        step for node_state in state.nodes if not node_state.unreachable for step in removal_steps(node_state)
    )
    if not steps:
        raise AlreadyInEffect(_("No reachable node has a Prometheus that the application manages."))
    text = _("Packages that were already installed are kept, with their original configuration.")
    consequences = [Consequence(WARN, _("The metrics stored by Prometheus are deleted"), text)]
    if unreachable := [
        node_state.node
        for node_state in state.nodes
        if node_state.unreachable and node_state.node in managed_nodes(state)
    ]:
        text = _("Remove Prometheus from these nodes once they are reachable again.")
        consequences.append(
            Consequence(WARN, _("Prometheus remains on {nodes}").format(nodes=", ".join(unreachable)), text)
        )
    if webhooks.secret_references(state.receivers.destinations) or state.receivers.smtp_user:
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
    if not node_state.unreachable and not is_unmanaged(node_state.component(PROMETHEUS_SERVER)):
        yield from setup_steps(
            state,
            node_state,
            alerting_nodes or _alerting_node_names(state),
            days=state.retention_days_or_default,
            retention_size=state.retention_size,
            allows_other_hosts=bool(current_allowed_sources(state)),
        )


def member_list_steps(state: MonitoringState, joining: Collection[str] = ()) -> Iterator[Step]:
    """Yield the steps that put the current nodes into the IP filters and the federation targets."""
    members = managed_nodes(state).union(joining)
    yield from allowlist_steps(state, members, current_allowed_sources(state))
    unread = (node_state for node_state in state.nodes if node_state.error and not node_state.components)
    if joining or not any(unread):  # A node that is down must stay a target.
        yield from federation_steps(state, _alerting_node_names(state), members)


def lifecycle_steps(state: MonitoringState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Return the steps for a node that joins or leaves the cluster; none unless the application manages Prometheus."""
    state = replace(state, pending_probes=None)  # They depend on the result, and are among the closing steps.
    alerting_nodes = _alerting_node_names(state)
    node_state = next((other for other in state.nodes if other.node == node), None)
    if node_state is None:
        return LifecycleSteps()
    if event == LifecycleEvent.LEAVE and (alerting_nodes or unreachable_central_nodes(state) == [node]):
        # A Prometheus that stayed behind would report all other nodes as unreachable.
        reasons = (node_state.error,) if node_state.unreachable else ()
        return _leave_steps(state, node_state, alerting_nodes or [node])._replace(unread_reasons=reasons)
    is_usable = not node_state.unreachable and not is_unmanaged(node_state.component(PROMETHEUS_SERVER))
    if event == LifecycleEvent.JOIN and alerting_nodes and is_usable:
        return LifecycleSteps(
            (
                *member_steps(state, node_state),
                *demotion_steps(state, node_state, alerting_nodes),
                *member_list_steps(state, joining=[node]),
            ),
            joined_services=(ServiceNodes(PROMETHEUS, (node, *sorted(managed_nodes(state)))),),
        )
    return LifecycleSteps()


def _leave_steps(state: MonitoringState, leaving: MonitoringNode, alerting_nodes: Sequence[str]) -> LifecycleSteps:
    """If the node sends the alerts, its standby or else the first other node takes over. A pair stays a pair."""
    node = leaving.node
    steps = [] if leaving.unreachable else list(removal_steps(leaving, Risk.CAUTION))
    steps += allowlist_steps(state, managed_nodes(state), current_allowed_sources(state), leaving_node=node)
    members = managed_nodes(state) - {node}
    if node not in alerting_nodes:
        return LifecycleSteps((*federation_steps(state, alerting_nodes, members), *steps))
    has_standby = len(alerting_nodes) > 1
    is_central = _("{node} runs the central Prometheus server").format(node=node)
    candidates = [
        other
        for other in state.nodes
        if other.node in members and not (other.unreachable or is_unmanaged(other.component(ALERTMANAGER)))
    ]
    candidates.sort(key=lambda other: other.node not in alerting_nodes)
    if not candidates or (has_standby and candidates[0].node not in alerting_nodes):
        text = _("Afterwards, set up Prometheus again with another central node.")
        return LifecycleSteps(tuple(steps), (Consequence(WARN, is_central, text),))
    successors = candidates[: len(alerting_nodes)]
    names = tuple(successor.node for successor in successors)
    takeover = [step for successor in successors for step in member_steps(state, successor, names)]
    takeover += [step for step in federation_steps(state, names, members) if step.node != node]
    text = _("{node} takes over the rules and receivers. Each node keeps only its own earlier metrics.")
    consequence = Consequence(WARN, is_central, text.format(node=names[0]))
    if has_standby:
        consequence = replace(standby.standby_consequence(names), severity=INFO if len(names) > 1 else WARN)
    return LifecycleSteps(
        (*standby.with_peer_postcondition(state, names, takeover), *steps),
        (consequence,),
        listening_services=listening_services(state, names, members, current_allowed_sources(state)),
    )


def _require_usable_central_node(state: MonitoringState, central_node: str) -> None:
    central = next((node_state for node_state in state.nodes if node_state.node == central_node), None)
    if not central_node:
        raise InvalidInput(
            _("No node is reachable, so none can run the central Prometheus server."), field="central_node"
        )
    if central is None or central.unreachable:
        text = _("{node} is unreachable, so it cannot run the central Prometheus server.").format(node=central_node)
        raise InvalidInput(text, hint=central.error if central else "", field="central_node")
    if is_unmanaged(central.component(PROMETHEUS_SERVER)):
        text = _("Prometheus on {node} is not managed by the application.").format(node=central_node)
        raise InvalidInput(
            text, hint=_("The existing Prometheus is left unchanged. Select another node."), field="central_node"
        )


def _require_managed_pair(state: MonitoringState, alerting_nodes: Sequence[str]) -> None:
    for node_state in state.nodes:
        servers = (node_state.component(PROMETHEUS_SERVER), node_state.component(ALERTMANAGER))
        if len(alerting_nodes) > 1 and node_state.node in alerting_nodes and any(map(is_unmanaged, servers)):
            text = _("A standby node requires that the application manages Prometheus and Alertmanager on {node}.")
            raise InvalidInput(text.format(node=node_state.node), field="standby_node")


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
    if reduces_retention(state, days, retention_size):
        yield Consequence(WARN, _("Metrics beyond the new retention are deleted"))
    for node_state in state.nodes:
        if (
            node_state.node in alerting_nodes
            and not node_state.unreachable
            and not is_unmanaged(node_state.component(ALERTMANAGER))
        ):
            yield from webhook_warnings(node_state.node, receivers_with_lost_secrets(state, node_state))
    if skipped := [other.node for other in state.nodes if other.unreachable]:
        text = _("Run the setup again once they are reachable; it adds only what is missing.")
        yield Consequence(WARN, _("Skipped: {nodes}").format(nodes=", ".join(skipped)), text)
    unmanaged = [
        f"{other.node} ({component.name})"
        for other in state.nodes
        for component in other.components
        if is_unmanaged(component)
    ]
    if unmanaged:
        text = _(
            "An unmanaged Prometheus is not federated; charts query it directly. Stopped components provide no metrics."
        )
        yield Consequence(
            INFO, _("Unmanaged components are left unchanged: {programs}").format(programs=", ".join(unmanaged)), text
        )
    # The brick metrics come from a script that is installed together with a managed node exporter.
    if without_brick_check := [other.node for other in state.nodes if is_unmanaged(other.component(NODE_EXPORTER))]:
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
