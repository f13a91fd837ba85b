"""The table model for a profile's nodes, and the parser for pasted host lists."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from PySide6.QtCore import QAbstractTableModel, QModelIndex, QObject, QPersistentModelIndex, Qt, Signal

from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.profile_validation import ROLES

Index = QModelIndex | QPersistentModelIndex
EMPTY_NODE = NodeProfile(name="", host="")
NO_INDEX = QModelIndex()
_TEXT_ROLES = (Qt.ItemDataRole.DisplayRole, Qt.ItemDataRole.EditRole)
_FLAGS = Qt.ItemFlag.ItemIsEnabled | Qt.ItemFlag.ItemIsSelectable | Qt.ItemFlag.ItemIsEditable
# The address comes first, because it is all that a node needs. Copied and pasted rows begin with the name.
COLUMNS = ("host", "name", "user", "port", "rack", "role", "jump")
CLIPBOARD_COLUMNS = ("name", "host", *COLUMNS[2:])
_ADDRESS_HEADINGS = ("address", "host", "hostname", "ip", "ip address")
_LOGIN_PATTERN = re.compile(
    r"(?:ssh://)?(?:(?P<user>[^@\s]+)@)?(?:\[(?P<ip6>[^]]+)\]|(?P<host>[^:\s]+))(?::(?P<port>\d+))?/?"
)


def role_labels() -> dict[str, str]:
    return {role: role_title(role) for role in ROLES}


class NodeTableModel(QAbstractTableModel):
    """One `NodeProfile` per row; fields without a column are preserved. Emits `edited` on every change."""

    edited = Signal()

    def __init__(self, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self._nodes: list[NodeProfile] = []
        self._problems: dict[tuple[int, str], str] = {}
        self._headers = (_("Address"), _("Name"), _("User"), _("Port"), _("Rack"), _("Role"), _("Jump host"))

    def set_nodes(self, nodes: Iterable[NodeProfile]) -> None:
        self.beginResetModel()
        self._nodes = list(nodes)
        self._problems = {}
        self.endResetModel()
        self.edited.emit()

    def nodes(self) -> tuple[NodeProfile, ...]:
        """Return the nodes of all non-empty rows."""
        return tuple(self._nodes[row] for row in self.filled_rows())

    def filled_rows(self) -> list[int]:
        """Return the numbers of the non-empty rows, in the order of `nodes()`."""
        return [row for row, node in enumerate(self._nodes) if not _is_empty(node)]

    def set_problems(self, problems: Mapping[tuple[int, str], str]) -> None:
        """Set the validation messages, keyed by (index in `nodes()`, field)."""
        rows = self.filled_rows()
        new = {(rows[n], field): text for (n, field), text in problems.items() if n < len(rows)}
        if new != self._problems:
            self._problems = new
            if self._nodes:
                self.dataChanged.emit(self.index(0, 0), self.index(len(self._nodes) - 1, len(COLUMNS) - 1))

    def problem(self, index: Index) -> str:
        """Return a cell's validation message, or ""."""
        field = COLUMNS[index.column()]
        text = self._problems.get((index.row(), field), "")
        if not text and field == "name":  # problems in fields without a column are shown at the name
            hidden = (t for (row, f), t in self._problems.items() if row == index.row() and f not in COLUMNS)
            text = next(hidden, "")
        return text

    def append(self, nodes: Sequence[NodeProfile]) -> int:
        """Append rows, replacing empty ones at the end, and return the number of the first."""
        if not nodes:
            return len(self._nodes)
        while self._nodes and _is_empty(self._nodes[-1]):
            self.remove([len(self._nodes) - 1])
        first = len(self._nodes)
        self.beginInsertRows(NO_INDEX, first, first + len(nodes) - 1)
        self._nodes += nodes
        self.endInsertRows()
        self.edited.emit()
        return first

    def remove(self, rows: Iterable[int]) -> None:
        for row in sorted(set(rows), reverse=True):
            self.beginRemoveRows(NO_INDEX, row, row)
            del self._nodes[row]
            self.endRemoveRows()
        self.edited.emit()

    def rowCount(self, parent: Index = NO_INDEX) -> int:
        return 0 if parent.isValid() else len(self._nodes)

    def columnCount(self, parent: Index = NO_INDEX) -> int:
        return 0 if parent.isValid() else len(COLUMNS)

    def headerData(self, section: int, orientation: Qt.Orientation, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        if orientation is not Qt.Orientation.Horizontal:
            return None
        if role == Qt.ItemDataRole.TextAlignmentRole:
            return Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
        return self._headers[section] if role == Qt.ItemDataRole.DisplayRole else None

    def flags(self, index: Index) -> Qt.ItemFlag:
        return _FLAGS if index.isValid() else Qt.ItemFlag.NoItemFlags

    def data(self, index: Index, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        if not index.isValid():
            return None
        if role in _TEXT_ROLES:
            text = self._text(index)
            is_role_label = COLUMNS[index.column()] == "role" and role == Qt.ItemDataRole.DisplayRole
            return role_labels().get(text, text) if is_role_label else text
        if role == Qt.ItemDataRole.ToolTipRole:
            return self.problem(index) or None
        if role == Qt.ItemDataRole.AccessibleTextRole:
            parts = (
                self._nodes[index.row()].name,
                self._headers[index.column()],
                self._text(index),
                self.problem(index),
            )
            return ", ".join(part for part in parts if part)
        return None

    def _text(self, index: Index) -> str:
        value = getattr(self._nodes[index.row()], COLUMNS[index.column()])
        return str(value or "")

    def setData(self, index: Index, value: Any, role: int = Qt.ItemDataRole.EditRole) -> bool:
        """Set one cell. Entering the address of an unnamed node also gives it a name."""
        if not index.isValid() or role != Qt.ItemDataRole.EditRole:
            return False
        text = str(value or "").strip()
        field = COLUMNS[index.column()]
        row = index.row()
        old = self._nodes[row]
        new = _with_field(old, field, text)
        if field == "host" and text and not new.name:
            taken_names = {node.name for node in self._nodes}
            new = with_default_name(new, taken_names)
        if new == old:
            return False
        self._nodes[row] = new
        self.dataChanged.emit(self.index(row, 0), self.index(row, len(COLUMNS) - 1))
        self.edited.emit()
        return True


def _with_field(node: NodeProfile, field: str, text: str) -> NodeProfile:
    if field == "port":
        digits = "".join(c for c in text if c in "0123456789")
        return replace(node, port=int(digits[:9] or 0))
    return replace(node, **{field: text})  # type: ignore[arg-type]  # all other fields are strings


def _is_empty(node: NodeProfile) -> bool:
    return replace(node, identity_files=()) == EMPTY_NODE


def parse_hosts(text: str, taken_names: Collection[str] = ()) -> tuple[NodeProfile, ...]:
    """Parse pasted text into nodes without validating them. Empty lines and comments are skipped.

    A line can be a tab-separated row in the order of `CLIPBOARD_COLUMNS`, "10.0.0.1 node1" as in /etc/hosts,
    "node1 10.0.0.1", or one or more "user@host:port" separated by spaces, commas or semicolons. Unnamed nodes get a
    name that is not taken yet.
    """
    nodes: list[NodeProfile] = []
    for line in text.splitlines():
        content = line.partition("#")[0]
        if not content.strip():
            continue
        for node in _parse_table_row(content) if _is_table_row(content) else _parse_words(content):
            used = {*taken_names, *(n.name for n in nodes)}
            nodes.append(node if node.name else with_default_name(node, used))
    return tuple(nodes)


def with_default_name(node: NodeProfile, taken_names: Collection[str]) -> NodeProfile:
    """Return the node named after the first label of its host, or else the first free of node1, node2 …"""
    label = "" if is_ip_address(node.host) else node.host.partition(".")[0]
    if not label or label in taken_names:
        numbers = range(1, len(taken_names) + 2)
        label = next(name for name in (f"node{n}" for n in numbers) if name not in taken_names)
    return replace(node, name=label)


def _is_table_row(line: str) -> bool:
    """Return whether the line is a table row. /etc/hosts also uses tabs, but starts with an address."""
    return "\t" in line.rstrip() and not is_ip_address(line.partition("\t")[0].strip())


def _parse_table_row(line: str) -> list[NodeProfile]:
    """Parse a table row. A header row gives no nodes."""
    cells = [cell.strip() for cell in line.split("\t")]
    name, host, user, port, rack, role, jump = (*cells, *[""] * len(COLUMNS))[: len(COLUMNS)]
    has_port_heading = port and not any(character.isdecimal() for character in port)
    if has_port_heading or host.casefold() in (*_ADDRESS_HEADINGS, _("Address").casefold()):
        return []
    role = role.casefold() if role.casefold() in ROLES else role
    node = NodeProfile(name=name, host=host, user=user, rack=rack, role=role, jump=jump)
    return [_with_field(node, "port", port)]


def _parse_words(line: str) -> list[NodeProfile]:
    words = re.split(r"[\s,;]+", line.strip(" \t,;"))
    if len(words) >= 2 and is_ip_address(words[0]) and not is_ip_address(words[1]) and "@" not in words[1]:
        return [NodeProfile(words[1].partition(".")[0], words[0])]
    if len(words) == 2 and is_ip_address(words[1]) and not is_ip_address(words[0]) and "@" not in words[0]:
        return [NodeProfile(words[0], words[1])]
    return [_parse_login(word) for word in words]


def _parse_login(word: str) -> NodeProfile:
    match = None if is_ip_address(word) else _LOGIN_PATTERN.fullmatch(word)  # an IPv6 address contains colons itself
    if match is None:
        return NodeProfile(name="", host=word)
    host = match["ip6"] or match["host"]
    return NodeProfile(name="", host=host, user=match["user"] or "", port=int(match["port"] or 0))
