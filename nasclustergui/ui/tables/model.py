"""The model behind all tables and trees.

Rows are matched by key, so selection, scrolling and expansion survive a poll.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from itertools import count, islice

from PySide6.QtCore import QAbstractItemModel, QModelIndex, QObject, QPersistentModelIndex, Qt, Signal

from nasclustergui.ui.tables.cell import (
    EMPTY_CELL,
    Cell,
    Row,
    SortKey,
    accessible_row_text,
    cell_text,
    severity_rank,
    sort_key,
)

Index = QModelIndex | QPersistentModelIndex

# Plain ints, because comparing enum members would dominate the cost of data()
_DISPLAY = 0
_TOOL_TIP = 3
_ALIGNMENT = 7
_ACCESSIBLE = 11
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter
_ALIGN_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
_ROOT_INDEX = QModelIndex()
_MAX_SIGNALLED_ROWS = 8  # Above this many changed rows, finding the visible ones is cheaper than signalling all
_MAX_UNSORTED_NEW_ROWS = 50  # More new rows than this are sorted even while the pointer is over the table
BY_SEVERITY = -1
UNSORTED = -2


class TreeItem:
    """A row in the model.

    Attributes:
        children: All children, in the page's order.
        shown: The children after filtering and sorting.
        pos: The position in the parent's `shown`; -1 while the filter hides it.
        removed: Whether the page no longer lists it. It is discarded once the view no longer shows it.
    """

    __slots__ = ("children", "id", "parent", "pos", "removed", "row", "shown")

    def __init__(self, number: int, row: Row, parent: TreeItem | None) -> None:
        self.id = number
        self.row = row
        self.parent = parent
        self.children: list[TreeItem] = []
        self.shown: list[TreeItem] = []
        self.pos = -1
        self.removed = False

    def ancestors(self) -> list[Row]:
        """Return the rows above this one, from the top level down."""
        parent = self.parent
        return [] if parent is None or parent.parent is None else [*parent.ancestors(), parent.row]


ChangedItem = tuple[TreeItem, tuple[Cell, ...]]  # The item and its previous cells


class TreeModel(QAbstractItemModel):
    """A model of keyed rows. A page passes all its rows to `update` on every poll; only differences reach the view.

    Passing the same `Row` objects again is free, and equal new ones cost one comparison in C.

    Signals:
        reordering: True before the top-level rows are reordered, False afterwards.
    """

    reordering = Signal(bool)

    def __init__(
        self,
        titles: Sequence[str],
        right_aligned: Iterable[int] = (),
        sort_by_severity: bool = True,
        parent: QObject | None = None,
    ) -> None:
        super().__init__(parent)
        self._titles = tuple(titles)
        self._right_aligned = frozenset(right_aligned)
        self._id_counter = count(1)
        self._root = TreeItem(0, Row("", ()), parent=None)
        self._items: dict[int, TreeItem] = {0: self._root}
        self._items_by_key: dict[str, TreeItem] = {}
        self._default_sort = BY_SEVERITY if sort_by_severity else UNSORTED
        self._sort_column = self._default_sort
        self._descending = False
        self._filter_text = ""
        self._is_sorting_suspended = False
        self._sort_pending = False
        self._keys_to_expand: list[str] = []
        self._visible_ids: Callable[[], Container[int]] | None = None

    # ---- Called by pages

    def update(self, rows: Sequence[Row]) -> None:
        """Show these rows. Raises ValueError if a key occurs twice."""
        changed: list[ChangedItem] = []
        dirty: list[TreeItem] = []
        self._merge(self._root, rows, changed, dirty)
        if self._filter_text:
            self._arrange_all(self._root)
        else:
            for parent in dirty:
                self._arrange(parent)
        self._emit_changes(changed)

    def set_filter(self, text: str) -> None:
        """Show only rows that contain `text`, with their ancestors and descendants; "" shows all."""
        filter_text = text.strip().casefold()
        if filter_text != self._filter_text:
            self._filter_text = filter_text
            self._arrange_all(self._root)

    def sort_by(self, column: int, descending: bool = False) -> None:
        """Sort every level by a column immediately, even while sorting is suspended."""
        self._sort_column = column
        self._descending = descending
        hold = self._is_sorting_suspended
        self._is_sorting_suspended = False
        self._arrange_all(self._root)
        self._is_sorting_suspended = hold

    def restore_default_order(self) -> None:
        """Restore the default order: by severity on the top level, and the page's order below it."""
        self.sort_by(self._default_sort)

    def sorted_by(self) -> tuple[int, bool]:
        """Return (column, descending). A negative column means the default order."""
        return self._sort_column, self._descending

    def set_sorting_suspended(self, hold: bool) -> None:
        """Suspend sorting while the pointer is over the rows. Resuming applies any pending changes."""
        self._is_sorting_suspended = hold
        if not hold and self._sort_pending:
            self._sort_pending = False
            self._arrange_all(self._root)

    def row(self, index: Index) -> Row | None:
        item = self._items.get(index.internalId()) if index.isValid() else None
        return item.row if item is not None else None

    def find(self, key: str) -> QModelIndex:
        """Return the index of the row with that key; it is invalid if the row is not shown."""
        item = self._items_by_key.get(key)
        return self._index_of(item) if item is not None and self._is_shown(item) else QModelIndex()

    def row_by_key(self, key: str) -> Row | None:
        """Return the row with that key, even if the filter hides it."""
        item = self._items_by_key.get(key)
        return item.row if item is not None else None

    def key(self, index: Index) -> str:
        """Return the key of the row at an index, or "" if there is none."""
        row = self.row(index)
        return row.key if row is not None else ""

    @property
    def filter_text(self) -> str:
        return self._filter_text

    def titles(self) -> tuple[str, ...]:
        return self._titles

    def visible_row_count(self) -> int:
        """Return the number of top-level rows that pass the filter."""
        return len(self._root.shown)

    def item_count(self) -> int:
        """Return the number of rows on all levels, whether they pass the filter or not."""
        return len(self._items_by_key)

    def sample_items(self, limit: int, item_ids: Iterable[int] = ()) -> Iterator[TreeItem]:
        """Yield up to `limit` items of any level, and those with these internal IDs."""
        yield from islice(self._items_by_key.values(), limit)
        yield from filter(None, map(self._items.get, item_ids))

    def visible_rows(self) -> list[Row]:
        """Return the rows and their children as they are filtered and sorted."""
        return [_as_shown(item) for item in self._root.shown]

    def take_keys_to_expand(self) -> list[str]:
        """Return the keys of the `initially_expanded` rows that were added since the last call."""
        result = self._keys_to_expand
        self._keys_to_expand = []
        return result

    # ---- Called by views

    def set_visible_ids_source(self, ids: Callable[[], Container[int]]) -> None:
        """Set the function that returns the internal IDs of the visible rows.

        Others are painted when scrolled into view.
        """
        self._visible_ids = ids

    def cell(self, index: Index) -> Cell:
        """Return a cell's content. The delegate uses this to avoid QVariant conversions."""
        item = self._items.get(index.internalId())
        column = index.column()
        return item.row.cells[column] if item is not None and column < len(item.row.cells) else EMPTY_CELL

    def index(self, row: int, column: int, parent: Index = _ROOT_INDEX) -> QModelIndex:
        item = self._items.get(parent.internalId(), self._root)  # An invalid index has the root's ID
        if 0 <= row < len(item.shown) and 0 <= column < len(self._titles):
            return self.createIndex(row, column, item.shown[row].id)
        return QModelIndex()

    def parent(self, index: Index = _ROOT_INDEX) -> QModelIndex:  # type: ignore[override]  # Differs from QObject.parent()
        item = self._items.get(index.internalId())
        if item is None or item.parent is None or item.parent is self._root:
            return _ROOT_INDEX
        return self.createIndex(item.parent.pos, 0, item.parent.id)

    def rowCount(self, parent: Index = _ROOT_INDEX) -> int:
        if not parent.isValid():
            return len(self._root.shown)
        if parent.column() > 0:
            return 0
        item = self._items.get(parent.internalId())
        return len(item.shown) if item is not None else 0

    def hasChildren(self, parent: Index = _ROOT_INDEX) -> bool:
        return self.rowCount(parent) > 0

    def columnCount(self, parent: Index = _ROOT_INDEX) -> int:
        return len(self._titles)

    def data(self, index: Index, role: int = _DISPLAY) -> object:
        if role == _DISPLAY:
            return self.cell(index).text
        if role == _ACCESSIBLE:
            item = self._items.get(index.internalId())
            if item is None:
                return None
            if index.column() == 0:
                return accessible_row_text(item.row, self._titles)
            return f"{self._titles[index.column()]}: {cell_text(self.cell(index))}"
        return None

    def headerData(self, section: int, orientation: Qt.Orientation, role: int = _DISPLAY) -> object:
        if orientation != Qt.Orientation.Horizontal or not 0 <= section < len(self._titles):
            return None
        if role in (_DISPLAY, _TOOL_TIP, _ACCESSIBLE):
            return self._titles[section]
        if role == _ALIGNMENT:
            return _ALIGN_RIGHT if section in self._right_aligned else _ALIGN_LEFT
        return None

    # ---- Computing the difference

    def _merge(self, parent: TreeItem, rows: Sequence[Row], changed: list[ChangedItem], dirty: list[TreeItem]) -> None:
        """Merge the new rows without notifying the view, which still sees `shown`."""
        resort = False
        same = len(rows) == len(parent.children)
        if same:
            for item, row in zip(parent.children, rows, strict=True):
                if item.row is not row:
                    if item.row.key != row.key:
                        same = False
                        break
                    resort = self._update_item(item, row, changed, dirty) or resort
        if not same:
            self._merge_by_key(parent, rows, changed, dirty)
        if resort or not same:
            dirty.append(parent)

    def _merge_by_key(
        self, parent: TreeItem, rows: Sequence[Row], changed: list[ChangedItem], dirty: list[TreeItem]
    ) -> None:
        """Merge by key, for when rows were added, removed or moved."""
        old = {item.row.key: item for item in parent.children}
        children: list[TreeItem] = []
        seen_keys: set[str] = set()
        for row in rows:
            if row.key in seen_keys:
                raise ValueError(f"the row key {row.key!r} occurs twice")
            seen_keys.add(row.key)
            item = old.pop(row.key, None)
            if item is None:
                item = self._new_item(row, parent)
            elif item.row is not row:
                self._update_item(item, row, changed, dirty)
            children.append(item)
        parent.children = children
        for item in old.values():
            self._mark_removed(item)

    def _update_item(self, item: TreeItem, row: Row, changed: list[ChangedItem], dirty: list[TreeItem]) -> bool:
        """Give an item its new row, and return whether its sort position may have changed."""
        before = item.row
        item.row = row
        moved = False
        if before.cells != row.cells:
            changed.append((item, before.cells))
            top = item.parent is self._root
            if self._sort_column >= 0 or (top and self._sort_column == BY_SEVERITY):
                moved = self._rank(before) != self._rank(row)
        if before.children is not row.children:
            self._merge(item, row.children, changed, dirty)
        return moved

    def _new_item(self, row: Row, parent: TreeItem) -> TreeItem:
        item = TreeItem(next(self._id_counter), row, parent)
        self._items[item.id] = item
        self._items_by_key[row.key] = item
        if row.initially_expanded:
            self._keys_to_expand.append(row.key)
        if row.children:
            item.children = [self._new_item(child, item) for child in row.children]
            item.shown = self._filtered_and_sorted(item)
            _renumber(item.shown)
        return item

    def _mark_removed(self, item: TreeItem) -> None:
        if self._items_by_key.get(item.row.key) is item:
            del self._items_by_key[item.row.key]
        for child in item.children:
            self._mark_removed(child)
        item.removed = True
        if item.pos < 0:
            self._discard(item)

    def _discard(self, item: TreeItem) -> None:
        """Discard an item that the view no longer shows."""
        self._items.pop(item.id, None)
        for child in {*item.children, *item.shown}:  # Under a hidden row, a removed item may still be in `shown`
            self._discard(child)

    def _rank(self, row: Row) -> int | SortKey | None:
        return sort_key(row, self._sort_column) if self._sort_column >= 0 else severity_rank(row)

    def _filtered_and_sorted(self, parent: TreeItem) -> list[TreeItem]:
        """Return the children that pass the filter, sorted."""
        items = parent.children
        if self._filter_text and not self._ancestor_matches(parent):
            items = [item for item in items if self._matches(item)]
        if self._sort_column == UNSORTED or (self._sort_column == BY_SEVERITY and parent is not self._root):
            return list(items)
        if self._sort_column == BY_SEVERITY:
            return sorted(items, key=lambda item: severity_rank(item.row))
        keyed = [(sort_key(item.row, self._sort_column), item) for item in items]
        known = sorted(
            ((key, item) for key, item in keyed if key is not None), key=lambda pair: pair[0], reverse=self._descending
        )
        return [item for _key, item in known] + [item for key, item in keyed if key is None]

    def _matches(self, item: TreeItem) -> bool:
        return self._contains_filter_text(item) or any(self._matches(child) for child in item.children)

    def _contains_filter_text(self, item: TreeItem) -> bool:
        return any(self._filter_text in cell_text(cell).casefold() for cell in item.row.cells)

    def _ancestor_matches(self, item: TreeItem) -> bool:
        while item.parent is not None:
            if self._contains_filter_text(item):
                return True
            item = item.parent
        return False

    # ---- Notifying the view

    def _index_of(self, item: TreeItem) -> QModelIndex:
        return QModelIndex() if item is self._root else self.createIndex(item.pos, 0, item.id)

    def _is_shown(self, item: TreeItem) -> bool:
        while item.parent is not None:
            siblings = item.parent.shown
            if not 0 <= item.pos < len(siblings) or siblings[item.pos] is not item:
                return False
            item = item.parent
        return True

    def _arrange_all(self, parent: TreeItem) -> None:
        self._arrange(parent)
        for item in parent.shown:
            if item.children or item.shown:
                self._arrange_all(item)

    def _arrange(self, parent: TreeItem) -> None:
        """Update `shown` with exact removals, a single reordering and exact insertions."""
        target = self._filtered_and_sorted(parent)
        if target == parent.shown:
            return
        if not self._is_shown(parent):
            self._detach(set(parent.shown) - set(target))
            parent.shown = target
            _renumber(target)
            return
        self._remove(parent, {item.id for item in target})
        if self._is_sorting_suspended:
            target = self._keep_order(parent.shown, target)
        shown_ids = {item.id for item in parent.shown}
        kept = [item for item in target if item.id in shown_ids]
        if kept != parent.shown:
            self._reorder(parent, kept)
        self._insert(parent, target, shown_ids)

    def _remove(self, parent: TreeItem, kept_ids: set[int]) -> None:
        shown = parent.shown
        index = self._index_of(parent)
        last = len(shown) - 1
        while last >= 0:
            if shown[last].id in kept_ids:
                last -= 1
                continue
            first = last
            while first > 0 and shown[first - 1].id not in kept_ids:
                first -= 1
            self.beginRemoveRows(index, first, last)
            removed = shown[first : last + 1]
            del shown[first : last + 1]
            _renumber(shown, first)
            self._detach(removed)
            self.endRemoveRows()
            last = first - 1

    def _detach(self, items: Iterable[TreeItem]) -> None:
        for item in items:
            item.pos = -1
            if item.removed:
                self._discard(item)

    def _keep_order(self, shown: list[TreeItem], target: list[TreeItem]) -> list[TreeItem]:
        """Keep existing rows in place under the pointer, and insert each new row after the one it would follow."""
        shown_ids = {item.id for item in shown}
        if len(target) - len(shown) > _MAX_UNSORTED_NEW_ROWS:
            return target
        result = list(shown)
        for position, item in enumerate(target):
            if item.id not in shown_ids:
                result.insert(result.index(target[position - 1]) + 1 if position else 0, item)
        self._sort_pending = self._sort_pending or result != target
        return result

    def _reorder(self, parent: TreeItem, order: list[TreeItem]) -> None:
        if parent is self._root:
            self.reordering.emit(True)
        self.layoutAboutToBeChanged.emit()
        before = [index for index in self.persistentIndexList() if index.isValid()]
        parent.shown = order
        _renumber(order)
        after = [
            self.createIndex(self._items[index.internalId()].pos, index.column(), index.internalId())
            for index in before
        ]
        self.changePersistentIndexList(before, after)
        self.layoutChanged.emit()
        if parent is self._root:
            self.reordering.emit(False)

    def _insert(self, parent: TreeItem, target: list[TreeItem], shown_ids: set[int]) -> None:
        shown = parent.shown
        index = self._index_of(parent)
        position = 0
        while position < len(target):
            if target[position].id in shown_ids:
                position += 1
                continue
            end = position
            while end + 1 < len(target) and target[end + 1].id not in shown_ids:
                end += 1
            self.beginInsertRows(index, position, end)
            shown[position:position] = target[position : end + 1]
            _renumber(shown, position)
            self.endInsertRows()
            position = end + 1

    def _emit_changes(self, changed: list[ChangedItem]) -> None:
        if len(changed) > _MAX_SIGNALLED_ROWS and self._visible_ids is not None:
            visible = self._visible_ids()
            changed = [(item, before) for item, before in changed if item.id in visible]
        for item, before in changed:
            if item.pos >= 0 and self._is_shown(item):
                left, right = _changed_columns(before, item.row.cells)
                self.dataChanged.emit(
                    self.createIndex(item.pos, left, item.id), self.createIndex(item.pos, right, item.id)
                )


def _as_shown(item: TreeItem) -> Row:
    return item.row._replace(children=tuple(map(_as_shown, item.shown))) if item.children else item.row


def _renumber(items: list[TreeItem], start: int = 0) -> None:
    for pos in range(start, len(items)):
        items[pos].pos = pos


def _changed_columns(before: tuple[Cell, ...], after: tuple[Cell, ...]) -> tuple[int, int]:
    if len(before) != len(after):
        return 0, max(len(before), len(after), 1) - 1
    columns = [n for n, (a, b) in enumerate(zip(before, after, strict=True)) if a != b]
    return columns[0], columns[-1]
