"""Combine the setup and removal of Grafana with those of its load balancer."""

from dataclasses import replace
from typing import NamedTuple

from nasclustergui.cluster.grafana.read import GrafanaFacts
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.service_catalog import GRAFANA_PORT
from nasclustergui.subsystems.balancer import plans as balancer_plans
from nasclustergui.subsystems.balancer.edits import read_spec
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from nasclustergui.subsystems.monitoring.grafana.model import UNIT, GrafanaSpec
from nasclustergui.subsystems.monitoring.grafana.plans import (
    plan_remove_grafana,
    plan_set_up_grafana,
    require_usable_node,
)

_TIMEOUTS = (("connect", "5s"), ("client", "1m"), ("server", "2m"), ("tunnel", "1h"))
_BALANCER = BalancerSpec(UNIT, check="/api/health", timeouts=_TIMEOUTS)


class GrafanaFrontend(NamedTuple):
    """Where the load balancer offers Grafana: an address with port, or "" for nowhere, and a PEM file for TLS."""

    bind: str = ""
    certificate: str = ""


def current_frontend(facts: GrafanaFacts) -> GrafanaFrontend:
    current = _current_balancer(facts)
    return GrafanaFrontend(" ".join(current.binds), current.certificate) if current else GrafanaFrontend()


def plan_setup(
    facts: GrafanaFacts, spec: GrafanaSpec, frontend: GrafanaFrontend, *, reset_password: bool = False
) -> Plan:
    """Plan Grafana together with the creation, change or deletion of its load balancer."""
    balancer_plan = _balancer_change(facts, spec.node, frontend) if frontend.bind else _balancer_deletion(facts)
    spec = replace(spec, balancer_addresses=_balancer_addresses(facts) if frontend.bind else ())
    try:
        plan = plan_set_up_grafana(facts.grafana, spec, facts.profile, reset_password=reset_password)
    except AlreadyInEffect:
        if balancer_plan is None:
            raise
        return _with_confirmation(balancer_plan)
    if frontend.bind and not frontend.certificate:
        warning = Consequence(Severity.WARN, _("Without a certificate, browsers send passwords unencrypted"))
        plan = replace(plan, consequences=(warning, *plan.consequences))
    return _followed_by(plan, balancer_plan) if frontend.bind else _preceded_by(plan, balancer_plan)


def plan_removal(facts: GrafanaFacts) -> Plan:
    balancer_plan = _balancer_deletion(facts)
    try:
        return _preceded_by(plan_remove_grafana(facts.grafana, facts.profile.name), balancer_plan)
    except NotFound:
        if balancer_plan is None:
            raise
        return _with_confirmation(balancer_plan)


@rebuildable_from_fresh_state
def _with_confirmation(plan: Plan) -> Plan:
    """Confirm HAProxy's configuration once all nodes run it. A later rollback would undo only half of the change."""
    title = _("Confirm the configuration")
    confirmations = (
        balancer_plans.confirm_step(title, step.node, step.file_change.new) for step in plan.steps if step.file_change
    )
    warnings = tuple(item for item in plan.consequences if item.severity >= Severity.WARN)
    return replace(plan, steps=(*plan.steps, *confirmations), consequences=warnings, undo_text="")


def _preceded_by(plan: Plan, deletion: Plan | None) -> Plan:
    """Delete the load balancer first: a pending configuration is rolled back if a server goes down meanwhile."""
    if deletion is None:
        return plan
    deletion = _with_confirmation(deletion)
    return replace(
        plan,
        steps=(*deletion.steps, *plan.steps),
        consequences=(*plan.consequences, *deletion.consequences),
        locked_resources=(*plan.locked_resources, *deletion.locked_resources),
    )


def _followed_by(plan: Plan, follow_up: Plan | None) -> Plan:
    if follow_up is None:
        return plan
    follow_up = _with_confirmation(follow_up)
    return replace(
        plan,
        follow_up_recipe=follow_up.rebuild_recipe,
        consequences=(*plan.consequences, *follow_up.consequences),
        listening_services=follow_up.listening_services,
    )


def _current_balancer(facts: GrafanaFacts) -> BalancerSpec | None:
    """Raises NasError if Grafana has a load balancer whose configuration cannot be read."""
    if facts.balancer is None or not (facts.balancer.balancer(UNIT) or facts.grafana.spec.balancer_addresses):
        return None
    config = balancer_plans.require_common_config(facts.balancer)
    return read_spec(config, UNIT) if facts.balancer.balancer(UNIT) else None


def _balancer_addresses(facts: GrafanaFacts) -> tuple[str, ...]:
    nodes = [facts.grafana.node(name) for name in facts.profile.balancers]
    addresses = {address for node in nodes if node for address in node.addresses}
    if None in nodes:  # An unreachable node keeps its access
        addresses.update(facts.grafana.spec.balancer_addresses)
    return tuple(sorted(addresses))


def _balancer_change(facts: GrafanaFacts, node: str, frontend: GrafanaFrontend) -> Plan | None:
    if facts.balancer is None:
        raise InvalidInput(_("The cluster has no HAProxy nodes."), field="binds")
    binds = tuple(frontend.bind.split())
    if node in facts.profile.balancers and any(bind.endswith(f":{GRAFANA_PORT}") for bind in binds):
        raise InvalidInput(_("Grafana itself needs port 3000 of {node}.").format(node=node), field="binds")
    addresses = require_usable_node(facts.grafana, node).addresses
    servers = tuple(ServerSpec("grafana", join_host_port(address, GRAFANA_PORT)) for address in addresses[:1])
    current = _current_balancer(facts)
    desired = replace(current or _BALANCER, binds=binds, certificate=frontend.certificate, servers=servers)
    if current is None:
        return balancer_plans.plan_create(facts.balancer, desired, facts.profile.name)
    return None if desired == current else balancer_plans.plan_change(facts.balancer, UNIT, desired, facts.profile.name)


def _balancer_deletion(facts: GrafanaFacts) -> Plan | None:
    if facts.balancer is None or facts.balancer.balancer(UNIT) is None:
        return None
    return balancer_plans.plan_delete(facts.balancer, UNIT, facts.profile.name)
