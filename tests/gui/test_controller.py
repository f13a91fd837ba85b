"""The controller: merges readings, keeps what is old, tells what changed, runs plans as jobs."""

import math
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview.page import figures
from nasclustergui.core.command import Command
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan, Step
from nasclustergui.nodes.model import Link, NodesState
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.ui.jobs import Jobs
from nasclustergui.window.controller import AGES, Controller
from tests.gui import cluster_scenes, storage_scenes


class FakeSession:
    """Answers with what the test put in; remembers what was asked of it."""

    def __init__(self) -> None:
        self.profile = cluster_scenes.PROFILE
        self.user = "mara"
        self.playback = self.recorder = None
        self.hurried: list[str] = []
        self.on_change: Callable[[str], None] = lambda _subsystem: None
        self.pool: GlusterState | Exception = storage_scenes.pool(storage_scenes.healthy())
        self.store: EtcdState | Exception = cluster_scenes.etcd()
        self.machines_now: NodesState = cluster_scenes.healthy().nodes
        self.machines = SimpleNamespace(read=lambda: self.machines_now)
        self.gluster = SimpleNamespace(read=lambda _job: _answer(self.pool), expire=self.expire, ask_again=lambda: None)
        self.docker = SimpleNamespace(read=lambda _job: DockerState(), expire=lambda: None, ask_again=lambda: None)
        self.monitoring = SimpleNamespace(
            read=lambda _job: MonitoringState(), expire=lambda: None, ask_again=lambda: None
        )
        self.scaling = SimpleNamespace(read=lambda _job: ScalingState(), expire=lambda: None, ask_again=lambda: None)
        self.etcd = SimpleNamespace(
            read=lambda _job: _answer(self.store),
            expire=lambda: None,
            ask_again=lambda: self.asked.append("etcd again"),
        )
        self.nodes = SimpleNamespace(
            listen=self._listen, retry_now=lambda *names: self.asked.append(f"retry {names}"), hurry=self.hurried.extend
        )
        self.executor = SimpleNamespace(run=self._run)
        self.asked: list[str] = []
        self.on_sample: Callable[[str, Any], None] = lambda _n, _s: None
        self.closed = False
        self.refuses: Exception | None = None

    def _listen(self, listener: Callable[[str, object], None]) -> Callable[[], None]:
        return lambda: self.asked.append("forgot")

    def _run(self, plan: Plan, job: Job, *, confirmed: str, wait_lock: float | None) -> tuple[str, ...]:
        waits = " waits" if wait_lock is None else ""
        self.asked.append(f"run {plan.title} by {plan.by} confirmed {confirmed!r}{waits}")
        if self.refuses is not None:
            raise self.refuses
        job.find("All went.", {})
        return ()

    def managers(self) -> dict[str, Any]:
        names = ("gluster", "docker", "etcd", "monitoring", "scaling")
        return {name: getattr(self, name) for name in names}

    def expire(self, _by: Plan | None = None) -> None:
        self.asked.append("expire")

    def disks(self, _job: Job) -> tuple[Any, ...]:
        return storage_scenes.disks()

    def start(self, on_sample: Callable[[str, Any], None]) -> None:
        self.on_sample = on_sample

    def close(self) -> None:
        self.closed = True


def _answer(value: Any) -> Any:
    if isinstance(value, Exception):
        raise value
    return value


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


@pytest.fixture
def controller(qapp: QApplication, session: FakeSession) -> Iterator[Controller]:
    jobs = Jobs()
    found = Controller(session, jobs)  # type: ignore[arg-type]
    found.start()
    yield found
    found.stop()
    jobs.close()


def test_it_reads_everything_and_says_healthy(qtbot: QtBot, controller: Controller) -> None:
    everything = {"gluster", "docker", "etcd", "monitoring", "scaling"}
    qtbot.waitUntil(lambda: set(controller.state.read_at) == everything and bool(controller.disks))
    assert controller.verdict.severity is Severity.OK
    assert controller.state.leader == "node1"
    assert controller.events == ()


def test_a_failed_reading_keeps_the_old_one_and_becomes_a_problem(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    qtbot.waitUntil(lambda: "gluster" in controller.state.read_at)
    session.pool = ServiceDown("glusterd does not run on node1", hint="Start it.")
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: "gluster" in controller.state.errors)
    assert controller.state.of(GLUSTER) is not None
    problem = next(p for p in controller.found if p.key == "gluster/read")
    assert "glusterd does not run on node1" in problem.text
    assert "Values shown are from" in problem.text
    since = problem.since
    session.pool = storage_scenes.pool(storage_scenes.healthy())
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: "gluster" not in controller.state.errors)
    assert since is not None
    assert controller.verdict.severity is Severity.OK


