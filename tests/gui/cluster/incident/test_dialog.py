"""The incident bundle dialog: time range, contents and anonymization."""

import threading
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFileDialog, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.incident import dialog as module
from nasclustergui.cluster.incident.collect import CollectedIncident, default_time_range
from nasclustergui.cluster.incident.dialog import IncidentDialog, _format_time
from nasclustergui.core import clock
from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.recording.bundle import BundleDraft
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from tests.gui.window.test_dialog_layouts import assert_fits

PROFILE = Profile("fra", (NodeProfile("fra-a", "192.168.7.11"),))
NOW = 1_790_000_000.0


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    """A session at the end of a one-hour recording."""
    path = tmp_path / "kept.nasrec"
    with closing(RecordingFile.create(path, recording_metadata(PROFILE))) as file:
        said = RecordedAnswer("fra-a", "uptime", NOW - 3600, NOW, b'{"status": 0, "stdout": "fra-a", "stderr": ""}')
        file.add([said], {"metrics fra-a": [StreamEntry(NOW - 60, b"1.0")]})
    playback = Playback([path], NOW)
    clock.set_playback_clock(playback.clock.now)
    with closing(playback_session(playback)) as session, closing(playback):
        yield session
    clock.set_playback_clock(None)


@pytest.fixture
def jobs(qtbot: QtBot) -> Iterator[JobRunner]:
    with closing(JobRunner()) as made:
        yield made


@pytest.fixture
def dialog(qtbot: QtBot, session: Session, jobs: JobRunner) -> Iterator[IncidentDialog]:
    window = QWidget()
    qtbot.addWidget(window)
    made = IncidentDialog(session, jobs, default_time_range(NOW - 1800, NOW), window)
    made.show()
    qtbot.waitUntil(made.save_button.isEnabled)
    yield made
    made.reject()


def test_lists_parts_of_bundle(dialog: IncidentDialog, output: Path) -> None:
    assert dialog.grab().save(str(output / "incident.png"))
    offered = {name: box.isEnabled() for name, box in dialog.part_boxes.items() if box.isChecked()}
    assert offered == {"readings": False, "metrics": True}, "answers are always in it, of others there are none"


def test_layout_in_german_with_large_text(qtbot: QtBot, session: Session, jobs: JobRunner, output: Path) -> None:
    set_language("de")
    theme.apply_theme("dark", 1.5)
    try:
        window = QWidget()
        dialog = IncidentDialog(session, jobs, default_time_range(0, NOW), window)
        dialog.anonymize_box.setChecked(True)
        qtbot.waitUntil(dialog.save_button.isEnabled)
        assert_fits(qtbot, dialog, output, "incident")
        dialog.reject()
    finally:
        set_language("en")
        theme.apply_theme("light", 1.0)


def test_saves_anonymized_bundle(qtbot: QtBot, dialog: IncidentDialog, output: Path, tmp_path: Path) -> None:
    dialog.anonymize_box.setChecked(True)
    dialog.part_boxes["metrics"].setChecked(False)
    dialog.save_to(tmp_path / "sent.nasrec")
    qtbot.waitUntil(dialog.copy_button.isVisible)
    assert dialog.grab().save(str(output / "incident-saved.png"))
    dialog.copy_button.click()
    assert "node1\tfra-a" in QGuiApplication.clipboard().text().splitlines()
    with closing(RecordingFile(tmp_path / "sent.nasrec")) as file:
        assert file.requests() == [("node1", "uptime")]
        assert file.stream_names() == []
        assert file.time_span() == (NOW - 1800 - 600, NOW)


