"""Derive problems from the monitoring state, and events from the changes between two readings.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.events import Action, Event, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.machines.programs.catalog import METRICS_COLLECTORS
from nasclustergui.subsystems.monitoring.alerts import delivery, readiness, status_text
from nasclustergui.subsystems.monitoring.alerts.readiness import TEST_ACTION
from nasclustergui.subsystems.monitoring.alerts.standby import standby_consequence
from nasclustergui.subsystems.monitoring.firewall import closed_port_problems
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    MonitoringNode,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.scraping.probes import nodes_lacking_probes
from nasclustergui.subsystems.monitoring.scraping.smartd import has_outdated_smartd

# A plan stores a rule or silence shortly before the central node receives it. That is not worth an event.
_TRANSIENT_PROBLEM_KEYS = ("monitoring/unloaded-rules", "monitoring/lost-silences", "monitoring/outdated-receivers")
_NO_STANDBY_KEY = "monitoring/no-standby"
# The note about the standby also ends when the central node fails, which resolves nothing.
_KEYS_WITHOUT_EVENTS = (*_TRANSIENT_PROBLEM_KEYS, _NO_STANDBY_KEY)


def problems(state: MonitoringState, unreachable: Collection[str]) -> Iterator[Problem]:
    """Yield problems for alerts, delivery faults and failing scrape targets.

    Targets of unmanaged servers are ignored.
    """
    yield from status_text.alert_problems(state, unreachable)
    outdated = [node_state.node for node_state in state.nodes if _lacks_collectors(node_state)]
    if outdated and state.receivers.entries:
        title = _("The checks of bricks, split-brain and virtual IPs are outdated on {nodes}").format(
            nodes=", ".join(outdated)
        )
        text = _("A monitoring component is missing there. Set up Prometheus again to add it.")
        setup_action = Action("monitoring.setup", subject="", label=_("Set up Prometheus…"))
        yield Problem(
            key="monitoring/old",
            severity=Severity.INFO,
            title=title,
            text=text,
            action=setup_action,
            subject="monitoring",
        )
    yield from _outdated_probes_problem(state)
    yield from _outdated_smartd_problem(state)
    yield from _outdated_messages_problem(state)
    if state.external_error:
        yield Problem(
            key="monitoring/external-server",
            severity=Severity.WARN,
            title=_("{server} cannot be queried").format(server=state.external_server),
            text=join_sentences(state.external_error, _("Its alerts and metrics are missing.")),
            advice=(_("Check the server, and its settings in the cluster's profile."),),
            action=Action("monitoring.targets", subject="", label=_("Show targets")),
            subject="monitoring",
        )
    if state.has_local_only_settings:
        yield _unshared_settings_problem(state)
    yield from _failing_rule_problems(state)
    yield from delivery_problems(state)
    yield from _missing_standby_problem(state)
    yield from closed_port_problems(state)
    for node_state in state.nodes:
        if not node_state.unreachable and node_state.node not in unreachable:
            yield from _node_problems(state, node_state)
    managed_servers = {
        node_state.node
        for node_state in state.nodes
        if node_state.component(PROMETHEUS_SERVER).is_managed_by_app and not node_state.error
    }
    explained = {*unreachable, *(node_state.node for node_state in state.nodes if node_state.closed_ports)}
    for target in state.targets:
        if target.up is False and target.scraped_by in managed_servers and target.node not in explained:
            target_name = target.node or target.address
            title = _("Prometheus on {node} cannot scrape {other}").format(node=target.scraped_by, other=target_name)
            text = join_sentences(target.error, _("PromQL rules do not cover this target, and charts have a gap."))
            advice = (
                _("Use “Set up Prometheus” to start any stopped components."),
                _("If the target is new and works, restart the Prometheus that scrapes it."),
            )
            show_targets = Action("monitoring.targets", subject="", label=_("Show targets"))
            yield Problem(
                key=f"monitoring/target/{target.scraped_by}/{target.address}",
                severity=Severity.WARN,
                title=title,
                text=text,
                advice=advice,
                action=show_targets,
                subject=target_name,
                caused_by_nodes=(target_name,),
            )


def _outdated_probes_problem(state: MonitoringState) -> Iterator[Problem]:
    probes = state.pending_probes
    if probes is None or not state.receivers.entries or any(node_state.unreachable for node_state in state.nodes):
        return
    if probes.is_overdue and nodes_lacking_probes(state, probes):
        yield Problem(
            key="monitoring/old-probes",
            severity=Severity.WARN,
            title=_("The probes that Prometheus runs are missing or outdated"),
            text=_(
                "While the application is closed, new endpoints raise no alerts, and removed ones raise false ones."
            ),
            advice=(_("Set up Prometheus again, or use “cluster upgrade”."),),
            action=Action("monitoring.setup", subject="", label=_("Set up Prometheus…")),
            urgency=Urgency.HOUSEKEEPING,
            subject="monitoring",
        )


def _outdated_smartd_problem(state: MonitoringState) -> Iterator[Problem]:
    if nodes := [node_state.node for node_state in state.nodes if has_outdated_smartd(node_state)]:
        yield Problem(
            key="monitoring/old-smartd",
            severity=Severity.WARN,
            title=_("The disk checks on {nodes} are outdated").format(nodes=summarize_names(nodes)),
            text=_("A failed self-test is reported for only a day, and a missing disk not at all."),
            advice=(_("Update the cluster (“cluster upgrade”)."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
            subject="monitoring",
        )


def _outdated_messages_problem(state: MonitoringState) -> Iterator[Problem]:
    if any(delivery.needs_message_update(state, node_state) for node_state in state.nodes):
        yield Problem(
            key="monitoring/old-messages",
            severity=Severity.WARN,
            title=_("The notifications are outdated"),
            text=_("They do not say whether people can work, and a node that was cut off may send false ones."),
            advice=(_("Update the cluster (“cluster upgrade”)."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
            subject="monitoring",
        )


def _missing_standby_problem(state: MonitoringState) -> Iterator[Problem]:
    """This is only a note, since going without a standby is a valid choice."""
    managed = [node_state for node_state in state.nodes if node_state.component(PROMETHEUS_SERVER).is_managed_by_app]
    if not state.receivers.entries or len(managed) < 2 or delivery.central_and_standby(state) or is_playback():
        return
    for central in delivery.running_alerting_nodes(state):
        consequence = standby_consequence([central.node])
        yield Problem(
            key=_NO_STANDBY_KEY,
            severity=Severity.INFO,
            title=consequence.title,
            text=consequence.text,
            advice=(_("Set up Prometheus again and select a standby node."),),
            action=Action("monitoring.setup", subject="", label=_("Set up Prometheus…")),
            subject="monitoring",
        )


def _failing_rule_problems(state: MonitoringState) -> Iterator[Problem]:
    for name, error in state.rule_errors:
        yield Problem(
            key=f"monitoring/failing-rule/{name}",
            severity=Severity.WARN,
            title=_("Alert rule {name} cannot be evaluated").format(name=name),
            text=join_sentences(error, _("The rule raises no new alerts until its query succeeds.")),
            advice=(_("Try its query on the Query tab, then correct or disable the rule."),),
            action=Action("monitoring.open-rule", name, _("Show rule")),
            subject="monitoring",
        )


def _node_problems(state: MonitoringState, node_state: MonitoringNode) -> Iterator[Problem]:
    """Report faults that prevent a node's alerts from being delivered, whether or not its components are managed."""
    node = node_state.node
    terminal = Action("terminal.open", node, _("Open terminal"))

    def problem(kind: str, title: str, text: str, advice: str, action: Action = terminal) -> Problem:
        return Problem(
            key=f"monitoring/{kind}/{node}",
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=(advice,),
            action=action,
            subject=node,
        )

    stopped = [name.capitalize() for name in (PROMETHEUS_SERVER, ALERTMANAGER) if _is_stopped(node_state, name)]
    if stopped:
        has_substitute = any(
            other.component(PROMETHEUS_SERVER).running for other in delivery.running_alerting_nodes(state)
        )
        yield problem(
            kind="stopped",
            title=_("Not running on {node}: {programs}").format(node=node, programs=", ".join(stopped)),
            text=_("Notifications now depend on a single node.")
            if has_substitute
            else _("No email or webhook notifications are sent."),
            advice=_("Use “Set up Prometheus” to start any stopped components."),
            action=Action("monitoring.setup", subject="", label=_("Set up Prometheus…")),
        )
    elif node_state.unreached_alertmanagers:
        yield problem(
            "unreached",
            _("Prometheus on {node} cannot reach any Alertmanager").format(node=node),
            _("Sending alerts to {urls} fails, so no notifications go out.").format(
                urls=summarize_names(node_state.unreached_alertmanagers)
            ),
            _("Check that Alertmanager is running at that address. The error is in the Prometheus log."),
        )
    if node_state.failing_integrations:
        yield problem(
            "undelivered",
            _("Alertmanager on {node} cannot deliver notifications").format(node=node),
            _("The latest attempts failed for: {kinds}.").format(
                kinds=summarize_names(node_state.failing_integrations)
            ),
            _("The Alertmanager log may show the cause."),
        )
    elif node_state.has_failed_test:
        yield problem(
            kind="test-failed",
            title=_("The test notification from {node} has failed").format(node=node),
            text=_("Alerts may reach nobody. The settings have not changed since that test."),
            advice=_("Correct the receivers or their servers, and send another test."),
            action=Action(TEST_ACTION, subject="", label=_("Send test…")),
        )
    if node_state.reload_failed:
        yield problem(
            "reload",
            _("Prometheus on {node} rejected its new configuration").format(node=node),
            _("Prometheus is still running with the previous configuration and would fail to restart."),
            _("Find the error with “promtool check config”, correct it, and reload Prometheus."),
        )


