"""Value formatting and the range and labels of a chart's value axis. No Qt."""

import math
from collections.abc import Callable
from dataclasses import dataclass

from nasclustergui.core import units
from nasclustergui.core.units import NBSP

_ROUND_MAXIMA = (1, 2, 4, 6, 8, 10)  # Their halves are round numbers too
_SHRINK_FRACTION = 0.3  # An auto-scaled axis shrinks when the highest value falls below this fraction of its top


@dataclass(frozen=True)
class ValueAxis:
    """An axis from 0 to `max_value` in the unit of the series, with `labels` at 0, half and `max_value`."""

    max_value: float
    labels: tuple[str, str, str]


@dataclass(frozen=True)
class Quantity:
    """The kind of value that a chart shows.

    Attributes:
        formatter: Formats a number with its unit, if any: 412e6 → "412 MB/s".
        fixed_axis_max: The fixed end of the axis in the unit of the series; None to scale automatically.
        factor: Applied to the values before formatting, e.g. to show a memory percentage as bytes.
        base: 1000, or 1024 if `formatter` uses binary units.
        smallest_axis_max: The lowest end of an auto-scaled axis, so that noise near 0 does not look like load.
    """

    formatter: Callable[[float], str]
    fixed_axis_max: float | None = None
    factor: float = 1.0
    base: int = 1000
    smallest_axis_max: float = 1.0

    def format_value(self, value: float) -> str:
        """Format a value of the series; NaN becomes a dash."""
        return self.formatter(value * self.factor)

    def axis(self, highest: float, previous: ValueAxis | None = None) -> ValueAxis:
        """Return the axis for values up to `highest` (NaN if there are none), keeping the previous axis while it still
        fits.
        """
        if self.fixed_axis_max is not None:
            return previous or self._build_axis(self.fixed_axis_max)
        if math.isnan(highest):
            highest = 0.0
        if previous is not None and previous.max_value * _SHRINK_FRACTION <= highest <= previous.max_value:
            return previous
        top = nice_top(max(highest, self.smallest_axis_max))
        return previous if previous is not None and previous.max_value == top else self._build_axis(top)

    def _build_axis(self, top: float) -> ValueAxis:
        shown = top * self.factor
        _number, blank, unit = self.formatter(shown).rpartition(NBSP)
        while blank and abs(shown) >= self.base:
            shown /= self.base
        return ValueAxis(top, ("0", _format_tick(shown / 2), _format_tick(shown) + (blank and blank + unit)))


def _format_tick(value: float) -> str:
    return units.format_decimal(value, 0 if abs(value - round(value)) < 0.05 else 1)


def nice_top(value: float) -> float:
    """Round a positive value up to 1, 2, 4, 6, 8 or 10 × 10ⁿ."""
    power = 10.0 ** math.floor(math.log10(value))
    return next(mantissa * power for mantissa in _ROUND_MAXIMA if mantissa * power >= value * (1 - 1e-9))


PERCENT = Quantity(units.format_percent, fixed_axis_max=100.0)
BYTE_RATE_QUANTITY = Quantity(units.format_byte_rate, smallest_axis_max=10_000.0)
COUNT_QUANTITY = Quantity(units.format_count, smallest_axis_max=10.0)
PER_SECOND = Quantity(lambda n: units.format_decimal(n, 1 if n < 10 and n % 1 else 0))
MILLISECONDS = Quantity(
    lambda ms: units.format_duration(ms / 1000) if ms >= 1000 else units.format_count(ms) + NBSP + "ms",
    smallest_axis_max=10.0,
)


def memory_quantity(total: int) -> Quantity:
    """Return the quantity that shows percentages (0–100) of `total` as bytes."""
    return Quantity(units.format_size, fixed_axis_max=100.0, factor=total / 100.0, base=1024) if total > 0 else PERCENT
