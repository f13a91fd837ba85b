"""The content of table rows and cells. No Qt, so that rows can be built and tested anywhere.

Both are named tuples because a poll compares up to 100,000 of them, and tuples are compared in C.
"""

import re
from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme.states import STATE_SORT_RANK

_DIGITS = re.compile(r"(\d+)")


class CellKind(StrEnum):
    """How a cell is drawn."""

    TEXT = "text"  # Text, then `secondary_text` in grey
    ELIDED = "ends"  # Text that is shortened in the middle instead of at the end
    NAME = "name"  # Icon, text, then `secondary_text` in grey
    STATE = "state"  # A badge for `state` with the text, then `secondary_text`
    NUMBER = "num"  # Right-aligned, with tabular figures
    MONO = "mono"
    METER = "meter"  # Text and a bar filled to `bar_fraction`, coloured by `state`
    PROGRESS = "progress"  # A bar filled to `bar_fraction`, then the text
    SPARKLINE = "sparkline"  # A chart of `points`, then a right-aligned number


BAR_KINDS = (CellKind.METER, CellKind.PROGRESS)
NUMERIC_KINDS = (CellKind.NUMBER, CellKind.SPARKLINE, *BAR_KINDS)


class Cell(NamedTuple):
    """The content of one cell. The delegate paints from this alone; cells contain no widgets.

    Attributes:
        text: A text, or a number with its unit; may be empty.
        kind: How the cell is drawn; see `CellKind`.
        icon: The Lucide icon of a name cell.
        secondary_text: Shown in grey after the text.
        state: A `DisplayState`; for a meter also "accent".
        bar_fraction: The fill level of a bar, from 0 to 1.
        color_role: The colour role of the text; empty for the default.
        stale: Whether the value is out of date. It is shown in grey, with a hatched bar and never a green badge.
        bold: Whether the name is bold.
        tip: The tooltip; empty to use the text.
        points: The values of a sparkline, oldest first; NaN is a gap.
    """

    text: str = ""
    kind: CellKind = CellKind.TEXT
    icon: str = ""
    secondary_text: str = ""
    state: str = ""
    bar_fraction: float = 0.0
    color_role: str = ""
    stale: bool = False
    bold: bool = False
    tip: str = ""
    points: tuple[float, ...] = ()


EMPTY_CELL = Cell()


class Row(NamedTuple):
    """A table row and its children.

    Attributes:
        key: Identifies the row. Unique in the table and stable across polls.
        cells: One per column.
        children: The child rows, in their natural order.
        sort_values: One per column, for texts that would sort wrongly (sizes, ages). May be shorter than `cells`.
        data: Any object that the page needs when the row is selected.
        initially_expanded: Whether the row is expanded when it first appears.
        severity_rank: Its sort rank, as in `states.STATE_SORT_RANK`. None uses the worst state in its cells.
    """

    key: str
    cells: tuple[Cell, ...]
    children: tuple[Row, ...] = ()
    sort_values: tuple[float | str | None, ...] = ()
    data: object = None
    initially_expanded: bool = False
    severity_rank: int | None = None


SortKey = tuple[int, float, tuple[tuple[int, int, str], ...]]


@lru_cache(maxsize=65536)
def natural_sort_key(text: str) -> tuple[tuple[int, int, str], ...]:
    """Return a case-insensitive sort key that puts node2 before node10."""
    parts = _DIGITS.split(text.casefold())
    return tuple((0, int(part), "") if part.isdecimal() else (1, 0, part) for part in parts if part)


def severity_rank(row: Row) -> int:
    """Return the rank of the worst state in the row's own cells. Rows without a state come last."""
    if row.severity_rank is not None:
        return row.severity_rank
    ranks = [STATE_SORT_RANK[cell.state] for cell in row.cells if cell.state and cell.kind == CellKind.STATE]
    return min(ranks) if ranks else 99


def sort_key(row: Row, column: int) -> SortKey | None:
    """Return the row's sort key for a column, or None if it has no value there. Such rows always come last."""
    if column < len(row.sort_values):
        value = row.sort_values[column]
        if value is None:
            return None
        return (1, 0.0, natural_sort_key(value)) if isinstance(value, str) else (0, float(value), ())
    cell = row.cells[column] if column < len(row.cells) else EMPTY_CELL
    if not cell.text or cell.text == "—":
        return None
    if cell.kind == CellKind.STATE:
        return (0, float(STATE_SORT_RANK.get(cell.state, 99)), natural_sort_key(cell.text))
    if cell.kind in BAR_KINDS:
        return (0, cell.bar_fraction, ())
    return (1, 0.0, natural_sort_key(cell.text))


def cell_text(cell: Cell) -> str:
    return f"{cell.text} {cell.secondary_text}".strip() if cell.secondary_text else cell.text


def accessible_row_text(row: Row, titles: tuple[str, ...]) -> str:
    """Describe the row for screen readers, such as "node3, Manager, Disk failed sdd, CPU 29 %"."""
    parts = []
    for title, cell in zip(titles, row.cells, strict=False):
        if text := cell_text(cell):
            description = f"{title} {text}" if cell.kind in NUMERIC_KINDS and title else text
            parts.append(_("{value}, stale").format(value=description) if cell.stale else description)
    return ", ".join(parts)
