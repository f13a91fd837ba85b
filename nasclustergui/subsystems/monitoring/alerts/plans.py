"""Plans that change alert rules, silences, acknowledgements and receivers.

Steps with the driver "nodes" are plain commands that run on a node. A `@replannable` plan can be rebuilt from fresh
state.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

from __future__ import annotations

import math
import re
import time
from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound, raise_first_invalid
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Step, as_bookkeeping
from nasclustergui.core.recipe import plan_time, replannable
from nasclustergui.core.resources import resource_text
from nasclustergui.core.units import short_time
from nasclustergui.machines.heartbeat.commands import write_step
from nasclustergui.machines.scripts import shell
from nasclustergui.session.shared_settings import put
from nasclustergui.subsystems.monitoring import commands, postconditions
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import rules_file
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_alerting_nodes,
    find_central_node,
    missing_webhooks,
    needs_receiver_sync,
    running_alerting_nodes,
    unloaded_rules,
    unreachable_central_nodes,
)
from nasclustergui.subsystems.monitoring.alerts.matchers import alert_labels, is_about_one_disk, matcher_sets
from nasclustergui.subsystems.monitoring.alerts.readiness import routing_gap
from nasclustergui.subsystems.monitoring.alerts.receiver_kinds import kind_of_url, kind_title
from nasclustergui.subsystems.monitoring.alerts.receivers import (
    check_or_restore,
    delete_urls_steps,
    restore_and_reload,
    sync_receivers_steps,
    unavailable_receivers,
)
from nasclustergui.subsystems.monitoring.alerts.rules import builtin_rules
from nasclustergui.subsystems.monitoring.alerts.status_text import condition_text
from nasclustergui.subsystems.monitoring.alerts.suppression import is_acknowledgement_active, silence_scope
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    KEY_PREFIX,
    PROMETHEUS_SERVER,
    RULES_FILE,
    Acknowledgement,
    AlertRule,
    MonitoringNode,
    MonitoringState,
    ReceiverKind,
    Receivers,
    Silence,
)
from nasclustergui.subsystems.monitoring.parse import silence_mark

ICON = "bell"
TOUCHES = ("monitoring",)  # The resource path that these plans lock, so that they run one after another
INFO = Severity.INFO
WARN = Severity.WARN
_CHECK_RULES = check_or_restore("promtool check rules", RULES_FILE)
AMTOOL = ("amtool", "--alertmanager.url=http://localhost:9093", "silence")
_EXPIRE_SCRIPT = f"""{" ".join(AMTOOL)} query | grep -F -- "$1" | cut -d' ' -f1 | xargs -r {" ".join(AMTOOL)} expire"""


# ---- Rules


@replannable
def plan_save_rule(state: MonitoringState, rule: AlertRule, cluster: str) -> Plan:
    """Plan saving a new or changed rule. Raises AlreadyInEffect, or InvalidInput with the field."""
    before = _find_rule(state, rule.name)
    if before == rule:
        raise AlreadyInEffect(_("The rule already has these settings."))
    validate_rule(rule)
    title = _("Save rule {name}").format(name=rule.name)
    rules = (*(other for other in state.rules if other.name != rule.name), rule)
    consequence = Consequence(INFO, condition_text(rule) if rule.metric else rule.query, rule.note)
    if not rule.enabled:
        consequence = Consequence(WARN, _("This rule no longer raises alerts"))
    save = _store_step(state, title, key=f"rules/{rule.name}", value=rule, cluster=cluster, before=before)
    return _rules_plan(title, cluster, save, consequence, state=state, rules=rules)


@replannable
def plan_delete_rule(state: MonitoringState, name: str, cluster: str) -> Plan:
    """Plan deleting a rule; a built-in rule is reset to its default instead. Raises NotFound or AlreadyInEffect."""
    before = _find_rule(state, name)
    builtin = builtin_rules().get(name)
    if before is None:
        raise NotFound(_("There is no rule named {name}.").format(name=name), field="name")
    if before == builtin:
        raise AlreadyInEffect(_("A built-in rule cannot be deleted, but it can be disabled."))
    title = _("Delete rule {name}").format(name=name)
    rules = (*(other for other in state.rules if other.name != name), *((builtin,) if builtin else ()))
    consequence = Consequence(
        INFO, _("The built-in rule is reset to its defaults") if builtin else _("The rule no longer raises alerts")
    )
    return _rules_plan(
        title,
        cluster,
        save=_store_step(state, title, key=f"rules/{name}", value=None, cluster=cluster, before=before),
        consequence=consequence,
        state=state,
        rules=rules,
    )


@replannable
def plan_enable_rules(state: MonitoringState, cluster: str) -> Plan:
    """Plan enabling the built-in rules if no rule is enabled, and otherwise loading the enabled ones into Prometheus.

    Raises AlreadyInEffect.
    """
    title = _("Enable the alert rules")
    builtin = builtin_rules()
    any_enabled = any(rule.enabled for rule in state.rules)
    disabled = [] if any_enabled else [rule for rule in state.rules if rule.name in builtin]
    rules = [replace(rule, enabled=True) if rule in disabled else rule for rule in state.rules]
    steps = [
        _store_step(
            state,
            _("Save rule {name}").format(name=rule.name),
            key=f"rules/{rule.name}",
            value=replace(rule, enabled=True),
            cluster=cluster,
            before=rule,
        )
        for rule in disabled
    ]
    servers = _nodes_running_managed(state, PROMETHEUS_SERVER)
    for node_state in find_alerting_nodes(state):
        if node_state in servers and (disabled or unloaded_rules(state, node_state)):
            steps += load_rules_steps(node_state.node, rules)
    if not steps:
        raise AlreadyInEffect(_("The alert rules are already enabled."))
    names = ", ".join(rule.name for rule in rules if rule.enabled)
    consequence = Consequence(INFO, _("These rules raise alerts"), names)
    return _build_alert_plan(title, cluster, steps=tuple(steps), consequence=consequence, state=state)


def _find_rule(state: MonitoringState, name: str) -> AlertRule | None:
    return next((rule for rule in state.rules if rule.name == name), None)


def validate_rule(rule: AlertRule) -> None:
    """Raise InvalidInput for the first invalid field of the rule."""
    numbers = (rule.threshold, rule.for_seconds, rule.clear_threshold or 0.0)
    clear = rule.threshold if rule.clear_threshold is None else rule.clear_threshold
    checks = {
        "name": (not re.fullmatch(r"[^\s/][^/\n]*", rule.name), _("Enter a rule name that does not contain “/”.")),
        "metric": (bool(rule.metric) and rule.metric not in node_metrics(), _("There is no such metric.")),
        "query": (not rule.metric and not rule.query.strip(), _("Enter a PromQL query.")),
        "limit": (not all(map(math.isfinite, numbers)), _("The threshold must be a number.")),
        "clear": (
            clear > rule.threshold if rule.fires_above else clear < rule.threshold,
            _("With this clear threshold, the alert would resolve before it fires."),
        ),
        "seconds": (rule.for_seconds < 0, _("The duration cannot be negative.")),
    }
    raise_first_invalid(checks)


# ---- Silences and acknowledgements


@replannable
def plan_silence(state: MonitoringState, silence: Silence, cluster: str, problem_title: str = "") -> Plan:
    """Plan adding a silence, generating an ID if it has none.

    `problem_title` is the title of the problem being silenced. Raises InvalidInput with the field.
    """
    silence = silence._replace(id=silence.id or f"{plan_time():.3f}", starts_at=silence.starts_at or plan_time())
    silence = silence._replace(title=problem_title or silence.title)
    if silence.ends_at <= max(silence.starts_at, plan_time()):
        raise InvalidInput(_("A silence must end in the future and after its start."), field="until")
    if not silence.reason.strip():
        raise InvalidInput(_("Enter a reason. Other administrators will want to know."), field="reason")
    title = _("Silence {alerts} until {time}")
    scope = _("“{prompt}”").format(prompt=problem_title) if problem_title else silence_scope(silence)
    title = title.format(alerts=scope, time=short_time(silence.ends_at, plan_time()))
    consequence = Consequence(
        INFO, _("Silenced alerts stay listed, but are not counted and send no notifications"), silence.reason
    )
    if not (silence.nodes or silence.key_prefixes):
        consequence = replace(consequence, severity=WARN, title=_("All alerts of the whole cluster are silenced"))
    if any(_sends_notifications(state, item) and is_about_one_disk(item) for item in silence.key_prefixes):
        disk_note = _(
            "Email and webhook notifications continue, because their rule covers all disks of the node. "
            "Silence the node to stop them."
        )
        consequence = replace(consequence, text=join_sentences(silence.reason, disk_note))
    before = next((item for item in state.silences if item.id == silence.id), None)
    step = _store_step(state, title, key=f"silences/{silence.id}", value=silence, cluster=cluster, before=before)
    steps = (
        step,
        *add_silence_steps(silence, _nodes_running(state, ALERTMANAGER), before),
        *_cleanup_steps(state, cluster, silence.id),
    )
    return _build_alert_plan(
        title, cluster, steps, consequence, state=state, warnings=_unreachable_alertmanager_warnings(state, silence)
    )


@replannable
def plan_end_silence(state: MonitoringState, silence_id: str, cluster: str, problem_title: str = "") -> Plan:
    """Plan ending a silence or an acknowledgement.

    For an acknowledgement, `silence_id` is the problem's key and `problem_title` its title. Raises NotFound.
    """
    before = next((item for item in state.silences if item.id == silence_id), None)
    if before is None:
        return _plan_unacknowledge(state, silence_id, cluster, problem_title)
    title = _("End silence: {reason}").format(reason=before.reason)
    consequence = Consequence(INFO, _("Alerts that are still active notify again"))
    steps = (
        []
        if before.external
        else [_store_step(state, title, key=f"silences/{silence_id}", value=None, cluster=cluster, before=before)]
    )
    alertmanagers = _nodes_running(state, ALERTMANAGER)
    steps += expire_silence_steps(alertmanagers, silence_id, external=before.external)
    steps += _cleanup_steps(state, cluster, silence_id)
    return _build_alert_plan(
        title,
        cluster,
        steps=tuple(steps),
        consequence=consequence,
        state=state,
        warnings=_unreachable_alertmanager_warnings(state, before),
    )


def add_silence_steps(
    silence: Silence, node_states: Sequence[MonitoringNode], before: Silence | None = None
) -> Iterable[Step]:
    """Yield the steps that add the silence to the first of these Alertmanagers, for the matching alerts only."""
    mark = silence_mark(silence.id)
    if before is not None:
        yield from expire_silence_steps(node_states, silence.id)
    times = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at)) for at in (silence.starts_at, silence.ends_at))
    span = [f"--{name}={at}" for name, at in zip(("start", "end"), times, strict=True)]
    argv = (*AMTOOL, "add", f"--author={silence.created_by}", f"--comment={silence.reason} {mark}", *span)
    for node_state in node_states[:1]:  # Clustered Alertmanagers share their silences
        for count, matchers in enumerate(matcher_sets(silence), 1):
            add = Command((*argv, *matchers), root=False)
            step = Step(
                _("Add the silence to Alertmanager"), node_state.node, add, "nodes", undo=shell(_EXPIRE_SCRIPT, mark)
            )
            conditions = [postconditions.silence_is_present(silence.id, count)]
            if commands.saves_silences_promptly(node_state):
                conditions.append(postconditions.silence_is_on_disk(silence.id))
            yield step.verified_by(*conditions, undo=[postconditions.silence_is_ended(silence.id)])


def _sends_notifications(state: MonitoringState, key: str) -> bool:
    """Return whether the problem triggers email or webhook notifications."""
    return bool(alert_labels(key) and _nodes_running_managed(state, ALERTMANAGER) and state.receivers.entries)


def expire_silence_steps(
    node_states: Sequence[MonitoringNode], silence_id: str, *, external: bool = False
) -> Iterable[Step]:
    """Expire a silence in the first of these Alertmanagers. `external` means that the ID is Alertmanager's own."""
    command = shell(_EXPIRE_SCRIPT, silence_id if external else silence_mark(silence_id))
    for node_state in node_states[:1]:
        undo_text = _("No undo: add the silence again")
        step = Step(_("End the silence in Alertmanager"), node_state.node, command, "nodes", undo_text=undo_text)
        yield step.verified_by(postconditions.silence_is_ended(silence_id))


