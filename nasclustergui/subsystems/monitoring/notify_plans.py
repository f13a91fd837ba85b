"""Set up Prometheus, its alert rules, smartd and the receivers in one plan."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_set_unnamed_receivers, send_test_steps
from nasclustergui.subsystems.monitoring.alerts.plan_building import ICON, LOCKED_RESOURCES
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_enable_rules
from nasclustergui.subsystems.monitoring.alerts.standby import choose_alerting_nodes, standby_consequence
from nasclustergui.subsystems.monitoring.model import NODE_EXPORTER, MonitoringState, Receivers
from nasclustergui.subsystems.monitoring.plans import default_central_node, plan_setup, state_after_setup
from nasclustergui.subsystems.monitoring.scraping.smartd import smartd_steps


@rebuildable_from_fresh_state
def plan_notifications(
    state: MonitoringState,
    receivers: Receivers,
    password: Secret | None,
    cluster: str,
    *,
    standby_node: str | None = None,
) -> Plan:
    """Plan what is missing of Prometheus, its rules and smartd, the receivers, and a test.

    `standby_node` is as for `plan_setup`. Raises InvalidInput.
    """
    receiver_count = len(set(receivers._replace(named=state.receivers.named).entries))
    if not receiver_count:
        raise InvalidInput(_("Enter an email recipient or a webhook URL."))
    central_node = default_central_node(state)
    alerting_nodes = choose_alerting_nodes(state, central_node, standby_node)
    days = state.retention_days_or_default
    parts = []
    with suppress(AlreadyInEffect):
        parts.append(plan_setup(state, central_node, days, cluster, state.retention_size, standby_node=standby_node))
    after = state_after_setup(state, alerting_nodes)
    with suppress(AlreadyInEffect):
        parts.append(plan_enable_rules(after, cluster))
    parts.append(plan_set_unnamed_receivers(after, receivers, password, cluster))
    steps = (
        *(step for part in parts for step in part.steps),
        *in_parallel(_("Start smartd"), smartd_steps(after)),
        *send_test_steps(after, receiver_count),
    )
    consequences = [*_coverage_consequences(after), *(item for part in reversed(parts) for item in part.consequences)]
    if len(alerting_nodes) == 1 and len(state.nodes) > 1:  # The setup only notes this, and may not be part of the plan.
        note = standby_consequence(alerting_nodes)
        consequences = [replace(note, severity=Severity.WARN), *(item for item in consequences if item != note)]
    return Plan(
        title=_("Set up notifications"),
        cluster=cluster,
        steps=steps,
        consequences=tuple(dict.fromkeys(consequences)),
        undo_text=_("Change the receivers, or remove Prometheus, which also ends the self-tests."),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=15.0 + 3.0 * len(steps),
        cancel_effect_text=_("If you cancel, completed nodes stay set up. Run the setup again for the others."),
        icon=ICON,
    )


def _coverage_consequences(state: MonitoringState) -> Iterator[Consequence]:
    text = _(
        "SATA and SAS disks run a short self-test every Sunday and a long one every month, which slows them down. "
        "Virtual disks report nothing."
    )
    yield Consequence(Severity.INFO, _("The nodes report failing and missing disks"), text)
    skipped = [
        item.node for item in state.nodes if item.unreachable or not item.component(NODE_EXPORTER).is_managed_by_app
    ]
    if skipped:
        yield Consequence(Severity.WARN, _("smartd is not set up on {nodes}").format(nodes=summarize_names(skipped)))
    disabled = [rule.name for rule in state.rules if not rule.enabled]
    if 0 < len(disabled) < len(state.rules):
        yield Consequence(Severity.WARN, _("These rules stay disabled"), ", ".join(disabled))