def _is_stopped(node_state: MonitoringNode, name: str) -> bool:
    """Return whether a component of the central node is stopped.

    On other nodes this shows as a failing scrape target.
    """
    component = node_state.component(name)
    return (
        node_state.component(ALERTMANAGER).is_managed_by_app and component.is_managed_by_app and not component.running
    )


def _unshared_settings_problem(state: MonitoringState) -> Problem:
    text = _("Alert rules, silences and receivers are now read from {store}.")
    return Problem(
        key="monitoring/unshared-settings",
        severity=Severity.WARN,
        title=_("The alert settings on this workstation are no longer in effect"),
        text=text.format(store=state.store.label),
        advice=(_("Adopt or discard the local alert settings on the Drift page."),),
        action=Action("page", subject="drift", label=_("Show drift")),
        subject="monitoring",
    )


def delivery_problems(state: MonitoringState) -> Iterator[Problem]:
    """Report why email and webhook notifications are not sent as configured."""
    setup_action = Action("monitoring.setup", subject="", label=_("Set up Prometheus…"))
    central_nodes = [
        node_state.node
        for node_state in state.nodes
        if node_state.component(ALERTMANAGER).is_managed_by_app and not node_state.unreachable
    ]
    if len(central_nodes) > 1 and set(central_nodes) != set(delivery.central_and_standby(state)):
        title = _("Several nodes act as the central Prometheus server: {nodes}").format(nodes=", ".join(central_nodes))
        text = _("Alerts are sent twice, and some are false. Set up Prometheus again and select one of these nodes.")
        yield Problem("monitoring/gatherers", Severity.WARN, title, text, action=setup_action, subject="monitoring")
    running = delivery.running_alerting_nodes(state)
    if len(running) > 1 and all(node_state.is_peer_missing and not node_state.closed_ports for node_state in running):
        nodes = ", ".join(node_state.node for node_state in running)
        yield Problem(
            key="monitoring/disconnected-alertmanagers",
            severity=Severity.WARN,
            title=_("The Alertmanagers on {nodes} are not connected").format(nodes=nodes),
            text=_("Notifications are sent twice, and silences apply to only one of them."),
            advice=(_("Allow 9093/tcp, 9094/tcp and 9094/udp between the central node and the standby node."),),
            action=Action("terminal.open", running[0].node, _("Open terminal")),
            subject="monitoring",
        )
    if changed := next(filter(readiness.describe_outside_change, running), None):
        yield Problem(
            key="monitoring/changed-alertmanager",
            severity=Severity.INFO,
            title=_("Notifications may not reach the receivers"),
            text=readiness.describe_outside_change(changed),
            action=Action("terminal.open", changed.node, _("Open terminal")),
            subject="monitoring",
        )
    for index, node_state in enumerate(delivery.find_alerting_nodes(state)):
        for problem in _missed_changes(state, node_state, setup_action):
            yield replace(problem, key=f"{problem.key}/standby") if index > 0 else problem