def _unreachable_alertmanager_warnings(state: MonitoringState, silence: Silence) -> list[Consequence]:
    """Return a warning if the managed Alertmanager cannot receive a change to the silence."""
    node_state = find_central_node(state)
    nodes = unreachable_central_nodes(state)
    if (
        node_state is not None
        and node_state.component(ALERTMANAGER).managed
        and not node_state.component(ALERTMANAGER).running
    ):
        nodes = [node_state.node]
    if not nodes or running_alerting_nodes(state) or not matcher_sets(silence):
        return []
    text = _(
        "Email and webhook notifications are unchanged. Set up Prometheus again once the node is back online: {nodes}."
    )
    return [Consequence(WARN, _("Alertmanager does not receive this change yet"), text.format(nodes=", ".join(nodes)))]


@replannable
def plan_acknowledge(state: MonitoringState, problem: Problem, user: str, note: str, cluster: str) -> Plan:
    """Plan acknowledging a problem, so that other administrators see who is handling it."""
    title = _("Acknowledge: {problem}").format(problem=problem.title)
    consequence = Consequence(INFO, _("Other administrators see the acknowledgement and are not notified for a day"))
    if _sends_notifications(state, problem.key):
        consequence = Consequence(
            INFO,
            _("Other administrators see the acknowledgement for a day"),
            _("Email and webhook notifications continue until you silence the alert."),
        )
    before = next((item for item in state.acknowledgements if item.key == problem.key), None)
    acknowledgement = Acknowledgement(
        key=problem.key,
        acknowledged_by=user,
        acknowledged_at=plan_time(),
        note=note,
        title=problem.title,
        severity=problem.severity,
    )
    step = _store_step(state, title, key=f"seen/{problem.key}", value=acknowledgement, cluster=cluster, before=before)
    return _build_alert_plan(
        title, cluster, steps=(step, *_cleanup_steps(state, cluster, problem.key)), consequence=consequence, state=state
    )


