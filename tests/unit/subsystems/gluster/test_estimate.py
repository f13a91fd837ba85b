"""Progress and time estimates for rebalances and heals."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.subsystems.gluster.estimate import BacklogMeter, RateEstimator
from nasclustergui.subsystems.gluster.model import TaskState, VolumeType
from nasclustergui.subsystems.gluster.rebalance.meter import (
    RebalanceMeter,
    Workload,
    estimate_file_count,
    total_workload,
)
from tests.recorded.pools import task, volume, with_bricks


@pytest.mark.parametrize(
    ("inodes", "files"),
    [(0, 0), (40, 0), (3829, 1750), (1_000_000, 934_168)],
)
def test_files_are_fewer_than_inodes(inodes: int, files: int) -> None:
    """Small volumes use nearly two inodes per file; large ones use one, plus 65,792 directories."""
    assert estimate_file_count(inodes) == pytest.approx(files, rel=0.02, abs=2)


@given(st.integers(0, 10**9), st.integers(0, 10**6))
def test_more_inodes_never_mean_fewer_files(inodes: int, more: int) -> None:
    assert estimate_file_count(inodes) <= estimate_file_count(inodes + more) + 1e-6 <= inodes + more + 1


def test_a_replica_set_counts_its_files_once() -> None:
    full = {"inodes": 10_000, "inodes_free": 5_000}
    copies = with_bricks(volume(VolumeType.REPLICATE, (1, 2, 3)), full, full, full)
    alone = with_bricks(volume(VolumeType.DISTRIBUTE, (1,)), full)
    assert total_workload(copies) == total_workload(alone)


def test_file_count_is_unknown_if_any_set_is_unknown() -> None:
    assert total_workload(with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2)), {"inodes": 10, "inodes_free": 5})) is None


def test_doubling_sets_moves_half_of_files() -> None:
    old = {"inodes": 500_000, "inodes_free": 300_000}
    new = {"inodes": 500_000, "inodes_free": 499_990}
    grown = with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2, 3, 4)), old, old, new, new)
    whole = total_workload(grown)
    assert whole is not None
    assert whole.files_to_migrate == pytest.approx(whole.files_to_scan / 2, rel=0.01)


def test_rebalance_progress_rises_to_99_percent_until_completed() -> None:
    meter = RebalanceMeter(Workload(1000))
    progress = [meter.add(float(t), task(lookups=n)).progress for t, n in enumerate((0, 400, 900, 5000))]
    assert progress == [0.0, 0.4, 0.9, 0.99]
    done = meter.add(9.0, task(status=TaskState.COMPLETED, lookups=5000))
    assert (done.progress, done.seconds_left_range) == (1.0, (0.0, 0.0, 0.0))


def test_rebalance_progress_never_decreases() -> None:
    meter = RebalanceMeter(Workload(1000, 500))
    first = meter.add(0.0, task(lookups=500, moved=250)).progress
    second = meter.add(1.0, task(lookups=100, moved=0)).progress
    assert first == second == 0.5


def test_moves_fill_the_gaps_between_lookups() -> None:
    meter = RebalanceMeter(Workload(1000, 500))
    assert meter.add(0.0, task(lookups=300, moved=0)).progress == 0.0  # scanned, but still queued
    assert meter.add(1.0, task(lookups=300, moved=150)).progress == pytest.approx(0.3)


def test_unknown_total_gives_rate_but_no_percentage() -> None:
    meter = RebalanceMeter(None)
    meter.add(0.0, task(lookups=0))
    found = meter.add(10.0, task(lookups=500))
    assert (found.progress, found.seconds_left_range, found.rate) == (None, None, 50.0)


def test_remaining_time_has_range_around_likely_value() -> None:
    meter = RebalanceMeter(Workload(1000))
    for t in range(0, 20, 2):
        found = meter.add(float(t), task(lookups=t * 10))
    assert found.seconds_left_range is not None
    low, likely, high = found.seconds_left_range
    assert likely == pytest.approx((1000 - 180) / 10)
    assert 0 < low < likely < high


def test_new_entries_reset_heal_progress() -> None:
    meter = BacklogMeter()
    assert meter.add(0.0, 0).progress is None
    assert meter.add(1.0, 100).progress == 0.0
    assert meter.add(5.0, 50).progress == 0.5
    assert meter.add(6.0, 200).progress == 0.0
    assert meter.add(10.0, 0).progress == 1.0


def test_no_estimate_without_enough_progress() -> None:
    rates = RateEstimator()
    assert rates.estimate_seconds_range(100) is None
    rates.add(0.0, 5)
    rates.add(1.0, 10)
    assert rates.estimate_seconds_range(100) is None  # one second is too short
    rates.add(60.0, 5)  # a decreasing counter resets the estimator
    rates.add(70.0, 5)
    assert rates.estimate_seconds_range(100) is None
    rates.add(80.0, 25)
    assert rates.rate == 2.0  # the ten seconds without progress are ignored
