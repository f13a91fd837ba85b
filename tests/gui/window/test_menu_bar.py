"""The menu bar, its shortcuts and the list of shortcuts."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QMetaMethod, QSize, Qt, Signal
from PySide6.QtGui import QAction, QKeySequence
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QLineEdit
from pytestqt.qtbot import QtBot

from nasclustergui.core.i18n import languages, set_language
from nasclustergui.core.job import Job
from nasclustergui.subsystems.terminal.page.window import TerminalWindow
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.shortcuts_dialog import ShortcutsDialog
from tests.gui.whole_window import open_window
from tests.support import fake_shell
from tests.support.cluster_scenes import PROFILE

pytestmark = pytest.mark.extended


@pytest.fixture
def opener(monkeypatch: pytest.MonkeyPatch, qtbot: QtBot) -> Iterator[ClusterOpener]:
    opener = open_window(monkeypatch, QSize(1440, 900))
    opener.main_window.activateWindow()
    qtbot.waitUntil(opener.main_window.isActiveWindow)
    yield opener
    opener.main_window.close()


@pytest.fixture
def menu_bar(qtbot: QtBot) -> MenuBar:
    window = MainWindow()
    qtbot.addWidget(window)
    return MenuBar(window)


def entry(menu_bar: MenuBar, title: str) -> QAction:
    return next(action for command, action in menu_bar.command_actions.items() if command.title == title)


def press(window: MainWindow, keys: str) -> None:
    QTest.keySequence(window, QKeySequence(keys))


def test_no_shortcut_is_used_twice(menu_bar: MenuBar) -> None:
    shortcuts = Counter(keys.toString() for action in menu_bar.command_actions.values() for keys in action.shortcuts())
    assert [keys for keys, uses in shortcuts.items() if uses > 1 or not keys] == []


@pytest.mark.parametrize("language", languages())
def test_each_menu_has_its_own_alt_key(qtbot: QtBot, language: str) -> None:
    set_language(language)
    window = MainWindow()
    qtbot.addWidget(window)
    keys = [QKeySequence.mnemonic(action.text()).toString() for action in MenuBar(window).actions()]
    set_language("en")
    assert len(set(filter(None, keys))) == len(keys) == 6


def test_only_settings_about_and_quit_move_to_the_macos_application_menu(menu_bar: MenuBar) -> None:
    role = QAction.MenuRole
    roles = {action.text(): action.menuRole() for action in menu_bar.command_actions.values()}
    assert {title: each for title, each in roles.items() if each != role.NoRole} == {
        "Settings…": role.PreferencesRole,
        "About NAS Cluster GUI": role.AboutRole,
        "Quit": role.QuitRole,
    }


def test_entries_say_why_they_are_unavailable(menu_bar: MenuBar) -> None:
    window = menu_bar.window()
    assert isinstance(window, MainWindow)
    add_node = entry(menu_bar, "Add node…")
    assert (add_node.isEnabled(), add_node.toolTip()) == (False, "No cluster is open.")
    window.set_cluster(replace(PROFILE, playback_mode_message="This is a recording."))
    assert (add_node.isEnabled(), add_node.toolTip()) == (False, "This is not available in a recording.")
    assert entry(menu_bar, "Jobs").isEnabled()
    window.set_cluster(PROFILE)
    assert add_node.isEnabled()


def test_every_request_of_the_window_is_handled(opener: ClusterOpener) -> None:
    window = opener.main_window
    requests = [
        name for name, value in vars(MainWindow).items() if isinstance(value, Signal) and name.endswith("_requested")
    ]
    assert requests
    assert [
        name for name in requests if not window.isSignalConnected(QMetaMethod.fromSignal(getattr(window, name)))
    ] == []


def test_shortcuts_show_pages_and_change_the_text_size(opener: ClusterOpener) -> None:
    window = opener.main_window
    for keys, page_id in {"Ctrl+3": "gluster", "Ctrl+T": "timeline", "Ctrl+Shift+A": "alerts"}.items():
        press(window, keys)
        assert window.sidebar.current() == page_id
    press(window, "Ctrl+=")
    assert theme.text_scale_factor() == 1.1
    press(window, "Ctrl+0")
    assert theme.text_scale_factor() == 1.0


def test_go_menu_lists_the_same_pages_as_the_sidebar(opener: ClusterOpener) -> None:
    actions = opener.menu_bar.command_actions
    listed = [command.page_id for command, action in actions.items() if command.page_id and action.isVisible()]
    assert listed == opener.main_window.sidebar.shown_pages()


def test_edit_menu_acts_on_the_focused_widget_without_taking_its_keys(opener: ClusterOpener) -> None:
    field = QLineEdit("node1", opener.main_window)
    field.show()
    field.setFocus()
    for title in ("Select all", "Cut", "Paste", "Paste"):
        entry(opener.menu_bar, title).trigger()
    assert field.text() == "node1node1"
    assert entry(opener.menu_bar, "Copy").shortcutContext() == Qt.ShortcutContext.WidgetShortcut


def test_ctrl_q_quits(opener: ClusterOpener) -> None:
    press(opener.main_window, "Ctrl+Q")
    assert not opener.main_window.isVisible()
    assert opener.workspace is None


def test_quitting_asks_first_while_a_job_runs(opener: ClusterOpener, monkeypatch: pytest.MonkeyPatch) -> None:
    window = opener.main_window
    monkeypatch.setattr(opener.jobs, "running", lambda: [Job("Reboot node3")])
    press(window, "Ctrl+Q")
    dialog = window.findChild(ConfirmationDialog)
    assert dialog is not None
    assert window.isVisible()
    assert dialog.subtitle_label.text() == "Reboot node3"
    dialog.confirm_button.click()
    assert not window.isVisible()


@pytest.mark.parametrize("name", ["other.toml", "other.nasrec"])
def test_opening_another_file_asks_first_while_a_job_runs(
    opener: ClusterOpener, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, name: str
) -> None:
    monkeypatch.setattr(opener.jobs, "running", lambda: [Job("Reboot node3")])
    opener.open_file(tmp_path / name)
    dialog = opener.main_window.findChild(ConfirmationDialog)
    assert dialog is not None
    dialog.reject()
    assert opener.workspace is not None


def test_closing_the_cluster_shows_the_start_page(opener: ClusterOpener) -> None:
    entry(opener.menu_bar, "Close cluster").trigger()
    assert opener.workspace is None
    assert opener.welcome is not None
    assert not entry(opener.menu_bar, "Refresh").isEnabled()


def test_list_of_shortcuts_follows_the_commands(menu_bar: MenuBar) -> None:
    entry(menu_bar, "Keyboard shortcuts").trigger()
    dialog = menu_bar.window().findChild(ShortcutsDialog)
    assert dialog is not None
    assert dialog.table.select_key("File/Quit")
    assert "Ctrl+Q" in dialog.table.selection_as_text()
    assert dialog.table.select_key("Nodes/Terminal")
    dialog.reject()


def test_terminal_keeps_the_keys_of_the_menu_bar(opener: ClusterOpener, qtbot: QtBot) -> None:
    shells = fake_shell.FakeShells()
    terminal = TerminalWindow(fake_shell.PROFILE, shells, lambda *_event: None, ["node1"])  # type: ignore[arg-type]
    qtbot.addWidget(terminal)
    tab = terminal.open("node1")
    qtbot.waitUntil(lambda: bool(shells.opened) and tab.session.alive and terminal.isActiveWindow())
    for keys in ("Ctrl+K", "Ctrl+Q", "Ctrl+R", "Alt+F"):
        QTest.keySequence(tab.view, QKeySequence(keys))
    qtbot.waitUntil(lambda: bytes(shells.opened[0].typed) == b"\x0b\x11\x12\x1bf")
    assert opener.main_window.isVisible()
    assert QApplication.activePopupWidget() is None
