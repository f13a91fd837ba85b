"""Playing a recording in the whole window: all pages follow the time, and nothing can be changed."""

import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core import clock
from nasclustergui.core.command import Command
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import set_language
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording import find
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, serialize_batch
from nasclustergui.recording.file import RecordingFile, StreamEntry
from nasclustergui.ui.charts.playback_bar import PlaybackBar
from nasclustergui.ui.charts.time_slider import TimeSlider
from nasclustergui.window import welcome
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.compare_dialog import CompareDialog
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.player import RecordingPlayer
from tests.gui import widget_checks
from tests.support.recording_scenes import BACK, CLUSTER, FAILS, FIRST, LAST, PROBLEM_KEY, recording

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def file(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return recording(tmp_path_factory.mktemp("recording") / "office.nasrec")


@pytest.fixture
def frame(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> MainWindow:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    made = MainWindow()
    qtbot.addWidget(made)
    made.resize(1440, 900)
    made.show()
    return made


def start_opener(frame: MainWindow, launch: LaunchOptions) -> ClusterOpener:
    made = ClusterOpener(frame, launch, Settings())
    made.start()
    return made


def wait_shown(opener: ClusterOpener, qtbot: QtBot) -> None:
    qtbot.waitUntil(
        lambda: opener.player is not None and bool(opener.workspace.controller.state.read_at), timeout=60_000
    )


@pytest.fixture
def opener(file: Path, frame: MainWindow, qtbot: QtBot) -> Iterator[ClusterOpener]:
    made = start_opener(frame, LaunchOptions(recording=str(file), smoke=True))
    wait_shown(made, qtbot)
    yield made
    made.close()


def seek(player: RecordingPlayer, at: float, qtbot: QtBot) -> None:
    with qtbot.waitSignal(player.settled, timeout=60_000):
        player.seek(at)


def event_titles(opener: ClusterOpener) -> list[str]:
    return [event.title for event in opener.workspace.controller.events]


def test_window_shows_that_it_is_a_recording_and_its_time(opener: ClusterOpener) -> None:
    frame = opener.main_window
    bar = opener.player.bar
    assert frame.windowTitle().startswith("Recording of office")
    assert bar.isVisible()
    assert bar.field.text() == "03:30:00"
    assert "Live" not in frame.status_bar._state_label.text()
    assert frame.status_bar._detail.text().endswith("03:30:00")


def test_pages_show_only_the_state_at_the_selected_time(opener: ClusterOpener, qtbot: QtBot) -> None:
    controller = opener.workspace.controller
    seek(opener.player, FAILS + 60, qtbot)
    assert "data" in controller.verdict.title
    assert event_titles(opener) == ["data: brick went offline"]
    assert next(problem for problem in controller.problems if problem.key == PROBLEM_KEY).since == FAILS
    seek(opener.player, FIRST + 60, qtbot)
    assert not [problem for problem in controller.problems if problem.subject == "data"]
    assert event_titles(opener) == []
    seek(opener.player, LAST, qtbot)
    assert event_titles(opener) == ["data: brick is back online", "data: brick went offline"]


def test_rapid_seeks_end_at_the_last_one(opener: ClusterOpener, qtbot: QtBot) -> None:
    player = opener.player
    with qtbot.waitSignal(player.settled, timeout=60_000):
        for minute in range(30):
            player.seek(FIRST + 60 * minute)
    assert clock.wall_time() == FIRST + 60 * 29


def test_events_are_reached_by_buttons_and_keys(opener: ClusterOpener, qtbot: QtBot) -> None:
    player = opener.player
    player.bar.previous_button.click()
    assert player.bar.field.text() == "03:20:00"
    player.bar.previous_button.click()
    assert player.bar.field.text() == "03:10:00"
    player.bar.next_button.click()
    assert player.bar.field.text() == "03:20:00"
    player.bar.slider.setFocus()
    qtbot.keyClick(player.bar.slider, Qt.Key.Key_Home)
    assert player.bar.field.text() == "03:00:00"


def test_time_can_be_typed(opener: ClusterOpener, qtbot: QtBot) -> None:
    field = opener.player.bar.field
    field.clear()
    qtbot.keyClicks(field, "3:12")
    qtbot.keyClick(field, Qt.Key.Key_Return)
    assert field.text() == "03:12:00"
    field.selectAll()
    qtbot.keyClicks(field, "17:00")
    qtbot.keyClick(field, Qt.Key.Key_Return)
    assert field.property("invalid")
    assert "03:00" in field.accessibleDescription()


def test_invalid_time_is_reverted(opener: ClusterOpener, qtbot: QtBot) -> None:
    """The field returns to the displayed time, however it is left."""
    bar = opener.player.bar
    opener.main_window.activateWindow()
    qtbot.waitUntil(opener.main_window.isActiveWindow)
    for leave in (
        lambda: bar.previous_button.click(),
        lambda: qtbot.keyClick(bar.field, Qt.Key.Key_Escape),
        lambda: bar.slider.setFocus(),
    ):
        bar.field.setFocus()
        bar.field.selectAll()
        qtbot.keyClicks(bar.field, "25:00")
        qtbot.keyClick(bar.field, Qt.Key.Key_Return)
        assert bar.field.property("invalid")
        leave()
        assert bar.field.text() == "03:20:00"
        assert not bar.field.property("invalid")


def test_event_mark_has_a_tooltip_and_seeks_exactly(opener: ClusterOpener, qtbot: QtBot) -> None:
    slider = opener.player.bar.slider
    first, second = slider.marks()
    assert "brick went offline" in slider.tooltip_at(first.x)
    place = QPoint(round(second.x), slider.height() // 2)
    qtbot.mouseClick(slider, Qt.MouseButton.LeftButton, pos=place)
    assert opener.player.bar.field.text() == "03:20:00"


def test_fast_playback_stops_at_the_end(opener: ClusterOpener, qtbot: QtBot) -> None:
    player = opener.player
    seek(player, BACK, qtbot)
    player.bar.speed_combo.setCurrentIndex(player.bar.speed_combo.count() - 1)
    player.bar.play_button.click()
    assert player.bar.running
    qtbot.waitUntil(lambda: not player.bar.running, timeout=60_000)
    qtbot.waitUntil(lambda: clock.wall_time() == LAST, timeout=60_000)


def test_plans_are_shown_but_cannot_run(opener: ClusterOpener) -> None:
    step = Step("Stop it", "node1", Command(("gluster", "volume", "stop", "data")), driver="gluster")
    dialog = opener.workspace.show_plan(Plan("Stop volume data", CLUSTER.name, (step,)))
    assert not dialog.run_button.isEnabled()
    assert "recording" in dialog.run_button.toolTip()
    dialog.reject()


def test_two_times_can_be_compared(opener: ClusterOpener, qtbot: QtBot) -> None:
    player = opener.player
    seek(player, FIRST + 60, qtbot)
    with qtbot.waitSignal(player.settled, timeout=60_000):
        player.bar.compare_button.click()
    dialog = next(each for each in QApplication.topLevelWidgets() if isinstance(each, CompareDialog))
    assert [moment.at for moment in dialog.snapshots()] == [FIRST + 60, LAST]
    seek(player, FAILS + 60, qtbot)
    dialog.copy_button.click()
    text = QApplication.clipboard().text()
    assert text.replace(" 2026", "").startswith("office: 12 Mar 03:01:00 → 12 Mar 03:11:00")
    assert "data" in text
    assert dialog.copy_button.text() == "Copied"
    seek(player, BACK, qtbot)
    assert dialog.copy_button.text() == "Copy as text"
    with qtbot.waitSignal(dialog.destroyed, timeout=60_000):
        opener._close_cluster()  # closes the dialog too


def test_comparison_waits_for_a_slow_reading(
    opener: ClusterOpener, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    player = opener.player
    seek(player, LAST, qtbot)
    final_verdict = player.snapshot().verdict
    seek(player, FAILS + 60, qtbot)
    assert player.snapshot().verdict.title != final_verdict.title
    monkeypatch.setattr("nasclustergui.window.player.SEEK_TIMEOUT", 0.0)
    for poller in opener.workspace.controller.pollers.values():
        monkeypatch.setattr(poller, "_read", lambda job, read=poller._read: job.sleep(0.5) or read(job))
    with qtbot.waitSignal(player.settled, timeout=60_000):
        player.compare()
    dialog = next(each for each in QApplication.topLevelWidgets() if isinstance(each, CompareDialog))
    after = dialog.snapshots()[1]
    assert (after.at, after.verdict.title) == (LAST, final_verdict.title)


def test_loading_page_is_shown_until_the_recording_is_open(file: Path, frame: MainWindow, qtbot: QtBot) -> None:
    with closing(start_opener(frame, LaunchOptions(recording=str(file), smoke=True))) as opener:
        assert frame.stack.currentWidget().text_label.text() == "Opening office.nasrec…"
        assert frame.status_bar._state_label.text() == "Loading…"
        wait_shown(opener, qtbot)
        assert frame.current_page() is opener.workspace.overview


def test_new_entries_are_appended_to_rebuilt_events(frame: MainWindow, qtbot: QtBot, tmp_path: Path) -> None:
    set_language("de")
    path = recording(tmp_path / "de.nasrec")
    set_language("en")
    opener = start_opener(frame, LaunchOptions(recording=str(path), smoke=True))
    wait_shown(opener, qtbot)
    player = opener.player
    qtbot.waitUntil(lambda: {told.language for told in player.event_batches} == {"en"}, timeout=60_000)
    retold = player.event_batches
    with closing(RecordingFile(path, write=True)) as file:
        file.add(
            (),
            {
                EVENT_STREAM: [
                    StreamEntry(LAST + 9, serialize_batch(EventBatch(LAST + 9, (Event(LAST + 9, Severity.OK, "new"),))))
                ]
            },
        )
    player._check_for_growth()
    qtbot.waitUntil(lambda: len(player.event_batches) > len(retold), timeout=60_000)
    assert player.event_batches[:-1] == retold
    assert player.bar.slider.events[-1].title == "new"
    assert player.bar.slider.end_time == LAST + 9
    opener.close()


def test_closing_restores_the_real_clock(opener: ClusterOpener) -> None:
    opener._close_cluster()
    assert abs(clock.wall_time() - time.time()) < 5


def test_demo_opens_from_the_start_page_and_returns_to_it(
    file: Path, frame: MainWindow, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(find, "demo_files", lambda: [file])
    monkeypatch.setattr(welcome, "demo_files", lambda: [file])
    opener = start_opener(frame, LaunchOptions(smoke=True))
    assert opener.welcome is not None
    opener.welcome.demo_button.click()
    wait_shown(opener, qtbot)
    opener.player.bar.close_button.click()
    assert opener.player is None
    assert frame.stack.currentWidget() is opener.welcome
    assert not frame.findChildren(PlaybackBar) or not frame.findChildren(PlaybackBar)[0].isVisible()
    opener.close()


def test_bar_and_dialog_have_accessible_names_and_no_clipped_text(opener: ClusterOpener, qtbot: QtBot) -> None:
    with qtbot.waitSignal(opener.player.settled, timeout=60_000):
        opener.player.bar.compare_button.click()
    dialog = next(each for each in QApplication.topLevelWidgets() if isinstance(each, CompareDialog))

    def check_widgets() -> None:
        for window in (opener.player.bar, dialog):
            assert [*widget_checks.find_unnamed(window), *widget_checks.find_truncated(window)] == []

    for size in ((1440, 900), (1024, 640)):
        opener.main_window.resize(*size)
        QApplication.processEvents()
        qtbot.waitUntil(check_widgets)  # Nested layouts take several turns of the event loop.
    dialog.close()


def test_ruler_shows_local_time(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    """Also across a change to daylight saving time."""
    monkeypatch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
    time.tzset()
    try:
        slider = TimeSlider()
        qtbot.addWidget(slider)
        slider.resize(1150, 40)
        first = time.mktime((2026, 3, 25, 12, 0, 0, 0, 0, -1))
        slider.set_span(first, first + 14 * 86400)
        words = [text for _at, text in slider.ticks()]
        assert words[:6] == ["26 Mar", "27 Mar", "28 Mar", "29 Mar", "30 Mar", "31 Mar"]
    finally:
        monkeypatch.undo()
        time.tzset()
