"""Compare the predicted effect of a reboot with what a real client can read and write, and run a maintenance.

A sample of one node and one pair is tested. Set IMPACT to another seed, or to "all" for every node and pair.
"""

import json
import os
import random
from dataclasses import replace
from itertools import combinations

import pytest

from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.probes import ProbeLevel
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json, run_cli, wait_for_state
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {**CEPH_LAB, "nodes": 4, "ceph": 4}  # node4 has no monitor, so some pairs leave a quorum
REPLICATED = {"three-two": (3, 2), "three-three": (3, 3), "two-one": (2, 1)}
POOLS = (*REPLICATED, "erasure")
# Reads and writes objects in all placement groups. It waits long for the pools that should work, then a little longer.
CLIENT = """
import json, os, sys, time, rados
pools, expected = json.loads(sys.argv[1])
client = rados.Rados(conffile="", conf={"client_mount_timeout": "120" if expected else "5"})
try:
    client.connect()
    contexts = {pool: client.open_ioctx(pool) for pool in pools}
except rados.TimedOut:
    contexts = {}
requests = {}
for pool, context in contexts.items():
    requests[pool, "write"] = [context.aio_write_full(str(n), b"data") for n in range(48)]
    requests[pool, "read"] = [context.aio_read(str(n), 4, 0, lambda *_: None) for n in range(48)]
def working(kind):
    done = lambda request: request.is_complete() and request.get_return_value() >= 0
    return [pool for pool in contexts if all(map(done, requests[pool, kind]))]
deadline = time.monotonic() + 120
while not set(expected) <= set(working("read")) and time.monotonic() < deadline:
    time.sleep(0.5)
time.sleep(4)
print(json.dumps({kind: working(kind) for kind in ("read", "write")}), flush=True)
os._exit(0)
"""


def scenarios() -> list[tuple[int, ...]]:
    singles, pairs = (list(combinations((1, 2, 3, 4), size)) for size in (1, 2))
    seed = os.environ.get("IMPACT", "1")
    if seed == "all":
        return singles + pairs
    generator = random.Random(seed)
    return [generator.choice(singles), generator.choice([pair for pair in pairs if 4 in pair])]


@pytest.fixture(scope="module", autouse=True)
def _pools(cluster: Lab) -> None:
    commands = ["osd erasure-code-profile set small k=2 m=1", "osd pool create erasure 4 4 erasure small"]
    for pool, (size, min_size) in REPLICATED.items():
        commands += [f"osd pool create {pool} 4", f"osd pool set {pool} size {size}"]
        commands.append(f"osd pool set {pool} min_size {min_size}")
    ceph.run_commands(cluster.spec, *commands, *(f"osd pool application enable {pool} test" for pool in POOLS))


def is_settled(state: CephState) -> bool:
    daemons_run = all(osd.is_up for osd in state.osds) and all(monitor.in_quorum for monitor in state.monitors)
    return daemons_run and all(
        state.placement_groups_of(pool)
        and all(groups.is_clean and len(groups.acting) == pool.size for groups in state.placement_groups_of(pool))
        for pool in state.pools
    )


def monitors_have_noticed(lab: Lab, stopped: tuple[int, ...]) -> bool:
    """Until its lease expires, a monitor admits clients even if all the others have stopped."""
    survivor = min({1, 2, 3} - set(stopped))
    status = json.loads(lab.exec(survivor, "ceph", "daemon", f"mon.node{survivor}", "mon_status").stdout)
    return not any(rank + 1 in stopped for rank in status["quorum"])


@pytest.mark.parametrize("numbers", scenarios(), ids=str)
def test_prediction_matches_a_real_client(cluster: Lab, session: Session, numbers: tuple[int, ...]) -> None:
    state = wait_for_state(session, is_settled)
    scenario = FailureScenario(frozenset(f"node{n}" for n in numbers))
    approved = [
        pool
        for pool in POOLS
        if all(
            effect.harm < Harm.UNKNOWN for effect in CEPH.impact(replace(state, pools=(state.pool(pool),)), scenario)
        )
    ]
    units = [(n, f"ceph-osd@{n - 1}") for n in numbers] + [(n, f"ceph-mon@node{n}") for n in numbers if n != 4]
    try:
        for n, unit in units:
            cluster.exec(n, "systemctl", "stop", unit)
        assert wait_until(lambda: monitors_have_noticed(cluster, numbers), WAIT_SECONDS, pause=2)
        output = cluster.exec(1, "/usr/bin/python3", "-c", CLIENT, json.dumps([POOLS, approved]), timeout=400).stdout
    finally:
        for n, unit in reversed(units):
            cluster.exec(n, "systemctl", "start", unit)
    print(numbers, output)
    assert json.loads(output) == {"read": approved, "write": approved}


def test_osd_whose_key_is_gone_would_not_start(cluster: Lab, session: Session) -> None:
    state = wait_for_state(session, is_settled)

    def titles() -> list[str]:
        effects = CEPH.check_reboot(state, session.require_manager(CEPH), session, frozenset({"node2"}), Job("check"))
        return [f"{effect.title}: {effect.text}" for effect in effects if effect.harm is Harm.OUTAGE]

    assert not titles()
    cluster.sh(1, "ceph auth get osd.1 -o /tmp/key && ceph auth del osd.1")
    try:
        (title,) = titles()
    finally:
        cluster.exec(1, "ceph", "auth", "import", "-i", "/tmp/key")
    assert title.startswith("osd.1 would not start again on node2: The monitors do not accept the key")


def test_round_trips_reach_each_pool_and_leave_nothing(cluster: Lab, session: Session) -> None:
    state = wait_for_state(session, is_settled)
    probes = [probe for endpoint in CEPH.endpoints(state, session.profile) for probe in endpoint.probes]
    round_trips = [probe for probe in probes if probe.level is ProbeLevel.ROUND_TRIP]
    assert {probe.arguments["pool"] for probe in round_trips} == set(POOLS)
    for probe in round_trips:
        session.require_manager(CEPH).run_probe(probe, WAIT_SECONDS, Job("probe"))
    assert "nascluster-probe" not in cluster.exec(1, "rados", "--pool=erasure", "--all", "ls").stdout


@pytest.mark.long
def test_maintenance_holds_noout_and_waits_for_clean_groups(cluster: Lab, session: Session) -> None:
    wait_for_state(session, is_settled)
    answer = read_json(cluster, "node may-reboot node2")
    assert answer["answer"] == "no"
    assert answer["reasons"][0]["title"] == "Pool three-three would block reads and writes"
    ceph.run_commands(cluster.spec, "osd pool set three-three min_size 2")
    wait_for_state(session, is_settled)
    run_cli(cluster, "node maintain node2 --reboot --yes")
    state = wait_for_state(session, lambda _state: True)
    assert is_settled(state)
    assert not state.osd(1).flags
    up_from = ceph.query(cluster.spec, "osd", "info", "1")["up_from"]
    assert "noout" in ceph.query(cluster.spec, "osd", "dump", str(up_from))["osds"][1]["state"]
