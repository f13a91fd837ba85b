"""Cluster states for failure impact tests. They are freshly read, with all nodes online unless specified."""

import random
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.cluster.reboot.decision import RebootAnswer, decide_reboot
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    Balancer,
    BalancerState,
    HaproxyNode,
    ServerStatus,
    VirtualIp,
    VrrpRouter,
)
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeType
from tests.recorded.pools import peer, state, volume, with_bricks
from tests.support.docker_states import engine, member, service, task


def cluster(
    nodes: int = 4, silent: Collection[str] = (), errors: Mapping[str, NasError] = {}, **states: Any
) -> ClusterState:
    """Return a cluster state. `states` are by subsystem; omitted subsystems are empty."""
    names = [f"node{n}" for n in range(1, nodes + 1)]
    known = {"gluster": GlusterState(status_read_at=1.0), "docker": DockerState(), **states}
    profile = Profile(
        "lab",
        tuple(NodeProfile(name, name) for name in names),
        balancers=("node1",) if "balancer" in known else (),
        etcd=EtcdProfile(("https://node1:2379",) if "etcd" in known else ()),
    )
    seen = tuple(
        NodeState(n, n, connection_state=LinkState.LOST if n in silent else LinkState.ONLINE, last_seen_at=1.0)
        for n in names
    )
    found = {name: now for name, now in known.items() if now is not None}
    return ClusterState(profile, NodesState(seen), found, errors, dict.fromkeys(found, wall_time()))


def reboot_answer(seen: ClusterState, *nodes: int) -> RebootAnswer:
    return decide_reboot(seen, [f"node{n}" for n in nodes], LockStatus()).answer


def with_backlogs(found: Volume, *pending: int) -> Volume:
    """Return the volume with these heal backlogs on its bricks, and 0 on the rest."""
    counts = [*pending, *[0] * len(found.bricks)]
    return with_bricks(found, *({"heal_pending": n} for n in counts[: len(found.bricks)]))


def voters(*up: bool) -> EtcdState:
    leads = up.index(True) + 1 if 2 * sum(up) > len(up) else 0
    members = [Member(n, f"node{n}", f"node{n}", healthy=on, is_leader=n == leads) for n, on in enumerate(up, 1)]
    return EtcdState(tuple(members), read_at=1.0)


def swarm(*services: Any, reachable_managers: int = 3, **more: Any) -> DockerState:
    """Return a swarm of one worker and three managers, of which `reachable_manager_count` are reachable."""
    members = tuple(
        member(n, reachable=n <= reachable_managers, status="ready" if n <= reachable_managers or n > 3 else "down")
        for n in range(1, 5)
    )
    made = DockerState(
        engines=tuple(engine(n) for n in range(1, 5)),
        swarm_id="swarm1",
        has_quorum=2 * reachable_managers > 3,
        manager_count=3,
        reachable_manager_count=reachable_managers,
        queried_manager="node1",
        members=members,
        services=services,
        objects=(),
        read_at=1.0,
        swarm_read_at=1.0,
    )
    return replace(made, **more)


def address(holds: int, *ready: int) -> VirtualIp:
    routers = [
        VrrpRouter(f"node{holds}", "master", True, 100, 100),
        *(VrrpRouter(f"node{n}", "backup", False, 90, 90) for n in ready),
    ]
    return VirtualIp("vip", ("10.0.0.9/24",), 51, "eth0", tuple(routers))


def balancers(*servers: int, hosts: Collection[int] = (1, 2), addresses: tuple[VirtualIp, ...] = ()) -> BalancerState:
    made = tuple(BackendServer(name=f"s{n}", node=f"node{n}", status=ServerStatus.UP) for n in servers)
    return BalancerState(
        tuple(HaproxyNode(f"node{n}", "2.6.12", True) for n in hosts), (Balancer(name="web", servers=made),), addresses
    )


SHAPES = (
    (VolumeType.REPLICATE, 3, {}),
    (VolumeType.REPLICATE, 2, {}),
    (VolumeType.REPLICATE, 4, {}),
    (VolumeType.REPLICATE, 3, {"cluster.quorum-type": "none"}),
    (VolumeType.REPLICATE, 3, {"cluster.server-quorum-type": "server"}),
    (VolumeType.ARBITER, 3, {}),
    (VolumeType.DISPERSE, 3, {}),
    (VolumeType.DISTRIBUTE, 1, {}),
)


def random_cluster(rng: random.Random, nodes: int = 6) -> ClusterState:
    """Return a random, mostly healthy cluster in which some bricks are offline, healing or unknown."""
    volumes = []
    for name in ("a", "b", "c")[: rng.randint(1, 3)]:
        kind, size, options = rng.choice(SHAPES)
        places = [n for _set in range(rng.randint(1, 2)) for n in rng.choices(range(1, nodes + 1), k=size)]
        made = volume(kind, places, name, size=size, options=options)
        odd = [{"online": False, "heal_pending": None}, {"heal_pending": 3}, {"heal_pending": 5}, {"online": None}]
        changes = [rng.choice(odd) if rng.random() < 0.12 else {} for _brick in made.bricks]
        volumes.append(with_bricks(with_backlogs(made), *changes))
    pool = state(*volumes, peers=[peer(n) for n in range(1, nodes + 1)])
    web = service("web", *(task(slot, rng.randint(1, 4)) for slot in range(1, rng.randint(2, 4))))
    tied = service("tied", task(1, 4), constraint="node.hostname==node4")
    return cluster(
        nodes,
        gluster=pool,
        etcd=voters(*(rng.random() > 0.1 for _member in range(rng.choice((1, 3, 5))))),
        docker=swarm(web, tied, reachable_managers=rng.choice((2, 3, 3))),
        balancer=balancers(*rng.sample(range(1, nodes + 1), 2), addresses=(address(1, *rng.sample((2, 3), 1)),)),
    )
