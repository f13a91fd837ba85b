"""What a detail page shows about a row of a table. No Qt."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.topology import WORKING_STATES
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.theme.states import DisplayState


class RowDescription(NamedTuple):
    """What is known about a row's object besides its cells.

    Attributes:
        category: A translated noun for its type, such as "Pool".
        path: Its `ClusterObject.path`, for the links to related objects.
        facts: (name, value) pairs, optionally followed by a display state and a tooltip.
        name: Its name, if the row's name cell does not say enough.
        children_title: The heading above the row's children, such as "Snapshots".
        depends_on: The paths of what it depends on, for a row that is no `ClusterObject` itself.
    """

    category: str = ""
    path: str = ""
    facts: Sequence[Sequence[str]] = ()
    name: str = ""
    children_title: str = ""
    depends_on: Sequence[str] = ()


def name_cell(row: Row) -> Cell:
    """Return the cell that names the row."""
    texts = [cell for cell in row.cells if cell.text and cell.kind != CellKind.STATE]
    return next((cell for cell in texts if cell.kind == CellKind.NAME), texts[0] if texts else EMPTY_CELL)


def status_cell(row: Row, is_stale: bool) -> Cell:
    """Return the row's first status, or an empty cell. Old data never says that something works."""
    cell = next((cell for cell in row.cells if cell.kind == CellKind.STATE), EMPTY_CELL)
    return (
        cell._replace(state=DisplayState.STALE) if (is_stale or cell.stale) and cell.state in WORKING_STATES else cell
    )


def as_stale(row: Row) -> Row:
    """Return the row and its children with greyed values."""
    cells = tuple(cell if cell.kind == CellKind.NAME else cell._replace(stale=True) for cell in row.cells)
    return row._replace(cells=cells, children=tuple(map(as_stale, row.children)))
