"""The Overview, Nodes and Alerts pages and the jobs dock, with sample cluster states."""

import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QObject, Qt
from PySide6.QtWidgets import QApplication, QLabel
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.alerts.page import AlertsPage
from nasclustergui.cluster.nodes.page import NodesPage
from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.cluster.reboot.view import effect_state
from nasclustergui.cluster.verdict import FirstSeenTracker, compute_verdict, find_problems
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.dock import JobsDock
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import STATE_SORT_RANK
from nasclustergui.window.main_window import MainWindow
from tests.recorded.states import having
from tests.support import cluster_scenes

pytestmark = pytest.mark.extended

NOW = time.time()
EVENTS = (
    Event(NOW - 120, Severity.OK, "vm-images healed 214 files", "node2"),
    Event(NOW - 600, Severity.UNKNOWN, "edge1 stopped answering", "no response within 10 s"),
    Event(NOW - 840, Severity.CRITICAL, "Brick offline on node3", "/bricks/sdd/data"),
    Event(NOW - 3420, Severity.BUSY, "Rebalance of media started", "by mara"),
)


@pytest.fixture
def jobs(qapp: QApplication) -> Iterator[JobRunner]:
    found = JobRunner()
    yield found
    found.close()


class Window:
    """The main window with the pages that need no subsystem."""

    def __init__(self, qtbot: QtBot, state: ClusterState, size: tuple[int, int] = (1440, 900)) -> None:
        self.frame = MainWindow()
        qtbot.addWidget(self.frame)
        self.overview = OverviewPage()
        self.nodes = NodesPage(cluster_scenes.metrics_store())
        self.alerts = AlertsPage(cluster_scenes.PROFILE)
        self.frame.set_cluster(state.profile, "7 nodes · Frankfurt")
        for page in (self.overview, self.nodes, self.alerts):
            self.frame.add_page(page)
        self.frame.resize(*size)
        self.frame.show_page("overview")
        self.frame.show()
        self.show(state)

    def shot(self, path: Path) -> bool:
        """Finish the layout and save a screenshot."""
        for _pass in range(2):  # widgets resized in the first pass move their neighbours in the second
            QApplication.processEvents()
        return self.frame.grab().save(str(path))

    def show(self, state: ClusterState) -> None:
        found = FirstSeenTracker().record_first_seen(find_problems(state), NOW - 840)
        self.overview.set_state(state, compute_verdict(state, found))
        self.overview.set_events(EVENTS)
        self.nodes.set_state(state)
        self.alerts.set_verdict(compute_verdict(state, found))


