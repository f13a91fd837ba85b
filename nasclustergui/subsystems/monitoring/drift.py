"""Configuration drift of the managed Prometheus setup: differing rules, silences or receivers. See also `desired.py`.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Result
from nasclustergui.core.drift import Drift, DriftPlanner
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring import parse
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import digests_of_rules, rule_digests_in_file
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    central_and_standby,
    find_alerting_nodes,
    find_central_node,
    leftover_silence_ids,
    missing_silences,
    needs_receiver_sync,
)
from nasclustergui.subsystems.monitoring.alerts.rule_plans import load_rules_steps
from nasclustergui.subsystems.monitoring.grafana.drift import grafana_drift
from nasclustergui.subsystems.monitoring.grafana.read import read_grafana
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PORTS,
    PROMETHEUS_SERVER,
    RULES_FILE,
    MonitoringNode,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.plans import ICON, LOCKED_RESOURCES, plan_setup
from nasclustergui.subsystems.monitoring.scraping.access import allowlist_drift

_READ_RULES_FILE = shell('stat -c %Y "$1" && cat "$1"', RULES_FILE)


def drifts(state: MonitoringState, _manager: object, cluster: Cluster, job: Job) -> Iterator[Drift]:
    """Yield the drift of the managed setup, if there is one.

    Raises NasError at the end if anything was not compared.
    """
    central = find_central_node(state)
    if central is not None and not central.error:
        yield from _webhooks_drift(state, central)
    for node_state in find_alerting_nodes(state):
        if node_state.error:
            continue
        yield from read_rules_drift(state, node_state, cluster, job)
        yield from silences_drift(state, node_state)
        yield from _receivers_drift(state, node_state)
    yield from allowlist_drift(state)
    if state.has_prometheus:
        yield from grafana_drift(read_grafana(cluster, state, job), cluster.profile)
    is_set_up = any(component.is_managed_by_app for node_state in state.nodes for component in node_state.components)
    if is_set_up or all(node_state.unreachable for node_state in state.nodes):
        reasons = [node_state.error for node_state in state.nodes if node_state.error]
        if reasons or state.store_error:
            raise NasError(join_sentences(*reasons, state.store_error))


def _webhooks_drift(state: MonitoringState, central: MonitoringNode) -> Iterator[Drift]:
    if (
        webhooks.unstored_secret_refs(state.receivers)
        and central.component(ALERTMANAGER).is_managed_by_app
        and not state.store_error
    ):
        yield Drift(
            f"monitoring/webhooks/{central.node}",
            _("Webhook URLs"),
            central.node,
            desired_value=_("only on this node"),
            file_value=_("stored in plain text"),
            explanation=_(
                "An earlier release stored them where others can read them. "
                "A webhook URL often contains a secret token."
            ),
            enforce_plan_factory=setup_planner(state, central),
        )


def setup_planner(state: MonitoringState, central: MonitoringNode) -> DriftPlanner:
    central_node = next(iter(central_and_standby(state)), central.node)
    return partial(
        plan_setup, state, central_node, state.retention_days_or_default, retention_size=state.retention_size
    )


def read_rules_drift(state: MonitoringState, node_state: MonitoringNode, cluster: Cluster, job: Job) -> Iterator[Drift]:
    if state.store_error or node_state.error or not node_state.component(PROMETHEUS_SERVER).running:
        return
    node = cluster.nodes[node_state.node]
    response = NodeHttpClient(node, PORTS[PROMETHEUS_SERVER]).request("/api/v1/status/runtimeinfo", job)
    loaded_at, _succeeded = parse.parse_response(node_state.node, response, parse.parse_last_reload)
    yield from rules_drift(state, node_state.node, node.run(_READ_RULES_FILE, job), loaded_at)


def rules_drift(state: MonitoringState, node: str, file: Result, loaded_at: float) -> Iterator[Drift]:
    """Compare the node's rules file with the configured rules.

    `file` holds the file's modification time and text; `loaded_at` is when Prometheus last loaded it.
    """
    modified_at, _end, text = file.stdout.partition("\n")
    desired = digests_of_rules(state.rules)
    actual = rule_digests_in_file(text)
    in_file = _describe_differences(
        missing=[name for name in desired if name not in actual],
        changed=[name for name in desired if actual.get(name, desired[name]) != desired[name]],
        extra=[name for name in actual if name not in desired],
    )
    is_reload_pending = modified_at.isdigit() and loaded_at < int(modified_at)
    if in_file or is_reload_pending:
        reason = _("Prometheus evaluates different alert rules from those on the Alerts page.")
        yield Drift(
            key=f"monitoring/rules/{node}",
            setting=_("Alert rules"),
            node=node,
            desired_value=_("as configured"),
            file_value=in_file,
            running_value=_("an older version of the file") if is_reload_pending else "",
            explanation=reason,
            enforce_plan_factory=partial(plan_sync_rules, state, node),
        )


def silences_drift(state: MonitoringState, node_state: MonitoringNode) -> Iterator[Drift]:
    """Compare the configured silences with those in the node's Alertmanager."""
    missing = [silence.reason for silence in missing_silences(state, node_state, wall_time())]
    if running := _describe_differences(missing=missing, extra=leftover_silence_ids(state, node_state)):
        yield Drift(
            f"monitoring/silences/{node_state.node}",
            _("Silences"),
            node_state.node,
            desired_value=_("as configured"),
            running_value=running,
            explanation=_("The silences in Alertmanager differ from those on the Alerts page."),
            enforce_plan_factory=setup_planner(state, node_state),
        )


def _receivers_drift(state: MonitoringState, node_state: MonitoringNode) -> Iterator[Drift]:
    if needs_receiver_sync(state, node_state):
        yield Drift(
            f"monitoring/receivers/{node_state.node}",
            _("Receivers"),
            node_state.node,
            desired_value=_("as configured"),
            running_value=_("an older version of the file"),
            explanation=_("Alertmanager on {node} has outdated receivers").format(node=node_state.node),
            enforce_plan_factory=setup_planner(state, node_state),
        )


def _describe_differences(*, missing: Sequence[str], extra: Sequence[str], changed: Sequence[str] = ()) -> str:
    parts = {_("missing: {names}"): missing, _("different: {names}"): changed, _("extra: {names}"): extra}
    return "; ".join(text.format(names=summarize_names(names)) for text, names in parts.items() if names)


@rebuildable_from_fresh_state
def plan_sync_rules(state: MonitoringState, node: str, cluster: str) -> Plan:
    """Plan writing the configured rules to the node's Prometheus."""
    if not any(
        node_state.node == node and node_state.component(PROMETHEUS_SERVER).is_managed_by_app
        for node_state in state.nodes
    ):
        raise InvalidInput(_("Prometheus on {node} is not managed by the application.").format(node=node), field="node")
    title = _("Sync alert rules to Prometheus")
    undo = _("The previous file is restored.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=load_rules_steps(node, state.rules, cluster),
        undo_text=undo,
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=2.0,
        icon=ICON,
        rollback_on_failure=True,
    )
