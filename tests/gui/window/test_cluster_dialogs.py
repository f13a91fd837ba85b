"""The cluster chooser, the connection test and the settings dialog."""

import re
import threading
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import MagicMock, Mock

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, LoginRefused, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Environment, EtcdProfile, NodeProfile, Profile
from nasclustergui.core.settings import Settings
from nasclustergui.local import profiles
from nasclustergui.local.paths import bugs_file, clusters_dir, settings_file
from nasclustergui.local.settings_store import load_settings
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window import connection_test
from nasclustergui.window.about_line import AboutLine
from nasclustergui.window.cluster_chooser import ClusterChooser
from nasclustergui.window.connection_test import ConnectionResult, ConnectionTestDialog, ResultCallback
from nasclustergui.window.health_monitor import HealthMonitor
from nasclustergui.window.settings_dialog import SettingsDialog

NODES = tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, 6))
PROFILE = Profile("fra-storage", NODES, location="Frankfurt", etcd=EtcdProfile(("https://10.0.0.1:2379",)))
UNKNOWN = HostKeyUnknown(
    "node2", "10.0.0.2", "ssh-ed25519", "SHA256:YQm0VrXhAGLZ0c7b9xkKfD2QpJ4sN6tRuW8yE1iO302", "AAAA"
)
CHANGED = HostKeyChanged("node3", "the host key of 10.0.0.3 has changed, so the connection was refused")
CHANGED.host = "10.0.0.3"
RESULTS = (
    ConnectionResult(
        "node1",
        "ok",
        "Reachable",
        "Host name nas-1, root access confirmed.",
        route=("ops@gate:22", "root@nas:22"),
    ),
    ConnectionResult(
        subject="node2",
        state="warn",
        label="Unknown key",
        text="The host key of 10.0.0.2 is not known",
        hint=UNKNOWN.hint,
        error=UNKNOWN,
    ),
    ConnectionResult(
        subject="node3",
        state="critical",
        label="Key changed",
        text="The host key of 10.0.0.3 has changed",
        hint="Compare it.",
        error=CHANGED,
    ),
    ConnectionResult(
        subject="node4",
        state="critical",
        label="Refused",
        text="The password of admin was not accepted",
        hint="Reconnect to enter it again.",
        error=LoginRefused("node4", "no"),
    ),
    ConnectionResult(
        subject="node5",
        state="stale",
        label="Not responding",
        text="There is no route to 10.0.0.5:22",
        hint="Check it.",
        error=Unreachable("node5"),
    ),
    ConnectionResult("service:etcd", "ok", "Reachable", "3 of 3 members online. Leader is node1."),
)


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    qtbot.addWidget(widget)
    widget.show()
    return widget


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    made = JobRunner()
    yield made
    assert made.close()


@pytest.fixture
def stored() -> tuple[Path, ...]:
    broken = clusters_dir() / "zurich.toml"
    paths = (
        profiles.save_profile(PROFILE),
        profiles.save_profile(Profile("staging", NODES[:3], Environment.TEST, "#0E7490", read_only=True)),
        profiles.save_profile(Profile("lab", NODES[:4], Environment.LAB)),
        broken,
    )
    broken.write_text('name = "zurich"\n')
    return paths


def open_chooser(qtbot: QtBot, jobs: JobRunner, window: QWidget, current: Path | None = None) -> ClusterChooser:
    dialog = ClusterChooser(jobs, current, window)
    with qtbot.waitSignal(dialog.cluster_list.loaded):
        dialog.open()
    return dialog


def test_enter_opens_the_selected_cluster(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, stored: tuple[Path, ...]
) -> None:
    dialog = open_chooser(qtbot, jobs, window, stored[1])
    assert dialog.cluster_list.tree.current_key() == str(stored[1])
    with qtbot.waitSignal(dialog.open_requested) as opened:
        qtbot.keyClick(dialog.cluster_list.tree, Qt.Key.Key_Return)
    assert opened.args == [stored[1]]


def test_invalid_profile_can_be_edited_but_not_opened(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, stored: tuple[Path, ...]
) -> None:
    dialog = open_chooser(qtbot, jobs, window)
    dialog.cluster_list.tree.select_key(str(stored[3]))
    assert not dialog.open_button.isEnabled()
    assert "profile is invalid" in dialog.open_button.toolTip()
    assert "has no nodes" in dialog.cluster_list._error_banner.title()
    with qtbot.waitSignal(dialog.edit_requested) as wanted:
        dialog.edit_button.click()
    assert wanted.args == [stored[3]]


