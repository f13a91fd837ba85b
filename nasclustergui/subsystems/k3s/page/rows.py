"""Build the rows of a K3s table, reusing those of the objects that have not changed."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from nasclustergui.core.events import Severity
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.k3s.model import K3sState, KubeObject, ObjectRef, Pod, Workload
from nasclustergui.subsystems.k3s.tables import TableEntry, TableKind, columns_of, listed_objects, table_entry
from nasclustergui.ui.tables.cell import Cell, Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState

MAX_PODS_OPENED = 10  # A faulty workload with more pods starts collapsed, so that it does not hide the others.
_CellAndSortValue = tuple[Cell, float | str | None]


class _CachedRow(NamedTuple):
    inputs: object
    row: Row


class RowBuilder:
    """Builds the rows of one table. A row's data is its object, and a workload's children are its pods.

    Attributes:
        namespace: The only namespace to list, or "" for all.
    """

    def __init__(self, listing: TableKind) -> None:
        self.namespace = ""
        self.columns = columns_of(listing)
        self._listing = listing
        self._cache: Mapping[ObjectRef, _CachedRow] = {}
        self._shared_inputs: object = None
        self._cells: dict[object, _CellAndSortValue] = {}

    def __call__(self, state: K3sState, stale: bool) -> list[Row]:
        items = listed_objects(state, self._listing, self.namespace)
        if self._listing is TableKind.WORKLOADS:
            items = [*items, *(pod for pod in state.standalone_pods if self.namespace in ("", pod.namespace))]
        return self.build(state, items, stale)

    def build(self, state: K3sState, items: Sequence[KubeObject], stale: bool) -> list[Row]:
        shared_inputs = (stale, format_date(state.read_at), [node.display_name for node in state.nodes])
        if shared_inputs != self._shared_inputs:
            self._shared_inputs = shared_inputs
            self._cache = {}
        self._cache = {item.ref: self._cached_row(state, item, stale) for item in items}
        self._cells.clear()
        return [cached.row for cached in self._cache.values()]

    def _cached_row(self, state: K3sState, item: KubeObject, stale: bool) -> _CachedRow:
        pods: Sequence[Pod] = ()
        inputs: object
        if isinstance(item, Workload):
            pods = state.pods_of(item)
            inputs = (item, pods, state.children_of(item))
        else:
            inputs = (item,) if isinstance(item, Pod) else table_entry(state, item)
        cached = self._cache.get(item.ref)
        if cached is not None and cached.inputs == inputs:
            return _CachedRow(inputs, cached.row)
        # The watch keeps an unchanged pod's object, and the old rows keep these IDs from being reused.
        pod_rows = {id(row.data): row for row in cached.row.children} if cached is not None else {}
        children = tuple(pod_rows.get(id(pod)) or self._row(state, pod, stale) for pod in pods)
        return _CachedRow(inputs, self._row(state, item, stale, children))

    def _row(self, state: K3sState, item: KubeObject, stale: bool, children: tuple[Row, ...] = ()) -> Row:
        entry = table_entry(state, item)
        diagnosis = entry.diagnosis
        cells, sort_values = zip(*(self._cell(column, entry, stale) for column in self.columns), strict=True)
        return Row(
            key=item.ref.key,
            cells=cells,
            children=children,
            sort_values=sort_values,
            data=item,
            initially_expanded=diagnosis.is_fault and 0 < len(children) <= MAX_PODS_OPENED,
            severity_rank=STATE_SORT_RANK[
                diagnosis.display_state if diagnosis.severity > Severity.BUSY else DisplayState.OK
            ],
        )

    def _cell(self, column: Column[TableEntry], entry: TableEntry, stale: bool) -> _CellAndSortValue:
        """Format each value once per table, since the pods of a workload differ in little but their names."""
        key = (column.title, entry.kube_object.kind, column.value(entry), column.tip and column.tip(entry))
        if key not in self._cells:
            cell = column.cell(entry, stale)
            if stale and cell.state in (DisplayState.OK, DisplayState.BUSY):  # A fault stays visible.
                cell = cell._replace(state=DisplayState.STALE)
            self._cells[key] = (cell, column.sort_value(entry))
        return self._cells[key]
