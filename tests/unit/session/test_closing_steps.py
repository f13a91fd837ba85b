"""A plan ends with the needs that it causes and has announced, and with no others."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, replace

import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.session.desired import closing as closing_steps
from nasclustergui.session.desired import probe_list
from nasclustergui.session.desired.needs import NeedsReport
from nasclustergui.session.probes import prober
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState, ReadingAfterPlan
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from tests.support.executor_fakes import PROFILE, FakeDriver, fails, plan, refused, step

SHARE_PLAN = plan(step("share"), locked_resources=("share/smb",), checks_side_effects=False)
PROBES = NodeNeed("monitoring/probes/node1", "Probes", "node1", NeedCause.ENDPOINTS, (step("probes"),))
ROUTINE_PROBES = replace(PROBES, is_routine=True)
STOPPED_SENDER = NodeNeed("logs/collect/node2", "Logs", "node2", NeedCause.NEW_NODE, (step("logs"),))


@dataclass
class Scene:
    session: Session
    driver: FakeDriver
    report: NeedsReport
    job: Job
    runs_probes: bool = True
    ignored: tuple[str, ...] = ()

    def run(self, change: Plan = SHARE_PLAN) -> list[str]:
        return [f"{outcome.number} {outcome.title}" for outcome in self.session.executor.run(change, self.job)]

    def is_announced(self, change: Plan = SHARE_PLAN) -> bool:
        return bool(self.session.executor.announce_closing(change, self.job).consequences)


@pytest.fixture
def scene(monkeypatch: pytest.MonkeyPatch) -> Iterator[Scene]:
    with closing(Session(PROFILE)) as session:
        made = Scene(session, FakeDriver(), NeedsReport([STOPPED_SENDER, PROBES]), Job("change"))
        session.drivers.builtin["gluster"] = made.driver
        monkeypatch.setattr(session, "read_all", lambda _job: ClusterState(PROFILE))
        monkeypatch.setattr(session, "read_probed_subsystems", lambda _known, _job: ClusterState(PROFILE))
        for module in (closing_steps, probe_list):
            monkeypatch.setattr(module, "read_needs", lambda *_arguments, **_options: made.report)
            monkeypatch.setattr(module, "read_ignored_keys", lambda *_arguments: made.ignored)
        monkeypatch.setattr(closing_steps, "_runs_probes", lambda *_arguments: made.runs_probes)
        yield made


def test_a_new_share_gets_its_probes_and_restarts_nothing_else(scene: Scene) -> None:
    assert scene.is_announced()
    assert scene.run() == ["1 Do share", "2 Do probes"]


def test_nothing_follows_unannounced(scene: Scene) -> None:
    unrelated = replace(SHARE_PLAN, locked_resources=("share/sessions",))
    assert (scene.is_announced(unrelated), scene.run(unrelated)) == (False, ["1 Do share"])
    scene.runs_probes = False
    assert (scene.is_announced(), scene.run()) == (False, ["1 Do share"])


def test_nothing_follows_if_the_probes_are_the_same(scene: Scene) -> None:
    scene.session.readings_after_plan[scene.job] = ReadingAfterPlan(has_same_probes=True)
    assert scene.run() == ["1 Do share"]


def test_ignored_drift_stays(scene: Scene) -> None:
    scene.ignored = (PROBES.key,)
    assert scene.run() == ["1 Do share"]


def test_a_failed_closing_step_is_not_done(scene: Scene) -> None:
    scene.driver.behaviour["run probes"] = fails(refused())
    with pytest.raises(PostconditionFailed) as failure:
        scene.run()
    assert "cluster upgrade" in failure.value.hint


def test_a_destructive_step_never_runs_unseen(scene: Scene) -> None:
    scene.report.needs = [replace(PROBES, steps=(step("wipe", risk=Risk.DESTRUCTIVE),))]
    with pytest.raises(PostconditionFailed):
        scene.run()
    assert "run wipe" not in scene.driver.seen


def test_what_was_not_compared_is_a_notice(scene: Scene) -> None:
    scene.report = NeedsReport(errors={"Monitoring": NasError("node2 is down.")})
    scene.run()
    assert any("node2 is down." in notice for notice in scene.job.notices)


def test_nodes_that_do_not_answer_may_run_probes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(closing_steps, "gather_outcomes", lambda *_arguments: {"node1": NasError("Timed out.")})
    with closing(Session(PROFILE)) as session:
        assert session.executor.announce_closing(SHARE_PLAN, Job("change")).consequences


def test_a_stale_list_is_updated_as_an_audited_plan(scene: Scene) -> None:
    scene.report.needs = [STOPPED_SENDER, ROUTINE_PROBES]
    assert probe_list.update_probe_list(scene.session, scene.job)
    assert [entry for entry in scene.driver.seen if entry.startswith("run")] == ["run probes"]
    assert "Update the list of probes (automatic)" in scene.session.audit.path.read_text()


@pytest.mark.parametrize(
    ("report", "ignored"),
    [
        (NeedsReport([PROBES]), ()),
        (NeedsReport([ROUTINE_PROBES]), (PROBES.key,)),
        (NeedsReport([ROUTINE_PROBES], {"Monitoring": NasError("node2 is down.")}), ()),
    ],
)
def test_nothing_but_the_list_is_updated_unasked(scene: Scene, report: NeedsReport, ignored: tuple[str, ...]) -> None:
    scene.report, scene.ignored = report, ignored
    with pytest.raises(NasError):
        probe_list.update_probe_list(scene.session, scene.job)
    assert not scene.driver.seen


@pytest.mark.parametrize(("failing", "is_updated"), [("first", False), ("second", True)])
def test_the_list_follows_a_command_that_fails_halfway(scene: Scene, failing: str, is_updated: bool) -> None:
    scene.report.needs = [ROUTINE_PROBES]
    scene.driver.behaviour[f"run {failing}"] = fails(refused(failing))
    with pytest.raises(NasError, match=f"{failing}|no quorum"):
        scene.run(replace(SHARE_PLAN, steps=(step("first"), step("second"))))
    assert ("run probes" in scene.driver.seen) == is_updated


def test_a_poll_does_not_replace_the_endpoints_that_are_being_compared(monkeypatch: pytest.MonkeyPatch) -> None:
    fresh, polled = ClusterState(PROFILE), ClusterState(PROFILE)
    monkeypatch.setattr(prober, "find_lasting_endpoints", lambda state: ("fresh" if state is fresh else "polled",))
    with closing(Session(PROFILE)) as session:
        with session.prober.holding_endpoints(fresh):
            session.prober.poll(polled, Job("poll"))
            assert session.known_endpoints() == ("fresh",)
        session.prober.probe_soon()
        session.prober.poll(polled, Job("poll"))
        assert session.known_endpoints() == ("polled",)
