"""Rebuilding a recording's events from its states."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.cluster.replay_events import rebuild_events
from nasclustergui.core import clock
from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, read_batch
from nasclustergui.recording.playback import Playback
from tests.support.recording_scenes import BACK, FAILS, LAST, PROBLEM_KEY, recording


@pytest.fixture
def playback(tmp_path: Path) -> Iterator[Playback]:
    made = Playback([recording(tmp_path / "office.nasrec")])
    yield made
    made.close()


@pytest.fixture
def german() -> Iterator[None]:
    set_language("de")
    yield
    set_language("en")


def titles(story: tuple[EventBatch, ...]) -> list[tuple[float, str]]:
    return [(each.at, event.title) for each in story for event in each.events]


def test_events_are_found_by_sampling_if_none_were_recorded(playback: Playback) -> None:
    story = rebuild_events(playback, (), Job("retell"))
    found = titles(story)
    down, up = (next(at for at, title in found if what in title) for what in ("went offline", "back online"))
    assert 0 <= down - FAILS < 10
    assert 0 <= up - BACK < 10
    lasting = [each.at for each in story if PROBLEM_KEY in each.problem_start_times]
    assert (lasting[0], {each.problem_start_times.get(PROBLEM_KEY) for each in story} - {None}) == (down, {down})
    assert playback.clock.now() == playback.clock.start_time  # the displayed clock is unchanged
    assert abs(clock.wall_time() - time.time()) < 5


def test_events_are_rebuilt_in_the_users_language_at_the_same_times(playback: Playback, german: None) -> None:
    recorded = tuple(map(read_batch, playback.read_stream(EVENT_STREAM, 0.0, LAST)))
    story = rebuild_events(playback, recorded, Job("retell"))
    assert [each.at for each in story] == [FAILS, BACK]
    assert {each.language for each in story} == {"de"}
    assert "All problems resolved" not in dict(titles(story)).values()
    assert titles(story)
    assert not {title for _at, title in titles(story)} & {title for _at, title in titles(recorded)}
