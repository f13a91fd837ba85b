"""Health in the list of clusters, and opening a cluster in a new window."""

import time
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.settings import START_PAGE, LaunchOptions, Settings
from nasclustergui.local import profiles
from nasclustergui.local.settings_store import load_settings, save_settings
from nasclustergui.ui.tables.cell import Cell
from nasclustergui.window import health_monitor, other_windows
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow

HEALTHY = ClusterHealth(Severity.OK, "Healthy", "All is well")


@pytest.fixture
def profile_file() -> Path:
    return profiles.save_profile(Profile("office", (NodeProfile("node1", "node1.invalid"),)))


@pytest.fixture
def check(monkeypatch: pytest.MonkeyPatch) -> Mock:
    check = Mock(return_value=HEALTHY)
    monkeypatch.setattr(health_monitor, "check_health", check)
    return check


@pytest.fixture
def opener(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch, profile_file: Path, check: Mock) -> Iterator[ClusterOpener]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    frame = MainWindow()
    qtbot.addWidget(frame)
    frame.show()
    launch = LaunchOptions(page=START_PAGE, theme="light")
    opener = ClusterOpener(frame, launch, Settings(last_cluster=str(profile_file)))
    yield opener
    opener.close()


def status_cell(opener: ClusterOpener) -> Cell:
    row = opener.welcome.cluster_list.tree.current_row()
    return row.cells[1] if row is not None else Cell()


def let_time_pass(monkeypatch: pytest.MonkeyPatch, opener: ClusterOpener, seconds: float) -> None:
    monkeypatch.setattr(health_monitor, "time", Mock(time=lambda: time.time() + seconds))
    opener.welcome.cluster_list._update_health()


def test_old_health_is_not_shown_as_current(
    qtbot: QtBot, opener: ClusterOpener, monkeypatch: pytest.MonkeyPatch
) -> None:
    opener.start()
    qtbot.waitUntil(lambda: status_cell(opener).text == "Healthy")
    assert status_cell(opener).state == "ok"
    let_time_pass(monkeypatch, opener, 3600)
    assert (status_cell(opener).text, status_cell(opener).state) == ("Last known: Healthy", "stale")
    qtbot.waitUntil(lambda: status_cell(opener).text == "Healthy")


def test_failed_check_replaces_healthy(qtbot: QtBot, opener: ClusterOpener, check: Mock, profile_file: Path) -> None:
    opener.start()
    qtbot.waitUntil(lambda: status_cell(opener).text == "Healthy")
    check.side_effect = NasError("Timed out")
    opener.health_monitor.check_now(profile_file)
    qtbot.waitUntil(lambda: status_cell(opener).state == "unknown")
    assert opener.welcome.cluster_list.health_label.text() == "Timed out"


def test_refused_login_is_not_repeated(
    qtbot: QtBot, opener: ClusterOpener, check: Mock, profile_file: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    check.return_value = ClusterHealth(Severity.UNKNOWN, "Login required", "", needs_user=True)
    opener.start()
    qtbot.waitUntil(lambda: status_cell(opener).text == "Login required")
    let_time_pass(monkeypatch, opener, 3600)
    assert not opener.health_monitor.is_checking(profile_file)


def test_checks_can_be_turned_off(qtbot: QtBot, opener: ClusterOpener, check: Mock) -> None:
    opener.app_features._on_settings(Settings(check_clusters=False))
    opener.start()
    qtbot.waitUntil(lambda: status_cell(opener).text == "Not checked")
    check.assert_not_called()


def test_new_windows_are_processes(
    qtbot: QtBot, opener: ClusterOpener, profile_file: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    started: list[list[str]] = []
    monkeypatch.setattr(other_windows, "start_instance", started.append)
    opener.start()
    qtbot.waitUntil(lambda: bool(status_cell(opener).text))
    opener.welcome.cluster_list.new_window_button.click()
    qtbot.waitUntil(lambda: started == [["--cluster", str(profile_file), "--theme", "light"]])
    opener.main_window.new_window_requested.emit()
    qtbot.waitUntil(lambda: started[1:] == [["--page", START_PAGE, "--theme", "light"]])


def test_closing_keeps_the_settings_of_another_window(opener: ClusterOpener) -> None:
    save_settings(Settings(theme="dark"))
    opener.close()
    assert load_settings()[0].theme == "dark"
