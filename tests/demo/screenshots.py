"""Take screenshots of every page of the demo recording: `python -m tests.demo.screenshots`.

With --docs it updates the manual's pictures of recordings, the reboot check, failure simulation, monitoring and alerts.
"""

from __future__ import annotations

import signal
import sys
import time
from collections.abc import Callable
from pathlib import Path

from PySide6.QtCore import QEventLoop, QTimer
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.core.events import Severity
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording import DEMO_RECORDING_NAME
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.compare_dialog import CompareDialog
from nasclustergui.window.main_window import MainWindow
from tests.tools.shrink_pictures import shrink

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
    opener = ClusterOpener(frame, LaunchOptions(recording=DEMO_RECORDING_NAME, smoke=True), Settings())
    opener.start()
    if not wait(lambda: opener.workspace is not None and opener.workspace.controller.state.read_at):
        print("The demo recording cannot be read.", file=sys.stderr)
        return 1
    wait(lambda: opener.workspace is not None and not opener.workspace.controller.state.never_read_subsystems)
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
    _save_for_docs(frame, "recording")
    player.compare()
    pause(3 * SETTLE_MS)
    dialog = next(widget for widget in QApplication.topLevelWidgets() if isinstance(widget, CompareDialog))
    _save_for_docs(dialog, "recording-compare")
    dialog.close()
    assert opener.workspace is not None
    opener.workspace.nodes_page.select_node("nas1")
    opener.workspace.nodes_page.detail.reboot_check_bar.reasons_button.click()
    pause(SETTLE_MS)
    _save_for_docs(frame, "reboot")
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
    _save_for_docs(frame, "what-if")
    overview.simulate_button.setChecked(False)
    _capture_charts(frame, opener)


def _capture_charts(frame: MainWindow, opener: ClusterOpener) -> None:
    """Capture the charts of the whole recording."""
    assert opener.player is not None
    opener.player.seek(time.time())  # jump to the end
    frame.show_page("monitoring")
    pause(6 * SETTLE_MS)
    _save_for_docs(frame, "monitoring")
    _capture_rules(frame, opener)


def _capture_rules(frame: MainWindow, opener: ClusterOpener) -> None:
    assert opener.workspace is not None
    assert opener.workspace.run_action("monitoring.tab:rules")
    pause(SETTLE_MS)
    _save_for_docs(frame, "alerts")


def _save_for_docs(widget: QWidget, name: str) -> None:
    path = IMAGES / f"{name}.png"
    widget.grab().save(str(path))
    shrink(path)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
