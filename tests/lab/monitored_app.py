"""The window of `tests.lab.app` with a monitor that checks that it stays responsive and never shows a false status."""

import math
import threading
import time
from collections.abc import Callable
from pathlib import Path

from PySide6.QtCore import QTimer
from PySide6.QtWidgets import QWidget

from nasclustergui.core.events import Severity
from nasclustergui.local.credentials import Credentials
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.tree import Tree
from tests.lab.app import App, pause
from tests.lab.cluster import Lab

TICK_MS = 50
MAX_FREEZE = 15.0  # seconds; a window blocked on a node freezes for longer, while a busy machine alone causes up to 9
VOLUMES = ("disp", "dist", "rep")


def make_volumes(lab: Lab) -> None:
    """Create a replicated volume on nodes 1–3, a distributed one on 1 and 4, and a dispersed one (3 + 1) on
    all four.
    """
    bricks = {
        "rep": ("replica", "3", *(f"node{n}:/bricks/d1/rep" for n in (1, 2, 3))),
        "dist": tuple(f"node{n}:/bricks/d2/dist" for n in (1, 4)),
        "disp": ("disperse", "4", "redundancy", "1", *(f"node{n}:/bricks/d3/disp" for n in (1, 2, 3, 4))),
    }
    for name, words in bricks.items():
        lab.exec(1, "gluster", "--mode=script", "volume", "create", name, *words)
        lab.exec(1, "gluster", "--mode=script", "volume", "start", name)


def restore_services(lab: Lab) -> None:
    """Resume or start whatever a test left suspended or stopped, so that one failure doesn't affect later tests."""
    for n in lab.spec.numbers:
        services = "glusterd etcd" if n in lab.spec.etcd_numbers else "glusterd"
        lab.sh(n, f"kill -CONT $(pidof glusterd) 2>/dev/null; systemctl start --no-block {services}", check=False)


