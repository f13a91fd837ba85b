"""The node engine against real etcd and Consul: each decision is applied once, whichever engine dies midway."""

import json
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.codec import to_json_data
from nasclustergui.subsystems.scaling.manager import build_state
from nasclustergui.subsystems.scaling.model import KEY_PREFIX, ScalingEngineStatus, ScalingPolicy, ScalingState
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.etcd_cluster import EtcdCluster, Pki, require_etcd
from tests.support.node_scripts import consul_store, node_script

BUSY = ScalingPolicy("web", seconds=0.0, cooldown=0.0, observe_only=False)


class Killed(BaseException):
    """Simulates the death of the engine at this point."""


class FakeSwarm:
    """A fake Docker API. `before` and `after` are called around each update."""

    def __init__(self) -> None:
        self.tasks = 2
        self.is_manager = True
        self.version = 1
        self.updates: list[int] = []
        self.updated = 0.0
        self.before = self.after = lambda: None
        self.error_type: type[Exception] = Exception

    def __call__(self, path: str, body: Any = None) -> Any:
        if path == "/info":
            return {"Swarm": {"ControlAvailable": self.is_manager, "Error": ""}}
        if body is None:
            spec = {"Mode": {"Replicated": {"Replicas": self.tasks}}}
            at = time.strftime("%Y-%m-%dT%H:%M:%S.123456789Z", time.gmtime(self.updated))
            return {"ID": "1", "Version": {"Index": self.version}, "UpdatedAt": at, "Spec": spec}
        self.before()
        if path != f"/services/1/update?version={self.version}":
            raise self.error_type("update out of sequence", 500)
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


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as servers:
        yield servers


@dataclass
class EngineCluster:
    """The engine's script, the store as an administrator sees it, and the store with each node's own login."""

    script: Any
    store: Any
    store_of: Callable[[str], Any]

    def engine(self, node: str) -> Any:
        return self.script.Engine(node, self.store_of(node))

    def write(self, name: str, value: object) -> None:
        self.store.transact([self.script.Put(KEY_PREFIX + name, json.dumps(value))])

    def state(self) -> ScalingState:
        values = {name: entry.value for name, entry in self.store.read(KEY_PREFIX).items()}
        return build_state(values, (ScalingEngineStatus("a"), ScalingEngineStatus("b")))


