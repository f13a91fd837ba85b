"""Consul's part of the plans that drain a node of the cluster, undrain it or remove it."""

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.consul.maintenance.plans import maintenance_step
from nasclustergui.subsystems.consul.members.plans import force_leave_step
from nasclustergui.subsystems.consul.model import AclResource, ConsulNode, ConsulState, find_maintenance_check
from nasclustergui.subsystems.consul.planning import instance_loss_consequences, instances_on
from nasclustergui.subsystems.consul.recovery.model import DEFAULT_UNIT

# Stored in Consul, so never translated. An undrain ends only the maintenance mode that a drain has started.
DRAIN_REASON = "Drained by nasclustergui"


def lifecycle_steps(state: ConsulState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    member = state.node_by_profile_name(node)
    if member is None or event == LifecycleEvent.JOIN:
        return LifecycleSteps()
    if event == LifecycleEvent.LEAVE:
        return _leave(state, member)
    return _drain(state, member) if event == LifecycleEvent.DRAIN else _undrain(state, member)


def _drain(state: ConsulState, node: ConsulNode) -> LifecycleSteps:
    instances = instances_on(state, node.name)
    may_have_instances = bool(instances) or not state.token_access.can_read_all(AclResource.SERVICE)
    if not may_have_instances or find_maintenance_check(node.checks):
        return LifecycleSteps()
    if not (node.is_alive and state.has_leader):
        return _mode_unchanged(node)
    step = maintenance_step(node, enable=True, reason=DRAIN_REASON)
    return LifecycleSteps((step,), tuple(instance_loss_consequences(state, instances)))


def _undrain(state: ConsulState, node: ConsulNode) -> LifecycleSteps:
    check = find_maintenance_check(node.checks)
    if check is not None and check.notes != DRAIN_REASON:
        title = _("{node} stays in maintenance mode").format(node=node.display_name)
        return LifecycleSteps(consequences=(Consequence(Severity.INFO, title, check.notes),))
    if node.is_down or not state.has_leader:  # The catalog may have dropped a check that the agent still has.
        return _mode_unchanged(node)
    return LifecycleSteps((maintenance_step(node, enable=False, reason=DRAIN_REASON),) if check else ())


def _mode_unchanged(node: ConsulNode) -> LifecycleSteps:
    title = _("Consul's maintenance mode for {node} cannot be changed now").format(node=node.display_name)
    text = _("Check the maintenance mode on the Consul page once the agent is running and there is a leader.")
    return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, text),))


def _leave(state: ConsulState, node: ConsulNode) -> LifecycleSteps:
    if not (node.is_alive or node.is_down):
        return LifecycleSteps()
    if reason := _why_it_cannot_leave(state, node):
        title = _("Consul still needs {node}").format(node=node.display_name)
        return LifecycleSteps(blockers=(Problem("consul/leave", Severity.CRITICAL, title, reason),))
    title = _("Stop and disable the Consul agent")
    stop = unit_step(node.profile_node, title, UnitVerb.DISABLE_NOW, DEFAULT_UNIT, risk=Risk.CAUTION)
    steps = [stop] if node.is_alive else []
    consequences = instance_loss_consequences(state, instances_on(state, node.name))
    return LifecycleSteps((*steps, force_leave_step(state, node)), tuple(consequences))


def _why_it_cannot_leave(state: ConsulState, node: ConsulNode) -> str:
    if not state.has_leader:
        return _("Consul has no leader.")
    if node.is_server and node.is_alive:
        return _(
            "This node is a Consul server. "
            "Add a replacement, then run “consul leave” on this node and disable its Consul unit."
        )
    return ""
