"""The window and its dialogs fit screens of 1440×900 and 1366×768, minus desktop panels and the title bar."""

import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QImage
from PySide6.QtWidgets import QApplication, QDialog, QWidget

from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.registry import registry_entries
from nasclustergui.ui.screen_size import ASSUMED_PANEL_SIZE, WINDOW_FRAME_SIZE, max_window_size, set_initial_size
from nasclustergui.ui.widgets.scrolling import PageScrollArea
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_app import run_app
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.support import cluster_scenes, storage_scenes

pytestmark = pytest.mark.extended

SMALLEST = QSize(1366, 768) - ASSUMED_PANEL_SIZE - WINDOW_FRAME_SIZE
PAGES = [entry.id for entry in registry_entries() if entry.has_page]
DIALOGS = ("create", "add-brick:data", "stop:data", "delete:scratch", "failed-disk:data", "replace-brick:data")


@pytest.fixture
def space(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    made = Workspace(frame, StaticSession(cluster_scenes.PROFILE), jobs)
    made.services["gluster"].set_disks(storage_scenes.disks())
    state = cluster_scenes.cluster()
    found = find_problems(state)
    made.controller.state = state
    made.controller.problems = found
    made.controller.verdict = compute_verdict(state, found)
    frame.resize(SMALLEST)
    frame.show()
    made.refresh()
    yield made
    made.close()
    jobs.close()
    frame.close()


def assert_fits(widget: QWidget) -> None:
    layout = widget.layout()
    assert layout is not None
    least = layout.minimumSize()
    assert (least.width() <= SMALLEST.width(), least.height() <= SMALLEST.height()) == (True, True), least


def test_no_page_is_squeezed_on_a_small_screen(space: Workspace) -> None:
    """Every page fits, and scrolls if the jobs dock takes space from it."""
    pages = space.main_window.stack
    area = pages.parentWidget().parentWidget()
    assert isinstance(area, PageScrollArea)
    for jobs in (False, True):
        space.dock.setVisible(jobs)
        for page in PAGES:
            space.main_window.show_page(page)
            QApplication.processEvents()
            least = pages.heightForWidth(pages.width())
            assert pages.height() >= least, page
            assert area.verticalScrollBar().maximum() == max(0, least - area.viewport().height()), page
            assert jobs or area.verticalScrollBar().maximum() == 0, page
    assert_fits(space.main_window)


def test_no_dialog_is_larger_than_a_small_screen(space: Workspace) -> None:
    for action in DIALOGS:
        space.services["gluster"].run_action(f"gluster.{action}")
        (dialog,) = _dialogs()
        QApplication.processEvents()
        assert_fits(dialog)
        dialog.reject()


def _dialogs() -> list[QDialog]:
    return [each for each in QApplication.topLevelWidgets() if isinstance(each, QDialog) and each.isVisible()]


def test_window_gets_its_preferred_size_if_it_fits(qapp: QApplication) -> None:
    window = QWidget()
    set_initial_size(window, QSize(500, 400))
    assert (window.size(), window.windowState()) == (QSize(500, 400), Qt.WindowState.WindowNoState)


def test_window_is_maximized_if_it_does_not_fit(qapp: QApplication) -> None:
    window = QWidget()
    set_initial_size(window, QSize(5000, 400))
    assert window.windowState() == Qt.WindowState.WindowMaximized
    assert window.width() == max_window_size(window).width()  # the size after un-maximising


@pytest.mark.parametrize(("width", "height"), [(1440, 900), (1366, 768)])
def test_first_window_fits_the_screen(tmp_path: Path, width: int, height: int) -> None:
    screen = tmp_path / "screen.json"
    shot = tmp_path / "window.png"
    one = {"name": "one", "x": 0, "y": 0, "width": width, "height": height}
    one |= {"logicalDpi": 96, "logicalBaseDpi": 96, "dpr": 1}
    screen.write_text(json.dumps({"screens": [one]}))
    done = run_app("--smoke", "--shot", str(shot), QT_QPA_PLATFORM=f"offscreen:configfile={os.fspath(screen)}")
    assert done.returncode == 0, done.stderr
    window = QImage(str(shot)).size()
    assert window.width() <= width
    assert window.height() < height  # leaves space for the title bar
