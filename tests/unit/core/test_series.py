"""Time series ring buffers, min/max buckets and the series store."""

import math

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.series import METRICS, Series, SeriesStore, min_max_per_bucket


def filled_series(count: int, capacity: int = 3600) -> Series:
    series = Series(capacity)
    for i in range(count):
        series.append(float(i), i * 2.0)
    return series


@settings(deadline=None, max_examples=30)
@given(st.integers(1, 300), st.integers(0, 1500))
def test_keeps_newest_values_up_to_capacity(capacity: int, count: int) -> None:
    series = filled_series(count, capacity)
    kept = min(capacity, count)
    assert len(series) == kept
    assert series.appended_count == count
    assert series.times.tolist() == [float(i) for i in range(count - kept, count)]
    assert series.values.tolist() == [2.0 * i for i in range(count - kept, count)]


def test_capacity_must_be_positive() -> None:
    with pytest.raises(ValueError, match="0"):
        Series(0)


def test_window_is_a_view_not_a_copy() -> None:
    series = filled_series(5000)
    times, values = series.points_since(4990.0)
    assert times.tolist() == [float(t) for t in range(4990, 5000)]
    assert np.shares_memory(times, series.times)
    assert np.shares_memory(values, series.values)
    assert np.shares_memory(series.newest_points(7)[1], series.values)


def test_newest_returns_last_values() -> None:
    series = filled_series(10)
    assert series.newest_points(3)[0].tolist() == [7.0, 8.0, 9.0]
    assert len(series.newest_points(0)[0]) == 0
    assert len(series.newest_points(99)[0]) == 10


def test_short_series_uses_little_memory() -> None:
    assert filled_series(10)._times.nbytes < 1024


def test_empty_series_has_no_last_value() -> None:
    series = Series()
    assert math.isnan(series.last_value)
    assert math.isnan(series.last_time)
    assert series.last_valid_time is None


def test_gap_updates_last_value_but_not_last_seen() -> None:
    series = filled_series(3)
    series.append(3.0, math.nan)
    assert math.isnan(series.last_value)
    assert series.last_time == 3.0
    assert series.last_valid_time == 2.0


def test_clock_set_back_drops_later_values() -> None:
    series = filled_series(10)
    series.append(4.5, -1.0)
    assert series.times.tolist() == [0.0, 1.0, 2.0, 3.0, 4.0, 4.5]
    assert series.last_value == -1.0
    assert series.generation == 1


def test_clock_set_back_before_first_value_clears_series() -> None:
    series = filled_series(100, capacity=10)
    series.append(-5.0, 1.0)
    assert series.times.tolist() == [-5.0]


@settings(deadline=None, max_examples=30)
@given(st.lists(st.one_of(st.floats(-1e6, 1e6, width=32), st.just(math.nan)), max_size=200), st.integers(1, 40))
def test_buckets_match_naive_implementation(values: list[float], count: int) -> None:
    series = Series(200)
    for i, value in enumerate(values):
        series.append(float(i), value)
    low, high = min_max_per_bucket(series.times, series.values, 0.0, 200.0, count)
    edges = np.linspace(0.0, 200.0, count + 1)
    for k in range(count):
        part = [v for i, v in enumerate(values) if edges[k] <= i < edges[k + 1] and not math.isnan(v)]
        if part:
            assert (low[k], high[k]) == (np.float32(min(part)), np.float32(max(part)))
        else:
            assert math.isnan(low[k])
            assert math.isnan(high[k])


def test_buckets_ignore_values_outside_window() -> None:
    series = filled_series(100)
    low, high = min_max_per_bucket(series.times, series.values, 10.0, 20.0, 2)
    assert low.tolist() == [20.0, 30.0]
    assert high.tolist() == [28.0, 38.0]


def test_buckets_of_empty_series_are_nan() -> None:
    low, high = min_max_per_bucket(np.empty(0), np.empty(0, np.float32), 0.0, 1.0, 3)
    assert np.isnan(low).all()
    assert np.isnan(high).all()


def sample(at: float) -> NodeMetricsSample:
    return NodeMetricsSample(
        at=at,
        uptime=60.0,
        load=0.5,
        cpu_percent=12.0,
        memory_total=1000,
        memory_available=250,
        read_rate=1.0,
        write_rate=2.0,
        receive_rate=3.0,
        send_rate=4.0,
    )


def test_store_records_sample() -> None:
    store = SeriesStore()
    store.record("node1", sample(7.0))
    assert len(store) == len(METRICS)
    assert store.series("node1", "memory_percent").last_value == 75.0
    assert math.isnan(store.series("node1", "disk_percent").last_value)  # no file systems were sampled
    assert ("node1", "send_rate") in set(store)


def test_store_gap_affects_one_node() -> None:
    store = SeriesStore()
    store.record("node1", sample(1.0))
    store.record("node2", sample(1.0))
    store.record_gap("node1", 2.0)
    assert math.isnan(store.series("node1", "cpu_percent").last_value)
    assert store.series("node2", "cpu_percent").last_value == 12.0


def test_store_returns_same_series_before_and_after_append() -> None:
    store = SeriesStore()
    early = store.series("node1", "cpu_percent")
    store.append("node1", "cpu_percent", 1.0, 5.0)
    assert store.series("node1", "cpu_percent") is early
    assert len(early) == 1
