"""The search (Ctrl+K) in the real window, on the demo recording."""

import threading
from collections.abc import Callable, Iterable, Iterator
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QPoint
from PySide6.QtWidgets import QApplication, QDialog, QFileDialog
from pytestqt.qtbot import QtBot
from shiboken6 import isValid

from nasclustergui.cluster.search.sources import remote_sources, sources_from_state
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.window import search
from nasclustergui.window.shortcuts_dialog import ShortcutsDialog
from tests.gui.demo_window import DrivenWindow, demo_window

pytestmark = pytest.mark.extended

KEY = SearchItem("/config/timezone", "page:config", SearchKind.SETTING)


@pytest.fixture
def demo(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as window:
        yield window


def replace_queries(monkeypatch: pytest.MonkeyPatch, load: Callable[[Job], Iterable[SearchItem]]) -> None:
    monkeypatch.setattr(search, "remote_sources", lambda _state, _managers: [SearchSource("etcd keys", load)])


def test_palette_is_operated_by_keyboard_and_mouse(demo: DrivenWindow) -> None:
    demo.window.sidebar.view.setFocus()
    demo.search("")
    results = demo.palette.results
    assert [item.title for item in results.items[:2]] == ["Overview", "Shares"]
    demo.press("Up")
    assert results.current_item() == results.items[-1]
    demo.press("Esc")
    assert not demo.palette.isVisible()
    assert demo.window.focusWidget() is demo.window.sidebar.view

    demo.click(demo.window.sidebar.search_button)
    demo.click(demo.palette, QPoint(5, 5))
    assert not demo.palette.isVisible()

    demo.search("audti log")
    demo.click(results.viewport(), results.visualRect(results.currentIndex()).center())
    assert demo.window.sidebar.current() == "audit"
    demo.search("")
    assert results.items[0].title == "Audit log"
    demo.press("Ctrl+2")
    assert (demo.palette.isVisible(), demo.window.sidebar.current()) == (False, "nodes")


def test_unavailable_action_says_why_and_is_not_run(demo: DrivenWindow, qtbot: QtBot) -> None:
    for text, reason in {
        "add node": "not available in a recording",
        "undrain nas1": "nas1 is not being drained",
    }.items():
        demo.search(text)
        with qtbot.assertNotEmitted(demo.palette.chosen):
            demo.press("Return")
        assert reason in demo.palette.status.text()
        assert reason in demo.palette.results.currentIndex().data()
        demo.press("Esc")


def test_enter_waits_for_keys_that_are_still_loading(demo: DrivenWindow, monkeypatch: pytest.MonkeyPatch) -> None:
    """Until the key has arrived, its name looks like a mistyped "timeline"."""
    may_finish = threading.Event()
    replace_queries(monkeypatch, lambda _job: [KEY] if may_finish.wait(60) else [])
    demo.press("Ctrl+K")
    demo.type("timezone")
    demo.press("Return")
    demo.wait(lambda: "Still loading: etcd keys" in demo.palette.status.text())
    assert demo.palette.isVisible()
    may_finish.set()
    demo.wait(lambda: not demo.palette.isVisible())
    assert demo.window.sidebar.current() == "config"


def test_unreadable_keys_are_reported(demo: DrivenWindow, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_job: Job) -> list[SearchItem]:
        raise ServiceDown("etcd has no leader")

    replace_queries(monkeypatch, fail)
    demo.search("xyzzy")
    assert demo.palette.status.text() == (
        "Nothing was found. etcd keys could not be searched completely: etcd has no leader."
    )


def test_closing_the_palette_cancels_its_queries(demo: DrivenWindow, monkeypatch: pytest.MonkeyPatch) -> None:
    started: list[Job] = []

    def wait_forever(job: Job) -> list[SearchItem]:
        started.append(job)
        job.sleep(60)
        return []

    replace_queries(monkeypatch, wait_forever)
    demo.press("Ctrl+K")
    demo.wait(lambda: started)
    demo.window.close_cluster_requested.emit()
    assert not demo.palette.isVisible()
    assert started[0].cancelled


def test_english_words_find_commands_in_german_without_a_cluster(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    set_language("de")
    with demo_window(qtbot, recording="") as start_page:
        start_page.search_and_enter("keyboard shortcuts")
        start_page.shown(ShortcutsDialog).reject()
    set_language("en")


def test_every_kind_of_result_is_handled_and_runs_no_plan(demo: DrivenWindow, monkeypatch: pytest.MonkeyPatch) -> None:
    workspace = demo.workspace
    monkeypatch.setattr(workspace.controller, "run_plan", run_plan := Mock())
    for name in ("getOpenFileName", "getSaveFileName"):
        monkeypatch.setattr(QFileDialog, name, Mock(return_value=("", "")))
    monkeypatch.setattr(QFileDialog, "getExistingDirectory", Mock(return_value=""))
    state = workspace.controller.state
    sources = [*sources_from_state(state), *remote_sources(state, workspace.session.managers())]
    items = [item for source in sources for item in source.load(Job("search")) if not item.unavailable_reason]
    examples = {(item.action_id.partition(":")[0], item.kind): item for item in items}
    assert len(examples) > 50
    unhandled = []
    for item in examples.values():
        if not workspace.run_action(item.action_id):
            unhandled.append(item.action_id)
        QApplication.processEvents()
        for dialog in demo.window.findChildren(QDialog):
            if isValid(dialog) and dialog.isVisible():
                dialog.reject()
    assert unhandled == []
    run_plan.assert_not_called()
