"""The node table of the profile form, and the form's validation messages."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace

from PySide6.QtCore import QAbstractItemModel, QItemSelectionModel, QRectF, QSize, Qt
from PySide6.QtGui import QGuiApplication, QIntValidator, QKeyEvent, QKeySequence, QPainter, QResizeEvent
from PySide6.QtWidgets import (
    QAbstractItemView,
    QComboBox,
    QFrame,
    QHeaderView,
    QLineEdit,
    QStyledItemDelegate,
    QStyleOptionViewItem,
    QTableView,
    QWidget,
)

from nasclustergui.core import profile_validation
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.tables.tree import is_delete_key
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import role_color
from nasclustergui.ui.theme.shapes import draw_box, draw_line_icon
from nasclustergui.ui.theme.style import size_columns
from nasclustergui.ui.widgets.parts import (
    Field,
    Icon,
    Label,
    OverflowButtonRow,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.window.profile_form_node_model import (
    CLIPBOARD_COLUMNS,
    COLUMNS,
    EMPTY_NODE,
    Index,
    NodeTableModel,
    parse_hosts,
    role_labels,
    with_default_name,
)

_NODE_FIELD = re.compile(r"nodes\[(\d+)\]\.(\w+)")
_COLUMN_WIDTHS = (-1, 140, 92, 66, 92, 104, 150)  # in the order of `COLUMNS`
_MIN_ADDRESS_WIDTH = 140
_EDIT = QAbstractItemView.EditTrigger
_VISIBLE_ROWS = 5  # rows visible without scrolling


class NodesForm(ProfileFormSection):
    """The node table with its buttons, and the problem of the current or first invalid cell."""

    fields: Mapping[str, Field] = {}  # problems are marked in the cells instead

    def __init__(self) -> None:
        super().__init__()
        self.model = NodeTableModel(self)
        self.table = NodeTable(self.model)
        self.add_button = button(_("Add node"), icon="plus", small=True, on_click=self.table.add_row)
        self.hosts_button = button(_("From ~/.ssh/config…"), icon="terminal", small=True)
        self.paste_button = button(_("Paste list"), icon="copy", small=True, on_click=self._on_paste)
        self.remove_button = button(_("Remove"), "danger-quiet", "x", small=True, on_click=self.table.remove_rows)
        self._count = Label("", "caption", "text_muted")
        self._note: Label = Label("", "caption", "text_secondary", wrap=True)
        self._note_icon = Icon("info", "text_muted", 14)
        self._general_problem = ""  # a problem that concerns no single cell
        self._cell_problems: dict[tuple[int, str], str] = {}
        buttons = OverflowButtonRow((self.add_button, self.paste_button, self.hosts_button, self.remove_button))
        head = row(Label(_("Nodes"), "heading"), self._count, stretched(buttons), margins=(16, 10, 12, 10))
        footer = row(self._note_icon, stretched(self._note), gap=6, margins=(14, 8, 14, 8))
        panel = Panel(
            col(head, Separator(), stretched(self.table), Separator(), as_widget(footer), gap=0, margins=(1, 1, 1, 1))
        )
        self.setLayout(col(stretched(panel), gap=0))
        self.model.edited.connect(self._on_edited)
        self.table.selectionModel().currentChanged.connect(lambda _now, _before: self._update_note())
        self.table.selectionModel().selectionChanged.connect(self._on_selection)
        self._on_edited()
        self._on_selection()

    def set_profile(self, profile: Profile) -> None:
        self.model.set_nodes(profile.nodes)

    def apply_to(self, profile: Profile) -> Profile:
        return replace(profile, nodes=self.model.nodes())

    def add_hosts(self, aliases: Iterable[str]) -> None:
        """Add a uniquely named node for each SSH host alias."""
        taken = {node.name for node in self.model.nodes()}
        nodes: list[NodeProfile] = []
        for alias in aliases:
            nodes.append(with_default_name(NodeProfile(name="", host=alias), taken))
            taken.add(nodes[-1].name)
        if nodes:
            self.table.select_cell(self.model.append(nodes))

    def show_problems(self, problems: Iterable[InvalidInput]) -> None:
        """Highlight the invalid cells, and show problems that concern several nodes below the table."""
        cells: dict[tuple[int, str], str] = {}
        self._general_problem = ""
        for problem in problems:
            if isinstance(problem, MissingValue):
                continue
            if (cell := problem_cell(problem)) is not None:
                cells.setdefault(cell, problem.message_with_hint)
            elif problem.field == "nodes":
                self._general_problem = self._general_problem or problem.message_with_hint
        self.model.set_problems(cells)
        self._cell_problems = cells
        self._update_note()

    def _update_note(self) -> None:
        current = self.table.currentIndex()
        problem_text = self.model.problem(current) if current.isValid() else ""
        self._show_note(problem_text or self._general_problem or next(iter(self._cell_problems.values()), ""))

    def _show_note(self, problem_text: str) -> None:
        about = _("Empty cells use the defaults under Login. {shortcut} pastes a list of hosts, one per line.")
        about = about.format(shortcut=native_shortcut_text("Ctrl+V"))
        self._note.set_text(problem_text or about)
        self._note.set_color_role("critical" if problem_text else "text_muted")
        self._note_icon.set_icon("octagon-x" if problem_text else "info", "critical" if problem_text else "text_muted")

    def _on_edited(self) -> None:
        n = len(self.model.nodes())
        self._count.set_text(ngettext("{n} node", "{n} nodes", n).format(n=n) if n else "")
        self.edited.emit()

    def _on_selection(self) -> None:
        self.remove_button.set_enabled(bool(self.table.selected_rows()), disabled_reason=_("Select a node first"))

    def _on_paste(self) -> None:
        if not self.table.paste_list():
            self._show_note(_("The clipboard does not contain a list of hosts."))
        self.table.setFocus()


class MissingValue(InvalidInput):
    """A required value is still empty. Unlike other problems, this is not highlighted in red."""


def form_problems(profile: Profile, taken: Collection[str] = ()) -> tuple[InvalidInput, ...]:
    """Return what prevents saving the profile, in form order. `taken` are the names of the other clusters."""
    result = [_reword_if_empty(profile, problem) for problem in profile_validation.profile_errors(profile)]
    if profile.name and profile.name.casefold() in {name.casefold() for name in taken}:
        text = _("A cluster named “{name}” already exists.").format(name=profile.name)
        result.insert(0, InvalidInput(text, field="name", hint=_("Use a different name.")))
    return tuple(result)


def problem_cell(problem: InvalidInput) -> tuple[int, str] | None:
    """Return the node index and the field of a problem, or None if it does not concern one node."""
    match = _NODE_FIELD.fullmatch(problem.field)
    return (int(match[1]), match[2]) if match else None


def _reword_if_empty(profile: Profile, problem: InvalidInput) -> InvalidInput:
    """Replace a problem about an empty value with the form's friendlier message."""
    if problem.field == "name" and not profile.name.strip():
        return MissingValue(_("Enter a name for the cluster."), field="name")
    if problem.field == "nodes" and not profile.nodes:
        return MissingValue(_("Add at least one node."), field="nodes")
    cell = problem_cell(problem)
    if cell is None:
        return problem
    index, column = cell
    node = profile.nodes[index]
    if column == "host" and not node.host:
        message = _("Node {name} has no address.").format(name=node.name)
        nameless = _("Node {n} in the list has no address.").format(n=index + 1)
        return MissingValue(message if node.name else nameless, field=problem.field)
    if column == "name" and not node.name:
        message = _("The node at {host} has no name.").format(host=node.host)
        without_host = _("Node {n} in the list has no name.").format(n=index + 1)
        return MissingValue(message if node.host else without_host, field=problem.field)
    return problem


