"""Updating 1,000 cells of a 10,000 × 10 table: a keyed diff against a model reset.

The figures are CPU milliseconds per batch including painting, measured in the same run.
"""

import random
import statistics
import time
from collections.abc import Callable, Iterator

from PySide6.QtWidgets import QApplication

from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree
from tests.bench.measure import Figure, application, fraction

ROWS = 10_000
COLUMNS = 10
CHANGES = 1_000
REPEATS = 15
TINY = {"ROWS": 20, "CHANGES": 5, "REPEATS": 1}
_rng = random.Random(1)


def cell(n: int) -> Cell:
    return Cell(f"{n / 1024:.1f} KiB", CellKind.NUMBER)


def first_rows() -> list[Row]:
    names = (Cell(f"node{r}", CellKind.NAME, "server") for r in range(ROWS))
    return [
        Row(f"node{r}", (name, *(cell(r * c) for c in range(1, COLUMNS))))
        for r, name in zip(range(ROWS), names, strict=True)
    ]


def changed_rows(rows: list[Row]) -> list[Row]:
    """Return the next rows as from a page that reuses unchanged ones."""
    out = list(rows)
    for _ in range(CHANGES):
        r = _rng.randrange(ROWS)
        c = _rng.randrange(1, COLUMNS)
        cells = list(out[r].cells)
        cells[c] = cell(_rng.randrange(10**6))
        out[r] = out[r]._replace(cells=tuple(cells))
    return out


def rebuilt_rows(rows: list[Row]) -> list[Row]:
    """Return the next rows as from a page that rebuilds all of them."""
    return [Row(row.key, tuple(Cell(*c) for c in row.cells)) for row in changed_rows(rows)]


def reset(tree: Tree, rows: list[Row]) -> None:
    """Do the cheapest possible reset: swap the rows without comparing, and restore selection and scroll position."""
    key = tree.current_key()
    place = tree.verticalScrollBar().value()
    model = tree.tree_model
    model.beginResetModel()
    for item, row in zip(model._root.children, rows, strict=True):
        item.row = row
    model.endResetModel()
    tree.select_key(key, scroll=False)
    tree.verticalScrollBar().setValue(place)


def measure(app: QApplication, tree: Tree, make: Callable[[list[Row]], list[Row]], show: Callable[..., None]) -> float:
    rows = first_rows()
    tree.update_rows(rows)
    tree.select_key(f"node{ROWS // 2}")
    app.processEvents()
    times = []
    for _ in range(REPEATS):
        rows = make(rows)
        start = time.thread_time()
        show(tree, rows)
        app.processEvents()
        times.append(time.thread_time() - start)
    return 1000 * statistics.median(times)


def run() -> Iterator[Figure]:
    """Measure a batch as a fraction of a reset, with and without reused rows."""
    app = application()
    tree = Tree(
        [(f"Column {c}", -1 if c == 0 else 100) for c in range(COLUMNS)], right_aligned=range(1, COLUMNS), flat=True
    )
    tree.resize(1180, 760)
    tree.show()
    app.processEvents()
    update = Tree.update_rows
    base = measure(app, tree, changed_rows, reset)
    took = measure(app, tree, changed_rows, update)
    detail = f"{took:.2f} ms / {base:.2f} ms for {CHANGES:,} changed of {ROWS:,} × {COLUMNS} cells, painted"
    yield fraction("table batch / model reset", took, base, 4, detail)
    took = measure(app, tree, rebuilt_rows, update)
    detail = f"{took:.2f} ms / {base:.2f} ms"
    yield Figure("the same from a page that builds every row anew", f"1/{base / took:.1f}", detail=detail)
