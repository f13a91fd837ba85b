"""Declarative columns: one definition yields both a table in the window and the command-line output. No Qt."""

from collections.abc import Callable, Sequence
from enum import StrEnum
from typing import Any, NamedTuple, cast

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, NBSP, format_count, format_duration, format_percent, format_size, short_time
from nasclustergui.ui.tables.cell import Cell, CellKind, Row, cell_text
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState

STRETCH = -1  # The width of a column that takes the remaining space


class ColumnKind(StrEnum):
    """How a column formats its values, and so what `Column.value` has to return."""

    TEXT = "text"  # A str, or (str, secondary text)
    NAME = "name"  # The same, shown with the column's icon
    MONO = "mono"  # A str
    ELIDED = "ends"  # A str that is shortened in the middle
    NUMBER = "num"  # An already formatted number
    SIZE = "size"  # Bytes
    COUNT = "count"
    PERCENT = "percent"
    DURATION = "duration"  # Seconds
    TIME = "clock"  # A Unix time
    STATE = "state"  # (DisplayState, text), optionally followed by a secondary text
    METER = "level"  # (fraction from 0 to 1, DisplayState or "accent"), shown as a bar


_FORMATTERS: dict[ColumnKind, Callable[[Any], str]] = {
    ColumnKind.SIZE: format_size,
    ColumnKind.COUNT: format_count,
    ColumnKind.PERCENT: format_percent,
    ColumnKind.DURATION: format_duration,
    ColumnKind.TIME: short_time,
}
_RIGHT_ALIGNED_KINDS = frozenset(
    {ColumnKind.SIZE, ColumnKind.COUNT, ColumnKind.PERCENT, ColumnKind.DURATION, ColumnKind.NUMBER}
)
# The cell kind for each column kind whose value is plain text.
_CELL_KINDS = {
    ColumnKind.TEXT: CellKind.TEXT,
    ColumnKind.TIME: CellKind.TEXT,
    ColumnKind.MONO: CellKind.MONO,
    ColumnKind.ELIDED: CellKind.ELIDED,
    **dict.fromkeys(_RIGHT_ALIGNED_KINDS, CellKind.NUMBER),
}