def _plan_unacknowledge(state: MonitoringState, key: str, cluster: str, problem_title: str) -> Plan:
    before = next((item for item in state.acknowledgements if item.key == key), None)
    if before is None:
        raise NotFound(_("That silence has already ended."), field="id")
    problem_title = problem_title or before.title or key
    title = _("Remove the acknowledgement by {person}: {problem}").format(
        person=before.acknowledged_by, problem=problem_title
    )
    consequence = Consequence(INFO, _("Alerts that are still active notify again"))
    step = _store_step(state, title, key=f"seen/{key}", value=None, cluster=cluster, before=before)
    return _build_alert_plan(
        title, cluster, steps=(step, *_cleanup_steps(state, cluster, key)), consequence=consequence, state=state
    )


def _cleanup_steps(state: MonitoringState, cluster: str, keep_id: str) -> Iterable[Step]:
    """Yield steps that delete expired silences and acknowledgements, except the one with the ID or key `keep_id`.

    Every change to either includes this cleanup.
    """
    title = _("Delete an expired entry")
    for silence in state.silences:
        if silence.ends_at <= plan_time() and silence.id != keep_id and not silence.external:
            key = f"silences/{silence.id}"
            yield as_bookkeeping(_store_step(state, title, key=key, value=None, cluster=cluster, before=silence))
    for acknowledgement in state.acknowledgements:
        if not is_acknowledgement_active(acknowledgement, plan_time()) and acknowledgement.key != keep_id:
            key = f"seen/{acknowledgement.key}"
            step = _store_step(state, title, key=key, value=None, cluster=cluster, before=acknowledgement)
            yield as_bookkeeping(step)


