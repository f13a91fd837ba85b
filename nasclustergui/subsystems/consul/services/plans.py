"""Plans that register and deregister services. An instance belongs to its node's agent, not to the catalog."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.services import ServiceDefinition, validate_service
from nasclustergui.subsystems.consul import planning
from nasclustergui.subsystems.consul.checks import (
    CatalogInstanceIs,
)
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.maintenance.plans import LOCKED_RESOURCES, SYNC_TIMEOUT, maintenance_step
from nasclustergui.subsystems.consul.model import ConsulInstance, ConsulNode, ConsulState, find_maintenance_check
from nasclustergui.subsystems.consul.services.registration import (
    definition_fingerprint,
    instance_fingerprint,
    registration_body,
)


def reachable_agents(state: ConsulState) -> tuple[str, ...]:
    """Return the profile nodes on which a service can be registered."""
    return tuple(node.profile_node for node in state.nodes if node.profile_node and node.is_alive)


@rebuildable_from_fresh_state
def plan_register(
    state: ConsulState, service: ServiceDefinition, nodes: Sequence[str], cluster: str, replace_existing: bool = False
) -> Plan:
    """Plan the registration on those of the profile's `nodes` that lack it."""
    planning.require_own_datacenter(state)
    validate_service(service)
    planning.reject_server_service(service.name)
    planning.reject_server_service(service.instance_id)
    if not nodes:
        raise InvalidInput(_("Select at least one node."), field="nodes")
    steps: list[Step] = []
    replaced: list[str] = []
    for name in dict.fromkeys(nodes):
        node = planning.require_node(state, planning.consul_node_name(state, name))
        existing = planning.find_instance(state, node.name, service.instance_id)
        if existing is None or instance_fingerprint(existing) != definition_fingerprint(service, node):
            steps += _register_steps(service, node, existing)
            replaced += [name] if existing else []
    if replaced and not replace_existing:
        text = _("“{service}” is registered with other settings on {nodes}.")
        hint = _("Replace the registration, or use another instance ID.")
        raise NameTaken(text.format(service=service.instance_id, nodes=summarize_names(replaced)), hint=hint)
    if not steps:
        raise AlreadyInEffect(_("“{service}” is already registered with these settings.").format(service=service.name))
    return Plan(
        title=_("Register service {service}").format(service=service.name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(_registration_consequences(service, replaced)),
        undo_text=_("Register it again with its earlier settings.") if replaced else _("Deregister the service."),
        confirmation_name=service.name,
        locked_resources=LOCKED_RESOURCES,
        icon="plus",
        rollback_on_failure=True,
    )


def _register_steps(service: ServiceDefinition, node: ConsulNode, existing: ConsulInstance | None) -> Iterator[Step]:
    agent = planning.require_agent(node)
    names = {"service": service.instance_id, "node": agent}
    title = _("Register {service} on {node}").format(**names)
    query = {"replace-existing-checks": "true"} if existing else {}
    change = ApiWriteRequest("/v1/agent/service/register", query, body=registration_body(service, node), agent=agent)
    is_listed = CatalogInstanceIs(
        node.name, service.instance_id, definition_fingerprint(service, node)
    ).as_postcondition(_("The catalog lists {service} on {node}").format(**names), timeout=SYNC_TIMEOUT)
    if existing is None:
        step = planning.api_step(title, change, undo=_deregistration(node, service.instance_id))
        yield step.with_postconditions(is_listed, after_undo=[_is_not_listed(node, service.instance_id)])
        return
    yield planning.api_step(title, change, risk=Risk.CAUTION).with_postconditions(is_listed)
    if maintenance := find_maintenance_check(existing.checks):  # It is one of the replaced checks.
        step = maintenance_step(node, existing.id, enable=True, reason=maintenance.notes)
        yield replace(step, undo_command=None, undo_text="", undo_postconditions=())


def _registration_consequences(service: ServiceDefinition, replaced: Sequence[str]) -> Iterator[Consequence]:
    if replaced:
        title = _("The registration on {nodes} is replaced").format(nodes=summarize_names(replaced))
        yield Consequence(Severity.WARN, title, _("Its checks, metadata and weights are not kept."))
    if service.check is None:
        yield Consequence(Severity.WARN, _("Without a check, Consul offers the service even when it has stopped"))
    else:
        yield Consequence(Severity.INFO, _("A new instance is critical until its first check passes"))


@rebuildable_from_fresh_state
def plan_deregister(state: ConsulState, service: str, nodes: Sequence[str], cluster: str) -> Plan:
    """Plan the removal of a service, given by name or instance ID, from the profile's `nodes` or from all."""
    planning.require_own_datacenter(state)
    names = [planning.consul_node_name(state, node) for node in nodes]
    return _deregistration_plan(state, service, planning.require_instances(state, service, names), cluster)


@rebuildable_from_fresh_state
def plan_deregister_instance(state: ConsulState, node: str, instance_id: str, cluster: str) -> Plan:
    planning.require_own_datacenter(state)
    return _deregistration_plan(state, instance_id, [planning.require_instance(state, node, instance_id)], cluster)


def _deregistration_plan(state: ConsulState, name: str, instances: Sequence[ConsulInstance], cluster: str) -> Plan:
    nodes = {instance.node: planning.require_node(state, instance.node) for instance in instances}
    consequences = list(planning.instance_loss_consequences(state, instances))
    if down := [node.display_name for node in nodes.values() if node.is_down]:
        title = _("No Consul agent is running on {nodes}").format(nodes=summarize_names(down))
        text = _("Only the catalog's entry is removed. An agent that returns registers its services again.")
        consequences.insert(0, Consequence(Severity.WARN, title, text))
    title = _("A service from an agent's configuration files returns at its next reload")
    consequences.append(Consequence(Severity.INFO, title))
    return Plan(
        title=_("Deregister service {service}").format(service=name),
        cluster=cluster,
        steps=tuple(_deregister_step(nodes[instance.node], instance.id) for instance in instances),
        consequences=tuple(consequences),
        undo_text=_("Register it again with its earlier settings."),
        confirmation_name=name,
        locked_resources=LOCKED_RESOURCES,
        icon="trash-2",
    )


def _deregister_step(node: ConsulNode, instance_id: str) -> Step:
    title = _("Deregister {service} on {node}").format(service=instance_id, node=node.display_name)
    step = planning.api_step(title, _deregistration(node, instance_id), risk=Risk.CAUTION)
    return step.with_postconditions(_is_not_listed(node, instance_id))


def _deregistration(node: ConsulNode, instance_id: str) -> ApiWriteRequest:
    if node.is_alive:
        return ApiWriteRequest(
            planning.instance_api_path("deregister", instance_id), agent=planning.require_agent(node)
        )
    return ApiWriteRequest("/v1/catalog/deregister", body={"Node": node.name, "ServiceID": instance_id})


def _is_not_listed(node: ConsulNode, instance_id: str) -> Postcondition:
    text = _("The catalog no longer lists {service} on {node}").format(service=instance_id, node=node.display_name)
    return CatalogInstanceIs(node.name, instance_id, fingerprint="").as_postcondition(text, timeout=SYNC_TIMEOUT)