@pytest.fixture(params=["etcd", "consul"])
def cluster(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[EngineCluster]:
    servers = request.getfixturevalue(request.param)
    with node_script("scaling", "engine") as script:
        if request.param == "consul":
            store = consul_store(servers, tmp_path, "admin", MANAGEMENT_TOKEN)
            yield EngineCluster(script, store, partial(consul_store, servers, tmp_path))
        else:
            for name, file in {"CACERT": "ca.crt", "CERT": "server.crt", "KEY": "server.key"}.items():
                monkeypatch.setenv(f"ETCDCTL_{name}", servers.pki.path(file))
            monkeypatch.setenv("ETCDCTL_ENDPOINTS", servers.endpoint(0))
            store = script.open_store("etcd")
            yield EngineCluster(script, store, lambda _node: store)
        store.transact([script.Delete(KEY_PREFIX + name) for name in store.read(KEY_PREFIX)])


@pytest.fixture
def swarm(cluster: EngineCluster, monkeypatch: pytest.MonkeyPatch) -> FakeSwarm:
    fake = FakeSwarm()
    fake.error_type = cluster.script.EngineError
    monkeypatch.setattr(cluster.script, "docker", fake)
    monkeypatch.setattr(cluster.script.TaskUsageMeter, "read", lambda _self: {"web": [(90.0, 10.0)]})
    return fake


def decisions_of(cluster: EngineCluster) -> list[tuple[int, int, str, str]]:
    return [
        (each.replicas_before, each.replicas_after, each.state, each.by) for each in reversed(cluster.state().decisions)
    ]


def policy(cluster: EngineCluster, **fields: object) -> None:
    cluster.write("policies/web", {**to_json_data(BUSY), **fields})


def kill_at(swarm: FakeSwarm, moment: str) -> Callable[[], None]:
    def killed() -> None:
        setattr(swarm, moment, lambda: None)
        raise Killed

    return killed


@pytest.mark.extended
@pytest.mark.parametrize("moment", ["before", "after"])
def test_leader_dying_midway_loses_and_repeats_nothing(cluster: EngineCluster, swarm: FakeSwarm, moment: str) -> None:
    policy(cluster, maximum=3)
    one = cluster.engine("a")
    other = cluster.engine("b")
    setattr(swarm, moment, kill_at(swarm, moment))
    with pytest.raises(Killed):
        one.run_round()
    assert decisions_of(cluster) == [(2, 3, "wanted", "a")]
    other.run_round()
    assert decisions_of(cluster) == [(2, 3, "wanted", "a")], "it doesn't lead before the lease ran out"
    one.release_lease()
    other.run_round()
    assert cluster.state().leader == "b"
    assert decisions_of(cluster) == [(2, 3, "done", "a")]
    assert swarm.updates == [3]


def test_frozen_former_leader_changes_nothing(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster, maximum=3)
    one = cluster.engine("a")
    other = cluster.engine("b")

    def freeze() -> None:
        swarm.before = lambda: None
        one.release_lease()  # As if its lease had expired
        other.run_round()
        assert swarm.updates == [3]

    swarm.before = freeze
    one.run_round()
    assert swarm.updates == [3]
    assert decisions_of(cluster) == [(2, 3, "done", "a")]


def test_paused_scaling_changes_nothing(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster)
    cluster.write("stopped", {"by": "anna", "at": 1.0})
    engine = cluster.engine("a")
    engine.run_round()
    now = cluster.state()
    assert (now.pause, now.decisions, swarm.updates) == (("anna", 1.0), (), [])


def test_observe_mode_records_each_decision_once(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster, observe=True)
    engine = cluster.engine("a")
    for _round in range(3):
        engine.run_round()
    assert decisions_of(cluster) == [(2, 3, "observed", "a")]
    now = cluster.state()
    said = [text.replace("\N{NO-BREAK SPACE}", " ") for text in (now.decisions[0].reason, now.statuses[0].text)]
    assert said[0] == "CPU was at 90 % for 0 s, above 70 %."
    assert said[1] == "CPU is at 90 %; the recommended change is listed under Decisions."
    assert swarm.updates == []
    policy(cluster, observe=False, cooldown=120.0)
    engine.run_round()
    assert swarm.updates == [3], "what was only observed holds nothing up"


def test_invalid_policy_is_reported_and_affects_no_other(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster, maximum=3)
    cluster.write("policies/odd", {"metric": "cpu", "high": "much"})
    cluster.write("policies/text", "x")
    cluster.write("policies/none", {"metric": "mood"})
    engine = cluster.engine("a")
    engine.run_round()
    engine.run_round()
    now = cluster.state()
    assert swarm.updates == [3]
    assert {each.service for each in now.statuses if each.has_error} >= {"none", "text"}
    assert set(now.invalid_keys) == {"policies/odd", "policies/text", "policies/none"}


def test_concurrent_manual_change_wins(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster, maximum=3)
    swarm.before = kill_at(swarm, "before")
    engine = cluster.engine("a")
    with pytest.raises(Killed):
        engine.run_round()
    swarm.tasks = 1
    cluster.write("policies/web", {**to_json_data(BUSY), "enabled": False})
    engine.run_round()
    assert (swarm.tasks, swarm.updates) == (1, [])
    assert cluster.state().decisions[0].error == "Someone else changed the number of replicas in the meantime."


def test_manual_scaling_starts_a_cooldown(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    policy(cluster, maximum=9, cooldown=100.0)
    engine = cluster.engine("a")
    engine.run_round()
    (decision,) = cluster.store.read(f"{KEY_PREFIX}decisions/").values()
    cluster.write("decisions/00000001", {**json.loads(decision.value), "at": time.time() - 500})
    swarm.tasks = 5
    swarm.updated = time.time()
    engine.run_round()
    assert swarm.updates == [3]
    swarm.updated -= 200
    engine.run_round()
    assert swarm.updates == [3, 6]


def test_engine_reports_busiest_hour_of_its_node(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    engine = cluster.engine("a")
    engine.run_round()
    assert cluster.state().engines[0].peak_usage.history_hours == 0, "no hour is over yet"
    engine.peak_usage._hour_started_at -= 3600
    engine.run_round()
    week = cluster.state().engines[0].peak_usage
    assert week.history_hours == 1
    assert 0 <= week.cores_used <= week.cores
    assert 0 < week.memory_used < week.memory


def test_only_central_prometheus_result_is_used(
    cluster: EngineCluster, swarm: FakeSwarm, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Every node has a Prometheus, but only the central one has all data. Their results must not be mixed."""
    policy(cluster, metric="query", query="load", high=50, low=1)
    top = cluster.engine("a")
    other = cluster.engine("b")
    says = {"a": {"count(up) or vector(0)": 9.0, "load": 80.0}, "b": {"count(up) or vector(0)": 2.0, "load": 0.0}}

    def run_round(engine: Any) -> None:
        def ask(query: str) -> float:
            if query not in says[engine.node]:
                raise cluster.script.EngineError("Prometheus: connection refused")
            return says[engine.node][query]

        monkeypatch.setattr(cluster.script, "query_prometheus", ask)
        engine.run_round()

    for engine in (other, top, other):
        run_round(engine)
    assert swarm.updates == [], "the top was not asked yet"
    run_round(top)
    run_round(other)
    assert cluster.state().leader == "b"
    assert swarm.updates == [3]
    says["a"].clear()
    run_round(top)
    run_round(other)
    run_round(other)
    assert swarm.updates == [3], "what one node says of itself counts for nothing"
    assert cluster.state().statuses[0].text == "No Prometheus server that covers all nodes is responding."


def test_demoted_leader_resigns(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    engine = cluster.engine("a")
    engine.run_round()
    assert cluster.state().leader == "a"
    swarm.is_manager = False
    engine.run_round()
    assert cluster.state().leader == ""


def test_restarted_engine_reports_at_once_but_waits_to_lead(cluster: EngineCluster, swarm: FakeSwarm) -> None:
    killed = cluster.engine("a")
    killed.run_round()
    policy(cluster, maximum=3)
    restarted = cluster.engine("a")
    restarted.run_round()
    assert swarm.updates == []
    killed.release_lease()
    assert cluster.state().engines[0].reported_at
    with pytest.raises(cluster.script.LeaseExpired):
        killed.run_round()
    restarted.run_round()
    assert swarm.updates == [3]
