"""Discover the trusted storage pool from one node, and find the parts of it that the profile does not cover.

A `CoverageGap` is such a part: something that runs in the cluster but that the application cannot check.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeService
from nasclustergui.machines.daemons.catalog import GLUSTERFS
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
    with_container_note,
)
from nasclustergui.machines.daemons.detection import DetectedPeer, ProfileProposal, ServiceDetection
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.gluster.commands import pool_list
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST, parse_peers
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.model import GlusterState, Peer

SERVICES = (GLUSTERFS,)
_STANDALONE_SERVICES = frozenset({"ceph", "drbd", "kubernetes"})  # Clusters of these often have no GlusterFS.
_STORED_PEERS_SCRIPT = r"""
for file in /var/lib/glusterd/peers/*; do
    [ ! -f "$file" ] || echo "@peer $(sed -n 's/^hostname[0-9]*=//p' "$file" | tr '\n' ' ')"
done
echo @end
"""


def find_gaps(state: GlusterState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Report peers that are missing from the profile, and bricks that belong to another pool."""
    if not inventory.profile.gluster:
        reason = _("GlusterFS is turned off in the cluster profile.")
        advice = _("Select “Uses GlusterFS” in the cluster settings.")
        for node, _daemons in inventory.nodes_running(GLUSTERFS):
            yield unchecked_service_gap(GLUSTERFS, node, reason, advice, profile_can_fix=True)
    if state is None or not state.peers:
        return
    peer_nodes = [peer.node for peer in state.peers]
    for node, daemons in inventory.nodes_running(GLUSTERFS):
        bricks = [daemon for daemon in daemons if daemon.process_name == "glusterfsd"]
        if bricks and node not in peer_nodes:
            reason = with_container_note(
                _("This node's bricks belong to a different trusted storage pool than the one shown."), bricks
            )
            yield unchecked_service_gap(GLUSTERFS, node, reason, _("Create a separate profile for each pool."))
    # An offline node of the profile cannot be matched to its peer, so that peer would wrongly be reported as missing.
    if inventory.could_be_offline_nodes(peer_nodes):
        return
    for peer in state.peers:
        if not peer.node:
            yield _missing_peer(state, peer)


def extend_profile(inventory: DaemonInventory, _detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Offer to turn GlusterFS on if it runs, or off if a newly discovered cluster is built on something else."""
    profile = inventory.profile
    running = {daemon.service_id for scan in inventory.scans.values() for daemon in scan.daemons}
    if GLUSTERFS.id in running:
        return ProfileProposal(replace(profile, gluster=True), additions=() if profile.gluster else (GLUSTERFS.name,))
    all_scanned = all(node.name in inventory.scans and not inventory.scans[node.name].error for node in profile.nodes)
    is_first_discovery = not any(profile.service(service).nodes for service in NodeService)
    if profile.gluster and all_scanned and is_first_discovery and running & _STANDALONE_SERVICES:
        return ProfileProposal(replace(profile, gluster=False), (_("GlusterFS: turned off, because no node runs it"),))
    return ProfileProposal(profile)


def _missing_peer(state: GlusterState, peer: Peer) -> CoverageGap:
    """Report a peer without SSH access. It is then unknown whether its bricks can cover for those of another node."""
    name = next(iter(peer.hostnames), peer.uuid)
    volumes = [volume for volume in state.volumes if any(brick.host in peer.hostnames for brick in volume.bricks)]
    partners = {brick.node for volume in volumes for brick in volume.bricks if brick.node}
    if not volumes:
        return missing_node_gap(GLUSTERFS, name, _("These peers of the trusted storage pool host no bricks."))
    reason = _("The bricks, disks and services of these peers cannot be checked.")
    # The reboot check then refuses the nodes that share a volume with the peer.
    return missing_node_gap(GLUSTERFS, name, reason, blocks_reboot_of=partners or {state.queried_node})


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Query glusterd for its peers."""
    command = pool_list().as_side_effect_free()
    peers = parse_peers(GlusterResponse(command, node.run(command, job), node.name))
    return ServiceDetection(
        peers=tuple(DetectedPeer(peer.hostnames) for peer in peers if LOCALHOST not in peer.hostnames)
    )


def read_stored_peers(node: Node, job: Job) -> tuple[DetectedPeer, ...]:
    """Read the peers from glusterd's files. They are outdated if the pool has changed since glusterd stopped."""
    lines = run_tagged_script(node, job, _STORED_PEERS_SCRIPT).get("peer", ())
    return tuple(DetectedPeer(tuple(line.split()), is_current_member=False) for line in lines if line)
