"""Sample clusters before a shutdown, after one, and with a UPS."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.power.model import NodePower, PowerFacts, ShutdownFacts
from nasclustergui.cluster.power.ups.model import UpsFacts
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.ups import NutState, UpsReading
from nasclustergui.session.state import ClusterState
from tests.recorded.discovery_problems import running
from tests.support import cluster_scenes

NAMES = [node.name for node in cluster_scenes.PROFILE.nodes]
RUNNING = NodePower(running={"etcd": ("etcd.service",), "gluster": ("glusterd.service",), "shares": ("ctdb.service",)})
STOPPED = NodePower(records=frozenset(RUNNING.running), stored_mac_addresses={"02:00:00:00:00:02": "node2"})


def power_facts(node: NodePower, *missing: str) -> PowerFacts:
    nodes = {name: node for name in NAMES if name not in missing}
    return PowerFacts(cluster_scenes.PROFILE, nodes, {name: f"{name} is unreachable." for name in missing})


def shutdown_facts(node: NodePower = RUNNING, *missing: str) -> ShutdownFacts:
    return ShutdownFacts(power_facts(node, *missing), cluster_scenes.healthy())


def ups_facts(**nodes: NutState) -> UpsFacts:
    addresses = {node.name: (node.host,) for node in cluster_scenes.PROFILE.nodes}
    return UpsFacts(shutdown_facts(), dict.fromkeys(NAMES, NutState()) | nodes, addresses=addresses)


def monitoring(status: str = "OL") -> NutState:
    device = UpsReading("ups@nut", tuple(status.split()), charge_percent=80, runtime_seconds=1260, load_percent=31)
    return NutState((device,), is_monitoring=True, is_logged_in=True, managed_files=("upsmon.conf",))


def with_ups(status: str = "OL", **nodes: NutState) -> ClusterState:
    state = running(cluster_scenes.healthy(), **dict.fromkeys(NAMES, NodeDaemons(has_nut=True)))
    return replace(state, discovery=replace(state.discovery, ups=dict.fromkeys(NAMES, monitoring(status)) | nodes))


def troubles() -> Iterator[tuple[str, ClusterState]]:
    yield "the cluster was not started", running(cluster_scenes.healthy(), node1=NodeDaemons(awaits_start=True))
    yield "the UPS is on battery", with_ups("OB RB", node2=NutState())
    yield "the UPS discharges on mains power", with_ups("OL DISCHRG")
    yield "a mount failed at boot", running(cluster_scenes.healthy(), node1=NodeDaemons(missing_mounts=("/shared",)))
