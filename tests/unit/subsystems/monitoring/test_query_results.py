"""The results of PromQL queries are recorded and played back."""

import json
import time
from contextlib import closing
from pathlib import Path

import numpy as np
import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.recording.file import InvalidRecording, RecordedAnswer, RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.subsystems.monitoring.parse import QuerySeries
from nasclustergui.subsystems.monitoring.query_results import (
    MAX_RECORDED_SERIES,
    POINTS_PER_SERIES,
    SOURCE,
    PromqlResult,
    record_result,
    recorded_queries,
    replay_result,
)
from tests.support.cluster_scenes import PROFILE


def result_with(series_count: int) -> PromqlResult:
    """Return series that lack their second value and end two steps early."""
    now = time.time()
    times = np.delete(np.linspace(now - 900, now, POINTS_PER_SERIES + 1)[:-2], 1)
    series = tuple(QuerySeries({"node": f"node{n}"}, times, np.full(times.size, n + 0.5)) for n in range(series_count))
    return PromqlResult(now, 900, series_count, series)


def record(path: Path, results: dict[str, PromqlResult]) -> Playback:
    file = RecordingFile.create(path, recording_metadata(PROFILE))
    with closing(Recorder(lambda _now: file)) as recorder:
        for query, result in results.items():
            record_result(recorder, query, result)
    playback = Playback([path])
    playback.clock.seek(playback.clock.end_time)
    return playback


def test_result_is_played_back_with_its_gaps(tmp_path: Path) -> None:
    with closing(record(tmp_path / "a.nasrec", {"up": result_with(2), "node_load1": result_with(30)})) as playback:
        assert recorded_queries(playback) == ("node_load1", "up")
        second = replay_result(playback, "up").series[1]
        assert second.labels == {"node": "node1"}
        assert len(second.values) == POINTS_PER_SERIES - 1
        assert np.isnan(second.values).nonzero()[0].tolist() == [1]
        assert second.values[-1] == 1.5
        large = replay_result(playback, "node_load1")
        assert (large.series_count, len(large.series)) == (30, MAX_RECORDED_SERIES)


def test_query_that_was_not_run_is_reported(tmp_path: Path) -> None:
    with (
        closing(record(tmp_path / "a.nasrec", {"up": result_with(1)})) as playback,
        pytest.raises(NasError, match="had not been run"),
    ):
        replay_result(playback, "node_load1")


@pytest.mark.parametrize(
    "damage",
    [{"seconds": 1e-300}, {"seconds": float("nan")}, {"series": [{"labels": {}, "values": [1]}]}, {"series": [7]}],
)
def test_damaged_result_is_refused(tmp_path: Path, damage: dict[str, object]) -> None:
    path = tmp_path / "a.nasrec"
    body = json.dumps({"seconds": 900, "count": 1, "series": []} | damage).encode()
    now = time.time()
    with closing(RecordingFile.create(path, recording_metadata(PROFILE))) as file:
        file.add([RecordedAnswer(SOURCE, "up", now, now + 1, body)], {})
    with closing(Playback([path])) as playback, pytest.raises(InvalidRecording):
        replay_result(playback, "up")