def _missed_changes(state: MonitoringState, node_state: MonitoringNode, setup_action: Action) -> Iterator[Problem]:
    """Report the rules, silences and receivers that the central or standby node lacks."""
    if delivery.needs_receiver_sync(state, node_state):
        title = _("Alertmanager on {node} has outdated receivers").format(node=node_state.node)
        text = _("Set up Prometheus again to update them.")
        yield Problem(
            "monitoring/outdated-receivers", Severity.WARN, title, text, action=setup_action, subject="monitoring"
        )
    # A recording has the rules of the release that made it.
    if not is_playback() and (rules := delivery.out_of_sync_rules(state, node_state)):
        title = _("Prometheus on {node} has not loaded these rules: {rules}")
        text = _("Notifications follow the previously loaded rules. Set up Prometheus again to update them.")
        title = title.format(node=node_state.node, rules=summarize_names(rules))
        yield Problem(
            "monitoring/unloaded-rules", Severity.INFO, title, text, action=setup_action, subject="monitoring"
        )
    if silences := delivery.missing_silences(state, node_state, wall_time()):
        title = _("Alertmanager on {node} is missing these silences: {reasons}")
        text = _("The affected alerts still send notifications. Set up Prometheus again to restore the silences.")
        title = title.format(node=node_state.node, reasons=summarize_names(silence.reason for silence in silences))
        yield Problem("monitoring/lost-silences", Severity.INFO, title, text, action=setup_action, subject="monitoring")
    if node_state.component(ALERTMANAGER).is_managed_by_app and (
        hooks := delivery.receivers_with_lost_secrets(state, node_state)
    ):
        title = _("{node} is missing the URLs of these webhooks: {webhooks}")
        title = title.format(node=node_state.node, webhooks=", ".join(hooks))
        text = _("These webhooks receive no notifications until you enter their URLs again.")
        edit_receivers = Action("monitoring.receivers", subject="", label=_("Email and webhooks…"))
        if not set(hooks) <= set(state.receivers.webhooks):
            edit_receivers = Action("monitoring.tab", subject="receivers", label=_("Show receivers"))
        yield Problem(
            "monitoring/lost-webhooks", Severity.WARN, title, text, action=edit_receivers, subject="monitoring"
        )