# ---- Notifications


@replannable
def plan_receivers(state: MonitoringState, receivers: Receivers, password: Secret | None, cluster: str) -> Plan:
    """Plan setting the SMTP server and the receivers without a name. The named ones are kept. Raises InvalidInput."""
    changed_at = state.receivers.login_changed_at if password is None else plan_time()
    receivers = receivers._replace(named=state.receivers.named, login_changed_at=changed_at)
    return plan_all_receivers(state, receivers, password, cluster)


def require_alertmanagers(state: MonitoringState) -> list[MonitoringNode]:
    """Return the nodes that run a managed Alertmanager. Raises InvalidInput if there is none."""
    node_states = _nodes_running_managed(state, ALERTMANAGER)
    if not node_states and (unreachable := unreachable_central_nodes(state)):
        raise InvalidInput(
            _("The node that runs Alertmanager is unreachable: {nodes}.").format(nodes=", ".join(unreachable))
        )
    if not node_states:
        hint = _("Set up Prometheus on the Metrics page. An unmanaged Alertmanager is left unchanged.")
        raise InvalidInput(_("No node has an Alertmanager that the application manages."), hint=hint)
    return node_states


@replannable
def plan_all_receivers(state: MonitoringState, receivers: Receivers, password: Secret | None, cluster: str) -> Plan:
    """Plan replacing all receivers. The secrets of named ones must be references. Raises InvalidInput."""
    node_states = require_alertmanagers(state)
    if state.store_error:
        raise InvalidInput(_("The cluster-wide settings cannot be read."), hint=state.store_error)
    if receivers.has_kind(ReceiverKind.EMAIL) and not (receivers.smtp_server and receivers.sender):
        hint = _("Enter them under “Email and webhooks…”, or with “monitoring receiver set”.")
        hint = "" if receivers.email_addresses else hint
        raise InvalidInput(_("Email requires an SMTP server and a sender address."), hint=hint, field="server")
    if receivers.smtp_user and password is None and not state.receivers.smtp_user:
        raise InvalidInput(_("The SMTP password is missing."), field="password")
    before = webhooks.conceal_urls(state.receivers)
    receivers = _with_references(receivers, before)
    title = _("Set the notification receivers")
    steps: list[Step] = []
    warnings = [*_missed_change_warnings(state, node_states), *_receiver_warnings(receivers)]
    for node_state in node_states:
        warnings += webhook_warnings(node_state.node, unavailable_receivers(state, node_state, receivers))
        steps += sync_receivers_steps(state, node_state, receivers, password)
    # Save only now, so that URLs which the store held in plain text are on the node before they are overwritten.
    steps.append(store_receivers_step(state, receivers, cluster))
    removed = webhooks.file_names(before) - webhooks.file_names(receivers)
    steps += [step for node_state in node_states for step in delete_urls_steps(node_state.node, removed)]
    receiver_names = ", ".join(receivers.names) or _("nobody")
    consequence = Consequence(INFO, _("Alertmanager notifies {receivers}").format(receivers=receiver_names))
    plan = _build_alert_plan(
        title, cluster, steps=tuple(steps), consequence=consequence, state=state, warnings=warnings
    )
    if removed or password is not None:
        return replace(plan, undo=_("Enter the previous receivers again, with their URLs and password."))
    return plan


