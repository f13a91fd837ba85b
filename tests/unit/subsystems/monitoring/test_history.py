"""Metric history from recordings and from a fake Prometheus."""

from collections.abc import Sequence
from contextlib import closing
from datetime import datetime
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pytest

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.recording import retention
from nasclustergui.recording.file import StreamEntry
from nasclustergui.recording.retention import DailyFiles
from nasclustergui.subsystems.monitoring.history import MetricHistory
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.parse import QuerySeries

JOB = Job("test", unlisted=True)
PROFILE = Profile("lab", (NodeProfile("a", "10.0.0.1"), NodeProfile("b", "10.0.0.2")))
NOON = datetime(2026, 12, 20, 12).timestamp()


def reply(seconds: int, df: bool) -> bytes:
    """Return the sampler output of a node at 25 % CPU that sends 1,000 bytes per second."""
    cpu = f"cpu {25 * seconds} 0 0 {75 * seconds} 0 0 0 0"
    lines = [f"{seconds}.0 0.0", "0.1 0.1 0.1", cpu, f"  eth0: 0 1 0 0 0 0 0 0 {1000 * seconds} 1 0 0 0 0 0 0"]
    lines += ["MemTotal: 1000 kB", "MemAvailable: 400 kB"]
    disks = ["@df", "Filesystem Type 1B-blocks Used Available Capacity Mounted on", "/dev/a xfs 100 70 30 70% /"]
    return "\n".join([*lines, *(disks if df else []), ""]).encode()


@pytest.fixture(autouse=True)
def recorded(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Record one hour of node a, with ten minutes missing."""
    monkeypatch.setattr(retention, "data_dir", lambda: tmp_path)
    with closing(DailyFiles(PROFILE, 9, 1 << 30)) as keeper:
        file = keeper(NOON)
        assert file is not None
        for begin in (*range(0, 1200, 30), *range(1800, 3600, 30)):
            pieces = [StreamEntry(NOON + at, reply(at + 1, df=at == begin + 10)) for at in range(begin, begin + 30, 10)]
            file.add([], {"metrics a": pieces})
        file.close()


def history_with(answers: dict[str, Sequence[QuerySeries] | NasError]) -> MetricHistory:
    def ask(node: str, query: str, since: float, until: float, step: float, job: Job) -> Sequence[QuerySeries]:
        answer = answers[node]
        if isinstance(answer, NasError):
            raise answer
        return answer

    return MetricHistory(SimpleNamespace(profile=PROFILE, playback=None), lambda _job: tuple(answers), ask)  # type: ignore[arg-type]


def curve(instance: str, since: float, *values: float) -> QuerySeries:
    known = [(at, value) for at, value in enumerate(values) if value >= 0]
    times, kept = (np.array(part, np.float64) for part in zip(*known, strict=True))
    return QuerySeries({"instance": f"{instance}:9100"}, NOON + since + 60 * times, kept.astype(np.float32))


@pytest.mark.parametrize("points", [360, 60, 12])
def test_recordings_have_gaps_where_nothing_was_recorded(points: int) -> None:
    wanted = {"cpu_percent": 25, "memory_percent": 60, "send_rate": 1000, "disk_percent": 70, "fullest_percent": 70}
    for metric, value in wanted.items():
        found = history_with({}).load(metric, ["a", "b"], NOON - 60, NOON + 3600, points, JOB)
        assert list(found) == ["a"]
        times, values = found["a"]
        assert 0.6 * points < len(times) <= points + 2
        assert np.allclose(values[~np.isnan(values)], value)
        gap = times[np.isnan(values)]
        assert ((gap > NOON + 1100) & (gap <= NOON + 1810 + 3600 / points)).any()
        assert (np.diff(times) > 0).all()


def test_recordings_fill_time_before_prometheus_data() -> None:
    answers = {"b": (curve("10.0.0.1", 2400, 1, 2, -1, 4), curve("localhost", 0, 7), curve("10.0.0.9", 0, 1))}
    found = history_with(answers).load("cpu_percent", ["a", "b"], NOON, NOON + 3600, 60, JOB)
    assert found["b"][1].tolist() == [7]
    times, values = found["a"]
    assert np.array_equal(values[-4:], [1, 2, np.nan, 4], equal_nan=True)
    assert times[-4] == NOON + 2400
    assert np.nanmean(values[:-4]) == pytest.approx(25)
    assert times[0] < NOON + 60


def test_unavailable_prometheus_raises_only_without_other_data() -> None:
    down = ServiceDown("Nothing listens.")
    assert list(history_with({"a": down}).load("cpu_percent", ["a"], NOON, NOON + 3600, 60, JOB)) == ["a"]
    assert list(
        history_with({"a": down, "b": [curve("localhost", 0, 1)]}).load("send_rate", ["b"], NOON, NOON + 9, 9, JOB)
    )
    with pytest.raises(ServiceDown):
        history_with({"a": down}).load("cpu_percent", ["b"], NOON, NOON + 3600, 60, JOB)
    assert history_with({}).load("cpu_percent", ["b"], NOON, NOON + 3600, 60, JOB) == {}


def test_every_rate_query_has_interval_placeholder() -> None:
    assert all("$r" in each.query for name, each in node_metrics().items() if name.endswith("rate"))


def test_gap_in_central_data_is_filled_from_nodes_own_prometheus() -> None:
    gathered = curve("localhost", 0, 1, -1, -1, 4), curve("10.0.0.2", 0, 11, -1, -1, 14)
    found = history_with({"a": gathered, "b": [curve("localhost", 60, 22, 23, 24, 25)]}).load(
        "cpu_percent", ["a", "b"], NOON, NOON + 240, 4, JOB
    )
    assert found["b"][1].tolist() == [11, 22, 23, 14, 25]
    assert found["b"][0].tolist() == [NOON + 60 * n for n in range(5)]
    assert np.array_equal(found["a"][1], [1, np.nan, np.nan, 4], equal_nan=True)
