"""Chart values of volumes, etcd, load balancers and containers, from the current state and from recorded ones."""

import math
from contextlib import closing
from dataclasses import replace
from itertools import chain
from pathlib import Path

import numpy as np

from nasclustergui import registry
from nasclustergui.core.job import Job
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.subsystem import SUBSYSTEM as BALANCERS
from nasclustergui.subsystems.docker.subsystem import SUBSYSTEM as DOCKER
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.subsystem import SUBSYSTEM as ETCD
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeTraffic, VolumeType
from nasclustergui.subsystems.gluster.subsystem import SUBSYSTEM as GLUSTER
from nasclustergui.subsystems.monitoring.page.charts import UNITS
from nasclustergui.subsystems.monitoring.recorded_charts import load_recorded_charts
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.charts.rendering import bucket_maxima
from tests.support.docker_states import busy
from tests.support.shares import with_bins

JOB = Job("test", unlisted=True)


def values(subsystem: object, state: object) -> dict[str, dict[str, float]]:
    return {chart.id: dict(chart.values_of(state)) for chart in chain(*subsystem.charts().values())}  # type: ignore[attr-defined]


def pool(pending: int | None) -> GlusterState:
    bricks = tuple(Brick(f"node{n}", "/b", online=True, size=1000, free=250, heal_pending=pending) for n in (1, 2))
    plain = Volume("plain", "p", VolumeType.DISTRIBUTE, VolumeStatus.STARTED, bricks)
    return GlusterState((Volume("data", "d", VolumeType.REPLICATE, VolumeStatus.STARTED, bricks, replica=2), plain))


def test_every_chart_has_a_unit_and_names_its_subsystem() -> None:
    for subsystem in registry.subsystems():
        for chart in chain(*subsystem.charts().values()):
            assert chart.id.startswith(f"{subsystem.id}.")
            assert chart.unit in UNITS


def test_missing_values_are_nan() -> None:
    now = values(GLUSTER, replace(pool(3), traffic={"data": VolumeTraffic(5e6, 1e6, None)}))
    assert now["gluster.heal"] == {"data": 3}
    assert now["gluster.used"] == {"data": 75.0, "plain": 75.0}
    assert now["gluster.read"] == {"data": 5e6}
    assert math.isnan(now["gluster.latency"]["data"])
    lost = values(GLUSTER, replace(pool(None), status_error="glusterd hung"))
    assert all(math.isnan(value) for things in lost.values() for value in things.values())

    member = values(
        ETCD, EtcdState((Member(1, "a", db_size=1 << 20, response_seconds=0.004, raft_term=7), Member(2, "b")))
    )
    assert [things["a"] for things in member.values()] == [4.0, 1.0, 7]
    assert all(math.isnan(things["b"]) for things in member.values())

    web = Balancer(
        name="web", errors=5, failed=2, sessions=9, servers=(BackendServer(name="s", status=ServerStatus.UP),)
    )
    balancers = BalancerState((HaproxyNode("a"), HaproxyNode("b")), (web, Balancer(name="unread")))
    assert values(BALANCERS, balancers)["balancer.errors"] == {"web": 7}
    silent = values(BALANCERS, replace(balancers, hosts=(HaproxyNode("a"), HaproxyNode("b", error="Not responding"))))
    # Otherwise its whole counter would show as a spike when it returns
    assert math.isnan(silent["balancer.errors"]["web"])
    assert silent["balancer.sessions"] == {"web": 9}


def test_tasks_are_counted_only_while_docker_responds() -> None:
    now = values(DOCKER, busy())
    assert now["docker.tasks"] == {each.name: len(each.running_tasks) for each in busy().services}
    old = values(DOCKER, replace(busy(), queried_manager=""))
    assert all(math.isnan(value) for value in old["docker.tasks"].values())
    assert old["docker.containers"] == now["docker.containers"]


def test_recorded_states_provide_chart_history(tmp_path: Path) -> None:
    with closing(RecordingFile.create(tmp_path / "day", {})) as file:
        spans = ((1000.0, 1100.0, 4), (1100.0, 1200.0, 2), (1600.0, 1700.0, 0))
        file.add(
            [RecordedAnswer("gluster", STATE_REQUEST, since, until, dump_masked(pool(n))) for since, until, n in spans],
            {},
        )
        found = load_recorded_charts(files=[file], subsystem=GLUSTER, since=900, until=1900, points=100, job=JOB)
    times, heal = found["gluster.heal"]["data"]
    assert (times[0], times[-1]) == (1000, 1760)
    assert heal[[0, 9, 10, 15]].tolist() == [4, 4, 2, 2]
    assert np.isnan(heal[(times > 1260) & (times < 1600)]).all()
    assert found["gluster.used"].keys() == {"data", "plain"}


def test_subsystem_that_imports_its_state_lazily_has_a_history_too(tmp_path: Path) -> None:
    state = with_bins(used=2**29, size_limit=2**30)
    with closing(RecordingFile.create(tmp_path / "day", {})) as file:
        file.add([RecordedAnswer("share", STATE_REQUEST, 1000.0, 1100.0, dump_masked(state))], {})
        found = load_recorded_charts(files=[file], subsystem=SHARE, since=1000, until=1100, points=10, job=JOB)
    assert set(found["share.used"]["team (SMB)"][1]) == {50}
    assert set(found["share.size"]["team"][1]) == {512}


def test_malformed_recorded_state_is_a_gap(tmp_path: Path) -> None:
    with closing(RecordingFile.create(tmp_path / "day", {})) as file:
        file.add([RecordedAnswer("gluster", STATE_REQUEST, 1000.0, 1100.0, b'{"volumes": 3}')], {})
        assert load_recorded_charts(files=[file], subsystem=GLUSTER, since=900, until=2000, points=110, job=JOB) == {
            chart.id: {} for chart in chain(*GLUSTER.charts().values())
        }


def test_the_newest_value_is_in_the_chart() -> None:
    figures = {"data": (np.array([0.0, 50.0, 100.0]), np.array([0, 0, 664], np.float32))}
    assert bucket_maxima(figures, 0, 100, 10)[0, -1] == 664
