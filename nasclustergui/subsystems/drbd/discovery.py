"""Find DRBD on nodes that the profile does not list as DRBD nodes, and find their peers."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeService, with_service_nodes
from nasclustergui.machines.daemons.catalog import DRBD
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
    from nasclustergui.subsystems.drbd.model import DrbdState

SERVICES = (DRBD,)


def find_gaps(state: DrbdState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    for node in _unlisted_nodes(inventory):
        reason = _("Only nodes that the profile lists as DRBD nodes are checked.")
        advice = _("Add them to the DRBD nodes in the profile.")
        yield unchecked_service_gap(DRBD, node, reason, advice, profile_can_fix=True)
    if state is None or any(not node.hostname for node in state.nodes):  # A peer may be a node that was never read.
        return
    unlisted_peers = {
        replica.node
        for resource in state.resources
        for replica in resource.replicas
        if replica.host_config
        and inventory.profile.node(replica.node) is None
        and not inventory.find_node_by_address([replica.host_config.address])
    }
    for name in sorted(unlisted_peers):
        yield missing_node_gap(DRBD, name, _("The state of the DRBD resources on that node cannot be checked."))


def detect(node: SshNode, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Return the peers of the node's resources."""
    from nasclustergui.subsystems.drbd.merge import build_state
    from nasclustergui.subsystems.drbd.read import read_snapshot

    neighbours = [
        DetectedPeer(
            (*other.host_config.names[:1], other.host_config.address),
            is_current_member=own.peer(other.node).is_connected,
        )
        for resource in build_state([read_snapshot(node, job)]).resources
        for own in resource.up_replicas
        for other in resource.replicas_except(own.node)
        if other.host_config and other.host_config.address and not is_loopback_or_wildcard(other.host_config.address)
    ]
    return ServiceDetection(tuple(dict.fromkeys(neighbours)))


def extend_profile(inventory: DaemonInventory, _detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    profile = inventory.profile
    new_nodes = _unlisted_nodes(inventory)
    additions = (_("DRBD nodes: {nodes}").format(nodes=", ".join(new_nodes)),) if new_nodes else ()
    return ProfileProposal(with_service_nodes(profile, NodeService.DRBD, (*profile.drbd.nodes, *new_nodes)), additions)


def _unlisted_nodes(inventory: DaemonInventory) -> list[str]:
    return [node for node, _daemons in inventory.nodes_running(DRBD) if node not in inventory.profile.drbd.nodes]
