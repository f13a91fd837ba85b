"""Distribute a table's width among its columns. No Qt."""

from collections.abc import Mapping
from typing import NamedTuple

MAX_PADDING = 140  # Pixels; a column gets no more empty space than this while another one can take it


class ColumnWidthHints(NamedTuple):
    """The widths that one column asks for, in pixels.

    Attributes:
        hard_minimum: Below this width, the column is of no use.
        soft_minimum: Optional columns are dropped so that this column gets at least this width.
        content: The width at which nothing is cut off.
        preferred: The width that its page suggests.
        drop_priority: Positive for an optional column; the highest is dropped first.
        required: Whether it is never dropped.
        right_aligned: Whether padding would move its values away from the previous column.
        user_width: The width that the user has set, if any.
    """

    hard_minimum: int
    soft_minimum: int
    content: int
    preferred: int
    drop_priority: int = 0
    required: bool = False
    right_aligned: bool = False
    user_width: int | None = None


def distribute_width(available: int, column_hints: Mapping[int, ColumnWidthHints]) -> dict[int, int]:
    """Return the width of each column that fits. The widths add up to `available`."""
    shown = _columns_that_fit(available, column_hints)
    if not shown:
        return {}
    widths = dict.fromkeys(shown, 0)
    limits = {column: hints.user_width or available for column, hints in shown.items()}
    _grow(widths, {column: min(hints.hard_minimum, limits[column]) for column, hints in shown.items()}, available)
    _grow(widths, {column: min(hints.soft_minimum, limits[column]) for column, hints in shown.items()}, available)
    for column, hints in shown.items():
        if hints.user_width is not None:
            _grow(widths, {column: hints.user_width}, available)
    automatic = [column for column, hints in shown.items() if hints.user_width is None]
    _grow(widths, {column: shown[column].content for column in automatic}, available)
    _grow(widths, {column: shown[column].preferred for column in automatic}, available)
    _grow(widths, {column: widths[column] + MAX_PADDING for column in automatic}, available)
    last = max(shown)
    if shown[last].right_aligned:
        _grow(widths, {column: widths[column] + available for column in automatic[1:]}, available)
    widths[last] += available - sum(widths.values())
    return widths


def _columns_that_fit(available: int, column_hints: Mapping[int, ColumnWidthHints]) -> dict[int, ColumnWidthHints]:
    """Drop optional columns until the rest have their minimum, and then others from the right."""
    shown = dict(column_hints)
    droppable = [column for column, hints in column_hints.items() if not hints.required]
    optional = [column for column in droppable if column_hints[column].drop_priority]
    for column in sorted(optional, key=lambda column: -column_hints[column].drop_priority):
        if sum(hints.soft_minimum for hints in shown.values()) > available:
            del shown[column]
    for column in reversed(droppable):
        if column in shown and sum(hints.hard_minimum for hints in shown.values()) > available:
            del shown[column]
    return shown


def _grow(widths: dict[int, int], targets: Mapping[int, int], available: int) -> None:
    """Widen columns towards their targets. If space is short, each gets the same fraction of what it lacks."""
    lacking = {column: target - widths[column] for column, target in targets.items() if target > widths[column]}
    total = sum(lacking.values())
    granted = min(total, available - sum(widths.values()))
    for column, amount in lacking.items():
        widths[column] += amount * granted // total
