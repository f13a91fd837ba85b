"""Discover the trusted storage pool from one node, and find the parts of it that the profile does not cover.

A `Gap` is such a part: something that runs in the cluster but that the application cannot check.
"""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.catalog import GLUSTERFS
from nasclustergui.machines.daemons.coverage import (
    DaemonInventory,
    Gap,
    missing_node_gap,
    unchecked_service_gap,
    with_container_note,
)
from nasclustergui.machines.daemons.detection import Detection, Neighbour
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.gluster.commands import pool_list
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST, parse_peers
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.model import GlusterState, Peer

SERVICES = (GLUSTERFS,)


def find_gaps(state: GlusterState | None, inventory: DaemonInventory) -> Iterator[Gap]:
    """Report peers that are missing from the profile, and bricks that belong to another pool."""
    if state is None or not state.peers:
        return
    peer_nodes = [peer.node for peer in state.peers]
    for node, daemons in inventory.nodes_running(GLUSTERFS):
        bricks = [daemon for daemon in daemons if daemon.process == "glusterfsd"]
        if bricks and node not in peer_nodes:
            reason = with_container_note(
                _("Its bricks belong to a different trusted storage pool than the one shown."), bricks
            )
            yield unchecked_service_gap(GLUSTERFS, node, reason, _("Create a separate profile for each pool."))
    # An offline node of the profile cannot be matched to its peer, so that peer would wrongly be reported as missing.
    if inventory.could_be_offline_nodes(peer_nodes):
        return
    for peer in state.peers:
        if not peer.node:
            yield _missing_peer(state, peer)


def _missing_peer(state: GlusterState, peer: Peer) -> Gap:
    """Report a peer without SSH access. It is then unknown whether its bricks can cover for those of another node."""
    name = next(iter(peer.hostnames), peer.uuid)
    volumes = [volume for volume in state.volumes if any(brick.host in peer.hostnames for brick in volume.bricks)]
    partners = {brick.node for volume in volumes for brick in volume.bricks if brick.node}
    if not volumes:
        return missing_node_gap(GLUSTERFS, name, _("These peers of the trusted storage pool host no bricks."))
    reason = _("Their bricks, disks and services cannot be checked.")
    # `blocks` are the nodes that the reboot check refuses as a result: those that share a volume with the peer.
    return missing_node_gap(GLUSTERFS, name, reason, blocks=partners or {state.queried_node})


def detect(node: Node, scan: NodeDaemons, job: Job) -> Detection:
    """Query glusterd for its peers."""
    command = pool_list().as_read_only()
    peers = parse_peers(GlusterResponse(command, node.run(command, job), node.name))
    return Detection(neighbours=tuple(Neighbour(peer.hostnames) for peer in peers if LOCALHOST not in peer.hostnames))
