"""Take screenshots of every page of the demo recording: `python -m tests.demo.screenshots`.

With --docs it updates the manual's pictures of recordings, the reboot check, failure simulation, monitoring and alerts.
"""

from __future__ import annotations

import signal
import sys
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from PySide6.QtCore import QEventLoop, QTimer
from PySide6.QtWidgets import QApplication

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Severity
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording import DEMO
from nasclustergui.subsystems.monitoring.alerts.rules import default_rules, prometheus_only_rules
from nasclustergui.subsystems.monitoring.model import Acknowledgement, Alert, Silence
from nasclustergui.subsystems.monitoring.page import MonitoringPage
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.compare_dialog import CompareDialog
from nasclustergui.window.main_window import MainWindow
from tests.support import monitoring_states

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "tests" / "output" / "demo-screenshots"
IMAGES = ROOT / "docs" / "images"
SIZE = (1440, 900)
SETTLE_MS = 900  # time for a page to load its data
LOAD_TIMEOUT = 30.0  # seconds


def pause(milliseconds: int) -> None:
    loop = QEventLoop()
    QTimer.singleShot(milliseconds, loop.quit)
    loop.exec()


def wait(until: Callable[[], object]) -> bool:
    end = time.monotonic() + LOAD_TIMEOUT
    while not until():
        if time.monotonic() > end:
            return False
        pause(50)
    return True


def main(words: list[str]) -> int:
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # otherwise Ctrl-C does not interrupt Qt's event loop
    app = QApplication([])
    style.install_style(app)
    theme.apply_theme("light")
    frame = MainWindow()
    frame.resize(*SIZE)
    frame.show()
    opener = ClusterOpener(frame, LaunchOptions(recording=DEMO, smoke=True), Settings())
    opener.start()
    if not wait(lambda: opener.workspace is not None and opener.workspace.controller.state.read_at):
        print("The demo recording cannot be read.", file=sys.stderr)
        return 1
    wait(lambda: opener.workspace is not None and not opener.workspace.controller.state.unread)
    (_capture_for_docs if "--docs" in words else _capture_all_pages)(frame, opener)
    opener.close()
    return 0


def _capture_all_pages(frame: MainWindow, _opener: ClusterOpener) -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    for number, name in enumerate(frame.pages, 1):
        frame.show_page(name)
        pause(SETTLE_MS)
        picture = FOLDER / f"{number}-{name}.png"
        frame.grab().save(str(picture))
        print(picture, flush=True)


def _capture_for_docs(frame: MainWindow, opener: ClusterOpener) -> None:
    """Capture a moment with a critical alert, and its comparison with the end of the recording."""
    player = opener.player
    assert player is not None
    wait(lambda: player.bar.slider.events)
    critical = next(event for event in player.bar.slider.events if event.severity is Severity.CRITICAL)
    frame.show_page("nodes")
    player.seek(critical.at + 20)
    pause(3 * SETTLE_MS)
    frame.grab().save(str(IMAGES / "recording.png"))
    player.compare()
    pause(3 * SETTLE_MS)
    dialog = next(widget for widget in QApplication.topLevelWidgets() if isinstance(widget, CompareDialog))
    dialog.grab().save(str(IMAGES / "recording-compare.png"))
    dialog.close()
    assert opener.workspace is not None
    opener.workspace.nodes.select_node("nas1")
    opener.workspace.nodes.detail.reboot_check_bar.reasons_button.click()
    pause(SETTLE_MS)
    frame.grab().save(str(IMAGES / "reboot.png"))
    _capture_simulation(frame, opener)


def _capture_simulation(frame: MainWindow, opener: ClusterOpener) -> None:
    """Capture the simulated failure of a node."""
    assert opener.workspace is not None
    overview = opener.workspace.overview
    frame.show_page("overview")
    overview.simulate_button.setChecked(True)
    overview.simulation_card.select(["nas4"])
    wait(lambda: overview.tolerance_line.isVisible())
    pause(SETTLE_MS)
    frame.grab().save(str(IMAGES / "what-if.png"))
    overview.simulate_button.setChecked(False)
    _capture_charts(frame, opener)


def _capture_charts(frame: MainWindow, opener: ClusterOpener) -> None:
    """Capture the charts of the whole recording."""
    assert opener.player is not None
    opener.player.seek(time.time())  # jump to the end
    frame.show_page("monitoring")
    charts = frame.findChild(ChartsSection)
    assert charts is not None
    pause(6 * SETTLE_MS)
    frame.grab().save(str(IMAGES / "monitoring.png"))
    _capture_rules(frame, opener)


def _capture_rules(frame: MainWindow, opener: ClusterOpener) -> None:
    """Capture the alert rules as they look with Prometheus, which the recorded cluster does not have."""
    assert opener.workspace is not None
    now = wall_time()
    state = monitoring_states.healthy_monitoring()
    alert = Alert("cpu", "nas2", 96.0, now - 900)
    silence = Silence(
        id="1",
        key_prefixes=(),
        nodes=("nas3",),
        starts_at=now,
        ends_at=now + 7200,
        reason="New disks",
        created_by="anna",
    )
    acknowledgement = Acknowledgement("gluster/media/set/1", "ben", now, "", "Volume media: 2 of 3 replicas online")
    page = opener.workspace.services["monitoring"]
    assert isinstance(page, MonitoringPage)
    page.tabs.show_tab("rules")
    pause(SETTLE_MS)
    stations = tuple(replace(station, node=station.node.replace("node", "nas")) for station in state.nodes)
    rules = tuple((default_rules() | prometheus_only_rules()).values())
    page.set_state(
        replace(
            state,
            nodes=stations,
            rules=rules,
            alerts=(alert,),
            silences=(silence,),
            acknowledgements=(acknowledgement,),
            used_bytes=1 << 30,
        )
    )
    QApplication.processEvents()
    frame.grab().save(str(IMAGES / "alerts.png"))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
