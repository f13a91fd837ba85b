"""The preconditions that several operations share. Each function raises InvalidInput."""

from collections.abc import Iterable
from itertools import permutations

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.differences import refuse_verifying
from nasclustergui.subsystems.drbd.health.connections import unrelated_data_finding
from nasclustergui.subsystems.drbd.model import ClusterManager, Presence, Replica, Resource


def refuse_externally_promoted(resource: Resource) -> None:
    """Refuse a change that Pacemaker or drbd-reactor would revert, or treat as a failure."""
    if manager := resource.external_role_manager:
        tool = "pcs, crm" if manager is ClusterManager.PACEMAKER else "drbd-reactorctl"
        raise _managed_error(resource, manager, tool)


def refuse_linstor(resource: Resource) -> None:
    """Refuse a change to the files or disks that LINSTOR owns."""
    if ClusterManager.LINSTOR in resource.external_managers:
        raise _managed_error(resource, ClusterManager.LINSTOR, "linstor")


def refuse_externally_managed(resource: Resource) -> None:
    refuse_externally_promoted(resource)
    refuse_linstor(resource)


def _managed_error(resource: Resource, manager: ClusterManager, tool: str) -> InvalidInput:
    text = _("{resource} is managed by {manager}.").format(resource=resource.name, manager=manager)
    return InvalidInput(text, hint=_("Make this change with {tool} instead.").format(tool=tool))


def refuse_stacked(resource: Resource) -> None:
    if any(replica.host_config and replica.host_config.stacked_on for replica in resource.replicas):
        text = _("{resource} is stacked on another resource.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Change it with drbdadm --stacked."))


def refuse_unrelated_data(resource: Resource) -> None:
    if pairs := resource.unrelated_data_pairs:
        finding = unrelated_data_finding(resource, *pairs[0])
        raise InvalidInput(f"{finding.title}.", hint=finding.advice)


def require_known_state(replicas: Iterable[Replica]) -> None:
    for replica in replicas:
        if replica.presence is Presence.NOT_IN_PROFILE:
            text = _("{node} is not a DRBD node of this profile.").format(node=replica.node)
            raise InvalidInput(text, hint=_("Add it to the DRBD nodes in the cluster settings."), field="node")
        if not replica.is_state_known:
            raise InvalidInput(_("The state of DRBD on {node} is unknown.").format(node=replica.node), field="node")


def select_replicas(resource: Resource, node: str) -> tuple[Replica, ...]:
    """Return the replica on this node, or all of them if `node` is empty. They must have been read."""
    replicas = (resource.replica(node),) if node else resource.replicas
    require_known_state(replicas)
    return replicas


def require_up(resource: Resource, node: str) -> Replica:
    replica = resource.replica(node)
    require_known_state([replica])
    if not replica.is_up:
        text = _("{resource} is down on {node}.").format(resource=resource.name, node=node)
        raise InvalidInput(text, hint=_("Bring the resource up first."), field="node")
    return replica


def require_config_file(resource: Resource, replica: Replica) -> str:
    """Return the path of the file that defines the resource on this node."""
    require_known_state([replica])
    if replica.config is None:
        text = _("No valid configuration file on {node} defines {resource}.")
        raise InvalidInput(text.format(node=replica.node, resource=resource.name))
    return replica.config.file


def require_connected(first: Replica, second: Replica) -> None:
    if not first.peer(second.node).is_connected:
        text = _("{node} is not connected to {peer}.").format(node=first.node, peer=second.node)
        raise InvalidInput(text, hint=_("Connect the nodes first."), field="node")


def require_newest_data(resource: Resource, replica: Replica) -> None:
    """Require that the node has the newest data or, if it is a diskless client, is connected to a node that has."""
    has_access = replica.is_diskless_client and any(
        replica.peer(other.node).is_connected for other in resource.replicas_with_newest_data
    )
    if not has_access and not resource.has_newest_data(replica):
        text = _("The data on {node} is not up to date.").format(node=replica.node)
        raise InvalidInput(text, hint=_("Wait until the node has been resynchronised."), field="node")


def require_synced_replicas(resource: Resource) -> list[Replica]:
    """Return the nodes with disks, which must be connected and up to date, with no verification running."""
    replicas = [require_up(resource, replica.node) for replica in resource.replicas if not replica.is_diskless_client]
    if len(replicas) < 2:
        raise InvalidInput(_("{resource} has no second copy.").format(resource=resource.name))
    for first, second in permutations(replicas, 2):
        require_connected(first, second)
        require_newest_data(resource, first)
    refuse_verifying(resource)
    return replicas


def refuse_in_use(resource: Resource, replica: Replica, *, except_mounts: bool = False) -> None:
    if not replica.is_in_use or (except_mounts and replica.mounts and not replica.holders):
        return
    users = ", ".join(replica.holders or [mount.path for mount in replica.mounts]) or _("opened by a program")
    text = _("{resource} is in use on {node}: {users}.").format(resource=resource.name, node=replica.node, users=users)
    raise InvalidInput(text, hint=_("Stop everything that uses the resource, then demote the node."))


def refuse_dual_primary(resource: Resource) -> None:
    if len(resource.primaries) > 1:
        text = _("{resource} has more than one primary.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Demote one of them first."))
