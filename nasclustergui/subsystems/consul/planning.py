"""What Consul's plans share: steps, and the conditions under which something can be changed."""

import posixpath
from collections.abc import Collection, Iterator

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.remote.consul.errors import token_hint
from nasclustergui.subsystems.consul.commands import DRIVER, ApiWriteRequest
from nasclustergui.subsystems.consul.model import SERVER_SERVICE, AclResource, ConsulInstance, ConsulNode, ConsulState
from nasclustergui.subsystems.consul.wording import split_brain_advice, split_brain_text


def api_step(
    title: str, change: ApiWriteRequest, *, risk: Risk = Risk.SAFE, undo: ApiWriteRequest | None = None
) -> Step:
    return Step(
        title=title,
        node="",
        command=change.command,
        driver=DRIVER,
        risk=risk,
        undo_command=undo.command if undo else None,
        undo_text=_("Can be undone") if undo else "",
    )


def remote_datacenter(state: ConsulState) -> str:
    """Return the datacenter to which requests must be forwarded, or "" for the agents' own."""
    return state.datacenter if state.is_remote_datacenter else ""


def require_state(state: ConsulState | None) -> ConsulState:
    if state is None:
        raise InvalidInput(_("Consul could not be read yet."))
    return state


def require_leader(state: ConsulState) -> None:
    if not state.has_leader:
        hint = _("Check that a majority of the Consul servers is running and connected.")
        raise InvalidInput(_("Consul has no leader."), hint=hint)
    if state.split_brain_agents:
        raise InvalidInput(split_brain_text(state.queried_agent, state.split_brain_agents), hint=split_brain_advice())


def require_own_datacenter(state: ConsulState) -> None:
    """Raise InvalidInput unless the agents can be reached and can update the catalog."""
    if state.is_remote_datacenter:
        text = _("This needs an agent in the datacenter {name}.").format(name=state.datacenter)
        raise InvalidInput(text, hint=_("Open the cluster that contains the nodes of that datacenter."))
    require_leader(state)


def not_found_error(state: ConsulState, message: str, *resources: AclResource) -> InvalidInput:
    """Return NotFound only if the token would see the object, since `--ensure` takes that as proof of its absence."""
    if state.token_access.can_read_all(*resources):
        return NotFound(message)
    return InvalidInput(
        _("The requested object does not exist, or the ACL token lacks permission to read it."),
        hint=token_hint(),
        details=message,
    )


def consul_node_name(state: ConsulState, name: str) -> str:
    """Return Consul's name for a node of the profile. Any other name is returned as it is."""
    node = state.node_by_profile_name(name)
    return node.name if node else name


def require_node(state: ConsulState, name: str) -> ConsulNode:
    if name not in state.nodes_by_name:
        raise not_found_error(state, _("Consul has no node “{name}”.").format(name=name), AclResource.NODE)
    return state.nodes_by_name[name]


def require_agent(node: ConsulNode) -> str:
    """Return the profile node on which the node's agent can be reached."""
    if not node.is_alive:
        raise InvalidInput(_("No Consul agent is running on {node}.").format(node=node.display_name), field="nodes")
    if not node.profile_node:
        text = _("Only the agent on {node} can do this, and that node is not in the profile.").format(node=node.name)
        raise InvalidInput(text, field="nodes")
    return node.profile_node


def instance_api_path(action: str, instance_id: str) -> str:
    """Return the agent's endpoint for an instance. Consul accepts IDs that it then redirects to another path."""
    path = f"/v1/agent/service/{action}/{instance_id}"
    if posixpath.normpath(path) != path.removesuffix("/"):
        text = _("Consul's API cannot address the instance ID “{id}”.").format(id=instance_id)
        hint = _("Delete its files below “services” and “checks” in the agent's data directory, and restart the agent.")
        raise InvalidInput(text, hint=hint)
    return path


def reject_server_service(name: str) -> None:
    if name.lower() == SERVER_SERVICE:
        raise InvalidInput(_("Consul manages the service “consul” itself."), field="name")


def require_instances(state: ConsulState, service: str, nodes: Collection[str] = ()) -> list[ConsulInstance]:
    """Return the instances on `nodes`, or on all, of the service with this name or else with this instance ID."""
    candidates = [instance for instance in state.instances if not nodes or instance.node in nodes]
    by_name = [instance for instance in candidates if instance.name == service]
    return _require_any(state, service, by_name or [instance for instance in candidates if instance.id == service])


def require_instance(state: ConsulState, node: str, instance_id: str) -> ConsulInstance:
    instance = find_instance(state, node, instance_id)
    return _require_any(state, instance_id, [instance] if instance else [])[0]


def find_instance(state: ConsulState, node: str, instance_id: str) -> ConsulInstance | None:
    return next((instance for instance in state.instances if (instance.node, instance.id) == (node, instance_id)), None)


def _require_any(state: ConsulState, service: str, instances: list[ConsulInstance]) -> list[ConsulInstance]:
    reject_server_service(service)
    if not instances:
        message = _("No matching instance of “{service}” is registered.").format(service=service)
        raise not_found_error(state, message, AclResource.NODE, AclResource.SERVICE)
    return instances


def instances_on(state: ConsulState, node: str) -> list[ConsulInstance]:
    return [instance for instance in state.instances if instance.node == node and instance.name != SERVER_SERVICE]


def instance_loss_consequences(state: ConsulState, instances: Collection[ConsulInstance]) -> Iterator[Consequence]:
    """Describe what clients find once these instances are no longer offered."""
    withdrawn = set(instances)
    affected = sorted({instance.name for instance in instances if instance.is_available})
    if lost := [name for name in affected if withdrawn.issuperset(state.services[name].available_instances)]:
        title = _("No healthy instance is left of: {services}").format(services=summarize_names(lost))
        yield Consequence(Severity.WARN, title, _("Clients that ask Consul get no address."))
    if kept := sorted(set(affected).difference(lost)):
        title = _("Consul directs clients to other instances of: {services}").format(services=summarize_names(kept))
        yield Consequence(Severity.INFO, title, _("Nothing is stopped, and open connections continue."))
    if not state.token_access.can_read_all(AclResource.NODE, AclResource.SERVICE):
        yield Consequence(Severity.WARN, _("The ACL token does not see all instances"))
