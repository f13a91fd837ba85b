"""Chart axes: round limits, labels with units, and stability."""

import math

import pytest

from nasclustergui.core.units import NBSP
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, COUNT_QUANTITY, PERCENT, memory_quantity, nice_top


@pytest.mark.parametrize(
    ("value", "top"), [(1, 1), (1.01, 2), (3, 4), (5, 6), (6.5, 8), (9.9, 10), (11, 20), (0.03, 0.04), (412e6, 600e6)]
)
def test_nice_top(value: float, top: float) -> None:
    assert nice_top(value) == pytest.approx(top)


def test_percent_always_ends_at_100() -> None:
    assert PERCENT.axis(3.0).labels == ("0", "50", f"100{NBSP}%")
    assert PERCENT.axis(math.nan).max_value == 100.0


def test_plain_numbers_have_no_unit() -> None:
    assert COUNT_QUANTITY.axis(3500.0).labels == ("0", "2,000", "4,000")


def test_memory_is_stored_as_percent_and_shown_in_bytes() -> None:
    quantity = memory_quantity(32 * 2**30)
    assert quantity.format_value(55.0) == f"17.6{NBSP}GiB"
    assert quantity.axis(55.0).labels == ("0", "16", f"32{NBSP}GiB")


def test_memory_of_unknown_size_is_shown_as_percent() -> None:
    assert memory_quantity(0).format_value(55.0) == f"55{NBSP}%"


@pytest.mark.parametrize(
    ("highest", "labels"),
    [
        (math.nan, ("0", "5", f"10{NBSP}kB/s")),
        (0.0, ("0", "5", f"10{NBSP}kB/s")),
        (412e6, ("0", "300", f"600{NBSP}MB/s")),
        (999e6, ("0", "0.5", f"1{NBSP}GB/s")),
    ],
)
def test_rate_axis(highest: float, labels: tuple[str, str, str]) -> None:
    assert BYTE_RATE_QUANTITY.axis(highest).labels == labels


def test_axis_is_kept_while_values_fit() -> None:
    axis = BYTE_RATE_QUANTITY.axis(412e6)
    assert BYTE_RATE_QUANTITY.axis(599e6, axis) is axis
    assert BYTE_RATE_QUANTITY.axis(200e6, axis) is axis
    assert BYTE_RATE_QUANTITY.axis(601e6, axis).max_value == pytest.approx(800e6)
    assert BYTE_RATE_QUANTITY.axis(90e6, axis).max_value == pytest.approx(100e6)


def test_idle_axis_is_stable() -> None:
    axis = BYTE_RATE_QUANTITY.axis(0.0)
    assert BYTE_RATE_QUANTITY.axis(0.0, axis) is axis


def test_missing_value_is_shown_as_dash() -> None:
    assert PERCENT.format_value(math.nan) == "—"
