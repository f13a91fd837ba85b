"""Sample clusters with services that run but are not checked."""

import time
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.profile import EtcdProfile
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.model import NodesState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.discovery import DiscoveryState, Dismissal
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState
from nasclustergui.subsystems.gluster.model import PeerState
from tests.recorded.states import having
from tests.support import cluster_scenes

ETCD = Daemon("etcd", "etcd", unit="etcd.service")
CEPH = Daemon("ceph", "ceph-osd", unit="ceph-osd@0.service")


def running(state: ClusterState, **nodes: tuple[Daemon, ...] | NodeDaemons) -> ClusterState:
    """Return the state with a fresh scan in which the given nodes run these daemons and the others none."""
    scans = {node.name: NodeDaemons() for node in state.nodes.nodes}
    scans |= {name: found if isinstance(found, NodeDaemons) else NodeDaemons(found) for name, found in nodes.items()}
    return replace(state, discovery=DiscoveryState(scans=scans, read_at=time.time()))


def dismissed(state: ClusterState, *keys: str) -> ClusterState:
    dismissals = dict.fromkeys(keys, Dismissal("anna@desk", 1_700_000_000.0, "a test installation"))
    return replace(state, discovery=replace(state.discovery, dismissals=dismissals))


def without_etcd(state: ClusterState) -> ClusterState:
    return replace(having(state, etcd=None, scaling=None), profile=replace(state.profile, etcd=EtcdProfile()))


def balanced_smb(*daemons: Daemon) -> ClusterState:
    """Return a cluster whose load balancer spreads SMB clients over two nodes that run these daemons."""
    servers = tuple(BackendServer(f"node{n}", address=f"10.20.0.1{n}:445", node=f"node{n}") for n in (1, 2))
    balancer = Balancer("smb", "smb", ("10.20.0.100:445",), mode="tcp", servers=servers)
    scan = NodeDaemons(daemons, listening_ports=(445,))
    return running(
        having(cluster_scenes.healthy(), balancer=BalancerState(balancers=(balancer,))), node1=scan, node2=scan
    )


def reinstalled() -> ClusterState:
    """Return a cluster whose node4 has a fresh system, which the pool rejects."""
    healthy = cluster_scenes.healthy()
    pool = healthy.states_by_subsystem["gluster"]
    peers = tuple(replace(peer, state=PeerState.REJECTED) if peer.node == "node4" else peer for peer in pool.peers)
    return running(having(healthy, gluster=replace(pool, peers=peers)), node4=NodeDaemons(is_unconfigured=True))


def with_new_host_key(state: ClusterState, *names: str) -> ClusterState:
    """Return the state in which these nodes are refused, because their host keys have changed."""
    nodes = tuple(
        replace(node, connection_state=LinkState.LOGIN_REFUSED, host_key_untrusted=True, has_new_host_key=True)
        if node.name in names
        else node
        for node in state.nodes.nodes
    )
    return replace(state, nodes=NodesState(nodes, state.nodes.read_at))


def troubles() -> Iterator[tuple[str, ClusterState]]:
    healthy = cluster_scenes.healthy()
    yield "Ceph runs unchecked", running(healthy, node4=(CEPH,))
    yield "etcd is not in the profile", running(without_etcd(healthy), node1=(ETCD,), node2=(ETCD,))
    yield "a node was reinstalled", reinstalled()
    yield "glusterd has lost its files", running(reinstalled(), node4=NodeDaemons(has_no_gluster_peers=True))
    yield "a rebuild is unfinished", running(healthy, node3=NodeDaemons(rebuilt_from="node3"))
    yield "a replacement is unfinished", running(healthy, node4=NodeDaemons(rebuilt_from="node3"))
    etcd = cluster_scenes.etcd()
    registrations = (*etcd.registrations, Registration("old", "192.0.2.9", replaced_by="node3"))
    yield "a replaced machine is back", having(healthy, etcd=replace(etcd, registrations=registrations))
    discovery = replace(healthy.discovery, missed_node_changes=("node5 was added at 192.0.2.5.",))
    yield "the profile is outdated", replace(healthy, discovery=discovery)
    yield "SMB is balanced without CTDB", balanced_smb()
    yield "a node cannot be scanned", running(healthy, node1=NodeDaemons(error="node1: no answer within 15 s"))
