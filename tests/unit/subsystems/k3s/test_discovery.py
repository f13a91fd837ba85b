"""Kubernetes nodes that are not checked, and the servers that are offered for the profile."""

from nasclustergui.machines.daemons.coverage import CoverageGapKind, DaemonInventory
from nasclustergui.machines.daemons.detection import ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.subsystems.k3s.discovery import extend_profile, find_gaps
from tests.support import cluster_scenes
from tests.support.k3s import PROFILE, cluster, node

K3S_NODE = NodeDaemons((Daemon("kubernetes", "k3s-server", unit="k3s.service"),))
KUBEADM_NODE = NodeDaemons((Daemon("kubernetes", "kubelet", unit="kubelet.service"),))


def test_only_k3s_can_be_added_to_the_profile() -> None:
    inventory = DaemonInventory(cluster_scenes.PROFILE, {"node1": K3S_NODE, "node2": KUBEADM_NODE})
    assert {gap.node_name: gap.profile_can_fix for gap in find_gaps(None, inventory)} == {"node1": True, "node2": False}


def test_foreign_and_missing_nodes_are_gaps() -> None:
    inventory = DaemonInventory(PROFILE, {entry.name: K3S_NODE for entry in PROFILE.nodes})
    gaps = find_gaps(cluster(node(9, profile_node=""), nodes=len(PROFILE.nodes) - 1), inventory)
    assert {gap.node_name: gap.kind for gap in gaps} == {
        PROFILE.nodes[-1].name: CoverageGapKind.UNCHECKED_SERVICE,
        "node9": CoverageGapKind.MISSING_NODE,
    }


def test_servers_of_another_cluster_are_not_offered() -> None:
    clusters = {"node3": "other", "node1": "ours", "node2": "ours"}
    detections = {name: ServiceDetection(settings={"role": "server", "cluster": uid}) for name, uid in clusters.items()}
    offer = extend_profile(DaemonInventory(PROFILE, {}), detections)
    assert offer.profile.k3s.nodes == ("node1", "node2")
    assert "node3" in offer.notes[0]