def _receiver_warnings(receivers: Receivers) -> Iterable[Consequence]:
    if gap := routing_gap(receivers):
        yield Consequence(WARN, _("Some notifications are not sent"), gap)
    for receiver in receivers.entries:
        if receiver.kind is ReceiverKind.WEBHOOK and (kind := kind_of_url(receiver.url)):
            title = _("{kind} does not understand a plain webhook").format(kind=kind_title(kind))
            text = _("Add a receiver of the type {kind} instead.").format(kind=kind_title(kind))
            yield Consequence(WARN, title, text)


def _missed_change_warnings(state: MonitoringState, updated: Sequence[MonitoringNode]) -> Iterable[Consequence]:
    """Warn about the central or standby node if it is not among the nodes that a plan updates."""
    for node_state in find_alerting_nodes(state):
        if node_state not in updated:
            title = _("{node} does not receive this change yet").format(node=node_state.node)
            yield Consequence(WARN, title, _("Set up Prometheus again once it is back online."))


def _with_references(receivers: Receivers, before: Receivers) -> Receivers:
    """Replace new secret URLs with references, and keep the references in `before`. Raises InvalidInput."""
    known = {str(hook): hook for hook in before.webhooks} | {
        hook.url: hook for hook in webhooks.pending_webhooks(before)
    }
    for hook in receivers.webhooks:
        if hook not in known and (not webhooks.is_valid_url(hook) or "/***" in hook):
            raise InvalidInput(
                _("{url} is not a valid webhook URL.").format(url=webhooks.mask_url(hook)), field="hooks"
            )
    hooks = tuple(known.get(hook, hook) for hook in dict.fromkeys(receivers.webhooks))
    return webhooks.conceal_urls(receivers._replace(webhooks=hooks), origin=repr(plan_time()))


