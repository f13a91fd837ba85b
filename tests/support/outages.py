"""Cluster states in which nodes have lost power."""

from dataclasses import replace

from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.model import PeerState
from tests.recorded import pools
from tests.recorded.states import having
from tests.support import cluster_scenes


def with_failures(powered_off: tuple[int, ...] = (), offline_bricks: tuple[int, ...] = ()) -> ClusterState:
    """Return a cluster with a volume and etcd on nodes 1 to 3, in which these nodes and bricks have failed."""
    state = cluster_scenes.healthy()
    names = {f"node{n}" for n in powered_off}
    nodes = tuple(
        replace(node, connection_state=LinkState.LOST, error="no route to host") if node.name in names else node
        for node in state.nodes.nodes
    )
    offline = {*powered_off, *offline_bricks}
    bricks = ({"online": False} if n in offline else {"heal_pending": 12 if offline else 0} for n in (1, 2, 3))
    peers = [pools.peer(n, PeerState.DISCONNECTED if n in powered_off else PeerState.CONNECTED) for n in (1, 2, 3, 4)]
    etcd = cluster_scenes.etcd()
    has_quorum = len(names & {"node1", "node2", "node3"}) < 2
    members = tuple(
        replace(member, healthy=member.node not in names, is_leader=member.is_leader and has_quorum)
        for member in etcd.members
    )
    return having(
        replace(state, nodes=replace(state.nodes, nodes=nodes)),
        gluster=pools.state(pools.with_bricks(pools.volume(), *bricks), peers=peers),
        etcd=replace(etcd, members=members),
    )
