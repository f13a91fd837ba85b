"""The demo has no dead ends: every page, detail page and declared action opens, and its story leads to its plans."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from typing import NamedTuple
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.search import SearchItem
from nasclustergui.recording.moments import StoryMoment
from nasclustergui.window.story import scenes
from tests.demo.walk.forms import sample_texts
from tests.demo.walk.walker import Outcome, Visit, Walker
from tests.gui.demo_window import DrivenWindow, demo_window

pytestmark = [pytest.mark.extended, pytest.mark.qt_log_ignore("This plugin does not support", extend=True)]
PLAN_TITLES = {
    StoryMoment.FAILED_DISK: "Replace",
    StoryMoment.LOST_NODE: "Rebuild nas4",
    StoryMoment.LOST_FOLDER: "Restore",
}


class DemoWalk(NamedTuple):
    demo: DrivenWindow
    walker: Walker
    visits: list[Visit]

    def go_to(self, moment: StoryMoment) -> None:
        player = self.demo.opener.player
        assert player is not None
        assert player.story is not None
        player.story.go_to(moment)
        self.demo.wait(lambda: any(toast.text == scenes()[moment].text for toast in self.toasts))

    @property
    def toasts(self) -> list:
        return self.demo.window.toasts.visible_toasts

    def assert_no_dead_ends(self) -> None:
        dead_ends = dict.fromkeys(f"{it.path}: {it.text}" for it in self.visits if it.outcome is Outcome.DEAD_END)
        assert not dead_ends, "\n".join(dead_ends)


@pytest.fixture
def walk(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DemoWalk]:
    """The forms get other input than while the demo was recorded. Its addresses could belong to real hosts."""
    connect = Mock(side_effect=OSError("A recording connects to nothing."))
    monkeypatch.setattr(socket.socket, "connect", connect)
    monkeypatch.setattr(socket.socket, "connect_ex", connect)
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as demo:
        demo.window.setUpdatesEnabled(False)
        playback = demo.workspace.session.playback
        assert playback is not None
        queries: set[tuple[str, str]] = set()
        latest_answer = playback.latest_answer

        def note_query(source: str, request: str, at: float | None = None) -> object:
            queries.add((source, request))
            return latest_answer(source, request, at)

        monkeypatch.setattr(playback, "latest_answer", note_query)
        visits: list[Visit] = []
        texts = sample_texts("sample", "192.168.20.78")
        walker = Walker(demo.workspace, texts, lambda: len(queries), patience=1, on_visit=visits.append)
        yield DemoWalk(demo, walker, visits)
    connect.assert_not_called()


def test_each_moment_of_the_story_leads_to_its_plan(walk: DemoWalk) -> None:
    for moment, scene in scenes().items():
        walk.go_to(moment)
        walk.walker.run_actions([SearchItem(scene.remedy_label, scene.remedy)])
        walk.assert_no_dead_ends()
        last = walk.visits[-1]
        assert last.outcome is Outcome.PLAN, last
        assert last.text.startswith(PLAN_TITLES[moment])


@pytest.mark.long
def test_every_page_opens(walk: DemoWalk) -> None:
    walk.walker.freeze_state()
    walk.walker.visit_pages(list(walk.demo.window.pages))
    walk.assert_no_dead_ends()


@pytest.mark.long
def test_every_declared_action_opens(walk: DemoWalk) -> None:
    walk.walker.freeze_state()
    walk.walker.run_actions(walk.walker.declared_items())
    walk.assert_no_dead_ends()
    assert len({visit.text for visit in walk.visits if visit.outcome is Outcome.PLAN}) > 100
