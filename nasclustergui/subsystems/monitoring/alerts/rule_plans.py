"""Plans that save, delete and enable alert rules, and load them into Prometheus.

The central node runs Alertmanager and the Prometheus that federates the others. "Managed" means set up by this
application.
"""

import math
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, NotFound, raise_first_invalid
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.files import (
    replace_file_step,
    restore_file_command,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.monitoring import postconditions
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_rules
from nasclustergui.subsystems.monitoring.alerts.config_files import render_rules_file
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_alerting_nodes,
    find_central_node,
    out_of_sync_rules,
    unreachable_central_nodes,
)
from nasclustergui.subsystems.monitoring.alerts.plan_building import (
    build_alert_plan,
    missed_change_warnings,
    nodes_running_managed,
    store_setting_step,
)
from nasclustergui.subsystems.monitoring.alerts.status_text import condition_text
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import (
    PROMETHEUS_SERVER,
    RULES_FILE,
    AlertRule,
    MonitoringState,
)

_CHECK_RULES = ("promtool", "check", "rules")


@rebuildable_from_fresh_state
def plan_save_rule(state: MonitoringState, rule: AlertRule, cluster: str) -> Plan:
    """Plan saving a new or changed rule. Raises AlreadyInEffect, or InvalidInput with the field."""
    before = _find_rule(state, rule.name)
    if before == rule:
        raise AlreadyInEffect(_("The rule already has these settings."))
    validate_rule(rule)
    title = _("Save rule {name}").format(name=rule.name)
    rules = (*(other for other in state.rules if other.name != rule.name), rule)
    consequence = Consequence(Severity.INFO, condition_text(rule) if rule.metric else rule.query, rule.note)
    if not rule.enabled:
        consequence = Consequence(Severity.WARN, _("This rule no longer raises alerts"))
    save = store_setting_step(state, title, key=f"rules/{rule.name}", value=rule, cluster=cluster, before=before)
    return _rules_plan(title, cluster, save, consequence, state=state, rules=rules)


@rebuildable_from_fresh_state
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
        Severity.INFO,
        _("The built-in rule is reset to its defaults") if builtin else _("The rule no longer raises alerts"),
    )
    return _rules_plan(
        title,
        cluster,
        save=store_setting_step(state, title, key=f"rules/{name}", value=None, cluster=cluster, before=before),
        consequence=consequence,
        state=state,
        rules=rules,
    )


@rebuildable_from_fresh_state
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
        store_setting_step(
            state,
            _("Save rule {name}").format(name=rule.name),
            key=f"rules/{rule.name}",
            value=replace(rule, enabled=True),
            cluster=cluster,
            before=rule,
        )
        for rule in disabled
    ]
    servers = nodes_running_managed(state, PROMETHEUS_SERVER)
    for node_state in find_alerting_nodes(state):
        if node_state in servers and (disabled or out_of_sync_rules(state, node_state)):
            steps += load_rules_steps(node_state.node, rules, cluster)
    if not steps:
        raise AlreadyInEffect(_("The alert rules are already enabled."))
    names = ", ".join(rule.name for rule in rules if rule.enabled)
    consequence = Consequence(Severity.INFO, _("These rules raise alerts"), names)
    return build_alert_plan(title, cluster, steps=tuple(steps), consequence=consequence, state=state)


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


def load_rules_steps(node: str, rules: Iterable[AlertRule], cluster: str) -> tuple[Step, ...]:
    """Build the steps that load the rules into a managed Prometheus. A file that promtool rejects is not kept."""
    rules = tuple(rules)
    name = RULES_FILE.rpartition("/")[2]
    text = render_rules_file(rules, cluster)
    write = replace_file_step(
        node, _("Write {file}").format(file=name), RULES_FILE, text, mode="644", validate=_CHECK_RULES
    )
    undo = restore_file_command(RULES_FILE, text, reload=shell("systemctl reload prometheus || true"))
    reload = unit_step(node, _("Reload {service}").format(service="prometheus"), UnitVerb.RELOAD, "prometheus")
    return replace(write, undo_command=undo), reload.with_postconditions(postconditions.rules_are_loaded(rules))


def _rules_plan(
    title: str, cluster: str, save: Step, consequence: Consequence, state: MonitoringState, rules: Sequence[AlertRule]
) -> Plan:
    """Save a rule and send all rules to the central and standby nodes. The others have no Alertmanager."""
    servers = nodes_running_managed(state, PROMETHEUS_SERVER)
    if evaluators := [other for other in find_alerting_nodes(state) if other in servers]:
        return build_alert_plan(
            title,
            cluster,
            steps=(save, *(step for other in evaluators for step in load_rules_steps(other.node, rules, cluster))),
            consequence=consequence,
            state=state,
            warnings=missed_change_warnings(state, evaluators),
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
        warnings.append(Consequence(Severity.WARN, warning, text.format(nodes=", ".join(nodes))))
    elif nodes_running_managed(state, PROMETHEUS_SERVER):
        text = _("A new rule sends no email or webhook notifications yet. Set up Prometheus again.")
        warnings.append(Consequence(Severity.WARN, _("No Prometheus server evaluates the rules"), text))
    return build_alert_plan(title, cluster, steps=(save,), consequence=consequence, state=state, warnings=warnings)