class _CellDelegate(QStyledItemDelegate):
    """Paints a cell with its error marker, and edits it in place."""

    def __init__(self, model: NodeTableModel, view: NodeTable) -> None:
        super().__init__(view)
        self._model = model
        self._view = view

    def sizeHint(self, _option: QStyleOptionViewItem, _index: Index) -> QSize:
        return QSize(10, theme.size("input"))

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        rect = QRectF(option.rect)
        current = self._view.currentIndex() == index and self._view.hasFocus()
        problem_text = self._model.problem(index)
        painter.save()
        if self._view.selectionModel().isSelected(index):
            painter.fillRect(rect, role_color("selected"))
        painter.fillRect(QRectF(rect.left(), rect.bottom() - 1, rect.width(), 1), role_color("line"))
        inner = rect.adjusted(10, 0, -8, 0)
        if problem_text:
            side = theme.px(14)
            draw_line_icon(painter, "octagon-x", "critical", x=inner.right() - side, line=rect, size=side)
            inner.adjust(0, 0, -side - 4, 0)
        theme.draw_text(
            painter, inner, str(index.data() or ""), color_role="critical" if problem_text else "text", elide=True
        )
        if current or problem_text:
            outline = rect.adjusted(1, 1, -1, -2)
            draw_box(
                painter,
                outline,
                radius=4,
                fill=None,
                border="accent" if current else "critical",
                border_width=2.0 if current else 1.0,
            )
        painter.restore()

    def createEditor(self, parent: QWidget, _option: QStyleOptionViewItem, index: Index) -> QWidget:
        field = COLUMNS[index.column()]
        if field == "role":
            box = QComboBox(parent)
            for role, title in role_labels().items():
                box.addItem(title or _("none"), role)
            return box
        edit = QLineEdit(parent)
        if field == "port":
            edit.setValidator(QIntValidator(1, 65535, edit))
        return edit

    def setEditorData(self, editor: QWidget, index: Index) -> None:
        value = index.data(Qt.ItemDataRole.EditRole)
        if isinstance(editor, QComboBox):
            editor.setCurrentIndex(max(0, editor.findData(value)))
        elif isinstance(editor, QLineEdit):
            editor.setText(value)

    def setModelData(self, editor: QWidget, _model: QAbstractItemModel, index: Index) -> None:
        assert isinstance(editor, QComboBox | QLineEdit)
        self._model.setData(index, editor.currentData() if isinstance(editor, QComboBox) else editor.text())

    def updateEditorGeometry(self, editor: QWidget, option: QStyleOptionViewItem, _index: Index) -> None:
        editor.setGeometry(option.rect)


