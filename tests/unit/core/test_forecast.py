"""Forecasts with confidence intervals, and no forecast without clear growth."""

import math

import numpy as np
import pytest

from nasclustergui.core.forecast import Forecast, forecast_time_until_full

DAY = 86400.0
TIMES = np.arange(0, 14 * DAY, 600.0)


def noise(size: float, seed: int = 1) -> np.ndarray:
    return np.random.default_rng(seed).normal(0, size, len(TIMES))


def test_steady_growth() -> None:
    result = forecast_time_until_full(TIMES, (60 + 0.5 * TIMES / DAY + noise(0.4)).astype(np.float32))
    assert result is not None
    assert result.likely_seconds == pytest.approx(66 * DAY, rel=0.1)
    assert result.low_seconds <= result.likely_seconds <= result.high_seconds
    assert result.text() == "full in about 9 weeks (9 to 10)"


@pytest.mark.parametrize("seed", range(20))
def test_daily_cycle_and_noise_are_not_growth(seed: int) -> None:
    values = 60 + 3 * np.sin(TIMES / DAY * 2 * math.pi) + noise(1.0, seed)
    result = forecast_time_until_full(TIMES, values.astype(np.float32))
    assert result is None


def test_single_jump_is_not_growth() -> None:
    assert forecast_time_until_full(TIMES, np.where(TIMES < 7 * DAY, 40, 70).astype(np.float32)) is None


def test_no_forecast_for_shrinking_values() -> None:
    assert forecast_time_until_full(TIMES, (90 - TIMES / DAY).astype(np.float32)) is None


def test_no_forecast_beyond_horizon() -> None:
    assert forecast_time_until_full(TIMES, (10 + 0.01 * TIMES / DAY).astype(np.float32)) is None


def test_gaps_and_short_history() -> None:
    values = (60 + TIMES / DAY).astype(np.float32)
    values[300:900] = np.nan
    assert forecast_time_until_full(TIMES, values) is not None
    assert forecast_time_until_full(TIMES, np.full(len(TIMES), np.nan, np.float32)) is None
    assert forecast_time_until_full(TIMES[:3], values[:3]) is None
    assert forecast_time_until_full(np.empty(0), np.empty(0, np.float32)) is None


def test_already_full() -> None:
    result = forecast_time_until_full(TIMES, np.minimum(90 + TIMES / DAY, 100).astype(np.float32))
    assert result is not None
    assert result.text() == "full in less than 2 h"


def test_units() -> None:
    hour = 3600.0
    assert Forecast(3 * hour, 5 * hour, 9 * hour, DAY).text() == "full in about 5 h (3 to 9)"
    assert Forecast(3 * DAY, 4.2 * DAY, 6.5 * DAY, DAY).text() == "full in about 4 days (3 to 7)"
    assert Forecast(90 * DAY, 120 * DAY, 190 * DAY, DAY).text() == "full in about 4 months (2 to 7)"