class Column[T](NamedTuple):
    """Defines how one column presents an item.

    Attributes:
        value: Returns the item's value in the form that `kind` needs, None for "—", or a ready-made Cell.
        kind: How the value is formatted; see `ColumnKind`.
        width: In pixels, or `STRETCH` to take the remaining space.
        hide_below_width: The column is hidden when the table is narrower than this.
        icon: The icon of a name column, fixed or per item.
        tip: Returns the tooltip; "" for none.
        bold: Returns whether the text is bold.
        sort_by: Returns the sort value, if it differs from the displayed one.
    """

    title: str
    value: Callable[[T], Any]
    kind: ColumnKind = ColumnKind.TEXT
    width: int = 92
    hide_below_width: int = 0
    icon: str | Callable[[T], str] = ""
    tip: Callable[[T], str] | None = None
    bold: Callable[[T], bool] | None = None
    sort_by: Callable[[T], float | str | None] | None = None

    def cell(self, item: T, stale: bool = False) -> Cell:
        """Build the item's cell for the window."""
        cell = self._cell(item, stale)
        if self.tip is not None:
            cell = cell._replace(tip=self.tip(item))
        return cell._replace(bold=True) if self.bold is not None and self.bold(item) else cell

    def _cell(self, item: T, stale: bool) -> Cell:
        value = self.value(item)
        if value is None:
            return Cell(
                DASH, CellKind.NUMBER if self.kind in _RIGHT_ALIGNED_KINDS else CellKind.TEXT, color_role="text_muted"
            )
        if isinstance(value, Cell):
            return value._replace(stale=stale or value.stale)
        if self.kind == ColumnKind.STATE:
            return Cell(value[1], CellKind.STATE, state=value[0], secondary_text="".join(value[2:]), stale=stale)
        if self.kind == ColumnKind.METER:
            level, state = value
            return Cell(
                format_percent(100 * level), CellKind.METER, bar_fraction=min(level, 1.0), state=state, stale=stale
            )
        text, secondary_text = (
            (_printable_with_units(value[0]), value[1]) if isinstance(value, tuple) else (self.text(item), "")
        )
        if self.kind == ColumnKind.NAME:  # A name never goes stale
            icon = self.icon if isinstance(self.icon, str) else self.icon(item)
            return Cell(text, CellKind.NAME, icon, secondary_text, tip="" if secondary_text else text)
        return Cell(text, _CELL_KINDS[self.kind], secondary_text=secondary_text, stale=stale)

    def text(self, item: T) -> str:
        """Format the item's value for the command line."""
        value = self.value(item)
        if value is None:
            return DASH
        if isinstance(value, Cell):
            return cell_text(value)
        if self.kind in _FORMATTERS:
            return _FORMATTERS[self.kind](value)
        if self.kind == ColumnKind.METER:
            return format_percent(100 * value[0])
        if isinstance(value, tuple):
            value = value[1] if self.kind == ColumnKind.STATE else " ".join(filter(None, value))
        return _printable_with_units(str(value))

    def sort_value(self, item: T) -> float | str | None:
        """Return the item's sort value. None sorts last."""
        if self.sort_by is not None:
            return self.sort_by(item)
        value = self.value(item)
        if isinstance(value, Cell):
            if value.kind == CellKind.STATE and value.state in STATE_SORT_RANK:
                return STATE_SORT_RANK[value.state]
            return value.text.strip(DASH) or None
        if value is None or self.kind in _FORMATTERS:
            return cast(float | None, value)
        if self.kind == ColumnKind.STATE:
            return STATE_SORT_RANK.get(value[0], len(STATE_SORT_RANK))
        return cast(float, value[0]) if self.kind == ColumnKind.METER else self.text(item)


def _printable_with_units(text: str) -> str:
    """Like `printable`, but keep the no-break space before units."""
    return NBSP.join(map(printable, text.split(NBSP)))


def with_stale_status[T](columns: Sequence[Column[T]]) -> list[Column[T]]:
    """Return the columns with "Stale" in place of each status."""
    badge = Cell(_("Stale"), CellKind.STATE, state=DisplayState.STALE)
    return [
        column._replace(value=lambda _item: badge) if column.kind is ColumnKind.STATE else column for column in columns
    ]


def tree_arguments(columns: Sequence[Column[Any]]) -> dict[str, Any]:
    """Return the keyword arguments that give a `Tree` these columns."""
    return {
        "headers": [(column.title, column.width) for column in columns],
        "right_aligned": [index for index, column in enumerate(columns) if column.kind in _RIGHT_ALIGNED_KINDS],
        "hide_below_width": {
            index: column.hide_below_width for index, column in enumerate(columns) if column.hide_below_width
        },
    }


def build_rows[T](
    columns: Sequence[Column[T]],
    items: Sequence[T],
    key: Callable[[T], str],
    stale: bool = False,
    children: Callable[[T], Sequence[T]] = lambda _item: (),
) -> list[Row]:
    """Build one row per item, with the items from `children` nested under it. Numbers sort by value."""
    return [
        Row(
            key(item),
            tuple(column.cell(item, stale) for column in columns),
            tuple(build_rows(columns, items=children(item), key=key, stale=stale, children=children)),
            tuple(column.sort_value(item) for column in columns),
            data=item,
            initially_expanded=True,
        )
        for item in items
    ]


def build_text_rows[T](columns: Sequence[Column[T]], items: Sequence[T]) -> list[tuple[str, ...]]:
    """Return the header and one line per item, for `console.table.show_table`."""
    titles = tuple(column.title for column in columns)
    return [titles, *(tuple(column.text(item) for column in columns) for item in items)]
