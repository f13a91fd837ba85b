"""Every problem that the application can report has a button. A GUI test checks where each button leads."""

import sys

import pytest

from nasclustergui.cluster.maintenance.status import RunningMaintenance, with_maintenance
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.events import Problem
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem.rebuild import rebuild_obstacle
from nasclustergui.subsystems.docker.endpoints import ipvs_problem
from nasclustergui.subsystems.monitoring.alerts.readiness import notification_problem
from tests.recorded.troubles import troubles
from tests.support.monitoring_states import no_monitoring
from tests.support.remedies import LAB_TESTS, PLANNERS, is_remedy
from tests.support.source import PACKAGE, calls
from tests.unit.cluster.test_life_events import REFUSED_REMOVALS

NOTHING_TO_OFFER = ("The clock of this workstation is",)  # The application never changes the workstation.
TROUBLES = list(troubles())


@pytest.mark.parametrize(("what", "state"), TROUBLES, ids=[what for what, _state in TROUBLES])
def test_every_problem_has_a_button_whose_planner_accepts_the_state(what: str, state: ClusterState) -> None:
    for problem in find_problems(state):
        if problem.title.startswith(NOTHING_TO_OFFER):
            assert problem.action is None
        else:
            assert problem.action is not None, f"{what}: {problem.title}"
            assert problem.action.label
            assert problem.advice or problem.text
            if is_remedy(problem.action) and problem.action.id in PLANNERS:
                assert PLANNERS[problem.action.id](state, problem.action.subject).steps


def test_lab_tests_of_the_other_remedies_exist() -> None:
    assert [name for name in LAB_TESTS.values() if not (PACKAGE.parent / f"tests/lab/test_{name}.py").exists()] == []


@pytest.mark.extended
def test_sample_clusters_cover_every_problem_in_source(monkeypatch: pytest.MonkeyPatch) -> None:
    """A new kind of problem needs a new sample cluster, so that its button is tested."""
    seen: set[tuple[str, int]] = set()
    make = Problem.__init__

    def note(self: Problem, *args: object, **more: object) -> None:
        caller = sys._getframe(1)
        seen.add((caller.f_code.co_filename, caller.f_lineno))
        make(self, *args, **more)  # type: ignore[arg-type]

    monkeypatch.setattr(Problem, "__init__", note)
    for _what, state in troubles():  # Again, since the problems of a diagnosis are created with the state.
        find_problems(state)
        for subsystem, now in state.subsystem_states:  # Also cover the problems that block removing a node.
            for node in state.nodes.nodes:
                subsystem.lifecycle_steps(now, node.name, "leave")
    # These two are no faults and have no button: the running maintenance, and the banner of the Alerts page.
    with_maintenance((), RunningMaintenance("node3", "node3 is rebooting", "", started_at=None, may_be_down=True))
    notification_problem(no_monitoring(), None)
    ipvs_problem(["node1"], ["web:8080"])  # Its sample cluster holds it ready-made.
    rebuild_obstacle("gluster", "A disk is missing.")  # It is part of a plan, not of the status.
    for plan_removal in REFUSED_REMOVALS.values():  # So are these.
        plan_removal()
    missing = []
    for path, name, call in calls():
        lines = range(call.lineno, (call.end_lineno or call.lineno) + 1)
        told = name == "Problem" and not {"page", "cli"} & {*path.parts}  # Those are only placeholders.
        if told and not any((str(path), line) in seen for line in lines):
            missing.append(f"{path.relative_to(PACKAGE)}:{call.lineno}")
    assert not missing
