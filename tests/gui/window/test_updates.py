"""Update checks in the window, which only run if the user enables or requests them."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import QObject
from pytestqt.qtbot import QtBot

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.remote.updates import Release, UpdateChannel, UpdateChecker, UpdateCheckFailed
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window import app_features, updates
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.settings_dialog import SettingsDialog

NEW_RELEASE = Release("99.0", "Faster.", "https://example.org/99", 1.0, 2.0)
OLD_RELEASE = Release("0.0.1", "First.", "https://example.org/1", 1.0, 2.0)


class FakeUpdates(UpdateChecker):
    """Returns the release, or raises the error, that the test supplies."""

    def __init__(self, answer: Release | UpdateCheckFailed = NEW_RELEASE) -> None:
        super().__init__(UpdateChannel("https://updates.example.org/m.json", ""), Path("nowhere"))
        self.answer = answer
        self.asked = 0
        self.due = True

    def is_due(self) -> bool:
        return self.due

    def check(self) -> Release:
        self.asked += 1
        if isinstance(self.answer, UpdateCheckFailed):
            raise self.answer
        return self.answer


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    made = JobRunner()
    yield made
    assert made.close()


def test_check_now_shows_the_result(qtbot: QtBot, jobs: JobRunner, monkeypatch: pytest.MonkeyPatch) -> None:
    opened: list[str] = []
    monkeypatch.setattr(updates.QDesktopServices, "openUrl", lambda url: opened.append(url.toString()))
    fake = FakeUpdates()
    dialog = SettingsDialog(Settings(), jobs, None, fake)
    qtbot.addWidget(dialog)
    dialog.open()
    field = dialog.updates_field
    assert field is not None
    assert not field.check_box.isChecked()
    assert "updates.example.org" in field.status.text()
    for answer, said in (
        (NEW_RELEASE, "Version 99.0 is available. Faster."),
        (OLD_RELEASE, "This is the latest version."),
        (UpdateCheckFailed("Nobody could be asked"), "Nobody could be asked"),
    ):
        fake.answer = answer
        field.check_button.click()
        qtbot.waitUntil(lambda said=said: field.status.text() == said)
        assert field.release_notes_button.isVisible() is (answer is NEW_RELEASE)
        if answer is NEW_RELEASE:
            field.release_notes_button.click()
    assert opened == [NEW_RELEASE.address]
    field.check_box.click()
    assert dialog.settings.updates


def test_no_update_setting_without_a_channel(qtbot: QtBot, jobs: JobRunner) -> None:
    dialog = SettingsDialog(Settings(), jobs)
    qtbot.addWidget(dialog)
    assert dialog.updates_field is None


def test_no_check_until_enabled(qtbot: QtBot, jobs: JobRunner) -> None:
    fake = FakeUpdates()
    owner = QObject()
    found: list[Release] = []
    watch = updates.UpdateNotifier(fake, jobs, owner)
    watch.release_found.connect(found.append)
    watch.set_enabled(False)
    assert fake.asked == 0
    watch.set_enabled(True)
    qtbot.waitUntil(lambda: found == [NEW_RELEASE])
    fake.due = False
    watch.set_enabled(False)
    watch.set_enabled(True)
    fake.answer = UpdateCheckFailed("no")
    jobs.close()
    assert fake.asked == 1


@pytest.mark.parametrize("wanted", [True, False])
def test_window_announces_a_new_version_only_if_enabled(
    qtbot: QtBot, monkeypatch: pytest.MonkeyPatch, wanted: bool
) -> None:
    fake = FakeUpdates()
    monkeypatch.setattr(app_features, "update_channel", lambda: fake.channel)
    monkeypatch.setattr(app_features, "UpdateChecker", lambda _channel, _memory: fake)
    frame = MainWindow()
    qtbot.addWidget(frame)
    frame.show()
    opener = ClusterOpener(frame, LaunchOptions(), Settings(updates=wanted))
    opener.start()
    if wanted:
        qtbot.waitUntil(lambda: bool(frame.toasts.visible_toasts))
        assert frame.toasts.visible_toasts[0].text == "Version 99.0 is available. Faster."
    else:
        frame.sidebar.settings_button.click()
        assert fake.asked == 0
    frame.close()
