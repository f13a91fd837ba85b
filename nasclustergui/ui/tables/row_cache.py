"""Build the rows of a long table only for the items that have changed. No Qt."""

from collections.abc import Callable, Sequence

from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column, build_rows, with_stale_status


class RowCache[T]:
    """Returns the same `Row` for an equal item, which a `Tree` skips."""

    def __init__(self, columns: Sequence[Column[T]], key: Callable[[T], str]) -> None:
        self.columns = columns
        self._key = key
        self._rows: dict[str, tuple[Row, object]] = {}
        self._is_stale = False

    def build(
        self, items: Sequence[T], *, stale: bool = False, inputs_of: Callable[[T], object] = lambda _item: None
    ) -> list[Row]:
        """`inputs_of` must return whatever an item's cells depend on besides the item."""
        known = self._rows if stale == self._is_stale else {}
        columns = with_stale_status(self.columns) if stale else self.columns
        rows = {}
        for item in items:
            key = self._key(item)
            inputs = inputs_of(item)
            row, last_inputs = known.get(key, (None, None))
            if row is None or inputs != last_inputs or (row.data is not item and row.data != item):
                (row,) = build_rows(
                    [_evaluated(column, item) for column in columns], [item], key=self._key, stale=stale
                )
            rows[key] = row, inputs
        self._rows = rows
        self._is_stale = stale
        return [row for row, _inputs in rows.values()]


def _evaluated[T](column: Column[T], item: T) -> Column[T]:
    """Return the column with the item's value fixed, since a cell and its sort value ask for that up to four times."""
    value = column.value(item)
    return column._replace(value=lambda _item: value)
