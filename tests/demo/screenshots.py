"""Take screenshots of every page of the demo recording, or with --docs the manual's pictures in `scenes.py`."""

import argparse
import os
import signal
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from PySide6.QtCore import QEventLoop, QTimer
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QAbstractButton, QApplication, QComboBox, QTabBar, QWidget

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording import DEMO_RECORDING_NAME
from nasclustergui.recording.moments import StoryMoment, story_moments
from nasclustergui.ui.search.palette import SearchPalette
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.ui.widgets.parts import Tree
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from tests.demo.scenes import SCENES, DemoScene, Moment
from tests.demo.walk.waiting import open_dialogs
from tests.gui.walk import visible_widgets
from tests.tools.shrink_pictures import IMAGES, shrink

FOLDER = Path(__file__).resolve().parents[1] / "output" / "demo-screenshots"
SIZE = (1366, 768)
SETTLE_MS = 900  # time for a page to load its data
LOAD_TIMEOUT = 300.0  # seconds


class SceneError(Exception):
    """The window does not show what a scene asks for."""


def pause(milliseconds: int) -> None:
    loop = QEventLoop()
    QTimer.singleShot(milliseconds, loop.quit)
    loop.exec()


def wait(until: Callable[[], object], subject: str) -> None:
    """Process events until the condition holds. Raises SceneError after LOAD_TIMEOUT."""
    end = time.monotonic() + LOAD_TIMEOUT
    while not until():
        if time.monotonic() > end:
            raise SceneError(f"timed out waiting for {subject}")
        pause(50)


@contextmanager
def opened_demo() -> Iterator[ClusterOpener]:
    window = MainWindow()
    window.resize(*SIZE)
    window.show()
    opener = ClusterOpener(window, LaunchOptions(recording=DEMO_RECORDING_NAME, smoke=True), Settings())
    try:
        opener.start()
        wait(
            lambda: opener.workspace is not None and not opener.workspace.controller.state.never_read_subsystems,
            "the demo",
        )
        yield opener
    finally:
        opener.close()
        window.hide()


def front_window(opener: ClusterOpener) -> QWidget:
    return QApplication.activeModalWidget() or next(iter(open_dialogs()), opener.main_window)


def settle(opener: ClusterOpener) -> None:
    player = opener.player
    assert player is not None
    pause(SETTLE_MS // 3)
    wait(lambda: player.is_settled and not opener.jobs._tasks, "the page's data")
    pause(SETTLE_MS)


def seek(opener: ClusterOpener, moment: Moment) -> None:
    """A new window is at the opening moment already."""
    player = opener.player
    assert player is not None
    if moment is Moment.END:
        player.seek(time.time())
    elif moment is Moment.FAULT:
        assert opener.workspace is not None
        player.seek(story_moments(opener.workspace.session.playback)[StoryMoment.FAILED_DISK])
    settle(opener)
    assert player.story is not None
    player.story.close_toast()


def run_action(opener: ClusterOpener, action: str) -> None:
    assert opener.workspace is not None
    if command := opener.search._commands.get(action):
        command.run()
    elif not opener.workspace.run_action(action):
        raise SceneError(f"there is no action {action}")


def choose(window: QWidget, text: str) -> None:
    """Choose the tab, drop-down entry, button or top-level row with this text."""
    for bar in visible_widgets(window, QTabBar):
        titles = [bar.tabText(index) for index in range(bar.count())]
        if text in titles:
            bar.setCurrentIndex(titles.index(text))
            return
    for box in visible_widgets(window, QComboBox):
        if box.findText(text) >= 0:
            box.setCurrentText(text)
            return
    for button in visible_widgets(window, QAbstractButton):
        if button.isEnabled() and text in (button.text(), button.accessibleName()):
            button.click()
            return
    for tree in visible_widgets(window, Tree):
        for row in range(tree.model().rowCount()):
            index = tree.model().index(row, 0)
            if index.data() == text:
                tree.select_key(tree.tree_model.key(index))
                return
    raise SceneError(f"nothing on the screen is called “{text}”")


def show_demo_scene(opener: ClusterOpener, scene: DemoScene) -> None:
    assert opener.player is not None
    opener.player.bar.setVisible(scene.shows_playback_bar)
    run_action(opener, scene.action)
    settle(opener)
    for choice in scene.choices:
        if isinstance(choice, Moment):
            seek(opener, choice)
        else:
            choose(front_window(opener), choice)
            settle(opener)
    if scene.typed:
        QTest.keyClicks(front_window(opener).focusWidget(), scene.typed)
        settle(opener)


def update_picture(opener: ClusterOpener, name: str) -> None:
    scene = SCENES[name]
    if isinstance(scene, DemoScene):
        show_demo_scene(opener, scene)
    else:
        scene.build(opener.main_window).open()
        settle(opener)
    path = IMAGES / f"{name}.png"
    front_window(opener).grab().save(str(path))
    shrink(path)


def close_dialogs_and_details(opener: ClusterOpener) -> None:
    for dialog in open_dialogs():
        dialog.reject()
        dialog.hide()
    for palette in list(visible_widgets(opener.main_window, SearchPalette)):
        palette.dismiss()
    for page in opener.main_window.pages.values():
        if hasattr(page, "page_layout") and page.page_layout.detail is not None:
            page.page_layout.close_detail()


def update_pictures(names: Sequence[str]) -> int:
    """Update the manual's pictures, and return the exit status. A scene that fails keeps its old picture."""
    status = 0
    for moment in dict.fromkeys(SCENES[name].moment for name in names):
        with opened_demo() as opener:
            seek(opener, moment)
            for name in (name for name in names if SCENES[name].moment is moment):
                try:
                    update_picture(opener, name)
                except SceneError as error:
                    print(f"{name}.png was not updated: {error}", file=sys.stderr, flush=True)
                    status = 1
                else:
                    print(IMAGES / f"{name}.png", flush=True)
                close_dialogs_and_details(opener)
    return status


def capture_all_pages() -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    with opened_demo() as opener:
        for number, name in enumerate(opener.main_window.pages, 1):
            opener.main_window.show_page(name)
            pause(SETTLE_MS)
            picture = FOLDER / f"{number}-{name}.png"
            opener.main_window.grab().save(str(picture))
            print(picture, flush=True)


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.demo.screenshots", description=__doc__)
    parser.add_argument("--docs", nargs="*", choices=SCENES, metavar="NAME", help="update these pictures, or all")
    names = parser.parse_args(arguments).docs
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # otherwise Ctrl-C does not interrupt Qt's event loop
    app = QApplication([])
    style.install_style(app)
    theme.apply_theme("light")
    with TemporaryDirectory() as home:  # keeps the user's own settings, such as column widths, out of the pictures
        os.environ.update(dict.fromkeys(("XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME"), home))
        if names is not None:
            return update_pictures(names or list(SCENES))
        capture_all_pages()
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
