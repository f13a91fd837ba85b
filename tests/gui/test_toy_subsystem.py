"""A subsystem with one entry in the registry appears everywhere."""

from collections.abc import Iterator
from dataclasses import replace

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui import registry
from nasclustergui.cli import session as commands
from nasclustergui.cli.arguments import build_parser
from nasclustergui.cluster.membership.leave.model import DrainFacts
from nasclustergui.cluster.membership.leave.plans import plan_drain
from nasclustergui.cluster.membership.lifecycle_steps import read_lifecycle_steps
from nasclustergui.cluster.nodes.rows import node_rows
from nasclustergui.cluster.topology import build_topology
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.ui.theme import style
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs
from tests.support import cluster_scenes
from tests.support.registry_entries import registered
from tests.toy.model import BellState
from tests.toy.plans import plan_silence
from tests.toy.subsystem import TOY

# without etcd, so that no cluster lock is needed
PROFILE = replace(cluster_scenes.PROFILE, etcd=type(cluster_scenes.PROFILE.etcd)())
RINGS = BellState({"node1": True, "node2": False})
SILENT = BellState({"node1": False, "node2": False})


@pytest.fixture(autouse=True)
def toy_entry() -> Iterator[None]:
    with registered(registry.RegistryEntry("toy", "bell", "Bells", "tests.toy", "bells on the nodes")):
        yield


@pytest.fixture
def session() -> Iterator[Session]:
    made = Session(PROFILE)
    yield made
    made.close()


@pytest.fixture
def space(qapp: QApplication, session: Session) -> Iterator[Workspace]:
    style.install_style(qapp)
    jobs = IdleJobs()
    frame = MainWindow()
    made = Workspace(frame, session, jobs)
    frame.resize(1440, 900)
    frame.show()
    yield made
    made.close()
    jobs.close()
    frame.close()


def test_window_shows_its_page_problem_event_and_plan(space: Workspace) -> None:
    controller = space.controller
    controller._on_read("toy", RINGS)
    space.main_window.show_page("toy")
    page = space.main_window.current_page()
    assert page is space.services["toy"]
    assert page.tree.tree_model.rowCount() == 2  # type: ignore[attr-defined]
    problem = next(problem for problem in controller.problems if problem.key == "toy/node1")
    assert space.main_window.sidebar._model.badges["toy"].count == 1
    assert space.run_action(problem.action.command)  # type: ignore[union-attr]
    assert space.plan_dialog is not None
    assert space.plan_dialog.plan.title == "Silence node1"
    controller._on_read("toy", SILENT)
    assert "The bell of node1 is silent" in [event.title for event in controller.events]
    assert space.main_window.sidebar._model.badges["toy"] is None


def test_nodes_and_topology_show_it() -> None:
    state = ClusterState(PROFILE, cluster_scenes.healthy().nodes, {"toy": RINGS})
    first = node_rows(state)[0]
    assert first.cells[3].text == "Bell rings"
    assert [child.cells[0].text for child in first.children] == ["bell"]
    (row,) = build_topology(state).rows
    assert (row.name, row.open_action_id) == ("Bells", "page:toy")
    assert [(member.node, member.label) for member in row.members] == [("node1", "Rings"), ("node2", "Silent")]


def test_its_plan_runs_and_its_command_is_available(
    session: Session, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    job = Job("look")
    session.executor.run(plan_silence("node1", PROFILE.name), job, typed_confirmation=PROFILE.name)
    assert not session.require_manager(TOY).read(job).bells["node1"]
    options = build_parser().parse_args(["toy", "silence", "node2", "--dry-run"])
    assert commands.import_function(options.handler)(session, options) == 0
    assert "bell stop" in capsys.readouterr().out


def test_it_adds_steps_to_a_drain(session: Session) -> None:
    share = read_lifecycle_steps(session, "node1", LifecycleEvent.DRAIN, Job("look"))
    found = DrainFacts("node1", cluster_scenes.etcd(), lifecycle_steps=share)
    plan = plan_drain(found, "", "anna@desk", PROFILE.name)
    assert "Silence the bell of node1" in [step.title for step in plan.steps]
    assert "Its bell is silenced" in [line.title for line in plan.consequences]