def store_receivers_step(state: MonitoringState, receivers: Receivers, cluster: str) -> Step:
    """Store the receivers for all administrators, without secret URLs."""
    title = _("Save the receivers")
    before = webhooks.conceal_urls(state.receivers)
    return _store_step(
        state,
        title,
        key="receivers/alertmanager",
        value=webhooks.conceal_urls(receivers),
        cluster=cluster,
        before=before,
    )


def webhook_warnings(node: str, unavailable: Sequence[str]) -> list[Consequence]:
    """Return a warning about webhooks whose URL the node does not have."""
    if not unavailable:
        return []
    title = _("{node} is missing the URLs of these webhooks: {webhooks}")
    text = _("These webhooks receive no notifications until you enter their URLs again.")
    return [Consequence(WARN, title.format(node=node, webhooks=", ".join(unavailable)), text)]


@replannable
def plan_test_notification(state: MonitoringState, cluster: str) -> Plan:
    """Plan sending a test notification from each Alertmanager. Raises InvalidInput if there is no receiver."""
    node_states = _nodes_running_managed(state, ALERTMANAGER)
    receiver_count = len(state.receivers.entries)
    if not (node_states and receiver_count):
        raise InvalidInput(_("Alertmanager has no receivers yet."), hint=_("Add them under “Email and webhooks…”."))
    for node_state in node_states:
        if needs_receiver_sync(state, node_state):
            text = _("Alertmanager on {node} has outdated receivers").format(node=node_state.node)
            raise InvalidInput(f"{text}.", hint=_("Set up Prometheus again to update them."))
        for warning in webhook_warnings(node_state.node, missing_webhooks(state, node_state)):
            raise InvalidInput(warning.title, hint=warning.text)
    title = _("Send a test notification")
    argv = (
        "bash",
        "-c",
        resource_text("monitoring", "send_test_alert.sh"),
        "test",
        str(receiver_count),
        _("This is a test. No action is needed."),
    )
    reason = _(
        "The test waits until each server has accepted the message; only the recipients can confirm that it arrived."
    )
    command = Command(argv, timeout=120.0)
    steps = tuple(Step(title, node_state.node, command, "nodes", unverified=reason) for node_state in node_states)
    return Plan(title, cluster, steps, touches=TOUCHES, seconds=15.0 * len(steps), icon=ICON)


