"""The node engine against a real etcd: each decision is applied exactly once, whichever engine dies midway."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Iterator
from importlib import import_module
from typing import Any

import pytest

from nasclustergui.core.codec import to_plain
from nasclustergui.core.resources import resource
from nasclustergui.subsystems.scaling.manager import build_state
from nasclustergui.subsystems.scaling.model import ScalingEngine, ScalingPolicy, ScalingState
from tests.support.etcd_cluster import EtcdCluster, Pki, require_etcd

BUSY = ScalingPolicy("web", seconds=0.0, cooldown=0.0, observe_only=False)


class Killed(BaseException):
    """Simulates the death of the engine at this point."""


class FakeSwarm:
    """A fake Docker API. `before` and `after` are called around each update."""

    def __init__(self) -> None:
        self.tasks = 2
        self.version = 1
        self.updates: list[int] = []
        self.updated = 0.0
        self.before = self.after = lambda: None
        self.trouble: type[Exception] = Exception

    def __call__(self, path: str, body: Any = None) -> Any:
        if path == "/info":
            return {"Swarm": {"ControlAvailable": True, "Error": ""}}
        if body is None:
            spec = {"Mode": {"Replicated": {"Replicas": self.tasks}}}
            at = time.strftime("%Y-%m-%dT%H:%M:%S.123456789Z", time.gmtime(self.updated))
            return {"ID": "1", "Version": {"Index": self.version}, "UpdatedAt": at, "Spec": spec}
        self.before()
        if path != f"/services/1/update?version={self.version}":
            raise self.trouble("update out of sequence", 500)
        self.tasks = body["Mode"]["Replicated"]["Replicas"]
        self.version = self.version + 1
        self.updates.append(self.tasks)
        self.after()
        return None


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    require_etcd()
    folder = tmp_path_factory.mktemp("etcd")
    cluster = EtcdCluster(folder, Pki(folder / "pki"), size=1)
    try:
        cluster.start_all()
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def code(etcd: EtcdCluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    """Import the engine script as a module, with an empty etcd."""
    files = {"CACERT": "ca.crt", "CERT": "server.crt", "KEY": "server.key"}
    for name, file in files.items():
        monkeypatch.setenv(f"ETCDCTL_{name}", etcd.pki.path(file))
    monkeypatch.setenv("ETCDCTL_ENDPOINTS", etcd.endpoint(0))
    monkeypatch.setenv("ETCDCTL_API", "3")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.syspath_prepend(resource("scaling"))
    module = import_module("engine")
    module.etcdctl("del", "--prefix", module.KEYS)
    yield module
    for name in ("engine", "rules"):
        del sys.modules[name]


@pytest.fixture
def swarm(code: Any, monkeypatch: pytest.MonkeyPatch) -> FakeSwarm:
    made = FakeSwarm()
    made.trouble = code.Trouble
    monkeypatch.setattr(code, "docker", made)
    monkeypatch.setattr(code.Uses, "read", lambda _self: {"web": [(90.0, 10.0)]})
    return made


def write(code: Any, name: str, value: object) -> None:
    code.txn((), [code.put(name, value)])


def state(code: Any) -> ScalingState:
    keys = code.txn((), [f'get --prefix -- "{code.KEYS}"'])[1]
    texts = {name: json.dumps(code.value_of(kv)) for name, kv in keys.items()}
    return build_state(texts, (ScalingEngine("a"), ScalingEngine("b")))


def decisions_of(code: Any) -> list[tuple[int, int, str, str]]:
    return [(each.before, each.after, each.state, each.by) for each in reversed(state(code).decisions)]


def policy(code: Any, **fields: object) -> None:
    write(code, "policies/web", {**to_plain(BUSY), **fields})


def kill_at(swarm: FakeSwarm, moment: str) -> Callable[[], None]:
    def killed() -> None:
        setattr(swarm, moment, lambda: None)
        raise Killed

    return killed


@pytest.mark.parametrize("moment", ["before", "after"])
def test_leader_dying_midway_loses_and_repeats_nothing(code: Any, swarm: FakeSwarm, moment: str) -> None:
    policy(code, maximum=3)
    one = code.Engine("a")
    other = code.Engine("b")
    setattr(swarm, moment, kill_at(swarm, moment))
    with pytest.raises(Killed):
        one.look()
    assert decisions_of(code) == [(2, 3, "wanted", "a")]
    other.look()
    assert decisions_of(code) == [(2, 3, "wanted", "a")], "it doesn't lead before the lease ran out"
    one.leave()
    other.look()
    assert state(code).leader == "b"
    assert decisions_of(code) == [(2, 3, "done", "a")]
    assert swarm.updates == [3]


def test_frozen_former_leader_changes_nothing(code: Any, swarm: FakeSwarm) -> None:
    policy(code, maximum=3)
    one = code.Engine("a")
    other = code.Engine("b")

    def freeze() -> None:
        swarm.before = lambda: None
        one.leave()  # As if its lease had expired
        other.look()
        assert swarm.updates == [3]

    swarm.before = freeze
    one.look()
    assert swarm.updates == [3]
    assert decisions_of(code) == [(2, 3, "done", "a")]


def test_paused_scaling_changes_nothing(code: Any, swarm: FakeSwarm) -> None:
    policy(code)
    write(code, "stopped", {"by": "anna", "at": 1.0})
    engine = code.Engine("a")
    engine.look()
    now = state(code)
    assert (now.pause, now.decisions, swarm.updates) == (("anna", 1.0), (), [])


def test_observe_mode_records_each_decision_once(code: Any, swarm: FakeSwarm) -> None:
    policy(code, observe=True)
    engine = code.Engine("a")
    for _look in range(3):
        engine.look()
    assert decisions_of(code) == [(2, 3, "observed", "a")]
    now = state(code)
    said = [text.replace("\N{NO-BREAK SPACE}", " ") for text in (now.decisions[0].reason, now.statuses[0].text)]
    assert said[0] == "CPU was at 90 % for 0 s, above 70 %."
    assert said[1] == "CPU is at 90 %; the recommended change is listed under Decisions."
    assert swarm.updates == []
    policy(code, observe=False, cooldown=120.0)
    engine.look()
    assert swarm.updates == [3], "what was only observed holds nothing up"


def test_invalid_policy_is_reported_and_affects_no_other(code: Any, swarm: FakeSwarm) -> None:
    policy(code, maximum=3)
    write(code, "policies/odd", {"metric": "cpu", "high": "much"})
    write(code, "policies/text", "x")
    write(code, "policies/none", {"metric": "mood"})
    engine = code.Engine("a")
    engine.look()
    engine.look()
    now = state(code)
    assert swarm.updates == [3]
    assert {each.service for each in now.statuses if each.fault} >= {"none", "text"}
    assert set(now.invalid_keys) == {"policies/odd", "policies/text", "policies/none"}


def test_concurrent_manual_change_wins(code: Any, swarm: FakeSwarm) -> None:
    policy(code, maximum=3)
    swarm.before = kill_at(swarm, "before")
    engine = code.Engine("a")
    with pytest.raises(Killed):
        engine.look()
    swarm.tasks = 1
    write(code, "policies/web", {**to_plain(BUSY), "enabled": False})
    engine.look()
    assert (swarm.tasks, swarm.updates) == (1, [])
    assert state(code).decisions[0].error == "Someone else changed the number of replicas in the meantime."


def test_manual_scaling_starts_a_cooldown(code: Any, swarm: FakeSwarm) -> None:
    policy(code, maximum=9, cooldown=100.0)
    engine = code.Engine("a")
    engine.look()
    (decision,) = code.txn((), [f'get --prefix -- "{code.KEYS}decisions/"'])[1].values()
    write(code, "decisions/00000001", {**code.value_of(decision), "at": time.time() - 500})
    swarm.tasks = 5
    swarm.updated = time.time()
    engine.look()
    assert swarm.updates == [3]
    swarm.updated -= 200
    engine.look()
    assert swarm.updates == [3, 6]


def test_engine_reports_busiest_hour_of_its_node(code: Any, swarm: FakeSwarm) -> None:
    engine = code.Engine("a")
    engine.look()
    assert state(code).engines[0].peak_usage.hours == 0, "no hour is over yet"
    engine.week._began -= 3600
    engine.look()
    week = state(code).engines[0].peak_usage
    assert week.hours == 1
    assert 0 <= week.cores_used <= week.cores
    assert 0 < week.memory_used < week.memory


def test_only_central_prometheus_result_is_used(code: Any, swarm: FakeSwarm, monkeypatch: pytest.MonkeyPatch) -> None:
    """Every node has a Prometheus, but only the central one has all data. Their results must not be mixed."""
    policy(code, metric="query", query="load", high=50, low=1)
    top = code.Engine("a")
    other = code.Engine("b")
    says = {"a": {"count(up) or vector(0)": 9.0, "load": 80.0}, "b": {"count(up) or vector(0)": 2.0, "load": 0.0}}

    def look(engine: Any) -> None:
        def ask(query: str) -> float:
            if query not in says[engine.node]:
                raise code.Trouble("Prometheus: connection refused")
            return says[engine.node][query]

        monkeypatch.setattr(code, "ask_prometheus", ask)
        engine.look()

    for engine in (other, top, other):
        look(engine)
    assert swarm.updates == [], "the top was not asked yet"
    look(top)
    look(other)
    assert state(code).leader == "b"
    assert swarm.updates == [3]
    says["a"].clear()
    look(top)
    look(other)
    look(other)
    assert swarm.updates == [3], "what one node says of itself counts for nothing"
    assert state(code).statuses[0].text == "No Prometheus server that covers all nodes is responding."
