"""Find Samba and CTDB on nodes that the profile does not list as share nodes, and find CTDB's other members."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeService, with_service_nodes
from nasclustergui.machines.daemons.catalog import CTDB, NFS_GANESHA, ClusterService
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
)
from nasclustergui.machines.daemons.detection import (
    DetectedPeer,
    ProfileProposal,
    ServiceDetection,
    is_loopback_or_wildcard,
)
from nasclustergui.machines.daemons.model import NodeDaemons

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.node import SshNode
    from nasclustergui.subsystems.share.model.state import ShareState

SAMBA = ClusterService("samba", "Samba", ("smbd",))
SERVICES = (CTDB, SAMBA, NFS_GANESHA)


def find_gaps(state: ShareState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    yield from _ganesha_gaps(state, inventory)
    for node, daemons in inventory.nodes_running(CTDB):
        if any(daemon.in_container for daemon in daemons):
            yield unchecked_service_gap(
                CTDB, node, _("The service runs in a container."), _("Check it with its own tools before a reboot.")
            )
    for node, service in _unlisted_nodes(inventory).items():
        reason = _("Only nodes that the profile lists as share nodes are checked.")
        gap = unchecked_service_gap(
            service, node, reason, _("Add them to the share nodes in the profile."), profile_can_fix=True
        )
        # Many NAS machines run a Samba of their own, on which the cluster does not depend.
        yield replace(gap, blocks_reboot_of=frozenset()) if service is SAMBA else gap
    members = state.ctdb.members if state and state.ctdb else ()
    names = [
        member.node if inventory.profile.node(member.node) else inventory.find_node_by_address([member.address])
        for member in members
    ]
    if not inventory.could_be_offline_nodes(names):
        for member, name in zip(members, names, strict=True):
            if not name:
                yield missing_node_gap(CTDB, member.address, _("The node's mounts and users cannot be checked."))


def _ganesha_gaps(state: ShareState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    for node, daemons in inventory.nodes_running(NFS_GANESHA):
        is_foreign = state is not None and state.nfs.server(node).has_unmanaged_server
        if is_foreign or node not in inventory.profile.share.nodes or any(daemon.in_container for daemon in daemons):
            reason = _("Only the exports of the Shares page are checked.")
            yield unchecked_service_gap(NFS_GANESHA, node, reason, _("Check it with its own tools before a reboot."))


def detect(node: SshNode, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Return the other members of the node's CTDB cluster."""
    from nasclustergui.subsystems.share.parse.status import parse_status
    from nasclustergui.subsystems.share.query import query_node

    if not scan.daemons_of(CTDB.id):
        return ServiceDetection()
    status = query_node(node, "status", parse_status, job)
    neighbours = (
        DetectedPeer((member.address,), is_current_member=member.is_active)
        for member in (status.ctdb.members if status.ctdb else ())
        if member.address != status.private_address and not is_loopback_or_wildcard(member.address)
    )
    return ServiceDetection(tuple(neighbours))


def extend_profile(inventory: DaemonInventory, _detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    new_nodes = _unlisted_nodes(inventory)
    profile = with_service_nodes(inventory.profile, NodeService.SHARE, (*inventory.profile.share.nodes, *new_nodes))
    return ProfileProposal(
        profile, (_("Share nodes: {nodes}").format(nodes=", ".join(new_nodes)),) if new_nodes else ()
    )


def _unlisted_nodes(inventory: DaemonInventory) -> dict[str, ClusterService]:
    """Return each unlisted node with CTDB, or else Samba, if it runs that outside a container."""
    found: dict[str, ClusterService] = {}
    for service in (CTDB, SAMBA):
        for node, daemons in inventory.nodes_running(service):
            if node not in inventory.profile.share.nodes and not all(daemon.in_container for daemon in daemons):
                found.setdefault(node, service)
    return found
