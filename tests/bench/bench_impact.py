"""Failure impact with 200 nodes and 500 volumes: one reboot check, and all critical combinations of up to two
nodes.
"""

import random
from collections.abc import Iterator

from nasclustergui.cluster.impact.engine import critical_node_sets
from nasclustergui.cluster.impact.simulation import fault_tolerance
from nasclustergui.cluster.reboot.decision import decide_reboot
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.cluster_lock import LockStatus
from tests.bench.measure import Figure, cpu_ms, fraction, multiple
from tests.recorded.pools import peer, state, volume
from tests.support.docker_states import engine, member, service, task
from tests.support.impact_states import cluster, swarm, voters, with_backlogs

NODES = 200
VOLUMES = 500
SERVICES = 200
TINY = {"NODES": 8, "VOLUMES": 3, "SERVICES": 2}


def run() -> Iterator[Figure]:
    """Measure CPU time with two replica 3 sets per volume and a swarm on all nodes."""
    rng = random.Random(1)
    numbers = range(1, NODES + 1)
    volumes = (
        with_backlogs(volume(nodes=[*rng.sample(numbers, 3), *rng.sample(numbers, 3)], name=f"v{n}", size=3))
        for n in range(VOLUMES)
    )
    services = (
        service(f"s{n}", *(task(slot, rng.choice(numbers)) for slot in range(1, rng.randint(2, 5))))
        for n in range(SERVICES)
    )
    docker = swarm(*services, members=tuple(member(n) for n in numbers), engines=tuple(engine(n) for n in numbers))
    pool = state(*volumes, peers=[peer(n) for n in numbers])
    seen = cluster(NODES, gluster=pool, docker=docker, etcd=voters(*[True] * 5))
    one = cpu_ms(lambda: decide_reboot(seen, ["node7"], LockStatus()), 9)
    baseline = cpu_ms(lambda: find_problems(seen), 9)
    yield multiple(
        "a reboot check / finding the cluster's problems", one, baseline, 2, f"{one:.0f} ms / {baseline:.0f} ms"
    )
    every = cpu_ms(lambda: fault_tolerance(seen), 3)
    pairs = NODES * (NODES - 1) // 2
    detail = f"{every:.0f} ms; {len(critical_node_sets(seen, 2))} sets of nodes stop something"
    yield fraction(f"all {pairs:,} pairs of nodes / a reboot check for each", every, one * pairs, 100, detail)
