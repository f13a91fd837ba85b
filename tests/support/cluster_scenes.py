"""A sample cluster: seven nodes in three racks, one of them unreachable and one with a failed brick."""

import math
import time
from dataclasses import replace

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.scaling.model import ScalingState
from tests.support import monitoring_states, storage_scenes

GIB = 2**30
TIB = 2**40
RACKS = {"node1": "Rack A", "node4": "Rack A", "node2": "Rack B", "node5": "Rack B"}
NAMES = ("node1", "node4", "node2", "node5", "node3", "node6", "edge1")
ADDRESSES = {name: f"10.20.0.{10 + int(name[-1])}" for name in NAMES} | {"edge1": "10.20.0.21"}
CPU = {"node1": 34, "node4": 21, "node2": 41, "node5": 18, "node3": 29, "node6": 25, "edge1": 12}
PROFILE = Profile(
    "fra-storage",
    tuple(
        NodeProfile(n, ADDRESSES[n], rack=RACKS.get(n, "Rack C"), role="edge" if n == "edge1" else "") for n in NAMES
    ),
    location="Frankfurt",
    etcd=EtcdProfile(tuple(f"https://10.20.0.1{n}:2379" for n in (1, 2, 3))),
)


def sample(name: str, at: float) -> NodeMetricsSample:
    """Return a sample of a busy but healthy node."""
    disks = (
        FileSystem("/dev/sda1", "ext4", "/", 60 * GIB, 41 * GIB),
        FileSystem("/dev/sdd", "xfs", "/bricks/sdd", 12 * TIB, 4 * TIB),
    )
    total = 32 * GIB
    return NodeMetricsSample(
        at=at,
        uptime=8880.0,
        load=1.2,
        cpu_percent=CPU[name],
        memory_total=total,
        memory_available=round(total * 0.45),
        read_rate=31e7,
        write_rate=10e7,
        receive_rate=14e6,
        send_rate=12e6,
        filesystems=disks,
    )


def nodes(now: float | None = None) -> NodesState:
    """Return six online nodes, and edge1, which was last seen ten minutes ago."""
    at = time.time() if now is None else now
    states = []
    for node in PROFILE.nodes:
        silent = node.name == "edge1"
        seen = at - 591 if silent else at
        states.append(
            NodeState(
                name=node.name,
                host=node.host,
                rack=node.rack,
                connection_state=LinkState.LOST if silent else LinkState.ONLINE,
                error=f"{node.name}: {_('no answer within {time}').format(time='10 s')}" if silent else "",
                hint=_("Check its power and its network cable.") if silent else "",
                last_seen_at=seen,
                last_sample=sample(node.name, seen),
                os_name="Debian GNU/Linux 12 (bookworm)",
                kernel="6.1.0-28-amd64",
                cores=8,
            )
        )
    return NodesState(tuple(states), at)


def etcd(leader: str = "node1") -> EtcdState:
    """Return three healthy etcd members."""
    members = tuple(
        Member(n, f"node{n}", f"node{n}", healthy=True, is_leader=f"node{n}" == leader, version="3.4.23", raft_term=42)
        for n in (1, 2, 3)
    )
    alive = tuple(Registration(name) for name in NAMES)
    return EtcdState(members, alive, read_at=time.time(), expected_nodes=NAMES)


def cluster(gluster: GlusterState | None = None, **errors: NasError) -> ClusterState:
    """Return a freshly read cluster. `gluster` defaults to a degraded pool."""
    now = time.time()
    pool = gluster or storage_scenes.pool(at=now)
    return ClusterState(
        PROFILE,
        nodes(now),
        {"gluster": pool, "docker": DockerState(), "etcd": etcd()}
        | {"monitoring": monitoring_states.healthy_monitoring(), "scaling": ScalingState(), "backup": BackupState()},
        errors,
        dict.fromkeys(("gluster", "etcd", "docker"), now) if not errors else {"gluster": now - 600},
    )


def healthy() -> ClusterState:
    """Return the same cluster without any problems."""
    state = cluster(storage_scenes.pool(storage_scenes.healthy(), storage_scenes.archive(), at=time.time()))
    good = tuple(
        replace(n, connection_state=LinkState.ONLINE, error="", hint="", last_seen_at=state.nodes.read_at)
        for n in state.nodes.nodes
    )
    return replace(state, nodes=NodesState(good, state.nodes.read_at))


def empty() -> ClusterState:
    """Return the cluster before its first reading."""
    waiting = tuple(NodeState(n.name, n.host, n.rack) for n in PROFILE.nodes)
    return ClusterState(PROFILE, NodesState(waiting, time.time()))


def metrics_store(seconds: int = 900) -> SeriesStore:
    """Return 15 minutes of metrics with a one-minute gap."""
    store = SeriesStore()
    now = time.time()
    for age in range(seconds, -1, -1):
        at = now - age
        for n, name in enumerate(NAMES):
            base = sample(name, at)
            wave = math.sin(age / 40 + n) + 0.4 * math.sin(age / 7 + 2 * n)
            if 330 < age < 400:
                if age == 365:
                    store.record_gap(name, at)
                continue
            store.record(
                name,
                replace(
                    base,
                    cpu_percent=base.cpu_percent + 6 * wave,
                    read_rate=4e8 + 5e7 * wave,
                    write_rate=1.5e8 - 3e7 * wave,
                    receive_rate=2.1e7 + 4e6 * wave,
                    send_rate=1.2e7 + 3e6 * wave,
                ),
            )
    return store
