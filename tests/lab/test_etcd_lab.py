"""Tests of a lab's etcd while the leader's node is powered off, unplugged or frozen.

gRPC opens sockets in its own threads, so these tests must run inside the workstation's network namespace. Outside it,
`test_from_the_workstation` starts a lab and runs the other tests there.
"""

import os
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

if sys.platform != "linux":
    pytest.skip("the lab needs Linux", allow_module_level=True)

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import Delete, WatchEvent, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd.events import events_between
from nasclustergui.subsystems.etcd.health import problems
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.model import EtcdState
from tests.lab.cluster import Lab, take_down
from tests.lab.requirements import lab_name, require_lab
from tests.support.etcd_cluster import NO_NODES, wait_for

PROFILE = os.environ.get("NAS_LAB_PROFILE", "")
on_workstation = pytest.mark.workstation
pytestmark = pytest.mark.lab


@pytest.mark.starts_workstation
def test_from_the_workstation() -> None:
    require_lab()
    name = lab_name("etcd")
    try:
        lab = Lab.up(nodes=4, name=name, disks=1, disk_mb=300, etcd_auth=True)
        settings = (f"NAS_LAB={name}", f"NAS_LAB_PROFILE={lab.profile_path}")
        command = (sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--durations=5", __file__)
        done = lab.hub("env", *settings, *command, check=False, timeout=300)
    finally:
        take_down(name)
    print(done.stdout)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture(scope="module")
def workplace() -> Iterator[tuple[Lab, EtcdClient, EtcdManager]]:
    lab = Lab.open()
    profile = load_profile(Path(PROFILE))
    password = lab.credentials["etcd"][profile.etcd.user] if profile.etcd.user else ""
    client = EtcdClient(profile.etcd, Secret(password) if password else None)
    yield lab, client, EtcdManager(client, {node.host: node.name for node in profile.nodes}, NO_NODES)
    client.close()


Workplace = tuple[Lab, EtcdClient, EtcdManager]


@pytest.fixture
def healthy(workplace: Workplace) -> EtcdState:
    """The state once the cluster is healthy."""
    manager = workplace[2]
    return wait_for(lambda: state_if_healthy(manager), 60, 0.2)


def state_if_healthy(manager: EtcdManager) -> EtcdState | None:
    try:
        state = manager.read()
    except NasError:
        return None
    return state if state.quorum.online_voters == 3 and len(state.registrations) == 4 and not problems(state) else None


@on_workstation
def test_members_and_heartbeats(workplace: Workplace, healthy: EtcdState) -> None:
    assert sorted(m.node for m in healthy.members) == ["node1", "node2", "node3"]
    assert [r.name for r in healthy.registrations] == ["node1", "node2", "node3", "node4"]
    assert [r.role for r in healthy.registrations] == ["manager", "manager", "manager", "worker"]
    assert {r.status for r in healthy.registrations} == {"online"}


def power_off(lab: Lab, n: int) -> None:
    lab.poweroff(n)


def unplug(lab: Lab, n: int) -> None:
    lab.unplug(n)


def freeze(lab: Lab, n: int) -> None:
    lab.freeze(n)


REPAIRS: dict[Callable[[Lab, int], None], Callable[[Lab, int], None]] = {
    power_off: lambda lab, n: lab.poweron(n),
    unplug: lambda lab, n: lab.plug(n),
    freeze: lambda lab, n: lab.thaw(n),
}


@on_workstation
@pytest.mark.parametrize("harm", list(REPAIRS), ids=lambda harm: harm.__name__)
def test_leader_node_failure(workplace: Workplace, healthy: EtcdState, harm: Callable[[Lab, int], None]) -> None:
    lab, client, manager = workplace
    assert healthy.leader is not None
    victim = healthy.leader.node
    number = int(victim.removeprefix("node"))
    prefix = f"/cluster/config/test-{harm.__name__}/"
    client.txn([], [Delete(prefix, prefix=True)])
    events: list[WatchEvent] = []
    states: list[WatchState] = []
    watch = client.watch_prefix(prefix, events.extend, states.append)
    told = threading.Event()
    nodes = manager.watch(told.set)
    wait_for(lambda: states and states[-1].kind is WatchStateKind.CONNECTED)
    try:
        write(client, prefix, range(20))
        harm(lab, number)
        write(client, prefix, range(20, 60))
        lost = wait_for(
            lambda: state_if(manager, lambda s: s.quorum.online_voters == 2 and s.leader and s.leader.node != victim)
        )
        titles = [event.title for event in events_between(healthy, lost)]
        assert f"{lost.leader.node} is now the etcd leader" in titles
        assert f"etcd member {victim} went offline" in titles
        assert problems(lost)[0].title == "2 of 3 etcd members online"
        if victim not in lost.node_records.unregistered_nodes:  # otherwise the watch has already fired
            told.clear()
        gone = wait_for(lambda: state_if(manager, lambda s: victim in s.node_records.unregistered_nodes), 40)
        wait_for(told.is_set)
        assert f"No heartbeat from node {victim}" in [p.title for p in problems(gone)]
    finally:
        REPAIRS[harm](lab, number)
    write(client, prefix, range(60, 70))
    wait_for(lambda: state_if_healthy(manager), 60, 0.2)
    wait_for(lambda: any(event.kv.text == "69" for event in events))  # a put held by the frozen member may arrive later
    revisions = [event.kv.mod_revision for event in events]
    assert revisions == sorted(set(revisions))
    assert list(dict.fromkeys(event.kv.text for event in events)) == [str(n) for n in range(70)]
    watch.stop()
    wait_for(lambda: watch.ended)
    nodes.stop()
    wait_for(lambda: nodes.ended)


def write(client: EtcdClient, prefix: str, numbers: range) -> None:
    for n in numbers:
        client.put(prefix + "key", str(n), timeout_seconds=20)


def state_if(manager: EtcdManager, condition: Callable[[EtcdState], object]) -> EtcdState | None:
    state = manager.read()
    return state if condition(state) else None
