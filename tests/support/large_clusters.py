"""Clusters of any size, with racks, replicated volumes and etcd."""

import time
from collections.abc import Collection

from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.scaling.model import ScalingState
from tests.support import cluster_scenes, monitoring_states


def cluster(nodes: int, racks: int, volumes: int, offline_bricks: Collection[tuple[int, int]] = ()) -> ClusterState:
    """Return a cluster of "nas1" to "nasN" and "vol1" to "volN". Every fourth volume has two replica sets.

    `offline_bricks` are pairs of a volume's number and the index of its brick.
    """
    now = time.time()
    names = [f"nas{number}" for number in range(1, nodes + 1)]
    node_profiles = tuple(
        NodeProfile(name, f"10.0.0.{index + 1}", rack=f"Rack {index * racks // nodes + 1}" if racks else "")
        for index, name in enumerate(names)
    )
    sample = cluster_scenes.sample("node1", now)
    node_states = tuple(
        NodeState(node.name, node.host, node.rack, LinkState.ONLINE, last_seen_at=now, last_sample=sample)
        for node in node_profiles
    )
    gluster = GlusterState(
        volumes=tuple(_volume(number, names, offline_bricks) for number in range(1, volumes + 1)),
        peers=tuple(Peer(name, (name,), name, connected=True, state=PeerState.CONNECTED) for name in names),
        read_at=now,
        status_read_at=now,
    )
    members = tuple(
        Member(index, name, name, healthy=True, is_leader=not index)
        for index, name in enumerate(names[:: nodes // 3][:3])
    )
    states = {
        "gluster": gluster,
        "etcd": EtcdState(members, read_at=now),
        "docker": DockerState(),
        "monitoring": monitoring_states.healthy_monitoring(),
        "scaling": ScalingState(),
        "backup": BackupState(),
    }
    profile = Profile("large", node_profiles, etcd=EtcdProfile(("https://10.0.0.1:2379",)))
    return ClusterState(profile, NodesState(node_states, now), states, read_at=dict.fromkeys(states, now))


def _volume(number: int, names: list[str], offline_bricks: Collection[tuple[int, int]]) -> Volume:
    bricks = []
    for index in range(3 if number % 4 else 6):
        node = names[(number - 1 + index // 3 + index % 3 * (len(names) // 3)) % len(names)]
        bricks.append(
            Brick(
                host=node,
                path=f"/bricks/vol{number}/{index}",
                host_uuid=node,
                node=node,
                online=(number, index) not in offline_bricks,
                size=10 * cluster_scenes.TIB,
                free=(10 + number * 37 % 83) * cluster_scenes.TIB // 10,
                device=f"/dev/vg/vol{number}-{index}",
                heal_pending=0,
            )
        )
    name = f"vol{number}"
    return Volume(name, name, VolumeType.REPLICATE, VolumeStatus.STARTED, tuple(bricks), replica=3)