def load_rules_steps(node: str, rules: Iterable[AlertRule]) -> tuple[Step, ...]:
    """Build the steps that load the rules into a managed Prometheus. A file that promtool rejects is not kept."""
    rules = tuple(rules)
    name = RULES_FILE.rpartition("/")[2]
    write = write_step(node, _("Write {file}").format(file=name), RULES_FILE, rules_file(rules))
    check = Step(_("Check {file}").format(file=name), node, _CHECK_RULES, "nodes")
    title = _("Reload {service}").format(service="prometheus")
    reload = Step(title, node, Command(("systemctl", "reload", "prometheus")), "nodes")
    return (
        replace(write, undo=restore_and_reload(RULES_FILE, "prometheus")),
        check,
        reload.verified_by(postconditions.rules_are_loaded(rules)),
    )


def _nodes_running(state: MonitoringState, component: str) -> list[MonitoringNode]:
    """Return the reachable nodes on which the component is running, the central node first."""
    central = find_central_node(state)
    running = (
        node_state
        for node_state in state.nodes
        if node_state.component(component).running and not node_state.unreachable
    )
    return sorted(running, key=lambda node_state: node_state != central)


def _nodes_running_managed(state: MonitoringState, component: str) -> list[MonitoringNode]:
    return [node_state for node_state in _nodes_running(state, component) if node_state.component(component).managed]


def _store_step(state: MonitoringState, title: str, key: str, value: object, cluster: str, before: object) -> Step:
    """Build the step that changes a setting from `before` to `value` (None deletes it), shared or else locally.

    The keys are rules/NAME, silences/ID, seen/KEY (acknowledgements) and receivers/alertmanager.
    """
    return put(
        title,
        key=KEY_PREFIX + key,
        value=value,
        before=before,
        store=state.store if state.is_shared else None,
        cluster=cluster,
    )


def _rules_plan(
    title: str, cluster: str, save: Step, consequence: Consequence, state: MonitoringState, rules: Sequence[AlertRule]
) -> Plan:
    """Save a rule and send all rules to the central and standby nodes. The others have no Alertmanager."""
    servers = _nodes_running_managed(state, PROMETHEUS_SERVER)
    if evaluators := [other for other in find_alerting_nodes(state) if other in servers]:
        return _build_alert_plan(
            title,
            cluster,
            steps=(save, *(step for other in evaluators for step in load_rules_steps(other.node, rules))),
            consequence=consequence,
            state=state,
            warnings=_missed_change_warnings(state, evaluators),
        )
    node_state = find_central_node(state)
    warnings = []
    nodes = [node_state.node] if node_state is not None else unreachable_central_nodes(state)
    if nodes:
        text = _(
            "A new rule sends no email or webhook notifications yet. "
            "Set up Prometheus again once the node is back online: {nodes}."
        )
        warning = _("The Prometheus server that evaluates the rules does not receive this change yet")
        warnings.append(Consequence(WARN, warning, text.format(nodes=", ".join(nodes))))
    elif _nodes_running_managed(state, PROMETHEUS_SERVER):
        text = _("A new rule sends no email or webhook notifications yet. Set up Prometheus again.")
        warnings.append(Consequence(WARN, _("No Prometheus server evaluates the rules"), text))
    return _build_alert_plan(title, cluster, steps=(save,), consequence=consequence, state=state, warnings=warnings)


def _build_alert_plan(
    title: str,
    cluster: str,
    steps: tuple[Step, ...],
    consequence: Consequence,
    state: MonitoringState,
    *,
    warnings: Iterable[Consequence] = (),
) -> Plan:
    consequences = [*warnings, consequence]
    if not state.is_shared:
        text = _("The cluster has neither etcd nor Consul, so it is stored on this workstation.")
        consequences.append(Consequence(INFO, _("Other administrators do not see this change"), text))
    undo = _("The previous value is restored.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=tuple(consequences),
        undo=undo,
        touches=TOUCHES,
        seconds=1.0,
        icon=ICON,
        rollback=True,
    )
