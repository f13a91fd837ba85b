"""Plans for maintenance mode, in which Consul offers a node's services or one instance to no client."""

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.consul import planning
from nasclustergui.subsystems.consul.checks import (
    MaintenanceModeIs,
)
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.model import (
    NODE_MAINTENANCE_CHECK,
    SERVICE_MAINTENANCE_PREFIX,
    ConsulNode,
    ConsulState,
    find_maintenance_check,
)

LOCKED_RESOURCES = ("consul/catalog",)
SYNC_TIMEOUT = 130.0  # After a failed attempt, an agent updates the catalog again within two minutes.
MAX_REASON_LENGTH = 500


@rebuildable_from_fresh_state
def plan_enable_maintenance(state: ConsulState, name: str, instance_id: str, reason: str, cluster: str) -> Plan:
    """Plan maintenance mode for one instance on the node `name`, or for the whole node if `instance_id` is empty."""
    planning.require_own_datacenter(state)
    node = planning.require_node(state, name)
    instance = planning.require_instance(state, name, instance_id) if instance_id else None
    if find_maintenance_check((instance or node).checks):
        raise AlreadyInEffect(_("{target} is already in maintenance mode.").format(target=_label(node, instance_id)))
    if len(reason) > MAX_REASON_LENGTH or not reason.isprintable():
        text = _("The reason must be one line of up to {length} characters.").format(length=MAX_REASON_LENGTH)
        raise InvalidInput(text, field="reason")
    step = maintenance_step(node, instance_id, enable=True, reason=reason)
    withdrawn = [instance] if instance else planning.instances_on(state, name)
    lasting = Consequence(Severity.INFO, _("Maintenance mode lasts until you end it, also across restarts"))
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(*planning.instance_loss_consequences(state, withdrawn), lasting),
        undo_text=_("End maintenance mode."),
        confirmation_name=node.display_name,
        locked_resources=LOCKED_RESOURCES,
        icon="wrench",
    )


@rebuildable_from_fresh_state
def plan_disable_maintenance(state: ConsulState, name: str, instance_id: str, cluster: str) -> Plan:
    planning.require_own_datacenter(state)
    node = planning.require_node(state, name)
    instance = planning.require_instance(state, name, instance_id) if instance_id else None
    check = find_maintenance_check((instance or node).checks)
    if check is None:
        raise AlreadyInEffect(_("Maintenance mode is not set for {target}.").format(target=_label(node, instance_id)))
    consequence = Consequence(Severity.INFO, _("Instances whose checks pass are offered to clients again"))
    if instance and find_maintenance_check(node.checks):
        consequence = Consequence(Severity.WARN, _("{node} stays in maintenance mode").format(node=node.display_name))
    step = maintenance_step(node, instance_id, enable=False, reason=check.notes)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(consequence,),
        undo_text=_("Start maintenance mode again."),
        locked_resources=LOCKED_RESOURCES,
        icon="play",
    )


def maintenance_step(node: ConsulNode, instance_id: str = "", *, enable: bool, reason: str) -> Step:
    """Return the step that starts maintenance mode or ends it. In that case, `reason` is for its undo."""
    agent = planning.require_agent(node)
    target = _label(node, instance_id)
    path = planning.instance_api_path("maintenance", instance_id) if instance_id else "/v1/agent/maintenance"
    start = ApiWriteRequest(path, {"enable": "true", "reason": reason}, agent=agent)
    end = ApiWriteRequest(path, {"enable": "false"}, agent=agent)
    is_on = _has_mode(node, instance_id, enabled=True)
    is_off = _has_mode(node, instance_id, enabled=False)
    start_title = _("Start maintenance mode for {target}").format(target=target)
    end_title = _("End maintenance mode for {target}").format(target=target)
    if not enable:
        step = planning.api_step(end_title, end, undo=start).with_undo_title(start_title)
        return step.with_postconditions(is_off, after_undo=[is_on])
    step = planning.api_step(start_title, start, risk=Risk.CAUTION, undo=end).with_undo_title(end_title)
    return step.with_postconditions(is_on, after_undo=[is_off])


def _has_mode(node: ConsulNode, instance_id: str, *, enabled: bool) -> Postcondition:
    text = _("Consul shows {target} in maintenance mode") if enabled else _("Consul shows no maintenance for {target}")
    check_id = SERVICE_MAINTENANCE_PREFIX + instance_id if instance_id else NODE_MAINTENANCE_CHECK
    description = text.format(target=_label(node, instance_id))
    return MaintenanceModeIs(node.name, check_id, enabled).as_postcondition(description, timeout=SYNC_TIMEOUT)


def _label(node: ConsulNode, instance_id: str) -> str:
    if not instance_id:
        return node.display_name
    return _("{service} on {node}").format(service=instance_id, node=node.display_name)
