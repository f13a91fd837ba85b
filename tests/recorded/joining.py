"""A machine that can join a two-node cluster. Each test overrides the facts that it is about."""

from nasclustergui.cluster.membership.join.checks import run_checks
from nasclustergui.cluster.membership.join.model import JoinFacts, JoinReport
from nasclustergui.core.disks import Disk
from nasclustergui.core.profile import NodeProfile
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatStatus
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection, PortStatus
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.peers.model import NodeConfig

NODES = ("node1", "node2")
ADDRESSES = {"node1": "10.0.0.1", "node2": "10.0.0.2"}
ENDPOINTS = ("https://10.0.0.1:2379", "https://10.0.0.2:2379")
LOGIN = HeartbeatLogin("/pki/ca.crt", "/pki/node.crt", "/pki/node.key")
VERSIONS = {"gluster": "10.3", "etcd": "3.4.23", "etcdctl": "3.4.23"}


def machine(name: str, **more: object) -> MachineInspection:
    facts: dict[str, object] = {
        "hostname": name,
        "addresses": (f"10.0.0.{name[-1]}",),
        "machine_id": f"id-{name}",
        "os_name": "Debian GNU/Linux 12 (bookworm)",
        "os_version": "12",
        "kernel": "6.1.0-13-amd64",
        "ntp_synchronised": True,
        "versions": VERSIONS,
        "unit_states": {"glusterd": "active", "etcd": "inactive"},
    }
    return MachineInspection(**(facts | more))  # type: ignore[arg-type]


def peer(name: str) -> Peer:
    return Peer(f"uuid-{name}", (name,), name, True, PeerState.CONNECTED)


def member(name: str, leader: bool = False) -> Member:
    url = f"https://{ADDRESSES.get(name, '10.0.0.5')}:2379"
    return Member(
        id=1, name=name, node=name, client_urls=(url,), peer_urls=(), healthy=True, is_leader=leader, version="3.4.23"
    )


def inspection(**more: object) -> JoinFacts:
    """Return the inspection result of a suitable new machine that the cluster doesn't know yet."""
    pool = GlusterState((), tuple(map(peer, NODES)), queried_node="node1")
    facts: dict[str, object] = {
        "node": NodeProfile("node5", "10.0.0.5"),
        "other_nodes": NODES,
        "machine": machine("node5"),
        "glusterd_config": NodeConfig("node5", uuid="uuid-new", op_version="100000", version="10.3"),
        "disks": (
            Disk(node="node5", device="/dev/sdb", mount="/bricks/d1", filesystem="xfs", size=1 << 40, free=1 << 40),
        ),
        "heartbeat": HeartbeatStatus(),
        "other_machines": {name: machine(name) for name in NODES},
        "other_glusterd_configs": {n: NodeConfig(n, uuid=f"uuid-{n}", op_version="100000") for n in NODES},
        "clock_offsets": {name: ClockOffset(0.02, 0.01) for name in (*NODES, "node5")},
        "gluster": pool,
        "etcd": EtcdState((member("node1", True), member("node2"))),
        "etcd_endpoints": ENDPOINTS,
        "has_etcd": True,
        "node_addresses": ADDRESSES,
        "address": "10.0.0.5",
        "resolved_by_machine": {name: (address,) for name, address in ADDRESSES.items()},
        "resolved_by_nodes": dict.fromkeys(NODES, ("10.0.0.5",)),
        "outbound_ports": {
            (address, port): PortStatus.OPEN for address in ADDRESSES.values() for port in (24007, 2379)
        },
        "inbound_ports": {
            name: {("10.0.0.5", 24007): PortStatus.OPEN, ("10.0.0.5", 49152): PortStatus.REFUSED} for name in NODES
        },
        "heartbeat_login": LOGIN,
        "heartbeat_login_error": "",
    }
    return JoinFacts(**(facts | more))  # type: ignore[arg-type]


def verdict(look: JoinFacts) -> JoinReport:
    return JoinReport(look, run_checks(look))