def test_removing_a_profile_needs_confirmation(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, stored: tuple[Path, ...]
) -> None:
    dialog = open_chooser(qtbot, jobs, window)
    dialog.cluster_list.tree.select_key(str(stored[2]))
    qtbot.keyClick(dialog.cluster_list.tree, Qt.Key.Key_Delete)
    assert dialog.remove_dialog is not None
    assert dialog.remove_dialog.confirm_button.text() == "Remove profile lab"
    assert dialog.remove_dialog.cancel_button.isDefault()
    qtbot.keyClick(dialog.remove_dialog, Qt.Key.Key_Return)
    assert stored[2].exists()
    dialog.remove_button.click()
    assert dialog.remove_dialog is not None
    dialog.remove_dialog.confirm_button.click()
    qtbot.waitUntil(lambda: len(dialog.cluster_list.stored_profiles) == 3)
    assert not stored[2].exists()


def test_only_new_is_enabled_without_clusters(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = open_chooser(qtbot, jobs, window)
    assert not dialog.open_button.isEnabled()
    assert not dialog.edit_button.isEnabled()
    with qtbot.waitSignal(dialog.new_requested):
        dialog.new_button.click()


def report_all_results(_profile: Profile, _job: Job, tell: ResultCallback) -> None:
    for finding in RESULTS:
        tell(finding)


def test_connection_test_shows_each_nodes_result(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, monkeypatch: pytest.MonkeyPatch
) -> None:
    kept: list[HostKeyUnknown] = []
    monkeypatch.setattr(connection_test, "store_host_keys", lambda _profile, errors: kept.extend(errors))
    dialog = ConnectionTestDialog(PROFILE, report_all_results, jobs, window)
    dialog.open()
    qtbot.waitUntil(lambda: not dialog.runner.running and dialog.retry_button.isVisible())  # finished and displayed
    texts = {name: row.text.text() for name, row in dialog.rows.items()}
    assert texts == {finding.subject: finding.text for finding in RESULTS}
    assert dialog.rows["node1"].route.text() == "ops@gate:22\nroot@nas:22"
    assert dialog._note.text() == "Login succeeded on 1 of 5 nodes"
    assert [name for name, row in dialog.rows.items() if row.explain_button.isVisible()] == ["node3"]
    dialog.keys_button.click()
    assert dialog.keys_dialog is not None
    dialog.keys_dialog.accept_button.click()
    qtbot.waitUntil(lambda: kept == [UNKNOWN])


def test_node_named_like_a_service_is_tested_separately(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, monkeypatch: pytest.MonkeyPatch
) -> None:
    session = MagicMock()
    session.require_manager.side_effect = Unreachable("etcd", "no route")
    monkeypatch.setattr(connection_test, "Session", Mock(return_value=session))
    monkeypatch.setattr(connection_test, "route_lines", Mock(return_value=()))
    monkeypatch.setattr(connection_test, "run_checked", Mock())
    monkeypatch.setattr(connection_test, "_discover", Mock())

    def run_test(profile: Profile, job: Job, report: ResultCallback) -> None:
        connection_test.run_connection_test(profile, None, job, report)

    nodes = (NodeProfile("etcd", "10.0.0.1"), NodeProfile("ceph", "10.0.0.2"))
    dialog = ConnectionTestDialog(Profile("lab", nodes, etcd=PROFILE.etcd), run_test, jobs, window)
    dialog.open()
    qtbot.waitUntil(lambda: not dialog.runner.running and dialog.retry_button.isVisible())
    assert [row.badge.label for row in dialog.rows.values()] == ["Reachable", "Reachable", "Not responding"]
    assert [row.result.name for row in dialog.rows.values()] == ["etcd", "ceph", "etcd"]
    assert dialog._note.text() == "Login succeeded on 2 of 2 nodes"


def test_escape_stops_a_hanging_connection_test(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    began = threading.Event()

    def hang(_profile: Profile, job: Job, tell: ResultCallback) -> None:
        tell(RESULTS[0])
        began.set()
        job.sleep(60)

    dialog = ConnectionTestDialog(PROFILE, hang, jobs, window)
    dialog.open()
    qtbot.waitUntil(began.is_set)
    assert dialog.stop_button.isVisible()
    assert not dialog.close_button.isVisible()
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    qtbot.waitUntil(lambda: dialog.rows["node2"].badge.label == "Not tested")
    assert dialog.close_button.isVisible()
    assert dialog.rows["node1"].badge.label == "Reachable"
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    assert not dialog.isVisible()


def test_bug_in_connection_test_opens_the_bug_dialog(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    def fail(_profile: Profile, _job: Job, _tell: ResultCallback) -> None:
        raise ValueError("mistake")

    dialog = ConnectionTestDialog(PROFILE, fail, jobs, window)
    dialog.open()
    qtbot.waitUntil(lambda: any("bug" in w.windowTitle() for w in QApplication.topLevelWidgets() if w.isVisible()))
    assert not dialog.runner.running


def test_settings_apply_immediately_and_are_saved(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = SettingsDialog(Settings(last_cluster="x.toml"), jobs, window)
    dialog.open()
    chosen: list[Settings] = []
    dialog.changed.connect(chosen.append)
    dialog.theme_choice.setCurrentIndex(dialog.theme_choice.findData("dark"))
    assert theme.theme_name() == "dark"
    dialog.scale_choice.setCurrentIndex(dialog.scale_choice.findData(150))
    assert theme.text_scale_factor() == 1.5
    dialog.motion_check.click()
    assert not theme.animations_enabled()
    dialog.poll_spin.setValue(12)
    dialog.language_choice.setCurrentIndex(dialog.language_choice.findData("en"))
    assert dialog._language_note.isVisible()
    dialog.close_button.click()
    expected = Settings(
        theme="dark", text_scale=150, language="en", reduce_motion=True, poll_seconds=12, last_cluster="x.toml"
    )
    assert chosen[-1] == expected
    qtbot.waitUntil(lambda: load_settings() == (expected, None))


def test_resource_usage_is_shown_and_copied_for_bug_reports(qtbot: QtBot) -> None:
    line = AboutLine()
    qtbot.addWidget(line)
    costs = r"NAS Cluster GUI \S+ · uses [\d.,]+\s[MG]iB of memory and an average of [\d.,]+\s?% of one CPU"
    assert re.match(costs, line.text.text())
    bugs_file().parent.mkdir(parents=True, exist_ok=True)
    bugs_file().touch()
    line.copy_button.click()
    copied = QGuiApplication.clipboard().text()
    assert "Python 3" in copied
    assert str(bugs_file()) in copied


def test_error_is_shown_if_settings_cannot_be_saved(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    settings_file().parent.parent.mkdir(parents=True)
    settings_file().parent.write_text("")  # a file where the folder should be
    dialog = SettingsDialog(Settings(), jobs, window)
    dialog.open()
    dialog.poll_spin.setValue(12)
    qtbot.waitUntil(lambda: dialog._error_banner.isVisible())
    assert "cannot be written" in dialog._error_banner.title()


def test_custom_text_size_from_the_file_is_offered(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = SettingsDialog(Settings(text_scale=133), jobs, window)
    assert dialog.scale_choice.currentData() == 133


@pytest.mark.extended
@pytest.mark.parametrize(("name", "scale"), [("light", 1.0), ("dark", 1.0), ("light", 1.5)])
def test_screenshots(
    qtbot: QtBot,
    jobs: JobRunner,
    window: QWidget,
    stored: tuple[Path, ...],
    output: Path,
    name: str,
    scale: float,
) -> None:
    theme.apply_theme(name, scale)
    size = "" if scale == 1.0 else f"-{scale:.0%}".rstrip("%")
    clusters = open_chooser(qtbot, jobs, window, stored[0])
    clusters.cluster_list.tree.select_key(str(stored[3]))
    test = ConnectionTestDialog(PROFILE, report_all_results, jobs, window)
    test.open()
    qtbot.waitUntil(lambda: not test.runner.running)
    settings = SettingsDialog(Settings(theme=name, text_scale=round(100 * scale)), jobs, window)
    settings.open()
    clusters.cluster_list.tree.select_key(str(stored[2]))
    clusters.remove_button.click()
    assert clusters.remove_dialog is not None
    for _pass in range(2):  # the first pass handles the new texts, the second the resulting layout changes
        QApplication.processEvents()
    shots = {"clusters": clusters, "test": test, "settings": settings, "remove": clusters.remove_dialog}
    for what, dialog in shots.items():
        assert dialog.grab().save(str(output / f"dialog-{what}-{name}{size}.png"))


def test_removing_a_profile_forgets_its_health(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, stored: tuple[Path, ...]
) -> None:
    monitor = HealthMonitor(jobs, window)
    monitor.is_enabled = False
    monitor.record(stored[2], ClusterHealth(Severity.OK, "Healthy", ""))
    dialog = ClusterChooser(jobs, stored[2], window, monitor)
    with qtbot.waitSignal(dialog.cluster_list.loaded):
        dialog.open()
    dialog.remove_button.click()
    assert dialog.remove_dialog is not None
    dialog.remove_dialog.confirm_button.click()
    qtbot.waitUntil(lambda: len(dialog.cluster_list.stored_profiles) == 3)
    assert monitor.observation(stored[2]) is None


def test_running_check_of_a_forgotten_profile_is_discarded(
    qtbot: QtBot, jobs: JobRunner, window: QWidget, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    healthy = ClusterHealth(Severity.OK, "Healthy", "")
    monkeypatch.setattr("nasclustergui.window.health_monitor.check_health", lambda *_arguments: healthy)
    monitor = HealthMonitor(jobs, window)
    path = tmp_path / "lab.toml"
    monitor.check_now(path)
    monitor.forget(path)
    qtbot.waitUntil(lambda: not monitor.is_checking(path))
    assert monitor.observation(path) is None
