"""A node that is about to leave a pool of five: node3, with one brick of a replica 3 volume."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.leave.bricks import destinations_for, eligible_disks
from nasclustergui.cluster.membership.leave.model import HostedBrick, NodeRemovalFacts
from nasclustergui.core.disks import Disk
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.machines.joining.model import MachineInspection
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState, DirectoryState, MountEntry
from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_brick
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, Volume
from tests.recorded.pools import GIB, peer, state, volume

NAMES = tuple(f"node{n}" for n in range(1, 6))
PROFILE = Profile(
    "lab",
    tuple(NodeProfile(name, f"10.0.0.{name[-1]}") for name in NAMES),
    etcd=EtcdProfile(("https://10.0.0.1:2379", "https://10.0.0.2:2379", "https://10.0.0.3:2379")),
)
MEMBERS = tuple(
    Member(
        id=n,
        name=f"node{n}",
        node=f"node{n}",
        client_urls=(f"https://10.0.0.{n}:2379",),
        peer_urls=(),
        healthy=True,
        is_leader=n == 1,
    )
    for n in (1, 2, 4)
)
ETCD = EtcdState(MEMBERS, read_at=1000.0)
DATA = volume()
PEERS = tuple(peer(n) for n in range(1, 6))


def disk(node: str, label: str = "d1", free: int = 80, **more: object) -> Disk:
    return Disk(
        node=node,
        device=f"/dev/{label}",
        mount=f"/bricks/{label}",
        filesystem="xfs",
        size=100 * GIB,
        free=free * GIB,
        **more,
    )  # type: ignore[arg-type]


def brick_storage(node: str, path: str, free: int = 80) -> BrickStorageState:
    mount = MountEntry("/dev/sdb", "/".join(path.split("/")[:3]), "xfs", frozenset({"rw"}))
    return BrickStorageState(node, path, DirectoryState.ABSENT, mount=mount, size=100 * GIB, free=free * GIB)


def leaving(
    *volumes: Volume,
    node: str = "node3",
    only: dict[str, str] | None = None,
    disks: Sequence[Disk] = (disk("node4"), disk("node5")),
    alive: bool = True,
    etcd: EtcdState | None = ETCD,
    pool: GlusterState | None = None,
    peers: Sequence[Peer] = PEERS,
) -> NodeRemovalFacts:
    """Return the inspection result for the leaving node. `only` maps bricks to why they must not be removed."""
    pool = pool or state(*(volumes or (DATA,)), peers=peers)
    machine = MachineInspection(node, (f"10.0.0.{node[-1]}",)) if alive else None
    look = JoinFacts(NodeProfile(node, f"10.0.0.{node[-1]}"), "worker", NAMES, machine=machine, gluster=pool, etcd=etcd)
    member = next((m for m in etcd.members if m.node == node), None) if etcd is not None else None
    leaver = DemotionCandidate(node, etcd, member, None) if etcd is not None else None
    drains = etcd.drains if etcd is not None else {}
    fit = eligible_disks(disks, node, pool, drains)
    found = NodeRemovalFacts(look, pool, "" if alive else "it is off", leaver, (), drains=drains, user="anna@desk")
    mine = [volume for volume in pool.volumes for _n in _first_own_brick(found, volume)]
    return replace(found, bricks=tuple(_held(found, volume, only or {}, fit) for volume in mine))


def _first_own_brick(found: NodeRemovalFacts, volume: Volume) -> list[int]:
    return [n for n, brick in enumerate(volume.bricks) if brick.node == found.node][:1]


def _held(found: NodeRemovalFacts, volume: Volume, only: dict[str, str], disks: Sequence[Disk]) -> HostedBrick:
    brick = next(b for b in volume.bricks if b.node == found.node)
    grounds = {
        (d.node, f"{d.mount}/{volume.name}{suffix}"): brick_storage(
            d.node, f"{d.mount}/{volume.name}{suffix}", d.free // GIB
        )
        for d in disks
        for suffix in ("", "-2", "-3")
    }
    why = only.get(brick.name)
    copy = OnlyGoodCopy(volume.name, brick.name, 1, 1, why) if why else None
    own = BrickStorageState(
        found.node, brick.path, DirectoryState.PRESENT, mount=MountEntry("/dev/sdb", "/bricks/d1", "xfs")
    )
    places = destinations_for(volume, brick, disks, found.gluster, grounds)
    return HostedBrick(volume, brick, diagnose_brick(found.gluster, volume, brick, own), copy, places)


def drained(node: str, why: str = "new disks") -> EtcdState:
    return replace(ETCD, drains={node: DrainMarker(node, "anna@desk", 1000.0, why)})