def test_every_headline_stands_in_the_timeline(qtbot: QtBot, controller: Controller, session: FakeSession) -> None:
    well = storage_scenes.pool(storage_scenes.healthy())
    why = "glusterd on node3 does not answer, and all of gluster waits for it"
    session.pool = replace(well, status_error=why, waits_for=("node3",), hung=("node3",))
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: controller.verdict.title == "GlusterFS waits for node3")
    session.pool = well
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: controller.verdict.severity is Severity.OK)
    assert [event.title for event in controller.events] == ["All is well again", "GlusterFS waits for node3"]


def test_a_mistake_of_ours_is_shown_as_one(qtbot: QtBot, controller: Controller, session: FakeSession) -> None:
    session.pool = ZeroDivisionError("oops")
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: "gluster" in controller.state.errors)
    assert "This is a bug" in str(controller.state.errors["gluster"])


def test_what_happens_between_two_readings_becomes_events(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    qtbot.waitUntil(lambda: "gluster" in controller.state.read_at)
    session.pool = storage_scenes.pool(storage_scenes.data())
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: bool(controller.events))
    assert any("node3" in event.title or "node3" in event.text for event in controller.events)


def test_a_node_that_others_see_again_is_connected_at_once(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    whole = storage_scenes.pool(storage_scenes.healthy())
    away = tuple(replace(p, connected=False) if p.node == "node3" else p for p in whole.peers)
    nodes = session.machines_now.nodes
    session.machines_now = NodesState(tuple(replace(n, link=Link.LOST) if n.name == "node3" else n for n in nodes))
    session.pool = replace(whole, peers=away)
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(
        lambda: controller.state.of(GLUSTER) == session.pool and controller.state.nodes == session.machines_now
    )
    assert session.hurried == []
    session.pool = whole
    controller.pollers["gluster"].poke()
    qtbot.waitUntil(lambda: session.hurried == ["node3"])


def test_a_lost_node_leaves_a_gap_in_its_series(qtbot: QtBot, controller: Controller, session: FakeSession) -> None:
    now = time.time()
    session.on_sample("node1", cluster_scenes.sample("node1", now))
    qtbot.waitUntil(lambda: len(controller.book.series("node1", "cpu_percent")) > 0, timeout=5000)
    nodes = session.machines_now.nodes
    lost = tuple(replace(n, link=Link.LOST) if n.name == "node1" else n for n in nodes)
    session.machines_now = NodesState(lost, now)
    series = controller.book.series("node1", "cpu_percent")
    qtbot.waitUntil(lambda: series.last != series.last, timeout=5000)  # NaN
    assert any(event.title == "node1 stopped answering" for event in controller.events)


PLAN = Plan(
    "Stop volume data", "fra-storage", (Step("Stop", "node1", Command(("true",)), "gluster"),), touches=("gluster",)
)


def test_a_plan_runs_as_a_job_with_its_author(qtbot: QtBot, controller: Controller, session: FakeSession) -> None:
    with qtbot.waitSignal(controller.plan_ended, timeout=5000) as ended:
        job = controller.run_plan(PLAN, "data")
    assert session.asked[0] == "run Stop volume data by mara confirmed 'data'"
    assert ended.args is not None
    assert ended.args[2] is None
    assert job.state is JobState.DONE
    assert [event.title for event in controller.events[:2]] == ["Done: Stop volume data", "Started: Stop volume data"]
    assert controller.events[0].text == "All went."
    assert "expire" in session.asked


@pytest.mark.parametrize(
    ("node", "program", "anew"), [("node1", "mount", True), ("node1", "gluster", False), ("", "etcdctl", False)]
)
def test_disks_are_read_anew_after_a_plan_that_may_have_changed_them(
    qtbot: QtBot, controller: Controller, monkeypatch: pytest.MonkeyPatch, node: str, program: str, anew: bool
) -> None:
    poked: list[bool] = []
    monkeypatch.setattr(controller.disk_poller, "poke", lambda: poked.append(True))
    controller._joined.stop()
    with qtbot.waitSignal(controller.plan_ended, timeout=5000):
        controller.run_plan(replace(PLAN, steps=(Step("Do", node, Command((program,)), "gluster"),)), "")
    assert bool(poked) is anew


def test_a_refused_plan_is_an_event_and_an_error(qtbot: QtBot, controller: Controller, session: FakeSession) -> None:
    session.refuses = ServiceDown("glusterd does not run")
    with qtbot.waitSignal(controller.plan_ended, timeout=5000) as ended:
        controller.run_plan(PLAN, "")
    assert ended.args is not None
    assert str(ended.args[2]) == "glusterd does not run"
    assert controller.events[0].title == "Failed: Stop volume data"


def test_reading_now_also_tries_nodes_that_wait(controller: Controller, session: FakeSession) -> None:
    controller.read_now()
    assert session.asked == ["retry ()", "etcd again", "expire"]


def test_stop_closes_the_session(qtbot: QtBot, qapp: QApplication, session: FakeSession) -> None:
    jobs = Jobs()
    controller = Controller(session, jobs)  # type: ignore[arg-type]
    controller.start()
    controller.stop()
    assert session.closed
    assert "forgot" in session.asked
    jobs.close()


def test_figures_of_services_are_noted_with_each_reading(qtbot: QtBot, controller: Controller) -> None:
    qtbot.waitUntil(lambda: len(controller.book.series("data", "gluster.used")) > 0)
    used = controller.book.series("data", "gluster.used")
    assert 0 < used.last < 100
    controller.book.gap("data", time.time())  # a node of that name is silent: that says nothing of the volume
    assert 0 < used.last < 100


def settled(qtbot: QtBot, controller: Controller) -> list[str]:
    """All is read and nothing happens by itself any more; what it tells from here on."""
    qtbot.waitUntil(lambda: not controller.state.unread and not controller.reading and bool(controller.disks))
    for timer in (controller._tick, controller._joined, *(poller._next for poller in controller.pollers.values())):
        timer.stop()
    told: list[str] = []
    controller.changed.connect(lambda: told.append("changed"))
    controller.sampled.connect(lambda: told.append("sampled"))
    return told


def sampled(session: FakeSession, **figures: float) -> None:
    first, *others = session.machines_now.nodes
    first = replace(first, sample=replace(first.sample, **figures), seen_at=first.seen_at + 1)
    session.machines_now = NodesState((first, *others), session.machines_now.read_at + 1)


def test_samples_are_shown_each_second_and_judged_where_they_matter(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    told = settled(qtbot, controller)
    controller._concluded_at = math.inf  # however slow this machine is
    sampled(session, cpu_percent=77.0)
    controller._on_tick()
    assert (told, controller.state.nodes.nodes[0].sample.cpu_percent) == (["sampled"], 77.0)
    sampled(session, memory_available=0)
    controller._on_tick()
    assert told == ["sampled", "changed"]
    assert [problem.key for problem in controller.found] == ["nodes/node1/memory"]
    controller._concluded_at -= AGES
    sampled(session, cpu_percent=78.0)
    controller._on_tick()
    assert told == ["sampled", "changed", "changed"]


@pytest.mark.parametrize(("answering", "hurried"), [(0, True), (1, False)])
def test_when_the_last_node_falls_silent_no_reading_is_waited_for_long(
    qtbot: QtBot, controller: Controller, session: FakeSession, answering: int, hurried: bool
) -> None:
    settled(qtbot, controller)
    poller, nodes = controller.pollers["gluster"], session.machines_now.nodes
    unused = controller.pollers["docker"]  # no alarm for what the cluster doesn't run
    for each in (poller, unused):
        each._read, each.deadline_ms = lambda job: job.sleep(600), 3_600_000
    session.machines_now = NodesState((*nodes[:answering], *(replace(n, link=Link.LOST) for n in nodes[answering:])))
    controller._on_tick()
    assert (poller._deadline.remainingTime() < 60_000) is hurried
    assert unused._deadline.remainingTime() > 60_000
    if hurried:
        qtbot.waitUntil(lambda: "gluster" in controller.state.errors, timeout=30_000)
        assert {tile.title: tile.state for tile in figures(controller.state)}["Volumes"] == "stale"
        assert "etcd" not in controller.state.errors  # it answers without SSH


def test_the_first_node_that_is_back_has_the_others_tried_at_once(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    settled(qtbot, controller)
    nodes = session.machines_now.nodes
    for answering in (0, 1, 2):
        lost = (replace(node, link=Link.LOST) for node in nodes[answering:])
        session.machines_now = NodesState((*nodes[:answering], *lost))
        controller._on_tick()
    assert session.hurried == [node.name for node in nodes[1:]]


def test_answers_are_shown_together_and_one_that_hangs_holds_none_up(
    qtbot: QtBot, controller: Controller, session: FakeSession
) -> None:
    told, hangs, patience = settled(qtbot, controller), threading.Event(), controller._held.interval()
    controller._held.setInterval(60_000)
    controller.read_now()
    controller.disk_poller.stop()
    qtbot.waitUntil(lambda: not controller.reading)
    assert told == ["changed"]

    controller._held.setInterval(patience)
    before = controller.state.read_at
    controller.pollers["gluster"]._read = lambda _job: hangs.wait(60) and session.pool
    controller.read_now()
    qtbot.waitUntil(lambda: controller.state.read_at["etcd"] > before["etcd"])
    assert controller.state.read_at["gluster"] == before["gluster"]
    hangs.set()
