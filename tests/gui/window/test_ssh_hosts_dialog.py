"""Importing the nodes of a new cluster from ~/.ssh/config."""

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.profile_dialog import ProfileDialog
from nasclustergui.window.ssh_hosts_dialog import SshHostsDialog

CONFIG = "Host github.com\nHost nas-1.lan nas-2.lan\n User admin\nHost web *.org\nHost 10.0.0.9\n"


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    made = JobRunner()
    yield made
    assert made.close()


def write_ssh_config(text: str) -> None:
    folder = Path.home() / ".ssh"
    folder.mkdir()
    (folder / "config").write_text(text)


def show_dialog(qtbot: QtBot, jobs: JobRunner) -> SshHostsDialog:
    dialog = SshHostsDialog(jobs)
    qtbot.addWidget(dialog)
    dialog.open()
    qtbot.waitUntil(lambda: dialog._stack.current_view_name() != "loading")
    return dialog


def test_selection_by_keyboard_and_mouse_survives_filtering(qtbot: QtBot, jobs: JobRunner) -> None:
    write_ssh_config(CONFIG)
    dialog = show_dialog(qtbot, jobs)
    assert not dialog.continue_button.isEnabled()
    assert dialog.filter.hasFocus()
    qtbot.keyClicks(dialog.filter, "nas")
    qtbot.keyClick(dialog.filter, Qt.Key.Key_Down)
    dialog.tree.select_key("nas-2.lan")
    qtbot.keyClick(dialog.tree, Qt.Key.Key_Space)
    place = dialog.tree.visualRect(dialog.tree.tree_model.find("nas-1.lan")).center()
    qtbot.mouseClick(dialog.tree.viewport(), Qt.MouseButton.LeftButton, pos=place)
    dialog.filter.clear()
    assert dialog.selected == ("nas-1.lan", "nas-2.lan")
    assert dialog._count.text() == "2 hosts selected"
    with qtbot.waitSignal(dialog.hosts_selected) as taken:
        qtbot.keyClick(dialog.tree, Qt.Key.Key_Return)
    assert taken.args == [("nas-1.lan", "nas-2.lan")]


def test_enter_imports_current_host(qtbot: QtBot, jobs: JobRunner) -> None:
    write_ssh_config(CONFIG)
    dialog = show_dialog(qtbot, jobs)
    dialog.tree.select_key("web")
    with qtbot.waitSignal(dialog.hosts_selected) as taken:
        qtbot.keyClick(dialog.tree, Qt.Key.Key_Return)
    assert taken.args == [("web",)]


def test_empty_and_rejected_config_are_reported(qtbot: QtBot, jobs: JobRunner) -> None:
    assert show_dialog(qtbot, jobs)._stack.current_view_name() == "empty"
    write_ssh_config(CONFIG)
    (Path.home() / ".ssh" / "config").chmod(0o666)
    assert show_dialog(qtbot, jobs)._stack.current_view_name() == "failed"


def test_profile_form_imports_hosts_with_unique_names(qtbot: QtBot, jobs: JobRunner) -> None:
    write_ssh_config("Host a.lan a.org 10.0.0.9\n")
    form = ProfileDialog(jobs, Mock())
    qtbot.addWidget(form)
    form.open()
    form.form.nodes_form.add_hosts(("a.lan",))
    form.form.nodes_form.hosts_button.click()
    (dialog,) = form.findChildren(SshHostsDialog)
    qtbot.waitUntil(lambda: dialog._stack.current_view_name() == "content")
    for alias in ("a.org", "10.0.0.9"):
        dialog.toggle(alias)
    dialog.continue_button.click()
    nodes = [(node.name, node.host, node.user) for node in form.form.profile().nodes]
    assert nodes == [("a", "a.lan", ""), ("node1", "a.org", ""), ("node2", "10.0.0.9", "")]


def test_import_from_start_page_opens_profile_form(qtbot: QtBot) -> None:
    write_ssh_config(CONFIG)
    frame = MainWindow()
    qtbot.addWidget(frame)
    frame.show()
    opener = ClusterOpener(frame, LaunchOptions(smoke=True), Settings())
    opener.start()
    assert opener.welcome is not None
    opener.welcome.hosts_button.click()
    (dialog,) = (each for each in QApplication.topLevelWidgets() if isinstance(each, SshHostsDialog))
    qtbot.waitUntil(lambda: dialog._stack.current_view_name() == "content")
    dialog.toggle("nas-1.lan")
    dialog.continue_button.click()
    (form,) = (each for each in QApplication.topLevelWidgets() if isinstance(each, ProfileDialog))
    assert [node.host for node in form.form.profile().nodes] == ["nas-1.lan"]
    assert form.has_changes()
    frame.close()