def test_overview_shows_worst_problem_and_its_action(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    card = window.overview.verdict
    assert "data" in card.accessibleDescription()
    assert card._badge.state in ("critical", "warn")
    commands: list[str] = []
    window.overview.command_requested.connect(commands.append)
    qtbot.mouseClick(card._action_button, Qt.MouseButton.LeftButton)
    qtbot.mouseClick(card._all_alerts_link, Qt.MouseButton.LeftButton)
    assert commands[0].endswith(":data") or commands[0].endswith(":edge1")
    assert commands[1] == "alerts.show"
    assert window.overview.totals.tiles["Nodes"].accessibleName().startswith("Nodes: 6 of 7 online")


def test_healthy_cluster_shows_no_action_or_alerts(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.healthy())
    card = window.overview.verdict
    assert card._badge.label == "Healthy"
    assert card._title.text() == "7/7 nodes online"
    assert not card._action_button.isVisible()
    assert window.alerts._stack.current_view_name() == "empty"


def test_stale_values_are_marked_and_stay_visible(qtbot: QtBot, output: Path) -> None:
    error = ServiceDown("glusterd does not run on node1", hint="Start it: systemctl start glusterd")
    window = Window(qtbot, _with_gluster_error(error))
    tile = window.overview.totals.tiles["Storage"].accessibleName()
    assert "as of " in tile
    assert "GlusterFS status is unavailable" in [p.title for p in find_problems(_with_gluster_error(error))]
    window.shot(output / "overview-stale.png")
    window.frame.show_page("nodes")
    row = window.nodes.tree.tree_model.row(window.nodes.tree.tree_model.find("edge1"))
    assert row is not None
    assert all(cell.stale for cell in row.cells if cell.kind == "meter")
    assert row.severity_rank == STATE_SORT_RANK["stale"]  # the node hosts nothing
    window.shot(output / "nodes-stale.png")


def _with_gluster_error(error: NasError) -> ClusterState:
    state = cluster_scenes.cluster()
    return replace(state, read_errors={"gluster": error}, read_at={"gluster": NOW - 600, "etcd": NOW})


def test_status_is_unknown_before_the_first_reading(qtbot: QtBot, output: Path) -> None:
    window = Window(qtbot, cluster_scenes.empty())
    assert window.overview.verdict._badge.label == "Unknown"
    assert window.overview.totals.tiles["Storage"].accessibleName().startswith("Storage: —")
    window.shot(output / "overview-empty.png")


def test_offline_node_with_data_is_listed_first(qtbot: QtBot) -> None:
    state = cluster_scenes.cluster()
    lost = tuple(replace(n, connection_state=LinkState.LOST) if n.name == "node5" else n for n in state.nodes.nodes)
    window = Window(qtbot, replace(state, nodes=replace(state.nodes, nodes=lost)))
    window.frame.show_page("nodes")
    rows = window.nodes.tree.tree_model
    assert rows.key(rows.index(0, 0)) == "node5"


def test_offline_node_reports_unknown_brick_status() -> None:
    state = cluster_scenes.cluster()
    lost = tuple(replace(n, connection_state=LinkState.LOST) if n.name == "node5" else n for n in state.nodes.nodes)
    pool = state.states_by_subsystem["gluster"]
    volumes = tuple(
        replace(v, bricks=tuple(replace(b, online=None) if b.node == "node5" else b for b in v.bricks))
        for v in pool.volumes
    )
    doubtful = having(state, gluster=replace(pool, volumes=volumes))
    doubtful = replace(doubtful, nodes=replace(state.nodes, nodes=lost))
    found = next(p for p in find_problems(doubtful) if p.key == "nodes/node5/link")
    running = (
        part.belongs_to for part in doubtful.components_on("node5") if part.path and part.row_status[0] != "stopped"
    )
    names = ", ".join(dict.fromkeys(running))
    assert f"It is unknown whether this node's bricks of {names} are serving files." in found.text


def test_polling_keeps_selection_and_expansion(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    window.frame.show_page("nodes")
    tree = window.nodes.tree
    tree.expand_key("node2")
    tree.select_key("node5")
    window.show(cluster_scenes.cluster())
    assert tree.current_key() == "node5"
    assert tree.isExpanded(tree.tree_model.find("node2"))
    assert window.nodes.detail.node == "node5"


def test_offline_node_can_be_reconnected_manually(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    wanted: list[str] = []
    window.nodes.reconnect_requested.connect(wanted.append)
    window.frame.show_page("nodes")
    window.nodes.select_node("edge1")
    qtbot.mouseClick(window.nodes.detail.connect_button, Qt.MouseButton.LeftButton)
    assert wanted == ["edge1"]
    window.nodes.select_node("node1")
    assert not window.nodes.detail.connect_button.isVisible()


def test_filter_narrows_the_node_list(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    window.frame.show_page("nodes")
    window.nodes.filter.setText("edge")
    assert window.nodes.tree.tree_model.visible_row_count() == 1
    window.nodes.filter.clear()
    assert window.nodes.tree.tree_model.visible_row_count() == 7


def test_jobs_dock_lists_and_cancels_jobs(qtbot: QtBot, jobs: JobRunner, output: Path) -> None:
    owner = QObject()
    dock = JobsDock(jobs)
    qtbot.addWidget(dock)
    dock.resize(1200, 236)
    dock.show()

    def work(job: Job) -> None:
        job.step_number = 2
        job.step_count = 3
        job.report_progress("files move", 0.62)
        job.seconds_left_range = (3000.0, 5040.0, 6000.0)
        job.write_output("node1", "$ gluster volume rebalance media start")
        job.sleep(30)

    def fail(job: Job) -> None:
        raise NasError("node2: the disk is full", hint="Free some space.")

    running = jobs.submit(owner, Job("Rebalance media", ("gluster",), started_by="mara", icon="arrow-left-right"), work)
    waiting = jobs.submit(owner, Job("Heal vm-images", ("gluster",), started_by="mara", icon="heart-pulse"), work)
    failed = jobs.submit(owner, Job("Create volume x", started_by="mara", icon="plus"), fail)
    qtbot.waitUntil(lambda: failed.error is not None and running.progress is not None)
    dock.refresh()
    dock.select_job(running)
    dock.refresh()
    rows = [dock.tree.tree_model.row(dock.tree.tree_model.index(n, 0)) for n in range(3)]
    assert [row.cells[0].text for row in rows if row] == ["Rebalance media", "Heal vm-images", "Create volume x"]
    assert "1 h 24 min" in rows[0].cells[2].text.replace("\u00a0", " ")  # type: ignore[union-attr]
    assert rows[1].cells[2].text == "Waiting for Rebalance media"  # type: ignore[union-attr]
    assert "rebalance media start" in dock.console.toPlainText()
    dock.grab().save(str(output / "jobs-light.png"))
    qtbot.mouseClick(dock.cancel_button, Qt.MouseButton.LeftButton)
    qtbot.waitUntil(lambda: running.ended_at is not None)
    waiting.cancel()
    dock.select_job(failed)
    dock.refresh()
    assert dock.error_button.isVisible()


@pytest.mark.parametrize("look", ["light", "dark", "contrast-light"])
@pytest.mark.parametrize("size", [(1440, 900), (1280, 800)])
def test_screenshots(qtbot: QtBot, output: Path, look: str, size: tuple[int, int]) -> None:
    theme.apply_theme(look)
    window = Window(qtbot, cluster_scenes.cluster(), size)
    window.nodes.tree.expand_key("node1")
    for name in ("overview", "nodes", "alerts"):
        window.frame.show_page(name)
        assert window.shot(output / f"{name}-{look}-{size[0]}.png")
    assert window.frame.width() == size[0]


def test_screenshot_at_200_percent(output: Path) -> None:
    """Runs in a subprocess, because the scale factor is fixed when Qt starts."""
    script = (
        "import sys; from PySide6.QtWidgets import QApplication; app = QApplication([])\n"
        "from nasclustergui.ui.theme import manager, style; style.install_style(app); manager.apply_theme('light')\n"
        "from tests.gui.cluster.test_pages import Window; from tests.support import cluster_scenes\n"
        "class Bot:\n    def addWidget(self, w): pass\n"
        "w = Window(Bot(), cluster_scenes.cluster(), (1280, 800)); app.processEvents()\n"
        "sys.exit(0 if w.shot(sys.argv[1]) else 1)\n"
    )
    path = output / "overview-2x.png"
    environment = {"QT_QPA_PLATFORM": "offscreen", "QT_SCALE_FACTOR": "2", "PATH": "/usr/bin:/bin", "LANGUAGE": "en"}
    done = subprocess.run(
        [sys.executable, "-c", script, str(path)],
        env=environment,
        cwd=Path(__file__).parents[3],
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert path.stat().st_size > 50_000


def test_topology_is_read_aloud_and_opens_nodes_and_volumes(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    view = window.overview.topology_view
    commands: list[str] = []
    window.overview.command_requested.connect(commands.append)
    volume_set = next(row for row in view.topology.rows if row.name == "data" and row.needs_attention)
    for row_key, expected in (("nodes", "Brick offline"), (volume_set.key, "on node3: offline")):
        view.setCurrentIndex(view.find_cell(row_key, "node3"))
        assert expected in view.currentIndex().data(Qt.ItemDataRole.AccessibleTextRole)
        qtbot.keyClick(view, Qt.Key.Key_Return)
    assert commands == ["node.open:node3", "gluster.open:data"]


def test_selected_node_shows_its_reboot_check(qtbot: QtBot) -> None:
    window = Window(qtbot, cluster_scenes.cluster())
    window.frame.show_page("nodes")
    window.nodes.set_state(cluster_scenes.cluster())
    line = window.nodes.detail.reboot_check_bar
    answers = {}
    for node in ("node1", "node6", "edge1"):
        window.nodes.select_node(node)
        answers[node] = (line.badge.label, line.title.text())
        assert line.read_time_label.text().startswith("as of ")
    assert answers == {
        "node1": ("NO", "Do not reboot node1 now"),
        "node6": ("GO", "node6 can be rebooted"),
        "edge1": ("NO", "Do not reboot edge1 now"),
    }
    window.nodes.select_node("node1")
    assert not line.reasons_panel.isVisible()
    qtbot.mouseClick(line.reasons_button, Qt.MouseButton.LeftButton)
    assert line.reasons_panel.isVisible()
    shown = [label.text() for label in line.reasons_panel.findChildren(QLabel) if label.isVisible()]
    assert shown[:2] == [
        "Some files of data would be inaccessible",
        (
            "Only 1 of 3 bricks in set 2 would be online, which is not enough. "
            "Bring node3:/bricks/sdd/data back online first."
        ),
    ]
    states = [effect_state(FailureEffect(harm, "")) for harm in (Harm.NONE, Harm.DEGRADED, Harm.OUTAGE)]
    assert states == ["ok", "info", "critical"], "what people notice gets no tick"
