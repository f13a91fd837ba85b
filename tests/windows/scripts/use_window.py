"""Uses the installed window as an administrator does: use_window.py PROFILE PASSWORD SCREENSHOT_FOLDER

It logs in with the password, creates the volume "projects", and writes ~/typed on nas2 in a terminal.
The installation has no QtTest, so input is sent as events.
"""

import sys
import time
import traceback
from collections.abc import Callable
from pathlib import Path

from PySide6.QtCore import QEvent, QEventLoop, Qt, QTimer
from PySide6.QtGui import QKeyEvent
from PySide6.QtWidgets import QAbstractButton, QApplication, QLabel, QWidget

from nasclustergui.__main__ import exit_immediately, main
from nasclustergui.app import Application
from nasclustergui.core.job import JobState
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.terminal.page.window import TerminalWindow
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace

WAIT_TIMEOUT = 240.0  # seconds; only a failing test waits this long
PROFILE, PASSWORD, SCREENSHOTS = sys.argv[1:]


def pause() -> None:
    loop = QEventLoop()
    QTimer.singleShot(250, loop.quit)
    loop.exec()


def wait[T](until: Callable[[], T | None], what: str) -> T:
    """Run the event loop and answer password prompts until there is a result."""
    deadline = time.monotonic() + WAIT_TIMEOUT
    while not (result := until()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        if prompt := find_window(CredentialDialog):
            type_text(prompt.field, PASSWORD)
            prompt.form.share_check.setChecked(True)
            prompt.form.remember_check.setChecked(True)
            click(prompt.ok_button)
        pause()
    return result


def find_window[W: QWidget](kind: type[W]) -> W | None:
    return next((each for each in QApplication.topLevelWidgets() if isinstance(each, kind) and each.isVisible()), None)


def press(widget: QWidget, key: int, text: str) -> None:
    for kind in (QEvent.Type.KeyPress, QEvent.Type.KeyRelease):
        QApplication.sendEvent(widget, QKeyEvent(kind, key, Qt.KeyboardModifier.NoModifier, text))


def type_text(widget: QWidget, text: str) -> None:
    for character in text:
        press(widget, Qt.Key.Key_Return if character == "\r" else ord(character.upper()[0]), character)


def click(button: QAbstractButton) -> None:
    wait(button.isEnabled, f"the button {button.text()}")
    button.click()


def save_screenshot(widget: QWidget, name: str) -> None:
    pause()
    assert widget.grab().save(str(Path(SCREENSHOTS, f"windows-{name}.png")))


def create_volume(window: MainWindow, workspace: Workspace) -> None:
    window.show_page("gluster")
    storage = workspace.services["gluster"]
    click(storage.create_button)
    dialog = wait(lambda: storage.proposals.create_dialog, "the dialog")
    dialog.form.name.selectAll()
    type_text(dialog.form.name, "projects")
    dialog.form.type.setCurrentIndex(dialog.form.type.findData(VolumeType.REPLICATE))
    dialog.form.replicas.setCurrentIndex(dialog.form.replicas.findData(3))
    for disk in (f"nas{n}:/bricks/sdb" for n in (1, 2, 3)):
        wait(lambda disk=disk: dialog.disk_tree.select_key(disk), disk)
        type_text(dialog.disk_tree, "\r")
    click(dialog.review_button)
    plan = wait(lambda: workspace.plan_dialog, "the plan")
    save_screenshot(plan, "plan")
    click(plan.run_button)
    jobs = window.findChild(ClusterOpener).jobs
    job = wait(lambda: next(filter(is_finished, jobs.listed_jobs), None), "the end of the job")
    assert job.state is JobState.DONE, job.error
    save_screenshot(window, "volume")


def use_terminal(window: MainWindow, workspace: Workspace) -> None:
    window.show_page("nodes")
    wait(lambda: workspace.nodes_page.tree.select_key("nas2"), "the row of nas2")
    click(workspace.nodes_page.buttons["terminal.open"])
    terminals = wait(lambda: find_window(TerminalWindow), "the terminal")
    view = wait(lambda: terminals.tabs, "its tab")[-1].view

    def shows(text: str) -> bool:
        return any(text in line.text for line in view.frame.lines)

    wait(lambda: shows("admin@nas2"), "a prompt")
    type_text(view, "echo Grüße from $(uname -n) | tee ~/typed\r")
    wait(lambda: shows("Grüße from nas2"), "the output")
    save_screenshot(terminals, "terminal")


def use_window() -> None:
    try:
        window = wait(lambda: find_window(MainWindow), "the window")
        opener = wait(lambda: window.findChild(ClusterOpener), "the modules")
        workspace = wait(lambda: opener.workspace, "the cluster")
        wait(lambda: all(node.online for node in workspace.controller.state.nodes.nodes), "all nodes")
        wait(lambda: not workspace.controller.state.never_read_subsystems, "the status")
        save_screenshot(window, "overview")
        create_volume(window, workspace)
        use_terminal(window, workspace)
    except Exception:
        traceback.print_exc()
        for widget in filter(QWidget.isVisible, QApplication.topLevelWidgets()):
            print([label.text() for label in widget.findChildren(QLabel) if label.isVisible()], file=sys.stderr)
        exit_immediately(1)
    opener.close()
    QApplication.exit(0)


application = Application(sys.argv[:1])
assert application.platformName() == "windows"
QTimer.singleShot(0, use_window)
exit_immediately(main(["--cluster", PROFILE]))