class NodeTable(QTableView):
    """The editable node table.

    Typing or Enter edits a cell, Down on the last row adds one, Del clears cells, Ctrl+Del removes rows, and Ctrl+V
    pastes a list.
    """

    def __init__(self, model: NodeTableModel) -> None:
        super().__init__()
        self._nodes = model
        self.setModel(model)
        self.setItemDelegate(_CellDelegate(model, self))
        self.setAccessibleName(_("Nodes"))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setShowGrid(False)
        self.setTabKeyNavigation(False)  # Tab leaves the table; the arrow keys move within it
        self.setEditTriggers(_EDIT.AnyKeyPressed | _EDIT.DoubleClicked | _EDIT.EditKeyPressed)
        self.setHorizontalScrollMode(QAbstractItemView.ScrollMode.ScrollPerPixel)
        self.verticalHeader().hide()
        head = self.horizontalHeader()
        head.setSectionsClickable(False)
        head.setHighlightSections(False)
        head.setMinimumSectionSize(24)
        self.restyle()

    def restyle(self) -> None:
        size_columns(self.horizontalHeader(), _COLUMN_WIDTHS, resizable=True)
        self.verticalHeader().setDefaultSectionSize(theme.size("input"))
        self.setMinimumHeight(theme.size("header") + _VISIBLE_ROWS * theme.size("input") + 2)

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Scroll sideways rather than squeeze the addresses, which get the width that the other columns leave."""
        header = self.horizontalHeader()
        min_width = theme.px(_MIN_ADDRESS_WIDTH)
        if self.viewport().width() - (header.length() - header.sectionSize(0)) >= min_width:
            header.setSectionResizeMode(0, QHeaderView.ResizeMode.Stretch)
        else:
            header.setSectionResizeMode(0, QHeaderView.ResizeMode.Interactive)
            header.resizeSection(0, min_width)
        super().resizeEvent(event)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        ctrl = bool(event.modifiers() & Qt.KeyboardModifier.ControlModifier)
        if event.matches(QKeySequence.StandardKey.Paste):
            self.paste()
        elif event.matches(QKeySequence.StandardKey.Copy):
            self.copy()
        elif is_delete_key(event) and ctrl:
            self.remove_rows()
        elif event.key() in (Qt.Key.Key_Delete, Qt.Key.Key_Backspace):
            for index in self.selectedIndexes():
                self._nodes.setData(index, value="")
        elif event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter) and not ctrl:
            # The Enter that closes an editor also arrives here, before the editor has closed.
            if self.currentIndex().isValid() and self.state() != QAbstractItemView.State.EditingState:
                self.edit(self.currentIndex())
        elif event.key() == Qt.Key.Key_Down and self._is_on_last_filled_row():
            self.add_row()
        else:
            super().keyPressEvent(event)

    def _is_on_last_filled_row(self) -> bool:
        """Return whether the current row is the last one and is not empty."""
        filled = self._nodes.filled_rows()
        return bool(filled) and self.currentIndex().row() == self._nodes.rowCount() - 1 == filled[-1]

    def add_row(self) -> None:
        """Append an empty row and focus it."""
        self.select_cell(self._nodes.append([EMPTY_NODE]))
        self.setFocus(Qt.FocusReason.OtherFocusReason)

    def select_cell(self, row: int, field: str = "host") -> None:
        """Select only this cell, regardless of modifier keys."""
        index = self._nodes.index(row, COLUMNS.index(field))
        self.selectionModel().setCurrentIndex(index, QItemSelectionModel.SelectionFlag.ClearAndSelect)
        self.scrollTo(index)

    def selected_rows(self) -> list[int]:
        return sorted({index.row() for index in self.selectedIndexes()})

    def remove_rows(self) -> None:
        rows = self.selected_rows()
        if rows:
            self._nodes.remove(rows)
            next_row = min(rows[0], self._nodes.rowCount() - 1)
            if next_row >= 0:
                self.select_cell(next_row)

    def paste(self) -> None:
        """Paste a single word into the current cell, or a list as new rows."""
        text = QGuiApplication.clipboard().text()
        current = self.currentIndex()
        if len(text.split()) == 1 and current.isValid():
            self._nodes.setData(current, text)
        else:
            self.paste_list()

    def paste_list(self) -> int:
        """Paste the clipboard as new rows, and return their number."""
        text = QGuiApplication.clipboard().text()
        taken = {node.name for node in self._nodes.nodes()}
        nodes = parse_hosts(text, taken)
        if nodes:
            self.select_cell(self._nodes.append(nodes))
        return len(nodes)

    def copy(self) -> None:
        rows: dict[int, list[str]] = {}
        for index in sorted(
            self.selectedIndexes(), key=lambda cell: (cell.row(), CLIPBOARD_COLUMNS.index(COLUMNS[cell.column()]))
        ):
            rows.setdefault(index.row(), []).append(str(index.data(Qt.ItemDataRole.EditRole) or ""))
        QGuiApplication.clipboard().setText("\n".join("\t".join(cells) for cells in rows.values()))
