"""The topology as a table model. Each cell is a sentence, for screen readers and tooltips.

The columns are nodes, and the rows are objects such as volumes. A member is an object's part on one node, such as a
brick. A summary column stands for all nodes of a collapsed rack.
"""

from collections.abc import Sequence
from typing import Any

from PySide6.QtCore import QAbstractTableModel, QModelIndex, QObject, QPersistentModelIndex, Qt

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.topology import Topology, TopologyMember
from nasclustergui.core.topology_grid import GridColumn, GridRow, RowKind, TopologyGrid

Index = QModelIndex | QPersistentModelIndex
# The racks, the nodes and the row labels are cells rather than headers, so that the keyboard reaches them.
RACK_ROW = 0
NODE_ROW = 1
FIRST_DATA_ROW = 2
LABEL_COLUMN = 0
FIRST_NODE_COLUMN = 1
_MAX_DESCRIBED_MEMBERS = 6
_TEXT_ROLES = (Qt.ItemDataRole.DisplayRole, Qt.ItemDataRole.AccessibleTextRole)
_TOOLTIP_ROLE = Qt.ItemDataRole.ToolTipRole


class TopologyModel(QAbstractTableModel):
    """A table of a `TopologyGrid`.

    Attributes:
        row_keys: The stable key of each row of the table.
        column_keys: The stable key of each column of the table.
    """

    def __init__(self, parent: QObject) -> None:
        super().__init__(parent)
        self.grid = TopologyGrid(Topology(), max_columns=0, max_rows=0, expanded={})
        self.row_keys: list[str] = []
        self.column_keys: list[str] = []

    def set_grid(self, grid: TopologyGrid) -> bool:
        """Show the grid. Return whether its rows or columns differ from before, which resets the model."""
        row_keys = ["racks", "nodes", *(row.content.key for row in grid.rows)]
        column_keys = ["", *(column.node.key for column in grid.columns)]
        if (row_keys, column_keys) == (self.row_keys, self.column_keys):
            self.grid = grid
            return False
        self.beginResetModel()
        self.grid = grid
        self.row_keys = row_keys
        self.column_keys = column_keys
        self.endResetModel()
        return True

    def row_at(self, index: Index) -> GridRow | None:
        return self.grid.rows[index.row() - FIRST_DATA_ROW] if index.row() >= FIRST_DATA_ROW else None

    def column_at(self, index: Index) -> GridColumn | None:
        return self.grid.columns[index.column() - FIRST_NODE_COLUMN] if index.column() >= FIRST_NODE_COLUMN else None

    def occupied_columns(self, row: int) -> list[int]:
        """Return the columns that have something in a row of the table, in increasing order."""
        if row == RACK_ROW:
            columns = [rack.column_indexes[0] for rack in self.grid.racks]
        elif row == NODE_ROW:
            columns = list(range(len(self.grid.columns)))
        else:
            columns = sorted(self.grid.members_by_column(row - FIRST_DATA_ROW))
        return [LABEL_COLUMN, *(FIRST_NODE_COLUMN + column for column in columns)]

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.row_keys)

    def columnCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.column_keys)

    def headerData(self, section: int, orientation: Qt.Orientation, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        if role not in _TEXT_ROLES:
            return None
        if orientation is Qt.Orientation.Horizontal:
            column = self.column_at(self.index(NODE_ROW, section))
            return column_title(column) if column else _("Name")
        row = self.row_at(self.index(section, LABEL_COLUMN))
        return row.content.full_name if row else _header_row_title(section)

    def data(self, index: Index, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        if not index.isValid() or (role not in _TEXT_ROLES and role != _TOOLTIP_ROLE):
            return None
        row = self.row_at(index)
        column = self.column_at(index)
        if row is None:
            if column is None:
                return None if role == _TOOLTIP_ROLE else _header_row_title(index.row())
            return _rack_text(column) if index.row() == RACK_ROW else _column_text(column)
        if column is None or row.kind is RowKind.LAYER:
            return _row_text(row)
        members = self.grid.members_by_column(index.row() - FIRST_DATA_ROW).get(index.column() - FIRST_NODE_COLUMN, ())
        if not members and role == _TOOLTIP_ROLE:
            return None
        return _("{row} on {node}: {members}").format(
            row=row.content.full_name, node=column_title(column), members=_members_text(members, column)
        )


def column_title(column: GridColumn) -> str:
    """Return the node's name, or the rack and the number of nodes of a summary."""
    return f"{column.rack.title}: {column.node.name}" if column.is_summary else column.node.name


def _header_row_title(row: int) -> str:
    return _("Racks") if row == RACK_ROW else _("Nodes")


def _expansion_text(is_expanded: bool) -> str:
    return _("expanded") if is_expanded else _("collapsed")


def _rack_text(column: GridColumn) -> str:
    rack = column.rack
    count = ngettext("{n} node", "{n} nodes", len(rack.nodes)).format(n=len(rack.nodes))
    return f"{rack.title}, {count}, {_expansion_text(rack.is_expanded)}"


def _column_text(column: GridColumn) -> str:
    if column.is_summary:
        return f"{column_title(column)}, {column.node.status_text}, {_expansion_text(False)}"
    return column.node.description()


def _row_text(row: GridRow) -> str:
    content = row.content
    parts = [content.full_name, content.type_label, content.status_text]
    if row.kind is RowKind.OBJECT and content.state == "ok" and not content.needs_attention:
        parts.append(_("Healthy"))
    if row.toggle_key:
        parts.append(_expansion_text(row.is_expanded))
    return ", ".join(filter(None, parts))


def _members_text(members: Sequence[TopologyMember], column: GridColumn) -> str:
    texts = []
    for member in members[:_MAX_DESCRIBED_MEMBERS]:
        parts = (member.node if column.is_summary else "", member.label or _("online"), member.detail)
        texts.append(", ".join(filter(None, parts)))
    if (rest := len(members) - _MAX_DESCRIBED_MEMBERS) > 0:
        texts.append(ngettext("{n} more", "{n} more", rest).format(n=rest))
    return "; ".join(texts) or _("no member")