def _lacks_collectors(node_state: MonitoringNode) -> bool:
    return node_state.component(NODE_EXPORTER).is_managed_by_app and node_state.lacks_program(METRICS_COLLECTORS)


def changes(before: MonitoringState, after: MonitoringState) -> Iterator[Event]:
    """Yield an event for each alert that fired or resolved. An alert that cannot be read is not resolved."""
    unreadable = [item.node for item in after.nodes if item.error]
    if after.external_error or before.central_node in unreadable:  # These servers raise alerts about every node
        unconfirmed = [alert for alert in before.alerts if alert.from_prometheus]
        after = replace(after, alerts=(*unconfirmed, *after.alerts))
    previous, current = (
        {item.key: item for item in problems(state, unreadable) if not item.key.startswith(_KEYS_WITHOUT_EVENTS)}
        for state in (before, after)
    )
    for key in current.keys() - previous.keys():
        title = _("Alert: {problem}").format(problem=current[key].title)
        yield Event(
            at=wall_time(),
            severity=current[key].severity,
            title=title,
            text=current[key].text,
            subject=current[key].subject,
        )
    for key in previous.keys() - current.keys():
        if set(key.split("/")).isdisjoint(unreadable):
            title = _("Resolved: {problem}").format(problem=previous[key].title)
            yield Event(wall_time(), Severity.OK, title, subject=previous[key].subject)
