"""Formatting of numbers, sizes, times and ages in English and German."""

import math
import time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core import i18n, units
from nasclustergui.core.units import to_local_time


@pytest.fixture
def german(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(i18n, "_language", "de")


@pytest.mark.parametrize(
    ("n", "text"),
    [
        (0, "0 B"),
        (999, "999 B"),
        (1023, "1.0 KiB"),
        (1008 << 20, "1.0 GiB"),
        (1024, "1.0 KiB"),
        (67508431618867, "61.4 TiB"),
        (None, "—"),
        (math.nan, "—"),
        (5 * 1024**6, "5.0 EiB"),
        (5 * 1024**7, "5,120.0 EiB"),
    ],
)
def test_size(n: float | None, text: str) -> None:
    assert units.format_size(n) == text.replace(" ", units.NBSP)


def test_rates_are_decimal_and_rounded_from_100() -> None:
    assert units.format_byte_rate(412e6) == f"412{units.NBSP}MB/s"
    assert units.format_byte_rate(4.12e6) == f"4.1{units.NBSP}MB/s"


def test_german_numbers(german: None) -> None:
    assert units.format_count(1284) == "1.284"
    assert units.format_size(1536) == f"1,5{units.NBSP}KiB"


def test_size_pair_uses_unit_of_larger_value() -> None:
    assert units.format_size_pair(512 << 30, 96 << 40) == ("0.5", f"96.0{units.NBSP}TiB")


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (0.04, "0.0 s"),
        (2.44, "2.4 s"),
        (42, "42 s"),
        (61, "1 min 1 s"),
        (600, "10 min"),
        (5040, "1 h 24 min"),
        (7200, "2 h"),
        (90000, "1 d 1 h"),
        (None, "—"),
    ],
)
def test_durations_use_the_two_largest_units(seconds: float | None, text: str) -> None:
    assert units.format_duration(seconds).replace(units.NBSP, " ") == text


def test_estimate_shows_range_only_if_wide() -> None:
    assert units.estimate_text(340, 360, 380) == f"about 6{units.NBSP}min"
    assert units.estimate_text(240, 360, 660).replace(units.NBSP, " ") == "about 6 min (4 min to 11 min)"


def test_older_times_include_date() -> None:
    now = time.mktime((2026, 11, 23, 12, 0, 0, 0, 0, -1))
    assert units.short_time(now - 3600, now) == "11:00:00"
    assert units.short_time(now - 2 * 86400, now) == "21 Nov 12:00"
    assert units.short_time(now - 400 * 86400, now) == "2025-10-19"
    assert units.short_time(None) == "—"


def test_event_time_always_includes_seconds() -> None:
    now = time.mktime((2026, 11, 23, 12, 0, 7, 0, 0, -1))
    assert units.exact_time(now - 3600, now) == "11:00:07"
    assert units.exact_time(now - 2 * 86400, now) == "21 Nov 12:00:07"
    assert units.exact_time(now - 400 * 86400, now).startswith("2025-10-19 1")
    assert units.exact_time(None) == "—"


@pytest.mark.parametrize(
    ("text", "n"), [("10G", 10 << 30), ("1.5 TiB", int(1.5 * 1024**4)), ("512MB", 512 << 20), ("7", 7)]
)
def test_parse_size(text: str, n: int) -> None:
    assert units.parse_size(text) == n


@pytest.mark.parametrize("text", ["", "G", "ten", "-1", "1e400", "nan", "1 XB", "\x00"])
def test_parse_size_rejects_invalid_input(text: str) -> None:
    with pytest.raises((ValueError, OverflowError)):
        units.parse_size(text)


@given(st.integers(0, 2**62))
def test_size_round_trips_within_precision(n: int) -> None:
    shown = units.format_size(n).replace(",", "")
    assert units.parse_size(shown) == pytest.approx(n, rel=0.06, abs=0.5)


def test_days_in_german() -> None:
    at = time.mktime((2026, 3, 12, 3, 12, 40, 0, 0, -1))
    i18n.set_language("de")
    try:
        assert units.format_date(at).startswith("12. M")
        assert units.format_day_and_time(at).endswith(" 03:12:40")
    finally:
        i18n.set_language("en")


def test_dates_that_windows_cannot_convert(monkeypatch: pytest.MonkeyPatch) -> None:
    """Certificates without an expiry end in the year 9999."""

    def refuse(_at: float) -> None:
        raise OSError(22, "Invalid argument")

    monkeypatch.setattr("time.localtime", refuse)
    assert to_local_time(253402300799)[:3] == (9999, 12, 31)
    assert to_local_time(-86400)[:3] == (1969, 12, 31)
