"""Show the status of a row's object in its first status cell. No Qt."""

from collections.abc import Callable

from nasclustergui.core.object_status import ObjectStatuses
from nasclustergui.ui.tables.cell import CellKind, Row
from nasclustergui.ui.theme.states import STATE_SORT_RANK


def with_object_status(row: Row, path_of: Callable[[Row], str], statuses: ObjectStatuses) -> Row:
    """Return the row and its children with their statuses. The children of an object without faults are skipped."""
    path = path_of(row)
    if path and path not in statuses.faults:
        return row
    if row.children:
        row = row._replace(children=tuple(with_object_status(child, path_of, statuses) for child in row.children))
    column = next((index for index, cell in enumerate(row.cells) if cell.kind == CellKind.STATE), None)
    if not path or column is None:
        return row
    cells = list(row.cells)
    state, label, reason = statuses.status_of(path, cells[column].state, cells[column].text)
    if not reason:
        return row
    remark = cells[column].secondary_text if label == cells[column].text else reason
    cells[column] = cells[column]._replace(state=state, text=label, secondary_text=remark, tip=reason)
    sort_values = list(row.sort_values)
    if column < len(sort_values):
        sort_values[column] = label if isinstance(sort_values[column], str) else STATE_SORT_RANK[state]
    return row._replace(cells=tuple(cells), sort_values=tuple(sort_values), severity_rank=None)
