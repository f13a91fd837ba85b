"""The Qt model of the key tree. It is a flat table, because QTreeView queries every row of a level before painting."""

from collections.abc import Callable, Container, Iterator

from PySide6.QtCore import QAbstractTableModel, QModelIndex, QObject, QPersistentModelIndex, Qt

from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.keys.schema import written_by_node_label
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.tree import KeyTree
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import KeyValue, printable
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row, cell_text
from nasclustergui.ui.theme.states import DisplayState

Index = QModelIndex | QPersistentModelIndex
# Values of Qt.ItemDataRole: DisplayRole, TextAlignmentRole and AccessibleTextRole.
_DISPLAY = 0
_ALIGNMENT = 7
_ACCESSIBLE = 11
_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter
_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
_NO_PARENT = QModelIndex()


class KeyTableModel(QAbstractTableModel):
    """Presents a KeyTree as a table and listens to it. Make changes through the tree only."""

    def __init__(self, store: StoreIdentity, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self.store = store
        self.tree = KeyTree(self)
        self.unsaved_keys: Container[bytes] = ()  # keys with an unsaved draft
        self.get_value_preview: Callable[[KeyValue], str] = lambda _kv: ""  # returns a key's preview
        self._titles = column_titles()

    # ---- Called by the tree

    def inserting(self, first: int, count: int) -> None:
        self.beginInsertRows(QModelIndex(), first, first + count - 1)

    def inserted(self) -> None:
        self.endInsertRows()

    def removing(self, first: int, count: int) -> None:
        self.beginRemoveRows(QModelIndex(), first, first + count - 1)

    def removed(self) -> None:
        self.endRemoveRows()

    def changed(self, row: int) -> None:
        self.dataChanged.emit(self.index(row, 0), self.index(row, len(self._titles) - 1))

    # ---- Called by the view

    def entry(self, index: Index) -> TreeItem | None:
        row = index.row()
        return self.tree.rows[row] if 0 <= row < len(self.tree.rows) else None

    def cell(self, index: Index) -> Cell:
        entry = self.entry(index)
        return self._cell(entry, index.column()) if entry is not None else EMPTY_CELL

    def cells(self, entry: TreeItem) -> tuple[Cell, ...]:
        return tuple(self._cell(entry, column) for column in range(len(self._titles)))

    def _cell(self, entry: TreeItem, column: int) -> Cell:
        if column == VALUE_COLUMN and entry.kv is not None and entry.highlight is not ItemHighlight.DELETED:
            return Cell(self.get_value_preview(entry.kv), CellKind.MONO)
        return item_cell(entry, column, self.store, entry.path in self.unsaved_keys)

    def exported_rows(self) -> Iterator[Row]:
        """Return the keys of the expanded folders with their full names, for iterating in a worker thread."""
        keys = [
            entry.kv
            for entry in self.tree.rows
            if entry.kv is not None and entry.highlight is not ItemHighlight.DELETED
        ]
        return map(self._exported_row, keys)

    def _exported_row(self, kv: KeyValue) -> Row:
        name = printable(kv.key)
        return Row(name, (Cell(name), Cell(self.get_value_preview(kv) or _("not loaded")), Cell(str(kv.mod_revision))))

    def row(self, _index: Index) -> Row | None:
        """Return None. The delegate uses this only for tooltips about hidden columns."""
        return None

    def titles(self) -> tuple[str, ...]:
        return self._titles

    def rowCount(self, parent: Index = _NO_PARENT) -> int:
        return 0 if parent.isValid() else len(self.tree.rows)

    def columnCount(self, _parent: Index = _NO_PARENT) -> int:
        return len(self._titles)

    def data(self, index: Index, role: int = _DISPLAY) -> object:
        """Return the text for copying and screen readers. The delegate paints from `cell`."""
        if role not in (_DISPLAY, _ACCESSIBLE):
            return None
        if (entry := self.entry(index)) is None:
            return None
        if role == _ACCESSIBLE and index.column() == 0:
            return accessible_text(entry, self.store)
        return cell_text(self.cell(index))

    def headerData(self, section: int, orientation: Qt.Orientation, role: int = _DISPLAY) -> object:
        """Return the column titles, aligned like their values."""
        if orientation != Qt.Orientation.Horizontal or not 0 <= section < len(self._titles):
            return None
        if role in (_DISPLAY, _ACCESSIBLE):
            return self._titles[section]
        if role == _ALIGNMENT:
            return _RIGHT if section == REVISION_COLUMN else _LEFT
        return None


NAME_COLUMN, VALUE_COLUMN, REVISION_COLUMN = range(3)
_STATES = {ItemHighlight.ADDED: "ok", ItemHighlight.CHANGED: "info", ItemHighlight.DELETED: "critical"}


def column_titles() -> tuple[str, str, str]:
    return _("Key"), _("Value"), _("Revision")


def item_cell(entry: TreeItem, column: int, store: StoreIdentity, unsaved: bool = False) -> Cell:
    """Return the cell of an item's column, except for a key's value. `unsaved` marks a key with a draft."""
    if column == NAME_COLUMN:
        return _name_cell(entry, store, unsaved)
    if column == VALUE_COLUMN:
        if entry.key_count is None:
            return EMPTY_CELL
        return Cell(
            ngettext("{n} key", "{n} keys", entry.key_count).format(n=format_count(entry.key_count)),
            color_role="text_muted",
        )
    if entry.kind is ItemKind.KEY and entry.kv is not None:
        return Cell(format_count(entry.kv.mod_revision), CellKind.NUMBER, color_role="text_muted")
    return Cell()


def _name_cell(entry: TreeItem, store: StoreIdentity, unsaved: bool = False) -> Cell:
    if entry.kind is ItemKind.PLACEHOLDER:
        return _placeholder_cell(entry)
    mark_texts = ("", _("just added"), _("just changed"), _("just deleted"))
    notes = [dict(zip(ItemHighlight, mark_texts, strict=True))[entry.highlight]]
    if entry.kind is ItemKind.KEY:
        leased = (
            store.choose_text(etcd=_("leased"), consul=_("locked")) if entry.kv is not None and entry.kv.lease else ""
        )
        notes += [_("unsaved") if unsaved else "", written_by_node_label(entry.path) or leased]
    secondary_text = " · ".join(filter(None, notes))
    if entry.kind is ItemKind.KEY and not entry.name:
        return Cell(
            _("(same name as its folder)"), CellKind.NAME, "key-round", secondary_text, color_role="text_secondary"
        )
    folder_icon = "folder-open" if entry.expanded else "folder"
    icon = folder_icon if entry.is_folder else "key-round"
    state = _STATES.get(entry.highlight, "")
    deleted = entry.highlight is ItemHighlight.DELETED
    return Cell(
        text=entry.name,
        kind=CellKind.NAME,
        icon=icon,
        secondary_text=secondary_text,
        state=state,
        color_role="text_muted" if deleted else "",
        stale=deleted,
    )


def _placeholder_cell(entry: TreeItem) -> Cell:
    if (folder := entry.parent) is not None and folder.error is not None:
        text = join_sentences(_("Failed to load: {reason}").format(reason=folder.error), _("Press Enter to retry."))
        return Cell(text, CellKind.NAME, "octagon-x", state=DisplayState.CRITICAL)
    return Cell(_("Reading…"), CellKind.NAME, "loader", color_role="text_muted")


def accessible_text(entry: TreeItem, store: StoreIdentity) -> str:
    """Describe the row for screen readers."""
    name_cell = _name_cell(entry, store)
    parts = [name_cell.text, name_cell.secondary_text]
    if entry.is_folder:
        parts.append(_("folder, expanded") if entry.expanded else _("folder, collapsed"))
        if entry.key_count is not None:
            parts.append(ngettext("{n} key", "{n} keys", entry.key_count).format(n=format_count(entry.key_count)))
    parts.append(_("level {n}").format(n=entry.depth + 1))
    return ", ".join(part for part in parts if part)