class MonitoredApp(App):
    """A window with a timer that measures its responsiveness and checks for misleading states.

    Attributes:
        longest_freeze: The longest time between two timer ticks, in seconds.
        false_claims: What the window showed although it could not be true.
    """

    SAMPLE_INTERVAL = 1.0  # the application's default, since samples are how it detects a lost node

    def __init__(self, profile: Path, credentials: Credentials | None = None) -> None:
        super().__init__(profile, credentials)
        self.longest_freeze = 0.0
        self.false_claims: set[str] = set()
        self._last: float | None = None
        self._fault_active = False
        self._rows_seen = False
        self._beat = QTimer()
        self._beat.setInterval(TICK_MS)
        self._beat.timeout.connect(self._on_beat)
        self._beat.start()

    def wait_open(self) -> None:
        """Wait until the cluster is healthy, before a test injects a fault."""
        self.wait_healthy()

    def read_for_planning(self) -> None:
        """Reset the observations for the next test, then refresh."""
        self.longest_freeze = 0.0
        self.false_claims = set()
        self._last = None
        super().read_for_planning()

    def close(self) -> None:
        """Stop the monitor and close the window."""
        self._beat.stop()
        super().close()

    def _on_beat(self) -> None:
        now = time.monotonic()
        self.longest_freeze = max(self.longest_freeze, now - (self._last or now))
        self._last = now
        shown = self.workspace.services["gluster"].volume_stack.current_view_name()
        self._rows_seen = self._rows_seen or shown == "content"
        if self._rows_seen and shown != "content":
            self.false_claims.add(f"volumes vanished: {shown}")
        if self._fault_active and self.controller.verdict.severity < Severity.BUSY:
            self.false_claims.add(f"“{self.controller.verdict.label}” in the middle of the fault")

    # ---- Faults

    def run_in_background[T](self, do: Callable[[], T]) -> T:
        """Run an action on the lab in a thread while the event loop keeps running."""
        answers: list[T] = []
        errors: list[BaseException] = []

        def work() -> None:
            try:
                answers.append(do())
            except BaseException as error:  # re-raised below, in the test's thread
                errors.append(error)

        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        while thread.is_alive():
            pause(TICK_MS)
        if errors:
            raise errors[0]
        return answers[0]

    def wait_for_alert(self, title: str, seconds: float = 60) -> None:
        """Wait for an alert with this title. From then on, the window must not report the cluster as healthy."""
        self.wait(lambda: any(title in p.title for p in self.controller.problems), f"the alert “{title}”", seconds)
        self._fault_active = True

    def wait_healthy(self, seconds: float = 120) -> None:
        """Wait until the window reports a healthy cluster again, after the fault has been removed."""
        self._fault_active = False
        self.wait(self.is_healthy, "all to be well again", seconds)

    def is_healthy(self) -> bool:
        """Return whether there are no problems and all readings are current."""
        state = self.controller.state
        gluster = state.state_of(GLUSTER)
        etcd = state.state_of(ETCD)
        if self.controller.problems or state.read_errors or gluster is None or gluster.status_error:
            return False
        bricks = [b for v in gluster.volumes if v.status is VolumeStatus.STARTED for b in v.bricks]
        all_online = all(b.online for b in bricks) and all(n.online for n in state.nodes.nodes)
        return all_online and (
            not self.session.has_subsystem(ETCD)
            or (etcd is not None and etcd.quorum.online_voters == len(etcd.members))
        )

    def assert_honest(self) -> None:
        """Assert that the window stayed responsive and showed no false status."""
        assert not self.false_claims, self.false_claims
        assert self.longest_freeze < MAX_FREEZE, f"the window stood still for {self.longest_freeze:.1f} s"

    # ---- Inspection

    def verdict_text(self) -> str:
        """Return the visible text of the status card."""
        return visible_texts(self.workspace.overview.verdict)

    def alert(self, title: str) -> str:
        """Wait for an alert, select it, and return the text of the Alerts page."""
        self.wait_for_alert(title)
        key = next(p.key for p in self.controller.problems if title in p.title)
        self.page("alerts")
        self.workspace.alerts.tree.select_key(key)
        self.qt.processEvents()
        return visible_texts(self.workspace.alerts)

    def status_text(self) -> str:
        """Return the text of the status bar."""
        return visible_texts(self.frame.status_bar)

    def banner_text(self) -> str:
        """Return the text of the storage page's banner, or "" if it is hidden."""
        self.page("gluster")
        banner = self.workspace.services["gluster"].banner
        return banner.accessibleName() if banner.isVisible() else ""

    def row(self, tree: Tree, key: str) -> Row:
        """Return the table row with this key."""
        found = tree.tree_model.row(tree.tree_model.find(key))
        assert found is not None, key
        return found

    def node_row(self, name: str) -> Row:
        """Return a row of the Nodes page. The node is selected first, because a hidden page isn't updated."""
        self.workspace.nodes_page.select_node(name)
        return self.row(self.workspace.nodes_page.tree, name)

    def assert_node_is_stale(self, name: str) -> None:
        """Assert that the node's row shows when it was last seen, its meters are stale and its chart has a gap."""
        self.wait(lambda: self.node_row(name).cells[3].state == "critical", "the node to be marked as down")
        row = self.node_row(name)
        state = row.cells[3]
        assert (state.text, state.state) == ("Not responding", "critical")
        assert state.secondary_text.startswith("last seen ")
        assert all(cell.stale for cell in row.cells if cell.kind == "meter")
        self.wait(
            lambda: math.isnan(self.controller.series_store.series(name, "cpu_percent").last_value),
            "a gap in the chart",
            20,
        )

    def screenshot_pages(self, folder: Path, name: str) -> None:
        """Save screenshots of the main pages during a fault."""
        for page in ("overview", "nodes", "gluster", "alerts"):
            self.page(page)
            self.shot(folder, f"fault-{name}-{page}")


def visible_texts(widget: QWidget) -> str:
    """Return the visible texts in a widget, one per line."""
    texts = (
        child.text()
        for child in widget.findChildren(QWidget)
        if child.isVisibleTo(widget) and callable(getattr(child, "text", None))
    )
    return "\n".join(text for text in texts if isinstance(text, str) and text)