def test_file_name_with_dots_gets_suffix(
    qtbot: QtBot, dialog: IncidentDialog, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only the suffix is appended, and the user is asked again if that file exists."""
    (tmp_path / "Office 22.12.nasrec").write_text("of before")
    answers = [str(tmp_path / "Office 22.12"), str(tmp_path / "Office 23.12")]
    proposed: list[str] = []

    def ask(_parent: object, _title: str, name: str, _filter: str) -> tuple[str, str]:
        proposed.append(name)
        return answers.pop(0), ""

    monkeypatch.setattr("nasclustergui.cluster.incident.dialog.QFileDialog.getSaveFileName", ask)
    dialog.save_button.click()
    qtbot.waitUntil((tmp_path / "Office 23.12.nasrec").exists)
    assert proposed[1] == str(tmp_path / "Office 22.12.nasrec")
    assert (tmp_path / "Office 22.12.nasrec").read_text() == "of before"


@pytest.mark.parametrize(("since", "until"), [("yesterdayish", ""), ("04:00", "03:00"), ("2001-01-01", "2001-01-02")])
def test_invalid_or_empty_range_disables_save(qtbot: QtBot, dialog: IncidentDialog, since: str, until: str) -> None:
    dialog.since.setText(since)
    dialog.until_edit.setText(until or dialog.until_edit.text())
    dialog.since.textEdited.emit(since)
    qtbot.waitUntil(
        lambda: not dialog.save_button.isEnabled() and "being collected" not in dialog.save_button.toolTip()
    )
    assert dialog.save_button.toolTip()


def test_closing_dialog_does_not_abort_save(
    qtbot: QtBot, dialog: IncidentDialog, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    proceed = threading.Event()
    save = BundleDraft.save
    draft = dialog._collected.draft
    monkeypatch.setattr(BundleDraft, "save", lambda *args: proceed.wait(60) and save(*args))
    dialog.save_to(tmp_path / "sent.nasrec")
    dialog.reject()
    proceed.set()
    qtbot.waitUntil(lambda: not draft.file.path.exists())
    with closing(RecordingFile(tmp_path / "sent.nasrec")) as file:
        assert file.requests() == [("fra-a", "uptime")]


def test_can_retry_after_write_error(qtbot: QtBot, dialog: IncidentDialog, tmp_path: Path) -> None:
    dialog.save_to(tmp_path / "gone" / "sent.nasrec")
    qtbot.waitUntil(dialog.save_button.isEnabled)
    assert "cannot be written: No such file or directory" in dialog._banner.title()
    dialog.save_to(tmp_path / "sent.nasrec")
    qtbot.waitUntil(lambda: dialog._banner.title().startswith("Saved"))


def test_file_name_without_suffix_gets_one(
    qtbot: QtBot, dialog: IncidentDialog, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    name = str(tmp_path / "mon.disk")
    proposed = []
    chosen = [name, name, ""]

    def ask(_parent: object, _title: str, path: str, _kind: str) -> tuple[str, str]:
        proposed.append(path)
        return chosen.pop(0), ""

    monkeypatch.setattr(QFileDialog, "getSaveFileName", ask)
    dialog.save_button.click()
    qtbot.waitUntil(lambda: dialog._banner.title().startswith("Saved"))
    assert (tmp_path / "mon.disk.nasrec").exists()
    qtbot.waitUntil(dialog.save_button.isEnabled)
    dialog.save_button.click()
    assert proposed[2:] == [f"{name}.nasrec"], "that file is there: Qt asks whether to replace it"
    assert not chosen


def test_only_current_time_range_can_be_saved(
    qtbot: QtBot, dialog: IncidentDialog, monkeypatch: pytest.MonkeyPatch
) -> None:
    gathered = module.collect_incident
    late = []
    proceed = threading.Event()

    def slow(session: Session, since: float, until: float, job: Job) -> CollectedIncident:
        found = gathered(session, since, until, job)
        late.append(found)
        assert len(late) > 1 or proceed.wait(60)
        return found

    monkeypatch.setattr(module, "collect_incident", slow)
    dialog._collect()
    qtbot.waitUntil(lambda: len(late) == 1)
    dialog.since.setText(_format_time(NOW - 600))
    dialog.since.textEdited.emit("")
    assert not dialog.save_button.isEnabled()
    qtbot.waitUntil(dialog.save_button.isEnabled)
    proceed.set()
    qtbot.waitUntil(lambda: not late[0].draft.file.path.exists())
    assert dialog._collected is late[1]


def test_default_time_ranges() -> None:
    assert default_time_range(0, NOW) == (NOW - 3600, NOW)
    assert default_time_range(NOW - 7200, NOW) == (NOW - 7800, NOW)
    assert default_time_range(NOW - 3 * 86400, NOW) == (NOW - 3 * 86400 - 600, NOW - 3 * 86400 + 3600)


def test_range_whose_ends_read_the_same(qtbot: QtBot, session: Session, jobs: JobRunner) -> None:
    """This happens within one minute, and in the hour that repeats when daylight saving time ends."""
    start = NOW // 60 * 60 - 60
    dialog = IncidentDialog(session, jobs, (start, start + 30))
    qtbot.addWidget(dialog)
    assert dialog.since.text() == dialog.until_edit.text()
    assert dialog.time_range() == (start, start + 30)
    dialog.reject()


def test_excluded_part_stays_excluded_when_range_changes(dialog: IncidentDialog, qtbot: QtBot) -> None:
    dialog.part_boxes["metrics"].click()
    dialog.since.setText(_format_time(NOW - 900))
    dialog._collect()
    qtbot.waitUntil(dialog.save_button.isEnabled)
    assert not dialog.part_boxes["metrics"].isChecked()
